/** Exchanges the members' lifecycle reports, and applies `restart-rules.ts` and `pauses.ts` to them. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId } from '../../../consensus/core/types.ts'
import { mainThreadOf } from '../../../libc/scheduler.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import { gossipTag, tagged } from '../failover/gossip.ts'
import type { LocalNode } from '../failover/local-node.ts'
import type { LocalReadiness } from '../failover/local-readiness.ts'
import type { Peers } from '../failover/peers.ts'
import { encodeLifecycle, parseLifecycle, type Lifecycle } from './lifecycle-report.ts'
import { GapDetector, PauseRecord } from './pauses.ts'
import { awaitedMembers, isOperational, leaderlessLimitMs, startLimitMs, stopWaitMs } from './restart-rules.ts'

const pollMs = 50

interface Dependencies {
  readonly node: LocalNode<'id' | 'log' | 'consensus' | 'vips' | 'stopping'>
  readonly own: Pick<LocalReadiness, 'ready' | 'catchUp' | 'announce'>
  readonly peers: Pick<Peers, 'reports'>
}

export class MemberLifecycle {
  readonly #deps: Dependencies
  /** This member's report, too. */
  readonly #reports = new Map<NodeId, Lifecycle>()
  readonly #detector: GapDetector
  readonly #pauses = new PauseRecord()
  readonly #startedMs = performance.now()
  readonly #mainThread = mainThreadOf(process.pid)
  /** The main thread's time in the run queue, at the last `tick`. */
  #queuedMs = 0
  #hasStarted = false

  constructor(deps: Dependencies) {
    this.#deps = deps
    this.#detector = new GapDetector(deps.node.id)
  }

  heard(from: NodeId, data: Uint8Array): void {
    const report = parseLifecycle(data, performance.now())
    if (report !== undefined) this.#reports.set(from, report)
  }

  /** Call it every `sampleEveryMs`. */
  sample(): void {
    const { node, own } = this.#deps
    const status = node.consensus.status()
    const hasNewGap = this.#detector.sample({
      nowMs: performance.now(),
      activeMs: performance.eventLoopUtilization().active,
      queuedMs: () => this.#totalQueuedMs() - this.#queuedMs,
      peers: status.peers,
    })
    const isStandby = own.ready && (!own.catchUp.isUnconfirmed || status.leaseRemainingMs > 0)
    const starts = !this.#hasStarted && isOperational(status, isStandby)
    if (starts) {
      this.#hasStarted = true
      // The holder must know that this node is ready before it stops waiting.
      own.announce()
    }
    if (starts || hasNewGap) this.announce()
  }

  /** Call it every `tickMs`. */
  tick(): void {
    const { id, consensus } = this.#deps.node
    const members = new Set([id, ...consensus.status().peers.map(({ peer }) => peer.id)])
    for (const member of this.#reports.keys()) if (!members.has(member)) this.#reports.delete(member)
    this.#queuedMs = this.#totalQueuedMs()
    this.announce()
  }

  announce(): void {
    const { id, consensus, stopping } = this.#deps.node
    const phase = stopping ? 'stopping' : this.#hasStarted ? 'running' : 'starting'
    const report: Lifecycle = { phase, startedMs: this.#startedMs, gaps: this.#detector.gaps, atMs: performance.now() }
    this.#reports.set(id, report)
    consensus?.gossip(tagged(gossipTag.lifecycle, encodeLifecycle(report)))
  }

  pauses(): HeartStatus['pauses'] {
    this.#pauses.update(this.#reports, performance.now())
    return this.#pauses.view(performance.now())
  }

  isPause(loopGapMs: number): boolean {
    return this.#detector.isPause(loopGapMs, performance.now())
  }

  /** Resolves when this member could take over or vote, when the time for that is up, or when it stops. */
  async started(): Promise<void> {
    const { node } = this.#deps
    const sinceMs = performance.now()
    for (let leaderSeenMs = sinceMs; !this.#hasStarted && !node.stopping; await sleep(pollMs)) {
      const nowMs = performance.now()
      if (node.consensus.status().leader !== '') leaderSeenMs = nowMs
      if (nowMs - leaderSeenMs > leaderlessLimitMs) return node.log('info', 'started without a leader')
      if (nowMs - sinceMs > startLimitMs) return node.log('warn', 'started, but not yet able to take over or vote')
    }
  }

  /** The starting members that a stop should wait for. */
  awaited(): NodeId[] {
    const { node, own, peers } = this.#deps
    if (!this.#hasStarted) return []
    const nowMs = performance.now()
    return awaitedMembers({
      status: node.consensus.status(),
      isHolder: own.ready && node.vips?.status().some(({ state }) => state === 'held') === true,
      isReady: (id) => peers.reports.best([id], nowMs) !== undefined,
      reports: this.#reports,
      nowMs,
    })
  }

  /** Resolves when `awaited` is empty, after `stopWaitMs`, or when `isCancelled`. */
  async waitForStarting(isCancelled: () => boolean): Promise<void> {
    const untilMs = performance.now() + stopWaitMs
    while (this.awaited().length > 0 && performance.now() < untilMs && !isCancelled()) await sleep(pollMs)
  }

  #totalQueuedMs(): number {
    return this.#mainThread()[0]?.queuedMs ?? 0
  }
}
