/** Lists servers, and sets the state of one in all pools. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { Type } from 'typebox'
import { apiMessages } from '../../../messages/en/api.ts'
import { messageAt } from '../../../messages/message.ts'
import { invalidField, problem } from '../../api/contract/problems.ts'
import { readDocument } from '../../api/core/document.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { applyDocument, changeRoutesOf, invalid } from '../../api/routes/config/config.ts'
import { inSlices } from '../../base/slices/slices.ts'
import { serverKey, stricterState } from '../../config/schema/effective.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { asciiHostName } from '../../config/typed-values.ts'
import { isServiceName, readHost } from '../../config/values/host-name.ts'
import { isUnixAddress } from '../../config/values/unix-address.ts'
import { ServerParameter, ServerStateBody, ServerView } from './api-schemas.ts'
import { serversMessages } from './messages/en.ts'
import { serverViews } from './views.ts'

const ServersQuery = Type.Object({
  pool: Type.Optional(Type.String({ description: 'Lists only the members of this pool.' })),
})

export function serverRoutes(app: FastifyInstance, options: RouteOptions): void {
  const { context } = options
  const routes = routesOf(app, 'configuration')
  const views = async (only?: string, pool?: string): Promise<ServerView[]> => {
    const pools = (await context.overviewInSlices(false)).pools.filter(({ name }) => name === (pool ?? name))
    return inSlices(serverViews(context.state(), pools, only))
  }
  /** Undefined: an error response was sent. */
  const find = async (typed: string, reply: FastifyReply): Promise<ServerView | undefined> => {
    const address = readServer(typed.trim(), reply)
    if (address === undefined) return undefined
    const [view] = await views(address)
    return view ?? void problem(reply, 'not-found', serversMessages.unknown({ address }))
  }

  routes.get(
    '/servers',
    {
      access: 'viewer',
      summary: 'The members of all pools, by address',
      querystring: ServersQuery,
      response: { 200: Type.Array(ServerView) },
    },
    ({ query }) => views(undefined, query.pool),
  )

  routes.get(
    '/servers/:address',
    { access: 'viewer', summary: 'One server', params: ServerParameter, response: { 200: ServerView } },
    async (request, reply) => {
      const { revision } = context.state()
      const view = await find(request.params.address, reply)
      return view === undefined ? reply : reply.header('etag', `"${revision}"`).send(view)
    },
  )

  changeRoutesOf(app, context).put(
    '/servers/:address',
    {
      summary: 'Drain, disable or enable a server in all pools',
      description: 'Changes only `servers` in the document. With `enabled`, each member returns to its own state.',
      params: ServerParameter,
      body: ServerStateBody,
    },
    async (request, reply, expected) => {
      const { document } = context.state()
      const { state, disableAt } = request.body
      if (disableAt !== undefined && state !== 'drain')
        return invalidField(reply, serversMessages.invalidState(), '/disableAt', serversMessages.deadlineNeedsDrain())
      const view = await find(request.params.address, reply)
      if (view === undefined) return reply
      const { address, hostNames } = view
      const named = document.servers?.find(
        (one) => hostNames.includes(serverKey(one.address)) && stricterState(state, one.state) !== state,
      )
      if (named !== undefined)
        return problem(
          reply,
          'in-use',
          serversMessages.stateFromName({ address, state: named.state, name: named.address }),
        )
      const next = await readDocument(withServer(document, address, state, disableAt), context.state().active)
      return next.ok ? applyDocument(request, reply, options, expected, next.document) : invalid(reply, next.problems)
    },
  )
}

/** The `serverKey` for any spelling of an address. Undefined: an error response was sent. */
function readServer(typed: string, reply: FastifyReply): string | undefined {
  if (isUnixAddress(typed)) return typed
  const host = readHost(asciiHostName(typed.replace(/^\[(.*)\]$/, '$1')))
  if (host.ok && !isServiceName(host.address)) return serverKey(host.address)
  const cause = host.ok
    ? serversMessages.serviceName({ address: host.address })
    : apiMessages.expected({ expected: messageAt(host, 'expected') })
  return void invalidField(reply, serversMessages.invalidAddress(), '/address', cause)
}

function withServer(
  { servers: before = [], ...document }: ConfigurationDocument,
  address: string,
  state: ServerView['state'],
  disableAt: string | undefined,
): ConfigurationDocument {
  const at = before.findIndex((one) => serverKey(one.address) === address)
  const entry =
    state === 'enabled'
      ? []
      : [{ address: before[at]?.address ?? address, state, ...(disableAt !== undefined && { disableAt }) }]
  const servers = before.toSpliced(at < 0 ? before.length : at, 1, ...entry)
  return servers.length === 0 ? document : { ...document, servers }
}
