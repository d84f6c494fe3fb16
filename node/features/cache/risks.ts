/** Lifetimes that would also share personal pages, for the effects of a change. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { Hazard } from '../../changes/review/model/hazard.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { usesOf, type SettingsOf } from '../../config/schema/filter-settings.ts'
import { isUnconditional } from '../../config/sites/route-hosts.ts'
import { durationMs } from '../../config/values/duration.ts'
import { cacheMessages } from './messages/en.ts'
import { placeNamesOf } from '../../config/values/listener-address.ts'

function sharesPages({ ttl = [], key }: SettingsOf<'cache'>): boolean {
  if (key?.cookies?.length || key?.headers?.some((name) => name.toLowerCase() === 'cookie')) return false
  const rule = ttl.find(({ statuses }) =>
    statuses.split(',').some((range) => range.slice(0, 3) <= '200' && range.slice(-3) >= '200'),
  )
  return rule !== undefined && durationMs(rule.freshFor) > 0
}

/** A rule for some paths is taken as a choice of public content. */
export function* sharedPages(document: ExpandedDocument): Steps<Hazard[]> {
  const risks: Hazard[] = []
  for (const { settings, listener, route, site, path, field } of usesOf(document, 'cache')) {
    yield
    if (path !== undefined || (route !== undefined && !isUnconditional(route)) || !sharesPages(settings)) continue
    const { name } = site ?? route ?? listener!
    const identity =
      (site ?? route)?.hosts[0] ??
      `${placeNamesOf(listener ?? {})
        .sort()
        .join()} ${listener?.port}`
    const message = cacheMessages.sharedPages({ name })
    risks.push({ object: name, field: `${field}/ttl`, kind: 'risky-setting', isHard: false, identity, message })
  }
  return risks
}
