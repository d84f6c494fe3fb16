import test from 'ava'
import { Readiness } from './readiness.ts'

test('a returning node announces no active-active VIP until its proxy has the revision that it missed', async (t) => {
  let applied = 5
  const heart = { status: {} }
  const state = { revision: 34, membership: { voters: [], learners: [] } }
  const readiness = new Readiness({
    identity: { id: 'n1' },
    heart,
    replica: { state, outdatedReason: '' },
    proposals: { readBarrier: async () => ({ ok: true }) },
    reports: { others: () => [] },
    plane: { direct: { errors: () => [] }, listeners: () => [] },
    appliedRevision: () => applied,
    hasFailedToApply: () => false,
  })
  const announces = () => readiness.fitness().unfit === ''
  await readiness.confirm()
  t.false(announces())
  applied = 34
  t.true(announces())
  state.revision = 35
  await readiness.confirm()
  t.true(announces(), 'an ordinary change withdraws nothing')
  heart.status.behindIndex = 99
  t.false(announces())
})
