/** Edits of the settings of edge filters. Pure. */
import { sameValue } from './difference.ts'
import { propertiesOf, withDefaults } from './metadata.ts'
import { withOptional } from './operations.ts'

/** An object of the document whose fields are known from the field metadata. */
export type Settings = Readonly<Record<string, unknown>>

/** A listener or a route, as the owner of filters. */
export type Filters = object

export const settingsOf = (owner: Filters | undefined, name: string) =>
  (owner as Readonly<Record<string, Settings | undefined>> | undefined)?.[name]

/** `inherit`: a route has no settings of its own. */
export type FilterMode = 'inherit' | 'on' | 'off'

export const isOn = (settings: Settings | undefined): boolean => settings !== undefined && settings['enabled'] !== false

/** The path in the field metadata of the field at a JSON pointer. */
export const pathOf = (pointer: string): string => pointer.replace(/\/\d+(?=\/|$)/g, '/[]')

/** A new object with its defaults. Required texts are empty, and a required list of objects has one new entry. */
export function blankAt(path: string): Settings {
  const entriesOf = (item: string): Settings[] => (propertiesOf(item).length === 0 ? [] : [blankAt(item)])
  const required = propertiesOf(path)
    .filter((property) => property.optional !== true && property.default === undefined)
    .map(({ name, type }) => [name, type === 'list' ? entriesOf(`${path}/${name}/[]`) : ''])
  return withDefaults(path as '', Object.fromEntries(required))
}

/** For an optional object: undefined if it has only defaults. A required number that was cleared is null. */
export function unlessBlank(path: string, settings: Settings): Settings | undefined {
  const shown = Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, value === null ? '' : value]))
  return sameValue(shown, blankAt(path)) ? undefined : settings
}

/**
 * The settings of a filter in another mode. Turning a filter off keeps what was configured. A route's settings replace
 * the listener's as a whole, so they start as a copy of those.
 * @param listener of a route: the listener that it inherits from
 * @param initial replaces defaults in new settings. A filter that is turned off and on again does not get it.
 */
export function withMode(
  name: string,
  mode: FilterMode,
  own: Settings | undefined,
  listener?: Filters,
  initial?: Settings,
): Settings | undefined {
  if (mode === 'inherit') return undefined
  const blank = blankAt(`/listeners/[]/${name}`)
  const fresh = { ...blank, ...initial }
  const inherited = settingsOf(listener, name)
  const settings = own && withOptional(own, 'enabled', undefined)
  // What a route that was never configured has while it is off. It agrees with the listener in the fields of `initial`.
  const unset = {
    ...blank,
    ...Object.fromEntries(Object.keys(initial ?? {}).map((key) => [key, (inherited ?? fresh)[key]])),
  }
  const kept = sameValue(settings, unset) ? undefined : settings
  if (mode === 'on') return withOptional<Settings, string>(kept ?? inherited ?? fresh, 'enabled', undefined)
  return kept === undefined && listener === undefined ? undefined : { ...(kept ?? unset), enabled: false }
}

/** Whether a route with its own settings keeps the listener's other guards (node/config/filters/resolve.ts). */
export const isInheritedInPart = (name: string): boolean => ['access', 'ban', 'geo'].includes(name)
