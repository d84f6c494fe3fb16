/** The limits of YAML texts: refused before parsing, and never applied to what only looks like structure. */
import test from 'ava'
import { atOnce } from '../../base/slices/steps.ts'
import * as fc from 'fast-check'
import { parse, parseDocument, stringify } from 'yaml'
import { randomness } from '../fixture/documents.ts'
import { resolveAliases } from './yaml-aliases.ts'
import { findExcess } from './yaml-limits.ts'
import { updateYaml } from '../export/update.ts'
import { parseYaml, readYaml, limitSteps } from './yaml.ts'

const list = (item: string, count: number): string => `[${Array.from({ length: count }, () => item).join()}]`
const emptyLists = `a: &a []\nb: &b ${list('*a', 1000)}\nc: ${list('*b', 1000)}\n`
const filler = '  - name: web\n    port: 80 # note\n'.repeat(100_000)
const deep = '- '.repeat(40)

const overLimit: readonly (readonly [what: string, text: string, message: RegExp, line: number])[] = [
  ['aliases of an empty list', emptyLists, /aliases expand to more than 300000/, 3],
  ['aliases of a block map', `a: &a\n  x:\n${'  - 1\n'.repeat(1000)}b: ${list('*a', 400)}`, /aliases expand/, 1003],
  ['aliases of a list at its key', `a: &a\n${'- 1\n'.repeat(1000)}b: ${list('*a', 400)}`, /aliases expand/, 1002],
  ['aliases of a long text', `a: &a ${'x'.repeat(100_000)}\nb: ${list('*a', 1000)}`, /aliases expand/, 2],
  ['aliases at the end of a large text', `z:\n${filler}${emptyLists}`, /aliases expand/, 200_004],
  ['4 MiB of nested lists', '- '.repeat(2 * 1024 * 1024), /nested deeper than 32/, 1],
  ['nested explicit keys', '? '.repeat(100_000), /nested deeper than 32/, 1],
  ['nesting at the end of a large text', `z:\n${filler}  ${deep}`, /nested deeper than 32/, 200_002],
  ['many shallow lists', `${'- '.repeat(20)}\n`.repeat(100_000), /at most 1000000 values/, 52_632],
  ['many anchors', '- &a 1\n'.repeat(10_001), /at most 10000 anchors/, 10_001],
]
for (const [what, text, message, line] of overLimit) {
  test(`refused without parsing: ${what}`, (t) => {
    const refusal = atOnce(limitSteps(text))
    t.regex(refusal?.problems[0]?.message ?? '', message)
    t.is(refusal?.problems[0]?.line, line)
    t.deepEqual(readYaml(text), refusal)
  })
}

test('aliases are measured again after parsing', (t) => {
  t.like(resolveAliases(parseDocument(emptyLists).contents), {
    message: { text: 'aliases expand to more than 300000 values' },
  })
  const chain = Array.from({ length: 40 }, (_, i) => `k${i + 1}: &k${i + 1} [*k${i}]\n`).join('')
  t.like(readYaml(`k0: &k0 1\n${chain}`), { problems: [{ message: 'nested deeper than 32 levels', line: 33 }] })
  t.like(readYaml('a: &a [*a]'), { problems: [{ message: 'the alias *a is inside its own anchor', column: 8 }] })
})

test('scalars and comments that look like structure are not counted', (t) => {
  const brackets = '['.repeat(40)
  const texts = [
    `a: |\n  ${deep}\n\n  ${brackets}\nb: 1`,
    `- a: >-\n    ${deep}\n  b: 1`,
    `# ${deep}\na: 1 # ${brackets}`,
    `a: "\\" ${brackets}\n  ${deep}"`,
    `a: 'it''s ${brackets}'`,
    `a: x${brackets}`,
    `a: x\n  ${deep}`,
    `{"a":"${brackets}"}`,
    `a: [x ${deep}x, '${brackets}']`,
    `---\r\na:\r\n${'- b: 1\r\n'.repeat(40)}`,
  ]
  for (const text of texts) t.like(readYaml(text), { ok: true, value: parse(text) as unknown }, text)
})

test('in any style, the scan accepts a shallow text and finds deep nesting after it', async (t) => {
  const pieces = ['- ', '? ', ': ', '[', '{', ']', '"', "'", '\\', ' #', '\n', ' ', '|', '&a', '*a', 'x', deep]
  const tricky = fc.array(fc.constantFrom(...pieces), { maxLength: 12 }).map((parts) => parts.join(''))
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 4 }, tricky, fc.array(tie('value'), { maxLength: 3 }), tie('map')),
    map: fc.dictionary(tricky, tie('value'), { maxKeys: 3 }),
  }))
  const style = fc.record({
    collectionStyle: fc.constantFrom('block', 'flow'),
    defaultStringType: fc.constantFrom('PLAIN', 'QUOTE_SINGLE', 'QUOTE_DOUBLE', 'BLOCK_LITERAL', 'BLOCK_FOLDED'),
    indentSeq: fc.boolean(),
  })
  await t.notThrowsAsync(
    fc.assert(
      fc.property(value, style, (data, options) => {
        const text = `first:\n${stringify(data, options).replaceAll(/^(?=.)/gm, '  ')}`
        fc.pre(parseDocument(text).errors.length === 0)
        return (
          atOnce(findExcess(text)) === undefined &&
          (atOnce(findExcess(`${text}last:\n${deep}`))?.offset ?? 0) > text.length
        )
      }),
      randomness(t, 300),
    ),
  )
})

test('an alias refers to the last anchor of its name, and __proto__ is an ordinary key', (t) => {
  const text = 'a: &x [1]\nb: *x\nc: &x {__proto__: 2, d: }\ne: *x\n'
  const read = readYaml(text)
  t.is(JSON.stringify(read.ok && read.value), JSON.stringify(parse(text)))
})

test('bug: a file can be updated when a list entry uses one alias more than 100 times', (t) => {
  const members = Array.from({ length: 150 }, (_, i) => `      - {name: m${i}, address: 10.0.1.${i + 1}, port: *p}\n`)
  const first = '      - {name: first, address: 10.0.0.1, port: &p 80}\n'
  const text = `haechi: 1\npools:\n  - name: web\n    members:\n${first}${members.join('')}`
  const parsed = parseYaml(text)
  if (!parsed.ok) return t.fail(JSON.stringify(parsed.problems))
  t.deepEqual(updateYaml(text, parsed.document), { ok: true, text })
})
