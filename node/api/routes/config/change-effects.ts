/** Finds the hard effects of a change before it is committed, and applies the query parameter `strict`. */
import type { FastifyReply } from 'fastify'
import type { Static } from 'typebox'
import { reviewMessages } from '../../../../messages/en/review.ts'
import { messageAt } from '../../../../messages/message.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { problem } from '../../contract/problems.ts'
import type { ChangeQuery } from '../../contract/schemas/config.ts'
import type { NodeContext } from '../../core/context.ts'
import { hardEffectsOf } from '../../../changes/all-effects.ts'
import { managerOf } from '../../core/writer.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { identityOfRequest } from '../../auth/guard.ts'

/** Undefined: the request has been refused. */
export async function checkEffects(
  reply: FastifyReply,
  context: NodeContext,
  document: ConfigurationDocument,
): Promise<Awaited<ReturnType<typeof hardEffectsOf>> | undefined> {
  const { strict = false, dryRun = false, guard } = reply.request.query as Static<typeof ChangeQuery>
  const found = await hardEffectsOf(
    context.state().document,
    document,
    strict || dryRun || guard !== undefined,
    context,
    managerOf(reply.request),
  )
  if (!strict || found.effects.length === 0) {
    if (hasRole(identityOfRequest(reply.request), 'operator')) return found
    // A grant does not include reading requests.
    return { ...found, effects: found.effects.map(({ examples: _examples, ...effect }) => effect) }
  }
  const problems = found.effects.map((effect) => fieldProblem(effect.field ?? '', messageAt(effect, 'text')))
  return void problem(reply, 'hard-effects', reviewMessages.strict(), { problems })
}
