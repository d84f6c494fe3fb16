/** Turns the sites of a document into listeners, routes, pools and ACME orders. Pure. */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { coded } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type {
  AnyDocument,
  ConfigurationDocument,
  ExpandedDocument,
  Listener,
  Pool,
  Problem,
  Route,
} from '../schema/document.ts'
import type { SiteEntry } from '../schema/site.ts'
import { freeName } from '../sites/route-hosts.ts'
import { frozen } from '../values/frozen.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { accessLogDefaults } from '../values/log-variables.ts'
import { same } from '../values/same.ts'
import { completed } from './complete.ts'
import { ExpandedSite, siteNames, type Order, type Pin } from './expanded-site.ts'
import { Homes, homesKey, type Fault, type Home, type SiteHomes } from './homes.ts'
import { mergedRoutes, type Block } from './route-positions.ts'
import { shapes } from './shapes.ts'
import { hasRouting } from './site-routes.ts'
import { markOfPool } from './marks.ts'
import { expandedPool } from './named-pools.ts'
import { webPoolsOf, type WebPools } from './pool-users.ts'

export interface Expansion {
  readonly stored: ConfigurationDocument
  readonly document: ExpandedDocument
  /** Their fields are those of the stored document. A site with a problem is expanded as far as possible. */
  readonly problems: readonly Problem[]
  /** The listeners that only sites need, without their routes and certificates. */
  readonly implicit: readonly Listener[]
  /** The declared pools that get the defaults of a site's servers. */
  readonly webPools: WebPools
  /** The sites with a target, by name, each with its index in `sites`. */
  readonly sites: ReadonlyMap<
    string,
    { readonly site: ExpandedSite; readonly index: number; readonly homes: readonly Home[] }
  >
}

/** What the sites add to one listener. */
interface Additions {
  readonly blocks: Block[]
  readonly certificates: Set<string>
  readonly pins: Pin[]
  defaultSite?: string
  /** One of them has not turned its access log off. */
  isLogged?: true
}

const sitesPerStep = 64
const poolsPerStep = 128
const noSites: Expansion['sites'] = new Map()
const expandedSites = new WeakMap<SiteEntry, ExpandedSite>()

/**
 * Only `Revision` calls this. A document in which no site has a target is its own expansion.
 * @param previous its objects are used again where they are equal
 */
export function* expansionSteps(stored: ConfigurationDocument, previous: Expansion | undefined): Steps<Expansion> {
  return stored.sites?.some(hasRouting) === true ? yield* new Assembly(stored, previous).run() : plain(stored)
}

/** A document that declares all the objects of an expanded one itself, and so expands to the same. */
export const asDeclared = (document: ExpandedDocument): ConfigurationDocument => document as AnyDocument

/** The `implicit` of an expansion, without the cost of one. */
export function implicitListeners(stored: ConfigurationDocument): readonly Listener[] {
  const homes = new Homes(stored)
  const entries = (stored.sites ?? []).filter((entry) => expandedSites.has(entry) || hasRouting(entry))
  const kinds = Map.groupBy(entries, (entry) => expandedSites.get(entry)?.homesKey ?? homesKey(entry))
  const used = new Set([...kinds.values()].flatMap(([entry]) => homes.of(entry!).homes.map(({ listener }) => listener)))
  return homes.implicit.filter((listener) => used.has(listener))
}

const plain = (document: ConfigurationDocument): Expansion => ({
  stored: document,
  document: document as AnyDocument as ExpandedDocument,
  problems: [],
  implicit: [],
  webPools: new Map(),
  sites: noSites,
})

const hasSameItems = (a: readonly object[] = [], b: readonly object[] = []): boolean =>
  a.length === b.length && a.every((item, at) => item === b[at])

const hasSamePlaces = (a: ConfigurationDocument, b: ConfigurationDocument): boolean =>
  Object.isFrozen(a) === Object.isFrozen(b) && same(a.vips, b.vips) && hasSameItems(a.listeners, b.listeners)

class Assembly {
  readonly #stored: ConfigurationDocument
  readonly #previous: Expansion | undefined
  readonly #homes: Homes
  readonly #homesByKey = new Map<string, SiteHomes>()
  readonly #additions = new Map<Listener, Additions>()
  readonly #sites = new Map<string, NonNullable<ReturnType<Expansion['sites']['get']>>>()
  readonly #problems: Problem[] = []
  /** The wildcards of sites with a target. */
  readonly #wildcards: ReadonlySet<string>
  readonly #templates = new Map<string, Listener>()

  constructor(stored: ConfigurationDocument, previous: Expansion | undefined) {
    this.#previous = previous
    this.#stored = stored
    this.#homes = new Homes(stored)
    const hasDefault = stored.sites!.some(({ defaultOn }) => defaultOn !== undefined)
    const hosts = hasDefault ? stored.sites!.filter(hasRouting).flatMap((site) => site.hosts) : []
    this.#wildcards = new Set(hosts.filter((host) => host.startsWith('*.')))
  }

  *run(): Steps<Expansion> {
    const stored = this.#stored
    const webPools = webPoolsOf(stored)
    const pools: Pool[] = []
    for (const pool of stored.pools) {
      pools.push(webPools.has(pool.name) ? expandedPool(pool, webPools.get(pool.name)) : pool)
      if (webPools.size > 0 && pools.length % poolsPerStep === 0) yield
    }
    const declaredPools = pools.slice()
    let byName: ReadonlyMap<string, Pool> | undefined
    const declared = (name: string): Pool | undefined =>
      (byName ??= new Map(declaredPools.map((pool) => [pool.name, pool]))).get(name)
    const previous = this.#previous
    const expanded: { readonly site: ExpandedSite; readonly index: number }[] = []
    let isPlacedAlike = previous?.problems.length === 0 && hasSamePlaces(previous.stored, stored)
    for (const [index, entry] of stored.sites!.entries()) {
      if (index % sitesPerStep === 0) yield
      let site = expandedSites.get(entry)
      if (site === undefined && !hasRouting(entry)) continue
      const old = previous?.sites.get(entry.name)
      if (site?.isCurrent(declared) !== true) {
        site = new ExpandedSite(entry, declared, old?.site)
        expandedSites.set(entry, site)
      }
      isPlacedAlike &&= old?.index === index && site.isPlacedLike(old.site)
      expanded.push(old?.site === site && old.index === index ? old : { site, index })
    }
    // Most changes concern only servers, and leave all listeners as they are.
    const kept = isPlacedAlike && expanded.length === previous!.sites.size ? previous : undefined
    const [policies, orders] = [[...stored.sites!], [] as Order[]]
    for (const { site, index } of expanded) {
      if (index % sitesPerStep === 0) yield
      const homes = kept?.sites.get(site.entry.name)!.homes ?? this.#place(site, index)
      this.#sites.set(site.entry.name, { site, index, homes })
      policies[index] = site.policy
      pools.push(...site.pools)
      orders.push(...site.orders(homes))
    }
    const implicit = kept?.implicit ?? [...this.#templates.values()]
    const assembled: Listener[] = []
    for (const listener of kept === undefined ? [...stored.listeners, ...implicit] : []) {
      assembled.push(this.#withAdditions(listener))
      yield
    }
    const listeners = kept?.document.listeners ?? assembled
    const known = previous?.document.sites
    const sites = known !== undefined && Object.isFrozen(known) && hasSameItems(policies, known) ? known : policies
    const { acme = completed<NonNullable<typeof stored.acme>>(shapes.acme, {}) } = stored
    const managed = orders.length > 0 && { acme: { ...acme, certificates: [...acme.certificates, ...orders] } }
    const operationalState = stored.operationalState?.map((mark) =>
      markOfPool(mark, (name) => this.#sites.get(name)?.site.entry),
    )
    const sections: AnyDocument = {
      ...stored,
      pools,
      listeners,
      sites,
      ...managed,
      ...(operationalState && { operationalState }),
    }
    const document = sections as ExpandedDocument
    if (Object.isFrozen(stored)) frozen(document)
    return { stored, document, problems: this.#problems, implicit, webPools, sites: this.#sites }
  }

  /** Adds the routes and certificates of a site to its listeners. */
  #place(site: ExpandedSite, index: number): readonly Home[] {
    const { entry } = site
    const report = ({ field, message }: Fault): void =>
      void this.#problems.push({ field: `/sites/${index}${field}`, ...coded('message', message) })
    const { homes, faults } = this.#homesByKey.getOrInsertComputed(site.homesKey, () => this.#homesOf(entry))
    faults.forEach(report)
    const main = (homes.find(({ listener }) => listener.protocol === 'https') ?? homes[0])?.listener
    const isCovered =
      entry.defaultOn !== undefined &&
      entry.hosts.some((host) =>
        routeHostsCovering(host).some((one) => this.#wildcards.has(one) && !entry.hosts.includes(one)),
      )
    for (const home of homes) {
      const { listener } = home
      const placed = site.on({ ...home, main: main!, isCovered })
      placed.faults.forEach(report)
      let added = this.#additions.get(listener)
      if (added === undefined)
        this.#additions.set(listener, (added = { blocks: [], certificates: new Set(), pins: [] }))
      added.blocks.push(...placed.blocks)
      if (entry.accessLog?.format !== 'off') added.isLogged = true
      if (entry.defaultOn?.includes(listener.name) && (added.defaultSite ??= entry.name) !== entry.name)
        report({
          field: '/defaultOn',
          message: siteRuleMessages.defaultTaken({ site: added.defaultSite, listener: listener.name }),
        })
      if (listener.protocol !== 'https') continue
      for (const name of site.certificates) added.certificates.add(name)
      added.pins.push(...site.pins)
    }
    return homes
  }

  /** Sites keep their routes as long as their listener is the same object. */
  #homesOf(entry: SiteEntry): SiteHomes {
    const { homes, faults } = this.#homes.of(entry)
    const lasting = (listener: Listener): Listener => {
      if (!this.#homes.implicit.includes(listener)) return listener
      const known = this.#previous?.implicit.find(({ name }) => name === listener.name)
      return this.#templates.getOrInsert(listener.name, same(known, listener) ? known! : listener)
    }
    return { homes: homes.map((home) => ({ ...home, listener: lasting(home.listener) })), faults }
  }

  #withAdditions(listener: Listener): Listener {
    const added = this.#additions.get(listener)
    if (added === undefined) return listener
    const previous = this.#previous?.document.listeners.find(({ name }) => name === listener.name)
    // Routes and pins know their site by identity, so an equal list of other objects cannot stand for theirs.
    const reused = <Value>(value: Value, known: Value | undefined, hasSameParts: boolean): Value =>
      hasSameParts && same(known, value) && Object.isFrozen(known) === Object.isFrozen(this.#stored) ? known! : value
    const merged = this.#withOwnNames(mergedRoutes(listener.routes, added.blocks), listener)
    const routes = reused(merged, previous?.routes, hasSameItems(merged, previous?.routes))
    const certificates = [...new Set([...(listener.tls?.certificates ?? []), ...added.certificates])]
    // Another site's certificate may have the same names.
    const pins = certificates.length > 1 && added.pins.length > 0
    const tls =
      added.certificates.size === 0
        ? listener.tls
        : completed<NonNullable<Listener['tls']>>(shapes.listenerTls, {
            ...listener.tls,
            certificates,
            ...(pins && { certificateByHost: [...(listener.tls?.certificateByHost ?? []), ...added.pins] }),
          })
    const accessLog = listener.accessLog ?? (added.isLogged && accessLogDefaults)
    const ownTls = reused(tls, previous?.tls, hasSameItems(tls?.certificateByHost, previous?.tls?.certificateByHost))
    return reused(
      completed<Listener>(shapes.listener, { ...listener, routes, tls: ownTls, accessLog }),
      previous,
      routes === previous?.routes && ownTls === previous.tls,
    )
  }

  /** Numbers a derived route whose name is taken. */
  #withOwnNames(routes: Route[], listener: Listener): Route[] {
    const taken = new Set(listener.routes.map(({ name }) => name))
    const declared = new Set(listener.routes)
    for (const [at, route] of routes.entries()) {
      if (declared.has(route)) continue
      if (taken.has(route.name))
        routes[at] = this.#sites
          .get(siteNames.get(route)!)!
          .site.renamed(route, freeName(route.name, taken), listener.name)
      taken.add(routes[at]!.name)
    }
    return routes
  }
}
