/** Describes a filter's settings for the explanation of a refused request. */
import type { FilterName, SettingsOf } from '../../../../config/schema/filter-settings.ts'
import type { FilterContext } from '../../http/filter.ts'
import type { FilterRule } from '../../telemetry/refusal-record.ts'
import { filterOf } from './settings.ts'
import type { Owner } from '../../../../config/filters/resolve.ts'

const maxListItems = 10

/** The rule for any field of the route, the listener or a layer. */
export function fieldRule({ listener, route }: FilterContext, owner: Owner, filter: string, values = ''): FilterRule {
  if (typeof owner === 'object') return { filter, setting: `${owner.id}/${filter}`, values }
  const routePart = owner === 'route' ? `/routes/${route!.name}` : ''
  return { filter, setting: `listeners/${listener.plan.name}${routePart}/${filter}`, values }
}

/** For the settings that `settingsOf` returns. @param shown fields that viewers may read: never a secret */
export function ruleOf<Name extends FilterName>(
  context: FilterContext,
  name: Name,
  shown: readonly (keyof SettingsOf<Name> & string)[] = [],
): FilterRule {
  const filter = filterOf(context, name)
  const settings = filter?.settings as Readonly<Record<string, unknown>> | undefined
  const values = shown.flatMap((field) => {
    const value: unknown = settings?.[field] ?? []
    const items: readonly unknown[] = Array.isArray(value) ? value : [value]
    const more = items.length > maxListItems ? ' …' : ''
    return items.length === 0 ? [] : `${field}: ${items.slice(0, maxListItems).join(' ')}${more}`
  })
  return fieldRule(context, filter?.owner ?? 'listener', name, values.join(', '))
}
