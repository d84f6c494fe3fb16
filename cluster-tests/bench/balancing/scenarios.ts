/** The scenarios of `npm run bench -- adaptive`. The simulation of the tests runs them too. */
import {
  mixedCosts,
  poissonArrivals,
  similarCosts,
  spreadSpeeds,
  swappingSpeeds,
  type Arrival,
  type Speeds,
} from './workload.ts'

/** `load`: share of the pool's capacity. `spread`: the fastest member's speed divided by the slowest one's. */
export const scenarios = {
  'unequal-80': { load: 0.8, spread: 4, costs: similarCosts },
  'unequal-95': { load: 0.95, spread: 4, costs: similarCosts },
  'unequal-30': { load: 0.3, spread: 4, costs: similarCosts },
  'equal-80': { load: 0.8, spread: 1, costs: similarCosts },
  'equal-95': { load: 0.95, spread: 1, costs: similarCosts },
  'equal-mixed-80': { load: 0.8, spread: 1, costs: mixedCosts },
  'unequal-mixed-80': { load: 0.8, spread: 4, costs: mixedCosts },
} as const
export type ScenarioName = keyof typeof scenarios

export interface Workload {
  readonly count: number
  /** Requests that one member processes at once. */
  readonly concurrency: number
  readonly arrivals: readonly Arrival[]
  readonly speeds: Speeds
}

const concurrency = 4
const meanCostMs = 100
/** With 20 members, each one changes its speed about every 5 seconds. */
const swapPeriodMs = 500

export function workloadOf(name: ScenarioName, seconds: number, seed: number, count = 20): Workload {
  const { load, spread, costs } = scenarios[name]
  const initial = spreadSpeeds(count, spread)
  const capacityPerSecond = (initial.reduce((sum, speed) => sum + speed) * concurrency * 1000) / meanCostMs
  return {
    count,
    concurrency,
    arrivals: poissonArrivals({ seed, perSecond: load * capacityPerSecond, seconds, meanCostMs, costs }),
    speeds: swappingSpeeds(initial, swapPeriodMs, ~seed),
  }
}
