/** The differences between what the active document and the draft do with one request. */
import { changesMessages } from '../../../messages/en/changes.ts'
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import { same } from '../../config/values/same.ts'
import { unassessedRouteFields } from './coverage.ts'
import type { Doubt } from './model/assessment.ts'
import { shareOf, type Chance, type Outcome, type Prediction } from './model/prediction.ts'

export interface Difference {
  readonly kind:
    | 'requests-refused'
    | 'requests-redirected'
    | 'requests-responded'
    | 'requests-moved'
    | 'requests-admitted'
    | 'not-assessed'
  /** What would happen, or what was not assessed. */
  readonly what: Message
  /** Its probability. */
  readonly share: number
  /** The outcomes with both documents, if they were assessed. */
  readonly from?: Outcome
  readonly to?: Outcome
  /** Why a refusal is no hard effect. */
  readonly harmless?: 'requested' | 'existing'
}

/** Smaller shares are rounding errors. */
const epsilon = 1e-9

export const notAssessed = (what: Message): Difference => ({ kind: 'not-assessed', what, share: 1 })

export function differencesOf(before: Prediction, after: Prediction): Difference[] {
  const lost = surplus(before, after)
  const moves = surplus(after, before).flatMap((to) =>
    lost.map((from) => ({
      ...describe(from.outcome, to.outcome, after.stickyPools),
      from: from.outcome,
      to: to.outcome,
      share: (to.share * from.share) / shareOf(lost),
    })),
  )
  const reasons = [...onlyIn(after.doubts, before.doubts), ...onlyIn(before.doubts, after.doubts)]
  const fields = unassessedRouteFields(before.route, after.route)
  if (fields.length > 0)
    reasons.push(reviewMessages.routeSettings({ fields, name: (after.route ?? before.route)!.name }))
  return [...moves, ...[...new Map(reasons.map((reason) => [reason.text, reason])).values()].map(notAssessed)]
}

function onlyIn(doubts: readonly Doubt[], others: readonly Doubt[]): Message[] {
  return doubts.filter((doubt) => !others.some((other) => same(doubt, other))).map(({ reason }) => reason)
}

function chancesOf({ chances, limited }: Prediction): Chance[] {
  const passing = 1 - shareOf(limited)
  return [...limited, ...chances.map(({ outcome, share }) => ({ outcome, share: share * passing }))]
}

/** As a client sees it: the name of the route that replies makes no difference. */
function isSame(a: Outcome, b: Outcome): boolean {
  if ('pool' in a || 'pool' in b) return same(a, b)
  return a.status === b.status && a.content === b.content
}

/** The outcomes that are more likely in `one` than in `other`, and by how much. */
function surplus(one: Prediction, other: Prediction): Chance[] {
  const [own, others] = [chancesOf(one), chancesOf(other)]
  return own.flatMap(({ outcome, share }) => {
    const totalIn = (chances: Chance[]): number => shareOf(chances.filter((chance) => isSame(chance.outcome, outcome)))
    const more = share * (1 - totalIn(others) / totalIn(own))
    return more > epsilon ? [{ outcome, share: more }] : []
  })
}

const isRefusal = (status: number): boolean => status === 0 || status >= 400

function describe(from: Outcome, to: Outcome, stickyPools: readonly string[] = []): Omit<Difference, 'share'> {
  if ('pool' in to) {
    if ('status' in from && isRefusal(from.status))
      return { kind: 'requests-admitted', what: reviewMessages.admitted({ pool: to.pool, cause: from.cause }) }
    const source = 'pool' in from ? changesMessages.pool({ name: from.pool }) : from.cause
    const moved = 'pool' in from && stickyPools.includes(from.pool) ? reviewMessages.movedIfNew : reviewMessages.moved
    return { kind: 'requests-moved', what: moved({ source, pool: to.pool }) }
  }
  const { status, cause } = to
  if (status === 0) return { kind: 'requests-refused', what: reviewMessages.disconnected({ cause }) }
  if (status >= 300 && status < 400)
    return { kind: 'requests-redirected', what: reviewMessages.redirected({ status, cause }) }
  const kind = isRefusal(status) ? 'requests-refused' : 'requests-responded'
  return { kind, what: reviewMessages.replied({ status, cause }) }
}
