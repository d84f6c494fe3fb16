/**
 * Signing in and out, and changing one's own password. Signing in needs no quorum: an operator must be able to look at
 * a cluster that has lost it.
 */
import { auditMessages } from '../../../../messages/en/audit.ts'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { usersMessages } from '../../../../messages/en/users.ts'
import { coded } from '../../../../messages/message.ts'
import type { SignInResult } from '../../../services/accounts.ts'
import type { StoredUser } from '../../../state/types.ts'
import { submitAsCaller } from '../../core/change.ts'
import { type PasswordCheck, passwordCheckOf } from '../../auth/external-accounts.ts'
import { clientAddress, identityOfRequest, sessionCookie } from '../../auth/guard.ts'
import { hashPassword, passwordProblem, PasswordsBusy } from '../../auth/password.ts'
import { paceForOneself } from '../../auth/rate-limit.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { type RouteOptions, type Routes, routesOf } from '../../core/route-kit.ts'
import { PassBody, PasswordBody, SessionInfo, SignInBody } from '../../contract/schemas/users.ts'
import { clientName, endSession } from './sign-ins.ts'
import type { Session, SignedSessions } from '../../auth/signed-session.ts'
import type { SessionInfo as SessionInfoType } from '../../contract/types.ts'

/** The last instant that a Date can hold: a session without an end. */
const noExpiryEpochMs = 8_640_000_000_000_000

/** Starts sessions for authenticated users. */
export class SessionStart {
  readonly #options: RouteOptions

  constructor(options: RouteOptions) {
    this.#options = options
  }

  /** A new session: a cookie for browsers, so that scripts never see a token, and a token for other clients. Undefined
   *  if this node has not caught up with the cluster yet. */
  async begin(user: StoredUser, request: FastifyRequest, reply: FastifyReply): Promise<SessionInfoType | undefined> {
    const { context, record, sessions, signInAudit, tls } = this.#options
    const issued = await sessions.issue(user)
    if (issued === undefined) return undefined
    const { session, token } = issued
    const signIn = {
      ...session,
      from: clientAddress(request),
      node: context.selfId,
      client: clientName(request.headers['user-agent']),
      atEpochMs: Date.now(),
    }
    record.begin(signIn)
    signInAudit.succeeded(signIn)
    setSessionCookie(reply, issued, tls)
    return { ...infoOf(user, issued.session, sessions), ...(fromBrowser(request) ? {} : { token }) }
  }
}

export function sessionRoutes(app: FastifyInstance, options: RouteOptions): void {
  const routes = routesOf(app, 'session')
  addSignInRoute(routes, options)
  addContinueRoute(routes, options)
  addOwnSessionRoutes(routes, options)
  addPasswordRoute(routes, options)
}

/** Starts a session, or sends an error if this node has not caught up with the cluster. */
async function startSession(
  options: RouteOptions,
  user: StoredUser,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<SessionInfoType | FastifyReply> {
  const session = await new SessionStart(options).begin(user, request, reply)
  return session ?? problem(reply, 'not-ready', usersMessages.notCaughtUp(), { retryAfterMs: 1000 })
}

function addSignInRoute(routes: Routes, options: RouteOptions): void {
  const { context, secondFactors, signInAudit, signInLimit, now } = options
  const rateLimit = paceForOneself()

  routes.post(
    '/session',
    {
      access: 'public',
      summary: 'Sign in',
      description:
        'A user with a second factor gets 401 `second-factor-required`, and repeats the request with `code`.',
      body: SignInBody,
      response: { 200: SessionInfo },
    },
    async (request, reply) => {
      // A node that has lost its log has no users, and cannot say that a password is wrong.
      if (context.accessState().clusterId === '')
        return problem(reply, 'not-ready', usersMessages.notCaughtUp(), { retryAfterMs: 1000 })
      const { password, code } = request.body
      const check = passwordCheckOf(context, request.body.name)
      const { name } = check
      const address = clientAddress(request)
      const permit = signInLimit.begin(address, name, now())
      if (!permit.ok) {
        return problem(reply, 'too-many-requests', usersMessages.signInBlocked(), { retryAfterMs: permit.retryAfterMs })
      }
      const verdict = await verifyPassword(options, check, password, address, reply)
      if (verdict === undefined) return reply
      if (verdict.result === 'rejected') {
        signInAudit.failed(context.accessState().user(name)?.name, address, verdict.cause)
        return problem(reply, 'wrong-credentials', usersMessages.wrongCredentials())
      }
      const { user } = verdict
      const factor = context.accessState().secondFactor(user.name)
      if (factor !== undefined) {
        // Count it neither as a failure nor as a success, which would reset the limit.
        signInLimit.withdrawn(address, name)
        if (code === undefined) return problem(reply, 'second-factor-required', usersMessages.codeRequired())
        if (!(await secondFactors.takes(user, factor, code, request, reply))) {
          if (reply.statusCode === 401) signInAudit.failed(user.name, address, auditMessages.wrongCode())
          return reply
        }
      }
      signInLimit.succeeded(address, name)
      const retryAfterMs = rateLimit.take(name, now())
      if (retryAfterMs > 0)
        return problem(reply, 'too-many-requests', usersMessages.signInRateLimit(), { retryAfterMs })
      return startSession(options, user, request, reply)
    },
  )
}

function addContinueRoute(routes: Routes, options: RouteOptions): void {
  const { context, sessions } = options
  const isPeerConsole = (page: string): boolean => {
    const { voters, learners } = context.state().membership
    if (!URL.canParse(page)) return false
    const { protocol, origin } = new URL(page)
    return [...voters, ...learners].some(
      ({ id, apiAddress }) => id !== context.selfId && apiAddress !== '' && originOf(apiAddress, protocol) === origin,
    )
  }

  routes.post(
    '/session/continue',
    {
      access: 'public',
      summary: 'Continue a session from another node',
      description:
        'For browsers whose node has failed. The pass comes from the live connection, and is valid for 90 s from the same address.',
      body: PassBody,
      response: { 200: SessionInfo },
    },
    async (request, reply) => {
      // Prevent login CSRF: a user could send others a link with a pass, so that they work in that user's session.
      if (!isPeerConsole(request.body.from)) return problem(reply, 'not-signed-in', usersMessages.notFromConsole())
      const found = await sessions.proceed(request.body.pass, clientAddress(request))
      if (found === undefined) return problem(reply, 'not-signed-in', usersMessages.passExpired())
      setSessionCookie(reply, found, options.tls)
      return infoOf(found.user, found.session, sessions)
    },
  )
}

function addOwnSessionRoutes(routes: Routes, options: RouteOptions): void {
  const { context, log, record, sessions } = options
  routes.get(
    '/session',
    { access: 'session', summary: 'Who is signed in', response: { 200: SessionInfo } },
    (request): SessionInfoType => {
      const identity = identityOfRequest(request)
      const user = { name: identity.name, role: identity.role, mustChangePassword: identity.mustChangePassword }
      if (identity.session === undefined) return { user, csrfToken: '', expiresEpochMs: noExpiryEpochMs }
      return { user, csrfToken: sessions.csrfToken(identity.session), expiresEpochMs: identity.session.expiresEpochMs }
    },
  )

  routes.delete(
    '/session',
    { access: 'session', summary: 'Sign out: ends this session on every node', response: { 204: { type: 'null' } } },
    async (request, reply) => {
      const { session } = identityOfRequest(request)
      if (session !== undefined) {
        record.end(session.id)
        // Ending one's own session needs no second authorization, which it would now fail.
        request.isStillValid = null
        const result = await endSession(context, request, session, clientAddress(request))
        if (!result.ok)
          log('warn', 'a session was ended on this node only; elsewhere it ends by itself', {
            user: session.user,
            reason: result.refusal.detail,
          })
      }
      return reply
        .clearCookie(sessionCookie, { path: '/', httpOnly: true, sameSite: 'strict', secure: options.tls })
        .code(204)
        .send()
    },
  )
}

function addPasswordRoute(routes: Routes, options: RouteOptions): void {
  const { context } = options
  routes.post(
    '/session/password',
    {
      access: 'session',
      summary: 'Change your own password',
      description: 'Ends all other sessions of the user, on every node, and begins a new one.',
      body: PasswordBody,
      response: { 200: SessionInfo },
    },
    async (request, reply) => {
      const { current, next } = request.body
      const { name } = identityOfRequest(request)
      if (context.accessState().user(name)?.external !== undefined)
        return problem(reply, 'not-found', usersMessages.userWithoutPassword({ name }))
      const user = await confirmedUser(options, request, reply, current, '/current')
      if (user === undefined) return reply
      const fault = next === current ? usersMessages.passwordUnchanged() : passwordProblem(next, user.name)
      if (fault !== undefined) {
        return invalidField(reply, usersMessages.invalidNewPassword({ fault }), '/next', fault)
      }
      const passwordHash = await checked(hashPassword(next), reply)
      if (passwordHash === undefined) return reply
      const changed: StoredUser = { ...user, passwordHash, mustChangePassword: false, generation: user.generation + 1 }
      const outcome = await submitAsCaller(reply, context, {
        kind: 'user-put',
        expectGeneration: user.generation,
        user: changed,
      })
      if (outcome === undefined) return reply
      return startSession(options, context.accessState().user(user.name) ?? changed, request, reply)
    },
  )
}

/**
 * The calling user, if `password` is correct: for actions where an unattended session must not suffice. Undefined if an
 * error response was sent. `field`: where the password is in the body.
 */
export async function confirmedUser(
  options: RouteOptions,
  request: FastifyRequest,
  reply: FastifyReply,
  password: string,
  field = '/password',
): Promise<StoredUser | undefined> {
  const { context, signInAudit, signInLimit, now } = options
  const { name } = identityOfRequest(request)
  const address = clientAddress(request)
  const user = context.accessState().user(name)
  const check = passwordCheckOf(context, name)
  if (user === undefined || (user.external !== undefined && !(check.isExternal && check.name === name))) {
    problem(reply, 'not-found', usersMessages.userWithoutPassword({ name }))
    return undefined
  }
  const permit = signInLimit.begin(address, name, now())
  if (!permit.ok) {
    problem(reply, 'too-many-requests', usersMessages.tooManyWrongPasswords(), { retryAfterMs: permit.retryAfterMs })
    return undefined
  }
  const verdict = await verifyPassword(options, check, password, address, reply)
  if (verdict === undefined) return undefined
  // The check may find that the name now belongs to another person, or has another role.
  if (verdict.result === 'accepted' && verdict.user.name === name && verdict.user.generation === user.generation) {
    signInLimit.succeeded(address, name)
    return user
  }
  signInAudit.failed(name, address, auditMessages.wrongSessionPassword())
  problem(reply, 'wrong-credentials', usersMessages.wrongCurrentPassword(), {
    problems: [{ field, ...coded('message', usersMessages.fieldWrong()) }],
  })
  return undefined
}

/** Checks a password within a permitted attempt. Undefined: it could not be checked, and the response has been sent. */
async function verifyPassword(
  { signInLimit }: RouteOptions,
  check: PasswordCheck,
  password: string,
  address: string,
  reply: FastifyReply,
): Promise<Exclude<SignInResult, { result: 'unavailable' }> | undefined> {
  const verdict = await checked(check.verify(password, address), reply)
  if (verdict !== undefined && verdict.result !== 'unavailable') return verdict
  if (verdict?.wasTried !== true) signInLimit.withdrawn(address, check.name)
  if (verdict !== undefined) problem(reply, 'directory-unavailable', verdict.cause, { retryAfterMs: 5000 })
  return undefined
}

/** The origin of an API address, without the protocol's default port. */
function originOf(apiAddress: string, protocol: string): string {
  const url = apiAddress.includes('://') ? apiAddress : `${protocol}//${apiAddress}`
  return URL.canParse(url) ? new URL(url).origin : ''
}

function infoOf(
  { name, role, mustChangePassword }: StoredUser,
  session: Session,
  sessions: SignedSessions,
): SessionInfoType {
  return {
    user: { name, role, mustChangePassword },
    csrfToken: sessions.csrfToken(session),
    expiresEpochMs: session.expiresEpochMs,
  }
}

function setSessionCookie(
  reply: FastifyReply,
  { token, session }: { readonly token: string; readonly session: Session },
  secure: boolean,
): void {
  void reply.setCookie(sessionCookie, token, {
    httpOnly: true,
    sameSite: 'strict',
    secure,
    path: '/',
    expires: new Date(session.expiresEpochMs),
  })
}

/** Detects a browser by headers that scripts cannot remove (Fetch Metadata, Origin). */
function fromBrowser(request: FastifyRequest): boolean {
  return request.headers.origin !== undefined || request.headers['sec-fetch-site'] !== undefined
}

/** The result of a password computation; undefined when too many are running and an error response was sent. */
export async function checked<T>(computation: Promise<T>, reply: FastifyReply): Promise<T | undefined> {
  try {
    return await computation
  } catch (error) {
    if (!(error instanceof PasswordsBusy)) throw error
    problem(reply, 'overloaded', usersMessages.tooManyAtOnce(), { retryAfterMs: 1000 })
    return undefined
  }
}
