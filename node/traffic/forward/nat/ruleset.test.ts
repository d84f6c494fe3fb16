import test from 'ava'
import type { MemberHealth } from '../../../observe/counters.ts'
import { validateDocument } from '../../../config/validate.ts'
import { servicesOf, type Service } from './plan.ts'
import { rulesetOf, transaction, type Ruleset } from './ruleset.ts'

const members = [
  { name: 'a', address: '10.0.0.21', port: 80, weight: 3 },
  { name: 'b', address: '10.0.0.22', port: 80 },
]
interface Parts {
  readonly listener?: object
  readonly pool?: object
  readonly health?: Readonly<Record<string, MemberHealth>>
}

function services({ listener = {}, pool = {}, health = {} }: Parts): Service[] {
  const checked = validateDocument({
    haechi: 1,
    vips: [{ name: 'v', address: '10.0.0.100' }],
    accessLists: [{ name: 'bad', prefixes: ['192.0.2.0/24', '2001:db8::/32'] }],
    pools: [{ name: 'p', members, ...pool }],
    listeners: [
      { name: 'web', vip: 'v', port: 80 },
      { name: 'l', vip: 'v', port: 81, protocol: 'tcp', pool: 'p', forward: 'nat', ...listener },
    ],
  })
  if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
  return servicesOf(checked.document, (_, member) => health[member] ?? 'up')
}
const rules = (parts: Parts, options: Partial<Parameters<typeof rulesetOf>[1]> = {}): Ruleset =>
  rulesetOf(services(parts), { closed: [4], full: new Set(), ...options })
const choice = (ruleset: Ruleset): string | undefined => ruleset.chains.get('to-l')?.at(-1)

test('new connections go to members by weight, with round robin or a source hash', (t) => {
  t.is(
    choice(rules({})),
    'meta l4proto tcp dnat ip to numgen inc mod 4 map { 0-1 : 10.0.0.21 . 80, 2 : 10.0.0.22 . 80, 3 : 10.0.0.21 . 80 }',
  )
  t.regex(
    choice(rules({ pool: { balance: 'hash' } }))!,
    /^meta l4proto tcp dnat ip to jhash ip saddr mod 1021 seed \d+ map \{ 0/,
  )
  t.is(choice(rules({ health: { a: 'down' } })), 'meta l4proto tcp dnat ip to 10.0.0.22:80')
  t.is(
    choice(rules({ listener: { memberPort: 'same', portEnd: 90 }, health: { a: 'down' } })),
    'meta l4proto tcp dnat ip to 10.0.0.22',
  )
})

test('by hash, a member that goes down moves its own clients only', (t) => {
  const [before] = services({ pool: { balance: 'hash' } })
  const [after] = services({
    pool: { balance: 'hash', members: [...members, { name: 'c', address: '10.0.0.23', port: 80 }] },
    health: { c: 'down' },
  })
  const moved = before!.places.filter((member, place) => after!.places[place] !== member).length
  t.true(moved < before!.places.length / 4, `${moved} of ${before!.places.length}`)
  const [all] = services({ pool: { balance: 'hash' } })
  const [one] = services({ pool: { balance: 'hash' }, health: { b: 'down' } })
  t.true(all!.places.every((member, place) => member === 1 || one!.places[place] === member))
})

test('a service that is full, or has only draining members or none, forwards no new connections', (t) => {
  t.deepEqual(rules({ health: { a: 'down', b: 'down' } }).chains.get('to-l'), [])
  t.deepEqual(rules({}, { full: new Set(['l']) }).chains.get('to-l'), [])
  const [drained] = services({ pool: { members: [{ ...members[0], state: 'drain' }, members[1]] } })
  t.deepEqual(drained!.places, [1])
})

test('an update replaces the rules but only changed objects, so counters and limits keep their state', (t) => {
  const before = rules({ listener: { maxConnectionsPerSource: 5, deny: ['bad'] } })
  const text = transaction(
    before,
    rules({ listener: { maxConnectionsPerSource: 7, deny: ['bad'], tunnelTimeout: '1m' }, health: { a: 'down' } }),
  )
  t.regex(text, /^flush chain inet haechi-nat to-l$/m)
  t.regex(text, /ct count over 7/)
  t.regex(text, /^delete ct timeout inet haechi-nat idle-tcp4-3600$/m)
  t.notRegex(text, /counter in-l \{|set sources-l \{|set deny-l \{|delete (table|counter|set)/)
  t.regex(
    transaction(undefined, before),
    /^add table inet haechi-nat\ndelete table inet haechi-nat\ntable inet haechi-nat \{/,
  )
  t.regex(
    transaction(undefined, before),
    /set deny-l \{ type ipv4_addr; flags interval; auto-merge; elements = \{ 192\.0\.2\.0\/24 \}; \}/,
  )
})

test('bug: access lists also refuse the packets of connections that are already forwarded', (t) => {
  const refusal = (listener: object): string => rules({ listener }).chains.get('forward')![1]!
  t.regex(refusal({ deny: ['bad'] }), /proto-dst 81 ct original ip saddr @deny-l reject with tcp reset$/)
  t.regex(refusal({ allow: ['bad'], protocol: 'udp' }), /proto-dst 81 ct original ip saddr != @allow-l drop$/)
})

test('a node that had IP forwarding off forwards no other traffic', (t) => {
  t.deepEqual(rules({}).chains.get('forward')?.slice(2), ['meta nfproto ipv4 drop'])
  t.deepEqual(rules({}, { closed: [] }).chains.get('forward')?.slice(2), [])
})

test('bug: with a role check, nothing is forwarded to members that are checking', (t) => {
  const places = (healthCheck: object): readonly number[] =>
    services({ pool: { healthCheck }, health: { a: 'down', b: 'checking' } })[0]!.places
  t.deepEqual(places({ type: 'redis', role: 'primary' }), [])
  t.deepEqual(places({ type: 'http', path: '/primary' }), [])
  t.deepEqual(places({ type: 'redis' }), [1])
})

test('a transparent service skips SNAT, and only its TCP members are watched', (t) => {
  const source = (listener: object): string => rules({ listener }).chains.get('source')!.join('\n')
  t.regex(source({ transparent: true }), /daddr 10\.0\.0\.100 ct original proto-dst 81 accept\n.* snat /)
  t.notRegex(source({}), /accept/)
  t.true(rules({ listener: { transparent: true } }).chains.has('watch-l'))
  t.false(rules({ listener: { transparent: true, protocol: 'udp' } }).chains.has('watch-l'))
})
