/** Refuses `spiffe` settings that a listener cannot enforce. Pure. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import { trustDomainOf } from '../../base/x509/spiffe-id.ts'
import { spiffeMessages } from './messages/en.ts'
import { checkHeaders } from './rules-headers.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Listener } from '../../config/schema/document.ts'
import { servesSite, usersHttpsListeners } from '../../config/sites/serving-listeners.ts'
import { isEnabled } from '../../config/values/guards.ts'

type Use = FilterUse<'spiffe'>
/** Those of the earlier uses, by listener and CA. */
type TrustDomains = Map<string, string>

export const spiffeRules: FeatureRules = {
  check(document, out) {
    for (const { settings, field } of usesOf(document, 'spiffe'))
      if ((settings.allow ?? []).length === 0) out.add(`${field}/allow`, spiffeMessages.noIds())
  },
  *checkInSteps(document, out) {
    yield* checkHeaders(document, out)
    const trustDomains: TrustDomains = new Map()
    const listeners = usersHttpsListeners(document)
    for (const use of usesOf(document, 'spiffe')) {
      if (use.site === undefined) checkUse(use, trustDomains, out)
      else checkSiteUse(use, listeners, trustDomains, out)
      yield
    }
  },
}

function checkUse(use: Use & { readonly site?: undefined }, trustDomains: TrustDomains, out: ProblemList): void {
  const { listener, route, field } = use
  if (route !== undefined && listener.protocol !== 'https') return out.add(field, spiffeMessages.needsHttps())
  const authority =
    listener.tls?.clientAuth.authority ??
    (route?.access?.enabled === false ? undefined : route?.access?.clientAuthority)
  if (authority === undefined)
    return out.add(field, route === undefined ? spiffeMessages.needsClientAuth() : spiffeMessages.needsAuthority())
  checkTrustDomain(use, listener, authority, trustDomains, out)
}

function checkSiteUse(
  use: Use & { readonly listener?: undefined },
  listeners: readonly Listener[],
  trustDomains: TrustDomains,
  out: ProblemList,
): void {
  const { site, path, field } = use
  const [own] = [path?.access, site.access].filter(isEnabled).flatMap((access) => access?.clientAuthority ?? [])
  const serving = listeners.filter((listener) => servesSite(listener, site))
  if (own === undefined && (serving.length === 0 || serving.some(({ tls }) => tls?.clientAuth.authority === undefined)))
    return out.add(field, siteRuleMessages.needsAuthority())
  for (const listener of serving)
    checkTrustDomain(use, listener, listener.tls?.clientAuth.authority ?? own!, trustDomains, out)
}

function checkTrustDomain(
  { settings: { allow = [] }, field }: Use,
  listener: Listener,
  authority: string,
  trustDomains: TrustDomains,
  out: ProblemList,
): void {
  const key = `${listener.name} ${authority}`
  for (const [at, pattern] of allow.entries()) {
    const domain = trustDomains.get(key) ?? trustDomainOf(pattern)
    trustDomains.set(key, domain)
    if (domain !== trustDomainOf(pattern))
      out.add(`${field}/allow/${at}`, spiffeMessages.otherTrustDomain({ authority, domain }))
  }
}
