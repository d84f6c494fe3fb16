/**
 * The parts of a document are its pools, listeners, routes, access lists, maps and sites. A large document has thousands,
 * and a change touches few. Revisions share their unchanged parts, so that later stages can skip them by identity.
 * Pure.
 */
import type { Steps } from '../base/slices/steps.ts'
import { parseMapAt } from './map-text.ts'
import { hasCanonicalText, partLists, partText } from './schema/canonical.ts'
import type { SchemaNode } from './schema/complete.ts'
import { ConfigurationDocument } from './schema/document.ts'
import { isFields, type Fields } from './values/fields.ts'
import { same } from './values/same.ts'

export interface PartPlace {
  readonly schema: SchemaNode
  /** The name and the JSON pointer of its list. */
  readonly list: string
  readonly listField: string
  readonly index: number
  /** The part with the same name in the known document. */
  readonly before: Fields | undefined
}

/** Parts between two points at which the work may be interrupted. */
export const partsPerStep = 16
/** Parts of one name that `parseSharing` compares. Routes of different listeners can have the same name. */
const maxCandidates = 8
const maxSearches = 16

/**
 * A copy of an unvalidated document in which `map` has replaced each part, routes before their listener. Malformed
 * and overlong lists stay as they are. The routes of a listener that is the known object itself are not visited.
 */
export function* mapParts(
  value: unknown,
  known: Fields | undefined,
  map: (part: Fields, place: PartPlace) => unknown,
  schema: SchemaNode = ConfigurationDocument as unknown as SchemaNode,
  field: string = '',
): Steps<unknown> {
  if (!isFields(value)) return value
  const result = { ...value }
  for (const list of partLists) {
    const [parts, listSchema] = [result[list], schema.properties![list]]
    if (listSchema === undefined || !Array.isArray(parts) || parts.length > listSchema.maxItems!) continue
    const findBefore = finder((known?.[list] ?? []) as readonly Fields[])
    const [items, listField] = [listSchema.items!, `${field}/${list}`]
    const mapped = (result[list] = [...(parts as unknown[])])
    for (let index = 0; index < mapped.length; index++) {
      let part = mapped[index]
      if (!isFields(part)) continue
      const before = findBefore(part['name'], index)
      const isLarge = part !== before && Array.isArray(part['members']) && part['members'].length > partsPerStep
      if (list === 'listeners' && part !== before)
        part = yield* mapParts(part, before, map, items, `${listField}/${index}`)
      else if (list === 'maps' && part !== before)
        part = yield* mapEntries(part, before, map, items.properties!['entries']!, `${listField}/${index}/entries`)
      mapped[index] = map(part as Fields, { schema: items, list, listField, index, before })
      if (isLarge || list === 'maps' || index % partsPerStep === 0) yield
    }
  }
  return result
}

/** A map is too large for one step, so its entries are visited first. They have no names, and are known by position. */
function* mapEntries(
  owner: Fields,
  known: Fields | undefined,
  map: (part: Fields, place: PartPlace) => unknown,
  { items, maxItems }: SchemaNode,
  listField: string,
): Steps<Fields> {
  const given = owner['entries']
  if (!Array.isArray(given) || given.length > maxItems!) return owner
  const old = (known?.['entries'] ?? []) as readonly Fields[]
  const entries = [...(given as unknown[])]
  for (let index = 0; index < entries.length; index++) {
    if (index % (16 * partsPerStep) === 0) yield
    const entry = entries[index]
    if (!isFields(entry)) continue
    // After an insertion or a removal, the entries keep their distance from the end.
    const before = same(old[index], entry) ? old[index] : old.at(index - entries.length)
    entries[index] = map(entry, { schema: items!, list: 'entries', listField, index, before })
  }
  yield
  return { ...owner, entries }
}

/** Finds a part by name. Most parts keep their index, so the lookup table is rarely needed. */
function finder(parts: readonly Fields[]): (name: unknown, index: number) => Fields | undefined {
  let byName: Map<unknown, Fields> | undefined
  return (name, index) => {
    if (parts[index]?.['name'] === name) return parts[index]
    byName ??= new Map(parts.map((part) => [part['name'], part]))
    return byName.get(name)
  }
}

/**
 * `JSON.parse` for the text of a document. Parts that the frozen document `known` has are shared instead of parsed.
 * @param maxParsedLength if more than this would have to be parsed in one step, the result is undefined
 */
export function* parseSharing(text: string, known: ConfigurationDocument, maxParsedLength = Infinity): Steps<unknown> {
  const { pools, listeners, accessLists = [], maps = [], sites = [] } = known
  const lists: (readonly { readonly name: string }[])[] = [
    pools,
    listeners,
    accessLists,
    maps,
    sites,
    ...listeners.map(({ routes }) => routes),
  ]
  const parts = lists[0]!.concat(...lists.slice(1))
  const indexesOf = indexFinder(parts)
  let previous = -1
  // The text is parsed with a number in place of each shared part.
  const shared: object[] = []
  let skeleton = ''
  let copied = 0
  const partStart = /\{"name":"([^"]*)"/g
  for (let match, count = 0; (match = partStart.exec(text)) !== null; count++) {
    if (count % partsPerStep === 0) yield
    const start = match.index
    const isHere = (at: number): boolean => {
      const candidate = partText(parts[at])
      return text.slice(start, start + candidate.length) === candidate
    }
    // Most parts follow the same one as before.
    const index =
      previous + 1 < parts.length && isHere(previous + 1)
        ? previous + 1
        : indexesOf(match[1]!).slice(0, maxCandidates).find(isHere)
    previous = index ?? previous
    const part = index === undefined ? yield* parseMapAt(text, start) : parts[index]
    if (part === undefined) continue
    skeleton += text.slice(copied, start) + (shared.push(part) - 1)
    partStart.lastIndex = copied = start + partText(part).length
  }
  const parse = (json: string): unknown => (json.length > maxParsedLength ? undefined : JSON.parse(json))
  const value = parse(skeleton + text.slice(copied))
  if (shared.length === 0) return value
  yield
  insertShared(value, shared)
  // A text that is not canonical, or has numbers of its own in these lists, is parsed in full.
  return isFields(value) && hasCanonicalText(value as ConfigurationDocument, text) ? value : parse(text)
}

/** Finds the indexes of the parts with a name. A few searches cost less than a lookup table. */
function indexFinder(parts: readonly { readonly name: string }[]): (name: string) => readonly number[] {
  const names = parts.map(({ name }) => name)
  let searches = 0
  let byName: Map<string, number[]> | undefined
  return (name) => {
    if (++searches > maxSearches) return (byName ??= Map.groupBy(names.keys(), (at) => names[at]!)).get(name) ?? []
    const indexes: number[] = []
    for (let at = names.indexOf(name); at >= 0; at = names.indexOf(name, at + 1)) indexes.push(at)
    return indexes
  }
}

/** Inserts each part at most once. Otherwise the text's own numbers could multiply a large part without a limit. */
function insertShared(owner: unknown, shared: (object | undefined)[]): void {
  for (const list of partLists) {
    const parts = isFields(owner) ? owner[list] : undefined
    if (!Array.isArray(parts)) continue
    for (const [index, part] of (parts as unknown[]).entries()) {
      if (typeof part === 'number' && shared[part] !== undefined) {
        parts[index] = shared[part]
        shared[part] = undefined
      } else if (list === 'listeners') insertShared(part, shared)
    }
  }
}
