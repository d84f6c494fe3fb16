/** The state of the cache on all nodes, and purges. */
import { randomUUID } from 'node:crypto'
import type { FastifyInstance } from 'fastify'
import { cacheMessages } from './messages/en.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { cacheUrlOf, type Purge } from './service/purge-log.ts'
import { actorOf, identityOfRequest } from '../../api/auth/guard.ts'
import { fieldProblem } from '../../api/contract/coded.ts'
import { problem } from '../../api/contract/problems.ts'
import { refused } from '../../api/contract/refusal.ts'
import { CachePurgeBody, CachePurgeView, CacheView, CacheWarmingView } from './api-schemas.ts'

import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { CacheService } from './service/service.ts'
import { CacheWarmingService } from './service/warming/service.ts'
import { authorizePurge } from '../../changes/authorization/authorize.ts'

const maxAuditedCharacters = 300

export function cacheRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cache')
  routes.get(
    '/cache',
    {
      access: 'viewer',
      summary: 'Show the size and the counters of the cache on each node',
      response: { 200: CacheView },
    },
    () => context.services.get(CacheService).clusterStatus(),
  )

  routes.get(
    '/cache/warming',
    {
      access: 'viewer',
      summary: 'Show the progress of cache warming on each node',
      response: { 200: CacheWarmingView },
    },
    () => context.services.get(CacheWarmingService).clusterStatus(),
  )

  routes.post(
    '/cache/purge',
    {
      access: 'operator',
      needsQuorum: true,
      grant: ['purge'],
      summary: 'Remove responses from the cache on all nodes',
      description: 'Waits about 3 seconds at most for the nodes to confirm. It creates no revision.',
      body: CachePurgeBody,
      response: { 200: CachePurgeView },
    },
    async (request, reply) => {
      const problems = problemsOf(request.body)
      if (problems.length > 0) return problem(reply, 'invalid-request', cacheMessages.invalidPurge(), { problems })
      const purge = purgeOf(request.body)
      const { all, urls, prefixes, tags } = purge
      const hosts =
        all || tags.length > 0 ? 'any' : [...urls, ...prefixes].map((url) => cacheUrlOf(url)!.split('/', 1)[0]!)
      const denial = authorizePurge(identityOfRequest(request), hosts, context.state().active)
      if (denial !== undefined) return problem(reply, 'forbidden', denial)
      const actor = actorOf(request, context)
      const detail = coded('detail', describe(purge))
      // First, so that nothing is purged without an audit entry. It has no idempotency key: a retry must purge again.
      const audited = await context.submit({ kind: 'audit', actor, action: 'cache.purge', ...detail })
      if (!audited.ok) return refused(reply, audited.refusal)
      const cache = context.services.get(CacheService)
      const id = randomUUID()
      const inCache = (list: readonly string[]): string[] => list.map((url) => cacheUrlOf(url)!)
      const result = await context.submit(
        cache.submissionOf(id, { all, urls: inCache(urls), prefixes: inCache(prefixes), tags }),
      )
      if (!result.ok) return refused(reply, result.refusal)
      if (result.outcome.code !== 'ok')
        return problem(reply, 'overloaded', cacheMessages.tooManyPurges(), { retryAfterMs: 1000 })
      return cache.confirm(id)
    },
  )
}

const withoutWildcard = (url: string): string => url.replace(/(?<!\*)\*+$/, '')

/** A URL that ends with `*` is a prefix. The URLs still have their schemes. */
function purgeOf({ all = false, urls = [], prefixes = [], tags = [] }: CachePurgeBody): Purge {
  const { exact = [], wildcards = [] } = Object.groupBy(urls, (url) => (url.endsWith('*') ? 'wildcards' : 'exact'))
  return { all, urls: exact, prefixes: [...prefixes, ...wildcards].map(withoutWildcard), tags }
}

function problemsOf({ all = false, urls = [], prefixes = [], tags = [] }: CachePurgeBody) {
  const hasTargets = urls.length + prefixes.length + tags.length > 0
  if (all === hasTargets) return [fieldProblem('/all', cacheMessages.purgeNeedsTarget())]
  const check = (name: string, list: readonly string[], problemOf: (text: string) => Message | undefined) =>
    list.map(problemOf).flatMap((message, i) => (message === undefined ? [] : fieldProblem(`/${name}/${i}`, message)))
  return [
    ...check('urls', urls, urlProblem),
    ...check('prefixes', prefixes, urlProblem),
    ...check('tags', tags, (tag) => (/^[!-+\--~]+$/.test(tag) ? undefined : cacheMessages.invalidTag())),
  ]
}

function urlProblem(text: string): Message | undefined {
  const url = withoutWildcard(text)
  // A pattern such as `/*.css` would match nothing. In a query, `*` is an ordinary value.
  if (/^[^?]*\*/.test(url)) return cacheMessages.innerWildcard()
  return cacheUrlOf(url) === undefined ? cacheMessages.invalidUrl() : undefined
}

/** A query may hold a secret, such as the signature of a URL, so it is left out. */
function describe({ all, urls, prefixes, tags }: Purge): Message {
  if (all) return cacheMessages.purgedAll()
  const shown = (url: string): string => url.replace(/\?.*/, '?…')
  const targets = [...urls.map(shown), ...prefixes.map((url) => `${shown(url)}*`), ...tags.map((tag) => `#${tag}`)]
  return cacheMessages.purged({ count: targets.length, targets: targets.join(' ').slice(0, maxAuditedCharacters) })
}
