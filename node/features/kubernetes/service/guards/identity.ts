/** Pods trust their identity headers on every path, so no other route to the same Service may pass on a client's. Pure. */
import { poolsOfRoute } from '../../../../config/rules/route.ts'
import type { Pool, Route } from '../../../../config/schema/document.ts'
import { headerKey } from '../../headers.ts'
import type { Form } from '../model/candidate.ts'
import { backendOf } from '../model/pools.ts'
import { certificateHeaders } from './hosts.ts'

/** Other routes have their own use for these: a client's credentials, and what the profile sets. */
const sharedHeaders =
  /^(authorization|cookie|x-(request-id|real-ip|scheme|(original-)?forwarded-(for|host|port|proto|scheme)))$/
/** The length of a route's `removeRequest`. */
const maxRemoved = 32

export function withoutForgedIdentity(
  routes: readonly Route[],
  pools: readonly Pool[],
  providers: NonNullable<Form['forward']>,
): readonly Route[] {
  const ofProvider = new Map(providers.map(({ name, identityHeaders }) => [name, identityHeaders]))
  const statedBy = ({ auth, access }: Route): string[] => [
    ...(ofProvider.get(auth?.provider ?? '') ?? []),
    ...(access?.clientAuthority === undefined ? [] : certificateHeaders),
  ]
  const stating = routes.filter((route) => statedBy(route).length > 0)
  if (stating.length === 0) return routes
  const backends = new Map(pools.map((pool) => [pool.name, backendOf(pool)]))
  const backendsOf = (route: Route): string[] => poolsOfRoute(route).flatMap((pool) => backends.get(pool) ?? [])
  const trusted = new Map<string, Set<string>>()
  for (const route of stating)
    for (const backend of backendsOf(route))
      trusted.set(backend, new Set([...(trusted.get(backend) ?? []), ...statedBy(route).map(headerKey)]))
  return routes.map((route) => {
    const names = new Set(backendsOf(route).flatMap((backend) => [...(trusted.get(backend) ?? [])]))
    if (names.size === 0) return route
    const { setRequest = [], removeRequest = [] } = route.headers ?? {}
    for (const name of [...statedBy(route), ...removeRequest, ...setRequest.map((header) => header.name)])
      names.delete(headerKey(name))
    const forged = [...names].filter((name) => !sharedHeaders.test(name))
    if (forged.length === 0) return route
    const headers = { ...route.headers, removeRequest: [...removeRequest, ...forged].slice(0, maxRemoved) }
    return { ...route, headers } as Route
  })
}
