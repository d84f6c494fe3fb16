/** What `access` must fulfil on a site or path. Pure. */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { sitePartsWith, type SitePart } from '../../config/schema/site-parts.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { servesSite, usersHttpsListeners } from '../../config/sites/serving-listeners.ts'
import { holdsOn } from '../../config/sites/site-index.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { entriesWith } from '../../config/values/per-part.ts'

interface Authority {
  readonly name: string
  readonly field: string
}

export function* checkSiteAccess(document: ExpandedDocument, out: ProblemList): Steps {
  const authorities = new Map<SitePolicy, Authority>()
  for (const part of sitePartsWith(document, 'access')) {
    const { site, owner } = part
    if (!isEnabled(owner.access)) continue
    checkExemptions(part, out)
    const name = owner.access!.clientAuthority
    if (name === undefined) continue
    const [first, field] = [authorities.get(site), `${part.field}/access/clientAuthority`]
    if (first === undefined) authorities.set(site, { name, field })
    else if (first.name !== name) out.add(field, siteRuleMessages.otherAuthority(first))
  }
  if (authorities.size > 0) yield* checkAuthorities(document, authorities, out)
}

/** A client is exempt only from the guards of the same site or path entry. */
function checkExemptions({ owner: { access, auth, rateLimit }, field }: SitePart, out: ProblemList): void {
  const { authExempt, limitExempt, limitGroup, maxRequestsPerSource } = access!
  const refuse = (key: string, guard: string): void =>
    out.add(`${field}/access/${key}`, siteRuleMessages.needsOwnGuard({ guard }))
  if (authExempt.length > 0 && auth === undefined) refuse('authExempt', 'auth')
  if ((rateLimit ?? maxRequestsPerSource) !== undefined) return
  if (limitExempt.length > 0) refuse('limitExempt', 'rateLimit')
  if (limitGroup !== undefined) refuse('limitGroup', 'rateLimit')
}

function* checkAuthorities(
  document: ExpandedDocument,
  authorities: ReadonlyMap<SitePolicy, Authority>,
  out: ProblemList,
): Steps {
  const verifying = usersHttpsListeners(document).filter(({ tls }) => (tls?.clientAuth.mode ?? 'none') !== 'none')
  const ofRoutes = Map.groupBy(routeAuthorities(document), ({ host }) => host)
  for (const [site, { name, field }] of authorities) {
    if (site.hosts.some((host) => host.startsWith('*'))) out.add(field, siteRuleMessages.needsExactHosts())
    const listener = verifying.find((one) => servesSite(one, site))?.name
    if (listener !== undefined) out.add(field, siteRuleMessages.listenerVerifies({ listener }))
    const other = site.hosts
      .flatMap((host) => ofRoutes.get(host.toLowerCase()) ?? [])
      .find((one) => one.name !== name && holdsOn(site, one.listener))
    if (other !== undefined) out.add(field, siteRuleMessages.otherAuthority({ name: other.name, field: other.field }))
    yield
  }
}

function* routeAuthorities({ listeners }: ExpandedDocument): Generator<Authority & { host: string; listener: string }> {
  for (const [i, { name: listener, routes, managedBy }] of listeners.entries()) {
    if (managedBy !== undefined) continue
    for (const [j, { access, hosts }] of entriesWith(routes, 'access')) {
      const name = access!.clientAuthority
      if (name === undefined || !isEnabled(access)) continue
      for (const host of hosts) yield { name, field: `/listeners/${i}/routes/${j}`, host: host.toLowerCase(), listener }
    }
  }
}
