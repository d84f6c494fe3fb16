/** Bad moves are undone, and traffic that ends by itself is no fault, over many seeds in simulated time. */
import test from 'ava'
import { seededRandom } from '../../../cluster-tests/drills/measure/random.ts'
import { inputCount } from '../../../testing/input-count.ts'
import { brokenBy, busySite, even, targets, until } from './testing/move-situations.ts'
import { SimulatedSite, stepMs } from './testing/simulated-site.ts'

// The seeds are fixed, because no statistical test is right for every input.
const seeds = (count) => Array.from({ length: inputCount(count) }, (_, at) => at)
const siteWith = (defect, settings, seed = 1) => busySite(seededRandom(seed), defect, settings)

const independent = (perSecond, random) => () => {
  let count = 0
  for (let ms = 0; (ms -= (1000 * Math.log(1 - random())) / perSecond) < stepMs;) count++
  return count
}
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
