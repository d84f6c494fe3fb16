/** Lists, confirms and dismisses the watches of guarded and confirmed changes. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../../messages/en/api.ts'
import { watchMessages } from '../../../../messages/en/watch.ts'
import { coded } from '../../../../messages/message.ts'
import type { Watch } from '../../../state/watches.ts'
import { WatchService } from '../../../changes/guarded-apply/service.ts'
import { actorOf, identityOfRequest } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { RevisionParameter } from '../../contract/schemas/config.ts'
import { WatchView } from '../../contract/schemas/watches.ts'
import { submitAsCaller } from '../../core/change.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { documentsAround } from '../../../changes/revert.ts'
import { authorize } from '../../../changes/authorization/authorize.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { changeRights } from '../../../changes/authorization/grant-scope.ts'
import { grantMessages } from '../../../../messages/en/grants.ts'

export function watchRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const find = (revision: number): Watch | undefined => context.state().watches.find((one) => one.revision === revision)
  const viewOf = (watch: Watch): WatchView => {
    const { plan: _plan, role: _role, elapsedMs: _elapsedMs, ...shown } = watch
    const leftMs = (watch.confirmWithinMs || watch.guardMs) - context.services.get(WatchService).elapsedMs(watch)
    return {
      ...shown,
      revertedBy: watch.revertedBy || null,
      remainingMs: watch.state === 'watching' ? Math.max(0, leftMs) : 0,
    }
  }

  /** A user also counts as the author of the changes of the user's tokens. False if an error response was sent. */
  const isAuthorOrOperator = (reply: FastifyReply, { revision, author }: Watch): boolean => {
    const isAuthor = `${author}/`.startsWith(`${actorOf(reply.request, context).name}/`)
    if (isAuthor || hasRole(identityOfRequest(reply.request), 'operator')) return true
    problem(reply, 'forbidden', grantMessages.foreignWatch({ revision, author }))
    return false
  }

  /** Whether the caller could make the watched change. False if an error response was sent. */
  const mayMake = async (reply: FastifyReply, { revision }: Watch): Promise<boolean> => {
    const documents = await documentsAround(revision, context)
    if ('missing' in documents) {
      problem(reply, 'not-found', documents.missing)
      return false
    }
    const { active } = context.state()
    const denial = authorize(
      identityOfRequest(reply.request),
      active.next(documents.before),
      active.next(documents.after),
    )
    if (denial !== undefined) problem(reply, 'forbidden', apiMessages.unchanged({ cause: denial.skipped }))
    return denial === undefined
  }

  routes.get(
    '/config/watches',
    {
      access: 'viewer',
      summary: 'The last 50 changes with `guard` or `confirmWithin`, newest first',
      response: { 200: Type.Array(WatchView) },
    },
    () => context.state().watches.map(viewOf),
  )

  routes.post(
    '/config/watches/:revision/confirm',
    {
      access: 'operator',
      needsQuorum: true,
      grant: changeRights,
      summary: 'Keep a watched revision',
      description:
        'Also ends its guard. Only an administrator can confirm a change to administrator-only settings. The request can be repeated, but fails with 404 if the watch has ended in another way.',
      params: RevisionParameter,
      response: { 200: WatchView },
    },
    async (request, reply) => {
      const { revision } = request.params
      const watch = find(revision)
      if (watch === undefined) return problem(reply, 'not-found', watchMessages.none({ revision }))
      if (!isAuthorOrOperator(reply, watch)) return reply
      if (watch.state === 'confirmed') return viewOf(watch)
      if (!hasRole(identityOfRequest(request), watch.role) && !(await mayMake(reply, watch))) return reply
      const reason = coded('reason', watchMessages.confirmed({ name: actorOf(request, context).name }))
      const outcome = await submitAsCaller(reply, context, {
        kind: 'watch-end',
        revision,
        outcome: 'confirmed',
        ...reason,
      })
      return outcome === undefined ? reply : viewOf(find(revision) ?? watch)
    },
  )

  routes.post(
    '/config/watches/:revision/dismiss',
    {
      access: 'operator',
      needsQuorum: true,
      grant: changeRights,
      summary: 'End the alarm of a revision that has failed its watch',
      params: RevisionParameter,
      response: { 200: WatchView },
    },
    async ({ params: { revision } }, reply) => {
      const watch = find(revision)
      if (watch === undefined) return problem(reply, 'not-found', watchMessages.none({ revision }))
      if (!isAuthorOrOperator(reply, watch)) return reply
      if (!hasRole(identityOfRequest(reply.request), 'operator') && !(await mayMake(reply, watch))) return reply
      const outcome = await submitAsCaller(reply, context, { kind: 'watch-dismiss', revision })
      return outcome === undefined ? reply : viewOf({ ...watch, alarm: false })
    },
  )
}
