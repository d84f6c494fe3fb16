/** Numbers the services of a configuration (`../../base/ipc/services.ts`). Pure. */
import { scopeOf } from '../../base/ipc/measurements.ts'
import type { ListenerServices, ServiceList } from '../../base/ipc/services.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import { sha256Hex } from '../../config/values/sha256.ts'
import { allPoolsOfListener } from '../../observe/usage/serving-pools.ts'

export interface Service {
  readonly vip: string
  /** Empty for a VIP without listeners. */
  readonly listener: string
  /** Empty for what the listener serves by itself, such as redirects and static files. */
  readonly pool: string
}

export interface Services {
  /** By number. */
  readonly all: readonly Service[]
  /** What the control process needs of them. */
  readonly list: ServiceList
}

export function servicesOf({ vips, listeners, maps }: ConfigurationDocument): Services {
  const byVip = Map.groupBy(listeners, ({ vip }) => vip)
  const all: Service[] = []
  const numbered: ListenerServices[] = []
  for (const vip of vips) {
    for (const listener of byVip.get(vip.name) ?? [undefined]) {
      const name = listener?.name ?? ''
      const pools = ['', ...(listener === undefined ? [] : allPoolsOfListener(listener, maps))]
      numbered.push({
        name,
        vip: vip.name,
        scope: scopeOf(vip),
        first: all.length,
        count: pools.length,
        ...portOf(listener),
      })
      for (const pool of pools) all.push({ vip: vip.name, listener: name, pool })
    }
  }
  const digest = sha256Hex(all.map(keyOf).join()).slice(0, 16)
  return { all, list: { digest, count: all.length, listeners: numbered } }
}

/** Of a range, the first port. */
function portOf(listener: Listener | undefined): Pick<ListenerServices, 'port'> {
  if (listener === undefined || listener.forward === 'direct') return {}
  const protocol = listener.protocol === 'udp' || listener.protocol === 'dns' ? 'udp' : 'tcp'
  return { port: { protocol, number: listener.port, isForwarded: listener.forward === 'nat' } }
}

/** Identifies a service across revisions. */
export const keyOf = ({ vip, listener, pool }: Service): string => `${vip} ${listener} ${pool}`
