/** Describes the exact and conditional paths of sites as routes and rules, for which there are sample requests. Pure. */
import { completed } from '../../config/expansion/complete.ts'
import { conditionsOfPath } from '../../config/expansion/path-conditions.ts'
import { shapes } from '../../config/expansion/shapes.ts'
import type { Route } from '../../config/schema/document.ts'
import type { Rule } from '../../config/schema/rule.ts'
import type { SitePath, SitePolicy } from '../../config/schema/site.ts'
import { hasSettings, siteGuardsOf } from '../../config/sites/policy.ts'
import { perPart } from '../../config/values/per-part.ts'
import { hasPathConditions, isPlainPath, pathKey } from '../../config/values/site-path.ts'

/** A path that has only a target is among the routes of its view already. */
const specialPaths = ({ paths = [] }: SitePolicy): SitePath[] =>
  paths.filter((path) => !isPlainPath(path) && hasSettings(path))

function selectorOf(path: SitePath): Pick<Route, 'paths' | 'match'> {
  const match = completed<NonNullable<Route['match']>>(shapes.match, {
    ...conditionsOfPath(path),
    pathsExact: path.exact ? [path.path] : [],
  })
  return { paths: path.exact ? [] : [path.path], match }
}

/** They have no action, and are named like `shop /api methods=POST`. */
export const pathsAsRoutes = perPart((site: SitePolicy): Route[] =>
  specialPaths(site).map((path) => ({ name: `${site.name} ${pathKey(path)}`, hosts: [], ...selectorOf(path) })),
)

const refusal = { status: 403, contentType: '', body: '' }

/** A guard is like a refusing rule: its conditions are also tried together with those of each exception and route. */
export const pathsAsRules = perPart((site: SitePolicy): Rule[] =>
  specialPaths(site)
    .filter(hasPathConditions)
    .map((path) => ({ ...selectorOf(path), ...(Object.keys(siteGuardsOf(path)).length > 0 && { respond: refusal }) })),
)
