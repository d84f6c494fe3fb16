/** The kinds of route that the schema's `appliesToRoutes` annotation names. The console uses this file too. Pure. */

/** The member's response, or a file, passes the filters for response bodies. The other HTTP kinds send local replies. */
export const contentRoutes = ['pool', 'static'] as const
/** A redirect is sent before maintenance, challenges, authentication, the WAF and scripts. */
export const nonRedirectRoutes = [...contentRoutes, 'respond', 'rules', 'rewrite.last'] as const
/** With `rewrite.last`, the route that is selected next responds. */
export const finalRoutes = [...contentRoutes, 'respond', 'rules', 'redirect'] as const
export const httpRoutes = [...finalRoutes, 'rewrite.last'] as const
/** The routes of listeners with these protocols. */
export const connectionRoutes = ['tcp', 'tls-passthrough'] as const

/** `passthrough` is a route of an https listener that does not decrypt. */
export type RouteKind = (typeof httpRoutes | typeof connectionRoutes)[number] | 'passthrough'

type Actions = Readonly<Partial<Record<'pool' | 'pools' | 'poolMap' | 'static' | 'redirect' | 'respond', unknown>>> & {
  readonly passthrough?: boolean
  readonly rules?: readonly unknown[]
  readonly rewrite?: { readonly last?: boolean; readonly regex?: string }
}

/** By the listener's protocol and the route's action. A Kubernetes controller's udp route is like a tcp route. */
export function declaredKindOf(protocol: string, route: Actions): RouteKind {
  if (!protocol.startsWith('http')) return protocol === 'tls-passthrough' ? protocol : 'tcp'
  if (route.passthrough === true) return 'passthrough'
  if ((route.pool ?? route.pools) !== undefined) return 'pool'
  if (route.redirect !== undefined) return 'redirect'
  if (route.respond !== undefined) return 'respond'
  if (route.poolMap !== undefined) return 'pool'
  if (route.static !== undefined) return 'static'
  if (route.rewrite?.last === true) return 'rewrite.last'
  return route.rules?.length ? 'rules' : 'pool'
}

/** What the proxy does: a redirect waits for its route's rules, and a rewrite without `regex` takes every request away. */
export function effectiveKindOf(protocol: string, route: Actions): RouteKind {
  const kind = declaredKindOf(protocol, route)
  if (kind === 'redirect' && route.rules?.length) return 'rules'
  const alwaysLeaves = route.rewrite?.last === true && route.rewrite.regex === undefined
  return alwaysLeaves && (kind === 'pool' || kind === 'static') ? 'rewrite.last' : kind
}
