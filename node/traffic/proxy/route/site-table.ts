/** The sites of a worker's route table. */
import type { SitePolicy } from '../../../config/schema/site.ts'
import type { Layer } from '../../../config/sites/policy.ts'
import { SiteIndex } from '../../../config/sites/site-index.ts'
import type { LayerPlan, SitePlan } from './site-plan.ts'

/** It outlives tables, because a request that is routed again keeps the layers that it began with. */
const plans = new WeakMap<SitePolicy, SitePlan>()

/** Undefined: there are no sites. */
export function indexSitePlans(sites: readonly SitePlan[] = []): SiteIndex | undefined {
  for (const plan of sites) plans.set(plan.site, plan)
  return sites.length === 0 ? undefined : new SiteIndex(sites.map(({ site }) => site))
}

export function layerPlanOf({ site, path }: Layer): LayerPlan {
  return plans.get(site)!.layers[path === undefined ? 0 : 1 + site.paths!.indexOf(path)]!
}
