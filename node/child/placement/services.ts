/** Numbers the services of a configuration (`../../base/ipc/services.ts`). Pure, but memoized. */
import { scopeOf } from '../../base/ipc/measurements.ts'
import { foldedPools, type ListenerServices, type ServiceList } from '../../base/ipc/services.ts'
import type { EffectiveDocument, Listener, Vip } from '../../config/schema/document.ts'
import { sha256Hex } from '../../config/values/sha256.ts'
import { allPoolsOfListener } from '../../observe/usage/serving-pools.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { serviceKey } from '../../observe/rates/services.ts'
import { wildcardZones } from '../../observe/usage/wildcard-zones.ts'
import { hasSeveralPlaces } from '../../config/values/listener-address.ts'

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

/** With more pairs of zone and wildcard listener, one entry of this name stands for all of a zone's. */
const maxWildcardEntries = 4096
export const foldedListeners = '*'

const known = new WeakMap<EffectiveDocument, Services>()

export function servicesOf(document: EffectiveDocument): Services {
  return known.getOrInsertComputed(document, () => numberServices(document))
}

function numberServices(document: EffectiveDocument): Services {
  const index = vipListeners(document)
  const poolsOf = (listener: Listener): readonly string[] => allPoolsOfListener(listener, document.maps)
  const all: Service[] = []
  const numbered: ListenerServices[] = []
  const add = (vip: Vip, listener?: Listener, pools: readonly string[] = [], zone?: { zone: number }): void => {
    const name = listener?.name ?? (zone === undefined ? '' : foldedListeners)
    const port = listener && portOf(listener, index.portOn(vip.name, listener)!)
    numbered.push({
      name,
      vip: vip.name,
      scope: scopeOf(vip),
      first: all.length,
      count: pools.length + 1,
      ...port,
      ...zone,
      ...(listener !== undefined && zone === undefined && isCountedByPlace(listener) && { isCountedByVip: true }),
    })
    for (const pool of ['', ...pools]) all.push({ vip: vip.name, listener: name, pool })
  }
  const { zones, isFolded } = wildcardZones(document)
  const alone = new Set(zones.filter(({ length }) => length === 1).flat())
  for (const vip of document.vips) {
    for (const listener of index.boundTo(vip.name)) add(vip, listener, poolsOf(listener))
    if (index.wildcardsOf(vip.name).length > 0 ? !alone.has(vip) : index.boundTo(vip.name).length === 0) add(vip)
  }
  const folded = Object.values(foldedPools)
  const entries = zones.reduce((sum, [vip]) => sum + index.wildcardsOf(vip!.name).length, 0)
  for (const [zone, [vip]] of zones.entries()) {
    if (entries > maxWildcardEntries) {
      add(vip!, undefined, folded, { zone })
      continue
    }
    for (const listener of index.wildcardsOf(vip!.name)) {
      const pools = poolsOf(listener)
      add(vip!, listener, isFolded && pools.length > folded.length ? folded : pools, { zone })
    }
  }
  const digest = sha256Hex(all.map(keyOf).join()).slice(0, 16)
  const names = zones.length > 0 && { zones: zones.map((vips) => vips.map(({ name }) => name)) }
  return { all, list: { digest, count: all.length, listeners: numbered, ...names } }
}

/** Only the proxy's workers count clients by address. */
export const isCountedByPlace = (listener: Listener): boolean =>
  hasSeveralPlaces(listener) && listener.protocol !== 'dns'

/** Names the traffic of a listener on one VIP or zone. */
export const clientsKey = (listener: string, vip: string): string => serviceKey('listener', `${listener}@${vip}`)

/** Names the traffic that shows how these services are used. */
export const trafficKeyOf = ({ name, vip, zone, isCountedByVip }: ListenerServices): string =>
  zone === undefined && !isCountedByVip ? serviceKey('listener', name) : clientsKey(name, vip)

/** `number`: of a range, the first port. */
function portOf(listener: Listener, number: number): Pick<ListenerServices, 'port'> {
  if (listener.forward === 'direct') return {}
  const protocol = listener.protocol === 'udp' || listener.protocol === 'dns' ? 'udp' : 'tcp'
  return { port: { protocol, number, isForwarded: listener.forward === 'nat' } }
}

/** Identifies a service across revisions. */
export const keyOf = ({ vip, listener, pool }: Service): string => `${vip} ${listener} ${pool}`
