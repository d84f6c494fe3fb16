/** How a guard runs for the layers of a site policy, in addition to its route or listener. */
import type { FilterName } from '../../../../config/schema/filter-settings.ts'
import type { Layer, PolicySettings } from '../../../../config/sites/policy.ts'
import { inheritedGuard } from '../../../../config/sites/inherited-guards.ts'
import { same } from '../../../../config/values/same.ts'
import type { ChainEntry, FilterContext, FilterExchange } from '../../http/filter.ts'
import { settingsOf } from './settings.ts'

type GuardName = keyof PolicySettings

/** A context for each layer that sets a guard, one for what the route keeps of its listener's, and the route's own. */
export function guardContexts(context: FilterContext, name: GuardName): FilterContext[] {
  const layers = context.policy?.layers.filter(({ settings }) => settings[name] !== undefined) ?? []
  return [...layers.map((layer) => ({ ...context, layer })), ...inheritedContexts(context, name), context]
}

function inheritedContexts(context: FilterContext, name: GuardName): FilterContext[] {
  const kept = inheritedGuard(name as FilterName, context.listener.plan.settings, context.route?.settings)
  return kept === undefined ? [] : [{ ...context, route: undefined, inherited: { [name]: kept } }]
}

export const perLayer =
  (name: GuardName, entry: ChainEntry): ChainEntry =>
  (context) =>
    guardContexts(context, name).flatMap((one) => entry(one) ?? [])

/** Whether a request passed a layer's guard before it was routed again. It must not be counted twice. */
export function hasPassed({ earlierPolicy }: FilterExchange, layer: Layer, name: GuardName): boolean {
  if (earlierPolicy === undefined) return false
  for (const { id, settings } of earlierPolicy.layers) if (id === layer.id && settings[name] !== undefined) return true
  return false
}

/** Whether the route or an earlier layer counts the same requests against the same limit of a `limitGroup`. */
export function isCountedByGroup(context: FilterContext, limitOf: (owner: FilterContext) => unknown): boolean {
  if (context.layer === undefined || settingsOf(context, 'access')?.limitGroup === undefined) return false
  const countOf = (owner: FilterContext): unknown => {
    const access = settingsOf(owner, 'access')
    return [access?.limitGroup, access?.limitExempt, limitOf(owner)]
  }
  const { layers } = context.policy!
  const ofRoute = { ...context, layer: undefined }
  const earlier = layers.slice(0, layers.indexOf(context.layer)).map((layer) => ({ ...context, layer }))
  return [ofRoute, ...inheritedContexts(ofRoute, 'access'), ...earlier].some((other) =>
    same(countOf(other), countOf(context)),
  )
}

/** Tests whether a request gets a redirect, such as from plain HTTP to HTTPS, and so reaches no server. */
export function redirectTest({ listener, route }: FilterContext): (exchange: FilterExchange) => boolean {
  const { redirectToHttps } = listener.plan
  const redirects = route?.redirect !== undefined && route.rules === undefined
  return ({ client }) => redirects || (redirectToHttps > 0 && !client.secure)
}
