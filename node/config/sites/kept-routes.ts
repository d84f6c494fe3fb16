/** Remembers the routes that each name reaches, across revisions that change only the routes of other names. Pure. */
import type { EffectiveDocument, Listener, Route, Sections } from '../schema/document.ts'
import { commonEnds } from '../values/list-edit.ts'
import { incremental } from '../values/per-part.ts'
import { same } from '../values/same.ts'
import { namesOf } from './route-hosts.ts'
import { changesHosts } from './rule-effects.ts'

type Routing = Sections<EffectiveDocument, 'listeners' | 'maps'>

/** Null: no listener lists the name. */
type RoutesByName = Map<string, readonly Route[] | null>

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
    if (changesHosts(listener) || !same(settingsOf(former), settingsOf(listener))) return undefined
    const { head, tail } = commonEnds(former.routes, listener.routes)
    for (const { routes } of [former, listener]) changed.push(routes.slice(head, routes.length - tail))
  }
  const routes = changed.flat()
  return routes.every(hasOnlyExactHosts) ? routes.flatMap(namesOf) : undefined
}

/** The entries of the latest call that hold for this document too. The caller adds the missing ones. */
export const keptRoutes = incremental<Routing, RoutesByName>((document, previous) => {
  const changed = previous && changedNames(previous.input, document)
  const routes: RoutesByName = new Map(changed && previous!.result)
  for (const name of changed ?? []) routes.delete(name)
  return routes
})
