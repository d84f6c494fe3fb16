/** A body's part of the memory that a worker holds for scripts. When that is full, its largest user loses first. */
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import type { ClientShares } from '../../../base/fair-queue/client-shares.ts'
import { scriptLimits } from '../limits.ts'

export class Reservation {
  readonly client: string
  readonly #all: ClientShares<Reservation>
  readonly #onEvicted: () => void
  #eviction: NodeJS.Immediate | undefined

  /** @param onEvicted has to free the memory; called in a turn of its own, and never after `release` */
  constructor(all: ClientShares<Reservation>, clientAddress: string, onEvicted: () => void) {
    this.client = clientNameOf(clientAddress)
    this.#all = all
    this.#onEvicted = onEvicted
  }

  get bytes(): number {
    return this.#all.amountOf(this)
  }

  /** @returns false: so many more bytes do not fit, and are not counted */
  grow(bytes: number): boolean {
    const all = this.#all
    if (this.#eviction !== undefined) return false
    while (all.total + bytes > scriptLimits.bufferedBytes) {
      const evicted = all.newestAbove(all.totalOf(this.client) + bytes)
      if (evicted === undefined) return false
      all.delete(evicted)
      evicted.#eviction = setImmediate(evicted.#onEvicted)
    }
    all.set(this, this.bytes + bytes)
    return true
  }

  release(): void {
    clearImmediate(this.#eviction)
    this.#eviction = undefined
    this.#all.delete(this)
  }
}
