/** Routes for the register of deadlines and outside services. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { jsonBody } from '../../../base/slices/json.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import { providerSecretPath } from '../../../config/schema/secret-dates.ts'
import { secretsByPath } from '../../../config/schema/secrets.ts'
import { ExpiryQuery, ExpiryView } from '../../../observe/dependencies/schemas.ts'
import { expiryView } from '../../../observe/findings/expiry-view.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'

export function expiryRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')

  routes.get(
    '/expiry',
    {
      access: 'viewer',
      summary: 'What expires and which outside services are used, in date order',
      querystring: ExpiryQuery,
      response: { 200: ExpiryView },
    },
    async ({ query }, reply) => {
      const view = await inSlices(expiryView(await context.assessment(), query))
      return reply.type('application/json; charset=utf-8').send(jsonBody(view))
    },
  )

  routes.get(
    '/expiry/secrets',
    {
      access: 'viewer',
      summary: 'The paths of the secrets whose date `secretDates` can note',
      response: { 200: Type.Array(Type.String()) },
    },
    (_request, reply) => {
      const { document, provider } = context.state()
      return reply.send([...(provider === undefined ? [] : [providerSecretPath]), ...secretsByPath(document).keys()])
    },
  )
}
