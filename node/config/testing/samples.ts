/** Values for any field of the schema, for tests that cover all of them. */
import { compile, ProblemList, type SchemaNode } from '../schema/complete.ts'
import { durationLimits } from '../schema/document.ts'
import { sameValue } from '../values/compare.ts'
import { formatDuration } from '../values/duration.ts'

const texts = ['a', 'b', '/a', '/b', 'GET', 'PUT', '404', '500', 'text/a', 'text/b', '10.0.0.1', '10.0.0.2']
texts.push('https://a.test', 'https://b.test', 'spiffe://a.test', 'spiffe://b.test')

/** Values that the schema accepts for a field, other than its default. */
export function samplesOf(schema: SchemaNode, name: string): unknown[] {
  const reader = compile(schema, name)
  const isValid = (value: unknown): boolean => {
    const out = new ProblemList()
    reader.read(value, '', out)
    return out.problems.length === 0
  }
  const samples = candidatesOf(schema, name).filter((value) => isValid(value) && !sameValue(value, schema.default))
  return samples.map((value) => reader.read(value, '', new ProblemList()))
}

function candidatesOf(schema: SchemaNode, name: string): unknown[] {
  if (schema.anyOf) return schema.anyOf.map((choice) => choice.const)
  if (schema.items) return samplesOf(schema.items, name).map((entry) => [entry])
  if (schema.properties) {
    const given = Object.keys(schema.properties).filter((key, at) => at === 0 || schema.required?.includes(key))
    return [0, 1].map((at) =>
      Object.fromEntries(given.map((key) => [key, samplesOf(schema.properties![key]!, key)[at]])),
    )
  }
  if (schema.type === 'boolean') return [true, false]
  if (schema.type !== 'string') return [schema.minimum! + 1, schema.maximum]
  const limits = durationLimits[name]
  return [...(limits ? [limits.maximumMs, limits.minimumMs].map(formatDuration) : []), ...texts]
}
