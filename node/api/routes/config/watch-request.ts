/** Reads the query parameters `guard`, `acceptRefusals` and `confirmWithin` of a change. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { apiMessages } from '../../../../messages/en/api.ts'
import { watchMessages } from '../../../../messages/en/watch.ts'
import type { Message } from '../../../../messages/message.ts'
import { formatDuration, parseDuration } from '../../../config/values/duration.ts'
import { isOpen, watchLimits, type WatchStart } from '../../../state/watches.ts'
import { WatchService } from '../../../changes/guarded-apply/service.ts'
import { identityOfRequest } from '../../auth/guard.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { problem } from '../../contract/problems.ts'
import type { ChangeQuery } from '../../contract/schemas/config.ts'
import type { NodeContext } from '../../core/context.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { grantMessages } from '../../../../messages/en/grants.ts'
import type { ChangePlan } from '../../../changes/plan.ts'

/** The fields to add to the command that applies `document`; undefined if the request has been refused. */
export async function watchOfRequest(
  request: FastifyRequest,
  reply: FastifyReply,
  context: NodeContext,
  { active, next, outlook, intendedRefusals }: ChangePlan,
): Promise<{ readonly watch?: WatchStart } | undefined> {
  const { guard, confirmWithin, acceptRefusals } = request.query as Static<typeof ChangeQuery>
  const refuse = (field: string, cause: Message): undefined =>
    void problem(reply, 'invalid-request', apiMessages.unchanged({ cause }), {
      problems: [fieldProblem(`/querystring/${field}`, cause)],
    })
  if (guard === undefined && acceptRefusals !== undefined)
    return refuse('acceptRefusals', watchMessages.acceptNeedsGuard())
  if (guard === undefined && confirmWithin === undefined) return {}
  const msOf = (text = ''): number => parseDuration(text) ?? 0
  const { minMs, maxMs } = watchLimits
  for (const [field, text] of Object.entries({ guard, confirmWithin })) {
    if (text !== undefined && (msOf(text) < minMs || msOf(text) > maxMs))
      return refuse(field, watchMessages.badDuration({ field, min: formatDuration(minMs), max: formatDuration(maxMs) }))
  }
  const [guardMs, confirmWithinMs] = [msOf(guard), msOf(confirmWithin)]
  if (confirmWithinMs > 0 && guardMs > confirmWithinMs) return refuse('guard', watchMessages.guardTooLong())
  const total = context.state().watches.filter(isOpen).length
  if (total >= watchLimits.open / 2 && !hasRole(identityOfRequest(request), 'operator'))
    return refuse(guard === undefined ? 'confirmWithin' : 'guard', grantMessages.tooManyWatches({ total }))
  // A team's change is rolled back as an operator's, so that the guard outlasts a revoked grant.
  const role = hasRole(identityOfRequest(request), 'administrator') ? 'administrator' : 'operator'
  const expectations = outlook && { outlook, acceptance: acceptRefusals ?? 'none' }
  const plan =
    guardMs === 0 ? '' : await context.services.get(WatchService).plan(active, next, expectations, intendedRefusals)
  return { watch: { guardMs, confirmWithinMs, role, plan } }
}
