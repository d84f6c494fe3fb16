/** What breaks where the settings of a filter are. Pure. */
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { type FilterPlace, usesOf } from '../../config/schema/filter-settings.ts'
import type { Scope } from './dependency.ts'

/** A listener stands for all its sites, so it is named only where no host name narrows the settings. */
function scopeOfPlaces(places: readonly FilterPlace[]): Scope {
  const sites = new Set<string>()
  const listeners = new Set<string>()
  for (const { site, listener, route } of places) {
    const hosts = site?.hosts ?? route?.hosts ?? []
    for (const host of hosts) sites.add(host)
    if (hosts.length === 0 && listener !== undefined) listeners.add(listener.name)
  }
  return { sites: [...sites], listeners: [...listeners] }
}

const known = new WeakMap<ExpandedDocument, ReadonlyMap<string | undefined, readonly FilterPlace[]>>()

/** What needs an authentication provider. */
export function scopeOfProvider(document: ExpandedDocument, provider: string): Scope {
  if (!known.has(document))
    known.set(
      document,
      Map.groupBy(usesOf(document, 'auth'), ({ settings }) => settings.provider),
    )
  return scopeOfPlaces(known.get(document)!.get(provider) ?? [])
}
