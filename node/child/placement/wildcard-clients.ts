/**
 * Reports the clients of wildcard listeners, and of those with several addresses, by VIP. So those of one address are no
 * evidence for another.
 */
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { NodeReport } from '../../observe/report.ts'
import type { Service, ServiceContext } from '../../services/context.ts'
import type { ServiceChannel } from '../../traffic/proxy/control/channels.ts'
import {
  DestinationField,
  destinationsChannel,
  type DestinationsChannel,
} from '../../traffic/proxy/runtime/destinations.ts'
import { clientsKey, isCountedByPlace, servicesOf } from './services.ts'
import { addressesOf, placeNamesOf } from '../../config/values/listener-address.ts'

/** A row ends this long after its last client. */
const idleSeconds = 60
/** More might not fit into a gossip message. The report then has none, and its readers use the listeners' totals. */
const maxRows = 1000

type Row = { -readonly [Key in keyof Reported]: Reported[Key] }
type Reported = NonNullable<NodeReport['wildcardClients']>[number]
/** One worker's counters, and their values at the last reading. */
type Source = DestinationsChannel['toService'] & { readonly worker: number; requests: number; connections: number }

export class WildcardClients implements Service {
  readonly #channel: ServiceChannel<DestinationsChannel>
  readonly #rows = new Map<string, { readonly row: Row; idleSeconds: number }>()
  #sources: Source[] = []
  #number = 0
  /** What the workers count, serialized; empty if nothing. */
  #published = ''

  constructor({ channels }: Pick<ServiceContext, 'channels'>) {
    this.#channel = channels.get<DestinationsChannel>(destinationsChannel)
    this.#channel.onMessage = (worker, counters) => {
      if (counters.number === this.#number) this.#sources.push({ ...counters, worker, requests: 0, connections: 0 })
    }
    this.#channel.onWorkerEnded = (ended) => {
      this.#sources = this.#sources.filter(({ worker }) => worker !== ended)
    }
  }

  configure(document: EffectiveDocument): void {
    const { listeners, zones = [] } = servicesOf(document).list
    const zoneOf = new Map(zones.flatMap((names) => names.map((name) => [name, names[0]!] as const)))
    const vips = document.vips.flatMap(({ name, address }) =>
      zoneOf.has(name) ? [[address, zoneOf.get(name)!] as const] : [],
    )
    const names = new Set(listeners.flatMap(({ name, zone }) => (zone === undefined ? [] : name)))
    const places = document.listeners.filter(isCountedByPlace).flatMap((listener) => {
      const placeNames = placeNamesOf(listener)
      names.add(listener.name)
      return addressesOf(listener, document).map((address, at) => [address, placeNames[at]!] as const)
    })
    const published = [...vips, ...places, ...names].join()
    if (published === this.#published) return
    this.#read()
    this.#published = published
    this.#sources = []
    this.#number++
    this.#channel.publish(
      published === '' ? undefined : { number: this.#number, vips: new Map(vips), places: new Map(places) },
    )
  }

  everySecond(): void {
    for (const [key, one] of this.#rows) if (++one.idleSeconds > idleSeconds) this.#rows.delete(key)
  }

  report(): Pick<NodeReport, 'wildcardClients'> {
    this.#read()
    if (this.#published === '' || this.#rows.size > maxRows) return {}
    return { wildcardClients: Array.from(this.#rows.values(), ({ row }) => ({ ...row })) }
  }

  #read(): void {
    for (const { row } of this.#rows.values()) row.connections = 0
    for (const source of this.#sources) {
      const { listener, vip, cells } = source
      const requests = cells[DestinationField.requests]! - source.requests
      const connections = cells[DestinationField.connections]! - source.connections
      const open = cells[DestinationField.open]!
      if (requests + connections + open === 0) continue
      const key = clientsKey(listener, vip)
      const row = this.#rows.get(key)?.row ?? { listener, vip, requestsTotal: 0, connectionsTotal: 0, connections: 0 }
      this.#rows.set(key, { row, idleSeconds: 0 })
      source.requests += requests
      source.connections += connections
      row.requestsTotal += requests
      row.connectionsTotal += connections
      row.connections += open
    }
  }
}
