/**
 * Sign-in through an OpenID provider. The state of the redirect travels in an encrypted cookie, so any node can finish
 * the flow.
 */
import { auditMessages } from '../../../../messages/en/audit.ts'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { clusterMessages } from '../../../../messages/en/cluster.ts'
import { usersMessages } from '../../../../messages/en/users.ts'
import { textOf } from '../../../../messages/message.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import type { StoredUser } from '../../../state/types.ts'
import { clientAddress } from '../../auth/guard.ts'
import { problem } from '../../contract/problems.ts'
import { isRoleClaimOmitted, roleOf, userNameOf, valuesOf } from '../../auth/provider-claims.ts'
import { type PendingSignIn, ProviderClient, TokenFailure } from '../../auth/provider-client.ts'
import { reasonOf } from '../../auth/provider-access.ts'
import { ProviderWatch } from '../../auth/provider-watch.ts'
import { type RouteOptions, type Routes, routesOf } from '../../core/route-kit.ts'
import { ProviderBeginQuery, ProviderOffer } from '../../contract/schemas/users.ts'
import { SessionStart } from './session.ts'
import type { ProviderOffer as ProviderOfferType, ProviderSettings } from '../../contract/types.ts'
import { same } from '../../../config/values/same.ts'
import { grantedGroups } from '../../../state/accounts/grants.ts'
import { type ConfiguredProvider, configuredProvider, signInPath } from './provider-access.ts'
import { addProviderSettingsRoutes } from './provider-settings.ts'

const cookie = 'haechi_provider'
/** The time that a user has to sign in at the provider. */
const signInTimeoutMs = 10 * 60_000

/** The advice that is logged when Entra ID omits the groups of a user. */
const overageAdvice =
  'the user is in too many groups (group overage): emit only the groups assigned to the application, or use app roles'

/** Why a sign-in callback is refused. The sign-in page shows a text for each. */
type Refusal = 'cancelled' | 'expired' | 'name' | 'role' | 'groups' | 'quorum' | 'failed'

type Claims = Awaited<ReturnType<ProviderClient['finish']>>

export function providerRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'session')
  const configured = configuredProvider(options)
  const client = new ProviderClient()
  routes.get(
    '/session/provider',
    {
      access: 'public',
      summary: 'Whether one can sign in through an identity provider',
      response: { 200: ProviderOffer },
    },
    (): ProviderOfferType => ({ label: configured.settings()?.label ?? null }),
  )
  addBeginRoute(routes, options, configured, client)
  addCallbackRoute(routes, options, configured, client)
  addProviderSettingsRoutes(routes, options, configured)
}

function addBeginRoute(
  routes: Routes,
  options: RouteOptions,
  configured: ConfiguredProvider,
  client: ProviderClient,
): void {
  const { context, log } = options
  const { settings, accessOf, runExchange, originOf } = configured
  routes.get(
    '/session/provider/begin',
    {
      access: 'public',
      summary: 'For browsers: redirect to the identity provider',
      querystring: ProviderBeginQuery,
      response: { 302: { type: 'null' } },
    },
    async (request, reply) => {
      const provider = settings()
      if (provider === undefined) return problem(reply, 'not-found', usersMessages.noProvider())
      const to = /^\/(?![/\\])[!-~]{0,500}$/.test(request.query.to ?? '') ? request.query.to! : '/'
      // Only one redirect address is registered at the provider, so the flow must start there.
      if (provider.url !== '' && provider.url !== originOf(request))
        return reply.redirect(`${provider.url}${signInPath}/begin?to=${encodeURIComponent(to)}`)
      let url
      try {
        const begun = await runExchange(() =>
          client.begin(accessOf(provider), `${originOf(request)}${signInPath}/callback`),
        )
        const sealed = sealerOf(context.directory)?.seal(
          'provider-journey',
          Buffer.from(JSON.stringify({ ...begun.pending, to, untilEpochMs: Date.now() + signInTimeoutMs })),
        )
        if (sealed === undefined) throw new Error('this node has no key of the cluster to encrypt with')
        // SameSite=Lax, because the callback is a navigation from another site.
        void reply.setCookie(cookie, Buffer.from(sealed).toString('base64url'), {
          httpOnly: true,
          sameSite: 'lax',
          secure: options.tls,
          path: signInPath,
          maxAge: signInTimeoutMs / 1000,
        })
        url = begun.url
      } catch (error) {
        context.services.get(ProviderWatch).readMetadataSoon()
        return refuse(log, reply, 'failed', error)
      }
      return reply.redirect(url)
    },
  )
}

function addCallbackRoute(
  routes: Routes,
  options: RouteOptions,
  configured: ConfiguredProvider,
  client: ProviderClient,
): void {
  const { context, log } = options
  const { settings, accessOf, runExchange } = configured
  routes.get(
    '/session/provider/callback',
    {
      access: 'public',
      summary: 'For browsers: the callback from the identity provider',
      response: { 302: { type: 'null' } },
    },
    async (request, reply) => {
      const provider = settings()
      const pending = pendingSignInOf(request, context)
      void reply.clearCookie(cookie, { httpOnly: true, sameSite: 'lax', secure: options.tls, path: signInPath })
      if (provider === undefined || pending === undefined)
        return refuse(log, reply, 'expired', 'no journey was under way')
      const query = request.url.slice(request.url.indexOf('?') + 1)
      const parameters = new URLSearchParams(query)
      if (parameters.get('error') === 'access_denied')
        return refuse(
          log,
          reply,
          'cancelled',
          new Error(`access_denied ${parameters.get('error_description') ?? ''}`.trim()),
        )
      const { tokens } = context.services.get(ProviderWatch)
      let claims
      try {
        claims = await runExchange(() => client.finish(accessOf(provider), pending, query))
      } catch (error) {
        if (error instanceof TokenFailure) tokens.failed(error.fault, error.message, pending.redirectUri)
        return refuse(log, reply, 'failed', error)
      }
      tokens.succeeded(pending.redirectUri)
      return signIn(reply, options, provider, claims, pending.to)
    },
  )
}

/** Creates or updates the user of verified claims, starts a session, and redirects to the console page `to`. */
async function signIn(
  reply: FastifyReply,
  options: RouteOptions,
  provider: ProviderSettings,
  claims: Claims,
  to: string,
): Promise<FastifyReply> {
  const { context, log } = options
  const { request } = reply
  const external = `${claims.iss} ${claims.sub}`
  const name = userNameOf(claims, provider)
  if (name === undefined) return refuse(log, reply, 'name', `no name can be made of the claim ${provider.nameClaim}`)
  const role = roleOf(claims, provider)
  const address = clientAddress(request)
  if (isRoleClaimOmitted(claims, provider)) {
    if (role === undefined) {
      options.signInAudit.failed('unknown', address, auditMessages.groupsOmitted({ name }))
      return refuse(log, reply, 'groups', `${name}: the claim ${provider.roleClaim} is omitted; ${overageAdvice}`)
    }
    log('warn', `${name} gets the default role ${role}: the claim ${provider.roleClaim} is omitted; ${overageAdvice}`)
  }
  if (role === undefined) {
    options.signInAudit.failed('unknown', address, auditMessages.noRole({ name }))
    await suspend(request, options, name, external)
    return refuse(log, reply, 'role', name)
  }
  const user = context.accessState().user(name)
  // The provider has given this name to another person, who must not inherit the account.
  if (user !== undefined && user.external !== external)
    return refuse(log, reply, 'name', `${name} is another person of the identity provider`)
  const claimed = valuesOf(claims, provider.roleClaim)
  const { groups } = grantedGroups(context.accessState().grants, role, (group) => claimed.includes(group))
  if (user?.role !== role || user.suspended === true || !same(user.groups, groups)) {
    if (request.isProvisional) return refuse(log, reply, 'quorum', clusterMessages.noLeader().text)
    const changed: StoredUser = {
      name,
      role,
      passwordHash: '',
      mustChangePassword: false,
      generation: user === undefined ? Date.now() : user.generation + 1,
      external,
      ...(groups && { groups }),
    }
    const result = await context.submit({
      kind: 'user-put',
      actor: { name, from: address, node: context.selfId },
      user: changed,
    })
    if (!result.ok) return refuse(log, reply, 'quorum', result.refusal.detail)
    if (result.outcome.code !== 'ok') return refuse(log, reply, 'failed', result.outcome.detail)
  }
  const session = await new SessionStart(options).begin(context.accessState().user(name)!, request, reply)
  return session === undefined
    ? refuse(log, reply, 'failed', 'this node has not caught up with the cluster yet')
    : reply.redirect(to)
}

/** Ends the sessions of a user who has lost every role. The API tokens are kept, and work again after a sign-in. */
async function suspend(
  request: FastifyRequest,
  { context }: RouteOptions,
  name: string,
  external: string,
): Promise<void> {
  const known = context.accessState().user(name)
  if (known?.external !== external || known.suspended === true) return
  if (request.isProvisional) return
  await context.submit({
    kind: 'user-put',
    actor: { name, from: clientAddress(request), node: context.selfId },
    user: { ...known, suspended: true, generation: known.generation + 1 },
    expectGeneration: known.generation,
  })
}

/** Logs the failure, and redirects to the sign-in page. */
function refuse(log: RouteOptions['log'], reply: FastifyReply, why: Refusal, detail: unknown): FastifyReply {
  log(why === 'cancelled' ? 'info' : 'warn', 'a sign-in through the identity provider failed', {
    why,
    reason: textOf(reasonOf(detail)),
  })
  return reply.redirect(`/?refused=${why}`)
}

/** Reads the cookie. Undefined if it is missing, invalid or expired. */
function pendingSignInOf(
  request: FastifyRequest,
  context: RouteOptions['context'],
): (PendingSignIn & { readonly to: string }) | undefined {
  const sealed = request.cookies[cookie]
  const bytes =
    sealed === undefined
      ? undefined
      : sealerOf(context.directory)?.open('provider-journey', Buffer.from(sealed, 'base64url'))
  if (bytes === undefined) return undefined
  const pending = JSON.parse(Buffer.from(bytes).toString()) as PendingSignIn & {
    readonly to: string
    readonly untilEpochMs: number
  }
  return pending.untilEpochMs < Date.now() ? undefined : pending
}
