/** Times and judges the running watches. Every node does, so that a new leader can decide at once. */
import { watchMessages } from '../../../messages/en/watch.ts'
import { coded, messageAt, type Message } from '../../../messages/message.ts'
import { formatDuration } from '../../config/values/duration.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import type { ClusterServiceContext, MonitorState, Service } from '../../services/context.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { isOpen, type Watch } from '../../state/watches.ts'
import { assuredStandIns } from '../../traffic/certificates/acme-origin.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import { uncoveredRoutes, validNamesIn } from '../effects/uncovered-hosts.ts'
import type { IntendedRefusals } from '../review/outlook.ts'
import { Rows, type Subject } from './counts.ts'
import { Judge } from './judge.ts'
import { Baseline, type GuardPlan } from './plan.ts'
import { sameRoutesCount, touchedBy } from './scope.ts'
import { isGivenUp, type Expectations } from './expectations.ts'
import { monitorsOf } from './monitors.ts'
import type { Revision } from '../../config/revision/revision.ts'

export type WatchDecision = { readonly outcome: 'roll-back' | 'passed' | 'not-assessed'; readonly reason: Message }

/** A guard runs at most this much longer, while it has too few samples. */
const overtimeMs = 15_000
/** A newer guarded revision may be the cause of harm, so its guard gets this long to act first. */
const yieldMs = 10_000

interface Guard {
  readonly judge: Judge
  /** Both count from the start of the watch. */
  readonly latestEndMs: number
  harmSinceMs?: number
}

interface Running {
  /** On this node's monotonic clock. */
  startMs: number
  guard?: Guard
}

export class WatchService implements Service {
  readonly #context: ClusterServiceContext
  readonly #baseline = new Baseline()
  readonly #running = new Map<number, Running>()
  #watches: readonly Watch[] = []
  #lastRollback = 0

  constructor(context: ClusterServiceContext) {
    this.#context = context
  }

  /** The plan of a guard for a change that is about to be submitted. */
  async plan(
    active: Revision,
    draft: Revision,
    expectations?: Expectations,
    intended: readonly IntendedRefusals[] = [],
  ): Promise<string> {
    const [before, after] = [active.effective, draft.effective]
    const touched = await inSlices(touchedBy(before, after))
    const passing = this.#monitors().filter(
      ({ isPassing, host }) => isPassing && !(expectations && isGivenUp(host, expectations)),
    )
    const monitors = await inSlices(monitorsOf(passing, touched, [before, after]))
    const { cluster } = this.#context
    const validNames = validNamesIn(cluster.state(), Date.now())
    const standIns = assuredStandIns(cluster.state(), sealerOf(cluster.directory))
    const uncovered = await inSlices(uncoveredRoutes(before, after, validNames, standIns))
    const reports = this.#context.reports()
    this.#baseline.add(reports, performance.now())
    return inSlices(this.#baseline.plan(touched, reports, { expectations, intended, monitors, uncovered }))
  }

  stateChanged(): void {
    const { watches } = this.#context.cluster.state()
    if (watches === this.#watches) return
    this.#watches = watches
    const lastRollback = Math.max(0, ...watches.map(({ revertedBy }) => revertedBy))
    const known = new Map(this.#running)
    this.#running.clear()
    for (const watch of watches.filter(({ state }) => state === 'watching')) {
      const running: Running = known.get(watch.revision) ?? { startMs: Infinity }
      running.startMs = Math.min(running.startMs, performance.now() - watch.elapsedMs)
      const elapsedMs = performance.now() - running.startMs
      const isOver = watch.confirmWithinMs > 0 && elapsedMs >= watch.guardMs && running.guard?.judge.harm === undefined
      // The harm of a revision that was rolled back must not count against the others.
      if (!isOver && (running.guard === undefined || lastRollback > this.#lastRollback)) {
        const judge = new Judge(JSON.parse(watch.plan) as GuardPlan, Math.max(watch.revision, lastRollback))
        running.guard = { judge, latestEndMs: Math.max(watch.guardMs, elapsedMs) + overtimeMs }
      }
      this.#running.set(watch.revision, running)
    }
    this.#lastRollback = lastRollback
  }

  /** Call it every second. */
  async sample(): Promise<void> {
    const reports = this.#context.reports()
    this.#baseline.add(reports, performance.now())
    this.stateChanged()
    const rows = reports.map((report) => new Rows(report))
    for (const watch of this.#watches) {
      if (!this.#isGuarding(watch)) continue
      const { judge } = this.#running.get(watch.revision)!.guard!
      const isRerouted = (route: Subject): boolean => this.#isReroutedSince(watch.revision, route)
      await inSlices(judge.sample(rows, { monitors: this.#monitors(), isRerouted }))
    }
  }

  #monitors(): MonitorState[] {
    return this.#context.services.call('monitors').flat()
  }

  #isReroutedSince(revision: number, { owner, names }: Subject): boolean {
    const state = this.#context.cluster.state()
    const [then, now] = [state.findRevision(revision), state].map(
      (one) => one && state.active.next(one.document).effective.listeners.find(({ name }) => name === owner),
    )
    return now?.routes.slice(0, sameRoutesCount(then, now)).some(({ name }) => name === names![0]) !== true
  }

  elapsedMs({ revision, elapsedMs }: Watch): number {
    this.stateChanged()
    const running = this.#running.get(revision)
    return running === undefined ? elapsedMs : Math.round(performance.now() - running.startMs)
  }

  #isGuarding(watch: Watch): boolean {
    const elapsedMs = this.elapsedMs(watch)
    const guard = this.#running.get(watch.revision)?.guard
    return guard !== undefined && elapsedMs < (guard.judge.isSettled ? watch.guardMs : guard.latestEndMs)
  }

  /** How a running watch ends; undefined: not yet. */
  decide(watch: Watch): WatchDecision | undefined {
    const elapsedMs = this.elapsedMs(watch)
    const guard = this.#running.get(watch.revision)?.guard
    if (guard?.judge.harm !== undefined) {
      guard.harmSinceMs ??= elapsedMs
      const hasNewer = this.#watches.some((one) => one.revision > watch.revision && this.#isGuarding(one))
      if (hasNewer && elapsedMs - guard.harmSinceMs < yieldMs) return undefined
      return { outcome: 'roll-back', reason: guard.judge.harm }
    }
    if (watch.confirmWithinMs === 0) return this.#isGuarding(watch) ? undefined : guard?.judge.result()
    if (elapsedMs < watch.confirmWithinMs) return undefined
    return {
      outcome: 'roll-back',
      reason: watchMessages.unconfirmed({ duration: formatDuration(watch.confirmWithinMs) }),
    }
  }

  troubles(): NodeTrouble[] {
    const { watches } = this.#context.cluster.state()
    return watches
      .filter(({ alarm }) => alarm)
      .map((watch) => ({
        condition: 'change-failed',
        object: String(watch.revision),
        severity: watch.state === 'blocked' ? 'critical' : 'warning',
        ...coded('detail', messageAt(watch, 'reason')),
      }))
  }

  metrics(page: Page): void {
    const open = this.#context.cluster.state().watches.filter(isOpen)
    page.gauge(
      'haechi_config_watches',
      'Guarded or unconfirmed revisions that are being watched, or whose alarm is not dismissed.',
      ['watching', 'rolled-back', 'blocked'].map((state) => [
        { state },
        open.filter((one) => one.state === state).length,
      ]),
    )
  }
}
