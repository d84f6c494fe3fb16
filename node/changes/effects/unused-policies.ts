/** Reports the hosts that a change gives a guard although nothing serves them, or although they look mistyped. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import { inSlices } from '../../base/slices/slices.ts'
import type { ExpandedDocument, Listener } from '../../config/schema/document.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { restricts } from '../../config/sites/derived-guards.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { unservedHosts } from '../../config/submission/unenforced-sites.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import type { Hazard } from '../review/model/hazard.ts'
import type { Sample } from '../review/model/request.ts'
import { mistypedHosts, unlistedHosts, type GuardedHost } from './mistyped-hosts.ts'
import type { ValidNames } from './uncovered-hosts.ts'

/**
 * A policy that stays when its routes are removed opens nothing, so only hosts that had no guard count.
 * @param readSample undefined: the caller may not see requests, without which a real name can look mistyped
 */
export async function unusedPolicies(
  before: ExpandedDocument,
  after: ExpandedDocument,
  validNames: ValidNames,
  readSample: (() => Promise<Sample>) | undefined,
): Promise<Hazard[]> {
  if (after.sites === undefined || after.sites === before.sites) return []
  const guarded = new Set(before.sites?.filter(restricts).flatMap(namesOf))
  const isNew = (site: SitePolicy, host: string): boolean => !guarded.has(host) && restricts(site)
  const ordered = new Map(after.acme?.certificates.map(({ name, hosts }) => [name, hosts]))
  const namesIn: ValidNames = (certificate) => ordered.get(certificate) ?? validNames(certificate)
  const covers = (certificate: string, host: string): boolean =>
    namesIn(certificate)?.some((name) => routeHostCovers(name.toLowerCase(), host)) ?? true
  // The default pool of an HTTPS listener gets only the names that its certificates have.
  const admits = ({ tls }: Listener, host: string): boolean =>
    tls === undefined || host.startsWith('*.') || tls.certificates.some((name) => covers(name, host))
  const unserved = await inSlices(unservedHosts(after, isNew, admits))
  const hazards = unserved.map((one) => hazardOf(one, reviewMessages.policyUnused({ site: one.site, host: one.host })))
  if (readSample === undefined) return hazards
  const isServed = (host: string): boolean => !unserved.some((one) => one.host === host)
  const unlisted = await inSlices(unlistedHosts(after, (site, host) => isNew(site, host) && isServed(host), namesIn))
  const mistyped = unlisted.length === 0 ? [] : await inSlices(mistypedHosts(after, unlisted, await readSample()))
  for (const { field, ...names } of mistyped)
    hazards.push(hazardOf({ field, ...names }, reviewMessages.policyMistyped(names)))
  return hazards
}

const hazardOf = ({ site, host, field }: GuardedHost, message: Message): Hazard => ({
  kind: 'policy-unused',
  object: `${site}/${host}`,
  identity: '',
  field,
  isHard: true,
  message,
})
