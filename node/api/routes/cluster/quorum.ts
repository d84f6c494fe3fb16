/** The quorum's state, and the overrides for a node without a leader: replace a lost anchor node, or serve alone. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { clusterMessages } from '../../../../messages/en/cluster.ts'
import { forkMessages } from '../../../../messages/en/fork.ts'
import { type Message, messageAt, coded } from '../../../../messages/message.ts'
import { ClusterOverview } from '../../../observe/schemas.ts'
import type { Actor } from '../../../state/types.ts'
import { ClosedObject, NonEmptyText } from '../../../observe/schema-kit.ts'
import { actorOf } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import type { DynamicQuorumView, QuorumOverrideResult } from '../../contract/types.ts'

const action = 'cluster.quorum-override'
/** The first leader may be the witness, which hands over at once, so the audit entry can need several attempts. */
const auditRetryMs = 250
const auditLimitMs = 60_000
/** How long the response waits for the audit entry. */
const auditWaitMs = 5000

const OverrideBody = ClosedObject({
  node: NonEmptyText(63, 'The anchor node.'),
  poweredOff: Type.Literal(true, { description: 'Confirms that the anchor node is powered off.' }),
})

const OverrideResult = Type.Object({
  node: Type.String({ description: 'The former anchor node.' }),
  audited: Type.Boolean({ description: 'False: the audit entry is not committed yet. The node retries for a minute.' }),
})

const ServeAloneBody = ClosedObject({
  poweredOff: Type.Literal(true, { description: 'Confirms that all unreachable nodes are powered off.' }),
})

const QuorumView = Type.Pick(ClusterOverview, [
  'self',
  'revision',
  'quorum',
  'dynamicQuorum',
  'anchorsOnStop',
  'serveAlone',
])

export function quorumRoutes(app: FastifyInstance, { context, log }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  const view = (): object => {
    const { self, revision, quorum, dynamicQuorum, anchorsOnStop, serveAlone } = context.overview(false)
    return { self, revision, quorum, dynamicQuorum, anchorsOnStop, serveAlone }
  }

  routes.get(
    '/quorum',
    { access: 'viewer', summary: 'The quorum as this node sees it', response: { 200: QuorumView } },
    async () => view(),
  )

  routes.post(
    '/quorum/serve-alone',
    {
      access: 'administrator',
      summary: 'Serve the VIPs from this node without a quorum',
      description:
        'Probes for the VIPs, then serves the last configuration read-only until a quorum is back, another machine ' +
        'responds on a VIP, or the node restarts. If other nodes serve where this one cannot see them, two nodes ' +
        'hold the VIPs. Fails with `serve-alone-refused`. An override that has ended never resumes by itself. ' +
        'Once there is a leader, the newest 1,000 events are audited as `cluster.serve-alone`, ' +
        '`cluster.serve-alone-refused` and `cluster.serve-alone-end`. An end by a restart is not recorded.',
      body: ServeAloneBody,
      response: { 200: QuorumView },
    },
    async (request, reply) => {
      const { leader, serveAlone } = context.overview(false)
      const refuse = (cause: Message | string) =>
        problem(reply, 'serve-alone-refused', apiMessages.unchanged({ cause }))
      if (serveAlone?.state === 'serving') return view()
      if (leader !== '') return refuse(clusterMessages.aloneHasLeader())
      const served = context.heart()?.fork?.histories.find(({ serving }) => serving)
      if (served !== undefined) return refuse(forkMessages.otherServes({ nodes: served.members }))
      const outcome = await context.serveAlone.start(actorOf(request, context))
      return outcome.ok ? view() : refuse(messageAt(outcome, 'detail'))
    },
  )

  routes.delete(
    '/quorum/serve-alone',
    {
      access: 'administrator',
      summary: 'Stop serving without a quorum',
      description: 'Releases the VIPs that this node holds by the override. Has no effect if it is not active.',
      response: { 200: QuorumView },
    },
    async (request) => {
      await context.serveAlone.end(actorOf(request, context))
      return view()
    },
  )

  routes.post(
    '/quorum/override',
    {
      access: 'administrator',
      summary: 'Elect a leader without the lost anchor node',
      description:
        'Only while `dynamicQuorum.state` is `blocked` and a majority of the voters is reachable; else ' +
        '`override-refused`. An anchor node that is only cut off still serves: two nodes would then hold the VIPs. ' +
        'It is audited as `cluster.quorum-override` once there is a leader.',
      body: OverrideBody,
      response: { 200: OverrideResult },
    },
    async (request, reply) => {
      const { node } = request.body
      const obstacle = overrideObstacle(context.heart()?.consensus.quorum, node)
      if (obstacle !== undefined) return problem(reply, 'override-refused', apiMessages.unchanged({ cause: obstacle }))
      const actor = actorOf(request, context)
      log('warn', action, { user: actor.name, from: actor.from, detail: node })
      const outcome = await context.overrideAnchor(node)
      if (!outcome.ok) {
        // An election can still succeed just after the timeout, and must not be missing from the audit log.
        void audit(actor, auditMessages.overrideFailed({ node, cause: messageAt(outcome, 'detail') }))
        return problem(reply, 'override-refused', apiMessages.overrideFailed({ cause: messageAt(outcome, 'detail') }))
      }
      const recorded = audit(actor, auditMessages.poweredOff({ node }))
      const audited = await Promise.race([recorded, sleep(auditWaitMs, false, { ref: false })])
      return { node, audited } satisfies QuorumOverrideResult
    },
  )

  /** All attempts share one command id, so the entry is applied once. */
  async function audit(actor: Actor, detail: Message): Promise<boolean> {
    const id = randomUUID()
    const deadlineMs = performance.now() + auditLimitMs
    do {
      if ((await context.submit({ kind: 'audit', actor, action, ...coded('detail', detail) }, id)).ok) return true
      await sleep(auditRetryMs, undefined, { ref: false })
    } while (performance.now() < deadlineMs)
    log('error', 'the quorum override is not in the audit log: no leader accepted it', {
      user: actor.name,
      detail: detail.text,
    })
    return false
  }
}

/** Why `node` cannot be overridden in this state; undefined if it can. */
function overrideObstacle(status: DynamicQuorumView | undefined, node: string): Message | undefined {
  if (status === undefined) return apiMessages.noAnchor()
  if (status.anchor !== node) return apiMessages.otherAnchor({ anchor: status.anchor, node })
  return status.state === 'blocked' ? undefined : apiMessages.anchorRunning({ node })
}
