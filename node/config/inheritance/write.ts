/** The reverse of `inherit`: what a level must set and clear to get a certain setting. Pure; the console loads it. */
import { sameValue } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { inheritedFields, type FieldRule } from './fields.ts'
import { clearedBy, inherit, type Level } from './inherit.ts'
import type { Chain } from './levels.ts'

/** Whether a field may have the value that it inherits from a chain, although another one is wanted. */
export type Tolerance = (path: string, inherited: unknown, chain: Chain) => boolean

const valueAt = (value: unknown, path: readonly string[]): unknown =>
  path.reduce((group, key) => (isFields(group) ? group[key] : undefined), value)

function withValue(group: unknown, [key, ...rest]: readonly string[], value: unknown): unknown {
  if (key === undefined) return value
  const fields = isFields(group) ? group : {}
  const inner = withValue(fields[key], rest, value)
  return inner === undefined ? without(fields, key) : { ...fields, [key]: inner }
}

/** A level whose `clear` has only the entries that `keeps` accepts, and those of `added`. */
export function withCleared<Owner extends Level>(
  level: Owner,
  keeps: (path: string) => boolean,
  ...added: readonly string[]
): Owner {
  const clear = [...clearedBy(level).filter(keeps), ...added]
  return clear.length === 0 ? without(level, 'clear') : { ...level, clear }
}

/** A route's guard as a site or path must have it. There it inherits nothing, unless it runs only once. */
export const guardForSite = (name: string, route: Level, listener?: Level): unknown =>
  inheritedFields[name]?.by === 'routes' ? inherit(name, [listener, route]) : (route as Fields)[name]

/** A group without the fields that have their defaults. */
export function withoutDefaults({ fields = {} }: FieldRule, group: Fields): Fields {
  const given = Object.entries(group).filter(([key, value]) => !sameValue(value, fields[key]?.default))
  return Object.fromEntries(
    given.map(([key, value]) => [key, isFields(value) ? withoutDefaults(fields[key] ?? {}, value) : value]),
  )
}

/**
 * A level that has the setting `wanted` below each of the chains. It sets or clears only the fields that would
 * differ. The level itself if nothing has to change.
 * @param wanted complete, as from `inherit`
 */
export function withSetting<Owner extends Level>(
  level: Owner,
  name: string,
  wanted: unknown,
  chains: readonly Chain[],
  tolerates: Tolerance = () => false,
): Owner {
  const adjusted = (owner: Owner, rule: FieldRule, path: readonly string[]): Owner => {
    const [value, text] = [valueAt(wanted, path), [name, ...path].join('.')]
    const resultOf = (candidate: Owner, chain: Chain): unknown => valueAt(inherit(name, [...chain, candidate]), path)
    const fits = (candidate: Owner): boolean =>
      chains.every((chain) => {
        const result = resultOf(candidate, chain)
        return sameValue(result, value) || tolerates(text, result, chain)
      })
    if (fits(owner)) return owner
    const setting = (own: unknown): Owner => withValue(owner, [name, ...path], own) as Owner
    if (rule.fields !== undefined && isFields(value)) {
      const start = chains.some((chain) => resultOf(owner, chain) === undefined) ? setting({}) : owner
      return Object.entries(rule.fields).reduce((next, [key, inner]) => adjusted(next, inner, [...path, key]), start)
    }
    const isOther = (one: string): boolean => one !== text
    const inherited = resultOf(setting(undefined), chains[0] ?? [])
    const added =
      Array.isArray(value) && Array.isArray(inherited)
        ? value.filter((entry) => !inherited.some((other) => sameValue(entry, other)))
        : value
    const candidates = [added, value].map((own) => withCleared(setting(own), isOther))
    return (
      candidates.find(fits) ?? withCleared(setting(sameValue(value, rule.default) ? undefined : value), isOther, text)
    )
  }
  return adjusted(level, inheritedFields[name]!, [])
}
