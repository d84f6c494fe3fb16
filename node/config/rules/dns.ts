/** What members with DNS names must fulfil beyond their shape, and which names a document needs. Pure. */
import { kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import { discoveryLimits } from '../schema/dns.ts'
import { durationMs } from '../values/duration.ts'
import { configuredNameOf, isHostName, isServiceName } from '../values/host-name.ts'
import type { ConfigurationDocument, Member } from '../schema/document.ts'

/** The key under which the discovery result for a DNS name is stored. Other sources take other prefixes. */
export const dnsKey = (name: string): string => `dns:${name}`

/** The different DNS names of all members. */
export function hostNamesOf({ pools }: ConfigurationDocument): Set<string> {
  const names = new Set<string>()
  for (const { members } of pools) for (const { address } of members) if (isHostName(address)) names.add(address)
  return names
}

/** The keys of all discovery results that a document uses. */
export function discoveryKeysOf(document: ConfigurationDocument): Set<string> {
  return new Set([...hostNamesOf(document)].map(dnsKey))
}

export function checkDns(document: ConfigurationDocument, out: ProblemList): void {
  for (const [index, { members }] of document.pools.entries()) {
    for (const [position, member] of members.entries()) {
      if (isHostName(member.address)) checkNamedMember(member, `/pools/${index}/members/${position}`, out)
      else if (member.overrides !== undefined) {
        out.add(`/pools/${index}/members/${position}/overrides`, 'applies only to a member with a DNS name')
      }
    }
  }
  const { size } = hostNamesOf(document)
  const limit = discoveryLimits.names
  if (size > limit) out.add('/pools', `expected at most ${limit} DNS names, found ${size}`)
  const { dns } = document
  if (dns === undefined) return
  if (durationMs(dns.minTtl) > durationMs(dns.maxTtl)) out.add('/dns/minTtl', 'must not be longer than `maxTtl`')
  for (const [index, { address }] of dns.resolvers.entries()) {
    const kind = kindOf(address)
    if (kind === 'unicast' || kind === 'loopback') continue
    out.add(`/dns/resolvers/${index}/address`, `expected the address of one machine; ${address} is ${kind}`)
  }
  for (const [index, domain] of dns.search.entries()) {
    if (domain.split('.').every(({ length }) => length >= 1 && length <= 63)) continue
    out.add(`/dns/search/${index}`, 'expected labels of 1 to 63 characters')
  }
}

function checkNamedMember({ name, address, port, overrides = [] }: Member, field: string, out: ProblemList): void {
  const limit = discoveryLimits.memberName
  if (name.length > limit) {
    out.add(`${field}/name`, `a member with a DNS name can have a name of at most ${limit} characters`)
  }
  if (isServiceName(address) && port !== 0) {
    out.add(`${field}/port`, 'must be left out or 0: SRV records give the ports')
  }
  const seen = new Set<string>()
  for (const [index, override] of overrides.entries()) {
    const at = `${field}/overrides/${index}/name`
    if (configuredNameOf(override.name) !== name) out.add(at, `must begin with "${name}@"`)
    else if (seen.has(override.name)) out.add(at, `${override.name} has an override already`)
    seen.add(override.name)
  }
}
