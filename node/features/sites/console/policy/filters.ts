/** What a filter's switch does to a site or path, and where else the filter is set. Pure. */
import { sameValue } from '../../../../../webui/src/draft/model/difference.ts'
import {
  inheritsFields,
  isInheritedInPart,
  isOn,
  settingsOf,
  withInheritingMode,
  withMode,
  type Settings,
} from '../../../../../webui/src/draft/model/filters.ts'
import { metadataAt } from '../../../../../webui/src/draft/model/metadata.ts'
import { partsOf, policyHref, type SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import { inherit } from '../../../../config/inheritance/inherit.ts'
import { routeHref, type SiteRoute } from '../page/model.ts'

/** The fields that add up. Every other filter is inherited. */
export const guardNames = metadataAt('/sites/0/paths/0/except/0')!.choices as readonly string[]

/** What else applies to the requests of a site or path. */
export interface Surroundings {
  readonly routes: readonly SiteRoute[]
  /** The other entries of `sites`; for a path, also its site without paths. The least specific first. */
  readonly sites: readonly SitePolicy[]
  /** For a path: the shorter paths of its site that cover it. */
  readonly paths?: readonly object[]
}

export interface Source {
  readonly kind: 'listener' | 'route' | 'site'
  readonly name: string
  readonly href: string
  readonly settings: Settings
}

/** The other places that turn the filter on, and those that turn it off to some effect. */
export function sourcesOf({ routes, sites }: Surroundings, field: string): Source[] {
  const found = new Map<string, Source>()
  const add = (kind: Source['kind'], name: string, href: string, settings?: Settings, showsOff = false): void => {
    if (settings && (showsOff || isOn(settings))) found.set(`${kind} ${name}`, { kind, name, href, settings })
  }
  const isGuard = guardNames.includes(field)
  for (const { listener, route, id, isWritten } of routes) {
    if (listener.enabled === false || route.enabled === false) continue
    const href = `/listeners/${listener.name}`
    const [own, inherited] = [settingsOf(route, field), settingsOf(listener, field)]
    // Only a route that turns a filter off has nothing of its listener's.
    const inherits = inheritsFields(field, true) || isInheritedInPart(field)
    const keepsListener = own === undefined || field === 'rateLimit' || (isOn(own) && inherits)
    if (keepsListener) add('listener', listener.name, href, inherited)
    if (field === 'access' && (listener.allow?.length || listener.deny?.length))
      add('listener', listener.name, href, {})
    if (isWritten) add('route', id, routeHref(listener, route), own, !isGuard || isOn(inherited))
  }
  for (const site of sites)
    for (const part of partsOf(site))
      add('site', site.name + ('path' in part ? part.path : ''), policyHref(site), settingsOf(part, field), !isGuard)
  return [...found.values()]
}

/** The levels from which a part inherits a filter. Of several listeners, the first one that has the filter is shown. */
export function levelsAbove({ routes, sites, paths = [] }: Surroundings, field: string): object[] {
  const listener = routes.map((one) => one.listener).find((one) => settingsOf(one, field) !== undefined)
  return [...(listener === undefined ? [] : [listener]), ...sites, ...paths]
}

/** The settings that a part without its own gets from the levels above it; undefined: the filter is off. */
export function inheritedOf(around: Surroundings, field: string): Settings | undefined {
  const settings = inheritsFields(field, false) ? inherit<Settings>(field, levelsAbove(around, field)) : undefined
  return isOn(settings) ? settings : undefined
}

/** A part's own settings after its switch was turned. A guard's switch never lifts a guard that is set elsewhere. */
export function turned(
  isWanted: boolean,
  { name, initial }: { readonly name: string; readonly initial?: Settings | undefined },
  own: Settings | undefined,
  inherited: Settings | undefined,
): Settings | undefined {
  const mode = isWanted ? 'on' : 'off'
  if (!inheritsFields(name, false)) return withMode(name, mode, own, undefined, initial)
  const next = withInheritingMode(mode, own, inherited, initial)
  // The switch leaves nothing behind that changes nothing.
  const unchanged =
    inherited === undefined ? { ...initial, enabled: false } : guardNames.includes(name) ? undefined : {}
  return sameValue(next, unchanged) ? undefined : next
}
