/**
 * Probes a member once on request. A member with a DNS name is resolved first, and its first address is probed.
 * If that fails, so is the first address of the other family, as the pool would use it.
 */
import { coded, messageAt } from '../../../messages/message.ts'
import { dnsKey } from '../../config/rules/dns.ts'
import { defaultDns } from '../../config/schema/dns.ts'
import { isHostName } from '../../config/values/host-name.ts'
import type { EffectiveDocument, Member, Pool } from '../../config/schema/document.ts'
import type { ProbeResult } from '../health/probes.ts'
import type { Endpoint } from '../../state/discovery.ts'
import { allowsOtherFamily, otherEndpoints } from './dns-family.ts'
import type { DnsLookup } from './dns-lookup.ts'
import { expandDocument } from './expand.ts'

/** `document`: the applied one, for its DNS settings. */
export async function tryResolved(
  dns: DnsLookup,
  document: EffectiveDocument,
  pool: Pool,
  member: Member,
  probe: (member: Member) => Promise<ProbeResult>,
): Promise<ProbeResult> {
  if (!isHostName(member.address)) return probe(member)
  const startedMs = performance.now()
  const settings = document.dns ?? defaultDns
  const found = await dns.lookup(member.address, settings)
  const { endpoints, error } = found
  if (endpoints === null)
    return { success: false, ...coded('detail', messageAt(found, 'error')), durationMs: performance.now() - startedMs }
  const alone = { ...document, listeners: [], pools: [{ ...pool, members: [member] }] }
  const probeFirst = (list: readonly Endpoint[]): Promise<ProbeResult> => {
    const expanded = expandDocument(alone, new Map([[dnsKey(member.address), { endpoints: list, error }]]), [])
    return probe(expanded.document.pools[0]!.members[0]!)
  }
  const result = await probeFirst(endpoints)
  if (result.success || !allowsOtherFamily(settings)) return result
  const both = await dns.lookup(member.address, { ...settings, family: 'both' })
  const other = otherEndpoints(endpoints, both.endpoints ?? [])
  const second = other.length === 0 ? result : await probeFirst(other)
  return second.success ? second : result
}
