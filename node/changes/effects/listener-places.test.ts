import test from 'ava'
import { verbatim } from '../../../messages/en/common.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { validateDocument } from '../../config/validate.ts'
import { hiddenWildcards, unreachableListeners } from './listener-places.ts'

const main = { name: 'main', address: '10.1.0.100' }
const site = (places, vips = []) =>
  validateDocument({
    haechi: 1,
    vips,
    pools: [{ name: 'web' }],
    listeners: places.map((place, at) => ({ name: `l${at}`, port: 80, pool: 'web', ...place })),
  }).document
const survey = (nodes, isComplete = true) => ({
  survey: async () => ({
    byNode: new Map(nodes.map((one, at) => [`n${at}`, { absent: [], shared: [], ...one }])),
    isComplete,
  }),
})
const [empty, floating] = [site([]), site([{ address: main.address }])]

test('a listener gets a warning when its address becomes one that no node has', async (t) => {
  const lacks = { absent: [main.address] }
  const expected = [{ kind: 'address-missing', field: '/listeners/0/address', isHard: false }]
  t.like(await unreachableListeners(empty, floating, survey([lacks, lacks])), expected)
  t.like(await unreachableListeners(site([{ vip: 'main' }], [main]), floating, survey([lacks])), expected)
  t.deepEqual(await unreachableListeners(floating, floating, survey([lacks])), [])
  t.deepEqual(await unreachableListeners(empty, floating, survey([lacks, {}])), [])
  t.deepEqual(await unreachableListeners(empty, floating, survey([lacks], false)), [])
})

test('a shared port is a hard effect only if clients are split on an address that is no VIP', async (t) => {
  const effects = (document, winner) =>
    unreachableListeners(empty, document, survey([{}, { shared: [{ listener: 'l0', winner, detail: verbatim('x') }] }]))
  t.like(await effects(floating, 'both'), [{ kind: 'port-shared', isHard: true }])
  t.like(await effects(floating, 'haechi'), [{ isHard: false }])
  t.like(await effects(site([{ vip: 'main' }], [main]), 'both'), [{ isHard: false }])
})

test('a wildcard listener gets a warning if it is new and hidden on a VIP, or loses its last VIP', (t) => {
  const [wildcard, specific] = [{ address: '0.0.0.0' }, { vip: 'main' }]
  const warnings = (before, after, vips = [main]) =>
    atOnce(hiddenWildcards(site(before, vips), site(after, vips))).map(({ message }) => message.text)
  const two = [main, { name: 'second', address: '10.1.0.101' }]
  t.regex(
    warnings([specific], [specific, wildcard], two)[0],
    /l1 gets no clients of the VIP 10.1.0.100.*l0 has port 80/,
  )
  t.is(warnings([wildcard], [wildcard, specific]).length, 1)
  t.deepEqual(warnings([wildcard], [wildcard, specific], two), [])
  t.deepEqual(warnings([wildcard, specific], [wildcard, specific]), [])
  t.deepEqual(warnings([], [wildcard, { ...specific, port: 81 }]), [])
  t.deepEqual(warnings([], [wildcard, specific], [{ name: 'main', address: '2001:db8::1' }]), [])
})
