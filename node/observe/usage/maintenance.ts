/** What is in maintenance, computed once for each revision: a listener may have thousands of routes. Pure. */
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { MaintenanceScope } from '../../config/schema/maintenance.ts'
import { maintenanceScopeOf } from '../../config/filters/maintenance.ts'

const known = new WeakMap<
  object,
  { readonly maps: unknown; readonly sites: unknown; readonly scope: MaintenanceScope }
>()

export function maintenanceIn(document: ExpandedDocument): MaintenanceScope {
  const { listeners, maps, sites } = document
  let entry = known.get(listeners)
  if (entry === undefined || entry.maps !== maps || entry.sites !== sites)
    known.set(listeners, (entry = { maps, sites, scope: maintenanceScopeOf(document) }))
  return entry.scope
}

/** Those with their own maintenance mode, and those whose routes are all in maintenance. */
export function poolsInMaintenance(document: ExpandedDocument): string[] {
  const { pools } = maintenanceIn(document)
  return document.pools
    .filter(({ name, maintenance }) => maintenance?.enabled || pools.has(name))
    .map(({ name }) => name)
}
