import test from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../../config/fixture/documents.ts'
import { merged, PackedList } from './packed-list.ts'

const kind = { sizeOf: ({ size }) => size, tagOf: ({ tag }) => tag }

function restored(list) {
  const copy = new PackedList(kind)
  for (const record of list.records()) copy.restore(record)
  return copy
}

test('a packed list behaves like an array through additions, drops and restores', async (t) => {
  const step = fc.oneof(
    fc.record({ push: fc.nat(300), size: fc.constantFrom(1, 50_000), tag: fc.constantFrom('a', 'b') }),
    fc.record({ drop: fc.nat(300) }),
    fc.constant({}),
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), fc.nat(1500), (steps, at) => {
      let [list, index] = [new PackedList(kind), 0]
      const items = []
      for (const { push, size, tag, drop } of steps) {
        for (let count = 0; count < push; count++) {
          items.push({ index: (index += 2), size, tag })
          list.push(items.at(-1))
        }
        for (let count = 0; count < drop && items.shift() !== undefined; count++) list.dropOldest()
        if (push === undefined && drop === undefined) list = restored(list.copy())
      }
      const later = items.filter((item) => item.index > at)
      const read = [list.length, list.size, list.oldestIndex, list.find(at), list.countAfter(at)]
      const size = items.reduce((sum, item) => sum + item.size, 0)
      const found = items.find((item) => item.index === at)
      t.deepEqual(read, [items.length, size, items[0]?.index ?? Infinity, found, later.length])
      t.is(
        JSON.stringify([[...list.before(at)], [...list.after(at, /a/)]]),
        JSON.stringify([items.filter((item) => item.index < at).toReversed(), later.filter(({ tag }) => tag === 'a')]),
      )
    }),
    randomness(t, 300),
  )
})

test('a restore, the newest items and a search for another tag read no block', (t) => {
  const list = new PackedList(kind)
  for (let index = 1; index <= 1030; index++) list.push({ index, size: 1, tag: index === 1028 ? 'b' : 'a' })
  for (const text of list.texts) text.useCompressed(Uint8Array.of(0xff))
  const copy = restored(list)
  t.is(copy.before(Infinity).next().value.index, 1030)
  t.deepEqual([...copy.after(0, /b/)], [{ index: 1028, size: 1, tag: 'b' }])
  t.is(copy.countAfter(0), 1030)
  t.throws(() => copy.find(1))
})

test('sequences are merged in both directions', (t) => {
  const indexes = (direction, ...lists) => {
    const sequences = lists.map((list) => list.values().map((index) => ({ index })))
    return [...merged(sequences, direction)].map(({ index }) => index)
  }
  t.deepEqual(indexes(1, [1, 4], [], [2, 3, 5]), [1, 2, 3, 4, 5])
  t.deepEqual(indexes(-1, [4, 1], [5, 3, 2]), [5, 4, 3, 2, 1])
})
