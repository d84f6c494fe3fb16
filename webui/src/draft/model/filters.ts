/** Edits of the settings of edge filters. Pure. */
import { guardChecks, inheritedFields } from '../../../../node/config/inheritance/fields.ts'
import { inherit, settingOf } from '../../../../node/config/inheritance/inherit.ts'
import { withCleared, withSetting } from '../../../../node/config/inheritance/write.ts'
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
 * The settings of a filter in another mode. Turning a filter off keeps what was configured. A route's guard that
 * inherits nothing starts as a copy of the listener's.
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

/** `withMode` for a level that stores only its own fields. @param inherited what the levels above it have */
export function withInheritingMode(
  mode: FilterMode,
  own: Settings | undefined,
  inherited: Settings | undefined,
  initial: Settings = {},
): Settings | undefined {
  if (mode === 'inherit') return undefined
  const settings =
    own === undefined ? (inherited === undefined ? initial : {}) : withOptional(own, 'enabled', undefined)
  return mode === 'on' ? settings : { ...settings, enabled: false }
}

/** Whether a route with its own settings keeps the listener's other checks. */
export const isInheritedInPart = (name: string): boolean => name in guardChecks

/** Whether a route, or else a site or path, inherits the fields of a filter that it does not set. */
export const inheritsFields = (name: string, isRoute: boolean): boolean =>
  inheritedFields[name]?.by === 'all' || (isRoute && inheritedFields[name]?.by === 'routes')

/** For the form of such a filter: the settings with all that they inherit, and the owner after an edit of them. */
export function inheritingForm<Owner extends Filters, Value = Settings>(
  owner: Owner,
  name: string,
  above: readonly Filters[],
): { readonly value: Value | undefined; readonly edited: (next: Value | undefined) => Owner } {
  return { value: inherit<Value>(name, [...above, owner]), edited: (next) => withSetting(owner, name, next, [above]) }
}

/** An owner with other settings of its own. Without them, it clears nothing of the filter either. */
export function withOwnSettings<Owner extends Filters>(owner: Owner, name: string, own: unknown): Owner {
  const next = withOptional(owner, name as keyof Owner, own as never)
  return own === undefined ? withCleared(next, (path) => settingOf(path) !== name) : next
}
