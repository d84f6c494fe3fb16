/** Tests the compact storage of revisions, and the eviction of the oldest. */
import test from 'ava'
import * as fc from 'fast-check'
import { atOnce } from '../../base/slices/steps.ts'
import { randomness } from '../../config/fixture/documents.ts'
import { HistoryReader, historyRecords } from './history-records.ts'
import { DocumentHistory } from './history.ts'
import { writers } from './retention.ts'

const roomy = { revisions: 1000, bytes: 1_000_000, groupSize: 4 }

test('every revision’s text is read back unchanged, also after a restore', async (t) => {
  t.plan(1)
  await fc.assert(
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

function restore(records, level) {
  const reader = new HistoryReader()
  for (const record of records) reader.add(record)
  return reader.finish(level).history
}

test('inconsistent revision groups are refused', (t) => {
  const group = (first) => ['group', first, 'a']
  const metas = (...numbers) => numbers.map((revision) => ['revision', { revision }])
  t.is(restore([group(1), group(3), ...metas(1, 3)], 6).newest, 3)
  t.throws(() => restore([group(1), group(3), ...metas(1, 3)], 5), { message: 'revision 3 follows 1' })
  t.throws(() => restore([group(1), group(1), ...metas(1, 1)], 8), { message: 'revision 1 follows 1' })
  t.throws(() => restore([group(1), ['splice', 1, 1, '']], 7), { message: 'a splice does not fit' })
  t.throws(() => restore([group(1), ...metas(2)], 8), { message: /do not match/ })
})

/** The records that releases up to 0.4.0 wrote. */
function* plainRecords(groups, metas) {
  for (const { writer, revisions, base, deltas } of groups) {
    yield ['group', revisions[0], base.read(), ...(writer === 'controller' ? [true] : [])]
    for (const { operations, inserted } of deltas) {
      const [, , keepStart, , , keepEnd] = JSON.parse(operations.read())
      yield ['splice', keepStart, keepEnd, inserted.read()]
    }
  }
  for (const meta of metas) yield ['revision', meta]
}

test('writers that take turns, a rising level and restores in between change no revision', async (t) => {
  const step = fc.record({
    writer: fc.constantFrom(...writers),
    edits: fc.array(fc.nat(59), { maxLength: 4 }),
    next: fc.constantFrom('', '', 'keep', 'restore', 'restore-plain', 'raise', 'prepare'),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const items = Array.from({ length: 60 }, (_, at) => ({ name: `member ${at} 😀`, port: at }))
      const steady = new DocumentHistory()
      let [history, level] = [new DocumentHistory(), 7]
      const texts = steps.map(({ writer: wanted, edits, next }, at) => {
        const writer = wanted === 'automation' && level < 8 ? 'people' : wanted
        for (const index of edits) items[index].port += 1000
        const text = JSON.stringify(items)
        if (next === 'prepare') atOnce(history.prepare(text, writer, level))
        for (const one of [steady, history]) one.add(text, writer, level)
        if (next === 'keep') for (const one of [steady, history]) one.keepNewest(level)
        if (next === 'raise') level = 8
        const metas = Array.from({ length: at + 1 }, (_, index) => ({ revision: index + 1 }))
        if (next === 'restore') history = restore(historyRecords(history.groups(), metas), level)
        if (next === 'restore-plain' && level < 8) history = restore(plainRecords(history.groups(), metas), level)
        return text
      })
      t.deepEqual(
        texts.map((_, at) => history.text(at + 1)),
        texts,
      )
      t.is(history.bytes, steady.bytes)
    }),
    randomness(t, 200),
  )
})

test('bug: scattered edits of a long list store the edits, and not the list', (t) => {
  const addresses = Array.from({ length: 20_000 }, (_, at) => `10.${at >> 8}.${at & 255}.1`)
  const history = new DocumentHistory()
  const texts = Array.from({ length: 150 }, (_, update) => {
    for (const at of [10, 9000, 19_000]) addresses[at + update] = `192.0.2.${update}`
    const text = JSON.stringify(addresses)
    history.add(text)
    return text
  })
  t.true(history.bytes < texts[0].length + 150 * 200, `${history.bytes} bytes`)
  for (const revision of [1, 2, 77, 149]) t.true(history.text(revision) === texts[revision - 1])
})

test('revisions of API tokens displace none of people, and keep the revisions that they are based on', (t) => {
  const history = new DocumentHistory({ revisions: 4, bytes: 1000, groupSize: 1 })
  const addAll = (...list) => list.forEach((writer) => history.add(`revision ${history.newest + 1}`, writer))
  addAll('people', 'automation', 'automation', 'people', ...Array(100).fill('automation'), 'controller', 'automation')
  addAll(...Array(1100).fill('controller'))
  const kept = Array.from({ length: 200 }, (_, at) => at).filter((revision) => history.text(revision) !== undefined)
  t.deepEqual(kept, [1, 3, 4, 103, 104, 105, 106])
})

test('below level 8, the groups and their sizes are those of older nodes', (t) => {
  const history = new DocumentHistory()
  const middle = 'x'.repeat(100)
  const textOf = (at) => `${'y'.repeat(200)}${at % 10}${middle}${at % 10}`
  for (let at = 1; at <= 70; at++) history.add(textOf(at), at === 67 || at === 68 ? 'controller' : 'people', 7)
  t.deepEqual(
    history.groups().map(({ writer, revisions }) => [writer, revisions[0], revisions.length]),
    [
      ['people', 1, 64],
      ['people', 65, 2],
      ['controller', 67, 1],
      ['people', 68, 3],
    ],
  )
  t.is(history.bytes, 4 * 302 + 66 * (102 + 32))
})
