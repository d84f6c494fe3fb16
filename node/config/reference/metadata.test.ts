/**
 * The generated field metadata is current, and the schema's annotations are consistent and invisible to JSON Schema.
 */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { filterFields } from '../schema/feature-fields.ts'
import { schemaFields } from '../schema/fields.ts'
import { compile, ProblemList } from '../schema/complete.ts'
import { ConfigurationDocument } from '../schema/document.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import { guardFieldsSource, inheritedFieldsSource, metadataSource } from './metadata.ts'

const fields = schemaFields()

test('node/config/field-metadata.ts is up to date (node node/config/reference/generate.ts)', (t) => {
  t.is(readFileSync(new URL('../field-metadata.ts', import.meta.url), 'utf8'), metadataSource())
})

test('node/config/values/guard-fields.ts is up to date (node node/config/reference/generate.ts)', (t) => {
  t.is(readFileSync(new URL('../values/guard-fields.ts', import.meta.url), 'utf8'), guardFieldsSource())
})

test('node/config/inheritance/fields.ts is up to date (node node/config/reference/generate.ts)', (t) => {
  t.is(readFileSync(new URL('../inheritance/fields.ts', import.meta.url), 'utf8'), inheritedFieldsSource())
})

test('every filter states whether it is a guard', (t) => {
  for (const [name, schema] of Object.entries(filterFields)) t.not(annotationsOf(schema).guard, undefined, name)
})

test('annotations are not part of the JSON Schema', (t) => {
  t.notRegex(JSON.stringify(ConfigurationDocument), /"(~annotations|appliesTo|implied)"/)
})

test('an implied value is valid, and belongs to an optional field without a default', (t) => {
  for (const { path, name, schema, optional } of fields) {
    const { implied } = annotationsOf(schema)
    if (implied === undefined) continue
    const out = new ProblemList()
    compile(schema, name).read(implied, path, out)
    t.deepEqual(out.problems, [])
    t.true(optional && schema.default === undefined, path)
  }
})

test('appliesTo names listener protocols or health check types', (t) => {
  const selectors: Readonly<Record<string, string>> = {
    '/listeners/[]': '/listeners/[]/protocol',
    '/discovery/kubernetes/[]/controller/policy': '/listeners/[]/protocol',
    '/pools/[]/healthCheck': '/pools/[]/healthCheck/type',
    '/pools/[]/additionalChecks/[]': '/pools/[]/additionalChecks/[]/type',
    ...Object.fromEntries(
      ['/sites/[]', '/sites/[]/paths/[]']
        .flatMap((owner) => [`${owner}/healthCheck`, `${owner}/additionalChecks/[]`])
        .map((check) => [check, `${check}/type`]),
    ),
    '/gslb/zones/[]/names/[]/healthCheck': '/gslb/zones/[]/names/[]/healthCheck/type',
  }
  for (const { path, schema } of fields) {
    const selector = fields.find((field) => field.path === selectors[path.slice(0, path.lastIndexOf('/'))])
    const known = selector?.schema.anyOf?.map((choice) => choice.const) ?? []
    for (const value of annotationsOf(schema).appliesTo ?? []) t.true(known.includes(value), `${path}: ${value}`)
  }
})
