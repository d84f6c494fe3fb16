/** The schema of settings at a level that inherits: it stores only what its author wrote (`../../inheritance/`). */
import Type, { type Static, type TProperties, type TSchema } from 'typebox'
import type { InheritedBy } from './feature.ts'
import { annotated, annotationsOf, OptionalField, PrintableText } from './parts.ts'

/** A copy with other keywords. Unlike a spread, it keeps the annotations. */
export function amended<Schema extends TSchema>(schema: Schema, keywords: object): Schema {
  const descriptors: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(schema)
  for (const [key, value] of Object.entries(keywords))
    if (value === undefined) Reflect.deleteProperty(descriptors, key)
    else descriptors[key] = { value, enumerable: true, configurable: true, writable: true }
  return Object.defineProperties({}, descriptors) as Schema
}

/** A setting in which every field can be missing. The entries of a list are complete. */
export type Written<Value> = Value extends readonly unknown[]
  ? Value
  : Value extends object
    ? { [Key in keyof Value]?: Written<Value[Key]> }
    : Value

type Inheriting<Schema extends TSchema> = Type.TOptional<Type.TUnsafe<Written<Static<Schema>>>>

/** The same field, but optional and without a default, and so are the fields within it. */
export function inheriting<Schema extends TSchema>(schema: Schema): Inheriting<Schema> {
  const { properties } = schema as { readonly properties?: TProperties }
  const bare = amended(schema, {
    default: undefined,
    required: undefined,
    properties: properties && inheritingFields(properties),
  })
  return Type.Optional(annotated(bare, { completeForm: schema })) as unknown as Inheriting<Schema>
}

export const inheritingFields = <Properties extends TProperties>(properties: Properties) =>
  Object.fromEntries(Object.entries(properties).map(([name, schema]) => [name, inheriting(schema)])) as {
    [Name in keyof Properties]: Inheriting<Properties[Name]>
  }

/** The filters of a lower level. Those with one of these values of `inheritedBy` inherit. */
export const filtersInheriting = <Filters extends TProperties, const By extends 'all' | 'routes'>(
  filters: Filters,
  by: readonly By[],
) =>
  Object.fromEntries(
    Object.entries(filters).map(([name, schema]) => [
      name,
      by.includes(annotationsOf(schema).inheritedBy as By) ? inheriting(schema) : schema,
    ]),
  ) as { [Name in keyof Filters]: Filters[Name] extends InheritedBy<By> ? Inheriting<Filters[Name]> : Filters[Name] }

export const Clear = OptionalField(
  Type.Array(PrintableText(100, 'A setting, or a field within it.'), {
    maxItems: 128,
    description:
      'Settings that are not inherited here, such as `cors` or `rewrite.host`. They have their defaults unless they are set here. It cannot lift a guard. See docs/concepts/inheritance.md. Left out: none.',
  }),
  { level: 12 },
)
