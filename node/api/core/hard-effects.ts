/** Refuses a write whose hard effects the request has not accepted. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { reviewMessages } from '../../../messages/en/review.ts'
import { messageAt } from '../../../messages/message.ts'
import { effectOf, withAcceptance } from '../../changes/effects/acceptance.ts'
import type { Effect } from '../../changes/effects/schemas.ts'
import type { Hazard } from '../../changes/review/model/hazard.ts'
import { fieldProblem } from '../contract/coded.ts'
import { problem } from '../contract/problems.ts'

/** The ids in the request's `accept`. */
export const acceptOf = (request: FastifyRequest): string[] | undefined =>
  (request.query as { readonly accept?: string }).accept?.split(',')

type Code = 'hard-effects' | 'hand-over-refused'

export function refuseEffects(
  reply: FastifyReply,
  effects: readonly Effect[],
  code: Code = 'hard-effects',
): FastifyReply {
  const problems = effects.map((effect) => fieldProblem(effect.field ?? '', messageAt(effect, 'text')))
  const ids = effects.map(({ id }) => id).join(',')
  return problem(reply, code, reviewMessages.strict({ ids }), { problems, effects })
}

/**
 * For a write that does not go through `planChange`: the effects of its hazards, for the response. Undefined if one
 * of them has refused the write, and the error response was sent.
 */
export function acceptedEffects(reply: FastifyReply, hazards: readonly Hazard[], code?: Code): Effect[] | undefined {
  const accept = acceptOf(reply.request)
  const effects = hazards.map((hazard) => withAcceptance(effectOf(hazard), { accept }))
  const refused = effects.filter(({ isHard, isAccepted }) => isHard && !isAccepted)
  return refused.length === 0 ? effects : void refuseEffects(reply, refused, code)
}
