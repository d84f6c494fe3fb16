/**
 * Decides when a silent node counts as dead, so that its clients are reset. A paused machine looks the same until it
 * returns, and a reset cannot be undone. Pure: the time is an argument, in monotonic milliseconds.
 */

/** What the cluster's transport knows of another node. */
export interface Presence {
  /** The time since its last packet of any kind. */
  readonly silentMs: number
  /** Its machine runs and refuses connections to the cluster's port, so the process has ended. */
  readonly hasStopped: boolean
}

/**
 * The extra time for a node whose heartbeats are back. Drain messages need a TCP stream, which is closed after 1.5 s of
 * silence, and takes up to 2.5 s to return (a dial's timeout and the longest back-off).
 */
const reconnectMs = 3000
/** A longer gap between two calls of `tick` is a pause of this node, in which it could hear nobody. */
const maxTickGapMs = 1000

export class SilentNodes {
  /** `failover.pauseTolerance`. */
  toleranceMs = 0
  readonly #presenceOf: (node: string) => Presence | undefined
  /** Read once for each `tick`, because a node may have a drain on each of a thousand VIPs. */
  readonly #presences = new Map<string, Presence | undefined>()
  #tickedMs = -Infinity
  #resumedMs = -Infinity

  constructor(presenceOf: (node: string) => Presence | undefined) {
    this.#presenceOf = presenceOf
  }

  /** Call it at least twice a second, and before `isDead`. */
  tick(nowMs: number): void {
    if (nowMs - this.#tickedMs > maxTickGapMs) this.#resumedMs = nowMs
    this.#tickedMs = nowMs
    this.#presences.clear()
  }

  /** Whether the tolerance has passed since `sinceMs`, without a pause of this node. */
  hasElapsed(sinceMs: number, nowMs: number): boolean {
    return nowMs - Math.max(sinceMs, this.#resumedMs) > this.toleranceMs
  }

  /**
   * @param sinceMs since when a message of the node has been awaited
   * @param leastMs the time that it gets even without any tolerance
   */
  isDead(node: string, sinceMs: number, nowMs: number, leastMs = 0): boolean {
    if (!this.#presences.has(node)) this.#presences.set(node, this.#presenceOf(node))
    const { silentMs = Infinity, hasStopped = false } = this.#presences.get(node) ?? {}
    if (hasStopped) return true
    const waitedMs = nowMs - Math.max(sinceMs, this.#resumedMs)
    if (waitedMs < Math.max(leastMs, this.toleranceMs)) return false
    return silentMs >= this.toleranceMs || waitedMs >= this.toleranceMs + reconnectMs
  }
}
