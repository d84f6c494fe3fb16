/** Reads a filter's settings from those that apply to its route. */
import { filtersNamed, layerOf, type AppliedFilter } from '../../../../config/filters/resolve.ts'
import type { SettingName, Settings } from '../../../../config/filters/resolve.ts'
import type { FilterName } from '../../../../config/schema/filter-settings.ts'
import type { GuardContext } from '../../guards/guard.ts'
import type { FilterContext } from '../../http/filter.ts'
import { headerEditsOf } from '../../route/header-plan.ts'
import type { HeaderEditsPlan } from '../../route/plan.ts'
import { layerPlanOf } from '../../route/site-table.ts'

/** The entry for which a guard is being made, or else the last one of that name. Undefined: the filter is off. */
export function filterOf<Name extends SettingName>(
  { guard, applied }: FilterContext,
  name: Name,
): AppliedFilter<Name> | undefined {
  return filtersNamed(guard?.name === name ? [guard] : applied, name).at(-1)
}

export function settingsOf<Name extends SettingName>(context: FilterContext, name: Name): Settings<Name> | undefined {
  return filterOf(context, name)?.settings
}

/** Whether the filter is off although some owner sets it, so that `enabled: false` applies. */
export function isTurnedOff(context: FilterContext, name: FilterName): boolean {
  const { listener, route, policy } = context
  const owners = [listener.plan, route, ...(policy?.layers ?? [])]
  return filterOf(context, name) === undefined && owners.some((owner) => owner?.settings[name] !== undefined)
}

/** What the decision of a guard needs in a worker. */
export function guardContextOf(
  { listener: { plan }, route, runtime }: FilterContext,
  filter: AppliedFilter,
): GuardContext {
  const layer = layerOf(filter)
  const { accessLists } = layer === undefined ? plan.filters : layerPlanOf(layer)
  return { listener: plan, route, locator: runtime.locator, accessList: (name) => [accessLists!.get(name)!] }
}

/** The header edits from the outermost to the innermost. */
export function nestedHeaderEdits({ applied }: FilterContext): HeaderEditsPlan[] {
  return filtersNamed(applied, 'headers').flatMap(({ settings }) => headerEditsOf(settings) ?? [])
}
