/**
 * Routes for the configuration document, its revisions and their diffs. Every change is one atomic command, based on
 * the revision that the client has read.
 */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { type Static, Type } from 'typebox'
import { BoundedMap } from '../../../../libc/bounded-map.ts'
import { catchUp, confirmQuorum } from '../../core/quorum-gate.ts'
import { apiMessages } from '../../../../messages/en/api.ts'
import { grantMessages } from '../../../../messages/en/grants.ts'
import { problemText } from '../../contract/coded.ts'
import { diffDocuments } from '../../../config/change/diff.ts'
import { canonicalText } from '../../../config/schema/canonical.ts'
import { documentLimits, type ConfigurationDocument, type Problem } from '../../../config/schema/document.ts'
import { watchOfRequest } from './watch-request.ts'
import { addedWarnings, storedWarnings } from './warnings.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import type { HistoryEntry } from '../../../state/types.ts'
import {
  conflict,
  loadBase,
  precondition,
  baseOf,
  callerOf,
  commitAsCaller,
  replacingCallerOf,
} from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { prepareChecks, readDocument, readPart, withLines, YamlText, yamlTypes } from '../../core/document.ts'
import { renderPlan, renderYaml } from '../../core/rendering.ts'
import { refuseGuess } from './guesses.ts'
import { withUnchangedSecrets } from './secret-comparison.ts'
import { validateDraft } from './validate.ts'
import { identityOfRequest } from '../../auth/guard.ts'
import { type AnswerAgain, idempotencyKeyHeader } from '../../core/idempotency.ts'
import { pageOf } from '../../core/paging.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, byMethod, type Routes, routesOf } from '../../core/route-kit.ts'
import {
  ApplyResult,
  ChangeQuery,
  ConsistencyQuery,
  ConfigView,
  DiffQuery,
  DiffView,
  documentInput,
  DryRunQuery,
  PartQuery,
  RevisionParameter,
  RevisionSummary,
  RollbackBody,
  ValidateQuery,
  ValidateResult,
} from '../../contract/schemas/config.ts'
import { PageQuery } from '../../contract/schemas/common.ts'
import type {
  ApplyResult as ApplyResultType,
  Change,
  ConfigView as ConfigViewType,
  DiffView as DiffViewType,
  RevisionSummary as RevisionSummaryType,
} from '../../contract/types.ts'
import { emptyDocument } from '../../../changes/validation.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { managerOf, writerHeaders } from '../../core/writer.ts'
import { changeRights } from '../../../changes/authorization/grant-scope.ts'
import { inTurn } from '../../../base/slices/slices.ts'
import { refuseEffects } from '../../core/hard-effects.ts'
import { writersMessages } from '../../../../messages/en/writers.ts'
import { pathList } from '../../../changes/effects/managed-objects.ts'
import { planChange, type ChangePlan, type ChangeRequest, type Harmful, type Refusal } from '../../../changes/plan.ts'
import { hashesFor, isViewer, visibleRevision, visibleTo } from '../../core/masking.ts'
import { editBy, intentOf } from '../../core/intent.ts'

/** The size limit of a document in a request. */
export const maxDocumentBytes = documentLimits.bytes
/** The media types of a document, as the OpenAPI description lists them. */
const bodyTypes = ['application/json', 'application/yaml']
const maxSummaries = 1000
const maxDiffs = 10
/** The longest diff that is cached, in characters. */
const maxCachedDiffLength = 1_000_000

export function configRoutes(app: FastifyInstance, options: RouteOptions): void {
  app.addContentTypeParser([...yamlTypes], { parseAs: 'buffer' }, (_request, body: Buffer, done) =>
    done(null, new YamlText(body)),
  )
  addDocumentRoutes(app, options)
  addRevisionRoutes(app, options)
}

function addDocumentRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, options.context)
  const { context } = options
  const state = () => context.state()

  routes.get(
    '/config',
    {
      access: 'viewer',
      summary: 'The active configuration, as JSON or (Accept: application/yaml) as YAML',
      description:
        'The ETag is the revision; send it back as If-Match with a change. The response is what this node has applied: right after a change through another node it may be one revision behind, unless `consistency=linearizable` asks for the newest.',
      querystring: ConsistencyQuery,
      response: { 200: ConfigView },
    },
    async (request, reply) => {
      if (!(await catchUp(reply, context, request.query))) return reply
      const revision = state().current
      if (revision === undefined) return notReady(reply)
      return sendRevision(request, reply, revision, context)
    },
  )

  changeRoutes.put(
    '/config',
    {
      bodyLimit: maxDocumentBytes,
      grant: changeRights,
      summary: 'Replace the configuration (JSON or YAML)',
      description:
        'If-Match or Haechi-Base-HistoryEntry, with the revision that you have read, is required. An identical document makes no new revision.',
      consumes: bodyTypes,
      body: documentInput,
    },
    async (request, reply, expected) => {
      const read = await readDocument(request.body, state().active)
      if (!read.ok) return invalid(reply, read.problems)
      return (
        refuseGuess(reply, options.context, read.document) ??
        applyDocument(request, reply, options, expected, read.document, true, {
          intent: intentOf(request, context, read),
        })
      )
    },
  )

  changeRoutes.patch(
    '/config',
    {
      bodyLimit: maxDocumentBytes,
      grant: changeRights,
      summary: 'Merge a partial document into the configuration (JSON or YAML)',
      description:
        'Each VIP, pool, listener, site, access list or map in the body is added, or completely replaces the one with the same name. So does each entry of `acme`, `authProviders`, `monitors` and `scripts`. Any other section in the body replaces that whole section. Everything else is kept, unless `prune` selects it. Errors name fields from the root of the merged document.',
      querystring: PartQuery,
      consumes: bodyTypes,
      body: documentInput,
    },
    async (request, reply, expected) => {
      const prune = (request.query.prune ?? '').split(',').filter((pattern) => pattern !== '')
      const read = await readPart(request.body, visibleRevision(request, state().active), prune)
      if (!read.ok) return invalid(reply, read.problems)
      return (
        refuseGuess(reply, options.context, read.document) ??
        applyDocument(request, reply, options, expected, read.document, false, {
          intent: intentOf(request, context, read),
        })
      )
    },
  )

  routes.post(
    '/config/validate',
    {
      access: 'viewer',
      changes: false,
      bodyLimit: maxDocumentBytes,
      summary: 'Validate a document (JSON or YAML), and show its changes and their effects on current traffic',
      querystring: ValidateQuery,
      headers: { type: 'object', properties: writerHeaders },
      consumes: bodyTypes,
      body: documentInput,
      response: { 200: ValidateResult },
    },
    async (request, reply) =>
      (await loadBase(reply, context)) ? validateDraft(request, request.query, context) : reply,
  )
}

function addRevisionRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, options.context)
  const { context } = options
  const summaries = new SummaryCache()
  const diffs = new DiffCache()
  const state = () => context.state()

  routes.get(
    '/config/revisions',
    {
      access: 'viewer',
      summary: 'Revisions, newest first',
      querystring: PageQuery,
      response: { 200: Type.Array(RevisionSummary) },
    },
    async (request, reply): Promise<RevisionSummaryType[]> => {
      const { before, limit = 50 } = request.query
      const page = pageOf(
        state().revisions(before, limit + 1),
        limit,
        ({ revision }) => ['before', revision],
        request,
        reply,
      )
      const shown = hashesFor(request, context.directory)
      return Promise.all(page.map(async (one) => ({ ...(await summaries.of(one, state())), hash: shown(one.hash) })))
    },
  )

  routes.get(
    '/config/revisions/:revision',
    { access: 'viewer', summary: 'One revision', params: RevisionParameter, response: { 200: ConfigView } },
    (request, reply) => {
      const revision = state().findRevision(request.params.revision)
      return revision === undefined
        ? noRevision(reply, request.params.revision)
        : sendRevision(request, reply, revision, context)
    },
  )

  routes.get(
    '/config/revisions/:revision/diff',
    {
      access: 'viewer',
      summary: 'What a revision changed',
      description: '`against` is the older side; default: the revision before. 0 is the empty configuration.',
      params: RevisionParameter,
      querystring: DiffQuery,
      response: { 200: DiffView },
    },
    (request, reply): Promise<DiffViewType> | FastifyReply => {
      const to = request.params.revision
      const from = request.query.against ?? to - 1
      const newer = state().findRevision(to)
      if (newer === undefined) return noRevision(reply, to)
      const known = from === 0 ? undefined : state().findRevision(from)
      if (from !== 0 && known === undefined) return noRevision(reply, from)
      return diffs.of(`${from} ${to} ${newer.hash} ${isViewer(request)}`, async () => {
        const before = await inTurn(() => known?.document ?? emptyDocument)
        const after = await inTurn(() => newer.document)
        const { unified } = await renderPlan(
          visibleTo(request, before),
          visibleTo(request, after),
          `revision ${from}`,
          `revision ${to}`,
        )
        return { from, to, changes: diffDocuments(before, after), unified }
      })
    },
  )

  changeRoutes.post(
    '/config/rollback',
    { summary: 'Make an earlier revision the newest one', querystring: DryRunQuery, body: RollbackBody },
    async (request, reply, expected) => {
      const { toRevision, comment = '' } = request.body
      const target = state().findRevision(toRevision)
      if (target === undefined) return noRevision(reply, toRevision)
      const draft = {
        source: 'stored',
        document: target.document,
        revision: expected,
        intent: { kind: 'rollback' },
        returnsEarlier: true,
      } as const
      const plan = await planChange(context, { ...draft, ...replacingCallerOf(request) })
      if (!('next' in plan)) return refuseChange(reply, context, expected, plan)
      if (request.query.dryRun === true) return planned(reply, plan)
      if (plan.changes.length === 0 && state().loadFailure === undefined) return unchanged(reply, plan.revision)
      const outcome = await commitAsCaller(reply, context, plan, { kind: 'config-rollback', toRevision, comment })
      return outcome === undefined ? reply : applied(reply, outcome.revision, plan.changes, await remarksOn(plan))
    },
  )
}

/** Documents the headers of a change. `precondition` and `addIdempotency` check them, with better messages. */
export const changeHeaders = {
  type: 'object',
  properties: {
    'if-match': {
      type: 'string',
      description:
        'The ETag of the configuration that you have read, such as "12". Required, except for a dry run or with Haechi-Base-Revision.',
    },
    ...writerHeaders,
    ...idempotencyKeyHeader,
  },
}

/**
 * Routes that create a revision. They need If-Match, and the operator role or the route's `grant`. They accept
 * `ChangeQuery` and an Idempotency-Key. A handler's third argument is the revision that the change is based on.
 */
export function changeRoutesOf(app: FastifyInstance, context: NodeContext): Routes<[expected: number]> {
  const routes = routesOf(app, 'configuration')
  const common = {
    access: 'operator',
    needsQuorum: true,
    answerAgain: appliedBefore(context),
    querystring: ChangeQuery as unknown,
    headers: changeHeaders,
    response: { 200: ApplyResult },
  } as const
  return byMethod<[expected: number]>((method, path, route, handler) =>
    routes[method]<unknown, unknown, unknown>(path, { ...common, ...route }, async (request, reply) => {
      if (managerOf(request) !== undefined && !hasRole(identityOfRequest(request), 'operator'))
        return problem(reply, 'forbidden', grantMessages.noManager())
      // A grant may have been revoked through another node.
      const needsGrant = !hasRole(identityOfRequest(request), 'operator')
      if (needsGrant && callerOf(request).dryRun === true && !(await confirmQuorum(reply, context))) return reply
      const expected = await precondition(request, reply, context)
      if (expected === undefined) return reply
      return handler(request, reply, baseOf(request) === undefined ? expected : context.state().revision)
    }),
  )
}

/**
 * Submits a valid document as the successor of revision `expected`. A dry run (`ChangeQuery`) returns the plan.
 * @param isBody the client has sent the whole document; otherwise the route has built it from revision `expected`
 */
export async function applyDocument(
  request: FastifyRequest,
  reply: FastifyReply,
  options: RouteOptions,
  expected: number,
  written: ConfigurationDocument,
  isBody: boolean = false,
  known: Pick<ChangeRequest, 'intent' | 'triedPools' | 'requestedRefusals' | 'bypass'> = {},
): Promise<FastifyReply> {
  const { context } = options
  const { comment = '' } = request.query as Static<typeof ChangeQuery>
  const revision = isBody ? (baseOf(request)?.revision ?? expected) : expected
  const plan = await planChange(context, {
    source: 'written',
    document: withUnchangedSecrets(request, context, written),
    revision,
    intent: editBy(request, context),
    ...known,
    ...callerOf(request),
  })
  if ('next' in plan) return applyPlan(reply, context, plan, comment)
  if ('problems' in plan && isBody) return invalid(reply, withLines(request.body, plan.problems))
  return refuseChange(reply, context, expected, plan)
}

/** Commits a plan, with the watch that `ChangeQuery` asks for. A dry run returns the plan. */
export async function applyPlan(
  reply: FastifyReply,
  context: NodeContext,
  plan: ChangePlan,
  comment: string,
): Promise<FastifyReply> {
  const watched = await watchOfRequest(reply.request, reply, context, plan)
  if (watched === undefined) return reply
  if (plan.request.dryRun === true) return planned(reply, plan)
  if (plan.changes.length === 0) return unchanged(reply, plan.revision)
  const { manager } = plan.request
  const outcome = await commitAsCaller(reply, context, plan, {
    kind: 'config-apply',
    comment,
    ...watched,
    ...(manager !== undefined && { manager }),
  })
  return outcome === undefined ? reply : applied(reply, outcome.revision, plan.changes, await remarksOn(plan))
}

/** Responds to a change of revision `expected` that `planChange` has refused. */
export function refuseChange(
  reply: FastifyReply,
  context: NodeContext,
  expected: number,
  refusal: Refusal | Harmful,
): FastifyReply {
  if ('denial' in refusal) return problem(reply, 'forbidden', refusal.denial.forbidden)
  if ('problems' in refusal) return invalid(reply, refusal.problems)
  if ('hardEffects' in refusal) return refuseEffects(reply, refusal.hardEffects)
  const read = baseOf(reply.request)?.revision ?? expected
  const { revision } = context.state()
  if (refusal.conflicts.length === 0) return conflict(reply, read, revision)
  const detail = writersMessages.conflict({ revision: read, paths: pathList(refusal.conflicts) })
  return problem(reply, 'revision-conflict', detail, { revision })
}

type Remarks = Pick<ApplyResultType, 'effects' | 'warnings'>

async function remarksOn({ effects, ...change }: ChangePlan): Promise<Remarks> {
  const warnings = await addedWarnings(change)
  return { ...(effects.length > 0 && { effects }), ...(warnings.length > 0 && { warnings }) }
}

function applied(
  reply: FastifyReply,
  revision: number,
  changes: readonly Change[],
  remarks: Remarks = {},
): FastifyReply {
  const result: ApplyResultType = { revision, changed: true, changes, ...remarks }
  return reply.header('etag', `"${revision}"`).send(result)
}

/** Responds to a dry run. */
async function planned(reply: FastifyReply, change: ChangePlan): Promise<FastifyReply> {
  const { revision, active, next, changes } = change
  const plan = await renderPlan(
    visibleTo(reply.request, active.stored),
    visibleTo(reply.request, next.stored),
    `revision ${revision}`,
    'new',
  )
  const result: ApplyResultType = { revision, changed: false, changes, plan, ...(await remarksOn(change)) }
  return reply.header('etag', `"${revision}"`).send(result)
}

/** The response to a change that was made before, with the same Idempotency-Key. */
function appliedBefore(context: NodeContext): AnswerAgain {
  return (entry, request, reply) => {
    const revision = entry?.revision ?? null
    // The original request changed nothing, so its If-Match was the active revision.
    if (revision === null)
      return unchanged(reply, Number(request.headers['if-match']?.replaceAll(/\D/g, '') ?? context.state().revision))
    const [before, after] = [revision - 1, revision].map((number) => context.state().findRevision(number)?.document)
    return applied(reply, revision, before === undefined || after === undefined ? [] : diffDocuments(before, after))
  }
}

function unchanged(reply: FastifyReply, revision: number): FastifyReply {
  const result: ApplyResultType = { revision, changed: false, changes: [] }
  return reply.header('etag', `"${revision}"`).send(result)
}

export function invalid(reply: FastifyReply, problems: readonly Problem[]): FastifyReply {
  const first = problems[0] === undefined ? '' : problemText(problems[0], apiMessages.theDocument())
  const cause = problems.length > 1 ? apiMessages.andMore({ first, count: problems.length - 1 }) : first
  return problem(reply, 'invalid-document', apiMessages.unchanged({ cause }), { problems: problems.slice(0, 100) })
}

export function notReady(reply: FastifyReply): FastifyReply {
  return problem(reply, 'not-ready', apiMessages.notCaughtUp(), { retryAfterMs: 1000 })
}

function noRevision(reply: FastifyReply, revision: number): FastifyReply {
  return problem(reply, 'not-found', apiMessages.noRevision({ revision }))
}

async function sendRevision(
  request: FastifyRequest,
  reply: FastifyReply,
  revision: HistoryEntry,
  context: NodeContext,
): Promise<FastifyReply> {
  const etag = `"${revision.revision}"`
  void reply.header('vary', 'accept').header('etag', etag)
  if (request.headers['if-none-match'] === etag) return reply.code(304).send()
  if (wantsYaml(request.headers.accept)) {
    const yaml = await renderYaml(visibleTo(request, revision.document))
    return reply.type('application/yaml; charset=utf-8').serializer(String).send(yaml)
  }
  const { document, author, atEpochMs, comment } = revision
  const hash = hashesFor(request, context.directory)(revision.hash)
  const view: Omit<ConfigViewType, 'document'> = { revision: revision.revision, hash, author, atEpochMs, comment }
  const loaded = context.state().active.next(document)
  await prepareChecks(loaded)
  const warnings = storedWarnings(loaded, identityOfRequest(request), context)
  const head = JSON.stringify(warnings.length === 0 ? view : { ...view, warnings }).slice(0, -1)
  // The texts of the document's parts are cached.
  return reply
    .type('application/json; charset=utf-8')
    .serializer(String)
    .send(`${head},"document":${canonicalText(visibleTo(request, document))}}`)
}

/** Whether Accept lists YAML before JSON. */
function wantsYaml(accept: string | undefined): boolean {
  for (const range of (accept ?? '').split(',')) {
    const type = range.split(';')[0]!.trim().toLowerCase()
    if (yamlTypes.includes(type)) return true
    if (type === 'application/json') return false
  }
  return false
}

/** Caches recent diffs, which are costly for large documents and never change. */
class DiffCache {
  readonly #cache = new BoundedMap<string, DiffViewType>(maxDiffs)

  async of(key: string, make: () => Promise<DiffViewType>): Promise<DiffViewType> {
    const known = this.#cache.get(key)
    if (known !== undefined) return known
    const view = await make()
    if (view.unified.length > maxCachedDiffLength) return view
    this.#cache.set(key, view)
    return view
  }
}

/** Caches the summaries of revisions, which never change. */
class SummaryCache {
  readonly #cache = new BoundedMap<string, RevisionSummaryType>(maxSummaries)

  async of(revision: HistoryEntry, state: ClusterState): Promise<RevisionSummaryType> {
    const key = `${revision.revision} ${revision.hash}`
    const known = this.#cache.get(key)
    if (known !== undefined) return known
    const { hash, author, from, atEpochMs, comment, rolledBackTo, manager } = revision
    const changes =
      state.summary(revision.revision) === undefined
        ? await inTurn(() => state.summaryCoded(revision.revision))
        : state.summaryCoded(revision.revision)
    const summary = {
      revision: revision.revision,
      hash,
      author,
      from,
      atEpochMs,
      comment,
      rolledBackTo,
      ...(manager !== undefined && { manager }),
      summary: changes.map(({ text }) => text),
      ...(changes.length === 0 ? {} : { summaryCoded: [...changes] }),
    }
    this.#cache.set(key, summary)
    return summary
  }
}
