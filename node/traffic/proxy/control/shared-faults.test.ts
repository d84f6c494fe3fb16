/** Ejection on a published site with sticky visitors: a broken server is ejected, and a fault of all servers ejects none. */
import test from 'ava'
import * as fc from 'fast-check'
import { inputCount } from '../../../../testing/input-count.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { PoolHealth } from '../pool/health.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import { lookEveryMs, MemberWatch } from './member-watch.ts'

interface Site {
  readonly servers: number
  readonly perSecond: number
  readonly seed: number
}
interface Visit {
  readonly server: number
  readonly second: number
  readonly random: () => number
}
type Application = (visit: Visit) => readonly [path: string, status: number]

const visitors = 24
const proxies = new Map<number, FakeProxy>()

/** Plays a minute of visitors who each keep their server. @returns the first ejection, and the errors before it */
function play({ servers, perSecond, seed }: Site, application: Application): { server: number; errors: number } {
  const passiveHealth = { failures: 10, minimumClients: 3, maxEjected: 10 }
  if (!proxies.has(servers)) proxies.set(servers, FakeProxy.with(servers, {}, { passiveHealth }))
  const { shared, table } = proxies.get(servers)!
  const pool = table.pools[0]!
  const watch = new MemberWatch(shared, () => undefined)
  atOnce(watch.configure(table, 1))
  for (const { slot } of pool.members) watch.setHealth(slot, 'up', 1)
  const health = new PoolHealth(pool, shared)
  let state = seed
  const random = (): number => (state = (state * 48271) % 2147483647) / 2147483647
  let [errors, requestMs] = [0, 0]
  for (let nowMs = lookEveryMs; nowMs <= 60_000; nowMs += lookEveryMs) {
    for (; requestMs < nowMs; requestMs -= (1000 * Math.log(random())) / perSecond) {
      const visitor = Math.floor(random() * visitors)
      const server = visitor % servers
      const [target, status] = application({ server, second: requestMs / 1000, random })
      if (status >= 500) errors++
      health.answered(server, status, Buffer.from(`198.51.100.${visitor}`), { requestLine: () => ({ target }) })
    }
    watch.look(nowMs)
    const server = pool.members.findIndex(({ slot }) => shared.health(slot) === 'ejected')
    if (server >= 0) return { server, errors }
  }
  return { server: -1, errors }
}

const sites = fc.record({
  servers: fc.constantFrom(2, 2, 3, 4),
  perSecond: fc.integer({ min: 3, max: 40 }),
  seed: fc.integer({ min: 1, max: 2 ** 31 - 2 }),
})
const settings = { numRuns: inputCount(1000), seed: Number(process.env['HAECHI_SEED'] ?? 1) }
const page = (random: () => number): string => `/page/${Math.floor(random() * 5)}`

const harmless: Record<string, Application> = {
  'the database is away for 10 s': ({ second, random }) => [page(random), second > 5 && second < 15 ? 500 : 200],
  'a deployment ends 3 s later on one server': ({ server, second, random }) => [
    page(random),
    second > 5 && second < (server === 0 ? 18 : 15) ? 503 : 200,
  ],
  'a polled URL fails everywhere': ({ random }) => (random() < 0.8 ? [`/poll?${random()}`, 500] : [page(random), 200]),
  'only one server’s visitors poll a broken URL': ({ server, random }) =>
    server === 0 ? [`/poll?${random()}`, 500] : [page(random), 200],
}
for (const [event, application] of Object.entries(harmless))
  test(`bug: no server is ejected when ${event}`, async (t) => {
    await fc.assert(
      fc.property(sites, (site) => play(site, application).server === -1),
      settings,
    )
    t.pass()
  })

const broken: Record<string, Application> = {
  'every request': ({ server, second, random }) => [page(random), server === 1 && second > 5 ? 500 : 200],
  'the only path of a site': ({ server, second }) => ['/', server === 1 && second > 5 ? 500 : 200],
}
for (const [requests, application] of Object.entries(broken))
  test(`a server that alone fails ${requests} is ejected after few errors`, async (t) => {
    await fc.assert(
      fc.property(sites, (site) => {
        const { server, errors } = play(site, application)
        return server === 1 && errors <= 50
      }),
      settings,
    )
    t.pass()
  })

test('a broken server is ejected although the other has some errors too, and after a fault of both', (t) => {
  const site = { servers: 2, perSecond: 40, seed: 7 }
  t.is(play(site, ({ server, random }) => [page(random), server === 1 || random() < 0.02 ? 500 : 200]).server, 1)
  t.is(play(site, ({ server, second, random }) => [page(random), server === 1 || second < 10 ? 500 : 200]).server, 1)
})
