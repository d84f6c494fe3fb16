/** Requests that Haechi refused or failed: the recent ones, and one by its reference id. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import type { Message } from '../../../messages/message.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { invalidField, problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { readAddress } from '../../config/values/address.ts'
import { errorKinds } from '../../traffic/proxy/shared/error-codes.ts'
import { fixedResponse, memberResponse } from '../../traffic/proxy/telemetry/refusal-record.ts'
import { Explanation, ReferenceParams, RefusalFilter, RefusalsView } from './api-schemas.ts'
import { explainMessages } from './messages/en.ts'
import { ExplainService, withoutClient } from './service/service.ts'
import { hasRole } from '../../changes/authorization/principal.ts'

const invalid = (reply: FastifyReply, field: string, message: Message): FastifyReply =>
  invalidField(reply, message, field, message)

export function explainRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'logs')
  routes.get(
    '/refusals',
    {
      access: 'viewer',
      summary: 'Refused and failed requests of all nodes, newest first',
      querystring: RefusalFilter,
      response: { 200: RefusalsView },
    },
    async (request, reply) => {
      const { client, status, cause = fixedResponse, since = 0, until = Infinity } = request.query
      // As in the top lists, client addresses are for operators.
      const isViewer = !hasRole(identityOfRequest(request), 'operator')
      if (isViewer && client !== undefined) return problem(reply, 'forbidden', explainMessages.clientFilterForbidden())
      const read = client === undefined ? undefined : readAddress(client.replace(/^::ffff:(?=\d+\.)/i, ''))
      if (read?.ok === false) return invalid(reply, '/query/client', explainMessages.invalidClient())
      if (status !== undefined && !/^[2-5](\d\d|xx)$/.test(status))
        return invalid(reply, '/query/status', explainMessages.invalidStatus())
      if (cause !== fixedResponse && cause !== memberResponse && !Object.hasOwn(errorKinds, cause))
        return invalid(reply, '/query/cause', explainMessages.unknownCause({ cause }))
      if (until < since) return invalid(reply, '/query/until', explainMessages.endBeforeStart())
      const view = await context.services
        .get(ExplainService)
        .list({ ...request.query, ...(read && { client: read.address }) })
      return isViewer ? { ...view, refusals: view.refusals.map(withoutClient) } : view
    },
  )

  routes.get(
    '/refusals/:id',
    {
      access: 'viewer',
      summary: 'Explain a request by its reference id',
      description: 'If no reachable node has the record, `record` is null and the other fields come from the id.',
      params: ReferenceParams,
      response: { 200: Explanation },
    },
    async (request, reply) => {
      const { id } = request.params
      if (!/^[0-9a-f]{32}$/i.test(id)) return invalid(reply, '/params/id', explainMessages.invalidId())
      const withClient = hasRole(identityOfRequest(request), 'operator')
      const explanation = await context.services.get(ExplainService).explain(id, withClient)
      return explanation ?? problem(reply, 'not-found', explainMessages.unknownId())
    },
  )
}
