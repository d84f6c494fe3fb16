/** Changes and removes a site. Each request is one change of the document, with the checks of every other change. */
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { Message } from '../../../messages/message.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { codedList } from '../../api/contract/coded.ts'
import { problem } from '../../api/contract/problems.ts'
import { ChangeQuery } from '../../api/contract/schemas/config.ts'
import type { NodeContext } from '../../api/core/context.ts'
import { readDocument } from '../../api/core/document.ts'
import { editBy } from '../../api/core/intent.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyDocument, changeRoutesOf, invalid } from '../../api/routes/config/config.ts'
import { inSlices, inTurn } from '../../base/slices/slices.ts'
import { authorize } from '../../changes/authorization/authorize.ts'
import { hasRole } from '../../changes/authorization/principal.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { ClosedObject } from '../../observe/schema-kit.ts'
import { SiteMoves } from './adopt/guard-moves.ts'
import { tryHealthPath } from './api-health-path.ts'
import { tryNewServers } from './api-new-servers.ts'
import {
  AccessBody,
  CanaryBody,
  EditBody,
  EditPreview,
  MaintenanceBody,
  HostParameter as params,
  RemovalPreview,
  RemovalQuery,
  SettingsQuery,
  SiteSettings,
} from './api-schemas.ts'
import { setAccess } from './edit/access.ts'
import { checkAllowedClients } from './edit/allowed-clients.ts'
import { bypassedOwners } from './edit/bypass.ts'
import { setCanary } from './edit/canary.ts'
import { SiteDraft } from './edit/draft.ts'
import { editSite } from './edit/edit.ts'
import { setMaintenance } from './edit/maintenance.ts'
import { previousOf } from './edit/previous.ts'
import { removeSite } from './edit/removal.ts'
import { settingsOf } from './edit/settings.ts'
import { siteMessages } from './messages/en.ts'
import { storeOf } from '../../traffic/certificates/selection.ts'

type Change<Result> = (draft: SiteDraft) => Result | Promise<Result>

interface Prepared<Result> {
  readonly document: ConfigurationDocument
  readonly preview: EditPreview
  readonly draft: SiteDraft
  readonly result: Result
  /** The pools in which a new server has passed its check. */
  readonly triedPools: readonly string[]
}

/** Returns where a route notes the results of its change, which are then added to its response. */
function addResults(app: FastifyInstance): WeakMap<FastifyRequest, readonly Message[]> {
  const results = new WeakMap<FastifyRequest, readonly Message[]>()
  app.addHook('preSerialization', async (request, reply, payload: object) =>
    reply.statusCode === 200 && results.has(request)
      ? { ...payload, ...codedList('results', results.get(request)!) }
      : payload,
  )
  return results
}

const removal = (reply: FastifyReply, query: RemovalQuery) => (draft: SiteDraft) =>
  inSlices(removeSite(draft, { ...query, isAdministrator: hasRole(identityOfRequest(reply.request), 'administrator') }))

export function siteEditRoutes(app: FastifyInstance, options: RouteOptions): void {
  const { context } = options
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, context)
  const results = addResults(app)
  /** @param statuses those with which the change is meant to refuse the site's requests */
  const apply = async (
    reply: FastifyReply,
    expected: number,
    host: string,
    change: Change<unknown>,
    statuses: readonly number[] = [],
  ) => {
    const next = await prepare(reply, context, host, change)
    if (next === undefined) return reply
    const { draft, triedPools } = next
    results.set(reply.request, draft.results)
    const intent = { ...editBy(reply.request, context), retiresServers: true }
    const known = {
      intent,
      triedPools,
      requestedRefusals: { hosts: draft.hosts, statuses },
      bypass: bypassedOwners(draft),
    }
    return applyDocument(reply.request, reply, options, expected, next.document, false, known)
  }

  routes.get(
    '/sites/:host/settings',
    {
      access: 'viewer',
      summary: 'The settings of a site that its own routes can change',
      params,
      querystring: SettingsQuery,
      response: { 200: SiteSettings },
    },
    async ({ params: { host }, query }, reply) => {
      const draft = draftOf(reply, context, host)
      if (draft === undefined) return reply
      const adoptable = new SiteMoves(draft.revision, draft.hosts).moves.length
      const settings = { revision: context.state().revision, ...settingsOf(draft), adoptable }
      const previous = query.previous === true ? await inSlices(previousOf(context.state(), draft)) : undefined
      return { ...settings, ...(previous && { previous }) }
    },
  )

  changeRoutes.patch(
    '/sites/:host',
    {
      summary: 'Change the names, servers, certificate, addresses, redirects or other settings of a site',
      description:
        '`hosts` and `servers` replace their lists. New servers are tried first. A site that consists of routes must be adopted before its routing can change.',
      params,
      body: EditBody,
    },
    ({ params: { host }, body }, reply, expected) =>
      apply(
        reply,
        expected,
        host,
        (draft) => inSlices(editSite(draft, body)),
        body.rules?.flatMap(({ status }) => status ?? []),
      ),
  )

  routes.post(
    '/sites/:host/preview',
    {
      access: 'operator',
      changes: false,
      summary: 'Describe what a change of a site would do',
      params,
      body: EditBody,
      response: { 200: EditPreview },
    },
    async ({ params: { host }, body }, reply) =>
      (await prepare(reply, context, host, (draft) => inSlices(editSite(draft, body))))?.preview ?? reply,
  )

  changeRoutes.put(
    '/sites/:host/maintenance',
    { grant: ['maintenance'], summary: 'Start or end the maintenance of a site', params, body: MaintenanceBody },
    ({ params: { host }, body }, reply, expected) =>
      apply(reply, expected, host, (draft) => setMaintenance(draft, body), body.enabled ? [503] : []),
  )

  changeRoutes.put(
    '/sites/:host/access',
    { summary: 'Change which clients may use a site, or one of its paths', params, body: AccessBody },
    ({ params: { host }, body }, reply, expected) =>
      apply(reply, expected, host, (draft) => setAccess(draft, body), [403]),
  )

  changeRoutes.put(
    '/sites/:host/canary',
    {
      grant: ['canary'],
      summary: 'Set the share of a site’s requests that a pool gets',
      description: 'The other pools keep their proportions. Add `guard` to roll a harmful step back.',
      params,
      body: CanaryBody,
    },
    ({ params: { host }, body }, reply, expected) =>
      apply(reply, expected, host, (draft) => inTurn(() => setCanary(draft, body))),
  )

  routes.post(
    '/sites/:host/canary/preview',
    {
      access: 'operator',
      changes: false,
      summary: 'Describe what a step of a canary would do',
      params,
      body: CanaryBody,
      response: { 200: EditPreview },
    },
    async ({ params: { host }, body }, reply) =>
      (await prepare(reply, context, host, (draft) => inTurn(() => setCanary(draft, body))))?.preview ?? reply,
  )

  routes.get(
    '/sites/:host/removal',
    {
      access: 'operator',
      summary: 'Describe the removal of a site, and list the parts that only it uses',
      params,
      querystring: RemovalQuery,
      response: { 200: RemovalPreview },
    },
    async ({ params: { host }, query }, reply) => {
      const next = await prepare(reply, context, host, removal(reply, query))
      return next === undefined ? reply : { ...next.preview, parts: next.result }
    },
  )

  changeRoutes.delete(
    '/sites/:host',
    {
      summary: 'Remove a site with all its names, and the parts that only it uses',
      params,
      querystring: ClosedObject({ ...ChangeQuery.properties, ...RemovalQuery.properties }),
    },
    ({ params: { host }, query }, reply, expected) => apply(reply, expected, host, removal(reply, query)),
  )
}

/** Undefined: the error response has been sent. */
function draftOf(reply: FastifyReply, context: NodeContext, host: string): SiteDraft | undefined {
  const state = context.state()
  const draft = SiteDraft.of(state.active, host, storeOf(state.certificates))
  return draft ?? void problem(reply, 'not-found', siteMessages.noSite({ host }))
}

/** Makes a change, validates it, and checks its result. Undefined: the error response has been sent. */
async function prepare<Result>(
  reply: FastifyReply,
  context: NodeContext,
  host: string,
  change: Change<Result>,
): Promise<Prepared<Result> | undefined> {
  const { active, revision } = context.state()
  const draft = draftOf(reply, context, host)
  if (draft === undefined) return undefined
  const result = await change(draft)
  const { out } = draft
  if (out.problems.length > 0) return void invalid(reply, out.problems)
  const read = await readDocument(draft.stored, active)
  if (!read.ok)
    return void invalid(
      reply,
      read.problems.map((one) => out.inRequest(one)),
    )
  const next = active.next(read.document)
  await inSlices(checkAllowedClients(draft, next))
  if (draft.hasNewHealthPath && out.problems.length === 0 && !context.state().isPassive)
    await tryHealthPath(draft, next, context)
  // A probe can carry a pool's credentials, so it is sent only for a caller who may make the change.
  const mayTry =
    draft.trials.length > 0 &&
    out.problems.length === 0 &&
    !context.state().isPassive &&
    (await inTurn(() => authorize(identityOfRequest(reply.request), active, next))) === undefined
  const triedPools = mayTry ? await tryNewServers(draft, next.expanded, context) : []
  if (out.problems.length > 0) return void invalid(reply, out.problems)
  const texts = { ...codedList('steps', out.steps), ...codedList('warnings', out.warnings) }
  const preview = { revision, host: draft.host, ...texts }
  return { document: read.document, preview, draft, result, triedPools }
}
