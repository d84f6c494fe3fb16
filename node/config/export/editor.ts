/** Edits the syntax tree of a file where it does not mean what a document says. The tree has no aliases. Pure. */
import { isCollection, isMap, isNode, isScalar, isSeq, visit } from 'yaml'
import type { Document, Node, Pair, YAMLMap, YAMLSeq } from 'yaml'
import { clearKey } from '../change/merge.ts'
import { clearedBy } from '../inheritance/inherit.ts'
import { pointerToken } from '../schema/complete.ts'
import { isExtensionKey, normalizeEntry } from '../typed.ts'
import { isFields, type Fields } from '../values/fields.ts'
import { sameValue } from '../values/compare.ts'
import { bracketed } from '../values/server-url.ts'
import { Reference } from '../yaml/references.ts'
import { pairsOf } from '../yaml/yaml-aliases.ts'
import { needsQuotes } from '../yaml/yaml.ts'
import { nameOf, noAliases, plainOf } from './aliases.ts'
import { readerAt, storedValue, type Place } from './meaning.ts'

/** The values of one field. */
export interface Slot extends Place {
  /** JSON pointer in the file. */
  readonly field: string
  /** The file's, normalized. */
  readonly typed: unknown
  /** The document's, with all defaults. */
  readonly now: unknown
  /** The document's, as a person would write it. Undefined: `now` without defaults. */
  readonly said: unknown
}

/** The fields that a file can have without their key, and the key that gives them, as `vip: [a, b]` gives `vips`. */
const givenBy: Readonly<Record<string, string>> = {
  vips: 'vip',
  addresses: 'address',
  serverTls: 'servers',
  poolRetries: 'retries',
}

/** A longer value of a site is written as a block. */
const maxFlowLength = 80

/** With a dot before the colon, not even YAML 1.1 takes it for a number. */
const hostAndPort = /^(https?:\/\/)?[a-z0-9-]+(\.[a-z0-9-]+)+:\d+$/

export class Editor {
  hasChanged = false
  /** The references that had another value than the document. */
  readonly replaced: Reference[] = []
  readonly #document: Document
  readonly #refused: readonly string[]

  /** @param refused the JSON pointers of the values that could not be normalized */
  constructor(document: Document, refused: readonly string[]) {
    this.#document = document
    this.#refused = refused
  }

  /** @returns the node that takes the place of `old`, which may be the same */
  update(old: unknown, slot: Slot): unknown {
    const { typed, now, field } = slot
    if (!this.#isRefused(field) && sameValue(storedValue(typed, slot), now)) return old
    if (isMap(old) && isFields(now)) this.#updateMap(old, slot)
    else if (isSeq(old) && Array.isArray(now)) this.#updateList(old, slot)
    else return this.#replace(old, slot)
    return old
  }

  #isRefused(field: string): boolean {
    return this.#refused.some((one) => one === field || one.startsWith(`${field}/`))
  }

  #updateMap(map: YAMLMap, slot: Slot): void {
    const [now, typed] = [slot.now as Fields, isFields(slot.typed) ? slot.typed : {}]
    if (slot.name === 'pools' && this.#removeStatedDefaults(map, typed, now)) return
    const needed = readerAt(slot).strip(now) as Fields
    const slotOf = (name: string): Slot => ({
      schema: slot.schema.properties![name]!,
      name,
      field: `${slot.field}/${pointerToken(name)}`,
      typed: typed[name],
      now: now[name],
      said: isFields(slot.said) ? slot.said[name] : undefined,
    })
    const written = new Map(pairsOf(map, noAliases).map((pair) => [nameOf(pair.key), pair]))
    const isWanted = (name: string): boolean => Object.hasOwn(now, name) && now[name] !== undefined
    const agrees = (name: string): boolean =>
      typed[name] === undefined
        ? needed[name] === undefined
        : isWanted(name) && sameValue(storedValue(typed[name], slotOf(name)), now[name])
    const stale = Object.keys(givenBy).filter((name) => name in typed && !written.has(name) && !agrees(name))
    for (const [name, pair] of written) {
      if (slot.field === '' && (isExtensionKey(name) || name === clearKey)) continue
      const given = stale.find((one) => givenBy[one] === name)
      if (!isWanted(name)) {
        if (Object.hasOwn(typed, name) || given !== undefined) this.#remove(map, name)
      } else if (given !== undefined && !isWanted(given)) pair.value = this.#replace(pair.value, slotOf(name))
      else pair.value = this.update(pair.value, slotOf(name))
    }
    const order = Object.keys(now)
    for (const name of order.filter((one) => isWanted(one) && !written.has(one) && !agrees(one))) {
      const before = new Set(['<<', ...order.slice(0, order.indexOf(name))])
      const pair = this.#document.createPair(this.#nodeOf(name), this.#make(slotOf(name), undefined)) as Pair
      map.items.splice(map.items.findLastIndex(({ key }) => before.has(nameOf(key))) + 1, 0, pair)
    }
  }

  /**
   * A default that a site's pool states, such as `type: tcp`, stands for an entry of its `clear`, and must go with that entry.
   * @returns whether the map has changed; the next round does the rest
   */
  #removeStatedDefaults(pool: YAMLMap, typed: Fields, now: Fields): boolean {
    const [before, after] = [clearedBy(typed), clearedBy(now)]
    if (!Array.isArray(before) || after.includes('all')) return false
    const pairIn = (map: unknown, name: string): Pair | undefined =>
      isMap(map) ? pairsOf(map, noAliases).find(({ key }) => nameOf(key) === name) : undefined
    let hasRemoved = false
    for (const field of before.filter((one) => typeof one === 'string' && !after.includes(one))) {
      const [first, second] = field.split('.') as [string, string?]
      const [owner, name] = second === undefined ? [pool, first] : [pairIn(pool, first)?.value, second]
      if (pairIn(owner, name) === undefined) continue
      this.#remove(owner as YAMLMap, name)
      hasRemoved = true
    }
    return hasRemoved
  }

  #remove(map: YAMLMap, name: string): void {
    const without = (pairs: readonly Pair[]): Pair[] => pairs.filter(({ key }) => nameOf(key) !== name)
    map.items = without(map.items)
    // A merge key cannot leave a key out.
    const merged = pairsOf(map, noAliases)
    if (without(merged).length < merged.length) map.items = without(merged)
    this.hasChanged = true
  }

  #updateList(list: YAMLSeq, slot: Slot): void {
    const now = slot.now as readonly unknown[]
    const place = { schema: slot.schema.items!, name: slot.name }
    const old = [...list.items]
    const typed = entriesOf(old, slot)
    const sources = sourcesOf(
      typed.map((entries) => entries.map((entry) => storedValue(entry, place) ?? entry)),
      now,
    )
    list.items = sources.flatMap((source, at) => {
      const said = Array.isArray(slot.said) ? slot.said[at] : undefined
      const item = { ...place, field: `${slot.field}/${source}`, typed: undefined, now: now[at], said }
      if (source === undefined) return [this.#make(item, old[0])]
      if (typed[source]!.length > 1) return sources[at - 1] === source ? [] : [old[source]]
      return [this.update(old[source], { ...item, typed: typed[source]![0] })]
    })
    if (old.length !== list.items.length || list.items.some((item, at) => item !== old[at])) this.hasChanged = true
  }

  #replace(old: unknown, slot: Slot): Node {
    const made = this.#make(slot, old)
    if (!isNode(old)) return made
    visit(old, { Scalar: (_key, { value }) => void (value instanceof Reference && this.replaced.push(value)) })
    const { comment = null, commentBefore = null, spaceBefore = false, anchor } = old
    return Object.assign(made, { comment, commentBefore, spaceBefore }, anchor !== undefined && { anchor })
  }

  /** @param model the node whose style the new one follows */
  #make(slot: Slot, model: unknown): Node {
    this.hasChanged = true
    const value = (isScalar(model) ? shortMember(slot) : undefined) ?? slot.said ?? readerAt(slot).strip(slot.now)
    const node = this.#nodeOf(value)
    if (slot.field.startsWith('/sites/') || isScalar(model))
      visit(node, { Collection: (_key, inner) => void (inner.flow = fitsOnLine(inner)) })
    if (isCollection(node) && isCollection(model)) node.flow = model.flow === true
    const isQuoted = isScalar(model) && (model.type === 'QUOTE_SINGLE' || model.type === 'QUOTE_DOUBLE')
    if (isQuoted && isScalar(node) && typeof node.value === 'string') node.type = model.type!
    return node
  }

  #nodeOf(value: unknown): Node {
    const node = this.#document.createNode(value, { aliasDuplicateObjects: false }) as Node
    visit(node, {
      Scalar: (_key, scalar) => {
        if (typeof scalar.value === 'string' && needsQuotes(scalar.value) && !hostAndPort.test(scalar.value))
          scalar.type = 'QUOTE_DOUBLE'
      },
    })
    return node
  }
}

/** Each object of a list has a line, so that a diff shows which one has changed. */
const fitsOnLine = (node: YAMLMap | YAMLSeq): boolean =>
  !(isSeq(node) && node.items.some(isCollection)) && JSON.stringify(plainOf(node)).length <= maxFlowLength

/** A member of a pool as `host:port`, if that says all. */
function shortMember(slot: Slot): string | undefined {
  if (slot.name !== 'members' || !isFields(slot.now)) return undefined
  const text = `${bracketed(String(slot.now['address']))}:${String(slot.now['port'])}`
  return sameValue(storedValue(normalizeEntry(text, slot.schema, slot.name), slot), slot.now) ? text : undefined
}

/** The normalized entries that each item stands for. An address range has several. */
function entriesOf(items: readonly unknown[], { typed, schema, name }: Slot): (readonly unknown[])[] {
  if (Array.isArray(typed) && typed.length === items.length) return typed.map((entry) => [entry])
  return items.map((item) => {
    const entries = normalizeEntry([plainOf(item)], schema, name)
    return Array.isArray(entries) && entries.length > 0 ? entries : [undefined]
  })
}

/** What an entry is recognized by after a change: its name, or its first field, such as a path's `path`. */
const identityOf = (entry: unknown): string | undefined =>
  isFields(entry) ? JSON.stringify(entry['name'] ?? Object.entries(entry)[0]) : undefined

/** For each new entry, the old item that becomes it: an equal one, one with its name, or else the one in its place. */
function sourcesOf(old: readonly (readonly unknown[])[], now: readonly unknown[]): (number | undefined)[] {
  const sources: (number | undefined)[] = now.map(() => undefined)
  const free = new Set(old.keys())
  const pair = (keyOf: (entry: unknown) => string | undefined): void => {
    const byKey = Map.groupBy(free, (index) => keyOf(old[index]![0]))
    byKey.delete(undefined)
    for (const at of now.keys()) {
      const candidates = sources[at] === undefined ? (byKey.get(keyOf(now[at])) ?? []) : []
      const fits = (entries: readonly unknown[]): boolean =>
        entries.length === 1 || sameValue(entries, now.slice(at, at + entries.length))
      const position = candidates.findIndex((index) => fits(old[index]!))
      if (position < 0) continue
      const [index] = candidates.splice(position, 1) as [number]
      sources.fill(index, at, at + old[index]!.length)
      free.delete(index)
    }
  }
  pair((entry) => JSON.stringify(entry))
  pair(identityOf)
  const isRenamed = (at: number): boolean => old.length === now.length && free.has(at) && old[at]!.length === 1
  return sources.map((source, at) => source ?? (isRenamed(at) ? at : undefined))
}
