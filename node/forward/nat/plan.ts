/**
 * What the kernel is to forward: the listeners with `forward: nat` of a document, and who gets their next connections. Pure.
 *
 * New connections are spread over a table of places: in turn, or by a hash of the client's address. Both are the proxy's own
 * tables (`node/proxy/pool/balance`), made of the document and the health of the members, so that every node has the same ones.
 */
import { durationMs } from '../../config/values/duration.ts'
import { defaultListenerDrain, defaultUdpTimeout } from '../../config/schema/layer4.ts'
import type { ConfigurationDocument, Listener, Pool } from '../../config/schema/document.ts'
import { checksRole } from '../../config/rules/protocol-check.ts'
import { eligibleMembers } from '../../health/eligible.ts'
import { returnPathGraceMs } from '../../health/return-path.ts'
import type { MemberHealth } from '../../observe/counters.ts'
import { inForce } from '../../proxy/pool/balance/groups.ts'
import { maglevTable, nobody, resolve, tableSize } from '../../proxy/pool/balance/maglev.ts'
import { schedule } from '../../proxy/pool/balance/schedule.ts'

export interface Target {
  readonly name: string
  readonly address: string
  readonly port: number
}

/** One listener, as the kernel forwards it. */
export interface Service {
  readonly name: string
  readonly protocol: 'tcp' | 'udp'
  /** Address of its VIP, canonical. */
  readonly vip: string
  /** First and last port, both inclusive. */
  readonly port: number
  readonly portEnd: number
  readonly pool: string
  readonly targets: readonly Target[]
  /** Targets are reached at the port that the client asked for. */
  readonly samePort: boolean
  /** No SNAT: members see the client's address. */
  readonly transparent: boolean
  readonly returnPathGraceMs: number
  /** By a hash of the client's address, else in turn. */
  readonly hashed: boolean
  /** The target of each place; empty when nobody can serve. */
  readonly places: readonly number[]
  /** Longest silence, seconds. */
  readonly idleS: number
  readonly maxConnections: number
  /** 0: no limit. */
  readonly maxConnectionsPerSource: number
  /** Prefixes; undefined: everybody may connect. */
  readonly allow: readonly string[] | undefined
  readonly deny: readonly string[]
  /** How long connections go on after the listener is gone, milliseconds; Infinity: as long as it takes. */
  readonly drainMs: number
}

function isForwarded(listener: Listener): boolean {
  return listener.forward === 'nat'
}

/** The document without what the kernel forwards. */
export function forProxy(document: ConfigurationDocument): ConfigurationDocument {
  return document.listeners.some(isForwarded)
    ? { ...document, listeners: document.listeners.filter((listener) => !isForwarded(listener)) }
    : document
}

/** Most places of a table: they are written out for the kernel. */
const maxPlaces = 4093
/** Full weight, as `resolve` counts it. */
const full = 16

/** @param health of an enabled member, by pool and name */
export function servicesOf(
  document: ConfigurationDocument,
  health: (pool: string, member: string) => MemberHealth,
): Service[] {
  const pools = new Map(document.pools.map((pool) => [pool.name, pool]))
  const vips = new Map(document.vips.map(({ name, address }) => [name, address]))
  const lists = new Map((document.accessLists ?? []).map(({ name, prefixes }) => [name, prefixes]))
  const prefixes = (names: readonly string[] | undefined): string[] =>
    (names ?? []).flatMap((name) => lists.get(name) ?? [])
  return document.listeners.filter(isForwarded).flatMap((listener) => {
    const pool = pools.get(listener.pool ?? '')
    const vip = vips.get(listener.vip ?? '')
    if (pool === undefined || vip === undefined) return []
    const protocol = listener.protocol === 'udp' ? 'udp' : 'tcp'
    const drainMs = durationMs(listener.drainTimeout ?? defaultListenerDrain)
    return {
      name: listener.name,
      protocol,
      vip,
      port: listener.port,
      portEnd: listener.portEnd ?? listener.port,
      pool: pool.name,
      targets: pool.members.map(({ name, address, port }) => ({ name, address, port })),
      samePort: listener.memberPort === 'same',
      transparent: listener.transparent === true,
      returnPathGraceMs: returnPathGraceMs(pool),
      hashed: pool.balance === 'hash',
      places: placesOf(
        pool,
        pool.members.map(({ name, state }) =>
          state === 'enabled' ? health(pool.name, name) : state === 'drain' ? 'draining' : 'disabled',
        ),
      ),
      idleS: Math.max(
        1,
        Math.ceil(
          durationMs(protocol === 'udp' ? (listener.udpTimeout ?? defaultUdpTimeout) : listener.tunnelTimeout) / 1000,
        ),
      ),
      maxConnections: listener.maxConnections,
      maxConnectionsPerSource: listener.maxConnectionsPerSource ?? 0,
      allow: (listener.allow ?? []).length === 0 ? undefined : prefixes(listener.allow),
      deny: prefixes(listener.deny),
      drainMs: drainMs === 0 ? Infinity : drainMs,
    }
  })
}

function placesOf(pool: Pool, health: readonly MemberHealth[]): number[] {
  const members = pool.members.map(({ priority = 0, backup = false }) => ({ priority, backup }))
  const weights = pool.members.map(({ weight }) => weight)
  // Without a weight it serves nobody: it is not what others are waited for.
  const weighted = health.map((now, member) => (weights[member] === 0 ? 'disabled' : now))
  const eligible = eligibleMembers(weighted, pool.panicThreshold ?? 0, checksRole(pool.healthCheck))
  const used = inForce(members, eligible, pool.minimumMembers ?? 1)
  if (pool.balance !== 'hash')
    return [
      ...schedule(
        weights.map((weight, member) => (used[member] === 1 ? weight : 0)),
        maxPlaces,
      ),
    ]
  const table = maglevTable(
    pool.members.map(({ address, port }) => `${address} ${port}`),
    weights,
    Math.min(maxPlaces, tableSize(weights)),
  )
  const resolved = resolve(
    table,
    weights.map((weight, member) => (used[member] === 1 && weight > 0 ? full : 0)),
  )
  return resolved[0] === nobody ? [] : [...resolved]
}
