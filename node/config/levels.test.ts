/** Tests which command level a document needs, and that newer fields do not change older documents. */
import test from 'ava'
import type { SchemaNode } from './schema/complete.ts'
import { fieldLevels, newerFields } from './levels.ts'
import { ConfigurationDocument } from './schema/document.ts'
import { validateDocument } from './validate.ts'

/** Why an entry of `fieldLevels` is invalid, or an empty text. */
function fault(path: string, value?: string, when?: unknown): string {
  let schema: SchemaNode = ConfigurationDocument as unknown as SchemaNode
  let optional = false
  for (const step of path.split('/').slice(1)) {
    const next = step === '[]' ? schema.items : schema.properties?.[step]
    if (next === undefined) return 'not in the schema'
    optional = !(schema.required ?? []).includes(step)
    schema = next
  }
  if (when !== undefined) return ''
  if (value !== undefined)
    return schema.anyOf?.some((choice) => choice.const === value) === true ? '' : 'not a value of it'
  if (schema.default !== undefined) return 'has a default'
  return optional ? '' : 'not optional'
}

test('every field that the last release lacks is in the schema, is optional and has no default', (t) => {
  for (const { field, value, when } of fieldLevels) t.is(fault(field, value, when), '', field)
  t.is(fault('/failover'), '')
  t.is(fault('/listeners/[]/protocol', 'udp'), '')
  t.is(fault('/listeners/[]/protocol', 'gopher'), 'not a value of it')
  t.is(fault('/pools'), 'has a default')
  t.is(fault('/pools/[]/name'), 'not optional')
  t.is(fault('/pools/[]/nothing'), 'not in the schema')
})

test('fields and values above a command level are reported with their paths', (t) => {
  const result = validateDocument({
    haechi: 1,
    pools: [{ name: 'web' }],
    listeners: [
      { name: 'a', address: '192.0.2.1', port: 53, protocol: 'udp', pool: 'web', udpTimeout: '5s' },
      { name: 'b', address: '192.0.2.1', port: 80, pool: 'web' },
    ],
  })
  if (!result.ok) return t.fail(JSON.stringify(result.problems))
  const levels = [
    { field: '/listeners/[]/protocol', value: 'udp', level: 3 },
    { field: '/listeners/[]/udpTimeout', level: 4 },
    { field: '/failover', level: 4 },
  ]
  t.deepEqual(newerFields(result.document, 2, levels), [
    { field: '/listeners/0/protocol', level: 3 },
    { field: '/listeners/0/udpTimeout', level: 4 },
  ])
  t.deepEqual(newerFields(result.document, 3, levels), [{ field: '/listeners/0/udpTimeout', level: 4 }])
  t.deepEqual(newerFields(result.document, 4, levels), [])
  t.deepEqual(newerFields(result.document, 10), [])
})
