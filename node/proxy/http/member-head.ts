/** The head of a request as it goes to a member, with all that a route and the listener change in it; kept until its answer begins, in case it has to be sent again. */
import type { Observer } from '../telemetry/observer.ts'
import { markBytes } from '../filters/request-id.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import type { Action } from './action.ts'
import type { ExchangeClient } from './exchange-client.ts'
import type { Head } from './message/head.ts'
import { headRoomBytes, writeRequestHead } from '../http1/write-head.ts'
import { normalTarget } from '../filters/rewrite.ts'
import type { RequestVariables } from './variables.ts'

/** What nearly every head has room in. Buffers of this size go from exchange to exchange, of whatever connection. */
const usualBytes = 4096
const spare: Buffer[] = []
const maxSpare = 256

const nothing = Buffer.alloc(0)

export class MemberHead {
  /** `[0, length)` is the head. */
  bytes: Buffer = nothing
  length = 0

  /**
   * Writes the head for a request that was just matched.
   * @param memberHost Host for a request that brings none
   * @returns false: the route would make a target of it that is too long for one
   */
  write(
    runtime: Runtime,
    listener: ListenerRuntime,
    client: ExchangeClient,
    action: Action,
    observer: Observer,
    head: Head,
    buffer: Buffer,
    memberHost: Uint8Array,
    variables: RequestVariables | undefined,
  ): boolean {
    const { marks } = observer
    let target: Buffer | undefined
    if (action.changesTarget) {
      const { matcher } = listener
      const changed =
        action.rewriting === undefined
          ? matcher.pathChanged
            ? normalTarget(head, buffer, matcher)
            : undefined
          : action.rewriting.target(head, buffer, matcher)
      if (changed === null) return false
      target = changed
    }
    const { requestEdits, host } = action
    if (host.length > 0) head.replaceHost()
    requestEdits?.drop(head, buffer)
    const room =
      head.end -
      head.start +
      headRoomBytes +
      markBytes +
      (target?.length ?? 0) +
      host.length +
      (requestEdits?.size ?? 0) +
      (client.certificateFields?.length ?? 0)
    if (this.bytes.length < room)
      this.bytes = room > usualBytes ? Buffer.allocUnsafe(room) : (spare.pop() ?? Buffer.allocUnsafeSlow(usualBytes))
    this.length = writeRequestHead(this.bytes, head, buffer, {
      client: client.address,
      via: listener.plan.via ? runtime.viaFor(head) : undefined,
      defaultHost: host.length > 0 ? host : memberHost,
      replaceForwarded: listener.plan.replaceForwarded,
      secure: client.secure,
      certificateFields: client.certificateFields,
      target,
    })
    if (requestEdits !== undefined) this.length = requestEdits.append(this.bytes, this.length, variables)
    if (marks.on) this.length = marks.append(this.bytes, this.length)
    return true
  }

  /** Leaves the buffer to a connection that may not have sent it yet. */
  disown(): void {
    this.bytes = nothing
  }

  /** Between exchanges: no buffer. What was written of it the kernel has, or its connection is closed. */
  rest(): void {
    if (this.bytes.length === usualBytes && spare.length < maxSpare) spare.push(this.bytes)
    this.bytes = nothing
  }
}
