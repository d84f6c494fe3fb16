/** Reverts one revision, and keeps the later ones. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { sentences } from '../../../../messages/en/common.ts'
import { watchMessages } from '../../../../messages/en/watch.ts'
import { actorOf, identityOfRequest } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { ChangeQuery, RevisionParameter } from '../../contract/schemas/config.ts'
import { RevertPreview } from '../../contract/schemas/watches.ts'
import { conflict, baseOf, callerOf } from '../../core/change.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { changeRoutesOf, applyPlan, refuseChange } from './config.ts'
import { undoTarget, revertDraft, type RevertObstacle } from '../../../changes/revert.ts'
import { writersMessages } from '../../../../messages/en/writers.ts'
import { controllerActorName } from '../../../state/revisions/controller-changes.ts'
import { UndoTarget } from '../../contract/schemas/managers.ts'
import { managerOf, readWriter, writerHeaders } from '../../core/writer.ts'
import { changeRights } from '../../../changes/authorization/grant-scope.ts'
import { checkChange, planChange } from '../../../changes/plan.ts'

const path = '/config/revisions/:revision/revert'

export function revertRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, context)
  const isControllers = (revision: number): boolean =>
    context.state().findRevision(revision)?.author === controllerActorName

  routes.get(
    '/config/undo',
    {
      access: 'operator',
      grant: changeRights,
      summary: 'The newest revision by a person',
      description:
        'Skips those of controllers, managers and other API tokens. With Haechi-Manager: the newest of that manager.',
      headers: { type: 'object', properties: { 'haechi-manager': writerHeaders['haechi-manager'] } },
      response: { 200: UndoTarget },
    },
    (request, reply) => {
      if (readWriter(reply) === undefined) return reply
      const target = undoTarget(context.state(), actorOf(request, context).name, managerOf(request))
      if (target === undefined) return problem(reply, 'revert-conflict', writersMessages.nothingToUndo())
      return { revision: target.revision, author: target.author, comment: target.comment }
    },
  )

  routes.get(
    path,
    {
      access: 'operator',
      grant: changeRights,
      summary: 'The configuration without the changes of one revision',
      description: 'Changes nothing, and is refused for the same reasons as the revert itself.',
      params: RevisionParameter,
      response: { 200: RevertPreview },
    },
    async (request, reply) => {
      if (isControllers(request.params.revision))
        return problem(reply, 'revert-conflict', writersMessages.controllerRevision(request.params))
      const draft = await revertDraft(request.params.revision, context)
      if (!('document' in draft)) return refuse(reply, request.params.revision, draft)
      const checked = checkChange(context, { ...draft, principal: identityOfRequest(request) })
      if ('problems' in checked) return refuse(reply, request.params.revision, checked)
      if (!('next' in checked)) return refuseChange(reply, context, draft.revision, checked)
      const { revision, next, changes } = checked
      return reply
        .type('application/json; charset=utf-8')
        .serializer(JSON.stringify)
        .send({ revision, document: next.stored, changes })
    },
  )

  changeRoutes.post(
    path,
    {
      grant: changeRights,
      summary: 'Revert one revision, and keep the later ones',
      description: 'If a later revision has changed or needs the same settings, `revert-conflict` lists them.',
      params: RevisionParameter,
      querystring: ChangeQuery,
    },
    async (request, reply, expected) => {
      const { revision } = request.params
      if (isControllers(revision))
        return problem(reply, 'revert-conflict', writersMessages.controllerRevision({ revision }))
      const draft = await revertDraft(revision, context)
      const current = context.state().revision
      if (baseOf(request) === undefined && expected !== current) return conflict(reply, expected, current)
      if (!('document' in draft)) return refuse(reply, revision, draft)
      const plan = await planChange(context, { ...draft, ...callerOf(request), returnsEarlier: true })
      if ('problems' in plan) return refuse(reply, revision, plan)
      if (!('next' in plan)) return refuseChange(reply, context, expected, plan)
      const comment = sentences([watchMessages.reverts({ revision }), request.query.comment ?? '']).text
      return applyPlan(reply, context, plan, comment)
    },
  )
}

function refuse(reply: FastifyReply, revision: number, obstacle: RevertObstacle): FastifyReply {
  if ('missing' in obstacle) return problem(reply, 'not-found', obstacle.missing)
  if ('overlaps' in obstacle)
    return problem(reply, 'revert-conflict', watchMessages.conflict({ revision }), { problems: obstacle.overlaps })
  return problem(reply, 'revert-conflict', watchMessages.invalidResult({ revision }), {
    problems: obstacle.problems.slice(0, 100),
  })
}
