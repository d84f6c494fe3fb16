/** Neither a ticket, a second ClientHello nor a renegotiation changes the name or certificate that was checked. */
import { constants } from 'node:crypto'
import { once } from 'node:events'
import { connect as connectPlain } from 'node:net'
import { Duplex } from 'node:stream'
import { createSecureContext, type ConnectionOptions } from 'node:tls'
import ava, { type ExecutionContext } from 'ava'
import { TestAuthority } from '../testing/certificates.ts'
import { TestProxy, until } from '../testing/proxy.ts'
import { authority, materialOf, pairs, TlsClient, tlsMember } from '../testing/tls.ts'
import type { KeyPairMaterial } from './material.ts'

const test = ava.serial
const trusting = { authority: 'one', serverName: 'one.test' }
const failure = /^HTTP\/1\.1 502[^]*member-tls-failed/
const foreign = await (await TestAuthority.create('foreign')).issue('foreign', ['one.test'])

let site: TestProxy
test.before(async () => void (site = await TestProxy.start()))
test.beforeEach(async () => void (await site.proxy.setTlsMaterial(await materialOf())))
test.after.always(() => site.stop())

async function listen(t: ExecutionContext, tls: object = {}): Promise<void> {
  const member = await tlsMember(pairs.one)
  t.teardown(() => member.close())
  const listener = { protocol: 'https', tls: { certificates: ['one', 'two'], ...tls } }
  await site.apply(site.document([member.port], { listener, pool: { tls: trusting } }))
}

async function forward(t: ExecutionContext, pair: KeyPairMaterial, tls: object, options: object = {}) {
  const member = await tlsMember(pair, options)
  t.teardown(() => member.close())
  await site.apply(site.document([member.port], { pool: { tls } }))
  return member
}

async function visit(servername: string, options: ConnectionOptions) {
  const client = new TlsClient(site.port, { servername, rejectUnauthorized: false, ...options })
  let [resumed, names] = [false, '']
  let session: Buffer | undefined
  client.socket.on('secureConnect', () => ([resumed, names] = [client.socket.isSessionReused(), client.names]))
  // Node's own form of a session would keep the client from offering it for another name.
  client.socket.on('data', () => (session = client.socket._handle.getSession()))
  const served = (await client.get()).startsWith('HTTP/1.1 200')
  client.close()
  return { served, resumed, names, session }
}

for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const) {
  test(`bug: ${maxVersion}: a ticket resumes only for the name that it was issued for`, async (t) => {
    await listen(t)
    const { session } = await visit('one.test', { maxVersion })
    t.like(await visit('one.test', { maxVersion, session }), { served: true, resumed: true })
    const other = await visit('two.test', { maxVersion, session })
    t.like(other, { served: true, resumed: false, names: 'DNS:two.test, DNS:both.test' })
    t.true((await visit('two.test', { maxVersion, session: other.session })).resumed)
    const nameless = await visit('', { maxVersion, session })
    t.like(nameless, { served: true, resumed: false })
    t.true((await visit('', { maxVersion, session: nameless.session })).resumed)
    t.false((await visit('one.test', { maxVersion, session: nameless.session })).resumed)
  })

  test(`bug: ${maxVersion}: strict SNI refuses an unknown or removed name, also with a ticket`, async (t) => {
    await listen(t, { strictSni: true })
    const { session } = await visit('two.test', { maxVersion })
    t.like(await visit('two.test', { maxVersion, session }), { served: true, resumed: true })
    t.false((await visit('unknown.test', { maxVersion, session })).served)
    await listen(t, { strictSni: true, certificates: ['one'] })
    t.false((await visit('two.test', { maxVersion, session })).served)
  })

  test(`${maxVersion}: a ticket without a client certificate is refused once one is required`, async (t) => {
    await listen(t, { clientAuth: { mode: 'optional', authority: 'one' } })
    const { served, session } = await visit('one.test', { maxVersion })
    t.true(served)
    await listen(t, { clientAuth: { mode: 'required', authority: 'one' } })
    t.like(await visit('one.test', { maxVersion, session }), { served: false, resumed: false })
  })

  test(`${maxVersion}: an unverified session of a member is not resumed with verification`, async (t) => {
    const member = await forward(t, pairs.two, { serverName: 'one.test', verify: false }, { maxVersion })
    t.regex(await site.once(), /secure$/)
    await site.apply(site.document([member.port], { pool: { tls: trusting } }))
    t.regex(await site.once(), failure)
    t.regex(await site.once(), failure)
    t.false(member.resumed.includes(true))
  })
}

/** The server's response to a second ClientHello in which `name` replaces one.test. */
async function retryAs(t: ExecutionContext, name: string): Promise<Buffer> {
  const raw = connectPlain(site.port, '127.0.0.1').on('error', () => undefined)
  let hellos = 0
  let response = Buffer.alloc(0)
  const socket = new Duplex({
    read: () => undefined,
    write(data: Buffer, _encoding, done) {
      const at = data.indexOf('one.test')
      if (at >= 0 && ++hellos === 2) data.write(name, at)
      raw.write(data, done)
    },
  })
  raw.on('data', (data: Buffer) => (hellos < 2 ? socket.push(data) : (response = Buffer.concat([response, data]))))
  // The first key share is for a group that the server lacks.
  const client = new TlsClient(site.port, { socket, ecdhCurve: 'brainpoolP256r1tls13:X25519' })
  t.teardown(() => (client.close(), raw.destroy()))
  await until('a response to the second ClientHello', () => response.length >= 7 || raw.closed)
  t.is(hellos, 2)
  return response
}

test('bug: a name that changes after a HelloRetryRequest gets the alert illegal_parameter', async (t) => {
  await listen(t)
  t.is((await retryAs(t, 'one.test')).toString('hex', 0, 3), '160303', 'a handshake record')
  t.is((await retryAs(t, 'two.test')).toString('hex'), '1503030002022f')
})

test('a client cannot renegotiate', async (t) => {
  await listen(t, { clientAuth: { mode: 'optional', authority: 'one' } })
  const client = await new TlsClient(site.port, { maxVersion: 'TLSv1.2' }).ready()
  t.teardown(() => client.close())
  const outcome = await new Promise((resolve) => client.socket.on('error', resolve).renegotiate({}, resolve))
  t.regex(String(outcome), /no renegotiation/)
})

test('a member may renegotiate with its certificate, but not with an unverifiable one', async (t) => {
  for (const pair of [pairs.one, pairs.two, foreign]) {
    const options = { maxVersion: 'TLSv1.2', secureOptions: constants.SSL_OP_NO_TICKET }
    const member = await forward(t, pairs.one, trusting, options)
    await site.apply(site.document([member.port], { pool: { tls: trusting }, listener: { protocol: 'tcp' } }))
    const client = connectPlain(site.port, '127.0.0.1').on('error', () => undefined)
    t.teardown(() => void client.destroy())
    await once(client.resume(), 'connect')
    await until('the connection to the member', () => member.sockets.length > 0)
    const socket = member.sockets[0]!
    socket.setKeyCert(createSecureContext({ cert: pair.chain, key: pair.key }))
    socket.renegotiate({}, () => socket.write('renegotiated'))
    await until('data or the end', () => client.bytesRead > 0 || client.closed)
    t.is(client.bytesRead > 0, pair === pairs.one, pair.name)
  }
})

test('an authority without certificates trusts no member and no client', async (t) => {
  const empty = { name: 'empty', certificates: '', revocations: '' }
  await site.proxy.setTlsMaterial(await materialOf({ authorities: [await authority.material(), empty] }))
  await forward(t, pairs.one, { ...trusting, authority: 'empty' })
  t.regex(await site.once(), failure)
  for (const name of ['one', 'empty']) {
    await listen(t, { clientAuth: { mode: 'required', authority: name } })
    t.is((await visit('two.test', { cert: pairs.one.chain, key: pairs.one.key })).served, name === 'one')
  }
})

test('a non-canonical spelling does not match the address in the certificate of a member', async (t) => {
  const addressed = await authority.issue('addressed', ['127.0.0.1'])
  for (const serverName of ['127.0.0.01', '127.1', '0x7f.0.0.1']) {
    await forward(t, addressed, { authority: 'one', serverName })
    t.regex(await site.once(), failure, serverName)
  }
})
