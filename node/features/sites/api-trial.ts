/** Tests a site with real requests. They go to the addresses of its listeners, so DNS need not point there yet. */
import type { FastifyInstance } from 'fastify'
import { TLSSocket } from 'node:tls'
import { apiMessages } from '../../../messages/en/api.ts'
import { messageAt } from '../../../messages/message.ts'
import { identityOfRequest } from '../../api/auth/guard.ts'
import { Pace } from '../../api/auth/rate-limit.ts'
import { problem } from '../../api/contract/problems.ts'
import type { NodeContext } from '../../api/core/context.ts'
import { type RouteOptions, routesOf } from '../../api/core/route-kit.ts'
import { addressOf, sendTestRequest } from '../../api/routes/config/trial-request.ts'
import { type HttpListener, isHttp } from '../../config/sites/reach.ts'
import { certificateCovers } from '../../config/values/host-patterns.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import { AcmeRecords, type ManagedCertificate, plansOf, statusOf } from '../acme/exports.ts'
import { HostParameter, type Site, SiteTest, SiteTestQuery } from './api-schemas.ts'
import { siteMessages } from './messages/en.ts'
import { siteOf, urlOf } from './site.ts'
import { checkOf, judgeCertificate, judgeRedirect, judgeResponse, type Trial, worstState } from './verdict.ts'

/** Tests that a user may start at once, and then one in each interval. */
const burst = 30
const everyMs = 500
const timeoutMs = 5000

export function siteTestRoutes(app: FastifyInstance, { context, now }: RouteOptions): void {
  const routes = routesOf(app, 'configuration')
  const pace = new Pace(burst, everyMs)

  routes.post(
    '/sites/:host/test',
    {
      access: 'operator',
      needsActive: true,
      summary: 'Request `/` of a site through its VIP, and check the certificate, the response and the redirect',
      params: HostParameter,
      querystring: SiteTestQuery,
      response: { 200: SiteTest },
    },
    (request, reply) => {
      const { host } = request.params
      const document = context.state().active.expanded
      const site = siteOf(document, host)
      if (site === undefined) return problem(reply, 'not-found', siteMessages.noSite({ host }))
      const { listener: name = site.listeners[0]!.name } = request.query
      if (!site.listeners.some((one) => one.name === name))
        return problem(reply, 'not-found', siteMessages.notOnListener({ host, listener: name }))
      const retryAfterMs = pace.take(identityOfRequest(request).name, now())
      if (retryAfterMs > 0) return problem(reply, 'too-many-requests', apiMessages.tooManyTrials(), { retryAfterMs })
      return testSite(
        site,
        document.listeners.filter(isHttp).find((one) => one.name === name)!,
        context,
      )
    },
  )
}

async function testSite(site: Site, listener: HttpListener, context: NodeContext): Promise<SiteTest> {
  const document = context.state().active.expanded
  const host = site.host.replace('*', 'haechi-test')
  const address = addressOf(document, listener, host)
  const redirects = ({ redirectToHttps, routes }: HttpListener): boolean =>
    redirectToHttps === listener.port ||
    routes.some(({ hosts, redirect }) => redirect?.scheme === 'https' && hosts.includes(site.host))
  const plain = document.listeners
    .filter(isHttp)
    .find((one) => one.protocol === 'http' && redirects(one) && addressOf(document, one, host) === address)
  const awaited = awaitedCertificate(host, listener, context)
  const [main, redirect] = await Promise.all([
    send(host, address, listener, context),
    plain !== undefined && listener.protocol === 'https' ? send(host, address, plain, context) : undefined,
  ])
  const down = main.status >= 500 && main.member === '' ? await failingServer(site, context) : undefined
  // Without its certificate, the listener cannot complete a handshake.
  const isTooEarly = awaited !== undefined && (main.error === 'tls' || main.error === 'closed')
  const checks = [
    ...checkOf('certificate', judgeCertificate(main, host, awaited, Date.now())),
    ...checkOf('response', isTooEarly ? undefined : judgeResponse(main, site.pools, down)),
    ...checkOf('redirect', redirect && judgeRedirect(redirect, main.url)),
  ]
  return { state: worstState(checks), url: main.url, node: context.selfId, address, status: main.status, checks }
}

async function send(host: string, address: string, listener: HttpListener, context: NodeContext): Promise<Trial> {
  const url = urlOf(host, listener)
  let seen: Partial<Trial> = {}
  const result = await sendTestRequest({
    address,
    listener,
    host: url.split('/')[2]!,
    path: '/',
    memberQuestion: context.memberQuestion,
    timeoutMs,
    onResponse({ statusCode = 0, headers, socket }) {
      const target = statusCode >= 300 && statusCode < 400 ? headers.location : undefined
      seen = {
        location: target && URL.parse(target, url)?.href,
        setsCookie: 'set-cookie' in headers,
        ...(socket instanceof TLSSocket && {
          certificate: socket.getPeerX509Certificate(),
          isTrusted: socket.authorized,
          lacksIssuer: String(socket.authorizationError) === 'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
        }),
      }
    },
  })
  return { ...seen, ...result, url, listener }
}

/** The listener's managed certificate for the host, while it has not been issued. */
function awaitedCertificate(host: string, { tls }: HttpListener, context: NodeContext): ManagedCertificate | undefined {
  const state = context.state()
  const plans = plansOf(state.active)
  const plan = tls?.certificates
    .flatMap((name) => plans.get(name) ?? [])
    .find(({ name, hosts }) => certificateCovers(new Set(hosts), host) && state.certificate(name) === undefined)
  const sealer = plan && sealerOf(context.directory)
  return plan && sealer && statusOf(plan, new AcmeRecords(() => state, sealer), Date.now())
}

/** Probes the site's first server, to say why none has responded. */
async function failingServer(site: Site, context: NodeContext): Promise<Parameters<typeof judgeResponse>[2]> {
  const pool = context.state().active.expanded.pools.find(({ name }) => name === site.pools[0])
  const member = pool?.members.find(({ state }) => state === 'enabled')
  if (pool === undefined || member === undefined) return undefined
  const probe = await context.tryMember(pool, member, timeoutMs)
  return probe.success ? undefined : { server: member.address, cause: messageAt(probe, 'detail') }
}
