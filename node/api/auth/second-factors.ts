/**
 * The second sign-in factor: an authenticator code (RFC 6238: SHA-1, 6 digits, 30 s) or one of ten recovery codes, each
 * valid once per cluster. Without a quorum, authenticator codes still work, so that a broken cluster can be inspected,
 * but each node detects only local reuse. Recovery codes need a quorum, because they never expire.
 */
import { createHmac } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { Secret, TOTP } from 'otpauth'
import { BoundedMap } from '../../../libc/bounded-map.ts'
import { usersMessages } from '../../../messages/en/users.ts'
import { coded } from '../../../messages/message.ts'
import { type SealedFor, sealerOf } from '../../traffic/certificates/seal.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { StoredSecondFactor, StoredUser } from '../../state/types.ts'
import { problem } from '../contract/problems.ts'
import { refused } from '../contract/refusal.ts'
import type { AuthContext } from './context.ts'
import { clientAddress } from './guard.ts'
import type { SignInLimit } from './sign-in-limit.ts'

export const periodS = 30
/** Clocks may be one step apart. */
export const window = 1
/** The longest wait for a code's use to be replicated. */
const noteMs = 2000
const maxRemembered = 10_000

export class SecondFactors {
  readonly #context: AuthContext
  readonly #limit: SignInLimit
  readonly #now: () => number
  readonly #log: Log
  /** Newest step used on this node, by user. */
  readonly #usedSteps = new BoundedMap<string, number>(maxRemembered)

  /** `now`: monotonic milliseconds. */
  constructor(context: AuthContext, limit: SignInLimit, now: () => number, log: Log) {
    this.#context = context
    this.#limit = limit
    this.#now = now
    this.#log = log
  }

  /** Verifies a user's code and marks it as used. False: the error response has been sent. */
  async takes(
    user: StoredUser,
    factor: StoredSecondFactor,
    code: string,
    request: FastifyRequest,
    reply: FastifyReply,
  ): Promise<boolean> {
    const address = clientAddress(request)
    const permit = this.#limit.begin(address, user.name, this.#now())
    if (!permit.ok) {
      problem(reply, 'too-many-requests', usersMessages.tooManyWrongCodes(), { retryAfterMs: permit.retryAfterMs })
      return false
    }
    const secret = opened(this.#context, { secondFactor: user.name }, factor.sealedSecret)
    if (secret === undefined) {
      this.#limit.withdrawn(address, user.name)
      problem(reply, 'not-ready', usersMessages.secondFactorUnreadable())
      return false
    }
    const text = code.replaceAll(/[\s-]/g, '').toLowerCase()
    const fate = /^\d{6}$/.test(text)
      ? await this.#useStep(user.name, factor, secret, text)
      : await this.#useRecovery(user.name, factor, secret, text, request, reply)
    if (fate === 'right') this.#limit.succeeded(address, user.name)
    else if (fate === 'answered') this.#limit.withdrawn(address, user.name)
    else {
      const detail = fate === 'used' ? usersMessages.codeUsed() : usersMessages.wrongCode()
      problem(reply, 'wrong-code', detail, {
        problems: [
          {
            field: '/code',
            ...coded('message', fate === 'used' ? usersMessages.fieldUsed() : usersMessages.fieldWrong()),
          },
        ],
      })
    }
    return fate === 'right'
  }

  async #useStep(
    user: string,
    factor: StoredSecondFactor,
    secret: Secret,
    code: string,
  ): Promise<'right' | 'wrong' | 'used'> {
    const nowEpochMs = Date.now()
    const delta = TOTP.validate({ token: code, secret, period: periodS, window, timestamp: nowEpochMs })
    if (delta === null) return 'wrong'
    const step = TOTP.counter({ period: periodS, timestamp: nowEpochMs }) + delta
    if (step <= Math.max(factor.usedStep, this.#usedSteps.get(user) ?? 0)) return 'used'
    // Mark the code before any `await`, so that a concurrent request with the same code is refused.
    this.#usedSteps.setNewest(user, step)
    const actor = { name: user, from: '', node: this.#context.selfId }
    const noted = this.#context.submit({ kind: 'second-factor-use', actor, user, step })
    const result = await Promise.race([noted, delay(noteMs, undefined, { ref: false })])
    if (result?.ok === true) return result.outcome.code === 'code-used' ? 'used' : 'right'
    this.#log('warn', 'a code was taken that other nodes may not know as used', { user })
    return 'right'
  }

  async #useRecovery(
    user: string,
    factor: StoredSecondFactor,
    secret: Secret,
    code: string,
    request: FastifyRequest,
    reply: FastifyReply,
  ): Promise<'right' | 'wrong' | 'used' | 'answered'> {
    const recoveryHash = recoveryHashOf(secret, code)
    if (!factor.recoveryHashes.includes(recoveryHash)) return 'wrong'
    const actor = { name: user, from: clientAddress(request), node: this.#context.selfId }
    const result = await this.#context.submit({ kind: 'second-factor-use', actor, user, step: 0, recoveryHash })
    if (!result.ok) {
      refused(reply, result.refusal)
      return 'answered'
    }
    return result.outcome.code === 'ok' ? 'right' : 'used'
  }
}

/** The hash is keyed, so that the Raft log or a snapshot does not allow an offline search for codes. */
export function recoveryHashOf(secret: Secret, code: string): string {
  return createHmac('sha256', secret.bytes).update(`recovery ${code}`).digest('hex')
}

export function secretOf(bytes: Uint8Array): Secret {
  return new Secret({ buffer: new Uint8Array(bytes).buffer })
}

function opened(context: AuthContext, what: SealedFor, ciphertext: Uint8Array): Secret | undefined {
  const bytes = sealerOf(context.directory)?.open(what, ciphertext)
  return bytes === undefined ? undefined : secretOf(bytes)
}
