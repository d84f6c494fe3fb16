/** When the slots of a renamed pool's members can be used again. */
import test from 'ava'
import { keptMs, keptNames, NamedSlots } from '../shared/slots.ts'
import { Renames } from './renames.ts'

const idle = { idle: () => true, renew: () => undefined }
const pool = { name: 'store', persistenceName: 'shop', persistence: { type: 'source', ttlMs: 3_600_000 } }

/** Whether a member that `after` no longer has gives its slot to a new member a minute later. */
function isSlotReused(after) {
  let nowMs = 0
  const limits = { listeners: 1, routes: 1, pools: 1, members: 4 * keptNames }
  const slots = new NamedSlots(limits, { listeners: idle, routes: idle, pools: idle, members: idle }, () => nowMs)
  const member = {
    name: 'web1',
    persistenceName: 'm1',
    address: '192.0.2.1',
    port: 80,
    slot: slots.member('store', 'web1'),
  }
  // Only members leave, so nothing is written to shared memory.
  new Renames(slots, undefined, undefined).moveSlots([{ ...pool, members: [member] }], after)
  for (let index = 0; index < keptNames; index++) slots.borrowMember('other', `m${index}`)
  nowMs = keptMs
  return slots.member('new', 'm1') === member.slot
}

test('bug: the members of a renamed pool free their slots when the pool is removed', (t) => {
  t.true(isSlotReused([]))
})

test('a renamed member that leaves its pool keeps its slot while entries may name it', (t) => {
  t.false(isSlotReused([{ ...pool, members: [] }]))
})
