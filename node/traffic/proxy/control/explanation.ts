/** The input and result of `explain.ts`. Shared by the API and the console. */
import type { PoolHealthTest } from '../route/pool-health.ts'

export interface RouteQuestion {
  readonly method: string
  /** Path and query. */
  readonly target: string
  /** Value of Host. */
  readonly host: string
  readonly headers: readonly { readonly name: string; readonly value: string }[]
  /** Address of the client. */
  readonly source: string
  /** Whether a trusted proxy reports https; left out: the listener's protocol decides. */
  readonly secure?: boolean | undefined
  /** The client's country; omitted if unknown. */
  readonly country?: string | undefined
  readonly asn?: number | undefined
  /** The protocols that the client offers by ALPN. */
  readonly alpn?: readonly string[] | undefined
  /** The client does not begin with TLS. */
  readonly notTls?: boolean | undefined
  /** Left out: pools count as healthy. */
  readonly poolHealth?: PoolHealthTest
}

export const routeRuleKinds = [
  'hosts',
  'paths',
  'methods',
  'headers',
  'cookies',
  'query',
  'sources',
  'countries',
  'asns',
  'ports',
  'values',
  'poolHealth',
  'alpn',
  'notTls',
] as const
/** A kind of rule that a request does not fulfil. */
export type RouteRuleKind = (typeof routeRuleKinds)[number]

export interface RouteExplanation {
  /**
   * `route`: see `route`; `default`: the listener's pool; `none`: 404; `refused`: 400, ambiguous path; `malformed`:
   * 400. For tls-passthrough (`status` 0), `none`: the connection is reset; `malformed`: no client can send the name.
   */
  readonly outcome: 'route' | 'default' | 'none' | 'refused' | 'malformed'
  /** Empty unless the outcome is `route`. */
  readonly route: string
  readonly action: 'pools' | 'redirect' | 'respond' | 'static' | 'none'
  /** The candidate pools and their weights. */
  readonly pools: readonly { readonly pool: string; readonly weight: number }[]
  /** The status of the local reply; 0 if there is none. */
  readonly status: number
  /** Where a redirect leads; else empty. */
  readonly location: string
  /** The request target sent to the member; empty if the request is not forwarded. */
  readonly target: string
  readonly memberHost: string
  /** Every route in order: whether it matches the request, and if not, which of its rules fail. */
  readonly routes: readonly {
    readonly name: string
    readonly matches: boolean
    readonly fails: readonly RouteRuleKind[]
  }[]
  /** Left out: no site applies. */
  readonly sites?: readonly AppliedLayer[]
  /** Left out: no rule applies. */
  readonly rules?: readonly AppliedRule[]
}

/** An ordered rule that acts on a request or its response. The API's schema describes the fields. */
export interface AppliedRule {
  readonly list: 'rules' | 'responseRules'
  readonly route: string
  readonly index: number
  readonly description: string
  readonly action: string
  readonly result: string
  readonly conditional: boolean
}

/** A site, or a path of one, that applies to a request. The API's schema describes the fields. */
export interface AppliedLayer {
  readonly site: string
  readonly path: string
  readonly field: string
  readonly unknownHost: boolean
  readonly exact: boolean
  readonly applied: readonly string[]
  readonly excepted: readonly string[]
}

/** A filter, limit or access list that a request passes. The API's schema describes the fields. */
export interface ActingFilter {
  readonly name: string
  readonly scope: 'listener' | 'route' | 'pool' | 'site' | 'path'
  readonly owner: string
  readonly field: string
  readonly settings: readonly { readonly name: string; readonly value: string }[]
  readonly refuses?: boolean
  readonly decision?: 'admit' | 'refuse' | 'unknown'
}

export interface RouteTestResult extends RouteExplanation {
  /** Set if a trusted proxy names another client than `source`. */
  readonly client?: string
  /** The routes whose conditions were tested against a mask instead of their value. */
  readonly maskedRoutes?: readonly string[]
  /** The pools of a split that keep the clients that have a session. */
  readonly stickyPools?: readonly string[]
  readonly filters: readonly ActingFilter[]
}
