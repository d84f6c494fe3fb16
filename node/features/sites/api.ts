/** The routes of sites. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { jsonBody } from '../../base/slices/json.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { HostParameter, Site } from './api-schemas.ts'
import { siteMessages } from './messages/en.ts'
import { siteOf, sitesOf } from './site.ts'

export function siteRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  routes.get(
    '/sites',
    {
      access: 'viewer',
      summary: 'All sites',
      description:
        'One entry for each name in the `hosts` of an HTTP route, and each served name in `sites`. Further names of a site have `aliasOf`.',
      response: { 200: Type.Array(Site) },
    },
    async (_request, reply) => {
      const sites = await inSlices(sitesOf(context.state().active.expanded))
      return reply.type('application/json; charset=utf-8').send(jsonBody(sites))
    },
  )

  routes.get(
    '/sites/:host',
    { access: 'viewer', summary: 'One site', params: HostParameter, response: { 200: Site } },
    ({ params: { host } }, reply) =>
      siteOf(context.state().active.expanded, host) ?? problem(reply, 'not-found', siteMessages.noSite({ host })),
  )
}
