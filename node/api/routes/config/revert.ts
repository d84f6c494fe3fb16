/** Reverts one revision, and keeps the later ones. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { sentences } from '../../../../messages/en/common.ts'
import { watchMessages } from '../../../../messages/en/watch.ts'
import { actorOf, identityOfRequest } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { ChangeQuery, RevisionParameter } from '../../contract/schemas/config.ts'
import { RevertPreview } from '../../contract/schemas/watches.ts'
import { baseOf, conflict } from '../../core/change.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { commitDocument, changeRoutesOf } from './config.ts'
import { decideRevert, undoTarget, type RevertDecision } from '../../../changes/revert.ts'
import { writersMessages } from '../../../../messages/en/writers.ts'
import { controllerActorName } from '../../../state/controller-changes.ts'
import { UndoTarget } from '../../contract/schemas/managers.ts'
import { managerOf, readWriter, writerHeaders } from '../../core/writer.ts'
import { changeRights } from '../../../changes/authorization/grant-scope.ts'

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
      const { decision, basedOn: revision } = await decideRevert(
        request.params.revision,
        identityOfRequest(request),
        context,
      )
      if (!('document' in decision)) return refuse(reply, request.params.revision, decision)
      return reply
        .type('application/json; charset=utf-8')
        .serializer(JSON.stringify)
        .send({ revision, ...decision })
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
      const { decision, basedOn } = await decideRevert(revision, identityOfRequest(request), context)
      if (baseOf(request) === undefined && expected !== basedOn) return conflict(reply, expected, basedOn)
      if (!('document' in decision)) return refuse(reply, revision, decision)
      const comment = sentences([watchMessages.reverts({ revision }), request.query.comment ?? '']).text
      return commitDocument(request, reply, context, basedOn, decision, comment)
    },
  )
}

function refuse(
  reply: FastifyReply,
  revision: number,
  decision: Exclude<RevertDecision, { document: unknown }>,
): FastifyReply {
  if ('missing' in decision) return problem(reply, 'not-found', decision.missing)
  if ('forbidden' in decision) return problem(reply, 'forbidden', decision.forbidden)
  if ('conflicts' in decision)
    return problem(reply, 'revert-conflict', watchMessages.conflict({ revision }), { problems: decision.conflicts })
  return problem(reply, 'revert-conflict', watchMessages.invalidResult({ revision }), {
    problems: decision.problems.slice(0, 100),
  })
}
