/** The route for this node's support bundle (`node/operations/support`). */
import type { FastifyInstance } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import { supportBundle } from '../../../operations/support/bundle.ts'
import { actorOf } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { disk } from '../../../base/disk/disk.ts'

export function supportRoutes(app: FastifyInstance, { context, log }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  let busy = false

  routes.get(
    '/support-bundle',
    {
      access: 'administrator',
      summary: 'Download a support bundle (tar.gz)',
      description:
        'State of the cluster, configuration, logs, history, facts about the machine; without keys, passwords and tokens. Logs and machine are those of the node that responds.',
      response: { 200: { type: 'string', format: 'binary', description: 'application/gzip' } },
    },
    async (request, reply) => {
      // Once the download has begun, an error can only leave out a part.
      await disk.probe(context.directory)
      if (busy) return problem(reply, 'overloaded', apiMessages.supportBundleBusy(), { retryAfterMs: 5000 })
      busy = true
      const { name, from } = actorOf(request, context)
      log('info', 'support.bundle', { user: name, from })
      const bundle = supportBundle(context, (reason) =>
        log('warn', 'a part of the support bundle is missing', { reason }),
      )
      bundle.once('close', () => (busy = false))
      const file = `haechi-support-${context.selfId}-${new Date().toISOString().slice(0, 16).replace(':', '')}Z.tar.gz`
      return reply.type('application/gzip').header('content-disposition', `attachment; filename="${file}"`).send(bundle)
    },
  )
}
