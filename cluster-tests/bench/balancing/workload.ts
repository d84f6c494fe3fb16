/** Seeded workloads for the balancing benchmarks: when requests arrive, what they cost, and how fast each member is. */

/** A generator of numbers in (0, 1). The same seed gives the same sequence. */
export function seededRandom(seed: number): () => number {
  let state = seed | 0
  return () => {
    let bits = (state = (state + 0x9e3779b9) | 0)
    bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b)
    bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35)
    return (((bits ^ (bits >>> 16)) >>> 0) + 0.5) / 2 ** 32
  }
}

export interface Arrival {
  /** Since the start of the run. */
  readonly atMs: number
  /** Service time on a member of speed 1. */
  readonly costMs: number
}

/** Draws a request's cost as a multiple of the mean cost. */
export type CostDistribution = (random: () => number) => number

/** Log-normal, with a standard deviation of half the mean. */
export const similarCosts: CostDistribution = (random) => {
  const variance = Math.log(1.25)
  const normal = Math.sqrt(-2 * Math.log(random())) * Math.cos(2 * Math.PI * random())
  return Math.exp(Math.sqrt(variance) * normal - variance / 2)
}

/** One request in ten costs 20 times as much as the others. */
export const mixedCosts: CostDistribution = (random) => (similarCosts(random) * (random() < 0.1 ? 20 : 1)) / 2.9

export interface ArrivalOptions {
  readonly seed: number
  readonly perSecond: number
  readonly seconds: number
  readonly meanCostMs: number
  readonly costs: CostDistribution
}

/** A Poisson process. */
export function poissonArrivals({ seed, perSecond, seconds, meanCostMs, costs }: ArrivalOptions): Arrival[] {
  const random = seededRandom(seed)
  const arrivals: Arrival[] = []
  for (let atMs = 0; (atMs -= (Math.log(random()) * 1000) / perSecond) < seconds * 1000;)
    arrivals.push({ atMs, costMs: meanCostMs * costs(random) })
  return arrivals
}

/** The speed of a member at a time since the start of the run. */
export type Speeds = (member: number, atMs: number) => number

/** Speeds in equal ratios, around 1. @param spread the fastest divided by the slowest */
export function spreadSpeeds(count: number, spread: number): number[] {
  return Array.from({ length: count }, (_, member) => spread ** (member / (count - 1) - 0.5))
}

/** In each period two random members swap their speeds, so the capacity of the pool stays the same. */
export function swappingSpeeds(initial: readonly number[], periodMs: number, seed: number): Speeds {
  const random = seededRandom(seed)
  const periods = [initial]
  return (member, atMs) => {
    const period = Math.max(0, Math.floor(atMs / periodMs))
    while (periods.length <= period) {
      const last = periods.at(-1)!
      const one = Math.floor(random() * last.length)
      const other = Math.floor(random() * last.length)
      periods.push(last.with(one, last[other]!).with(other, last[one]!))
    }
    return periods[period]![member]!
  }
}

/** The value below which this share of the values lies. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = Float64Array.from(values).sort()
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN
}
