/** Records the pools that a site leaves. Their servers may still run its application, and its removal takes them along. Pure. */
import type { Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { isCommonService, restricts, unknownHost } from '../../../config/sites/derived-guards.ts'
import { isHttp, listenersOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { referencesIn } from '../../../config/sites/references.ts'
import { RouteServers } from '../../../config/sites/route-servers.ts'
import { holdsOn } from '../../../config/sites/site-index.ts'
import { without } from '../../../config/values/fields.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { changeEntries, coveringEntries } from './entries.ts'

const isOwn = (route: Route): boolean => isServing(route) && !isCommonService(route)

function ownServers({ document, hosts }: Pick<SiteDraft, 'document' | 'hosts'>): Set<string> {
  const servers = new RouteServers(document)
  return new Set(
    hosts.flatMap((host) =>
      listenersOf(document, host)
        .flatMap((listener) => reachedRoutes(listener, host))
        .filter(isOwn)
        .flatMap((route) => servers.of(route, host)),
    ),
  )
}

/**
 * Lists the pools by which unknown hosts still reach the servers of a guarded site, and those that nothing uses any
 * more. Drops the pools that the site returns to.
 */
export function updateFormerPools(draft: SiteDraft): void {
  const { document, original, results, out, entry: own } = draft
  const [before, after] = [ownServers(original), ownServers(draft)]
  if (before.isSubsetOf(after) || own?.redirect !== undefined) return
  const servers = new RouteServers(document)
  const leadsTo = (reached: Set<string>, pool: string): boolean => servers.ofPool(pool).some((one) => reached.has(one))
  const left = draft.leftPools.filter((name) => !after.has(`pool ${name}`))
  const isUsed = (pool: string): boolean => referencesIn(document, 'pool').has(pool)
  const hasOwnServers = (pool: string): boolean =>
    servers.ofPool(pool).length > 1 &&
    servers
      .ofPool(pool)
      .slice(1)
      .every((one) => after.has(one))
  const entries = coveringEntries(draft).filter((entry) => entry === own || restricts(entry))
  changeEntries(draft, entries, (entry) => {
    const open = document.listeners
      .filter((listener) => restricts(entry) && isHttp(listener) && holdsOn(entry, listener.name))
      .flatMap((listener) => reachedRoutes(listener, unknownHost))
      .flatMap((route) => servers.poolsOf(route, unknownHost))
      .filter((pool) => leadsTo(before, pool) && !leadsTo(after, pool))
    for (const name of new Set(open).difference(new Set(entry.formerPools)))
      for (const list of [results, out.warnings]) list.push(siteMessages.resultFormerPool({ name, site: entry.name }))
    const unused = entry === own ? left.filter((name) => !isUsed(name)) : []
    const formerPools = [...new Set([...(entry.formerPools ?? []), ...open, ...unused])].filter(
      (pool) => !after.has(`pool ${pool}`) && !(isUsed(pool) && hasOwnServers(pool)),
    )
    return formerPools.length === 0 ? without(entry, 'formerPools') : { ...entry, formerPools }
  })
}
