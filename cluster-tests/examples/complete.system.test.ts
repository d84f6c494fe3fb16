/** Every example in docs/examples has a test and an index entry, and together they use every configuration field. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { idleRouteFields } from '../../node/config/rules/route-fields.ts'
import type { SchemaNode } from '../../node/config/schema/complete.ts'
import { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { parseYaml } from '../../node/config/yaml/yaml.ts'

const directory = join(import.meta.dirname, '../../docs/examples')
const tests = readdirSync(import.meta.dirname)
  .filter((name) => name.endsWith('.test.ts'))
  .map((name) => readFileSync(join(import.meta.dirname, name), 'utf8'))
const index = readFileSync(join(directory, 'README.md'), 'utf8')
const files = readdirSync(directory).filter((name) => /\.(?:yaml|sh|cfg|conf)$/.test(name))

for (const file of files) {
  const name = file.slice(0, file.lastIndexOf('.'))
  test(`${file} has a test and its line in the index`, (t) => {
    t.true(index.includes(`(${file})`))
    t.true(tests.some((text) => text.includes(`startExample(t, '${name}'`) || text.includes(`'${file}'`)))
  })
}

test('no example has a route field without effect', (t) => {
  const results = files.flatMap((file) =>
    file.endsWith('.yaml') ? parseYaml(readFileSync(join(directory, file), 'utf8')) : [],
  )
  const documents = results.flatMap((result) => (result.ok ? result.document : []))
  t.true(documents.length > 50)
  t.deepEqual(
    documents.flatMap((document) => idleRouteFields(document)),
    [],
  )
})

/** Details that the reference explains well enough. */
const details = ['domain', 'interface', 'keepQuery', 'scheme', 'sessionReuse', 'toMember']

test('every field of the document is in an example', (t) => {
  const names = new Set<string>()
  const collect = (node: SchemaNode): void => {
    for (const [name, field] of Object.entries(node.properties ?? {})) {
      // Only the cluster writes it.
      if (name === 'operationalState') continue
      names.add(name)
      collect(field)
    }
    if (node.items !== undefined) collect(node.items)
  }
  collect(ConfigurationDocument as unknown as SchemaNode)
  const text = files
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => readFileSync(join(directory, file), 'utf8').replace(/^ *#.*/gm, ''))
    .join('\n')
  const missing = [...names].filter((name) => !new RegExp(`(^|[\\s{])${name}:`).test(text))
  t.deepEqual(missing.toSorted(), details)
})
