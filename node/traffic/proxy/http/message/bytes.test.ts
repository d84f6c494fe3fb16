import test from 'ava'
import * as fc from 'fast-check'
import { ascii, findEmptyLine } from './bytes.ts'

test('findEmptyLine agrees with a plain search, within its range only', async (t) => {
  const text = fc.string({ unit: fc.constantFrom('\r', '\n', '\r\n', '\t', 'a', 'x'.repeat(60)), maxLength: 30 })
  await fc.assert(
    fc.property(text, text, text, (before, range, after) => {
      const found = findEmptyLine(ascii(before + range + after), before.length, before.length + range.length)
      const expected = range.indexOf('\r\n\r\n')
      t.is(found, expected < 0 ? -1 : before.length + expected)
    }),
    { numRuns: 1000 },
  )
})
