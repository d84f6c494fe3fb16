/**
 * A configuration change's effect on current traffic: which connections end, and what is left without a server.
 * Computed from two documents and the live counters. Pure.
 */
import { apiMessages } from '../../../messages/en/api.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import { renamedListeners } from '../../config/change/renamed-listeners.ts'
import { durationMs } from '../../config/values/duration.ts'
import { sourceTitle } from '../../config/rules/discovery.ts'
import { configuredNameOf } from '../../config/values/host-name.ts'
import { defaultListenerDrain } from '../../config/schema/layer4.ts'
import type { EffectiveDocument, Listener, Pool } from '../../config/schema/document.ts'
import { byName } from './coverage.ts'
import { atOnce } from '../../base/slices/steps.ts'
import { canServe } from '../effects/pool-availability.ts'
import { poolUsers } from '../effects/traffic-shifts.ts'
import { same } from '../../config/values/same.ts'
import type { Hazard } from './model/hazard.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import { wildcardZones } from '../../observe/usage/wildcard-zones.ts'
import { addressesOf, coversAddress, hasSeveralPlaces, placeNamesOf } from '../../config/values/listener-address.ts'
import { isWildcard } from '../../config/values/address.ts'

/** A longer list would hide the important effects. The most severe come first. */
export const maxEffects = 100

export function effectsOf(
  before: EffectiveDocument,
  after: EffectiveDocument,
  live: Pick<ClusterOverview, 'listeners' | 'pools'> & Partial<Pick<ClusterOverview, 'nodes'>>,
): Hazard[] {
  const found = [
    ...vipEffects(before, after, live),
    ...listenerEffects(before, after, live),
    ...poolEffects(before, after, live),
  ]
  return found
    .toSorted((a, b) => Number(b.isHard) - Number(a.isHard) || (b.connections ?? 0) - (a.connections ?? 0))
    .slice(0, maxEffects)
}

type Live = Parameters<typeof effectsOf>[2]

/** Null: no time limit. */
function limitMs(duration: string | undefined): number | null {
  return duration === undefined || durationMs(duration) === 0 ? null : durationMs(duration)
}
const atMost = (duration: string | undefined): Message =>
  duration === undefined || limitMs(duration) === null ? apiMessages.noTimeLimit() : apiMessages.atMost({ duration })

const rowsOf = ({ nodes = [] }: Live) => nodes.flatMap(({ report }) => report?.wildcardClients ?? [])

/** Returns a function that gives a listener's clients on some of its places, which are named as in `placeNamesOf`. */
function clientsByPlace(live: Live) {
  const counters = byName(live.listeners)
  const rows = Map.groupBy(rowsOf(live), ({ listener }) => listener)
  return (listener: Listener, places: readonly string[]): { connections: number; hasRequests: boolean } => {
    const { connections = 0, requestsPerSecond = 0 } = counters.get(listener.name) ?? {}
    const own = hasSeveralPlaces(listener) && !places.some(isWildcard) ? rows.get(listener.name) : undefined
    // Without counts by place, any client may be on these.
    if (own === undefined) return { connections, hasRequests: requestsPerSecond > 0 }
    const found = own.filter(({ vip }) => places.includes(vip))
    return {
      connections: sum(found.map((row) => row.connections)),
      hasRequests: requestsPerSecond > 0 && found.length > 0,
    }
  }
}

/** The connections to an address end when it is no longer a VIP. */
function vipEffects(before: EffectiveDocument, after: EffectiveDocument, live: Live): Hazard[] {
  const kept = new Set(after.vips.map(({ address }) => address))
  if (before.vips.every(({ address }) => kept.has(address))) return []
  const { zones } = wildcardZones(before)
  const rows = Map.groupBy(rowsOf(live), ({ vip }) => vip)
  const index = vipListeners(before)
  const clientsAt = clientsByPlace(live)
  return before.vips.flatMap(({ name, address }): Hazard[] => {
    if (kept.has(address)) return []
    const bound = index.boundTo(name).map((listener) => clientsAt(listener, [name]))
    // A zone's connections may all be on this VIP.
    const counted = zones.find((zone) => zone.some((vip) => vip.name === name))?.[0]!.name ?? name
    const wildcards = rows
      .get(counted)
      ?.filter((row) => !index.boundTo(counted).some((one) => one.name === row.listener))
    const connections = sum([...bound, ...(wildcards ?? [])].map((one) => one.connections))
    const impact = connections === 0 ? apiMessages.noConnections() : apiMessages.connectionsLost({ count: connections })
    const message = apiMessages.vipReleased({ address, name, impact })
    return [{ kind: 'address-gone', object: name, isHard: connections > 0, connections, withinMs: 0, message }]
  })
}

const portKeyOf = ({ protocol, port, portEnd }: Listener): string => `${protocol} ${port} ${portEnd ?? port}`

/** Open connections drain. That harms nobody if their clients can connect again, as after a TCP listener's rename. */
function listenerEffects(before: EffectiveDocument, after: EffectiveDocument, live: Live): Hazard[] {
  const kept = byName(after.listeners)
  const renamed = renamedListeners(before, after)
  const takenNames = new Set(renamed.values())
  let byPort: Map<string, Listener[]> | undefined
  const counters = byName(live.listeners)
  const clientsAt = clientsByPlace(live)
  return before.listeners.flatMap((listener): Hazard[] => {
    const { name, protocol, drainTimeout = defaultListenerDrain } = listener
    const next = kept.get(renamed.get(name) ?? (takenNames.has(name) ? '' : name))
    const connections = counters.get(name)?.connections ?? 0
    const addresses = addressesOf(listener, before)
    const staying = next?.protocol === protocol ? addressesOf(next, after) : []
    const left = addresses.filter((address) => !staying.includes(address))
    const successorOf = (address: string): Listener | undefined =>
      (byPort ??= Map.groupBy(after.listeners, portKeyOf))
        .get(portKeyOf(listener))
        ?.find((other) => addressesOf(other, after).some((bound) => coversAddress(bound, address)))
    const isHttp = protocol === 'http' || protocol === 'https'
    const impactOn = (count: number): Message => {
      if (count === 0) return apiMessages.noConnections()
      if (isHttp) return apiMessages.connectionsFinish({ count })
      return apiMessages.connectionsDrain({ count, limit: atMost(drainTimeout) })
    }
    const withinMs = limitMs(drainTimeout)
    const leaves = (address: string): Hazard => {
      const clients = clientsAt(listener, [placeNamesOf(listener)[addresses.indexOf(address)]!])
      const message = reviewMessages.addressLeft({ name, address, impact: impactOn(clients.connections) })
      const isHard = (clients.connections > 0 || clients.hasRequests) && successorOf(address) === undefined
      const details = { connections: clients.connections, withinMs, identity: address }
      return { kind: 'listener-moved', object: name, isHard, message, ...details }
    }
    // The replay finds the new clients of an HTTP listener.
    const hasNewClients = !isHttp && (counters.get(name)?.requestsPerSecond ?? 0) > 0
    if (next === undefined || left.length === addresses.length) {
      const impact = impactOn(connections)
      const successors = addresses.map(successorOf)
      const successor = successors.includes(undefined) ? undefined : successors[0]
      const message =
        next !== undefined
          ? apiMessages.listenerMoves({ name, impact })
          : successor === undefined
            ? apiMessages.listenerCloses({ name, impact })
            : reviewMessages.listenerReplaced({ name, successor: successor.name, impact })
      const kind = next === undefined ? 'listener-closed' : 'listener-moved'
      const isHard = (connections > 0 || hasNewClients) && successor === undefined
      // The replay follows a successor that has only some of the addresses.
      if (successor === undefined && successors.some((one) => one !== undefined)) return addresses.map(leaves)
      return [{ kind, object: name, isHard, connections, withinMs, message }]
    }
    const closed = left.map(leaves)
    const keepsPort = next.port <= (listener.portEnd ?? listener.port) && listener.port <= (next.portEnd ?? next.port)
    if (hasNewClients && !keepsPort && addresses.some((address) => successorOf(address) === undefined)) {
      const message = reviewMessages.portLeft({ name, port: String(listener.port) })
      return [...closed, { kind: 'listener-moved', object: name, isHard: true, message }]
    }
    if (next.forward === 'nat' && (listener.forward ?? 'proxy') === 'proxy' && connections > 0) {
      const message = reviewMessages.natCloses({ name, count: connections })
      return [...closed, { kind: 'listener-moved', object: name, isHard: true, connections, withinMs: 0, message }]
    }
    if (next.maxConnections >= Math.min(connections, listener.maxConnections)) return closed
    const message = apiMessages.listenerFull({ name, count: connections, limit: next.maxConnections })
    return [...closed, { kind: 'listener-full', object: name, isHard: true, connections, message }]
  })
}

/** The members of a pool, with each source as one member. */
const entriesOf = ({
  members,
  discover = [],
}: Pool): Pick<Pool['members'][number], 'name' | 'state' | 'address' | 'port'>[] => [
  ...members,
  ...discover.map((source) => ({
    name: source.name,
    state: source.state,
    address: sourceTitle(source),
    port: source.port ?? 0,
  })),
]
const endpointOf = ({ address, port }: { readonly address: string; readonly port: number }): string =>
  port === 0 ? address : `${address.includes(':') ? `[${address}]` : address}:${port}`
const takesNew = (pool: Pool) => entriesOf(pool).filter(({ state }) => state === 'enabled')

function poolEffects(before: EffectiveDocument, after: EffectiveDocument, live: Live): Hazard[] {
  const changed = before.pools.filter((pool, at) => pool !== after.pools[at])
  const names = new Set(changed.map(({ name }) => name))
  const kept = byName(after.pools.filter(({ name }) => names.has(name)))
  const counters = byName(live.pools.filter(({ name }) => names.has(name)))
  let isUsed: ((pool: string) => boolean) | undefined
  return changed.flatMap((pool): Hazard[] => {
    const next = kept.get(pool.name)
    if (same(next, pool)) return []
    // A member with a DNS name, or a source, stands for all that it expands to.
    const bySource = Map.groupBy(counters.get(pool.name)?.members ?? [], ({ name }) => configuredNameOf(name))
    const now = new Map(
      [...bySource].map(([name, all]) => {
        const { health } = all.find((one) => one.health === 'up') ?? all.find((one) => one.health !== 'down') ?? all[0]!
        return [name, { health, active: sum(all.map(({ active }) => active)) }]
      }),
    )
    const members = byName(next === undefined ? [] : entriesOf(next))
    const known = byName(entriesOf(pool))
    const added = Map.groupBy(
      [...members.values()].filter(({ name }) => !known.has(name)),
      ({ address }) => address,
    )
    const drained = takesNew(pool).flatMap((member): Hazard[] => {
      // A member that is written as `address:port` gets a new name with its new port.
      const other = members.get(member.name) ?? added.get(member.address)?.shift()
      const isSame = other?.address === member.address && other.port === member.port
      if (isSame && other.state === 'enabled' && other.name === member.name) return []
      const connections = now.get(member.name)?.active ?? 0
      const limit = next?.drainTimeout ?? pool.drainTimeout
      const impact =
        connections === 0
          ? apiMessages.memberIdle()
          : apiMessages.requestsDrain({ count: connections, limit: atMost(limit) })
      const object = `${pool.name}/${member.name}`
      const moves = other?.state === 'enabled' && !isSame
      const message = moves
        ? apiMessages.memberMoves({ member: object, before: endpointOf(member), after: endpointOf(other), impact })
        : apiMessages.memberDrains({ member: object, impact })
      const kind = moves ? 'member-moves' : 'member-drains'
      return [{ kind, object, isHard: false, connections, withinMs: limitMs(limit), message }]
    })
    if (next === undefined) return drained
    const view = counters.get(pool.name)
    const couldServe = takesNew(pool).some(({ name }) => now.get(name)?.health === 'up') && canServe(pool, pool, view)
    const keepsChecked = canServe(next, pool, view, ['down', 'ejected', 'checking'])
    if (!couldServe || keepsChecked || !(isUsed ??= usedPools(after))(pool.name)) return drained
    const rate = Math.round(counters.get(pool.name)?.requestsPerSecond ?? 0)
    const empty =
      rate === 0
        ? apiMessages.poolEmpty({ name: pool.name })
        : apiMessages.busyPoolEmpty({ name: pool.name, count: rate })
    const message = canServe(next, pool, view) ? apiMessages.poolUnchecked({ name: pool.name }) : empty
    // Clients get the maintenance page anyway.
    const isHard = view?.maintenance === undefined && next.maintenance?.enabled !== true
    return [...drained, { kind: 'pool-empty', object: pool.name, isHard, message }]
  })
}

/** Whether a pool has clients. The idle half of a blue-green pair has none. */
function usedPools(document: EffectiveDocument): (pool: string) => boolean {
  const {
    vips: _vips,
    pools: _pools,
    listeners: _listeners,
    maps: _maps,
    accessLists: _lists,
    servers: _servers,
    // These use no pool, but their entries are often named like one.
    sites: _sites,
    acme: _acme,
    monitors: _monitors,
    ...sections
  } = document
  const users = atOnce(poolUsers(document))
  // Other sections, such as those for DNS and authentication, name pools too. Scripts and xDS clients choose their own.
  const words = new Set(JSON.stringify(sections).match(/[\w-]+/g))
  return (pool) => users.has(pool) || words.has(pool) || 'xds' in sections || 'scripts' in sections
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0)
