/** Finds the listeners on which this node has accepted new clients. They outweigh a failed probe of the port. Pure. */
import type { ServiceList } from '../../base/ipc/services.ts'

interface OwnCounters {
  readonly listeners: readonly { readonly name: string; readonly connectionsTotal: number }[]
  readonly vips: readonly { readonly name: string; readonly state: string }[]
}

export class AcceptingListeners {
  #totals: ReadonlyMap<string, number> = new Map()

  /** @returns their positions in `list.listeners`, if they have accepted a connection since the last call */
  update(list: ServiceList, { listeners, vips }: OwnCounters): number[] {
    const before = this.#totals
    const totals = (this.#totals = new Map(listeners.map(({ name, connectionsTotal }) => [name, connectionsTotal])))
    const held = new Set(vips.filter(({ state }) => state === 'held').map(({ name }) => name))
    return list.listeners.flatMap(({ name, vip }, at) =>
      held.has(vip) && (totals.get(name) ?? 0) > (before.get(name) ?? 0) ? at : [],
    )
  }
}
