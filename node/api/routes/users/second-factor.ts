/** Routes for setting up and removing one's own second factor, and for resetting another user's. */
import { randomBytes, randomInt } from 'node:crypto'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { Secret, TOTP } from 'otpauth'
import { usersMessages } from '../../../../messages/en/users.ts'
import { coded } from '../../../../messages/message.ts'
import { type SealedFor, sealerOf } from '../../../traffic/certificates/seal.ts'
import type { StoredSecondFactor } from '../../../state/types.ts'
import { submitAsCaller } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { identityOfRequest, untouchable } from '../../auth/guard.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import {
  SecondFactorBody,
  SecondFactorOffer,
  SecondFactorView,
  PasswordOnlyBody,
  RecoveryCodes,
  UserParameter,
} from '../../contract/schemas/users.ts'
import { confirmedUser } from './session.ts'
import { periodS, recoveryHashOf, secretOf, window } from '../../auth/second-factors.ts'
import type {
  SecondFactorOffer as SecondFactorOfferType,
  SecondFactorView as SecondFactorViewType,
} from '../../contract/types.ts'

const recoveryCodeCount = 10
/** How long an offered secret can be confirmed. */
const offerMs = 15 * 60_000

export function secondFactorRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'session')
  const { context } = options

  const view = (factor: StoredSecondFactor | undefined): SecondFactorViewType => ({
    sinceEpochMs: factor?.sinceEpochMs ?? null,
    recoveryCodesLeft: factor?.recoveryHashes.length ?? 0,
  })

  routes.get(
    '/session/second-factor',
    { access: 'viewer', summary: 'Whether you sign in with a second factor', response: { 200: SecondFactorView } },
    (request) => view(context.state().secondFactor(identityOfRequest(request).name)),
  )

  routes.post(
    '/session/second-factor',
    {
      access: 'viewer',
      summary: 'Get a secret for your authenticator app',
      description: 'Nothing changes until PUT is sent with `offer` and a code of the app, within 15 minutes.',
      body: PasswordOnlyBody,
      response: { 200: SecondFactorOffer },
    },
    async (request, reply): Promise<SecondFactorOfferType | FastifyReply> => {
      const user = await confirmedUser(options, request, reply, request.body.password)
      if (user === undefined) return reply
      const bytes = randomBytes(20)
      const secret = secretOf(bytes)
      const content = Buffer.from(JSON.stringify({ secret: secret.base32, untilEpochMs: Date.now() + offerMs }))
      const offer = sealed(context, { secondFactor: `offer ${user.name}` }, content)
      if (offer === undefined) return problem(reply, 'not-ready', usersMessages.noClusterKey())
      const uri = new TOTP({
        issuer: `Haechi ${context.state().clusterId.slice(0, 8)}`,
        label: user.name,
        secret,
        period: periodS,
      }).toString()
      return { secret: secret.base32, uri, offer: Buffer.from(offer).toString('base64url') }
    },
  )

  routes.put(
    '/session/second-factor',
    {
      access: 'viewer',
      needsQuorum: true,
      summary: 'Sign in with a second factor from now on',
      description: 'Replaces an existing second factor. The recovery codes are shown only in this response.',
      body: SecondFactorBody,
      response: { 200: RecoveryCodes },
    },
    async (request, reply) => {
      const user = context.state().user(identityOfRequest(request).name)
      if (user === undefined) return problem(reply, 'not-found', usersMessages.secondFactorNeedsUser())
      const secret = offered(context, user.name, request.body.offer)
      if (secret === undefined)
        return invalidField(reply, usersMessages.setupExpired(), '/offer', usersMessages.fieldExpired())
      const nowEpochMs = Date.now()
      const delta = TOTP.validate({
        token: request.body.code.replaceAll(/\s/g, ''),
        secret,
        period: periodS,
        window,
        timestamp: nowEpochMs,
      })
      if (delta === null) {
        return problem(reply, 'wrong-code', usersMessages.wrongSetupCode(), {
          problems: [{ field: '/code', ...coded('message', usersMessages.fieldWrong()) }],
        })
      }
      const sealedSecret = sealed(context, { secondFactor: user.name }, secret.bytes)
      if (sealedSecret === undefined) return problem(reply, 'not-ready', usersMessages.noClusterKey())
      const codes = makeRecoveryCodes()
      const recoveryHashes = codes.map((code) => recoveryHashOf(secret, code.replaceAll('-', '')))
      const factor = {
        user: user.name,
        sealedSecret,
        recoveryHashes,
        usedStep: TOTP.counter({ period: periodS, timestamp: nowEpochMs }) + delta,
        sinceEpochMs: nowEpochMs,
      }
      const outcome = await submitAsCaller(reply, context, { kind: 'second-factor-put', factor })
      return outcome === undefined ? reply : { recoveryCodes: codes }
    },
  )

  routes.post(
    '/session/second-factor/remove',
    {
      access: 'viewer',
      needsQuorum: true,
      summary: 'Remove your second factor',
      body: PasswordOnlyBody,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const user = await confirmedUser(options, request, reply, request.body.password)
      if (user === undefined) return reply
      const outcome = await submitAsCaller(reply, context, { kind: 'second-factor-remove', user: user.name })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )

  routes.delete(
    '/users/:name/second-factor',
    {
      access: 'administrator',
      needsQuorum: true,
      topic: 'users',
      summary: 'Reset the second factor of a user who has lost it',
      description: 'The user signs in with the password alone then, and can add another one.',
      params: UserParameter,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const known = context.state().user(request.params.name)
      const why = known && untouchable(request, known)
      if (why !== undefined) return problem(reply, 'forbidden', why)
      const outcome = await submitAsCaller(reply, context, { kind: 'second-factor-remove', user: request.params.name })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}

/** Letters and digits without look-alikes. */
const alphabet = 'abcdefghijkmnpqrstuvwxyz23456789'

/** Codes of 50 random bits, `xxxxx-xxxxx`. */
function makeRecoveryCodes(): string[] {
  const group = () => Array.from({ length: 5 }, () => alphabet[randomInt(alphabet.length)]).join('')
  return Array.from({ length: recoveryCodeCount }, () => `${group()}-${group()}`)
}

function sealed(context: NodeContext, what: SealedFor, plain: Uint8Array): Uint8Array | undefined {
  return sealerOf(context.directory)?.seal(what, plain)
}

/** The secret of an offer that is this user's and not too old. */
function offered(context: NodeContext, user: string, offer: string): Secret | undefined {
  const bytes = sealerOf(context.directory)?.open({ secondFactor: `offer ${user}` }, Buffer.from(offer, 'base64url'))
  if (bytes === undefined) return undefined
  const { secret, untilEpochMs } = JSON.parse(Buffer.from(bytes).toString()) as { secret: string; untilEpochMs: number }
  return untilEpochMs < Date.now() ? undefined : Secret.fromBase32(secret)
}
