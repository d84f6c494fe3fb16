/**
 * Tells a broken member from a fault that all members share, such as a database that is away or a URL that fails
 * everywhere. An ejection takes visitors from their sessions, so a member counts as broken only if it goes on failing
 * while the others succeed. One object follows one pool. Pure: counts and time are arguments.
 */

/** One member that gets traffic. The totals only grow. */
export interface Results {
  readonly slot: number
  readonly successesTotal: number
  /** Wraps at 32 bits. */
  readonly failuresTotal: number
  readonly consecutiveFailures: number
  /** Its latest failure was a refused connection. */
  readonly isRefusing: boolean
}

/**
 * How fast earlier results lose weight. Much shorter, and a member that recovers from a shared fault a few seconds after
 * the others is ejected. Much longer, and a member that breaks after a shared fault stays in service for minutes.
 */
const halfLifeMs = 5000
/** A member works if at most this share of its recent requests failed. Real sites have a few errors all the time. */
const toleratedShare = 0.1
/** The successes of other members within a series of failures. One or two may have been in flight when a fault began. */
const minimumSuccesses = 3
/** A shared fault reaches the members at slightly different times. Each further second costs a broken member's requests. */
const minimumSeriesMs = 1000
/** Refused requests are retried, so waiting fails none. HAProxy's default checks give a restart up to this long. */
const minimumRefusalsMs = 6000
/** Successes since an update that is older than this say nothing about the present. */
const maxUpdateGapMs = 1000

/** The consecutive failures of a member since the others last had a fault too. */
interface Series {
  readonly sinceMs: number
  failures: number
  successesOfOthers: number
}

interface History {
  readonly results: Results
  readonly newSuccesses: number
  readonly newFailures: number
  /** Counts that fade with `halfLifeMs`. */
  readonly recentSuccesses: number
  readonly recentFailures: number
  series: Series | undefined
}

/** The added 1 lets a failure that has faded stop counting on an idle member. */
const works = ({ recentSuccesses, recentFailures }: History): boolean =>
  recentFailures <= toleratedShare * (recentSuccesses + recentFailures + 1)

export interface Verdict {
  /** Above 0: the member has just failed again, this often in a row, although others have succeeded in between. */
  readonly ownFailures: number
  /** Whether at least half of the other members work. */
  readonly othersWork: boolean
}

export class MemberComparison {
  #members = new Map<number, History>()
  #updatedMs = -Infinity

  /** Whether failures are recent enough that `update` should be called regularly, and not only after the next one. */
  get hasRecentFailures(): boolean {
    return this.#members.values().some(({ recentFailures }) => recentFailures > toleratedShare)
  }

  /** @param nowMs monotonic. @returns by slot */
  update(members: readonly Results[], nowMs: number): ReadonlyMap<number, Verdict> {
    const histories = members.map((results) => this.#advance(results, nowMs - this.#updatedMs))
    this.#members = new Map(histories.map((history) => [history.results.slot, history]))
    this.#updatedMs = nowMs
    const working = histories.filter(works)
    const successes = working.reduce((sum, { newSuccesses }) => sum + newSuccesses, 0)
    const verdicts = new Map<number, Verdict>()
    for (const history of histories) {
      const { results, newFailures, series } = history
      const workingOthers = working.length - (works(history) ? 1 : 0)
      const othersWork = workingOthers > 0 && 2 * workingOthers >= histories.length - 1
      let ownFailures = 0
      if (!othersWork || results.consecutiveFailures === 0) history.series = undefined
      else if (series === undefined || history.newSuccesses > 0)
        history.series = {
          sinceMs: nowMs,
          failures: Math.min(newFailures, results.consecutiveFailures),
          successesOfOthers: 0,
        }
      else {
        series.failures = Math.min(series.failures + newFailures, results.consecutiveFailures)
        const leastMs = results.isRefusing ? minimumRefusalsMs : minimumSeriesMs
        // The successes since the last update may have come after these failures, at the end of a shared fault.
        const isProven = series.successesOfOthers >= minimumSuccesses && nowMs - series.sinceMs >= leastMs
        if (isProven && newFailures > 0) ownFailures = series.failures
        series.successesOfOthers += successes
      }
      verdicts.set(results.slot, { ownFailures, othersWork })
    }
    return verdicts
  }

  #advance(results: Results, elapsedMs: number): History {
    const before = this.#members.get(results.slot)
    const newSuccesses = before === undefined ? 0 : Math.max(0, results.successesTotal - before.results.successesTotal)
    const newFailures =
      before === undefined ? results.consecutiveFailures : (results.failuresTotal - before.results.failuresTotal) | 0
    const weight = 0.5 ** (elapsedMs / halfLifeMs)
    return {
      results,
      newSuccesses,
      newFailures,
      recentSuccesses: (before?.recentSuccesses ?? 0) * weight + (elapsedMs > maxUpdateGapMs ? 0 : newSuccesses),
      recentFailures: (before?.recentFailures ?? 0) * weight + newFailures,
      series: before?.series,
    }
  }
}
