/** The routes for the traffic and the certificates of a site. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { viewOf } from '../../api/routes/config/certificates.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { ClosedObject } from '../../config/schema/base/parts.ts'
import { HostParameter } from './api-schemas.ts'
import { SiteCertificate, SiteTraffic, TrafficRange } from './api-status-schemas.ts'
import { siteMessages } from './messages/en.ts'
import { selectionOf, storeOf } from './served-certificate.ts'
import { SiteTrafficService } from './service/traffic.ts'
import { siteOf } from './site.ts'

const Query = ClosedObject({ range: Type.Optional(TrafficRange) })

export function siteStatusRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  routes.get(
    '/sites/:host/traffic',
    {
      access: 'viewer',
      summary: 'The traffic of a site over time, summed over all nodes',
      description: 'The default range is `1h`. A route with several hosts counts in full for each of them.',
      params: HostParameter,
      querystring: Query,
      response: { 200: SiteTraffic },
    },
    async ({ params: { host }, query: { range = '1h' } }, reply) => {
      const site = siteOf(context.state().document, host)
      if (site === undefined) return problem(reply, 'not-found', siteMessages.noSite({ host }))
      return context.services.get(SiteTrafficService).view(site.host, range)
    },
  )

  routes.get(
    '/sites/:host/certificates',
    {
      access: 'viewer',
      topic: 'certificates',
      summary: 'The certificate that each https listener has for a site',
      params: HostParameter,
      response: { 200: Type.Array(SiteCertificate) },
    },
    async ({ params: { host } }, reply) => {
      const state = context.state()
      const site = siteOf(state.document, host)
      if (site === undefined) return problem(reply, 'not-found', siteMessages.noSite({ host }))
      const store = storeOf(state.certificates)
      const found: SiteCertificate[] = []
      for (const { name, tls } of state.document.listeners) {
        if (tls === undefined || !site.listeners.some((listener) => listener.name === name)) continue
        const select = await inSlices(selectionOf(tls, store))
        const stored = state.certificate(select(site.host) ?? '')
        if (stored === undefined) found.push({ listener: name, certificate: null })
        else {
          const { usedBy: _, ...certificate } = viewOf(stored, new Map())
          found.push({ listener: name, certificate })
        }
      }
      return found
    },
  )
}
