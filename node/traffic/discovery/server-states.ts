/** Extends the state of a server that is given by a DNS name to the addresses of that name. Pure. */
import { serverKey, stricterState, type ServerStates } from '../../config/schema/effective.ts'
import { dnsKey } from '../../config/rules/dns.ts'
import type { ExpandedDocument, Member } from '../../config/schema/document.ts'
import { isHostName } from '../../config/values/host-name.ts'
import type { DiscoveryResults } from '../../state/discovery.ts'

/** The server's own key, then its IP addresses if it is the DNS name of a member. */
export function addressesOfServer(address: string, results: DiscoveryResults): string[] {
  const key = serverKey(address)
  const endpoints = isHostName(key)
    ? [key, `${key}.`]
        .flatMap((name) => results.get(dnsKey(name)) ?? [])
        .flatMap((result) => [...result.endpoints, ...(result.otherFamily?.endpoints ?? [])])
    : []
  return [...new Set([key, ...endpoints.map((endpoint) => endpoint.address)])]
}

export function serverStatesOf({ servers = [] }: ExpandedDocument, results: DiscoveryResults): ServerStates {
  const states = new Map<string, Member['state']>()
  for (const { address, state } of servers)
    for (const key of addressesOfServer(address, results)) states.set(key, stricterState(state, states.get(key)))
  return states
}
