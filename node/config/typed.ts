/**
 * Normalizes a document as a user typed it, in front of `validateDocument`. What has one meaning is rewritten to the
 * schema's form, what has several is refused, and everything else is left for the validation to describe.
 * Pure.
 */
import { configMessages } from '../../messages/en/config.ts'
import { pointerToken, ProblemList, type SchemaNode } from './schema/complete.ts'
import { zoneNamePattern } from './values/zone-name.ts'
import { HealthCheck } from './schema/base/health.ts'
import { limitsOfLimits } from './schema/base/limits.ts'
import { durationPattern, pathPattern, statusPattern } from './schema/base/parts.ts'
import { ConfigurationDocument, type Problem } from './schema/document.ts'
import { cleanPathPattern } from './schema/route-match.ts'
import { netmaskLength, typedNetworks } from './typed-networks.ts'
import {
  asciiHostName,
  Refusal,
  typedBoolean,
  typedBytes,
  typedDuration,
  typedHostName,
  typedInteger,
  typedRouteHost,
  typedStatuses,
} from './typed-values.ts'
import { atOnce, type Steps } from '../base/slices/steps.ts'
import { mapNamedPools, withStatedDefaults } from './expansion/named-pools.ts'
import { migrateInput } from './format/migrate.ts'
import { mapParts, type PartPlace } from './parts.ts'
import { same } from './values/same.ts'
import { checkSteps, completeSteps, type ValidationResult } from './validate.ts'
import { oddSpace } from './yaml-causes.ts'
import { isFields } from './values/fields.ts'
import { encodeNonAscii, encodeNonAsciiInPattern } from './values/path.ts'
import { bufferBytes } from './values/request-buffering.ts'
import { siteRuleMessages } from '../../messages/en/site-rules.ts'
import { explicitDefaults } from './operational/slots.ts'
import { withPlaceLists } from './typed-places.ts'
import { typedListen, withTypedServers } from './typed-sites.ts'
import type { Revision } from './revision/revision.ts'

export interface InputOptions {
  /** How the number or boolean at a JSON pointer was written: `1.10` in a text field is not `1.1`. */
  readonly spelling?: (field: string) => string | undefined
  /** A revision whose parts the result shares (`checkDocument`). */
  readonly known?: Revision | undefined
  /** Checks only the schema, because the value holds objects that refer to others outside it. */
  readonly isFragment?: boolean
}

/** Normalizes and validates. Never throws and does not change `value`; problems name the fields of `value`. */
export function validateInput(value: unknown, options: InputOptions = {}): ValidationResult {
  return atOnce(inputSteps(value, options))
}

/** `validateInput` in steps. */
export function* inputSteps(
  value: unknown,
  { spelling, known, isFragment }: InputOptions = {},
): Steps<ValidationResult> {
  const normalizer = new Normalizer(spelling)
  const withParts = yield* mapParts(migrated(value), known?.stored, (part, place) => normalizer.part(part, place))
  const normalized = normalizer.value(withParts, ConfigurationDocument as unknown as SchemaNode, '', '')
  const stated = isFields(normalized) ? mapNamedPools(normalized, normalized['sites'], withStatedDefaults) : normalized
  const result = yield* (isFragment === true ? schemaSteps : checkSteps)(stated, known)
  const refused = normalizer.refused.problems
  if (result.ok && refused.length === 0) {
    const hasNoStates = known !== undefined && known.stored.operationalState === undefined
    const explicit = hasNoStates ? [] : explicitDefaults(normalized as object)
    return { ok: true, document: result.document, ...(explicit.length > 0 && { explicit }) }
  }
  const explained = new Set(refused.map(({ field }) => field))
  const others = (result.ok ? [] : result.problems)
    .map((problem): Problem => ({ ...problem, field: normalizer.typedField(problem.field) }))
    .filter(({ field }) => !explained.has(field))
  return { ok: false, problems: [...refused, ...others].slice(0, ProblemList.limit) }
}

const migrated = (value: unknown): unknown =>
  isFields(value)
    ? migrateInput(Object.fromEntries(Object.entries(value).filter(([key]) => !isExtensionKey(key))))
    : value

/** Normalizes a document or a part, without validating it. @returns with the JSON pointers of what it has refused */
export function normalizeInput(
  value: unknown,
  spelling: InputOptions['spelling'],
): { readonly value: unknown; readonly refused: readonly string[] } {
  const normalizer = new Normalizer(spelling)
  return {
    value: normalizer.value(migrated(value), ConfigurationDocument as unknown as SchemaNode, '', ''),
    refused: normalizer.refused.problems.map(({ field }) => field),
  }
}

function* schemaSteps(value: unknown, known: Revision | undefined): Steps<ValidationResult> {
  const out = new ProblemList()
  const document = yield* completeSteps(value, known?.stored, out)
  return out.problems.length > 0 ? { ok: false, problems: out.problems } : { ok: true, document }
}

/** Normalizes one entry of the list `list`, without validating it. */
export function normalizeEntry(entry: unknown, schema: SchemaNode, list: string): unknown {
  return new Normalizer(undefined).value(entry, schema, `/${list}`, list, 0)
}

/** A top-level key such as `x-defaults` only holds YAML anchors, as in Compose files. */
export function isExtensionKey(key: string): boolean {
  return key.startsWith('x-')
}

type Fields = Record<string, unknown>

const bytesPattern = (HealthCheck as unknown as SchemaNode).properties!.send!.pattern
const networkLists: ReadonlySet<string> = new Set(['prefixes', 'sources', 'trustedSources', 'trusted'])
const hostFields: ReadonlySet<string> = new Set(['host', 'sni', 'serverName', 'search'])
const maxAddressLength = 300
/** By list: the entry that a text stands for. */
const shortForms: Readonly<Record<string, (text: string) => Fields>> = { members: memberAt, listen: typedListen }

class Normalizer {
  readonly refused = new ProblemList()
  readonly #spelling: InputOptions['spelling']
  /** For lists that ranges have made longer: the typed index of each entry. */
  readonly #typedIndexes = new Map<string, readonly number[]>()
  /** The results of `part`, with their schemas. */
  readonly #normalized = new Map<unknown, SchemaNode>()
  /** Prefixes that ranges may still add to the document: one IPv6 range can stand for 254. */
  #spareNetworks: number = limitsOfLimits.prefixes

  constructor(spelling: InputOptions['spelling']) {
    this.#spelling = spelling
  }

  /** The pointer into the typed value for a pointer into the normalized one. */
  typedField(field: string): string {
    const list = field.slice(0, field.lastIndexOf('/'))
    const index = this.#typedIndexes.get(list)?.[Number(field.slice(list.length + 1))]
    return index === undefined ? field : `${list}/${index}`
  }

  /** Normalizes one part ahead of the document around it. */
  part(part: Fields, { schema, list, listField, index, before }: PartPlace): unknown {
    const result = same(before, part) ? before : this.value(part, schema, listField, list, index)
    this.#normalized.set(result, schema)
    return result
  }

  /** Returns `value` itself where nothing changes. `name`: of the property, which the items of a list share. */
  value(value: unknown, schema: SchemaNode, parent: string, name: string, key: string | number = name): unknown {
    if (value === null || value === undefined || isInSchemaForm(value, schema, name)) return value
    const field = key === '' ? '' : `${parent}/${key}`
    if (schema.type === 'object') return this.#object(value, schema, field, name)
    if (schema.type === 'array') return this.#list(value, schema, field, name)
    const result = this.#scalar(value, schema, field, name)
    if (!(result instanceof Refusal)) return result
    this.refused.add(field, result.message)
    return value
  }

  #object(value: unknown, schema: SchemaNode, field: string, name: string): unknown {
    // `true` is short for `{ enabled: true }`.
    const isOn = typeof value === 'string' ? typedBoolean(value.trim()) : value
    if (typeof isOn === 'boolean' && schema.properties?.enabled?.type === 'boolean') return { enabled: isOn }
    const properties = schema.properties!
    let typed = typeof value === 'string' ? (shortForms[name]?.(value) ?? value) : value
    if (name === 'listeners') typed = withPlaceLists(typed)
    if (isFields(typed) && 'serverTls' in properties) typed = this.#withServers(typed, field)
    if (!isFields(typed)) return value
    let result = typed
    for (const key of Object.keys(typed)) {
      if (key === '<<') this.refused.add(`${field}/<<`, configMessages.invalidMergeKey())
      else if (oddSpace.test(key))
        this.refused.add(`${field}/${pointerToken(key.slice(0, 200))}`, configMessages.invisibleSpace())
      if (!Object.hasOwn(properties, key)) continue
      const child = this.value(typed[key], properties[key]!, field, key)
      if (child !== typed[key]) result = { ...result, [key]: child }
    }
    if (name === 'requestBuffering' && result['oversizedBody'] === 'stream')
      return { maxBytes: bufferBytes.streamedDefault, ...result }
    return 'address' in properties ? this.#splitAddress(result, properties, field) : result
  }

  /** A site or path, and its canary, with members in place of the texts in `servers`. */
  #withServers(owner: Fields, field: string): Fields {
    const result = withTypedServers(owner, field, this.refused)
    const { canary } = result
    const typed = isFields(canary) ? withTypedServers(canary, `${field}/canary`, this.refused, result) : canary
    return typed === canary ? result : { ...result, canary: typed }
  }

  /** Moves the port of `host:port`, and the length of `address/24`, to their own fields. */
  #splitAddress(object: Fields, properties: object, field: string): Fields {
    const text = object.address
    if (typeof text !== 'string' || text.length > maxAddressLength) return object
    const move = (address: string, key: string, number: number): Fields => {
      if (object[key] === undefined || object[key] === number) return { ...object, address, [key]: number }
      this.refused.add(`${field}/address`, configMessages.conflictingSuffix({ number, field: key }))
      return object
    }
    if ('prefixLength' in properties) {
      const [, address, suffix = ''] = /^([^/]+)\/([0-9.]+)$/.exec(text) ?? []
      const ofMask = text.includes(':') ? undefined : netmaskLength(suffix)
      const length = /^[0-9]{1,3}$/.test(suffix) ? Number(suffix) : ofMask
      if (address !== undefined && length !== undefined) return move(address, 'prefixLength', length)
    }
    const [, ipv6, host = ipv6, port] = /^(?:\[([^\]]*:[^\]]*)\]|([^:]+))(?::([1-9][0-9]{0,4}))?$/.exec(text) ?? []
    if (host === undefined || host === text) return object
    if (port === undefined) return { ...object, address: host }
    return 'port' in properties ? move(host, 'port', Number(port)) : object
  }

  #list(value: unknown, schema: SchemaNode, field: string, name: string): unknown {
    const items = schema.items!
    const typed =
      typeof value !== 'object' && value !== '' && (items.type !== 'object' || name === 'listen') ? [value] : value
    if (!Array.isArray(typed) || typed.length > schema.maxItems!) return value
    if (networkLists.has(name)) return this.#networks(typed, schema.maxItems!, field)
    const result = typed.map((item, index) =>
      this.#normalized.get(item) === items ? item : this.value(item, items, field, name, index),
    )
    return result.every((item, index) => item === typed[index]) ? typed : result
  }

  #networks(typed: readonly unknown[], maxItems: number, field: string): readonly unknown[] {
    const result: unknown[] = []
    const typedIndexes: number[] = []
    for (const [index, item] of typed.entries()) {
      if (this.refused.full || this.#spareNetworks < 0) return typed
      const networks = typeof item === 'string' ? typedNetworks(item) : [item]
      if (networks instanceof Refusal) {
        this.refused.add(`${field}/${index}`, networks.message)
        continue
      }
      this.#spareNetworks -= networks.length - 1
      if (result.length + networks.length > maxItems || this.#spareNetworks < 0) {
        this.refused.add(field, configMessages.tooManyPrefixes())
        return []
      }
      for (const network of networks) {
        result.push(network)
        typedIndexes.push(index)
      }
    }
    this.#typedIndexes.set(field, typedIndexes)
    return result
  }

  #scalar(value: unknown, schema: SchemaNode, field: string, name: string): unknown {
    if (schema.anyOf !== undefined) return choiceOf(value, schema.anyOf)
    if (schema.const !== undefined) return choiceOf(value, [schema])
    if (schema.type !== 'string') {
      if (typeof value !== 'string') return value
      if (schema.type === 'number') return /^\d+(\.\d+)? ?%?$/.test(value.trim()) ? Number.parseFloat(value) : value
      return schema.type === 'boolean' ? typedBoolean(value.trim()) : typedInteger(value.trim(), name.endsWith('Bytes'))
    }
    const isStatusList = schema.pattern === statusPattern && Array.isArray(value)
    const text =
      isStatusList && value.every((item) => typeof item !== 'object') ? value.join(',') : this.#text(value, field)
    if (text === undefined) return value
    if (text === '*' && /^\/sites\/\d+\/hosts\//.test(field)) return new Refusal(siteRuleMessages.noHosts())
    const isPathRegex = name === 'pathRegex' || /\/(rewrite|setPath)\/regex$/.test(field)
    return isPathRegex && text.length <= schema.maxLength!
      ? encodeNonAsciiInPattern(text)
      : typedText(text, schema, name)
  }

  /** A scalar as it was written. Without its spelling a fraction may have lost digits, and is not taken. */
  #text(value: unknown, field: string): string | undefined {
    if (typeof value === 'string') return value
    if (typeof value !== 'number' && typeof value !== 'boolean') return undefined
    const isExact = typeof value === 'boolean' || Number.isSafeInteger(value)
    return this.#spelling?.(field) ?? (isExact ? String(value) : undefined)
  }
}

const expressions = new Map<string, RegExp>()

function fits(text: string, { pattern, maxLength = Infinity }: SchemaNode): boolean {
  if (pattern === undefined) return true
  if (!expressions.has(pattern)) expressions.set(pattern, new RegExp(pattern))
  return text.length <= maxLength && expressions.get(pattern)!.test(text)
}

/** Whether a scalar needs no normalization. A valid value is never changed, so a stored document keeps its meaning. */
function isInSchemaForm(value: unknown, schema: SchemaNode, name: string): boolean {
  if (schema.anyOf !== undefined) return schema.anyOf.some((choice) => choice.const === value)
  if (schema.type === 'integer' || schema.type === 'number') return typeof value === 'number'
  if (schema.type !== 'string' || typeof value !== 'string') return false
  // An IPv6 literal is matched as text, so it needs its canonical spelling.
  if (name === 'hosts' && value.startsWith('[')) return false
  return schema.format === undefined ? fits(value, schema) : /^[!-~]*$/.test(value)
}

function typedText(typed: string, schema: SchemaNode, name: string): string | Refusal {
  if (typed.length > (schema.maxLength ?? 0) + maxAddressLength) return typed
  if (schema.pattern === bytesPattern) return typedBytes(typed)
  const text = typed.trim()
  if (schema.format !== undefined) return asciiHostName(text)
  // Only a note may lose its line breaks. Other text, such as a map's value, affects traffic.
  if (name === 'description') return text.replaceAll(/\s+/g, ' ')
  if (schema.pattern === durationPattern) return typedDuration(text)
  // Without the length check of `fits`: the error for a path that has become too long must say so.
  if (schema.pattern === pathPattern || schema.pattern === cleanPathPattern || name === 'replacement') {
    const encoded = encodeNonAscii(text)
    if (encoded !== text && fits(encoded, { ...schema, maxLength: Infinity })) return encoded
  }
  const result = respelled(text, schema, name)
  if (result instanceof Refusal) return result
  // Where a trailing space is valid, white space is part of the value.
  return fits(result, schema) && !fits(`${result} `, schema) ? result : typed
}

function respelled(text: string, { pattern }: SchemaNode, name: string): string | Refusal {
  if (pattern === statusPattern) return typedStatuses(text)
  if (pattern === zoneNamePattern) return asciiHostName(text)
  if (name === 'hosts' || name === 'redirectFrom') return typedRouteHost(text)
  if (name === 'method' || name === 'methods') return text.toUpperCase()
  // Clients ignore the leading dot of a cookie domain (RFC 6265 §5.2.3).
  if (name === 'domain') return asciiHostName(text.replace(/^\./, ''))
  return hostFields.has(name) ? typedHostName(text) : text
}

/** Ignores case and word separators. Tools for YAML 1.1 save `off` as `false`. */
function choiceOf(value: unknown, choices: readonly SchemaNode[]): unknown {
  if (typeof value === 'object') return value
  const letters = (word: unknown): string =>
    String(word)
      .toLowerCase()
      .replaceAll(/(?<=[a-z])[-_ ]/g, '')
      .trim()
  const typed = value === false ? 'off' : letters(value)
  return choices.find((choice) => letters(choice.const) === typed)?.const ?? value
}

/** A member that is only `host:port` is named after it. */
function memberAt(address: string): Fields {
  const words = asciiHostName(address.trim())
    .toLowerCase()
    .split(/[^a-z0-9]+/)
  return { name: words.filter((word) => word !== '').join('-'), address }
}
