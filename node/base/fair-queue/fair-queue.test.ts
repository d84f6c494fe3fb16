import assert from 'node:assert/strict'
import test from 'ava'
import * as fc from 'fast-check'
import { inputCount } from '../../../testing/input-count.ts'
import type { Holder } from './client-shares.ts'
import { FairQueue, maxUsers } from './fair-queue.ts'

const options = { numRuns: inputCount(200), seed: Number(process.env['HAECHI_SEED'] ?? 1) }

test('under random arrivals and removals, items keep their order, nobody starves, and nothing is left', async (t) => {
  const clients = 8
  const event = fc.tuple(fc.constantFrom('add', 'flood', 'take', 'delete'), fc.nat(clients - 1), fc.nat(90))
  const property = fc.property(fc.array(event, { maxLength: 60, size: 'max' }), (events) => {
    const queue = new FairQueue<Holder>()
    // `passedBy`: the items of each other client that were taken since this one began to wait or was last served.
    const model = Array.from({ length: clients }, () => ({ items: [] as Holder[], passedBy: Array(clients).fill(0) }))
    const take = () => {
      const item = queue.first!
      const index = Number(item.client)
      assert(queue.take() === item && model[index].items.shift() === item)
      for (const { items, passedBy } of model) assert(items.length === 0 || ++passedBy[index] < clients)
      model[index].passedBy.fill(0)
    }
    for (const [kind, index, count] of events) {
      const { items, passedBy } = model[index]
      if (items.length === 0) passedBy.fill(0)
      if (kind === 'take') for (let n = 0; n < count % 20 && queue.size > 0; n++) take()
      else if (kind === 'delete')
        for (const item of items.splice(count % 3, count)) assert(queue.delete(item) && !queue.delete(item))
      else
        for (let n = kind === 'add' ? 1 : count; n > 0; n--) {
          items.push({ client: String(index) })
          queue.add(items.at(-1)!)
        }
      assert.equal(queue.size, model.flatMap((one) => one.items).length)
    }
    while (queue.size > 0) take()
    assert.deepEqual([queue.take(), [...queue.shares.holders]], [undefined, []])
    assert.deepEqual(longestWaits(20, [10], queue), longestWaits(20, [10]))
  })
  await t.notThrowsAsync(fc.assert(property, options))
})

/** Each user sends one item after the other. @returns the longest wait in items: of the visitors, and of each office */
function longestWaits(visitors: number, offices: number[], queue = new FairQueue<any>()): number[] {
  for (let n = 0; n < visitors; n++) queue.add({ client: `visitor ${n}`, group: 0, since: 0 })
  for (const [index, users] of offices.entries())
    for (let n = 0; n < users; n++) queue.add({ client: `office ${index}`, group: index + 1, since: 0 })
  const longest = Array(offices.length + 1).fill(0)
  for (let now = 1, end = 4 * queue.size; queue.size > 0; now++) {
    const item = queue.take()
    if (now < end || item.group > 0) longest[item.group] = Math.max(longest[item.group], now - item.since)
    if (now < end) queue.add({ ...item, since: now })
  }
  return longest
}

test('a visitor waits for at most two items per client, and for at most 64 of one address', async (t) => {
  const sizes = fc.array(fc.integer({ min: 2, max: 300 }), { maxLength: 4 })
  const property = fc.property(fc.integer({ min: 1, max: 300 }), sizes, (visitors, offices) => {
    const [wait] = longestWaits(visitors, offices)
    return wait <= 2 * (visitors + offices.length) && wait <= visitors + maxUsers * offices.length
  })
  await t.notThrowsAsync(fc.assert(property, options))
})

test('bug: 60 users behind one address wait at most twice as long as in arrival order, and a flood at most triples that', (t) => {
  for (const visitors of [1, 10, 200]) {
    const [before, after] = [longestWaits(visitors, [60]), longestWaits(visitors, [60, 1000])]
    t.true(before[1] <= 2 * (visitors + 60), String(before))
    t.true(after[0] <= 3 * before[0] && after[1] <= 3 * before[1], `${before} before, ${after} after`)
  }
})
