/** The parts of the request path that a table uses. The warm-up runs no others, which would slow down shared code. */
import type { FiltersPlan } from '../route/filter-plan.ts'
import type { PoolPlan, RouteTable } from '../route/table.ts'

/** The optional filters that need nothing outside the worker. Others would reach a server, a store or an engine. */
const localFilters = ['access', 'ban', 'compression', 'cors'] as const

export interface Traits {
  readonly plain: boolean
  readonly tls: boolean
  /** A listener selects its certificate by the server name. */
  readonly sni: boolean
  readonly http2: boolean
  readonly routes: boolean
  readonly rules: boolean
  readonly sites: boolean
  readonly filters: readonly (typeof localFilters)[number][]
  readonly headerEdits: boolean
  readonly rateLimit: boolean
  readonly requestId: boolean
  readonly cookie: boolean
  readonly logFormat: NonNullable<FiltersPlan['accessLog']>['format'] | undefined
  readonly balance: PoolPlan['balance'] | undefined
}

export function traitsOf(table: RouteTable): Traits {
  const listeners = table.listeners.filter(({ protocol }) => protocol === 'http')
  const { sites = [] } = table
  const owners = listeners.flatMap((listener) => [listener, ...listener.routes])
  const policies = sites.flatMap(({ site }) => [site, ...(site.paths ?? [])])
  const settings = [...owners.map((owner) => owner.settings), ...policies]
  return {
    plain: listeners.some(({ tls }) => tls === undefined),
    tls: listeners.some(({ tls }) => tls !== undefined),
    sni: listeners.some(({ tls }) => tls !== undefined && (tls.certificates.length > 1 || tls.strict)),
    http2: listeners.some(({ tls }) => tls?.alpn.includes('h2')),
    routes: listeners.some(({ routes }) => routes.length > 0),
    rules: owners.some((owner) => (owner.rules ?? owner.responseRules) !== undefined),
    sites: sites.length > 0,
    filters: localFilters.filter((name) =>
      settings.some((one) => one[name] !== undefined && one[name].enabled !== false),
    ),
    headerEdits:
      owners.some(({ headerEdits }) => headerEdits !== undefined) ||
      policies.some(({ headers }) => headers !== undefined),
    rateLimit:
      sites.some(({ layers }) => layers.some(({ rate }) => rate !== undefined)) ||
      listeners.some(({ filters }) => filters.rate !== undefined || filters.routeRates.length > 0),
    requestId: listeners.some(({ filters }) => filters.requestId !== undefined),
    cookie: table.pools.some(({ persistence }) => persistence?.type === 'cookie'),
    logFormat: listeners.find(({ filters }) => filters.accessLog !== undefined)?.filters.accessLog?.format,
    balance: table.pools[0]?.balance,
  }
}
