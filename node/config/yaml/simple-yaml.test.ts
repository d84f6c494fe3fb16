import test from 'ava'
import * as fc from 'fast-check'
import { isDeepStrictEqual } from 'node:util'
import { stringify } from 'yaml'
import { inputCount } from '../../../testing/input-count.ts'
import { arbitraryDocument, randomness } from '../fixture/documents.ts'
import { validateInput } from '../typed.ts'
import { readSimpleYaml } from './simple-yaml.ts'
import { parseYaml, readYaml, toYaml } from './yaml.ts'

const sample = `# comment
---
haechi: 1
pools:
- name: web # comment
  members:
    - { name: a, address: 10.0.0.1, port: 80 }
    - name: 'b''c'
      "address": "fd00::1\\u00e9"
      backup: true
    - app.example:8080

  healthCheck: {"type":"http", path: /a?b=c,
    list: [1, x, [], {}]}
dns:
  minTtl: 5s
`

test('generated YAML, also with CRLF, and JSON are parsed without the library', async (t) => {
  await fc.assert(
    fc.property(arbitraryDocument, (document) => {
      const yaml = toYaml(document)
      for (const text of [
        yaml,
        yaml.replaceAll('\n', '\r\n'),
        JSON.stringify(document),
        JSON.stringify(document, null, 2),
      ])
        t.deepEqual(readSimpleYaml(text), document)
      t.deepEqual(readSimpleYaml(stringify(document)) ?? document, document)
    }),
    randomness(t, 60),
  )
  t.deepEqual(readSimpleYaml(sample), readYaml(sample).value)
})

test('the fast reader agrees with the library on every randomly edited text that it accepts', async (t) => {
  const pieces = [
    ...' \n\t\r:,-#[]{}"\'\\&*!|>?%.0e~',
    '  ',
    ': ',
    '- ',
    ' #',
    '\n  ',
    '\n#',
    '---',
    'null',
    'True',
    '0x1',
    'name',
    '',
  ]
  const edit = fc.tuple(fc.nat(sample.length), fc.nat(3), fc.constantFrom(...pieces))
  let accepted = 0
  await fc.assert(
    fc.property(fc.noBias(fc.array(edit, { minLength: 1, maxLength: 3 })), (edits) => {
      const text = edits.reduce((all, [at, length, piece]) => all.slice(0, at) + piece + all.slice(at + length), sample)
      const value = readSimpleYaml(text)
      if (value === undefined) return
      accepted++
      if (!isDeepStrictEqual(value, readYaml(text).value)) throw new Error(text)
    }),
    randomness(t, 10_000),
  )
  t.true(accepted > inputCount(500), `${accepted} texts`)
})

test('duplicate keys, anchors, empty values and numbers with a spelling of their own are left to the library', (t) => {
  for (const text of [
    'a: 1\na: 2',
    '{"a":1,"a":2}',
    'a: &x 1',
    'a:\nb: 1',
    'a: 1.10',
    'a: 010',
    'a: b\n  c',
    'a: 1\n---\nb: 1',
  ])
    t.is(readSimpleYaml(text), undefined, text)
})

test('problems in a long text have the lines and columns that the library gives', (t) => {
  const text = `# ${'x'.repeat(40_000)}\npools:\n  - name: a\n    retrys: 1\n    members:\n      - { name: b, port: 99999 }\n    tls: [1]\n`
  t.truthy(readSimpleYaml(text))
  const read = readYaml(text)
  const { problems } = validateInput(read.value)
  t.is(problems.length, 4)
  t.deepEqual(
    parseYaml(text).problems,
    problems.map((problem) => ({ ...problem, ...read.locate(problem) })),
  )
})
