/**
 * Three-way merge of configuration documents, for the console's draft and for reverts. A value that both sides changed
 * differently is an overlap (a conflict), which the user resolves. Pure.
 */
import { isNamedList, sameValue, type Named } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { pathKey, type PathSelector } from '../values/site-path.ts'

export type Side = 'mine' | 'theirs'

export interface Overlap {
  /** The path, with names in place of indexes: `pools/web/members/b/port`. */
  readonly path: string
  readonly base: unknown
  readonly mine: unknown
  readonly theirs: unknown
}

export interface Rebased<T> {
  /** Final only when every overlap has a choice. Until then, an overlap has the value of `theirs`. */
  readonly document: T
  readonly overlaps: readonly Overlap[]
}

interface Run {
  readonly choices: ReadonlyMap<string, Side>
  readonly joinsAdded: boolean
  /** False inside an entry that both sides have added, whose lists have no common origin. */
  readonly joinsLists: boolean
  readonly overlaps: Overlap[]
}

/**
 * @param choices by the path of the overlap
 * @param joinsAdded false: different objects that both sides added under one name are an overlap, and so is a list without names that both changed
 */
export function rebase<T extends object>(
  base: T,
  mine: T,
  theirs: T,
  choices: ReadonlyMap<string, Side> = new Map(),
  joinsAdded: boolean = true,
): Rebased<T> {
  const overlaps: Overlap[] = []
  const document = merge('', base, mine, theirs, { choices, joinsAdded, joinsLists: joinsAdded, overlaps }) as T
  return { document, overlaps }
}

function merge(path: string, base: unknown, mine: unknown, theirs: unknown, run: Run): unknown {
  if (sameValue(mine, theirs)) return theirs
  if (sameValue(base, mine)) return theirs
  if (sameValue(base, theirs)) return mine
  if (isNamedList(mine) && isNamedList(theirs) && (base === undefined || isNamedList(base))) {
    return mergeLists(path, base ?? [], mine, theirs, run)
  }
  if (/^sites\/[^/]+\/paths$/.test(path) && Array.isArray(mine) && Array.isArray(theirs)) {
    const named = (list: unknown = []) => (list as PathSelector[]).map((one) => ({ ...one, name: pathKey(one) }))
    return (mergeLists(path, named(base), named(mine), named(theirs), run) as Fields[]).map((one) =>
      without(one, 'name'),
    )
  }
  if (run.joinsLists && Array.isArray(mine) && Array.isArray(theirs)) {
    const joined = withBothAdditions(path, Array.isArray(base) ? base : [], mine, theirs, run)
    if (joined !== undefined) return joined
  }
  // An object that both have, or that both added under one name, is merged field by field.
  if (isFields(mine) && isFields(theirs) && ((base === undefined && run.joinsAdded) || isFields(base))) {
    const merged: Record<string, unknown> = {}
    for (const key of new Set([...Object.keys(theirs), ...Object.keys(mine)])) {
      const value = merge(path === '' ? key : `${path}/${key}`, base?.[key], mine[key], theirs[key], run)
      if (value !== undefined) merged[key] = value
    }
    return merged
  }
  run.overlaps.push({ path, base, mine, theirs })
  return run.choices.get(path) === 'mine' ? mine : theirs
}

/**
 * Merges lists without names, such as addresses, if one side has only added entries. Undefined otherwise: two
 * replacements of one entry exclude each other, and an emptied list often means "any".
 */
function withBothAdditions(
  path: string,
  base: readonly unknown[],
  mine: readonly unknown[],
  theirs: readonly unknown[],
  run: Run,
): unknown[] | undefined {
  const named = (list: readonly unknown[]) => list.map((value) => ({ name: identityOf(value), value }))
  const [b, m, t] = [named(base), named(mine), named(theirs)]
  if (m.length === 0 || t.length === 0 || ![b, m, t].every(isNamedList)) return undefined
  const was = new Set(b.map(({ name }) => name))
  if (![m, t].some((list) => was.isSubsetOf(new Set(list.map(({ name }) => name))))) return undefined
  const own: Run = { ...run, overlaps: [] }
  const merged = mergeLists(path, b, m, t, own) as Fields[]
  return own.overlaps.length > 0 ? undefined : merged.map(({ value }) => value)
}

/** Equal for equal values, whatever the order of their keys. */
const identityOf = (value: unknown): string =>
  JSON.stringify(value, (_key, one: unknown) =>
    isFields(one) ? Object.fromEntries(Object.entries(one).toSorted(([a], [b]) => (a < b ? -1 : 1))) : one,
  )

type NamedFields = Fields & Named

function mergeLists(
  path: string,
  base: readonly NamedFields[],
  mine: readonly NamedFields[],
  theirs: readonly NamedFields[],
  run: Run,
): unknown {
  const byName = (list: readonly NamedFields[]) => new Map(list.map((item) => [item.name, item]))
  const [b, m, t] = [byName(base), byName(mine), byName(theirs)]
  const merged = new Map<string, unknown>()
  for (const name of new Set([...theirs, ...mine].map((item) => item.name))) {
    const own = b.has(name) ? run : { ...run, joinsLists: false }
    const value = merge(`${path}/${name}`, b.get(name), m.get(name), t.get(name), own)
    if (value !== undefined) merged.set(name, value)
  }
  const order = mergeOrder(path, base, mine, theirs, run)
  return order.filter((name) => merged.has(name)).map((name) => merged.get(name))
}

/** The order of routes has a meaning, so it is a value of its own. */
function mergeOrder(
  path: string,
  base: readonly Named[],
  mine: readonly Named[],
  theirs: readonly Named[],
  run: Run,
): string[] {
  const names = (list: readonly Named[]) => list.map((item) => item.name)
  const [b, m, t] = [names(base), names(mine), names(theirs)]
  const common = new Set(b).intersection(new Set(m)).intersection(new Set(t))
  const everywhere = (list: readonly string[]) => list.filter((name) => common.has(name))
  const mineMoved = !sameValue(everywhere(b), everywhere(m))
  const theirsMoved = !sameValue(everywhere(b), everywhere(t))
  let side: Side = mineMoved ? 'mine' : 'theirs'
  if (mineMoved && theirsMoved && !sameValue(everywhere(m), everywhere(t))) {
    const key = `${path}/*`
    run.overlaps.push({ path: key, base: everywhere(b), mine: everywhere(m), theirs: everywhere(t) })
    side = run.choices.get(key) ?? 'theirs'
  }
  const [lead, follow] = side === 'mine' ? [m, t] : [t, m]
  const order = [...lead]
  const leading = new Set(lead)
  // An entry that only the other side has is inserted after its predecessor on that side.
  follow.forEach((name, at) => {
    if (leading.has(name)) return
    const neighbour = follow[at - 1]
    order.splice(neighbour === undefined ? 0 : order.indexOf(neighbour) + 1, 0, name)
  })
  return order
}
