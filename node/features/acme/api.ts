/** Managed certificates: their status, and renewal on demand. Their settings are in the configuration document. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { acmeMessages } from './messages/en.ts'
import { apiMessages } from '../../../messages/en/api.ts'
import { coded } from '../../../messages/message.ts'
import { plansOf } from './service/plan.ts'
import { AcmeRecords } from './service/records.ts'
import { ManagedCertificate } from './api-schemas.ts'
import { statusOf, statusOfAll } from './service/status.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import { actorOf } from '../../api/auth/guard.ts'
import { problem } from '../../api/contract/problems.ts'
import { refused } from '../../api/contract/refusal.ts'
import { NameParameter } from '../../api/contract/schemas/common.ts'
import { submitAsCaller } from '../../api/core/change.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'

export function acmeRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'certificates')
  const openRecords = (): AcmeRecords | undefined => {
    const sealer = sealerOf(context.directory)
    return sealer && new AcmeRecords(() => context.state(), sealer)
  }

  routes.get(
    '/acme/certificates',
    {
      access: 'viewer',
      summary: 'The status of all managed certificates',
      response: { 200: Type.Array(ManagedCertificate) },
    },
    (_request, reply) => {
      if (context.state().active.expanded.acme === undefined) return []
      const records = openRecords()
      return records === undefined
        ? problem(reply, 'not-ready', apiMessages.noClusterKey())
        : statusOfAll(records, Date.now())
    },
  )

  routes.post(
    '/acme/certificates/:name/renew',
    {
      access: 'operator',
      needsActive: true,
      needsQuorum: true,
      summary: 'Renew a managed certificate now',
      description:
        'The leader starts an order, or continues the one in progress unless it has expired or has been stuck for an hour. This resets the backoff after a failure, but an error with `Retry-After` still delays the attempt. It also allows the new certificate to replace an uploaded one of the same name.',
      params: NameParameter,
      response: { 202: ManagedCertificate },
    },
    async (request, reply) => {
      const { name } = request.params
      const plan = plansOf(context.state().active).get(name)
      if (plan === undefined) return problem(reply, 'not-found', acmeMessages.notManaged({ name }))
      const records = openRecords()
      if (records === undefined) return problem(reply, 'not-ready', apiMessages.noClusterKey())
      const requestedFor = context.state().certificate(name)?.index ?? 0
      // Records are not audited. The entry comes first, so that no renewal goes unrecorded.
      const detail = coded('detail', acmeMessages.renewalRequested({ name }))
      if ((await submitAsCaller(reply, context, { kind: 'audit', action: 'acme.renew', ...detail })) === undefined)
        return reply
      const result = await context.submit({
        kind: 'records',
        actor: actorOf(request, context),
        table: 'acme',
        writes: [records.write('request', name, { requestedFor })],
      })
      if (!result.ok) return refused(reply, result.refusal)
      if (result.outcome.code !== 'ok')
        return problem(reply, 'not-ready', acmeMessages.notStored({ cause: result.outcome.detail }))
      return reply.code(202).send(statusOf(plan, records, Date.now()))
    },
  )
}
