/** Counts the regular expressions that `maxPatterns` limits. */
import type { ExpandedDocument, Listener, Pool } from '../schema/document.ts'
import { patternsOfCheck } from './protocol-check.ts'
import { patternsOfEdits, patternsOfRoute, patternsOfRules } from './route.ts'
import { perPart } from '../values/per-part.ts'
import type { SitePolicy } from '../schema/site.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ProblemList } from '../schema/complete.ts'
import { routesToCheck } from './changed-routes.ts'
import { conditionsOfPath } from '../expansion/path-conditions.ts'

const inPool = perPart(
  ({ healthCheck, additionalChecks = [] }: Pool) => [healthCheck, ...additionalChecks].flatMap(patternsOfCheck).length,
)
const inRoute = perPart(patternsOfRoute)
const inListener = perPart((listener: Listener) =>
  listener.routes.reduce(
    (sum, route) => sum + inRoute(route),
    patternsOfEdits(listener.headers) + patternsOfRules(listener),
  ),
)
const inSite = perPart((site: SitePolicy) =>
  [site, ...(site.paths ?? [])].reduce((sum, part) => {
    const match = 'path' in part ? conditionsOfPath(part) : undefined
    const ofConditions = match === undefined ? 0 : patternsOfRules({ match })
    return sum + patternsOfEdits(part.headers) + Number(part.access?.subjectRegex !== undefined) + ofConditions
  }, 0),
)

/** Counts in new routes with rules, so that `countPatterns` does not block the thread. */
export function* prepareCount({ listeners }: ExpandedDocument, out: ProblemList): Steps {
  for (const listener of listeners)
    for (const [, route] of routesToCheck(listener, out))
      if ((route.rules ?? route.responseRules) !== undefined) yield void inRoute(route)
}

export function countPatterns({ pools, listeners, sites = [] }: ExpandedDocument): number {
  return (
    pools.reduce((sum, pool) => sum + inPool(pool), 0) +
    listeners.reduce((sum, one) => sum + inListener(one), 0) +
    sites.reduce((sum, site) => sum + inSite(site), 0)
  )
}
