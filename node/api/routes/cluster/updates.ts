/**
 * Appliance releases: upload, rolling update, rollback, and requests between machines. The logic is in
 * `node/operations/updates`. On a machine that is not an appliance, these routes report that.
 */
import type { Readable } from 'node:stream'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { type Static, Type } from 'typebox'
import { keptConnections } from '../../../observe/takeover/kept-connections.ts'
import { jobView } from '../../../operations/updates/job-view.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { applianceMessages } from '../../../../messages/en/appliance.ts'
import { about, verbatim } from '../../../../messages/en/common.ts'
import { causeOf, coded, messageAt } from '../../../../messages/message.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { rollbackFields } from '../../../state/update-job.ts'
import { AgentRefusal, type AgentStatus, askAgent, askForStream, NoAgent } from '../../../operations/updates/agent.ts'
import { auditCommandOf } from '../../../operations/updates/agent-sync.ts'
import { newChallenge } from '../../../operations/updates/member.ts'
import { obstacleTo } from '../../../operations/updates/order.ts'
import type { Instructions, WitnessWord } from '../../../operations/updates/witness.ts'
import { planRollback } from '../../../operations/updates/rollback-plan.ts'
import type { NodeContext } from '../../core/context.ts'
import { actorOf } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, type Routes, routesOf } from '../../core/route-kit.ts'
import { BundleParameter, UpdateBody, UpdateRollbackBody, WitnessBody } from '../../contract/schemas/cluster.ts'
import { UpdateBundle, UpdatesView } from '../../../operations/updates/schemas.ts'
import type { UpdatesView as View } from '../../contract/types.ts'
import { appliancesOf, changeJob, chooseAppliances, refuseStranger, startJob } from './update-start.ts'

/** The agent's status is cached, because polling by open consoles would keep the on-demand agent running. */
const statusValidMs = 5000

type AgentView = Omit<View, 'job' | 'machines' | 'rollback'>

interface UpdateStatus {
  /** The status of this machine's appliance agent. */
  ownAgent(): Promise<AgentView>
  /** Drops the cached status of the agent. */
  invalidate(): void
  view(): Promise<View>
}

export function updateRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'updates')
  // A release is streamed, not buffered.
  app.addContentTypeParser('application/octet-stream', (_request, payload, done) => done(null, payload))
  const status = updateStatusOf(options.context)
  routes.get(
    '/updates',
    { access: 'viewer', summary: 'Releases of the machines, and the rolling update', response: { 200: UpdatesView } },
    () => status.view(),
  )
  addUploadRoute(routes, options, status)
  addJobRoutes(routes, options, status)
  addPeerRoutes(routes, options)
}

function updateStatusOf(context: NodeContext): UpdateStatus {
  let cached: { readonly status: Promise<AgentView>; readonly atMs: number } | undefined

  function ownAgent(): Promise<AgentView> {
    if (cached !== undefined && performance.now() - cached.atMs < statusValidMs) return cached.status
    const status = askAgent<AgentStatus>('GET', '/status').then(
      ({ bundle }) => ({ obstacle: '', bundle }),
      (error: Error) => ({ ...coded('obstacle', causeOf(error)), bundle: null }),
    )
    cached = { status, atMs: performance.now() }
    return status
  }

  async function view(): Promise<View> {
    const agent = await ownAgent()
    const job = context.state().update
    const machines = machinesOf(context)
    const { version, obstacle } = planRollback(appliancesOf(machines), context.state().level)
    return {
      ...agent,
      rollback: { version, ...coded('obstacle', obstacle) },
      job: job === undefined ? null : jobView(job, context.overview(false)),
      machines,
    }
  }

  return { ownAgent, view, invalidate: () => void (cached = undefined) }
}

function addUploadRoute(routes: Routes, { context, log }: RouteOptions, status: UpdateStatus): void {
  routes.put(
    '/updates/bundle',
    {
      access: 'administrator',
      takesLong: true,
      summary: 'Upload a release to this machine',
      description:
        'The signed file (.raucb) as it is, application/octet-stream with Content-Length, at most 2 GiB. Its signature and contents are verified; nothing is installed yet. The other machines fetch it from this one.',
      response: { 200: UpdateBundle },
    },
    async (request, reply) => {
      const bytes = Number(request.headers['content-length'])
      // Drain the body after a refusal too: a browser reads the response only when its upload is complete.
      reply.raw.once('finish', () => request.raw.resume())
      if (
        request.headers['content-type'] !== 'application/octet-stream' ||
        !Number.isSafeInteger(bytes) ||
        bytes <= 0
      ) {
        const field = request.headers['content-type'] === 'application/octet-stream' ? 'content-length' : 'content-type'
        return problem(reply, 'invalid-request', apiMessages.releaseUpload(), {
          problems: [
            fieldProblem(
              `/headers/${field}`,
              field === 'content-type' ? apiMessages.mustBeOctetStream() : apiMessages.mustBeFileSize(),
            ),
          ],
        })
      }
      if (context.state().update?.state === 'running')
        return problem(reply, 'update-refused', apiMessages.releaseInUse())
      try {
        const bundle = await askAgent<Static<typeof UpdateBundle>>('PUT', '/updates/bundle', {
          stream: request.body as Readable,
          bytes,
          timeoutMs: 120_000,
        })
        status.invalidate()
        const actor = actorOf(request, context)
        log('info', 'update.upload', { user: actor.name, from: actor.from, version: bundle.version })
        return bundle
      } catch (error) {
        return agentProblem(reply, error as Error)
      }
    },
  )
}

/** Routes that start or cancel a rolling update or rollback. */
function addJobRoutes(routes: Routes, { context }: RouteOptions, { ownAgent, view }: UpdateStatus): void {
  routes.post(
    '/updates',
    {
      access: 'administrator',
      summary: 'Update all appliances of the cluster, one after the other',
      description:
        'All machines first download and verify the release. Witnesses update first, then nodes without VIPs, then the leader after a hand-over; each only while all others are healthy. Every node that is not skipped must have reported its release. The update stops at the first machine that rolls back. Only one update runs at a time.',
      body: UpdateBody,
      response: { 200: UpdatesView },
    },
    async (request, reply) => {
      const { sha256, allowDowngrade = false, allowInterruption = false, without = [] } = request.body
      if (refuseStranger(machinesOf(context), without, reply)) return reply
      const agent = await ownAgent()
      if (agent.obstacle !== '')
        return problem(reply, 'not-an-appliance', apiMessages.notAnAppliance({ cause: messageAt(agent, 'obstacle') }))
      let bundle
      try {
        bundle = await askAgent<Static<typeof UpdateBundle>>('POST', '/updates/check', {
          body: { sha256, allowDowngrade },
        })
      } catch (error) {
        return agentProblem(reply, error as Error)
      }
      const appliances = chooseAppliances(machinesOf(context), without, reply)
      if (appliances === undefined) return reply
      if (appliances.every(({ version }) => version === bundle.version))
        return problem(reply, 'update-refused', apiMessages.alreadyUpdated({ version: bundle.version }))
      const job = { ...bundle, allowDowngrade, allowInterruption, actor: actorOf(request, context) }
      return (await startJob(context, job, appliances, reply)) ? view() : reply
    },
  )

  routes.post(
    '/updates/rollback',
    {
      access: 'administrator',
      summary: 'Return all appliances to the release in their other slot',
      description:
        'Runs as a rolling update without a bundle, and keeps all data. Refused if the older release cannot read the data. Each machine then checks its slot and its settings; if one refuses, the job stops before any machine restarts.',
      body: UpdateRollbackBody,
      response: { 200: UpdatesView },
    },
    async (request, reply) => {
      const { version: wanted, allowInterruption = false, without = [] } = request.body
      if (refuseStranger(machinesOf(context), without, reply)) return reply
      const own = await askAgent<AgentStatus>('GET', '/status').catch((error: Error) => error)
      if (own instanceof Error) return agentProblem(reply, own)
      const appliances = chooseAppliances(machinesOf(context), without, reply)
      if (appliances === undefined) return reply
      const { version, obstacle } = planRollback(appliances, context.state().level)
      // This machine's agent knows the exact reason.
      if (own.rollback.obstacle !== '' && own.release.version !== version && !without.includes(context.selfId))
        return problem(reply, 'update-refused', about(context.selfId, messageAt(own.rollback, 'obstacle')))
      if (obstacle !== '') return problem(reply, 'update-refused', obstacle)
      if (wanted !== undefined && wanted !== version)
        return problem(reply, 'update-refused', applianceMessages.slotHasOther({ version, wanted }))
      const actor = actorOf(request, context)
      if (!(await startJob(context, { ...rollbackFields, version, allowInterruption, actor }, appliances, reply)))
        return reply
      await context.submit({ kind: 'audit', actor, action: 'update.rollback', detail: version })
      return view()
    },
  )

  routes.post(
    '/updates/cancel',
    {
      access: 'administrator',
      needsQuorum: true,
      summary: 'Cancel the rolling update or rollback',
      description:
        'No further machine begins. One that is being updated keeps its old release if it has not restarted yet; else it ends its restart.',
      response: { 200: UpdatesView },
    },
    async (request, reply) => {
      const job = context.state().update
      if (job?.state !== 'running') return problem(reply, 'update-refused', apiMessages.noUpdate())
      return (await changeJob(
        context,
        { kind: 'update-cancel', actor: actorOf(request, context), updateId: job.id },
        reply,
      ))
        ? view()
        : reply
    },
  )
}

/** Routes that cluster nodes call with their own credentials. */
function addPeerRoutes(routes: Routes, { context, now }: RouteOptions): void {
  routes.get(
    '/updates/challenge',
    {
      access: 'public',
      stateless: true,
      summary: 'For cluster nodes: the challenge to sign for authentication',
      response: { 200: Type.Object({ challenge: Type.String() }) },
    },
    () => ({ challenge: newChallenge(now()) }),
  )

  routes.get(
    '/updates/bundle/:sha256',
    {
      access: 'member',
      summary: 'For cluster nodes: download the release',
      params: BundleParameter,
      response: { 200: { type: 'string', format: 'binary', description: 'application/octet-stream' } },
    },
    async (request, reply) => {
      try {
        const stream = await askForStream('GET', '/updates/bundle', { timeoutMs: 120_000 })
        const { headers } = stream as Readable & { readonly headers: Readonly<Record<string, string>> }
        if (headers['x-haechi-sha256'] !== request.params.sha256) {
          stream.destroy()
          return problem(reply, 'not-found', apiMessages.otherRelease())
        }
        return reply.type('application/octet-stream').header('content-length', headers['content-length']).send(stream)
      } catch (error) {
        return agentProblem(reply, error as Error)
      }
    },
  )

  routes.post(
    '/updates/witness',
    {
      access: 'member',
      summary: 'For witnesses, which have no API: poll for update tasks',
      body: WitnessBody,
      response: { 200: { type: 'object', additionalProperties: true } },
    },
    async (request, reply): Promise<Instructions | FastifyReply> => {
      const peer = request.member!
      if (peer.role !== 'witness')
        return problem(reply, 'invalid-request', apiMessages.witnessesOnly({ name: peer.id }))
      const { machine, step, audit } = request.body as WitnessWord
      context.witnesses.heard(peer.id, machine, performance.now())
      let isTaken = true
      if (step !== undefined) {
        const result = await context.submit({
          kind: 'update-step',
          actor: { name: 'system', from: '', node: peer.id },
          machine: peer.id,
          ...step,
        })
        isTaken = result.ok && result.outcome.code === 'ok'
      }
      if (audit !== undefined) isTaken = (await context.submit(auditCommandOf(peer.id, audit))).ok && isTaken
      const job = context.state().update ?? null
      const overview = context.overview(false)
      return {
        isTaken,
        job,
        obstacle: job === null ? '' : (obstacleTo(peer.id, job, overview)?.text ?? ''),
        isHeard: overview.quorum && overview.nodes.some(({ id, reachable }) => id === peer.id && reachable),
        appliedIndex: context.state().appliedIndex,
        level: context.state().level,
      }
    },
  )
}

export function machinesOf(context: Pick<NodeContext, 'overview' | 'witnesses'>): View['machines'] {
  const { nodes, vips } = context.overview(false)
  const kept = new Map(keptConnections(vips).map(({ node, connections }) => [node, connections]))
  return nodes.map(({ id, role, reachable, report }) => ({
    id,
    role,
    reachable,
    appliance: (role === 'witness' ? context.witnesses.machineOf(id, performance.now()) : report?.appliance) ?? null,
    ...(kept.has(id) && { keptConnections: kept.get(id)! }),
  }))
}

function agentProblem(reply: FastifyReply, error: Error): FastifyReply {
  if (error instanceof NoAgent)
    return problem(reply, 'not-an-appliance', apiMessages.notAnAppliance({ cause: causeOf(error) }))
  if (!(error instanceof AgentRefusal)) throw error
  if (error.code === 'too-large') return problem(reply, 'too-large', verbatim(causeOf(error)))
  if (error.code === 'disk-full') return problem(reply, 'disk-full', verbatim(causeOf(error)))
  return problem(
    reply,
    error.code === 'wrong-signature' || error.code === 'wrong-bundle' ? 'invalid-release' : 'update-refused',
    verbatim(causeOf(error)),
  )
}
