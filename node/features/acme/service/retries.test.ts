/** What the leader does when the CA fails: which orders it keeps, and how often it tries again. */
import test from 'ava'
import { dayMs } from '../../../traffic/certificates/testing/chain.ts'
import type { Failure, FailureKind } from './protocol/types.ts'
import { backoffMs } from './schedule.ts'
import { reason, World } from '../testing/world.ts'

const [minuteMs, hourMs] = [60_000, 3600_000]
const shop = { name: 'shop', hosts: ['shop.example.test'] }
const fault = (kind: FailureKind, more = {}): Failure => ({ ok: false, kind, type: '', reason: reason(kind), ...more })
const [forbidden, notFound] = [fault('rejected', { status: 403 }), fault('notFound', { status: 404 })]
const waitMs = (world: World): number => (world.status().nextAttemptEpochMs ?? world.nowEpochMs) - world.nowEpochMs
const outcome = (world: World): unknown[] => [world.status().state, world.orders.length]

/** Runs every attempt that is due within the time, each on a new leader. */
async function pass(world: World, durationMs: number): Promise<void> {
  const endEpochMs = world.nowEpochMs + durationMs
  await world.run()
  while (world.status().state === 'failed' && world.nowEpochMs + waitMs(world) <= endEpochMs) {
    world.elect()
    await world.run(waitMs(world))
  }
  await world.run(Math.max(0, endEpochMs - world.nowEpochMs))
}

for (const step of ['order', 'downloadChain']) {
  for (const refusal of [forbidden, notFound]) {
    test(`a ${refusal.status} at "${step}" after finalization orders no second certificate`, async (t) => {
      const world = new World()
      world.stuckOrders.set(0, 'processing')
      world.afterStep = (done) => {
        if (done !== 'finalize') return
        world.faults.set(step, refusal)
        setImmediate(() => world.stuckOrders.clear())
      }
      await world.run()
      t.true(waitMs(world) <= 12_000)
      await world.requestRenewal()
      await pass(world, 30 * minuteMs)
      t.deepEqual(outcome(world), ['failed', 1])
      world.faults.clear()
      await pass(world, hourMs)
      t.deepEqual(outcome(world), ['valid', 1])
    })
  }
}

test('a finalized order that the CA has lost is replaced after a day, or on demand after an hour', async (t) => {
  for (const isRequested of [false, true]) {
    const world = new World()
    world.faults.set('downloadChain', notFound)
    world.afterStep = () => void (world.orders.length > 1 && world.faults.clear())
    await pass(world, isRequested ? 2 * hourMs : 23 * hourMs)
    t.deepEqual(outcome(world), ['failed', 1])
    if (isRequested) await world.requestRenewal()
    await pass(world, isRequested ? minuteMs : 9 * hourMs)
    t.deepEqual(outcome(world), ['valid', 2])
  }
})

test('a CA that returns the order of the current certificate causes a failure with back-off', async (t) => {
  const world = new World()
  await world.run()
  world.repeatsOrder = true
  await world.requestRenewal()
  await pass(world, 4 * hourMs)
  t.deepEqual(outcome(world), ['failed', 1])
  t.true(world.steps.filter((step) => step === 'newOrder').length <= 10)
  world.repeatsOrder = false
  await pass(world, dayMs)
  t.deepEqual(outcome(world), ['valid', 2])
})

test('a 404 before finalization keeps a new order, but not for long', async (t) => {
  for (const [lagMs, orders] of [
    [minuteMs, 1],
    [7 * minuteMs, 2],
  ] as const) {
    const world = new World()
    world.faults.set('authorization', notFound)
    await pass(world, lagMs)
    world.faults.clear()
    await pass(world, hourMs)
    t.deepEqual(outcome(world), ['valid', orders])
  }
})

test('a refused finalization ends the order only if the order has not moved on', async (t) => {
  for (const hasMovedOn of [true, false]) {
    const world = new World()
    world.faults.set('finalize', forbidden)
    world.afterStep = (step) => {
      const { keyPem } = world.records.read('certificate', 'shop').value?.order ?? {}
      if (step === 'finalize' && hasMovedOn) Object.assign(world.orders[0]!, { status: 'valid', keyPem })
    }
    await world.run()
    world.faults.clear()
    await pass(world, 3 * minuteMs)
    t.deepEqual(outcome(world), ['valid', hasMovedOn ? 1 : 2])
  }
})

test('an unusable certificate ends its order', async (t) => {
  const world = new World()
  world.faults.set('downloadChain', fault('rejected'))
  await world.run()
  world.faults.clear()
  await pass(world, 3 * minuteMs)
  t.deepEqual(outcome(world), ['valid', 2])
})

for (const status of ['pending', 'processing'] as const) {
  function stuckWorld(): World {
    const world = new World()
    world.stuckOrders.set(0, status)
    world.pollAfterMs = 5 * dayMs
    world.orderLifetimeMs = dayMs
    return world
  }

  test(`an order that stays ${status} is replaced when it expires, whatever its Retry-After`, async (t) => {
    const world = stuckWorld()
    await pass(world, 23 * hourMs)
    t.deepEqual(outcome(world), ['failed', 1])
    await pass(world, hourMs + minuteMs)
    t.deepEqual(outcome(world), ['valid', 2])
  })

  test(`a renewal on demand replaces an order that has been ${status} for an hour`, async (t) => {
    const world = stuckWorld()
    await pass(world, 10 * minuteMs)
    await world.requestRenewal()
    await pass(world, 40 * minuteMs)
    t.deepEqual(outcome(world), ['failed', 1])
    await pass(world, 11 * minuteMs)
    t.deepEqual(outcome(world), ['valid', 2])
  })
}

test('a stuck order is replaced before the current certificate expires', async (t) => {
  const world = new World()
  await world.run()
  world.stuckOrders.set(1, 'processing')
  world.pollAfterMs = 7 * dayMs
  await world.run(88 * dayMs)
  await pass(world, 25 * hourMs)
  t.deepEqual(outcome(world), ['valid', 3])
})

test('an order of an earlier release is continued, and expires too', async (t) => {
  const world = new World()
  world.stuckOrders.set(0, 'processing')
  world.orderLifetimeMs = hourMs
  await world.run()
  const { orderDigest, url, keyPem } = world.records.read('certificate', 'shop').value!.order!
  world.table.write([world.records.write('certificate', 'shop', { order: { orderDigest, url, keyPem } })], 1000)
  await pass(world, 10 * minuteMs)
  t.deepEqual(outcome(world), ['failed', 1])
  await pass(world, 2 * hourMs)
  t.deepEqual(outcome(world), ['valid', 2])
})

test('a name whose certificate has expired is tried a few times a day, across leaders', async (t) => {
  const world = new World()
  await world.run()
  world.faults.set('validation', fault('rejected'))
  await world.run(91 * dayMs)
  await pass(world, dayMs)
  const before = world.orders.length
  await pass(world, dayMs)
  t.true([3, 4].includes(world.orders.length - before), String(world.orders.length - before))
})

test("ten years of failed validations stay within Let's Encrypt's limit, with attempts up to the expiry", (t) => {
  let [leftMs, used, lastValidMs] = [30 * dayMs, 0, Infinity]
  for (let count = 1; leftMs > -3650 * dayMs; count++) {
    if (leftMs > 0) lastValidMs = leftMs
    const delayMs = backoffMs(count, false, leftMs, 0)
    used = Math.max(0, used + 1 - delayMs / dayMs)
    leftMs -= delayMs
  }
  t.true(used < 1152 / 4, String(used))
  t.true(lastValidMs <= 15 * minuteMs)
})

test('the backoff starts over on demand and with other settings or listeners, but not with other routes', async (t) => {
  const world = new World()
  world.faults.set('validation', fault('rejected'))
  const resets = async (change: () => unknown): Promise<boolean> => {
    await pass(world, 40 * minuteMs)
    const before = world.orders.length
    await change()
    await world.run()
    return world.orders.length === before + 1 && waitMs(world) < 3 * minuteMs
  }
  t.false(await resets(() => world.configure([shop], { routes: [{ name: 'all', respond: { status: 200 } }] })))
  t.true(await resets(() => world.requestRenewal()))
  t.is(world.status().failures, world.orders.length)
  t.true(await resets(() => world.configure([shop], { address: '127.0.0.2' })))
  t.true(await resets(() => world.configure([{ ...shop, keyType: 'ec-p384' }], { address: '127.0.0.2' })))
})

test('a temporary ARI error is retried five times with backoff, and other errors after six hours', async (t) => {
  const world = new World()
  const minutesAfter = async (failure: Failure, times: number): Promise<number[]> => {
    world.faults.set('renewalInfo', failure)
    const nextMs = (): number =>
      (world.records.read('certificate', 'shop').value?.ari?.nextCheckEpochMs ?? world.nowEpochMs) - world.nowEpochMs
    const minutes: number[] = []
    while (minutes.length < times) {
      world.elect()
      await world.run(nextMs())
      minutes.push(Math.round(nextMs() / minuteMs))
    }
    return minutes
  }
  t.deepEqual(await minutesAfter(fault('temporary'), 7), [1, 2, 4, 8, 16, 360, 1])
  t.deepEqual(await minutesAfter(notFound, 2), [360, 360])
  t.deepEqual(await minutesAfter(fault('temporary', { retryAtEpochMs: world.nowEpochMs + 7 * dayMs }), 1), [24 * 60])
})

const many = ['a', 'b', 'c', 'd', 'shop'].map((name) => ({
  name,
  hosts: [`${name}.example.test`],
  challenge: 'dns-01',
}))
for (const [title, steps, refusal] of [
  ['DNS key', ['add', 'remove'], fault('temporary', { refused: 'credential' })],
  ['external account', ['register'], fault('rejected', { type: 'unauthorized' })],
] as const) {
  test.serial(`five certificates try a wrong ${title} 3 times in any 4 hours, and at once on demand`, async (t) => {
    const world = new World(many)
    const { now } = Date
    Date.now = () => world.nowEpochMs
    t.teardown(() => void (Date.now = now))
    const attemptsMs: number[] = []
    for (const step of steps) world.faults.set(step, refusal)
    world.afterStep = (step) => void (world.faults.has(step) && attemptsMs.push(world.nowEpochMs))
    await pass(world, dayMs)
    t.true(attemptsMs.length >= 6)
    for (const [at, ms] of attemptsMs.entries()) t.true((attemptsMs[at + 3] ?? Infinity) - ms > 4 * hourMs)
    world.faults.clear()
    await world.requestRenewal()
    await world.run()
    t.is(world.status().state, 'valid')
  })
}
