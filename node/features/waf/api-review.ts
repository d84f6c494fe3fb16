/** The review of a site in `detect` mode: its proposals, and the change that accepts them. */
import { isIP } from 'node:net'
import type { Static } from 'typebox'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { coded } from '../../../messages/message.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { problem } from '../../api/contract/problems.ts'
import type { ChangeQuery } from '../../api/contract/schemas/config.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyPlan, changeRoutesOf, invalid, refuseChange } from '../../api/routes/config/config.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { hasRole } from '../../changes/authorization/principal.ts'
import type { Problem } from '../../config/schema/document.ts'
import { checkSteps } from '../../config/validate.ts'
import { clientNameOf } from '../../traffic/proxy/shared/client-name.ts'
import { WafReviewQuery, WafReviewRequest, WafReviewView } from './api-schemas.ts'
import { wafMessages } from './messages/en.ts'
import { routeKey } from './review/evidence.ts'
import { commonRefusals, review } from './review/review.ts'
import { exclusionsOf, findSite, isBlocking, placeOf, uninspectedParts, type Site } from './review/site.ts'
import { tuned } from './review/tuning.ts'
import { WafService } from './service/service.ts'
import { checkChange, planChange } from '../../changes/plan.ts'
import { callerOf } from '../../api/core/change.ts'

const refuse = (reply: FastifyReply, fault: Problem): FastifyReply =>
  problem(reply, 'invalid-request', fault.messageCoded!, { problems: [fault] })

const routeKeysOf = ({ parts }: Site): string[] =>
  parts.map(({ listener, route }) => routeKey(listener.name, route?.name ?? ''))

export function addReviewRoute(app: FastifyInstance, { context }: RouteOptions): void {
  routesOf(app, 'waf').get(
    '/waf/review',
    {
      access: 'viewer',
      summary: 'The exclusions that a site needs before its WAF blocks, and its common refusals afterwards',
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
      const { active, revision } = context.state()
      const site = findSite(active.expanded, request.query)
      if ('field' in site) return refuse(reply, site)
      const service = context.services.get(WafService)
      const routes = routeKeysOf(site)
      const blocks = site.parts.some(({ all }) => all.some(({ mode }) => mode === 'block'))
      const [{ items, missing }, refused] = await Promise.all([
        service.evidence(routes),
        blocks ? service.refusals(routes) : [],
      ])
      const refusals = await inSlices(commonRefusals(refused, exclusionsOf(site)))
      const result = await inSlices(review(items, exclusionsOf(site), trusted.map(clientNameOf)))
      const shown = <Item>(item: Item): Item => (isViewer ? { ...item, addresses: [] } : item)
      const mode: WafReviewView['mode'] = isBlocking(site) ? 'block' : 'detect'
      const lists = {
        proposals: result.proposals.map(shown),
        setAside: result.setAside.map(shown),
        refusals: refusals.map(shown),
      }
      const nodes = items
        .map(({ node, ageMs }) => ({ node, sinceEpochMs: ageMs === null ? null : Date.now() - ageMs }))
        .sort((a, b) => a.node.localeCompare(b.node, 'en'))
      const uninspected = uninspectedParts(site).map(placeOf)
      return { revision, hosts: site.hosts, mode, uninspected, ...result, ...lists, nodes, missing }
    },
  )
}

export function addAcceptRoute(app: FastifyInstance, { context }: RouteOptions): void {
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
      const { active } = context.state()
      const site = findSite(active.expanded, request.body)
      if ('field' in site) return refuse(reply, site)
      const document = tuned(active, site, { exclusions, block })
      if ('field' in document) return refuse(reply, document)
      const checked = await inSlices(checkSteps(document, active))
      if (!checked.ok) return invalid(reply, checked.problems)
      const { dryRun, guard, acceptRefusals, comment = '' } = request.query as Static<typeof ChangeQuery>
      const draft = { source: 'written', document: checked.document, revision: expected } as const
      const service = context.services.get(WafService)
      if (block && dryRun !== true) {
        // A change that will be refused must not replace engines.
        const change = checkChange(context, { ...draft, ...callerOf(request), dryRun: true })
        if (!('next' in change)) return refuseChange(reply, context, expected, change)
        const ruleSets = [...new Set(site.parts.flatMap(({ all }) => all.map(({ ruleSet = '' }) => ruleSet)))]
        const nodes = await service.preload({ ruleSets, exclusions })
        if (nodes.length > 0)
          return problem(reply, 'not-ready', wafMessages.notPreloaded({ nodes }), { retryAfterMs: 1000 })
      }
      const plan = await planChange(context, { ...draft, ...callerOf(request) })
      if (!('next' in plan)) return refuseChange(reply, context, expected, plan)
      const expectsScans = block && guard !== undefined && acceptRefusals !== 'none'
      const evidence = expectsScans ? (await service.evidence(routeKeysOf(site))).items : []
      return applyPlan(reply, context, { ...plan, intendedRefusals: evidence.flatMap(({ scans }) => scans) }, comment)
    },
  )
}
