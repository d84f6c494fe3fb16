/**
 * The names that cookies and session entries have for pools and members. A pool or member keeps its first name there,
 * so that a rename moves no client. A new one whose name is taken in that way gets a number added. Pure.
 */
import type { ExpandedDocument, Pool } from '../schema/document.ts'
import { hasAffinity } from '../schema/sticky.ts'
import { distinctNames } from './distinct-names.ts'
import { successorsByHost } from './host-targets.ts'
import { entriesOf, formerEntries, formerPools } from './renames.ts'
import { isScopeName, parseHostScopes, ScopeSuccession, type HostScopes, type ScopedPools } from './session-scopes.ts'

/**
 * By `pool` or `pool/member`. Holds only the names that differ from the configured ones. `pool/@hosts` has the pool's
 * `HostScopes` as JSON.
 */
export type PersistenceNames = ReadonlyMap<string, string>

export const noNames: PersistenceNames = new Map()

const hostsSuffix = '/@hosts'

export const isValidName = (key: string, value: string): boolean => key.endsWith(hostsSuffix) || isScopeName(value)

/**
 * The names for `after`, given those for `before`.
 * @param followsHosts false: as in 0.8.0, a host that goes to another pool loses its sessions
 */
export function followRenames(
  before: ExpandedDocument,
  after: ExpandedDocument,
  names: PersistenceNames,
  followsHosts: boolean = true,
): PersistenceNames {
  const pools = after.pools.filter(hasAffinity)
  if (pools.length === 0) return noNames
  const successors = followsHosts ? successorsByHost(before, after) : new Map<string, Set<string>>()
  const former = formerPools(before, after, successors)
  const known = hostScopesOf(names)
  const oldNameOf = (pool: string): string => names.get(pool) ?? pool
  const left = before.pools.filter((pool) => successors.has(pool.name) && hasAffinity(pool))
  const reserved = new Set([...[...known.values()].flatMap(scopeNamesIn), ...left.map(({ name }) => oldNameOf(name))])
  const inheritedByPool = (name: string): string | undefined => {
    const old = former.get(name)?.name
    return old && oldNameOf(old)
  }
  const result = new Map(distinctNames(pools, inheritedByPool, reserved))
  const withMemberNames = new Set([...names.keys()].flatMap((key) => (key.includes('/') ? key.split('/', 1) : [])))
  for (const pool of pools) {
    const old = former.get(pool.name)
    if (old === undefined || (old === pool && !withMemberNames.has(old.name))) continue
    const entries = formerEntries(old, pool)
    const inherited = (name: string): string | undefined => {
      const entry = entries.get(name)
      return entry && (names.get(`${old.name}/${entry}`) ?? entry)
    }
    for (const [name, value] of distinctNames(entriesOf(pool), inherited)) result.set(`${pool.name}/${name}`, value)
  }
  if (!followsHosts || (known.size === 0 && before.listeners === after.listeners)) return result
  const used = reserved.union(new Set(before.pools.filter(hasAffinity).map(({ name }) => oldNameOf(name))))
  const nameOf = ({ name }: Pool): string => result.get(name) ?? name
  const succession = new ScopeSuccession(scoped(before, names), scoped(after, result), known, former, nameOf, used)
  for (const [pool, groups] of succession.hostScopes()) result.set(pool + hostsSuffix, JSON.stringify(groups))
  return result
}

const scoped = (document: ExpandedDocument, names: PersistenceNames): ScopedPools => ({
  document,
  ownScope: (pool) => ({
    name: names.get(pool.name) ?? pool.name,
    members: entriesOf(pool).map(({ name }) => [name, memberNameIn(names, pool.name, name)]),
  }),
})

const parsed = new WeakMap<PersistenceNames, ReadonlyMap<string, readonly HostScopes[]>>()

/** By pool. */
export function hostScopesOf(names: PersistenceNames): ReadonlyMap<string, readonly HostScopes[]> {
  return parsed.getOrInsertComputed(names, () => {
    const stored = [...names].filter(([key]) => key.endsWith(hostsSuffix))
    return new Map(stored.map(([key, text]) => [key.slice(0, -hostsSuffix.length), parseHostScopes(text)]))
  })
}

export const scopeNamesIn = (groups: readonly HostScopes[] = []): string[] =>
  groups.flatMap(({ scopes }) => scopes.map(({ name }) => name))

/** The persistence name of a member. */
export const memberNameIn = (names: PersistenceNames, pool: string, member: string): string =>
  translatedMember(member, (entry) => names.get(`${pool}/${entry}`)) ?? member

/** Translates the name of a member. A discovered one, `source@address`, follows its source. */
export function translatedMember(member: string, nameOf: (entry: string) => string | undefined): string | undefined {
  const at = member.indexOf('@')
  const entry = at < 0 ? member : member.slice(0, at)
  const name = nameOf(entry)
  return name && name + member.slice(entry.length)
}
