/** Lists the sites of a document: each host name in `sites` or in a route, with all routes for it. Pure. */
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument, Route } from '../../config/schema/document.ts'
import { isDisabled } from '../../config/schema/effective.ts'
import { isInMaintenance } from '../../config/filters/maintenance.ts'
import { isServing } from '../../config/schema/maintenance.ts'
import { isSiteInMaintenance } from '../../config/sites/maintenance-scope.ts'
import {
  aliasesOf,
  coveringRoutes,
  type HttpListener,
  listenersOf,
  reachedRoutes,
  siteNames,
} from '../../config/sites/reach.ts'
import { listsAny, poolsOf } from '../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import type { Site, SiteListener } from './api-schemas.ts'
import { addressesOf } from '../../config/values/listener-address.ts'
import { defaultPorts } from '../../config/values/server-url.ts'

type RoutesByListener = Map<HttpListener, Route[]>

export const urlOf = (host: string, { protocol, port }: Pick<SiteListener, 'protocol' | 'port'>): string =>
  `${protocol}://${host}${port === defaultPorts[protocol] ? '' : `:${port}`}/`

/** All sites, ordered by host name. */
export function* sitesOf(document: ExpandedDocument): Steps<Site[]> {
  const closed = closedPools(document)
  const names = new Set([...siteNames(document), ...siteIndexOf(document.sites).byHost.keys()])
  const sites = yield* mapSteps([...names].sort(), (host) => {
    const routes = routesOf(document, host)
    return routes.size === 0 ? [] : [describe(document, host, routes, closed)]
  })
  return sites.flat()
}

/** The site of a host name in any letter case. A wildcard site is found by its own name, such as `*.example.com`. */
export function siteOf(document: ExpandedDocument, name: string): Site | undefined {
  const host = name.toLowerCase()
  const routes = routesOf(document, host)
  return routes.size === 0 ? undefined : describe(document, host, routes, closedPools(document))
}

function routesOf(document: ExpandedDocument, host: string): RoutesByListener {
  return new Map(
    listenersOf(document, host).map((listener) => {
      const reached = new Set(reachedRoutes(listener, host))
      return [listener, coveringRoutes(listener, host).filter((route) => reached.has(route) || listsAny(route, [host]))]
    }),
  )
}

const enabledRoutes = ([listener, routes]: [HttpListener, Route[]]): Route[] =>
  isDisabled(listener) ? [] : routes.filter((route) => !isDisabled(route))

function rank([listener, routes]: [HttpListener, Route[]]): number {
  const forwards = listener.redirectToHttps === undefined && routes.some((route) => poolsOf(route).length > 0)
  return (
    (forwards ? 0 : 4) +
    (enabledRoutes([listener, routes]).length > 0 ? 0 : 2) +
    (listener.protocol === 'https' ? 0 : 1)
  )
}

const closedPools = ({ pools }: ExpandedDocument): Set<string> =>
  new Set(pools.filter(({ maintenance }) => maintenance?.enabled).map(({ name }) => name))

function describe(
  document: ExpandedDocument,
  host: string,
  byListener: RoutesByListener,
  closed: ReadonlySet<string>,
): Site {
  const isListed = (route: Route): boolean => listsAny(route, [host])
  const first =
    aliasesOf(document, host).find((name) => name === host || listenersOf(document, name).length > 0) ?? host
  const ranked = [...byListener].sort((a, b) => rank(a) - rank(b))
  const listeners = ranked.map(([listener, routes]) => ({
    name: listener.name,
    protocol: listener.protocol,
    address: (routes.find((route) => route.localAddresses)?.localAddresses ?? addressesOf(listener, document))[0]!,
    port: listener.port,
    routes: routes.filter(isListed).map(({ name }) => name),
  }))
  const pools = new Set(ranked.flatMap(([, routes]) => routes.flatMap(poolsOf)))
  const maintenance = ranked.some(([listener, routes]) =>
    enabledRoutes([listener, routes]).some(
      (route) =>
        isServing(route) && (isInMaintenance(listener, route) || isSiteInMaintenance(document, host, listener.name)),
    ),
  )
  // A redirect to HTTPS that is still enabled does not keep a site in service.
  const listed = ranked.flatMap(([, routes]) => routes.filter(isListed))
  const hasContent = listed.some(isServing)
  const disabled =
    listed.length > 0 &&
    !ranked.flatMap(enabledRoutes).some((route) => isListed(route) && (!hasContent || isServing(route)))
  const poolsInMaintenance = [...pools].filter((name) => closed.has(name))
  return {
    host,
    ...(first !== host && { aliasOf: first }),
    url: urlOf(host, listeners[0]!),
    listeners,
    pools: [...pools],
    ...(disabled && { disabled }),
    ...(maintenance && { maintenance }),
    ...(poolsInMaintenance.length > 0 && { poolsInMaintenance }),
  }
}
