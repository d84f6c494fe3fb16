/** Keeps replaced members in service until their successors have passed or failed their first health checks. Pure. */
import { configuredNameOf } from '../config/values/host-name.ts'
import { documentLimits, type ConfigurationDocument, type Pool } from '../config/schema/document.ts'
import type { MemberHealth } from '../observe/counters.ts'
import { maxPoolMembers, statesOf, type Expansion } from './expand.ts'

/** Undefined: the member is not being checked yet. */
export type HealthOf = (pool: string, member: string) => MemberHealth | undefined

/**
 * The expanded document plus the healthy members of `active` that a name cannot do without yet: it is still being
 * looked up, or none of its members is up and some are being checked. Without any, it is `next.document` itself.
 * A member that `configured`, the document behind `next`, drains or disables is not kept.
 */
export function withOverlap(
  configured: ConfigurationDocument,
  next: Expansion,
  active: readonly Pool[],
  healthOf: HealthOf,
): ConfigurationDocument {
  const { document, sources } = next
  if (sources.size === 0) return document
  const before = new Map(active.map(({ name, members }) => [name, members]))
  let room = documentLimits.members - document.pools.reduce((sum, { members }) => sum + members.length, 0)
  const pools = document.pools.map((pool, index) => {
    const views = sources.get(pool.name)
    if (views === undefined) return pool
    const bySource = Map.groupBy(pool.members, ({ name }) => configuredNameOf(name))
    const unchecked = pool.healthCheck.type === 'none' ? 'up' : 'checking'
    const waiting = new Set(
      views
        .filter(({ member, state }) => {
          const enabled = (bySource.get(member) ?? []).filter((one) => one.state === 'enabled')
          const health = enabled.map(({ name }) => healthOf(pool.name, name) ?? unchecked)
          return state === 'pending' || (health.includes('checking') && !health.includes('up'))
        })
        .map(({ member }) => member),
    )
    const states = new Map(
      configured.pools[index]!.members.filter(({ name }) => waiting.has(name)).map((member) => [
        member.name,
        statesOf(member),
      ]),
    )
    const present = new Set(pool.members.map(({ name }) => name))
    const kept = (before.get(pool.name) ?? [])
      .filter(({ name }) => states.get(configuredNameOf(name))?.(name) === 'enabled' && !present.has(name))
      .filter(({ name }) => healthOf(pool.name, name) === 'up')
      .slice(0, Math.min(room, maxPoolMembers - pool.members.length))
    room -= kept.length
    return kept.length === 0 ? pool : { ...pool, members: [...pool.members, ...kept] }
  })
  return pools.every((pool, index) => pool === document.pools[index]) ? document : { ...document, pools }
}
