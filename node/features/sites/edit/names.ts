/** Gives a site further host names, which then take the same routes as its present one. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { mayReroute } from '../../../config/schema/rule-parts.ts'
import {
  coveredHosts,
  isCatchAll,
  isUnconditional,
  listsAny,
  namesOf,
  poolsOf,
} from '../../../config/sites/route-hosts.ts'
import { isEnabled, isGuard } from '../../../config/values/guards.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import { freeName } from '../publish/findings.ts'
import { placementOf } from '../publish/placement.ts'
import type { Claim, SiteDraft } from './draft.ts'
import { addToEntries } from './entries.ts'
import { isSameOutcome } from './probes.ts'
import { rulesWithNames } from './rule-names.ts'
import { ownCatchAlls } from './split.ts'

/** Reports a guard that a change takes requests away from. The user must confirm that. */
export type Bypass = (route: Pick<Route, 'name'>, listener: Listener) => void

export function* addNames(draft: SiteDraft, added: readonly string[], bypass: Bypass): Steps {
  ownCatchAlls(draft)
  addToEntries(draft, added)
  for (const listener of draft.listeners) {
    const isNamed = listener.routes.some((route) => listsAny(route, draft.hosts))
    if (isNamed) yield* checkOtherRoutes(draft, listener, added, bypass)
    const routes = (yield* routesWith(draft, listener, added)).map((route) =>
      (route.rules ?? route.responseRules) && coveredHosts(route, added).length > 0
        ? { ...route, ...rulesWithNames(route, draft.host, added) }
        : route,
    )
    draft.setListener(listener.name, { routes, ...rulesWithNames(listener, draft.host, added) })
    draft.out.steps.push(siteMessages.addsNames({ hosts: added, listener: listener.name }))
  }
}

/** Routes for some requests of a new name may stay in front, which the preview reports. */
export const namesClaim = ({ host: model, hosts }: SiteDraft, added: readonly string[]): Claim => ({
  field: '/hosts',
  text: siteMessages.resultNames({ hosts }),
  covers: ({ host }) => added.includes(host),
  holds: ({ after, afterFor }) =>
    isSameOutcome(after, afterFor(model)) || (after.route !== undefined && !isUnconditional(after.route)),
})

/** Checks the routes that match the new names now. */
function* checkOtherRoutes(
  { host, hosts, out }: SiteDraft,
  listener: Listener,
  added: readonly string[],
  bypass: Bypass,
): Steps {
  const routes = listener.routes.filter(isEnabled)
  const first = routes.findIndex((route) => listsAny(route, hosts))
  const last = routes.findLastIndex((route) => listsAny(route, hosts))
  const { earlier, overtaken, bypassed } = yield* placementOf(routes, added)
  for (const route of [...earlier, ...overtaken]) {
    const names = { route: route.name, listener: listener.name }
    const position = routes.indexOf(route)
    const [taken] = coveredHosts(route, added)
    if (coveredHosts(route, [host]).length > 0) {
      if (position > last && poolsOf(route).length > 0) out.warnings.push(siteMessages.replacesRoute(names))
    } else if (taken !== undefined && isUnconditional(route) && (position < last || listsAny(route, added)))
      out.refuse('/hosts', siteMessages.hostTaken({ host: taken, ...names }))
    else if (position > first && (isGuard(route) || bypassed.includes(route))) bypass(route, listener)
    else if (position > last) out.warnings.push(siteMessages.replacesRoute(names))
    else out.warnings.push(siteMessages.earlierRoutes({ listener: listener.name, routes: [route.name] }))
  }
}

/** A route that reaches the site by a wildcard or a pattern belongs to other sites too, so it is copied. */
function* routesWith({ host, hosts, out }: SiteDraft, listener: Listener, added: readonly string[]): Steps<Route[]> {
  const routes: Route[] = []
  let isReachable = true
  for (const route of listener.routes) {
    yield
    const coversHost = coveredHosts(route, [host]).length > 0
    const guardsAlias =
      !coversHost && coveredHosts(route, hosts).length > 0 && isGuard(route) && !isUnconditional(route)
    const covered = coversHost || guardsAlias ? coveredHosts(route, added) : added
    const missing = added.filter((name) => !covered.includes(name))
    if (listsAny(route, guardsAlias ? hosts : [host]))
      routes.push({ ...route, hosts: [...route.hosts, ...added.filter((name) => !namesOf(route).includes(name))] })
    else if (isReachable && missing.length > 0) {
      const name = freeName(`${missing[0]}-${route.name}`, [...listener.routes, ...routes])
      routes.push(route, {
        ...route,
        name,
        hosts: missing,
        ...(route.match && { match: without(route.match, 'hostRegex') }),
      })
      out.steps.push(siteMessages.copiesRoute({ route: route.name, hosts: missing }))
    } else routes.push(route)
    if (coversHost && isCatchAll(route) && !mayReroute(route)) isReachable = false
  }
  return routes
}

/** Points the monitors that use a removed name at one that remains. */
export function retarget(draft: SiteDraft, removed: readonly string[]): void {
  const { document, hosts, out } = draft
  const host = hosts.find((one) => !one.startsWith('*.'))
  const monitors = document.monitors?.map((monitor) => {
    const url = URL.parse(monitor.url)
    if (url === null || !removed.includes(url.hostname)) return monitor
    if (host === undefined) return out.refuse('/hosts', siteMessages.monitorNeedsHost()) ?? monitor
    url.hostname = host
    out.steps.push(siteMessages.movesMonitor({ name: monitor.name, host }))
    return { ...monitor, url: url.href }
  })
  if (monitors !== undefined) draft.set({ monitors })
}
