/** Steps, and protocol checks against servers that misbehave. Real servers are in cluster-tests/interop. */
import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import test, { type ExecutionContext } from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { TestAuthority } from '../../proxy/testing/certificates.ts'
import { createHealthMonitor } from '../monitor.ts'
import { createProbe } from '../probes.ts'
import { maxReceivedBytes } from './channel.ts'
import { Scram } from './scram.ts'

const bytes = (text: string): Buffer => Buffer.from(text, 'latin1')

async function listen(t: ExecutionContext, serve: (socket: Socket) => void): Promise<number> {
  const server = createServer((socket) => {
    t.teardown(() => void socket.destroy())
    serve(socket.on('error', () => socket.destroy()).resume())
  }).listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

/** Probes through `checkPort`, which must take precedence over both other ports. */
async function probe(t: ExecutionContext, check: object, serve: (socket: Socket) => void): Promise<string> {
  const members = [{ name: 'a', address: '127.0.0.1', port: 1, checkPort: await listen(t, serve) }]
  const result = validateDocument({
    haechi: 1,
    pools: [{ name: 'p', members, healthCheck: { port: 2, timeout: '60s', ...check } }],
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const pool = result.document.pools[0]!
  const openPassword = (password: string): string | undefined => (password.startsWith('sealed:') ? undefined : password)
  const monitor = createHealthMonitor({ onChange: () => undefined, openPassword })
  const { success, detail } = await monitor.tryMember(pool, pool.members[0]!, 60_000)
  return `${success ? 'up' : 'down'}: ${detail}`
}

test('steps: binary data, a response in pieces, and a last send that reaches the server', async (t) => {
  const steps = [
    { expect: '\\xff\\0' },
    { send: '\\x01', contains: 'b\\x80' },
    { pattern: '^a.\\x80$' },
    { send: 'bye' },
  ]
  const last = Promise.withResolvers<string>()
  const result = await probe(t, { steps }, (socket) => {
    socket.write(bytes('\xff\0'))
    socket.once('data', () => {
      socket.write('ab', () => setTimeout(() => socket.write(bytes('\x80')), 5))
      socket.once('data', (data) => last.resolve(data.toString()))
    })
  })
  t.regex(result, /^up: check passed/)
  t.is(await last.promise, 'bye')
})

const postgresql = { type: 'postgresql', user: 'a', password: 'b' }
const cases: readonly (readonly [string, object, string, RegExp])[] = [
  ['another start', { steps: [{ expect: 'a' }, { expect: 'b' }] }, 'a\x1b', /^down: step 2 does not match: "a\."$/],
  ['a match from before a send', { steps: [{ expect: 'a' }, { send: 'x', contains: 'a' }] }, 'a', /^down: connection/],
  ['a match beyond 16 KiB', { steps: [{ contains: 'b' }] }, `${'a'.repeat(16_384)}b`, /^down: step 1 does not match/],
  [
    'an endless line',
    { type: 'smtp' },
    'a'.repeat(maxReceivedBytes + 1),
    /^down: (the response exceeds|connection reset)/,
  ],
  ['an SMTP server that refuses', { type: 'smtp' }, '554 no service\r\n', /^down: server error: "554 no service"$/],
  [
    'an echo of the password',
    { type: 'redis', password: 'hunter2' },
    "-ERR unknown 'hunter2'\r\n",
    /^down: login failed: ERR$/,
  ],
  ['a Redis that is loading', { type: 'redis' }, '-LOADING wait\r\n', /^down: server error: "LOADING wait"$/],
  ['a huge message', postgresql, 'R\x7f\xff\xff\xff', /^down: unexpected response/],
  ['a truncated message', postgresql, 'R\0\0\0\x05\0', /^down: protocol error/],
  ['GSSAPI', postgresql, 'R\0\0\0\x08\0\0\0\x07', /^down: unsupported authentication method: 7$/],
  ['data before the handshake', { ...postgresql, tls: true }, 'SR', /^down: unexpected response: "R"$/],
  [
    'a blocked host',
    { type: 'mysql', user: 'a' },
    '\x0a\0\0\0\xff\x69\x04blocked',
    /^down: server error: "1129 blocked"$/,
  ],
  ['long BER lengths', { type: 'ldap' }, '0\x84\0\0\0\x10\x02\x01\x01a\x84\0\0\0\x07\x0a\x01\0\x04\0\x04\0', /^up/],
  [
    'a foreign password',
    { type: 'redis', password: `sealed:${'a'.repeat(40)}` },
    '',
    /^down: the password was encrypted by/,
  ],
]
const patroni = { type: 'http', path: '/primary' }
const refusal = (status: object): string =>
  `HTTP/1.0 503 Service Unavailable\r\n\r\n${JSON.stringify({ state: 'running', role: 'replica', patroni: { version: '4.0.5' }, ...status })}`
const patroniCases: typeof cases = [
  ['a streaming Patroni replica', patroni, refusal({ replication_state: 'streaming' }), /^down: .*expected primary$/],
  ['a Patroni replica without replication', patroni, refusal({}), /^down: .*replication is not running$/],
  ['a replica of Patroni 3.0.2', patroni, refusal({ patroni: { version: '3.0.2' } }), /expected primary$/],
  ['Patroni without PostgreSQL', patroni, refusal({ state: 'stopped' }), /^down: .*state "stopped"$/],
  ['a Patroni primary without the lock', patroni, refusal({ role: 'primary' }), /without the leader lock$/],
  [
    'a Patroni primary among replicas',
    { ...patroni, path: '/replica?lag=1' },
    refusal({ role: 'primary' }),
    /expected replica$/,
  ],
  ['a 503 that is not from Patroni', patroni, refusal({ patroni: null }), /^down: 503 in/],
  ['a 503 without JSON', patroni, 'HTTP/1.0 503 No\r\n\r\n<', /^down: 503 in/],
]
for (const [title, check, response, expected] of [...cases, ...patroniCases]) {
  test(`result for ${title}`, async (t) =>
    t.regex(await probe(t, check, (socket) => socket.end(bytes(response))), expected))
}

test('a MySQL probe that has ended early still completes the handshake', async (t) => {
  const accepted = Promise.withResolvers<Socket>()
  const port = await listen(t, accepted.resolve)
  const abort = new AbortController()
  const target = {
    type: 'mysql',
    address: '127.0.0.1',
    port,
    path: '',
    host: '',
    expectStatus: '',
    user: 'haechi',
  } as const
  const running = createProbe(undefined)({ ...target, timeoutMs: 60_000 }, () => 0, abort.signal)
  const socket = await accepted.promise
  // The client's connect event is due in the same turn of the event loop as the server's, or in the next.
  for (let turn = 0; turn < 2; turn++) await new Promise(setImmediate)
  abort.abort()
  t.false((await running).success)
  const greeting = bytes(`\x0a8.0\0${'\0'.repeat(4)}12345678\0${'\0'.repeat(18)}123456789012\0mysql_native_password\0`)
  socket.write(Buffer.concat([Buffer.of(greeting.length, 0, 0, 0), greeting]))
  const [response] = await Promise.race([once(socket, 'data'), once(socket, 'close')])
  t.regex(String(response), /haechi\0/)
})

test('SCRAM refuses a foreign nonce, excessive iterations and a wrong server signature', async (t) => {
  const scram = new Scram()
  const nonce = scram.clientFirst.split('r=').slice(1).join('r=')
  await t.throwsAsync(scram.clientFinal('r=other,s=AAAA,i=1', 'a'), { message: /^unexpected response/ })
  await t.throwsAsync(scram.clientFinal(`r=${nonce}x,s=AAAA,i=100001`, 'a'), { message: /SCRAM iterations/ })
  await scram.clientFinal(`r=${nonce}x,s=AAAA,i=1`, 'a')
  t.throws(() => scram.verify('v=AAAA'), { message: /signature/ })
})

test('bug: a verified TLS check accepts the certificate for the DNS name of a member', async (t) => {
  const authority = await TestAuthority.create('backend')
  const { chain: cert, key } = await authority.issue('db', ['db.internal'])
  const server = createTlsServer({ cert, key }, (socket) => {
    socket.on('error', () => socket.destroy()).once('data', () => socket.end('+PONG\r\n'))
  }).listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const target = { address: '127.0.0.1', port, path: '', host: '', expectStatus: '', timeoutMs: 60_000 }
  const trust = { verify: true, authorities: authority.pem }
  const steps = [{ send: bytes('PING'), expect: bytes('+PONG') }]
  for (const check of [
    { type: 'redis', tls: 'direct' },
    { type: 'tls', steps },
  ] as const) {
    const detail = async (names: object): Promise<string> =>
      (await createProbe(undefined)({ ...target, ...trust, ...check, ...names }, () => 0, new AbortController().signal))
        .detail
    t.regex(await detail({ hostName: 'db.internal' }), /^check passed/)
    t.regex(await detail({ hostName: 'other.internal', sni: 'db.internal' }), /^check passed/)
    for (const names of [{}, { hostName: 'other.internal' }, { hostName: 'db.internal', sni: 'other.internal' }]) {
      t.is(await detail(names), 'TLS: the certificate is for another name')
    }
  }
})

test('bug: the wrong role takes a member from checking to down with one probe', async (t) => {
  const info = 'role:slave\r\n'
  const port = await listen(t, (socket) =>
    socket.on('data', (data) => {
      if (data.includes('PING')) socket.write('+PONG\r\n')
      if (data.includes('INFO')) socket.write(`$${info.length}\r\n${info}\r\n`)
    }),
  )
  const healthCheck = { type: 'redis', role: 'primary', fall: 3, timeout: '60s' }
  const members = [{ name: 'a', address: '127.0.0.1', port }]
  const result = validateDocument({ pools: [{ name: 'p', members, healthCheck }] })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  const probed = Promise.withResolvers<void>()
  const monitor = createHealthMonitor({ onChange: () => undefined, onProbe: () => probed.resolve(), random: () => 0 })
  t.teardown(() => monitor.stop())
  monitor.configure(result.document.pools)
  await probed.promise
  t.like(monitor.snapshot(), [{ health: 'down', standby: true, lastProbe: 'role is replica, expected primary' }])
})
