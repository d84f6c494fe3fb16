/**
 * Checks a request's precondition, submits its command, and maps the outcome to a response. A change is one command, so
 * it is atomic.
 */
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { verbatim } from '../../../messages/en/common.ts'
import { apiMessages } from '../../../messages/en/api.ts'
import { messageAt } from '../../../messages/message.ts'
import type { Outcome } from '../../state/types.ts'
import type { NodeContext, Submission } from './context.ts'
import { acceptOf, refuseEffects } from './hard-effects.ts'
import { answerAgain, once } from './idempotency.ts'
import { problem } from '../contract/problems.ts'
import { refused } from '../contract/refusal.ts'
import { actorOf, identityOfRequest } from '../auth/guard.ts'
import { submitChange, type ChangeResult, type ChangeCommand } from '../../changes/submit.ts'
import { baseAt, type Base } from '../../changes/rebase.ts'
import { formOf, managerOf, readWriter } from './writer.ts'
import { inTurn } from '../../base/slices/slices.ts'
import type { ChangeRequest, CheckedChange } from '../../changes/plan.ts'
import type { ChangeQuery } from '../contract/schemas/config.ts'

/** How long a node that is behind waits for the revision that a client has seen elsewhere. Milliseconds. */
const catchUpMs = 2000
const pollMs = 20

const bases = new WeakMap<FastifyRequest, Base>()

/** The request's Haechi-Base-Revision, once `loadBase` has accepted it. */
export const baseOf = (request: FastifyRequest): Base | undefined => bases.get(request)

/** Checks the writer's headers, and reads its base revision. False if an error response was sent. */
export async function loadBase(reply: FastifyReply, context: NodeContext): Promise<boolean> {
  const writer = readWriter(reply)
  if (writer === undefined) return false
  const { revision, isWhole = false } = writer
  if (revision === undefined) return true
  await caughtUp(context, revision)
  const base = await inTurn(() => baseAt(context.state(), revision, isWhole))
  if (base === undefined) conflict(reply, revision, context.state().revision)
  else bases.set(reply.request, base)
  return base !== undefined
}

/**
 * Returns the revision in If-Match (RFC 9110 §13.1.1) if it is the active one; undefined if an error response was sent.
 * It must be one strong entity tag. `*` and a missing header get 428 (RFC 6585), because they would overwrite changes
 * that the client has not seen. Only a dry run may omit the header. With Haechi-Base-Revision instead, it returns
 * the active revision, and conflicts are found object by object.
 */
export async function precondition(
  request: FastifyRequest,
  reply: FastifyReply,
  context: NodeContext,
): Promise<number | undefined> {
  const header = request.headers['if-match']
  const current = () => context.state().revision
  if (!(await loadBase(reply, context))) return undefined
  if (bases.has(request)) return current()
  if (header === undefined && (request.query as { readonly dryRun?: boolean }).dryRun === true) return current()
  if (header === undefined || header.trim() === '*') {
    const revision = current()
    const detail =
      header === undefined ? apiMessages.ifMatchRequired({ revision }) : apiMessages.ifMatchWildcard({ revision })
    problem(reply, 'precondition-required', detail, { revision })
    return undefined
  }
  const match = /^\s*"(0|[1-9]\d{0,14})"\s*$/.exec(header)
  if (match === null) {
    problem(reply, 'invalid-if-match', apiMessages.ifMatchInvalid({ revision: current() }))
    return undefined
  }
  const expected = Number(match[1])
  if (expected > current()) await caughtUp(context, expected)
  if (expected !== current()) {
    conflict(reply, expected, current())
    return undefined
  }
  return expected
}

async function caughtUp(context: NodeContext, revision: number): Promise<void> {
  const deadline = performance.now() + catchUpMs
  while (context.state().revision < revision && performance.now() < deadline) {
    await new Promise((resolve) => setTimeout(resolve, pollMs))
  }
}

export function conflict(reply: FastifyReply, expected: number, current: number): FastifyReply {
  const detail =
    expected > current
      ? apiMessages.futureRevision({ expected, current })
      : apiMessages.revisionConflict({ expected, current })
  return problem(reply, 'revision-conflict', detail, { revision: current })
}

/** Any command that does not change the configuration. */
type Command = Exclude<Submission, { expectRevision: number }>
type WithoutActor<Each> = Each extends unknown ? Omit<Each, 'actor'> : never

/** `submit` in the name of the request's user. */
export function submitAsCaller(
  reply: FastifyReply,
  context: NodeContext,
  change: WithoutActor<Command>,
): Promise<Outcome | undefined> {
  return submit(context, { ...change, actor: actorOf(reply.request, context) }, reply)
}

/** Returns the outcome for code `ok` or `duplicate`; undefined if an error response was sent. */
export function submit(context: NodeContext, submission: Command, reply: FastifyReply): Promise<Outcome | undefined> {
  return outcomeOf(reply, context, submission, (id) => context.submit(submission, id))
}

/** What a request's user, headers and query contribute to `planChange`. */
export function callerOf(request: FastifyRequest): Omit<ChangeRequest, 'document' | 'source' | 'revision'> {
  const { dryRun = false } = request.query as Static<typeof ChangeQuery>
  return {
    principal: identityOfRequest(request),
    base: baseOf(request),
    manager: managerOf(request),
    form: formOf(request, baseOf(request)),
    dryRun,
    accept: acceptOf(request),
  }
}

/** As `callerOf`, for a change that replaces all objects of users. Its dry run is against the active revision. */
export function replacingCallerOf(request: FastifyRequest): ReturnType<typeof callerOf> {
  const { base, ...caller } = callerOf(request)
  return base === undefined || caller.dryRun === true ? caller : { ...caller, base: { ...base, isWhole: true } }
}

/** Commits a plan in the name of the request's user. Returns as `submit` does. */
export function commitAsCaller(
  reply: FastifyReply,
  context: NodeContext,
  plan: CheckedChange,
  command: WithoutActor<ChangeCommand>,
): Promise<Outcome | undefined> {
  const actor = actorOf(reply.request, context)
  return outcomeOf(reply, context, { kind: command.kind, expectRevision: plan.revision }, (id) =>
    submitChange(context, plan, { ...command, actor }, id),
  )
}

/** What an error response needs to know about a command. */
interface Proposed {
  readonly kind: Submission['kind']
  readonly expectRevision?: number
}

/** Proposes once for each Idempotency-Key, rate-limited if the command changes the user's own access. */
async function outcomeOf(
  reply: FastifyReply,
  context: NodeContext,
  submission: Proposed,
  propose: (id?: string) => Promise<ChangeResult>,
): Promise<Outcome | undefined> {
  const { commandId, takeTurn } = reply.request
  const retryAfterMs = takeTurn?.() ?? 0
  if (retryAfterMs > 0)
    return void problem(reply, 'too-many-requests', apiMessages.tooManyAccountChanges(), { retryAfterMs })
  const result = await (commandId === null ? propose() : once(context, commandId, () => propose(commandId)))
  if ('denial' in result) problem(reply, 'forbidden', result.denial.forbidden)
  else if ('hardEffects' in result) refuseEffects(reply, result.hardEffects)
  else if (!result.ok) refused(reply, result.refusal)
  else if (result.outcome.code === 'duplicate' && commandId !== null)
    answerAgain(commandId, reply.request, reply, context)
  else if (result.outcome.code === 'ok' || result.outcome.code === 'duplicate') return result.outcome
  else rejected(reply, submission, result.outcome)
  return undefined
}

/** Responds to a command that the state machine has rejected. */
function rejected(reply: FastifyReply, submission: Proposed, outcome: Outcome): FastifyReply {
  const cause = verbatim(messageAt(outcome, 'detail'))
  switch (outcome.code) {
    case 'revision-conflict':
      return conflict(reply, baseOf(reply.request)?.revision ?? submission.expectRevision ?? 0, outcome.revision)
    case 'not-found':
    case 'last-administrator':
    case 'name-taken':
      return problem(reply, outcome.code, cause)
    case 'invalid':
      if (submission.kind.startsWith('file-')) return problem(reply, 'invalid-file', cause)
      return problem(
        reply,
        submission.kind.startsWith('certificate-') ? 'invalid-certificate' : 'invalid-document',
        cause,
      )
    case 'certificate-changed':
    case 'provider-changed':
    case 'user-exists':
    case 'not-supported':
      return problem(reply, outcome.code, apiMessages.unchanged({ cause }))
    case 'code-used':
    case 'token-invalid':
    case 'already-initialised':
      return problem(reply, 'invalid-request', cause)
    case 'ok':
    case 'duplicate':
    default:
      throw new Error(`unknown outcome ${String(outcome.code)}`)
  }
}
