/** Decides whether a site's page offers the WAF review. */
import type { ConfigurationDocument, Listener } from '../../../api/contract/types.ts'
import { routeHostCovers } from '../../../config/values/host-patterns.ts'

const modeOf = (waf: Listener['waf']): string | undefined => (waf?.enabled === false ? undefined : waf?.mode)

/** Whether a WAF detects for some requests to `host`, and no site's WAF blocks them. */
export function isDetecting({ listeners, sites = [] }: ConfigurationDocument, host: string): boolean {
  const matches = ({ hosts }: { readonly hosts: readonly string[] }): boolean =>
    hosts.some((one) => routeHostCovers(one.toLowerCase(), host))
  const policies = sites.filter(matches)
  return listeners.some(({ name, protocol, routes, waf }) => {
    const own = policies.filter((site) => site.listeners?.includes(name) ?? protocol.startsWith('http'))
    if (own.some((site) => modeOf(site.waf) === 'block')) return false
    return (
      own.some((site) => [site, ...(site.paths ?? [])].some((part) => modeOf(part.waf) === 'detect')) ||
      routes.some((route) => route.redirect === undefined && matches(route) && modeOf(route.waf ?? waf) === 'detect')
    )
  })
}

/** Whether a site or a route that lists `host` has a WAF that blocks. */
export function isBlocking({ listeners, sites = [] }: ConfigurationDocument, host: string): boolean {
  const lists = ({ hosts }: { readonly hosts: readonly string[] }): boolean =>
    hosts.some((one) => one.toLowerCase() === host)
  return (
    sites.some((site) => lists(site) && modeOf(site.waf) === 'block') ||
    listeners.some(({ routes, waf }) =>
      routes.some((route) => route.redirect === undefined && lists(route) && modeOf(route.waf ?? waf) === 'block'),
    )
  )
}
