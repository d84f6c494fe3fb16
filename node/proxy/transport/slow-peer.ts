/**
 * A peer that has not taken yet all that was written to it. As long as it goes on taking it is slow, not silent; but `drained` comes only when it has
 * everything. So the kernel is asked, and only about those that may soon be cut off.
 */
import type { Connection } from './transport.ts'

/** So often within its idle timeout it is asked about: one that stops is found out late by that part of it at most. */
const looks = 8

export class SlowPeer {
  #taken = 0
  #askedMs = -Infinity
  #movedMs = -Infinity

  /**
   * To be called at every sweep. @returns whether it was silent since then for `idleMs`, and has taken nothing either
   * @param other of a tunnel: one that moves is enough
   */
  isIdle(connection: Connection, sinceMs: number, nowMs: number, idleMs: number, other = connection): boolean {
    if (!(connection.flushed && other.flushed) && nowMs - Math.max(sinceMs, this.#askedMs) >= idleMs / looks) {
      const taken = (connection.acknowledged ?? 0) + (other.acknowledged ?? 0)
      if (taken !== this.#taken) this.#movedMs = nowMs
      this.#taken = taken
      this.#askedMs = nowMs
    }
    return nowMs - Math.max(sinceMs, this.#movedMs) >= idleMs
  }
}
