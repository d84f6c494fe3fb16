/**
 * Numbers the scopes of the session table and their members by name. A scope keeps its numbers whichever pools use it, so
 * its entries apply without a gap after a rename, a split or a join. Unchanged pools keep their plan objects. Pure.
 */
import type { KeptPool } from '../../../state/sessions/keeper.ts'
import { persistenceNameOf, type EntryType } from '../../../state/sessions/keys.ts'
import { memberNumbers } from '../../../state/sessions/layout.ts'
import type { ScopePlan, TableNumbers } from '../route/persistence-plan.ts'
import type { PoolPlan, RouteTable } from '../route/table.ts'
import { maxPools } from '../shared/memory.ts'
import { Numbers } from './table-numbers.ts'

/** One pool's use of a scope. */
interface Use extends Pick<ScopePlan, 'name' | 'members'> {
  readonly pool: PoolPlan
  readonly isWritten: boolean
}

interface NumberedScope {
  readonly uses: readonly Use[]
  readonly kept: KeptPool
  /** With the members that have left, oldest first. */
  readonly servers: Map<string, number>
  readonly free: Numbers
}

/** So many members that have left a scope keep their numbers, and get their clients back if they return. */
const maxDeparted = 1024

const usesTable = ({ persistence }: PoolPlan): boolean =>
  persistence !== undefined && persistence.type !== 'cookie' && persistence.type !== 'prefix-cookie'

const ownScopeOf = (pool: PoolPlan): Pick<ScopePlan, 'name' | 'members'> => ({
  name: persistenceNameOf(pool),
  members: pool.members.map(persistenceNameOf),
})

const usesOf = (pool: PoolPlan): Use[] => [
  { ...ownScopeOf(pool), pool, isWritten: true },
  ...(pool.persistence!.byHost ?? []).flatMap(({ scopes }) =>
    scopes.map(({ name, members }, at) => ({ name, members, pool, isWritten: at === 0 })),
  ),
]

export class ScopeNumbers {
  readonly #scopes = new Map<string, NumberedScope>()
  readonly #slots = new Numbers(0, maxPools)
  readonly #uses = new WeakMap<PoolPlan, readonly Use[]>()
  #extended = new Map<PoolPlan, PoolPlan>()

  /** The scopes of the last extended table. */
  get kept(): KeptPool[] {
    return [...this.#scopes.values()].map(({ kept }) => kept)
  }

  extend(table: RouteTable): RouteTable {
    const pools = table.pools.filter(usesTable)
    const uses = pools.flatMap((pool) => this.#uses.getOrInsertComputed(pool, usesOf))
    this.#update(Map.groupBy(uses, ({ name }) => name))
    this.#extended = new Map(pools.map((pool) => [pool, this.#extended.get(pool) ?? this.#withNumbers(pool)]))
    return pools.length === 0 ? table : { ...table, pools: table.pools.map((pool) => this.#extended.get(pool) ?? pool) }
  }

  #withNumbers(pool: PoolPlan): PoolPlan {
    const numbersOf = ({ name, members }: Pick<ScopePlan, 'name' | 'members'>): TableNumbers => {
      const { kept, servers } = this.#scopes.get(name)!
      return { slot: kept.slot, servers: members.map((member) => servers.get(member) ?? -1) }
    }
    const byHost = pool.persistence!.byHost?.map(({ hosts, scopes }) => ({
      hosts,
      scopes: scopes.map((scope) => ({ ...scope, numbers: numbersOf(scope) })),
    }))
    return { ...pool, persistence: { ...pool.persistence!, numbers: numbersOf(ownScopeOf(pool)), byHost } }
  }

  #update(wanted: ReadonlyMap<string, readonly Use[]>): void {
    for (const [name, { kept }] of this.#scopes) {
      if (wanted.has(name)) continue
      this.#scopes.delete(name)
      this.#slots.release(kept.slot)
    }
    for (const [name, uses] of wanted) {
      const known = this.#scopes.get(name)
      if (known?.uses.length !== uses.length || uses.some((use, at) => use !== known.uses[at]))
        this.#scopes.set(name, this.#numbered(name, uses, known))
    }
  }

  #numbered(name: string, uses: readonly Use[], known: NumberedScope | undefined): NumberedScope {
    const { servers = new Map<string, number>(), free = new Numbers(0, memberNumbers) } = known ?? {}
    const names = new Set(uses.flatMap((use) => use.members))
    names.delete('')
    for (const [member, number] of servers) {
      if (servers.size <= names.size + maxDeparted) break
      if (!names.has(member) && servers.delete(member)) free.release(number)
    }
    const members = [...names].map((one) => ({ name: one, slot: servers.getOrInsertComputed(one, () => free.take()) }))
    const { pool } = uses.find(({ isWritten }) => isWritten) ?? uses[0]!
    const { type, ttlMs, maxEntries } = pool.persistence!
    const slot = known?.kept.slot ?? this.#slots.take()
    const kept = { name, configuredName: pool.name, slot, members, type: type as EntryType, ttlMs, maxEntries }
    return { uses, kept, servers, free }
  }
}
