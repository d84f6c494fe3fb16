/** Lists the monitors with their results, and runs one on request. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { routeHostCovers } from '../../config/values/host-patterns.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { Pace } from '../../api/auth/rate-limit.ts'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { ClosedObject, Name } from '../../config/schema/base/parts.ts'
import { MonitorResult, MonitorView } from './api-schemas.ts'
import { monitorMessages } from './messages/en.ts'
import { MonitorService } from './service/service.ts'
import { hostOf } from './values.ts'

export function monitorRoutes(app: FastifyInstance, { context, now }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  const pace = new Pace(30, 1000)
  const monitors = () => context.state().document.monitors ?? []

  routes.get(
    '/monitors',
    {
      access: 'viewer',
      summary: 'The synthetic monitors, with their last result and their availability over 30 days',
      querystring: ClosedObject({
        site: Type.Optional(Type.String({ maxLength: 253, description: 'Only the monitors of this host name.' })),
      }),
      response: { 200: Type.Array(MonitorView) },
    },
    ({ query: { site } }) =>
      monitors()
        .filter(({ url }) => site === undefined || routeHostCovers(site.toLowerCase(), hostOf(new URL(url))))
        .map((monitor) => context.services.get(MonitorService).view(monitor)),
  )

  routes.post(
    '/monitors/:name/run',
    {
      access: 'operator',
      needsActive: true,
      summary: 'Run a monitor now, on the node that normally runs it',
      description: 'If a run is in progress, the response is its result. A failed run also has status 200.',
      params: Type.Object({ name: Name }),
      response: { 200: MonitorResult },
    },
    async (request, reply) => {
      const { name } = request.params
      const monitor = monitors().find((one) => one.name === name)
      if (monitor === undefined) return problem(reply, 'not-found', monitorMessages.noMonitor({ name }))
      const retryAfterMs = pace.take(identityOfRequest(request).name, now())
      if (retryAfterMs > 0) return problem(reply, 'too-many-requests', apiMessages.tooManyTrials(), { retryAfterMs })
      const result = await context.services.get(MonitorService).runNow(monitor)
      return result ?? problem(reply, 'too-many-requests', monitorMessages.busy(), { retryAfterMs: 1000 })
    },
  )
}
