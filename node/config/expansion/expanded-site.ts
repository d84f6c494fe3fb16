/** What one site contributes to the expanded document. It is computed once for each version of the entry. Pure. */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { clearedBy, settingOf } from '../inheritance/inherit.ts'
import { withCleared } from '../inheritance/write.ts'
import type { ConfigurationDocument, Listener, Pool, Route } from '../schema/document.ts'
import type { SiteEntry, SitePolicy } from '../schema/site.ts'
import { restricts, unknownHost } from '../sites/derived-guards.ts'
import { isCatchAll, listsAny, nameLike } from '../sites/route-hosts.ts'
import { without } from '../values/fields.ts'
import { frozen } from '../values/frozen.ts'
import { guardsOf } from '../values/guards.ts'
import { same } from '../values/same.ts'
import { completed } from './complete.ts'
import { homesKey, type Fault, type Home } from './homes.ts'
import { modelPoolOf, ownPoolsOf, poolNameOf, serverOwnersOf, withoutServers } from './own-pools.ts'
import type { SiteRoute } from './path-routes.ts'
import { displacedRoute, positionOf, rankOf, type Block } from './route-positions.ts'
import { withUsedFields } from './route-settings.ts'
import { routingFieldNames, shapes } from './shapes.ts'
import { inboundRedirect, routesOn } from './site-routes.ts'
import { isRedirectedWhole } from './whole-redirect.ts'
import { defaultPorts, type Scheme } from '../values/server-url.ts'
import { coveringRoutes } from '../sites/reach.ts'

export type Order = NonNullable<ConfigurationDocument['acme']>['certificates'][number]
export type Pin = NonNullable<NonNullable<Listener['tls']>['certificateByHost']>[number]

/** All that the routes of a site depend on, apart from its entry. */
export interface Situation extends Home {
  /** The listener to which `redirectFrom` leads. */
  readonly main: Listener
  /** Another site has a wildcard that covers a host of this one. */
  readonly isCovered: boolean
}

interface Placed extends Situation {
  readonly blocks: readonly Block[]
  readonly faults: readonly Fault[]
}

/** The name of the site that each derived object comes from. */
export const siteNames: WeakMap<object, string> = new WeakMap()

export const autoCertificate = 'auto'

export class ExpandedSite {
  readonly entry: SiteEntry
  readonly policy: SitePolicy
  readonly pools: readonly Pool[]
  readonly homesKey: string
  /** For its HTTPS listeners. */
  readonly certificates: readonly string[]
  readonly pins: readonly Pin[]
  /** For each derived object, the JSON pointer of its source within the entry. */
  readonly fields: WeakMap<object, string>
  /** By name, the pools of the document whose settings its canaries have got. */
  readonly #models: readonly (readonly [string, Pool | undefined])[]
  readonly #placed: Map<string, Placed>
  /** The objects of the previous version, which are used again if they are equal. */
  readonly #former: Map<string, object>
  readonly #objects: Map<string, object>

  constructor(entry: SiteEntry, declared: (name: string) => Pool | undefined, previous: ExpandedSite | undefined) {
    this.entry = entry
    this.#former = previous === undefined ? new Map() : previous.#objects
    const alike = previous !== undefined && differOnlyInServers(previous.entry, entry) ? previous : undefined
    this.fields = alike?.fields ?? new WeakMap()
    this.#placed = new Map(alike && alike.#placed)
    this.#objects = new Map(alike && alike.#objects)
    this.#models = modelsOf(entry).map((name) => [name, declared(name)])
    this.homesKey = homesKey(entry)
    const paths = entry.paths?.map((path) => without(path, ...routingFieldNames))
    const policy = { ...without(entry, ...routingFieldNames), ...(paths && { paths }) }
    // A redirected site has no routes to its servers, which must stay guarded for unknown hosts.
    const kept = isRedirectedWhole(entry) && restricts(policy) ? poolsIn(entry) : []
    this.policy = this.#keep(
      'policy',
      '',
      kept.length === 0 ? policy : { ...policy, formerPools: [...new Set([...(entry.formerPools ?? []), ...kept])] },
    )
    this.pools = ownPoolsOf(entry, declared).map(({ pool, field }) => this.#keep(`pool ${pool.name}`, field, pool))
    const { certificate, additionalCertificates = [], hosts } = entry
    const main = certificate === autoCertificate ? this.#orderName : certificate
    const others = additionalCertificates.filter((name) => name !== autoCertificate)
    this.certificates =
      main === undefined ? [] : [main, ...others, ...(this.#ordersRedirects ? [this.#redirectsName] : [])]
    this.pins =
      main === undefined
        ? []
        : hosts.map((host) => this.#keep(`pin ${host}`, '/certificate', { host, certificate: main }))
  }

  isCurrent(declared: (name: string) => Pool | undefined): boolean {
    return this.#models.every(([name, pool]) => declared(name) === pool)
  }

  /** Whether another version has the same routes, certificates and listeners, wherever both are placed. */
  isPlacedLike(other: ExpandedSite): boolean {
    return this.fields === other.fields
  }

  get #orderName(): string {
    return this.entry.acme?.name ?? this.entry.name
  }

  get #redirectsName(): string {
    return nameLike(`${this.#orderName.slice(0, 51)}-from`)
  }

  /** They have an order of their own, so that a name that does not point here yet cannot fail the site's renewal. */
  get #ordersRedirects(): boolean {
    const { certificate, additionalCertificates = [certificate], redirectFrom = [] } = this.entry
    return redirectFrom.length > 0 && additionalCertificates.includes(autoCertificate)
  }

  /** The order that `certificate: auto` gives without `acme`. The CA reaches only the site's own listeners. */
  usualOrder(homes: readonly Home[], hosts: string[] = this.entry.hosts): Order {
    const { name, acme } = this.entry
    const isOpen = (protocol: Scheme, port?: number): boolean =>
      homes.some(({ listener }) => listener.protocol === protocol && listener.port === (port ?? listener.port))
    const byHttp = isOpen('http', defaultPorts.http) || (isOpen('http') && !isOpen('https', defaultPorts.https))
    const byDns = (acme?.dnsProvider ?? acme?.challengeZone) !== undefined || hosts.some((one) => one.startsWith('*.'))
    return completed(shapes.order, { name, hosts, challenge: byDns ? 'dns-01' : byHttp ? 'http-01' : 'tls-alpn-01' })
  }

  orders(homes: readonly Home[]): readonly Order[] {
    const { certificate, hosts, redirectFrom, acme } = this.entry
    const order = (name: string, names: string[], field: string): Order =>
      this.#keep(`order ${name}`, field, completed(shapes.order, { ...this.usualOrder(homes, names), ...acme, name }))
    return [
      ...(certificate === autoCertificate ? [order(this.#orderName, hosts, '/certificate')] : []),
      ...(this.#ordersRedirects ? [order(this.#redirectsName, redirectFrom!, '/redirectFrom')] : []),
    ]
  }

  /** The site's routes on one listener. */
  on(situation: Situation): Placed {
    const { listener, httpsPort, addresses, main, isCovered } = situation
    const known = this.#placed.get(listener.name)
    const isSameMain = known?.main.port === main.port && known.main.protocol === main.protocol
    // Revisions that do not descend from each other have equal copies of an implicit listener.
    const isSameListener = listener.routes.length === 0 ? same(known?.listener, listener) : known?.listener === listener
    const isSameHome = isSameListener && known?.httpsPort === httpsPort && same(known?.addresses, addresses)
    if (isSameMain && isSameHome && known.isCovered === isCovered) return known
    const faults: Fault[] = []
    const { entry } = this
    const blocks = [
      ...this.#blocks(situation, 'hosts', routesOn(entry, situation, faults), faults),
      ...this.#blocks(situation, 'redirectFrom', [inboundRedirect(entry, main)], faults),
    ]
    const placed = { ...situation, blocks, faults }
    this.#placed.set(listener.name, placed)
    return placed
  }

  #blocks(
    { listener, before, addresses, isCovered }: Situation,
    list: 'hosts' | 'redirectFrom',
    routes: readonly SiteRoute[],
    faults: Fault[],
  ): Block[] {
    const { [list]: hosts = [], defaultOn } = this.entry
    const fullCanaries = serverOwnersOf(this.entry).flatMap(([owner]) =>
      'percent' in owner && owner.percent === 100 ? (poolNameOf(this.entry, owner) ?? []) : [],
    )
    const isComplete = routes.some(({ route }) => isCatchAll(route))
    const limit = positionOf(
      listener,
      before === undefined ? undefined : listener.routes.find(({ name }) => name === before),
    )
    const groups: { position: number; rank: number; hosts: string[]; isDefault?: true }[] = []
    for (const [at, host] of hosts.entries()) {
      const displaced = displacedRoute(listener, host, before, list === 'redirectFrom' || isRedirectedWhole(this.entry))
      const rival = displaced && coveringRoutes(listener, host).find(isCatchAll)
      if (isComplete && rival !== undefined && listsAny(rival, [host])) {
        const names = { host, route: rival.name, listener: listener.name }
        faults.push({ field: `/${list}/${at}`, message: siteRuleMessages.hostInRoute(names) })
      }
      const [position, rank] = [Math.min(positionOf(listener, displaced), limit), rankOf(host)]
      const group = groups.find((one) => one.position === position && one.rank === rank)
      if (group === undefined) groups.push({ position, rank, hosts: [host] })
      else group.hosts.push(host)
    }
    const place = (placed: readonly SiteRoute[], names: string[], key: string, isDefault = false): Route[] =>
      placed.map(({ route, field }) => {
        const match = isDefault && names.length > 0 && completed(shapes.match, { ...route.match, hostRegex: '.*' })
        const complete = completed<Route>(shapes.route, { ...route, hosts: names, ...(match && { match }) })
        if (addresses !== undefined) complete.localAddresses = addresses
        if (route.pools?.some(({ pool }) => fullCanaries.includes(pool))) complete.keepsSessions = true
        return this.#keep(`route ${listener.name} ${key} ${route.name}`, field, complete)
      })
    const overtaken = ({ before: names }: SiteRoute): Route | undefined =>
      names && listener.routes.find(({ name }) => names.includes(name))
    const isEarly = (one: SiteRoute, position: number): boolean => positionOf(listener, overtaken(one)) < position
    const early = groups.flatMap(({ position, rank, hosts: names }, group) =>
      routes
        .filter((one) => isEarly(one, position))
        .map((one) => {
          const guarded =
            one.route.redirect !== undefined
              ? one
              : { ...one, route: withUsedFields(withGuardsOf(overtaken(one)!, one.route)) }
          return {
            position: positionOf(listener, overtaken(one)),
            rank,
            routes: place([guarded], names, `early ${group}`),
          }
        }),
    )
    if (list === 'hosts' && defaultOn?.includes(listener.name)) {
      const position = positionOf(listener, displacedRoute(listener, unknownHost, before, false))
      const joined = !isCovered && groups.every((one) => one.position === position) ? groups.splice(0) : []
      groups.push({ position, rank: 0, hosts: joined.flatMap((one) => one.hosts), isDefault: true })
    }
    const usual = groups.map(({ position, rank, hosts: names, isDefault }, group) => {
      const rest = routes.filter((one) => !isEarly(one, position))
      return { position, rank, routes: place(rest, names, String(group), isDefault) }
    })
    return [...early, ...usual]
  }

  /** A copy of a derived route under another name. */
  renamed(route: Route, name: string, listener: string): Route {
    return this.#keep(`renamed ${listener} ${name}`, this.fields.get(route)!, { ...route, name })
  }

  #keep<Value extends object>(key: string, field: string, value: Value): Value {
    const known = this.#objects.get(key) ?? this.#former.get(key)
    const isFrozen = Object.isFrozen(this.entry)
    const kept = same(known, value) && Object.isFrozen(known) === isFrozen ? (known as Value) : value
    this.#objects.set(key, isFrozen ? frozen(kept) : kept)
    this.fields.set(kept, field)
    siteNames.set(kept, this.entry.name)
    return kept
  }
}

/** A route with the guards of another one on its listener, and with what that one clears of them. */
function withGuardsOf(source: Route, route: Route): Route {
  const guards = guardsOf(source)
  const isOfGuard = (path: string): boolean => settingOf(path) in guards
  return withCleared({ ...route, ...guards }, (path) => !isOfGuard(path), ...clearedBy(source).filter(isOfGuard))
}

const differOnlyInServers = (a: SiteEntry, b: SiteEntry): boolean =>
  Object.isFrozen(a) === Object.isFrozen(b) && same(withoutServers(a), withoutServers(b))

/** The models of a site's canaries, other than the pools of `servers` beside them. */
const modelsOf = (site: SiteEntry): string[] =>
  [site, ...(site.paths ?? [])].flatMap((owner) =>
    owner.canary?.servers === undefined || owner.servers !== undefined ? [] : (modelPoolOf(site, owner) ?? []),
  )

/** The pools of a site's target and of its paths. */
export const poolsIn = (site: SiteEntry): string[] =>
  [site, ...(site.paths ?? [])].flatMap(
    (owner) => poolNameOf(site, owner) ?? owner.pools?.map(({ pool }) => pool) ?? [],
  )
