/**
 * Up to 0.8.0, a group of settings on a route, site or path was stored with all defaults, and replaced the whole group of
 * the levels above. Such a document keeps its effect, except that a guard or cookie flag that it lost holds again. Pure.
 */
import { inheritedFields } from '../inheritance/fields.ts'
import { clearedBy, inherit, settingOf, type Level } from '../inheritance/inherit.ts'
import { groupsOf, mapLevels, withoutInheritance, type IsPolicy } from '../inheritance/replacement.ts'
import { withoutDefaults, type Tolerance } from '../inheritance/write.ts'
import { sameValue } from '../values/compare.ts'
import { without, type Fields } from '../values/fields.ts'
import { isEnabled } from '../values/guards.ts'
import { withRetriesNumbers } from './pool-retries.ts'
import { isWafTolerated, withSiteExclusions } from './replaced-waf.ts'

function written(name: string, group: Fields): Fields {
  const rule = inheritedFields[name]!
  // A group that lacks a default was stored during the upgrade, as its author wrote it.
  if (Object.entries(rule.fields!).some(([key, field]) => field.default !== undefined && !(key in group))) return group
  // Most files state the mode, and a WAF that blocks must go on blocking if its listener starts to detect.
  const mode = name === 'waf' && isEnabled(group) && { mode: group['mode'] }
  const result = { ...mode, ...withoutDefaults(rule, group) }
  return sameValue(result, group) ? group : result
}

export const keepingEffect = (document: Fields): Fields =>
  withoutInheritance(document, { written, toleranceFor, withInherited: withSiteExclusions })

/** 0.8.0 needs no `clear`, because it inherits nothing within a group, and gives a pool no defaults of a site. */
export function withoutClear(document: Fields): Fields {
  const result = mapLevels(document, (level) => (clearedBy(level).length === 0 ? level : without(level, 'clear')))
  const pools = (result['pools'] ?? []) as readonly Fields[]
  if (!pools.some((pool) => 'clear' in pool)) return result
  return { ...result, pools: pools.map((pool) => ('clear' in pool ? without(pool, 'clear') : pool)) }
}

/** The document as 0.8.0 holds it in memory. */
export const withFilledDefaults = <Document extends Fields>(document: Document): Document =>
  mapLevels(withRetriesNumbers(withoutClear(document)), (level, kind) =>
    groupsOf(level, kind).reduce((owner, name) => ({ ...owner, [name]: inherit(name, [level]) }), level),
  ) as Document

const isStrictFlag = (value: unknown): boolean => value === true || value === 'strict' || value === 'lax'

function toleranceFor(level: Level, isPolicy: IsPolicy): Tolerance {
  return (path, inherited, chain) => {
    const [name, field = ''] = path.split('.') as [string, string?]
    const own = inherit<Fields>(name, [level]) ?? {}
    if (name === 'waf') return isWafTolerated(field, inherited, level, chain, isPolicy)
    if (path === 'auth.claims') return isEnabled(inherit(name, chain))
    if (path === 'persistence.cookie.secure') return inherited === 'always'
    if (name !== 'rewriteResponse') return false
    if (field !== 'cookieFlags') return isStrictFlag(inherited)
    // A named cookie would escape the flags that the level gives to all cookies.
    const hasGeneralFlags = ['cookieSecure', 'cookieHttpOnly', 'cookieSameSite'].some((key) => key in own)
    const isStrict = (entry: Fields): boolean => Object.values(without(entry, 'name')).every(isStrictFlag)
    const isOwn = (entry: Fields): boolean =>
      (own[field] as Fields[] | undefined)?.some((one) => sameValue(one, entry)) === true
    return !hasGeneralFlags && (inherited as Fields[]).every((entry) => isStrict(entry) || isOwn(entry))
  }
}

/** The fields that `toleranceFor` lets a level inherit, although it has their group. */
const protections =
  /^(waf(\.(ruleSet|paranoiaLevel|anomalyThreshold|maxArguments))?|auth\.claims|persistence\.cookie\.secure|rewriteResponse(\.cookie(Secure|HttpOnly|SameSite|Flags))?)$/

/**
 * Whether a level's `clear` keeps its effect if it is stored for 0.8.0.
 * @param loaded the same level after `withoutClear` and `keepingEffect`
 */
export const survivesDowngrade = (level: Level, loaded: Level): boolean =>
  clearedBy(level).every(
    (path) => clearedBy(loaded).includes(path) || (settingOf(path) in level && !protections.test(path)),
  )
