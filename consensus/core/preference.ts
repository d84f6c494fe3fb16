/**
 * Tracks the preferred leader, and the nodes to avoid as transfer targets because a transfer to them has just failed.
 * Kept across terms. Pure.
 */
import type { Preference } from './options.ts'
import type { Progress } from './progress.ts'
import type { Membership, NodeId, Timing } from './types.ts'

/**
 * The longest backoff after a failed leadership transfer, in maximum election timeouts. A transfer to the preferred
 * node always waits this long, because each attempt interrupts traffic. Other transfers start at one timeout and double
 * it, so that a witness, which serves no VIP, does not stay leader for long.
 */
const pauseTimeouts = 20

export class Preferred {
  readonly #self: NodeId
  readonly #timeoutMs: number
  readonly #pauseMs: number
  #preference: Preference = { preferred: '', preempt: false, preemptDelayMs: 0 }
  /** No further transfer to the preferred node is requested before this time. */
  #askedUntilMs = -Infinity
  /** Per node: when the last transfer to it failed, and how long it is avoided. */
  readonly #failures = new Map<NodeId, { readonly atMs: number; readonly pauseMs: number }>()

  constructor(self: NodeId, timing: Timing) {
    this.#self = self
    this.#timeoutMs = timing.maxElectionMs
    this.#pauseMs = timing.maxElectionMs * pauseTimeouts
  }

  /** The preferred node; empty string if there is none. */
  get id(): NodeId {
    return this.#preference.preferred
  }

  /** Returns whether the preferred node changed. */
  set(preference: Preference): boolean {
    const isOther = preference.preferred !== this.id
    this.#preference = preference
    if (isOther) this.#askedUntilMs = -Infinity
    return isOther
  }

  /** Whether the preferred node is a voter that can stay leader, which a witness cannot. */
  mayLead(membership: Membership): boolean {
    if (this.id === '') return false
    for (const { id, role } of membership.voters) if (id === this.id) return role === 'node'
    return false
  }

  /** Whether this node's election timeout should fire early or late. `leader` is the last leader, or empty. */
  turn(membership: Membership, leader: NodeId): 'any' | 'first' | 'second' {
    if (this.id === this.#self) return 'first'
    // Do not wait for the preferred node if it is the leader that has just gone silent.
    return this.id !== leader && this.mayLead(membership) ? 'second' : 'any'
  }

  /**
   * Records a failed leadership transfer to `id`, so that `id` is not chosen automatically for a while. The pause
   * starts short and doubles, because no node serves while a witness leads and waits for it.
   */
  avoid(id: NodeId, now: number, atLeastMs = 0): void {
    const before = this.#failures.get(id)
    const isRepeated = before !== undefined && now - before.atMs < 2 * this.#pauseMs
    this.#failures.set(id, {
      atMs: now,
      pauseMs: Math.max(isRepeated ? Math.min(2 * before.pauseMs, this.#pauseMs) : this.#timeoutMs, atLeastMs),
    })
  }

  avoids(id: NodeId, now: number): boolean {
    const failure = this.#failures.get(id)
    return failure !== undefined && now < failure.atMs + failure.pauseMs
  }

  /** Whether to transfer leadership to the caught-up preferred node now. After true, returns false for a while. */
  shouldPreempt(membership: Membership, progress: Progress, now: number): boolean {
    const { preempt, preemptDelayMs } = this.#preference
    if (!preempt || this.id === this.#self || now - progress.answeringSinceMs < preemptDelayMs) return false
    const failedMs = this.#failures.get(this.id)?.atMs ?? -Infinity
    if (now < this.#askedUntilMs || now < failedMs + this.#pauseMs || !this.mayLead(membership)) return false
    this.#askedUntilMs = now + this.#pauseMs
    return true
  }
}
