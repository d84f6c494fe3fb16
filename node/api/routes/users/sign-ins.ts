/** Routes that list sessions and end them on all nodes. */
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { Type } from 'typebox'
import { usersMessages } from '../../../../messages/en/users.ts'
import { hasRole } from '../../../changes/authorization/principal.ts'
import { refused } from '../../contract/refusal.ts'
import type { NodeContext, SubmitResult } from '../../core/context.ts'
import { actorOf, clientAddress, identityOfRequest } from '../../auth/guard.ts'
import { once } from '../../core/idempotency.ts'
import { problem } from '../../contract/problems.ts'
import { type RouteOptions, routesOf } from '../../core/route-kit.ts'
import { SignInParameter, SignInView } from '../../contract/schemas/users.ts'
import { type SignIn, signedOut, signOutDetail } from '../../auth/session-record.ts'
import { sessionMs } from '../../auth/signed-session.ts'
import type { SignInView as SignInViewType } from '../../contract/types.ts'

export function signInRoutes(app: FastifyInstance, { context, record, sessions }: RouteOptions): void {
  const routes = routesOf(app, 'session')

  /** The sessions that the caller may see. */
  const visible = (request: FastifyRequest): readonly SignIn[] => {
    const { name, role, session, token } = identityOfRequest(request)
    // The topic of this route is open to every token.
    const seesAll =
      hasRole({ role }, 'administrator') &&
      (token === undefined || token.topics.length === 0 || token.topics.includes('users'))
    const good = record
      .signIns()
      .filter((signIn) => (seesAll || signIn.user === name) && sessions.current(signIn) !== undefined)
    if (session === undefined || good.some(({ id }) => id === session.id)) return good
    // The caller's session is missing if it began on another node and was not audited.
    return [
      {
        ...session,
        from: clientAddress(request),
        node: '',
        client: clientName(request.headers['user-agent']),
        atEpochMs: session.expiresEpochMs - sessionMs,
      },
      ...good,
    ]
  }

  routes.get(
    '/sign-ins',
    {
      access: 'viewer',
      summary: 'Your sessions; for administrators, all sessions',
      response: { 200: Type.Array(SignInView) },
    },
    (request): readonly SignInViewType[] => {
      const own = identityOfRequest(request).session?.id
      return visible(request).map(({ id, user, from, node, client, atEpochMs, expiresEpochMs }) => ({
        id,
        user,
        from,
        node,
        client,
        atEpochMs,
        expiresEpochMs,
        current: id === own,
      }))
    },
  )

  routes.delete(
    '/sign-ins/:id',
    {
      access: 'viewer',
      needsQuorum: true,
      summary: 'End a session, on all nodes',
      description: 'To end all sessions of a user, send PUT /users/{name}; the body may be empty.',
      params: SignInParameter,
      response: { 204: { type: 'null' } },
    },
    async (request, reply) => {
      const found = visible(request).find(({ id }) => id === request.params.id)
      if (found === undefined) return problem(reply, 'not-found', usersMessages.unknownSession())
      const result = await endSession(context, request, found, found.from)
      if (!result.ok) return refused(reply, result.refusal)
      record.end(found.id)
      return reply.code(204).send()
    },
  )
}

/** Ends a session on all nodes, with one command and one audit entry however often and wherever it is requested. */
export function endSession(
  context: NodeContext,
  request: FastifyRequest,
  session: Pick<SignIn, 'id' | 'user'>,
  from: string,
): Promise<SubmitResult> {
  const id = `session-end-${session.id}`
  return once(context, id, () =>
    context.submit(
      { kind: 'audit', actor: actorOf(request, context), action: signedOut, ...signOutDetail(session, from) },
      id,
    ),
  )
}

const programs = [
  ['Edg', 'Edge'],
  ['OPR', 'Opera'],
  ['Firefox', 'Firefox'],
  ['Chrome', 'Chrome'],
  ['Safari', 'Safari'],
  ['curl', 'curl'],
] as const
const systems = [
  ['Android', 'Android'],
  ['iPhone', 'iOS'],
  ['iPad', 'iOS'],
  ['Windows', 'Windows'],
  ['Mac OS X', 'macOS'],
  ['Linux', 'Linux'],
] as const

/** The browser and operating system of a User-Agent field (RFC 9110 §10.1.5), such as `Firefox, Linux`. */
export function clientName(userAgent: string | undefined): string {
  const text = userAgent ?? ''
  const program = programs.find(([word]) => text.includes(`${word}/`))?.[1] ?? /^[\w.-]{1,40}/.exec(text)?.[0] ?? ''
  const system = systems.find(([word]) => text.includes(word))?.[1]
  return [program, system].filter((word) => word !== undefined && word !== '').join(', ')
}
