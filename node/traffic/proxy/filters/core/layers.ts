/** Runs a guard once for each listener, route, site and path that sets it. */
import { filtersNamed, type AppliedFilter, type SettingName } from '../../../../config/filters/resolve.ts'
import type { Layer } from '../../../../config/sites/policy.ts'
import type { ChainEntry, Filter, FilterContext, FilterExchange } from '../../http/filter.ts'

/** Makes the filter for one setting of a guard. `context.guard` is that setting too. */
export type GuardFilterFactory<Name extends SettingName> = (
  context: FilterContext,
  guard: AppliedFilter<Name>,
) => Filter

export function perOwner<Name extends SettingName>(name: Name, factory: GuardFilterFactory<Name>): ChainEntry {
  return (context) => filtersNamed(context.applied, name).map((guard) => factory({ ...context, guard }, guard))
}

/** Whether a request passed a layer's guard before it was routed again. It must not be counted twice. */
export function hasPassed({ earlierPolicy }: FilterExchange, layer: Layer, name: SettingName): boolean {
  if (earlierPolicy === undefined) return false
  for (const { id, settings } of earlierPolicy.layers) if (id === layer.id && settings[name] !== undefined) return true
  return false
}
