/**
 * Names the filters that would act on a tested request, in their order. It needs the metadata of all fields, so the API
 * and the CLI import this module only when a route is tested.
 */
import { inSlices } from '../../../base/slices/slices.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { filtersNamed, positionOf, type AppliedFilter } from '../../../config/filters/resolve.ts'
import { prefixesOfList } from '../../../config/rules/access-lists.ts'
import type { ExpandedDocument, Listener, Route } from '../../../config/schema/document.ts'
import { isDisabled } from '../../../config/schema/effective.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { filterOrder, type ChainPosition } from '../../../features/filter-order.ts'
import { decisionOf, isGuardFilter } from '../../../features/guards.ts'
import { compiledSets, setsOf } from '../guards/address-lists.ts'
import { addressRulesOf, refusingList, type AddressSettings } from '../guards/address-rules.ts'
import type { RequestFacts } from '../guards/guard.ts'
import { describeLayer } from './explain-sites.ts'
import { explainSteps, type ExplainedRoute } from './explain.ts'
import type { ActingFilter, AppliedRule, RouteExplanation, RouteQuestion } from './explanation.ts'
import { keySettings } from './key-settings.ts'
import { targetIn, withoutQuery, type Pass } from './walk.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/** An object of the document that can have settings of filters. */
interface Place {
  readonly scope: ActingFilter['scope']
  readonly object: { readonly name: string }
  readonly pointer: string
}

interface Places {
  readonly listener: Place
  /** The route on which the request ends. */
  readonly route: Place | undefined
  readonly allRoutes: readonly Place[]
  readonly poolsWithCookie: readonly Place[]
  /** The request rule that replies. */
  readonly replying: AppliedRule | undefined
}

/** One tested request. */
interface Test extends ExplainedRoute {
  readonly document: ExpandedDocument
  readonly listener: Listener
  readonly question: RouteQuestion
  readonly places: Places
}

/** What acts at the positions for which `resolveFilters` has no setting. */
const otherFilters: { readonly [Name in ChainPosition]?: (places: Places) => ActingFilter[] } = {
  altSvc: ({ listener }) => setOn(listener, 'http3'),
  requestId: ({ listener }) => [...setOn(listener, 'requestId'), ...setOn(listener, 'trace')],
  // A ban holds for the whole listener, also on a route without a rule.
  ban: ({ listener, allRoutes }) =>
    [listener, ...allRoutes]
      .flatMap((place) => setOn(place, 'ban'))
      .slice(0, 1)
      .map((ban) => ({ ...ban, decision: 'unknown' })),
  redirect: ({ listener, route }) =>
    [...setOn(listener, 'redirectToHttps'), ...(hasRules(route) ? [] : setOn(route, 'redirect'))].slice(0, 1),
  redirectAfterRules: ({ route }) => (hasRules(route) ? setOn(route, 'redirect') : []),
  // The tester lists rules by themselves. A rule's reply is here too, because it ends the chain.
  listenerRuleRedirect: ({ listener, replying }) =>
    replying?.route === '' && replying.action === 'redirect' ? replyOn(listener, replying) : [],
  listenerRuleResponse: ({ listener, replying }) =>
    replying?.route === '' && replying.action === 'respond' ? replyOn(listener, replying) : [],
  routeRules: ({ route, replying }) => (replying?.route ? replyOn(route!, replying) : []),
  stickyCookie: ({ poolsWithCookie }) => poolsWithCookie.flatMap((pool) => setOn(pool, 'persistence')),
  respond: ({ route }) => setOn(route, 'respond'),
  poolMap: ({ route }) => setOn(route, 'poolMap'),
  rewrite: ({ route }) => setOn(route, 'rewrite'),
  static: ({ route }) => setOn(route, 'static'),
  mirror: ({ route }) => setOn(route, 'mirror'),
}

/**
 * The route of a request, as `explainRoute` finds it, and its filters.
 * @param isUntrusted `clientAddress` refuses the connection
 */
export function explainRequest(
  revision: Revision,
  listener: Listener,
  question: RouteQuestion,
  isUntrusted: boolean = false,
): Promise<RouteExplanation & { readonly filters: ActingFilter[] }> {
  return inSlices(requestSteps(revision, listener, question, isUntrusted))
}

function* requestSteps(
  revision: Revision,
  listener: Listener,
  question: RouteQuestion,
  isUntrusted: boolean,
): Steps<RouteExplanation & { readonly filters: ActingFilter[] }> {
  const document = revision.expanded
  const explained = yield* explainSteps(revision, listener, question)
  const { routing } = explained
  const test: Test = { ...explained, document, listener, question, places: placesOf(document, listener, routing) }
  const proxies = setOn(test.places.listener, 'clientAddress').map((filter) =>
    isUntrusted ? { ...filter, refuses: true } : filter,
  )
  if (question.source === '') return { ...routing, filters: proxies }
  // Access lists can be long.
  for (const name of listNamesOf(test)) yield* setsOf(prefixesOfList(document, name))
  return { ...routing, filters: [...proxies, ...connectionFilters(test), ...requestFilters(test)] }
}

function listNamesOf({ listener: { allow = [], deny = [] }, walked }: Test): string[] {
  const settings = filtersNamed(walked?.walk.passes.flatMap(({ filters }) => filters) ?? [], 'access')
  const named = settings.flatMap(({ settings: { allowLists = [], denyLists = [] } }) => [...allowLists, ...denyLists])
  return [...allow, ...deny, ...named]
}

/** Undefined: the settings have no lists. */
function refusesAddress({ document, question: { source } }: Test, settings: AddressSettings): boolean | undefined {
  const rules = addressRulesOf(settings, (name) => compiledSets(prefixesOfList(document, name)))
  return (rules.allow ?? rules.deny) === undefined ? undefined : refusingList(rules, source) !== ''
}

const withVerdict = (filters: readonly ActingFilter[], refuses: boolean | undefined): ActingFilter[] =>
  filters.map((filter) => (refuses === undefined ? filter : { ...filter, refuses }))

/** What acts when a connection is accepted. */
function connectionFilters(test: Test): ActingFilter[] {
  const { listener, route } = test.places
  const { allow, deny, protocol } = test.listener
  const lists = [
    ...withVerdict(setOn(listener, 'deny'), refusesAddress(test, { denyLists: deny })),
    ...withVerdict(setOn(listener, 'allow'), refusesAddress(test, { allowLists: allow })),
    ...setOn(listener, 'connectionRateLimit'),
  ]
  const hasRequests = protocol !== 'tcp' && protocol !== 'tls-passthrough' && !isOn(valueOf(route, 'passthrough'))
  if (hasRequests) return [...lists, ...setOn(listener, 'maxConnectionsPerSource')]
  const limits = ['geo', 'rateLimit', 'maxConnectionsPerSource'].flatMap((name) => setOn(listener, name))
  return [...lists, ...limits, ...setOn(route, 'rateLimit')]
}

/** The guards of the routes that the request leaves, and then all filters of the route on which it ends. */
function requestFilters(test: Test): ActingFilter[] {
  const { routing, walked } = test
  const passes = walked?.walk.passes ?? []
  const last = routing.outcome === 'refused' ? undefined : passes.at(-1)
  const earlier = passes
    .filter((pass) => pass !== last)
    .flatMap((pass) =>
      pass.filters
        .filter((filter) => isGuardFilter(filter) && filter.name !== 'maxRequestBodyBytes')
        .flatMap((filter) => describe(test, pass, filter)),
    )
  const chain = last === undefined ? [] : chainOf(test, last)
  const isFirst = (filter: ActingFilter, at: number, all: readonly ActingFilter[]): boolean =>
    all.findIndex(
      ({ field, refuses, decision }) =>
        field === filter.field && refuses === filter.refuses && decision === filter.decision,
    ) === at
  return [...earlier, ...chain].filter(isFirst)
}

function chainOf(test: Test, pass: Pass): ActingFilter[] {
  const resolvedAt = (position: number): AppliedFilter[] =>
    pass.filters.filter(({ name }) => positionOf(name) === position)
  const described = (filters: readonly AppliedFilter[]): ActingFilter[] =>
    filters.flatMap((filter) => describe(test, pass, filter))
  const chain = filterOrder.flatMap((name, position) => {
    const resolved = resolvedAt(position)
    return resolved.length > 0 ? described(resolved) : (otherFilters[name]?.(test.places) ?? [])
  })
  const reply = chain.findIndex(({ name }) => ['deny', 'redirectToHttps', 'redirect', 'respond'].includes(name))
  if (reply < 0) return [...chain, ...described(filtersNamed(pass.filters, 'maxRequestBodyBytes'))]
  return chain.filter((filter, position) => position <= reply || editsLocalReply(filter))
}

const editsLocalReply = ({ name, settings }: ActingFilter): boolean =>
  name === 'cors' || settings.some((setting) => setting.name === 'setResponse')

/** A resolved filter with its decision. None if the client is exempt from it. */
function describe(test: Test, pass: Pass, filter: AppliedFilter): ActingFilter[] {
  const { name, settings } = filter
  const place = placeOf(test, pass, filter)
  const shown = setOn(place && { ...place, object: { name: place.object.name, [name]: settings } }, name)
  if (name === 'headers') return shown.filter((one) => one.settings.length > 0)
  if (!isGuardFilter(filter)) return shown
  const { walker, client } = test.walked!
  const decided = decisionOf(filter, walker.guardContextOf(pass))(client, factsOf(test, pass))
  if (decided === 'admit' && (name === 'auth' || name === 'rateLimit')) return []
  // A client that this rule does not count may still be banned from the listener.
  const decision = name === 'ban' ? 'unknown' : decided
  const described = shown.map((one) => ({ ...one, decision }))
  if (name === 'access') return withVerdict(described, refusesAddress(test, settings as AddressSettings))
  return name === 'deny' || name === 'maintenance' ? withVerdict(described, decision === 'refuse') : described
}

/** Rules and scripts can add a header, a cookie or a parameter, so after them none counts as missing. */
function factsOf({ question, routing, walked }: Test, pass: Pass): RequestFacts {
  const { passes } = walked!.walk
  const mayBeEdited =
    routing.rules?.some(({ list }) => list === 'rules') === true ||
    passes.slice(0, passes.indexOf(pass)).some(({ filters }) => filtersNamed(filters, 'scripts').length > 0)
  const valuesOf = (header: string): string[] =>
    question.headers.filter(({ name }) => name.toLowerCase() === header.toLowerCase()).map(({ value }) => value)
  return {
    bodyBytes: pass.head.chunked ? -1 : Math.max(0, pass.head.contentLength),
    has(kind, name) {
      if (mayBeEdited) return true
      if (kind === 'headers') return valuesOf(name).length > 0
      if (kind === 'cookies') return valuesOf('cookie').some((value) => value.includes(`${name}=`))
      return [question.target, targetIn(pass.head)].some((target) => queryOf(target).has(name))
    },
  }
}

const queryOf = (target: string): URLSearchParams => new URLSearchParams(target.slice(withoutQuery(target).length))

/** Undefined: the filter is the built-in refusal of unknown hosts. */
function placeOf({ document, places }: Test, { route }: Pass, { owner }: AppliedFilter): Place | undefined {
  if (owner === 'listener') return places.listener
  if (owner === 'route') return places.allRoutes.find(({ object }) => object.name === route!.name)
  const { site, path, field: pointer } = describeLayer(document, owner)
  if (pointer === '') return undefined
  return path === ''
    ? { scope: 'site', object: { name: site }, pointer }
    : { scope: 'path', object: { name: `${site} ${path}` }, pointer }
}

function placesOf(document: ExpandedDocument, configured: Listener, routing: RouteExplanation): Places {
  // A trusted proxy's https passes `redirectToHttps`.
  const { redirectToHttps: _port, ...withoutRedirect } = configured
  const isRedirected = routing.action === 'redirect' && routing.status === 308
  const object = isRedirected || configured.clientAddress === undefined ? configured : withoutRedirect
  const index = document.listeners.findIndex(({ name }) => name === object.name)
  const listener: Place = { scope: 'listener', object, pointer: `/listeners/${index}` }
  const allRoutes = object.routes
    .map((route: Route, i): Place => ({ scope: 'route', object: route, pointer: `${listener.pointer}/routes/${i}` }))
    .filter((_, i) => !isDisabled(object.routes[i]!))
  const poolsWithCookie = document.pools.flatMap((pool, i): Place[] =>
    pool.persistence?.type.endsWith('cookie') === true && routing.pools.some((target) => target.pool === pool.name)
      ? [{ scope: 'pool', object: pool, pointer: `/pools/${i}` }]
      : [],
  )
  const route = allRoutes.find((one) => one.object.name === routing.route)
  const replying = routing.rules?.findLast(
    ({ list, action }) => list === 'rules' && /^(redirect|respond)$/.test(action),
  )
  return { listener, route, allRoutes, poolsWithCookie, replying }
}

const hasRules = (route: Place | undefined): boolean => isOn(valueOf(route, 'rules'))

function replyOn({ scope, object, pointer }: Place, { index, action, result }: AppliedRule): ActingFilter[] {
  const settings = [{ name: 'status', value: result }]
  return [{ name: action, scope, owner: object.name, field: `${pointer}/rules/${index}/${action}`, settings }]
}

const valueOf = (place: Place | undefined, name: string): unknown =>
  (place?.object as Record<string, unknown> | undefined)?.[name]

const isOn = (value: unknown): boolean => (Array.isArray(value) ? value.length > 0 : isEnabled(value))

/** The filter with the settings at that place; none if they do not turn it on. */
function setOn(place: Place | undefined, name: string): ActingFilter[] {
  if (place === undefined || !isOn(valueOf(place, name))) return []
  const field = `${place.pointer}/${name}`
  const settings = keySettings(field.replaceAll(/\/\d+/g, '/[]'), valueOf(place, name))
  return [{ name, scope: place.scope, owner: place.object.name, field, settings }]
}
