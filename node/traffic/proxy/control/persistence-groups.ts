/**
 * Adds to pools' persistence plans what depends on other objects: the numbers of a group and its servers in the session
 * table, and whether several nodes serve the pool at once. Unchanged pools keep their plan objects.
 */
import { poolsOfRoutes } from '../../../config/rules/pool-maps.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { KeptPool } from '../../../state/sessions/keeper.ts'
import { serverNames, type EntryType } from '../../../state/sessions/keys.ts'
import { memberNumbers, poolNumbers } from '../../../state/sessions/layout.ts'
import type { PoolPlan, RouteTable } from '../route/table.ts'
import { maxPools } from '../shared/memory.ts'
import { vipListeners } from '../../../config/schema/vip-listeners.ts'
import { Numbers } from './table-numbers.ts'

interface Group {
  readonly pools: readonly PoolPlan[]
  readonly servers: ReadonlyMap<string, number>
  readonly kept: KeptPool
}

export class PersistenceGroups {
  readonly #groups = new Map<string, Group>()
  readonly #groupNumbers = new Numbers(maxPools, poolNumbers)
  readonly #serverNumbers = new Numbers(0, memberNumbers)
  #extended = new Map<PoolPlan, PoolPlan>()

  /** The groups of the last extended table. */
  get kept(): KeptPool[] {
    return [...this.#groups.values()].map(({ kept }) => kept)
  }

  extend(document: EffectiveDocument, table: RouteTable): RouteTable {
    const grouped = table.pools.filter(({ persistence }) => persistence?.group !== undefined)
    this.#update(Map.groupBy(grouped, ({ persistence }) => persistence!.group!))
    const activeActive = activeActivePools(document)
    for (const { name, persistence } of grouped) if (activeActive.has(name)) activeActive.add(persistence!.group!)
    const before = this.#extended
    this.#extended = new Map()
    const pools = table.pools.map((pool) => {
      const { persistence } = pool
      if (persistence === undefined) return pool
      const isHashed = activeActive.has(persistence.group ?? pool.name) && hasKeyAtFirstRequest(persistence)
      if (!isHashed && persistence.group === undefined) return pool
      let plan = before.get(pool)
      if (plan === undefined || plan.persistence!.isHashed !== isHashed) plan = this.#planOf(pool, isHashed)
      this.#extended.set(pool, plan)
      return plan
    })
    return this.#extended.size === 0 ? table : { ...table, pools }
  }

  #planOf(pool: PoolPlan, isHashed: boolean): PoolPlan {
    const group = this.#groups.get(pool.persistence!.group ?? '')
    const groupNumbers = group && {
      slot: group.kept.slot,
      servers: serverNames(pool.members).map((name) => group.servers.get(name)!),
    }
    return { ...pool, persistence: { ...pool.persistence!, isHashed, groupNumbers } }
  }

  #update(wanted: ReadonlyMap<string, readonly PoolPlan[]>): void {
    for (const [name, { kept, servers }] of this.#groups) {
      if (wanted.has(name)) continue
      this.#groups.delete(name)
      this.#groupNumbers.release(kept.slot)
      for (const number of servers.values()) this.#serverNumbers.release(number)
    }
    for (const [name, pools] of wanted) {
      const known = this.#groups.get(name)
      if (known?.pools.length !== pools.length || pools.some((pool, index) => pool !== known.pools[index]))
        this.#groups.set(name, this.#groupOf(name, pools, known))
    }
  }

  #groupOf(name: string, pools: readonly PoolPlan[], known: Group | undefined): Group {
    const names = new Set(pools.flatMap(({ members }) => serverNames(members)))
    for (const [server, number] of known?.servers ?? []) if (!names.has(server)) this.#serverNumbers.release(number)
    const members = [...names].map((server) => ({
      name: server,
      slot: known?.servers.get(server) ?? this.#serverNumbers.take(),
    }))
    const { type, ttlMs, maxEntries } = pools[0]!.persistence!
    const slot = known?.kept.slot ?? this.#groupNumbers.take()
    return {
      pools,
      servers: new Map(members.map((member) => [member.name, member.slot])),
      kept: { name, slot, type: type as EntryType, ttlMs, maxEntries, members, pools },
    }
  }
}

/** Whether a client's first request carries the key, so that all nodes can hash it to the same member. */
function hasKeyAtFirstRequest({ type }: NonNullable<PoolPlan['persistence']>): boolean {
  return type === 'source' || type === 'header' || type === 'rdp-cookie'
}

function activeActivePools(document: EffectiveDocument): Set<string> {
  const vips = document.vips.filter(({ mode }) => mode === 'active-active').map(({ name }) => name)
  const listeners = vips.length === 0 ? [] : [...vipListeners(document).ofAny(vips)]
  return new Set(listeners.flatMap(({ pool, routes }) => [pool ?? '', ...poolsOfRoutes(routes, document)]))
}
