/** Finds the listeners that receive data from clients, also on established connections. Pure. */
import type { ServiceList } from '../../base/ipc/services.ts'
import { foldedListeners } from './services.ts'

interface Counters {
  readonly name: string
  readonly connectionsTotal: number
  readonly bytesInTotal: number
}

export class ActiveListeners {
  #totals: ReadonlyMap<string, number> = new Map()

  /** @returns their positions in `list.listeners`, if they have had traffic since the last call */
  update(list: ServiceList, counters: readonly Counters[]): number[] {
    const before = this.#totals
    this.#totals = new Map(counters.map((row) => [row.name, row.connectionsTotal + row.bytesInTotal]))
    const active = new Set([...this.#totals].flatMap(([name, total]) => (total > (before.get(name) ?? 0) ? name : [])))
    return list.listeners.flatMap(({ name }, at) =>
      active.has(name) || (name === foldedListeners && active.size > 0) ? at : [],
    )
  }
}
