/** Probes every member at its interval, counts the results, and reports what has changed. */
import { performance } from 'node:perf_hooks'
import { healthMessages } from '../../../messages/en/health.ts'
import { coded, messageAt } from '../../../messages/message.ts'
import { FairQueue } from '../../base/fair-queue/fair-queue.ts'
import type { Order, Scheduler, SchedulerOwner } from './orders.ts'
import { ProbeSlots, type Slot } from './probe-slots.ts'
import { splitDuration } from './probe/detail.ts'
import { targetOf } from './probe/job.ts'
import { statusExpected } from './probe/expectation.ts'
import { createProbe, withLatencyLimit, type Probe, type ProbeResult, type ProbeTarget } from './probes.ts'
import { nextProbeMs, ProbeClock, tickMs, TimerWheel } from './timing.ts'
import { afterProbe, afterStandbyProbe, afterWrongRole, unchecked, type Transitions } from './transitions.ts'

export interface SchedulerSettings {
  /** Where the programs of script checks are. Without it such checks fail. */
  readonly checksDirectory?: string | undefined
  /** The descriptor limit of the process. Beyond `concurrency`, an eighth of it may wait for the network. Default 0. */
  readonly descriptors?: number | undefined
  /** Probes at once. Default 64. */
  readonly concurrency?: number
  /** 0 ≤ x < 1. */
  readonly random?: () => number
  readonly probe?: Probe
  /** Milliseconds for which the event loop has been idle. */
  readonly idleMs?: () => number
}

/** The HTTP status of a response with the expected body, 0 for a TCP connection, or a failure. */
export type PlainOutcome = number | ProbeResult

/** A cheaper way than `Probe` to run plain TCP and HTTP/1.1 checks. Such a probe always runs to its end. */
export interface PlainProber<Subject> {
  /** Whether connections end with a reset, which leaves no TIME_WAIT entry. */
  resets: boolean
  /** The prebuilt form of the target for `start`, or empty if it needs a `Probe`. */
  prepare(target: ProbeTarget): string
  /** May finish before it returns. `readsGreeting`: a TCP check completes its connection, and judges the greeting. */
  start(subject: Subject, prepared: string, plan: Order['plan'], readsGreeting: boolean): void
  /** Ends the probes whose time is up. */
  expire(): void
}

export type CreatePlainProber = <Subject>(
  now: () => number,
  finish: (subject: Subject, outcome: PlainOutcome, durationMs: number) => void,
) => PlainProber<Subject>

interface Job {
  order: Order
  transitions: Transitions
  /** See `afterStandbyProbe`. */
  standby: Transitions
  /** From `PlainProber.prepare`; undefined before the first probe of an order. */
  prepared: string | undefined
  /** The last detail without its duration, and what the probe has learned from a database. */
  outcome: string | undefined
  /** The `PlainOutcome` of the last probe if it left the member up with a success, else -1. */
  steadyStatus: number
  /** True until the server has accepted this node once. MySQL counts each such connection against the node. */
  readsGreeting: boolean
  /** How many probes have found a stopped replica since one found another role. Infinity before that. */
  stoppedProbes: number
  startedMs: number
  /** The event loop's idle time at the start; kept only for checks with `maxLatency`. */
  startIdleMs: number
  slot: Slot | undefined
  controller: AbortController | undefined
}

const firstProbeWithinMs = 500
const maxSleepMs = 1000
const pageChecks: readonly string[] = ['http', 'https']
export const maxWaitingProbes = 8192
/** Probes per second. TIME_WAIT lasts 60 s, so this rate fills most of Linux's 28,232 default source ports. */
const maxRateWithoutResets = 400

export class ProbeScheduler implements Scheduler {
  readonly #owner: Omit<SchedulerOwner, 'resendOrders'>
  readonly #random: () => number
  readonly #idleMs: () => number
  readonly #probe: Probe
  readonly #plain: PlainProber<Job> | undefined
  /** The part of a slot that a plain probe takes. */
  readonly #plainShare: number
  readonly #slots: ProbeSlots
  /** By id. A cancelled job stays in the wheel or the queue, and is dropped when its turn comes. */
  readonly #jobs = new Map<number, Job>()
  readonly #wheel = new TimerWheel<Job>(performance.now())
  readonly #queue = new FairQueue<{ client: string; job: Job }>()
  readonly #clock = new ProbeClock()
  readonly #now = (): number => this.#clock.read(performance.now())
  #timer: NodeJS.Timeout | undefined
  #running = 0
  #probesPerSecond = 0
  #isStarting = false

  constructor(
    owner: Omit<SchedulerOwner, 'resendOrders'>,
    settings: SchedulerSettings,
    createPlain?: CreatePlainProber,
  ) {
    const { concurrency = 64, descriptors = 0 } = settings
    this.#owner = owner
    this.#random = settings.random ?? Math.random
    this.#idleMs = settings.idleMs ?? (() => performance.nodeTiming.idleTime)
    this.#probe = settings.probe ?? createProbe(settings.checksDirectory)
    this.#plain = createPlain?.<Job>(this.#now, (job, outcome, ms) => this.#finishPlain(job, outcome, ms))
    this.#plainShare = descriptors >= 4096 ? 1 / 4 : 1
    this.#slots = new ProbeSlots(concurrency, Math.min(maxWaitingProbes, Math.floor(descriptors / 8)))
  }

  /** @param ageMs how long the orders were under way, which counts towards the delay of their first probes */
  update(orders: readonly Order[], cancelled: readonly number[], ageMs = 0): void {
    for (const id of cancelled) this.#cancel(id)
    const orderedMs = performance.now() - ageMs
    for (const order of orders) {
      const job = this.#jobs.get(order.id)
      if (job?.order.serial === order.serial) Object.assign(job, { order, prepared: undefined, steadyStatus: -1 })
      else this.#add(order, orderedMs)
    }
    if (this.#plain !== undefined) this.#plain.resets = Math.round(this.#probesPerSecond) > maxRateWithoutResets
    // While probes run, the next tick is near.
    if (this.#running === 0) this.#setTimer()
  }

  stop(): void {
    for (const id of this.#jobs.keys()) this.#cancel(id)
    clearTimeout(this.#timer)
  }

  #add(order: Order, orderedMs: number): void {
    const { id, verdict, turns, plan } = order
    this.#cancel(id)
    const job: Job = {
      order,
      transitions: verdict === 'checking' ? unchecked : { verdict, against: 0, turns },
      standby: unchecked,
      prepared: undefined,
      outcome: undefined,
      steadyStatus: -1,
      stoppedProbes: Infinity,
      readsGreeting: verdict !== 'up',
      startedMs: orderedMs,
      startIdleMs: 0,
      slot: undefined,
      controller: undefined,
    }
    this.#jobs.set(id, job)
    this.#probesPerSecond += 1000 / plan.intervalMs
    this.#wheel.add(job, orderedMs + this.#random() * Math.min(firstProbeWithinMs, plan.intervalMs))
  }

  #cancel(id: number): void {
    const job = this.#jobs.get(id)
    if (job === undefined) return
    this.#jobs.delete(id)
    this.#probesPerSecond -= 1000 / job.order.plan.intervalMs
    job.controller?.abort()
  }

  #isActive(job: Job): boolean {
    return this.#jobs.get(job.order.id) === job
  }

  #setTimer(): void {
    clearTimeout(this.#timer)
    const nowMs = performance.now()
    const dueMs = this.#wheel.nextDueMs(nowMs + (this.#running > 0 ? tickMs : maxSleepMs))
    this.#timer = setTimeout(() => this.#tick(), Math.max(1, Math.ceil(dueMs - nowMs)))
    if (this.#jobs.size === 0) this.#timer.unref()
  }

  #tick(): void {
    const nowMs = performance.now()
    this.#clock.tick(nowMs)
    this.#plain?.expire()
    this.#slots.tick(this.#idleMs())
    this.#startQueued()
    this.#wheel.takeDue(nowMs, (job) => {
      if (!needsSlot(job) || (this.#queue.size === 0 && this.#slots.hasRoom)) this.#start(job)
      else this.#queue.add({ client: job.order.pool, job })
    })
    this.#setTimer()
  }

  #startQueued(): void {
    // A plain probe can finish within `#start`, which leads here again.
    if (this.#isStarting) return
    this.#isStarting = true
    while (this.#queue.size > 0 && this.#slots.hasRoom) this.#start(this.#queue.take()!.job)
    this.#isStarting = false
  }

  #start(job: Job): void {
    if (!this.#isActive(job)) return
    const { order } = job
    this.#running++
    job.startedMs = performance.now()
    if (order.plan.target.maxLatencyMs !== undefined) job.startIdleMs = this.#idleMs()
    job.prepared ??= this.#plain?.prepare(targetOf(order.plan, order)) ?? ''
    if (job.prepared !== '') {
      job.slot = this.#slots.start(order.hasFollowUp ? 1 : this.#plainShare)
      const { proxyProtocol, clientsUseOtherSource } = order.plan.target
      const isLikeClients = proxyProtocol === undefined && clientsUseOtherSource === undefined
      return this.#plain!.start(job, job.prepared, order.plan, job.readsGreeting && isLikeClients)
    }
    if (needsSlot(job)) job.slot = this.#slots.start(1)
    job.controller = new AbortController()
    void this.#probe(targetOf(order.plan, order), this.#now, job.controller.signal).then((result) =>
      this.#finish(job, result),
    )
  }

  #finishPlain(job: Job, outcome: PlainOutcome, durationMs: number): void {
    if (typeof outcome !== 'number') return this.#finish(job, outcome)
    job.readsGreeting = false
    const { id, plan, hasFollowUp } = job.order
    const { maxLatencyMs = Infinity, expectStatus } = plan.target
    const ms = Math.max(1, Math.round(durationMs))
    // The usual case needs no result object: a healthy member has responded as it did last time.
    if (outcome === job.steadyStatus && durationMs <= maxLatencyMs && this.#isActive(job)) {
      this.#owner.durationsMs[id] = ms
      return this.#reschedule(job)
    }
    const success = outcome === 0 || statusExpected(outcome, expectStatus)
    const detail = outcome === 0 ? healthMessages.connected({ ms }) : healthMessages.status({ status: outcome, ms })
    const result = withLatencyLimit({ success, durationMs, ...coded('detail', detail) }, maxLatencyMs)
    this.#finish(job, result)
    if (result.success && !hasFollowUp && job.transitions.verdict === 'up') job.steadyStatus = outcome
  }

  /** Whether this thread's own work explains a late response: it was busy for most of the probe. */
  #wasBacklogged(job: Job, durationMs: number): boolean {
    return this.#idleMs() - job.startIdleMs < Math.min(durationMs / 2, job.order.plan.target.maxLatencyMs ?? 0)
  }

  #finish(job: Job, result: ProbeResult): void {
    if (result.lateSuccess !== undefined && this.#wasBacklogged(job, result.durationMs))
      return this.#finish(job, result.lateSuccess)
    if (!result.success || !job.order.hasFollowUp || !this.#isActive(job)) return this.#record(job, result)
    job.controller ??= new AbortController()
    void this.#owner.followUp(job.order, result, job.controller.signal).then((final) => this.#record(job, final))
  }

  #record(job: Job, result: ProbeResult): void {
    job.controller = undefined
    job.steadyStatus = -1
    if (!this.#isActive(job)) return this.#reschedule(job)
    const { id, serial, plan } = job.order
    const before = job.transitions
    if (result.wrongRole !== undefined) job.transitions = afterWrongRole(before, plan)
    else if (result.inconclusive !== true) job.transitions = afterProbe(before, result.success, plan)
    const { verdict, turns } = job.transitions
    const wasStandby = job.standby.verdict === 'up'
    if (verdict !== 'down') job.standby = unchecked
    else if (!result.success && result.inconclusive !== true)
      job.standby = afterStandbyProbe(job.standby, result.wrongRole === 'standby', plan)
    const standby = job.standby.verdict === 'up'
    const { success, found, wrongRole } = result
    const { outcome: text, ms } = splitDuration(result.detail)
    const isStopped = found?.role === 'stopped-replica'
    if (found !== undefined) job.stoppedProbes = isStopped ? job.stoppedProbes + 1 : 0
    const isStale = isStopped && job.stoppedProbes >= plan.fall
    const outcome = found === undefined ? text : text + JSON.stringify([found, isStale])
    this.#owner.durationsMs[id] = ms
    if (verdict !== before.verdict || standby !== wasStandby || outcome !== job.outcome) {
      job.outcome = outcome
      const detail = messageAt(result, 'detail')
      const role = {
        ...(standby && { standby }),
        ...(wrongRole && { hasWrongRole: true as const }),
        ...(found && { found }),
        ...(isStale && { isStale }),
      }
      this.#owner.report({ id, serial, verdict, turns, success, detail, ...role })
    }
    this.#reschedule(job)
  }

  /**
   * The interval counts from the actual start, so probes that start late become less frequent and never pile up. After a
   * page has passed, it counts from the end: probes of a page that takes seconds would else keep the server busy all the time.
   */
  #reschedule(job: Job): void {
    this.#running--
    if (job.slot !== undefined) this.#slots.finish(job.slot)
    job.slot = undefined
    const { plan } = job.order
    const intervalMs = job.transitions.verdict === 'down' ? plan.downIntervalMs : plan.intervalMs
    const pauseMs = job.transitions.against > 0 ? plan.fastIntervalMs : undefined
    const { verdict, against } = job.transitions
    const hasGotPage = verdict === 'up' && against === 0 && pageChecks.includes(plan.target.type)
    const fromMs = pauseMs !== undefined || hasGotPage ? performance.now() : job.startedMs
    this.#wheel.add(job, nextProbeMs(fromMs, pauseMs ?? intervalMs, this.#random(), this.#probesPerSecond))
    this.#startQueued()
  }
}

/** Scripts have their own limit (`script/probe.ts`), and must not hold a slot while they wait for it. */
function needsSlot({ order }: Job): boolean {
  return order.plan.target.type !== 'script'
}
