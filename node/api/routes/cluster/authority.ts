/** The cluster's own CA: its certificate, the state of the node certificates, and their renewal. */
import type { FastifyInstance } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import { AuthorityView } from '../../../cluster/certificate-authority/schemas.ts'
import { AuthorityService } from '../../../cluster/certificate-authority/service.ts'
import { actorOf } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'

export function authorityRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  const service = (): AuthorityService => context.services.get(AuthorityService)

  routes.get(
    '/authority',
    {
      access: 'viewer',
      summary: 'The certificate of the cluster’s own authority',
      description: 'PEM. Browsers and programs that trust it trust the APIs of all nodes.',
    },
    (_request, reply) => {
      const { pem } = service()
      if (pem === undefined) return problem(reply, 'not-found', apiMessages.noAuthority())
      return reply.type('application/x-pem-file').serializer(String).send(pem)
    },
  )

  routes.get(
    '/authority/status',
    {
      access: 'viewer',
      summary: 'Expiry of the cluster’s CA and node certificates, and the nodes’ clocks',
      response: { 200: AuthorityView },
    },
    (_request, reply) => service().view() ?? problem(reply, 'not-found', apiMessages.noAuthority()),
  )

  routes.post(
    '/authority/renew',
    {
      access: 'administrator',
      needsQuorum: true,
      summary: 'Renew the cluster’s CA and node certificates',
      description:
        'Keys stay the same, and no connection is closed. Nodes and witnesses install their certificates within ' +
        'seconds, or when they return. `renewal-refused`: an upgrade is unfinished, most voters do not confirm this ' +
        'node’s date, or the change was not committed.',
      response: { 200: AuthorityView },
    },
    async (request, reply) => {
      if (service().pem === undefined) return problem(reply, 'not-found', apiMessages.noAuthority())
      const failure = await service().renew(actorOf(request, context))
      return failure === undefined ? service().view() : problem(reply, 'renewal-refused', failure)
    },
  )
}
