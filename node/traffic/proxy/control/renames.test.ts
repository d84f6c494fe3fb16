/** Renamed pools and members keep their clients, through a real proxy. */
import ava from 'ava'
import { until } from '../testing/proxy.ts'
import { httpPersistence, serversOf, StickySite } from '../testing/sticky-site.ts'

const test = ava.serial
const site = await StickySite.start()

test.beforeEach(() => site.reset())
test.after.always(() => site.stop())

for (const [kind, persistence] of Object.entries(httpPersistence))
  test(`${kind}: renames of a pool and its members, a swap of names and a rollback move no visitor`, async (t) => {
    const apply = (pool: string, members: Record<string, number>) =>
      site.apply([site.pool(pool, members, { persistence })], { pool })
    await apply('shop', { m1: 0, m2: 1, m3: 2 })
    const visitors = site.visitors(7)
    const servers = await serversOf(visitors)
    for (const [pool, members] of [
      ['store', { m1: 0, m2: 1, m3: 2 }],
      ['store', { web1: 0, m2: 1, m3: 2 }],
      ['mall', { web1: 0, m3: 1, m2: 2 }],
      ['shop', { m1: 0, m2: 1, m3: 2 }],
    ] as const) {
      await apply(pool, members)
      t.deepEqual(await serversOf(visitors), servers, JSON.stringify([pool, members]))
      visitors.push(...site.visitors(1))
      servers.push(await visitors.at(-1)!.click())
    }
  })

for (const kind of ['cookie', 'source'])
  test(`${kind}: a new pool that takes the old name has its own visitors`, async (t) => {
    const fields = { persistence: httpPersistence[kind] }
    const other = { name: 'other', paths: ['/other'], pool: 'shop' }
    await site.apply([site.pool('shop', { m1: 0, m2: 1 }, fields)], { pool: 'shop', routes: [] })
    const visitors = site.visitors(6)
    const first = await serversOf(visitors)
    const pools = [site.pool('shop', { m1: 2, m2: 3 }, fields), site.pool('store', { m1: 0, m2: 1 }, fields)]
    await site.apply(pools, { pool: 'store', routes: [other] })
    const others = await serversOf(visitors, '/other')
    t.deepEqual(others.toSorted(), [2, 2, 2, 3, 3, 3])
    t.deepEqual([await serversOf(visitors), await serversOf(visitors, '/other')], [first, others])
  })

test('hash balancing: a renamed member keeps its health and its clients while its checks restart', async (t) => {
  const { proxy } = site.proxy
  const apply = (members: Record<string, number>) =>
    site.apply([site.pool('shop', members, { balance: 'hash' })], { pool: 'shop' })
  await apply({ m1: 0, m2: 1, m3: 2 })
  for (const [member, health] of [
    ['m1', 'up'],
    ['m2', 'up'],
    ['m3', 'down'],
  ] as const)
    proxy.setMemberHealth('shop', member, health)
  const visitors = site.visitors(24)
  const first = await serversOf(visitors)
  await apply({ web1: 0, m2: 1, web3: 2 })
  for (const member of ['web1', 'web3']) proxy.setMemberHealth('shop', member, 'checking')
  t.deepEqual(await serversOf(visitors), first)
  t.deepEqual(
    proxy.members().map(({ health }) => health),
    ['up', 'up', 'down'],
  )
  proxy.setMemberHealth('shop', 'web1', 'down')
  t.deepEqual(new Set(await serversOf(visitors)), new Set([1]))
})

test('entries are replicated under the first names, and counted under the current one', async (t) => {
  const fields = { persistence: { type: 'source' } }
  await site.apply([site.pool('shop', { m1: 0 }, fields)], { pool: 'shop' })
  await site.apply([site.pool('store', { web1: 0 }, fields)], { pool: 'store' })
  const [visitor] = site.visitors(1)
  await visitor!.click()
  const update = () => site.replicated.find(({ key }) => key.endsWith(`/${visitor!.address}`))
  await until('the update', () => update() !== undefined)
  t.like(update(), { key: `shop/source/${visitor!.address}`, member: 'shop/m1' })
  t.deepEqual(site.proxy.proxy.sessions!.counters.pools, [{ pool: 'store', entries: 1 }])
})

test('a new cookie name is used for members that have not changed', async (t) => {
  for (const cookieName of ['one', 'two']) {
    await site.apply([site.pool('shop', { m1: 0 }, { persistence: { type: 'cookie', cookieName } })], { pool: 'shop' })
    const [visitor] = site.visitors(1)
    await visitor!.click()
    t.true(visitor!.cookies.has(cookieName))
  }
})
