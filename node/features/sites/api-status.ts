/** The routes for the traffic and the certificates of sites. */
import type { FastifyInstance } from 'fastify'
import { Type } from 'typebox'
import { problem } from '../../api/contract/problems.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { viewOf } from '../../api/routes/config/certificates.ts'
import { inSlices } from '../../base/slices/slices.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { ClosedObject } from '../../config/schema/base/parts.ts'
import { listenersOf, siteNames } from '../../config/sites/reach.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { HostParameter } from './api-schemas.ts'
import { SiteCertificate, SiteStatus, SiteTraffic, TrafficRange } from './api-status-schemas.ts'
import { siteMessages } from './messages/en.ts'
import type { Listener } from '../../config/schema/document.ts'
import { ordersOf } from '../../config/schema/acme-orders.ts'
import { standInsAmong } from '../../traffic/certificates/acme-origin.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import { type Selection, selectionOf, storeOf } from '../../traffic/certificates/selection.ts'
import { SiteTrafficService } from './service/traffic.ts'
import { siteOf } from './site.ts'

const Query = ClosedObject({ range: Type.Optional(TrafficRange) })

/** What the handshakes of a listener select, with the certificates that stand in for its orders. */
function selectionsIn(context: RouteOptions['context']): (tls: NonNullable<Listener['tls']>) => Steps<Selection> {
  const { certificates, active } = context.state()
  const [store, orders] = [storeOf(certificates), ordersOf(active.expanded)]
  const standIns = standInsAmong(certificates, sealerOf(context.directory))
  return function* (tls) {
    const select = yield* selectionOf(tls, store)
    const listed = new Set(tls.certificates)
    const own = orders.filter(({ name }) => listed.has(name))
    const needed = standIns.neededFor(own, (host) => select(host) !== undefined)
    return needed.length === 0 ? select : yield* selectionOf({ ...tls, certificates: [...listed, ...needed] }, store)
  }
}

function* statusOfSites(context: RouteOptions['context']): Steps<SiteStatus[]> {
  const state = context.state()
  const document = state.active.expanded
  const servedSelection = selectionsIn(context)
  const traffic = context.services.get(SiteTrafficService)
  const selections = new Map<string, Selection>()
  const found: SiteStatus[] = []
  for (const host of new Set([...siteNames(document), ...siteIndexOf(document.sites).byHost.keys()])) {
    const listeners = listenersOf(document, host)
    let certificate: SiteStatus['certificate']
    for (const { name, tls } of listeners) {
      if (tls === undefined) continue
      if (!selections.has(name)) selections.set(name, yield* servedSelection(tls))
      const stored = state.certificate(selections.get(name)!(host) ?? '')
      const view = stored && viewOf(stored, new Map())
      if (view !== undefined && view.notAfterEpochMs < (certificate?.notAfterEpochMs ?? Infinity))
        certificate = { state: view.state, notAfterEpochMs: view.notAfterEpochMs }
    }
    if (listeners.length > 0) found.push({ host, ...traffic.ratesOf(host), ...(certificate && { certificate }) })
    yield
  }
  return found
}

export function siteStatusRoutes(app: FastifyInstance, { context }: RouteOptions): void {
  const routes = routesOf(app, 'cluster')
  routes.get(
    '/site-status',
    {
      access: 'viewer',
      summary: 'The request rate and the certificate expiry of all sites',
      response: { 200: Type.Array(SiteStatus) },
    },
    () => inSlices(statusOfSites(context)),
  )

  routes.get(
    '/sites/:host/traffic',
    {
      access: 'viewer',
      summary: 'The traffic of a site over time, summed over all nodes',
      description: 'The default range is `1h`. A route with several hosts counts in full for each of them.',
      params: HostParameter,
      querystring: Query,
      response: { 200: SiteTraffic },
    },
    async ({ params: { host }, query: { range = '1h' } }, reply) => {
      const site = siteOf(context.state().active.expanded, host)
      if (site === undefined) return problem(reply, 'not-found', siteMessages.noSite({ host }))
      return context.services.get(SiteTrafficService).view(site.host, range)
    },
  )

  routes.get(
    '/sites/:host/certificates',
    {
      access: 'viewer',
      topic: 'certificates',
      summary: 'The certificate that each https listener has for a site',
      params: HostParameter,
      response: { 200: Type.Array(SiteCertificate) },
    },
    async ({ params: { host } }, reply) => {
      const state = context.state()
      const site = siteOf(state.active.expanded, host)
      if (site === undefined) return problem(reply, 'not-found', siteMessages.noSite({ host }))
      const servedSelection = selectionsIn(context)
      const found: SiteCertificate[] = []
      for (const { name, tls } of state.active.expanded.listeners) {
        if (tls === undefined || !site.listeners.some((listener) => listener.name === name)) continue
        const select = await inSlices(servedSelection(tls))
        const stored = state.certificate(select(site.host) ?? '')
        if (stored === undefined) found.push({ listener: name, certificate: null })
        else {
          const { usedBy: _, ...certificate } = viewOf(stored, new Map())
          found.push({ listener: name, certificate })
        }
      }
      return found
    },
  )
}
