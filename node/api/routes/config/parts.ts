/**
 * Individual VIPs, pools, listeners, access lists and sites. Changing one changes the document: it needs the document's
 * revision in If-Match, is validated as a whole document, and creates a revision. Pools and listeners include those of sites.
 */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../../messages/en/api.ts'
import type { Message } from '../../../../messages/message.ts'
import { fieldProblem } from '../../contract/coded.ts'
import { readDocument } from '../../core/document.ts'
import { applyDocument, invalid, maxDocumentBytes, changeRoutesOf } from './config.ts'
import { refuseGuess } from './guesses.ts'
import { visibleRevision, visibleTo } from '../../core/masking.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import {
  AccessListUse,
  ConsistencyQuery,
  DownloadedList,
  ListenerSummaries,
  NewVipBody,
  SummariesQuery,
  partInput,
  partReference,
} from '../../contract/schemas/config.ts'
import { NameParameter } from '../../contract/schemas/common.ts'
import { changesMessages } from '../../../../messages/en/changes.ts'
import { changeRights, poolRights } from '../../../changes/authorization/grant-scope.ts'
import { copyOf } from '../../../state/list-copies.ts'
import type { Right } from '../../../state/types.ts'
import type { Base } from '../../../changes/rebase.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { baseOf } from '../../core/change.ts'
import { catchUp } from '../../core/quorum-gate.ts'
import { intentOf } from '../../core/intent.ts'
import { storedPointer } from '../../../config/expansion/origins.ts'
import { actionOfList } from '../../../config/access-list-file.ts'
import { withVip } from '../../../config/change/add-vip.ts'
import { listenerSummaries } from '../../../config/listener-summaries.ts'
import { isExpandedPart, readExpandedPart } from './site-parts.ts'

/** A list of the document. */
interface Kind {
  readonly kind: 'vips' | 'pools' | 'listeners' | 'accessLists' | 'sites'
  readonly path: string
  /** The singular and plural names, for messages. */
  readonly noun: Message
  readonly several: string
  /** The rights that can change an object of this kind. */
  readonly grant?: readonly Right[]
}
const kinds: readonly Kind[] = [
  { kind: 'vips', path: '/vips', noun: apiMessages.kindVip(), several: 'vips' },
  { kind: 'pools', path: '/pools', noun: apiMessages.kindPool(), several: 'pools', grant: poolRights },
  {
    kind: 'listeners',
    path: '/listeners',
    noun: apiMessages.kindListener(),
    several: 'listeners',
    grant: ['maintenance', 'canary'],
  },
  { kind: 'accessLists', path: '/access-lists', noun: apiMessages.kindAccessList(), several: 'access lists' },
  {
    kind: 'sites',
    path: '/site-policies',
    noun: apiMessages.kindSitePolicy(),
    several: 'site policies',
    grant: changeRights,
  },
]

export function partRoutes(app: FastifyInstance, options: RouteOptions): void {
  for (const kind of kinds) addPart(app, options, kind)
  addShortcuts(app, options)
  routesOf(app, 'configuration').get(
    '/downloaded-lists',
    {
      access: 'viewer',
      summary: 'The number of prefixes that each access list gets from its source',
      response: { 200: Type.Array(DownloadedList) },
    },
    (): DownloadedList[] => {
      const state = options.context.state()
      return (state.document.listSources ?? []).flatMap((source) =>
        source.accessList === undefined
          ? []
          : [{ name: source.accessList, downloaded: copyOf(source, state)?.items.length ?? null }],
      )
    },
  )
}

/** Routes that spare a command the download of the whole document. */
function addShortcuts(app: FastifyInstance, options: RouteOptions): void {
  const { context } = options
  const routes = routesOf(app, 'configuration')
  routes.get(
    '/access-lists/:name/use',
    {
      access: 'viewer',
      summary: 'Whether the clients of an access list are allowed or denied',
      params: NameParameter,
      response: { 200: AccessListUse },
    },
    ({ params: { name } }): AccessListUse => {
      const { revision, active } = context.state()
      const usedTo = actionOfList(active.expanded, name)
      return { revision, ...(usedTo && { usedTo }) }
    },
  )

  routes.get(
    '/listener-summaries',
    {
      access: 'viewer',
      summary: 'The protocols, addresses and ports of all listeners',
      querystring: SummariesQuery,
      response: { 200: ListenerSummaries },
    },
    async ({ query }, reply): Promise<ListenerSummaries | FastifyReply> => {
      if (!(await catchUp(reply, context, query))) return reply
      const { revision, active } = context.state()
      return { revision, listeners: listenerSummaries(active.expanded, query.host) }
    },
  )

  changeRoutesOf(app, context).post(
    '/vips',
    { summary: 'Make an address a VIP, and move the listeners on that address to it', body: NewVipBody },
    async (request, reply, expected) => {
      const { active, document } = context.state()
      const read = await readDocument({ ...document, ...withVip(document, request.body) }, active)
      return read.ok ? applyDocument(request, reply, options, expected, read.document) : invalid(reply, read.problems)
    },
  )
}

/**
 * The revision that the client has read, with its edit of one object. So members and routes that others have
 * changed since keep those changes. Undefined if the object can simply replace the active one.
 */
function laidOverBase(
  base: Base | undefined,
  revision: number,
  changed: ConfigurationDocument,
  kind: Kind['kind'],
  index: number,
): ConfigurationDocument | undefined {
  if (base === undefined || base.revision === revision || !base.isExact) return undefined
  const part = changed[kind]![index]!
  const parts: readonly { readonly name: string }[] = base.document[kind] ?? []
  const at = parts.findIndex(({ name }) => name === part.name)
  return at < 0 ? undefined : { ...base.document, [kind]: parts.with(at, part) }
}

function addPart(app: FastifyInstance, options: RouteOptions, { kind, path, noun, several, grant }: Kind): void {
  const routes = routesOf(app, 'configuration')
  const changeRoutes = changeRoutesOf(app, options.context)
  const one = noun.text
  const { context } = options
  const state = () => context.state()
  const partsNow = (): readonly { readonly name: string; readonly managedBy?: string }[] => state().document[kind] ?? []
  const shownParts = (): readonly { readonly name: string }[] => {
    if (kind === 'sites') return partsNow()
    const expanded = state().active.expanded[kind] ?? []
    // Whoever sends a declared pool back must not store the defaults that it has from a site.
    return kind === 'pools' ? [...partsNow(), ...expanded.slice(partsNow().length)] : expanded
  }
  const tagged = (reply: FastifyReply) => reply.header('etag', `"${state().revision}"`)
  const missing = (reply: FastifyReply, name: string) =>
    problem(reply, 'not-found', apiMessages.noObject({ kind: noun, name }))

  routes.get(
    path,
    { access: 'viewer', summary: `All ${several}`, response: { 200: Type.Array(Type.Unsafe(partReference[kind])) } },
    (_request, reply) => tagged(reply).send(shownParts()),
  )

  routes.get(
    `${path}/:name`,
    {
      access: 'viewer',
      summary: `One ${one}`,
      params: NameParameter,
      querystring: Type.Object(ConsistencyQuery.properties),
      response: { 200: partReference[kind] },
    },
    async (request, reply) => {
      if (!(await catchUp(reply, context, request.query))) return reply
      const found = shownParts().find((part) => part.name === request.params.name)
      return found === undefined ? missing(reply, request.params.name) : tagged(reply).send(found)
    },
  )

  changeRoutes.put(
    `${path}/:name`,
    {
      bodyLimit: maxDocumentBytes,
      ...(grant && { grant }),
      summary: `Add or replace a ${one}`,
      description: 'Fields at fault are named from the root of the document. The name may be left out of the body.',
      params: NameParameter,
      body: partInput[kind],
    },
    async (request, reply, expected) => {
      const { name } = request.params
      const value = request.body
      const visible = visibleTo(request, state().document)
      const parts: readonly unknown[] = visible[kind] ?? []
      const at = partsNow().findIndex((part) => part.name === name)
      const index = at < 0 ? parts.length : at
      if (typeof value !== 'object' || value === null || Array.isArray(value)) {
        return invalid(reply, [fieldProblem(`/${kind}/${index}`, apiMessages.mustBeObject())])
      }
      const given = 'name' in value ? value.name : name
      if (given !== name) {
        return invalid(reply, [fieldProblem(`/${kind}/${index}/name`, apiMessages.nameMismatch({ name }))])
      }
      // What a site has added to the object is known only for the revision that the client has read.
      const read = visibleRevision(request, state().active.next(baseOf(request)?.document ?? state().document))
      if (isExpandedPart(read, kind, { ...value, name })) {
        const next = await readExpandedPart(read, kind, { ...value, name }, state().active)
        if (!next.ok) return invalid(reply, next.problems)
        return (
          refuseGuess(reply, context, next.document) ??
          applyDocument(request, reply, options, expected, next.document, true, {
            intent: intentOf(request, context, next),
          })
        )
      }
      const typed = { ...visible, [kind]: parts.toSpliced(index, 1, { ...value, name }) }
      const changed = await readDocument(typed, state().active)
      if (!changed.ok) return invalid(reply, changed.problems)
      const known = { intent: intentOf(request, context, changed) }
      const base = request.headers['haechi-intent'] === 'edit' ? baseOf(request) : undefined
      const onBase = laidOverBase(base, expected, changed.document, kind, index)
      return (
        refuseGuess(reply, options.context, changed.document) ??
        applyDocument(request, reply, options, expected, onBase ?? changed.document, onBase !== undefined, known)
      )
    },
  )

  changeRoutes.delete(
    `${path}/:name`,
    // A grant can remove no object but a site that has only `maintenance`.
    { ...(kind === 'sites' && grant && { grant }), summary: `Remove a ${one}`, params: NameParameter },
    async (request, reply, expected) => {
      const { name } = request.params
      const at = partsNow().findIndex((part) => part.name === name)
      const derived = at < 0 ? shownParts().findIndex((part) => part.name === name) : -1
      if (derived >= 0) {
        const field = storedPointer(state().active.expansion, `/${kind}/${derived}`)
        return problem(reply, 'in-use', apiMessages.inUse({ kind: noun, name, field }))
      }
      if (at < 0) return missing(reply, name)
      const owner = partsNow()[at]!.managedBy
      if (owner !== undefined)
        return invalid(reply, [fieldProblem(`/${kind}/${at}`, changesMessages.readOnly({ name, owner }))])
      const changed = await readDocument({ ...state().document, [kind]: partsNow().toSpliced(at, 1) }, state().active)
      if (!changed.ok) {
        // The document was valid before, so the problem is a remaining reference to the removed object.
        return problem(
          reply,
          'in-use',
          apiMessages.inUse({ kind: noun, name, field: changed.problems[0]?.field ?? '' }),
          { problems: changed.problems.slice(0, 100) },
        )
      }
      return applyDocument(request, reply, options, expected, changed.document)
    },
  )
}
