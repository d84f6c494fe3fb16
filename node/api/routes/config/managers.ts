/** Lists and assigns the managers of objects. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { writersMessages } from '../../../../messages/en/writers.ts'
import { connectionOfOwner } from '../../../config/change/managed.ts'
import { changedObjects } from '../../../config/change/objects.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import { invalidField } from '../../contract/problems.ts'
import { ManagersBody, ManagerView } from '../../contract/schemas/managers.ts'
import { submitAsCaller } from '../../core/change.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { isManagerName } from '../../core/writer.ts'
import { inTurn } from '../../../base/slices/slices.ts'

export function managerRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const response = { 200: Type.Array(ManagerView) }
  const list = (): Promise<ManagerView[]> => inTurn(() => managersOf(context.state()))
  routes.get(
    '/config/managers',
    { access: 'viewer', summary: 'The tools that manage objects, with their objects', response },
    list,
  )
  routes.post(
    '/config/managers',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Assign objects to a manager, or release them',
      body: ManagersBody,
      response,
    },
    async ({ body }, reply) => {
      if (body.manager !== undefined && !isManagerName(body.manager))
        return invalidField(reply, writersMessages.managerInvalid(), '/manager', writersMessages.managerInvalid())
      const outcome = await submitAsCaller(reply, context, { kind: 'managers-put', ...body })
      return outcome === undefined ? reply : list()
    },
  )
}

function managersOf({ document, managers }: ClusterState): ManagerView[] {
  const groups = Map.groupBy(changedObjects({}, document), ({ path, after }) => {
    const { managedBy } = after as { readonly managedBy?: string }
    return managedBy === undefined ? managers.get(path) : `kubernetes/${connectionOfOwner(managedBy)}`
  })
  return [...groups]
    .flatMap(([manager, all]) => (manager === undefined ? [] : [{ manager, objects: all.map(({ path }) => path) }]))
    .sort((a, b) => a.manager.localeCompare(b.manager))
}
