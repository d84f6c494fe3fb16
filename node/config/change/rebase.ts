/** Rebases a user's change onto a newer document. Two changes conflict only if they touch the same object. Pure. */
import type { ConfigurationDocument } from '../schema/document.ts'
import type { SiteEntry } from '../schema/site.ts'
import { sameValue } from '../values/compare.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { withoutManaged } from './managed.ts'
import { changedObjects, type ObjectChange } from './objects.ts'
import { rebase } from './three-way.ts'
import { mergedStates, slotIn, withStates } from '../operational/carry.ts'
import { declaredDocument } from '../operational/states.ts'
import { ownPoolsOf, withoutServers } from '../expansion/own-pools.ts'

export type Carried =
  | { readonly ok: true; readonly document: ConfigurationDocument }
  /** `touched`: what was changed on both sides, such as `pools/web`. */
  | { readonly ok: false; readonly touched: readonly string[] }

/** All three are valid, complete documents. The result has no managed objects, and is not validated. */
export function carriedOver(
  base: ConfigurationDocument,
  changed: ConfigurationDocument,
  current: ConfigurationDocument,
): Carried {
  const { document, conflicts } = mergeDocuments(base, changed, current)
  return conflicts.length > 0 ? { ok: false, touched: conflicts } : { ok: true, document }
}

interface Merged {
  readonly document: ConfigurationDocument
  readonly conflicts: readonly string[]
}

/**
 * As `carriedOver`, but there is always a document: a value that both sides changed is that of `changed`.
 * An operational state conflicts only with the removal of its object, and only if it is set afterwards.
 */
export function mergeDocuments(
  base: ConfigurationDocument,
  changed: ConfigurationDocument,
  current: ConfigurationDocument,
): Merged {
  const declared = mergeObjects(declaredDocument(base), declaredDocument(changed), declaredDocument(current))
  const { states, added } = mergedStates(base, changed, current)
  const document = withStates(declared.document, states)
  const lost = added.filter((state) => slotIn(document, state) === undefined).map(({ mark }) => mark.name)
  return { document, conflicts: [...declared.conflicts, ...lost] }
}

function mergeObjects(
  base: ConfigurationDocument,
  changed: ConfigurationDocument,
  current: ConfigurationDocument,
): Merged {
  const [was, mine, theirs] = [withoutManaged(base), withoutManaged(changed), withoutManaged(current)]
  if (sameValue(was, theirs)) return { document: mine, conflicts: [] }
  // An omitted list counts as empty, so that removing its last entry keeps the other side's entries.
  const lists = [was, mine, theirs].flatMap(Object.entries).filter(([, value]) => Array.isArray(value))
  const empty = Object.fromEntries(lists.map(([key]) => [key, []]))
  const sides = [
    { ...empty, ...was },
    { ...empty, ...mine },
    { ...empty, ...theirs },
  ] as const
  const first = rebase(...sides)
  const overlaps = first.overlaps.map(({ path }) => path)
  const merged = overlaps.length === 0 ? first : rebase(...sides, new Map(overlaps.map((path) => [path, 'mine'])))
  const hasList = (key: string): boolean => (key in was ? key in mine && key in theirs : key in mine || key in theirs)
  const fields = Object.entries(merged.document).filter(([key, value]) => !sameValue(value, []) || hasList(key))
  const conflicts = conflictsOf(changedObjects(was, mine), changedObjects(was, theirs))
  return {
    document: Object.fromEntries(fields) as ConfigurationDocument,
    conflicts: conflicts.length > 0 ? conflicts : overlaps,
  }
}

/** The users' objects that differ between two documents. */
export const userChanges = (before: ConfigurationDocument, after: ConfigurationDocument): ObjectChange[] =>
  before === after ? [] : changedObjects(withoutManaged(before), withoutManaged(after))

/** As `userChanges`, without what operational states account for. */
export const declaredChanges = (before: ConfigurationDocument, after: ConfigurationDocument): ObjectChange[] =>
  userChanges(declaredDocument(before), declaredDocument(after))

/** Whether two documents differ in a controller's objects at most. */
export const hasSameUserObjects = (a: ConfigurationDocument, b: ConfigurationDocument): boolean =>
  a === b || sameValue(withoutManaged(a), withoutManaged(b))

/** For a member, its pool. */
const unitOf = (path: string): string => /^pools\/[^/]+/.exec(path)?.[0] ?? path

/** Divides the change of a site into that of its own pools, and that of the rest. */
function withOwnPools(change: ObjectChange): ObjectChange[] {
  if (!change.path.startsWith('sites/')) return [change]
  const [old, next] = [change.before, change.after] as (SiteEntry | undefined)[]
  const poolsOf = (site: SiteEntry | undefined) => ({
    pools: site === undefined ? [] : ownPoolsOf(site, () => undefined).map(({ pool }) => pool),
  })
  const [before, after] = [old && withoutServers(old), next && withoutServers(next)]
  return [
    ...(sameValue(before, after) ? [] : [{ ...change, before, after }]),
    ...changedObjects(poolsOf(old), poolsOf(next)),
  ]
}

/** The objects that both sides changed differently, members with the settings of their pool, and routes that could take each other's requests. */
export function conflictsOf(own: readonly ObjectChange[], others: readonly ObjectChange[]): string[] {
  const [mine, theirs] = [own.flatMap(withOwnPools), others.flatMap(withOwnPools)]
  const results = new Map(theirs.map(({ path, after }) => [path, after]))
  const units = new Set(theirs.map(({ path }) => unitOf(path)))
  const routes = theirs.map(routeOf).filter((route) => route !== undefined)
  const hostsByListener = new Map(
    [...Map.groupBy(routes, ({ listener }) => listener)].map(([listener, all]) => {
      const hosts = all.flatMap((route) => route.hosts)
      return [listener, { named: new Set(hosts), covering: new Set(hosts.flatMap(patternsCovering)) }]
    }),
  )
  const conflicting = mine.filter((change) => {
    if (results.has(change.path)) return !sameValue(results.get(change.path), change.after)
    // Different members do not conflict. If two changes together leave a pool none, that is a hard effect of the second.
    if (units.has(change.path) || results.has(unitOf(change.path))) return true
    const route = routeOf(change)
    const other = route && hostsByListener.get(route.listener)
    if (route === undefined || other === undefined) return false
    return route.hosts.some(
      (host) => other.covering.has(host) || patternsCovering(host).some((one) => other.named.has(one)),
    )
  })
  return [...new Set(conflicting.map(({ path }) => unitOf(path)))]
}

/** The hosts of a changed route, before and after. `*` stands for every host. */
function routeOf({ path, before, after }: ObjectChange): { listener: string; hosts: string[] } | undefined {
  const listener = /^listeners\/([^/]+)\/routes\//.exec(path)?.[1]
  if (listener === undefined) return undefined
  const versions = [before, after].filter((one) => one !== undefined) as { readonly hosts: string[] }[]
  return {
    listener,
    hosts: versions.flatMap(({ hosts }) => (hosts.length === 0 ? ['*'] : hosts.map((host) => host.toLowerCase()))),
  }
}

/** For `a.test`: itself, `*.test` and `*`. */
const patternsCovering = (host: string): string[] => [...routeHostsCovering(host), '*']
