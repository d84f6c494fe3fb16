import test from 'ava'
import { ProbeResults, refreshedPerReport, withHealthFlags } from './probe-results.ts'

const counters = Array.from({ length: 4 * refreshedPerReport }, (_, at) => ({
  pool: 'web',
  member: `m${at}`,
  active: 0,
}))

test('a changed member gets its result at once, and the others in rotation', (t) => {
  const results = new ProbeResults()
  const add = (rows, lastProbe) => results.addTo(rows, () => ({ health: 'up', lastProbe }), undefined)
  t.true(add(counters, 'old') === add(counters, 'old'))
  const changed = counters.with(0, { ...counters[0] })
  const refreshed = () => add(changed, 'new').filter(({ lastProbe }) => lastProbe === 'new').length
  t.deepEqual([refreshed(), refreshed(), refreshed(), refreshed()], [501, 1001, 1500, 2000])
})

test('flows in the kernel count as active until kernel forwarding ends', (t) => {
  const results = new ProbeResults()
  const active = (flows) => results.addTo(counters, () => undefined, flows)[0].active
  t.deepEqual([active(undefined), active(() => 3), active(undefined)], [0, 3, 0])
})

test('members that become slow or recover are reported at once', (t) => {
  const results = new ProbeResults()
  const count = (slow) =>
    results
      .addTo(counters, () => ({ health: 'up', slow }), undefined, new Set(slow ? ['web'] : []))
      .filter((one) => one.slow).length
  t.deepEqual([count(false), count(true), count(false)], [0, counters.length, 0])
})

test('the next report shows the failure of a standby, although its counters are unchanged', (t) => {
  const results = new ProbeResults()
  const standbys = (standby) =>
    results
      .addTo(counters, () => ({ health: 'down', standby }), undefined, new Set(), new Set(['web']))
      .filter((one) => one.standby).length
  t.deepEqual([standbys(true), standbys(undefined)], [counters.length, 0])
})

test('bug: a scrape has the slow members, and the standbys', (t) => {
  const members = [
    { pool: 'web', health: 'up' },
    { pool: 'db', health: 'down' },
  ]
  const monitor = {
    slowPools: () => new Set(['web']),
    statusOf: (pool) => (pool === 'web' ? { slow: true } : { standby: true }),
  }
  t.like([...withHealthFlags(members, monitor)], [{ slow: true }, { standby: true }])
})
