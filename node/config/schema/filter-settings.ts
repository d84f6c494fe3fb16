/** Where a document has settings of filters. Workers may import only the types of this file. */
import type { ConfigurationDocument, Listener } from './document.ts'
import { filterFields } from './feature-fields.ts'
import { perPart } from '../values/per-part.ts'
import { sitePartsWith } from './site-parts.ts'
import type { SitePath, SitePolicy } from './site.ts'

export type FilterName = keyof typeof filterFields
export type FilterSettings = Pick<Listener, FilterName>
export type SettingsOf<Name extends FilterName> = NonNullable<FilterSettings[Name]>

export const filterNames = Object.keys(filterFields) as FilterName[]

/** The settings of a listener or a route, without its other fields. */
export function filterSettingsOf(owner: FilterSettings): {
  readonly [Name in FilterName]: FilterSettings[Name] | undefined
} {
  const settings: Record<string, unknown> = {}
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
  readonly settings: SettingsOf<Name>
  /** JSON pointer of the settings. */
  readonly field: string
}

const fieldsOfRoutes = perPart((routes: Listener['routes']) => {
  const names = new Set<string>()
  for (const route of routes) for (const name of Object.keys(route)) names.add(name)
  return names
})

/** Every listener, route, site and path that has its own settings for a filter, and has not turned it off. */
export function usesOf<Name extends FilterName>(
  document: Pick<ConfigurationDocument, 'listeners' | 'sites'>,
  name: Name,
): FilterUse<Name>[] {
  const uses: FilterUse<Name>[] = []
  for (const [i, listener] of document.listeners.entries()) {
    const { routes } = listener
    const end = routes.length > 1 && Object.isFrozen(routes) && !fieldsOfRoutes(routes).has(name) ? 0 : routes.length
    for (let j = -1; j < end; j++) {
      const route = j < 0 ? undefined : listener.routes[j]
      const owner: FilterSettings = route ?? listener
      const settings = owner[name]
      if (settings === undefined || settings.enabled === false) continue
      const field = route === undefined ? `/listeners/${i}/${name}` : `/listeners/${i}/routes/${j}/${name}`
      uses.push({ settings, listener, route, field })
    }
  }
  for (const { site, path, owner, field } of sitePartsWith(document, name)) {
    const settings = (owner as FilterSettings)[name]!
    if (settings.enabled !== false) uses.push({ settings, site, path, field: `${field}/${name}` })
  }
  return uses
}

/** The listeners on which the settings at any of these places can apply, in the document's order. */
export function listenersUsing(
  { listeners }: Pick<ConfigurationDocument, 'listeners'>,
  places: readonly FilterPlace[],
): Listener[] {
  const names = new Set(places.flatMap(({ listener, site }) => listener?.name ?? site?.listeners ?? []))
  const isOnAll = places.some(({ site }) => site !== undefined && site.listeners === undefined)
  return listeners.filter(({ name, protocol }) => names.has(name) || (isOnAll && protocol.startsWith('http')))
}
