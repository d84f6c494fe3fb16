/** Finds the predicted refusals that are no hard effect: those that a command asks for, and those that are not new. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import { wildcardOf } from '../../config/values/host-patterns.ts'
import type { Difference } from './comparison.ts'
import type { Reply } from './model/assessment.ts'
import type { Prediction } from './model/prediction.ts'

/** What a command is meant to refuse, such as the visitors of a site during its maintenance. */
export interface RequestedRefusals {
  /** The names of the site. */
  readonly hosts: readonly string[]
  readonly statuses: readonly number[]
}

/** What a replay knows besides the two documents. */
export interface Circumstances {
  readonly requested?: RequestedRefusals | undefined
  /** Whether a pool serves nobody now. */
  readonly isDown?: (pool: string) => boolean
}

/** @param before the prediction for the request with the active document */
export function markHarmless(
  difference: Difference,
  before: Prediction,
  { requested, isDown }: Circumstances,
): Difference {
  const { kind, from, to } = difference
  if (kind !== 'requests-refused' || from === undefined || to === undefined || 'pool' in to) return difference
  if (requested?.statuses.includes(to.status) === true && to.isOutage !== true && isForSite(before, requested.hosts))
    return { ...difference, harmless: 'requested' }
  const isUnserved =
    'pool' in from ? isDown?.(from.pool) : isFinal(from) || from.isOutage || wasBehindMaintenance(from, to, before)
  if (isUnserved !== true) return difference
  const cause = 'pool' in from ? reviewMessages.downPool({ name: from.pool }) : from.cause
  return { ...difference, what: reviewMessages.refusedInstead({ what: difference.what, cause }), harmless: 'existing' }
}

/** After 401, 429 or a maintenance page, the same client is served later. Another refusal in their place is new. */
const isFinal = ({ status }: Reply): boolean =>
  status === 0 || (status >= 400 && status < 500 && status !== 401 && status !== 429)

const wasBehindMaintenance = (from: Reply, to: Reply, { withoutMaintenance = [] }: Prediction): boolean =>
  from.isMaintenance === true &&
  withoutMaintenance.some(({ outcome }) => 'status' in outcome && outcome.status === to.status)

/** A route without hosts counts, because a site's guards also cover the unknown hosts that reach its servers. */
function isForSite({ request, route }: Prediction, hosts: readonly string[]): boolean {
  const names = route?.hosts ?? []
  const host = request.host.toLowerCase().replace(/\.?(?::\d+)?$/, '')
  if (names.length === 0 || hosts.includes(host)) return true
  return !names.includes(host) && (hosts.includes(wildcardOf(host)) || names.every((name) => hosts.includes(name)))
}
