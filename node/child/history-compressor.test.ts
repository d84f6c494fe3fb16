import test from 'ava'
import { DocumentHistory } from '../state/history.ts'
import { HistoryCompressor } from './history-compressor.ts'

const textOf = (revision) => JSON.stringify([revision, ...Array.from({ length: 2000 }, (_, at) => `pool-${at}`)])

test('bug: a user and a controller that take turns do not keep an uncompressed document for each turn', async (t) => {
  const history = new DocumentHistory()
  for (let revision = 1; revision <= 100; revision++) history.add(textOf(revision), revision % 2 === 0)
  const { bytes } = history
  const sizes = []
  await new HistoryCompressor(() => {
    const stored = history.takeUncompressed()
    const useCompressed = (deflated) => (sizes.push(deflated.length), stored.useCompressed(deflated))
    return stored && { read: () => stored.read(), useCompressed }
  }).run()
  t.is(sizes.length, 51)
  t.true(Math.max(...sizes) < textOf(1).length / 4)
  t.is(history.bytes, bytes, 'the limits count uncompressed bytes')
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
  let compressed = 0
  await new HistoryCompressor(() => {
    const stored = history.takeUncompressed()
    compressed += Number(stored !== undefined)
    return stored
  }).run()
  t.deepEqual([history.groups().length, compressed], [2, 100])
  const restored = DocumentHistory.from(history.groups())
  for (let revision = 1; revision <= 100; revision++)
    t.deepEqual([history.text(revision), restored.text(revision)], [changed(revision), changed(revision)])
})
