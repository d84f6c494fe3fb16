/** Tests that the reference in docs/ matches the schema. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import type { SchemaNode } from '../schema/complete.ts'
import { defaultAndMeaning } from './cells.ts'
import { exampleYaml, referenceMarkdown } from './reference.ts'
import { ConfigurationDocument } from '../schema/document.ts'
import { parseYaml, toYaml } from '../yaml/yaml.ts'

const text = referenceMarkdown()

test('docs/reference/configuration.md is up to date (node node/config/reference/generate.ts)', (t) => {
  t.is(readFileSync(new URL('../../../docs/reference/configuration.md', import.meta.url), 'utf8'), text)
})

test('the example is valid and has the format of exported YAML', (t) => {
  const result = parseYaml(exampleYaml)
  if (!result.ok) return t.fail(JSON.stringify(result.problems))
  t.is(toYaml(result.document, { omitDefaults: true }), exampleYaml)
})

test('every field has a description, and every field is in the reference', (t) => {
  const visit = (node: SchemaNode, path: string): void => {
    for (const [key, child] of Object.entries(node.properties ?? {})) {
      t.truthy(child.description, `${path}/${key} has no description`)
      t.true(text.includes(`| \`${key}\` |`), key)
      visit(child.items ?? child, `${path}/${key}`)
    }
  }
  visit(ConfigurationDocument as unknown as SchemaNode, '')
})

test('no table is repeated, and a repeated type links to its table', (t) => {
  const tables = text.match(/(^\|.*\n)+/gm)!
  t.is(new Set(tables).size, tables.length)
  t.regex(text, /^`listeners\[\]\.routes\[\]\.cors`.*\n\nIt has the same fields as \[`listeners\[\]\.cors`\]\(#cors\)/m)
})

test('a default in a description moves to the default column, and the other sentences stay', (t) => {
  for (const [description, ...cells] of [
    ['Lifetime. Left out: 1h. 0s: no limit.', '`1h`', 'Lifetime. 0s: no limit.'],
    ['Size. Left out: at most 2.5 GiB.', 'at most 2.5 GiB', 'Size.'],
    ['Port. Left out: 514, or 6514 with tls.', '`514`, or 6514 with tls', 'Port.'],
    ['Limit. Left out or 0: no limit.', '`0` (no limit)', 'Limit.'],
    ['`a` (the default): first. `b`: last.', '`a`', '`a`: first. `b`: last.'],
    ['a: name; left out: `x`. b: key.', '`x`', 'a: name; left out: `x`. b: key.'],
    ['Name.', '–', 'Name.'],
  ])
    t.deepEqual<string[], string[]>(defaultAndMeaning({ description: description! }), cells)
  t.deepEqual(text.match(/^.*\| – \|.*Left out:.*/gm), null)
})

test('the limits that count the connections on other nodes say so, and no rate limit does', (t) => {
  const rows = text.matchAll(/^\| `(\w+)` \|.*with those that stay on another node/gm)
  t.deepEqual(
    new Set(rows.map((row) => row[1])),
    new Set(['maxConnections', 'maxConnectionsPerSource', 'maxRequestsPerSource']),
  )
})
