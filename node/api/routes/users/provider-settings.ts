/**
 * Routes for the identity provider's settings. They are for administrators only and are kept outside the configuration
 * document, whose editors could otherwise make themselves administrators.
 */
import { auditMessages, lines } from '../../../../messages/en/audit.ts'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { usersMessages } from '../../../../messages/en/users.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import { sealerOf } from '../../../traffic/certificates/seal.ts'
import { providerVersion } from '../../../state/accounts/provider.ts'
import { submitAsCaller } from '../../core/change.ts'
import type { NodeContext } from '../../core/context.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { reasonOf } from '../../auth/provider-access.ts'
import { isIssuer, ProviderClient } from '../../auth/provider-client.ts'
import type { RouteOptions, Routes } from '../../core/route-kit.ts'
import { ProviderBody, ProviderView } from '../../contract/schemas/users.ts'
import type { ProviderSettings, ProviderView as ProviderViewType } from '../../contract/types.ts'
import { type ConfiguredProvider, signInPath } from './provider-access.ts'

const versionHeaders = {
  type: 'object',
  properties: { 'if-match': { type: 'string', description: 'The ETag of the settings that you have read. Required.' } },
}

export function addProviderSettingsRoutes(
  routes: Routes,
  { context }: RouteOptions,
  configured: ConfiguredProvider,
): void {
  routes.get(
    '/provider',
    {
      access: 'administrator',
      topic: 'users',
      summary: 'The identity provider, without its secret',
      description: 'Send its ETag back as If-Match with a change.',
      response: { 200: ProviderView },
    },
    (_request, reply) => sendView(reply, context, configured),
  )
  addPutRoute(routes, context, configured)
  addDeleteRoute(routes, context, configured)
}

function addPutRoute(routes: Routes, context: NodeContext, configured: ConfiguredProvider): void {
  const { settings, authoritiesOf, accessOf, runExchange, originOf } = configured
  routes.put(
    '/provider',
    {
      access: 'administrator',
      needsQuorum: true,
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
      const expect = await expectedVersion(request, reply, context)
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
      const stored = settings()
      // Never send the previous issuer's client secret to a new issuer.
      if (
        secret === undefined &&
        before !== undefined &&
        before.sealedSecret.length > 0 &&
        stored?.issuer !== next.issuer
      )
        return fault('/secret', usersMessages.fieldRequiredForNewIssuer())
      try {
        const clientSecret = secret ?? (before === undefined ? '' : accessOf(next).secret)
        await runExchange(() =>
          new ProviderClient().begin(
            { settings: next, secret: clientSecret, authorities: authoritiesOf(next) },
            `${originOf(request)}${signInPath}/callback`,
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
      const changes = changesOf(stored, next)
      if (secret !== undefined && (secret !== '' || (before?.sealedSecret.length ?? 0) > 0))
        changes.push(secret === '' ? auditMessages.clientSecretRemoved() : auditMessages.clientSecretSet())
      if (changes.length === 0 && versionOf(context) === expect) return sendView(reply, context, configured)
      const summary = lines([
        stored === undefined ? auditMessages.providerSet() : auditMessages.providerChanged(),
        ...changes,
      ])
      const outcome = await submitAsCaller(reply, context, {
        kind: 'provider-put',
        provider,
        expect,
        ...coded('summary', summary),
      })
      return outcome === undefined ? reply : sendView(reply, context, configured)
    },
  )
}

function addDeleteRoute(routes: Routes, context: NodeContext, { settings }: ConfiguredProvider): void {
  routes.delete(
    '/provider',
    {
      access: 'administrator',
      needsQuorum: true,
      byToken: false,
      topic: 'users',
      summary: 'Remove the identity provider',
      description:
        'If-Match with the ETag that you have read is required. Its users stay, and their sessions until they end: remove the users to end them at once.',
      headers: versionHeaders,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const expect = await expectedVersion(request, reply, context)
      if (expect === undefined) return reply
      const stored = settings()
      if (stored === undefined) return problem(reply, 'not-found', usersMessages.noProvider())
      const summary = lines([auditMessages.providerRemoved(), ...changesOf(stored, undefined)])
      const outcome = await submitAsCaller(reply, context, {
        kind: 'provider-put',
        provider: null,
        expect,
        ...coded('summary', summary),
      })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}

function versionOf(context: NodeContext): string {
  return providerVersion(context.state().provider)
}

function sendView(reply: FastifyReply, context: NodeContext, { settings }: ConfiguredProvider): FastifyReply {
  const view: ProviderViewType = {
    provider: settings() ?? null,
    version: versionOf(context),
    hasSecret: (context.state().provider?.sealedSecret.length ?? 0) > 0,
    redirectPath: `${signInPath}/callback`,
  }
  return reply.header('etag', `"${view.version}"`).send(view)
}

/** The If-Match version if it is the active one, like `precondition`; undefined if an error response was sent. */
async function expectedVersion(
  request: FastifyRequest,
  reply: FastifyReply,
  context: NodeContext,
): Promise<string | undefined> {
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
  if (read !== versionOf(context)) await context.readBarrier()
  if (read === versionOf(context)) return read
  problem(reply, 'provider-changed', usersMessages.providerChanged())
  return undefined
}

/** The fields are in their order in the audit entry, whose end is truncated if it is too long. */
const emptySettings: ProviderSettings = {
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
function changesOf(
  before: ProviderSettings = emptySettings,
  after: ProviderSettings = emptySettings,
): (Message | string)[] {
  const values = (['administrator', 'operator', 'viewer'] as const).flatMap((role) => {
    const [old, now] = [before.roles[role], after.roles[role]]
    const about = (value: string) => ({ field: `roles.${role}`, value: JSON.stringify(value) })
    return [
      ...now.filter((value) => !old.includes(value)).map((value) => auditMessages.valueAdded(about(value))),
      ...old.filter((value) => !now.includes(value)).map((value) => auditMessages.valueRemoved(about(value))),
    ]
  })
  const changed = (Object.keys(emptySettings) as (keyof ProviderSettings)[]).filter(
    (field) => field !== 'roles' && before[field] !== after[field],
  )
  return [
    ...values,
    ...changed.map((field) => `${field}: ${JSON.stringify(before[field])} → ${JSON.stringify(after[field])}`),
  ]
}
