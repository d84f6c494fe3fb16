/** Validates members that have DNS names, and lists the names that a document needs. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import { discoveryLimits } from '../schema/dns.ts'
import { durationMs } from '../values/duration.ts'
import { configuredNameOf, isHostName, isServiceName } from '../values/host-name.ts'
import type { ExpandedDocument, Member, Pool, Sections } from '../schema/document.ts'
import { addressKinds } from './wording.ts'
import { perPart, entriesWhere } from '../values/per-part.ts'

/** The key under which the discovery result for a DNS name is stored. Other sources take other prefixes. */
export const dnsKey = (name: string): string => `dns:${name}`

export const hasNamedMembers = perPart(({ members }: Pool) => members.some(({ address }) => isHostName(address)))
const poolsWithNames = entriesWhere(hasNamedMembers)

/** The distinct DNS names of all members. */
export function hostNamesOf({ pools }: Sections<ExpandedDocument, 'pools'>): Set<string> {
  const names = new Set<string>()
  for (const [, { members }] of poolsWithNames(pools))
    for (const { address } of members) if (isHostName(address)) names.add(address)
  return names
}

export function checkDns(document: ExpandedDocument, out: ProblemList): void {
  for (const [index, pool] of document.pools.entries()) {
    if (out.unchanged.has(pool)) continue
    for (const [position, member] of pool.members.entries()) {
      if (isHostName(member.address)) checkNamedMember(member, `/pools/${index}/members/${position}`, out)
      else if (member.overrides !== undefined) {
        out.add(`/pools/${index}/members/${position}/overrides`, rulesMessages.overridesNeedDns())
      }
    }
  }
  const { size } = hostNamesOf(document)
  const limit = discoveryLimits.names
  if (size > limit) out.add('/pools', rulesMessages.tooManyDnsNames({ limit, count: size }))
  const { dns } = document
  if (dns === undefined) return
  if (durationMs(dns.minTtl) > durationMs(dns.maxTtl)) out.add('/dns/minTtl', rulesMessages.minTtl())
  for (const [index, { address }] of dns.resolvers.entries()) {
    const kind = kindOf(address)
    if (kind === 'unicast' || kind === 'loopback') continue
    out.add(`/dns/resolvers/${index}/address`, rulesMessages.notOneHost({ address, kind: addressKinds[kind] }))
  }
  for (const [index, domain] of dns.search.entries()) {
    if (domain.split('.').every(({ length }) => length >= 1 && length <= 63)) continue
    out.add(`/dns/search/${index}`, rulesMessages.dnsLabels())
  }
}

function checkNamedMember(member: Member, field: string, out: ProblemList): void {
  const { address, port } = member
  if (isServiceName(address) && port !== 0) {
    out.add(`${field}/port`, rulesMessages.srvPort())
  }
  checkOverrides(member, field, out)
}

/** Validates per-server overrides of a DNS member or discovery source, whose JSON pointer is `field`. */
export function checkOverrides(
  { name, overrides = [] }: Pick<Member, 'name' | 'overrides'>,
  field: string,
  out: ProblemList,
): void {
  const seen = new Set<string>()
  for (const [index, override] of overrides.entries()) {
    const at = `${field}/overrides/${index}/name`
    if (configuredNameOf(override.name) !== name) out.add(at, rulesMessages.overridePrefix({ name }))
    else if (seen.has(override.name)) out.add(at, rulesMessages.overrideTwice({ name: override.name }))
    seen.add(override.name)
  }
}
