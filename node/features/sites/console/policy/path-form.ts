/** The values of a path's editor, and the change that they make. Pure. */
import { place } from '../../../../../webui/src/display/format.ts'
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import type { SitePath, SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import { hasTarget } from '../../../../config/expansion/own-pools.ts'
import { shorterPaths } from '../../../../config/inheritance/levels.ts'
import { isPlainPath, pathKey } from '../../../../config/values/site-path.ts'
import type { EditBody, PathRule } from '../../api-schemas.ts'
import { wordsIn } from '../data/lists.ts'
import { clientsOf, withClients } from './clients.ts'
import { withTarget, withTimeout, type TargetValues } from './path-target.ts'

const limitField = 'maxRequestBodyBytes'
const units = ['', 'KiB', 'MiB', 'GiB', 'TiB']

export interface PathValues extends TargetValues {
  readonly path: string
  readonly exact: boolean
  /** Empty: all. */
  readonly methods: string
  readonly allow: string
  readonly deny: string
  readonly limit: string
  readonly timeout: string
}

interface PathChange {
  readonly entry: SitePolicy
  /** Undefined: only the entry's policy changes. */
  readonly targets: EditBody | undefined
}

const inAnyCase = (part: SitePath): SitePath => ({ ...part, path: part.path.toLowerCase() })

/** Equal for the paths that the table should have only once. */
export const keyOf = (part: SitePath): string =>
  pathKey(inAnyCase(part.exact ? part : { ...part, path: part.path.replace(/\/$/, '') }))

/** Which requests a new path gets. */
export function selectorOf(path: string, { exact, methods }: PathValues): SitePath {
  const names = wordsIn(methods.toUpperCase())
  const match = { methods: names, headers: [], cookies: [], query: [], sources: [] }
  return { path, ...(exact && { exact }), ...(names.length > 0 && { match }) }
}

/** The path without its settings. */
const bare = ({ path, exact, match }: SitePath): SitePath => ({
  path,
  ...(exact && { exact }),
  ...(match && { match }),
})

/** The longest path above this one that has a target of its own. */
export const outerPathOf = (site: SitePolicy, part: SitePath): string | undefined =>
  shorterPaths(site, part).findLast(hasTarget)?.path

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

function targetOf(part: SitePath): Pick<PathValues, 'kind' | 'target'> {
  const { deny, status = 403, redirect, respond, static: files, servers, serverTls, pool, pools, poolMap } = part
  if (deny === true) return { kind: 'status', target: String(status) }
  if (redirect !== undefined) {
    const { location, scheme = 'https', host, port, prefix, path } = redirect
    const origin = host === undefined ? '' : `${scheme}://${port === undefined ? host : place(host, port)}`
    return { kind: 'redirect', target: location ?? origin + (prefix ?? path ?? '/') }
  }
  if (respond !== undefined) return { kind: 'respond', target: String(respond.status) }
  const scheme = serverTls?.enabled === true ? 'https://' : ''
  if (servers !== undefined)
    return { kind: 'servers', target: servers.map(({ address, port }) => scheme + place(address, port)).join(' ') }
  const target = pool ?? pools?.map((share) => share.pool).join(' ')
  if (target !== undefined) return { kind: 'pool', target }
  if (poolMap !== undefined) return { kind: 'map', target: poolMap }
  return files === undefined
    ? { kind: 'inherited', target: '' }
    : { kind: 'files', target: files.archive ?? files.directory ?? '' }
}

/** @param part with an empty path, the whole site */
export function valuesOf(part: SitePath): PathValues {
  const { path, redirect, rewrite, timeouts, [limitField]: limit } = part
  const { allow, deny } = clientsOf(part)
  return {
    path,
    exact: part.exact === true,
    methods: part.match?.methods.join(' ') ?? '',
    ...targetOf(part),
    body: part.respond?.body ?? '',
    prefix: rewrite?.prefix ?? '',
    permanent: redirect === undefined || [301, 308].includes(redirect.status),
    keepPath: redirect === undefined || redirect.prefix !== undefined,
    allow: allow.join(' '),
    deny: deny.join(' '),
    limit: limit ? sizeText(limit) : '',
    timeout: timeouts?.serverIdle ?? timeouts?.request ?? '',
  }
}

export const forwards = ({ kind }: PathValues): boolean => !['redirect', 'status', 'respond', 'files'].includes(kind)

/** The lowest limit applies, so a path with a higher one needs an exception. The node adds that for a listener's limit. */
export function withLimitExceptions(site: SitePolicy): SitePolicy {
  const paths = site.paths?.map((path) => {
    const outer = [site, ...shorterPaths({ paths: site.paths!.map(inAnyCase) }, inAnyCase(path))]
    return outer.some((one) => (one[limitField] || Infinity) < (path[limitField] ?? 0))
      ? withException(path, true)
      : path
  })
  return withOptional(site, 'paths', paths)
}

function withException(path: SitePath, isExcepted: boolean): SitePath {
  if ((path.except?.includes(limitField) ?? false) === isExcepted) return path
  const except = isExcepted ? [...(path.except ?? []), limitField] : path.except!.filter((one) => one !== limitField)
  return withOptional(path, 'except', except.length === 0 ? undefined : (except as SitePath['except']))
}

/** Replaces or adds a path. One without settings is removed. */
function withPath(site: SitePolicy, next: SitePath): SitePolicy {
  const all = site.paths ?? []
  const at = all.findIndex((one) => pathKey(one) === pathKey(next))
  const hasSettings = Object.keys(next).length > Object.keys(bare(next)).length
  const paths = all.toSpliced(at < 0 ? all.length : at, 1, ...(hasSettings ? [next] : []))
  return withLimitExceptions(withOptional(site, 'paths', paths.length === 0 ? undefined : paths))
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

/** The site's API knows prefixes with the usual targets. The dialog writes any other path into the document itself. */
const isForSiteCommands = (part: SitePath, ...values: readonly PathValues[]): boolean =>
  isPlainPath(part) &&
  !(part.static ?? part.poolMap) &&
  values.every(({ kind }) => !['respond', 'files', 'map'].includes(kind))

interface PathEdit {
  readonly site: SitePolicy
  /** The path with its exceptions and filters as they are edited. */
  readonly part: SitePath
  readonly old: PathValues
  readonly values: PathValues
  /** False: only the entry's policy can change. */
  readonly hasTargets: boolean
}

/** Changes only what the user has changed. */
export function changeOf({ site, part, old, values, hasTargets }: PathEdit): PathChange {
  const differs = (...fields: (keyof PathValues)[]): boolean => fields.some((field) => values[field] !== old[field])
  const clients = { allow: wordsIn(values.allow), deny: wordsIn(values.deny) }
  const { path } = part
  if (path === '') return { entry: differs('allow', 'deny') ? withClients(site, clients) : site, targets: undefined }

  const hasNewTarget = differs('kind', 'target', 'prefix', 'permanent', 'keepPath', 'body')
  const limit = bytesOf(values.limit)
  let next = differs('allow', 'deny') ? withClients(part, clients) : part
  if (differs('limit') && forwards(values)) next = withOptional(withException(next, false), limitField, limit)
  if (!hasTargets || !isForSiteCommands(part, old, values)) {
    if (hasNewTarget) next = withTarget(next, old, values)
    if (differs('timeout') && forwards(values)) next = withTimeout(next, durationOf(values.timeout))
    return { entry: withPath(site, next), targets: undefined }
  }
  // The end of a target also ends the path's timeout.
  const hasNewTimeout = differs('timeout') || (hasNewTarget && values.timeout !== '')
  const limits = forwards(values) && {
    ...(hasNewTimeout && { timeout: durationOf(values.timeout) ?? '' }),
    ...(differs('limit') && limit !== undefined && { [limitField]: limit }),
  }
  const targets: EditBody = {
    ...(hasNewTarget && values.kind !== 'inherited' && { rules: [ruleOf(path, old, values)] }),
    ...(differs('kind') && values.kind === 'inherited' && { removeRules: [path] }),
    ...(limits && Object.keys(limits).length > 0 && { pathLimits: { path, ...limits } }),
  }
  return { entry: withPath(site, next), targets: Object.keys(targets).length > 0 ? targets : undefined }
}

/** The node ends a target or a refusal itself, together with the exceptions that depend on it. */
export function removalOf(site: SitePolicy, part: SitePath, hasTargets: boolean): PathChange {
  const { path, deny } = part
  return hasTargets && isForSiteCommands(part, valuesOf(part)) && (deny === true || hasTarget(part))
    ? { entry: withPath(site, { path, ...(deny && { deny }) }), targets: { removeRules: [path] } }
    : { entry: withPath(site, bare(part)), targets: undefined }
}
