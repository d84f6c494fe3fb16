/** Reads and places the routes that redirect, and follows them to find loops. Pure. */
import type { ConfigurationDocument, Route } from '../../../config/schema/document.ts'
import { type HttpListener, isHttp, listenersOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { isCatchAll, listsOnly } from '../../../config/sites/route-hosts.ts'
import { isBelow, prefixOf, startsOf, takesAll } from '../../../config/sites/route-paths.ts'
import { siteMessages } from '../messages/en.ts'
import { freeName } from '../publish/findings.ts'
import { defaultPorts, urlOf } from '../site.ts'
import type { SiteDraft } from './draft.ts'
import { servesChallenges } from './inherited.ts'
import { unnamed } from '../../../changes/exposure/probes.ts'
import { copierFor } from './split.ts'

type Redirect = NonNullable<Route['redirect']>

/** Browsers give up after about as many. */
const maxHops = 20

/** Whether a route sends all its requests to the same URL with HTTPS. */
export function isUpgrade(route: Route): boolean {
  const { scheme, host, path, prefix, location = '' } = route.redirect ?? {}
  const keepsUrl =
    (scheme === 'https' && (host ?? path ?? prefix) === undefined) || /^https:\/\/\$[^/]*$/.test(location)
  return keepsUrl && isCatchAll(route)
}

/** Whether a route sends all its requests to the same path on another host. */
export function isDomainRedirect(route: Route): boolean {
  const { host, path, prefix } = route.redirect ?? {}
  return host !== undefined && (path ?? prefix) === undefined && route.hosts.length > 0 && isCatchAll(route)
}

export const originFields = ({ protocol, hostname, port }: URL): Pick<Redirect, 'scheme' | 'host' | 'port'> => ({
  scheme: protocol === 'http:' ? 'http' : 'https',
  host: hostname,
  ...(port !== '' && { port: Number(port) }),
})

export const originText = ({ scheme, host, port }: Redirect): string =>
  host === undefined
    ? ''
    : `${scheme === undefined ? '' : `${scheme}:`}//${host}${port === undefined ? '' : `:${port}`}`

/**
 * The routes with a redirect in front, where no route for some paths can take its requests. Only the routes for the
 * challenges of another ACME client stay before it.
 */
export function withRedirectFirst(
  listener: HttpListener,
  routes: readonly Route[],
  hosts: readonly string[],
  redirect: Omit<Redirect, 'keepQuery'>,
): Route[] {
  const services = reachedRoutes(listener, hosts[0]!).filter(servesChallenges)
  const copy = copierFor(listener)
  const front = services.flatMap((route) => (listsOnly(route, hosts) ? route : copy(route, hosts)))
  const rest = routes.filter((route) => !front.includes(route))
  const name = freeName(`${hosts[0]}${redirect.host === undefined ? '' : '-redirect'}`, [...front, ...rest])
  return [...front, { name, hosts: [...hosts], paths: [], redirect: { ...redirect, keepQuery: true } }, ...rest]
}

/** Where the cluster redirects a request. Undefined: it does not, or that depends on variables. */
function nextUrl(document: ConfigurationDocument, url: URL): URL | undefined {
  const protocol = url.protocol === 'http:' ? 'http' : 'https'
  const port = Number(url.port) || defaultPorts[protocol]
  const own = listenersOf(document, url.hostname)
  if (own.length === 0) return undefined
  const listener = [...own, ...document.listeners.filter(isHttp)].find(
    (one) => one.protocol === protocol && one.port === port,
  )
  if (listener === undefined) return undefined
  if (listener.redirectToHttps !== undefined)
    return new URL(`https://${url.hostname}:${listener.redirectToHttps}${url.pathname}`)
  const route = reachedRoutes(listener, url.hostname).find((one) => takesAll(one, prefixOf(url.pathname)))
  if (route?.redirect === undefined) return undefined
  const { scheme = protocol, host, port: newPort, path, prefix, location } = route.redirect
  if (location !== undefined) return location.includes('$') ? undefined : (URL.parse(location, url.href) ?? undefined)
  const matched = route.paths.map(prefixOf).find((one) => isBelow(url.pathname, one)) ?? ''
  const newPath = path ?? (prefix === undefined ? url.pathname : prefixOf(prefix) + url.pathname.slice(matched.length))
  const place = newPort === undefined ? (host ?? (scheme === protocol ? url.host : url.hostname)) : undefined
  return URL.parse(`${scheme}://${place ?? `${host ?? url.hostname}:${newPort}`}${newPath}`) ?? undefined
}

/** Follows each redirect of these hosts through all sites, and refuses the edit if one does not end. */
export function refuseLoops({ document, out }: SiteDraft, hosts: readonly string[], field: string): void {
  for (const host of hosts.map((one) => one.replace('*', unnamed)))
    for (const listener of listenersOf(document, host))
      for (const route of reachedRoutes(listener, host).filter(({ redirect }) => redirect !== undefined)) {
        const start = urlOf(host, listener) + (startsOf(route)[0] ?? '/').slice(1)
        let url = URL.parse(start) ?? undefined
        for (let hops = 0; url !== undefined && hops < maxHops; hops++) url = nextUrl(document, url)
        if (url !== undefined) return out.refuse(field, siteMessages.redirectsLoop({ url: start }))
      }
}

/** A monitor would pass on a redirect without asking the servers, or fail where the site has left. */
export function warnOfMonitors({ document, hosts, out }: SiteDraft, { name: own, protocol }: HttpListener): void {
  for (const { name, url, listener = own } of document.monitors ?? [])
    if (listener === own && url.startsWith(`${protocol}:`) && hosts.includes(URL.parse(url)?.hostname ?? ''))
      out.warnings.push(siteMessages.monitorMissesSite({ name, url }))
}
