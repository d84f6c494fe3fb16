/** The behavior of adaptive balancing, on the simulated clock. */
import test from 'ava'
import { workloadOf, type ScenarioName } from './scenarios.ts'
import { simulate, type Algorithm, type SimulatedRequest, type Simulation } from './simulation.ts'
import { percentile, poissonArrivals, similarCosts } from './workload.ts'

function p99(algorithm: Algorithm, simulation: Simulation): number {
  const requests = simulate(algorithm, simulation).filter(({ atMs }) => atMs > 2000)
  return percentile(
    requests.map(({ atMs, endMs }) => endMs - atMs),
    0.99,
  )
}

/** The share of the requests between two times that member 0 got. */
function share(requests: readonly SimulatedRequest[], fromSeconds: number, toSeconds: number): number {
  const within = requests.filter(({ atMs }) => atMs >= fromSeconds * 1000 && atMs < toSeconds * 1000)
  return within.filter(({ member }) => member === 0).length / within.length
}

/** Four equal members without queues, for 20 seconds. */
function fourMembers(changes: Partial<Simulation>, perSecond = 200): SimulatedRequest[] {
  const arrivals = poissonArrivals({ seed: 7, perSecond, seconds: 20, meanCostMs: 100, costs: similarCosts })
  return simulate('adaptive', { count: 4, concurrency: 1000, arrivals, speeds: () => 1, ...changes })
}

for (const name of ['unequal-80', 'unequal-95'] satisfies ScenarioName[]) {
  test(`${name}: the p99 is below that of least connections, and at most half that of round robin`, (t) => {
    const workload = workloadOf(name, 15, 7)
    const adaptive = p99('adaptive', workload)
    t.true(adaptive < p99('least-connections', workload))
    t.true(adaptive <= p99('round-robin', workload) / 2)
  })
}

for (const name of ['equal-95', 'equal-mixed-80'] satisfies ScenarioName[]) {
  test(`${name}: noise in the latencies costs less than 5 % against least connections`, (t) => {
    const workload = workloadOf(name, 10, 7)
    t.true(p99('adaptive', workload) < 1.05 * p99('least-connections', workload))
  })
}

test('a large pool, of which each pick sees a sample, uses all members and keeps its queues short', (t) => {
  const workload = workloadOf('unequal-80', 3, 7, 100)
  const requests = simulate('adaptive', workload)
  t.is(new Set(requests.map(({ member }) => member)).size, 100)
  t.true(requests.every(({ load }) => load <= 2 * workload.concurrency))
})

for (const perSecond of [10, 200]) {
  test(`at ${perSecond} requests per second, a member that fails fast gets little more than probes`, (t) => {
    t.true(share(fourMembers({ fails: (member) => member === 0 }, perSecond), 2, 20) < 0.04)
  })
}

test('a member that is fast, but fails every other request, is avoided', (t) => {
  let calls = 0
  const requests = fourMembers({
    speeds: (member) => (member === 0 ? 10 : 1),
    fails: (member) => member === 0 && calls++ % 2 === 0,
  })
  t.true(share(requests, 2, 20) < 0.1, String(share(requests, 2, 20)))
})

test('failures on all members alike leave the shares even', (t) => {
  let calls = 0
  const got = share(fourMembers({ fails: () => calls++ % 10 === 0 }), 2, 20)
  t.true(got > 0.2 && got < 0.3, String(got))
})

const isDegraded = (member: number, atMs: number): boolean => member === 0 && atMs > 2000 && atMs < 10_000
for (const [what, changes] of Object.entries<Partial<Simulation>>({
  slow: { speeds: (member, atMs) => (isDegraded(member, atMs) ? 0.05 : 1) },
  failing: { fails: isDegraded },
})) {
  test(`a ${what} member loses its traffic, and gets it back after it recovers`, (t) => {
    const requests = fourMembers(changes)
    t.true(share(requests, 5, 10) < 0.02)
    t.true(share(requests, 15, 20) > 0.2)
  })
}

test('equal members get traffic by weight', (t) => {
  const got = share(fourMembers({ weights: [3, 1, 1, 1] }, 600), 2, 20)
  t.true(got > 0.45 && got < 0.58, String(got))
})

test('a member that reports high utilization gets less, while it does', (t) => {
  const requests = fourMembers({ utilization: (member, atMs) => (atMs > 10_000 ? -1 : member === 0 ? 0.95 : 0.3) })
  t.true(share(requests, 2, 10) < 0.12)
  t.true(share(requests, 16, 20) > 0.2)
})
