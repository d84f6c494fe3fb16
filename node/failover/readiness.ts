/**
 * Who can serve: what the silence of the own child means, and which peer node may be handed over to. Pure: the heart
 * brings turns and instants.
 */
import type { NodeId } from '../../consensus/core/types.ts'
import { aliveEveryMs } from '../ipc/link.ts'

const turns = (ms: number): number => Math.ceil(ms / aliveEveryMs)
/**
 * Stalls of up to half a second (garbage collection, a large document) change nothing at all: one that begins just before a message is due
 * makes for 750 ms of silence, and the first turn may follow the last message at once.
 */
const suspectTurns = turns(750) + 1
/** The child hangs, and another node can serve: it shall. Longer than the largest document takes to be read: the workers serve on. */
const hangsTurns = turns(3000)
/** As long as nobody else can serve the child is left its VIPs and this long: its workers may well go on serving. */
const aloneTurns = turns(10_000)
/** Until it is up a child loads its program; on a machine that swaps or is overloaded, and in an emulated one, that takes a minute and more. */
const startTurns = turns(120_000)

/**
 * Listens for the child's messages. Silence is counted in turns of the heart (`aliveEveryMs`), not by the clock: after a pause
 * of both processes the child gets its chance.
 */
export class Liveness {
  #silent = 0
  #spoken = false
  #up = false
  /** Children in a row that were ended before they had come up. */
  #early = 0

  /** A new child was started. */
  started(): void {
    this.#silent = 0
    this.#spoken = false
    this.#up = false
  }

  spoke(): void {
    this.#silent = 0
    this.#spoken = true
  }

  /** The silence has a known cause outside the child. It stays suspect, but the time until it is ended starts again. */
  excuse(): void {
    this.#silent = Math.min(this.#silent + 1, suspectTurns)
  }

  /** It has started everything: from now on silence is a fault. */
  cameUp(): void {
    this.#up = true
    this.#early = 0
  }

  /** Silent for so long that nobody should be told that it could take over. */
  get suspect(): boolean {
    return this.#spoken && this.#silent >= suspectTurns
  }

  /** One turn of the heart. Returns why the child has to be ended, or an empty text. */
  turn(otherCanServe: boolean): string {
    this.#silent++
    // On a machine that is too slow for one start each further one would end as early: it gets twice the time, up to four minutes.
    const limit = !this.#up ? startTurns * 2 ** Math.min(this.#early, 1) : otherCanServe ? hangsTurns : aloneTurns
    if (this.#silent < limit) return ''
    if (!this.#up) this.#early++
    const seconds = (this.#silent * aliveEveryMs) / 1000
    return this.#up ? `it has said nothing for ${seconds} s` : `it has not come up within ${seconds} s`
  }
}

/** The state in a heart's status report; the values are those on the wire. */
export const readiness = {
  notReady: 0,
  ready: 1,
  /** Serves, but another node may serve better (`degradation.ts`). */ degraded: 2,
  /** Ready, but hears nobody on the network of the VIPs: the others may be at fault. */ cutOff: 3,
} as const
export type Readiness = (typeof readiness)[keyof typeof readiness]

/** The latest status report of each peer. */
export class StatusReports {
  readonly #validMs: number
  readonly #reports = new Map<
    NodeId,
    { readonly status: Readiness; readonly standby: boolean; readonly atMs: number }
  >()
  /** When each was last degraded. */
  readonly #degradedMs = new Map<NodeId, number>()

  /** A report counts for `validMs`. */
  constructor(validMs: number) {
    this.#validMs = validMs
  }

  /** Ignores unknown values. `standby`: an operator has handed over from the node, so it is not preferred for now. */
  heard(from: NodeId, value: number | undefined, nowMs: number, standby = false): void {
    const known = Object.values(readiness).find((candidate) => candidate === value)
    if (known === undefined) return
    this.#reports.set(from, { status: known, standby, atMs: nowMs })
    if (known === readiness.degraded || known === readiness.cutOff) this.#degradedMs.set(from, nowMs)
  }

  /** The state that a peer reported; `notReady` if there is no valid report. */
  of(id: NodeId, nowMs: number): Readiness {
    const last = this.#reports.get(id)
    return last === undefined || nowMs - last.atMs > this.#validMs ? readiness.notReady : last.status
  }

  /** When it last said anything; -Infinity if never. */
  heardMs(id: NodeId): number {
    return this.#reports.get(id)?.atMs ?? -Infinity
  }

  /**
   * Why the preferred node should not lead although it could, or an empty text. Without a recent report it should not, nor within
   * `wellForMs` of being degraded: a cable with a loose contact must not take the VIPs to and fro.
   */
  againstPreferred(id: NodeId, nowMs: number, wellForMs: number): string {
    const now = this.of(id, nowMs)
    if (now === readiness.notReady) return `${id} is not fit to serve`
    if (now !== readiness.ready) return `${id} would not serve as well`
    if (nowMs - (this.#degradedMs.get(id) ?? -Infinity) < wellForMs) return `${id} has only just recovered`
    return this.#reports.get(id)!.standby ? `an operator has handed over from ${id}` : ''
  }

  /** Who of `candidates` could serve in this node's place, those whose VIPs work first. */
  best(candidates: readonly NodeId[], nowMs: number): NodeId | undefined {
    return this.bestThatHolds(candidates, nowMs) ?? candidates.find((id) => this.of(id, nowMs) === readiness.degraded)
  }

  /** Who of `candidates` could hold VIPs that cannot be held here at all: of two nodes on a network, one whose link is down cuts the other off. */
  bestThatHolds(candidates: readonly NodeId[], nowMs: number): NodeId | undefined {
    return this.bestVips(candidates, nowMs) ?? candidates.find((id) => this.of(id, nowMs) === readiness.cutOff)
  }

  /** Who of `candidates` could hold VIPs that fail here. One that failed with them too is none: no ping-pong. */
  bestVips(candidates: readonly NodeId[], nowMs: number): NodeId | undefined {
    return candidates.find((id) => this.of(id, nowMs) === readiness.ready)
  }
}
