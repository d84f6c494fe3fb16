/** What `forward: nat` and `forward: direct` read from the document in the same way. Pure. */
import { prefixesOfList } from '../../../config/rules/access-lists.ts'
import { checksRole } from '../../../config/rules/protocol-check.ts'
import type { EffectiveDocument, Listener, Pool } from '../../../config/schema/document.ts'
import { defaultUdpTimeout } from '../../../config/schema/layer4.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { eligibleMembers } from '../../health/eligible.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import { usableMembers, withUncheckedPrimaries } from '../../proxy/pool/balance/groups.ts'

/** The health check's result for an enabled member, by pool and name. */
export type HealthOf = (pool: string, member: string) => MemberHealth

const isProxied = ({ forward, protocol }: Listener): boolean =>
  forward !== 'nat' && forward !== 'direct' && protocol !== 'dns'

/** The document without the listeners that the kernel forwards, and without those of the DNS server. */
export function forProxy(document: EffectiveDocument): EffectiveDocument {
  return document.listeners.every(isProxied)
    ? document
    : { ...document, listeners: document.listeners.filter(isProxied) }
}

export function idleSecondsOf({ protocol, udpTimeout, tunnelTimeout }: Listener): number {
  const timeout = protocol === 'udp' ? (udpTimeout ?? defaultUdpTimeout) : tunnelTimeout
  return Math.max(1, Math.ceil(durationMs(timeout) / 1000))
}

/** The prefixes of a listener's access lists. `allow` is undefined when everybody may connect. */
export function accessOf(
  document: EffectiveDocument,
  { allow = [], deny = [] }: Listener,
): { readonly allow: readonly string[] | undefined; readonly deny: readonly string[] } {
  const prefixes = (names: readonly string[]): string[] => names.flatMap((name) => prefixesOfList(document, name))
  return { allow: allow.length === 0 ? undefined : prefixes(allow), deny: prefixes(deny) }
}

/** Each member's health, where the configured state overrides the health check. */
export function healthOfMembers(pool: Pool, health: HealthOf): MemberHealth[] {
  return pool.members.map(({ name, state }) =>
    state === 'enabled' ? health(pool.name, name) : state === 'drain' ? 'draining' : 'disabled',
  )
}

/** Per member, 1 if it gets new connections, by health, weight, panic threshold, priority and backup. */
export function selectMembers(pool: Pool, health: readonly MemberHealth[]): Uint8Array {
  const members = pool.members.map(({ priority = 0, backup = false }) => ({ priority, backup }))
  // A member with weight 0 gets no traffic, so it must not block a backup or a lower priority.
  const weighted = health.map((now, member) => (pool.members[member]!.weight === 0 ? 'disabled' : now))
  const eligible = eligibleMembers(weighted, pool.panicThreshold ?? 0, checksRole(pool))
  const isUnchecked = (at: number): boolean => weighted[at] === 'checking' && !checksRole(pool)
  return usableMembers(members, withUncheckedPrimaries(members, eligible, isUnchecked), pool.minimumMembers ?? 1)
}
