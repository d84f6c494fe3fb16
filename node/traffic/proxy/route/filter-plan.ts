/** The access lists, limits, logging and tracing of a listener, as the workers need them. Pure. */
import { prefixesOfList } from '../../../config/rules/access-lists.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { RateLimit } from '../../../config/schema/base/limits.ts'
import type { AccessLog } from '../../../config/schema/base/observation.ts'
import type { EffectiveDocument, Listener, Pool, Route } from '../../../config/schema/document.ts'
import type { SpanQueue, TraceOrigin } from '../../../observe/rings/span-queue.ts'
import type { AddressSetData } from '../shared/address-set.ts'
import type { RateMemory } from '../shared/pooled-rate-table.ts'
import { limitIdOf } from '../shared/rate-usage.ts'
import { rateOf, withDebt, type Rate } from '../shared/token-bucket.ts'
import { entriesWith, perPart } from '../../../config/values/per-part.ts'
import { accessLogOf } from '../../../config/filters/access-log.ts'
import { resolveFilter } from '../../../config/filters/resolve.ts'

export interface RateLimitPlan {
  readonly rate: Rate
  /** Name of the header field in lower case whose value is the key; empty: the client's address is. */
  readonly header: string
  /** A template whose value is the key. */
  readonly value?: string | undefined
  readonly table: RateMemory
  /** The limit as configured, to explain a refusal. */
  readonly values: string
  /** With `scope: cluster`: the number by which all nodes know this limit. */
  readonly clusterId?: number
  /** What `clusterId` is a hash of. The limits of a group have the same name and buckets. */
  readonly clusterName?: string
}

export interface ClientAddressPlan {
  readonly header: string
  readonly recursive: boolean
  readonly trustedOnly: boolean
  readonly trusted: readonly AddressSetData[]
}

/** The lists that `access` settings name. */
export type AccessLists = ReadonlyMap<string, AddressSetData>

export interface LogPlan {
  readonly format: Exclude<AccessLog['format'], 'off'>
  readonly share: number
  readonly destination: AccessLog['destination']
  readonly fields?: AccessLog['fields']
}

export interface FiltersPlan {
  readonly accessLists?: AccessLists | undefined
  readonly allow: readonly AddressSetData[]
  readonly deny: readonly AddressSetData[]
  /** 0: no limit. */
  readonly maxPerSource: number
  readonly rate: RateLimitPlan | undefined
  readonly connectionRate: RateLimitPlan | undefined
  readonly clientAddress: ClientAddressPlan | undefined
  /** By route; empty: no route has one. */
  readonly routeRates: readonly (RateLimitPlan | undefined)[]
  /** Undefined: the log is off. */
  readonly accessLog: LogPlan | undefined
  /** By name: the routes that have a log of their own, or turn it off. */
  readonly routeLogs?: ReadonlyMap<string, LogPlan | undefined>
  readonly requestId: { readonly header: string; readonly trust: boolean; readonly respond: boolean } | undefined
  /** Share of new traces that are sampled, 0 to 1; undefined: traces are not begun. */
  readonly traceShare: number | undefined
  /** Set while sampled requests are exported (`../../../features/tracing/service/trace-export.ts`). */
  readonly spans?: { readonly queue: SpanQueue; readonly perSecond: Readonly<Record<TraceOrigin, number>> }
}

export interface QueuePlan {
  readonly maxLength: number
  readonly timeoutMs: number
  /** In lower case; empty: none. */
  readonly priorityHeader: string
}

/** Memory that outlives tables, by name. */
export interface FilterMemory {
  /** The buckets of a rate limit. */
  rateTable(name: string): RateMemory
  /** The compiled address list. It is reused while its prefixes stay the same. */
  addressSet(name: string, prefixes: readonly string[]): AddressSetData
}

export function filtersOf(listener: Listener, document: EffectiveDocument, memory: FilterMemory): FiltersPlan {
  const lists = (names: readonly string[] | undefined): AddressSetData[] =>
    (names ?? []).map((name) => memory.addressSet(name, prefixesOfList(document, name)))
  const { accessLog, requestId, trace, clientAddress, connectionRateLimit: perSource } = listener
  const routeLogs = new Map(
    entriesWith(listener.routes, 'accessLog').map(([, route]) => [route.name, logPlanOf(accessLogOf(listener, route))]),
  )
  const limited = listener.routes.some((route) => route.rateLimit !== undefined)
  return {
    accessLists: accessListsOf(
      [listener, ...entriesWith(listener.routes, 'access').map(([, route]) => route)],
      document,
      memory,
    ),
    allow: lists(listener.allow),
    deny: lists(listener.deny),
    maxPerSource: listener.maxConnectionsPerSource ?? 0,
    rate: rateLimitOf(listener.rateLimit, listener.name, memory),
    connectionRate: rateLimitOf(
      perSource && { ...perSource, requests: perSource.connections, key: 'source' },
      `${listener.name} connections`,
      memory,
    ),
    clientAddress: clientAddress && {
      header: clientAddress.header,
      trustedOnly: clientAddress.trustedOnly,
      recursive: clientAddress.recursive,
      trusted: [
        memory.addressSet(`${listener.name} proxies`, clientAddress.trusted),
        ...lists(clientAddress.trustedLists),
      ],
    },
    routeRates: limited
      ? listener.routes.map((route) => rateLimitOf(route.rateLimit, bucketsNameOf(listener, route), memory))
      : [],
    accessLog: logPlanOf(accessLog),
    ...(routeLogs.size > 0 && { routeLogs }),
    requestId:
      requestId === undefined
        ? undefined
        : { header: requestId.header, trust: requestId.trust, respond: requestId.respond },
    traceShare: trace === undefined ? undefined : trace.sample / 100,
  }
}

function logPlanOf(log: AccessLog | undefined): LogPlan | undefined {
  if (log === undefined || log.format === 'off') return undefined
  return { format: log.format, share: log.sample / 100, destination: log.destination, fields: log.fields }
}

/** The log of the listener, or else that of any of its routes. */
export const anyLogOf = ({ accessLog, routeLogs }: FiltersPlan): LogPlan | undefined =>
  accessLog ?? [...(routeLogs?.values() ?? [])].find((log) => log !== undefined)

/** Undefined: the settings name none. */
export function accessListsOf(
  owners: readonly Pick<Route, 'access'>[],
  document: EffectiveDocument,
  memory: FilterMemory,
): AccessLists | undefined {
  const names = new Set(owners.flatMap(({ access }) => [...(access?.allowLists ?? []), ...(access?.denyLists ?? [])]))
  if (names.size === 0) return undefined
  return new Map([...names].map((name) => [name, memory.addressSet(name, prefixesOfList(document, name))]))
}

function bucketsNameOf(listener: Listener, route: Route): string {
  const own = route.rateLimit && resolveFilter('rateLimit', listener, route, []).find(({ owner }) => owner === 'route')
  return groupBucketsOf(own?.access, route.rateLimit) ?? `${listener.name}/${route.name}`
}

/** The name of the buckets of a `limitGroup`. Only limits with the same rate and key can share them. */
export function groupBucketsOf(access: Route['access'], rateLimit: RateLimit | undefined): string | undefined {
  const group = access?.enabled === false ? undefined : access?.limitGroup
  return group === undefined ? undefined : `${group} ${JSON.stringify(rateLimit)}`
}

/** A change of one route compiles the limits of all others again. */
const settingsOf = perPart((limit: RateLimit): Pick<RateLimitPlan, 'rate' | 'values'> => {
  const rate = rateOf(limit.requests, durationMs(limit.per), limit.burst ?? limit.requests, limit.delayAfter)
  const shown = (['requests', 'per', 'burst', 'delayAfter', 'header', 'value', 'scope'] as const).filter(
    (field) => limit[field] !== undefined,
  )
  return { rate, values: shown.map((field) => `${field}: ${limit[field]}`).join(', ') }
})

export function rateLimitOf(
  limit: RateLimit | undefined,
  name: string,
  memory: FilterMemory,
): RateLimitPlan | undefined {
  if (limit === undefined) return undefined
  const { rate, values } = settingsOf(limit)
  const header = limit.key === 'header' ? (limit.header ?? '').toLowerCase() : ''
  const plan = { values, rate, header, value: limit.value, table: memory.rateTable(name) }
  return limit.scope === 'cluster'
    ? { ...plan, rate: withDebt(rate), clusterId: limitIdOf(name), clusterName: name }
    : plan
}

/** Priority classes in a queue. A lower number is served first. */
export const Priority = { high: 0, normal: 1, low: 2 } as const

/** The same as the schema's defaults for `queue: {}`. */
const defaultQueue: QueuePlan = { maxLength: 1000, timeoutMs: 10_000, priorityHeader: '' }

export function queueOf(pool: Pool): QueuePlan | undefined {
  const { queue, members, discover = [] } = pool
  const hasLimit = ({ maxConnections = 0 }: { readonly maxConnections?: number }): boolean => maxConnections > 0
  if (queue === undefined)
    return hasLimit(pool) || members.some(hasLimit) || discover.some(hasLimit) ? defaultQueue : undefined
  return {
    maxLength: queue.maxLength,
    timeoutMs: durationMs(queue.timeout),
    priorityHeader: (queue.priorityHeader ?? '').toLowerCase(),
  }
}
