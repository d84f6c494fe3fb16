/** Tests the compact storage of revisions, and the eviction of the oldest. */
import test from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../config/fixture/documents.ts'
import { DocumentHistory } from './history.ts'

const roomy = { revisions: 1000, bytes: 1_000_000, groupSize: 4 }

test('every revision’s text is read back unchanged, also after a restore', (t) => {
  t.plan(1)
  fc.assert(
    fc.property(
      fc.array(fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 12 }), { minLength: 1, maxLength: 30 }),
      (texts) => {
        const history = new DocumentHistory(roomy)
        for (const text of texts) history.add(text)
        const restored = DocumentHistory.from(history.groups(), roomy)
        return (
          restored.bytes === history.bytes &&
          texts.every((text, index) => history.text(index + 1) === text && restored.text(index + 1) === text) &&
          [0, -1, 1.5, texts.length + 1, NaN].every((revision) => history.text(revision) === undefined)
        )
      },
    ),
    randomness(t, 300),
  )
  t.pass()
})

test('a change between two characters that share a surrogate is stored correctly', (t) => {
  const history = new DocumentHistory()
  const texts = ['😀', '😁', '🄀', 'x😁', '😁😀'].map((text) => `{"body":"${'a'.repeat(99)}${text}"}`)
  for (const text of texts) history.add(text)
  t.deepEqual(
    texts.map((_, at) => history.text(at + 1)),
    texts,
  )
  t.is(DocumentHistory.from(history.groups()).newestText, texts.at(-1)!)
})

test('a small change to a large document takes little storage', (t) => {
  const history = new DocumentHistory()
  const large = JSON.stringify(Array.from({ length: 10_000 }, (_, index) => ({ name: `m${index}`, port: 80 })))
  for (let i = 0; i < 60; i++) history.add(large.replace('"m5000","port":80', `"m5000","port":${i + 1000}`))
  t.true(history.bytes < large.length + 60 * 100, `${history.bytes} bytes`)
  t.true(history.text(30)!.includes('"m5000","port":1029'))
})

test('the oldest revisions are dropped at the count limit', (t) => {
  const history = new DocumentHistory({ revisions: 10, bytes: 1_000_000, groupSize: 4 })
  for (let i = 1; i <= 30; i++) history.add(`the same text with ${i} in it, and more text`)
  t.is(history.newest, 30)
  t.true(history.oldest >= 21 && history.oldest <= 30 - 10 + 1 + 3, String(history.oldest))
  t.is(history.text(history.oldest - 1), undefined)
  t.is(history.text(history.oldest), `the same text with ${history.oldest} in it, and more text`)
})

test('the oldest revisions are dropped at the size limit, but never the newest', (t) => {
  const history = new DocumentHistory({ revisions: 1000, bytes: 250, groupSize: 4 })
  for (let i = 0; i < 10; i++) {
    history.add(String(i).repeat(100))
    t.is(history.text(history.newest), String(i).repeat(100))
    t.true(history.bytes <= 250)
  }
  history.add('x'.repeat(1000))
  t.is(history.oldest, history.newest)
  t.is(history.text(history.newest), 'x'.repeat(1000))
})

test('later revisions do not change the groups taken for a snapshot', (t) => {
  const history = new DocumentHistory(roomy)
  history.add('one text')
  const groups = history.groups()
  history.add('one more text')
  t.is(DocumentHistory.from(groups, roomy).newest, 1)
})

test('inconsistent revision groups are refused', (t) => {
  t.throws(
    () =>
      DocumentHistory.from([
        { first: 1, base: 'a', splices: [] },
        { first: 3, base: 'b', splices: [] },
      ]),
    { instanceOf: RangeError },
  )
  t.throws(() => DocumentHistory.from([{ first: 1, base: 'a', splices: [{ keepStart: 1, keepEnd: 1, insert: '' }] }]), {
    instanceOf: RangeError,
  })
})
