/** The pools that the `servers` of a site, its paths and its canary become. Pure. */
import { inheritedFields } from '../inheritance/fields.ts'
import { inherit, settingOf } from '../inheritance/inherit.ts'
import { shorterPaths, type Chain } from '../inheritance/levels.ts'
import { withCleared, withSetting } from '../inheritance/write.ts'
import type { Pool } from '../schema/document.ts'
import type { EntryPath, SiteEntry } from '../schema/site.ts'
import { isCatchAll, nameLike } from '../sites/route-hosts.ts'
import { sameValue } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { rewrittenHost } from '../values/predicted-request.ts'
import { conditionTexts, isPlainPath } from '../values/site-path.ts'
import { completed } from './complete.ts'
import { poolSettingNames, shapes } from './shapes.ts'
import { withWebDefaults, type FrontPage } from './web-defaults.ts'

/** A site, one of its paths, or its canary. */
export type ServerOwner = SiteEntry | EntryPath | NonNullable<SiteEntry['canary']>

export interface OwnPool {
  readonly owner: ServerOwner
  /** JSON pointer of the owner within its site. */
  readonly field: string
  readonly pool: Pool
}

/** The names in a site that differ from those in a pool. */
const siteNames: Readonly<Record<string, string>> = {
  members: 'servers',
  tls: 'serverTls',
  maintenance: 'poolMaintenance',
  retries: 'poolRetries',
}
export const fieldInSite = (field: string): string => siteNames[field] ?? field
const poolFields = Object.keys(shapes.pool).filter((field) => poolSettingNames.includes(fieldInSite(field)))

export const firstExactHost = ({ hosts }: Pick<SiteEntry, 'hosts'>): string | undefined =>
  hosts.find((host) => !host.startsWith('*.'))

export const hasTarget = (owner: SiteEntry | EntryPath): boolean =>
  (owner.servers ?? owner.pool ?? owner.pools ?? owner.poolMap ?? owner.redirect ?? owner.respond ?? owner.static) !==
  undefined

/** The site or path whose target gets the requests of `owner`, unless conditions or `routes` send them elsewhere. */
export const targetOwnerOf = (site: SiteEntry, owner: SiteEntry | EntryPath): SiteEntry | EntryPath =>
  'path' in owner && !hasTarget(owner) ? (shorterPaths(site, owner).findLast(hasTarget) ?? site) : owner

/** The site, its paths and their canaries, each with its JSON pointer within the site. */
export function serverOwnersOf(site: SiteEntry): (readonly [owner: ServerOwner, field: string])[] {
  const owners = [[site, ''] as const, ...(site.paths ?? []).map((path, at) => [path, `/paths/${at}`] as const)]
  return [...owners, ...owners.flatMap(([{ canary }, field]) => (canary ? [[canary, `${field}/canary`] as const] : []))]
}

/** The site or path that has a canary. */
export const ownerOfCanary = (site: SiteEntry, canary: ServerOwner): SiteEntry | EntryPath =>
  site.paths?.find((path) => path.canary === canary) ?? site

/** Six characters. Names appear in logs and metrics, where the values of conditions do not belong. */
function digestOf(text: string): string {
  let hash = 0
  for (const character of text) hash = (hash * 131 + character.codePointAt(0)!) % 36 ** 6
  return hash.toString(36).padStart(6, '0')
}

/** What the route and the pool of a path are called: `shop-api`, `shop-api-exact` or `shop-api-post`. */
export function nameOfPath(site: SiteEntry, path: EntryPath, text: string = path.path): string {
  const name = nameLike(site.name + text.toLowerCase())
  if (isPlainPath(path)) return name
  const conditions = conditionTexts(path).join(' ')
  const words = /^(methods=[A-Z,]{1,11})?$/.test(conditions)
    ? conditions.slice('methods='.length)
    : digestOf(conditions)
  return nameLike(`${name.slice(0, 33)} ${path.exact ? 'exact' : ''} ${words.toLowerCase()}`)
}

/** The name that the pool of an owner's `servers` has without `poolName`. */
export function usualPoolName(site: SiteEntry, owner: ServerOwner): string {
  if ('path' in owner) return nameOfPath(site, owner)
  if (!('percent' in owner)) return site.name
  return nameLike(`${usualPoolName(site, ownerOfCanary(site, owner)).slice(0, 51)}-next`)
}

/** The pool of an owner's `servers`, or its `pool`. */
export const poolNameOf = (site: SiteEntry, owner: ServerOwner): string | undefined =>
  owner.servers === undefined ? owner.pool : (owner.poolName ?? usualPoolName(site, owner))

/** The pool whose settings the servers of an owner's canary get. */
export function modelPoolOf(site: SiteEntry, owner: SiteEntry | EntryPath = site): string | undefined {
  const target = targetOwnerOf(site, owner)
  return poolNameOf(site, target) ?? target.pools?.[0]?.pool
}

/** The settings of the pool of a site or path, with those that a path inherits. */
function settingsOf(site: SiteEntry, owner: SiteEntry | EntryPath): Fields {
  const levels = [...levelsAbove(site, owner), owner]
  return Object.fromEntries(
    poolFields.flatMap((field) => {
      const name = fieldInSite(field)
      const value = levels.length > 1 && name in inheritedFields ? inherit(name, levels) : (owner as Fields)[name]
      return value === undefined ? [] : [[field, value]]
    }),
  )
}

const levelsAbove = (site: SiteEntry, owner: SiteEntry | EntryPath): Chain =>
  'path' in owner ? [site, ...shorterPaths(site, owner)] : []

/** The rewrite of the requests that reach an owner's `servers`. A route for all requests replaces the site's own. */
function rewriteOf(owner: SiteEntry | EntryPath): SiteEntry['rewrite'] {
  const routes = 'path' in owner ? undefined : owner.routes
  const main = routes?.find(
    (route) => isCatchAll({ ...route, hosts: [] }) && (route.redirect ?? route.respond) === undefined,
  )
  return (main ?? owner).rewrite
}

/** The request that an owner's servers get for the site's front page. */
export function frontPageOf(site: SiteEntry, owner: SiteEntry | EntryPath): FrontPage {
  const rewrite = rewriteOf(owner)
  const prefix = 'hosts' in owner && rewrite === owner.rewrite ? rewrite?.prefix : undefined
  return { host: rewrittenHost(firstExactHost(site), rewrite), path: `${prefix?.replace(/\/+$/, '') ?? ''}/` }
}

/** The pool of the `servers` of a site or path. */
function poolOf(site: SiteEntry, owner: SiteEntry | EntryPath): Pool {
  const { persistence, ...settings } = settingsOf(site, owner) as Partial<Pool>
  const own = { name: poolNameOf(site, owner), members: owner.servers }
  const sticky = persistence?.type !== 'none' && { persistence }
  return withWebDefaults({ ...settings, ...sticky, ...own }, frontPageOf(site, owner))
}

export function canaryModelOf(
  site: SiteEntry,
  canary: ServerOwner,
  declared: (name: string) => Pool | undefined,
): Pool {
  const name = modelPoolOf(site, ownerOfCanary(site, canary))
  const own = [site, ...(site.paths ?? [])].find((owner) => owner.servers && poolNameOf(site, owner) === name)
  return (own === undefined && declared(name ?? '')) || poolOf(site, own ?? site)
}

/** A canary without available servers shows the page of the site's pool, but does not follow that pool into maintenance. */
export const canaryPageOf = ({ maintenance }: Pool): Pool['maintenance'] =>
  maintenance && { ...maintenance, enabled: false }

/** @param declared finds a pool of the document */
export function ownPoolsOf(site: SiteEntry, declared: (name: string) => Pool | undefined): OwnPool[] {
  return serverOwnersOf(site).flatMap(([owner, field]): OwnPool | [] => {
    if (owner.servers === undefined) return []
    if (!('percent' in owner)) return { owner, field, pool: poolOf(site, owner) }
    const model = canaryModelOf(site, owner, declared)
    const settings = without(model, 'description', 'discover', 'xds', 'managedBy', 'trackPool', 'clear')
    const maintenance = owner.poolMaintenance ?? canaryPageOf(model)
    const own = { name: poolNameOf(site, owner), members: owner.servers, maintenance }
    return { owner, field, pool: completed<Pool>(shapes.pool, { ...settings, ...own }) }
  })
}

/** An owner without its servers, its pools and their settings. */
export const withoutTarget = <Owner extends ServerOwner>(owner: Owner): Owner =>
  withCleared(
    without(owner, 'servers', 'poolName', 'pool', 'pools', 'split', ...poolSettingNames),
    (path) => !poolSettingNames.includes(settingOf(path)),
  )

/** A site in which each list of `servers` is empty. */
export function withoutServers(site: SiteEntry): SiteEntry {
  const emptied = <Owner extends ServerOwner>(owner: Owner): Owner => ({
    ...owner,
    ...(owner.servers && { servers: [] }),
    ...('canary' in owner && owner.canary && { canary: emptied(owner.canary) }),
  })
  return { ...emptied(site), ...(site.paths && { paths: site.paths.map(emptied) }) }
}

/** A check's defaults depend on these, so they are chosen first. */
const leadingFields: readonly string[] = ['tls', 'type', 'path']
const leadingFirst = (fields: readonly string[]): string[] =>
  fields.toSorted((a, b) => Number(leadingFields.includes(b)) - Number(leadingFields.includes(a)))

/**
 * A site or path with the servers and the fewest settings that give it `pool`. Undefined: no settings do, because the
 * pool has a field that sites lack, or lacks one of their defaults.
 */
export function withOwnPool<Owner extends SiteEntry | EntryPath>(
  site: SiteEntry,
  owner: Owner,
  pool: Pool,
): Owner | undefined {
  const named = pool.name !== usualPoolName(site, owner) && { poolName: pool.name }
  let result: Owner = { ...withoutTarget(owner), servers: pool.members, ...named }
  const given = (): Fields => poolOf('path' in result ? site : result, result)
  const set = (field: string, value: unknown): void => void (result = { ...result, [fieldInSite(field)]: value })
  for (const field of leadingFirst(poolFields)) {
    const wanted = (pool as Fields)[field]
    if (sameValue(given()[field], wanted)) continue
    if (field === 'persistence' && wanted === undefined) set(field, { type: 'none' })
    else if ('path' in owner && field in inheritedFields && field !== 'passiveHealth' && isFields(wanted))
      result = withSetting(result, field, wanted, [levelsAbove(site, owner)])
    else if (field === 'tls' && pool.tls?.applyToChecks === true) set(field, without(pool.tls, 'applyToChecks'))
    else if ((field !== 'healthCheck' && field !== 'passiveHealth') || !isFields(wanted)) set(field, wanted)
    else {
      set(field, {})
      for (const key of leadingFirst(Object.keys(wanted)))
        if (!sameValue((given()[field] as Fields)[key], wanted[key]))
          set(field, { ...((result as Fields)[field] as Fields), [key]: wanted[key] })
    }
  }
  return sameValue(given(), without(pool, 'clear')) ? result : undefined
}
