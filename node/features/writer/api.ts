/** Shows and switches the active members of single-active pools. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { confirmQuorum } from '../../api/core/quorum-gate.ts'
import { coded } from '../../../messages/message.ts'
import { invalidField, problem } from '../../api/contract/problems.ts'
import { submitAsCaller } from '../../api/core/change.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { closed } from '../../config/schema/base/parts.ts'
import type { RecordWrite } from '../../state/records.ts'
import { ActiveMemberView } from './api-schemas.ts'
import { singleActiveMessages } from './messages/en.ts'
import { SingleActiveService } from './service/service.ts'
import { commandOf } from './service/store.ts'
import { actorOf } from '../../api/auth/guard.ts'

export function activeMemberRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  const service = (): SingleActiveService => context.services.get(SingleActiveService)
  const viewOf = (pool: string) =>
    service()
      .views()
      .find((view) => view.pool === pool)
  routes.get(
    '/active-members',
    {
      access: 'viewer',
      summary: 'The active member of each single-active pool',
      response: { 200: Type.Array(ActiveMemberView) },
    },
    () => service().views(),
  )
  routes.put(
    '/pools/:name/active-member',
    {
      access: 'operator',
      summary: 'Start a switch to another member of a single-active pool',
      description:
        'All connections to the present member are reset. `GET /active-members` shows when the switch is complete. In any pool with `role: primary`, it also puts a replaced primary back into use, and its successor then counts as replaced.',
      params: Type.Object({ name: Type.String({ maxLength: 63 }) }),
      body: Type.Object({ member: Type.String({ maxLength: 400 }) }, closed),
      response: { 200: ActiveMemberView },
    },
    async ({ params: { name: pool }, body: { member } }, reply) => {
      const submit = async (writes: readonly RecordWrite[]): Promise<boolean> => {
        if ((await submitAsCaller(reply, context, commandOf(writes))) === undefined) return false
        const detail = coded('detail', singleActiveMessages.switchRequested({ pool, member }))
        await context.submit({
          kind: 'audit',
          actor: actorOf(reply.request, context),
          action: 'pool.switch',
          ...detail,
        })
        return true
      }
      // Only the pool's lease, or a majority, confirms that the member is still the active one.
      const isDoubtful = viewOf(pool)?.member === member && viewOf(pool)?.state === 'no-quorum'
      if (isDoubtful && !(await confirmQuorum(reply, context))) return reply
      const view = viewOf(pool)
      if (view === undefined) {
        const writes = service().readmit(pool, member)
        if (writes.length === 0) return problem(reply, 'not-found', singleActiveMessages.unknownPool({ pool }))
        if (!(await submit(writes))) return reply
        return { pool, member, state: 'active' as const, sinceEpochMs: Date.now(), standbys: [], replaced: [] }
      }
      if (view.member === member) return view
      if (![...view.standbys, ...view.replaced].includes(member)) {
        const cause = singleActiveMessages.notStandby({ pool, member })
        return invalidField(reply, cause, '/member', cause)
      }
      if (service().needsOperator(pool)) {
        const named = singleActiveMessages.named({ pool, member, time: new Date().toISOString() })
        await context.serveAlone.record(actorOf(reply.request, context), 'pool.switch', named)
        await service().nameActive(pool, member)
        // If the quorum has just returned, the choice needs an ordinary switch.
        const after = viewOf(pool) ?? view
        if (after.member === member) return after
      }
      if (!(await submit(service().switchTo(pool, member)))) return reply
      return viewOf(pool) ?? view
    },
  )
}
