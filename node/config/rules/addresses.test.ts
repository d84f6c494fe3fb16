/** Validation of forwarded client addresses, Unix sockets, verification by CA and shared ports. */
import test from 'ava'
import { validateDocument } from '../validate.ts'

/** The refused fields, or `valid`. */
function check(pool: object, ...listeners: object[]): string {
  const result = validateDocument({
    haechi: 1,
    pools: [{ name: 'app', ...pool }],
    listeners: listeners.map((one, i) => ({ name: `l${i}`, address: '192.0.2.1', port: 80, pool: 'app', ...one })),
  })
  return result.ok ? 'valid' : result.problems.map(({ field }) => field).join(' ')
}

const unix = (more = {}): object => ({ members: [{ name: 'a', address: 'unix:/run/App.sock', ...more }] })

test('a Unix socket needs an absolute path, and no setting that needs an IP address or a port', (t) => {
  const field = '/pools/0/members/0/address'
  t.is(check(unix(), { address: '::' }), 'valid')
  t.is(check(unix({ port: 80 })), '/pools/0/members/0/port')
  for (const path of ['', 'app.sock', '/a\0b', `/${'a'.repeat(107)}`])
    t.is(check(unix({ address: `unix:${path}` })), field)
  for (const more of [{ tls: {} }, { healthCheck: { port: 81 } }]) t.is(check({ ...unix(), ...more }), field)
  for (const listener of [
    { protocol: 'udp' },
    { transparent: true },
    { protocol: 'tcp', forward: 'nat' },
    { protocol: 'tcp', forward: 'direct' },
  ])
    t.true(check(unix(), listener).includes(field))
})

test('verifyName false needs an authority, and clientAddress needs known proxies', (t) => {
  t.is(check({ tls: { verifyName: false } }), '/pools/0/tls/verifyName')
  t.is(check({}, { clientAddress: {} }), '/listeners/0/clientAddress/trusted')
  t.is(check({}, { clientAddress: { trustedLists: ['cdn'] } }), '/listeners/0/clientAddress/trustedLists/0')
})

test('a wildcard shares a TCP port with specific addresses, unless it has HTTP/3', (t) => {
  const wildcard = { address: '0.0.0.0' }
  t.is(check({}, wildcard, {}), 'valid')
  t.is(check({}, {}, { address: '::' }), 'valid')
  t.is(check({}, wildcard, { address: '2001:db8::1' }), 'valid')
  t.is(check({}, wildcard, wildcard), '/listeners/1/port')
  t.is(check({}, wildcard, { address: '::' }), 'valid')
  t.is(
    check({}, { ...wildcard, protocol: 'https', tls: { certificates: ['a'] }, http3: true }, {}),
    '/listeners/1/port',
  )
})
