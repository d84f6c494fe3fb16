/**
 * Updates a YAML file to match a document, and preserves whatever already agrees: comments, key order, quotes, flow
 * style and explicit defaults. Pure.
 */
import { isAlias, isCollection, isMap, isNode, isScalar, isSeq, visit } from 'yaml'
import type { Alias, Document, Node, Pair, YAMLMap, YAMLSeq } from 'yaml'
import { atOnce } from '../../base/slices/steps.ts'
import { clearKey, parsePart } from './merge.ts'
import { objectLists } from './plan.ts'
import { sectionsOfParts, statedBy } from './sections.ts'
import { type Fields, isFields } from '../values/fields.ts'
import { same } from '../values/same.ts'
import type { ConfigurationDocument, Problem } from '../schema/document.ts'
import { isExtensionKey } from '../typed.ts'
import { asTyped } from '../validate.ts'
import { plainValue, type AliasTargets } from '../yaml/yaml-aliases.ts'
import { needsQuotes, parseYaml, readYaml } from '../yaml/yaml.ts'
import { readServer, serverText } from '../values/server-url.ts'

export type YamlUpdate =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly problems: readonly Problem[] }

/**
 * Updates the text where it differs from the document, or returns its parse problems.
 * @param part update only the text's own objects and sections, and remove those that the document no longer has
 */
export function updateYaml(text: string, document: ConfigurationDocument, part = false): YamlUpdate {
  const read = readYaml(text)
  if (!read.ok) return read
  const { contents } = read.document
  if (!isMap(contents))
    return { ok: false, problems: [{ field: '', message: 'expected a configuration document', line: 1, column: 1 }] }
  // Other spellings of the same values, and merge keys, stay as long as nothing has to change.
  const meant = part ? atOnce(parsePart(text, document, [])) : parseYaml(text)
  if (meant.ok && same(meant.document, document)) return { ok: true, text }
  const now = part ? partOf(document, read.value as Fields) : document
  const { haechi: _, ...said } = asTyped(now as ConfigurationDocument)
  const update = new Update(read.document, read.aliases)
  update.map(contents as YAMLMap, { haechi: document.haechi, ...now }, said)
  return { ok: true, text: update.changed ? read.document.toString({ lineWidth: 0, ...styleOf(text) }) : text }
}

/** The objects and sections of the document that a part names, in the part's order. */
function partOf(document: ConfigurationDocument, part: Fields): Fields {
  const whole = document as unknown as Fields
  // A part that clears a section states all of it.
  const isCleared = (key: string): boolean => [part[clearKey]].flat().includes(key)
  const held = Object.entries(part).map(([key, value]): readonly [string, unknown] => {
    if (sectionsOfParts.has(key))
      return [key, statedBy(sectionsOfParts.get(key)!, whole[key], isCleared(key) ? undefined : value)]
    if (!Array.isArray(value) || !objectLists.some((list) => list === key)) return [key, whole[key]]
    const objects = new Map(
      ((whole[key] ?? []) as readonly { readonly name: string }[]).map((object) => [object.name, object]),
    )
    return [key, value.flatMap((item) => objects.get(String((item as { name?: unknown } | null)?.name)) ?? [])]
  })
  return Object.fromEntries(held.filter(([, value]) => value !== undefined))
}

class Update {
  changed = false
  readonly #document: Document
  readonly #aliases: AliasTargets

  constructor(document: Document, aliases: AliasTargets) {
    this.#aliases = aliases
    this.#document = document
  }

  /** `now`: the target value with all defaults. `said`: the same without defaults, which is what gets written. */
  map(map: YAMLMap, now: Fields, said: Fields): void {
    const pairs = map.items as Pair[]
    const isNoSection = (key: unknown): boolean =>
      map === this.#document.contents && (isExtensionKey(nameOf(key)) || nameOf(key) === clearKey)
    const stay = pairs.filter(({ key }) => now[nameOf(key)] !== undefined || isNoSection(key))
    if (stay.length < pairs.length) this.changed = true
    for (const pair of stay) {
      if (isNoSection(pair.key)) continue
      const name = nameOf(pair.key)
      pair.value = this.#node(pair.value, now[name], said[name] ?? now[name])
    }
    const order = Object.keys(now)
    for (const [name, value] of Object.entries(said)) {
      if (stay.some(({ key }) => nameOf(key) === name)) continue
      const before = new Set(order.slice(0, order.indexOf(name)))
      stay.splice(
        stay.findLastIndex(({ key }) => before.has(nameOf(key))) + 1,
        0,
        this.#document.createPair(this.#made(name), this.#made(value)) as Pair,
      )
      this.changed = true
    }
    map.items = stay
  }

  #node(old: unknown, now: unknown, said: unknown): unknown {
    if (isAlias(old)) return this.#alias(old, now, said)
    if (isMap(old) && isFields(now) && isFields(said)) {
      this.map(old as YAMLMap, now, said)
      return old
    }
    if (isSeq(old) && Array.isArray(now)) {
      this.#list(old as YAMLSeq, now, said as readonly unknown[])
      return old
    }
    if (isScalar(old) && (old.value === now || old.value === said || (isFields(now) && shortForm(old.value) === said)))
      return old
    this.changed = true
    const made = this.#made(said)
    if (isNode(old)) {
      const { comment, commentBefore, spaceBefore } = old
      Object.assign(
        made,
        Object.fromEntries(
          Object.entries({ comment, commentBefore, spaceBefore }).filter(([, value]) => value !== undefined),
        ),
      )
      if (isScalar(old) && old.anchor !== undefined && isScalar(made)) made.anchor = old.anchor
    }
    return made
  }

  /** An alias is expanded if its anchor's value has been changed and no longer matches. */
  #alias(old: Alias, now: unknown, said: unknown): unknown {
    const copy = old.resolve(this.#document)?.clone() as Node | undefined
    if (copy === undefined) {
      this.changed = true
      return this.#made(said)
    }
    visit(copy, { Node: (_key, node) => void (isAlias(node) || delete node.anchor) })
    const before = this.changed
    this.changed = false
    const updated = this.#node(copy, now, said)
    const same = !this.changed
    this.changed ||= before
    return same ? old : updated
  }

  #list(list: YAMLSeq, now: readonly unknown[], said: readonly unknown[]): void {
    const old = [...list.items]
    const by = isFields(now[0]) ? ('name' in now[0] ? 'name' : Object.keys(now[0])[0]) : undefined
    const places = new Map<string, number[]>()
    for (const [index, item] of old.entries()) {
      const value = plainValue(item, this.#aliases)
      const identity = identityOf(by === undefined ? value : shortForm(value), by)
      places.set(identity, [...(places.get(identity) ?? []), index])
    }
    const from = now.map((value, index) =>
      (places.get(identityOf(value, by)) ?? places.get(identityOf(said[index], by)))?.shift(),
    )
    // An unmatched entry at the same position counts as renamed or respelled.
    const taken = new Set(from)
    const sources = from.map(
      (place, index) => place ?? (old.length === now.length && !taken.has(index) ? index : undefined),
    )
    if (old.length !== now.length || sources.some((place, index) => place !== index)) this.changed = true
    const flow = old.length > 0 && old.every((item) => isCollection(item) && item.flow === true)
    list.items = now.map((value, index) => {
      const place = sources[index]
      if (place !== undefined) return this.#node(old[place], value, said[index])
      const made = this.#made(said[index])
      if (flow && isCollection(made)) made.flow = true
      return made
    })
  }

  #made(value: unknown): Node {
    const node = this.#document.createNode(value, { aliasDuplicateObjects: false }) as Node
    visit(node, {
      Scalar: (_key, scalar) => {
        if (typeof scalar.value === 'string' && needsQuotes(scalar.value)) scalar.type = 'QUOTE_DOUBLE'
      },
    })
    return node
  }
}

/** A server's text as an export spells it. Any other value stays as it is. */
function shortForm(value: unknown): unknown {
  const server = typeof value === 'string' && /[.:]/.test(value) ? readServer(value) : undefined
  return server === undefined || 'code' in server ? value : serverText(server)
}

/** The key that identifies a list entry across versions. */
function identityOf(value: unknown, by: string | undefined): string {
  return JSON.stringify(by !== undefined && isFields(value) ? value[by] : value) ?? ''
}

function nameOf(key: unknown): string {
  return String(isScalar(key) ? key.value : key)
}

/** Detects the indentation style of the file. */
function styleOf(text: string): { indent: number; indentSeq: boolean; flowCollectionPadding: boolean } {
  const lines = text.split('\n').filter((line) => /^\s*[^\s#]/.test(line))
  const indent = lines.map((line) => /^ */.exec(line)![0].length).find((spaces) => spaces > 0) ?? 2
  const level = lines.some(
    (line, index) => /^[\w"'-]+:\s*(#.*)?$/.test(line) && lines[index + 1]?.startsWith('- ') === true,
  )
  return { indent: Math.min(indent, 8), indentSeq: !level, flowCollectionPadding: !/\{[^\s}]/.test(text) }
}
