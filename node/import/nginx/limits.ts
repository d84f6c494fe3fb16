/** `limit_req`, `limit_conn` and `client_max_body_size`. A limit that cannot be enforced locks its traffic. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import type { Message } from '../../../messages/message.ts'
import { given, type Draft, type Part } from '../draft/draft.ts'
import type { Entry } from '../draft/route-match.ts'
import type { Context } from './context.ts'
import { bufferBytes } from '../../config/values/request-buffering.ts'
import { descendants, nginxBytes, type Directive } from './lines.ts'
import { countOf, lock, type Scope } from './scope.ts'
import { templateOf } from './variables.ts'

export const limitDirectives = [
  ...['', '_zone', '_dry_run'].flatMap((suffix) => [`limit_req${suffix}`, `limit_conn${suffix}`]),
  'limit_req_status',
  'limit_rate',
  'limit_rate_after',
  'client_max_body_size',
  'proxy_request_buffering',
  'proxy_http_version',
]

const defaultBodyLimit = 1024 * 1024
const address = /^\$(binary_)?remote_addr$/

interface Rate {
  readonly requests: number
  readonly per: '1s' | '1m'
  readonly burst: number
  readonly delayAfter: number
  /** Without both, the key is the client address. */
  readonly header: string | undefined
  readonly value: string | undefined
}

type Zones = Pick<Context, 'draft' | 'zones'> & Partial<Pick<Context, 'tables'>>

/** `limit_req_zone` and `limit_conn_zone` by the name of the zone. */
export function zonesOf(block: readonly Directive[]): Map<string, Directive> {
  const zones = block.filter(({ name }) => /^limit_(req|conn)_zone$/.test(name))
  return new Map(zones.map((zone) => [/zone=([^:\s]+)/.exec(zone.args.join(' '))?.[1] ?? '', zone]))
}

/** Whether a limit by client address is at least as strict as that of the zone. */
function isByAddress(zone: Directive, { draft, tables }: Zones): boolean {
  const [key = ''] = zone.args
  if (address.test(key)) return true
  // A map to the address or to nothing exempts some clients, and a longer key counts parts of a client's requests.
  const values = tables
    ?.get(key.slice(1).toLowerCase())
    ?.block?.flatMap(({ name, args }) => (name === 'include' ? [name] : args))
  const isNarrower =
    values?.every((value) => value === '' || address.test(value)) ?? /\$\{?(binary_)?remote_addr\b/.test(key)
  if (isNarrower) draft.note('differs', zone, nginxMessages.limitByAddress())
  return isNarrower
}

/** The lines of a limit that refuse requests: none in a dry run. */
function enforced(name: 'limit_req' | 'limit_conn', scope: Scope, draft: Draft): readonly Directive[] {
  if (scope.value(`${name}_dry_run`) !== 'on') return scope.all(name)
  for (const line of scope.all(name)) draft.note('skipped', line, nginxMessages.dryRun())
  return []
}

function rateOf(directive: Directive, scope: Scope, context: Context): Rate | Message {
  const { draft, zones } = context
  const text = directive.args.join(' ')
  const zone = zones.get(/zone=(\S+)/.exec(text)?.[1] ?? '')
  const rate = /rate=(\d+)(?:r\/(s|m))?(?: |$)/.exec(zone?.args.join(' ') ?? '')
  if (rate === null || zone === undefined) return nginxMessages.unknownZone()
  const header = /^\$http_([a-z0-9_]+)$/.exec(zone.args[0] ?? '')?.[1]?.replaceAll('_', '-')
  const [key = ''] = zone.args
  const value = header !== undefined || address.test(key) ? undefined : templateOf(key, context)
  if ((header ?? value) === undefined && !isByAddress(zone, context)) return nginxMessages.unsupportedRateKey()
  if (value !== undefined) draft.note('differs', zone, nginxMessages.emptyKeyLimited())
  const requests = countOf(rate[1], zone, draft, 1, 1_000_000) ?? 1
  const burst = countOf(/burst=(\S+)/.exec(text)?.[1] ?? '0', directive, draft, 0, 999_999) ?? 0
  const delay = directive.args.includes('nodelay') ? burst : Number(/\bdelay=(\d+)/.exec(text)?.[1] ?? 0)
  const status = scope.value('limit_req_status') ?? '503'
  draft.note(
    'differs',
    directive,
    status === '429' ? nginxMessages.ratePerLocation() : nginxMessages.ratePerLocationWith429({ status }),
  )
  return { requests, per: rate[2] === 'm' ? '1m' : '1s', burst: burst + 1, delayAfter: delay + 1, header, value }
}

/** A route has one rate limit, so several become one that is at least as strict as each. An array is a lock. */
function rateLimitOf(scope: Scope, context: Context): Part | Entry[] | undefined {
  const { draft } = context
  const perMinute = ({ requests, per }: Rate): number => (per === '1s' ? 60 * requests : requests)
  const lines = enforced('limit_req', scope, draft)
  let limit: Rate | undefined
  let delayAfter = Infinity
  for (const line of lines) {
    const rate = rateOf(line, scope, context)
    if ('code' in rate) return lock(draft, line, rate)
    limit ??= rate
    delayAfter = Math.min(delayAfter, rate.delayAfter)
    if (limit.header !== rate.header || limit.value !== rate.value) return lock(draft, line, nginxMessages.oneRateKey())
    limit = { ...(perMinute(rate) < perMinute(limit) ? rate : limit), burst: Math.min(rate.burst, limit.burst) }
  }
  if (lines.length > 1) for (const line of lines) draft.note('differs', line, nginxMessages.ratesCombined())
  const key = limit?.value === undefined ? limit?.header && 'header' : 'value'
  return limit && given({ ...limit, delayAfter: delayAfter < limit.burst ? delayAfter : undefined, key })
}

function bodyLimitOf(scope: Scope, draft: Draft): number | undefined {
  const directive = scope.last('client_max_body_size')
  const bytes = directive === undefined ? defaultBodyLimit : nginxBytes(directive.args[0])
  if (bytes === undefined) draft.note('skipped', directive!, nginxMessages.invalidValue())
  return bytes === 0 ? undefined : Math.min(bytes ?? defaultBodyLimit, 999_999_999_999_999)
}

/** `limit_rate` and `limit_rate_after`. */
export function responseRateOf(scope: Scope, draft: Draft): Part | undefined {
  const [bytesPerSecond, afterBytes] = ['limit_rate', 'limit_rate_after'].map((name) => {
    const line = scope.last(name)
    const bytes = nginxBytes(line?.args[0] ?? '0')
    if (bytes === undefined) draft.note('skipped', line!, nginxMessages.unsupportedVariableInValue())
    return bytes || undefined
  })
  return bytesPerSecond === undefined ? undefined : given({ bytesPerSecond, afterBytes })
}

/** The `requestBuffering` of a proxied location. Only bodies without a length need it to reach members as from nginx. */
export function requestBufferingOf(scope: Scope, draft: Draft): Part | undefined {
  // HTTP/1.0 has no chunks, so nginx buffers such bodies even with `off`.
  const canStream = (scope.value('proxy_http_version') ?? '1.0') !== '1.0'
  if (canStream && scope.value('proxy_request_buffering') === 'off') return { enabled: false }
  const maxBytes = bodyLimitOf(scope, draft) ?? Infinity
  if (maxBytes <= bufferBytes.importedMax) return { maxBytes }
  const note = nginxMessages.largeBodiesRefused({ bytes: bufferBytes.importedMax })
  draft.note('differs', scope.last('client_max_body_size')!, note)
  return { maxBytes: bufferBytes.importedMax }
}

/** nginx checks the body size before a location's `return`. One note stands for the whole file. */
export function noteUnlimitedRedirects(block: readonly Directive[], draft: Draft): void {
  const redirect = descendants(block)
    .flatMap((one) => (one.name === 'location' ? (one.block ?? []) : []))
    .find(({ name, args }) => name === 'return' && args[0]?.startsWith('30'))
  if (redirect !== undefined) draft.note('differs', redirect, nginxMessages.redirectIgnoresBody())
}

/** The lowest `limit_conn` by client address. An array is a lock. */
export function connectionLimitOf(scope: Scope, context: Zones): number | Entry[] | undefined {
  const { draft, zones } = context
  let lowest: number | undefined
  for (const line of enforced('limit_conn', scope, draft)) {
    const zone = zones.get(line.args[0] ?? '')
    if (zone === undefined) return lock(draft, line, nginxMessages.unknownZone())
    if (!isByAddress(zone, context)) return lock(draft, line, nginxMessages.unsupportedConnectionKey())
    const limit = countOf(line.args[1], line, draft, 1, 1_000_000)
    if (limit === undefined) return lock(draft, line, nginxMessages.unsupportedConnectionKey())
    lowest = Math.min(limit, lowest ?? limit)
  }
  return lowest
}

/** The limit of a listener: the lowest of its servers. */
export function listenerConnectionLimit(scopes: readonly Scope[], context: Zones): number | undefined {
  let lowest: number | undefined
  for (const scope of scopes) {
    const limit = connectionLimitOf(scope, context)
    if (typeof limit !== 'number') continue
    for (const line of scope.all('limit_conn')) context.draft.note('differs', line, nginxMessages.connectionLimit())
    lowest = Math.min(limit, lowest ?? limit)
  }
  return lowest
}

/** Locks a location whose connection limit is stricter than that of its server. */
function connectionLock(scope: Scope, context: Context): Entry[] | undefined {
  const own = connectionLimitOf(scope, context)
  if (typeof own !== 'number') return own
  const server = context.site && connectionLimitOf(context.site.scope, context)
  if (typeof server === 'number' && server <= own) return undefined
  return lock(context.draft, scope.last('limit_conn')!, nginxMessages.listenerSetting())
}

/**
 * The entries with the limits of a location. These replace the limits of a named location that it falls back to,
 * because nginx checks a request once.
 */
export function withLimits(scope: Scope, entries: readonly Entry[], context: Context): readonly Entry[] {
  const isProxied = ({ action }: Entry): boolean => 'pool' in action || 'pools' in action
  const isServed = (entry: Entry): boolean => isProxied(entry) || 'static' in entry.action
  if (!entries.some(isServed)) return entries
  const rateLimit = connectionLock(scope, context) ?? rateLimitOf(scope, context)
  if (Array.isArray(rateLimit)) return rateLimit
  return entries.map((entry) => {
    if (!isServed(entry)) return entry
    const maxRequestBodyBytes = isProxied(entry) ? bodyLimitOf(scope, context.draft) : undefined
    return { ...entry, action: given({ ...entry.action, ...given({ rateLimit }), maxRequestBodyBytes }) }
  })
}
