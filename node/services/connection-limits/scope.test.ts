import test from 'ava'
import type { VipState } from '../../../vip/kernel/types.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { scopeOf } from './scope.ts'

const vips = ['a', 'b', 'routed'].map((name, at) => ({
  name,
  address: `192.0.2.${at + 1}`,
  mode: name === 'routed' ? 'active-active' : 'active-passive',
}))

/** The role of a pool that these listeners use. */
function roleOf(listeners: readonly object[], states: Record<string, VipState>, used = vips): string | undefined {
  const all = listeners.map((one, at) => ({ name: `l${at}`, port: 80 + at, pool: 'web', routes: [], ...one }))
  const document = { vips: used, listeners: all } as unknown as ConfigurationDocument
  return scopeOf(document, new Map(Object.entries(states))).ofPool('web')
}

const [a, b] = [{ vip: 'a' }, { vip: 'b' }]

test('a limit counts other nodes if this node holds all of its VIPs, or none', (t) => {
  t.is(roleOf([a], { a: 'held', b: 'released' }), 'holder')
  t.is(roleOf([b], { a: 'held', b: 'released' }), 'standby')
  t.is(roleOf([a, b], { a: 'held', b: 'held' }), 'holder')
  t.is(roleOf([{ address: '0.0.0.0' }], { a: 'held', b: 'held' }, vips.slice(0, 2)), 'holder')
})

test('a limit counts other nodes throughout a takeover', (t) => {
  t.is(roleOf([a, b], { a: 'acquiring', b: 'acquiring' }), 'standby')
  t.is(roleOf([a, b], { a: 'held', b: 'acquiring' }), 'holder')
})

test('a limit stays per node if several nodes accept its clients, or if it has UDP sessions', (t) => {
  const states = { a: 'held', b: 'released' } as const
  for (const other of [b, { vip: 'routed' }, { address: '0.0.0.0' }, { address: '::1' }, { ...a, protocol: 'udp' }])
    t.is(roleOf([a, other], states), undefined, JSON.stringify(other))
})
