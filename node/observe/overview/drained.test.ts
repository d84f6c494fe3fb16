/** When a draining member counts as drained. */
import test from 'ava'
import { validateInput } from '../../config/typed.ts'
import { reportOf } from '../../operations/alarms/testing/overview.ts'
import type { MemberCounters } from '../counters.ts'
import { Rates } from '../rates/rates.ts'
import { quietMs } from '../rates/recent-requests.ts'
import type { MemberView } from '../schemas.ts'
import { PoolViews } from './pool-views.ts'

const epochMs = 1_800_000_000_000
const quietSeconds = quietMs / 1000

/** One member on two nodes. The first decides its health. */
function cluster(settings: object) {
  const read = validateInput({
    pools: [{ name: 'web', members: [{ name: 'a', address: '10.0.0.1:80' }], ...settings }],
  })
  if (!read.ok) throw new Error(JSON.stringify(read.problems))
  const rates = new Rates()
  const views = new PoolViews(rates)
  const idle: MemberCounters = {
    pool: 'web',
    member: 'a',
    active: 0,
    requestsTotal: 0,
    connectFailuresTotal: 0,
    errorsTotal: 0,
    health: 'up',
    healthSinceEpochMs: 0,
    lastProbe: '',
  }
  const rows = new Map(['n1', 'n2'].map((id) => [id, idle]))
  let nowMs = 0
  return {
    rows,
    set(change: Partial<MemberCounters>, ids = [...rows.keys()]): void {
      for (const id of ids) rows.set(id, { ...rows.get(id)!, ...change })
    },
    pass(seconds: number): MemberView {
      for (let second = 0; second < seconds; second++) {
        const atEpochMs = epochMs + (nowMs += 1000)
        const reports = [...rows].map(([id, row]) => reportOf(id, { atEpochMs, members: [row] }))
        rates.add(atEpochMs, new Map(reports.map((report) => [report.id, report])), nowMs)
        views.update(read.document.pools, undefined, reports)
        views.all()
      }
      return views.all()[0]!.members[0]!
    },
  }
}
const sticky = { persistence: { type: 'cookie' } }

test('a member whose sticky clients use another node is drained a minute after their last request', (t) => {
  const { set, pass } = cluster(sticky)
  t.is(pass(100).drained, undefined)
  set({ health: 'draining' })
  set({ requestsTotal: 10, stickyClients: 2 }, ['n2'])
  t.like(pass(1), { active: 0, drained: false, sticky: { clients: 2, quietAtEpochMs: epochMs + 101_000 + quietMs } })
  t.false(pass(quietSeconds - 1).drained)
  t.like(pass(1), { drained: true, sticky: undefined })
  set({ requestsTotal: 11, stickyClients: 1 }, ['n2'])
  t.like(pass(1), { drained: false, sticky: { clients: 1 } })
})

test('a request just before the drain counts, also after its node has failed', (t) => {
  const { rows, set, pass } = cluster(sticky)
  pass(100)
  set({ requestsTotal: 1 }, ['n2'])
  pass(10)
  rows.delete('n2')
  set({ health: 'draining' })
  t.false(pass(quietSeconds - 10).drained)
  t.true(pass(1).drained)
})

test('a member with persistence that has been idle for a minute is drained at once', (t) => {
  const { set, pass } = cluster(sticky)
  set({ requestsTotal: 5 })
  pass(100)
  set({ health: 'draining' })
  t.true(pass(1).drained)
})

test('a node that has just started observes a member with persistence for a minute', (t) => {
  const { set, pass } = cluster(sticky)
  set({ health: 'draining' })
  t.false(pass(quietSeconds).drained)
  t.true(pass(1).drained)
})

for (const [what, settings, health] of [
  ['without persistence', {}, 'draining'],
  ['that is disabled', sticky, 'disabled'],
] as const)
  test(`a member ${what} is drained with the first report that has nothing active and no request`, (t) => {
    const { set, pass } = cluster(settings)
    pass(2)
    set({ health, requestsTotal: 10 })
    t.false(pass(1).drained)
    t.true(pass(1).drained)
    set({ active: 1 }, ['n2'])
    t.false(pass(1).drained)
  })

test('a client that is bound to a member without persistence delays the drain too', (t) => {
  const { set, pass } = cluster({})
  pass(100)
  set({ health: 'draining', requestsTotal: 1, stickyClients: 1 })
  t.like(pass(30), { drained: false, sticky: { clients: 1 } })
})

for (const [what, settings] of [
  ['source persistence', { persistence: { type: 'source' } }],
  ['RDP routing tokens', { rdpRoutingToken: true }],
] as const)
  test(`bug: with ${what}, the quiet minute begins when a long connection ends`, (t) => {
    const { set, pass } = cluster(settings)
    set({ requestsTotal: 1, active: 1 }, ['n2'])
    pass(100)
    set({ health: 'draining' })
    t.like(pass(100), { drained: false, active: 1 })
    set({ active: 0 })
    t.false(pass(quietSeconds).drained)
    t.true(pass(1).drained)
  })
