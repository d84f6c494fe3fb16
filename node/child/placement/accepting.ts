/** Finds the listeners on which this node has accepted new clients. They outweigh a failed probe of the port. Pure. */
import type { ServiceList } from '../../base/ipc/services.ts'
import type { NodeReport } from '../../observe/report.ts'
import { serviceKey } from '../../observe/rates/services.ts'
import { clientsKey, trafficKeyOf } from './services.ts'

interface OwnCounters extends Pick<NodeReport, 'wildcardClients'> {
  readonly listeners: readonly { readonly name: string; readonly connectionsTotal: number }[]
  readonly vips: readonly { readonly name: string; readonly state: string }[]
}

export class AcceptingListeners {
  #totals: ReadonlyMap<string, number> = new Map()

  /** @returns their positions in `list.listeners`, if they have accepted a connection since the last call */
  update(list: ServiceList, { listeners, vips, wildcardClients = [] }: OwnCounters): number[] {
    const before = this.#totals
    const totals = (this.#totals = new Map([
      ...listeners.map((row) => [serviceKey('listener', row.name), row.connectionsTotal] as const),
      ...wildcardClients.map((row) => [clientsKey(row.listener, row.vip), row.connectionsTotal] as const),
    ]))
    const held = new Set(vips.filter(({ state }) => state === 'held').map(({ name }) => name))
    const heldZones = list.zones?.map((names) => names.some((name) => held.has(name)))
    return list.listeners.flatMap((listener, at) => {
      if (!(listener.zone === undefined ? held.has(listener.vip) : heldZones![listener.zone])) return []
      const key = trafficKeyOf(listener)
      return (totals.get(key) ?? 0) > (before.get(key) ?? 0) ? at : []
    })
  }
}
