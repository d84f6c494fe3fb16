/** Follows redirects to find loops. Pure. */
import { unnamed } from '../../../changes/exposure/probes.ts'
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import { isHttp, listenersOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { isBelow, prefixOf, startsOf, takesAll } from '../../../config/sites/route-paths.ts'
import { defaultPorts } from '../../../config/values/server-url.ts'
import { siteMessages } from '../messages/en.ts'
import { urlOf } from '../site.ts'
import type { SiteDraft } from './draft.ts'

/** Browsers give up after about as many. */
const maxHops = 20

/** Where the cluster redirects a request. Undefined: it does not, or that depends on variables. */
function nextUrl(document: ExpandedDocument, url: URL): URL | undefined {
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

/** Follows each redirect of the site through all sites, and refuses the edit if one does not end. */
export function refuseLoops({ document, hosts, entry, out }: SiteDraft, field: string): void {
  // A loop may run through only one path of the site to which this one is redirected.
  for (const host of hosts.concat(entry?.redirect?.host ?? []).map((one) => one.replace('*', unnamed)))
    for (const listener of listenersOf(document, host))
      for (const route of reachedRoutes(listener, host).filter(({ redirect }) => redirect !== undefined)) {
        const start = urlOf(host, listener) + (startsOf(route)[0] ?? '/').slice(1)
        let url = URL.parse(start) ?? undefined
        for (let hops = 0; url !== undefined && hops < maxHops; hops++) url = nextUrl(document, url)
        if (url !== undefined) return out.refuse(field, siteMessages.redirectsLoop({ url: start }))
      }
}
