/** Keeps replaced members in service until their successors have passed or failed their first health checks. Pure. */
import { configuredNameOf } from '../../config/values/host-name.ts'
import { documentLimits, type EffectiveDocument, type ExpandedMember, type Pool } from '../../config/schema/document.ts'
import type { MemberHealth } from '../../observe/counters.ts'
import { maxMembersOf, type Expansion } from './expand.ts'
import { statesOf } from './members.ts'

/** Undefined: the member is not being checked yet. */
export type HealthOf = (pool: string, member: string) => MemberHealth | undefined

/**
 * The expanded document plus the healthy members of `active` that a name or source still needs: it is being looked up,
 * or none of its members is up and some are being checked. Without any, it is `next.document` itself.
 * A member that `configured`, the document behind `next`, drains or disables is not kept.
 */
export function withOverlap(
  configured: EffectiveDocument,
  next: Expansion,
  active: readonly Pool[],
  healthOf: HealthOf,
): EffectiveDocument {
  const { document, sources } = next
  if (sources.size === 0) return document
  const before = new Map(active.map(({ name, members }) => [name, members]))
  let room = documentLimits.members - document.pools.reduce((sum, { members }) => sum + members.length, 0)
  const pools = document.pools.map((pool, index) => {
    const views = sources.get(pool.name)
    // With the same members as before, none has been replaced.
    if (views === undefined || before.get(pool.name) === pool.members) return pool
    const unchecked = pool.healthCheck.type === 'none' ? 'up' : 'checking'
    const isBeingChecked = (prefix: string): boolean => {
      let isChecking = false
      for (const { name, state } of pool.members) {
        if (state !== 'enabled' || !name.startsWith(prefix)) continue
        const health = healthOf(pool.name, name) ?? unchecked
        if (health === 'up') return false
        isChecking ||= health === 'checking'
      }
      return isChecking
    }
    const waiting = new Set(
      views
        .filter(({ member, state }) => state === 'pending' || isBeingChecked(`${member}@`))
        .map(({ member }) => member),
    )
    if (waiting.size === 0) return pool
    const { members, discover = [] } = configured.pools[index]!
    const states = new Map(
      [...members, ...discover]
        .filter(({ name }) => waiting.has(name))
        .map((origin) => [origin.name, statesOf(origin)]),
    )
    const present = new Set(pool.members.map(({ name }) => name))
    // A source that has joined a mesh does not keep the plain members that it had before.
    const inMesh = new Set(discover.filter(({ connect }) => connect === true).map(({ name }) => name))
    const kept = (before.get(pool.name) ?? [])
      .filter(({ name, identity }: ExpandedMember) => identity !== undefined || !inMesh.has(configuredNameOf(name)))
      .filter(({ name }) => states.get(configuredNameOf(name))?.(name) === 'enabled' && !present.has(name))
      .filter(({ name }) => healthOf(pool.name, name) === 'up')
      .slice(0, Math.min(room, maxMembersOf(pool) - pool.members.length))
    room -= kept.length
    return kept.length === 0 ? pool : { ...pool, members: [...pool.members, ...kept] }
  })
  return pools.every((pool, index) => pool === document.pools[index]) ? document : { ...document, pools }
}
