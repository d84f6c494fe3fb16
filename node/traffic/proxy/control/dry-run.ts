/** The steps after route matching, in the proxy's order, for the route tester and the review. Nothing is sent. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Listener } from '../../../config/schema/document.ts'
import { effectiveDocument } from '../../../config/schema/effective.ts'
import { derivedGuardsOf } from '../../../config/sites/derived-guards.ts'
import { partsOf, type Layer } from '../../../config/sites/policy.ts'
import { coveringRoutes } from '../../../config/sites/reach.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { redirectionOf } from '../filters/redirect.ts'
import type { Head } from '../http/message/head.ts'
import { mappedPool } from '../maps/source.ts'
import { hostNameIn, type Matcher } from '../route/matcher.ts'
import { pathEndOf } from '../route/path.ts'
import type { Policy } from '../route/policy.ts'
import type { RespondPlan, RoutePlan } from '../route/plan.ts'
import { predictReroute } from '../route/rerouting.ts'
import { SiteMatcher } from '../route/site-matcher.ts'

/** Undefined: the document has no sites. @param routes the plans of the listener's enabled routes */
export function* siteMatcherOf(
  document: ConfigurationDocument,
  { name, rules, normalizePath = 'match' }: Listener,
  routes: readonly RoutePlan[],
): Steps<SiteMatcher | undefined> {
  if (document.sites === undefined) return undefined
  const derivedGuards = (yield* derivedGuardsOf(effectiveDocument(document))).byListener.get(name)
  return new SiteMatcher({ name, routes, rules, normalizePath, derivedGuards }, siteIndexOf(document.sites))
}

/** The layers of a policy. The callback and logout paths of an OIDC login come before `deny` and `maintenance`. */
export function predictLayers(
  { authProviders }: ConfigurationDocument,
  { listener, head, secure }: Pick<MatchedRequest, 'listener' | 'head' | 'secure'>,
  policy: Policy | undefined,
): readonly Layer[] {
  const layers = policy?.layers ?? []
  if (layers.length === 0 || (listener.redirectToHttps !== undefined && !secure)) return layers
  const { buffer, targetStart, targetEnd } = head
  const path = buffer.toString('latin1', targetStart, pathEndOf(buffer, targetStart, targetEnd))
  const guardsHost = (provider: string): boolean =>
    [listener, ...coveringRoutes(listener, hostNameIn(head)), ...layers.flatMap(({ site }) => partsOf(site))].some(
      ({ auth }) => isEnabled(auth) && auth?.provider === provider,
    )
  const isLogin = authProviders?.oidc?.some(
    ({ name, callbackPath, logoutPath }) => (path === callbackPath || path === logoutPath) && guardsHost(name),
  )
  if (isLogin !== true) return layers
  return layers.map(({ settings: { deny: _deny, maintenance: _maintenance, ...settings }, ...layer }) => ({
    ...layer,
    settings,
  }))
}

/** The path of a site that refuses the request. */
export function predictDenial(layers: readonly Layer[]): { layer: Layer; status: number } | undefined {
  const layer = layers.find(({ settings }) => settings.deny)
  return layer && { layer, status: layer.settings.status ?? 403 }
}

export interface MatchedRequest {
  readonly listener: Listener
  /** Undefined: no route matched. */
  readonly plan: RoutePlan | undefined
  /** It has just matched `head`, and its scope is that of the request. */
  readonly matcher: Matcher
  readonly head: Head
  readonly secure: boolean
  /** How often a rewrite with `last` has already selected another route. */
  readonly reroutes: number
}

export type PredictedAction =
  /** Without `location`, the request yields no valid URL and gets 400. */
  | { readonly kind: 'redirect'; readonly status: number; readonly location: string | undefined }
  | { readonly kind: 'respond'; readonly response: RespondPlan }
  | { readonly kind: 'error'; readonly status: number }
  | { readonly kind: 'reroute'; readonly head: Head }
  | { readonly kind: 'forward' }

/** @param filters the caller's own steps; a result from one of them ends the request */
export function predictAction<Reply = never>(
  { listener, plan, matcher, head, secure, reroutes }: MatchedRequest,
  filters?: { afterRedirect(): Reply | undefined; beforeRewrite(): Reply | undefined },
): PredictedAction | Reply {
  const redirection = redirectionOf({ tls: listener.tls, redirectToHttps: listener.redirectToHttps ?? 0 }, plan, secure)
  if (redirection !== undefined) {
    const location = redirection.location(head, matcher, matcher.scope)
    return { kind: 'redirect', status: redirection.status, location }
  }
  const refusal = filters?.afterRedirect()
  if (refusal !== undefined) return refusal
  if (plan?.respond !== undefined) return { kind: 'respond', response: plan.respond }
  const reply = filters?.beforeRewrite()
  if (reply !== undefined) return reply
  const next = predictReroute(plan?.rewrite, listener.normalizePath ?? 'match', head, matcher, reroutes)
  if (next === undefined) return { kind: 'forward' }
  return typeof next === 'number' ? { kind: 'error', status: next } : { kind: 'reroute', head: next }
}

/** The pools of a forwarded request; empty if it has none. Undefined: the key of the route's map cannot be read. */
export function predictPools(
  listener: Listener,
  route: Listener['routes'][number] | undefined,
  { scope }: Matcher,
): readonly { readonly pool: string; readonly weight: number }[] | undefined {
  const mapped = mappedPool(route?.poolMap, scope)
  if (mapped === undefined) return undefined
  const pool = mapped === '' ? (route ?? listener).pool : mapped
  return pool === undefined ? (route?.pools ?? []) : [{ pool, weight: 1 }]
}
