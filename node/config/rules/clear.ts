/** Validates `clear` of routes, sites and paths: each entry names a field that the level would inherit. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { inheritedFields, type FieldRule } from '../inheritance/fields.ts'
import { clearedBy, settingOf, type Level } from '../inheritance/inherit.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import { siteGuardNames } from '../values/guards.ts'
import { entriesWith } from '../values/per-part.ts'
import { nearest, withSuggestion } from '../values/suggest.ts'

/** The dotted names of all fields at any depth, other than those that are never inherited. */
export const pathsIn = (fields: FieldRule['fields'] = {}): string[] =>
  Object.entries(fields).flatMap(([key, rule]) =>
    rule.inherited === false ? [] : [key, ...pathsIn(rule.fields).map((path) => `${key}.${path}`)],
  )

const isGuard = (path: string): boolean => siteGuardNames.some((name) => name === path)

const clearableBy = (...by: FieldRule['by'][]): ReadonlySet<string> =>
  new Set(
    pathsIn(inheritedFields).filter((path) => by.includes(inheritedFields[settingOf(path)]!.by) && !isGuard(path)),
  )

const clearable = {
  route: clearableBy('all', 'routes'),
  site: clearableBy('all'),
  path: clearableBy('all', 'paths', 'pools'),
}

/** @param stored its sites are not expanded */
export function checkClear(stored: ConfigurationDocument, out: ProblemList): void {
  const check = (level: Level, known: ReadonlySet<string>, field: string): void => {
    for (const [at, name] of clearedBy(level).entries()) {
      if (known.has(name)) continue
      const message = isGuard(name) ? rulesMessages.clearsGuard({ name }) : rulesMessages.notInherited({ name })
      out.add(`${field}/clear/${at}`, withSuggestion(message, isGuard(name) ? undefined : nearest(name, known)))
    }
  }
  for (const [i, { routes }] of stored.listeners.entries())
    for (const [j, route] of entriesWith(routes, 'clear')) check(route, clearable.route, `/listeners/${i}/routes/${j}`)
  for (const [i, site] of (stored.sites ?? []).entries()) {
    if (out.unchanged.has(site)) continue
    check(site, clearable.site, `/sites/${i}`)
    for (const [j, route] of site.routes?.entries() ?? []) check(route, clearable.route, `/sites/${i}/routes/${j}`)
    for (const [j, path] of site.paths?.entries() ?? []) check(path, clearable.path, `/sites/${i}/paths/${j}`)
  }
}
