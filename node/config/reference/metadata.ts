/** Builds the source text of `../field-metadata.ts`, the part of the schema that the console needs. Pure. */
import { schemaFields, type SchemaField } from '../schema/fields.ts'
import { compile, ProblemList, type SchemaNode } from '../schema/complete.ts'
import { durationLimits, Listener } from '../schema/document.ts'
import { annotationsOf, durationPattern, namePattern, pathPattern, statusPattern } from '../schema/base/parts.ts'
import { formatDuration } from '../values/duration.ts'
import { Route } from '../schema/route.ts'
import {
  inheritedPoolSettings,
  inheritedRouteSettings,
  poolSettingNames,
  routeSettingNames,
} from '../schema/site-routing.ts'
import { routingFieldNames } from '../schema/site.ts'

/** The patterns that the console has a message for. The node checks the others. */
const patterns = { name: namePattern, duration: durationPattern, path: pathPattern, status: statusPattern }

const head = `/** Generated from the schema by \`node node/config/reference/generate.ts\`. Do not edit. */

export interface FieldMetadata {
  readonly type:
    | 'object' | 'list' | 'boolean' | 'integer' | 'number' | 'choice' | 'text' | 'address' | 'addressOrName' | keyof typeof patterns
  readonly optional?: true
  /** Inclusive bounds of an integer or a duration. */
  readonly min?: number | string
  readonly max?: number | string
  readonly choices?: readonly (string | number)[]
  /** Filled in when a document omits the field. */
  readonly default?: unknown
  /** These are annotations: see schema/base/parts.ts. A route's \`appliesTo\` has kinds of route. */
  readonly implied?: unknown
  readonly unit?: 'percent' | 'bytes' | 'seconds'
  readonly appliesTo?: readonly string[]
  readonly appliesToTraffic?: readonly string[]
  readonly secret?: true
  readonly operational?: true
  /** The field is described as a listener has it, but is stored only if it was written: see inheritance/README.md. */
  readonly inherits?: true
}
`

function typeOf({ anyOf, const: constant, type, format, pattern }: SchemaNode): string {
  if (anyOf !== undefined || constant !== undefined) return 'choice'
  if (type === 'array') return 'list'
  if (type !== 'string') return type!
  if (format !== undefined) return format === 'ip-address' ? 'address' : 'addressOrName'
  return Object.entries(patterns).find(([, known]) => known === pattern)?.[0] ?? 'text'
}

function metadataOf({ path, name, schema, optional }: SchemaField): object {
  const { completeForm } = annotationsOf(schema)
  const { default: usual } = (completeForm ?? schema) as SchemaNode
  const { implied, unit, appliesTo, appliesToRoutes, appliesToTraffic, secret, secretPart, operational } =
    annotationsOf(schema)
  const limits = schema.pattern === durationPattern ? durationLimits[name] : undefined
  return {
    type: typeOf(schema),
    optional: (optional && (completeForm === undefined || usual === undefined)) || undefined,
    min: limits === undefined ? schema.minimum : formatDuration(limits.minimumMs),
    max: limits === undefined ? schema.maximum : formatDuration(limits.maximumMs),
    choices: schema.const === undefined ? schema.anyOf?.map((choice) => choice.const) : [schema.const],
    default: usual,
    implied,
    unit,
    appliesTo: path === `/listeners/[]/routes/[]/${name}` ? appliesToRoutes : appliesTo,
    // Sites reuse the fields of pools, but have only HTTP traffic.
    appliesToTraffic: /^\/(pools|listeners)\//.test(path) ? appliesToTraffic : undefined,
    secret: (secret !== undefined && secretPart === undefined) || undefined,
    operational: operational && true,
    inherits: completeForm && true,
  }
}

/** One line for each field, so that a change to the schema is a small diff. */
export function metadataSource(): string {
  const lines = schemaFields().map((field) => `  '${field.path}': ${JSON.stringify(metadataOf(field))},\n`)
  return `${head}
export const patterns = ${JSON.stringify(patterns, undefined, 2)}

/** By JSON pointer, in the order of the schema; \`[]\` stands for every entry of a list. */
export const fieldMetadata: Readonly<Record<string, FieldMetadata>> = {
${lines.join('')}}
`
}

/** The source text of `../values/guard-fields.ts`, for workers, which do not load the schema. */
export function guardFieldsSource(): string {
  const lines = schemaFields().flatMap(({ name, schema }) => {
    const { guard } = annotationsOf(schema)
    return guard ? [`  ${name}: '${guard}',\n`] : []
  })
  return `/** Generated from the \`guard\` annotations by \`node node/config/reference/generate.ts\`. Do not edit. */
export const guardFields = {
${[...new Set(lines)].sort().join('')}} as const
`
}

/** The fields of an object in the schema's order, each with its completed default or null. */
function shapeOf(path: string): object {
  const { schema } = schemaFields().find((field) => field.path === path)!
  return Object.fromEntries(
    Object.entries(schema.properties!).map(([name, field]) => [
      name,
      field.default === undefined ? null : compile(field, name).read(field.default, '', new ProblemList()),
    ]),
  )
}

/** The source text of `../expansion/shapes.ts`, for the console, which does not load the schema. */
export function shapesSource(): string {
  const paths = {
    pool: '/pools/[]',
    member: '/pools/[]/members/[]',
    healthCheck: '/pools/[]/healthCheck',
    passiveHealth: '/pools/[]/passiveHealth',
    persistence: '/pools/[]/persistence',
    poolTls: '/pools/[]/tls',
    listener: '/listeners/[]',
    listenerTls: '/listeners/[]/tls',
    route: '/listeners/[]/routes/[]',
    match: '/listeners/[]/routes/[]/match',
    redirect: '/listeners/[]/routes/[]/redirect',
    acme: '/acme',
    order: '/acme/certificates/[]',
  }
  const lines = Object.entries(paths).map(([name, path]) => `  ${name}: ${JSON.stringify(shapeOf(path))},\n`)
  const kinds = Object.entries(Route.properties).map(([name, schema]) => [name, annotationsOf(schema).appliesToRoutes])
  return `/** Generated from the schema by \`node node/config/reference/generate.ts\`. Do not edit. */

/** The fields of each object in the schema's order, with their defaults. Null: the field has none. */
export const shapes = {
${lines.join('')}}

/** The settings that a site or path gives to the pool of its servers. */
export const poolSettingNames: readonly string[] = ${JSON.stringify(poolSettingNames)}

/** The settings that a site or path gives to its routes. */
export const routeSettingNames: readonly string[] = ${JSON.stringify(routeSettingNames)}

/** The \`appliesToRoutes\` of each field of a route that has one. */
export const routeKindsByField: Readonly<Record<string, readonly string[]>> = ${JSON.stringify(Object.fromEntries(kinds))}

/** The fields of a site or path that its expansion turns into listeners, routes and pools. */
export const routingFieldNames: readonly string[] = ${JSON.stringify(routingFieldNames)}
`
}

/** What inheritance needs to know of a field. */
function ruleOf(schema: SchemaNode, name: string): object {
  const { inherited, overrides, addsUp, refuses } = annotationsOf(schema)
  const { properties, items } = schema
  return {
    default:
      schema.default === undefined ? undefined : compile(schema, name).read(schema.default, '', new ProblemList()),
    inherited,
    overrides,
    addsUp,
    refuses,
    fields: properties && Object.fromEntries(Object.entries(properties).map(([key, one]) => [key, ruleOf(one, key)])),
    identifiedBy: items?.properties?.['name'] && { name: null },
    entries: items?.properties?.['name'] && ruleOf(items, name),
  }
}

/** The source text of `../inheritance/fields.ts`, for workers and the console, which do not load the schema. */
export function inheritedFieldsSource(): string {
  const linesOf = (fields: readonly (readonly [string, SchemaNode, object?])[]): string =>
    fields
      .map(([name, schema, more]) => `  ${name}: ${JSON.stringify({ ...more, ...ruleOf(schema, name) })},\n`)
      .join('')
  const ofListener = Listener.properties as unknown as Readonly<Record<string, SchemaNode>>
  const filters = Object.entries(Route.properties).flatMap(([name, schema]) => {
    const { inheritedBy: by } = annotationsOf(schema)
    return by === undefined ? [] : [[name, ofListener[name]!, { by }] as const]
  })
  const targets = Object.entries({ paths: inheritedRouteSettings, pools: inheritedPoolSettings }).flatMap(
    ([by, fields]) =>
      Object.entries(fields).map(([name, schema]) => [name, schema as unknown as SchemaNode, { by }] as const),
  )
  const guards = Object.entries(ofListener).filter(([, { properties = {} }]) =>
    Object.values(properties).some((field) => annotationsOf(field).refuses),
  )
  return `/** Generated from the schema by \`node node/config/reference/generate.ts\`. Do not edit. */

export interface FieldRule {
  /** For a direct field of a level: \`inheritedBy\` of a filter, or \`paths\` and \`pools\` for a setting of a path's route and servers. */
  readonly by?: 'all' | 'routes' | 'paths' | 'pools'
  readonly default?: unknown
  /** These four are annotations: see schema/base/parts.ts. */
  readonly inherited?: false
  readonly overrides?: readonly string[]
  readonly addsUp?: true
  readonly refuses?: true
  /** For a group of fields. */
  readonly fields?: Readonly<Record<string, FieldRule>>
  /** For a list of named entries: the fields that name one, each with its default or null. */
  readonly identifiedBy?: Readonly<Record<string, unknown>>
  /** For such a list. Without it, an entry is replaced whole. */
  readonly entries?: FieldRule
}

/** The settings that are inherited field by field. */
export const inheritedFields: Readonly<Record<string, FieldRule>> = {
${linesOf([...filters, ...targets])}}

/** The guards that consist of several checks. */
export const guardChecks: Readonly<Record<string, FieldRule>> = {
${linesOf(guards)}}
`
}
