/**
 * Audits sign-ins and wrong passwords at a bounded rate. Failures and successes have separate limits, so that guessing
 * can neither fill the log nor hide its final success. Omitted events are counted in the next entry. An unknown user
 * name is not recorded: it may be a password typed into the wrong field.
 */
import { auditMessages } from '../../../messages/en/audit.ts'
import { clauses } from '../../../messages/en/common.ts'
import { coded, textOf, type Message } from '../../../messages/message.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { AuthContext } from './context.ts'
import { type SignIn, signedIn, signInDetail } from './session-record.ts'

interface SignInAuditOptions {
  readonly context: AuthContext
  readonly log: Log
  /** Monotonic milliseconds. */
  readonly now: () => number
}

const auditBurst = 10
const auditEveryMs = 6000

/** Limits the rate of audit entries. */
class AuditRate {
  #tokens = auditBurst
  #refilledMs: number
  /** The events that were omitted since the last entry. */
  leftOut = 0

  constructor(nowMs: number) {
    this.#refilledMs = nowMs
  }

  /** @returns false if the event must be omitted */
  take(nowMs: number): boolean {
    const refill = Math.floor((nowMs - this.#refilledMs) / auditEveryMs)
    if (refill > 0) {
      this.#tokens = Math.min(auditBurst, this.#tokens + refill)
      this.#refilledMs += refill * auditEveryMs
    }
    if (this.#tokens === 0) {
      this.leftOut++
      return false
    }
    this.#tokens--
    return true
  }
}

/** A node has one instance, so that all routes that check passwords share its rate limit. */
export class SignInAudit {
  readonly #options: SignInAuditOptions
  readonly #successes: AuditRate
  readonly #failures: AuditRate

  constructor(options: SignInAuditOptions) {
    this.#options = options
    this.#successes = new AuditRate(options.now())
    this.#failures = new AuditRate(options.now())
  }

  succeeded(signIn: SignIn): void {
    this.#record(signedIn, signIn.user, signIn.from, '', signIn)
  }

  /** A wrong password or code. `name`: undefined when there is no such user. */
  failed(
    name: string | undefined,
    from: string,
    detail = name === undefined ? auditMessages.unknownUser() : auditMessages.wrongPassword(),
  ): void {
    this.#record('session.sign-in-failed', name ?? 'unknown', from, detail)
  }

  #record(action: string, name: string, from: string, detail: Message | string, signIn?: SignIn): void {
    const { context, now, log } = this.#options
    log(action === signedIn ? 'info' : 'warn', action, { user: name, from })
    const rate = action === signedIn ? this.#successes : this.#failures
    if (!rate.take(now())) return
    const message =
      rate.leftOut === 0 ? detail : clauses([detail, auditMessages.signInsOmitted({ count: rate.leftOut })])
    rate.leftOut = 0
    // Not awaited: a cluster without a quorum must not keep anybody from signing in.
    void context
      .submit({
        kind: 'audit',
        actor: { name, from, node: context.selfId },
        action,
        ...coded('detail', message),
        ...(signIn === undefined ? {} : { detail: signInDetail(textOf(message), signIn) }),
      })
      .then((result) => {
        if (!result.ok)
          log('warn', 'a sign-in could not be recorded in the audit log', { user: name, reason: result.refusal.detail })
      })
  }
}
