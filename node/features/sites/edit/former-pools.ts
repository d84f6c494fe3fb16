/** Keeps a site's guards before the servers that it leaves. They may still run its application. Pure. */
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { isCommonService, restricts, unknownHost } from '../../../config/sites/derived-guards.ts'
import { isHttp, listenersOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { RouteServers } from '../../../config/sites/route-servers.ts'
import { holdsOn } from '../../../config/sites/site-index.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { changeEntries, coveringEntries } from './entries.ts'

function ownServers(site: { document: ConfigurationDocument; hosts: readonly string[] }): Set<string> {
  const servers = new RouteServers(site.document)
  return new Set(
    site.hosts.flatMap((host) =>
      listenersOf(site.document, host)
        .flatMap((listener) => reachedRoutes(listener, host))
        .filter((route) => isServing(route) && !isCommonService(route))
        .flatMap((route) => servers.of(route, host)),
    ),
  )
}

/** Lists the pools by which unknown hosts still reach those servers, and drops the pools that the site returns to. */
export function updateFormerPools(draft: SiteDraft): void {
  const { document, original, results, out } = draft
  const entries = coveringEntries(draft).filter(restricts)
  if (entries.length === 0) return
  const [before, after] = [ownServers(original), ownServers(draft)]
  if (before.isSubsetOf(after)) return
  const servers = new RouteServers(document)
  const leadsTo = (own: Set<string>, pool: string): boolean => servers.ofPool(pool).some((one) => own.has(one))
  changeEntries(draft, entries, (entry) => {
    const left = document.listeners
      .filter((listener) => isHttp(listener) && holdsOn(entry, listener.name))
      .flatMap((listener) => reachedRoutes(listener, unknownHost))
      .flatMap((route) => servers.poolsOf(route, unknownHost))
      .filter((pool) => leadsTo(before, pool))
    const formerPools = [...new Set([...(entry.formerPools ?? []), ...left])].filter((pool) => !leadsTo(after, pool))
    for (const name of formerPools.filter((pool) => !entry.formerPools?.includes(pool)))
      for (const list of [results, out.warnings]) list.push(siteMessages.resultFormerPool({ name, site: entry.name }))
    return formerPools.length === 0 ? without(entry, 'formerPools') : { ...entry, formerPools }
  })
}
