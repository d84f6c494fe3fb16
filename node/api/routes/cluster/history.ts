/** This node's recorded history, up to 30 days: traffic of the cluster, listeners and pools, and the node itself. */
import type { FastifyInstance } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import type { Message } from '../../../../messages/message.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { parseDuration } from '../../../config/values/duration.ts'
import { minutesKeptMs } from '../../../observe/history/series.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { HistoryQuery } from '../../contract/schemas/monitoring.ts'
import { HistoryView } from '../../../observe/schemas.ts'
import type { HistoryView as View } from '../../contract/types.ts'

const minRangeMs = 10_000
/** The most concurrent reads. A range of 30 days reads 1.3 MiB. */
const maxReads = 4

export function historyRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  let reads = 0

  routes.get(
    '/history',
    {
      access: 'viewer',
      summary: 'The traffic history that this node has recorded',
      description:
        'Each node records its own history: per second for an hour, and per minute for 30 days. The response has the finest available resolution, and at most 3,601 points.',
      querystring: HistoryQuery,
      response: { 200: HistoryView },
    },
    async (request, reply) => {
      const { series, range = '1h', until } = request.query
      const refuse = (field: string, message: Message) =>
        invalidField(reply, apiMessages.invalidParameter({ field, message }), `/querystring/${field}`, message)
      const rangeMs = rangeOf(range)
      if (rangeMs === undefined || rangeMs < minRangeMs || rangeMs > minutesKeptMs)
        return refuse('range', apiMessages.historyRange())
      if (!/^(cluster|node|(listener|pool)\/[a-z0-9-]+)$/.test(series))
        return refuse('series', apiMessages.historySeries())
      if (!context.history.has(series) && !isConfigured(series))
        return problem(
          reply,
          'not-found',
          apiMessages.noHistory({
            kind: series.startsWith('pool/') ? apiMessages.kindPool() : apiMessages.kindListener(),
            name: series.slice(series.indexOf('/') + 1),
            node: context.selfId,
          }),
          { problems: [fieldProblem('/querystring/series', apiMessages.unknown())] },
        )
      if (reads >= maxReads)
        return problem(reply, 'too-many-requests', apiMessages.tooManyHistoryReads(), { retryAfterMs: 1000 })
      reads++
      try {
        const view: View = {
          series,
          node: context.selfId,
          ...(await context.history.read(series, rangeMs, until, Date.now())),
        }
        // Thousands of values: the serializer that the schema makes would try each as a number and as null.
        return reply.type('application/json; charset=utf-8').serializer(JSON.stringify).send(view)
      } finally {
        reads--
      }
    },
  )

  function isConfigured(series: string): boolean {
    const [kind, name] = series.split('/')
    if (name === undefined) return true
    const { listeners, pools } = context.state().active.expanded
    return (kind === 'listener' ? listeners : pools).some((part) => part.name === name)
  }
}

/** Parses a duration, which may also be in days. Undefined if it is invalid. */
function rangeOf(text: string): number | undefined {
  const days = /^([1-9][0-9]?)d$/.exec(text)
  return days === null ? parseDuration(text) : Number(days[1]) * 24 * 3600_000
}
