/** A site as the workers need it: its settings, and the shared memory that all listeners use for it. Pure. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { SitePolicy } from '../../../config/schema/site.ts'
import { layerIdOf } from '../../../config/sites/policy.ts'
import { sitePlanners } from '../../../features/plans.ts'
import {
  accessListsOf,
  groupBucketsOf,
  rateLimitOf,
  type AccessLists,
  type FilterMemory,
  type RateLimitPlan,
} from './filter-plan.ts'

export interface LayerPlan {
  readonly rate: RateLimitPlan | undefined
  readonly accessLists: AccessLists | undefined
  readonly abuse: ReturnType<typeof sitePlanners.abuse>
}

export interface SitePlan {
  readonly site: SitePolicy
  /** For the site itself, and then for each of its paths. */
  readonly layers: readonly LayerPlan[]
}

export function sitePlanOf(site: SitePolicy, document: EffectiveDocument, memory: FilterMemory): SitePlan {
  const layers = [undefined, ...(site.paths ?? [])].map((path): LayerPlan => {
    const settings = path ?? site
    // Without the prefix, a route of a listener named `sites` would have the same name.
    const name = `site ${layerIdOf(site, path)}`
    return {
      rate: rateLimitOf(settings.rateLimit, groupBucketsOf(settings.access, settings.rateLimit) ?? name, memory),
      accessLists: accessListsOf([settings], document, memory),
      abuse: sitePlanners.abuse(settings, name, memory),
    }
  })
  return { site, layers }
}
