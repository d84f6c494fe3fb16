import test from 'ava'
import { createTwoFilesPatch } from 'diff'
import * as fc from 'fast-check'
import { rowsOf } from './sides.ts'

test('changed lines are paired, and the differing part is marked', (t) => {
  const rows = rowsOf(
    '--- a\n+++ b\n@@ -1,3 +1,4 @@\n pools:\n-  port: 80\n+  port: 8080\n+  weight: 1\n end\n@@ -20 +21,0 @@\n-gone\n',
  )
  t.deepEqual(rows, [
    {
      kind: 'same',
      before: { line: 1, text: 'pools:', changed: undefined },
      after: { line: 1, text: 'pools:', changed: undefined },
    },
    {
      kind: 'changed',
      before: { line: 2, text: '  port: 80', changed: [10, 10] },
      after: { line: 2, text: '  port: 8080', changed: [10, 12] },
    },
    { kind: 'changed', before: undefined, after: { line: 3, text: '  weight: 1', changed: undefined } },
    {
      kind: 'same',
      before: { line: 3, text: 'end', changed: undefined },
      after: { line: 4, text: 'end', changed: undefined },
    },
    { kind: 'gap' },
    { kind: 'changed', before: { line: 20, text: 'gone', changed: undefined }, after: undefined },
  ])
})

test('property: each side has its own text, line by line', async (t) => {
  const text = fc.array(fc.constantFrom('a', 'b', 'c', 'd', '- e', '+ f', ' g'), { maxLength: 12 })
  await fc.assert(
    fc.property(text, text, (old, now) => {
      const rows = rowsOf(
        createTwoFilesPatch(
          'a',
          'b',
          old.map((line) => `${line}\n`).join(''),
          now.map((line) => `${line}\n`).join(''),
          '',
          '',
          { context: 99 },
        ),
      )
      const side = (which: 'before' | 'after') =>
        rows.flatMap((row) => (row.kind === 'gap' || row[which] === undefined ? [] : [row[which]]))
      if (old.join() === now.join()) return t.deepEqual(rows, [])
      for (const [which, lines] of [
        ['before', old],
        ['after', now],
      ] as const) {
        t.deepEqual(
          side(which).map((one) => one.text),
          lines,
        )
        t.deepEqual(
          side(which).map((one) => one.line),
          lines.map((_, at) => at + 1),
        )
      }
    }),
  )
})
