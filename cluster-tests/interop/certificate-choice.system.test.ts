/**
 * The certificate, OCSP response and ALPN protocol that `openssl s_client` gets, with and without a HelloRetryRequest.
 */
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Openssl } from '../../node/traffic/certificates/testing/openssl.ts'
import { runHaechi, testOnTransports } from './haechi.ts'
import { scratchDirectory } from './programs.ts'
import { startWebServer } from './web-server.ts'
import { freePort } from '../../testing/ports.ts'

interface Seen {
  readonly clientHellos: number
  readonly name: string | undefined
  readonly alpn: string | undefined
  /** The serial number in the stapled OCSP response. */
  readonly stapled: string | undefined
}

function handshake(port: number, args: readonly string[]): Promise<Seen> {
  return new Promise((resolve) => {
    const all = ['s_client', '-connect', `127.0.0.1:${port}`, '-msg', '-status', ...args]
    execFile('openssl', all, (_error, output) =>
      resolve({
        clientHellos: output.match(/, ClientHello$/gm)?.length ?? 0,
        name: /^subject=CN ?= ?(.*)$/m.exec(output)?.[1],
        alpn: /^ALPN protocol: (.*)$/m.exec(output)?.[1],
        stapled: /^ +Serial Number: (\w+)$/m.exec(output)?.[1],
      }),
    ).stdin?.end()
  })
}

/** The client sends a key share for its first group only, and the server prefers X25519. */
const handshakes = [
  { args: ['-groups', 'X25519'], clientHellos: 1 },
  { args: ['-groups', 'X448:X25519'], clientHellos: 2 },
  { args: ['-tls1_2'], clientHellos: 1 },
] as const

// bug: on `net`, a HelloRetryRequest lost ALPN and the staple, and a certificate without a staple got the default's.
testOnTransports(['openssl'], 'each name gets its certificate, its OCSP response and ALPN', async (t, transport) => {
  const openssl = new Openssl(t)
  const issuer = openssl.authority('Root')
  const directory = scratchDirectory(t)
  const site = (file: string, type: 'ec' | 'rsa', hasStaple: boolean): Pick<Seen, 'stapled'> & { name: string } => {
    const leaf = openssl.leaf(`${file}.test`, { issuer, type })
    writeFileSync(join(directory, `${file}.pem`), leaf.pem + issuer.pem + leaf.key)
    if (hasStaple) writeFileSync(join(directory, `${file}.ocsp`), openssl.ocspResponse(issuer, leaf, 'good'))
    return { name: `${file}.test`, stapled: hasStaple ? leaf.serial : undefined }
  }
  const sites = { ec: site('ec', 'ec', true), rsa: site('rsa', 'rsa', true), bare: site('bare', 'ec', false) }
  const listener = async (...certificates: (keyof typeof sites)[]) => ({
    name: certificates.join('-'),
    address: '127.0.0.1',
    port: await freePort(),
    protocol: 'tcp',
    pool: 'web',
    tls: { certificates, alpn: ['h2'] },
  })
  const listeners = [await listener('ec'), await listener('ec', 'rsa', 'bare'), await listener('rsa', 'ec')]
  const members = [{ name: 'm0', address: '127.0.0.1', port: await freePort() }]
  await startWebServer(t, '127.0.0.1', members[0]!.port)
  await runHaechi(t, transport, { pools: [{ name: 'web', members }], listeners }, ['--certificates', directory])

  for (const { name, port, tls } of listeners) {
    for (const { args, clientHellos } of handshakes) {
      const visit = async (more: readonly string[], expected: Omit<Seen, 'clientHellos'>): Promise<void> => {
        const all = [...args, ...more]
        t.deepEqual(await handshake(port, all), { clientHellos, ...expected }, `${name}: ${all.join(' ')}`)
      }
      const offered = tls.certificates.map((file) => sites[file])
      for (const one of offered) await visit(['-servername', one.name, '-alpn', 'h2'], { ...one, alpn: 'h2' })
      await visit(['-noservername'], { ...offered[0]!, alpn: undefined })
    }
  }
})
