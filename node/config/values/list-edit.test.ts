import test from 'ava'
import * as fc from 'fast-check'
import { listEdit, withListEdit } from './list-edit.ts'

const items = Array.from({ length: 12 }, (_, id) => ({ id }))

test('an edit turns the old list into the new one, in any order', async (t) => {
  await fc.assert(
    fc.property(fc.shuffledSubarray(items), fc.shuffledSubarray(items), (before, after) => {
      t.deepEqual(withListEdit(before, listEdit(before, after)), after)
    }),
  )
})

test('items that keep their order are not part of the edit', async (t) => {
  await fc.assert(
    fc.property(fc.subarray(items), fc.subarray(items), (before, after) => {
      const { removed, inserted } = listEdit(before, after)
      t.is(removed.length, before.filter((item) => !after.includes(item)).length)
      t.is(inserted.length, after.filter((item) => !before.includes(item)).length)
    }),
  )
})
