/**
 * Slows down a stream whose token is refused: discovery, and the export of traces. Such a token locks no account, and
 * permissions are often granted a little later, so a pause of hours would only keep pools out of date. Pure.
 */

const maxPauseMs = 60_000

export class RefusedStream {
  #sinceMs: number | undefined

  /**
   * Call after each attempt. Returns the least pause before the next one: a tenth of the time for which the token has
   * been refused, so that the pause adds at most that much to the fault.
   * @param status the HTTP status of a failure; otherwise 0
   * @param nowMs monotonic
   */
  pauseAfter(status: number, nowMs: number): number {
    this.#sinceMs = status === 401 || status === 403 ? (this.#sinceMs ?? nowMs) : undefined
    return Math.min(maxPauseMs, (nowMs - (this.#sinceMs ?? nowMs)) / 10)
  }
}
