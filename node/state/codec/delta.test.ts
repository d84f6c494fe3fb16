import test from 'ava'
import * as fc from 'fast-check'
import { atOnce } from '../../base/slices/steps.ts'
import { randomness } from '../../config/fixture/documents.ts'
import { applyDeltas, deltaBetween } from './delta.ts'
import { StoredText } from './stored-text.ts'

const between = (before, after) => atOnce(deltaBetween(before, after))
const members = (count) =>
  Array.from({ length: count }, (_, at) => ({ name: `m${at}`, address: '192.0.2.1', port: 8080, note: 'z'.repeat(70) }))

test('a chain of deltas gives the last text, whatever is inserted, removed, moved or repeated', async (t) => {
  const words = fc.string({ unit: fc.constantFrom('a', 'b', '😀', '😁', '🄀', '한'), maxLength: 80, size: 'max' })
  const order = fc.array(fc.nat(11), { maxLength: 20, size: 'max' })
  await fc.assert(
    fc.property(
      fc.array(words, { minLength: 12, maxLength: 12 }),
      fc.array(order, { minLength: 2, maxLength: 9 }),
      (parts, orders) => {
        const texts = orders.map((indexes) => indexes.map((at) => parts[at]).join(''))
        const deltas = texts.slice(1).map((text, at) => between(texts[at], text))
        t.is(applyDeltas(new StoredText(texts[0]), deltas), texts.at(-1))
      },
    ),
    randomness(t, 2000),
  )
})

test('edits among many similar objects, and a moved half, give a small delta', (t) => {
  const before = members(5000)
  const edited = before.map((one, at) => (at % 1000 === 7 ? { ...one, port: 81 } : one))
  for (const after of [edited, [...before.slice(2500), ...before.slice(0, 2500)], before.filter((_, at) => at % 999)]) {
    const delta = between(JSON.stringify(before), JSON.stringify(after))
    t.true(delta.bytes < 400, `${delta.bytes} bytes`)
    t.true(applyDeltas(new StoredText(JSON.stringify(before)), [delta]) === JSON.stringify(after))
  }
})

test('the delta of a known pair stays the same, because its size decides which revisions every node drops', (t) => {
  const before = members(300)
  const after = [...before.slice(100, 200), { name: 'new' }, ...before.slice(0, 99), ...before.slice(201)]
  const { operations, inserted, bytes } = between(JSON.stringify(before), JSON.stringify(after))
  t.deepEqual(
    [operations.read(), inserted.read(), bytes],
    ['[0,0,11,0,12901,12999,6,1,12644,0,25904,12987]', 'new"},', 70],
  )
})

test('long texts without anything in common are compared in many steps', (t) => {
  const steps = [...deltaBetween('ab'.repeat(1e6), 'cd'.repeat(1e6))]
  t.true(steps.length >= 14, `${steps.length} steps`)
})
