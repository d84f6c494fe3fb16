/** The shares of clients, compared with a plain list. */
import assert from 'node:assert/strict'
import test from 'ava'
import * as fc from 'fast-check'
import { ClientShares, type Holder } from './client-shares.ts'

test('the largest user and its holders are known after any series of changes', async (t) => {
  const holders = Array.from({ length: 24 }, (_, i) => ({ client: `${i % 10}` }))
  const changes = fc.array(fc.tuple(fc.nat(23), fc.integer({ min: -9, max: 20 })), { minLength: 100, maxLength: 100 })
  const property = fc.property(changes, (list) => {
    const shares = new ClientShares<Holder>()
    let model: [Holder, number][] = []
    const heldBy = ({ client }: Holder) => model.filter(([holder]) => holder.client === client)
    const totalOf = (holder: Holder): number => heldBy(holder).reduce((sum, [, amount]) => sum + amount, 0)
    for (const [index, amount] of list) {
      const holder = holders[index]!
      model = model.filter(([other]) => other !== holder)
      if (amount > 0) {
        shares.set(holder, amount)
        model.push([holder, amount])
      } else shares.delete(holder)
      const largest = Math.max(...holders.slice(0, 10).map(totalOf))
      assert.equal(shares.newestAbove(largest), undefined)
      if (largest === 0) continue
      const newest = shares.newestAbove(largest - 1)!
      assert.equal(totalOf(newest), largest)
      assert.equal(newest, heldBy(newest).at(-1)![0])
      assert.equal(shares.oldestOfLargest ?? newest, heldBy(newest)[0]![0])
    }
  })
  await t.notThrowsAsync(fc.assert(property, { numRuns: 20 }))
})
