/**
 * Limits a viewer's guesses of a hidden credential. A pipeline with a grant may send the stored value from its file, so
 * the response to a change confirms a right guess, as a sign-in does.
 */
import type { FastifyReply } from 'fastify'
import { grantMessages } from '../../../../messages/en/grants.ts'
import { hasUnknownCredential } from '../../../changes/masks.ts'
import { clearCredentials } from '../../../config/schema/credentials.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { identityOfRequest } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import type { NodeContext } from '../../core/context.ts'
import { isViewer } from '../../core/masking.ts'

const maxWrongValues = 10
const windowMs = 3_600_000

/** For each node: when each caller sent its latest wrong values. */
const wrongValues = new WeakMap<NodeContext, Map<string, number[]>>()

/** @param written made only of the request's body and of what `visibleTo` returns */
export function refuseGuess(
  reply: FastifyReply,
  context: NodeContext,
  written: ConfigurationDocument,
): FastifyReply | undefined {
  const field = isViewer(reply.request) ? clearCredentials(written)[0]?.field : undefined
  if (field === undefined) return undefined
  const state = context.state()
  const { name, token } = identityOfRequest(reply.request)
  // An operator's tokens belong to different teams. A viewer gains no guesses by making more tokens.
  const caller = (state.user(name)?.role ?? 'viewer') === 'viewer' ? name : `${name}/${token?.name}`
  const byCaller = wrongValues.get(context) ?? wrongValues.set(context, new Map()).get(context)!
  const nowMs = performance.now()
  for (const [other, times] of byCaller) if (nowMs - times.at(-1)! > windowMs) byCaller.delete(other)
  const recent = (byCaller.get(caller) ?? []).filter((atMs) => nowMs - atMs <= windowMs)
  if (recent.length >= maxWrongValues) return problem(reply, 'forbidden', grantMessages.clearCredential({ field }))
  if (hasUnknownCredential(written, state.document)) byCaller.set(caller, [...recent, nowMs])
  return undefined
}
