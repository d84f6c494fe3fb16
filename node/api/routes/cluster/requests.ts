/**
 * The top lists and the live request view of the whole cluster. Both show client addresses and paths, so they need
 * the same role and token topic as the access log.
 */
import { PassThrough } from 'node:stream'
import type { FastifyInstance } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import { messageAt } from '../../../../messages/message.ts'
import { readAddress } from '../../../config/values/address.ts'
import { type LiveRequestBatch, RequestFilter, TopQuery, TopRequestsView } from '../../../observe/requests/schemas.ts'
import { identityOfRequest, isStillAuthenticated } from '../../auth/guard.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'

/** An event is sent after this much silence, so that proxies keep the connection open. */
const keepAliveMs = 15_000
/** A client with this many unread bytes gets only a count of the requests that it missed. */
const maxUnreadBytes = 256 * 1024

export function requestRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'logs')
  const { requests } = options.context
  const streams = new Set<PassThrough>()

  routes.get(
    '/requests/top',
    {
      access: 'operator',
      summary: 'The busiest clients and paths and the most frequent errors and refusals of all nodes',
      description: 'Counts are estimates from samples. Paths have no query string.',
      querystring: TopQuery,
      response: { 200: TopRequestsView },
    },
    ({ query: { minutes = 5, limit = 10 } }) => requests.top.read(minutes, limit),
  )

  app.get<{ Querystring: RequestFilter }>(
    '/requests/live',
    {
      exposeHeadRoute: false,
      config: { access: 'operator' },
      schema: {
        tags: ['logs'],
        summary: 'The requests of all nodes as they finish, as server-sent events',
        description:
          'Each event is a JSON object with `requests`, `skipped` (matches beyond the rate limit) and `missingNodes`. Paths have no query string. A request that began before the view opened may lack method, host and path.',
        querystring: RequestFilter,
        response: { 200: { type: 'string', description: 'text/event-stream' } },
      },
    },
    (request, reply) => {
      const filter = { ...request.query }
      if (filter.client !== undefined) {
        const client = readAddress(filter.client)
        if (!client.ok)
          return problem(reply, 'invalid-request', apiMessages.invalidClientFilter(), {
            problems: [
              fieldProblem('/querystring/client', apiMessages.expected({ expected: messageAt(client, 'expected') })),
            ],
          })
        filter.client = client.address
      }
      const identity = identityOfRequest(request)
      const stream = new PassThrough()
      const write = eventWriter(stream)
      const close = requests.live.open(filter, (batch) => {
        if (isStillAuthenticated(identity, options)) return write(batch)
        close?.()
        stream.end()
      })
      if (close === undefined)
        return problem(reply, 'too-many-requests', apiMessages.tooManyRequestViews(), { retryAfterMs: 5000 })
      streams.add(stream)
      stream.on('error', () => stream.destroy())
      stream.once('close', () => {
        streams.delete(stream)
        close()
      })
      stream.write('retry: 2000\n\n')
      return reply.type('text/event-stream').header('x-accel-buffering', 'no').send(stream)
    },
  )

  app.addHook('onClose', async () => streams.forEach((stream) => stream.destroy()))
}

/** Writes the first batch, and then only those that are not empty. */
function eventWriter(stream: PassThrough): (batch: LiveRequestBatch) => void {
  let sentMs = -Infinity
  let missing = ''
  let unsent = 0
  return ({ requests, skipped, missingNodes }) => {
    unsent += skipped
    if (stream.writableLength > maxUnreadBytes) return void (unsent += requests.length)
    const hasNews = requests.length + unsent > 0 || missingNodes.join() !== missing
    if (!hasNews && performance.now() - sentMs < keepAliveMs) return
    stream.write(`data: ${JSON.stringify({ requests, skipped: unsent, missingNodes })}\n\n`)
    sentMs = performance.now()
    missing = missingNodes.join()
    unsent = 0
  }
}
