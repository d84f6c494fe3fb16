/**
 * Estimates what rate limits refuse. A complete sample goes through the proxy's token bucket. A thinned one gives only
 * the average rate of each client that appears in it often enough.
 */
import { reviewMessages } from '../../../messages/en/review.ts'
import { durationMs } from '../../config/values/duration.ts'
import { parseAddress } from '../../traffic/proxy/shared/address.ts'
import { rateOf, takeToken, type Rate } from '../../traffic/proxy/shared/token-bucket.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { shareOf, type Limit, type Prediction } from './model/prediction.ts'
import { hasName, type SampledRequest } from './model/request.ts'

/** With fewer samples, a client's rate is unknown. */
const minSamples = 10
/** A rate is averaged over at least this many samples, so that random gaps do not look like bursts. */
const samplesPerPeriod = 100

/**
 * Fills in `limited` and adds doubts.
 * @param predictions of one document, oldest first
 */
export function* applyRateLimits(predictions: readonly Prediction[]): Steps {
  const thinned = new Set<string>()
  const buckets = new Map<string, { limit: Limit; bucket: Prediction[] }>()
  for (const prediction of predictions) {
    const { request, limits } = prediction
    if (request.weight !== 1) thinned.add(request.listener)
    for (const limit of limits) {
      const key = `${limit.isShared ? '' : request.listener} ${keyOf(limit, request)}`
      buckets.getOrInsertComputed(key, () => ({ limit, bucket: [] })).bucket.push(prediction)
      yield
    }
  }
  for (const { limit, bucket } of [...buckets.values()].sort((a, b) => a.limit.stage - b.limit.stage)) {
    applyLimit(limit, bucket, !bucket.some(({ request }) => thinned.has(request.listener)))
    yield
  }
}

const usesHeader = ({ settings: { key, header = '' } }: Limit, request: SampledRequest): boolean =>
  key === 'header' && hasName(request, 'headers', header)

/** As in the proxy, an IPv6 client is its /64. */
function keyOf(limit: Limit, request: SampledRequest): string {
  if (usesHeader(limit, request)) return limit.buckets
  const words = new Uint32Array(4)
  const source = parseAddress(request.client, words) === 6 ? `${words[0]}:${words[1]}` : request.client
  return `${limit.buckets} ${limit.settings.scope === 'cluster' ? '' : request.node} ${source}`
}

function applyLimit(limit: Limit, bucket: readonly Prediction[], isComplete: boolean): void {
  const { settings, cause } = limit
  const doubt = (
    reason:
      | typeof reviewMessages.unknownKey
      | typeof reviewMessages.variableKey
      | typeof reviewMessages.unknownRate
      | typeof reviewMessages.delays
      | typeof reviewMessages.bursts,
  ): void => {
    const shared = { reason: reason({ limit: cause }), settings }
    for (const { doubts } of bucket) doubts.push(shared)
  }
  if (settings.key === 'value') return doubt(reviewMessages.variableKey)
  if (usesHeader(limit, bucket[0]!.request)) return doubt(reviewMessages.unknownKey)
  if (!isComplete && bucket.length < minSamples) return doubt(reviewMessages.unknownRate)
  if (!isComplete) doubt(reviewMessages.bursts)
  if (settings.delayAfter !== undefined) doubt(reviewMessages.delays)
  const rate = rateOf(
    settings.requests,
    durationMs(settings.per),
    settings.burst ?? settings.requests,
    settings.delayAfter,
  )
  const shares = isComplete ? refusedExactly(bucket, rate) : refusedOnAverage(bucket, rate)
  for (const [at, prediction] of bucket.entries())
    prediction.limited.push({ outcome: { status: 429, cause }, share: shares[at]! * passingShare(prediction) })
}

const passingShare = ({ limited }: Prediction): number => 1 - shareOf(limited)

function refusedExactly(bucket: readonly Prediction[], rate: Rate): number[] {
  const startMs = bucket[0]!.request.atMs
  let fullAtMs = 0
  return bucket.map((prediction) => {
    if (passingShare(prediction) === 0) return 0
    const next = takeToken(rate, fullAtMs, prediction.request.atMs - startMs)
    if (next >= 0) fullAtMs = next
    return next >= 0 ? 0 : 1
  })
}

function refusedOnAverage(bucket: readonly Prediction[], { burst, intervalMs }: Rate): number[] {
  const length = Math.ceil(bucket.length / Math.max(1, Math.floor(bucket.length / samplesPerPeriod)))
  const shares: number[] = []
  let tokens = burst
  for (let at = 0; at < bucket.length; at += length) {
    const period = bucket.slice(at, at + length)
    const spanMs = (bucket[at + length] ?? period.at(-1)!).request.atMs - period[0]!.request.atMs
    const demand = period.reduce((sum, one) => sum + one.request.weight * passingShare(one), 0)
    const supply = tokens + spanMs / intervalMs
    tokens = Math.min(burst, Math.max(0, supply - demand))
    shares.push(...period.map(() => (demand > supply ? 1 - supply / demand : 0)))
  }
  return shares
}
