/** What one document would do with one request. */
import type { Message } from '../../../../messages/message.ts'
import type { Route } from '../../../config/schema/document.ts'
import type { RateLimit } from '../../../config/schema/base/limits.ts'
import type { Layer } from '../../../config/sites/policy.ts'
import type { Doubt, Reply } from './assessment.ts'
import type { SampledRequest } from './request.ts'

export type Outcome = Reply | { readonly pool: string }

/** An outcome with its probability. */
export interface Chance {
  readonly outcome: Outcome
  readonly share: number
}

export interface Limit {
  readonly settings: RateLimit
  /** Names its owner. */
  readonly cause: Message
  /** Limits with the same name have the same buckets. */
  readonly buckets: string
  /** A request passes its limits in ascending order. */
  readonly stage: number
  /** All listeners use the same buckets. */
  readonly isShared: boolean
}

export interface Prediction {
  readonly request: SampledRequest
  readonly route: Route | undefined
  readonly layers: readonly Layer[]
  /** If no rate limit refuses the request. */
  readonly chances: readonly Chance[]
  /** For a request that gets a maintenance page: its chances if only the maintenance ended. */
  readonly withoutMaintenance?: readonly Chance[]
  /** The rate limits that the request reaches. */
  readonly limits: readonly Limit[]
  /** The refusals by those limits. They depend on the other requests, so `applyRateLimits` fills them in. */
  readonly limited: Chance[]
  readonly doubts: Doubt[]
  /** The pools of a split that keep the clients with a session. For those, `chances` holds for new clients only. */
  readonly stickyPools?: readonly string[] | undefined
}

export const shareOf = (chances: readonly Chance[]): number => chances.reduce((sum, { share }) => sum + share, 0)
