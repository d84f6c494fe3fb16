/** Refuses `spiffe` settings that a listener cannot enforce. Pure. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import { trustDomainOf } from '../../base/x509/spiffe-id.ts'
import { spiffeMessages } from './messages/en.ts'
import { checkHeaders } from './rules-headers.ts'

export const spiffeRules: FeatureRules = {
  check(document, out) {
    const trustDomains = new Map<string, string>()
    for (const use of usesOf(document, 'spiffe')) checkUse(use, trustDomains, out)
  },
  checkInSteps: checkHeaders,
}

/** @param trustDomains of the earlier uses, by listener and CA */
function checkUse(use: FilterUse<'spiffe'>, trustDomains: Map<string, string>, out: ProblemList): void {
  const { settings, listener, route, field } = use
  const { allow = [] } = settings
  if (allow.length === 0) out.add(`${field}/allow`, spiffeMessages.noIds())
  if (listener === undefined) return
  if (route !== undefined && listener.protocol !== 'https') return out.add(field, spiffeMessages.needsHttps())
  const authority =
    listener.tls?.clientAuth.authority ??
    (route?.access?.enabled === false ? undefined : route?.access?.clientAuthority)
  if (authority === undefined)
    return out.add(field, route === undefined ? spiffeMessages.needsClientAuth() : spiffeMessages.needsAuthority())
  const key = `${listener.name} ${authority}`
  for (const [at, pattern] of allow.entries()) {
    const domain = trustDomains.get(key) ?? trustDomainOf(pattern)
    trustDomains.set(key, domain)
    if (domain !== trustDomainOf(pattern))
      out.add(`${field}/allow/${at}`, spiffeMessages.otherTrustDomain({ authority, domain }))
  }
}
