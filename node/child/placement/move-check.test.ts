/** Each rule of the check of a move, in one situation that needs it. `moves.integration.test.ts` has the tests over many seeds. */
import test from 'ava'
import { seededRandom } from '../../../cluster-tests/drills/measure/random.ts'
import { serviceSetOf } from '../../base/ipc/services.ts'
import { brokenBy, busySite, even, targets, until } from './testing/move-situations.ts'
import { servicesWith } from './testing/simulated-site.ts'

const seeds = (count) => Array.from({ length: count }, (_, at) => at)
const siteWith = (defect, settings, seed = 1, runMs) => busySite(seededRandom(seed), defect, settings, runMs)

function undone(defect = 'unreachable') {
  const site = siteWith(defect)
  site.handOver(site.b)
  site.run(30_000)
  return site
}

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
  // The postponed check gives `b` time for steady traffic of its own.
  site.b.isSaturated = true
  site.handOver(site.b)
  site.a.defects.set('shop', 'unreachable')
  site.run(10_000)
  site.b.isSaturated = false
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
    'members whose checks have begun to fail on the old holder too',
    ({ a, b }) => {
      b.defects.set('web', 'errors')
      a.failingPools = ['web']
    },
  ],
  [
    'clients that stop coming after their requests have failed on the old holder',
    (site) => {
      site.a.defects.set('web', 'errors')
      site.b.defects.set('web', 'unreachable')
      site.run(10_000)
    },
  ],
  [
    'a load test that ends while a few other clients go on',
    (site) => {
      site.clients = { web: (nowMs) => even(site.holder === site.b ? 1 : 100)(nowMs) }
      site.run(15_000)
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

/** Moves the VIPs to `b`, and gives the moves that follow within 30 s. */
function targetsAfterMove(site) {
  site.handOver(site.b)
  site.run(30_000)
  return targets(site)
}

for (const [title, isSaturated] of [
  ['traffic that ends a minute after a move undoes nothing', false],
  ['a load test that saturates the new holder for a minute, and then ends, undoes nothing', true],
])
  test(title, (t) => {
    const site = siteWith()
    site.b.isSaturated = isSaturated
    site.handOver(site.b)
    site.run(60_000)
    site.b.isSaturated = false
    site.clients = {}
    site.run(30_000)
    t.is(targets(site), '')
  })

test('a bad move is undone if the report of the old holder arrives after that of the new one', (t) => {
  const site = siteWith('unreachable')
  site.run(900)
  site.a.isSilent = true
  site.handOver(site.b)
  site.run(1200)
  site.a.isSilent = false
  site.run(10_000)
  t.is(targets(site), 'a')
})

test('a good move is not undone because the reports of the new holder pause', (t) => {
  const site = siteWith()
  site.handOver(site.b)
  site.run(1000)
  site.b.isPaused = true
  site.run(5000)
  site.b.isPaused = false
  site.run(10_000)
  t.is(targets(site), '')
})

test('a short load test that ends with a forced hand-over raises no alarm', (t) => {
  const site = siteWith(undefined, { clients: { web: (nowMs) => (nowMs > 7000 ? even(20)(nowMs) : 0) } })
  site.clients = {}
  site.handOver(site.b, true)
  site.run(30_000)
  t.deepEqual([...site.reasons], [])
})

test('a bad move hours after another keeps the node from the VIPs for only 5 minutes again', (t) => {
  const site = undone()
  site.clients = {}
  site.run(7_200_000)
  site.clients = { web: even(5) }
  site.run(70_000)
  t.is(targetsAfterMove(site), 'a,a')
  site.run(300_000)
  t.deepEqual(site.b.found, [])
})

test('a pool that the new holder is known to lack explains failures of its listener, but not missing clients', (t) => {
  const counts = ['no-replies', 'unreachable'].map((defect) => {
    const site = siteWith(defect, { isForwarded: true })
    site.a.known = [{ kind: 'listener', reason: 'shop', services: serviceSetOf([2, 3]) }]
    site.b.known = [{ kind: 'pool', reason: 'web', services: serviceSetOf([1]) }]
    targetsAfterMove(site)
    return site.reasons.size
  })
  t.deepEqual(counts, [0, 1])
})

test('requests that also fail on the draining connections of the old holder undo nothing', (t) => {
  const site = siteWith('errors')
  site.handOver(site.b)
  for (let second = 0; second < 15; second++) {
    site.a.counts.web.requests++
    site.a.counts.web.failures++
    site.run(1000)
  }
  t.is(targets(site), '')
})

test('a bad move is not blamed for a pool that failed before it', (t) => {
  const site = siteWith('unreachable')
  for (const { defects } of site.nodes) defects.set('shop', 'errors')
  site.run(10_000)
  t.is(targetsAfterMove(site), 'a')
  t.notRegex([...site.reasons].join(), /shop/)
})

test('after a crash, VIPs leave a node whose responses stall, although its first ones looked successful', (t) => {
  const site = undone('mtu')
  site.b.defects.clear()
  site.crash(site.b)
  site.run(1000)
  site.b.defects.set('web', 'mtu')
  site.run(20_000)
  Object.assign(site.a, { ready: true, isSilent: false })
  site.run(10_000)
  t.is(site.holder, site.a)
})

test('a bad move is undone after a minute of traffic, however long the traffic before its last pause was', (t) => {
  const site = siteWith('unreachable', {
    clients: { web: (nowMs) => (Math.abs(nowMs - 100_000) < 3000 ? 0 : even(5)(nowMs)) },
  })
  site.run(155_000)
  t.is(targetsAfterMove(site), 'a')
})

test('a bad move is undone although new connections have waited for the hand-over', (t) => {
  for (const seed of seeds(10)) {
    const site = siteWith('unreachable', { clients: { web: even(200) } }, seed)
    site.clients = {}
    site.run(200)
    site.clients = { web: even(200) }
    t.is(targetsAfterMove(site), 'a', `seed ${seed}`)
  }
})

test('a load test that ends half a second to two seconds before a move undoes nothing', (t) => {
  for (const seed of seeds(20))
    for (const gapMs of [500, 1000, 1500, 2000]) {
      const site = siteWith(undefined, { clients: { web: until(8000 - gapMs, even(100)) } }, seed, 8000)
      site.handOver(site.b)
      site.run(10_000)
      t.is(targets(site), '', `seed ${seed}, ${gapMs} ms`)
    }
})

test('a bad move is undone soon after the VIPs have been away and back', (t) => {
  const site = siteWith()
  for (const node of [site.b, site.a]) {
    site.handOver(node)
    site.run(15_000)
  }
  site.b.defects.set('web', 'unreachable')
  t.is(targetsAfterMove(site), 'a')
})

test('a move is not undone because reconnecting clients saturate the new holder', (t) => {
  const site = siteWith('mtu')
  site.b.isSaturated = true
  site.handOver(site.b)
  site.run(60_000)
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

for (const [title, web, runMs] of [
  ['a script of under 5 s that ends with the move', (nowMs) => (nowMs > 10_100 && nowMs <= 15_000 ? 10 : 0), 15_000],
  ['a periodic job that pauses at the move', (nowMs) => (nowMs % 30_000 <= 10_000 ? 10 : 0), 70_000],
  [
    'a quiet site that has no client for 10 s',
    (nowMs) => (nowMs <= 15_000 || nowMs > 25_000 ? even(1)(nowMs) : 0),
    15_000,
  ],
  [
    'uneven bursts that pause for 10 s',
    (nowMs) => (nowMs <= 15_000 && nowMs % 1000 === 0 ? (nowMs % 5000 === 0 ? 200 : 1) : 0),
    15_000,
  ],
  [
    'a few clients a second that end before the move',
    until(13_000, (nowMs) => (nowMs % 1000 === 0 ? (nowMs % 2000 === 0 ? 12 : 2) : 0)),
    15_000,
  ],
  ['clients that take 3 s to retry', (nowMs) => (nowMs > 15_000 && nowMs < 18_000 ? 0 : 10), 15_000],
])
  test(`${title}: nothing is undone`, (t) => {
    for (const seed of seeds(5))
      t.is(targetsAfterMove(siteWith(undefined, { clients: { web } }, seed, runMs)), '', `seed ${seed}`)
  })

test('a bad move is undone although the rate of clients varies', (t) => {
  const web = (nowMs) => (Math.floor(nowMs / 2000) % 2 === 0 ? 12 : 7)
  for (const seed of seeds(5)) t.is(targetsAfterMove(siteWith('unreachable', { clients: { web } }, seed, 16_000)), 'a')
})

test('a move is undone if members no longer reply to the flows that the kernel forwards', (t) => {
  t.is(targetsAfterMove(siteWith('no-replies', { isForwarded: true })), 'a')
})
