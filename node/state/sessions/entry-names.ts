/** Translates between the configured names of pools and members and those that session entries have. Pure. */
import {
  hostScopesOf,
  memberNameIn,
  scopeNamesIn,
  translatedMember,
  type PersistenceNames,
} from '../../config/change/persistence-names.ts'
import type { Scope } from '../../config/change/session-scopes.ts'

/** No entry has this name. */
const noName: string = '-'

export class EntryNames {
  readonly #stored: PersistenceNames
  /** The inverse. A member's key has the configured name of its pool. */
  readonly #configured = new Map<string, string>()
  /** The scopes that hosts have brought along, by name, each with the pool that writes it, or else one that reads it. */
  readonly #brought = new Map<string, { readonly pool: string; readonly scope: Scope }>()

  /** @param pools the configured pools that have persistence */
  constructor(names: PersistenceNames, pools: readonly string[] = []) {
    this.#stored = names
    for (const [key, stored] of names) {
      const start = key.indexOf('/') + 1
      this.#configured.set(key.slice(0, start) + stored, key.slice(start))
    }
    const own = new Set(pools.map((pool) => names.get(pool) ?? pool))
    for (const [pool, groups] of hostScopesOf(names))
      for (const [at, scope] of groups.flatMap(({ scopes }) => [...scopes.entries()]))
        if (!own.has(scope.name) && (at === 0 || !this.#brought.has(scope.name)))
          this.#brought.set(scope.name, { pool, scope })
  }

  /** The names that the entries of a pool have, its own first. The earlier name of a renamed pool matches no entry. */
  storedPools(pool: string): string[] {
    const isEarlier = this.#configured.has(pool) || this.#brought.has(pool)
    const brought = scopeNamesIn(hostScopesOf(this.#stored).get(pool))
    const own = this.#stored.get(pool) ?? (isEarlier ? noName : pool)
    return [own, ...new Set(brought.filter((name) => this.#brought.get(name)?.pool === pool))]
  }

  /** @param storedPool one of `storedPools` */
  storedMember(storedPool: string, member: string): string {
    const members = this.#brought.get(storedPool)?.scope.members
    if (members !== undefined)
      return translatedMember(member, (entry) => members.find(([name]) => name === entry)?.[1]) ?? noName
    const stored = memberNameIn(this.#stored, this.configuredPool(storedPool), member)
    return this.configuredMember(storedPool, stored) === member ? stored : noName
  }

  configuredPool(stored: string): string {
    return this.#brought.get(stored)?.pool ?? this.#configured.get(stored) ?? stored
  }

  configuredMember(storedPool: string, stored: string): string {
    const members = this.#brought.get(storedPool)?.scope.members
    if (members === undefined) return memberNameIn(this.#configured, this.configuredPool(storedPool), stored)
    return translatedMember(stored, (entry) => members.find(([, name]) => name === entry)?.[0]) ?? stored
  }
}
