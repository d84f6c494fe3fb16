/** Drill routes: the available drills, the running one, and past results. `node/operations/drills` runs them. */
import { randomUUID } from 'node:crypto'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { sentences } from '../../../../messages/en/common.ts'
import { codedList, messagesAt } from '../../contract/coded.ts'
import { drillPage } from '../../../operations/drills/page.ts'
import { drillKinds, drills, planDrill } from '../../../operations/drills/plan.ts'
import { began, DrillRecord, type StoredReport } from '../../../operations/drills/record.ts'
import { signed } from '../../../operations/drills/signature.ts'
import { codedEntry } from '../../../state/audit-content.ts'
import { submit } from '../../core/change.ts'
import { actorOf } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { DrillBody, DrillPageQuery, DrillParameter, DrillStarted } from '../../contract/schemas/cluster.ts'
import { DrillsView, SignedDrillReport } from '../../../operations/drills/schemas.ts'
import type { DrillsView as DrillsViewType } from '../../contract/types.ts'

export function drillRoutes(app: FastifyInstance, { context, log }: RouteOptions): void {
  const routes = routesOf(app, 'drills')
  const known = new DrillRecord()
  const record = (): DrillRecord => {
    known.follow(context.state())
    return known
  }
  const running = () => record().running(Date.now())

  routes.get(
    '/drills',
    {
      access: 'viewer',
      summary: 'Drills that can be run now, the one that runs, and the reports',
      response: { 200: DrillsView },
    },
    (): DrillsViewType => {
      const [now, overview] = [running(), context.overview(false)]
      return {
        drills: drillKinds.map((drill) => {
          const planned = planDrill(overview, drill, now !== undefined, context.state().active.effective)
          return {
            drill,
            ...drills[drill],
            ...codedList('obstacles', planned.ok ? [] : messagesAt(planned, 'obstacles')),
          }
        }),
        running:
          now === undefined
            ? null
            : {
                id: now.id,
                drill: now.drill,
                by: now.by,
                holder: now.holder,
                observer: now.observer,
                startedEpochMs: now.startedEpochMs,
                struckEpochMs: now.struckEpochMs,
              },
        reports: known.listed,
      }
    },
  )

  routes.post(
    '/drills',
    {
      access: 'administrator',
      summary: 'Run a drill on the cluster in service',
      description:
        'GET /drills describes the effect on clients. The drill starts within 15 s or not at all, and its report follows within three minutes.',
      body: DrillBody,
      response: { 202: DrillStarted },
    },
    async (request, reply) => {
      const { drill } = request.body
      const planned = planDrill(
        context.overview(false),
        drill,
        running() !== undefined,
        context.state().active.effective,
      )
      if (!planned.ok) return problem(reply, 'drill-refused', sentences(messagesAt(planned, 'obstacles')))
      const { plan } = planned
      const actor = actorOf(request, context)
      const id = randomUUID()
      log('info', began, { user: actor.name, from: actor.from, drill })
      const detail = codedEntry(auditMessages.drillBegan({ drill, holder: plan.holder, observer: plan.observer }), {
        id,
        drill,
        ...plan,
      })
      if ((await submit(context, { kind: 'audit', actor, action: began, ...detail }, reply)) === undefined) return reply
      if (running()?.id !== id) return problem(reply, 'drill-refused', apiMessages.concurrentDrill())
      return reply.code(202).send({ id })
    },
  )

  routes.get(
    '/drills/:id',
    {
      access: 'viewer',
      summary: 'The report of a drill, signed by the cluster',
      description: '`haechi drill verify` checks the signature. A report expires with its entries in the audit log.',
      params: DrillParameter,
      response: { 200: SignedDrillReport },
    },
    (request, reply) => {
      const found = stored(request.params.id, reply)
      return found === undefined ? reply : signed(found.report, found.signature, context.directory)
    },
  )

  routes.get(
    '/drills/:id/page',
    {
      access: 'viewer',
      summary: 'The report of a drill as a page',
      params: DrillParameter,
      querystring: DrillPageQuery,
      response: { 200: { description: 'A page', content: { 'text/html': { schema: { type: 'string' } } } } },
    },
    (request, reply) => {
      const found = stored(request.params.id, reply)
      if (found === undefined) return reply
      const before = known.reports
        .slice(known.reports.indexOf(found) + 1)
        .find(({ report }) => report.drill === found.report.drill && report.problem === '')
      return reply
        .type('text/html; charset=utf-8')
        .serializer(String)
        .send(drillPage(found, before?.report, request.query.language))
    },
  )

  function stored(id: string, reply: FastifyReply): StoredReport | undefined {
    const found = record().reports.find(({ report }) => report.id === id)
    if (found === undefined) problem(reply, 'not-found', apiMessages.noDrillReport({ id }))
    return found
  }
}
