/**
 * Latency histograms with fixed bounds, six per decade from 0.1 ms to 100 s: a percentile is off by at most a quarter
 * of its value, whatever the distribution. Pure.
 */

const steps = [1, 1.5, 2, 3, 5, 7]
/** Upper bounds of all buckets but the last, milliseconds, ascending; the last bucket has no bound. */
export const boundsMs: readonly number[] = [
  ...[0.1, 1, 10, 100, 1000, 10_000].flatMap((decade) => steps.map((step) => step * decade)),
  100_000,
]
/** Buckets of a histogram. */
export const bucketCount = boundsMs.length + 1
/** What a histogram keeps: its buckets, then the sum of all values in milliseconds. */
export const histogramStride = bucketCount + 1

const bounds = Float64Array.from(boundsMs)

/** The bucket of a value: the first whose bound is not below it. */
export function bucketOf(ms: number): number {
  let low = 0
  let high = bounds.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (bounds[middle]! < ms) low = middle + 1
    else high = middle
  }
  return low
}

/** A histogram as numbers: counts by bucket (not cumulative), and the sum of all values. */
export interface Histogram {
  readonly counts: readonly number[]
  readonly sumMs: number
}

export const emptyHistogram: Histogram = { counts: Array.from({ length: bucketCount }, () => 0), sumMs: 0 }

export function countOf(histogram: Histogram): number {
  if (histogram === emptyHistogram) return 0
  const { counts } = histogram
  let sum = 0
  for (let i = 0; i < counts.length; i++) sum += counts[i]!
  return sum
}

export function isSame(one: Histogram, other: Histogram): boolean {
  if (one === other) return true
  for (let i = 0; i < bucketCount; i++) if (one.counts[i] !== other.counts[i]) return false
  return one.sumMs === other.sumMs
}

/** The values added since an earlier state of the histogram; all values if it was reset meanwhile. */
export function since(now: Histogram, before: Histogram | undefined): Histogram {
  if (before !== undefined && isSame(now, before)) return emptyHistogram
  if (before === undefined || now.counts.some((count, i) => count < before.counts[i]!)) return now
  return { counts: now.counts.map((count, i) => count - before.counts[i]!), sumMs: now.sumMs - before.sumMs }
}

/**
 * A quantile, interpolated linearly within buckets; the last bucket counts as its lower bound.
 * @param share 0 to 1
 * @returns milliseconds; undefined for an empty histogram
 */
export function quantile({ counts }: Histogram, share: number): number | undefined {
  const total = countOf({ counts, sumMs: 0 })
  if (total === 0) return undefined
  const wanted = share * total
  let before = 0
  for (let bucket = 0; bucket < counts.length; bucket++) {
    const count = counts[bucket]!
    if (count > 0 && before + count >= wanted) {
      const low = bucket === 0 ? 0 : boundsMs[bucket - 1]!
      const high = boundsMs[bucket]
      return high === undefined ? low : low + ((high - low) * (wanted - before)) / count
    }
    before += count
  }
  return boundsMs.at(-1)
}

/** The limits of `slowCounts`. Each is the bound of a bucket, and about three times the previous one. */
export const slowLimitsMs: readonly number[] = [100, 300, 1000, 3000, 10_000]
const firstSlowBuckets = slowLimitsMs.map((ms) => bucketOf(ms) + 1)

/**
 * The number of values above each of `slowLimitsMs`, without trailing zeros; undefined if there are none.
 * @param countFrom the sum of a bucket and all later ones
 */
export function slowCounts(countFrom: (bucket: number) => number): number[] | undefined {
  let counts: number[] | undefined
  for (const bucket of firstSlowBuckets) {
    const count = countFrom(bucket)
    if (count === 0) break
    counts ??= []
    counts.push(count)
  }
  return counts
}
