/** Changes the host names of a site, and what outside its entry depends on them. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { restricts } from '../../../config/sites/derived-guards.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { without } from '../../../config/values/fields.ts'
import { originOf } from '../../../config/expansion/origins.ts'
import type { EntryRoute } from '../../../config/schema/site-routing.ts'
import { updateExclusions } from './exclusion-hosts.ts'
import { coveredHosts, freeName, listsAny } from '../../../config/sites/route-hosts.ts'
import { rulesFor } from '../../../config/sites/rule-effects.ts'
import { siteMessages } from '../messages/en.ts'
import { readHosts } from './addresses.ts'
import { checkPlacement } from './placement.ts'
import { updateOrder } from './certificates.ts'
import { keepPosition } from './endpoints.ts'
import { closeNames, retarget } from './left-names.ts'
import type { SiteDraft } from './draft.ts'
import { namesBelow } from './entries.ts'
import { rulesWithNames } from './rule-names.ts'

export function* setNames(draft: SiteDraft, texts: readonly string[]): Steps {
  const { out, listeners, host: model } = draft
  const entry = draft.entry!
  const hosts = readHosts(texts, draft.main?.listener.port ?? 443, out)
  const added = hosts.filter((host) => !entry.hosts.includes(host))
  const removed = entry.hosts.filter((host) => !hosts.includes(host))
  const below = namesBelow({ document: draft.document, hosts: added }).filter((name) => !entry.hosts.includes(name))
  const withRules = <Owner extends Pick<Listener, 'rules' | 'responseRules'>>(owner: Owner): Owner =>
    (owner.rules ?? owner.responseRules) && added.length > 0
      ? { ...owner, ...rulesWithNames(owner, model, added) }
      : owner
  const gainsRules = (name: string): boolean =>
    listeners.some((one) => rulesFor(withRules(one).rules, name).length > rulesFor(one.rules, name).length)
  if (below.length > 0 && (restricts(entry) || below.some(gainsRules)))
    out.refuse('/hosts', siteMessages.wildcardCoversSites({ hosts: below.slice(0, 10) }))
  const fresh = added.filter((host) => !entry.redirectFrom?.includes(host))
  for (const listener of fresh.length === 0 ? [] : listeners) yield* checkPlacement(draft, listener, fresh, model)
  refuseRoutesElsewhere(draft, added)
  if (out.problems.length > 0) return

  keepPosition(draft, model, fresh)
  const routes = routesWithCopies(draft, model, fresh).map(withRules)
  const redirectFrom = entry.redirectFrom?.filter((host) => !hosts.includes(host))
  draft.edit(
    ({ redirectFrom: _names, ...rest }) => ({
      ...rest,
      hosts,
      ...(redirectFrom?.length && { redirectFrom }),
      ...(routes.length > 0 && { routes }),
    }),
    '/hosts',
  )
  draft.editListeners(listeners, withRules)
  draft.hosts = hosts
  draft.host = hosts.includes(model) ? model : hosts[0]!
  retarget(draft, removed)
  updateExclusions(draft, listeners, model, added, removed)
  updateOrder(draft, added, removed)
  yield* closeNames(draft, entry, removed, listeners)
  draft.results.push(siteMessages.resultNames({ hosts }))
}

/** Hand-written routes can serve the site on further listeners. A command leaves them alone, so they need new names first. */
function refuseRoutesElsewhere({ stored, listeners, host, out }: SiteDraft, added: readonly string[]): void {
  const homes = new Set(listeners.map(({ name }) => name))
  for (const { name: listener, routes } of stored.listeners.filter(({ name }) => !homes.has(name))) {
    const route = routes.find((one) => listsAny(one, [host]) && coveredHosts(one, added).length < added.length)
    if (route !== undefined)
      out.refuse('/hosts', siteMessages.routeLacksNames({ route: route.name, listener, hosts: added }))
  }
}

/**
 * The entry's routes, with copies of those that apply to `model` by a wildcard or a pattern, but not to the new names.
 * A site that has only some paths gets all the routes that take its other requests.
 */
function routesWithCopies(
  { expansion, listeners, entry }: SiteDraft,
  model: string,
  added: readonly string[],
): EntryRoute[] {
  const { name: site, routes: own = [] } = entry!
  const names = new Set(own.map(({ name }) => name))
  const siteOf = (route: Route): string | undefined => originOf(expansion, route)?.site
  const [front, behind]: [EntryRoute[], EntryRoute[]] = [[], []]
  for (const listener of listeners) {
    const copy = ({ hosts: _hosts, match, ...route }: Route): EntryRoute => {
      const name = freeName(route.name, names)
      names.add(name)
      return { ...route, name, ...(match && { match: without(match, 'hostRegex') }), listeners: [listener.name] }
    }
    const reached = reachedRoutes(listener, model)
    const rest = reached.splice(reached.findLastIndex((route) => siteOf(route) === site) + 1)
    const isLacking = (route: Route): boolean => !siteOf(route) && coveredHosts(route, added).length < added.length
    front.push(...reached.filter(isLacking).map(copy))
    if (added.some((host) => rest.some((route) => !reachedRoutes(listener, host).includes(route))))
      behind.push(...rest.map(copy))
  }
  return [...front, ...own, ...behind]
}
