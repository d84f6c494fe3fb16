/** The histories of a forked cluster, and the choice between them. Neither route needs a leader. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { forkMessages } from '../../../../messages/en/fork.ts'
import { sentence } from '../../../../messages/en/common.ts'
import { messageAt } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import type { ForkHistory, ForkView } from '../../../base/ipc/fork.ts'
import { ClosedObject, CodedMessage, EpochMs, List, NonEmptyText } from '../../../observe/schema-kit.ts'
import { actorOf } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'

const Names = (description: string) => Type.Array(Type.String(), { description })

const History = Type.Object({
  members: Names('The nodes and witnesses that have this history.'),
  serving: Type.Boolean({ description: 'Whether one of them holds the lease on the VIPs.' }),
  revisions: Type.Array(
    Type.Object({ revision: Type.Integer(), atEpochMs: EpochMs, author: Type.String(), comment: Type.String() }),
    { description: 'The last five, newest first. If only a witness has the history, some may be missing.' },
  ),
  obstacle: Type.String({ description: 'Why this history cannot be kept now; empty if it can.' }),
  obstacleCoded: CodedMessage,
})

const Fork = Type.Object({
  histories: List(History),
  unreachable: Names('The nodes and witnesses whose history is not known.'),
  complete: Type.Boolean({ description: 'False while a running machine has not reported its revisions.' }),
  chooseOn: Type.Optional(
    Type.String({
      description: 'Set if only this node accepts the choice, because it was reverted to before the first join.',
    }),
  ),
})

const noFork: ForkView = { histories: [], unreachable: [], complete: true }
const lastRevision = ({ revisions }: ForkHistory): string => String(revisions[0]?.revision ?? '?')

export function forkRoutes(app: FastifyInstance, { context, log }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  const view = (): ForkView => context.heart()?.fork ?? noFork

  routes.get(
    '/fork',
    {
      access: 'viewer',
      summary: 'The histories of a forked cluster',
      description: 'A cluster can fork when machines are reverted to snapshots. `histories` is empty without a fork.',
      response: { 200: Fork },
    },
    async () => view(),
  )

  routes.post(
    '/fork/keep',
    {
      access: 'administrator',
      summary: 'Keep one history of a forked cluster',
      description:
        'The machines with another history restart, move their log to `log.forked-TIME`, and rejoin. Changes that only ' +
        'they had no longer apply. If one of them serves, the VIPs are down for some seconds. Fails with `keep-refused`.',
      body: ClosedObject({ node: NonEmptyText(63, 'A node or witness that has the history to keep.') }),
      response: {
        200: Type.Object({ kept: Names('They keep their history.'), setAside: Names('They restart and rejoin.') }),
      },
    },
    async (request, reply) => {
      const { node } = request.body
      const { histories } = view()
      const refuse = (cause: Reason) => problem(reply, 'keep-refused', sentence(cause))
      if (histories.length === 0) return refuse(forkMessages.none())
      const kept = histories.find(({ members }) => members.includes(node))
      if (kept === undefined) return refuse(forkMessages.unknownMember({ node }))
      const others = histories.filter((history) => history !== kept)
      const setAside = others.flatMap(({ members }) => members)
      const detail = forkMessages.kept({
        kept: kept.members,
        revision: lastRevision(kept),
        others: setAside,
        revisions: others.map(lastRevision),
      })
      const actor = actorOf(request, context)
      const outcome = await context.keepHistory(node, actor, detail)
      if (!outcome.ok) return refuse(messageAt(outcome, 'detail'))
      log('warn', 'cluster.keep-history', { user: actor.name, from: actor.from, detail: detail.text })
      return { kept: kept.members, setAside }
    },
  )
}
