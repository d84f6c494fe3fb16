/** What a file means, in a form that can be compared with a document, part by part. Pure. */
import { annotationsOf } from '../schema/base/parts.ts'
import { compile, pointerToken, ProblemList, type Reader, type SchemaNode } from '../schema/complete.ts'
import { ConfigurationDocument } from '../schema/document.ts'
import { isFields } from '../values/fields.ts'

/** A place in the schema. The items of a list have its name. */
export interface Place {
  readonly schema: SchemaNode
  readonly name: string
}

export const root: Place = { schema: ConfigurationDocument as unknown as SchemaNode, name: '' }

const readers = new WeakMap<SchemaNode, Map<string, Reader>>()

export const readerAt = ({ schema, name }: Place): Reader =>
  readers.getOrInsertComputed(schema, () => new Map()).getOrInsertComputed(name, () => compile(schema, name))

/** A normalized value as it would be stored. Undefined: it is not valid. */
export function storedValue(typed: unknown, place: Place): unknown {
  const out = new ProblemList()
  const value = readerAt(place).read(typed, '', out)
  return out.problems.length === 0 ? value : undefined
}

export interface Secret {
  readonly text: string
  readonly purpose: string
  /** JSON pointer. */
  readonly field: string
}

/** `withSecrets` for a value that need not be valid or whole. A URL with a secret counts as one text. */
export function mapSecrets(
  value: unknown,
  change: (secret: Secret) => string,
  schema: SchemaNode = root.schema,
  field: string = '',
): unknown {
  if (typeof value === 'string') {
    const purpose = annotationsOf(schema).secret
    return purpose === undefined ? value : change({ text: value, purpose, field })
  }
  const mapped = (child: unknown, inner: SchemaNode | undefined, key: string): unknown =>
    inner === undefined ? child : mapSecrets(child, change, inner, `${field}/${pointerToken(key)}`)
  if (Array.isArray(value)) return value.map((item, at) => mapped(item, schema.items, String(at)))
  if (!isFields(value)) return value
  const { properties = {} } = schema
  return Object.fromEntries(
    Object.entries(value).map(([key, child]) => [
      key,
      mapped(child, Object.hasOwn(properties, key) ? properties[key] : undefined, key),
    ]),
  )
}
