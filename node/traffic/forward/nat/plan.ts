/**
 * What the kernel should forward: a document's `forward: nat` listeners, and the members for new connections. Pure.
 *
 * New connections are spread over a table of slots, round robin or by client address hash. Both tables are the proxy's
 * (`node/traffic/proxy/pool/balance`), built from the document and member health, so every node has the same ones.
 */
import { durationMs } from '../../../config/values/duration.ts'
import { defaultListenerDrain } from '../../../config/schema/layer4.ts'
import type { EffectiveDocument, Pool } from '../../../config/schema/document.ts'
import { returnPathGraceMs } from '../../health/return-path.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import { maglevTable, nobody, resolve, tableSize } from '../../proxy/pool/balance/maglev.ts'
import { memberKeys } from '../../proxy/pool/balance/member-keys.ts'
import { schedule } from '../../proxy/pool/balance/schedule.ts'
import { accessOf, healthOfMembers, idleSecondsOf, selectMembers, type HealthOf } from '../shared/listeners.ts'

export type Helper = 'ftp' | 'tftp'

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
  /** The conntrack helper that admits and translates data connections. */
  readonly helper?: Helper
  readonly returnPathGraceMs: number
  /** Whether members are chosen by a hash of the client's address, instead of round robin. */
  readonly hashed: boolean
  /** The target index of each slot; empty if no member is eligible. */
  readonly places: readonly number[]
  /** Idle timeout, in seconds. */
  readonly idleS: number
  readonly maxConnections: number
  /** 0: no limit. */
  readonly maxConnectionsPerSource: number
  /** Prefixes; undefined: everybody may connect. */
  readonly allow: readonly string[] | undefined
  readonly deny: readonly string[]
  /** How long connections continue after their listener is removed. Infinity: no limit. */
  readonly drainMs: number
}

/** The most slots in a table. It is limited because the slots are written out in the nft rules. */
const maxPlaces = 4093
/** Full weight, as `resolve` counts it. */
const full = 16

export function servicesOf(document: EffectiveDocument, health: HealthOf): Service[] {
  const pools = new Map(document.pools.map((pool) => [pool.name, pool]))
  const vips = new Map(document.vips.map(({ name, address }) => [name, address]))
  return document.listeners.flatMap((listener) => {
    if (listener.forward !== 'nat') return []
    const pool = pools.get(listener.pool ?? '')
    const vip = vips.get(listener.vip ?? '')
    if (pool === undefined || vip === undefined) return []
    const protocol = listener.protocol === 'udp' ? 'udp' : 'tcp'
    const { natHelper = 'none' } = listener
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
      ...(natHelper !== 'none' && { helper: natHelper }),
      returnPathGraceMs: returnPathGraceMs(pool),
      hashed: pool.balance === 'hash',
      places: placesOf(pool, healthOfMembers(pool, health)),
      idleS: idleSecondsOf(listener),
      maxConnections: listener.maxConnections,
      maxConnectionsPerSource: listener.maxConnectionsPerSource ?? 0,
      ...accessOf(document, listener),
      drainMs: drainMs === 0 ? Infinity : drainMs,
    }
  })
}

function placesOf(pool: Pool, health: readonly MemberHealth[]): number[] {
  const weights = pool.members.map(({ weight }) => weight)
  const used = selectMembers(pool, health)
  if (pool.balance !== 'hash')
    return [
      ...schedule(
        weights.map((weight, member) => (used[member] === 1 ? weight : 0)),
        maxPlaces,
      ),
    ]
  const table = maglevTable(
    memberKeys(pool.members, pool.hash?.memberKey === 'address'),
    weights,
    Math.min(maxPlaces, tableSize(weights)),
  )
  const resolved = resolve(
    table,
    weights.map((weight, member) => (used[member] === 1 && weight > 0 ? full : 0)),
  )
  return resolved[0] === nobody ? [] : [...resolved]
}
