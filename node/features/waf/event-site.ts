/** Finds the entry of `sites` to which the exclusions of an event belong. Pure. */
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { ascii } from '../../traffic/proxy/http/message/bytes.ts'
import { SiteMatcher } from '../../traffic/proxy/route/site-matcher.ts'
import { hostNameOf } from './exclusion-host.ts'
import type { WafEvent } from './service/views.ts'
import { resolveFilter } from '../../config/filters/resolve.ts'

/** Adds `site` if that site's exclusions hold for such a request now. */
export function withSite(event: WafEvent, { listeners, sites }: ExpandedDocument): WafEvent {
  const listener = sites && listeners.find(({ name }) => name === event.listener)
  if (listener === undefined) return event
  const { name, normalizePath = 'match' } = listener
  const matcher = new SiteMatcher({ name, routes: [], normalizePath }, siteIndexOf(sites))
  const policy = matcher.policyAt(hostNameOf(event.host), undefined, ascii(event.path), 0, event.path.length)
  if (typeof policy !== 'object') return event
  const route = listener.routes.find((one) => one.name === event.route)
  const ruleSet = resolveFilter('waf', listener, route, policy.layers)[0]?.settings.ruleSet
  const layer = policy.layers.findLast(({ settings: { waf }, isExact }) => isExact && waf && waf.ruleSet === ruleSet)
  return layer === undefined ? event : { ...event, site: layer.site.name }
}
