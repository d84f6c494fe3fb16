/** Reports the hosts that a change gives a guard although nothing serves them, as after a typing error. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import { restricts } from '../../config/sites/derived-guards.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { unservedHosts } from '../../config/submission/unenforced-sites.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import type { Hazard } from '../review/model/hazard.ts'
import type { ValidNames } from './uncovered-hosts.ts'

/** A policy that stays when its routes are removed opens nothing, so only hosts that had no guard count. */
export function* unusedPolicies(
  before: ConfigurationDocument,
  after: ConfigurationDocument,
  validNames: ValidNames,
): Steps<Hazard[]> {
  if (after.sites === undefined || after.sites === before.sites) return []
  const guarded = new Set(before.sites?.filter(restricts).flatMap(namesOf))
  const ordered = new Map(after.acme?.certificates.map(({ name, hosts }) => [name, hosts]))
  const covers = (certificate: string, host: string): boolean =>
    (ordered.get(certificate) ?? validNames(certificate))?.some((name) => routeHostCovers(name.toLowerCase(), host)) ??
    true
  // The default pool of an HTTPS listener gets only the names that its certificates have.
  const admits = ({ tls }: Listener, host: string): boolean =>
    tls === undefined || host.startsWith('*.') || tls.certificates.some((name) => covers(name, host))
  const unserved = yield* unservedHosts(after, (site, host) => !guarded.has(host) && restricts(site), admits)
  return unserved.map(({ site, host, field }) => ({
    kind: 'policy-unused',
    object: `${site}/${host}`,
    field,
    isHard: true,
    message: reviewMessages.policyUnused({ site, host }),
  }))
}
