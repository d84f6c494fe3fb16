/**
 * The rule of inheritance: what a level does not set is inherited from the levels above it, field by field at any depth.
 * Lists of named entries merge by name, and other lists are replaced. `clear` names the fields that a level does not
 * inherit. All that concerns a single field is an annotation in the schema. Pure; workers and the console load it.
 */
import { sameValue } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { guardChecks, inheritedFields, type FieldRule } from './fields.ts'

/** A listener, site, route or path. Its fields have the names that they have in the document. */
export type Level = object

/** The field of a level that names what it does not inherit, such as `rewrite.host`. */
export const clearedBy = (level: Level): readonly string[] => (level as { clear?: readonly string[] }).clear ?? []

/** `rewrite` for `rewrite.host`. */
export const settingOf = (path: string): string => path.split('.')[0]!

/** Whether a level sets a setting, or clears it or one of its fields. */
export const concerns = (level: Level, name: string): boolean =>
  (level as Fields)[name] !== undefined || clearedBy(level).some((path) => settingOf(path) === name)

/**
 * The setting that holds at the last level, with its defaults. Undefined: no level has it.
 * It is the same object for the same settings, unless a level clears one of its fields.
 * @param name a key of `inheritedFields`
 * @param levels the outermost first: listener, site, route, path, longer path
 */
export function inherit<Value = unknown>(name: string, levels: readonly (Level | undefined)[]): Value | undefined {
  const value = writtenValue(name, levels)
  return (isFields(value) ? withDefaults(inheritedFields[name]!, value) : value) as Value | undefined
}

/** `inherit` without the defaults. */
function writtenValue(name: string, levels: readonly (Level | undefined)[]): unknown {
  const overriding = overridingSettings.get(name) ?? []
  let value: unknown
  for (const [at, level] of levels.entries()) {
    if (level === undefined) continue
    const own = level as Fields
    if (overriding.some((other) => changes(own[other], writtenValue(other, levels.slice(0, at))))) value = undefined
    for (const path of clearedBy(level)) {
      const [first, ...rest] = path.split('.')
      if (first === name) value = cleared(inheritedFields[name]!, value, rest)
    }
    value = merged(inheritedFields[name]!, value, own[name])
  }
  return value
}

/** For each setting, those whose `overrides` name it. */
const overridingSettings = new Map(
  Object.keys(inheritedFields).map((name) => [
    name,
    Object.keys(inheritedFields).filter((other) => inheritedFields[other]!.overrides?.includes(name)),
  ]),
)

const changes = (own: unknown, outer: unknown): boolean => own !== undefined && !sameValue(own, outer)

/** `value` without the field at a path, and without the fields that this one overrides. */
export function cleared({ fields }: FieldRule, value: unknown, [key, ...rest]: readonly string[]): unknown {
  if (key === undefined) return undefined
  if (!isFields(value) || value[key] === undefined) return value
  const rule = fields?.[key] ?? {}
  if (rest.length === 0) return without(value, key, ...(rule.overrides ?? []))
  return { ...value, [key]: cleared(rule, value[key], rest) }
}

/** Lays `own` over `outer`. Neither need be valid. What is not merged is not copied either. */
export function merged(rule: FieldRule, outer: unknown, own: unknown): unknown {
  if (own === undefined) return outer
  if (Array.isArray(outer) && Array.isArray(own)) return mergedList(rule, outer, own)
  return rule.fields !== undefined && isFields(outer) && isFields(own) ? mergedGroup(rule, outer, own) : own
}

/** What tells an entry from the others of its list. */
export const identityOf = ({ identifiedBy = {} }: FieldRule, entry: unknown): string =>
  Object.entries(identifiedBy)
    .map(([key, usual]) => String((isFields(entry) ? entry[key] : undefined) ?? usual))
    .join(' ')

function mergedList(rule: FieldRule, outer: readonly unknown[], own: readonly unknown[]): unknown {
  if (rule.identifiedBy === undefined)
    return rule.addsUp ? [...outer, ...own.filter((entry) => !outer.some((other) => sameValue(entry, other)))] : own
  const result = [...outer]
  const positions = new Map(outer.map((entry, at) => [identityOf(rule, entry), at]))
  for (const entry of own) {
    const identity = identityOf(rule, entry)
    const at = positions.get(identity)
    if (at === undefined) result.push(entry)
    else result[at] = merged(rule.entries ?? {}, outer[at], entry)
    // A second entry of this name is appended, so that the validation finds it.
    positions.delete(identity)
  }
  return result
}

interface Memo<Result> {
  readonly next: WeakMap<object, Memo<Result>>
  known?: { readonly result: Result }
}

/** Keeps the results by the identity of their inputs, so that users can keep what they prepare for a result. */
function memoized<Inputs extends object[], Result>(
  compute: (...inputs: Inputs) => Result,
): (...inputs: Inputs) => Result {
  const root: Memo<Result> = { next: new WeakMap() }
  return (...inputs) => {
    let memo = root
    for (const input of inputs) {
      if (!memo.next.has(input)) memo.next.set(input, { next: new WeakMap() })
      memo = memo.next.get(input)!
    }
    return (memo.known ??= { result: compute(...inputs) }).result
  }
}

const mergedGroup = memoized(({ fields = {} }: FieldRule, outer: Fields, own: Fields): Fields => {
  const overridden = Object.entries(fields).flatMap(([key, rule]) =>
    changes(own[key], outer[key] ?? rule.default) ? (rule.overrides ?? []) : [],
  )
  const values = Object.keys({ ...fields, ...own }).map((key) => {
    const rule = fields[key] ?? {}
    const isInherited = rule.inherited !== false && !overridden.includes(key)
    return [key, merged(rule, isInherited ? outer[key] : undefined, own[key])]
  })
  return Object.fromEntries(values.filter(([, value]) => value !== undefined))
})

const withDefaults = memoized(({ fields = {} }: FieldRule, group: Fields): Fields => {
  const result: Record<string, unknown> = {}
  for (const [key, rule] of Object.entries(fields)) {
    const { [key]: value = rule.default } = group
    if (value !== undefined) result[key] = isFields(value) ? withDefaults(rule, value) : value
  }
  return sameValue(result, group) ? group : result
})

const isGiven = (value: unknown): boolean => value !== undefined && !(Array.isArray(value) && value.length === 0)

/**
 * For a guard that consists of several checks: the checks of the listener that a route with this guard does not set
 * itself. They stay a guard of their own, with the listener's counters. Undefined: there are none.
 */
export function remainingChecks<Value extends object>(
  name: string,
  listener: Value | undefined,
  route: Value | undefined,
): Value | undefined {
  const [rule, outer, own] = [guardChecks[name], listener as Fields | undefined, route as Fields | undefined]
  if (rule === undefined || outer === undefined || own === undefined) return undefined
  if (outer['enabled'] === false || own['enabled'] === false) return undefined
  return remainder(rule, outer, own) as Value | undefined
}

const remainder = memoized(({ fields = {} }: FieldRule, outer: Fields, own: Fields): Fields | undefined => {
  const replaced = Object.entries(fields).flatMap(([key, { refuses, addsUp, overrides = [] }]) =>
    refuses && !addsUp && isGiven(own[key]) ? [key, ...overrides] : [],
  )
  const result: Record<string, unknown> = {}
  for (const [key, rule] of Object.entries(fields)) {
    let value = outer[key]
    if (rule.inherited === false || replaced.includes(key)) value = rule.default
    // The route's own guard has its checks, but its exemptions must hold for the listener's too.
    else if (rule.addsUp && !rule.refuses) value = value === true || merged(rule, value, own[key])
    if (value !== undefined) result[key] = value
  }
  return Object.entries(fields).some(([key, { refuses }]) => refuses && isGiven(result[key])) ? result : undefined
})
