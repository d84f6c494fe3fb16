/** For which hosts two documents may redirect differently. Pure. */
import type { EffectiveDocument, Listener, Route } from '../../config/schema/document.ts'
import { without } from '../../config/values/fields.ts'
import { same } from '../../config/values/same.ts'

/** All that decides where requests are redirected. */
export interface Routing extends Pick<EffectiveDocument, 'vips' | 'maps' | 'sites'> {
  readonly listeners: readonly Listener[]
}

/** The items that only one list has, or that have another order. Revisions share those that are equal. */
function changedItems<Item>(before: readonly Item[], after: readonly Item[]): Item[] {
  if (before === after) return []
  const [had, has] = [new Set(before), new Set(after)]
  const kept = before.filter((item) => has.has(item))
  const moved = after.filter((item) => had.has(item)).filter((item, at) => item !== kept[at])
  return [...had.symmetricDifference(has), ...moved]
}

/** Certificates change with every new site, and decide nothing here. */
const hasSameSettings = (a: Listener, b: Listener): boolean =>
  a === b || same(without(a, 'routes', 'tls'), without(b, 'routes', 'tls'))

/** Names and wildcards. Undefined: any host. */
export function changedHosts(before: Routing, after: Routing): ReadonlySet<string> | undefined {
  if (!same(before.vips, after.vips) || !same(before.maps, after.maps)) return undefined
  if (before.listeners.length !== after.listeners.length) return undefined
  if (!after.listeners.every((listener, at) => hasSameSettings(listener, before.listeners[at]!))) return undefined
  const routes = after.listeners.flatMap((listener, at) => changedItems(before.listeners[at]!.routes, listener.routes))
  if (routes.some(({ hosts, match }: Route) => hosts.length === 0 || match?.hostRegex !== undefined)) return undefined
  return new Set([...routes, ...changedItems(before.sites ?? [], after.sites ?? [])].flatMap(({ hosts }) => hosts))
}
