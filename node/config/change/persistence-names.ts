/**
 * The names that cookies and session entries have for pools and members. A pool or member keeps its first name there,
 * so that a rename moves no client. A new one whose name is taken in that way gets a number added. Pure.
 */
import { entriesOf, formerEntries, formerPools, mergedPools } from './renames.ts'
import type { ExpandedDocument, Pool } from '../schema/document.ts'
import { hasAffinity } from '../schema/sticky.ts'

/**
 * By `pool` or `pool/member`. Holds only the names that differ from the configured ones. A member that has come from a
 * merged pool also has `pool/member/pool` and `pool/member/member`: the names in the cookies that it had there.
 */
export type PersistenceNames = ReadonlyMap<string, string>

export const noNames: PersistenceNames = new Map()

/** The names in the cookies that a member had in a pool that was merged into its present one. */
export interface MergedNames {
  readonly pool: string
  readonly member: string
}

/**
 * The names for `after`, given those for `before`.
 * @param followsMerges false: as in 0.8.0, the cookies of a merged pool end
 */
export function followRenames(
  before: ExpandedDocument,
  after: ExpandedDocument,
  names: PersistenceNames,
  followsMerges: boolean = true,
): PersistenceNames {
  const former = formerPools(before, after)
  const pools = after.pools.filter(hasAffinity)
  const result = new Map(
    distinctNames(pools, (name) => {
      const old = former.get(name)?.name
      return old && (names.get(old) ?? old)
    }),
  )
  const withMemberNames = new Set([...names.keys()].flatMap((key) => (key.includes('/') ? key.split('/', 1) : [])))
  const merged = followsMerges ? mergedPools(before, after, former) : undefined
  for (const pool of pools) {
    const old = former.get(pool.name)
    if (old === undefined || (old === pool && !withMemberNames.has(old.name))) continue
    const entries = formerEntries(old, pool)
    const inherited = (name: string): string | undefined => {
      const entry = entries.get(name)
      return entry && (names.get(`${old.name}/${entry}`) ?? entry)
    }
    for (const [name, value] of distinctNames(entriesOf(pool), inherited)) result.set(`${pool.name}/${name}`, value)
    const arrivals = mergedNamesByServer(merged?.get(pool.name) ?? [], names)
    for (const { name, server } of entriesOf(pool)) {
      const entry = entries.get(name)
      const earlier = arrivals.get(server) ?? (entry === undefined ? undefined : mergedNamesIn(names, old.name, entry))
      if (earlier === undefined) continue
      result.set(`${pool.name}/${name}/pool`, earlier.pool)
      result.set(`${pool.name}/${name}/member`, earlier.member)
    }
  }
  return result
}

function mergedNamesByServer(pools: readonly Pool[], names: PersistenceNames): Map<string, MergedNames> {
  const byServer = new Map<string, MergedNames>()
  for (const old of pools)
    for (const { name, server } of entriesOf(old))
      byServer.set(server, { pool: names.get(old.name) ?? old.name, member: memberNameIn(names, old.name, name) })
  return byServer
}

export function mergedNamesIn(names: PersistenceNames, pool: string, member: string): MergedNames | undefined {
  const [poolName, memberName] = [names.get(`${pool}/${member}/pool`), names.get(`${pool}/${member}/member`)]
  return poolName === undefined || memberName === undefined ? undefined : { pool: poolName, member: memberName }
}

/** Gives each item a name of its own, the inherited one if possible. @returns those that differ from the item's */
function distinctNames(
  items: readonly { readonly name: string }[],
  inheritedBy: (name: string) => string | undefined,
): [name: string, persistenceName: string][] {
  const assigned = new Map<string, string>()
  const taken = new Set<string>()
  const claim = (name: string, wanted: string | undefined): void => {
    if (wanted === undefined || assigned.has(name) || taken.has(wanted)) return
    assigned.set(name, wanted)
    taken.add(wanted)
  }
  for (const { name } of items) if (inheritedBy(name) === name) claim(name, name)
  for (const { name } of items) claim(name, inheritedBy(name))
  for (const { name } of items) claim(name, name)
  for (const { name } of items)
    for (let number = 2; !assigned.has(name); number++) claim(name, `${name.slice(0, 56)}-${number}`)
  return [...assigned].filter(([name, persistenceName]) => name !== persistenceName)
}

/** The persistence name of a member. A discovered one, `source@address`, follows its source. */
export function memberNameIn(names: PersistenceNames, pool: string, member: string): string {
  const at = member.indexOf('@')
  const entry = at < 0 ? member : member.slice(0, at)
  const name = names.get(`${pool}/${entry}`)
  return name === undefined ? member : name + member.slice(entry.length)
}
