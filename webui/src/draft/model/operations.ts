/** The edits that the editors make, as functions from document to document, and new objects with the defaults. Pure. */
import type {
  AnyDocument,
  ConfigurationDocument,
  ExpandedDocument,
  Failover,
  HealthCheck,
  Listener,
  Member,
  Pool,
  Route,
  Vip,
} from '../../../../node/api/contract/types.ts'
import { withDefaults } from './metadata.ts'
import { renameInFeatures } from './references.ts'
import { changeSiteParts, changeSites, type SitePart, type SitePolicy } from './sites.ts'
import { poolNameOf, usualPoolName, type ServerOwner } from '../../../../node/config/expansion/own-pools.ts'
import { testedPools, withTestedPool } from './rules.ts'
import { mapPlaces, ownAddressesOf, vipNamesOf } from '../../../../node/config/values/listener-address.ts'
import { revisionOf } from './revisions.ts'

type Change = (document: AnyDocument) => AnyDocument

const replace = <T extends { readonly name: string }>(list: readonly T[], name: string, change: (item: T) => T): T[] =>
  list.map((item) => (item.name === name ? change(item) : item))

export const putPool =
  (pool: Pool): Change =>
  (d) => ({ ...d, pools: [...d.pools, pool] })
export const changePool =
  (name: string, fields: Partial<Pool>): Change =>
  (d) => ({ ...d, pools: replace(d.pools, name, (p) => ({ ...p, ...fields })) })
export const editPool =
  (name: string, change: (pool: Pool) => Pool): Change =>
  (d) => ({ ...d, pools: replace(d.pools, name, change) })
export const removePool =
  (name: string): Change =>
  (d) => ({ ...d, pools: d.pools.filter((p) => p.name !== name) })
export const putListener =
  (listener: Listener): Change =>
  (d) => ({ ...d, listeners: [...d.listeners, listener] })
export const changeListener =
  (name: string, change: (listener: Listener) => Listener): Change =>
  (d) => ({ ...d, listeners: replace(d.listeners, name, change) })
export const removeListener =
  (name: string): Change =>
  (d) => ({ ...d, listeners: d.listeners.filter((l) => l.name !== name) })
export const putVip =
  (vip: Vip): Change =>
  (d) => ({ ...d, vips: [...d.vips, vip] })
export const changeVip =
  (name: string, change: (vip: Vip) => Vip): Change =>
  (d) => ({ ...d, vips: replace(d.vips, name, change) })
export const removeVip =
  (name: string): Change =>
  (d) => ({ ...d, vips: d.vips.filter((v) => v.name !== name) })

type Bgp = NonNullable<ConfigurationDocument['bgp']>
export const newBgp = (): Bgp => withDefaults('/bgp', { localAs: 65001, neighbors: [] })
/** Removes undefined fields, and the whole `bgp` section if it has no routers and no VIP needs it. */
export const changeBgp =
  (fields: Partial<Bgp>): Change =>
  ({ bgp, ...d }) => {
    const next = Object.fromEntries(
      Object.entries({ ...newBgp(), ...bgp, ...fields }).filter(([, value]) => value !== undefined),
    ) as Bgp
    return next.neighbors.length === 0 && d.vips.every(({ mode }) => mode !== 'active-active') ? d : { ...d, bgp: next }
  }

type Alarms = NonNullable<ConfigurationDocument['alarms']>
const newAlarms = (): Alarms => withDefaults('/alarms')
/** Omits the `alarms` section when it is empty. */
export const editAlarms =
  (change: (alarms: Alarms) => Alarms): Change =>
  ({ alarms, ...d }) => {
    const next = change(alarms ?? newAlarms())
    return Object.values(next).every((list) => list.length === 0) ? d : { ...d, alarms: next }
  }
export function newDestination(kind: keyof Alarms, name: string): Alarms[keyof Alarms][number] {
  if (kind === 'webhooks') return withDefaults('/alarms/webhooks/[]', { name, url: '' })
  if (kind === 'mail') return withDefaults('/alarms/mail/[]', { name, host: '', port: 587, from: '', to: [] })
  return withDefaults('/alarms/syslog/[]', { name, host: '', port: 514 })
}

/** A copy of the object with an optional field set, or removed if the value is `undefined`. */
export function withOptional<T extends object, K extends keyof T>(object: T, field: K, value: T[K] | undefined): T {
  const { [field]: _, ...others } = object
  return (value === undefined ? others : { ...others, [field]: value }) as T
}

/** The prefixes, exact paths and pattern that a route matches. */
export const pathsOfRoute = ({ paths, match }: Route): string[] =>
  paths.concat(match?.pathsExact ?? [], match?.pathRegex ?? [])

/** Every pool that a route names. */
export const poolsOfRoute = (route: Route): string[] =>
  [route.pool, ...(route.pools ?? []).map(({ pool }) => pool), ...testedPools(route), route.mirror?.pool].filter(
    (pool) => pool !== undefined,
  )

/** A pool, a listener, a route, or a part of a site. */
type PoolUser = Pick<Route, 'pool' | 'pools' | 'mirror' | 'match' | 'rules' | 'responseRules'> & Pick<Pool, 'trackPool'>

function withPoolRenamed<User extends object>(user: User, name: string, next: string): User {
  const { pool, pools, mirror, trackPool } = user as PoolUser
  return {
    ...withTestedPool(user, name, next),
    ...(pool === name && { pool: next }),
    ...(trackPool === name && { trackPool: next }),
    ...(pools && { pools: pools.map((share) => (share.pool === name ? { ...share, pool: next } : share)) }),
    ...(mirror?.pool === name && { mirror: { ...mirror, pool: next } }),
  }
}

function withOwnPoolRenamed(site: SitePolicy, name: string, next: string): SitePolicy {
  const renamed = <Owner extends ServerOwner>(owner: Owner): Owner =>
    owner.servers === undefined || poolNameOf(site, owner) !== name
      ? owner
      : withOptional(owner, 'poolName', next === usualPoolName(site, owner) ? undefined : next)
  const withCanary = <Owner extends SitePart>(owner: Owner): Owner => ({
    ...renamed(owner),
    ...(owner.canary && { canary: withPoolRenamed(renamed(owner.canary), name, next) }),
  })
  return { ...withCanary(site), ...(site.paths && { paths: site.paths.map(withCanary) }) }
}

/** Renames a pool together with everything that names it. Like the other renames, it changes the stored document. */
export const renamePool =
  (name: string, next: string): Change =>
  (document) => {
    const follow = <User extends object>(user: User): User => withPoolRenamed(user, name, next)
    const d = changeSiteParts(renameInFeatures(document, 'pools', name, next), follow)
    return {
      ...changeSites(d, (site) => withOwnPoolRenamed(site, name, next)),
      pools: replace(d.pools, name, (p) => ({ ...p, name: next })).map(follow),
      listeners: d.listeners.map((l) => ({ ...follow(l), routes: l.routes.map(follow) })),
    }
  }

const withListen = (site: SitePolicy, field: 'vip' | 'listener', name: string, next: string): SitePolicy =>
  site.listen?.some((one) => one[field] === name)
    ? { ...site, listen: site.listen.map((one) => (one[field] === name ? { ...one, [field]: next } : one)) }
    : site

export const renameVip =
  (name: string, next: string): Change =>
  (d) => ({
    ...changeSites(d, (site) => withListen(site, 'vip', name, next)),
    vips: replace(d.vips, name, (v) => ({ ...v, name: next })),
    listeners: d.listeners.map((l) => mapPlaces(l, ({ vip }) => (vip === name ? { vip: next } : undefined))),
  })

/** A listener that exists only for sites must be declared to keep another name. */
export const renameListener =
  (name: string, next: string): Change =>
  (stored) => {
    const implicit = revisionOf(stored).expansion.implicit.filter((one) => one.name === name)
    const d = renameInFeatures({ ...stored, listeners: [...stored.listeners, ...implicit] }, 'listeners', name, next)
    return changeListener(name, (l) => ({ ...l, name: next }))(
      changeSites(d, (site) => withListen(site, 'listener', name, next)),
    )
  }

/** Names of the listeners that send traffic to the pool. */
export const usersOfPool = (document: ExpandedDocument, pool: string): string[] =>
  document.listeners
    .filter(
      (l) => l.pool === pool || testedPools(l).includes(pool) || l.routes.some((r) => poolsOfRoute(r).includes(pool)),
    )
    .map((l) => l.name)
/** `usersOfPool` for all pools in one pass, because a list of hundreds is rendered every second. */
export function usersByPool({ listeners }: ExpandedDocument): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>()
  for (const listener of listeners) {
    const { name, pool, routes } = listener
    for (const used of new Set([
      ...(pool === undefined ? [] : [pool]),
      ...testedPools(listener),
      ...routes.flatMap(poolsOfRoute),
    ])) {
      const names = users.get(used)
      if (names === undefined) users.set(used, [name])
      else names.push(name)
    }
  }
  return users
}
export const usersOfVip = (document: ExpandedDocument, vip: string): string[] =>
  document.listeners.filter((l) => vipNamesOf(l).includes(vip)).map((l) => l.name)

/** `name`, or `name-2`, `name-3` …: the first that is free. */
export function freeName(wanted: string, taken: readonly { readonly name: string }[]): string {
  const names = new Set(taken.map((item) => item.name))
  if (!names.has(wanted)) return wanted
  for (let n = 2; ; n++) if (!names.has(`${wanted}-${n}`)) return `${wanted}-${n}`
}

export const newHealthCheck = (): HealthCheck => withDefaults('/pools/[]/healthCheck')
export const newMember = (name: string): Member => withDefaults('/pools/[]/members/[]', { name, address: '', port: 80 })
export const newPool = (name: string): Pool => withDefaults('/pools/[]', { name })
export const newRoute = (name: string, pool: string): Route => withDefaults('/listeners/[]/routes/[]', { name, pool })
export const newVip = (name: string): Vip => withDefaults('/vips/[]', { name, address: '' })
export const newFailover = (): Failover => withDefaults('/failover')
export const newListener = (name: string): Listener => withDefaults('/listeners/[]', { name, port: 80 })
export const newListenerTls: NonNullable<Listener['tls']> = withDefaults('/listeners/[]/tls', { certificates: [] })

/** Makes an address of a listener a VIP. A listener may not have a VIP's address, so all that do now name the VIP. */
export const makeVipOf =
  (listener: string, wanted: string) =>
  (document: AnyDocument): AnyDocument => {
    if (!document.listeners.some((one) => ownAddressesOf(one).includes(wanted))) return document
    const vip = { ...newVip(freeName(listener, document.vips)), address: wanted }
    const listeners = document.listeners.map((one) =>
      mapPlaces(one, ({ address }) => (address === wanted ? { vip: vip.name } : undefined)),
    )
    return { ...document, vips: [...document.vips, vip], listeners }
  }

/** A document that the node found valid, with the defaults that its text omits. */
export const completed = (document: ConfigurationDocument): ConfigurationDocument => withDefaults('', document)

/** Three-way merge: applies the user's additions and removals (`before` to `typed`) to the newer list `now`. */
export function mergedPrefixes(before: readonly string[], typed: readonly string[], now: readonly string[]): string[] {
  if (before.join(' ') === now.join(' ')) return [...typed]
  const removed = new Set(before.filter((prefix) => !typed.includes(prefix)))
  const added = typed.filter((prefix) => !before.includes(prefix) && !now.includes(prefix))
  return [...now.filter((prefix) => !removed.has(prefix)), ...added]
}

/** Sets one field of a pool. `undefined` removes it. */
export const setPoolField = <K extends keyof Pool>(name: string, field: K, value: Pool[K] | undefined): Change =>
  editPool(name, (pool) => withOptional(pool, field, value))
