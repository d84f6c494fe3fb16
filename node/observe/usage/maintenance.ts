/** What is in maintenance, computed once for each revision: a listener may have thousands of routes. Pure. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { type MaintenanceScope, maintenanceScopeOf } from '../../config/schema/maintenance.ts'

const known = new WeakMap<object, { readonly maps: unknown; readonly scope: MaintenanceScope }>()

export function maintenanceIn(document: ConfigurationDocument): MaintenanceScope {
  const { listeners, maps } = document
  let entry = known.get(listeners)
  if (entry === undefined || entry.maps !== maps)
    known.set(listeners, (entry = { maps, scope: maintenanceScopeOf(document) }))
  return entry.scope
}

/** Those with their own maintenance mode, and those whose routes are all in maintenance. */
export function poolsInMaintenance(document: ConfigurationDocument): string[] {
  const { pools } = maintenanceIn(document)
  return document.pools
    .filter(({ name, maintenance }) => maintenance?.enabled || pools.has(name))
    .map(({ name }) => name)
}
