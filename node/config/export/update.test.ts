/** An export into a file changes what differs, and nothing else. */
import test from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../fixture/documents.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { validateInput } from '../typed.ts'
import { referenceTags, resolveReferences, type ReadReference } from '../yaml/references.ts'
import { parseYaml, readYaml } from '../yaml/yaml.ts'
import { mapSecrets } from './meaning.ts'
import { updateYaml } from './update.ts'

const variables = { SERVERS: '10.0.0.5:80, 10.0.0.6:80', TWO: '2', TOKEN: 'a-clear-token' }
const readReference: ReadReference = ({ name }) => variables[name] ?? { cause: 'not set' }
const sealedOf = ({ text }: { text: string }): string =>
  text.startsWith('sealed:') ? text : `sealed:${Buffer.from(text.padEnd(32)).toString('base64url')}`

/** What a cluster stores for a file. */
function storedFor(text: string): ConfigurationDocument {
  const reading = readYaml(text, referenceTags)
  if (!reading.ok) throw new Error(`${JSON.stringify(reading.problems)}\n${text}`)
  const { value } = resolveReferences(reading.value, readReference)
  const result = validateInput(value, { spelling: reading.spelling, isFragment: true })
  if (!result.ok) throw new Error(`${JSON.stringify(result.problems)}\n${text}`)
  return mapSecrets(result.document, sealedOf) as ConfigurationDocument
}

function exported(text: string, applied: string): string {
  const update = updateYaml(text, storedFor(applied), { readReference, sealedOf })
  if (!update.ok) throw new Error(`${JSON.stringify(update.problems)}\n${text}\n${applied}`)
  return update.text
}

const pool = (fields: string): string => `pools:\n  - {name: a, ${fields}}\n`
const site = (fields: string): string => `sites:\n  - {name: a, hosts: [a.test], ${fields}}\n`
const listener = (fields: string): string => `listeners:\n  - {name: a, ${fields}, port: 80}\n`
const shared = (second: string, first = 'retries: 1'): string =>
  `pools:\n  - {name: a, <<: &usual {${first}, connectTimeout: 1.5s}}\n  - {name: b, ${second}}\n`
const office = (more: string): string => `accessLists: [{name: a, prefixes: [10.0.0.1-10.0.0.6${more}]}]\n`

for (const [what, text, applied, expected = applied] of [
  [
    'a new member follows the short ones',
    pool('members: [10.0.0.31:25]'),
    pool('members: [10.0.0.31:25, 10.0.0.32:25]'),
  ],
  ['a changed server keeps its quotes', site("servers: ['10.0.0.1:80']"), site("servers: ['10.0.0.2:80']")],
  [
    'a port moves out of its address when it changes',
    pool("members: [{name: m, address: '10.0.0.1:80'}]"),
    pool("members: [{name: m, address: '10.0.0.1', port: 81}]"),
  ],
  [
    'an address that changes keeps its port',
    pool('members: [{name: m, address: 10.0.0.1:80}]'),
    pool('members: [{name: m, address: 10.0.0.2, port: 80}]'),
  ],
  ['servers lose HTTPS', site('servers: [https://10.0.0.1:8443]'), site('servers: [10.0.0.1:8443]')],
  [
    'servers get HTTPS',
    site('servers: [10.0.0.1:8443]'),
    site('servers: [https://10.0.0.1:8443]'),
    site('servers: [10.0.0.1:8443], serverTls: {}'),
  ],
  ['a list in `vip` becomes an address', listener('vip: [a, b]'), listener('address: 10.0.0.1')],
  ['a range stays beside a new address', office(''), office(', 10.0.1.1')],
  ['a group that returns to its defaults gains none', pool('healthCheck: {rise: 7}'), pool('healthCheck: {rise: 2}')],
  ['a merge key gets an exception', shared('<<: *usual'), shared('<<: *usual, retries: 4')],
  ['a change at an anchor reaches its aliases', shared('<<: *usual'), shared('<<: *usual', 'retries: 4')],
  [
    'a change at an anchor stays away from other objects',
    shared('<<: *usual'),
    shared('<<: *usual, retries: 1', 'retries: 4'),
  ],
  [
    'an alias outlives its anchor, with its reference',
    'pools:\n  - {name: a, retries: &n !env TWO}\n  - {name: b, retries: *n}\n',
    'pools:\n  - {name: b, retries: !env TWO}\n',
  ],
  ['line ends stay', pool('retries: 1').replaceAll('\n', '\r\n'), pool('retries: 4').replaceAll('\n', '\r\n')],
])
  test(what, (t) => t.is(exported(text, applied), expected))

test('a reference with another value is replaced and reported, and one that cannot be read is an error', (t) => {
  const update = updateYaml(pool('retries: !env TWO'), storedFor(pool('retries: 4')), { readReference })
  t.like(update, { text: pool('retries: 4'), replaced: [{ kind: 'env', name: 'TWO' }] })
  t.like(updateYaml(pool('retries: !env NONE'), storedFor(pool('retries: 4')), { readReference }), {
    problems: [{ message: '!env NONE: not set', line: 2 }],
  })
})

/** For each field, the lines that a file may have for it. */
const spellings = {
  pools: [
    [
      'members: [10.0.0.31:25]',
      "members: [ '10.0.0.31:25' , 'DB.test:25' ]",
      'members: !env SERVERS',
      'members:\n  - {name: a, address: "[2001:DB8::1]:25"}   # six\n  - 10.0.0.32:25',
    ],
    ['connectTimeout: 1.5s', 'connectTimeout: 1m30s', ''],
    ['retries: "4"', 'retries: !env TWO', 'retries: 0x3'],
    ['balance: Least_Connections', 'balance: round-robin'],
    [
      'healthCheck: {type: http, expectBody: 1.10}',
      'healthCheck: {type: http, headers: [{name: A, secret: !env TOKEN}]}',
      '',
    ],
  ],
  sites: [
    ['hosts: Shop.Test', 'hosts: [bücher.test,\n  www.test.]'],
    [
      'servers: 10.0.0.1:80',
      'servers: [https://10.0.0.1]',
      'servers: !env SERVERS',
      'servers: [10.0.0.1, {name: b, address: 10.0.0.2, port: 80, weight: 3}]',
    ],
    ['listen: main', 'listen: [main, 10.0.0.9]', ''],
    ['compression: on', 'compression: {minBytes: 1KiB, gzipLevel: 3}', ''],
    ['retries: 2', 'retries: {attempts: 3}', ''],
    [
      'routes: [{name: a, match: {sources: [10.1.0.1-10.1.0.6, 10.2.0.0/255.255.0.0]}}]',
      'routes: [{name: a, match: {sources: 10.3.*.*}}]',
      '',
    ],
    [
      'paths:\n  - {path: /café, deny: yes}\n\n  # Old links.\n  - {path: /old, redirect: {location: /new}}',
      'paths: [{path: /old, maxRequestBodyBytes: 2MiB}]',
      '',
    ],
  ],
  listeners: [
    ['vip: [a, b]', 'address: 10.0.0.100', 'vip: a'],
    ['port: 80', "port: '8080'"],
    [
      'headers: {setRequest: [{name: A, secret: written-in-clear}]}',
      'headers: {setRequest: [{name: A, value: 007}]}',
      '',
    ],
  ],
}

/** For each field of each object, a number that chooses its lines. Null: the object is missing. */
type Choices = Record<string, (number[] | null)[]>

const objectOf = (fields: readonly unknown[]) => fc.tuple(...fields.map(() => fc.nat(11)))
const mostly = <Value>(usual: fc.Arbitrary<Value>) => fc.option(usual, { freq: 6 })
const choices: fc.Arbitrary<Choices> = fc.record(
  Object.fromEntries(
    Object.entries(spellings).map(([list, fields]) => [
      list,
      fc.tuple(objectOf(fields), mostly(objectOf(fields)), mostly(objectOf(fields))),
    ]),
  ),
)

/** One for each field. With 0, the cluster has another value. */
const dice = fc.array(fc.nat(3), { minLength: 45, maxLength: 45 })

function linesOf(list: string, index: number, field: number, chosen: Choices): string {
  const options = spellings[list][field]
  const lines = options[chosen[list][index][field] % options.length]
  return lines && `    # About ${list} ${index}, field ${field}.\n${lines.replaceAll(/^(?=.)/gm, '    ')}\n`
}

function fileOf(chosen: Choices): string {
  const objectText = (list: string, index: number): string =>
    `  - name: ${list}-${index}      # ours\n${spellings[list].map((_, field) => linesOf(list, index, field, chosen)).join('')}`
  const lists = Object.keys(spellings).map(
    (list) => `${list}:\n${chosen[list].map((fields, index) => (fields ? objectText(list, index) : '')).join('')}`,
  )
  return `# Ask Kim.\n${lists.join('\n\n')}`
}

test('any file comes back with the lines of all unchanged fields, and means what the cluster has', async (t) => {
  await fc.assert(
    fc.property(choices, choices, dice, (mine, others, throws) => {
      const left = [...throws]
      const applied: Choices = Object.fromEntries(
        Object.entries(mine).map(([list, objects]) => [
          list,
          objects.map((fields, index) => {
            const other = others[list][index]
            return fields && other ? fields.map((own, at) => (left.pop() === 0 ? other[at] : own)) : other
          }),
        ]),
      )
      const text = fileOf(mine)
      t.is(exported(text, text), text)
      const result = exported(text, fileOf(applied))
      t.deepEqual(storedFor(result), storedFor(fileOf(applied)), result)
      t.false(result.includes(variables.TOKEN), result)
      for (const [list, objects] of Object.entries(mine))
        for (const [index, fields] of objects.entries())
          for (const field of fields && applied[list][index] ? fields.keys() : []) {
            const lines = linesOf(list, index, field, mine)
            if (lines === linesOf(list, index, field, applied)) t.true(result.includes(lines), `${lines}in\n${result}`)
          }
    }),
    randomness(t, 300),
  )
})

test('bug: a default that the pool of a site states stays as it is written, and goes with its `clear`', (t) => {
  const file = (check, members = '') =>
    `pools:\n  - {name: a, members: [10.0.0.1:80${members}], healthCheck: {${check}}}\nsites:\n  - {name: w, hosts: [a.test], pool: a}\n`
  for (const next of [file('type: tcp', ', 10.0.0.2:80'), file('type: tcp, fall: 4'), file('fall: 4'), file('')])
    t.deepEqual(updateYaml(file('type: tcp'), parseYaml(next).document), { ok: true, text: next })
})
