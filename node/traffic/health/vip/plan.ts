/** Which VIPs are checked on the members of which pool. Pure. */
import type { Message } from '../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'

/** A listener with `forward: direct`. Of a port range, the first port is checked. */
export interface VipTarget {
  readonly listener: string
  readonly vip: string
  readonly protocol: 'tcp' | 'udp'
  readonly port: number
  readonly tunneled: boolean
}

export interface VipRequest extends VipTarget {
  /** The member's own address. */
  readonly member: string
  /** Payload of a UDP probe. */
  readonly datagram: Uint8Array
  readonly timeoutMs: number
}

/** A message is the fault. `unknown`: this node has no path for the probe, or the probe was cancelled. */
export type VipOutcome = 'passed' | 'unknown' | Message

export interface VipProber {
  /** `allVips` are never used as a source address. Without `probedVips` the prober closes its sockets. */
  configure(probedVips: readonly string[], allVips: readonly string[]): void
  /** Rejects if this node cannot send the probe. */
  probe(request: VipRequest, signal: AbortSignal): Promise<VipOutcome>
}

export interface PoolVips {
  readonly targets: VipTarget[]
  /** The pool also has users that do not need the VIP on its members. */
  readonly isShared: boolean
}

/** By the name of the pool. */
export function vipsByPool({ listeners, vips, authProviders }: EffectiveDocument): Map<string, PoolVips> {
  const pools = new Map<string, PoolVips>()
  const direct = listeners.filter(({ forward }) => forward === 'direct')
  if (direct.length === 0) return pools
  const shared = [...listeners.filter(({ forward }) => forward !== 'direct'), authProviders ?? {}].map(poolNamesOf)
  for (const listener of direct) {
    const { name, pool, port } = listener
    const vip = vips.find((one) => one.name === listener.vip)?.address
    if (pool === undefined || vip === undefined) continue
    const entry = pools.get(pool) ?? { targets: [], isShared: shared.some((names) => names.has(pool)) }
    const protocol = listener.protocol === 'udp' ? 'udp' : 'tcp'
    entry.targets.push({ listener: name, vip, protocol, port, tunneled: listener.direct?.encapsulation === 'ipip' })
    pools.set(pool, entry)
  }
  return pools
}

/** Pool names by listener, or for all providers. An unchanged listener is the same object in the next revision. */
const poolNames = new WeakMap<object, ReadonlySet<string>>()

function poolNamesOf(user: object): ReadonlySet<string> {
  const names = poolNames.get(user) ?? addPoolNames(user, new Set())
  if (Object.isFrozen(user)) poolNames.set(user, names)
  return names
}

/** Every reference to a pool is a field named `pool`: of a listener, route, share, mirror or provider. */
function addPoolNames(value: object, names: Set<string>): Set<string> {
  if ('pool' in value && typeof value.pool === 'string') names.add(value.pool)
  for (const inner of Object.values(value) as unknown[])
    if (typeof inner === 'object' && inner !== null) addPoolNames(inner, names)
  return names
}
