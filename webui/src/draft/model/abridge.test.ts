import test from 'ava'
import { abridge } from './abridge.ts'

const routes = Array.from({ length: 300 }, (_, at) => ({ name: `r${at}`, pool: 'a' }))
const documentOf = (list: readonly object[]): object => ({ listeners: [{ name: 'web', routes: list }] })
const pick = (...indexes: number[]): object => documentOf(indexes.map((at) => routes[at]!))

test('a long list keeps only what changed, and the neighbours of what moved or was removed', (t) => {
  const changed = { name: 'r7', pool: 'b' }
  const base = documentOf(routes)
  t.deepEqual(abridge(base, documentOf(routes.with(7, changed))), {
    before: pick(7),
    after: documentOf([changed]),
    omitted: 299,
  })
  t.deepEqual(abridge(base, documentOf(routes.toSpliced(7, 2, routes[8]!, routes[7]!))).after, pick(6, 8, 7, 9))
  t.deepEqual(abridge(base, documentOf(routes.toSpliced(7, 1))).before, pick(6, 7, 8))
})

test('a short list stays whole', (t) => {
  t.deepEqual(abridge(pick(1, 2, 3), pick(1, 2)), { before: pick(1, 2, 3), after: pick(1, 2), omitted: 0 })
})
