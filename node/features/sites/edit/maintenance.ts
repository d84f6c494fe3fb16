/** Starts and ends the maintenance of a site. Pure. */
import { inherit } from '../../../config/inheritance/inherit.ts'
import { ProblemList } from '../../../config/schema/complete.ts'
import type { Route } from '../../../config/schema/document.ts'
import { isInMaintenance } from '../../../config/filters/maintenance.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { isSiteInMaintenance } from '../../../config/sites/maintenance-scope.ts'
import { listsOnly } from '../../../config/sites/route-hosts.ts'
import { checkNetwork } from '../../../config/values/cidr.ts'
import { without } from '../../../config/values/fields.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { copiedSite } from './stored-copies.ts'
import type { MaintenanceBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import type { PlacedRoute, SiteDraft } from './draft.ts'
import { changeEntries, changeEntry, coveringEntries, ownEntries, withPaths } from './entries.ts'

export const maintainedRoutes = ({ routes }: SiteDraft): PlacedRoute[] =>
  routes.filter(({ route }) => isServing(route) && route.passthrough !== true)

/** The setting that applies, or else the one from the last time. */
export function maintenanceOf(draft: SiteDraft): Route['maintenance'] {
  const ofRoute = inherit<Route['maintenance']>('maintenance', [draft.main?.listener, draft.main?.route])
  const own = ownEntries(draft)[0]?.maintenance
  const all = [own, ...coveringEntries(draft).map(({ maintenance }) => maintenance), ofRoute]
  return all.find(isEnabled) ?? own ?? ofRoute
}

/** The addresses and the page stay in the entry for the next time. */
export function setMaintenance(draft: SiteDraft, wanted: MaintenanceBody): void {
  const { host, hosts, out, results } = draft
  if (wanted.enabled && maintainedRoutes(draft).length === 0)
    return out.refuse('/enabled', siteMessages.nothingServed())
  const networks = new ProblemList()
  for (const [at, network] of (wanted.allow ?? []).entries()) checkNetwork(network, `/allow/${at}`, networks)
  out.problems.push(...networks.problems)
  const { enabled, allow = [], body = '' } = { ...maintenanceOf(draft), ...wanted }
  // Guards add up, so a setting that stayed on a route would stop the clients that may now pass.
  endOnRoutes(draft)
  const withoutMaintenance = <Part extends object>(part: Part): Part => without(part, 'maintenance')
  if (!enabled) changeEntries(draft, ownEntries(draft), (entry) => withPaths(entry, withoutMaintenance))
  const maintenance = { ...(!enabled && { enabled }), allow: [...allow], ...(body !== '' && { body }) }
  const isKept = enabled || allow.length + body.length > 0
  changeEntry(draft, (entry) => (isKept ? { ...entry, maintenance } : withoutMaintenance(entry)))
  results.push(enabled ? siteMessages.resultClosed({ hosts }) : siteMessages.resultOpen({ hosts }))
  if (enabled) {
    const paths = ownEntries(draft)
      .flatMap((entry) => entry.paths ?? [])
      .flatMap(({ path, except }) => (except?.includes('maintenance') ? path : []))
    return void (paths.length > 0 && results.push(siteMessages.resultExcepted({ paths })))
  }
  for (const { listener, route } of maintainedRoutes(draft)) {
    const other = coveringEntries(draft).find((entry) => isEnabled(entry.maintenance))
    if (isSiteInMaintenance(draft.document, host, listener.name))
      return out.refuse('/enabled', siteMessages.otherPolicy({ name: other!.name }))
    if (isInMaintenance(listener, route))
      return out.refuse('/enabled', siteMessages.sharedMaintenance({ route: route.name, listener: listener.name }))
  }
}

/** Ends a maintenance that stands on the site's own routes, as files and releases up to 0.7.0 can write it. */
function endOnRoutes(draft: SiteDraft): void {
  const { document, hosts } = draft
  const isClosed = (route: Route): boolean =>
    isEnabled(route.maintenance) && (listsOnly(route, hosts) || hosts.includes(copiedSite(route)?.host ?? ''))
  const opened = (route: Route): Route | [] =>
    copiedSite(route)?.guards.join() === 'maintenance' ? [] : without(route, 'maintenance')
  const { entry } = draft
  if (entry?.routes?.some(({ maintenance }) => isEnabled(maintenance)))
    draft.edit(() => ({
      ...entry,
      routes: entry.routes!.map((route) => (isEnabled(route.maintenance) ? without(route, 'maintenance') : route)),
    }))
  if (!document.listeners.some(({ routes }) => routes.some(isClosed))) return
  const listeners = draft.stored.listeners.map((listener) =>
    listener.routes.some(isClosed)
      ? { ...listener, routes: listener.routes.flatMap((route) => (isClosed(route) ? opened(route) : route)) }
      : listener,
  )
  draft.set({ listeners })
}
