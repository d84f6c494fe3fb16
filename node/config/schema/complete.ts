/**
 * Validates a value against the schema in one pass. It reports readable errors, fills in defaults, sorts keys into
 * schema order, and canonicalizes addresses and host names. A general JSON Schema validator only reports errors, in the
 * terms of JSON Schema; a test compares the verdicts with one.
 *
 * The readers are compiled from the schema at module load. An unknown keyword throws then, so that the schema cannot
 * gain a rule that is not checked.
 */
import { configMessages } from '../../../messages/en/config.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { readAddress } from '../values/address.ts'
import { formatDuration, parseDuration } from '../values/duration.ts'
import { readHost } from '../values/host-name.ts'
import { durationLimits, durationPattern, patternText, type Problem } from './document.ts'
import { nearest, withSuggestion } from '../values/suggest.ts'
import { annotationsOf } from './base/parts.ts'
import { likelyField } from './likely-field.ts'
import { addressMessages } from '../../../messages/en/address.ts'
import { hasValidSocketPath, isUnixAddress } from '../values/unix-address.ts'

/** Collects the problems of one document, up to a limit. */
export class ProblemList {
  static readonly limit = 100
  readonly problems: Problem[] = []
  /** List entries that need not be read again, with the schema that they were read by. */
  readonly completed = new Map<unknown, SchemaNode>()
  /** Parts that a valid document has too. A rule that reads nothing but the part may skip them. */
  readonly unchanged = new Set<object>()
  /** For a listener that differs from a valid one only in its routes: the indexes of the new ones. */
  readonly changedRoutes = new Map<object, readonly number[]>()
  /** Whether a valid document has the same VIPs, listeners, maps and pool names. */
  hasSameRouting = false
  /** Whether a valid document has sites with the same names, hosts and listeners. */
  hasSameSiteHosts = false
  /** Whether a valid document has the same `discovery`. */
  hasSameConnections = false

  add(field: string, message: Message): undefined {
    if (!this.full) this.problems.push({ field, ...coded('message', message) })
    return undefined
  }

  get full(): boolean {
    return this.problems.length >= ProblemList.limit
  }
}

/** The part of JSON Schema that the configuration uses. */
export interface SchemaNode {
  readonly type?: string
  readonly const?: string | number
  readonly default?: unknown
  readonly description?: string
  readonly anyOf?: readonly SchemaNode[]
  readonly properties?: Readonly<Record<string, SchemaNode>>
  readonly required?: readonly string[]
  readonly additionalProperties?: boolean
  readonly items?: SchemaNode
  readonly maxItems?: number
  readonly pattern?: string
  readonly format?: string
  readonly minLength?: number
  readonly maxLength?: number
  readonly minimum?: number
  readonly maximum?: number
}

export interface Reader {
  /** The completed value, or undefined after at least one problem was added. */
  read(value: unknown, field: string, out: ProblemList): unknown
  /** Removes the defaults from a completed value; undefined if nothing remains. */
  strip(value: unknown): unknown
}

/** Whether a problem is about a field that the schema does not have: its key is at fault, not its value. */
export function isUnknownField({ messageCoded }: Problem): boolean {
  return ['config.unknownField', 'config.misspelledField', 'config.unlistedField'].includes(messageCoded?.code ?? '')
}

/** RFC 6901 §3. */
export function pointerToken(key: string): string {
  return key.replaceAll('~', '~0').replaceAll('/', '~1')
}

/** A short description of a value, for “expected …, found …”. */
export function describeValue(value: unknown): Message | string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value.length > 60 ? `${value.slice(0, 57)}…` : value)
    case 'number':
    case 'bigint':
    case 'boolean':
      return String(value).slice(0, 40)
    case 'undefined':
      return configMessages.nothing()
    default:
      if (value === null) return configMessages.nullValue()
      return Array.isArray(value) ? configMessages.list() : configMessages.object()
  }
}

/**
 * Compiles a schema.
 * @param fieldName the name of the property, which items of a list share; limits of durations are by name
 * @param isRestricted whether a field around it is administrator-only
 */
export function compile(schema: SchemaNode, fieldName = '', isRestricted = false): Reader {
  if (schema.anyOf !== undefined) return compileChoice(schema)
  known(schema, commonKeywords)
  if (schema.const !== undefined) return compileConstant(schema)
  isRestricted ||= annotationsOf(schema).administratorOnly !== undefined
  switch (schema.type) {
    case 'object':
      return isRestricted ? compileObject(schema, true) : sharedObjectReader(schema)
    case 'array':
      return compileList(schema, fieldName, isRestricted)
    case 'string':
      return compileString(schema, fieldName, isRestricted)
    case 'integer':
    case 'number':
      return compileNumber(schema)
    case 'boolean':
      return scalar((value, field, out) =>
        typeof value === 'boolean' ? value : wrong(out, field, configMessages.boolean(), value),
      )
    default:
      throw new Error(`schema type ${String(schema.type)} of ${fieldName} is not understood`)
  }
}

const commonKeywords: ReadonlySet<string> = new Set([
  'type',
  'const',
  'default',
  'description',
  'title',
  '$id',
  'properties',
  'required',
  'additionalProperties',
  'items',
  'maxItems',
  'pattern',
  'format',
  'minLength',
  'maxLength',
  'minimum',
  'maximum',
])

function known(schema: SchemaNode, keywords: ReadonlySet<string>): void {
  for (const keyword of Object.keys(schema)) {
    if (!keywords.has(keyword)) throw new Error(`schema keyword ${keyword} is not understood`)
  }
}

function wrong(out: ProblemList, field: string, expected: Message | string, value: unknown, guess?: string): undefined {
  const found = describeValue(value)
  if (value === null) return out.add(field, configMessages.expectedFoundNull({ expected, found }))
  return out.add(field, withSuggestion(configMessages.expectedFound({ expected, found }), guess))
}

/**
 * `wrong` for one field, without quoting a value that may be a secret. In administrator-only settings that includes a
 * text in place of an object or list that holds secrets, and a URL with credentials or a query.
 */
function reporterOf(schema: SchemaNode, isRestricted: boolean): typeof wrong {
  const { secret, hidden = false } = annotationsOf(schema)
  const isHidden = hidden || secret !== undefined || (isRestricted && holdsSecret(schema))
  const isUrl = isRestricted && schema.pattern?.includes('://') === true
  return (out, field, expected, value) =>
    value !== null && (isHidden || (isUrl && typeof value === 'string' && /[@?]/.test(value)))
      ? out.add(field, configMessages.expectedFound({ expected, found: describeSecret(value) }))
      : wrong(out, field, expected, value)
}

function holdsSecret(schema: SchemaNode): boolean {
  const children = schema.items === undefined ? Object.values(schema.properties ?? {}) : [schema.items]
  return annotationsOf(schema).secret !== undefined || children.some(holdsSecret)
}

/** Messages end up in the logs of whoever applies a document. */
function describeSecret(found: unknown): Message | string {
  return typeof found === 'string'
    ? configMessages.hiddenText()
    : typeof found === 'number'
      ? configMessages.hiddenNumber()
      : describeValue(found)
}

function scalar(read: Reader['read']): Reader {
  return { read, strip: (value) => value }
}

function compileChoice(schema: SchemaNode): Reader {
  known(schema, new Set(['anyOf', 'default', 'description']))
  const choices = schema.anyOf!.map((choice) => {
    if (choice.const === undefined) throw new Error('a choice is between constants only')
    return choice.const
  })
  const texts = choices.filter((choice) => typeof choice === 'string')
  const list = choices.map((choice) => JSON.stringify(choice)).join(', ')
  const expected = choices.length === 1 ? list : configMessages.oneOf({ values: list })
  return scalar((value, field, out) => {
    if (choices.some((choice) => choice === value)) return value
    return wrong(out, field, expected, value, typeof value === 'string' ? nearest(value, texts) : undefined)
  })
}

function compileConstant(schema: SchemaNode): Reader {
  return scalar((value, field, out) =>
    value === schema.const ? value : wrong(out, field, JSON.stringify(schema.const), value),
  )
}

function numberRange({
  type,
  minimum = Number.MIN_SAFE_INTEGER,
  maximum = Number.MAX_SAFE_INTEGER,
}: SchemaNode): Message {
  return (type === 'integer' ? configMessages.integerRange : configMessages.numberRange)({ min: minimum, max: maximum })
}

function compileNumber(schema: SchemaNode): Reader {
  const minimum = schema.minimum ?? Number.MIN_SAFE_INTEGER
  const maximum = schema.maximum ?? Number.MAX_SAFE_INTEGER
  const expected = numberRange(schema)
  const isOfType = schema.type === 'integer' ? Number.isInteger : Number.isFinite
  return scalar((value, field, out) => {
    const fits = typeof value === 'number' && isOfType(value) && value >= minimum && value <= maximum
    if (!fits) return wrong(out, field, expected, value)
    return value + 0 // −0 and 0 are one number in the document.
  })
}

function compileString(schema: SchemaNode, fieldName: string, isRestricted: boolean): Reader {
  const report = reporterOf(schema, isRestricted)
  const { pattern, format, minLength = 0, maxLength } = schema
  if (maxLength === undefined && pattern === undefined) throw new Error(`the string ${fieldName} has no limit`)
  const takesNames = format === 'ip-address-or-name'
  if (format !== undefined && format !== 'ip-address' && !takesNames)
    throw new Error(`the format ${format} of ${fieldName} is not understood`)
  const expression = pattern === undefined ? undefined : new RegExp(pattern)
  const text = pattern === undefined ? configMessages.text() : patternText[pattern]
  if (text === undefined) throw new Error(`patternText has no words for the pattern of ${fieldName}`)
  const limits = durationLimits[fieldName]
  const duration = pattern === durationPattern
  if (duration && limits === undefined) throw new Error(`the duration ${fieldName} has no limits`)
  const lowerCase = fieldName === 'hosts' || fieldName === 'redirectFrom'
  return scalar((value, field, out) => {
    if (typeof value !== 'string') return report(out, field, format === undefined ? text : words(schema), value)
    if (takesNames && isUnixAddress(value))
      return hasValidSocketPath(value) ? value : report(out, field, addressMessages.socketPath(), value)
    if (format !== undefined) {
      const result = takesNames ? readHost(value) : readAddress(value)
      return result.ok ? result.address : report(out, field, result.expectedCoded, value)
    }
    if (maxLength !== undefined && value.length > maxLength) {
      return out.add(field, configMessages.tooLong({ max: maxLength, length: value.length }))
    }
    const fits = value.length >= minLength && (expression === undefined || expression.test(value))
    if (!fits) return report(out, field, text, value)
    if (duration && limits !== undefined) {
      const ms = parseDuration(value)!
      if (ms < limits.minimumMs || ms > limits.maximumMs) {
        const expected = configMessages.durationRange({
          min: formatDuration(limits.minimumMs),
          max: formatDuration(limits.maximumMs),
        })
        return report(out, field, expected, value)
      }
    }
    return lowerCase ? value.toLowerCase() : value
  })
}

function compileList(schema: SchemaNode, fieldName: string, isRestricted: boolean): Reader {
  const report = reporterOf(schema, isRestricted)
  const { maxItems, items } = schema
  if (maxItems === undefined || items === undefined) throw new Error(`the list ${fieldName} has no items or no limit`)
  const reader = compile(items, fieldName, isRestricted)
  return {
    read(value, field, out) {
      if (!Array.isArray(value)) return report(out, field, configMessages.list(), value)
      if (value.length > maxItems)
        return out.add(field, configMessages.tooManyEntries({ max: maxItems, length: value.length }))
      const result: unknown[] = []
      for (let index = 0; index < value.length && !out.full; index++) {
        const item: unknown = value[index]
        result.push(out.completed.get(item) === items ? item : reader.read(item, `${field}/${index}`, out))
      }
      return result
    },
    strip: (value) => (value as unknown[]).map((item) => reader.strip(item)),
  }
}

interface Property {
  readonly key: string
  readonly reader: Reader
  readonly optional: boolean
  /** JSON text of the completed default; undefined: there is none. */
  readonly fallback: string | undefined
  readonly words: Message
}

const objectReaders = new WeakMap<SchemaNode, Reader>()

/** Listeners, sites and routes have the same filters, whose readers are most of all readers. */
function sharedObjectReader(schema: SchemaNode): Reader {
  return objectReaders.getOrInsertComputed(schema, () => compileObject(schema, false))
}

function compileObject(schema: SchemaNode, isRestricted: boolean): Reader {
  const report = reporterOf(schema, isRestricted)
  if (schema.additionalProperties !== false || schema.properties === undefined)
    throw new Error('an object names all its properties')
  const required = new Set(schema.required ?? [])
  const properties: Property[] = Object.entries(schema.properties).map(([key, child]) => {
    const reader = compile(child, key, isRestricted)
    return {
      key,
      reader,
      optional: !required.has(key),
      fallback: completedDefault(key, child, reader),
      words: words(child),
    }
  })
  const keySet = new Set(properties.map((property) => property.key))
  return {
    read(value, field, out) {
      if (typeof value !== 'object' || value === null || Array.isArray(value))
        return report(out, field, configMessages.object(), value)
      const given = value as Record<string, unknown>
      for (const key of Object.keys(given)) {
        if (out.full) return undefined
        if (!keySet.has(key)) out.add(`${field}/${pointerToken(key.slice(0, 200))}`, unknownField(key, schema, given))
      }
      const result: Record<string, unknown> = {}
      for (const { key, reader, optional, fallback, words } of properties) {
        if (out.full) return undefined
        const present = Object.hasOwn(given, key) && given[key] !== undefined
        if (present) result[key] = reader.read(given[key], `${field}/${key}`, out)
        else if (fallback !== undefined) result[key] = JSON.parse(fallback)
        else if (!optional) out.add(`${field}/${key}`, configMessages.missing({ expected: words }))
      }
      return result
    },
    strip(value) {
      const result: Record<string, unknown> = {}
      for (const { key, reader, fallback } of properties) {
        const child = (value as Record<string, unknown>)[key]
        if (child === undefined || (fallback !== undefined && JSON.stringify(child) === fallback)) continue
        result[key] = reader.strip(child)
      }
      return result
    },
  }
}

function completedDefault(key: string, schema: SchemaNode, reader: Reader): string | undefined {
  if (schema.default === undefined) return undefined
  const out = new ProblemList()
  const completed = reader.read(schema.default, '', out)
  if (out.problems.length > 0) throw new Error(`the default of ${key} is not valid: ${out.problems[0]!.message}`)
  return JSON.stringify(completed)
}

/** A longer list of names is not read. */
const maxListedFields = 10

function unknownField(key: string, schema: SchemaNode, given: object): Message {
  const guess = likelyField(key, schema, given)
  if (guess !== undefined) return configMessages.misspelledField({ guess: JSON.stringify(guess) })
  const names = Object.keys(schema.properties!)
  return names.length > maxListedFields ? configMessages.unlistedField() : configMessages.unknownField({ names })
}

function words(schema: SchemaNode): Message {
  if (schema.format === 'ip-address') return configMessages.ipAddress()
  if (schema.format === 'ip-address-or-name') return configMessages.addressOrDnsName()
  if (schema.pattern !== undefined) return patternText[schema.pattern]!
  if (schema.type === 'integer' || schema.type === 'number') return numberRange(schema)
  if (schema.type === 'array') return configMessages.list()
  return schema.type === 'object' ? configMessages.object() : configMessages.text()
}
