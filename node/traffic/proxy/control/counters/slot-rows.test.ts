import test from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../../../../config/fixture/documents.ts'
import { SlotRows } from './slot-rows.ts'

test('a list that inherits rows equals one that reads all of them', async (t) => {
  const all = Array.from({ length: 8 }, (_, slot) => ({ slot }))
  const steps = fc.array(fc.tuple(fc.subarray(all), fc.nat(7), fc.boolean()), { minLength: 3 })
  const property = fc.property(steps, (changes) => {
    const totals = all.map(() => 0)
    const counters = {
      measure: (slots, sums) => sums.set(slots.map((slot) => totals[slot])),
      read: ({ slot }) => `${slot} ${totals[slot]}`,
    }
    let list = new SlotRows([], counters)
    let before = []
    for (const [items, busySlot, isRead] of changes) {
      totals[busySlot]++
      const origins = items.map((item) => before.indexOf(item))
      list = new SlotRows(items, counters, list, origins)
      before = items
      if (isRead) t.is(list.rows().join(), new SlotRows(items, counters).rows().join())
    }
  })
  await fc.assert(property, randomness(t, 100))
})
