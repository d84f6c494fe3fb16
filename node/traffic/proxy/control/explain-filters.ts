/**
 * Names the filters that would act on a tested request, in the order of `features/filters.ts`. That list loads the
 * code of all filters, so the API and the CLI import this module only when a route is tested.
 */
import { inSlices } from '../../../base/slices/slices.ts'
import type { ConfigurationDocument, Listener, Route } from '../../../config/schema/document.ts'
import { mostSpecific, wafOf, type Chosen, type Layer, type PolicySettings } from '../../../config/sites/policy.ts'
import { isDenyRoute, siteGuardNames } from '../../../config/values/guards.ts'
import { filtersByName } from '../../../features/filters.ts'
import { isDisabled } from '../../../config/schema/effective.ts'
import type { FilterName } from '../../../config/schema/filter-settings.ts'
import { inheritedGuard } from '../../../config/sites/inherited-guards.ts'
import { isListed, setsOf } from './address-lists.ts'
import type { ActingFilter, AppliedRule, RouteExplanation } from './explanation.ts'
import { layerOf } from './explain-sites.ts'
import { keySettings } from './key-settings.ts'

/** An object of the document that can have settings of filters. */
interface Owner {
  readonly scope: ActingFilter['scope']
  readonly object: { readonly name: string }
  readonly pointer: string
  readonly layer?: Layer
}

interface Owners {
  readonly listener: Owner
  /** The request's route, if any, and then the listener. */
  readonly nearestFirst: readonly Owner[]
  /** The sites and paths that apply, with what exceptions leave of their settings. */
  readonly layers: readonly Owner[]
  readonly allRoutes: readonly Owner[]
  readonly poolsWithCookie: readonly Owner[]
  /** The request rule that replies. */
  readonly replying: AppliedRule | undefined
}

/** The filters that do not follow the rule of `usual`. */
const exceptions: Readonly<Record<string, ((owners: Owners) => ActingFilter[]) | undefined>> = {
  altSvc: ({ listener }) => setOn(listener, 'http3'),
  requestId: ({ listener }) => [...setOn(listener, 'requestId'), ...setOn(listener, 'trace')],
  // A ban holds for the whole listener, whichever route has the rule.
  ban: ({ nearestFirst, allRoutes, layers }) => {
    const owner = [...nearestFirst, ...allRoutes].find((one) => isOn(valueOf(one, 'ban')))
    return setOnAll([...layers, owner], 'ban')
  },
  deny: ({ layers }) => setOnAll(layers, 'deny').map((filter) => ({ ...filter, refuses: true })),
  rateLimit: (owners) => setOnAll(nested(owners).reverse(), 'rateLimit'),
  maintenance: (owners) => (takesDenyRoute(owners) ? nearest : usual)(owners, 'maintenance'),
  waf: (owners) => chosen(owners, 'waf', wafOf),
  redirect: (owners) =>
    [...setOn(owners.listener, 'redirectToHttps'), ...(hasRules(owners) ? [] : nearest(owners, 'redirect'))].slice(
      0,
      1,
    ),
  redirectAfterRules: (owners) => (hasRules(owners) ? nearest(owners, 'redirect') : []),
  // The tester lists rules by themselves. A rule's reply is here too, because it ends the chain.
  listenerRuleRedirect: ({ listener, replying }) =>
    replying?.route === '' && replying.action === 'redirect' ? replyOn(listener, replying) : [],
  listenerRuleResponse: ({ listener, replying }) =>
    replying?.route === '' && replying.action === 'respond' ? replyOn(listener, replying) : [],
  routeRules: ({ nearestFirst, replying }) => (replying?.route ? replyOn(nearestFirst[0]!, replying) : []),
  responseRules: () => [],
  stickyCookie: ({ poolsWithCookie }) => poolsWithCookie.flatMap((pool) => setOn(pool, 'persistence')),
  scripts: (owners) =>
    takesDenyRoute(owners) ? [] : setOnAll([owners.listener, ...owners.layers, owners.nearestFirst.at(-2)], 'scripts'),
  setHeaders: (owners) => setOnAll(nested(owners), 'headers').filter(({ settings }) => settings.length > 0),
} satisfies { readonly [Name in keyof typeof filtersByName]?: (owners: Owners) => ActingFilter[] }

/** @param source the client's address. @param routing what `explainRoute` has found for the request */
export async function explainFilters(
  document: ConfigurationDocument,
  listener: Listener,
  source: string,
  routing: RouteExplanation,
  isUntrusted = false,
): Promise<ActingFilter[]> {
  // A trusted proxy's https passes `redirectToHttps`.
  const { redirectToHttps: _port, ...withoutRedirect } = listener
  const isRedirected = routing.action === 'redirect' && routing.status === 308
  const owners = ownersOf(
    document,
    isRedirected || listener.clientAddress === undefined ? listener : withoutRedirect,
    routing,
  )
  const proxies = setOn(owners.listener, 'clientAddress').map((filter) =>
    isUntrusted ? { ...filter, refuses: true } : filter,
  )
  if (source === '') return proxies
  const isDenied = await isInLists(document, listener.deny, source)
  const isAllowed = await isInLists(document, listener.allow, source)
  const accessLists = [
    ...proxies,
    ...setOn(owners.listener, 'deny').map((filter) => ({ ...filter, refuses: isDenied })),
    ...setOn(owners.listener, 'allow').map((filter) => ({ ...filter, refuses: !isAllowed })),
    ...setOn(owners.listener, 'connectionRateLimit'),
  ]
  const route = listener.routes.find(({ name }) => name === routing.route)
  if (listener.protocol === 'tcp' || listener.protocol === 'tls-passthrough' || route?.passthrough === true) {
    const atAccept = ['geo', 'rateLimit', 'maxConnectionsPerSource'].flatMap((name) => setOn(owners.listener, name))
    return [...accessLists, ...atAccept, ...setOn(owners.nearestFirst.at(-2), 'rateLimit')]
  }
  const atAccept = [...accessLists, ...setOn(owners.listener, 'maxConnectionsPerSource')]
  if (routing.outcome === 'malformed' || routing.outcome === 'refused') return atAccept
  const chain: ActingFilter[] = []
  for (const filter of Object.keys(filtersByName).flatMap(
    (name) => exceptions[name]?.(owners) ?? usual(owners, name),
  )) {
    const layer = owners.layers.find(({ pointer }) => filter.field === `${pointer}/${filter.name}`)?.layer
    const isOfListener = filter.name === 'access' && filter.scope === 'listener'
    const access = isOfListener ? inheritedGuard('access', listener, route) : undefined
    const settings = layer?.settings ?? { ...listener, ...route, ...(access && { access }) }
    chain.push(...(await withVerdict(document, filter, settings, source)))
  }
  const reply = chain.findIndex(({ name }) => ['deny', 'redirectToHttps', 'redirect', 'respond'].includes(name))
  if (reply < 0) return [...atAccept, ...chain, ...usual(owners, 'maxRequestBodyBytes')]
  return [...atAccept, ...chain.filter((filter, position) => position <= reply || editsLocalReply(filter))]
}

/** Adds the verdict of address lists, and leaves out a filter from which the `access` beside it exempts the client. */
async function withVerdict(
  document: ConfigurationDocument,
  filter: ActingFilter,
  { access, maintenance }: Pick<Route, 'access' | 'maintenance'>,
  source: string,
): Promise<ActingFilter[]> {
  const { name, scope } = filter
  if (name === 'maintenance') return [{ ...filter, refuses: !isListed(maintenance!.allow, source) }]
  if (access === undefined || !isOn(access)) return [filter]
  const { allowSources, denySources, allowLists = [], denyLists = [], authExempt, limitExempt } = access
  if (name === 'auth' && isListed(authExempt, source)) return []
  if (name === 'rateLimit' && scope !== 'listener' && isListed(limitExempt, source)) return []
  const allowsAll = allowSources.length + allowLists.length === 0
  if (name !== 'access' || (allowsAll && denySources.length + denyLists.length === 0)) return [filter]
  const isDenied = isListed(denySources, source) || (await isInLists(document, denyLists, source))
  const isAllowed = allowsAll || isListed(allowSources, source) || (await isInLists(document, allowLists, source))
  return [{ ...filter, refuses: isDenied || !isAllowed }]
}

const editsLocalReply = ({ name, settings }: ActingFilter): boolean =>
  name === 'cors' || settings.some((setting) => setting.name === 'setResponse')

function ownersOf(document: ConfigurationDocument, object: Listener, routing: RouteExplanation): Owners {
  const index = document.listeners.findIndex(({ name }) => name === object.name)
  const listener: Owner = { scope: 'listener', object, pointer: `/listeners/${index}` }
  const allRoutes = object.routes
    .map((route: Route, i): Owner => ({ scope: 'route', object: route, pointer: `${listener.pointer}/routes/${i}` }))
    .filter((_, i) => !isDisabled(object.routes[i]!))
  const poolsWithCookie = document.pools.flatMap((pool, i): Owner[] =>
    pool.persistence?.type.endsWith('cookie') === true && routing.pools.some((target) => target.pool === pool.name)
      ? [{ scope: 'pool', object: pool, pointer: `/pools/${i}` }]
      : [],
  )
  const nearestFirst = [...allRoutes.filter((route) => route.object.name === routing.route), listener]
  const layers = (routing.sites ?? []).flatMap((applied): Owner[] => {
    const { site, path, field: pointer } = applied
    const layer = layerOf(document, applied)
    const [scope, name] = path === '' ? (['site', site] as const) : (['path', `${site} ${path}`] as const)
    return layer === undefined ? [] : [{ scope, object: { ...layer.settings, name }, pointer, layer }]
  })
  const replying = routing.rules?.findLast(
    ({ list, action }) => list === 'rules' && /^(redirect|respond)$/.test(action),
  )
  return { listener, nearestFirst, layers, allRoutes, poolsWithCookie, replying }
}

const hasRules = ({ nearestFirst }: Owners): boolean =>
  nearestFirst.length > 1 && isOn(valueOf(nearestFirst[0]!, 'rules'))

function replyOn({ scope, object, pointer }: Owner, { index, action, result }: AppliedRule): ActingFilter[] {
  const settings = [{ name: 'status', value: result }]
  return [{ name: action, scope, owner: object.name, field: `${pointer}/rules/${index}/${action}`, settings }]
}

const valueOf = ({ object }: Owner, name: string): unknown => (object as Record<string, unknown>)[name]

const isOn = (value: unknown): boolean =>
  Array.isArray(value) ? value.length > 0 : Boolean(value) && (value as { enabled?: boolean }).enabled !== false

const takesDenyRoute = ({ nearestFirst }: Owners): boolean =>
  isDenyRoute(nearestFirst.at(-2)?.object as Route | undefined)

/** The listener, sites, the route, paths. */
const nested = ({ nearestFirst, layers }: Owners): Owner[] =>
  ['listener', 'site', 'route', 'path'].flatMap((one) =>
    [...nearestFirst, ...layers].filter(({ scope }) => scope === one),
  )

/** A route's field replaces the listener's. Sites add their guards, and of other filters the most specific one runs. */
function usual(owners: Owners, name: string): ActingFilter[] {
  if ((siteGuardNames as readonly string[]).includes(name))
    return [...setOnAll(owners.layers, name), ...inherited(owners, name), ...nearest(owners, name)]
  return chosen(owners, name, (...all) => mostSpecific(name as keyof PolicySettings, ...all))
}

type Choice = (listener: object, route: object | undefined, layers: Layer[]) => Chosen<keyof PolicySettings> | undefined

function chosen({ listener, nearestFirst, layers }: Owners, name: string, choose: Choice): ActingFilter[] {
  const choice = choose(
    listener.object,
    nearestFirst.at(-2)?.object,
    layers.map(({ layer }) => layer!),
  )
  if (choice === undefined) return []
  const owner = [...nearestFirst, ...layers].find(({ layer, scope }) => (layer ?? scope) === choice.owner)!
  return setOn({ ...owner, object: { name: owner.object.name, [name]: choice.settings } }, name)
}

const setOnAll = (owners: readonly (Owner | undefined)[], name: string): ActingFilter[] =>
  owners.flatMap((owner) => setOn(owner, name))

/** What a route with its own setting keeps of the listener's. */
function inherited({ listener, nearestFirst }: Owners, name: string): ActingFilter[] {
  const kept = inheritedGuard(name as FilterName, listener.object as Listener, nearestFirst.at(-2)?.object as Route)
  return setOn({ ...listener, object: { name: listener.object.name, [name]: kept } }, name)
}

function nearest({ nearestFirst }: Owners, name: string): ActingFilter[] {
  const owner = nearestFirst.find((one) => valueOf(one, name) !== undefined)
  return setOn(owner, name)
}

/** The filter with the owner's settings; none if the owner has not turned it on. */
function setOn(owner: Owner | undefined, name: string): ActingFilter[] {
  if (owner === undefined || !isOn(valueOf(owner, name))) return []
  const field = `${owner.pointer}/${name}`
  const settings = keySettings(field.replaceAll(/\/\d+/g, '/[]'), valueOf(owner, name))
  return [{ name, scope: owner.scope, owner: owner.object.name, field, settings }]
}

/** Access lists can be long, so they are compiled in slices. */
async function isInLists(
  { accessLists = [] }: ConfigurationDocument,
  names: readonly string[] | undefined,
  address: string,
): Promise<boolean> {
  const lists = accessLists.filter(({ name }) => names?.includes(name))
  for (const { prefixes } of lists) await inSlices(setsOf(prefixes))
  return lists.some(({ prefixes }) => isListed(prefixes, address))
}
