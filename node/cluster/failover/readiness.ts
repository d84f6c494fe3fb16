/** Detects a hung data plane process, and keeps the peers' status reports. The caller passes in the time. */
import { StallClock, type Threads } from '../../../libc/scheduler.ts'
import type { NodeId } from '../../../consensus/core/types.ts'
import { aliveEveryMs } from '../../base/ipc/link.ts'

const ticks = (ms: number): number => Math.ceil(ms / aliveEveryMs)
/**
 * The silence after which the data plane counts as unresponsive. A 500 ms stall, as for garbage collection, is
 * tolerated: just before a message is due, it causes 750 ms of silence. One tick may also follow a message at once.
 */
const suspectTicks = ticks(750) + 1
/** The silence after which the data plane is killed if another node can serve. It outlasts any configuration load. */
const hungTicks = ticks(3000)
/**
 * If another node can serve, a main thread that spins on a small share of a core is killed after both of these.
 * The longest valid work, the first apply of the large site, takes less than half of this CPU time.
 */
const spin = { ticks: ticks(12_000), stalledMs: 1000 } as const
/** The silence after which the data plane is killed if no other node can serve. Longer, as its workers may be fine. */
const aloneTicks = ticks(10_000)
/** How long the data plane may take to start. It can need over a minute on a swapping or emulated machine. */
const startTicks = ticks(120_000)

/**
 * Detects a hung data plane process. Silence is counted in the control process's timer ticks (`aliveEveryMs`) rather
 * than by the clock, so that a pause of both processes is not blamed on the data plane. Nor is the time in which it
 * waits for a CPU.
 */
export class Liveness {
  #silent = 0
  /** The ticks of this silence, including those in which it waited for a CPU. */
  #elapsed = 0
  #clock = new StallClock(() => [])
  #spoken = false
  #up = false
  /** How many data plane processes in a row were killed before they finished starting. */
  #failedStarts = 0

  /** Resets the counters for a newly started data plane process. */
  started(mainThread: Threads = () => []): void {
    this.#clock = new StallClock(mainThread)
    this.#silent = 0
    this.#spoken = false
    this.#up = false
  }

  spoke(): void {
    this.#silent = 0
    this.#spoken = true
  }

  /** Counts a tick of silence with a known outside cause. The node may become not ready, but nothing is killed. */
  excuse(): void {
    this.#silent = Math.min(this.#silent + 1, suspectTicks)
    this.#restartClock()
  }

  /** Records that the data plane has finished starting, so that the shorter timeouts apply from now on. */
  cameUp(): void {
    this.#up = true
    this.#failedStarts = 0
  }

  /** Whether the data plane has been silent for so long that this node must not report itself as ready. */
  get suspect(): boolean {
    return this.#spoken && this.#silent >= suspectTicks
  }

  /** Counts one timer tick of silence. Returns why the data plane must be killed, or empty. */
  turn(otherCanServe: boolean): string {
    this.#silent += this.#countedShare()
    this.#elapsed++
    // After a start has timed out, double the limit once. Otherwise a slow machine would never finish a start.
    const limit = !this.#up ? startTicks * 2 ** Math.min(this.#failedStarts, 1) : otherCanServe ? hungTicks : aloneTicks
    const isSpinning = this.#elapsed >= spin.ticks && this.#clock.stalledMs >= spin.stalledMs
    if (this.#silent < limit && !(isSpinning && this.#up && otherCanServe)) return ''
    if (!this.#up) this.#failedStarts++
    const seconds = (Math.max(Math.floor(this.#silent), this.#elapsed) * aliveEveryMs) / 1000
    return this.#up ? `it has said nothing for ${seconds} s` : `it has not come up within ${seconds} s`
  }

  #restartClock(): void {
    this.#clock.reset()
    this.#elapsed = 0
  }

  #countedShare(): number {
    // One tick between two messages is normal, and not worth reading /proc.
    if (this.#silent === 0) {
      this.#restartClock()
      return 1
    }
    const beforeMs = this.#clock.stalledMs
    return (this.#clock.add(aliveEveryMs) - beforeMs) / aliveEveryMs
  }
}

/** The readiness values in a node's status report. The numbers are part of the wire format. */
export const readiness = {
  notReady: 0,
  ready: 1,
  /** The node serves with a fault. This counts only until its measurement arrives. */
  degraded: 2,
  /** The node is ready, but reaches no peer on a VIP network. The fault may be with the peers. */
  cutOff: 3,
} as const
export type Readiness = (typeof readiness)[keyof typeof readiness]

/** The latest status report of each peer. */
export class StatusReports {
  readonly #validMs: number
  readonly #reports = new Map<
    NodeId,
    { readonly status: Readiness; readonly standby: boolean; readonly atMs: number }
  >()

  /** @param validMs how long a status report stays valid; after that, its node counts as not ready */
  constructor(validMs: number) {
    this.#validMs = validMs
  }

  /** Records a node's report, unless its value is unknown. `standby`: an operator has moved the VIPs away from it. */
  heard(from: NodeId, value: number | undefined, nowMs: number, standby = false): void {
    const known = Object.values(readiness).find((candidate) => candidate === value)
    if (known === undefined) return
    this.#reports.set(from, { status: known, standby, atMs: nowMs })
  }

  /** The state that a peer reported; `notReady` if there is no valid report. */
  of(id: NodeId, nowMs: number): Readiness {
    const last = this.#reports.get(id)
    return last === undefined || nowMs - last.atMs > this.#validMs ? readiness.notReady : last.status
  }

  /** When the peer's last report arrived; -Infinity if none has. */
  heardMs(id: NodeId): number {
    return this.#reports.get(id)?.atMs ?? -Infinity
  }

  /** Why the preferred node's report rules out that it takes over leadership, or empty. */
  preferredObstacle(id: NodeId, nowMs: number): string {
    if (this.of(id, nowMs) === readiness.notReady) return `${id} is not fit to serve`
    return this.#reports.get(id)!.standby ? `an operator has handed over from ${id}` : ''
  }

  /** The first of `candidates`, which are in order of preference, that can serve at all. */
  best(candidates: readonly NodeId[], nowMs: number): NodeId | undefined {
    return candidates.find((id) => this.of(id, nowMs) !== readiness.notReady)
  }
}
