/** Finds changes that take requests away from a site's scripts, and lists what sites refuse. Pure. */
import { hostsMayOverlap } from '../../config/overlap/overlap.ts'
import type { ExpandedDocument, Listener } from '../../config/schema/document.ts'
import { sitePartsWith } from '../../config/schema/site-parts.ts'
import type { SitePath, SitePolicy } from '../../config/schema/site.ts'
import { holdsOn, siteIndexOf } from '../../config/sites/site-index.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { same } from '../../config/values/same.ts'
import { mapsReadBy, type Reference, type Route, selectionOf } from './route-scope.ts'
import { retargets } from '../../config/schema/rule-parts.ts'
import { hasPathConditions, leastSpecificFirst, pathKey } from '../../config/values/site-path.ts'

/** All that decides which requests a path gets, also the credentials that its identity lacks. */
const selectorOf = ({ path, exact, match }: SitePath, document: ExpandedDocument): string =>
  JSON.stringify([path, exact, match, match && mapsReadBy(match, document)])

/** The exceptions from a guard. Which paths with conditions one of them lifts depends on their order. */
function exceptedPaths(site: SitePolicy, guard: 'scripts' | 'deny', document: ExpandedDocument): string[] {
  const paths = leastSpecificFirst(site.paths)
  const lifted = (path: SitePath): string[] =>
    paths.slice(0, paths.indexOf(path)).flatMap((one) => (one[guard] && hasPathConditions(one) ? pathKey(one) : []))
  return paths
    .filter(({ except }) => except?.includes(guard))
    .map((path) => [selectorOf(path, document), ...(hasPathConditions(path) ? lifted(path) : [])].join(' '))
    .sort()
}

const scriptScopeOf = (site: SitePolicy, document: ExpandedDocument): unknown => [
  site.hosts,
  site.listeners,
  exceptedPaths(site, 'scripts', document),
  (site.paths ?? []).flatMap((path) => (path.scripts && path.match ? selectorOf(path, document) : [])).sort(),
]

/** What leads around a site's scripts: TLS passthrough, or a rewrite of a path that has an exception. */
function detoursOf({ routes, rules = [] }: Listener, site: SitePolicy, document: ExpandedDocument): unknown[] {
  const hasExceptions = exceptedPaths(site, 'scripts', document).length > 0
  const rewriting = hasExceptions
    ? [
        ...entriesWith(routes, 'rewrite'),
        ...entriesWith(routes, 'rules').filter(([, one]) => one.rules!.some(retargets)),
      ]
    : []
  const detours = [...entriesWith(routes, 'passthrough'), ...rewriting]
    .filter(([, route]) => hostsMayOverlap(route, { hosts: site.hosts }))
    .map(([, route]) => selectionOf(route, document))
  // A rule can edit what the conditions of a path test.
  const isConditional = site.paths?.some((path) => path.match && (path.scripts || path.except?.includes('scripts')))
  return (hasExceptions && rules.some(retargets)) || (isConditional && rules.length > 0)
    ? [...detours, rules, mapsReadBy(rules, document)]
    : detours
}

/** The first site or listener of `after` that changes which requests the scripts of a site get. */
export function bypassedSiteScript(before: ExpandedDocument, after: ExpandedDocument): Reference | undefined {
  const parts = sitePartsWith(after, 'scripts').filter(({ owner }) => owner.scripts!.length > 0)
  if (parts.length === 0) return undefined
  const known = new Map(before.listeners.map((listener) => [listener.name, listener]))
  const hasSameMaps = same(before.maps, after.maps)
  const suspects = after.listeners.filter((one) => !hasSameMaps || one !== known.get(one.name))
  for (const { site, field: owner } of parts) {
    const field = `${owner}/scripts`
    const former = siteIndexOf(before.sites).byName.get(site.name)
    if (former === undefined || !same(scriptScopeOf(former, before), scriptScopeOf(site, after)))
      return { name: site.name, field }
    for (const listener of suspects.filter(({ name }) => holdsOn(site, name))) {
      const old = known.get(listener.name)
      const readsAlike = same(old?.clientAddress, listener.clientAddress)
      if (!readsAlike || !same(old ? detoursOf(old, site, before) : [], detoursOf(listener, site, after)))
        return { name: listener.name, field }
    }
  }
  return undefined
}

/** One value for each host and path that sites refuse on a route, or without `route` on the default pool. */
export function siteDenials(document: ExpandedDocument, listener: string, route: Route | undefined): string[] {
  return entriesWith(document.sites ?? [], 'paths').flatMap(([, site]) => {
    const hosts = site.hosts.filter((host) => route === undefined || hostsMayOverlap(route, { hosts: [host] }))
    if (hosts.length === 0 || !holdsOn(site, listener)) return []
    const exceptions = exceptedPaths(site, 'deny', document)
    return site.paths!.flatMap((path) =>
      path.deny ? hosts.map((host) => [host, selectorOf(path, document), ...exceptions].join(' ')) : [],
    )
  })
}
