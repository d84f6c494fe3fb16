/** Decides whether a site's page offers the WAF review. */
import type { ExpandedDocument, Listener } from '../../../api/contract/types.ts'
import { inherit } from '../../../config/inheritance/inherit.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'

/** @param levels the outermost first */
function modeOf(...levels: object[]): string | undefined {
  const waf = inherit<Listener['waf']>('waf', levels)
  return waf?.enabled === false ? undefined : waf?.mode
}

/** Whether a WAF detects for some requests to `host`, and no site's WAF blocks them. */
export function isDetecting({ listeners, sites = [] }: ExpandedDocument, host: string): boolean {
  const matches = ({ hosts }: { readonly hosts: readonly string[] }): boolean =>
    hosts.some((one) => routeHostCovers(one.toLowerCase(), host))
  const policies = sites.filter(matches)
  return listeners.some((listener) => {
    const { name, protocol, routes } = listener
    const own = policies.filter((site) => site.listeners?.includes(name) ?? protocol.startsWith('http'))
    if (own.some((site) => site.waf && modeOf(listener, site) === 'block')) return false
    return (
      own.some((site) =>
        [site, ...(site.paths ?? [])].some((part) => part.waf && modeOf(listener, site, part) === 'detect'),
      ) ||
      routes.some((route) => route.redirect === undefined && matches(route) && modeOf(listener, route) === 'detect')
    )
  })
}

/** Whether a site or a route that lists `host` has a WAF that blocks. */
export function isBlocking(document: ExpandedDocument, host: string): boolean {
  const { listeners, sites = [] } = document
  const lists = ({ hosts }: { readonly hosts: readonly string[] }): boolean =>
    hosts.some((one) => one.toLowerCase() === host)
  return (
    sites.some(
      (site) =>
        lists(site) && modeOf(site) === 'block' && (site.waf!.mode !== undefined || !isDetecting(document, host)),
    ) ||
    listeners.some((listener) =>
      listener.routes.some(
        (route) => route.redirect === undefined && lists(route) && modeOf(listener, route) === 'block',
      ),
    )
  )
}
