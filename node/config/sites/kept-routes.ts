/** Remembers the routes that each name reaches, across revisions that change only the routes of other names. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../schema/document.ts'
import { commonEnds } from '../values/list-edit.ts'
import { same } from '../values/same.ts'
import { namesOf } from './route-hosts.ts'

type Routing = Pick<ConfigurationDocument, 'listeners'> & { readonly maps: ConfigurationDocument['maps'] }

/** Null: no listener lists the name. */
type RoutesByName = Map<string, readonly Route[] | null>

let latest: (Routing & { readonly routes: RoutesByName }) | undefined

const hasOnlyExactHosts = ({ hosts, match }: Route): boolean =>
  hosts.length > 0 && match?.hostRegex === undefined && !hosts.some((host) => host.startsWith('*.'))

const settingsOf = ({ routes: _routes, tls: _tls, ...settings }: Listener): object => settings

/** Undefined: the change can affect any name. */
function changedNames(before: Routing, after: Routing): string[] | undefined {
  if (before.listeners.length !== after.listeners.length || !same(before.maps, after.maps)) return undefined
  const changed: Route[][] = []
  for (const [at, listener] of after.listeners.entries()) {
    const former = before.listeners[at]!
    if (former === listener) continue
    if (!same(settingsOf(former), settingsOf(listener))) return undefined
    const { head, tail } = commonEnds(former.routes, listener.routes)
    for (const { routes } of [former, listener]) changed.push(routes.slice(head, routes.length - tail))
  }
  const routes = changed.flat()
  return routes.every(hasOnlyExactHosts) ? routes.flatMap(namesOf) : undefined
}

/** The entries of the latest call that hold for this document too. The caller adds the missing ones. */
export function keptRoutes({ listeners, maps }: ConfigurationDocument): RoutesByName {
  const changed = latest && changedNames(latest, { listeners, maps })
  const routes: RoutesByName = new Map(changed && latest!.routes)
  for (const name of changed ?? []) routes.delete(name)
  latest = { listeners, maps, routes }
  return routes
}
