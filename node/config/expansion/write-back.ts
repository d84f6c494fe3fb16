/**
 * Stores an edit of the expanded document, so that commands and the console can treat a site's pool or listener like
 * any other. An edited pool becomes settings of its site, and an edited implicit listener a declared one. Pure.
 */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { isLogging } from '../filters/access-log.ts'
import type { ConfigurationDocument, ExpandedDocument, Listener, Pool, Problem, Route } from '../schema/document.ts'
import type { EntryRoute } from '../schema/site-routing.ts'
import type { EntryPath, SiteEntry, SitePolicy } from '../schema/site.ts'
import { sameValue } from '../values/compare.ts'
import { without, type Fields } from '../values/fields.ts'
import { accessLogDefaults } from '../values/log-variables.ts'
import { pathKey } from '../values/site-path.ts'
import { asDeclared, type Expansion } from './expand.ts'
import { storedPool } from './named-pools.ts'
import { originOf, sitesOn, type Origin } from './origins.ts'
import {
  canaryModelOf,
  canaryPageOf,
  frontPageOf,
  ownerOfCanary,
  ownPoolsOf,
  withOwnPool,
  withoutTarget,
} from './own-pools.ts'
import { routingFieldNames, shapes } from './shapes.ts'
import { completed } from './complete.ts'
import { commonEnds } from '../values/list-edit.ts'

export type WriteBack =
  | { readonly ok: true; readonly document: ConfigurationDocument }
  /** Their fields are those of the stored document. */
  | { readonly ok: false; readonly problems: Problem[] }

/** @param edited made from `expansion.document` */
export function withExpandedEdits(expansion: Expansion, edited: ExpandedDocument): WriteBack {
  return expansion.sites.size === 0 ? { ok: true, document: asDeclared(edited) } : new Edits(expansion, edited).run()
}

/**
 * A site in which one of its own pools has become `pool`. If no settings of a site give that pool, the site names it
 * instead, and `declared` lists it and the others that must then be pools of the document.
 * @param isDeclared it becomes a pool of the document in any case
 */
export function withSitePool(
  site: SiteEntry,
  pool: Pool,
  find: (name: string) => Pool | undefined,
  isDeclared: boolean = false,
): { readonly site: SiteEntry; readonly declared: readonly Pool[] } {
  const own = ownPoolsOf(site, find)
  const { owner, pool: old } = own.find((one) => one.pool.name === pool.name)!
  const { members: servers, maintenance } = pool
  const isInherited = 'percent' in owner && sameValue(maintenance, canaryPageOf(canaryModelOf(site, owner, find)))
  const poolMaintenance = isInherited ? undefined : maintenance
  const hasSameSettings = sameValue(without(old, 'members', 'maintenance'), without(pool, 'members', 'maintenance'))
  const fitted = isDeclared
    ? undefined
    : hasSameSettings
      ? { ...without(owner, 'poolMaintenance'), servers, ...(poolMaintenance && { poolMaintenance }) }
      : 'percent' in owner
        ? undefined
        : withOwnPool(site, owner, pool)
  const next = fitted ?? { ...withoutTarget(owner), pool: pool.name }
  const frontPage = frontPageOf(site, 'percent' in owner ? ownerOfCanary(site, owner) : owner)
  const declared = fitted === undefined ? [storedPool(pool, frontPage)] : []
  if ('percent' in next) {
    if (owner === site.canary) return { site: { ...site, canary: next }, declared }
    const paths = site.paths!.map((one) => (one.canary === owner ? { ...one, canary: next } : one))
    return { site: { ...site, paths }, declared }
  }
  if ('path' in next) {
    const paths = site.paths!.map((one) => (one === owner ? { ...next, ...(one.split && { split: one.split }) } : one))
    return { site: { ...site, paths }, declared }
  }
  if (fitted !== undefined) return { site: { ...next, ...(site.split && { split: site.split }) }, declared }
  // The paths keep the settings that the site no longer has.
  let result: SiteEntry = { ...next, ...(site.split && { split: site.split }) }
  for (const other of own.filter((one) => 'path' in one.owner)) {
    const step = withSitePool(result, other.pool, find)
    result = step.site
    declared.push(...step.declared)
  }
  return { site: result, declared }
}

const routingOf = (owner: object | undefined): Fields =>
  Object.fromEntries(Object.entries(owner ?? {}).filter(([field]) => routingFieldNames.includes(field)))

/** An entry with another policy. A path that the policy lacks stays if it has a target. */
export function withPolicy(entry: SiteEntry, policy: SitePolicy): SiteEntry {
  const old = new Map(entry.paths?.map((path) => [pathKey(path), path]))
  const paths: EntryPath[] = (policy.paths ?? []).map((path) => ({ ...path, ...routingOf(old.get(pathKey(path))) }))
  const kept = new Set(paths.map(pathKey))
  // The order of paths with conditions matters, so each keeps its place.
  for (const [at, [key, given]] of [...old].entries()) {
    const [{ path, exact, match }, routing] = [given, routingOf(given)]
    if (!kept.has(key) && Object.keys(routing).length > 0)
      paths.splice(match ? at : paths.length, 0, { path, ...(exact && { exact }), ...(match && { match }), ...routing })
  }
  return { ...without(policy, 'paths'), ...routingOf(entry), ...(paths.length > 0 && { paths }) }
}

/** `target` with the fields in which `next` differs from `old`. */
function withDifference<Target extends object>(target: Target, old: Fields, next: Fields): Target {
  const fields = Object.keys({ ...old, ...next }).filter((key) => !sameValue(old[key], next[key]))
  return {
    ...without(target, ...fields),
    ...Object.fromEntries(Object.entries(next).filter(([key]) => fields.includes(key))),
  }
}

/** A listener that serves sites logs by default. So that default is not stored, and a log that is removed is turned off. */
function withWrittenLog(old: Listener, next: Listener, declared: Listener | undefined): Listener {
  if (sameValue(old.accessLog, next.accessLog)) return declared?.accessLog ? next : without(next, 'accessLog')
  return { ...next, accessLog: next.accessLog ?? { ...accessLogDefaults, format: 'off' } }
}

class Edits {
  readonly #expansion: Expansion
  readonly #edited: ExpandedDocument
  /** The next entries of the sites with a target, by name. */
  readonly #entries: Map<string, SiteEntry>
  readonly #problems: Problem[] = []

  constructor(expansion: Expansion, edited: ExpandedDocument) {
    this.#expansion = expansion
    this.#edited = edited
    this.#entries = new Map([...expansion.sites].map(([name, { site }]) => [name, site.entry]))
  }

  run(): WriteBack {
    const { stored, sites: expanded } = this.#expansion
    const edited = this.#edited
    const [pools, listeners, acme] = [this.#pools(), this.#listeners(), this.#acme()]
    const sites = edited.sites?.map((policy): SiteEntry => {
      const entry = this.#entries.get(policy.name)
      if (entry === undefined) return policy
      return sameValue(policy, expanded.get(policy.name)!.site.policy) ? entry : withPolicy(entry, policy)
    })
    if (this.#problems.length > 0) return { ok: false, problems: this.#problems }
    const keepsAcme = acme !== undefined && (stored.acme !== undefined || !sameValue(acme, shapes.acme))
    const document = {
      ...without(asDeclared(edited), 'acme'),
      pools,
      listeners,
      ...(sites && { sites }),
      ...(keepsAcme && { acme }),
      ...(stored.operationalState && { operationalState: stored.operationalState }),
    }
    return { ok: true, document }
  }

  #refuse({ index, field }: Origin, message: Message): void {
    this.#problems.push({ field: `/sites/${index}${field}`, ...coded('message', message) })
  }

  /**
   * Takes the derived objects out of an edited list.
   * @param onChange gets each one that differs, with its new form; undefined: it is removed
   */
  #declaredIn<Item extends { readonly name: string }>(
    before: readonly Item[],
    after: readonly Item[],
    onChange: (origin: Origin, old: Item, next: Item | undefined) => void,
  ): Item[] {
    const { head, tail } = commonEnds(before, after)
    const isDeclared = (item: Item): boolean => originOf(this.#expansion, item) === undefined
    const changed = before.slice(head, before.length - tail).filter((item) => !isDeclared(item))
    const derived = new Map(changed.map((item) => [item.name, item]))
    const declared = after.filter((item, at) => {
      if (at < head || at >= after.length - tail) return isDeclared(item)
      const old = derived.get(item.name)
      if (old === undefined) return true
      if (!sameValue(old, item)) onChange(originOf(this.#expansion, old)!, old, item)
      return !derived.delete(item.name)
    })
    const remaining = new Set(this.#edited.sites?.map(({ name }) => name))
    for (const old of derived.values()) {
      const origin = originOf(this.#expansion, old)!
      if (remaining.has(origin.site)) onChange(origin, old, undefined)
    }
    return declared
  }

  #pools(): Pool[] {
    const { document } = this.#expansion
    const added: Pool[] = []
    const find = (name: string): Pool | undefined => [...added, ...document.pools].find((pool) => pool.name === name)
    const declared = this.#declaredIn(document.pools, this.#edited.pools, (origin, { name }, pool) => {
      if (pool === undefined) return this.#refuse(origin, siteRuleMessages.poolOfSite({ name, site: origin.site }))
      const position = added.findIndex((one) => one.name === name)
      if (position >= 0) return void (added[position] = pool)
      const next = withSitePool(this.#entries.get(origin.site)!, pool, find)
      this.#entries.set(origin.site, next.site)
      added.push(...next.declared)
    })
    return [...this.#withoutDefaults(declared), ...added]
  }

  /** Declared pools without the defaults that they have from a site. */
  #withoutDefaults(pools: Pool[]): Pool[] {
    const { stored, document, webPools } = this.#expansion
    if (webPools.size === 0) return pools
    const indexes = new Map(stored.pools.map(({ name }, at) => [name, at]))
    return pools.map((pool) => {
      const at = webPools.has(pool.name) ? indexes.get(pool.name) : undefined
      if (at === undefined) return pool
      const old = stored.pools[at]!
      return sameValue(pool, document.pools[at]) ? old : storedPool(pool, webPools.get(pool.name), old)
    })
  }

  #listeners(): Listener[] {
    const { stored, document } = this.#expansion
    const names = new Set(this.#edited.listeners.map(({ name }) => name))
    const known = new Set(document.listeners.map(({ name }) => name))
    const gone = document.listeners.filter(({ name }) => !names.has(name))
    const listeners = this.#edited.listeners.flatMap((listener): Listener | [] => {
      const isRenamed = (old: Listener): boolean => sameValue({ ...old, name: listener.name }, listener)
      const old = known.has(listener.name)
        ? document.listeners.find(({ name }) => name === listener.name)
        : gone.find(isRenamed)
      if (old === undefined) return listener
      const declared = stored.listeners[document.listeners.indexOf(old)]
      if (sameValue(old, listener)) return declared ?? []
      if (old === declared) return listener
      const next = declared === undefined ? this.#withLogInSites(old, listener) : listener
      if (sameValue(old, next)) return []
      return this.#declaredListener(old, withWrittenLog(old, next, declared), declared)
    })
    for (const old of gone.filter((one) => document.listeners.indexOf(one) >= stored.listeners.length)) {
      const { index, site } = sitesOn(this.#expansion, old)[0]!
      if (
        !listeners.some(({ port }) => port === old.port) &&
        this.#edited.sites?.some(({ name }) => name === site.entry.name)
      )
        this.#refuse(
          { site: '', index, field: '' },
          siteRuleMessages.listenerOfSite({ name: old.name, site: site.entry.name }),
        )
    }
    return listeners
  }

  /** The switch for the log of an implicit listener goes to its sites. Returns the listener without that edit. */
  #withLogInSites(old: Listener, listener: Listener): Listener {
    const isOn = isLogging(listener.accessLog)
    const isUsual = !isOn || sameValue(listener.accessLog, accessLogDefaults)
    if (!isUsual || isOn === isLogging(old.accessLog)) return listener
    for (const { site } of sitesOn(this.#expansion, old)) {
      const entry = this.#entries.get(site.entry.name)!
      const accessLog = { ...without(entry.accessLog ?? {}, 'format'), ...(!isOn && { format: 'off' as const }) }
      const isWritten = Object.keys(accessLog).length > 0
      this.#entries.set(entry.name, { ...without(entry, 'accessLog'), ...(isWritten && { accessLog }) })
    }
    return { ...without(listener, 'accessLog'), ...(old.accessLog && { accessLog: old.accessLog }) }
  }

  #declaredListener(old: Listener, listener: Listener, declared: Listener | undefined): Listener {
    const given = this.#withoutInsertions(old, listener.routes)
    const routes = this.#declaredIn(old.routes, given, (...change) => this.#changeRoute(...change))
    const { tls } = listener
    if (tls === undefined) return { ...listener, routes }
    const own = declared?.tls?.certificates ?? []
    const certificates = tls.certificates.filter((name) => own.includes(name) || !old.tls?.certificates.includes(name))
    const derived = new Set(
      old.tls?.certificateByHost?.filter((pin) => originOf(this.#expansion, pin)).map(({ host }) => host),
    )
    const certificateByHost = tls.certificateByHost?.filter(({ host }) => !derived.has(host)) ?? []
    const next = {
      ...without(tls, 'certificateByHost'),
      certificates,
      ...(certificateByHost.length > 0 && { certificateByHost }),
    }
    const isNeeded = declared?.tls !== undefined || !sameValue(next, completed(shapes.listenerTls, {}))
    return { ...without(listener, 'tls'), routes, ...(isNeeded && { tls: next }) }
  }

  /** A new route for a site's hosts, directly before one of its `routes`, joins these. Returns the other routes. */
  #withoutInsertions(old: Listener, routes: readonly Route[]): Route[] {
    const known = new Map(old.routes.map((route) => [route.name, route]))
    return routes.filter((route, at) => {
      const next = known.has(route.name)
        ? undefined
        : known.get(routes.find((one, index) => index > at && known.has(one.name))?.name ?? '')
      const origin = originOf(this.#expansion, next)
      const anchor = origin && this.#writtenRoute(origin)
      if (anchor === undefined || !sameValue(route.hosts, next!.hosts)) return true
      const entry = this.#entries.get(origin!.site)!
      const { listeners } = anchor
      const added = {
        ...without(route, 'hosts'),
        ...(route.match && { match: without(route.match, 'hostRegex') }),
        ...(listeners && { listeners }),
      }
      const position = entry.routes!.findIndex(({ name }) => name === anchor.name)
      if (!entry.routes!.some(({ name }) => name === route.name))
        this.#entries.set(origin!.site, { ...entry, routes: entry.routes!.toSpliced(position, 0, added) })
      return false
    })
  }

  #writtenRoute({ site, field }: Origin): EntryRoute | undefined {
    return this.#expansion.sites.get(site)!.site.entry.routes?.[Number(/^\/routes\/(\d+)$/.exec(field)?.[1])]
  }

  /** Only a route that the entry has in `routes` can take an edit. */
  #changeRoute(origin: Origin, old: Route, next: Route | undefined): void {
    const { name } = this.#writtenRoute(origin) ?? {}
    if (name === undefined || (next !== undefined && !sameValue(old.hosts, next.hosts)))
      return this.#refuse(origin, siteRuleMessages.routeOfSite({ name: old.name, site: origin.site }))
    const entry = this.#entries.get(origin.site)!
    const edited = (route: EntryRoute): EntryRoute => {
      const result = withDifference(route, old, next!)
      return result.match === undefined ? result : { ...result, match: without(result.match, 'hostRegex') }
    }
    const routes = (entry.routes ?? []).flatMap((route) =>
      route.name !== name ? route : next === undefined ? [] : edited(route),
    )
    this.#entries.set(origin.site, routes.length > 0 ? { ...entry, routes } : without(entry, 'routes'))
  }

  #acme(): ConfigurationDocument['acme'] {
    const { acme } = this.#edited
    const before = this.#expansion.document.acme?.certificates ?? []
    const certificates = this.#declaredIn(before, acme?.certificates ?? [], (origin, old, next) => {
      if (next === undefined || !sameValue(old.hosts, next.hosts))
        return this.#refuse(origin, siteRuleMessages.orderOfSite({ name: old.name, site: origin.site }))
      const entry = this.#entries.get(origin.site)!
      this.#entries.set(origin.site, {
        ...entry,
        acme: withDifference(entry.acme ?? { keyType: old.keyType }, old, next),
      })
    })
    return acme && { ...acme, certificates }
  }
}
