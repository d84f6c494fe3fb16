/** The check of a takeover from a failed node, in simulated time. */
import test from 'ava'
import { seededRandom } from '../../../cluster-tests/drills/measure/random.ts'
import { servicesWith, SimulatedSite } from './testing/simulated-site.ts'

const seeds = Array.from({ length: 20 }, (_, at) => at)
const everyMs = (ms) => (nowMs) => Number(nowMs % ms === 0)
const missing = ({ b }) => b.check.missingClients()?.text

function running({ seed = 1, runMs = 15_000, web = everyMs(100) } = {}) {
  const site = Object.assign(new SimulatedSite(seededRandom(seed)), { clients: { web } })
  site.run(runMs)
  return site
}

/** `b` takes over, and no client reaches it for `ms`. */
function cutOff(site, ms) {
  site.crash(site.b)
  site.clients = {}
  site.run(ms)
  return site
}

function oneRequest(site) {
  site.b.counts.web.requests++
  site.run(1000)
}

test('missing clients cause an announcement, then a report that ends when they arrive', (t) => {
  for (const seed of seeds) {
    const site = cutOff(running({ seed }), 4000)
    t.deepEqual([site.b.announced, missing(site)], [['10.0.0.100'], undefined])
    site.run(3000)
    t.regex(missing(site), /listener web stopped when a failed/)
    oneRequest(site)
    t.deepEqual([missing(site), site.b.found, site.moves], [undefined, [], []])
  }
})

test('clients that stop just after the takeover or before the failure, and rare ones, are not missed', (t) => {
  for (const seed of seeds) {
    const [after, before] = [running({ seed }), running({ seed })]
    after.crash(after.b)
    after.run(200)
    after.clients = before.clients = {}
    after.run(20_000)
    before.run(2000)
    for (const site of [after, cutOff(before, 20_000), cutOff(running({ seed, web: everyMs(4000) }), 20_000)])
      t.deepEqual([site.b.announced, missing(site)], [[], undefined])
  }
})

test('a load test that ends with the failure is missed for as long as it ran, or until one request arrives', (t) => {
  const [waiting, tried] = [0, 1].map(() => cutOff(running({ runMs: 120_000, web: () => 100 }), 110_000))
  t.truthy(missing(waiting))
  waiting.run(11_000)
  oneRequest(tried)
  t.deepEqual([missing(waiting), missing(tried)], [undefined, undefined])
})

test('a monitor that needs no router does not hide the loss of established traffic', (t) => {
  const site = cutOff(running({ runMs: 120_000, web: () => 10 }), 0)
  site.clients = { web: everyMs(2000) }
  site.run(30_000)
  t.truthy(missing(site))
})

test('clients are still missed when the failed node restarts or resumes', (t) => {
  for (const state of [{ startedMs: 1 }, {}]) {
    for (const seed of seeds) {
      const site = cutOff(running({ seed }), 5000)
      Object.assign(site.a, { isSilent: false, ...state })
      site.run(10_000)
      t.truthy(missing(site))
    }
  }
})

test('the report ends when the VIPs leave or the listener is removed', (t) => {
  for (const change of [
    (site) => site.handOver(Object.assign(site.a, { ready: true })),
    (site) => (site.services = servicesWith('shop')),
  ]) {
    const site = cutOff(running(), 10_000)
    change(site)
    site.run(1000)
    t.is(missing(site), undefined)
  }
})

test('two clients a second are missed only after a silence that chance does not explain', (t) => {
  const site = cutOff(running({ web: everyMs(500) }), 7000)
  t.is(missing(site), undefined)
  site.run(10_000)
  t.truthy(missing(site))
})

test('after an hour of traffic, one request does not end the report', (t) => {
  const site = cutOff(running({ runMs: 3_700_000, web: () => 10 }), 10_000)
  oneRequest(site)
  t.truthy(missing(site))
})

test('clients are not missed after two minutes in which no node held the VIPs', (t) => {
  const site = running()
  site.a.isSilent = true
  site.run(120_000)
  t.is(missing(cutOff(site, 20_000)), undefined)
})
