/** Tests which route a request would take, under the active configuration or one that is not applied yet. */
import { withListCopies } from '../../../state/list-copies.ts'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import { messageAt } from '../../../../messages/message.ts'
import { readAddress } from '../../../config/values/address.ts'
import { stickyPoolsOf } from '../../../config/schema/sticky.ts'
import { maxDocumentBytes } from './config.ts'
import { readDocument } from '../../core/document.ts'
import { isDisabled } from '../../../config/schema/effective.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { RouteTestBody, RouteTestView } from '../../contract/schemas/try.ts'
import type { RouteTestView as View } from '../../contract/types.ts'
import { explainClient } from '../../../traffic/proxy/control/explain-client.ts'
import { testPoolHealth, type PoolHealthTest } from '../../../traffic/proxy/route/pool-health.ts'
import { withoutMasks } from '../../../changes/masks.ts'
import { hasMaskedCondition } from '../../../config/schema/credentials.ts'
import { testableBy, visibleTo } from '../../core/masking.ts'
import { disk } from '../../../base/disk/disk.ts'
import { conditionsOfPath } from '../../../config/expansion/path-conditions.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { withoutPort } from '../../../traffic/proxy/route/request-scope.ts'

const importExplainFilters = disk.lazy(() => import('../../../traffic/proxy/control/explain-filters.ts'))

export function routeTestRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  routes.post(
    '/route-test',
    {
      access: 'viewer',
      changes: false,
      bodyLimit: maxDocumentBytes,
      summary:
        'Which route a request (tcp, tls-passthrough: a connection for `host`) would take, and why not another one; nothing is sent',
      body: RouteTestBody,
      response: { 200: RouteTestView },
    },
    async (request, reply): Promise<View | FastifyReply> => {
      const read =
        request.body.document === undefined
          ? undefined
          : await readDocument(request.body.document, context.state().active)
      const active = visibleTo(request, context.state().document)
      const given = read?.ok === true ? withoutMasks(read.document, () => [active]) : read
      if (given?.ok === false)
        return problem(reply, 'invalid-document', apiMessages.invalidDocument(), { problems: given.problems })
      const testable = testableBy(request, given?.document ?? active, context.directory)
      const revision = withListCopies(context.state().active.next(testable), context.state())
      const document = revision.expanded
      const { listener: name, method = 'GET', target = '/', host, headers = [], source = '192.0.2.1' } = request.body
      const listener = document.listeners.find((one) => one.name === name)
      if (listener === undefined)
        return problem(reply, 'not-found', apiMessages.noListener({ name: JSON.stringify(name) }))
      if (isDisabled(listener)) {
        const cause = apiMessages.listenerDisabled({ name: listener.name })
        return invalidField(reply, cause, '/listener', cause)
      }
      if ((listener.protocol === 'tcp' && listener.routes.length === 0) || listener.protocol === 'udp') {
        return invalidField(
          reply,
          apiMessages.noRoutes({ protocol: listener.protocol }),
          '/listener',
          apiMessages.hasProtocol({ protocol: listener.protocol }),
        )
      }
      const address = readAddress(source)
      if (!address.ok)
        return invalidField(
          reply,
          apiMessages.invalidClientAddress(),
          '/source',
          apiMessages.expected({ expected: messageAt(address, 'expected') }),
        )
      const sent = { method, target, host, headers, source: address.address }
      const { client, secure, isRefused } = await explainClient(document, listener, sent)
      const { country = '', asn = 0 } = {
        ...context.services.call('locate', client || sent.source)[0],
        ...request.body,
      }
      const membersOf = (pool: string) => context.overview(false).pools.find(({ name }) => name === pool)?.members ?? []
      const poolHealth: PoolHealthTest = (rules) => testPoolHealth(rules, membersOf) ?? false
      const { alpn, notTls } = request.body
      const question = { ...sent, source: client, secure, country, asn, alpn, notTls, poolHealth }
      const { explainRequest } = await importExplainFilters()
      const routing = await explainRequest(revision, listener, question, isRefused)
      const sites = siteIndexOf(document.sites).covering(withoutPort(host ?? '').toLowerCase(), listener.name)
      const conditions = sites.flatMap(({ paths = [] }) => paths.flatMap((path) => conditionsOfPath(path) ?? []))
      const hasMaskedRule = hasMaskedCondition(listener) || conditions.some((match) => hasMaskedCondition({ match }))
      const maskedRoutes = listener.routes
        .filter((one) => !isDisabled(one) && (hasMaskedRule || hasMaskedCondition(one)))
        .map((one) => one.name)
      const poolNamed = (name: string) => document.pools.find((pool) => pool.name === name)
      const stickyPools = routing.pools.length > 1 ? stickyPoolsOf(routing.pools, poolNamed) : []
      return {
        ...routing,
        ...(stickyPools.length > 0 && { stickyPools }),
        ...(maskedRoutes.length > 0 && { maskedRoutes }),
        ...(client !== sent.source && { client }),
      }
    },
  )
}
