import { createHash } from 'node:crypto'
import test from 'ava'
import { DocumentHistory } from '../state/history.ts'
import { StoredText } from '../state/stored-text.ts'
import { HistoryCompressor } from './history-compressor.ts'

const textOf = (revision) => JSON.stringify([revision, ...Array.from({ length: 2000 }, (_, at) => `pool-${at}`)])

/** A document that shares nothing with those of other seeds. */
const randomText = (seed, length) =>
  createHash('shake256', { outputLength: length / 2 })
    .update(seed)
    .digest('hex')

/** Compresses all texts, and returns the size of each and whether it has a dictionary. */
async function compress(history) {
  const results = []
  await new HistoryCompressor(() => {
    const stored = history.takeUncompressed()
    if (stored === undefined) return undefined
    stored.useCompressed = (frame, dictionary) => {
      results.push({ bytes: frame.length, hasDictionary: dictionary !== undefined })
      StoredText.prototype.useCompressed.call(stored, frame, dictionary)
    }
    return stored
  }).run()
  return results
}

/** A user and a controller write the texts in turn. */
function historyOf(texts) {
  const history = new DocumentHistory()
  for (const [at, text] of texts.entries()) history.add(text, at % 2 === 1)
  return history
}

const textsOf = (history) => Array.from({ length: history.newest }, (_, at) => history.text(at + 1))

test('bug: a user and a controller that take turns do not keep an uncompressed document for each turn', async (t) => {
  const history = new DocumentHistory()
  for (let revision = 1; revision <= 100; revision++) history.add(textOf(revision), revision % 2 === 0)
  const bytesBefore = history.bytes
  const sizes = (await compress(history)).map(({ bytes }) => bytes)
  t.is(sizes.length, 51)
  t.true(Math.max(...sizes) < textOf(1).length / 4)
  t.is(history.bytes, bytesBefore, 'the limits count uncompressed bytes')
  const restored = DocumentHistory.from(history.groups(), undefined, true)
  for (let revision = 1; revision <= 100; revision++)
    t.deepEqual([history.text(revision), restored.text(revision)], [textOf(revision), textOf(revision)])
})

test('changes in two distant places are compressed, and every revision is still read correctly', async (t) => {
  const changed = (revision) =>
    textOf(0)
      .replace('pool-100"', `${revision}"`)
      .replace(`pool-${500 + (revision % 7)}"`, '"')
  const history = new DocumentHistory()
  for (let revision = 1; revision <= 100; revision++) history.add(changed(revision))
  t.deepEqual([history.groups().length, (await compress(history)).length], [2, 100])
  const restored = DocumentHistory.from(history.groups())
  for (let revision = 1; revision <= 100; revision++)
    t.deepEqual([history.text(revision), restored.text(revision)], [changed(revision), changed(revision)])
})

test('nearly equal documents take little more memory than one of them', async (t) => {
  const texts = Array.from({ length: 100 }, (_, at) => `${at}${randomText('a', 200_000)}`)
  const history = historyOf(texts)
  const [first, ...others] = await compress(history)
  t.is(others.length, 50)
  t.true(others.reduce((sum, { bytes }) => sum + bytes, 0) < first.bytes / 10)
  t.deepEqual(textsOf(history), texts)
})

test('a document that differs much from the dictionary becomes the next dictionary', async (t) => {
  const texts = Array.from({ length: 19 }, (_, at) => `${at}${randomText(at < 10 ? 'a' : 'b', 20_000)}`)
  const history = historyOf(texts)
  const results = await compress(history)
  t.is(results.filter(({ hasDictionary }) => !hasDictionary).length, 2)
  t.deepEqual(textsOf(history), texts)
})

test('documents of more than 1 MiB are compressed without a dictionary', async (t) => {
  const texts = Array.from({ length: 4 }, (_, at) => `${at}${randomText('a', 1024 * 1024)}`)
  const history = historyOf(texts)
  const results = await compress(history)
  t.deepEqual(
    results.map(({ hasDictionary }) => hasDictionary),
    [false, false, false],
  )
  t.deepEqual(textsOf(history), texts)
})

test('a text with multi-byte characters is read correctly after compression', async (t) => {
  const texts = Array.from({ length: 6 }, (_, at) => `${at}${'해치 🦁'.repeat(1000)}`)
  const history = historyOf(texts)
  t.is((await compress(history)).length, 4)
  t.deepEqual(textsOf(history), texts)
})
