/** Finds the routes whose requests get another site policy. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { derivedGuardsOf } from '../../config/sites/derived-guards.ts'
import { isHttp, reachedRoutes, routesWithDefault } from '../../config/sites/reach.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { changesHosts } from '../../config/sites/rule-effects.ts'
import { holdsOn, SiteIndex } from '../../config/sites/site-index.ts'
import { same } from '../../config/values/same.ts'

/** With more changed hosts, every route counts as affected. */
const maxFollowedHosts = 256

/** Both versions of the sites that differ. */
export function editedSites(
  { sites: before = [] }: EffectiveDocument,
  { sites: after = [] }: EffectiveDocument,
): SitePolicy[] {
  const missingIn = (others: readonly SitePolicy[], sites: readonly SitePolicy[]): SitePolicy[] => {
    const byName = new Map(others.map((site) => [site.name, site]))
    return sites.filter((site) => !same(site, byName.get(site.name)))
  }
  return [...missingIn(after, before), ...missingIn(before, after)]
}

/** By listener, the names of the routes on which these sites apply. The default pool has the empty name. */
export function* routesOfSites(
  document: EffectiveDocument,
  sites: readonly SitePolicy[],
): Steps<Map<string, Set<string>>> {
  const byListener = new Map<string, Set<string>>()
  if (sites.length === 0) return byListener
  const index = new SiteIndex(sites)
  const derived = yield* derivedGuardsOf(document)
  for (const listener of document.listeners.filter(isHttp)) {
    yield
    const hosts = sites.filter((site) => holdsOn(site, listener.name)).flatMap((site) => site.hosts)
    if (hosts.length === 0) continue
    const all = routesWithDefault(listener)
    const routes =
      hosts.length > maxFollowedHosts || changesHosts(listener)
        ? all
        : [
            ...hosts.flatMap((host) => reachedRoutes(listener, host.toLowerCase())),
            ...all.filter(
              (route) =>
                index.hasWildcards && namesOf(route).some((host) => index.covering(host, listener.name).length > 0),
            ),
          ]
    const names = new Set(routes.map((route) => (route === all[listener.routes.length] ? '' : route.name)))
    for (const [route, guard] of derived.byListener.get(listener.name) ?? [])
      if (guard.refusesAll || guard.sites.some((name) => index.byName.has(name))) names.add(route)
    byListener.set(listener.name, names)
  }
  return byListener
}
