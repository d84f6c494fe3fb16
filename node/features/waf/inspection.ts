/** Which exclusions weaken inspection as a whole, as opposed to tuning some rules. Pure. */
import { isForm } from './body-exclusion.ts'
import { isForHost } from './exclusion-host.ts'
import { pathMatcher } from './patterns.ts'
import type { WafExclusion } from './schema.ts'

/** The rule of the Core Rule Set that blocks. The others only add to the score. */
export const blockingRule = 949_110

/** The tags of that rule in version 3 or 4, and those of nearly all rules. */
export const generalTags: ReadonlySet<string | undefined> = new Set([
  'OWASP_CRS',
  'anomaly-evaluation',
  'application-multi',
  'attack-generic',
  'language-multi',
  'paranoia-level/1',
  'platform-multi',
])

export function endsInspection({ rule, tag, target, files, method = 'POST', contentType }: WafExclusion): boolean {
  if (files !== true) return target === undefined && (rule === blockingRule || generalTags.has(tag))
  // An entry for uploads alone leaves forms inspected.
  if (contentType === undefined || /^(?:application|multipart|text)\/\*/.test(contentType)) return method === 'POST'
  return isForm({ method, contentType })
}

/** What these exclusions leave inspected of a request. */
export function inspectedPart(
  exclusions: readonly WafExclusion[],
  host: string,
  path: string,
): 'all' | 'head' | 'nothing' {
  const applied = exclusions.filter(
    (one) => endsInspection(one) && isForHost(one.host?.toLowerCase(), host) && pathMatcher(one)(path),
  )
  if (applied.length === 0) return 'all'
  return applied.every(({ files }) => files) ? 'head' : 'nothing'
}
