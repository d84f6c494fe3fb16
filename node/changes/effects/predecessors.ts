/** Pairs the listeners and routes of a draft with their earlier versions, also after a rename. Pure. */
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import { renamedListeners } from '../../config/change/renamed-listeners.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { same } from '../../config/values/same.ts'
import { addressesOf } from '../../config/values/listener-address.ts'

export interface ListenerChange {
  readonly listener: Listener
  /** The same object as `listener` if nothing has changed. */
  readonly former: Listener | undefined
  /** The JSON pointer of `listener`. */
  readonly field: string
}

const endpointsOf = (listener: Listener, document: ExpandedDocument): string[] =>
  addressesOf(listener, document).map((address) => `${address} ${listener.port} ${listener.protocol}`)

export function listenerChanges(before: ExpandedDocument, after: ExpandedDocument): Steps<ListenerChange[]> {
  const known = new Map<string, Listener>()
  for (const listener of before.listeners)
    for (const key of [listener.name, ...endpointsOf(listener, before)]) known.set(key, listener)
  const formerNames = new Map([...renamedListeners(before, after)].map(([former, name]) => [name, former]))
  const givenUp = new Set(formerNames.values())
  return mapSteps(after.listeners.entries(), ([at, listener]) => {
    const name = formerNames.get(listener.name) ?? (givenUp.has(listener.name) ? '' : listener.name)
    const former = known.get(name) ?? endpointsOf(listener, after).flatMap((endpoint) => known.get(endpoint) ?? [])[0]
    return { listener, former: same(former, listener) ? listener : former, field: `/listeners/${at}` }
  })
}

/** Equal for routes with the same conditions. */
export const matchKeyOf = ({ hosts, paths, match }: Route): string => JSON.stringify([hosts, paths, match])

/** Finds a route's predecessor by its name, or else among the removed routes by its conditions. */
export function* formerRoutes({ former, listener }: ListenerChange): Steps<(route: Route) => Route | undefined> {
  const kept = new Set(listener.routes.map(({ name }) => name))
  const entries = yield* mapSteps(
    former?.routes ?? [],
    (route) => [kept.has(route.name) ? route.name : matchKeyOf(route), route] as const,
  )
  const known = new Map(entries)
  return (route) => known.get(route.name) ?? known.get(matchKeyOf(route))
}
