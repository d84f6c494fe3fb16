/**
 * Sign-in through an OpenID provider. The state of the redirect travels in an encrypted cookie, so any node can finish
 * the flow. The settings are for administrators only and are kept outside the configuration document, whose editors
 * could otherwise make themselves administrators.
 */
import { auditMessages, lines } from '../../../../messages/en/audit.ts'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { clusterMessages } from '../../../../messages/en/cluster.ts'
import { usersMessages } from '../../../../messages/en/users.ts'
import { coded, MessageError, textOf, withoutRuntimeAdvice, type Message } from '../../../../messages/message.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import { providerLevel } from '../../../state/command.ts'
import { providerVersion } from '../../../state/provider.ts'
import type { StoredUser } from '../../../state/types.ts'
import { submitAsCaller } from '../../core/change.ts'
import { clientAddress } from '../../auth/guard.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import {
  isRoleClaimOmitted,
  levelOfName,
  roleOf,
  settingsOf,
  userNameOf,
  valuesOf,
} from '../../auth/provider-claims.ts'
import { type Access, isIssuer, type Journey, ProviderClient } from '../../auth/provider-client.ts'
import { apiPrefix, type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { ProviderBeginQuery, ProviderBody, ProviderOffer, ProviderView } from '../../contract/schemas/users.ts'
import { SessionStart } from './session.ts'
import type {
  ProviderOffer as ProviderOfferType,
  ProviderSettings,
  ProviderView as ProviderViewType,
} from '../../contract/types.ts'
import { same } from '../../../config/values/same.ts'
import { grantedGroups, grantsLevel } from '../../../state/grants.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'

const cookie = 'haechi_provider'
const path = `${apiPrefix}/session/provider`
/** The time that a user has to sign in at the provider. */
const journeyMs = 10 * 60_000
/** The most concurrent exchanges with the provider. */
const maxExchanges = 16

/** For the log, when Entra ID omits the groups of a user. */
const overageAdvice =
  'the user is in too many groups (group overage): emit only the groups assigned to the application, or use app roles'

/** Why a sign-in callback is refused. The sign-in page shows a text for each. */
type Refusal = 'cancelled' | 'expired' | 'name' | 'role' | 'groups' | 'upgrade' | 'quorum' | 'failed'

export function providerRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'session')
  const { context, log } = options
  const client = new ProviderClient()
  const start = new SessionStart(options)
  let conversations = 0

  /** Undefined if no provider is configured. */
  const settings = (): ProviderSettings | undefined => settingsOf(context.accessState().provider)
  const version = (): string => providerVersion(context.state().provider)
  const sendView = (reply: FastifyReply): FastifyReply => {
    const view: ProviderViewType = {
      provider: settings() ?? null,
      version: version(),
      hasSecret: (context.state().provider?.sealedSecret.length ?? 0) > 0,
      redirectPath: `${path}/callback`,
    }
    return reply.header('etag', `"${view.version}"`).send(view)
  }

  const authoritiesOf = ({ authority }: ProviderSettings): string | undefined => {
    if (authority === '') return undefined
    const stored = context.accessState().certificate(authority)
    if (stored?.kind !== 'authority') throw new MessageError(usersMessages.unknownAuthority({ name: authority }))
    return stored.certificates
  }
  const accessOf = (of: ProviderSettings): Access => {
    const sealed = context.accessState().provider?.sealedSecret ?? new Uint8Array()
    const secret = sealed.length === 0 ? new Uint8Array() : sealerOf(context.directory)?.open('provider-secret', sealed)
    if (secret === undefined) throw new MessageError(usersMessages.clientSecretUnreadable())
    return { settings: of, secret: Buffer.from(secret).toString(), authorities: authoritiesOf(of) }
  }
  async function converse<T>(talk: () => Promise<T>): Promise<T> {
    if (conversations >= maxExchanges) throw new MessageError(usersMessages.providerBusy())
    conversations++
    try {
      return await talk()
    } finally {
      conversations--
    }
  }
  const originOf = (request: FastifyRequest): string =>
    `${options.tls ? 'https' : 'http'}://${request.headers.host ?? ''}`

  const refuse = (reply: FastifyReply, why: Refusal, detail: unknown): FastifyReply => {
    log(why === 'cancelled' ? 'info' : 'warn', 'a sign-in through the identity provider failed', {
      why,
      reason: textOf(reasonOf(detail)),
    })
    return reply.redirect(`/?refused=${why}`)
  }

  routes.get(
    '/session/provider',
    {
      access: 'public',
      summary: 'Whether one can sign in through an identity provider',
      response: { 200: ProviderOffer },
    },
    (): ProviderOfferType => ({ label: settings()?.label ?? null }),
  )

  routes.get(
    '/session/provider/begin',
    {
      access: 'public',
      summary: 'For browsers: redirect to the identity provider',
      querystring: ProviderBeginQuery,
      response: { 302: { type: 'null' } },
    },
    async (request, reply) => {
      const known = settings()
      if (known === undefined) return problem(reply, 'not-found', usersMessages.noProvider())
      const to = /^\/(?![/\\])[!-~]{0,500}$/.test(request.query.to ?? '') ? request.query.to! : '/'
      // Only one redirect address is registered at the provider, so the flow must start there.
      if (known.url !== '' && known.url !== originOf(request))
        return reply.redirect(`${known.url}${path}/begin?to=${encodeURIComponent(to)}`)
      let url
      try {
        const begun = await converse(() => client.begin(accessOf(known), `${originOf(request)}${path}/callback`))
        const sealed = sealerOf(context.directory)?.seal(
          'provider-journey',
          Buffer.from(JSON.stringify({ ...begun.journey, to, untilEpochMs: Date.now() + journeyMs })),
        )
        if (sealed === undefined) throw new Error('this node has no key of the cluster to encrypt with')
        // SameSite=Lax, because the callback is a navigation from another site.
        void reply.setCookie(cookie, Buffer.from(sealed).toString('base64url'), {
          httpOnly: true,
          sameSite: 'lax',
          secure: options.tls,
          path,
          maxAge: journeyMs / 1000,
        })
        url = begun.url
      } catch (error) {
        return refuse(reply, 'failed', error)
      }
      return reply.redirect(url)
    },
  )

  routes.get(
    '/session/provider/callback',
    {
      access: 'public',
      summary: 'For browsers: the callback from the identity provider',
      response: { 302: { type: 'null' } },
    },
    async (request, reply) => {
      const known = settings()
      const journey = journeyOf(request)
      void reply.clearCookie(cookie, { httpOnly: true, sameSite: 'lax', secure: options.tls, path })
      if (known === undefined || journey === undefined) return refuse(reply, 'expired', 'no journey was under way')
      const query = request.url.slice(request.url.indexOf('?') + 1)
      const parameters = new URLSearchParams(query)
      if (parameters.get('error') === 'access_denied')
        return refuse(
          reply,
          'cancelled',
          new Error(`access_denied ${parameters.get('error_description') ?? ''}`.trim()),
        )
      let claims
      try {
        claims = await converse(() => client.finish(accessOf(known), journey, query))
      } catch (error) {
        return refuse(reply, 'failed', error)
      }
      const external = `${claims.iss} ${claims.sub}`
      const name = userNameOf(claims, known)
      if (name === undefined) return refuse(reply, 'name', `no name can be made of the claim ${known.nameClaim}`)
      const role = roleOf(claims, known)
      const address = clientAddress(request)
      if (isRoleClaimOmitted(claims, known)) {
        if (role === undefined) {
          options.signInAudit.failed('unknown', address, auditMessages.groupsOmitted({ name }))
          return refuse(reply, 'groups', `${name}: the claim ${known.roleClaim} is omitted; ${overageAdvice}`)
        }
        log('warn', `${name} gets the default role ${role}: the claim ${known.roleClaim} is omitted; ${overageAdvice}`)
      }
      if (role === undefined) {
        options.signInAudit.failed('unknown', address, auditMessages.noRole({ name }))
        return refuse(reply, 'role', name)
      }
      const user = context.accessState().user(name)
      // The provider has given this name to another person, who must not inherit the account.
      if (user !== undefined && user.external !== external)
        return refuse(reply, 'name', `${name} is another person of the identity provider`)
      const claimed = valuesOf(claims, known.roleClaim)
      const { groups } = grantedGroups(context.accessState().grants, role, (group) => claimed.includes(group))
      if (user?.role !== role || !same(user.groups, groups)) {
        const level = groups === undefined ? levelOfName(name) : grantsLevel
        if (context.state().level < level) return refuse(reply, 'upgrade', `${name} needs haechi upgrade finish first`)
        if (request.isProvisional) return refuse(reply, 'quorum', clusterMessages.noLeader().text)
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
          level,
          actor: { name, from: address, node: context.selfId },
          user: changed,
        })
        if (!result.ok) return refuse(reply, 'quorum', result.refusal.detail)
        if (result.outcome.code !== 'ok') return refuse(reply, 'failed', result.outcome.detail)
      }
      const session = await start.begin(context.accessState().user(name)!, request, reply)
      return session === undefined
        ? refuse(reply, 'failed', 'this node has not caught up with the cluster yet')
        : reply.redirect(journey.to)
    },
  )

  function journeyOf(request: FastifyRequest): (Journey & { readonly to: string }) | undefined {
    const sealed = request.cookies[cookie]
    const bytes =
      sealed === undefined
        ? undefined
        : sealerOf(context.directory)?.open('provider-journey', Buffer.from(sealed, 'base64url'))
    if (bytes === undefined) return undefined
    const journey = JSON.parse(Buffer.from(bytes).toString()) as Journey & {
      readonly to: string
      readonly untilEpochMs: number
    }
    return journey.untilEpochMs < Date.now() ? undefined : journey
  }

  /** The If-Match version if it is the active one, like `precondition`; undefined if an error response was sent. */
  async function expected(request: FastifyRequest, reply: FastifyReply): Promise<string | undefined> {
    const header = request.headers['if-match']?.trim()
    if (header === undefined || header === '*') {
      const why = header === undefined ? usersMessages.ifMatchRequired() : usersMessages.ifMatchWildcard()
      problem(reply, 'precondition-required', why)
      return undefined
    }
    const read = /^"([\w-]{1,64})"$/.exec(header)?.[1]
    if (read === undefined) {
      problem(reply, 'invalid-if-match', usersMessages.ifMatchInvalid())
      return undefined
    }
    // What was read on another node may be newer than what this one has applied.
    if (read !== version()) await context.readBarrier()
    if (read === version()) return read
    problem(reply, 'provider-changed', usersMessages.providerChanged())
    return undefined
  }

  routes.get(
    '/provider',
    {
      access: 'administrator',
      topic: 'users',
      summary: 'The identity provider, without its secret',
      description: 'Send its ETag back as If-Match with a change.',
      response: { 200: ProviderView },
    },
    (_request, reply) => sendView(reply),
  )

  routes.put(
    '/provider',
    {
      access: 'administrator',
      byToken: false,
      topic: 'users',
      summary: 'Let users sign in through an identity provider (OpenID Connect)',
      description:
        'If-Match is required. The metadata of the provider is fetched first; if that fails, nothing is changed.',
      headers: versionHeaders,
      body: ProviderBody,
      response: { 200: ProviderView },
    },
    async (request, reply) => {
      const expect = await expected(request, reply)
      if (expect === undefined) return reply
      const { secret, ...rest } = request.body
      const next: ProviderSettings = {
        label: rest.label,
        issuer: rest.issuer,
        clientId: rest.clientId,
        scopes: rest.scopes ?? 'openid profile email',
        nameClaim: rest.nameClaim ?? 'preferred_username',
        roleClaim: rest.roleClaim ?? 'groups',
        roles: { viewer: [], operator: [], administrator: [], ...rest.roles },
        others: rest.others ?? null,
        authority: rest.authority ?? '',
        url: rest.url ?? '',
      }
      const fault = (field: string, message: Message) =>
        invalidField(reply, usersMessages.invalidField({ field, message }), field, message)
      if (!isIssuer(next.issuer)) return fault('/issuer', usersMessages.fieldNotHttps())
      if (!next.scopes.split(' ').includes('openid')) return fault('/scopes', usersMessages.fieldLacksOpenid())
      if (next.url !== '' && (!URL.canParse(next.url) || new URL(next.url).origin !== next.url))
        return fault('/url', usersMessages.fieldNotAnOrigin())
      if (next.others === null && Object.values(next.roles).every((values) => values.length === 0))
        return fault('/roles', usersMessages.fieldAssignsNoRole())
      const sealer = sealerOf(context.directory)
      if (sealer === undefined) return problem(reply, 'not-ready', usersMessages.noClusterKey())
      const before = context.state().provider
      const known = settings()
      // Never send the previous issuer's client secret to a new issuer.
      if (
        secret === undefined &&
        before !== undefined &&
        before.sealedSecret.length > 0 &&
        known?.issuer !== next.issuer
      )
        return fault('/secret', usersMessages.fieldRequiredForNewIssuer())
      try {
        const clientSecret = secret ?? (before === undefined ? '' : accessOf(next).secret)
        await converse(() =>
          new ProviderClient().begin(
            { settings: next, secret: clientSecret, authorities: authoritiesOf(next) },
            `${originOf(request)}${path}/callback`,
          ),
        )
      } catch (error) {
        return fault('/issuer', usersMessages.fieldNotAProvider({ cause: reasonOf(error) }))
      }
      const sealedSecret =
        secret === undefined
          ? (before?.sealedSecret ?? new Uint8Array())
          : secret === ''
            ? new Uint8Array()
            : sealer.seal('provider-secret', Buffer.from(secret))
      const provider = { settings: JSON.stringify(next), sealedSecret }
      const changes = changesOf(known, next)
      if (secret !== undefined && (secret !== '' || (before?.sealedSecret.length ?? 0) > 0))
        changes.push(secret === '' ? auditMessages.clientSecretRemoved() : auditMessages.clientSecretSet())
      if (changes.length === 0 && version() === expect) return sendView(reply)
      const summary = lines([
        known === undefined ? auditMessages.providerSet() : auditMessages.providerChanged(),
        ...changes,
      ])
      const outcome = await submitAsCaller(reply, context, {
        kind: 'provider-put',
        level: providerLevel,
        provider,
        expect,
        ...coded('summary', summary),
      })
      return outcome === undefined ? reply : sendView(reply)
    },
  )

  routes.delete(
    '/provider',
    {
      access: 'administrator',
      byToken: false,
      topic: 'users',
      summary: 'Remove the identity provider',
      description:
        'If-Match with the ETag that you have read is required. Its users stay, and their sessions until they end: remove the users to end them at once.',
      headers: versionHeaders,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const expect = await expected(request, reply)
      if (expect === undefined) return reply
      const known = settings()
      if (known === undefined) return problem(reply, 'not-found', usersMessages.noProvider())
      const summary = lines([auditMessages.providerRemoved(), ...changesOf(known, undefined)])
      const outcome = await submitAsCaller(reply, context, {
        kind: 'provider-put',
        level: providerLevel,
        provider: null,
        expect,
        ...coded('summary', summary),
      })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}

const versionHeaders = {
  type: 'object',
  properties: { 'if-match': { type: 'string', description: 'The ETag of the settings that you have read. Required.' } },
}

/** The fields are in their order in the audit entry, whose end is truncated if it is too long. */
const nothing: ProviderSettings = {
  roles: { administrator: [], operator: [], viewer: [] },
  others: null,
  issuer: '',
  roleClaim: '',
  nameClaim: '',
  clientId: '',
  authority: '',
  url: '',
  scopes: '',
  label: '',
}

/** One line for each changed setting. */
function changesOf(before: ProviderSettings = nothing, after: ProviderSettings = nothing): (Message | string)[] {
  const values = (['administrator', 'operator', 'viewer'] as const).flatMap((role) => {
    const [old, now] = [before.roles[role], after.roles[role]]
    const about = (value: string) => ({ field: `roles.${role}`, value: JSON.stringify(value) })
    return [
      ...now.filter((value) => !old.includes(value)).map((value) => auditMessages.valueAdded(about(value))),
      ...old.filter((value) => !now.includes(value)).map((value) => auditMessages.valueRemoved(about(value))),
    ]
  })
  const changed = (Object.keys(nothing) as (keyof ProviderSettings)[]).filter(
    (field) => field !== 'roles' && before[field] !== after[field],
  )
  return [
    ...values,
    ...changed.map((field) => `${field}: ${JSON.stringify(before[field])} → ${JSON.stringify(after[field])}`),
  ]
}

/** An error's message and cause, without request data, which may contain a code or a secret. */
function reasonOf(error: unknown): Message | string {
  if (!(error instanceof Error)) return String(error)
  if (error instanceof MessageError) return error.coded
  const explained = explainConnectionError(error.cause ?? error)
  if (explained !== undefined) return explained
  const inner = error.cause instanceof Error ? `: ${error.cause.message}` : ''
  return withoutRuntimeAdvice(`${error.message}${inner}`)
    .replaceAll(/\p{Cc}/gu, ' ')
    .slice(0, 400)
}
