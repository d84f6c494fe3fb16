/** Decides from the nodes' status reports whether a guarded revision harms the traffic in its plan. Pure. */
import { about, sentences } from '../../../messages/en/common.ts'
import { watchMessages } from '../../../messages/en/watch.ts'
import { messageAt, type Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import {
  add,
  closedListener,
  countsBetween,
  failedMembers,
  noCounts,
  type Rows,
  slowBetween,
  sum,
  type Counts,
  type Subject,
} from './counts.ts'
import type { Check, GuardPlan } from './plan.ts'
import { formatDuration } from '../../config/values/duration.ts'
import { slowLimitsMs } from '../../observe/traffic/histogram.ts'
import type { MonitorState } from '../../services/context.ts'
import { MonitorWatch } from './monitors.ts'
import { Shortfall, silentSamples } from './shortfall.ts'

/** A fault must show in this many samples, which come every second. A single burst, as in a failover, is no harm. */
const minSamples = 3
const minFailures = 5
/** Fewer requests are not enough to assess a change. */
const minAssessed = 10
/** A rise of the failing share by this much counts even with too few requests for the z-test. */
const brokenShare = 0.5
/** In standard errors. It is high because thousands of routes may be tested every second. */
const minScore = 5
/** A short window beside the whole one, so that a good start does not hide a late failure. */
const recentSamples = 30
/** An address is dead after `silentSamples` without activity, if at least this many arrivals were due. */
const minMissing = 30
/** New connections and cold caches are slow for a moment, so latency needs more samples than errors. */
const minSlowSamples = 8

/** `column`: in `Counts`. `margin`: the least rise of the share. */
const signals = [
  { column: 1, margin: 0.05, message: watchMessages.errors },
  { column: 2, margin: 0.05, message: watchMessages.refusals },
  { column: 3, margin: 0.2, message: watchMessages.clientErrors },
] as const
type Describe = (values: { share: string; total: number; earlier: Message | string }) => Message
const errorMessages: Partial<Record<Check['kind'], Describe>> = {
  connections: watchMessages.connections,
  members: watchMessages.attempts,
  rerouted: watchMessages.rerouted,
}

interface Window {
  counts: Counts
  /**
   * Numbers of samples: those with traffic, then for each failure column those with a higher share than before the
   * change.
   */
  worse: Counts
}

interface Tally {
  readonly check: Check
  readonly whole: Window
  recent: Window
  /** Consecutive samples with failed members, a closed listener or no arrivals. */
  faulty: number
  /** Requests and slow responses, since half of them were last fast. */
  slow: { readonly counts: Counts; readonly samples: number }
  shortfall: Shortfall | undefined
}

interface Surroundings {
  readonly monitors: readonly MonitorState[]
  /** Whether a later revision may have sent the requests of a route elsewhere. */
  isRerouted(route: Subject): boolean
}

const notSlow = { counts: noCounts, samples: 0 }
const emptyWindow = (): Window => ({ counts: noCounts, worse: noCounts })
/** Haechi's own redirects and refusals cannot fail at a server, so they would dilute the share of errors. */
const totalOf = (counts: Counts, column: number): number =>
  column === 1 ? Math.max(0, counts[0] - (counts[4] ?? 0)) : counts[0]
const shareOf = (counts: Counts, column: number): number =>
  Math.min(1, counts[column]! / Math.max(1, totalOf(counts, column)))
const ofAllRequests = ([total, errors, refusals, clientErrors]: Counts): Counts => [
  total,
  errors,
  refusals,
  clientErrors,
]
/** The baseline of an older version, and the errors that the author has accepted, are shares of all requests. */
const comparesAllRequests = ({ before, accepted = noCounts }: Check): boolean =>
  (before[0] > 0 && before[4] === undefined) || accepted[1] > 0
/** The share that is no harm. */
const levelOf = ({ before, accepted = noCounts }: Check, column: number): number =>
  Math.min(1, shareOf(before, column) + accepted[column]!)

export class Judge {
  /** The first harm that was found. */
  harm: Message | undefined
  readonly #revision: number
  readonly #omitted: number
  readonly #tallies: readonly Tally[]
  readonly #last = new Map<string, Rows>()
  readonly #monitors: MonitorWatch
  #samples = 0

  /** Traffic counts from each node's first report with `revision` applied. */
  constructor({ checks, omitted, monitors }: GuardPlan, revision: number) {
    this.#revision = revision
    this.#omitted = omitted
    this.#monitors = new MonitorWatch(monitors)
    const paced = checks.filter(({ pace }) => pace !== undefined).length
    this.#tallies = checks.map((check) => ({
      check: comparesAllRequests(check) ? { ...check, before: ofAllRequests(check.before) } : check,
      whole: emptyWindow(),
      recent: emptyWindow(),
      faulty: 0,
      slow: notSlow,
      shortfall: check.pace && new Shortfall(check.pace, paced, check.losesCertificate),
    }))
  }

  /** Whether there have been enough samples to detect every kind of harm. */
  get isSettled(): boolean {
    return this.#samples >= silentSamples && !this.#monitors.isInDoubt
  }

  /** Call it every second. */
  *sample(reports: readonly Rows[], surroundings?: Surroundings): Steps {
    const nodes = reports.filter(({ report }) => report.revisionInForce >= this.#revision && report.incomplete !== true)
    const spans = nodes.flatMap((to) => {
      const from = this.#last.get(to.report.id)
      this.#last.set(to.report.id, to)
      return from === undefined ? [] : { from, to }
    })
    if (spans.length === 0) return
    const startsWindow = this.#samples++ % recentSamples === 0
    const countsOf = (subject: Subject): Counts => sum(spans.map(({ from, to }) => countsBetween(subject, from, to)))
    const listeners = new Map<string, readonly [requests: number, failedConnections: number]>()
    for (const tally of this.#tallies) {
      const { check, shortfall } = tally
      const { owner, slow } = check
      const counts = comparesAllRequests(check) ? ofAllRequests(countsOf(check)) : countsOf(check)
      if (startsWindow) tally.recent = emptyWindow()
      if (counts[0] > 0) this.harm ??= rise(check, tally.whole, counts) ?? rise(check, tally.recent, counts)
      if (counts[0] > 0 && slow !== undefined)
        this.harm ??= slowdown(tally, sum(spans.map(({ from, to }) => slowBetween(check, slow[0], from, to))))
      // A node that has not applied the revision may still have the traffic.
      if (check.kind !== 'arrivals' || spans.length === reports.length) this.harm ??= outage(tally, counts, nodes)
      if (shortfall !== undefined && spans.length === reports.length) {
        if (!listeners.has(owner))
          listeners.set(owner, [countsOf({ kind: 'listener', owner })[0], countsOf({ kind: 'connections', owner })[1]])
        const cause = shortfall.sample(counts[0], ...listeners.get(owner)!)
        if (cause !== undefined && this.harm === undefined) {
          if (surroundings?.isRerouted(check) === true) tally.shortfall = undefined
          else this.harm = about(nameOf(check), cause)
        }
      }
      yield
    }
    this.harm ??= this.#monitors.sample(surroundings?.monitors ?? [])
  }

  /** The result if no harm was found. */
  result(): { readonly outcome: 'passed' | 'not-assessed'; readonly reason: Message } {
    const judged = this.#tallies.filter(({ check }) => ['listener', 'routes', 'pool', 'rerouted'].includes(check.kind))
    // Without a baseline, a high failure rate neither triggers a rollback nor passes.
    const missed = judged.filter(
      ({ check, whole: { counts } }) =>
        counts[0] < minAssessed ||
        check.displacedShare === 0 ||
        (check.before[0] < minAssessed && signals.some(({ column, margin }) => shareOf(counts, column) >= margin)),
    )
    if (missed.length === judged.length || judged.some(({ check, whole }) => mostlyFailed(check, whole)))
      return { outcome: 'not-assessed', reason: watchMessages.notAssessed() }
    const examples = missed.slice(0, 3).map(({ check }) => nameOf(check))
    const reason = sentences([
      watchMessages.passed(),
      missed.length === 0 ? '' : watchMessages.partlyAssessed({ count: missed.length, total: judged.length, examples }),
      this.#omitted === 0 ? '' : watchMessages.omitted({ count: this.#omitted }),
    ])
    return { outcome: 'passed', reason }
  }
}

/** Adds a sample to the window, and reports a share that is clearly above its level before the change. */
function rise(check: Check, window: Window, sample: Counts): Message | undefined {
  const { before } = check
  const isWorse = (column: number): number => Number(shareOf(sample, column) > levelOf(check, column))
  const counts = (window.counts = add(window.counts, sample))
  window.worse = add(window.worse, [1, isWorse(1), isWorse(2), isWorse(3)])
  for (const { column, margin, message } of signals) {
    if (counts[column] < minFailures || window.worse[column] < minSamples || isWorse(column) === 0) continue
    // Clients decide how many 404s they get, so those count only against a change of where requests go.
    if (column === 3 && !check.isDirect) continue
    const [share, level] = [shareOf(counts, column), levelOf(check, column)]
    const isBroken = check.isDirect && column === 1 && level === 0 && share >= brokenShare
    const total = totalOf(counts, column)
    if (
      !isBroken &&
      !isClearRise(level, totalOf(before, column), share, total, column === 1 ? marginOf(check, margin) : margin)
    )
      continue
    const earlier = before[0] === 0 ? watchMessages.noTraffic() : percent(shareOf(before, column))
    const describe = errorMessages[check.kind] ?? message
    return about(nameOf(check), describe({ share: percent(share), total, earlier }))
  }
  return undefined
}

/** Reports that most responses have become several times slower. */
function slowdown(tally: Tally, sample: Counts): Message | undefined {
  const [limit, earlier, slowBefore] = tally.check.slow!
  const counts = add(tally.slow.counts, sample)
  const [share, level] = [shareOf(counts, 1), slowBefore / earlier]
  tally.slow =
    share < brokenShare ? notSlow : { counts, samples: tally.slow.samples + Number(shareOf(sample, 1) >= brokenShare) }
  if (tally.slow.samples < minSlowSamples || !isClearRise(level, earlier, share, counts[0], 0)) return undefined
  const duration = formatDuration(slowLimitsMs[limit]!)
  return about(
    nameOf(tally.check),
    watchMessages.slow({ share: percent(share), total: counts[0], duration, earlier: percent(level) }),
  )
}

/** Errors or refusals rose sharply in at least half of the samples with traffic, so no recovery was seen. */
const mostlyFailed = (check: Check, { counts, worse }: Window): boolean =>
  [1, 2].some(
    (column) => shareOf(worse, column) >= 0.5 && shareOf(counts, column) - levelOf(check, column) >= brokenShare,
  )

function marginOf({ kind, movedShare = 0, displacedShare = movedShare }: Check, usual: number): number {
  // Scanners fail many handshakes.
  if (kind === 'connections') return 0.2
  return displacedShare > 0 ? Math.min(usual, displacedShare / 2) : usual
}

/** The rise exceeds the margin, doubles the failures or halves the successes, and passes a two-proportion z-test. */
function isClearRise(level: number, earlier: number, share: number, total: number, margin: number): boolean {
  if (earlier === 0 || share - level < Math.max(margin, Math.min(level, (1 - level) / 2))) return false
  const pooled = (level * earlier + share * total) / (earlier + total)
  return share - level >= minScore * Math.sqrt(pooled * (1 - pooled) * (1 / earlier + 1 / total))
}

/** Harm that no request counter shows. */
function outage(tally: Tally, [total]: Counts, nodes: readonly Rows[]): Message | undefined {
  const { check } = tally
  const lasted = (isFaulty: boolean): number => (tally.faulty = isFaulty ? tally.faulty + 1 : 0)
  if (check.kind === 'members') {
    const failed = failedMembers(check, nodes)
    if (lasted(failed.length > check.failedBefore!) >= minSamples)
      return about(nameOf(check), watchMessages.membersDown({ names: failed.slice(0, 5) }))
  } else if (check.kind === 'listener' && check.failedBefore === 0) {
    const closed = closedListener(check.owner, nodes)
    if (lasted(closed !== undefined) >= minSamples)
      return about(nameOf(check), watchMessages.notListening({ cause: messageAt(closed!, 'error') }))
  } else if (check.kind === 'arrivals') {
    const seconds = lasted(total === 0)
    if (seconds >= silentSamples && seconds * check.perSecond! >= minMissing)
      return about(nameOf(check), watchMessages.silent({ seconds }))
  }
  return undefined
}

const percent = (share: number): string => `${Number((share * 100).toPrecision(2))}%`

function nameOf({ kind, owner: name, names }: Check): Message {
  if (kind === 'routes') return watchMessages.route({ name: `${name}/${names![0]}` })
  return kind === 'pool' || kind === 'members' ? watchMessages.pool({ name }) : watchMessages.listener({ name })
}
