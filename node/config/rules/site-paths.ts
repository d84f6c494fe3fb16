/** Refuses the paths of a site that would not match, and the settings in them that would have no effect. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Message } from '../../../messages/message.ts'
import { conditionsOfPath } from '../expansion/path-conditions.ts'
import { inherit } from '../inheritance/inherit.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { SitePath, SitePolicy } from '../schema/site.ts'
import { endsBlocking, isEnabled, raisesBodyLimit, siteGuardNames } from '../values/guards.ts'
import { canonicalPath, dotSegment } from '../values/path.ts'
import { same } from '../values/same.ts'
import { conditionTexts, coversUrls, hasPathConditions, leastSpecificFirst, pathKey } from '../values/site-path.ts'
import { checkMatch } from './route.ts'

type Guard = (typeof siteGuardNames)[number]
type Settings = Partial<SitePath>

const withSlash = (path: string): string => (path.endsWith('/') ? path : `${path}/`)

export function checkSitePaths(site: SitePolicy, listField: string, out: ProblemList): void {
  const { paths = [] } = site
  const inAnyCase = new Map(paths.map((path) => [path, { ...path, path: canonicalPath(path.path).toLowerCase() }]))
  const ordered = leastSpecificFirst(paths)
  const keys = paths.map((path) =>
    pathKey({ ...path, path: path.exact ? canonicalPath(path.path) : withSlash(canonicalPath(path.path)) }),
  )
  for (const [index, path] of paths.entries()) {
    const field = `${listField}/${index}`
    const twin = paths.find((one, at) => at < index && keys[at] === keys[index] && !areTwoExceptions(one, path))
    const twice =
      same(twin?.match, path.match) || !hasCredential(path)
        ? siteRuleMessages.pathTwice
        : siteRuleMessages.pathsDifferInSecret
    const fault = faultOf(path.path) ?? (twin && twice({ path: pathKey(twin) }))
    if (fault !== undefined) out.add(`${field}/path`, fault)
    if (path.status !== undefined && !path.deny)
      out.add(`${field}/status`, rulesMessages.needsField({ field: 'deny: true' }))
    const conditions = conditionsOfPath(path)
    if (conditions !== undefined) checkMatch({ match: conditions }, undefined, field, out)
    const own = inAnyCase.get(path)!
    const above = ordered.slice(0, ordered.indexOf(path)).filter((one) => {
      const other = inAnyCase.get(one)!
      return coversUrls(other, own) && (conditions !== undefined || !coversUrls(own, other))
    })
    checkExceptions(path, [site, ...above], field, out)
    const outer = [site, ...above.filter((one) => !hasPathConditions(one))]
    for (const guard of siteGuardNames)
      if (triesToRelax(guard, path, outer)) out.add(`${field}/${guard}`, siteRuleMessages.needsExcept({ guard }))
  }
}

/** The identity of a path has `*` in place of a credential. */
const hasCredential = (path: SitePath): boolean => conditionTexts(path).some((text) => /[=~]\*(,|$)/.test(text))

/** An exception matches one spelling, so each spelling needs an entry. */
const areTwoExceptions = (a: SitePath, b: SitePath): boolean =>
  a.except !== undefined && b.except !== undefined && withSlash(a.path) !== withSlash(b.path)

function faultOf(path: string): Message | undefined {
  if (path.includes('*')) return siteRuleMessages.pathWildcard()
  if (path.includes('//')) return siteRuleMessages.pathEmptySegment()
  return dotSegment.test(path) ? rulesMessages.pathDotSegment() : undefined
}

/** An exception may wait for maintenance, or for a guard that has `enabled: false`. It may also lift a listener's body limit. */
function checkExceptions({ except = [] }: SitePath, outer: readonly Settings[], field: string, out: ProblemList): void {
  for (const [at, guard] of except.entries()) {
    if (except.indexOf(guard) < at) out.add(`${field}/except/${at}`, siteRuleMessages.listedTwice({ name: guard }))
    else if (guard !== 'maintenance' && guard !== 'maxRequestBodyBytes' && !outer.some((settings) => settings[guard]))
      out.add(`${field}/except/${at}`, siteRuleMessages.liftsNothing({ guard }))
  }
}

/** Whether a path has a weaker setting than one that still applies to it. @param outer the site, then shorter paths */
function triesToRelax(guard: Guard, path: SitePath, outer: readonly Settings[]): boolean {
  if (path[guard] === undefined || path.except?.includes(guard)) return false
  // Refused at once, so that it cannot block the start of the site's maintenance later.
  if (guard === 'maintenance') return !isEnabled(path.maintenance)
  const lifted = outer.findLastIndex(
    (one) => one.except?.includes(guard) && withSlash(path.path).startsWith(withSlash(one.path!)),
  )
  return outer.some(
    (settings, at) => at >= lifted && isOn(settings[guard]) && relaxes(guard, path, outer.slice(0, at + 1)),
  )
}

const isOn = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : isEnabled(value))

/** Whether a setting has no effect beside that of the last of `levels`. Any other guard adds a check of its own. */
function relaxes(guard: Guard, path: Settings, levels: readonly Settings[]): boolean {
  if (!isOn(path[guard])) return true
  if (guard === 'maxRequestBodyBytes') return raisesBodyLimit(levels.at(-1)![guard]!, path[guard]!)
  return guard === 'waf' && endsBlocking(inherit('waf', levels)!, inherit('waf', [...levels, path])!)
}
