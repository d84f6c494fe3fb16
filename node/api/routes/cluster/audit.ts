/** Routes that list, search and export the audit log. */
import { auditMessages, lines as joinLines } from '../../../../messages/en/audit.ts'
import type { Message } from '../../../../messages/message.ts'
import { Readable } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { Type } from 'typebox'
import { type AuditFilter, csvHead, csvLine, searchAudit } from '../../../state/audit/audit-search.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import type { AuditEntry } from '../../../state/types.ts'
import { pageOf } from '../../core/paging.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { AuditExportQuery, AuditQuery, AuditView } from '../../contract/schemas/monitoring.ts'
import { isViewer } from '../../core/masking.ts'
import { maskedLines } from '../../../config/schema/credentials.ts'

/** Time that one page may spend on comparing stored revisions. Results are cached, so the next request gets further. */
const compareBudgetMs = 100

export function auditRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  routes.get(
    '/audit',
    {
      access: 'viewer',
      summary: 'Audit log, newest first',
      description:
        'The filters search all stored entries. For the next page, set `before` to the index of the last entry. An entry has no `detailCoded` if that exceeded 64 Ki characters or was not kept: each class keeps the newest 50,000 or 32 Mi characters from command level 5, and Kubernetes controllers 500. For a revision, it is then rebuilt for up to 100 ms per page.',
      querystring: AuditQuery,
      response: { 200: Type.Array(AuditView) },
    },
    async (request, reply): Promise<readonly AuditView[]> => {
      const { before, limit = 50, ...filter } = request.query
      const found: AuditEntry[] = []
      for (const piece of searchAudit(logFor(request, context.state()), filter, before)) {
        found.push(...piece)
        if (found.length > limit) break
        await turn()
      }
      return withMessages(
        pageOf(found, limit, ({ index }) => ['before', index], request, reply),
        context.state(),
        isViewer(request),
      )
    },
  )

  routes.get(
    '/audit/export',
    {
      access: 'viewer',
      summary: 'The audit log as a file, newest first',
      description: 'All entries that match, as CSV (RFC 4180) or one JSON object a line.',
      querystring: AuditExportQuery,
      response: { 200: { type: 'string', description: 'text/csv or application/jsonl' } },
    },
    (request, reply) => {
      const { format = 'csv', ...filter } = request.query
      const state = context.state()
      const name = `haechi-audit-${state.clusterId.slice(0, 8)}-${new Date().toISOString().slice(0, 10)}.${format}`
      return reply
        .type(format === 'csv' ? 'text/csv; charset=utf-8' : 'application/jsonl; charset=utf-8')
        .header('content-disposition', `attachment; filename="${name}"`)
        .send(Readable.from(lines(logFor(request, state), filter, format)))
    },
  )
}

/** Entries are masked before they are searched, because a search would reveal a credential letter by letter. */
function logFor(request: FastifyRequest, state: ClusterState): Parameters<typeof searchAudit>[0] {
  if (!isViewer(request)) return state
  return {
    audit: (before, limit) =>
      state.audit(before, limit).map((entry) => ({ ...entry, detail: maskedLines(entry.detail) })),
  }
}

/** Adds `detailCoded` where a message is kept, or can be derived from the entry's revision. */
async function withMessages(
  entries: readonly AuditEntry[],
  state: ClusterState,
  isMasked: boolean,
): Promise<AuditView[]> {
  const deadlineMs = performance.now() + compareBudgetMs
  const views: AuditView[] = []
  for (const entry of entries) {
    let detailCoded = state.auditMessage(entry.index)
    if (isMasked && detailCoded !== undefined && maskedLines(detailCoded.text) !== detailCoded.text)
      detailCoded = undefined
    if (detailCoded === undefined && entry.revision !== null) {
      const isCached = state.summary(entry.revision) !== undefined
      if (isCached || performance.now() < deadlineMs) {
        if (!isCached) await turn()
        detailCoded = fromRevision(entry.detail, entry.revision, state)
      }
    }
    views.push(detailCoded === undefined ? entry : { ...entry, detailCoded })
  }
  return views
}

/** Lines that equal one of the revision's messages get that message. Others, such as the comment, stay as recorded. */
function fromRevision(detail: string, revision: number, state: ClusterState): Message {
  const rolledBackTo = state.findRevision(revision)?.rolledBackTo ?? null
  const known = [...state.summaryCoded(revision)]
  if (rolledBackTo !== null) known.push(auditMessages.rolledBack({ revision: rolledBackTo }))
  return joinLines(detail.split('\n').map((line) => known.find(({ text }) => text === line) ?? line))
}

/** Yields the export in chunks, at the client's pace. */
async function* lines(
  state: Parameters<typeof searchAudit>[0],
  filter: AuditFilter,
  format: 'csv' | 'jsonl',
): AsyncGenerator<string> {
  if (format === 'csv') yield csvHead
  const line = format === 'csv' ? csvLine : (entry: AuditEntry) => `${JSON.stringify(entry)}\n`
  for (const piece of searchAudit(state, filter)) {
    if (piece.length > 0) yield piece.map(line).join('')
    await turn()
  }
}
