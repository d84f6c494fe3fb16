/** Certificates follow their hosts from one order to another. */
import test from 'ava'
import { issuedOf, standInsAmong } from '../../../traffic/certificates/acme-origin.ts'
import { reason, World } from '../testing/world.ts'

const order = (name: string, ...labels: string[]) => ({ name, hosts: labels.map((label) => `${label}.test`) })
const storeOf = ({ store, records }: World) =>
  store.list.map((one) => `${one.name}: ${issuedOf(one, records.sealer)?.hosts.join(' ') ?? 'uploaded'}`)
const standInFor = ({ store, records }: World, host: string, directory = 'https://127.0.0.1/dir') =>
  standInsAmong(store.list, records.sealer).find({ name: '', hosts: [host], directory }, host)

async function issued(...orders: object[]): Promise<World> {
  const world = new World(orders)
  await world.run()
  return world
}

test('bug: a renamed order, and two that swap their names, order nothing', async (t) => {
  const world = await issued(order('shop', 'a'), order('blog', 'b'))
  world.configure([order('blog', 'a'), order('shop', 'b')])
  await world.run()
  t.deepEqual(storeOf(world), ['blog: a.test', 'shop: b.test'])
  world.configure([order('store', 'a'), order('shop', 'b')])
  await world.run()
  t.deepEqual(storeOf(world), ['shop: b.test', 'store: a.test'])
  t.deepEqual([world.orders.length, world.status('store').state, world.errors], [2, 'valid', []])
})

test('bug: the certificate of a split order stays until both halves have their own', async (t) => {
  const world = await issued(order('shop', 'a', 'b'))
  world.configure([order('shop', 'a'), order('blog', 'b')])
  const refusal = { ok: false, kind: 'rejected', reason: reason('refused') } as const
  // The second order is the blog's.
  world.stuckOrders.set(2, 'pending')
  world.afterStep = () => {
    t.not(standInFor(world, 'b.test'), undefined)
    if (world.orders.length === 3) world.faults.set('newOrder', refusal)
  }
  await world.run()
  t.deepEqual(storeOf(world), ['shop: a.test', 'shop-previous: a.test b.test'])
  world.afterStep = () => undefined
  world.faults.clear()
  await world.requestRenewal('blog')
  await world.run()
  t.deepEqual(storeOf(world), ['blog: b.test', 'shop: a.test'])
})

test('a second order for the same hosts gets its own certificate, and that of a removed order stays', async (t) => {
  const world = await issued(order('shop', 'a'), order('blog', 'b'))
  world.configure([order('shop', 'a'), order('twin', 'a')])
  await world.run()
  t.deepEqual([world.orders.length, storeOf(world)], [3, ['blog: b.test', 'shop: a.test', 'twin: a.test']])
})

test('only a certificate of the same CA stands in, and an uploaded one is never removed', async (t) => {
  const world = await issued(order('shop', 'a'))
  await world.upload('own')
  await world.run()
  t.deepEqual(storeOf(world), ['own: uploaded', 'shop: a.test'])
  t.deepEqual(
    [standInFor(world, 'a.test'), standInFor(world, 'a.test', 'https://staging.test/'), standInFor(world, 'own')],
    ['shop', undefined, undefined],
  )
})
