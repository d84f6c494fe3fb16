/** Cluster certificates with any dates, and a server that presents them. */
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer } from 'node:tls'
import type { ExecutionContext } from 'ava'
import type { Credentials } from '../contract/consensus.ts'
import type { Peer } from '../core/types.ts'
import { type CertificateAuthority, createAuthority, createRequest, issue } from '../identity/certificates.ts'

export const yearMs: number = 365 * 86_400_000
export const testPeer: Peer = { id: 'n1', role: 'node', address: '127.0.0.1:7400', apiAddress: '127.0.0.1:8443' }

/** A CA that was created `years` from now. All of them have the same subject. */
export function authorityAt(years: number): Promise<CertificateAuthority> {
  return createAuthority('test', Date.now() + years * yearMs)
}

export async function credentialsFrom(authority: CertificateAuthority, peer: Peer = testPeer): Promise<Credentials> {
  const { csrPem, keyPem } = await createRequest(peer.id)
  return { ca: authority.certificatePem, certificate: await issue(authority, csrPem, peer), key: keyPem }
}

/** A data directory that lasts until the test ends. */
export function directoryWith(t: ExecutionContext, { ca, certificate, key }: Credentials): string {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-credentials-'))
  t.teardown(() => rmSync(directory, { recursive: true }))
  for (const [name, text] of Object.entries({ 'ca.pem': ca, 'node.pem': certificate, 'node.key': key }))
    writeFileSync(join(directory, name), text)
  return directory
}

/** Responds 200 to anything. `close` waits for the connections to end, and returns what they have sent. */
export async function serveWith(
  t: ExecutionContext,
  { ca, certificate, key }: Credentials,
  host: string = '127.0.0.1',
  maxVersion: 'TLSv1.2' | 'TLSv1.3' = 'TLSv1.3',
): Promise<{ readonly url: string; close(): Promise<string> }> {
  let received = ''
  const server = createServer({ cert: certificate + ca, key, maxVersion }, (socket) => {
    socket.on('error', () => undefined).on('data', (data: Buffer) => (received += data.toString()))
    socket.once('data', () => socket.end('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n'))
  })
  await once(server.listen(0, host), 'listening')
  t.teardown(() => void server.close())
  const close = (): Promise<string> => new Promise((resolve) => server.close(() => resolve(received)))
  return { url: `https://${host}:${(server.address() as AddressInfo).port}`, close }
}
