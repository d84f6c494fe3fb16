/** Finds the parts of the traffic that a change can affect. Only those are judged, each on its own. Pure. */
import type { EffectiveDocument, Listener, Pool, Route } from '../../config/schema/document.ts'
import type { Named } from '../../config/values/compare.ts'
import type { Fields } from '../../config/values/fields.ts'
import { same } from '../../config/values/same.ts'
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import type { Subject } from './counts.ts'
import { listenerChanges } from '../effects/predecessors.ts'
import { gainsOf, poolUsers, trafficShifts } from '../effects/traffic-shifts.ts'
import { editedSites, routesOfSites } from './site-scope.ts'
import { placesOf } from '../../config/values/listener-address.ts'

export interface Touched {
  readonly subject: Subject
  /** Its own handling of requests has changed, not only something that it uses or shares. */
  readonly isDirect: boolean
  /**
   * The objects that handled this traffic before the change, if they differ. The first with traffic is the baseline.
   */
  readonly formerly?: readonly Subject[]
  /** For `rerouted`: the routes that may have lost requests. */
  readonly displaced?: Subject
  /** For a route that existed before: no route up to it has other conditions, so it matches the same requests. */
  readonly keepsRequests?: boolean
  /** For a route: the smallest share of its requests that moves to another pool. */
  readonly movedShare?: number
  /** For a pool: it gains the requests of a route beside others. */
  readonly isMixed?: boolean
}

/** Names of the routes whose site has changed, and of those whose site uses a changed object. Empty: the default pool. */
type SiteRoutes = Readonly<Record<'edited' | 'affected', ReadonlySet<string>>>

const none: ReadonlySet<string> = new Set()

/** Sections that are compared object by object, or that no request depends on. Any other affects every listener. */
const narrowSections = new Set([
  'vips',
  'pools',
  'listeners',
  'sites',
  'accessLists',
  'authProviders',
  'alarms',
  'acme',
  'backups',
  'console',
  'directory',
  'failedRequests',
  'monitors',
  'operationalState',
  'secretDates',
  'snmp',
  'syslog',
  'xds',
])
/** Objects other than pools that listeners and routes refer to by name. */
const sharedLists: readonly ((document: EffectiveDocument) => readonly Named[])[] = [
  ({ accessLists }) => accessLists ?? [],
  ({ authProviders }) => Object.values<readonly Named[]>(authProviders ?? {}).flat(),
]
/** Pool settings that decide whether its members can be reached. */
const connectionFields = [
  'healthCheck',
  'additionalChecks',
  'minimumChecks',
  'trackPool',
  'agentCheck',
  'tls',
  'protocol',
  'sendProxyProtocol',
  'sourceAddresses',
  'connectTimeout',
  'discover',
  'passiveHealth',
] as const

const byName = <Item extends Named>(items: readonly Item[]): Map<string, Item> =>
  new Map(items.map((item) => [item.name, item]))
const namesOf = (items: readonly Named[]): string[] => items.map(({ name }) => name)
const differs = <Item>(a: Item | undefined, b: Item | undefined, keys: readonly (keyof Item)[]): boolean =>
  keys.some((key) => !same(a?.[key], b?.[key]))

/** Whether a value names one of these objects. */
function mentions(value: unknown, names: ReadonlySet<string>): boolean {
  if (typeof value === 'string') return names.has(value)
  if (names.size === 0 || typeof value !== 'object' || value === null) return false
  return Object.entries(value).some(([key, item]) => key !== 'name' && mentions(item, names))
}

export function* touchedBy(before: EffectiveDocument, after: EffectiveDocument): Steps<Touched[]> {
  const ofPools: Touched[] = []
  const changed = new Set<string>()
  const pools = byName(before.pools)
  for (const pool of after.pools) {
    yield
    if (same(pool, pools.get(pool.name))) continue
    changed.add(pool.name)
    ofPools.push(...touchedInPool(pools.get(pool.name), pool))
  }
  for (const listOf of sharedLists) {
    const known = byName(listOf(before))
    for (const item of listOf(after)) {
      yield
      if (!same(item, known.get(item.name)) || mentions(item, changed)) changed.add(item.name)
    }
  }
  const [old, next]: readonly [Fields, Fields] = [before, after]
  const affectsAll = differs(
    old,
    next,
    Object.keys({ ...old, ...next }).filter((key) => !narrowSections.has(key)),
  )
  const edited = yield* routesOfSites(after, editedSites(before, after))
  const users = yield* mapSteps(after.sites ?? [], (site) =>
    mentions({ ...site, listeners: [] }, changed) ? [site] : [],
  )
  const affected = yield* routesOfSites(after, users.flat())
  const listeners = byName(before.listeners)
  const endpoints = new Map(
    before.listeners.flatMap((one) => endpointsOf(one, before).map((key) => [key, one] as const)),
  )
  const ofListeners: Touched[][] = []
  for (const listener of after.listeners) {
    const own = endpointsOf(listener, after)
    const former = listeners.get(listener.name) ?? own.flatMap((endpoint) => endpoints.get(endpoint) ?? [])[0]
    const bySites = { edited: edited.get(listener.name) ?? none, affected: affected.get(listener.name) ?? none }
    const hasNewEndpoint = own.some((endpoint) => !endpoints.has(endpoint))
    ofListeners.push(yield* touchedInListener(former, listener, changed, bySites, affectsAll || hasNewEndpoint))
    for (const endpoint of own) endpoints.delete(endpoint)
  }
  // Nothing listens at these addresses any more, so their clients fail without being counted.
  for (const { name: owner, port } of new Set(endpoints.values())) {
    const successors = after.listeners.filter(
      (one) => one.name === owner || (one.port === port && !listeners.has(one.name)),
    )
    const subject = { kind: 'arrivals', owner, names: namesOf(successors) } as const
    ofListeners.push([{ subject, isDirect: true, formerly: [{ ...subject, names: [owner] }] }])
  }
  return yield* withGainingPools([...ofListeners.flat(), ...ofPools], before, after)
}

/** Judges each pool that gains traffic on its own, because a canary's failures are few among its route's requests. */
function* withGainingPools(
  touched: readonly Touched[],
  before: EffectiveDocument,
  after: EffectiveDocument,
): Steps<Touched[]> {
  const shifts = yield* trafficShifts(before, after, yield* listenerChanges(before, after))
  if (shifts.length === 0) return [...touched]
  const users = yield* poolUsers(before)
  const gaining = new Map<string, Touched>()
  const moved = new Map<string, number>()
  for (const shift of shifts) {
    yield
    if (shift.route === undefined) continue
    const gains = gainsOf(shift)
    moved.set(`${shift.listener}/${shift.route}`, Math.min(...gains.map(([, gain]) => gain)))
    const route: Subject = { kind: 'routes', owner: shift.listener, names: [shift.route] }
    for (const [owner] of gains) {
      const subject = { kind: 'pool', owner } as const
      // A canary that failed before is no standard for itself. A pool that other routes share has levels of its own.
      const isShared = (users.get(owner) ?? 0) > Number(shift.before.has(owner))
      const donors = [...shift.before.keys()].map((pool): Subject => ({ kind: 'pool', owner: pool }))
      // The mix of requests changes where several routes meet, and with it the share of 4xx and slow responses.
      const isMixed = isShared || gaining.has(owner)
      gaining.set(owner, {
        subject,
        isDirect: !isMixed,
        isMixed,
        formerly: [...(isShared ? [subject] : []), ...(shift.isMapped === true ? [] : [route]), ...donors],
      })
    }
  }
  const others = yield* mapSteps(touched, (one): Touched[] => {
    const { kind, owner, names } = one.subject
    if (kind === 'pool' && gaining.get(owner)?.isMixed === false && one.formerly === undefined) return []
    const movedShare = kind === 'routes' ? moved.get(`${owner}/${names![0]}`) : undefined
    return [movedShare === undefined ? one : { ...one, movedShare }]
  })
  return [...others.flat(), ...gaining.values()]
}

/** The number of leading routes that have the same names and conditions in both listeners. */
export function sameRoutesCount(former: Listener | undefined, { routes, rules }: Listener): number {
  // A listener's rules can send any request to another route.
  if (!same(former?.rules, rules)) return 0
  const at = routes.findIndex((route, index) =>
    differs(former?.routes[index], route, ['name', 'hosts', 'paths', 'match', 'passthrough']),
  )
  return at < 0 ? routes.length : at
}

function endpointsOf(listener: Listener, { vips }: EffectiveDocument): string[] {
  const { port, portEnd, protocol, forward } = listener
  return placesOf(listener).map(({ vip, address }) =>
    JSON.stringify([vips.find(({ name }) => name === vip), address, port, portEnd, protocol, forward]),
  )
}

function touchedInPool(former: Pool | undefined, pool: Pool): Touched[] {
  const owner = pool.name
  const members = byName(former?.members ?? [])
  const moved = pool.members.filter((one) =>
    differs(members.get(one.name), one, ['address', 'port', 'checkPort', 'overrides']),
  )
  const affectsAll = differs(former, pool, connectionFields)
  const isDirect = affectsAll || moved.length > 0
  const attempts: Subject = { kind: 'members', owner, ...(affectsAll ? {} : { names: namesOf(moved) }) }
  return [{ subject: { kind: 'pool', owner }, isDirect }, ...(isDirect ? [{ subject: attempts, isDirect }] : [])]
}

function* touchedInListener(
  former: Listener | undefined,
  listener: Listener,
  changed: ReadonlySet<string>,
  bySites: SiteRoutes,
  affectsAll: boolean,
): Steps<Touched[]> {
  const touched: Touched[] = []
  const owner = listener.name
  const formerOwner = former?.name ?? owner
  const [oldSettings, settings] = [former, listener].map((one) => ({ ...one, routes: [], pool: '' }))
  // Only the listener counts the refusals in front of its default pool.
  const isEdited = !same(oldSettings, settings) || bySites.edited.has('')
  const isWhole = affectsAll || isEdited || bySites.affected.has('') || mentions(settings, changed)
  const [oldRoutes, routes] = [byName(former?.routes ?? []), byName(listener.routes)]
  const removed = [...oldRoutes.keys()].filter((name) => !routes.has(name))
  const whole: Subject = { kind: 'listener', owner: formerOwner }
  const predecessors: Subject[] = [{ kind: 'routes', owner: formerOwner, names: removed }, whole]
  const sameCount = sameRoutesCount(former, listener)
  for (const [at, route] of listener.routes.entries()) {
    yield
    const isDirect = !same(route, oldRoutes.get(route.name)) || bySites.edited.has(route.name)
    if (!isDirect && !isWhole && !bySites.affected.has(route.name) && !mentions(route, changed)) continue
    const subject = { kind: 'routes', owner, names: [route.name] } as const
    touched.push({
      subject,
      isDirect,
      formerly: oldRoutes.has(route.name) ? [{ ...subject, owner: formerOwner }] : predecessors,
      // A change of its pool cannot keep requests from reaching a route.
      ...(oldRoutes.has(route.name) && (isDirect || isWhole) && { keepsRequests: at < sameCount }),
    })
  }
  if (listener.pool !== undefined && (isWhole || listener.pool !== former?.pool)) {
    const formerly: Subject[] = [{ kind: 'pool', owner: former?.pool ?? listener.pool }]
    touched.push({
      subject: { kind: 'pool', owner: listener.pool },
      isDirect: listener.pool !== former?.pool,
      formerly,
    })
  }
  for (const kind of isWhole ? (['listener', 'connections'] as const) : [])
    touched.push({ subject: { kind, owner }, isDirect: isEdited, formerly: [{ kind, owner: formerOwner }] })
  return former === undefined || former === listener
    ? touched
    : [...touched, ...rerouted(former, listener, oldRoutes, routes)]
}

/** Requests that a route no longer matches show up elsewhere: in a broader route, in the default pool, or nowhere. */
function rerouted(
  former: Listener,
  listener: Listener,
  oldRoutes: ReadonlyMap<string, Route>,
  routes: ReadonlyMap<string, Route>,
): Touched[] {
  const kept = listener.routes.filter(({ name }) => oldRoutes.has(name))
  const oldOrder = former.routes.filter(({ name }) => routes.has(name))
  const follows = new Map(kept.map(({ name }, at) => [name, kept[at - 1]?.name]))
  const displaced = [
    ...former.routes.filter(({ name }) => !routes.has(name)),
    ...oldOrder.filter(
      (route, at) =>
        follows.get(route.name) !== oldOrder[at - 1]?.name ||
        differs(route, routes.get(route.name), ['hosts', 'paths', 'match']),
    ),
  ]
  if (displaced.length === 0 && former.pool === listener.pool) return []
  const hosts = new Set(displaced.flatMap((route) => route.hosts ?? []))
  const receivers = listener.routes.filter(
    ({ name, hosts: own = [] }) =>
      !oldRoutes.has(name) || own.length === 0 || own.some((host) => hosts.has(host) || host.includes('*')),
  )
  const names = [...new Set(namesOf([...displaced, ...receivers]))]
  const subjectOf = ({ name, pool }: Listener): Subject => ({
    kind: 'rerouted',
    owner: name,
    names,
    ...(pool === undefined ? {} : { pool }),
  })
  return [
    {
      subject: subjectOf(listener),
      isDirect: false,
      formerly: [subjectOf(former)],
      displaced: { kind: 'routes', owner: former.name, names: namesOf(displaced) },
    },
  ]
}
