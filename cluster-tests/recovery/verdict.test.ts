import test from 'ava'
import { drawOf, rolesOf } from './draw.ts'
import { verdictOf } from './verdict.ts'

const step = { command: 'node1: haechi recover', warnsOfLoss: true, resolvesFork: false, wasServing: false }
const twoDamaged = { holder: 'logs-deleted', standby: 'table-emptied' }
const twoReverted = { holder: 'reverted', witness: 'reverted' }

/** The rules that are violated after these faults of three voters. */
function violated(kinds, seen) {
  const faults = Object.entries(kinds).map(([role, kind]) => ({ role, kind, isLive: false }))
  const whole = { acknowledged: ['a', 'b'], served: ['a', 'b'], steps: [], outcome: 'whole', detail: '' }
  return verdictOf({ ...drawOf(1, 1), faults }, { ...whole, ...seen }).map(({ rule }) => rule)
}

test('a change that is lost without a warning fails, unless no member could know of it', (t) => {
  t.deepEqual(violated(twoReverted, { served: ['a'] }), ['silent-loss'])
  t.deepEqual(violated(twoDamaged, { served: ['a'], steps: [{ ...step, warnsOfLoss: false }] }), ['silent-loss'])
  t.deepEqual(violated({ ...twoReverted, standby: 'reverted' }, { served: ['a'] }), [])
})

test('a warning does not excuse the loss of a change that a whole copy had', (t) => {
  t.deepEqual(violated(twoDamaged, { served: ['a'], steps: [step] }), ['needless-loss'])
  t.deepEqual(violated({ ...twoDamaged, witness: 'reverted' }, { served: ['a'], steps: [step] }), [])
})

test('after a fork, only the chosen history passes', (t) => {
  const steps = [{ ...step, resolvesFork: true, chosen: ['a'] }]
  t.deepEqual(violated(twoReverted, { served: ['a'], steps }), [])
  t.deepEqual(violated(twoReverted, { steps }), ['wrong-history'])
})

test('advice that is missing, refused, useless, too long or needless fails', (t) => {
  t.deepEqual(violated(twoDamaged, { outcome: 'stuck' }), ['no-advice'])
  t.deepEqual(violated(twoDamaged, { outcome: 'stuck', steps: [{ ...step, refusal: 'no' }] }), ['advice-refused'])
  t.deepEqual(violated(twoDamaged, { outcome: 'stuck', steps: [step] }), ['advice-useless'])
  t.deepEqual(violated(twoDamaged, { steps: [step, step, step] }), [])
  t.deepEqual(violated(twoDamaged, { steps: [step, step, step, step] }), ['too-many-commands'])
  t.deepEqual(violated({ standby: 'reverted' }, { steps: [step] }), ['no-self-repair'])
})

test('giving up passes only if no whole copy is left', (t) => {
  t.deepEqual(violated(twoDamaged, { outcome: 'hopeless' }), ['gave-up'])
  t.deepEqual(violated({ ...twoDamaged, witness: 'database-deleted' }, { outcome: 'hopeless' }), [])
})

test('a draw repeats with its seed, and names only members of its layout', (t) => {
  for (let number = 1; number <= 100; number++) {
    const draw = drawOf(7, number)
    t.deepEqual(drawOf(7, number), draw)
    const named = [...draw.faults.map(({ role }) => role), draw.late?.role, draw.kept, ...draw.asked]
    t.deepEqual([...new Set(named.filter(Boolean))].toSorted(), rolesOf(draw.layout))
  }
})
