/** When a member turns up or down: a count of probe results in a row. Pure. */
import type { MemberHealth } from '../../observe/counters.ts'

/** A member's health according to its probes; `checking` until there are enough results. */
export type Verdict = Extract<MemberHealth, 'checking' | 'up' | 'down'>

export interface Thresholds {
  /** Successes in a row that bring a member that is down up again. */
  readonly rise: number
  /** Failures in a row that take a member down. */
  readonly fall: number
}

export interface Transitions {
  readonly verdict: Verdict
  /** Consecutive results that contradict the verdict: failures while up or checking, successes while down. */
  readonly against: number
  /** How often the verdict turned between up and down since the first one. A member that flaps shows here. */
  readonly turns: number
}

export const unchecked: Transitions = { verdict: 'checking', against: 0, turns: 0 }

/**
 * The state after one more probe.
 *
 * The first success after a start brings the member up at once, whatever `rise` is: a newly started node must not turn
 * traffic away from healthy members. The first `down` takes `fall` failures like any other.
 */
export function afterProbe(before: Transitions, success: boolean, { rise, fall }: Thresholds): Transitions {
  const { verdict, against, turns } = before
  switch (verdict) {
    case 'checking':
      if (success) return { verdict: 'up', against: 0, turns }
      return against + 1 >= fall ? { verdict: 'down', against: 0, turns } : { verdict, against: against + 1, turns }
    case 'up':
      if (success) return against === 0 ? before : { verdict, against: 0, turns }
      return against + 1 >= fall
        ? { verdict: 'down', against: 0, turns: turns + 1 }
        : { verdict, against: against + 1, turns }
    case 'down':
      if (!success) return against === 0 ? before : { verdict, against: 0, turns }
      return against + 1 >= rise
        ? { verdict: 'up', against: 0, turns: turns + 1 }
        : { verdict, against: against + 1, turns }
    default:
      throw new Error(`unknown verdict ${String(verdict satisfies never)}`)
  }
}

/** The state after a probe that found the wrong replication role. For a member without a verdict, one is enough. */
export function afterWrongRole(before: Transitions, thresholds: Thresholds): Transitions {
  return afterProbe(before, false, before.verdict === 'checking' ? { ...thresholds, fall: 1 } : thresholds)
}

/**
 * Whether a member that is down is a healthy standby (`up`), after one more failed probe. The first result decides.
 * Later changes take `rise` or `fall` results, so that one lost probe does not report a standby as broken.
 */
export function afterStandbyProbe(before: Transitions, isStandby: boolean, thresholds: Thresholds): Transitions {
  return isStandby ? afterProbe(before, true, thresholds) : afterWrongRole(before, thresholds)
}
