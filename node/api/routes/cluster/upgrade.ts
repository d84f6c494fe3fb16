/** Upgrades: which versions the members run, and the one command that ends an upgrade (`../../../state/level.ts`). */
import type { FastifyInstance } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import type { Message } from '../../../../messages/message.ts'
import { updatesMessages } from '../../../../messages/en/updates.ts'
import { clauses } from '../../../../messages/en/common.ts'
import { codedList, messagesAt } from '../../contract/coded.ts'
import type { PeerStatus } from '../../../../consensus/contract/consensus.ts'
import type { NodeId, Peer } from '../../../../consensus/core/types.ts'
import type { Versions } from '../../../../consensus/contract/versions.ts'
import { lacking, type Support } from '../../../state/level.ts'
import { submit } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { actorOf } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { UpgradeView } from '../../contract/schemas/cluster.ts'
import type { UpgradeNode, UpgradeView as UpgradeViewType } from '../../contract/types.ts'

export function upgradeRoutes(app: FastifyInstance, { context, log }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  routes.get(
    '/upgrade',
    {
      access: 'viewer',
      summary: 'Versions of the members, and whether an upgrade can be finished',
      description: 'As seen by this node: what each member announced when it last connected here.',
      response: { 200: UpgradeView },
    },
    () => upgradeView(context),
  )

  routes.post(
    '/upgrade/finish',
    {
      access: 'administrator',
      needsQuorum: true,
      summary: 'Finish an upgrade, which enables the new features',
      description:
        'Raises the level of the replicated commands to the highest one that every member understands. Afterwards no member can go back to a version that does not understand it, and older hypervisor snapshots can only be reverted all together. Refused with `upgrade-refused` while a member runs an older version or is not connected. Does nothing when there is nothing to finish.',
      response: { 200: UpgradeView },
    },
    async (request, reply) => {
      const view = upgradeView(context)
      if (view.state === 'current') return view
      if (view.state === 'blocked') {
        return problem(
          reply,
          'upgrade-refused',
          apiMessages.unchanged({ cause: clauses(messagesAt(view, 'blockers')) }),
        )
      }
      const actor = actorOf(request, context)
      log('info', 'cluster.raise-level', { user: actor.name, from: actor.from, to: view.target })
      const support = view.nodes.map(({ id, commandLevel, version }): Support => ({
        id,
        commandLevel: commandLevel ?? 0,
        version,
      }))
      const outcome = await submit(context, { kind: 'raise-level', actor, to: view.target, support }, reply)
      return outcome === undefined ? reply : upgradeView(context)
    },
  )
}

/** The nodes' versions, and whether the upgrade can be finished. */
export function upgradeView(context: Pick<NodeContext, 'selfId' | 'state' | 'heart'>): UpgradeViewType {
  const { level, update } = context.state()
  const consensus = context.heart()?.consensus
  // Use the log's newest membership, against which `raise-level` will be checked.
  const membership = consensus?.membership ?? context.state().membership
  const peers = new Map(consensus?.peers.map((status) => [status.peer.id, status]))
  const nodes = [...membership.voters, ...membership.learners]
    .map((peer) =>
      peer.id === context.selfId ? ownNode(peer, consensus?.versions) : otherNode(peer, peers.get(peer.id)),
    )
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))
  const known = nodes.flatMap(({ commandLevel }) => commandLevel ?? [])
  const lowest = known.length === nodes.length ? Math.min(...known) : level
  if (nodes.length === 0 || Math.max(level, ...known) <= level) {
    return { level, target: level, state: 'current', blockers: [], nodes }
  }
  const target = Math.max(lowest, level + 1)
  const blockers = nodes.flatMap((node): readonly (Message | string)[] => {
    // A disconnected node may have been downgraded meanwhile.
    if (!node.connected) return [apiMessages.versionUnknown({ name: node.id, self: context.selfId })]
    return lacking({ voters: [node], learners: [] }, supportOf(node), target)
  })
  if (update?.state === 'running' && update.allowDowngrade)
    blockers.push(updatesMessages.downgradeRunning({ version: update.version }))
  return {
    level,
    target,
    state: blockers.length === 0 ? 'ready' : 'blocked',
    ...codedList('blockers', blockers),
    nodes,
  }
}

function supportOf({ id, commandLevel, version }: UpgradeNode): Support[] {
  return commandLevel === null ? [] : [{ id, commandLevel, version }]
}

function ownNode({ id, role }: Peer, versions: Versions | undefined): UpgradeNode {
  return { ...announced(id, role, versions), connected: true, protocol: null }
}

function otherNode({ id, role }: Peer, status: PeerStatus | undefined): UpgradeNode {
  return {
    ...announced(id, role, status?.versions ?? undefined),
    connected: status?.connected ?? false,
    protocol: status?.protocol ?? null,
  }
}

function announced(
  id: NodeId,
  role: Peer['role'],
  versions: Versions | undefined,
): Omit<UpgradeNode, 'connected' | 'protocol'> {
  return {
    id,
    role,
    version: versions?.product ?? '',
    commandLevel: versions?.commandLevel ?? null,
    protocols: versions === undefined ? null : { min: versions.protocol.min, max: versions.protocol.max },
  }
}
