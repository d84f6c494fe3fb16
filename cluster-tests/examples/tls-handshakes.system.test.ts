/** TLS session resumption across a restart, OCSP stapling, and the handshake timeout. */
import { randomBytes, X509Certificate } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { connect as connectTcp } from 'node:net'
import { join } from 'node:path'
import { connect, type TLSSocket } from 'node:tls'
import test from 'ava'
import { ocspRequest } from '../../node/traffic/certificates/ocsp-messages.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { respond } from '../../node/traffic/certificates/testing/responder.ts'
import { startExample, until } from './example.ts'
import { certificateDirectory } from './tls.ts'
import { skipIf, whyNoPrograms } from '../../vip/testing/prerequisites.ts'

interface Handshake {
  readonly reused: boolean
  /** The session to resume. */
  readonly session: Buffer | undefined
  readonly ocsp: Buffer | null
}

/** One request, and what its handshake was like. */
function handshake(ca: string, port: number, session?: Buffer): Promise<Handshake> {
  return new Promise((resolve, reject) => {
    let ticket: Buffer | undefined
    let ocsp: Buffer | null = null
    let reused = false
    const socket: TLSSocket = connect({
      host: '127.13.4.1',
      port,
      ca,
      servername: 'shop.example.com',
      requestOCSP: true,
      ...(session === undefined ? {} : { session }),
    })
    socket.on('session', (given) => (ticket = given))
    socket.on('OCSPResponse', (response) => (ocsp = response))
    socket.once('secureConnect', () => {
      reused = socket.isSessionReused()
      socket.write('GET / HTTP/1.1\r\nHost: shop.example.com\r\nConnection: close\r\n\r\n')
    })
    socket.once('error', reject)
    socket.resume()
    socket.once('close', () => resolve({ reused, session: ticket, ocsp }))
  })
}

skipIf(test, whyNoPrograms('openssl'))('tls-handshakes', async (t) => {
  const authority = await makeCertificate('Test authority', { ca: true })
  const shop = await makeCertificate('shop.example.com', { issuer: authority, names: ['shop.example.com'] })
  const directory = certificateDirectory(t, { 'shop.pem': shop.pem + authority.pem + shop.keyPem })
  writeFileSync(join(directory, 'ticket.key'), randomBytes(48))
  const request = ocspRequest(new X509Certificate(shop.pem), new X509Certificate(authority.pem))
  const ocsp = Buffer.from(respond(request, { issuer: authority, serial: shop.certificate.serialNumber }))
  writeFileSync(join(directory, 'shop.ocsp'), ocsp)
  const first = await startExample(t, 'tls-handshakes', {
    arguments: ['--certificates', directory],
    changes: { 'handshakeTimeout: 5s': 'handshakeTimeout: 1s' },
  })
  const fresh = await handshake(authority.pem, 8443)
  t.false(fresh.reused)
  t.deepEqual(fresh.ocsp, ocsp)
  t.true((await handshake(authority.pem, 8443, fresh.session)).reused)
  t.false((await handshake(authority.pem, 8444, (await handshake(authority.pem, 8444)).session)).reused)

  const silent = connectTcp(8443, '127.13.4.1')
  t.teardown(() => silent.destroy())
  await new Promise((resolve) => silent.once('close', resolve))

  process.kill(first.pid, 'SIGKILL')
  await until('it has gone', () =>
    handshake(authority.pem, 8443).then(
      () => false,
      () => true,
    ),
  )
  await startExample(t, 'tls-handshakes', { arguments: ['--certificates', directory], members: false })
  t.true((await handshake(authority.pem, 8443, fresh.session)).reused, 'after a restart')
})
