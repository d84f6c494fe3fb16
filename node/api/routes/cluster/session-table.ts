/**
 * The session table: which clients persistence keeps on which members. Cookie and header values are stored only as
 * hashes, but can be searched by value.
 */
import type { FastifyInstance, FastifyReply } from 'fastify'
import type { Static } from 'typebox'
import { auditMessages } from '../../../../messages/en/audit.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { type Message, MessageError, coded, textOf } from '../../../../messages/message.ts'
import { isSticky } from '../../../config/schema/sticky.ts'
import { persistenceNamesOf } from '../../../state/persistence-names.ts'
import { EntryNames } from '../../../state/sessions/entry-names.ts'
import { parseEntryKey } from '../../../state/sessions/keys.ts'
import type { SessionUpdate } from '../../../state/types.ts'
import { submit } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { actorOf } from '../../auth/guard.ts'
import { linkNext } from '../../core/paging.ts'
import { invalidField } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import {
  SessionEntriesView,
  SessionFilter,
  SessionPurgeQuery,
  SessionPurgeView,
  SessionQuery,
} from '../../contract/schemas/session-table.ts'
import type { SessionEntriesView as Page, SessionEntryView } from '../../contract/types.ts'

/** The table slots that are scanned per turn of the event loop. */
const slice = 10_000
/** Entries that one command removes. */
const purgeBatch = 2000

/** Requests that look through the table at the same time: each takes a slice of every turn of the event loop. */
const maxScans = 4

type Filter = Static<typeof SessionFilter>

export function sessionTableRoutes(app: FastifyInstance, { context, log }: RouteOptions): void {
  const routes = routesOf(app, 'session-table')
  let scans = 0
  /** Rejects (429) when there are too many. */
  const scan = async <T>(look: () => Promise<T>): Promise<T> => {
    if (scans >= maxScans)
      throw Object.assign(new MessageError(apiMessages.tooManySessionScans()), { statusCode: 429, retryAfterMs: 1000 })
    scans++
    try {
      return await look()
    } finally {
      scans--
    }
  }

  routes.get(
    '/sessions',
    {
      access: 'viewer',
      summary: 'Clients that persistence keeps on members',
      description:
        'A page of the replicated session table, in no particular order. Source addresses are readable; of cookies and header fields there is a hash. Inserted cookies have no entries.',
      querystring: SessionQuery,
      response: { 200: SessionEntriesView },
    },
    async (request, reply) => {
      const matches = matcher(context, request.query, reply)
      if (matches === undefined) return reply
      const found = await scan(() => page(context, matches, request.query.after ?? 0, request.query.limit ?? 50))
      if (found.next !== null) linkNext('after', found.next, request, reply)
      return found
    },
  )

  routes.delete(
    '/sessions',
    {
      access: 'operator',
      needsQuorum: true,
      summary: 'Remove persistence entries, so that their clients are balanced again',
      description:
        'Removes the entries that match on all nodes. Needs a filter, or `all=true`. Entries that are set meanwhile may stay.',
      querystring: SessionPurgeQuery,
      response: { 200: SessionPurgeView },
    },
    async (request, reply) => {
      const { all, ...filter } = request.query
      if (all !== true && Object.values(filter).every((value) => value === undefined)) {
        return invalidField(reply, apiMessages.purgeNeedsFilter(), '/querystring', apiMessages.noFilter())
      }
      const matches = matcher(context, filter, reply)
      if (matches === undefined) return reply
      const entries = await scan(() => collect(context, matches))
      const actor = actorOf(request, context)
      const what = describe(filter)
      log('info', 'sessions.purge', { user: actor.name, from: actor.from, entries: entries.length, what: textOf(what) })
      if (entries.length === 0) return { removed: 0 }
      // Audit first, so that no entry is removed without a record of who requested it.
      const detail = coded('detail', auditMessages.sessionsPurged({ count: entries.length, filter: what }))
      if ((await submit(context, { kind: 'audit', actor, action: 'sessions.purge', ...detail }, reply)) === undefined)
        return reply
      for (let at = 0; at < entries.length; at += purgeBatch) {
        const outcome = await submit(
          context,
          { kind: 'sessions', actor, entries: entries.slice(at, at + purgeBatch) },
          reply,
        )
        if (outcome === undefined) return reply
      }
      return { removed: entries.length }
    },
  )
}

function describe(filter: Filter): Message[] {
  const { pool, member, client, key, value } = filter
  const parts = [
    pool === undefined ? undefined : auditMessages.filterPool({ pool }),
    member === undefined ? undefined : auditMessages.filterMember({ member }),
    client === undefined ? undefined : auditMessages.filterClient({ client }),
    key === undefined ? undefined : auditMessages.filterKey({ key }),
    value === undefined ? undefined : auditMessages.filterValue(),
  ].filter((part) => part !== undefined)
  return parts.length === 0 ? [auditMessages.filterNone()] : parts
}

type Matches = (update: SessionUpdate) => boolean

/** Undefined: an error response was sent. */
function matcher(context: NodeContext, filter: Filter, reply: FastifyReply): Matches | undefined {
  const { pool, member, value } = filter
  const refuse = (field: string, message: Message): undefined => {
    invalidField(reply, apiMessages.invalidFilter({ field, message }), `/querystring/${field}`, message)
    return undefined
  }
  if (pool === undefined && member !== undefined) return refuse('member', apiMessages.needsPool())
  if (pool === undefined && value !== undefined) return refuse('value', apiMessages.needsPool())
  const table = context.sessionTable()
  const keyIn = (name: string): string | undefined => (value === undefined ? undefined : table?.keyOfValue(name, value))
  if (pool === undefined) return entryMatcher(filter)
  const names = entryNamesOf(context.state())
  const scopes = names.storedPools(pool)
  if (value !== undefined && scopes.some((name) => keyIn(name) === undefined))
    return refuse('pool', apiMessages.noPersistence())
  const matchers = scopes.map((name) =>
    entryMatcher(filter, name, member === undefined ? undefined : names.storedMember(name, member), keyIn(name)),
  )
  const group = table?.groupOf(pool, member)
  if (group !== undefined) matchers.push(entryMatcher(filter, group.pool, group.member, keyIn(group.pool)))
  return (update) => matchers.some((matches) => matches(update))
}

function entryNamesOf(state: ReturnType<NodeContext['state']>): EntryNames {
  const pools = state.active.expanded.pools.filter(isSticky).map(({ name }) => name)
  return new EntryNames(persistenceNamesOf(state), pools)
}

/** @param exact the whole key of the one wanted entry */
function entryMatcher({ client, key }: Filter, pool?: string, member?: string, exact?: string): Matches {
  const owner = member === undefined ? undefined : `${pool}/${member}`
  const poolPrefix = pool === undefined ? '' : `${pool}/`
  return (update) => {
    if (exact !== undefined && update.key !== exact) return false
    if (owner !== undefined && update.member !== owner) return false
    if (!update.key.startsWith(poolPrefix)) return false
    if (key === undefined && client === undefined) return true
    const text = update.key.indexOf('/', update.key.indexOf('/') + 1) + 1
    if (client !== undefined && (update.key.length !== text + client.length || !update.key.endsWith(client)))
      return false
    return key === undefined || update.key.startsWith(key, text)
  }
}

async function page(context: NodeContext, matches: Matches, after: number, limit: number): Promise<Page> {
  const state = context.state()
  const table = context.sessionTable()
  const names = entryNamesOf(state)
  const entries: SessionEntryView[] = []
  let from = after
  while (from >= 0 && entries.length < limit) {
    from = state.scanSessions(
      from,
      slice,
      (update) => !matches(update) || entries.push(view(update, table, names)) < limit,
    )
    await new Promise((resolve) => setImmediate(resolve))
  }
  return { entries, next: from < 0 ? null : from, total: state.sessionCount }
}

function view(
  { key, member }: SessionUpdate,
  table: ReturnType<NodeContext['sessionTable']>,
  names: EntryNames,
): SessionEntryView {
  const parsed = parseEntryKey(key)
  const pool = names.configuredPool(parsed?.pool ?? '')
  const isOwn = parsed !== undefined && member.startsWith(`${parsed.pool}/`)
  return {
    key,
    pool,
    type: parsed?.type ?? '',
    client: parsed?.text ?? key,
    member: isOwn ? names.configuredMember(parsed.pool, member.slice(parsed.pool.length + 1)) : member,
    remainingMs: table?.remainingMs(key) ?? null,
  }
}

async function collect(context: NodeContext, matches: Matches): Promise<SessionUpdate[]> {
  const found: SessionUpdate[] = []
  for (let from = 0; from >= 0;) {
    from = context.state().scanSessions(from, slice, (update) => {
      if (matches(update)) found.push({ key: update.key, member: update.member, ttlMs: 0 })
    })
    await new Promise((resolve) => setImmediate(resolve))
  }
  return found
}
