/** Where a document has settings of filters. Workers may import only the types of this file. */
import type { EffectiveDocument, ExpandedDocument, Listener, Route, Sections } from './document.ts'
import { filterFields } from './feature-fields.ts'
import { inheritedFields } from '../inheritance/fields.ts'
import { concerns, inherit } from '../inheritance/inherit.ts'
import { Levels, type Chain } from '../inheritance/levels.ts'
import { sameValue } from '../values/compare.ts'
import { isEnabled } from '../values/guards.ts'
import { perPart } from '../values/per-part.ts'
import { sitePartsWith } from './site-parts.ts'
import type { SitePath, SitePolicy } from './site.ts'

export type FilterName = keyof typeof filterFields
export type FilterSettings = Pick<Listener, FilterName>
export type SettingsOf<Name extends FilterName> = NonNullable<FilterSettings[Name]>

export const filterNames = Object.keys(filterFields) as FilterName[]

/** The filters of a listener or route as they are written. `inherit` makes complete settings of them. */
export type WrittenFilters = Pick<Route, FilterName | 'clear'>

/** The settings of a listener or a route, without its other fields. */
export function filterSettingsOf(owner: WrittenFilters): {
  readonly [Name in keyof Required<WrittenFilters>]: WrittenFilters[Name] | undefined
} {
  const settings: Record<string, unknown> = { clear: owner.clear }
  for (const name of filterNames) settings[name] = owner[name]
  return settings as ReturnType<typeof filterSettingsOf>
}

/** Where settings are written. Without a route or path, they are the listener's or the site's own. */
export type FilterPlace =
  | {
      readonly listener: Listener
      readonly route: Listener['routes'][number] | undefined
      readonly site?: undefined
      readonly path?: undefined
    }
  | {
      readonly listener?: undefined
      readonly route?: undefined
      readonly site: SitePolicy
      readonly path: SitePath | undefined
    }

export type FilterUse<Name extends FilterName> = FilterPlace & {
  /** With what the place inherits, and with the defaults. */
  readonly settings: SettingsOf<Name>
  /** JSON pointer of the settings. */
  readonly field: string
}

const fieldsOfRoutes = perPart((routes: Listener['routes']) => {
  const names = new Set<string>()
  for (const route of routes) for (const name of Object.keys(route)) names.add(name)
  return names
})

/**
 * Every listener, route, site and path that sets a filter or clears one of its fields, and has not turned it off. A place
 * comes more than once if it inherits different settings, as a site can on two listeners.
 */
export function usesOf<Name extends FilterName>(
  document: Sections<ExpandedDocument, 'listeners' | 'sites'>,
  name: Name,
): FilterUse<Name>[] {
  const uses: FilterUse<Name>[] = []
  const inheritedBy = inheritedFields[name]?.by
  let levels: Levels | undefined
  const add = (place: FilterPlace, owner: WrittenFilters, field: string): void => {
    const inherits = place.site === undefined ? place.route !== undefined && inheritedBy : inheritedBy === 'all'
    const all = inherits
      ? chainsAbove((levels ??= new Levels(document, name, true)), place).map((chain) =>
          inherit(name, [...chain, owner]),
        )
      : [owner[name]]
    const found: SettingsOf<Name>[] = []
    for (const settings of all as SettingsOf<Name>[])
      if (isEnabled(settings) && !found.some((other) => sameValue(settings, other))) found.push(settings)
    for (const settings of found) uses.push({ ...place, settings, field: `${field}/${name}` })
  }
  for (const [i, listener] of document.listeners.entries()) {
    const { routes } = listener
    if (listener[name] !== undefined) add({ listener, route: undefined }, listener, `/listeners/${i}`)
    const known = routes.length > 1 && Object.isFrozen(routes) ? fieldsOfRoutes(routes) : undefined
    if (known !== undefined && !known.has(name) && !known.has('clear')) continue
    for (const [j, route] of routes.entries())
      if (concerns(route, name)) add({ listener, route }, route, `/listeners/${i}/routes/${j}`)
  }
  const clearing = sitePartsWith(document, 'clear').filter(({ owner }) => !(name in owner) && concerns(owner, name))
  for (const { site, path, owner, field } of [...sitePartsWith(document, name), ...clearing])
    add({ site, path }, owner, field)
  return uses
}

function chainsAbove(levels: Levels, { listener, route, site, path }: FilterPlace): Chain[] {
  if (site === undefined) return levels.aboveRoute(listener, route!)
  return path === undefined ? levels.aboveSite(site) : levels.abovePath(site, path)
}

/** The listeners on which the settings at any of these places can apply, in the document's order. */
export function listenersUsing(
  { listeners }: Sections<EffectiveDocument, 'listeners'>,
  places: readonly FilterPlace[],
): Listener[] {
  const names = new Set(places.flatMap(({ listener, site }) => listener?.name ?? site?.listeners ?? []))
  const isOnAll = places.some(({ site }) => site !== undefined && site.listeners === undefined)
  return listeners.filter(({ name, protocol }) => names.has(name) || (isOnAll && protocol.startsWith('http')))
}
