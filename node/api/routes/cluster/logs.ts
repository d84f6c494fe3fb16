/**
 * This node's logs: recent and new lines as server-sent events. A client that is too slow or matches too many lines is
 * told how many were dropped; traffic and logging never wait.
 */
import { PassThrough } from 'node:stream'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { type Static, Type } from 'typebox'
import { apiMessages } from '../../../../messages/en/api.ts'
import {
  accessLine,
  type LogFilter,
  type LogLine,
  logMatcher,
  readLogLine,
} from '../../../observe/node-log/log-line.ts'
import { linesOf } from '../../../observe/node-log/recent-log.ts'
import type { NodeContext } from '../../core/context.ts'
import { identityOfRequest, isStillAuthenticated } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { LogLineView } from '../../../observe/schemas.ts'
import { LogsQuery } from '../../contract/schemas/monitoring.ts'
import type { LogBatch } from '../../contract/types.ts'

const sendEveryMs = 250
/** A comment is sent after this much idle time, so that proxies keep the connection open. */
const quietMs = 15_000
const maxFollowers = 20
const maxBatchLines = 500
/** A client with this many unread bytes gets no more lines until it catches up. */
const maxUnread = 256 * 1024
/** The most access log bytes that are filtered per batch. Further lines are only counted. */
const maxAccessBytes = 256 * 1024

type Query = Static<typeof LogsQuery>

export function logRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'logs')
  const { context } = options
  const followers = new Set<Follower>()
  const accessTailFor = async ({ source }: Query): Promise<string> =>
    source === 'access' ? context.logs.accessTail() : ''

  routes.get(
    '/logs',
    {
      access: 'operator',
      summary: 'The recent log lines of this node, oldest first',
      querystring: LogsQuery,
      response: { 200: Type.Array(LogLineView) },
    },
    async ({ query }) => recent(context, query, await accessTailFor(query)),
  )

  app.get<{ Querystring: Query }>(
    '/logs/live',
    {
      exposeHeadRoute: false,
      config: { access: 'operator' },
      schema: {
        tags: ['logs'],
        summary: 'Recent and new log lines, as server-sent events',
        description:
          'Each event is a JSON object with `lines`, and in `dropped` how many were left out because more came than can be sent.',
        querystring: LogsQuery,
        response: { 200: { type: 'string', description: 'text/event-stream' } },
      },
    },
    async (request, reply) => {
      const accessTail = await accessTailFor(request.query)
      if (followers.size >= maxFollowers)
        return problem(reply, 'too-many-requests', apiMessages.tooManyLogStreams(), { retryAfterMs: 5000 })
      const follower = new Follower(context, request.query, accessTail, isSignedIn(request))
      followers.add(follower)
      follower.stream.once('close', () => followers.delete(follower))
      return reply.type('text/event-stream').header('x-accel-buffering', 'no').send(follower.stream)
    },
  )

  app.addHook('onClose', async () => followers.forEach((follower) => follower.stream.destroy()))

  function isSignedIn(request: FastifyRequest): () => boolean {
    const identity = identityOfRequest(request)
    return () => isStillAuthenticated(identity, options)
  }
}

function recent(
  context: NodeContext,
  { source = 'node', limit = 200, ...filter }: Query,
  accessTail: string,
): LogLine[] {
  const lines =
    source === 'access'
      ? linesOf(accessTail).map(accessLine)
      : context.logs.lines.flatMap((line) => readLogLine(line) ?? [])
  return lines.filter(logMatcher(filter as LogFilter)).slice(-limit)
}

class Follower {
  readonly stream = new PassThrough()
  readonly #matches: (line: LogLine) => boolean
  #lines: LogLine[]
  #dropped = 0
  #accessBytes = 0
  #sentMs = performance.now()

  constructor(context: NodeContext, query: Query, accessTail: string, isSignedIn: () => boolean) {
    const { source = 'node', limit: _limit, ...filter } = query
    this.#matches = logMatcher(filter as LogFilter)
    this.#lines = recent(context, query, accessTail)
    const unwatch =
      source === 'access'
        ? context.logs.watchAccess((piece) => this.#access(piece))
        : context.logs.watch((line) => this.#add(readLogLine(line)))
    const timer = setInterval(() => (isSignedIn() ? this.#send() : this.stream.end()), sendEveryMs)
    this.stream.once('close', () => {
      clearInterval(timer)
      unwatch()
    })
    this.stream.on('error', () => this.stream.destroy())
    this.stream.write('retry: 2000\n\n')
    this.#send()
  }

  #add(line: LogLine | undefined): void {
    if (line === undefined || !this.#matches(line)) return
    if (this.#lines.length < maxBatchLines) this.#lines.push(line)
    else this.#dropped++
  }

  /** `piece` contains complete lines. */
  #access(piece: Buffer): void {
    if (this.#accessBytes + piece.length <= maxAccessBytes)
      for (const line of linesOf(piece.toString())) this.#add(accessLine(line))
    else for (let at = piece.indexOf(0x0a); at >= 0; at = piece.indexOf(0x0a, at + 1)) this.#dropped++
    this.#accessBytes += piece.length
  }

  #send(): void {
    this.#accessBytes = 0
    const now = performance.now()
    if (this.stream.writableLength > maxUnread) {
      this.#dropped += this.#lines.length
      this.#lines = []
      return
    }
    if (this.#lines.length + this.#dropped > 0) {
      const batch: LogBatch = { lines: this.#lines, dropped: this.#dropped }
      this.stream.write(`data: ${JSON.stringify(batch)}\n\n`)
    } else if (now - this.#sentMs >= quietMs) this.stream.write(': quiet\n\n')
    else return
    this.#lines = []
    this.#dropped = 0
    this.#sentMs = now
  }
}
