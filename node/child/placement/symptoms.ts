/**
 * Compares a listener's or pool's traffic after a move with its traffic before. A wrong undo is worse than a missed one,
 * so each result needs evidence that chance would hardly give. Pure.
 */
import type { NodeTraffic, Sample } from './traffic.ts'

/** `silent`: no clients arrive. `failing`: their requests fail. `stalled`: responses do not get through to them. */
export type Symptom = 'silent' | 'failing' | 'stalled'

/** Steady traffic that lasted until a move. */
export interface Baseline {
  /** Requests per second. */
  readonly rate: number
  /** How long a silence must last to be no chance. */
  readonly neededSeconds: number
  readonly runMs: number
  /** Nearly all requests succeeded. */
  readonly wasServed: boolean
  readonly hasShortConnections: boolean
  readonly hasForwardedReplies: boolean
}

const minRunMs = 5000
/** Traffic that has lasted this long is no burst, whatever came before it. */
const establishedMs = 60_000
/** New connections wait for about this long before a hand-over. */
const finishSeconds = 0.2
/** A silence counts if chance gives it with a probability below e^-12. */
const significance = 12
/** The share of established traffic that may remain, such as clients that need no gateway. */
const remainder = 0.1
/** Turns the median of absolute deviations into about one standard deviation. */
const medianToDeviation = 1.5
/** Traffic has faded if it is below this share of its rate, by more than one request and this many deviations. */
const faded = { share: 0.9, deviations: 2 } as const
/** Traffic has ended if the last interval with a request ended this long before the release. */
const endedMs = 900
/** Up to this share of failures, the old holder counts as having served. */
const maxFailedShare = 0.05
/** `failing` needs failures of this share of the requests that arrived, and of those that were expected. */
const failingShare = { ofArrived: 0.7, ofExpected: 0.4 } as const
/** Mean lifetimes: connections that were `short` before a move and are `stalled` after it have slowed down. */
const connectionSeconds = { short: 0.25, stalled: 0.6 } as const
/** `stalled` needs this many retransmissions. Up to this share of the expected requests, traffic is slow. */
const stall = { minRetransmits: 3, slowShare: 0.25 } as const

export const sum = (samples: readonly Sample[], field: keyof Sample): number =>
  samples.reduce((total, sample) => total + sample[field], 0)

/** @param releasedEpochMs when the node gave up the VIPs, which is within its newest sample */
export function baselineOf(traffic: NodeTraffic, key: string, releasedEpochMs: number): Baseline | undefined {
  const run = traffic.runOf(key)
  if (run === undefined) return undefined
  const runMs = releasedEpochMs - run.firstEpochMs
  if (runMs < Math.max(minRunMs, Math.min(establishedMs, 2 * run.longestBurstMs))) return undefined
  const all = traffic.samples(key).filter(({ fromEpochMs }) => fromEpochMs >= run.firstEpochMs)
  const last = all.pop()
  if (last === undefined || all.length < 3) return undefined
  const rate = sum(all, 'requests') / sum(all, 'seconds')
  if (rate === 0) return undefined
  // The median, so that the end of the traffic does not pass for its usual variation.
  const squares = all.map(({ requests, seconds }) => (requests - rate * seconds) ** 2 / seconds)
  const deviation = medianToDeviation * Math.sqrt(squares.toSorted((a, b) => a - b)[squares.length >> 1]!)
  const tail = { ...last, seconds: Math.max(0, (releasedEpochMs - last.fromEpochMs) / 1000 - finishSeconds) }
  const hasFaded = [[tail], [all.at(-1)!, tail]].some((samples) => {
    const seconds = sum(samples, 'seconds')
    const variation = faded.deviations * deviation * Math.sqrt(seconds)
    return sum(samples, 'requests') < faded.share * rate * seconds - 1 - variation
  })
  const isSilentAtEnd = releasedEpochMs - run.lastEpochMs >= endedMs
  if (hasFaded || isSilentAtEnd) return undefined
  // The variance divided by the mean is the number of requests that come together. If n independent ones arrive within
  // T + t seconds, all of them fall into the first T with a probability of (T / (T + t))^n.
  const together = Math.max(1, squares.reduce((a, b) => a + b) / (all.length - 1) / rate)
  return {
    rate,
    neededSeconds: sum(all, 'seconds') * Math.expm1((significance * together) / sum(all, 'requests')),
    runMs,
    wasServed: sum([...all, last], 'failures') <= maxFailedShare * sum(all, 'requests'),
    hasShortConnections: lifetimeSeconds(all) <= connectionSeconds.short,
    hasForwardedReplies: all.every(({ requests, forwardedBytes }) => requests === 0 || forwardedBytes > 0),
  }
}

/** The mean lifetime of the connections, by Little's law. NaN or Infinity without new ones. */
function lifetimeSeconds(samples: readonly Sample[]): number {
  return samples.reduce((total, { open, seconds }) => total + open * seconds, 0) / sum(samples, 'connections')
}

/** The requests per second that still count as silence. */
export const remainingRate = ({ rate, runMs }: Baseline): number => (runMs >= establishedMs ? remainder * rate : 0)

/** @param samples those of the new holder, which cover `seconds` of holding the VIPs */
export function symptomOf(baseline: Baseline, samples: readonly Sample[], seconds: number): Symptom | undefined {
  const { rate, neededSeconds, wasServed } = baseline
  // A clock that is set back clears the samples, which is no evidence of silence.
  if (seconds < neededSeconds || samples.length === 0) return undefined
  const expected = rate * seconds
  const allowed = remainingRate(baseline)
  if (samples.every((sample) => sample.requests <= allowed * Math.min(1, sample.seconds))) return 'silent'
  if (!wasServed) return undefined
  const requests = sum(samples, 'requests')
  const latest = samples.slice(-2)
  const isLasting = failuresIn(baseline, latest) > sum(latest, 'requests') / 2
  // Failures end sooner than slow successes, so they are compared with the expected requests too.
  const neededFailures = Math.max(failingShare.ofArrived * requests, failingShare.ofExpected * expected)
  if (isLasting && failuresIn(baseline, samples) >= neededFailures) return 'failing'
  // A response counts as sent once the kernel has it. In an MTU black hole, the kernel then retransmits it.
  const connections = sum(samples, 'connections')
  const isRetransmitting = connections > 0 && sum(samples, 'retransmits') >= Math.max(stall.minRetransmits, connections)
  const isWaiting = sum(latest, 'open') > 0
  const lastsLonger = baseline.hasShortConnections && lifetimeSeconds(samples) >= connectionSeconds.stalled
  const isSlow = requests <= stall.slowShare * expected || lastsLonger
  return isRetransmitting && isWaiting && isSlow ? 'stalled' : undefined
}

function failuresIn({ hasForwardedReplies }: Baseline, samples: readonly Sample[]): number {
  return sum(samples, hasForwardedReplies && sum(samples, 'forwardedBytes') === 0 ? 'requests' : 'failures')
}

/** Whether clients are served in these samples, although they may be fewer than before. */
export function isServed(baseline: Baseline, samples: readonly Sample[], minSuccesses: number): boolean {
  const failures = failuresIn(baseline, samples)
  const successes = sum(samples, 'requests') - failures
  if (successes < minSuccesses || successes <= failures) return false
  return symptomOf(baseline, samples, Math.max(sum(samples, 'seconds'), baseline.neededSeconds)) === undefined
}
