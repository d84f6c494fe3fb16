/** Tests the outbound proxy settings. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { Pace } from '../../api/auth/rate-limit.ts'
import { invalidField, problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { closed } from '../../config/schema/base/parts.ts'
import { OutboundTest } from './api-schemas.ts'
import { outboundMessages } from './messages/en.ts'
import { OutboundService } from './service/service.ts'

export function outboundRoutes(app: FastifyInstance, { context, log, now }: RouteOptions): void {
  const pace = new Pace(30, 1000)
  routesOf(app, 'cluster').post(
    '/outbound-proxy/test',
    {
      access: 'administrator',
      summary: 'Send a HEAD request from this node, with the applied outbound proxy settings',
      description: 'A failed test also has status 200.',
      body: Type.Object({ url: Type.String({ maxLength: 2000, description: 'An http or https URL.' }) }, closed),
      response: { 200: OutboundTest },
    },
    async (request, reply) => {
      const url = URL.parse(request.body.url)
      if (url === null || !['http:', 'https:'].includes(url.protocol))
        return invalidField(reply, outboundMessages.testUrl(), '/url', outboundMessages.testUrl())
      const { name } = identityOfRequest(request)
      const retryAfterMs = pace.take(name, now())
      if (retryAfterMs > 0) return problem(reply, 'too-many-requests', apiMessages.tooManyTrials(), { retryAfterMs })
      log('info', 'outbound-proxy.test', { user: name, host: url.host })
      return context.services.get(OutboundService).test(url)
    },
  )
}
