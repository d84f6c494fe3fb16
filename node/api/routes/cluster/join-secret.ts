/**
 * Joining by a secret (`../../../cluster/membership/join-secret.ts`): either the seed's, whose key only the bootstrap node has,
 * or one made by an administrator, whose key is on the node that was asked. Its expiry and revocation are in the audit
 * log, so every node knows them.
 */
import { createHash } from 'node:crypto'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { coded } from '../../../../messages/message.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { encodeJoinToken } from '../../../../consensus/identity/token.ts'
import {
  forgetInvitation,
  forgetJoinKey,
  hasSecret,
  joinSecretBegins,
  joinSecretInvites,
  keepInvitation,
  keptInvitation,
  keptJoinKey,
  makeTypedSecret,
  sealToken,
  tokenSecretFor,
} from '../../../cluster/membership/join-secret.ts'
import { contentOf, codedEntry } from '../../../state/audit-content.ts'
import { AuditFollower, type AuditReader } from '../../../state/audit/audit-follower.ts'
import { refused } from '../../contract/refusal.ts'
import { submit } from '../../core/change.ts'
import { actorOf, clientAddress } from '../../auth/guard.ts'
import { Pace } from '../../auth/rate-limit.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, type Routes, routesOf } from '../../core/route-kit.ts'
import {
  JoinSecretMade,
  JoinSecretView,
  SealedToken,
  SecretBody,
  SecretJoinBody,
} from '../../contract/schemas/cluster.ts'
import { placeOf } from '../../auth/sign-in-limit.ts'
import type { JoinSecretMade as JoinSecretMadeType } from '../../contract/types.ts'
import { disk } from '../../../base/disk/disk.ts'

/** Action of the audit entry. */
const secretEnds = 'join-secret.end'

/** The lifetime of the seed's secret, from the cluster's creation. */
const secretMs = 24 * 3600_000
/** The lifetime of the join token that a valid request gets. */
const tokenMs = 15 * 60_000

/** Until when machines may join by a secret, as the audit log has it. Epoch milliseconds. */
class SecretRecord {
  readonly #log = new AuditFollower(/^join-secret\./)
  /** For the seed's secret. 0: revoked; undefined: none is known (a node that has just started may learn it later). */
  seedEpochMs: number | undefined
  /** The latest expiry of the secrets that administrators have created on any node. */
  invitationsEpochMs = 0
  /** Secrets created before this time are revoked. */
  endedEpochMs = 0

  follow(state: AuditReader): this {
    for (const entry of this.#log.take(state)) {
      const { action, atEpochMs } = entry
      if (action === joinSecretBegins) this.seedEpochMs = atEpochMs + secretMs
      else if (action === joinSecretInvites)
        this.invitationsEpochMs = Math.max(this.invitationsEpochMs, Number(contentOf(entry)?.['untilEpochMs'] ?? 0))
      else if (action === secretEnds) {
        this.seedEpochMs = this.invitationsEpochMs = 0
        this.endedEpochMs = atEpochMs
      }
    }
    return this
  }

  /** When the last valid secret expires; 0 if none is valid. */
  openUntilEpochMs(state: AuditReader): number {
    const { seedEpochMs = 0, invitationsEpochMs } = this.follow(state)
    const until = Math.max(seedEpochMs, invitationsEpochMs)
    return until > Date.now() ? until : 0
  }
}

function clusterIdOf(context: RouteOptions['context']): string {
  return context.heart()?.consensus.clusterId ?? context.state().clusterId
}

export function joinSecretRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  const record = new SecretRecord()
  addSecretRoutes(routes, options, record)
  addJoinRoute(routes, options, record)
}

/** Routes that create, show and revoke secrets. */
function addSecretRoutes(routes: Routes, { context, log }: RouteOptions, record: SecretRecord): void {
  const untilEpochMs = (): number => record.openUntilEpochMs(context.state())
  const ownAddress = (): string => {
    const { voters, learners } = context.state().membership
    return [...voters, ...learners].find(({ id }) => id === context.selfId)?.apiAddress ?? ''
  }

  routes.post(
    '/nodes/secret',
    {
      access: 'administrator',
      needsQuorum: true,
      byToken: 'unconfined',
      summary: 'Make a secret by which machines may join',
      description:
        'Type it on the screen of an appliance, with the address of this node. It replaces an earlier secret from this node, but not the secret of the seed file.',
      body: SecretBody,
      response: { 201: JoinSecretMade },
    },
    async (request, reply) => {
      const actor = actorOf(request, context)
      // The audit log must not record a secret that cannot be stored.
      await disk.probe(context.directory)
      const madeEpochMs = Date.now()
      const times = { madeEpochMs, untilEpochMs: madeEpochMs + request.body.minutes * 60_000 }
      const secret = makeTypedSecret()
      const detail = codedEntry(auditMessages.joinSecretMade({ minutes: request.body.minutes }), {
        untilEpochMs: times.untilEpochMs,
      })
      if ((await submit(context, { kind: 'audit', actor, action: joinSecretInvites, ...detail }, reply)) === undefined)
        return reply
      await keepInvitation(context.directory, secret, clusterIdOf(context), times)
      log('info', joinSecretInvites, { user: actor.name, from: actor.from })
      const made: JoinSecretMadeType = { secret, address: ownAddress(), untilEpochMs: times.untilEpochMs }
      return reply.code(201).send(made)
    },
  )

  routes.get(
    '/nodes/secret',
    { access: 'viewer', summary: 'Whether machines may join by a secret', response: { 200: JoinSecretView } },
    () => ({ open: untilEpochMs() > 0, untilEpochMs: untilEpochMs() }),
  )

  routes.delete(
    '/nodes/secret',
    {
      access: 'administrator',
      needsQuorum: true,
      summary: 'Revoke the join secrets',
      description: 'Machines that have joined stay. Further ones need a token.',
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      if (untilEpochMs() === 0) return reply.code(204).send()
      const actor = actorOf(request, context)
      log('info', secretEnds, { user: actor.name, from: actor.from })
      if (
        (await submit(
          context,
          { kind: 'audit', actor, action: secretEnds, ...coded('detail', auditMessages.joinSecretEnded()) },
          reply,
        )) === undefined
      )
        return reply
      return reply.code(204).send()
    },
  )
}

/** The route at which a machine exchanges a secret for a join token. */
function addJoinRoute(routes: Routes, { context, log, now }: RouteOptions, record: SecretRecord): void {
  // A machine asks every few seconds, and several may come from one address.
  const perAddress = new Pace(10, 1000)
  const allAddresses = new Pace(50, 200)

  routes.post(
    '/nodes/secret/join',
    {
      access: 'public',
      needsLeader: true,
      summary: 'A token for a machine that has the secret',
      description:
        'The response can only be read with the secret. For `haechi.yaml` of the appliance; people use POST /nodes/tokens.',
      body: SecretJoinBody,
      response: { 200: SealedToken },
    },
    async (request, reply) => {
      const from = clientAddress(request)
      const waitMs = perAddress.take(placeOf(from), now()) || allAddresses.take('', now())
      if (waitMs > 0) return problem(reply, 'too-many-requests', apiMessages.tooManyJoins(), { retryAfterMs: waitMs })
      const keys = await activeKeys()
      if (keys.length === 0) {
        const isStarting =
          record.seedEpochMs === undefined && (await keptJoinKey(context.directory, clusterIdOf(context))) !== undefined
        return isStarting
          ? problem(reply, 'not-ready', apiMessages.nodeStarting(), { retryAfterMs: 1000 })
          : refuseAsClosed(reply)
      }
      const { body } = request
      const key = keys.find((one) => hasSecret(one, body))
      if (key === undefined) {
        log('warn', 'a machine with another secret asked to join', { name: body.name, role: body.role, from })
        return problem(reply, 'wrong-secret', apiMessages.wrongSecret())
      }
      const secret = tokenSecretFor(key, body)
      const secretHash = createHash('sha256').update(secret).digest('hex')
      // The command id is derived from the request, so a retry on any node creates no second token.
      const result = await context.submit(
        {
          kind: 'token-create',
          actor: { name: 'join-secret', from, node: context.selfId },
          tokenId: `seed-${secretHash.slice(0, 16)}`,
          secretHash,
          role: body.role,
          expiresEpochMs: Date.now() + tokenMs,
        },
        `seed-${secretHash.slice(0, 40)}`,
      )
      if (!result.ok) return refused(reply, result.refusal)
      log('info', 'a machine with the secret of the seed may join', { name: body.name, role: body.role, from })
      const { caFingerprint, addresses } = context.joinAnchor()
      const token = encodeJoinToken({ clusterId: clusterIdOf(context), caFingerprint, secret, addresses })
      return { sealed: sealToken(key, body, token) }
    },
  )

  /** Returns the valid keys, and deletes expired ones. */
  async function activeKeys(): Promise<readonly Buffer[]> {
    const seed = await keptJoinKey(context.directory, clusterIdOf(context))
    const invitation = await keptInvitation(context.directory, clusterIdOf(context))
    // After the reads, so that a revocation in the meantime counts.
    const { seedEpochMs, invitationsEpochMs, endedEpochMs } = record.follow(context.state())
    const keys: Buffer[] = []
    if (seedEpochMs !== undefined && seedEpochMs <= Date.now()) await forgetJoinKey(context.directory)
    else if (seedEpochMs !== undefined && seed !== undefined) keys.push(seed)
    if (invitation === undefined) return keys
    if (invitation.untilEpochMs <= Date.now() || invitation.madeEpochMs <= endedEpochMs)
      await forgetInvitation(context.directory)
    // A node that has not replayed its log yet cannot know whether the secret was revoked.
    else if (invitation.untilEpochMs <= invitationsEpochMs) keys.push(invitation.key)
    return keys
  }

  function refuseAsClosed(reply: FastifyReply): FastifyReply {
    return problem(
      reply,
      'joining-closed',
      record.openUntilEpochMs(context.state()) === 0 ? apiMessages.joiningClosed() : apiMessages.secretElsewhere(),
    )
  }
}
