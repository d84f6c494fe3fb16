/** Notices pools whose checks fail now and then. Nodes disagree on those by chance, and not because of their networks. Pure. */
import type { Verdict } from './reach.ts'

interface NodeChecks {
  readonly id: string
  readonly members: readonly Verdict[]
  readonly earlySigns?: { readonly failingPools: readonly string[] }
}

/** A pool is unsteady for this long after a node's checks of it failed, and passed again before it was down. */
const unsteadyMs = { once: 30_000, again: 120_000 }

export class UnsteadyPools {
  /** By node: the pools whose latest checks failed. */
  #failing: ReadonlyMap<string, readonly string[]> = new Map()
  readonly #untilMs = new Map<string, number>()

  has(pool: string): boolean {
    return this.#untilMs.has(pool)
  }

  /** Call it with each round of status reports. */
  update(nodes: readonly NodeChecks[], nowMs: number): void {
    for (const [pool, untilMs] of this.#untilMs) if (untilMs <= nowMs) this.#untilMs.delete(pool)
    const failing = new Map(nodes.map(({ id, earlySigns }) => [id, earlySigns?.failingPools ?? []]))
    for (const { id, members } of nodes) {
      const ended = new Set(this.#failing.get(id)?.filter((pool) => !failing.get(id)!.includes(pool)))
      for (const { pool, health } of ended.size === 0 ? [] : members)
        if (health === 'up' && ended.delete(pool))
          this.#untilMs.set(pool, nowMs + (this.has(pool) ? unsteadyMs.again : unsteadyMs.once))
    }
    this.#failing = failing
  }
}
