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
import { causesOf, describeWays } from '../../changes/exposure/causes.ts'
import type { Survey, WayAround } from '../../changes/exposure/findings.ts'
import { tableOf } from '../../changes/exposure/table.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import { recordLimits, type RecordWrite } from '../../state/records.ts'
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
      const survey = await context.services.get(ExposureService).survey(context.state().active)
      const ways = new Map([...survey.ways.values()].flat().map((way) => [way.id, way]))
      const named = waysWithId(context, survey, id)
      if (named.length === 0) return problem(reply, 'not-found', exposureMessages.noFinding({ id }))
      const { comment = '' } = request.body
      const acceptance: Acceptance = { by: actorOf(request, context).name, atEpochMs: Date.now(), comment }
      const { entries } = context.state().records('exposure')
      const stale = entries.size < maxKeptAcceptances ? [] : [...entries.keys()].filter((key) => !ways.has(key))
      const value = JSON.stringify(acceptance)
      const writes = [...named.map((way) => ({ key: way.id, value })), ...stale.map((key) => ({ key, value: null }))]
      return commit(
        reply,
        context,
        'exposure.accept',
        exposureMessages.withId({ effect: describeWays(named), id }),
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
      const { entries } = context.state().records('exposure')
      // The record of a way that no longer exists can be removed too.
      const survey = entries.has(id)
        ? undefined
        : await context.services.get(ExposureService).survey(context.state().active)
      const keys = survey === undefined ? [id] : waysWithId(context, survey, id).map((way) => way.id)
      const writes = keys.filter((key) => entries.has(key)).map((key) => ({ key, value: null }))
      if (writes.length === 0) return problem(reply, 'not-found', exposureMessages.notAccepted({ id }))
      return commit(reply, context, 'exposure.revoke', exposureMessages.revoked({ id }), writes)
    },
  )
}

/** The ways of a finding, or a single one of them. */
function waysWithId(context: NodeContext, survey: Survey, id: string): readonly WayAround[] {
  const { entries } = context.state().records('exposure')
  const causes = causesOf(survey, (key) => entries.has(key))
  const single = causes.flatMap(({ ways }) => ways).filter((way) => way.id === id)
  return causes.find((cause) => cause.id === id)?.ways ?? single
}

const withText = <Item extends { readonly message: Message }>({ message, ...item }: Item) => ({
  ...item,
  ...coded('text', message),
})

const placeOfWay = ({ id, host, listener, url }: WayAround) => ({ id, host, listener, url })

async function exposureOf(context: NodeContext, host: string | undefined): Promise<Exposure> {
  const { active, revision } = context.state()
  const survey = await context.services.get(ExposureService).survey(active)
  const { rows, notChecked } = await inSlices(tableOf(survey, host))
  const { entries } = context.state().records('exposure')
  const withUnknownHosts = new Set(rows.filter((row) => row.host === '').map(({ listener }) => listener))
  const concerns = (way: WayAround): boolean =>
    host === undefined ||
    [way.host, ...way.guardedHosts].some((name) => routeHostCovers(name, host)) ||
    (way.guardedHosts.includes('') && way.host === '' && withUnknownHosts.has(way.listener))
  const findings = causesOf(survey, (id) => entries.has(id)).flatMap(({ id, ways }) => {
    const first = ways.find((way) => way.host === host) ?? ways.find(concerns)
    if (first === undefined) return []
    const others = ways.filter((way) => way !== first)
    return {
      ...placeOfWay(first),
      id,
      guardedUrl: first.guardedUrl,
      ...coded('text', describeWays([first, ...others])),
      ways: [first, ...others].map((way) => ({ ...placeOfWay(way), ...coded('text', way.message) })),
      accepted: (parseJson(entries.get(first.id)?.value ?? 'null') ?? null) as Acceptance,
    }
  })
  return {
    revision,
    rows: await inSlices(mapSteps(rows, (row) => ({ ...row, guards: row.guards.map(withText) }))),
    findings,
    notChecked: notChecked.map(withText),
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
  if ((await submitAsCaller(reply, context, { kind: 'audit', action, ...coded('detail', detail) })) === undefined)
    return reply
  const result = await context.submit({
    kind: 'records',
    actor: actorOf(reply.request, context),
    table: 'exposure',
    writes,
  })
  if (!result.ok) return refused(reply, result.refusal)
  if (result.outcome.code === 'ok' || result.outcome.code === 'duplicate') return reply.code(204).send()
  return problem(reply, 'invalid-request', commonMessages.verbatim({ text: messageAt(result.outcome, 'detail') }))
}
