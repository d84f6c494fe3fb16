/** The rows of a site's table of paths, the values of their editor, and the change that these make. Pure. */
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import type { SitePath, SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { EditBody, PathRule, SiteSettings } from '../../api-schemas.ts'
import { wordsIn } from '../data/lists.ts'
import { clientsOf, partAt, prefixOf, withClients } from './clients.ts'

export const targetKinds = ['inherited', 'servers', 'pool', 'redirect', 'status'] as const
const limitField = 'maxRequestBodyBytes'
const units = ['', 'KiB', 'MiB', 'GiB', 'TiB']

/** What is stored for one path. The empty path is the whole site. */
export interface PathRow {
  readonly path: string
  readonly policy?: SitePath | undefined
  readonly rule?: SiteSettings['rules'][number] | undefined
  readonly route?: SiteSettings['forwardedPaths'][number] | undefined
}

export interface PathValues {
  readonly path: string
  readonly kind: (typeof targetKinds)[number]
  /** The servers, pool, URL or status. */
  readonly target: string
  /** Empty: the path is forwarded as it is. */
  readonly prefix: string
  readonly permanent: boolean
  readonly keepPath: boolean
  readonly allow: string
  readonly deny: string
  readonly limit: string
  readonly timeout: string
}

interface PathChange {
  readonly entry: SitePolicy
  /** The parts that change routes. Undefined: only the entry changes. */
  readonly routes: EditBody | undefined
}

export const keyOf = (path: string): string => path.replace(/\/$/, '').toLowerCase()
const isBelow = (path: string, outer: string): boolean => keyOf(path).startsWith(`${keyOf(outer)}/`)

/** The paths of the entry in their order, then those that only have a route. */
export function rowsOf({ paths = [] }: SitePolicy, settings: SiteSettings | undefined): PathRow[] {
  const { rules = [], forwardedPaths = [] } = settings ?? {}
  const rows: PathRow[] = paths.map((policy) => ({ path: policy.path, policy }))
  for (const path of new Set([...rules, ...forwardedPaths].map((one) => one.path))) {
    const at = rows.findIndex((row) => keyOf(row.path) === keyOf(path) && (row.rule ?? row.route) === undefined)
    const [rule, route] = [rules.find((one) => one.path === path), forwardedPaths.find((one) => one.path === path)]
    rows[at < 0 ? rows.length : at] = { path, policy: rows[at]?.policy, rule, route }
  }
  return rows
}

/** The longest path above this one that has a target of its own. */
export const outerRowOf = (rows: readonly PathRow[], path: string): PathRow | undefined =>
  rows
    .filter((row) => (row.rule ?? row.route) !== undefined && isBelow(path, row.path))
    .sort((a, b) => b.path.length - a.path.length)[0]

/** Reads `500`, `64k` or `10 MB`. As in nginx, units are powers of 1024. Undefined: it is no size. */
export function bytesOf(text: string): number | undefined {
  const [, count, unit] = /^(\d+(?:\.\d+)?) *(?:([kmgt])i?)?b?$/.exec(text.trim().toLowerCase()) ?? []
  const bytes = Math.round(Number(count) * 1024 ** (unit === undefined ? 0 : 'kmgt'.indexOf(unit) + 1))
  return bytes > 0 && Number.isSafeInteger(bytes) ? bytes : undefined
}

/** Exact, so that it can be edited. */
export function sizeText(bytes: number): string {
  const power = units.findLastIndex((_, at) => bytes % 1024 ** at === 0)
  return `${bytes / 1024 ** power} ${units[power] || 'B'}`
}

/** Reads `5m`, `5 min` or `90`, which is in seconds. Undefined: it is no duration. */
export function durationOf(text: string): string | undefined {
  const [, count, unit = 's'] = /^([1-9]\d{0,8}) *(ms|s|m|min|h)?$/.exec(text.trim().toLowerCase()) ?? []
  return count && count + unit.replace('min', 'm')
}

/** @param inheritedPool the pool that the path would have without a target of its own */
export function valuesOf(row: PathRow, site: SitePolicy, inheritedPool: string | null | undefined): PathValues {
  const { path, policy, rule, route } = row
  const { allow, deny } = clientsOf(path === '' ? site : policy)
  const status = policy?.deny === true ? (policy.status ?? 403) : rule?.status
  const pool = rule?.pool === inheritedPool && rule?.replacePrefix === undefined ? undefined : rule?.pool
  const limit = Math.min(policy?.[limitField] || Infinity, route?.[limitField] || Infinity)
  return {
    path,
    kind: status ? 'status' : rule?.redirect ? 'redirect' : pool ? 'pool' : 'inherited',
    target: String(status ?? rule?.redirect ?? pool ?? ''),
    prefix: rule?.replacePrefix ?? '',
    permanent: rule?.redirect === undefined || rule.permanent === true,
    keepPath: rule?.redirect === undefined || rule.keepPath === true,
    allow: allow.join(' '),
    deny: deny.join(' '),
    limit: limit === Infinity ? '' : sizeText(limit),
    timeout: route?.timeout ?? '',
  }
}

export const forwards = ({ kind }: PathValues): boolean => kind !== 'redirect' && kind !== 'status'

/** The lowest limit applies, so a path with a higher one needs an exception. One that lifts nothing is refused. */
export function withLimitExceptions(site: SitePolicy): SitePolicy {
  if (site.paths === undefined) return site
  const paths = site.paths.map((path) => {
    const outer = [site, ...site.paths!.filter((one) => isBelow(path.path, one.path))].flatMap(
      (one) => one[limitField] || [],
    )
    if (outer.length === 0) return withException(path, false)
    return outer.some((limit) => limit < (path[limitField] ?? 0)) ? withException(path, true) : path
  })
  return { ...site, paths }
}

function withException(path: SitePath, isExcepted: boolean): SitePath {
  if ((path.except?.includes(limitField) ?? false) === isExcepted) return path
  const except = isExcepted ? [...(path.except ?? []), limitField] : path.except!.filter((one) => one !== limitField)
  return withOptional(path, 'except', except.length === 0 ? undefined : (except as SitePath['except']))
}

/** Replaces or adds the policy of a row. One without settings is removed. */
function withPolicy(site: SitePolicy, { policy }: PathRow, next: SitePath): SitePolicy {
  const all = site.paths ?? []
  const kept = Object.keys(next).length > 1 ? [next] : []
  const paths = all.toSpliced(policy === undefined ? all.length : all.indexOf(policy), 1, ...kept)
  return withOptional(site, 'paths', paths.length === 0 ? undefined : paths)
}

function ruleOf(path: string, old: PathValues, values: PathValues): PathRule {
  const { kind, permanent, keepPath } = values
  const [target, prefix] = [values.target.trim(), values.prefix.trim()]
  if (kind === 'status') return { path, status: Number(target) || 0 }
  if (kind === 'redirect') return { path, redirect: target, permanent, keepPath }
  return {
    path,
    ...(kind === 'pool' ? { pool: target } : { servers: wordsIn(target) }),
    ...(prefix !== old.prefix && { replacePrefix: prefix || path }),
  }
}

interface PathEdit {
  readonly site: SitePolicy
  readonly row: PathRow
  readonly old: PathValues
  readonly values: PathValues
  /** The row's policy with the exceptions and filters as they are edited. */
  readonly policy: SitePath
  /** False: only the entry can change. */
  readonly hasRoutes: boolean
  /** Whether a listener or route of the site limits bodies. */
  readonly hasRouteLimit: boolean
}

/** Changes only what the user has changed. */
export function changeOf({ site, row, old, values, policy, hasRoutes, hasRouteLimit }: PathEdit): PathChange {
  const differs = (...fields: (keyof PathValues)[]): boolean => fields.some((field) => values[field] !== old[field])
  const clients = { allow: wordsIn(values.allow), deny: wordsIn(values.deny) }
  const path = row.path || (prefixOf(values.path) ?? '')
  if (path === '') return { entry: differs('allow', 'deny') ? withClients(site, '', clients) : site, routes: undefined }

  const hasNewTarget = differs('kind', 'target', 'prefix', 'permanent', 'keepPath')
  const limit = bytesOf(values.limit)
  let next: SitePath = { ...policy, path: row.policy?.path ?? path }
  if (differs('allow', 'deny'))
    next = (partAt(withClients({ ...site, paths: [next] }, next.path, clients), next.path) as SitePath) ?? {
      path: next.path,
    }
  if (differs('limit') && forwards(values)) next = withOptional(withException(next, false), limitField, limit)
  if (hasNewTarget && !hasRoutes) {
    const status = values.kind === 'status' ? Number(values.target) || 0 : undefined
    next = withOptional(next, 'deny', status === undefined ? undefined : true)
    next = withOptional(next, 'status', status === 403 ? undefined : status)
  }
  const entry = withLimitExceptions(withPolicy(site, row, next))
  if (!hasRoutes) return { entry, routes: undefined }

  // A new target can replace the route that had the limits.
  const isDue = (field: 'limit' | 'timeout'): boolean => differs(field) || (hasNewTarget && values[field] !== '')
  const limits = forwards(values) && {
    ...(isDue('timeout') && { timeout: durationOf(values.timeout) ?? '' }),
    ...(isDue('limit') && hasRouteLimit && { [limitField]: limit ?? 0 }),
  }
  const routes: EditBody = {
    ...(hasNewTarget && values.kind !== 'inherited' && { rules: [ruleOf(path, old, values)] }),
    ...(differs('kind') && values.kind === 'inherited' && { removeRules: [path] }),
    ...(limits && Object.keys(limits).length > 0 && { pathLimits: { path, ...limits } }),
  }
  return { entry, routes: Object.keys(routes).length === 0 ? undefined : routes }
}

export function removalOf(site: SitePolicy, row: PathRow): PathChange {
  const { path, policy, rule, route } = row
  const hasRule = (rule ?? route) !== undefined
  // The node ends a refusal itself, together with the exceptions that depend on it.
  const left: SitePath = { path: policy?.path ?? path, ...(hasRule && policy?.deny === true && { deny: true }) }
  return {
    entry: withLimitExceptions(withPolicy(site, row, left)),
    routes: hasRule ? { removeRules: [path] } : undefined,
  }
}
