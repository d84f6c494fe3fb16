/** The table of who can reach what, and the acceptance of ways around guards. */
import { commonMessages } from '../../../messages/en/common.ts'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { exposureMessages } from '../../../messages/en/exposure.ts'
import { coded, messageAt, type Message } from '../../../messages/message.ts'
import { actorOf } from '../../api/auth/guard.ts'
import { problem } from '../../api/contract/problems.ts'
import { refused } from '../../api/contract/refusal.ts'
import { submitAsCaller } from '../../api/core/change.ts'
import type { NodeContext } from '../../api/core/context.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { parseJson } from '../../base/json/parse.ts'
import { jsonBody } from '../../base/slices/json.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { mapSteps } from '../../base/slices/steps.ts'
import { tableOf } from '../../changes/exposure/table.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import { exposureRecordsLevel, recordLimits, type RecordWrite } from '../../state/records.ts'
import { AcceptanceBody, Exposure, ExposureQuery, FindingParameter } from './api-exposure-schemas.ts'
import { ExposureService } from './service/exposure.ts'

type Acceptance = Exposure['findings'][number]['accepted']

/** Above this, the acceptances of ways that no longer exist are removed. */
const maxKeptAcceptances = recordLimits.records / 2

export function exposureRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  routes.get(
    '/exposure',
    {
      access: 'viewer',
      summary: 'The guards between clients and servers for each name, listener and path, and the ways around them',
      description: 'It is computed from the configuration. No request is sent.',
      querystring: ExposureQuery,
      response: { 200: Exposure },
    },
    async ({ query }, reply) => {
      const exposure = await exposureOf(context, query.host?.toLowerCase().replace(/\.$/, ''))
      return reply.type('application/json; charset=utf-8').send(jsonBody(exposure))
    },
  )

  routes.put(
    '/exposure/accepted/:id',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Accept a way around a guard, so that it is no longer reported',
      params: FindingParameter,
      body: AcceptanceBody,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const { id } = request.params
      const survey = await context.services.get(ExposureService).survey(context.state().document)
      const ways = new Map([...survey.ways.values()].flat().map((way) => [way.id, way.message]))
      const way = ways.get(id)
      if (way === undefined) return problem(reply, 'not-found', exposureMessages.noFinding({ id }))
      const { comment = '' } = request.body
      const acceptance: Acceptance = { by: actorOf(request, context).name, atEpochMs: Date.now(), comment }
      const { entries } = context.state().records('exposure')
      const stale = entries.size < maxKeptAcceptances ? [] : [...entries.keys()].filter((key) => !ways.has(key))
      const writes = [{ key: id, value: JSON.stringify(acceptance) }, ...stale.map((key) => ({ key, value: null }))]
      return commit(
        reply,
        context,
        'exposure.accept',
        exposureMessages.withId({ effect: way, id }),
        writes.slice(0, recordLimits.writes),
      )
    },
  )

  routes.delete(
    '/exposure/accepted/:id',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Report an accepted way around a guard again',
      params: FindingParameter,
      response: { 204: { type: 'null' } },
    },
    async ({ params: { id } }, reply) => {
      if (!context.state().records('exposure').entries.has(id))
        return problem(reply, 'not-found', exposureMessages.notAccepted({ id }))
      return commit(reply, context, 'exposure.revoke', exposureMessages.revoked({ id }), [{ key: id, value: null }])
    },
  )
}

const withText = <Item extends { readonly message: Message }>({ message, ...item }: Item) => ({
  ...item,
  ...coded('text', message),
})

async function exposureOf(context: NodeContext, host: string | undefined): Promise<Exposure> {
  const { document, revision, level } = context.state()
  const survey = await context.services.get(ExposureService).survey(document)
  const { rows, notChecked } = await inSlices(tableOf(survey, host))
  const { entries } = context.state().records('exposure')
  const withUnknownHosts = new Set(rows.filter((row) => row.host === '').map(({ listener }) => listener))
  const findings = [...survey.ways.values()]
    .flat()
    .filter(
      (way) =>
        host === undefined ||
        [way.host, ...way.guardedHosts].some((name) => routeHostCovers(name, host)) ||
        (way.guardedHosts.includes('') && way.host === '' && withUnknownHosts.has(way.listener)),
    )
    .map(({ guardedHosts: _hosts, ...way }) => ({
      ...withText(way),
      accepted: (parseJson(entries.get(way.id)?.value ?? 'null') ?? null) as Acceptance,
    }))
  return {
    revision,
    rows: await inSlices(mapSteps(rows, (row) => ({ ...row, guards: row.guards.map(withText) }))),
    findings,
    notChecked: notChecked.map(withText),
    canAccept: level >= exposureRecordsLevel,
  }
}

/** Records are not audited, so an audit entry comes first. */
async function commit(
  reply: FastifyReply,
  context: NodeContext,
  action: string,
  detail: Message,
  writes: readonly RecordWrite[],
): Promise<FastifyReply> {
  const level = exposureRecordsLevel
  if (
    (await submitAsCaller(reply, context, { kind: 'audit', level, action, ...coded('detail', detail) })) === undefined
  )
    return reply
  const result = await context.submit({
    kind: 'records',
    level,
    actor: actorOf(reply.request, context),
    table: 'exposure',
    writes,
  })
  if (!result.ok) return refused(reply, result.refusal)
  if (result.outcome.code === 'ok' || result.outcome.code === 'duplicate') return reply.code(204).send()
  return problem(reply, 'invalid-request', commonMessages.verbatim({ text: messageAt(result.outcome, 'detail') }))
}
