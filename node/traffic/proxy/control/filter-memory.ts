/** Filter memory that survives a configuration change: rate limit buckets and unchanged address sets. */
import { discardPages } from '../../../../libc/free-memory.ts'
import { buildAddressSet, type AddressSetData } from '../shared/address-set.ts'
import type { FilterMemory } from '../route/filter-plan.ts'
import { allocateRatePool, type RateMemory } from '../shared/pooled-rate-table.ts'
import { allocateRateTable } from '../shared/rate-table.ts'

/** Rate limits and thresholds with a table of their own. Further ones share the pool. */
const maxOwnTables = 64

export class KeptFilterMemory implements FilterMemory {
  #tables = new Map<string, RateMemory>()
  #nextTables = new Map<string, RateMemory>()
  #sets = new Map<string, { readonly prefixes: readonly string[]; readonly set: AddressSetData }>()
  #nextSets = new Map<string, { readonly prefixes: readonly string[]; readonly set: AddressSetData }>()
  #ownTables = 0
  #pool: SharedArrayBuffer | undefined
  #lastId = 0

  rateTable(name: string): RateMemory {
    const table = this.#nextTables.get(name) ?? this.#tables.get(name) ?? this.#allocate()
    this.#nextTables.set(name, table)
    return table
  }

  #allocate(): RateMemory {
    if (this.#ownTables >= maxOwnTables) return { pool: (this.#pool ??= allocateRatePool()), id: ++this.#lastId }
    this.#ownTables++
    const table = allocateRateTable()
    // malloc zeroes a reused block by writing to it. That would make all of the table resident, until every thread has
    // collected it long after its removal.
    discardPages(Buffer.from(table))
    return table
  }

  addressSet(name: string, prefixes: readonly string[]): AddressSetData {
    const known = this.#nextSets.get(name) ?? this.#sets.get(name)
    const kept =
      known !== undefined && same(known.prefixes, prefixes) ? known : { prefixes, set: buildAddressSet(prefixes) }
    this.#nextSets.set(name, kept)
    return kept.set
  }

  /** Call after compiling a whole document. Frees the memory that it no longer uses. */
  settle(): void {
    this.#tables = this.#nextTables
    this.#nextTables = new Map()
    this.#ownTables = [...this.#tables.values()].filter((table) => !('pool' in table)).length
    if (this.#ownTables === this.#tables.size) this.#pool = undefined
    this.#sets = this.#nextSets
    this.#nextSets = new Map()
  }
}

function same(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((prefix, i) => prefix === b[i]))
}
