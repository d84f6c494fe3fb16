/** Explains which route a request would take, and why not the others. Uses the real routing code, and sends nothing. */
import { setImmediate } from 'node:timers/promises'
import { atOnce } from '../../../base/slices/steps.ts'
import { readAddress } from '../../../config/values/address.ts'
import type { ConfigurationDocument, Listener } from '../../../config/schema/document.ts'
import { predictAction, predictDenial, predictLayers, predictPools, siteMatcherOf } from './dry-run.ts'
import { describeLayer } from './explain-sites.ts'
import type { Policy } from '../route/policy.ts'
import { type RouteExplanation, type RouteQuestion, type RouteRuleKind, routeRuleKinds } from './explanation.ts'
import { ascii } from '../http/message/bytes.ts'
import { Head } from '../http/message/head.ts'
import { normalTarget, rewritesTarget, Rewriting } from '../route/rewriting.ts'
import { Matcher, noRoute, refusedPath, ruleReply } from '../route/matcher.ts'
import { effectiveListener } from '../../../config/schema/effective.ts'
import { listenerDefaultsOf, routePlanOf, type ListenerDefaults, type RoutePlan } from '../route/plan.ts'
import { compileMap } from '../maps/compile.ts'
import { mapSourceOf } from '../maps/source.ts'
import { mapSetOf } from '../runtime/maps.ts'
import { ConnectionMatcher } from '../route/connection-matcher.ts'
import { ServerNames } from '../route/server-names.ts'
import { assumedClient } from '../route/assumed-client.ts'
import { TextTemplate } from '../variables/template.ts'
import { hostOf } from '../variables/url.ts'
import { assumeHealthy } from '../route/pool-health.ts'
import { asArrived, maxReroutes } from '../http/message/retarget.ts'
import type { ScopeClient } from '../route/request-scope.ts'
import { rulePlansOf } from '../route/rule-plan.ts'
import type { SiteMatcher } from '../route/site-matcher.ts'
import type { RuleOutcome } from '../rules/outcome.ts'
import { RequestRules } from '../rules/request-rules.ts'
import { errorKinds } from '../shared/error-codes.ts'
import { replyOf, RuleTrace, targetIn } from './explain-rules.ts'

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
export function explainRoute(
  document: ConfigurationDocument,
  listener: Listener,
  question: RouteQuestion,
): RouteExplanation {
  return atOnce(explainSteps(document, listener, question))
}

/** The same for a node's main thread, which must stay responsive with thousands of routes. */
export async function explainRouteInSlices(...input: Parameters<typeof explainRoute>): Promise<RouteExplanation> {
  const steps = explainSteps(...input)
  let step = steps.next()
  for (; step.done !== true; step = steps.next()) await setImmediate()
  return step.value
}

const requestRuleKinds = routeRuleKinds.filter((kind) => kind !== 'alpn' && kind !== 'notTls')
const routesPerSlice = 200

function* explainSteps(
  document: ConfigurationDocument,
  configured: Listener,
  question: RouteQuestion,
): Generator<void, RouteExplanation> {
  const listener = effectiveListener(configured)
  if (listener.protocol === 'tls-passthrough' || listener.protocol === 'tcp')
    return explainConnection(listener, question)
  if (listener.routes.some((route) => route.passthrough)) {
    const byName = explainConnection(listener, question)
    if (listener.routes.find(({ name }) => name === byName.route)?.passthrough === true) return byName
  }
  if (listener.clientAddress !== undefined && question.source === '') return nothing
  const head = new Head()
  const buffer = requestOf(question)
  if (buffer === undefined || head.parseRequest(buffer, 0, buffer.length, 1000) !== 0) return nothing
  for (const map of document.maps ?? []) yield* compileMap(map)
  const test = yield* prepareTest(document, listener, question, head.retain())
  const routing = yield* explainHead(test, 0)
  const { trace, matcher, client, plans } = test
  const route = plans.find(({ name }) => name === routing.route)
  const { action, status, location } = trace.addResponse(matcher, test.head, client, route, routing)
  const unsent = status > 0 && { pools: [], target: '', memberHost: '' }
  return { ...routing, ...unsent, action, status, location, ...(trace.applied.length > 0 && { rules: trace.applied }) }
}

/** One tested request, with the proxy's own matchers and rules. */
interface Test {
  readonly document: ConfigurationDocument
  readonly listener: Listener
  readonly client: ScopeClient
  readonly plans: readonly RoutePlan[]
  readonly matcherOf: (routes: readonly RoutePlan[]) => Matcher
  readonly matcher: Matcher
  readonly sites: SiteMatcher | undefined
  readonly rules: RequestRules
  readonly trace: RuleTrace
  /** After the rules and reroutes so far. */
  head: Head
}

function* prepareTest(
  document: ConfigurationDocument,
  listener: Listener,
  question: RouteQuestion,
  head: Head,
): Generator<void, Test> {
  const maps = mapSourceOf(mapSetOf(document.maps))
  const { secure = listener.protocol !== 'http', poolHealth = assumeHealthy } = question
  const client = { ...assumedClient(listener, question.source, question.host), secure }
  const poolIndex = new Map(document.pools.map((pool, index) => [pool.name, index]))
  const plans: RoutePlan[] = []
  for (const route of listener.routes) if (plans.push(routePlanOf(route, 0, poolIndex)) % routesPerSlice === 0) yield
  const normalizePath = listener.normalizePath ?? 'match'
  const defaults = listenerDefaultsOf(listener, poolIndex)
  const locator = { ofClient: () => ({ country: question.country?.toUpperCase() ?? '', asn: question.asn ?? 0 }) }
  const matcherOf = (routes: readonly RoutePlan[], inherited?: ListenerDefaults): Matcher => {
    const one = new Matcher({ routes, normalizePath, ...inherited }, ascii, locator)
    one.scope.maps = maps
    one.poolHealth = poolHealth
    return one
  }
  const sites = yield* siteMatcherOf(document, listener, plans)
  const matcher = matcherOf(plans, defaults)
  const rules = new RequestRules({ ...defaults, routes: plans, rules: rulePlansOf(listener.rules) }, matcher)
  const trace = new RuleTrace(listener)
  rules.onApplied = (index, route, edited) => trace.add('rules', index, route, edited)
  return { document, listener, client, plans, matcherOf, matcher, sites, rules, trace, head }
}

function* testRoutes({ plans, matcherOf, head, client }: Test): Generator<void, RouteExplanation['routes']> {
  const takes = (plan: RoutePlan): boolean => matcherOf([plan]).match(head, head.buffer, client.address, client) === 0
  const routes: RouteExplanation['routes'][number][] = []
  for (const plan of plans) {
    if (routes.length % routesPerSlice === 0) yield
    routes.push({
      name: plan.name,
      matches: takes(plan),
      fails: requestRuleKinds.filter((kind) => !takes(only(plan, kind))),
    })
  }
  return routes
}

/** The rule that ends a request is listed even if it failed, or matched only another reading of the request. */
function runRules({ rules, trace, head, client }: Test, route?: RoutePlan): RuleOutcome | undefined {
  const outcome = rules.run(head, client, route)
  const last = trace.applied.at(-1)
  if (outcome !== undefined && (last?.index !== outcome.rule || last.route !== (route?.name ?? '')))
    trace.add('rules', outcome.rule, route, head)
  return outcome
}

/** If the route is selected again, the result is that of the route that the request ends on. */
function* explainHead(test: Test, reroutes: number, earlier?: Policy): Generator<void, RouteExplanation> {
  const { document, listener, client, plans, matcher, sites, rules, head } = test
  const { secure } = client
  let outcome = reroutes === 0 ? runRules(test) : undefined
  if (outcome?.kind === 'error') return { ...nothing, outcome: 'default', ...replyOf(outcome) }
  const index = outcome === undefined ? rules.match(head, client) : ruleReply
  const routes = index === ruleReply ? [] : yield* testRoutes(test)
  const plan = plans[index]
  const isUpgraded = listener.redirectToHttps !== undefined && !secure
  const layersOf = (one: Policy | undefined) => predictLayers(document, { listener, head, secure }, one)
  let policy = index === refusedPath ? 'bad-request' : sites?.match(head, matcher, index, client, earlier)
  if (plan?.rules !== undefined && !isUpgraded && policy !== 'bad-request' && !predictDenial(layersOf(policy))) {
    outcome = runRules(test, plan)
    if (outcome === undefined) policy = sites?.match(head, matcher, index, client, policy)
  }
  if (policy === 'bad-request') return { ...nothing, outcome: 'refused', routes }
  matcher.scopeOf(head, client, index)
  const layers = layersOf(policy)
  const common = {
    ...nothing,
    outcome: plan === undefined ? ('default' as const) : ('route' as const),
    route: plan?.name ?? '',
    status: 0,
    routes,
    ...(policy && { sites: layers.map((layer) => describeLayer(document, layer)) }),
  }
  const denial = predictDenial(layers)
  if (denial !== undefined) return { ...common, action: 'respond', status: denial.status }
  if (outcome?.kind === 'reroute') {
    if (reroutes === maxReroutes) return { ...common, status: errorKinds['reroute-limit'].status! }
    return yield* explainHead(test, reroutes + 1, policy)
  }
  if (outcome !== undefined && !isUpgraded) return { ...common, ...replyOf(outcome) }
  const step = predictAction({ listener, plan, matcher, head: isUpgraded ? asArrived(head) : head, secure, reroutes })
  if (step.kind === 'redirect') {
    const { status, location } = step
    return location === undefined ? { ...common, status: 400 } : { ...common, action: 'redirect', status, location }
  }
  if (step.kind === 'respond') return { ...common, action: 'respond', status: step.response.status }
  if (step.kind === 'error') return { ...common, status: step.status }
  if (step.kind === 'forward') return explainForwarding(test, index, common)
  test.head = step.head
  return yield* explainHead(test, reroutes + 1, policy)
}

function explainForwarding(
  { listener, plans, matcher, head }: Test,
  index: number,
  common: RouteExplanation,
): RouteExplanation {
  const { buffer } = head
  const { scope, mode: normalizePath } = matcher
  const host = buffer.toString('latin1', head.hostStart, head.hostEnd)
  const rewrite = plans[index]?.rewrite
  const rewrites = rewrite !== undefined && rewritesTarget(rewrite)
  const memberHost =
    rewrite === undefined || rewrite.host === '' ? host : hostOf(new TextTemplate(rewrite.host).text(scope))
  if (memberHost === undefined) return { ...common, status: 400 }
  let target = targetIn(head)
  if (rewrites) {
    const changed = new Rewriting(rewrite, normalizePath).target(head, buffer, matcher, scope)
    if (typeof changed === 'string') return { ...common, action: 'none', status: changed === 'bad-request' ? 400 : 414 }
    target = changed?.toString('latin1') ?? target
  } else if (normalizePath === 'forward' && matcher.pathChanged)
    target = normalTarget(head, buffer, matcher).toString('latin1')
  const route = listener.routes[index]
  const pools = predictPools(listener, route, matcher)
  if (pools === undefined) return { ...common, status: 400 }
  const action = route?.static === undefined ? 'pools' : 'static'
  if (pools.length > 0) return { ...common, action, pools, target, memberHost }
  if (route === undefined) return { ...common, outcome: 'none', status: 404 }
  return action === 'static' ? { ...common, action, target } : { ...common, status: 404 }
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

/** A copy of the route with only the rules of one kind. */
function only(plan: RoutePlan, kind: RouteRuleKind): RoutePlan {
  const none: RoutePlan = {
    ...plan,
    exactHosts: [],
    hostSuffixes: [],
    hostRegex: '',
    paths: [],
    exactPaths: [],
    pathRegex: '',
    methods: [],
    headers: [],
    cookies: [],
    query: [],
    sources: [],
    countries: [],
    asns: [],
    ports: [],
    values: [],
    poolHealth: undefined,
    alpn: undefined,
    notTls: undefined,
  }
  if (kind === 'hosts')
    return { ...none, exactHosts: plan.exactHosts, hostSuffixes: plan.hostSuffixes, hostRegex: plan.hostRegex }
  if (kind === 'paths') return { ...none, paths: plan.paths, exactPaths: plan.exactPaths, pathRegex: plan.pathRegex }
  return { ...none, [kind]: plan[kind] }
}

export function requestOf({ method, target, host, headers }: RouteQuestion): Buffer | undefined {
  const lines = [
    `${method} ${target} HTTP/1.1`,
    `Host: ${host}`,
    ...headers.map(({ name, value }) => `${name}: ${value}`),
  ]
  // A line break inside a line would inject further fields.
  if (lines.some((line) => /[\r\n]/.test(line))) return undefined
  return ascii(`${lines.join('\r\n')}\r\n\r\n`)
}
