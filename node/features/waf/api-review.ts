/** The review of a site in `detect` mode: its proposals, and the change that accepts them. */
import { isIP } from 'node:net'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { coded } from '../../../messages/message.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyDocument, changeRoutesOf, invalid, refuseChange } from '../../api/routes/config/config.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { hasRole } from '../../changes/authorization/principal.ts'
import type { Problem } from '../../config/schema/document.ts'
import { checkSteps } from '../../config/validate.ts'
import { clientNameOf } from '../../traffic/proxy/shared/client-name.ts'
import { WafReviewQuery, WafReviewRequest, WafReviewView } from './api-schemas.ts'
import { wafMessages } from './messages/en.ts'
import { routeKey } from './review/evidence.ts'
import { review } from './review/review.ts'
import { exclusionsOf, findSite, tuned } from './review/site.ts'
import { WafService } from './service/service.ts'
import { checkChange } from '../../changes/plan.ts'
import { callerOf } from '../../api/core/change.ts'

const refuse = (reply: FastifyReply, fault: Problem): FastifyReply =>
  problem(reply, 'invalid-request', fault.messageCoded!, { problems: [fault] })

export function addReviewRoute(app: FastifyInstance, { context }: RouteOptions): void {
  routesOf(app, 'waf').get(
    '/waf/review',
    {
      access: 'viewer',
      summary: 'The exclusions that a site needs before its WAF blocks, from its traffic in detect mode',
      querystring: WafReviewQuery,
      response: { 200: WafReviewView },
    },
    async (request, reply) => {
      const isViewer = !hasRole(identityOfRequest(request), 'operator')
      const trusted = request.query.trust?.split(',').map((text) => text.replace(/::\/64$/, '::')) ?? []
      if (isViewer && trusted.length > 0) return problem(reply, 'forbidden', wafMessages.clientFilterForbidden())
      const text = trusted.find((address) => isIP(address) === 0)
      if (text !== undefined)
        return refuse(reply, { field: '/trust', ...coded('message', wafMessages.notAnAddress({ text })) })
      const { document, revision } = context.state()
      const site = findSite(document, request.query)
      if ('field' in site) return refuse(reply, site)
      const routes = site.parts.map(({ listener, route }) => routeKey(listener.name, route?.name ?? ''))
      const { items, missing } = await context.services.get(WafService).evidence(routes)
      const result = await inSlices(review(items, exclusionsOf(site), trusted.map(clientNameOf)))
      const shown = <Item>(item: Item): Item => (isViewer ? { ...item, addresses: [] } : item)
      const mode: WafReviewView['mode'] = site.parts.every(({ waf }) => waf.mode === 'block') ? 'block' : 'detect'
      const lists = { proposals: result.proposals.map(shown), setAside: result.setAside.map(shown) }
      return { revision, hosts: site.hosts, mode, ...result, ...lists, missing }
    },
  )
}

export function addAcceptRoute(app: FastifyInstance, options: RouteOptions): void {
  const { context } = options
  changeRoutesOf(app, context).post(
    '/waf/review',
    {
      topic: 'waf',
      summary: 'Add the accepted exclusions to a site and switch its WAF to block mode, as one revision',
      description: 'Before a switch, the nodes load the exclusions, which takes a few seconds.',
      body: WafReviewRequest,
    },
    async (request, reply, expected) => {
      const { exclusions, block = false } = request.body
      const active = context.state().document
      const site = findSite(active, request.body)
      if ('field' in site) return refuse(reply, site)
      const document = tuned(active, site, exclusions, block)
      if ('field' in document) return refuse(reply, document)
      const checked = await inSlices(checkSteps(document, active))
      if (!checked.ok) return invalid(reply, checked.problems)
      if (block && (request.query as { dryRun?: boolean }).dryRun !== true) {
        // A change that will be refused must not replace engines.
        const draft = { source: 'written', document: checked.document, revision: expected } as const
        const change = checkChange(context, { ...draft, ...callerOf(request), dryRun: true })
        if (!('document' in change)) return refuseChange(reply, context, expected, change)
        const ruleSets = [...new Set(site.parts.map(({ waf }) => waf.ruleSet ?? ''))]
        const nodes = await context.services.get(WafService).preload({ ruleSets, exclusions })
        if (nodes.length > 0)
          return problem(reply, 'not-ready', wafMessages.notPreloaded({ nodes }), { retryAfterMs: 1000 })
      }
      return applyDocument(request, reply, options, expected, checked.document)
    },
  )
}
