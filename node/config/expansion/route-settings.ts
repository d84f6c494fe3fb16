/** Gives a derived route the settings of a site or path. Pure. */
import { inheritedFields } from '../inheritance/fields.ts'
import { concerns, inherit, type Level } from '../inheritance/inherit.ts'
import type { Route } from '../schema/document.ts'
import { sameValue } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { declaredKindOf } from '../values/route-kinds.ts'
import { routeKindsByField, routeSettingNames } from './shapes.ts'

/** Whether a route with this action uses a field. */
export const usesField = (route: Route, name: string): boolean =>
  routeKindsByField[name]?.includes(declaredKindOf('http', route)) ?? true

/** A route without the inherited fields that its action does not use, such as `timeouts` beside `respond`. */
export const withUsedFields = (route: Route): Route =>
  without(route, ...Object.keys(route).filter((name) => !usesField(route, name)))

/** The lists that are not inherited add up, the outer level's first. */
function settingOf(name: string, route: Route, level: Level): unknown {
  const value = name in inheritedFields ? inherit(name, [route, level]) : undefined
  // Sites correct redirects unless they say otherwise, and routes do not.
  if (name === 'rewriteRedirects') return value !== false || undefined
  // A mirror ends with its pool. Unlike other empty groups, an empty `accessLog` has an effect.
  if (name === 'mirror' && !(isFields(value) && 'pool' in value)) return undefined
  if (name in inheritedFields) return isFields(value) && name !== 'accessLog' && isEmpty(value) ? undefined : value
  const [outer = [], own = []] = [route, level].map((one) => (one as Fields)[name] as unknown[] | undefined)
  return [...outer, ...own.filter((entry) => !outer.some((other) => sameValue(entry, other)))]
}

const isEmpty = (value: Fields): boolean => Object.keys(value).length === 0

/** Lays the settings of `level` over those of a route. */
export const withSettings = (route: Route, level: Level, names: readonly string[] = routeSettingNames): Route =>
  names
    .filter((name) => concerns(level, name))
    .reduce((result, name) => {
      const value = settingOf(name, result, level)
      return value === undefined ? without(result, name) : { ...result, [name]: value }
    }, route)
