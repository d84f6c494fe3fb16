/** Refuses the paths of a site that would not match, and the settings in them that would have no effect. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Message } from '../../../messages/message.ts'
import { inherit } from '../inheritance/inherit.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { SitePath, SitePolicy } from '../schema/site.ts'
import { endsBlocking, isEnabled, raisesBodyLimit, siteGuardNames } from '../values/guards.ts'
import { canonicalPath, dotSegment } from '../values/path.ts'

type Guard = (typeof siteGuardNames)[number]
type Settings = Partial<SitePath>

const withSlash = (path: string): string => (path.endsWith('/') ? path : `${path}/`)

export function checkSitePaths(site: SitePolicy, listField: string, out: ProblemList): void {
  const entries = (site.paths ?? []).map((path) => ({
    path,
    prefix: withSlash(canonicalPath(path.path).toLowerCase()),
  }))
  const shortestFirst = entries.toSorted((a, b) => a.prefix.length - b.prefix.length)
  for (const [index, { path, prefix }] of entries.entries()) {
    const field = `${listField}/${index}`
    const twin = entries.find(
      (one, at) =>
        at < index &&
        withSlash(canonicalPath(one.path.path)) === withSlash(canonicalPath(path.path)) &&
        !areTwoExceptions(one.path, path),
    )
    const fault = faultOf(path.path) ?? (twin && siteRuleMessages.pathTwice({ path: twin.path.path }))
    if (fault !== undefined) out.add(`${field}/path`, fault)
    if (path.status !== undefined && !path.deny)
      out.add(`${field}/status`, rulesMessages.needsField({ field: 'deny: true' }))
    const shorter = shortestFirst.filter((one) => one.prefix !== prefix && prefix.startsWith(one.prefix))
    const outer = [site, ...shorter.map((one) => one.path)]
    checkExceptions(path, outer, field, out)
    for (const guard of siteGuardNames)
      if (triesToRelax(guard, path, outer)) out.add(`${field}/${guard}`, siteRuleMessages.needsExcept({ guard }))
  }
}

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
