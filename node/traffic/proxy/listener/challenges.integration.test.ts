/** ACME on a real proxy: responses to challenges, and listeners that wait for their certificate. */
import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect as connectPlain, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { ConnectionOptions } from 'node:tls'
import type { Worker } from 'node:worker_threads'
import ava from 'ava'
import { noChallenges, type Challenges } from '../runtime/challenges.ts'
import { Backend, Client, TestProxy, until } from '../testing/proxy.ts'
import { authority, materialOf, pairs, TlsClient } from '../testing/tls.ts'
import { freePort } from '../../../../testing/ports.ts'

const test = ava.serial

const proof = await authority.issue('proof', ['new.test', 'proof.test'])
const proofNames = 'DNS:new.test, DNS:proof.test'
const challenges: Challenges = {
  http: [{ token: 'to-ken_1', keyAuthorization: 'to-ken_1.thumbprint' }],
  alpn: [
    { host: 'broken.test', certificate: 'no PEM', key: 'no PEM' },
    { host: 'new.test', certificate: proof.chain, key: proof.key },
  ],
}
const path = '/.well-known/acme-challenge/to-ken_1'
const asCa: ConnectionOptions = { servername: 'NEW.test', ALPNProtocols: ['acme-tls/1'], rejectUnauthorized: false }

const workers: Worker[] = []
process.on('worker', (worker) => workers.push(worker))

/** A connection that sends `prefix` with the first byte of the ClientHello, and the rest a moment later. */
function splitting(port: number, prefix: string): Duplex {
  const socket: Socket = connectPlain({ port, host: '127.0.0.1', noDelay: true })
  let isFirst = true
  const duplex = new Duplex({
    read: () => undefined,
    write(data: Buffer, _encoding, done) {
      if (!isFirst) return void socket.write(data, () => done())
      isFirst = false
      socket.write(Buffer.concat([Buffer.from(prefix), data.subarray(0, 1)]))
      setTimeout(() => socket.write(data.subarray(1), () => done()), 10)
    },
    destroy(error, done) {
      socket.destroy()
      done(error)
    },
  })
  socket.on('data', (data) => duplex.push(data)).on('error', () => duplex.destroy())
  socket.on('end', () => duplex.push(null))
  return duplex
}

const names = ['plain', 'redirecting', 'denied', 'secure', 'strict', 'proxied', 'waiting', 'hasty'] as const
const ports = {} as Record<(typeof names)[number], number>
let running: TestProxy
let backend: Backend
const counters = (name: string) => running.proxy.listeners().find((listener) => listener.name === name)!
const request = async (port: number, target: string, method = 'GET', version = '1.1'): Promise<string> => {
  const client = new Client(port)
  client.send(`${method} ${target} HTTP/${version}\r\nHost: new.test\r\nConnection: close\r\n\r\n`)
  await client.ends()
  client.close()
  return client.text
}
const shown = async (port: number, options: ConnectionOptions): Promise<string> => {
  const client = await new TlsClient(port, { rejectUnauthorized: false, ...options }).ready()
  const { names: presented } = client
  client.close()
  return presented
}

test('listeners start without their ACME certificate and serve their other certificates', async (t) => {
  backend = await Backend.answering('member')
  running = await TestProxy.start()
  for (const name of names)
    do ports[name] = await freePort()
    while (new Set(Object.values(ports)).size < Object.keys(ports).length)
  const listener = (name: (typeof names)[number], more: object): object => ({
    name,
    address: '127.0.0.1',
    port: ports[name],
    pool: 'web',
    ...more,
  })
  const https = (tls: object): object => ({ protocol: 'https', tls })
  await running.proxy.setTlsMaterial(await materialOf())
  await running.apply({
    ...(running.document([backend.port]) as object),
    acme: {
      accounts: [{ name: 'ca', email: 'ops@example.com', agreeToTerms: true, directory: 'https://127.0.0.1:1/dir' }],
      certificates: [{ name: 'new', hosts: ['new.test'] }],
    },
    accessLists: [{ name: 'loopback', prefixes: ['127.0.0.0/8'] }],
    listeners: [
      listener('plain', { http2: { cleartext: true } }),
      listener('redirecting', { redirectToHttps: 443, rateLimit: { requests: 1, per: '1h', burst: 1 } }),
      listener('denied', { deny: ['loopback'] }),
      listener('secure', https({ certificates: ['new', 'one'] })),
      listener(
        'strict',
        https({ certificates: ['one'], strictSni: true, clientAuth: { mode: 'required', authority: 'one' } }),
      ),
      listener('proxied', { ...https({ certificates: ['one'] }), proxyProtocol: 'accept' }),
      listener('waiting', https({ certificates: ['new'] })),
      listener('hasty', https({ certificates: ['one'], handshakeTimeout: '100ms' })),
    ],
  })
  t.deepEqual(
    running.proxy.listeners().filter(({ error }) => error !== ''),
    [],
  )
  t.is(await shown(ports.secure, {}), 'DNS:one.test')
  t.is(await shown(ports.secure, { servername: 'other.test' }), 'DNS:one.test')
  for (const name of ['secure', 'waiting'] as const) {
    await t.throwsAsync(shown(ports[name], { servername: 'new.test' }), { message: /no handshake/ })
    await until('the refusal is counted', () => counters(name).errorsTotal['tls-name-refused'] === 1)
  }
  await t.throwsAsync(shown(ports.waiting, { servername: '' }), { message: /no handshake/ })
})

test('HTTP-01 precedes redirects and rate limits, but not access lists', async (t) => {
  t.regex(await request(ports.plain, path), /member$/)
  await running.proxy.setChallenges(challenges)
  const served = /^HTTP\/1\.1 200 [^]*\r\n\r\nto-ken_1\.thumbprint$/
  t.regex(await request(ports.plain, path), served)
  t.regex(await request(ports.plain, path, 'GET', '1.0'), served)
  t.regex(await request(ports.plain, `http://new.test${path}`), served)
  t.regex(await request(ports.plain, path, 'HEAD'), /Content-Length: 19\r\n[^]*\r\n\r\n$/)
  for (const other of [`${path}x`, path.slice(0, -1), '/.well-known/acme-challenge/', `/x${path}`])
    t.regex(await request(ports.plain, other), /member$/, other)
  t.regex(await request(ports.plain, path, 'DELETE'), /member$/)
  t.regex(await request(ports.redirecting, '/'), /^HTTP\/1\.1 30/)
  t.regex(await request(ports.redirecting, '/'), /^HTTP\/1\.1 429/)
  t.regex(await request(ports.redirecting, path), served)
  t.is(await request(ports.denied, path), '')
})

test('HTTP-01 is served over HTTP/2, with and without TLS', async (t) => {
  for (const origin of [`http://127.0.0.1:${ports.plain}`, `https://127.0.0.1:${ports.secure}`]) {
    const session = connectHttp2(origin, { servername: 'one.test', ca: authority.pem })
    t.is(await text(session.request({ ':path': path, ':authority': 'one.test' })), 'to-ken_1.thumbprint')
    session.destroy()
  }
})

test('TLS-ALPN-01 presents the challenge certificate and closes', async (t) => {
  // A key share for X448 only causes a HelloRetryRequest.
  const variants: ConnectionOptions[] = [{}, { maxVersion: 'TLSv1.2' }, { ecdhCurve: 'X448:X25519' }]
  for (const name of ['secure', 'strict', 'waiting'] as const)
    for (const variant of name === 'strict' ? variants : [{}]) {
      const client = new TlsClient(ports[name], { ...asCa, ...variant })
      await once(client.socket, 'secureConnect')
      t.deepEqual([client.names, client.socket.alpnProtocol], [proofNames, 'acme-tls/1'])
      client.socket.write('GET / HTTP/1.1\r\nHost: new.test\r\n\r\n')
      await until('the proxy closes', () => client.closed)
      t.is(client.text, '')
    }
  await until('the connections are released', () => counters('strict').connections === 0)
  t.deepEqual(counters('strict').errorsTotal, {})
})

test('a ClientHello may come in pieces behind a PROXY header', async (t) => {
  const header = 'PROXY TCP4 192.0.2.1 192.0.2.2 1000 443\r\n'
  const ca = new TlsClient(0, { ...asCa, socket: splitting(ports.proxied, header) })
  await once(ca.socket, 'secureConnect')
  t.is(ca.names, proofNames)
  ca.close()
  const client = await new TlsClient(0, { socket: splitting(ports.proxied, header) }).ready()
  t.regex(await client.get(), /member$/)
  client.close()
})

test('other handshakes are unchanged while a challenge is pending', async (t) => {
  t.is(
    await shown(ports.proxied, {
      ...asCa,
      ALPNProtocols: ['acme-tls/1', 'http/1.1'],
      socket: splitting(ports.proxied, 'PROXY UNKNOWN\r\n'),
    }),
    'DNS:one.test',
  )
  for (const servername of ['one.test', 'broken.test'])
    await t.throwsAsync(shown(ports.secure, { ...asCa, servername }), { message: /NO_APPLICATION_PROTOCOL/ })
  const anonymous = new TlsClient(ports.strict)
  await anonymous.refused()
  anonymous.close()
  const identified = await new TlsClient(ports.strict, { cert: pairs.two.chain, key: pairs.two.key }).ready()
  t.regex(await identified.get(), /member$/)
  identified.close()
  const silent = new Client(ports.hasty)
  await silent.ends()
  silent.close()
  new Client(ports.secure).socket.end('\x16\x03')
  t.notRegex(await request(ports.secure, '/'), /HTTP/)
  await until('the timeout is counted', () => (counters('hasty').errorsTotal['tls-handshake-timeout'] ?? 0) >= 1)
  await until(
    'the connections are released',
    () => counters('hasty').connections + counters('secure').connections === 0,
  )
})

test('a restarted worker has the challenges', async (t) => {
  await workers.at(-1)!.terminate()
  await until('the new worker listens', async () => (await request(ports.plain, '/')).endsWith('member'))
  t.regex(await request(ports.plain, path), /thumbprint$/)
})

test('challenges end, and the issued certificate is served', async (t) => {
  await running.proxy.setChallenges(noChallenges)
  const issued = await authority.issue('new', ['new.test'])
  await running.proxy.setTlsMaterial(await materialOf({ keyPairs: [pairs.one, issued] }))
  t.regex(await request(ports.plain, path), /member$/)
  await t.throwsAsync(shown(ports.waiting, asCa), { message: /NO_APPLICATION_PROTOCOL/ })
  for (const name of ['secure', 'waiting'] as const)
    t.is(await shown(ports[name], { servername: 'new.test', rejectUnauthorized: true }), 'DNS:new.test')
})

ava.after.always(async () => {
  await running?.stop()
  await backend?.close()
})
