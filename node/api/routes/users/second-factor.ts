/**
 * The second factor of a sign-in: a code of an authenticator app (RFC 6238: SHA-1, 6 digits, 30 s), or one of ten recovery codes. Each is good
 * once in the whole cluster. Without a quorum codes are still taken, so that one can look at a broken cluster: then each node knows only of
 * the codes that were used there. Recovery codes need the quorum, because nothing else makes them old.
 */
import { createHmac, randomBytes, randomInt } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { Secret, TOTP } from 'otpauth'
import type { Static } from 'typebox'
import { type SealedFor, sealerOf } from '../../../certificates/seal.ts'
import type { Log } from '../../../observe/log.ts'
import { secondFactorLevel } from '../../../state/second-factors.ts'
import type { StoredSecondFactor, StoredUser } from '../../../state/types.ts'
import { refused, submit } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { actorOf, clientAddress, identityOfRequest, untouchable } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import type { RouteOptions } from '../../core/route-kit.ts'
import {
  SecondFactorBody,
  SecondFactorOffer,
  SecondFactorView,
  PasswordOnlyBody,
  RecoveryCodes,
  UserParameter,
} from '../../contract/schemas/users.ts'
import { confirmedUser } from './session.ts'
import type { SignInLimit, SignInLimits } from '../../auth/sign-in-limit.ts'
import type {
  SecondFactorOffer as SecondFactorOfferType,
  SecondFactorView as SecondFactorViewType,
} from '../../contract/types.ts'

/** Three of a million codes are good at any time, so guessing has to be slower than with passwords: less than one chance in a thousand a day. */
export const codeLimits: SignInLimits = {
  freePerAddress: 20,
  freePerPair: 5,
  firstDelayMs: 5000,
  maxAddressDelayMs: 15 * 60_000,
  maxPairDelayMs: 15 * 60_000,
  budgetPerName: 20,
  refillMs: 10 * 60_000,
  forgetMs: 24 * 3600_000,
  maxEntries: 10_000,
}

const recoveryCodeCount = 10
const periodS = 30
/** Clocks may be one step apart. */
const window = 1
/** How long an offer can be taken up. */
const offerMs = 15 * 60_000
/** Longest wait for the cluster to note that a code was used. */
const noteMs = 2000
const maxRemembered = 10_000

export class SecondFactors {
  readonly #context: NodeContext
  readonly #limit: SignInLimit
  readonly #now: () => number
  readonly #log: Log
  /** Newest step used on this node, by user. */
  readonly #usedSteps = new Map<string, number>()

  /** `now`: monotonic milliseconds. */
  constructor(context: NodeContext, limit: SignInLimit, now: () => number, log: Log) {
    this.#context = context
    this.#limit = limit
    this.#now = now
    this.#log = log
  }

  /** Whether the code that a user has sent is right, and uses it up; false when the request has been answered. */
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
      problem(reply, 'too-many-requests', 'Too many wrong codes.', { retryAfterMs: permit.retryAfterMs })
      return false
    }
    const secret = opened(this.#context, { secondFactor: user.name }, factor.sealedSecret)
    if (secret === undefined) {
      this.#limit.withdrawn(address, user.name)
      problem(
        reply,
        'not-ready',
        'This node cannot open the secret of your second factor. Use another node, or let an administrator reset it.',
      )
      return false
    }
    const text = code.replaceAll(/[\s-]/g, '').toLowerCase()
    const fate = /^\d{6}$/.test(text)
      ? await this.#useStep(user.name, factor, secret, text)
      : await this.#useRecovery(user.name, factor, secret, text, request, reply)
    if (fate === 'right') this.#limit.succeeded(address, user.name)
    else if (fate === 'answered') this.#limit.withdrawn(address, user.name)
    else {
      const detail =
        fate === 'used'
          ? 'This code was used already. Wait for the next one.'
          : 'The code is wrong. Check the clock of the device that shows it, or use a recovery code.'
      problem(reply, 'wrong-code', detail, {
        problems: [{ field: '/code', message: fate === 'used' ? 'was used already' : 'is wrong' }],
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
    // Before anything is awaited: of two requests with one code the second one ends here.
    this.#usedSteps.delete(user)
    this.#usedSteps.set(user, step)
    if (this.#usedSteps.size > maxRemembered) this.#usedSteps.delete(this.#usedSteps.keys().next().value!)
    const actor = { name: user, from: '', node: this.#context.selfId }
    const noted = this.#context.submit({ kind: 'second-factor-use', level: secondFactorLevel, actor, user, step })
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
    const result = await this.#context.submit({
      kind: 'second-factor-use',
      level: secondFactorLevel,
      actor,
      user,
      step: 0,
      recoveryHash,
    })
    if (!result.ok) {
      refused(reply, result.refusal)
      return 'answered'
    }
    return result.outcome.code === 'ok' ? 'right' : 'used'
  }
}

/** The routes for one's own second factor, and for resetting somebody's. */
export function secondFactorRoutes(app: FastifyInstance, options: RouteOptions): void {
  const { context } = options
  const tags = ['session']

  const view = (factor: StoredSecondFactor | undefined): SecondFactorViewType => ({
    sinceEpochMs: factor?.sinceEpochMs ?? null,
    recoveryCodesLeft: factor?.recoveryHashes.length ?? 0,
  })

  app.get(
    '/session/second-factor',
    {
      config: { access: 'viewer' },
      schema: { tags, summary: 'Whether you sign in with a second factor', response: { 200: SecondFactorView } },
    },
    (request) => view(context.state().secondFactor(identityOfRequest(request).name)),
  )

  app.post<{ Body: Static<typeof PasswordOnlyBody> }>(
    '/session/second-factor',
    {
      config: { access: 'viewer' },
      schema: {
        tags,
        summary: 'Get a secret for your authenticator app',
        description: 'Nothing changes until PUT is sent with `offer` and a code of the app, within 15 minutes.',
        body: PasswordOnlyBody,
        response: { 200: SecondFactorOffer },
      },
    },
    async (request, reply): Promise<SecondFactorOfferType | FastifyReply> => {
      const user = await confirmedUser(options, request, reply, request.body.password)
      if (user === undefined) return reply
      const bytes = randomBytes(20)
      const secret = secretOf(bytes)
      const content = Buffer.from(JSON.stringify({ secret: secret.base32, untilEpochMs: Date.now() + offerMs }))
      const offer = sealed(context, { secondFactor: `offer ${user.name}` }, content)
      if (offer === undefined)
        return problem(reply, 'not-ready', 'This node has no key of the cluster to encrypt with.')
      const uri = new TOTP({
        issuer: `Haechi ${context.state().clusterId.slice(0, 8)}`,
        label: user.name,
        secret,
        period: periodS,
      }).toString()
      return { secret: secret.base32, uri, offer: Buffer.from(offer).toString('base64url') }
    },
  )

  app.put<{ Body: Static<typeof SecondFactorBody> }>(
    '/session/second-factor',
    {
      config: { access: 'viewer' },
      schema: {
        tags,
        summary: 'Sign in with a second factor from now on',
        description: 'Replaces the one that there is. The answer is the only place where the recovery codes are shown.',
        body: SecondFactorBody,
        response: { 200: RecoveryCodes },
      },
    },
    async (request, reply) => {
      const user = context.state().user(identityOfRequest(request).name)
      if (user === undefined) return problem(reply, 'not-found', 'Only users have a second factor.')
      const secret = offered(context, user.name, request.body.offer)
      if (secret === undefined)
        return problem(reply, 'invalid-request', 'The offer is too old, or not yours. Begin again.', {
          problems: [{ field: '/offer', message: 'is not valid any more' }],
        })
      const nowEpochMs = Date.now()
      const delta = TOTP.validate({
        token: request.body.code.replaceAll(/\s/g, ''),
        secret,
        period: periodS,
        window,
        timestamp: nowEpochMs,
      })
      if (delta === null) {
        return problem(
          reply,
          'wrong-code',
          'The code does not fit the secret. Check the clock of the device that shows it.',
          { problems: [{ field: '/code', message: 'is wrong' }] },
        )
      }
      const sealedSecret = sealed(context, { secondFactor: user.name }, secret.bytes)
      if (sealedSecret === undefined)
        return problem(reply, 'not-ready', 'This node has no key of the cluster to encrypt with.')
      const codes = makeRecoveryCodes()
      const recoveryHashes = codes.map((code) => recoveryHashOf(secret, code.replaceAll('-', '')))
      const factor = {
        user: user.name,
        sealedSecret,
        recoveryHashes,
        usedStep: TOTP.counter({ period: periodS, timestamp: nowEpochMs }) + delta,
        sinceEpochMs: nowEpochMs,
      }
      const outcome = await submit(
        context,
        { kind: 'second-factor-put', level: secondFactorLevel, actor: actorOf(request, context), factor },
        reply,
      )
      return outcome === undefined ? reply : { recoveryCodes: codes }
    },
  )

  app.post<{ Body: Static<typeof PasswordOnlyBody> }>(
    '/session/second-factor/remove',
    {
      config: { access: 'viewer' },
      schema: {
        tags,
        summary: 'Sign in with the password alone again',
        body: PasswordOnlyBody,
        response: { 204: { type: 'null' } },
      },
    },
    async (request, reply) => {
      const user = await confirmedUser(options, request, reply, request.body.password)
      if (user === undefined) return reply
      const outcome = await submit(
        context,
        { kind: 'second-factor-remove', level: secondFactorLevel, actor: actorOf(request, context), user: user.name },
        reply,
      )
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )

  app.delete<{ Params: Static<typeof UserParameter> }>(
    '/users/:name/second-factor',
    {
      config: { access: 'administrator' },
      schema: {
        tags: ['users'],
        summary: 'Reset the second factor of a user who has lost it',
        description: 'The user signs in with the password alone then, and can add another one.',
        params: UserParameter,
        response: { 204: { type: 'null' } },
      },
    },
    async (request, reply) => {
      const known = context.state().user(request.params.name)
      const why = known && untouchable(request, known)
      if (why !== undefined) return problem(reply, 'forbidden', why)
      const outcome = await submit(
        context,
        {
          kind: 'second-factor-remove',
          level: secondFactorLevel,
          actor: actorOf(request, context),
          user: request.params.name,
        },
        reply,
      )
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}

/** Letters and digits that cannot be taken for one another. */
const alphabet = 'abcdefghijkmnpqrstuvwxyz23456789'

/** Codes of 50 random bits, `xxxxx-xxxxx`. */
function makeRecoveryCodes(): string[] {
  const group = () => Array.from({ length: 5 }, () => alphabet[randomInt(alphabet.length)]).join('')
  return Array.from({ length: recoveryCodeCount }, () => `${group()}-${group()}`)
}

/** Keyed, so that nobody can try codes who reads the log or a snapshot. */
function recoveryHashOf(secret: Secret, code: string): string {
  return createHmac('sha256', secret.bytes).update(`recovery ${code}`).digest('hex')
}

function secretOf(bytes: Uint8Array): Secret {
  return new Secret({ buffer: new Uint8Array(bytes).buffer })
}

function sealed(context: NodeContext, what: SealedFor, plain: Uint8Array): Uint8Array | undefined {
  return sealerOf(context.directory)?.seal(what, plain)
}

function opened(context: NodeContext, what: SealedFor, ciphertext: Uint8Array): Secret | undefined {
  const bytes = sealerOf(context.directory)?.open(what, ciphertext)
  return bytes === undefined ? undefined : secretOf(bytes)
}

/** The secret of an offer that is this user's and not too old. */
function offered(context: NodeContext, user: string, offer: string): Secret | undefined {
  const bytes = sealerOf(context.directory)?.open({ secondFactor: `offer ${user}` }, Buffer.from(offer, 'base64url'))
  if (bytes === undefined) return undefined
  const { secret, untilEpochMs } = JSON.parse(Buffer.from(bytes).toString()) as { secret: string; untilEpochMs: number }
  return untilEpochMs < Date.now() ? undefined : Secret.fromBase32(secret)
}
