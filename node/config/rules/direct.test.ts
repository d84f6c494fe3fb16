import test from 'ava'
import { validateDocument } from '../validate.ts'

const member = { name: 'm', address: '10.0.0.21', port: 80 }
const direct = { name: 'l', vip: 'v', port: 80, protocol: 'tcp', pool: 'p', forward: 'direct' }

function validate(listener: object = {}, pool: object = {}, more: readonly object[] = []) {
  return validateDocument({
    haechi: 1,
    vips: [
      { name: 'v', address: '10.0.0.100' },
      { name: 'w', address: '10.0.0.101' },
    ],
    pools: [{ name: 'p', members: [member], ...pool }],
    listeners: [{ ...direct, ...listener }, ...more],
  })
}

function problems(...parts: Parameters<typeof validate>): string {
  const checked = validate(...parts)
  return checked.ok ? '' : checked.problems.map(({ field, message }) => `${field}: ${message}`).join('\n')
}

test('supported settings are accepted', (t) => {
  t.is(problems({ direct: { encapsulation: 'ipip', attach: 'tc' }, tunnelTimeout: '5m' }), '')
  t.is(problems({ protocol: 'udp', udpTimeout: '5s' }, { panicThreshold: 50, balance: 'hash' }), '')
  t.is(problems({ port: 443, portEnd: 450, memberPort: 'same' }, { closeOnDown: true }), '')
  t.is(problems({}, { members: [{ ...member, address: 'web.example.com' }] }), '')
})

test('unsupported settings are refused by name', (t) => {
  for (const [field, value] of Object.entries({
    maxConnections: 5,
    maxConnectionsPerSource: 5,
    drainTimeout: '1m',
    proxyProtocol: 'accept',
    accessLog: {},
  }))
    t.regex(problems({ [field]: value }), new RegExp(`^/listeners/0/${field}: is not possible with .forward: direct.`))
  t.regex(problems({}, { slowStart: '10s' }), /^\/listeners\/0\/pool: pool p has `slowStart`.*forward: direct/)
  t.regex(problems({}, { balance: 'least-connections' }), /`balance: least-connections`/)
  t.regex(problems({ protocol: 'http' }), /\/listeners\/0\/forward: .*tcp and udp only/)
  t.regex(problems({ vip: undefined, address: '10.0.0.1' }), /\/listeners\/0\/address: expected `vip`/)
  t.regex(problems({ forward: 'nat', direct: {} }), /^\/listeners\/0\/direct: applies only with `forward: direct`/)
})

test('members need the port and address family of the listener', (t) => {
  t.regex(problems({ port: 443 }), /member m of pool p has port 80.*memberPort: same/)
  t.regex(problems({ portEnd: 81 }), /member m of pool p has port 80/)
  t.regex(problems({}, { members: [{ ...member, address: 'fd00::21' }] }), /member m of pool p is not an IPv4 address/)
  t.regex(problems({}, { members: [{ ...member, address: '127.0.0.1' }] }), /loopback/)
})

test('listeners cannot mix xdp and tc', (t) => {
  const other = (attach: string) => [{ ...direct, name: 'other', protocol: 'udp', direct: { attach } }]
  t.is(problems({ direct: { attach: 'xdp' } }, {}, other('auto')), '')
  t.regex(problems({ direct: { attach: 'xdp' } }, {}, other('tc')), /^\/listeners\/1\/direct\/attach: .*listener l/)
})

test('bug: a direct listener cannot share VIP and protocol with SNAT, whose responses it would capture', (t) => {
  const nat = (changes: object = {}) => [{ ...direct, name: 'db', port: 5432, forward: 'nat', ...changes }]
  const refusal = /^\/listeners\/0\/vip: listener db uses VIP v with `forward: nat`.*would capture those responses/
  t.regex(problems({}, {}, nat()), refusal)
  t.regex(problems({ protocol: 'udp' }, {}, nat({ protocol: 'udp' })), refusal)
  for (const changes of [{ vip: 'w' }, { protocol: 'udp' }, { transparent: true }, { forward: 'proxy' }])
    t.is(problems({}, {}, nat(changes)), '', JSON.stringify(changes))
})
