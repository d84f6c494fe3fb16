/** Bad moves are undone, and traffic that ends by itself is no fault, in simulated time. */
import test from 'ava'
import { seededRandom } from '../../../cluster-tests/drills/measure/random.ts'
import { inputCount } from '../../../testing/input-count.ts'
import { hasService, serviceSetOf } from '../../base/ipc/services.ts'
import { keyOf } from './services.ts'
import { servicesWith, SimulatedSite, stepMs } from './testing/simulated-site.ts'

// The seeds are fixed, because no statistical test is right for every input.
const seeds = (count) => Array.from({ length: inputCount(count) }, (_, at) => at)

const even = (perSecond) => (nowMs) =>
  Math.floor((perSecond * nowMs) / 1000) - Math.floor((perSecond * (nowMs - stepMs)) / 1000)
const independent = (perSecond, random) => () => {
  let count = 0
  for (let ms = 0; (ms -= (1000 * Math.log(1 - random())) / perSecond) < stepMs;) count++
  return count
}
const until = (endMs, clients) => (nowMs) => (nowMs <= endMs ? clients(nowMs) : 0)

/** Both listeners have had 5 clients a second for 15 s. On `b`, `web` has this defect. */
function siteWith(defect, settings = {}, seed = 1) {
  const site = Object.assign(
    new SimulatedSite(seededRandom(seed)),
    { clients: { web: even(5), shop: even(5) } },
    settings,
  )
  if (defect !== undefined) site.b.defects.set('web', defect)
  site.run(15_000)
  return site
}
function undone(defect = 'unreachable') {
  const site = siteWith(defect)
  site.handOver(site.b)
  site.run(30_000)
  return site
}
const targets = ({ moves }) => moves.map(({ to }) => to).join()
const brokenBy = ({ services }, fault) => services.all.filter((_, at) => hasService(fault.services, at)).map(keyOf)

for (const [defect, isForwarded, reason, broken] of [
  ['unreachable', false, /^clients stopped reaching listener web .* from a; check/, ['front web ', 'front web web']],
  ['errors', false, /^requests to pool web failed/, ['front web web']],
  ['mtu', false, /^responses of listener web stalled/, ['front web ', 'front web web']],
  ['unreachable', true, /^clients stopped reaching listener web/, ['front web ', 'front web web']],
  ['no-replies', true, /^requests to listener web failed/, ['front web ', 'front web web']],
])
  test(`a move is undone within 10 s: ${defect}${isForwarded ? ', forwarded by the kernel' : ''}`, (t) => {
    for (const seed of seeds(100)) {
      const site = siteWith(defect, { isForwarded }, seed)
      site.handOver(site.b)
      site.run(10_000)
      t.is(targets(site), 'a', `seed ${seed}`)
      site.run(20_000)
      t.is(targets(site), 'a')
      t.is(site.reasons.size, 1)
      t.regex([...site.reasons][0], reason)
      t.deepEqual(brokenBy(site, site.comparison.groups[0].standbys[0].wouldBreak[0]), broken)
    }
  })

test('of moves that cut off independent clients, at least nine in ten are undone within 10 s', (t) => {
  const missed = Array.from({ length: 100 }, (_, seed) => {
    const random = seededRandom(seed)
    const site = siteWith('unreachable', { clients: { web: independent(5 + 50 * random(), random) } }, seed)
    site.handOver(site.b)
    site.run(10_000)
    return targets(site) === 'a' ? [] : seed
  }).flat()
  t.true(missed.length <= 10, missed.join())
})

test('4 clients a second for 7 s are enough', (t) => {
  for (const seed of seeds(50)) {
    const site = siteWith('unreachable', { clients: { web: (nowMs) => (nowMs > 8000 ? even(4)(nowMs) : 0) } }, seed)
    site.handOver(site.b)
    site.run(10_000)
    t.is(targets(site), 'a', `seed ${seed}`)
  }
})

test('a few local clients do not hide the loss of established traffic', (t) => {
  const site = siteWith()
  site.clients = { web: (nowMs) => even(site.holder === site.b ? 1 : 100)(nowMs) }
  site.run(60_000)
  site.handOver(site.b)
  site.run(10_000)
  t.is(targets(site), 'a')
})

test('an automatic move is undone, although the old holder has lost a pool', (t) => {
  const site = siteWith('unreachable')
  site.b.defects.set('shop', 'unreachable')
  site.a.defects.set('shop', 'errors')
  site.run(5000)
  site.a.known = [{ kind: 'pool', reason: 'shop', services: serviceSetOf([3]) }]
  site.run(60_000)
  t.is(targets(site), 'b,a')
})

test('the VIPs return to the old holder, not to a third node', (t) => {
  const site = siteWith('unreachable')
  site.addNode()
  site.run(2000)
  site.handOver(site.b)
  site.run(30_000)
  t.is(targets(site), 'a')
})

test('a forced move only gets the fault, which ends when the node serves', (t) => {
  const site = siteWith('unreachable')
  site.handOver(site.b, true)
  site.run(60_000)
  t.like(site.b.found, [{ kind: 'move', advisory: true, scopes: { default: 1 } }])
  site.b.defects.clear()
  site.run(2000)
  t.deepEqual([targets(site), site.b.found], ['', []])
})

for (const [title, leave, back] of [
  ['stops', (a) => (a.ready = false), (a) => (a.ready = true)],
  ['is updated', (a) => (a.known = [{ kind: 'leaving', reason: '' }]), (a) => (a.known = [])],
])
  test(`a move from a node that ${title} only gets the fault`, (t) => {
    const site = siteWith('unreachable')
    leave(site.a)
    site.handOver(site.b)
    site.run(10_000)
    back(site.a)
    site.run(30_000)
    t.is(targets(site), '')
    t.like(site.b.found, [{ kind: 'move', advisory: true }])
  })

for (const defect of ['unreachable', 'errors', 'mtu'])
  test(`an operator can force the VIPs onto a node with a fault, repaired or not: ${defect}`, (t) => {
    const [repaired, broken] = [undone(defect), undone(defect)]
    repaired.b.defects.clear()
    repaired.clients = {}
    repaired.run(3000)
    for (const site of [repaired, broken]) {
      site.handOver(site.b, true)
      site.run(20_000)
      t.deepEqual([targets(site), site.b.found.length], ['a', 1])
    }
    repaired.clients = { web: even(5) }
    repaired.run(3000)
    t.deepEqual(repaired.b.found, [])
  })

test('a preferred node is held down for 5 minutes, then for 10', (t) => {
  const site = siteWith('unreachable')
  site.preferred = site.b
  site.run(900_000)
  t.is(targets(site), 'b,a,b,a')
  t.true(site.moves[2].atMs - site.moves[1].atMs >= 300_000)
})

test('a fault ends after 5 minutes, after 10 if it is repeated, and with its listener', (t) => {
  const site = undone()
  const faultsAfter = (ms) => (site.run(ms), site.b.found.length)
  t.deepEqual([faultsAfter(270_000), faultsAfter(10_000)], [1, 0])
  site.handOver(site.b)
  t.deepEqual([faultsAfter(600_000), faultsAfter(10_000)], [1, 0])
  site.handOver(site.b)
  t.is(faultsAfter(30_000), 1)
  site.services = servicesWith('shop', 'web')
  site.run(1000)
  t.deepEqual(brokenBy(site, site.b.found[0]), ['front web ', 'front web web'])
  site.services = servicesWith('shop')
  t.is(faultsAfter(1000), 0)
})

for (const [title, change] of [
  ['traffic ends', (site) => (site.clients = {})],
  ['members fail unnoticed', (site) => site.nodes.forEach(({ defects }) => defects.set('web', 'errors'))],
])
  test(`if ${title} at the very moment of a move, the VIPs return once and the fault is dropped`, (t) => {
    const site = siteWith()
    change(site)
    site.handOver(site.b)
    site.run(20_000)
    t.deepEqual([site.a.found, site.b.found], [[], []])
    site.run(120_000)
    t.is(targets(site), 'a')
  })

test('an undo is not checked in turn', (t) => {
  const site = siteWith('errors', { clients: { web: even(5), shop: even(20) } })
  site.handOver(site.b)
  site.a.defects.set('shop', 'unreachable')
  site.run(120_000)
  t.deepEqual([targets(site), site.a.found], ['a', []])
})

for (const [title, change] of [
  ['a good move', () => undefined],
  ['requests that stay on draining connections', (site) => (site.draining = site.a)],
  [
    'members that are down for both nodes',
    ({ a, b }) => {
      b.defects.set('web', 'errors')
      a.members = [{ pool: 'web', health: 'down' }]
    },
  ],
  [
    'requests that failed before the move too',
    (site) => {
      for (const { defects } of site.nodes) defects.set('web', 'errors')
      site.run(3000)
    },
  ],
  [
    'a pool that the new holder is known to lack',
    ({ a, b }) => {
      b.defects.set('web', 'errors')
      a.known = [{ kind: 'listener', reason: 'shop', services: serviceSetOf([2, 3]) }]
      b.known = [{ kind: 'pool', reason: 'web', services: serviceSetOf([1]) }]
    },
  ],
])
  test(`no fault for ${title}`, (t) => {
    const site = siteWith()
    change(site)
    site.handOver(site.b)
    site.run(30_000)
    t.deepEqual([targets(site), [...site.reasons]], ['', []])
  })

const between = (random, low, high) => low * (high / low) ** random()
const anyClients = (random, perSecond) => (random() < 0.5 ? even(perSecond) : independent(perSecond, random))

/** Each gives the clients of a site whose VIPs move at `moveMs`. */
const patterns = {
  quiet: (random) => anyClients(random, between(random, 0.01, 1.5)),
  steady: (random) => anyClients(random, between(random, 1.5, 200)),
  periodic(random) {
    const [onMs, offMs, phaseMs] = [between(random, 100, 20_000), between(random, 2600, 20_000), 60_000 * random()]
    const clients = anyClients(random, between(random, 2, 200))
    return (nowMs) => ((nowMs + phaseMs) % (onMs + offMs) < onMs ? clients(nowMs) : 0)
  },
  bursty(random) {
    const [perSecond, size] = [between(random, 0.05, 2), between(random, 2, 500)]
    const bursts = independent(perSecond, random)
    return () => Math.ceil(bursts() * size * random())
  },
  'finished before the move': (random, moveMs) =>
    until(moveMs - between(random, 2000, 10_000), anyClients(random, between(random, 1, 200))),
  'stopping after the move': (random, moveMs) =>
    until(moveMs + between(random, 700, 10_000), even(between(random, 1, 200))),
  'short script'(random, moveMs) {
    const startMs = moveMs - between(random, 500, 4900)
    const clients = until(moveMs, anyClients(random, between(random, 1, 200)))
    return (nowMs) => (nowMs > startMs ? clients(nowMs) : 0)
  },
}

for (const [name, pattern] of Object.entries(patterns))
  test(`no fault and no move for ${name} traffic`, (t) => {
    const wrong = seeds(1000).filter((seed) => {
      const random = seededRandom(seed)
      const site = new SimulatedSite(random)
      const moveMs = stepMs * Math.round(between(random, name === 'periodic' ? 65_000 : 8000, 80_000) / stepMs)
      site.clients = { web: pattern(random, moveMs) }
      site.run(moveMs)
      site.handOver(site.b)
      site.run(10_000)
      return site.reasons.size + site.moves.length > 0
    })
    t.deepEqual(wrong, [])
  })

test('a move is not undone because reconnecting clients saturate the new holder', (t) => {
  const site = siteWith('mtu')
  site.b.isSaturated = true
  site.handOver(site.b)
  site.run(30_000)
  t.is(targets(site), '')
})

test('a bad move is undone once the new holder is no longer saturated', (t) => {
  const site = siteWith('mtu')
  site.b.isSaturated = true
  site.handOver(site.b)
  site.run(12_000)
  site.b.isSaturated = false
  site.run(10_000)
  t.is(targets(site), 'a')
})
