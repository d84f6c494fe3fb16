/** The edits that the editors make, as functions from document to document, and new objects with the defaults. Pure. */
import type {
  ConfigurationDocument,
  Failover,
  HealthCheck,
  Listener,
  Member,
  Pool,
  Route,
  Vip,
} from '../../../../node/api/contract/types.ts'
import { isFields } from './difference.ts'

type Change = (document: ConfigurationDocument) => ConfigurationDocument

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
export const newBgp = (): Bgp => ({ localAs: 65001, neighbors: [], holdTime: '9s' })
/** Fields that are undefined go; without routers, and without VIPs that need them, all of it. */
export const changeBgp =
  (fields: Partial<Bgp>): Change =>
  ({ bgp, ...d }) => {
    const next = Object.fromEntries(
      Object.entries({ ...newBgp(), ...bgp, ...fields }).filter(([, value]) => value !== undefined),
    ) as Bgp
    return next.neighbors.length === 0 && d.vips.every(({ mode }) => mode !== 'active-active') ? d : { ...d, bgp: next }
  }

type Alarms = NonNullable<ConfigurationDocument['alarms']>
const newAlarms = (): Alarms => ({ webhooks: [], mail: [], syslog: [] })
/** Without destinations there is no such part. */
export const editAlarms =
  (change: (alarms: Alarms) => Alarms): Change =>
  ({ alarms, ...d }) => {
    const next = change(alarms ?? newAlarms())
    return Object.values(next).every((list) => list.length === 0) ? d : { ...d, alarms: next }
  }
export function newDestination(kind: keyof Alarms, name: string): Alarms[keyof Alarms][number] {
  if (kind === 'webhooks') return { name, url: '', minimumSeverity: 'warning' }
  if (kind === 'mail')
    return { name, host: '', port: 587, security: 'starttls', from: '', to: [], minimumSeverity: 'warning' }
  return { name, host: '', port: 514, transport: 'udp', facility: 16, minimumSeverity: 'warning' }
}

/** The object with another value of an optional field; `undefined`: without it, which is its default. */
export function withOptional<T extends object, K extends keyof T>(object: T, field: K, value: T[K] | undefined): T {
  const { [field]: _, ...others } = object
  return (value === undefined ? others : { ...others, [field]: value }) as T
}

/** Every pool that a route names. */
export const poolsOfRoute = (route: Route): string[] =>
  [route.pool, ...(route.pools ?? []).map(({ pool }) => pool), route.mirror?.pool].filter((pool) => pool !== undefined)

function renameInRoute(route: Route, name: string, next: string): Route {
  return {
    ...route,
    ...(route.pool === name ? { pool: next } : {}),
    ...(route.pools === undefined
      ? {}
      : { pools: route.pools.map((share) => (share.pool === name ? { ...share, pool: next } : share)) }),
    ...(route.mirror?.pool === name ? { mirror: { ...route.mirror, pool: next } } : {}),
  }
}

/** Renames a pool together with everything that names it. */
export const renamePool =
  (name: string, next: string): Change =>
  (d) => ({
    ...d,
    pools: replace(d.pools, name, (p) => ({ ...p, name: next })),
    listeners: d.listeners.map((l) => ({
      ...l,
      ...(l.pool === name ? { pool: next } : {}),
      routes: l.routes.map((r) => renameInRoute(r, name, next)),
    })),
  })
export const renameVip =
  (name: string, next: string): Change =>
  (d) => ({
    ...d,
    vips: replace(d.vips, name, (v) => ({ ...v, name: next })),
    listeners: d.listeners.map((l) => (l.vip === name ? { ...l, vip: next } : l)),
  })
export const renameListener = (name: string, next: string): Change =>
  changeListener(name, (l) => ({ ...l, name: next }))

/** Names of the listeners that send traffic to the pool. */
export const usersOfPool = (document: ConfigurationDocument, pool: string): string[] =>
  document.listeners
    .filter((l) => l.pool === pool || l.routes.some((r) => poolsOfRoute(r).includes(pool)))
    .map((l) => l.name)
/** The same for all pools at once: a list of hundreds is drawn every second. */
export function usersByPool({ listeners }: ConfigurationDocument): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>()
  for (const { name, pool, routes } of listeners) {
    for (const used of new Set([...(pool === undefined ? [] : [pool]), ...routes.flatMap(poolsOfRoute)])) {
      const names = users.get(used)
      if (names === undefined) users.set(used, [name])
      else names.push(name)
    }
  }
  return users
}
export const usersOfVip = (document: ConfigurationDocument, vip: string): string[] =>
  document.listeners.filter((l) => l.vip === vip).map((l) => l.name)

/** `name`, or `name-2`, `name-3` …: the first that is free. */
export function freeName(wanted: string, taken: readonly { readonly name: string }[]): string {
  const names = new Set(taken.map((item) => item.name))
  if (!names.has(wanted)) return wanted
  for (let n = 2; ; n++) if (!names.has(`${wanted}-${n}`)) return `${wanted}-${n}`
}

// The defaults of the schema (node/config/schema/document.ts), written out so that a new object shows what will be in force.
export const newHealthCheck = (): HealthCheck => ({
  type: 'tcp',
  path: '/',
  host: '',
  expectStatus: '200-399',
  interval: '2s',
  timeout: '2s',
  rise: 2,
  fall: 3,
})
export const newMember = (name: string): Member => ({ name, address: '', port: 80, weight: 1, state: 'enabled' })
export const newPool = (name: string): Pool => ({
  name,
  balance: 'round-robin',
  members: [],
  healthCheck: newHealthCheck(),
  connectTimeout: '5s',
  serverIdleTimeout: '60s',
  retries: 2,
  maxIdleConnections: 128,
  keepAlive: '30s',
})
export const newRoute = (name: string, pool: string): Route => ({ name, hosts: [], paths: [], pool })
export const newVip = (name: string): Vip => ({ name, address: '', mode: 'active-passive', interface: '' })
export const newFailover = (): Failover => ({ preempt: false, preemptDelay: '30s' })
export const newListener = (name: string): Listener => ({
  name,
  port: 80,
  protocol: 'http',
  routes: [],
  requestHeadTimeout: '15s',
  clientKeepAlive: '60s',
  clientIdleTimeout: '60s',
  tunnelTimeout: '1h',
  maxConnections: 10000,
  maxHeadBytes: 65536,
  maxHeaders: 100,
  forwardedHeaders: 'replace',
})

export const newListenerTls: NonNullable<Listener['tls']> = {
  certificates: [],
  strictSni: false,
  profile: 'compatible',
  alpn: [],
  sessionTickets: true,
  clientAuth: { mode: 'none', forwardHeaders: false },
  handshakeTimeout: '10s',
  maxHandshakes: 1000,
}

const headers = { setRequest: [], removeRequest: [], setResponse: [], removeResponse: [] }
const rateLimit = { per: '1s', key: 'source' }
/** Objects that may be left out, and what the schema fills in when they are there. */
export const poolDefaults = {
  hash: { on: 'source', balanceFactor: 0 },
  passiveHealth: {
    failures: 5,
    statuses: '500,502-504',
    window: '10s',
    minimumRequests: 20,
    ejectionTime: '30s',
    maxEjectionTime: '5m',
    maxEjected: 50,
  },
  circuitBreaker: { failures: 20, openTime: '10s', trials: 3 },
  maintenance: { enabled: false, status: 503, contentType: 'text/html; charset=utf-8', body: '', retryAfter: 0 },
  persistence: {
    type: 'none',
    ttl: '30m',
    maxEntries: 100_000,
    ipv6PrefixLength: 64,
    cookie: { path: '/', maxAge: '0s', secure: 'auto', httpOnly: true, sameSite: 'lax', toMember: false },
  },
  queue: { maxLength: 1000, timeout: '10s' },
  tls: { enabled: true, verify: true, serverName: '', alpn: [], sessionReuse: true, profile: 'compatible' },
}
const inListeners = {
  headers,
  rateLimit,
  tls: newListenerTls,
  accessLog: { format: 'json', sample: 100, destination: 'file' },
  requestId: { header: 'X-Request-Id', trust: false, respond: false },
  trace: { sample: 100 },
}
const inRoutes = {
  headers,
  rateLimit,
  match: { pathsExact: [], methods: [], headers: [], cookies: [], query: [], sources: [] },
  redirect: { status: 302, keepQuery: true },
  respond: { status: 200, contentType: 'text/plain; charset=utf-8', body: '' },
  mirror: { percent: 100, maxBodyBytes: 0 },
  retries: { attempts: 1, after: ['connect-failure', 'reset'], statuses: [], budgetPercent: 20, maxBodyBytes: 0 },
}

/** Fills in what is missing inside of the objects that are there. */
function filled<T extends object>(object: T, defaults: Readonly<Record<string, object>>): T {
  const given = object as Readonly<Record<string, unknown>>
  const there = Object.entries(defaults).filter(([field]) => given[field] !== undefined)
  return { ...object, ...Object.fromEntries(there.map(([field, value]) => [field, merged(value, given[field])])) }
}

function merged(defaults: unknown, value: unknown): unknown {
  if (!isFields(defaults) || !isFields(value)) return value
  return {
    ...value,
    ...Object.fromEntries(
      Object.entries(defaults).map(([field, own]) => [
        field,
        value[field] === undefined ? own : merged(own, value[field]),
      ]),
    ),
  }
}

/** A document that the node found valid, with the defaults written out that its text left out. */
export function completed(document: ConfigurationDocument): ConfigurationDocument {
  return {
    ...document,
    haechi: document.haechi ?? 1,
    vips: (document.vips ?? []).map((vip) => ({ ...newVip(vip.name), ...vip })),
    pools: (document.pools ?? []).map((pool) => ({
      ...newPool(pool.name),
      ...filled(pool, poolDefaults),
      members: (pool.members ?? []).map((member) => ({ ...newMember(member.name), ...member })),
      healthCheck: { ...newHealthCheck(), ...pool.healthCheck },
    })),
    listeners: (document.listeners ?? []).map((listener) => ({
      ...newListener(listener.name),
      ...filled(listener, inListeners),
      routes: (listener.routes ?? []).map((route) => ({
        ...filled(route, inRoutes),
        hosts: route.hosts ?? [],
        paths: route.paths ?? [],
      })),
    })),
    ...(document.failover === undefined ? {} : { failover: { ...newFailover(), ...document.failover } }),
    ...(document.bgp === undefined ? {} : { bgp: { ...newBgp(), ...document.bgp } }),
    ...(document.alarms === undefined
      ? {}
      : {
          alarms: Object.fromEntries(
            (['webhooks', 'mail', 'syslog'] as const).map((kind) => [
              kind,
              (document.alarms?.[kind] ?? []).map((one) => ({ ...newDestination(kind, one.name), ...one })),
            ]),
          ) as Alarms,
        }),
  }
}

/** What somebody has made of the prefixes `before`, when they are `now` by somebody else's change: what he added is there, and what he removed is not. */
export function mergedPrefixes(before: readonly string[], typed: readonly string[], now: readonly string[]): string[] {
  if (before.join(' ') === now.join(' ')) return [...typed]
  const removed = new Set(before.filter((prefix) => !typed.includes(prefix)))
  const added = typed.filter((prefix) => !before.includes(prefix) && !now.includes(prefix))
  return [...now.filter((prefix) => !removed.has(prefix)), ...added]
}
