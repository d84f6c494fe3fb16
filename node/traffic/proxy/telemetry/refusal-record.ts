/** What a worker records of a refused or failed request. It holds no query, header value or body. */
import type { Coded } from '../../../../messages/message.ts'

/** A setting that acts on a request. */
export interface Rule {
  /** Its path in the document, by names: `listeners/web/routes/api/waf`. Empty: no setting is responsible. */
  readonly setting: string
  /** Its main values at that time, such as `requests: 5, per: 1m`. */
  readonly values: string
}

export interface FilterRule extends Rule {
  /** The name of its field in the document. */
  readonly filter: string
}

/** Why a filter let a request continue without having passed it. */
export type Waiver = 'detect-only' | 'failed-open'

export interface FilterStep extends FilterRule {
  /** `interrupted`: the request failed while this filter held it. */
  readonly verdict: 'passed' | 'refused' | 'interrupted' | 'not-reached' | Waiver
}

export interface AttemptStep {
  readonly member: string
  readonly address: string
  /** Since the request arrived. */
  readonly startMs: number
  readonly durationMs: number
  /** Empty if the member responded. */
  readonly error: string
  /** The system's or the codec's text, or the member's status. */
  readonly detail: string
}

export interface RefusalRecord extends Rule, Coded<'detail'> {
  readonly id: string
  readonly time: number
  readonly node: string
  readonly status: number
  readonly cause: string
  readonly client: string
  readonly method: string
  readonly host: string
  readonly path: string
  readonly revision: number
  readonly listener: string
  readonly route: string
  readonly pool: string
  readonly filters: readonly FilterStep[]
  readonly attempts: readonly AttemptStep[]
  readonly totalMs: number
}

/** The cause of a reply without an error code, which is a route's `respond`. */
export const fixedResponse = 'fixed-response'
/** The cause of a 5xx response that a member has sent. */
export const memberResponse = 'member-response'

export interface RefusalChannel {
  /** The key of reference ids. */
  readonly state: { readonly key: Uint8Array }
  readonly toWorker: never
  /** A number counts refusals that were not recorded. */
  readonly toService: RefusalRecord | number
}
