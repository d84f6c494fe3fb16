/** The web application firewall: the state of its engines, its events, and adding an exclusion. */
import type { FastifyInstance } from 'fastify'
import { wafMessages } from './messages/en.ts'
import { withExclusion } from './add-exclusion.ts'
import { addAcceptRoute, addReviewRoute } from './api-review.ts'
import { withSite } from './event-site.ts'
import { withOffers } from './offers.ts'
import { WafEventFilter } from './service/views.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { problem } from '../../api/contract/problems.ts'
import { WafEventsView, WafExclusionRequest, WafStatusView } from './api-schemas.ts'
import { checkSteps } from '../../config/validate.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyDocument, invalid, changeRoutesOf } from '../../api/routes/config/config.ts'
import { WafService } from './service/service.ts'
import { hasRole } from '../../changes/authorization/principal.ts'

export function wafRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'waf')
  const changeRoutes = changeRoutesOf(app, options.context)
  const { context } = options

  routes.get(
    '/waf',
    {
      access: 'viewer',
      summary: 'The WAF rule sets in use and their engines, on all nodes',
      response: { 200: WafStatusView },
    },
    async (): Promise<WafStatusView> => {
      const { items, missing } = await context.services.get(WafService).status()
      return { ruleSets: items, missing }
    },
  )

  routes.get(
    '/waf/events',
    {
      access: 'viewer',
      summary: 'Requests that the WAF blocked or detected on all nodes, newest first',
      description:
        'Each node keeps 2,000 events of the cluster in memory. Each matched rule has the exclusion that would allow it, for the host and path pattern of the request.',
      querystring: WafEventFilter,
      response: { 200: WafEventsView },
    },
    async (request, reply) => {
      // As in the top lists, client addresses are for operators.
      const isViewer = !hasRole(identityOfRequest(request), 'operator')
      if (isViewer && request.query.client !== undefined)
        return problem(reply, 'forbidden', wafMessages.clientFilterForbidden())
      const { items, missing } = await context.services.get(WafService).events({ ...request.query })
      const document = context.state().active.expanded
      const events = items.map((event) => withOffers(withSite(event, document)))
      return { events: isViewer ? events.map((event) => ({ ...event, client: '***' })) : events, missing }
    },
  )

  changeRoutes.post(
    '/waf/exclusions',
    {
      topic: 'waf',
      summary: 'Add a WAF exclusion, as a new revision',
      description:
        'With `route`, it holds only for that route, even if the WAF is set on the listener or a site. An exclusion that exists changes nothing.',
      body: WafExclusionRequest,
    },
    async (request, reply, expected) => {
      const document = withExclusion(context.state().active, request.body)
      if ('field' in document)
        return problem(reply, 'invalid-request', document.messageCoded!, { problems: [document] })
      const checked = await inSlices(checkSteps(document, context.state().active))
      if (!checked.ok) return invalid(reply, checked.problems)
      return applyDocument(request, reply, options, expected, checked.document)
    },
  )

  addReviewRoute(app, options)
  addAcceptRoute(app, options)
}
