/** What breaks where the settings of a filter are. Pure. */
import type { FilterPlace } from '../../config/schema/filter-settings.ts'
import type { Scope } from './dependency.ts'

/** A listener stands for all its sites, so it is named only where no host name narrows the settings. */
export function scopeOfPlaces(places: readonly FilterPlace[]): Scope {
  const sites = new Set<string>()
  const listeners = new Set<string>()
  for (const { site, listener, route } of places) {
    const hosts = site?.hosts ?? route?.hosts ?? []
    for (const host of hosts) sites.add(host)
    if (hosts.length === 0 && listener !== undefined) listeners.add(listener.name)
  }
  return { sites: [...sites], listeners: [...listeners] }
}
