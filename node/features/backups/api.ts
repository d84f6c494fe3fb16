/** Lists the backup schedules with their state, and starts a run on request. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { coded } from '../../../messages/message.ts'
import { problem } from '../../api/contract/problems.ts'
import { submitAsCaller } from '../../api/core/change.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { Name } from '../../config/schema/base/parts.ts'
import { BackupScheduleView } from './api-schemas.ts'
import { backupsMessages } from './messages/en.ts'
import { BackupService } from './service/service.ts'

export function backupScheduleRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'backup')
  const service = (): BackupService => context.services.get(BackupService)

  routes.get(
    '/backups',
    {
      access: 'viewer',
      summary: 'The backup schedules, with their last result and their next run',
      response: { 200: Type.Array(BackupScheduleView) },
    },
    () => service().views(),
  )

  routes.post(
    '/backups/:name/run',
    {
      access: 'administrator',
      needsActive: true,
      summary: 'Start a scheduled backup now',
      description: 'If a run is pending or in progress, no other is started. `GET /backups` has the result.',
      params: Type.Object({ name: Name }),
      response: { 202: BackupScheduleView },
    },
    async ({ params: { name } }, reply) => {
      const view = (): BackupScheduleView | undefined =>
        service()
          .views()
          .find((one) => one.name === name)
      if (view() === undefined) return problem(reply, 'not-found', backupsMessages.noSchedule({ name }))
      const detail = coded('detail', backupsMessages.entry({ name }))
      if ((await submitAsCaller(reply, context, { kind: 'audit', action: 'backup.run', ...detail })) === undefined)
        return reply
      const started = (await service().request(name)) ? view() : undefined
      if (started === undefined)
        return problem(reply, 'not-ready', backupsMessages.notStarted(), { retryAfterMs: 1000 })
      return reply.code(202).send(started)
    },
  )
}
