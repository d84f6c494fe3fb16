/** Routes for scheduled configuration changes. All users can list them; operators create and cancel them. */
import { randomBytes } from 'node:crypto'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../../messages/en/api.ts'
import { coded } from '../../../../messages/message.ts'
import { diffDocuments } from '../../../config/change/diff.ts'
import { migrate } from '../../../config/format/migrate.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import type { Schedule } from '../../../state/types.ts'
import { precondition, submitAsCaller, baseOf, callerOf, commitAsCaller } from '../../core/change.ts'
import { changeHeaders, invalid, maxDocumentBytes, refuseChange } from './config.ts'
import { withUnchangedSecrets } from './secret-comparison.ts'
import { readDocument } from '../../core/document.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { currentOf, refusalOf } from '../../../changes/scheduler.ts'
import {
  documentInput,
  ScheduleDetail,
  ScheduleParameter,
  ScheduleQuery,
  ScheduleView,
} from '../../contract/schemas/config.ts'
import type { ScheduleDetail as Detail, ScheduleView as View } from '../../contract/types.ts'
import { inTurn } from '../../../base/slices/slices.ts'
import { planChange } from '../../../changes/plan.ts'
import { intentOf } from '../../core/intent.ts'

const longestMs = 366 * 24 * 3600_000
const maxChanges = 200

export function scheduleRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const { context } = options
  const state = () => context.state()
  /** Cache the views, because comparing documents is slow and clients poll the list. */
  const views = new WeakMap<Schedule, { readonly revision: number; readonly view: View }>()

  function viewOf(schedule: Schedule): View {
    const { revision } = state()
    const known = views.get(schedule)
    if (known?.revision === revision) return known.view
    const { id, actor, atEpochMs, dueEpochMs, comment, baseRevision, refusal } = schedule
    const current = refusal === '' ? currentOf(schedule, context) : { reason: undefined }
    const base = state().findRevision(baseRevision)?.document
    const after = 'document' in current ? current.document : documentOf(schedule)
    const changes = diffDocuments(
      'document' in current ? state().document : (base ?? state().document),
      after,
      maxChanges,
    )
    const view = {
      id,
      author: actor.name,
      from: actor.from,
      atEpochMs,
      dueEpochMs,
      comment,
      baseRevision,
      changes,
      ...coded('obstacle', 'reason' in current ? current.reason : undefined),
      ...coded('refusal', refusalOf(schedule)),
    }
    views.set(schedule, { revision, view })
    return view
  }

  routes.get(
    '/config/schedules',
    { access: 'viewer', summary: 'Pending and refused scheduled changes', response: { 200: Type.Array(ScheduleView) } },
    () => Promise.all(state().schedules.map((schedule) => inTurn(() => viewOf(schedule)))),
  )

  routes.get(
    '/config/schedules/:id',
    {
      access: 'viewer',
      summary: 'One scheduled change with its document',
      description:
        'The document is as it was scheduled, based on `baseRevision`. A refused change is kept until it is deleted.',
      params: ScheduleParameter,
      response: { 200: ScheduleDetail },
    },
    (request, reply): Detail | FastifyReply => {
      const { id } = request.params
      const schedule = state().schedule(id)
      if (schedule === undefined) return problem(reply, 'not-found', apiMessages.noSchedule({ id }))
      return { ...viewOf(schedule), document: documentOf(schedule) }
    },
  )

  routes.post(
    '/config/schedules',
    {
      access: 'operator',
      needsQuorum: true,
      answerAgain: (entry, _request, reply) => {
        const schedule = state().schedule(entry?.detail.split(' ', 1)[0] ?? '')
        return schedule === undefined
          ? problem(reply, 'not-found', apiMessages.scheduleEnded())
          : reply.code(201).send(viewOf(schedule))
      },
      bodyLimit: maxDocumentBytes,
      summary: 'Schedule a replacement of the configuration (JSON or YAML)',
      description:
        'If-Match with the revision that the document is based on is required. What others change until then is kept. Where they change the same VIP, pool, listener, access list or other part, the change is refused when its time comes, and stays in the list with the reason. It is also refused when it then has a hard effect that is not in `accept`, or when the cluster cannot apply it within 15 minutes.',
      querystring: ScheduleQuery,
      headers: changeHeaders,
      body: documentInput,
      response: { 201: ScheduleView },
    },
    async (request, reply) => {
      const { dueEpochMs, comment = '' } = request.query
      const aheadMs = dueEpochMs - Date.now()
      if (aheadMs <= 0 || aheadMs > longestMs) {
        const message = aheadMs <= 0 ? apiMessages.timeInPast() : apiMessages.timeTooFar()
        return invalidField(reply, apiMessages.invalidTime({ message }), '/querystring/dueEpochMs', message)
      }
      const expected = await precondition(request, reply, context)
      if (expected === undefined) return reply
      const written = await readDocument(request.body, state().active)
      if (!written.ok) return invalid(reply, written.problems)
      const revision = baseOf(request)?.revision ?? expected
      const document = withUnchangedSecrets(request, context, written.document)
      const draft = { source: 'written', document, revision, intent: intentOf(request, context, written) } as const
      const plan = await planChange(context, { ...draft, ...callerOf(request), isScheduled: true })
      if (!('next' in plan)) return refuseChange(reply, context, expected, plan)
      const accept = plan.request.accept?.join(',')
      const scheduleId = randomBytes(4).toString('hex')
      const made = await commitAsCaller(reply, context, plan, {
        kind: 'schedule-put',
        scheduleId,
        dueEpochMs,
        comment,
        ...(accept && { accept }),
      })
      if (made === undefined) return reply
      const schedule = state().schedule(scheduleId)
      return schedule === undefined
        ? problem(reply, 'not-found', apiMessages.scheduleEnded())
        : reply.code(201).send({ ...viewOf(schedule), ...(plan.effects.length > 0 && { effects: plan.effects }) })
    },
  )

  routes.delete(
    '/config/schedules/:id',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Cancel a scheduled change, or delete a refused one',
      params: ScheduleParameter,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const outcome = await submitAsCaller(reply, context, { kind: 'schedule-cancel', scheduleId: request.params.id })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}

const documentOf = ({ text }: Schedule): ConfigurationDocument => migrate(JSON.parse(text)) as ConfigurationDocument
