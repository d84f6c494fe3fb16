/** Global load balancing: the state of sites and targets, the response that a client would get, and draining a site. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Static } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { gslbMessages } from './messages/en.ts'
import { messageAt, type Message } from '../../../messages/message.ts'
import { asciiHostName } from '../../config/typed-values.ts'
import { readAddress } from '../../config/values/address.ts'
import { readNetwork } from '../../config/values/cidr.ts'
import { canonicalName, maxNameLength } from '../../config/values/zone-name.ts'
import { invalidField, problem } from '../../api/contract/problems.ts'
import { GslbResolveQuery, GslbResolveView, GslbSiteChangeView, GslbSiteParams, GslbView } from './api-schemas.ts'
import { commitAsCaller } from '../../api/core/change.ts'
import type { NodeContext } from '../../api/core/context.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { gslbView, resolveView } from './api-views.ts'
import { GslbService } from './service/service.ts'
import { refuseChange } from '../../api/routes/config/config.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { madeFrom } from '../../changes/rebase.ts'
import { planChange } from '../../changes/plan.ts'
import { editBy } from '../../api/core/intent.ts'

export function gslbRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  routes.get(
    '/gslb',
    {
      access: 'viewer',
      summary: 'Sites, balanced names and their targets, as this node sees them',
      response: { 200: GslbView },
    },
    (): GslbView => gslbView(context.services.get(GslbService), context.state().document),
  )

  routes.get(
    '/gslb/resolve',
    {
      access: 'viewer',
      summary: 'The DNS response that a client would get from this node, and why',
      querystring: GslbResolveQuery,
      response: { 200: GslbResolveView },
    },
    ({ query }, reply): GslbResolveView | FastifyReply => {
      const name = canonicalName(asciiHostName(query.name.trim()))
      if (name.length > maxNameLength || !/^(\*|[\w-]{1,63})(\.[\w-]{1,63})*$/.test(name))
        return invalidQuery(reply, 'name', gslbMessages.expectedFullName())
      // Logs of dual-stack servers show IPv4 clients in the mapped form.
      const client = query.client.trim().replace(/^::ffff:(?=\d+\.)/i, '')
      const [address, network] = [readAddress(client.split('/')[0]!), readNetwork(client)]
      if (!address.ok) return invalidQuery(reply, 'client', messageAt(address, 'expected'))
      if (!network.ok) return invalidQuery(reply, 'client', messageAt(network, 'expected'))
      return resolveView(context.services.get(GslbService), name, query.type ?? 'A', address.address)
    },
  )

  for (const [action, summary] of [
    ['drain', 'Drain a site: it gets no clients while another target is up'],
    ['resume', 'End the drain of a site'],
  ] as const) {
    routes.post(
      `/gslb/sites/:site/${action}`,
      {
        access: 'operator',
        needsQuorum: true,
        summary,
        description: 'Sets `state` of the site in a new revision. The other sites learn of it with their next report.',
        params: GslbSiteParams,
        response: { 200: GslbSiteChangeView },
      },
      (request, reply) => changeSite(request, reply, context, action),
    )
  }
}

function invalidQuery(reply: FastifyReply, field: string, expected: Message | string): FastifyReply {
  return invalidField(
    reply,
    gslbMessages.invalidParameter({ field }),
    `/query/${field}`,
    apiMessages.expected({ expected }),
  )
}

async function changeSite(
  { params: { site } }: FastifyRequest<{ Params: Static<typeof GslbSiteParams> }>,
  reply: FastifyReply,
  context: NodeContext,
  action: 'drain' | 'resume',
): Promise<GslbSiteChangeView | FastifyReply> {
  const { document, revision } = context.state()
  const { gslb } = document
  const found = gslb?.sites.find(({ name }) => name === site)
  if (gslb === undefined || found === undefined)
    return problem(reply, 'not-found', apiMessages.noObject({ kind: gslbMessages.site(), name: site }))
  const state = action === 'drain' ? 'drain' : 'enabled'
  const known =
    context.services
      .get(GslbService)
      .sites()
      .find(({ name }) => name === site)?.drainedBy ?? []
  const drainedBy = [...(action === 'drain' ? [gslb.site!] : []), ...known.filter((name) => name !== gslb.site)]
  if (found.state === state) return { site, revision, drainedBy }
  const sites = gslb.sites.map((one) => (one === found ? ({ ...one, state } as const) : one))
  const plan = await planChange(context, {
    principal: identityOfRequest(reply.request),
    source: 'stored',
    intent: editBy(reply.request, context),
    document: { ...document, gslb: { ...gslb, sites } },
    ...madeFrom({ document, revision }),
  })
  if (!('next' in plan)) return refuseChange(reply, context, revision, plan)
  const comment = `${action} site ${site}`
  const outcome = await commitAsCaller(reply, context, plan, { kind: 'config-apply', comment })
  if (outcome === undefined) return reply
  return { site, revision: outcome.revision, drainedBy, ...(plan.effects.length > 0 && { effects: plan.effects }) }
}
