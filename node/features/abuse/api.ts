/** Temporary bans: list, add and lift them, and see where they are enforced. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { abuseMessages } from './messages/en.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { banDurationLimits } from './schema.ts'
import { parseDuration } from '../../config/values/duration.ts'
import { readClient } from './service/bans/client.ts'
import { keyOf } from './service/bans/table.ts'
import { actorOf } from '../../api/auth/guard.ts'
import { fieldProblem } from '../../api/contract/coded.ts'
import { problem } from '../../api/contract/problems.ts'
import { refused } from '../../api/contract/refusal.ts'
import {
  BanChangeView,
  BanLiftQuery,
  BanQuery,
  BanRequest,
  BanStatusView,
  BansView,
  EnableBansBody,
} from './api-schemas.ts'
import { submit } from '../../api/core/change.ts'
import { linkNext } from '../../api/core/paging.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { readDocument } from '../../api/core/document.ts'
import { applyDocument, changeRoutesOf, invalid as invalidDocument } from '../../api/routes/config/config.ts'
import { withExpandedEdits } from '../../config/expansion/write-back.ts'
import type { Listener } from '../../config/schema/document.ts'
import { isHttp } from '../../config/sites/reach.ts'
import { isEnabled } from '../../config/values/guards.ts'
import { BanService } from './service/bans/service.ts'

function invalid(reply: FastifyReply, part: 'body' | 'querystring', field: string, message: Message): FastifyReply {
  const problems = [fieldProblem(`/${part}/${field}`, message)]
  problem(reply, 'invalid-request', abuseMessages.invalidField({ field, message }), { problems })
  return reply
}

const canTurnOn = (listener: Listener): boolean =>
  isHttp(listener) &&
  isEnabled(listener) &&
  listener.managedBy === undefined &&
  (listener.ban === undefined || listener.ban.enabled === false)

function addEnableRoute(app: FastifyInstance, options: RouteOptions): void {
  changeRoutesOf(app, options.context).post(
    '/bans/enable',
    {
      summary: 'Turn on manual bans',
      description: 'On one HTTP listener, or on all that have no bans. Their disabled thresholds are removed.',
      body: EnableBansBody,
    },
    async (request, reply, expected) => {
      const { active } = options.context.state()
      const { expanded } = active
      // Thresholds that were turned off must not start to ban other clients.
      const listeners = expanded.listeners.map((one) =>
        canTurnOn(one) && (request.body.listener ?? one.name) === one.name
          ? ({ ...one, ban: { exempt: one.ban?.exempt ?? [] } } as Listener)
          : one,
      )
      const edited = withExpandedEdits(active.expansion, { ...expanded, listeners })
      const read = edited.ok ? await readDocument(edited.document, active) : edited
      if (!read.ok) return invalidDocument(reply, read.problems)
      return applyDocument(request, reply, options, expected, read.document)
    },
  )
}

export function banRoutes(app: FastifyInstance, options: RouteOptions): void {
  const { context } = options
  addEnableRoute(app, options)
  const routes = routesOf(app, 'bans')
  const find = (listener: string | undefined, client: string | undefined) =>
    context.services
      .get(BanService)
      .list()
      .filter((ban) => (listener ?? ban.listener) === ban.listener && (client ?? ban.client) === ban.client)

  /** Comes before the change, so that none happens without a record. @returns false: the request has got its error */
  const audit = async (
    request: FastifyRequest,
    reply: FastifyReply,
    action: string,
    detail: Message,
  ): Promise<boolean> => {
    const actor = actorOf(request, context)
    return (await submit(context, { kind: 'audit', actor, action, ...coded('detail', detail) }, reply)) !== undefined
  }

  /** A duration of 0 lifts the ban. */
  const set = async (
    reply: FastifyReply,
    listeners: string[],
    client: string,
    durationMs: number,
    keys = listeners,
  ) => {
    const bans = context.services.get(BanService)
    const failure = await bans.store(keys, client, durationMs)
    if (failure?.ok === false) return refused(reply, failure.refusal)
    bans.set(keys, client, durationMs)
    return { client, listeners }
  }

  routes.get(
    '/bans',
    {
      access: 'viewer',
      summary: 'List banned clients',
      description: 'A page of the bans that this node knows, ordered by listener and client.',
      querystring: BanQuery,
      response: { 200: BansView },
    },
    async (request, reply) => {
      const { listener, client: text, after = '', limit = 100 } = request.query
      const client = text === undefined ? undefined : readClient(text)
      if (text !== undefined && client === undefined)
        return invalid(reply, 'querystring', 'client', abuseMessages.expectedClient())
      const found = new Map(find(listener, client).map((ban) => [keyOf(ban), ban]))
      const keys = [...found.keys()].filter((key) => key > after).sort()
      const next = keys.length > limit ? keys[limit - 1]! : null
      if (next !== null) linkNext('after', next, request, reply)
      return { bans: keys.slice(0, limit).map((key) => found.get(key)), next, total: found.size }
    },
  )

  routes.get(
    '/bans/status',
    {
      access: 'viewer',
      summary: 'Show where each node enforces bans',
      description: 'Per node and listener: in the kernel, or by the proxy alone and why.',
      response: { 200: BanStatusView },
    },
    () => context.services.get(BanService).status(),
  )

  routes.post(
    '/bans',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Ban a client',
      description: 'Bans the client on all nodes, and replaces its current ban. Listeners that exempt it are skipped.',
      body: BanRequest,
      response: { 200: BanChangeView },
    },
    async (request, reply) => {
      const bans = context.services.get(BanService)
      const { listener, duration } = request.body
      const client = readClient(request.body.client)
      if (client === undefined) return invalid(reply, 'body', 'client', abuseMessages.expectedClient())
      const durationMs = parseDuration(duration) ?? 0
      if (durationMs < banDurationLimits.minimumMs || durationMs > banDurationLimits.maximumMs)
        return invalid(reply, 'body', 'duration', abuseMessages.expectedDuration())
      const named = bans.listeners.filter((name) => (listener ?? name) === name)
      if (named.length === 0) {
        const message =
          listener === undefined ? abuseMessages.noListenerWithBans() : abuseMessages.listenerWithoutBans({ listener })
        return invalid(reply, 'body', 'listener', message)
      }
      const listeners = named.filter((name) => !bans.isExempt(name, client))
      if (listeners.length === 0) return invalid(reply, 'body', 'client', abuseMessages.clientExempt({ client }))
      if (!bans.hasRoomFor(listeners.length)) return invalid(reply, 'body', 'client', abuseMessages.listFull())
      const detail = abuseMessages.banned({ client, listeners: summaryOf(listeners), duration })
      if (!(await audit(request, reply, 'bans.add', detail))) return reply
      return set(reply, listeners, client, durationMs)
    },
  )

  routes.delete(
    '/bans',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Lift the ban of a client',
      description: 'Lifts the ban on all nodes. A client that exceeds a threshold again is banned again.',
      querystring: BanLiftQuery,
      response: { 200: BanChangeView },
    },
    async (request, reply) => {
      const client = readClient(request.query.client)
      if (client === undefined) return invalid(reply, 'querystring', 'client', abuseMessages.expectedClient())
      const listeners = find(request.query.listener, client).map(({ listener }) => listener)
      if (listeners.length === 0) return problem(reply, 'not-found', abuseMessages.notBanned({ client }))
      const detail = abuseMessages.lifted({ client, listeners: summaryOf(listeners) })
      if (!(await audit(request, reply, 'bans.lift', detail))) return reply
      const isEverywhere = request.query.listener === undefined
      return set(
        reply,
        listeners,
        client,
        0,
        isEverywhere ? context.services.get(BanService).listenersBanning(client) : listeners,
      )
    },
  )
}

/** The detail of an audit entry has a size limit. */
function summaryOf(listeners: readonly string[]): string {
  return [...listeners.slice(0, 5), ...(listeners.length > 5 ? [`+${listeners.length - 5}`] : [])].join(', ')
}
