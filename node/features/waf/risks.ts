/** Body limits that a blocking WAF keeps requests from reaching, for the effects of a change. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { Hazard } from '../../changes/review/model/hazard.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { SitePath, SitePolicy } from '../../config/schema/site.ts'
import { layersOf } from '../../config/sites/policy.ts'
import { listenersOf, reachedRoutes } from '../../config/sites/reach.ts'
import { poolsOf } from '../../config/sites/route-hosts.ts'
import { isBelow, prefixOf, takesAll } from '../../config/sites/route-paths.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { wafMessages } from './messages/en.ts'
import { resolveFilter } from '../../config/filters/resolve.ts'
import { coveringPaths } from '../../config/inheritance/levels.ts'
import type { PathSelector } from '../../config/values/site-path.ts'

/** The largest form or JSON body that passes the WAF at a path of a host. Infinity: it refuses none for its size. */
function inspectedBytesAt(document: ExpandedDocument, host: string, selector: PathSelector): number {
  const path = prefixOf(selector.path)
  const covers = (prefix: string): boolean => isBelow(path, prefixOf(prefix))
  const limits = listenersOf(document, host).flatMap((listener) => {
    const route = reachedRoutes(listener, host).find((one) => takesAll(one, path))
    if (route === undefined || poolsOf(route).length === 0) return []
    const layers = siteIndexOf(document.sites)
      .covering(host, listener.name)
      .flatMap((site) => {
        const matches = [
          ...new Set([...coveringPaths(site, selector), ...(site.paths ?? []).filter((one) => one === selector)]),
        ].map((one) => ({ path: one, isExact: true }))
        return layersOf(site, matches, false)
      })
    const waf = resolveFilter('waf', listener, route, layers)[0]?.settings
    if (waf?.mode !== 'block' || waf.oversizedBody !== 'reject') return []
    const raised = [...waf.exclusions, ...(route.wafExclusions ?? [])]
      .filter((one) => (one.host ?? host) === host && covers(one.path ?? one.pathPattern ?? '/'))
      .map(({ files, maxInspectedBytes = 0 }) => (files === true ? Infinity : maxInspectedBytes))
    return Math.max(waf.maxInspectedBytes, ...raised)
  })
  return Math.min(...limits)
}

export function* unreachableBodyLimits(document: ExpandedDocument): Steps<Hazard[]> {
  const hazards: Hazard[] = []
  for (const [index, site] of (document.sites ?? []).entries()) {
    const parts: (SitePolicy | SitePath)[] = [site, ...(site.paths ?? [])]
    for (const [at, part] of parts.entries()) {
      const [limit, host] = [part.maxRequestBodyBytes, site.hosts[0]?.toLowerCase()]
      if (!limit || host === undefined) continue
      yield
      const path = 'path' in part ? prefixOf(part.path) : ''
      const max = inspectedBytesAt(document, host, 'path' in part ? part : { path: '/' })
      if (limit <= max) continue
      hazards.push({
        kind: 'limit-unreachable',
        object: site.name,
        field: `/sites/${index}${at === 0 ? '' : `/paths/${at - 1}`}/maxRequestBodyBytes`,
        isHard: false,
        identity: `${host}${path} ${limit}`,
        message: wafMessages.bodyLimitUnreachable({ url: host + path, kibibytes: Math.floor(max / 1024) }),
      })
    }
  }
  return hazards
}
