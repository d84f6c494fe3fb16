import test from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../../config/fixture/documents.ts'
import { diffRows } from './diff.ts'
import { changedPositions, NextList, withRows } from './next-list.ts'

test('any two versions of a list yield exactly their changed and removed rows', async (t) => {
  const names = [...'abcdef']
  const steps = fc.array(fc.tuple(fc.oneof(fc.constant(names), fc.shuffledSubarray(names)), fc.subarray(names)))
  const property = fc.property(steps, (edits) => {
    const lists = [[]]
    const find = (list, name) => list.find((row) => row.name === name)
    return edits.every(([order, renewed]) => {
      const next = new NextList(lists.at(-1))
      order.forEach((name, at) => next.set(at, (!renewed.includes(name) && find(lists.at(-1), name)) || { name }))
      const after = next.finish(order.length)
      lists.push(after)
      return lists.every((before) => {
        const rows = new Set(before)
        let isExact = true
        const onChanged = (row, old) => {
          isExact &&= !rows.has(row) && old === find(before, row.name)
          rows.add(row).delete(old)
        }
        diffRows(before, after, onChanged, (old) => rows.delete(old))
        return isExact && rows.size === order.length && after.every((row) => rows.has(row))
      })
    })
  })
  await t.notThrowsAsync(fc.assert(property, randomness(t, 300)))
})

test('changed positions are known only for the direct predecessor, in order and once each', (t) => {
  const first = ['a', 'b']
  const second = withRows(first, [2, 0, 1, 2], (at) => 'xbz'[at])
  t.deepEqual(changedPositions(first, second), [0, 2])
  t.is(
    changedPositions(
      first,
      withRows(second, [1], () => 'y'),
    ),
    undefined,
  )
})
