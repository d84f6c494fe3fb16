import test from 'ava'
import * as fc from 'fast-check'
import { difference, plainText, span, wrapped, type Line, type Picture } from './canvas.ts'
import { seenTerminal } from './terminal.fixture.ts'

const size = { columns: 20, rows: 6 }
const part = fc.oneof(
  fc.constantFrom('a', ' ', '  ', '가', '나다', 'node1', '-'),
  fc.constantFrom('a', '가 ', ' ').map((text) => span('bad', text)),
)
const picture: fc.Arbitrary<Picture> = fc
  .array(fc.array(part, { maxLength: 14 }), { maxLength: size.rows })
  .map((lines) => ({ lines }))
const seen = (lines: readonly Line[]): string => {
  const terminal = seenTerminal(size.columns, size.rows)
  terminal.write(difference(undefined, { lines }, size))
  return terminal.text()
}

test('the terminal shows the new picture, whatever it showed before', async (t) => {
  await fc.assert(
    fc.property(fc.array(picture, { minLength: 1, maxLength: 5 }), (pictures) => {
      const terminal = seenTerminal(size.columns, size.rows)
      let before: Picture | undefined
      for (const next of pictures) {
        terminal.write(difference(before, next, size))
        before = next
        t.is(terminal.text(), seen(next.lines))
      }
      t.deepEqual(terminal.unknown, [])
    }),
  )
  t.is(seen(['가나다']), '가나다')
})

test('a changed number sends a few bytes, and an unchanged screen sends none', (t) => {
  const lines = (seconds: number): Picture => ({
    lines: ['Haechi', `Keep them? The old ones come back in ${seconds} s.`],
  })
  const wide = { columns: 80, rows: 24 }
  t.is(difference(lines(59), lines(58), wide), '\u001b[2;39H8 s.')
  t.is(difference(lines(59), lines(59), wide), '')
})

test('text wraps at spaces by display width', (t) => {
  t.deepEqual(wrapped('one two three', 7), ['one two', 'three'])
  t.deepEqual(wrapped('가나다 라', 6), ['가나다', '라'])
  t.deepEqual(wrapped('https://node1/', 6), ['https:', '//node', '1/'])
  t.is(plainText(['a', span('bad', 'b')]), 'ab')
})
