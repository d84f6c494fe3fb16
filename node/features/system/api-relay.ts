/** The routes by which machines pass tasks to each other, in their own name. */
import type { Readable } from 'node:stream'
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { systemMessages } from '../../../messages/en/system.ts'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { supportBundle } from '../../operations/support/bundle.ts'
import { Clock } from '../../operations/system/schemas.ts'
import { decodeOutcome, encodeOutcome, maxOutcomeBytes, type Task } from '../../operations/system/task.ts'
import { isStorageStalled } from '../../base/threads/storage-flag.ts'
import { SystemService } from './service/service.ts'
import { DiskStalledError } from '../../base/disk/disk.ts'

/** Room for 64 ssh keys of the largest size. */
export const settingsBodyLimit = 2 * 1024 * 1024
export const binary = (description: string) => ({ 200: { type: 'string', format: 'binary', description } })
export const Accepted = Type.Object({ ok: Type.Literal(true) })

export function ownBundle({ context, log }: RouteOptions): Readable {
  if (isStorageStalled()) throw new DiskStalledError()
  return supportBundle(context, (reason) => log('warn', 'a part of the support bundle is missing', { reason }))
}

export function systemRelayRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'system')
  const service = (): SystemService => options.context.services.get(SystemService)
  const common = { access: 'member', routine: true } as const
  const AnyTask = Type.Object({ kind: Type.String({ maxLength: 32 }), body: Type.Optional(Type.Unknown()) })
  app.addContentTypeParser('application/octet-stream', { parseAs: 'buffer' }, (_request, body, done) =>
    done(null, body),
  )

  routes.post(
    '/system-relay/tasks',
    {
      ...common,
      summary: 'For cluster nodes: run a task on this machine',
      bodyLimit: settingsBodyLimit,
      body: AnyTask,
      response: binary('application/octet-stream'),
    },
    async ({ member, body }, reply) => {
      // A witness authenticates no administrators, so it has no authority over other machines.
      if (member!.role !== 'node') return problem(reply, 'forbidden', systemMessages.nodesOnly())
      if (body.kind !== 'status' && body.kind !== 'report')
        options.log('info', 'system.task', { kind: body.kind, from: member!.id })
      const outcome = await service().runHere(body as Task, () => ownBundle(options))
      return reply.type('application/octet-stream').send(encodeOutcome(outcome))
    },
  )

  routes.post(
    '/system-relay/poll',
    {
      ...common,
      summary: 'For witnesses: wait for tasks',
      body: Type.Object({ clock: Clock }),
      response: { 200: Type.Array(Type.Object({ id: Type.String(), task: AnyTask })) },
    },
    ({ member, body }, reply) => {
      const closed = new AbortController()
      reply.raw.once('close', () => closed.abort())
      service().setClock(member!.id, body.clock)
      return service().queueOf(member!.id).poll(closed.signal)
    },
  )

  routes.post(
    '/system-relay/outcomes/:id',
    {
      ...common,
      takesLong: true,
      summary: 'For witnesses: return the outcome of a task',
      bodyLimit: maxOutcomeBytes,
      params: Type.Object({ id: Type.String() }),
      response: { 200: Accepted },
    },
    ({ member, params, body }, reply) => {
      if (!Buffer.isBuffer(body)) return problem(reply, 'unsupported-media-type', apiMessages.mustBeOctetStream())
      service().queueOf(member!.id).complete(params.id, decodeOutcome(body))
      return { ok: true }
    },
  )
}
