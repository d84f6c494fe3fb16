import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { TLSSocket } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { findProgram } from '../../../testing/find-program.ts'
import { scratchDirectory } from '../../lab/program.ts'
import { makeCertificate } from '../proxy/systems.ts'
import { Client, closingRequest, establish } from './client.ts'
import { fullHello, p384Hello } from './tls-session.ts'

const withOpenssl = findProgram('openssl') === undefined ? test.skip : test

async function serve(t: ExecutionContext, options: ServerOptions = {}) {
  const folder = join(scratchDirectory(t), 'certificates')
  makeCertificate(folder)
  const pem = readFileSync(join(folder, 'site.pem'))
  const server = createServer({ ...options, cert: pem, key: pem }, (_, response) => response.end('x'.repeat(40_000)))
  const resumptions: boolean[] = []
  server.on('secureConnection', (socket: TLSSocket) => resumptions.push(socket.isSessionReused()))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return { target: { host: '127.0.0.1', port: (server.address() as AddressInfo).port }, resumptions }
}

withOpenssl('a ticket resumes on its own server, and gives a full handshake on another (needs openssl)', async (t) => {
  const [own, other] = [await serve(t), await serve(t)]
  const first = await establish(own.target, fullHello)
  t.is(await first.send(closingRequest), 200)
  const hello = first.tls!.nextHello()
  t.true((await establish(own.target, hello)).tls!.isResumed)
  t.false((await establish(other.target, hello)).tls!.isResumed)
  t.deepEqual([own.resumptions, other.resumptions], [[false, true], [false]])
})

withOpenssl('a P-384 key share gets a response from a server with only that group (needs openssl)', async (t) => {
  const { target } = await serve(t, { ecdhCurve: 'P-384' })
  t.is(await new Client(target, p384Hello).send(closingRequest), 200)
})

withOpenssl('a server with another version, group or suite gives no response (needs openssl)', async (t) => {
  for (const options of [
    { maxVersion: 'TLSv1.2' },
    { ecdhCurve: 'P-256' },
    { ciphers: 'TLS_AES_256_GCM_SHA384' },
  ] as const)
    t.is(await new Client((await serve(t, options)).target, fullHello).send(closingRequest), 'closed')
})
