/**
 * The plan of a guard: what a change touches, with the levels before the change. It is committed with the change, so
 * that any later leader can judge without a history of its own. Pure.
 */
import type { Steps } from '../../base/slices/steps.ts'
import { watchLimits } from '../../state/watches.ts'
import {
  closedListener,
  countsBetween,
  failedMembers,
  noCounts,
  Rows,
  slowBetween,
  sum,
  type Counts,
  type Report,
  type Subject,
} from './counts.ts'
import type { Touched } from './scope.ts'
import { slowLimitsMs } from '../../observe/traffic/histogram.ts'
import type { IntendedRefusals } from '../review/outlook.ts'
import { acceptedShares, intendedShares, type Expectations } from './expectations.ts'
import type { Pace } from './shortfall.ts'

/** Nodes of earlier releases read plans too. They ignore new fields, but not new kinds. */
export interface Check extends Subject {
  readonly isDirect: boolean
  readonly before: Counts
  /** `members`: how many had failed. `listener`: 1 if it was not open. */
  readonly failedBefore?: number
  /** `arrivals`: their rate before. */
  readonly perSecond?: number
  /** `rerouted`: the share of the listener's requests that the changed routes had. */
  readonly displacedShare?: number
  /** `routes`: the share of the requests that moves to another pool. */
  readonly movedShare?: number
  /** For each column of `before`, the rise of its share that the author has accepted. */
  readonly accepted?: Counts
  /** Of a busy route that should stay busy. */
  readonly pace?: Pace
  /** `routes`: the change leaves one of its hosts without a certificate. */
  readonly losesCertificate?: boolean
  /** The index in `slowLimitsMs` from which a response is slow, and the counts before the change. */
  readonly slow?: readonly [limit: number, total: number, slow: number]
}

export interface GuardPlan {
  readonly checks: readonly Check[]
  /** The number of checks dropped for the size limit. They are those with the least traffic. */
  readonly omitted: number
  /** The ids of the affected monitors that passed before the change. */
  readonly monitors?: readonly string[]
}

interface PlanOptions {
  readonly expectations?: Expectations | undefined
  readonly intended?: readonly IntendedRefusals[]
  readonly monitors?: readonly string[]
  /** The routes, as `listener/route`, with a host that the change leaves without a certificate. */
  readonly uncovered?: ReadonlySet<string>
}

const longCheckpoints = { everyMs: 60_000, count: 2 }
/** For the traffic just before a change, so that a burst is not expected to go on. */
const shortCheckpoints = { everyMs: 5000, count: 7 }
/** A busy route has requests in this share of the intervals between short checkpoints. */
const steadyShare = 2 / 3
/** A response is slow at three times a limit that at most this share of the responses exceeded. */
const usualSlowShare = 0.1
/** With fewer recent requests, the baseline covers the whole time since the nodes started. */
const minRecent = 20

interface Checkpoint {
  readonly atMs: number
  readonly report: Report
}

function withCheckpoint(
  kept: readonly Checkpoint[],
  latest: Checkpoint,
  { everyMs, count }: typeof longCheckpoints,
): readonly Checkpoint[] {
  return latest.atMs - (kept.at(-1)?.atMs ?? -Infinity) >= everyMs ? [...kept, latest].slice(-count) : kept
}

/** The traffic of all nodes between two of their reports. */
class Period {
  readonly seconds: number
  readonly #spans: readonly { readonly from: Rows; readonly to: Rows }[]

  constructor(spans: readonly (readonly [Checkpoint, Checkpoint])[]) {
    this.#spans = spans.map(([first, last]) => ({ from: new Rows(first.report), to: new Rows(last.report) }))
    this.seconds = Math.max(1, ...spans.map(([first, last]) => (last.atMs - first.atMs) / 1000))
  }

  counts(subject: Subject): Counts {
    return sum(this.#spans.map(({ from, to }) => countsBetween(subject, from, to)))
  }

  /** With too few requests in the period, the totals since the nodes started. */
  level(between: (from: Rows | undefined, to: Rows) => Counts): Counts {
    const counts = sum(this.#spans.map(({ from, to }) => between(from, to)))
    return counts[0] >= minRecent ? counts : sum(this.#spans.map(({ to }) => between(undefined, to)))
  }
}

/** Keeps each node's status reports of one to two minutes ago and of the last 30 s. It copies nothing. Times are monotonic. */
export class Baseline {
  readonly #nodes = new Map<string, { long: readonly Checkpoint[]; short: readonly Checkpoint[]; latest: Checkpoint }>()

  add(reports: readonly Report[], atMs: number): void {
    for (const report of reports) {
      if (report.incomplete === true) continue
      const latest = { atMs, report }
      const { long = [], short = [] } = this.#nodes.get(report.id) ?? {}
      this.#nodes.set(report.id, {
        long: withCheckpoint(long, latest, longCheckpoints),
        short: withCheckpoint(short, latest, shortCheckpoints),
        latest,
      })
    }
    // A node that has just failed may be the only one that had traffic.
    for (const [id, { latest }] of this.#nodes) if (atMs - latest.atMs > longCheckpoints.everyMs) this.#nodes.delete(id)
  }

  /** The `GuardPlan` as JSON, within its size limit. `reports`: those of the nodes that are running. */
  *plan(
    touched: readonly Touched[],
    reports: readonly Report[],
    { expectations, intended = [], monitors = [], uncovered }: PlanOptions = {},
  ): Steps<string> {
    const known = [...this.#nodes.values()]
    const recent = new Period(known.map(({ long, latest }) => [long[0]!, latest]))
    const lately = new Period(known.map(({ short, latest }) => [short.at(-2) ?? short[0]!, latest]))
    const intervals = Array.from(
      { length: shortCheckpoints.count - 1 },
      (_, age) =>
        new Period(
          known
            .filter(({ short }) => short.length > age + 1)
            .map(({ short }) => [short.at(-age - 2)!, short.at(-age - 1)!]),
        ),
    )
    const nodes = reports.map((report) => new Rows(report))
    // All new routes of a listener share their predecessors.
    const levels = new Map<Subject, Counts>()
    const level = (subject: Subject): Counts => {
      if (!levels.has(subject))
        levels.set(
          subject,
          recent.level((from, to) => countsBetween(subject, from, to)),
        )
      return levels.get(subject)!
    }
    const checks: Check[] = []
    for (const one of touched) {
      const { subject, isDirect, formerly = [subject], displaced, movedShare = 1 } = one
      const former = formerly.find((candidate) => level(candidate)[0] > 0)
      const before = former === undefined ? noCounts : level(former)
      const accepted =
        intendedShares(subject, intended, () => lately.counts(subject)[0] / lately.seconds) ??
        (expectations && acceptedShares(subject, expectations))
      const pace = former && paceOf(former, accepted ? 0 : keptShare(one, expectations), recent, lately)
      const slow = former && hasSameRequests(one, former) ? slowLevelOf(former, recent) : undefined
      const losesCertificate = subject.kind === 'routes' && uncovered?.has(`${subject.owner}/${subject.names![0]}`)
      checks.push({
        ...subject,
        isDirect,
        before,
        ...(subject.kind === 'members' && { failedBefore: failedMembers(subject, nodes).length }),
        ...(subject.kind === 'listener' && {
          failedBefore: Number(closedListener(subject.owner, nodes) !== undefined),
        }),
        ...(subject.kind === 'arrivals' && {
          perSecond: accepted ? 0 : recent.counts(formerly[0]!)[0] / recent.seconds,
        }),
        ...(displaced !== undefined && { displacedShare: recent.counts(displaced)[0] / Math.max(1, before[0]) }),
        ...(movedShare < 1 && { movedShare: rounded(movedShare) }),
        ...(accepted && { accepted }),
        ...(pace && (losesCertificate || (yield* isSteady(former!, intervals))) && { pace }),
        ...(losesCertificate && { losesCertificate }),
        ...(slow && { slow }),
      })
      yield
    }
    for (let kept = checks; ;) {
      const text = JSON.stringify({ checks: kept, omitted: checks.length - kept.length, monitors } satisfies GuardPlan)
      if (text.length <= watchLimits.planLength) return text
      yield
      kept = kept.toSorted((a, b) => b.before[0] - a.before[0]).slice(0, Math.floor(kept.length * 0.8))
    }
  }
}

const rounded = (value: number): number => Number(value.toPrecision(3))

/** The share of a route's requests that should go on reaching it; 0 if that is not known. */
function keptShare({ subject, keepsRequests }: Touched, expectations: Expectations | undefined): number {
  if (keepsRequests === undefined) return 0
  if (expectations === undefined) return Number(keepsRequests)
  // Refused clients may give up.
  if (acceptedShares({ ...subject, kind: 'connections' }, expectations)) return 0
  return keepsRequests ? 1 : (expectations.outlook.keptShare(subject.owner, subject.names![0]!) ?? 0)
}

function paceOf(route: Subject, share: number, recent: Period, lately: Period): Pace | undefined {
  if (share < 0.5) return undefined
  const { owner } = route
  // Refused clients are not expected to come back: the end of a flood is no harm.
  const admitted = ([total, , refusals]: Counts): number => total - refusals
  const counts = recent.counts(route)
  const requests = admitted(counts)
  const others = recent.counts({ kind: 'listener', owner })[0] - counts[0]
  const perSecond = admitted(lately.counts(route)) / lately.seconds
  if (requests < minRecent / 2 || others <= 0 || perSecond === 0) return undefined
  const failures = recent.counts({ kind: 'connections', owner })[1]
  return [rounded(share * perSecond), rounded((share * requests) / others), rounded(failures / recent.seconds)]
}

/** One visitor's page load is many requests, and the silence after it is no harm. */
function* isSteady(route: Subject, intervals: readonly Period[]): Steps<boolean> {
  let [withTraffic, withRoute] = [0, 0]
  for (const interval of intervals) {
    if (interval.counts({ kind: 'listener', owner: route.owner })[0] > 0) withTraffic++
    if (interval.counts(route)[0] > 0) withRoute++
    yield
  }
  return withRoute >= Math.max(2, withTraffic * steadyShare)
}

/** Sites differ in their latency, so a new route is not compared with its listener. */
function hasSameRequests({ subject, isMixed }: Touched, former: Subject): boolean {
  if (subject.kind === 'pool') return isMixed !== true
  return subject.kind === 'routes' && former.names?.length === 1 && former.names[0] === subject.names![0]
}

function slowLevelOf(subject: Subject, recent: Period): Check['slow'] {
  const above = (limit: number): Counts => recent.level((from, to) => slowBetween(subject, limit, from, to))
  for (let limit = 1; limit < slowLimitsMs.length; limit++) {
    const [total, slower] = above(limit - 1)
    if (total >= minRecent && slower <= total * usualSlowShare) return [limit, total, above(limit)[1]]
  }
  return undefined
}
