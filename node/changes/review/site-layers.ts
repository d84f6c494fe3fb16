/** What the layers of a request's site policy add to its prediction. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import type { Listener, Route } from '../../config/schema/document.ts'
import type { FilterName } from '../../config/schema/filter-settings.ts'
import { mostSpecific, wafOf, type Chosen, type Layer } from '../../config/sites/policy.ts'
import { isDenyRoute, siteGuardNames } from '../../config/values/guards.ts'
import { inheritedGuard } from '../../config/sites/inherited-guards.ts'
import { afterRedirects, beforeRateLimits } from '../../features/assessments.ts'
import type { Doubt } from './model/assessment.ts'
import { limitStages, type Limit } from './model/prediction.ts'

/** The fields that a replay assesses, wherever they are set. */
export const replayedFields: readonly string[] = [
  'rateLimit',
  'maxRequestBodyBytes',
  ...[...beforeRateLimits, ...afterRedirects].map(({ filter }) => filter),
]

export const ownerOfLayer = ({ site: { name }, path }: Layer): Message =>
  path === undefined ? reviewMessages.site({ name }) : reviewMessages.sitePath({ name, path: path.path })

/** The settings with which a filter runs, in order: a guard once for each owner, and any other filter once. */
export function settingsAt(
  name: FilterName,
  listener: Listener,
  route: Route | undefined,
  layers: readonly Layer[],
): Chosen<FilterName>[] {
  if (name === 'waf' || !(siteGuardNames as readonly string[]).includes(name)) {
    const chosen = name === 'waf' ? wafOf(listener, route, layers) : mostSpecific(name, listener, route, layers)
    return chosen === undefined ? [] : [chosen]
  }
  const own = mostSpecific(name, listener, route, [])
  const added = layers.flatMap((owner) => {
    const settings = owner.settings[name]
    // A route that refuses all requests keeps its status during a site's maintenance.
    return settings === undefined || (name === 'maintenance' && isDenyRoute(route)) ? [] : [{ settings, owner }]
  })
  const kept = inheritedGuard(name, listener, route)
  return [
    ...added,
    ...(kept === undefined ? [] : [{ settings: kept, owner: 'listener' as const }]),
    ...(own ? [own] : []),
  ]
}

export function limitOfLayer(layer: Layer): Limit | undefined {
  const settings = layer.settings.rateLimit
  const stage = layer.path === undefined ? limitStages.site : -layer.path.path.length
  return (
    settings && { settings, cause: reviewMessages.rateLimit({ owner: ownerOfLayer(layer) }), stage, isShared: true }
  )
}

/** One for each setting that no replay assesses. */
export function doubtsOfLayer(layer: Layer): Doubt[] {
  return Object.entries(layer.settings)
    .filter(([field]) => field !== 'deny' && field !== 'status' && !replayedFields.includes(field))
    .map(([field, settings]) => ({
      reason: reviewMessages.siteSetting({ field, owner: ownerOfLayer(layer) }),
      settings,
    }))
}
