/** States what a change of a site's entry means for unknown hosts. Pure. */
import type { Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { derivedGuardsOf, unknownHost } from '../../../config/sites/derived-guards.ts'
import { isHttp, reachedRoutes } from '../../../config/sites/reach.ts'
import { poolsOf } from '../../../config/sites/route-hosts.ts'
import { overlaps } from '../../../config/sites/route-paths.ts'
import { without } from '../../../config/values/fields.ts'
import { same } from '../../../config/values/same.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { coveringEntries } from './entries.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/** A route can hand its requests to the routes of another host. */
const poolsBehind = (listener: Listener, route: Route): string[] =>
  (route.rewrite?.last && route.rewrite.host ? reachedRoutes(listener, route.rewrite.host) : [route]).flatMap(poolsOf)

/** @param statements collects each statement once */
export function* stateCoverage(draft: SiteDraft, next: Revision, statements: Map<string, Message>): Steps {
  const { original, hosts, guardedPaths } = draft
  if (guardedPaths.length + coveringEntries(original).length === 0) return
  const document = next.effective
  const before = (yield* derivedGuardsOf(original.revision.effective)).byListener
  const after = (yield* derivedGuardsOf(document)).byListener
  const pools = new Set(draft.routes.flatMap(({ route }) => poolsOf(route)))
  // Maintenance does not concern former pools.
  const restrictionsOf = (site: typeof original): unknown =>
    coveringEntries({ stored: site.document, hosts: site.hosts }).map((entry) => without(entry, 'maintenance'))
  const restricting = same(restrictionsOf(original), restrictionsOf(draft)) ? [] : coveringEntries(draft)
  const formerPools = new Set(restricting.flatMap((entry) => entry.formerPools ?? []))
  for (const one of document.listeners.filter(isHttp)) {
    const { name: listener } = one
    for (const route of reachedRoutes(one, unknownHost)) {
      const key = one.routes.includes(route) ? route.name : ''
      const guard = after.get(listener)?.get(key)
      if (guard === undefined && before.get(listener)?.has(key) === true)
        statements.set(`-${listener}`, siteMessages.resultUnknownHostsOpen({ listener }))
      if (!guardedPaths.some((path) => path === '' || overlaps(route, path))) continue
      if (hosts.some((host) => guard?.owners.has(host)) || poolsOf(route).some((pool) => formerPools.has(pool))) {
        statements.delete(`-${listener}`)
        statements.set(`+${listener}`, siteMessages.resultUnknownHosts({ listener }))
      } else
        for (const name of poolsBehind(one, route).filter((pool) => pools.has(pool)))
          statements.set(`${listener} ${name}`, siteMessages.resultOtherHosts({ name, listener }))
    }
    yield
  }
}
