/** Gives the layers of a request's policy the form that the route tester shows, which has no values. */
import type { ExpandedDocument } from '../../../config/schema/document.ts'
import { siteGuardsOf, type Layer } from '../../../config/sites/policy.ts'
import { pathKey } from '../../../config/values/site-path.ts'
import type { AppliedLayer } from './explanation.ts'

export function describeLayer(
  { sites }: ExpandedDocument,
  { site, path, isDerived, isExact, settings }: Layer,
): AppliedLayer {
  const index = sites!.findIndex(({ name }) => name === site.name)
  return {
    site: site.name,
    path: path === undefined ? '' : pathKey(path),
    field: index < 0 ? '' : `/sites/${index}${path === undefined ? '' : `/paths/${site.paths!.indexOf(path)}`}`,
    unknownHost: isDerived,
    exact: isExact,
    applied: Object.keys(settings).filter((name) => name !== 'status'),
    excepted: Object.keys(siteGuardsOf(path ?? site)).filter((name) => !(name in settings)),
  }
}
