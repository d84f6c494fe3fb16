/** Converts between the layers of a request's policy and the form that the route tester shows, which has no values. */
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { layerIdOf, siteGuardsOf, type Layer } from '../../../config/sites/policy.ts'
import type { AppliedLayer } from './explanation.ts'

export function describeLayer(
  { sites }: ConfigurationDocument,
  { site, path, isDerived, isExact, settings }: Layer,
): AppliedLayer {
  const index = sites!.indexOf(site)
  return {
    site: site.name,
    path: path?.path ?? '',
    field: index < 0 ? '' : `/sites/${index}${path === undefined ? '' : `/paths/${site.paths!.indexOf(path)}`}`,
    unknownHost: isDerived,
    exact: isExact,
    applied: Object.keys(settings).filter((name) => name !== 'status'),
    excepted: Object.keys(siteGuardsOf(path ?? site)).filter((name) => !(name in settings)),
  }
}

/** Undefined: the layer is the built-in refusal of unknown hosts. */
export function layerOf(
  { sites }: ConfigurationDocument,
  { field, unknownHost, exact, applied }: AppliedLayer,
): Layer | undefined {
  if (field === '') return undefined
  const [siteAt, pathAt] = field.match(/\d+/g)!.map(Number)
  const site = sites![siteAt!]!
  const path = pathAt === undefined ? undefined : site.paths![pathAt]
  const settings = Object.fromEntries(Object.entries(path ?? site).filter(([name]) => applied.includes(name)))
  return { id: layerIdOf(site, path), site, path, isDerived: unknownHost, isExact: exact, settings }
}
