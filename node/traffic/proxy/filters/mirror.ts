/**
 * Mirrors requests to a shadow pool. The client never waits for them: responses are discarded, and none is sent while
 * too many are in flight. The shadow pool's maintenance, circuit breaker and passive health apply.
 */
import { ExchangeSlot } from '../http/exchange-slot.ts'
import type { FilterContext, FilterFactory } from '../http/filter.ts'
import type { Peer } from '../http/stream.ts'
import { Subrequest, type SubrequestHandler } from '../http/subrequest.ts'
import type { Runtime, Timed } from '../runtime/runtime.ts'
import { isDeparture } from '../shared/error-codes.ts'
import { noEntry } from '../shared/linked-list.ts'
import { ListenerField } from '../shared/memory.ts'

/** Mirrored requests in progress at once on one worker. */
const maxMirrored = 64
/** A response body that lasts this long is a stream or a download. It is read only while its original continues. */
const longBodyMs = 2000
/** Long bodies give way beyond this many mirrored requests, so that they leave room for the others. */
const maxWithLongBodies = maxMirrored / 2
const underWay = new WeakMap<Runtime, Set<MirroredRequest>>()
const mirrored = new ExchangeSlot<MirroredRequest>()

class MirroredRequest implements SubrequestHandler, Timed {
  readonly subrequest: Subrequest
  hasOriginal = true
  readonly #runtime: Runtime
  readonly #active: Set<MirroredRequest>
  #timed = noEntry
  #respondedMs = 0

  constructor(context: FilterContext, client: Peer, active: Set<MirroredRequest>) {
    this.subrequest = new Subrequest(context, client, this)
    this.#runtime = context.runtime
    this.#active = active
  }

  onHead(): void {
    this.#respondedMs = this.#runtime.nowMs
    this.#timed = this.#runtime.timed.add(this)
  }

  onEnd(): void {
    if (this.#active.delete(this)) this.#timed.remove()
  }

  cancel(): void {
    this.subrequest.cancel()
    this.onEnd()
  }

  sweep(nowMs: number): void {
    if (nowMs - this.#respondedMs < longBodyMs) return
    if (!this.hasOriginal || this.#active.size > maxWithLongBodies) this.cancel()
  }
}

export const mirror: FilterFactory = (context) => {
  const { runtime, listener, route } = context
  const pool = route?.mirror === undefined ? undefined : listener.pools.get(route.mirror.pool)
  if (route?.mirror === undefined || pool === undefined) return undefined
  const { percent, maxBodyBytes } = route.mirror
  const { slot } = listener.plan
  const active = underWay.get(runtime) ?? new Set<MirroredRequest>()
  underWay.set(runtime, active)
  /** Each request adds its share; one is mirrored when the sum reaches 100. */
  let credit = 0
  return {
    onForwarded(exchange, head, body) {
      if (head.upgrade || body === undefined || body.length > maxBodyBytes || (credit += percent) < 100) return
      credit -= 100
      // Without a key, hash balancing would send everything to one member.
      const key = (Math.random() * 2 ** 32) >>> 0
      // NTLM credentials would authenticate a connection that others share.
      const request =
        head.signsIn || active.size >= maxMirrored ? undefined : new MirroredRequest(context, exchange.client, active)
      const sent = request?.subrequest.send(pool, head, { body, key, singleAttempt: true }) === ''
      if (sent) {
        active.add(request)
        mirrored.set(exchange, request)
      }
      runtime.shared.addListener(slot, sent ? ListenerField.copies : ListenerField.copiesSkipped, 1)
    },
    onFinish(exchange, code) {
      const request = mirrored.get(exchange)
      if (isDeparture(code)) request?.cancel()
      else if (request !== undefined) request.hasOriginal = false
    },
  }
}
