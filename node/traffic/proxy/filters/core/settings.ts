/** Which settings of an edge filter apply to a route. */
import type { FilterName, SettingsOf } from '../../../../config/schema/filter-settings.ts'
import type { FilterContext } from '../../http/filter.ts'
import { mostSpecific, wafOf, type Chosen } from '../../../../config/sites/policy.ts'
import { siteGuardNames } from '../../../../config/values/guards.ts'
import { headerEditsOf } from '../../route/header-plan.ts'
import type { HeaderEditsPlan } from '../../route/plan.ts'

const guards: ReadonlySet<string> = new Set(siteGuardNames)

/**
 * For a guard: those of `context.layer` or `context.inherited`, else the route's, else the listener's. For the WAF and other filters: the most
 * specific ones. Undefined: there are none, or the filter is turned off.
 */
export function settingsOf<Name extends FilterName>(context: FilterContext, name: Name): SettingsOf<Name> | undefined {
  const settings = choiceOf(context, name)?.settings as SettingsOf<Name> | undefined
  return settings?.enabled === false ? undefined : settings
}

/** Whether the settings that apply say `enabled: false`. */
export function isTurnedOff(context: FilterContext, name: FilterName): boolean {
  return choiceOf(context, name)?.settings !== undefined && settingsOf(context, name) === undefined
}

/** Where the result of `settingsOf` is written. */
export function ownerOf(context: FilterContext, name: FilterName): Chosen<FilterName>['owner'] {
  return choiceOf(context, name)?.owner ?? 'listener'
}

function choiceOf(
  { listener: { plan }, route, policy, layer, inherited }: FilterContext,
  name: FilterName,
): { readonly settings: unknown; readonly owner: Chosen<FilterName>['owner'] } | undefined {
  if (inherited !== undefined) return { settings: inherited[name], owner: 'listener' }
  if (layer !== undefined) return { settings: layer.settings[name], owner: layer }
  if (policy?.layers.some(({ settings }) => settings[name] !== undefined) === true) {
    if (name === 'waf') return wafOf(plan.settings, route?.settings, policy.layers)
    if (!guards.has(name)) return mostSpecific(name, plan.settings, route?.settings, policy.layers)
  }
  const own = route?.settings[name]
  return own === undefined ? { settings: plan.settings[name], owner: 'listener' } : { settings: own, owner: 'route' }
}

/** The header edits from the outermost to the innermost: the listener, sites, the route, paths. */
export function nestedHeaderEdits({ listener, route, policy }: FilterContext): HeaderEditsPlan[] {
  const ofLayers = (isPath: boolean): (HeaderEditsPlan | undefined)[] =>
    (policy?.layers ?? [])
      .filter(({ path }) => (path !== undefined) === isPath)
      .map(({ settings }) => headerEditsOf(settings.headers))
  return [listener.plan.headerEdits, ...ofLayers(false), route?.headerEdits, ...ofLayers(true)].filter(
    (edits) => edits !== undefined,
  )
}
