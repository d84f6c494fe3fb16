/**
 * One request's share of a pool's concurrency limit. It is held only while the request waits for the pool, not during a
 * slow upload or after the response head, so that streams and slow clients do not count. Reusable.
 */
import type { Limiter } from './limiter.ts'

/** Error codes that overload can cause. */
const overloadCodes: ReadonlySet<string> = new Set([
  'member-connect-timeout',
  'member-timeout',
  'member-closed',
  'route-timeout',
  'queue-full',
  'queue-timeout',
])
/** The client chooses when these happen, so they count only after an unusually long wait. */
const abandonedCodes: ReadonlySet<string> = new Set(['client-closed', 'client-reset', 'grpc-timeout'])

export class Permit {
  #limiter: Limiter | undefined
  #priority = 0
  #suspended = false
  #startedMs = 0

  /** @returns false: the request is to be shed */
  acquire(limiter: Limiter, priority: number): boolean {
    if (!limiter.admit(priority)) return false
    this.#limiter = limiter
    this.#priority = priority
    this.#suspended = false
    this.#startedMs = performance.now()
    return true
  }

  /** While the client still sends its body, the request is not counted. Its latency counts from the end of that. */
  setUploading(isUploading: boolean): void {
    if (this.#limiter === undefined || isUploading === this.#suspended) return
    this.#suspended = isUploading
    if (isUploading) return this.#limiter.leave(this.#priority)
    this.#limiter.enter(this.#priority)
    this.#startedMs = performance.now()
  }

  /** The final response has begun. Other errors than 503 and 504 cost the member its usual work. */
  responded(status: number): void {
    const limiter = this.#release()
    if (limiter === undefined) return
    const nowMs = performance.now()
    if (status === 503 || status === 504) limiter.record(nowMs - this.#startedMs, true)
    else limiter.recordSuccess(nowMs - this.#startedMs, nowMs)
  }

  /** The exchange has ended. It does nothing after `responded`. */
  ended(code: string): void {
    const limiter = this.#release()
    if (limiter === undefined) return
    const waitedMs = performance.now() - this.#startedMs
    if (overloadCodes.has(code)) limiter.record(waitedMs, true)
    else if (abandonedCodes.has(code)) limiter.recordDeparture(waitedMs)
  }

  /** @returns the limiter, if the request was counted in */
  #release(): Limiter | undefined {
    const limiter = this.#suspended ? undefined : this.#limiter
    this.#limiter = undefined
    limiter?.leave(this.#priority)
    return limiter
  }
}
