/** Searches the access logs of all nodes by field. */
import type { FastifyInstance, FastifyReply } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import type { Message } from '../../../../messages/message.ts'
import { readNetwork } from '../../../config/values/cidr.ts'
import { AccessSearchQuery, AccessSearchView } from '../../../observe/access-search/schemas.ts'
import { readCursor } from '../../../observe/access-search/search.ts'
import { errorKinds } from '../../../traffic/proxy/shared/error-codes.ts'
import { invalidField } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'

export function accessLogRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'logs')
  routes.get(
    '/logs/access',
    {
      access: 'operator',
      summary: 'Search the access logs of all nodes',
      description: 'A node searches for at most a second per call. Repeat the call with `cursor` until `next` is null.',
      querystring: AccessSearchQuery,
      response: { 200: AccessSearchView },
    },
    async ({ query }, reply): Promise<AccessSearchView | FastifyReply> => {
      const { accessSearch } = context
      const { node: onlyNode, limit = 100, cursor: cursorText, ...filter } = query
      const { client, error, since = -1, until = Infinity } = filter
      const invalid = (field: string, message: Message): FastifyReply =>
        invalidField(reply, apiMessages.invalidLogSearch(), `/querystring/${field}`, message)
      const network = client === undefined ? undefined : readNetwork(client)
      if (network?.ok === false) return invalid('client', apiMessages.expected({ expected: network.expectedCoded }))
      if (error !== undefined && !Object.hasOwn(errorKinds, error))
        return invalid('error', apiMessages.expectedErrorCode())
      if (until <= since) return invalid('until', apiMessages.expectedLaterTime())
      const nodes = accessSearch.nodes.filter((node) => node === (onlyNode ?? node))
      if (nodes.length === 0) return invalid('node', apiMessages.noNode({ name: JSON.stringify(onlyNode) }))
      const cursor = cursorText === undefined ? nodes.map((node) => ({ node })) : readCursor(cursorText)
      if (cursor === undefined) return invalid('cursor', apiMessages.expectedLogCursor())
      const stdoutListeners = context
        .state()
        .active.expanded.listeners.filter(
          ({ accessLog }) => accessLog?.destination === 'stdout' && accessLog.format !== 'off',
        )
        .map(({ name }) => name)
        .filter((name) => name === (filter.listener ?? name))
      return { ...(await accessSearch.search({ filter, limit, cursor })), stdoutListeners }
    },
  )
}
