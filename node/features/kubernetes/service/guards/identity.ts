/** Pods trust their identity headers on every path, so no other route to the same Service may pass on a client's. Pure. */
import { poolsOfRoute } from '../../../../config/rules/route.ts'
import type { Pool, Route } from '../../../../config/schema/document.ts'
import { without } from '../../../../config/values/fields.ts'
import { headerKey } from '../../headers.ts'
import type { GatewayObjects } from '../gateway/assemble.ts'
import type { Form } from '../model/candidate.ts'
import { backendOf } from '../model/pools.ts'
import { certificateHeaders } from './hosts.ts'

/** Other routes have their own use for these: a client's credentials, and what the profile sets. */
const sharedHeaders =
  /^(authorization|cookie|x-(request-id|real-ip|scheme|(original-)?forwarded-(for|host|port|proto|scheme)))$/
/** The length of a route's `removeRequest`. */
const maxRemoved = 32

/** The routes of Ingresses, with the pools and providers that they use. */
export interface IdentitySources {
  readonly routes: readonly Route[]
  readonly pools: readonly Pool[]
  readonly forward: NonNullable<Form['forward']>
}

/** @param morePools of other routes that the result will get. Undefined: no route states an identity. */
function removerOf(
  { routes, pools, forward }: IdentitySources,
  morePools: readonly Pool[] = [],
): ((route: Route) => Route) | undefined {
  const ofProvider = new Map(forward.map(({ name, identityHeaders }) => [name, identityHeaders]))
  const statedBy = ({ auth, access }: Route): string[] => [
    ...(ofProvider.get(auth?.provider ?? '') ?? []),
    ...(access?.clientAuthority === undefined ? [] : certificateHeaders),
  ]
  const stating = routes.filter((route) => statedBy(route).length > 0)
  if (stating.length === 0) return undefined
  const backends = new Map([...pools, ...morePools].map((pool) => [pool.name, backendOf(pool)]))
  const backendsOf = (route: Route): string[] => poolsOfRoute(route).flatMap((pool) => backends.get(pool) ?? [])
  const trusted = new Map<string, Set<string>>()
  for (const route of stating)
    for (const backend of backendsOf(route))
      trusted.set(backend, new Set([...(trusted.get(backend) ?? []), ...statedBy(route).map(headerKey)]))
  return (route) => {
    const names = backendsOf(route).flatMap((backend) => [...(trusted.get(backend) ?? [])])
    const forged = new Set(names.filter((name) => !sharedHeaders.test(name)))
    const { setRequest = [], removeRequest = [] } = route.headers ?? {}
    for (const name of [...statedBy(route), ...removeRequest]) forged.delete(headerKey(name))
    if (forged.size === 0) return route
    // A value that the route adds must replace the client's.
    const replacing = setRequest.map((one) => (forged.delete(headerKey(one.name)) ? without(one, 'append') : one))
    const removed = [...removeRequest, ...forged].slice(0, maxRemoved)
    return { ...route, headers: { ...route.headers, setRequest: replacing, removeRequest: removed } } as Route
  }
}

export function withoutForgedIdentity(ingresses: IdentitySources): readonly Route[] {
  const remove = removerOf(ingresses)
  return remove === undefined ? ingresses.routes : ingresses.routes.map(remove)
}

/** TCP and passthrough routes have no headers. */
export function gatewaysWithoutForgedIdentity(gateways: GatewayObjects, ingresses: IdentitySources): GatewayObjects {
  const remove = removerOf(ingresses, gateways.pools as unknown as Pool[])
  if (remove === undefined) return gateways
  const listeners = gateways.listeners.map((listener) => {
    if (listener['protocol'] !== 'http' && listener['protocol'] !== 'https') return listener
    const routes = (listener['routes'] as Route[]).map((route) => (route.passthrough === true ? route : remove(route)))
    return { ...listener, routes }
  })
  return { ...gateways, listeners }
}
