/** Routes that list, create and revoke API tokens. `../../auth/guard.ts` enforces their scopes. */
import type { FastifyInstance } from 'fastify'
import { discoveryMessages } from '../../../../messages/en/discovery.ts'
import { usersMessages } from '../../../../messages/en/users.ts'
import type { Message } from '../../../../messages/message.ts'
import { expiryOf, usesSingleSignOn } from '../../../state/accounts/api-tokens.ts'
import type { StoredApiToken } from '../../../state/types.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { makeApiToken } from '../../auth/api-token.ts'
import { submit, submitAsCaller } from '../../core/change.ts'
import { actorOf, identityOfRequest, registrationTopic, roleName, topicsOf } from '../../auth/guard.ts'
import { externalRefusal } from '../../auth/external-accounts.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { ApiTokenBody, ApiTokenMade, ApiTokenParameter, ApiTokensView } from '../../contract/schemas/users.ts'
import type { ApiTokensView as ApiTokensViewType, ApiTokenView } from '../../contract/types.ts'
import { grantMessages } from '../../../../messages/en/grants.ts'

const dayMs = 24 * 3600_000
const defaultDays = 90

function viewOf(
  token: StoredApiToken,
  { context, apiTokens }: Pick<RouteOptions, 'context' | 'apiTokens'>,
): ApiTokenView {
  const { id, owner, name, role, readOnly, topics, createdBy, createdEpochMs } = token
  const expiresEpochMs = expiryOf(token, context.state().user(owner))
  const used = apiTokens.lastUsedEpochMs(token)
  return {
    id,
    owner,
    name,
    role,
    readOnly,
    topics,
    ...(token.pool === undefined ? {} : { pool: token.pool }),
    ...(token.inheritsGrants && { inheritsGrants: true }),
    createdBy,
    createdEpochMs,
    expiresEpochMs: expiresEpochMs === 0 ? null : expiresEpochMs,
    lastUsedEpochMs: used === 0 ? null : used,
  }
}

export function apiTokenRoutes(app: FastifyInstance, { context, apiTokens }: RouteOptions): void {
  const routes = routesOf(app, 'users')
  const view = (token: StoredApiToken): ApiTokenView => viewOf(token, { context, apiTokens })

  routes.get(
    '/tokens',
    { access: 'viewer', summary: 'Your API tokens; for administrators, all tokens', response: { 200: ApiTokensView } },
    (request): ApiTokensViewType => {
      const { name, role } = identityOfRequest(request)
      const visible = context
        .state()
        .apiTokens.filter(({ owner }) => hasRole({ role }, 'administrator') || owner === name)
      return { tokens: visible.map(view), topics: topicsOf(app) }
    },
  )

  routes.post(
    '/tokens',
    {
      // Otherwise a leaked token could renew itself indefinitely.
      access: 'viewer',
      needsQuorum: true,
      byToken: false,
      summary: 'Make an API token',
      description:
        'The response is the only place where it is shown. Send it as `Authorization: Bearer`. Administrators make them for others, too.',
      body: ApiTokenBody,
      response: { 201: ApiTokenMade },
    },
    async (request, reply) => {
      const identity = identityOfRequest(request)
      const { name, user = identity.name, readOnly = false, topics = [], pool, days = defaultDays } = request.body
      const wrong = (field: string, message: Message, detail: Message) => invalidField(reply, detail, field, message)
      const isAdministrator = hasRole(identity, 'administrator')
      if (user !== identity.name && !isAdministrator) return problem(reply, 'forbidden', usersMessages.tokenForOthers())
      const owner = context.state().user(user)
      if (owner === undefined)
        return wrong(
          '/user',
          usersMessages.fieldNotAUser(),
          user === 'local' ? usersMessages.tokenUserRequired() : usersMessages.unknownUser({ user }),
        )
      const refusal = externalRefusal(context, owner)
      if (refusal !== undefined) return wrong('/user', refusal, refusal)
      // The audit log records `owner/token`, whose length is limited.
      if (user.length + name.length > 127)
        return wrong(
          '/name',
          usersMessages.fieldTooLongForUser(),
          usersMessages.tokenNameTooLong({ user, max: 127 - user.length }),
        )
      if (pool !== undefined) {
        const wrongPool = (message: Message) => wrong('/pool', message, message)
        if (request.body.role !== undefined || readOnly || topics.length > 0)
          return wrongPool(discoveryMessages.tokenConflict())
        if (!hasRole(owner, 'operator')) return wrongPool(discoveryMessages.tokenOwner())
        if (!context.state().active.expanded.pools.some((one) => one.name === pool))
          return wrongPool(discoveryMessages.unknownPool({ pool }))
      }
      const role = pool === undefined ? (request.body.role ?? owner.role) : 'operator'
      if (!hasRole(owner, role))
        return wrong(
          '/role',
          usersMessages.fieldAboveRole({ user }),
          usersMessages.tokenRoleTooHigh({ user, role: roleName(owner.role) }),
        )
      if (usesSingleSignOn(owner) && (days ?? Infinity) > defaultDays) {
        const tooLong = usersMessages.providerTokenTooLong({ max: defaultDays })
        return wrong('/days', tooLong, tooLong)
      }
      if (days === null && !isAdministrator)
        return wrong('/days', usersMessages.fieldNotANumber(), usersMessages.tokenMustExpire())
      const known = topicsOf(app)
      const unknown = topics.findIndex((topic) => !known.includes(topic))
      if (unknown >= 0)
        return wrong(
          `/topics/${unknown}`,
          usersMessages.fieldNotATopic(),
          usersMessages.unknownTopic({ topic: topics[unknown]!, known }),
        )
      if (context.state().apiTokens.some((token) => token.owner === user && token.name === name))
        return wrong('/name', usersMessages.fieldTaken(), usersMessages.tokenNameTaken({ user, name }))
      const { id, token, secretHash } = makeApiToken()
      const expiresEpochMs = days === null ? 0 : Date.now() + days * dayMs
      const content = {
        id,
        secretHash,
        owner: user,
        name,
        role,
        readOnly,
        // A version that does not know `pool` has no route with this topic, so it would refuse the token everywhere.
        ...(pool === undefined ? { topics: [...new Set(topics)] } : { topics: [registrationTopic], pool }),
        expiresEpochMs,
      }
      const actor = actorOf(request, context)
      if ((await submit(context, { kind: 'api-token-create', actor, token: content }, reply)) === undefined)
        return reply
      const made = context.state().apiToken(id) ?? {
        ...content,
        createdBy: actor.name,
        createdEpochMs: Date.now(),
        usedEpochMs: 0,
      }
      return reply.code(201).send({ ...view(made), token })
    },
  )

  routes.delete(
    '/tokens/:id',
    {
      access: 'viewer',
      needsQuorum: true,
      summary: 'Revoke an API token, on all nodes at once',
      params: ApiTokenParameter,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const { name, role, token: caller, grants } = identityOfRequest(request)
      const token = context.state().apiToken(request.params.id)
      // Do not reveal that another user's token exists.
      if (token === undefined || (!hasRole({ role }, 'administrator') && token.owner !== name))
        return problem(reply, 'not-found', usersMessages.unknownToken({ id: request.params.id }))
      // An administrator may own the tokens of several teams.
      const isLimited = !hasRole({ role }, token.role) || (role === 'viewer' && (grants?.().length ?? 0) > 0)
      if (caller !== undefined && caller.id !== token.id && isLimited)
        return problem(reply, 'forbidden', grantMessages.cannotRevoke({ name: token.name }))
      const outcome = await submitAsCaller(reply, context, { kind: 'api-token-revoke', token: token.id })
      return outcome === undefined ? reply : reply.code(204).send()
    },
  )
}
