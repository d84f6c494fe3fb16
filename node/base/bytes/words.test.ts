import test from 'ava'
import { copy, move, skipPrintable, withWords } from './words.ts'

/** A buffer with a non-zero byte offset. */
const numbered = (first: number): Buffer => Buffer.from(Array.from({ length: 163 }, (_, i) => first + i)).subarray(3)
const plain = (buffer: Buffer): Buffer => buffer

test('copy writes exactly its range, at every length, with and without words', (t) => {
  for (const prepareSource of [withWords, plain])
    for (const prepareTarget of [withWords, plain])
      for (let length = 0; length <= 150; length++) {
        const source = prepareSource(numbered(90))
        const target = prepareTarget(numbered(0))
        const expected = numbered(0)
        const at = length % 7
        source.copy(expected, at, source.length - length)
        t.is(copy(target, at, source, source.length - length, source.length), at + length)
        t.true(target.equals(expected), `${length} bytes`)
      }
})

test('move agrees with copyWithin, in both directions and with overlap', (t) => {
  for (let length = 0; length <= 130; length++)
    for (let at = 0; at <= 10; at++) {
      const bytes = withWords(numbered(0))
      move(bytes, at, 5, 5 + length)
      t.true(bytes.equals(numbered(0).copyWithin(at, 5, 5 + length)))
    }
})

test('skipPrintable stops at the first other byte, for every pair of bytes at every position in a word', (t) => {
  const bytes = withWords(Buffer.alloc(8))
  const isOther = (byte: number): boolean => byte < 0x20 || byte > 0x7e
  const wrong: string[] = []
  for (let at = 0; at < 4; at++) {
    bytes.fill('a')
    for (let pair = 0; pair < 0x10000; pair++) {
      bytes.writeUInt16BE(pair, at)
      const expected = isOther(pair >> 8) ? at : isOther(pair & 0xff) ? at + 1 : 8
      if (skipPrintable(bytes, 0, 8) !== expected) wrong.push(bytes.toString('hex'))
    }
  }
  t.deepEqual(wrong, [])
})

test('skipPrintable stays within its range', (t) => {
  const bytes = withWords(Buffer.alloc(11, 'a'))
  for (let end = 1; end <= bytes.length; end++) t.true(skipPrintable(bytes, 1, end) <= end)
})
