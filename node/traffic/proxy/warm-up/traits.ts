/** The parts of the request path that a table uses. The warm-up runs no others, which would slow down shared code. */
import type { FiltersPlan } from '../route/filter-plan.ts'
import type { PoolPlan, RouteTable } from '../route/table.ts'

export interface Traits {
  readonly plain: boolean
  readonly tls: boolean
  readonly http2: boolean
  readonly routes: boolean
  readonly rules: boolean
  readonly sites: boolean
  readonly rateLimit: boolean
  readonly requestId: boolean
  readonly cookie: boolean
  readonly logFormat: NonNullable<FiltersPlan['accessLog']>['format'] | undefined
  readonly balance: PoolPlan['balance'] | undefined
}

export function traitsOf(table: RouteTable): Traits {
  const listeners = table.listeners.filter(({ protocol }) => protocol === 'http')
  const { sites = [] } = table
  return {
    plain: listeners.some(({ tls }) => tls === undefined),
    tls: listeners.some(({ tls }) => tls !== undefined),
    http2: listeners.some(({ tls }) => tls?.alpn.includes('h2')),
    routes: listeners.some(({ routes }) => routes.length > 0),
    rules: listeners.some((listener) =>
      [listener, ...listener.routes].some((owner) => (owner.rules ?? owner.responseRules) !== undefined),
    ),
    sites: sites.length > 0,
    rateLimit:
      sites.some(({ layers }) => layers.some(({ rate }) => rate !== undefined)) ||
      listeners.some(({ filters }) => filters.rate !== undefined || filters.routeRates.length > 0),
    requestId: listeners.some(({ filters }) => filters.requestId !== undefined),
    cookie: table.pools.some(({ persistence }) => persistence?.type === 'cookie'),
    logFormat: listeners.find(({ filters }) => filters.accessLog !== undefined)?.filters.accessLog?.format,
    balance: table.pools[0]?.balance,
  }
}
