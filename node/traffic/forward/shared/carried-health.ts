/**
 * Member health for kernel forwarding, carried across a rename. The checks start over under a new name, and a member
 * that is `checking` loses its clients to those that are up. So a server keeps its health until they have a result.
 */
import { isDeepStrictEqual } from 'node:util'
import { checksRole } from '../../../config/rules/protocol-check.ts'
import type { EffectiveDocument, Member, Pool } from '../../../config/schema/document.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import type { HealthOf } from './listeners.ts'

const keyOf = (pool: string, member: string): string => `${pool}/${member}`
const serverOf = ({ address, port }: Member): string => `${address} ${port}`
const isEnabled = ({ state }: Member): boolean => state === 'enabled'

/** The pools that the kernel forwards to, by their listener's endpoint, which no rename changes. */
function forwardedPools({ listeners, pools, vips }: EffectiveDocument): Map<string, Pool> {
  const found = new Map<string, Pool>()
  for (const { forward, vip, protocol, port, pool: poolName } of listeners) {
    const pool = forward === 'nat' || forward === 'direct' ? pools.find(({ name }) => name === poolName) : undefined
    if (pool !== undefined) found.set(`${vips.find(({ name }) => name === vip)?.address} ${protocol} ${port}`, pool)
  }
  return found
}

export class CarriedHealth {
  readonly #checked: HealthOf
  #pools: readonly Pool[] = []
  #forwarded = new Map<string, Pool>()
  #carried = new Map<string, MemberHealth>()

  /** @param checked the result of the health checks */
  constructor(checked: HealthOf) {
    this.#checked = checked
  }

  readonly healthOf: HealthOf = (pool, member) => this.#carried.get(keyOf(pool, member)) ?? this.#checked(pool, member)

  /** Call before the health checks and the kernel get the document. */
  follow(document: EffectiveDocument): void {
    const pools = forwardedPools(document)
    const carried = this.#healthOfRemovedNames(document)
    for (const [endpoint, pool] of pools) {
      const old = this.#forwarded.get(endpoint)
      // A different check says nothing about the replication role.
      if (old === undefined || (checksRole(pool) && !isDeepStrictEqual(old.healthCheck, pool.healthCheck))) continue
      const formerMembers = Map.groupBy(old.members.filter(isEnabled), serverOf)
      const namesakes = this.#pools.find(({ name }) => name === pool.name)?.members ?? []
      const checkedServers = new Map(namesakes.map((member) => [member.name, serverOf(member)]))
      for (const member of pool.members.filter(isEnabled)) {
        const key = keyOf(pool.name, member.name)
        const former = formerMembers.get(serverOf(member))?.[0]
        const isKnown = checkedServers.get(member.name) === serverOf(member)
        const health = isKnown ? this.#carried.get(key) : former && this.healthOf(old.name, former.name)
        if (health !== undefined && health !== 'checking') carried.set(key, health)
      }
    }
    this.#pools = document.pools
    this.#forwarded = pools
    this.#carried = carried
  }

  /** `forward: direct` uses the old names until the checks are configured, which takes several turns for a large change. */
  #healthOfRemovedNames({ pools }: EffectiveDocument): Map<string, MemberHealth> {
    const removed = new Map<string, MemberHealth>()
    for (const old of new Set(this.#forwarded.values())) {
      const names = new Set(pools.find(({ name }) => name === old.name)?.members.map(({ name }) => name))
      for (const { name } of old.members)
        if (!names.has(name)) removed.set(keyOf(old.name, name), this.healthOf(old.name, name))
    }
    return removed
  }

  /** Call for each change that the health checks report. */
  onChange(pool: string, member: string, health: MemberHealth): void {
    if (health !== 'checking') this.#carried.delete(keyOf(pool, member))
  }
}
