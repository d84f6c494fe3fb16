/** Translates between the configured names of pools and members and those that session entries have. Pure. */
import { memberNameIn, type PersistenceNames } from '../../config/change/persistence-names.ts'

/** No entry has this name. */
const noName: string = '-'

export class EntryNames {
  readonly #stored: PersistenceNames
  /** The inverse. A member's key has the configured name of its pool. */
  readonly #configured = new Map<string, string>()

  constructor(names: PersistenceNames) {
    this.#stored = names
    for (const [key, stored] of names) {
      const start = key.indexOf('/') + 1
      this.#configured.set(key.slice(0, start) + stored, key.slice(start))
    }
  }

  /** The earlier name of a renamed pool matches no entry. */
  storedPool(pool: string): string {
    return this.#stored.get(pool) ?? (this.#configured.has(pool) ? noName : pool)
  }

  storedMember(pool: string, member: string): string {
    const stored = memberNameIn(this.#stored, pool, member)
    return this.configuredMember(pool, stored) === member ? stored : noName
  }

  configuredPool(stored: string): string {
    return this.#configured.get(stored) ?? stored
  }

  /** @param pool its configured name */
  configuredMember(pool: string, stored: string): string {
    return memberNameIn(this.#configured, pool, stored)
  }
}
