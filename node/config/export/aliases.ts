/** Replaces the aliases of a file with copies while it is edited, and then puts back those that still fit. Pure. */
import { isAlias, isMap, isScalar, isSeq, visit } from 'yaml'
import type { Alias, Document, Node, YAMLMap } from 'yaml'
import { isFields } from '../values/fields.ts'
import { sameValue } from '../values/compare.ts'
import { followAlias, pairsOf, plainValue, type AliasTargets } from '../yaml/yaml-aliases.ts'

/** For a tree without aliases. */
export const noAliases: AliasTargets = new Map()
export const plainOf = (node: unknown): unknown => plainValue(node, noAliases)
export const nameOf = (key: unknown): string => String(isScalar(key) ? key.value : key)

/** The alias for which each copy stands. */
type Copies = ReadonlyMap<unknown, Alias>

export function expandAliases(document: Document, targets: AliasTargets): Copies {
  const copies = new Map<unknown, Alias>()
  visit(document, {
    Alias(_key, alias) {
      const copy = (followAlias(alias, targets) as Node).clone() as Node
      visit(copy, { Node: (_inner, node) => void (isAlias(node) || delete node.anchor) })
      copy.comment = alias.comment ?? null
      copy.commentBefore = alias.commentBefore ?? null
      copy.spaceBefore = alias.spaceBefore ?? false
      copies.set(copy, alias)
      return copy
    },
  })
  return copies
}

export function restoreAliases(document: Document, copies: Copies): void {
  /** The values of the anchors so far. Each is read before the aliases within it return. */
  const anchors = new Map<string, unknown>()
  visit(document, {
    Node(_key, node) {
      if (isAlias(node)) return undefined
      const alias = copies.get(node)
      if (alias !== undefined && anchors.has(alias.source) && sameValue(anchors.get(alias.source), plainOf(node)))
        return alias
      if (node.anchor !== undefined) anchors.set(node.anchor, plainOf(node))
      if (isMap(node)) restoreMerge(node, copies, anchors)
      return undefined
    },
  })
}

/** Keeps `<<: *name`, and writes beside it what differs now. A map that must lack one of the anchor's keys gets them all. */
function restoreMerge(map: YAMLMap, copies: Copies, anchors: ReadonlyMap<string, unknown>): void {
  const merge = map.items.find(({ key }) => nameOf(key) === '<<')
  if (merge === undefined) return
  const aliases = (isSeq(merge.value) ? merge.value.items : [merge.value]).map((source) => copies.get(source))
  if (!aliases.every((alias) => alias !== undefined)) return
  const wanted = pairsOf(map, noAliases)
  const sources = aliases.map(({ source }) => anchors.get(source))
  const inherited = new Map(sources.toReversed().flatMap((source) => (isFields(source) ? Object.entries(source) : [])))
  const names = new Set(wanted.map(({ key }) => nameOf(key)))
  if (!sources.every(isFields) || !names.isSupersetOf(inherited)) return void (map.items = [...wanted])
  const differing = wanted.filter(
    (pair) => !map.items.includes(pair) && !sameValue(inherited.get(nameOf(pair.key)), plainOf(pair.value)),
  )
  map.items.push(...differing)
  if (isSeq(merge.value)) merge.value.items = aliases
  else merge.value = aliases[0]
}
