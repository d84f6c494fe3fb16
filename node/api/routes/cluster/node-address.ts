/** Moves the node that receives the request to other addresses. It hands over its VIPs and restarts there. */
import { join } from 'node:path'
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { planAddresses, storeAddresses } from '../../../../consensus/identity/addresses.ts'
import { loadIdentity } from '../../../../consensus/identity/identity.ts'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { clusterMessages } from '../../../../messages/en/cluster.ts'
import { about } from '../../../../messages/en/common.ts'
import { causeOf, coded, type Message } from '../../../../messages/message.ts'
import { listenObstacle } from '../../../cluster/membership/local-address.ts'
import { addressesOf } from '../../../state/encoding/membership.ts'
import { NonEmptyText } from '../../../observe/schema-kit.ts'
import { actorOf } from '../../auth/guard.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { refused } from '../../contract/refusal.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { consoleObstacle } from './network.ts'
import { disk, waitingDisk } from '../../../base/disk/disk.ts'

const address = (description: string) => Type.Optional(NonEmptyText(255, description))

const Body = Type.Object(
  {
    address: address('For the other nodes: `host:port`, or a host alone to keep the port.'),
    apiAddress: address('Of the API and console. Left out: moves with `address` if both have the same host now.'),
  },
  { additionalProperties: false, minProperties: 1 },
)

const Result = Type.Object({
  id: Type.String(),
  address: Type.String(),
  apiAddress: Type.String(),
  restarting: Type.Boolean({ description: 'False if the node already has these addresses.' }),
})

export function nodeAddressRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  /** Why this node must not restart now; undefined if it may. */
  function obstacle(): Message | undefined {
    const absent = context.heart()?.consensus.peers.find(({ voter, connected }) => voter && !connected)
    const { nodes, revision } = context.overview(false)
    const starting = nodes.find(
      ({ self, voter, role, report }) => !self && voter && role === 'node' && report?.revisionInForce !== revision,
    )
    const node = absent?.peer.id ?? starting?.id
    return node === undefined ? undefined : clusterMessages.addressNeedsVoters({ node })
  }

  routes.post(
    '/nodes/address',
    {
      access: 'administrator',
      summary: 'Change the addresses of this node',
      description:
        'The machine must already have the new addresses. The node hands over its VIPs and restarts. ' +
        '`membership-refused` while a voter is unreachable or not ready.',
      body: Body,
      response: { 200: Result },
    },
    async (request, reply) => {
      const invalid = (field: string, reason: Message) => invalidField(reply, reason, `/${field}`, reason)
      // `loadIdentity` reads synchronously.
      await disk.probe(join(context.directory, 'identity.json'))
      let before: ReturnType<typeof loadIdentity>
      try {
        before = loadIdentity(context.directory)
      } catch (error) {
        return problem(reply, 'membership-refused', about('identity.json', causeOf(error)))
      }
      const { membership, document } = context.state()
      const plan = planAddresses(before, membership, request.body)
      if (!plan.ok) return invalid(plan.field, plan.reason)
      const { identity } = plan
      const result = { id: identity.id, address: identity.address, apiAddress: identity.apiAddress }
      const change = { before: addressesOf(before), after: addressesOf(identity) }
      if (change.before === change.after) return { ...result, restarting: false }
      const vips = document.vips.map((vip) => vip.address)
      for (const field of ['address', 'apiAddress'] as const) {
        const reason = await listenObstacle(before[field], identity[field], vips)
        if (reason !== undefined) return invalid(field, reason)
      }
      const lockout = await consoleObstacle(identity.apiAddress)
      if (lockout !== undefined) return invalid('apiAddress', lockout)
      const reason = obstacle()
      if (reason !== undefined) return problem(reply, 'membership-refused', reason)
      const audited = await context.submit({
        kind: 'audit',
        actor: actorOf(request, context),
        action: 'node.change',
        ...coded('detail', about(identity.id, auditMessages.addressRequested(change))),
      })
      if (!audited.ok) return refused(reply, audited.refusal)
      await waitingDisk.run(context.directory, () => storeAddresses(context.directory, identity))
      context.restart()
      return { ...result, restarting: true }
    },
  )
}
