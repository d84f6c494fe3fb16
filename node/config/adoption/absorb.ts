/** Moves what only one site uses into its entry, and drops what its expansion adds anyway. Pure. */
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import { autoCertificate } from '../expansion/expanded-site.ts'
import { ownPoolsOf, usualPoolName, withOwnPool } from '../expansion/own-pools.ts'
import { hasRouting } from '../expansion/site-routes.ts'
import { isLonger, webCheckTiming } from '../expansion/web-defaults.ts'
import type { ConfigurationDocument, Listener, Pool } from '../schema/document.ts'
import type { Listen } from '../schema/site-routing.ts'
import type { SiteEntry } from '../schema/site.ts'
import { isServing } from '../schema/maintenance.ts'
import { coveringRoutes, namesOn, routesWithDefault } from '../sites/reach.ts'
import { referencesIn } from '../sites/references.ts'
import { sameValue } from '../values/compare.ts'
import { without } from '../values/fields.ts'
import { hasOnlyDefaults, type CertificateOf } from './front.ts'
import { marksEnd } from './site-tables.ts'
import type { Revision } from '../revision/revision.ts'

/** A `before` whose route has become part of an entry passes to the next route for the site's hosts. */
export function withAnchorsMoved(
  stored: ConfigurationDocument,
  document: ConfigurationDocument,
): ConfigurationDocument {
  const remaining = new Map(
    document.listeners.map(({ name, routes }) => [name, new Set(routes.map((route) => route.name))]),
  )
  const isGone = ({ listener = '', before }: Listen): boolean =>
    before !== undefined && !remaining.get(listener)!.has(before)
  const moved = (item: Listen, host: string): Listen => {
    const listener = stored.listeners.find(({ name }) => name === item.listener)!
    const routes = coveringRoutes(listener, host)
    const next = routes
      .slice(routes.findIndex(({ name }) => name === item.before))
      .find(({ name }) => remaining.get(listener.name)!.has(name))
    return next === undefined || marksEnd(next, host) ? without(item, 'before') : { ...item, before: next.name }
  }
  const sites = document.sites!.map((site) =>
    site.listen?.some(isGone)
      ? { ...site, listen: site.listen.map((item) => (isGone(item) ? moved(item, site.hosts[0]!) : item)) }
      : site,
  )
  return { ...document, sites }
}

/** A check without `connectTimeout` has its whole `timeout` to connect. A site must say that, because its default is shorter. */
function withStatedConnectTimeout(pool: Pool): Pool {
  const { type, timeout, connectTimeout = timeout } = pool.healthCheck
  if ((type !== 'http' && type !== 'https') || !isLonger(timeout, webCheckTiming.connectTimeout)) return pool
  return { ...pool, healthCheck: { ...pool.healthCheck, connectTimeout } }
}

/** @param names those of the sites that may change */
export function* withOwnPools(
  document: ConfigurationDocument,
  names: ReadonlySet<string>,
): Steps<ConfigurationDocument> {
  const { sites = [] } = document
  const pools = new Map(document.pools.map((pool) => [pool.name, pool]))
  const shared = referencesIn({ ...document, sites: [] }, 'pool')
  const seen = new Set<string>()
  for (const used of yield* mapSteps(sites, (site) => referencesIn(site, 'pool')))
    for (const name of used) (seen.has(name) ? shared : seen).add(name)
  const exclusive = (name = ''): Pool | undefined => (shared.has(name) ? undefined : pools.get(name))

  const absorbed = (given: SiteEntry): SiteEntry => {
    const take = <Owner>(pool: Pool | undefined, owner: (pool: Pool) => Owner | undefined): Owner | undefined => {
      const next = pool?.members.length ? owner(withStatedConnectTimeout(pool)) : undefined
      if (next !== undefined) pools.delete(pool!.name)
      return next
    }
    const { split, canary, paths } = given
    let site = take(exclusive(given.pool), (pool) => withOwnPool(given, given, pool)) ?? given
    if (split !== undefined) site = { ...site, split }
    if (paths !== undefined)
      site = {
        ...site,
        paths: paths.map((path) => take(exclusive(path.pool), (pool) => withOwnPool(site, path, pool)) ?? path),
      }
    const withCanary = take(exclusive(canary?.pool), (pool) => {
      const named = pool.name !== usualPoolName(site, canary!) && { poolName: pool.name }
      const next = { ...site, canary: { servers: pool.members, ...named, percent: canary!.percent } }
      return sameValue(ownPoolsOf(next, (name) => pools.get(name)).at(-1)!.pool, pool) ? next : undefined
    })
    return withCanary ?? site
  }
  const next = yield* mapSteps(sites, (site) => (names.has(site.name) ? absorbed(site) : site))
  return { ...document, sites: next, pools: [...pools.values()] }
}

/** A managed certificate for exactly a site's hosts becomes `certificate: auto`. */
export function* withOwnOrders(revision: Revision, names: ReadonlySet<string>): Steps<ConfigurationDocument> {
  const document = revision.stored
  const { acme, sites = [] } = document
  if (acme === undefined) return document
  const orders = new Map(acme.certificates.map((order) => [order.name, order]))
  const users = Map.groupBy(
    sites.flatMap(({ certificate, additionalCertificates = [] }) => [certificate, ...additionalCertificates]),
    String,
  )
  const expanded = (yield* revision.expand()).sites
  const next = yield* mapSteps(sites, (site): SiteEntry => {
    const order = names.has(site.name) ? orders.get(site.certificate ?? '') : undefined
    if (order === undefined || users.get(order.name)!.length > 1 || order.managedBy !== undefined) return site
    if (!sameValue(order.hosts, site.hosts) || (site.redirectFrom && !site.additionalCertificates)) return site
    orders.delete(order.name)
    const auto = { ...site, certificate: autoCertificate }
    const usual = expanded.get(site.name)!.site.usualOrder(expanded.get(site.name)!.homes)
    const own = Object.entries(order).filter(([field, value]) => !sameValue(value, usual[field as keyof typeof usual]))
    return own.length === 0 ? auto : { ...auto, acme: { keyType: order.keyType, ...Object.fromEntries(own) } }
  })
  return { ...document, sites: next, acme: { ...acme, certificates: [...orders.values()] } }
}

/**
 * Takes the certificates of sites off the listeners that declare them, and removes the listeners that sites would get anyway.
 * @param names those of the listeners that may change
 */
export function* withoutImpliedParts(
  revision: Revision,
  names: ReadonlySet<string>,
  certificateOf: CertificateOf,
): Steps<ConfigurationDocument> {
  const document = revision.stored
  const placed = [...(yield* revision.expand()).sites.values()].flatMap(({ site, homes }) =>
    homes.map(({ listener }) => ({ site, listener })),
  )
  const byListener = Map.groupBy(placed, ({ listener }) => listener.name)
  const shortened = (listener: Listener): Listener => {
    const { tls } = listener
    if (tls === undefined || !names.has(listener.name)) return listener
    const sites = byListener.get(listener.name)?.map(({ site }) => site) ?? []
    const own = new Set(sites.flatMap(({ certificates }) => certificates))
    const pinned = new Set(sites.flatMap(({ pins }) => pins.map(({ host }) => host)))
    const certificateByHost = tls.certificateByHost?.filter(({ host }) => !pinned.has(host.toLowerCase())) ?? []
    // Names that no route lists may need any of them.
    const servesAnyName = routesWithDefault(listener).some((route) => route.hosts.length === 0 && isServing(route))
    const needed = new Set([
      ...namesOn(listener).map((host) => certificateOf(listener, host)),
      ...certificateByHost.map(({ certificate }) => certificate),
    ])
    const kept = servesAnyName
      ? tls.certificates
      : tls.certificates.filter((name) => !own.has(name) || needed.has(name))
    // Clients without a known name get the first one.
    const [first] = tls.certificates
    const certificates = first === undefined || [...kept, ...own][0] === first ? kept : [first, ...kept]
    return {
      ...listener,
      tls: {
        ...without(tls, 'certificateByHost'),
        certificates,
        ...(certificateByHost.length > 0 && { certificateByHost }),
      },
    }
  }
  const result = { ...document, listeners: yield* mapSteps(document.listeners, shortened) }
  const named = referencesIn((document.sites ?? []).filter(hasRouting), 'listener')
  const isSpare = (listener: Listener): boolean =>
    names.has(listener.name) &&
    !named.has(listener.name) &&
    listener.routes.length === 0 &&
    !listener.tls?.certificates.length &&
    hasOnlyDefaults(listener)
  return yield* withoutListeners(revision.next(result), result.listeners.filter(isSpare))
}

/** Removes those of the `spare` listeners that come back as implicit ones. They are tried together, as each try expands all sites. */
function* withoutListeners(revision: Revision, spare: readonly Listener[]): Steps<ConfigurationDocument> {
  const document = revision.stored
  if (spare.length === 0) return document
  const removed = new Set(spare)
  const next = { ...document, listeners: document.listeners.filter((listener) => !removed.has(listener)) }
  const before = (yield* revision.expand()).document.listeners
  const after = new Map((yield* revision.next(next).expand()).document.listeners.map((one) => [one.name, one]))
  const changed = new Set(yield* mapSteps(before, (one) => (sameValue(one, after.get(one.name)) ? '' : one.name)))
  changed.delete('')
  if (changed.size === 0 && after.size === before.length) return next
  const rest = spare.filter(({ name }) => !changed.has(name))
  return rest.length === spare.length ? document : yield* withoutListeners(revision, rest)
}
