/** An HTTP listener belongs to its addresses and port, whatever its name. Pure. */
import type { ExpandedDocument, Listener } from '../schema/document.ts'
import { addressesOf } from '../values/listener-address.ts'

function namesByEndpoint(document: ExpandedDocument): Map<string, string> {
  const endpointOf = (one: Listener): string =>
    [one.protocol, one.port, one.portEnd ?? one.port, ...addressesOf(one, document).toSorted()].join(' ')
  const listeners = document.listeners.filter(({ protocol }) => protocol === 'http' || protocol === 'https')
  // A disabled listener can have the endpoint of another.
  const byEndpoint = [...Map.groupBy(listeners, endpointOf)].filter(([, { length }]) => length === 1)
  return new Map(byEndpoint.map(([endpoint, [listener]]) => [endpoint, listener!.name]))
}

/** The new name of each HTTP listener that has one, by its former name. */
export function renamedListeners(before: ExpandedDocument, after: ExpandedDocument): Map<string, string> {
  if (before.listeners === after.listeners) return new Map()
  const names = namesByEndpoint(after)
  const pairs = [...namesByEndpoint(before)].map(([endpoint, name]) => [name, names.get(endpoint) ?? name] as const)
  return new Map(pairs.filter(([former, name]) => former !== name))
}
