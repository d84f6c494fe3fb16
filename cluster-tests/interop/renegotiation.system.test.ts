/** A member may renegotiate TLS, as Apache and IIS do to ask for a client certificate. A client may not. */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import tls from 'node:tls'
import type { ExecutionContext } from 'ava'
import { until } from '../../testing/until.ts'
import { runApache } from './apache.ts'
import { testOnTransports } from './haechi.ts'
import { authority, memberTls, pairs, startSites, writeCertificates } from './http2/sites.ts'

const portOf = (origin: string): number => Number(new URL(origin).port)

testOnTransports(['apache2'], 'Apache gets the client certificate for one path', async (t, transport) => {
  const directory = writeCertificates(t)
  writeFileSync(join(directory, 'private'), 'secret')
  const directives = `SSLEngine on
SSLProtocol TLSv1.2
SSLCertificateFile local.pem
SSLCACertificateFile root.ca.pem
<Location /private>
  SSLVerifyClient require
</Location>`
  const members = [await runApache(t, directory, ['ssl'], directives)]
  const pool = { tls: { ...memberTls.tls, certificate: 'shop' } }
  const origins = await startSites(t, transport, {
    pooled: { members, pool, listener: {} },
    fresh: { members, pool: { ...pool, connectionReuse: 'never' }, listener: {} },
    anonymous: { members, pool: memberTls, listener: {} },
    old: { members, pool, listener: { protocol: 'https', tls: { certificates: ['local'], profile: 'insecure' } } },
  })
  for (const origin of [origins.pooled, origins.fresh])
    for (const request of [{ method: 'POST', body: 'x'.repeat(100_000) }, {}, {}])
      t.is(await (await fetch(`${origin}/private`, request)).text(), 'secret')
  t.is((await fetch(`${origins.anonymous}/private`)).status, 502)

  const client = tls.connect({ host: '127.0.0.1', port: portOf(origins.old), ca: authority.pem, maxVersion: 'TLSv1.2' })
  t.teardown(() => void client.destroy())
  await once(client, 'secureConnect')
  const outcome = await new Promise((resolve) => client.on('error', resolve).renegotiate({}, resolve))
  t.regex(String(outcome), /no renegotiation/)
})

/** A member behind a relay that can stop a renegotiation after Haechi's ClientHello. */
async function startRelayedMember(t: ExecutionContext) {
  const member = tls.createServer({ cert: pairs.local.chain, key: pairs.local.key, maxVersion: 'TLSv1.2' })
  await once(member.listen(0, '127.0.0.1'), 'listening')
  let pair: readonly [Socket, Socket]
  const relay = createServer({ noDelay: true }, (front) => {
    pair = [front, connect({ port: (member.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true })]
    front.pipe(pair[1]).pipe(front)
    for (const socket of pair) t.teardown(() => void socket.destroy())
    for (const socket of pair) socket.on('error', () => undefined)
  })
  await once(relay.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void [member, relay].map((server) => server.close()))
  /** Resolves with the relay's connection from Haechi, and a function that lets the handshake continue. */
  const stall = async (socket: tls.TLSSocket) => {
    const [front, back] = pair
    front.unpipe(back)
    socket.renegotiate({}, () => undefined)
    await until('the ClientHello', () => front.readableLength > 0)
    return { front, release: () => front.pipe(back) }
  }
  return { member, stall, port: (relay.address() as AddressInfo).port }
}

testOnTransports([], 'data during a renegotiation arrives whole, and a stalled one times out', async (t, transport) => {
  const { member, stall, port } = await startRelayedMember(t)
  const site = { members: [port], pool: memberTls }
  const origins = await startSites(t, transport, {
    patient: { ...site, listener: { protocol: 'tcp' } },
    brief: { ...site, listener: { protocol: 'tcp', tunnelTimeout: '3s' } },
  })
  const open = async (origin: string) => {
    const client = connect(portOf(origin), '127.0.0.1').on('error', () => undefined)
    t.teardown(() => void client.destroy())
    const [socket] = (await once(member, 'secureConnection')) as [tls.TLSSocket]
    const received: Buffer[] = []
    socket.on('data', (data: Buffer) => received.push(data)).on('error', () => undefined)
    return { client, socket, received }
  }
  const { client, socket, received } = await open(origins.patient)
  // The first takes the queued way of sending, and the second the direct one.
  for (const data of [randomBytes(100), randomBytes(1_000_000)]) {
    const { release } = await stall(socket)
    // It reaches Haechi before the member's next handshake message.
    client.write(data)
    release()
    await until('the data', () => Buffer.concat(received).length >= data.length)
    t.true(Buffer.concat(received.splice(0)).equals(data))
  }
  const stalled = await open(origins.brief)
  const { front } = await stall(stalled.socket)
  stalled.client.write('never sent')
  front.resume()
  await until('Haechi closes the connection', () => front.readableEnded || front.destroyed)
  t.deepEqual(stalled.received, [])
})
