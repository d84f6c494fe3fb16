/** How far a request has come, kept in case it is refused. A request that succeeds only sets a few fields. */
import type { Message } from '../../../../messages/message.ts'
import type { MemberPlan } from '../route/table.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { FilterRule, Waiver } from '../telemetry/refusal-record.ts'
import type { Head } from './message/head.ts'

/** Times are `performance.now()`. */
interface FailedAttempt {
  readonly member: MemberPlan
  readonly startMs: number
  readonly endMs: number
  /** An error, or the status of a response that was retried. */
  readonly outcome: ErrorCode | number
  readonly detail: string
}

/** Belongs to one `Exchange`, and is reused with it. */
export class Trail {
  /** The request head while it is valid. Afterwards the member's codec has the request. */
  head: Head | undefined = undefined
  /** From the head once it is gone: what the client asked for, where that has been changed. */
  originalTarget: string | undefined = undefined
  originalHost: string | undefined = undefined
  revision = 0
  /** Why the head could not be parsed: one of `Fault`. */
  fault = 0
  /** The number of `onRequestHead` hooks called so far; the hook count plus one once all have passed. */
  nextFilter = 0
  rule: FilterRule | undefined = undefined
  detail: (() => Message) | undefined = undefined
  failures: FailedAttempt[] | undefined = undefined
  waivedRule: FilterRule | undefined = undefined
  waiver: Waiver = 'failed-open'
  #resumedMs = 0

  begin(head: Head | undefined, revision: number): void {
    this.head = head
    this.revision = revision
    this.nextFilter = this.fault = 0
  }

  /** The member's codec has taken the request. */
  leaveHead({ originalTarget, originalHost }: Head): void {
    this.head = undefined
    this.originalTarget = originalTarget
    this.originalHost = originalHost
  }

  /** A filter's pause has ended; its time does not count towards the first attempt. @returns the next filter */
  resume(): number {
    this.#resumedMs = performance.now()
    return this.nextFilter
  }

  /**
   * Records why a filter refuses the request. Call it before `reply` or `fail`.
   * @param detail called only if the request is recorded. It must not quote credentials, the query or the body.
   */
  explain(rule: FilterRule, detail?: () => Message): void {
    this.rule = rule
    this.detail = detail
  }

  /** Records that a filter lets the request continue without having passed it. Only the last call is kept. */
  waive(rule: FilterRule, waiver: Waiver): void {
    this.waivedRule = rule
    this.waiver = waiver
  }

  addFailure(member: MemberPlan, chosenMs: number, outcome: ErrorCode | number, detail = ''): void {
    const startMs = Math.max(chosenMs, this.#resumedMs)
    this.failures ??= []
    this.failures.push({ member, startMs, endMs: performance.now(), outcome, detail })
  }

  end(): void {
    this.originalTarget = this.originalHost = undefined
    this.head = this.rule = this.detail = this.failures = this.waivedRule = undefined
  }
}
