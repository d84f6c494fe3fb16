/**
 * What a route keeps of its listener's `access`, `geo` or `ban` when it has that filter too. Each of them holds several
 * guards, and setting one must not drop another. A route's allow list or limit replaces the listener's, denied clients
 * add up, and `enabled: false` lifts everything. Pure.
 */
import type { FilterName, SettingsOf } from '../schema/filter-settings.ts'
import { isEnabled } from '../values/guards.ts'

type Owner = { readonly [Name in FilterName]?: SettingsOf<Name> | undefined }
type Remainder<Name extends FilterName> = (
  listener: SettingsOf<Name>,
  route: SettingsOf<Name>,
) => SettingsOf<Name> | undefined

const hasAny = (...lists: (readonly unknown[] | undefined)[]): boolean => lists.some((list) => Boolean(list?.length))

const access: Remainder<'access'> = (listener, route) => {
  const { maxRequestsPerSource, ...lists } = listener
  const keepsLimit = maxRequestsPerSource !== undefined && route.maxRequestsPerSource === undefined
  const kept = {
    ...lists,
    ...(hasAny(route.allowSources, route.allowLists) && { allowSources: [], allowLists: [] }),
    ...(keepsLimit && { maxRequestsPerSource }),
    authExempt: [],
    limitExempt: keepsLimit ? [...listener.limitExempt, ...route.limitExempt] : [],
  }
  return keepsLimit || hasAny(kept.allowSources, kept.allowLists, kept.denySources, kept.denyLists) ? kept : undefined
}

const geo: Remainder<'geo'> = (listener, route) => {
  const kept = {
    ...listener,
    ...(hasAny(route.allowCountries, route.allowAsns) && { allowCountries: [], allowAsns: [] }),
    allowPrivate: listener.allowPrivate || route.allowPrivate,
  }
  return hasAny(kept.allowCountries, kept.allowAsns, kept.denyCountries, kept.denyAsns) ? kept : undefined
}

const ban: Remainder<'ban'> = ({ requests, errors, ...listener }, route) => {
  // Such a rule asks for manual bans only.
  if ((route.requests ?? route.errors) === undefined && !hasAny(route.exempt)) return undefined
  const kept = {
    ...listener,
    ...(requests !== undefined && route.requests === undefined && { requests }),
    ...(errors !== undefined && route.errors === undefined && { errors }),
    exempt: [...listener.exempt, ...route.exempt],
  }
  return (kept.requests ?? kept.errors) === undefined ? undefined : kept
}

const remainders: Readonly<Record<string, unknown>> = { access, geo, ban }

/** By the settings of the route and of the listener, so that users can keep what they prepare for a result. */
const known = new WeakMap<object, WeakMap<object, unknown>>()

/** The part of the listener's setting that applies in addition to the route's own; undefined: none, or it has none. */
export function inheritedGuard<Name extends FilterName>(
  name: Name,
  listener: Owner,
  route: Owner | undefined,
): SettingsOf<Name> | undefined {
  const [outer, own] = [listener[name], route?.[name]] as [SettingsOf<Name>, SettingsOf<Name>]
  if (!Object.hasOwn(remainders, name) || !isEnabled(outer) || !isEnabled(own)) return undefined
  const results = known.get(own) ?? new WeakMap<object, unknown>()
  if (!results.has(outer)) known.set(own, results.set(outer, (remainders[name] as Remainder<Name>)(outer, own)))
  return results.get(outer) as SettingsOf<Name> | undefined
}
