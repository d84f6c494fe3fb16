/**
 * Which filters apply to a request, in which order, with which settings, and who has set them. The workers, the route
 * tester, the replay and the exposure all read this result. Pure; workers load it.
 */
import { filterOrder, type ChainPosition } from '../../features/filter-order.ts'
import { inheritedFields } from '../inheritance/fields.ts'
import { concerns, inherit, remainingChecks } from '../inheritance/inherit.ts'
import type { Layer } from '../sites/policy.ts'
import { isDenyRoute, isEnabled, siteGuardNames } from '../values/guards.ts'
import { same } from '../values/same.ts'
import { combinedWaf } from './waf.ts'
import type { FilterOwner, OwnedLevel, Owner, SettingName, Settings } from './owners.ts'

export type { FilterOwner, Owner, SettingName, Settings }

/** One run of a filter. A guard runs once for each owner that sets it. */
export interface AppliedFilter<Name extends SettingName = SettingName> {
  readonly name: Name
  readonly settings: Settings<Name>
  /** Of inherited settings: the most specific owner that has a part in them. */
  readonly owner: Owner
  /** The `access` setting whose `authExempt`, `limitExempt` and `limitGroup` hold for this filter. */
  readonly access: Settings<'access'> | undefined
  /** For a guard that runs once for several owners: those that each make it refuse requests. */
  readonly requiredBy?: readonly Owner[]
}

interface Scope {
  readonly listener: FilterOwner
  readonly route: FilterOwner | undefined
  readonly layers: readonly Layer[]
}

type Found = Pick<AppliedFilter, 'owner' | 'requiredBy'> & { readonly settings: unknown }

/** The body limit is no filter: the exchange checks it after them. */
const settingOrder: readonly string[] = [
  ...filterOrder.map((position) => (position === 'setHeaders' ? 'headers' : position)),
  'maxRequestBodyBytes',
]

const isGuardName = (name: string): boolean => siteGuardNames.some((guard) => guard === name)

/** The index in `filterOrder` at which a filter or a setting acts. */
export const positionOf = (name: SettingName | ChainPosition): number =>
  settingOrder.indexOf(name === 'setHeaders' ? 'headers' : name)

/** From the least specific to the most: the listener, sites, the route, paths. */
export function specificityOf(owner: Owner): number {
  if (typeof owner === 'string') return owner === 'listener' ? 0 : 2
  return owner.path === undefined ? 1 : 3
}

export const layerOf = ({ owner }: Pick<AppliedFilter, 'owner'>): Layer | undefined =>
  typeof owner === 'string' ? undefined : owner

/** The owners that have a say in a setting, from the least specific to the most. */
function levelsOf(name: SettingName, { listener, route, layers }: Scope): OwnedLevel[] {
  const levels: OwnedLevel[] = []
  const add = (owner: Owner, fields: FilterOwner | undefined): void => {
    if (fields !== undefined && concerns(fields, name)) levels.push({ owner, fields })
  }
  // A listener's `deny` is another field, which names access lists.
  if (name !== 'deny') add('listener', listener)
  add('route', route)
  for (const layer of layers) add(layer, layer.settings)
  return levels.sort((a, b) => specificityOf(a.owner) - specificityOf(b.owner))
}

const ownedBy = (levels: readonly OwnedLevel[], wanted: Owner): OwnedLevel[] =>
  levels.filter(({ owner }) => owner === wanted)

/** Those of sites and paths, in the order in which they have matched. */
const ofLayers = (levels: readonly OwnedLevel[], { layers }: Scope): OwnedLevel[] =>
  layers.flatMap((layer) => ownedBy(levels, layer))

/** One run for each level. */
const separate = (name: SettingName, levels: readonly OwnedLevel[]): Found[] =>
  levels.map(({ owner, fields }) => ({ owner, settings: fields[name] }))

/** One run, with what the last level inherits from the others. */
function inherited(name: SettingName, levels: readonly OwnedLevel[]): Found[] {
  const chain = levels.map(({ fields }) => fields)
  return levels.slice(-1).map(({ owner }) => ({ owner, settings: inherit(name, chain) }))
}

/** The guard of the route, or else of the listener. Checks that only the listener sets keep its counters. */
function routeGuards(name: SettingName, levels: readonly OwnedLevel[]): Found[] {
  const own = levels.filter(({ owner }) => typeof owner === 'string')
  if (inheritedFields[name] !== undefined) return inherited(name, own)
  const [ofListener, ofRoute] = own.map(({ fields }) => fields[name])
  if (ofRoute === undefined) return separate(name, own)
  const remaining = remainingChecks(name, ofListener as object, ofRoute as object)
  return [
    { owner: 'listener', settings: remaining },
    { owner: 'route', settings: ofRoute },
  ]
}

/** The result may have settings that are missing or turned off. */
function combine(name: SettingName, levels: readonly OwnedLevel[], scope: Scope): Found[] {
  switch (name) {
    // The narrowest comes first, so that the requests which it refuses do not use up a wider one.
    case 'rateLimit':
      return separate(name, levels).reverse()
    // The edits of an inner owner follow those of an outer one, and so prevail.
    case 'headers':
      return separate(name, levels)
    // A script cannot let a request past a route that denies it.
    case 'scripts':
      if (isDenyRoute(scope.route)) return []
      return separate(name, [...ownedBy(levels, 'listener'), ...ofLayers(levels, scope), ...ownedBy(levels, 'route')])
    case 'waf':
      return combinedWaf(levels)
  }
  if (!isGuardName(name)) {
    // A route that turns a filter off always wins.
    const ofRoute = scope.route?.[name]
    return ofRoute === undefined || isEnabled(ofRoute) ? inherited(name, levels) : []
  }
  // A route that refuses all requests keeps its status during a site's maintenance.
  const added = name === 'maintenance' && isDenyRoute(scope.route) ? [] : ofLayers(levels, scope)
  return [...separate(name, added), ...routeGuards(name, levels)]
}

/** An `access` setting exempts clients only from the guards beside it, and nobody from the listener's rate limit. */
function accessBeside(name: SettingName, { owner, settings }: Found, scope: Scope): AppliedFilter['access'] {
  if (name === 'access') return settings as Settings<'access'>
  if (name === 'rateLimit' && owner === 'listener') return undefined
  const access = typeof owner === 'string' ? (scope.route?.access ?? scope.listener.access) : accessOfLayer(owner)
  return isEnabled(access) ? (access as Settings<'access'>) : undefined
}

/** `except` lifts the exemptions of `access` too. But a rate limit has its buckets for all paths, so its group stays. */
function accessOfLayer({ settings, site, path }: Layer): Settings<'access'> | undefined {
  const written = (path ?? site).access
  return settings.access ?? (written && { ...written, authExempt: [], limitExempt: [] })
}

/**
 * The runs of one filter, in order. Empty: nobody sets it, or it is turned off.
 * @param route undefined: the listener's default
 * @param layers the sites and paths that the request matches
 */
export function resolveFilter<Name extends SettingName>(
  name: Name,
  listener: FilterOwner,
  route: FilterOwner | undefined,
  layers: readonly Layer[],
): AppliedFilter<Name>[] {
  const scope = { listener, route, layers }
  const levels = levelsOf(name, scope)
  if (levels.length === 0) return []
  return combine(name, levels, scope)
    .filter(({ settings }) => isEnabled(settings))
    .map((found) => ({ ...found, name, access: accessBeside(name, found, scope) }) as AppliedFilter<Name>)
}

const settingNames = settingOrder.filter(
  (name): name is SettingName => isGuardName(name) || name === 'headers' || inheritedFields[name]?.by === 'all',
)

/** The runs of all filters that have settings, in the order in which a request passes them. */
export function resolveFilters(
  listener: FilterOwner,
  route: FilterOwner | undefined,
  layers: readonly Layer[],
): AppliedFilter[] {
  return settingNames.flatMap((name) => resolveFilter(name, listener, route, layers))
}

export const filtersNamed = <Name extends SettingName>(
  filters: readonly AppliedFilter[],
  name: Name,
): AppliedFilter<Name>[] => filters.filter((filter): filter is AppliedFilter<Name> => filter.name === name)

/** The lowest body limit. Undefined: there is none. */
export const bodyLimitOf = (filters: readonly AppliedFilter[]): AppliedFilter<'maxRequestBodyBytes'> | undefined =>
  filtersNamed(filters, 'maxRequestBodyBytes').sort((a, b) => a.settings - b.settings)[0]

/** The body limit of a route, or else of its listener. 0: there is none. */
export const routeBodyLimitOf = (listener: FilterOwner, route: FilterOwner | undefined): number =>
  resolveFilter('maxRequestBodyBytes', listener, route, [])[0]?.settings ?? 0

/**
 * The limits that share their counters with `filter` by a `limitGroup`, and take precedence over it. A request counts
 * once: against the lowest limit from which its client is not exempt, and among equal ones against the route's or the
 * earliest layer's.
 */
export function precedingInGroup<Name extends 'rateLimit' | 'access'>(
  filter: AppliedFilter<Name>,
  filters: readonly AppliedFilter[],
  layers: readonly Layer[],
): AppliedFilter<Name>[] {
  const group = filter.access?.limitGroup
  if (group === undefined) return []
  const orderOf = ({ owner }: AppliedFilter): number => (typeof owner === 'string' ? -1 : layers.indexOf(owner))
  const maxOf = ({ access }: AppliedFilter): number => access?.maxRequestsPerSource ?? Infinity
  const precedes = (other: AppliedFilter): boolean => {
    const isEarlier = orderOf(other) < orderOf(filter)
    // Only equal rate limits share their buckets.
    if (filter.name === 'rateLimit') return isEarlier && same(other.settings, filter.settings)
    return maxOf(other) === maxOf(filter) ? isEarlier : maxOf(other) < maxOf(filter)
  }
  return filtersNamed(filters, filter.name).filter((other) => other.access?.limitGroup === group && precedes(other))
}
