/** Explains which route a request would take, and why not the others. It interprets the walk, and sends nothing. */
import { atOnce, mapSteps, type Steps } from '../../../base/slices/steps.ts'
import type { Listener } from '../../../config/schema/document.ts'
import { effectiveListener } from '../../../config/schema/effective.ts'
import { readAddress } from '../../../config/values/address.ts'
import type { GuardClient } from '../guards/guard.ts'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { assumedClient } from '../route/assumed-client.ts'
import { ConnectionMatcher } from '../route/connection-matcher.ts'
import { noRoute } from '../route/matcher.ts'
import { routePlanOf, type RoutePlan } from '../route/plan.ts'
import { conditionPlanOf } from '../route/rule-plan.ts'
import { ServerNames } from '../route/server-names.ts'
import { RuleTrace } from './explain-rules.ts'
import { describeLayer } from './explain-sites.ts'
import { type RouteExplanation, type RouteQuestion, type RouteRuleKind, routeRuleKinds } from './explanation.ts'
import { Walker, type Walk } from './walk.ts'
import type { Revision } from '../../../config/revision/revision.ts'

const nothing: RouteExplanation = {
  outcome: 'malformed',
  route: '',
  action: 'none',
  pools: [],
  status: 400,
  location: '',
  target: '',
  memberHost: '',
  routes: [],
}

/** `listener`: any proxied TCP listener of the document. tcp and tls-passthrough read nothing of the request but `host`. */
export function explainRoute(revision: Revision, listener: Listener, question: RouteQuestion): RouteExplanation {
  return atOnce(explainSteps(revision, listener, question)).routing
}

/** Only `routing` may be shown: the walk has the values of settings. */
export interface ExplainedRoute {
  readonly routing: RouteExplanation
  /** Left out: the request is malformed, or the listener reads none. */
  readonly walked?: { readonly walker: Walker; readonly walk: Walk; readonly client: GuardClient }
}

const requestRuleKinds = routeRuleKinds.filter((kind) => kind !== 'alpn' && kind !== 'notTls')

/** In steps, because a node's main thread must stay responsive with thousands of routes. */
export function* explainSteps(
  revision: Revision,
  configured: Listener,
  question: RouteQuestion,
): Steps<ExplainedRoute> {
  const listener = effectiveListener(configured)
  if (listener.protocol === 'tls-passthrough' || listener.protocol === 'tcp')
    return { routing: explainConnection(listener, question) }
  if (listener.routes.some((route) => route.passthrough)) {
    const byName = explainConnection(listener, question)
    if (listener.routes.find(({ name }) => name === byName.route)?.passthrough === true) return { routing: byName }
  }
  const head = headOf(question)
  if (head === undefined || (listener.clientAddress !== undefined && question.source === ''))
    return { routing: nothing }
  const { secure = listener.protocol !== 'http', poolHealth, country = '', asn = 0 } = question
  const client = { ...assumedClient(listener, question.source, question.host), secure }
  const trace = new RuleTrace(listener)
  const walker = yield* Walker.of(revision.effective, listener, {
    locator: { ofClient: () => ({ country: country.toUpperCase(), asn }) },
    poolHealth,
    onRule: (index, route, edited) => trace.add('rules', index, route, edited),
  })
  const walk = walker.walk(head, client)
  const { end, listenerOutcome } = walk
  // A request that is routed again gets the result of the route that it ends on.
  const pass = end.kind === 'ambiguous-path' ? undefined : walk.passes.at(-1)
  const route = pass?.route
  // The rule that ends a request is listed even if it failed, or matched only another reading of the request.
  const [lastRule, lastApplied] = [listenerOutcome?.rule ?? end.rule, trace.applied.at(-1)]
  if (lastRule !== undefined && (lastApplied?.index !== lastRule || lastApplied.route !== (route?.name ?? '')))
    trace.add('rules', lastRule, route, walk.head)
  const routed = pass?.head ?? walk.head
  const takes = (plan: RoutePlan): boolean =>
    walker.matcherOf([plan]).match(routed, routed.buffer, client.address, client) === 0
  const routes = yield* mapSteps(listenerOutcome === undefined ? walker.routes.keys() : [], (plan) => ({
    name: plan.name,
    matches: takes(plan),
    fails: requestRuleKinds.filter((kind) => !takes(only(plan, kind))),
  }))
  const routing: RouteExplanation = {
    ...nothing,
    outcome: end.kind === 'ambiguous-path' ? 'refused' : route === undefined ? 'default' : 'route',
    route: route?.name ?? '',
    routes,
    ...(pass?.layers.length && { sites: pass.layers.map((layer) => describeLayer(revision.expanded, layer)) }),
    ...actionOf(walk),
  }
  const plan = route && walker.plans.of(route)
  const { action, status, location } = trace.addResponse(walker.matcher, walk.head, client, plan, routing)
  const unsent = status > 0 && { pools: [], target: '', memberHost: '' }
  const rules = trace.applied.length > 0 && { rules: trace.applied }
  return { routing: { ...routing, ...unsent, action, status, location, ...rules }, walked: { walker, walk, client } }
}

function actionOf({ end, passes }: Walk): Partial<RouteExplanation> {
  const { status } = end
  if (end.kind === 'deny' || end.kind === 'respond') return { action: 'respond', status }
  if (end.kind === 'redirect' && end.location !== '') return { action: 'redirect', status, location: end.location }
  if (end.kind !== 'forward' || status === 400) return { status }
  const { route } = passes.at(-1)!
  const { status: fault, target, host } = end.rewrite()
  if (fault > 0) return { status: fault }
  if (status > 0) return { status, ...(route === undefined && { outcome: 'none' }) }
  const action = route?.static === undefined ? 'pools' : 'static'
  return { action, status, pools: end.pools, target, memberHost: end.pools.length > 0 ? host : '' }
}

/** The route of a TLS passthrough connection. */
function explainConnection(
  listener: Listener,
  { host, source, poolHealth, alpn = [], notTls }: RouteQuestion,
): RouteExplanation {
  const unanswered = { ...nothing, status: 0 }
  const name = serverNameOf(host)
  if (name === undefined) return unanswered
  const plans = listener.routes.map((route) => routePlanOf(route, 0, new Map()))
  const { endpoints } = assumedClient(listener, source, host).connection
  const negotiated = listener.tls?.alpn.find((protocol) => alpn.includes(protocol))
  const offers = (protocol: string): boolean => (listener.tls ? protocol === negotiated : alpn.includes(protocol))
  const connection = { remoteAddress: source, endpoints, tls: notTls ? undefined : { serverName: name, offers } }
  const failsOf = (plan: RoutePlan): RouteRuleKind[] => {
    if (listener.protocol !== 'tcp' && (plan.alpn ?? plan.notTls) === undefined)
      return new ServerNames([plan]).find(notTls ? '' : name) === noRoute ? ['hosts'] : []
    return routeRuleKinds.filter(
      (kind) => new ConnectionMatcher([only(plan, kind)]).find(connection, poolHealth) === noRoute,
    )
  }
  const routes = plans.map((plan) => {
    const fails = failsOf(plan)
    return { name: plan.name, matches: fails.length === 0, fails }
  })
  const index = routes.findIndex(({ matches }) => matches)
  const pool = index === noRoute ? listener.pool : listener.routes[index]!.pool
  const pools = pool === undefined ? listener.routes[index]?.pools : [{ pool, weight: 1 }]
  const needsTls = listener.tls !== undefined || (listener.protocol === 'tls-passthrough' && index === noRoute)
  if (pools === undefined || (notTls && needsTls)) return { ...unanswered, outcome: 'none', routes }
  return {
    ...unanswered,
    outcome: index === noRoute ? 'default' : 'route',
    route: plans[index]?.name ?? '',
    action: 'pools',
    pools,
    memberHost: name,
    routes,
  }
}

/** The SNI name that a client sends for this host: none for an address (RFC 6066 §3). @returns undefined: invalid */
function serverNameOf(host: string): string | undefined {
  const bare = /^(?:\[([^\]]*)\]|([^:]*))(?::[0-9]*)?$/.exec(host)
  const name = (bare?.[1] ?? bare?.[2] ?? host).toLowerCase().replace(/\.$/, '')
  if (readAddress(name).ok) return ''
  return /^[a-z0-9._-]{1,253}$/.test(name) ? name : undefined
}

const noConditions = { ...conditionPlanOf({}), poolHealth: undefined, alpn: undefined, notTls: undefined }

/** A copy of the route with only the rules of one kind. */
function only(plan: RoutePlan, kind: RouteRuleKind): RoutePlan {
  const none: RoutePlan = { ...plan, ...noConditions, ignoreCase: plan.ignoreCase }
  if (kind === 'hosts')
    return { ...none, exactHosts: plan.exactHosts, hostSuffixes: plan.hostSuffixes, hostRegex: plan.hostRegex }
  if (kind === 'paths') return { ...none, paths: plan.paths, exactPaths: plan.exactPaths, pathRegex: plan.pathRegex }
  return { ...none, [kind]: plan[kind] }
}

/** Undefined: the request is malformed. */
export function headOf({ method, target, host, headers }: RouteQuestion): Head | undefined {
  const lines = [
    `${method} ${target} HTTP/1.1`,
    `Host: ${host}`,
    ...headers.map(({ name, value }) => `${name}: ${value}`),
  ]
  // A line break inside a line would inject further fields.
  if (lines.some((line) => /[\r\n]/.test(line))) return undefined
  const [head, buffer] = [new Head(), ascii(`${lines.join('\r\n')}\r\n\r\n`)]
  return head.parseRequest(buffer, 0, buffer.length, 1000) === 0 ? head : undefined
}
