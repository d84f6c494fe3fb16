/**
 * Authenticates each request and checks its access before the body is read. Every route declares the access that it
 * needs in `config.access`, or it cannot be registered.
 */
import { BoundedMap } from '../../../libc/bounded-map.ts'
import { auditMessages } from '../../../messages/en/audit.ts'
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import '@fastify/cookie'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { apiMessages } from '../../../messages/en/api.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { discoveryMessages } from '../../../messages/en/discovery.ts'
import { usersMessages } from '../../../messages/en/users.ts'
import type { Message } from '../../../messages/message.ts'
import { readHeldIfPresent } from '../../../consensus/storage/held-files.ts'
import type { Peer } from '../../../consensus/core/types.ts'
import { memberOf } from '../../operations/updates/member.ts'
import type { Actor, Right, StoredApiToken, StoredUser, UserRole } from '../../state/types.ts'
import { type ApiTokens, isApiToken } from './api-token.ts'
import type { AuthContext } from './context.ts'
import { PasswordsBusy, verifyPassword } from './password.ts'
import { provisionalActors } from './provisional.ts'
import { paceForOneself } from './rate-limit.ts'
import { problem } from '../contract/problems.ts'
import type { SignInAudit } from './sign-in-audit.ts'
import type { SignInLimit } from './sign-in-limit.ts'
import type { Session, SignedSessions } from './signed-session.ts'
import { hasRole, type UserPrincipal } from '../../changes/authorization/principal.ts'
import { grantsOf } from '../../state/accounts/grants.ts'
import { restoreMessages } from '../../../messages/en/restore.ts'

/** `public`: no sign-in. `session`: anyone signed in, even before the first password change. A role: at least that.
 *  `member`: only another machine of the cluster, in its own name (`../../operations/updates/member.ts`).
 *  `metrics`: a viewer, who may also use HTTP Basic, because Prometheus cannot sign in. */
export type Access = 'public' | 'session' | 'metrics' | 'member' | UserRole

/** The authenticated caller of a request. */
export interface Identity extends UserPrincipal {
  /** The user name; with an API token, that of its owner. */
  readonly name: string
  readonly mustChangePassword: boolean
  readonly via: 'local' | 'cookie' | 'bearer' | 'basic' | 'token'
  /** Undefined for `local`, `basic` and `token`. */
  readonly session: Session | undefined
  /** The API token, if the request used one. */
  readonly token?: StoredApiToken
}

declare module 'fastify' {
  interface FastifyContextConfig {
    access?: Access
    /** A viewer with one of these rights is admitted too. The handler must authorize the objects that it changes. */
    grant?: readonly Right[]
    /** false: no API tokens. `unconfined`: no tokens limited to some topics, because the route leads to all topics. */
    byToken?: false | 'unconfined'
    /** A token with this topic is admitted too, because that topic's commands need the route. */
    alsoTopic?: string
    /** false: changes nothing, whatever its method. */
    changes?: false
    /** The route takes large uploads, so the usual body timeout does not apply. */
    takesLong?: true
    /** Clients poll this route, so a response with status 200 is logged at level debug. */
    routine?: true
    /** The route uses no credentials and no replicated state, so it responds while the node reads its log. */
    stateless?: true
    /** The route writes in the system's name, so it is refused unless a leader has confirmed the credentials. */
    needsLeader?: true
    /** The route uses the VIPs or the services of the configuration, so a passive cluster refuses it. */
    needsActive?: true
  }
  interface FastifyInstance {
    /** The API token topics of all guarded routes. */
    topics: Set<string>
  }
  interface FastifyRequest {
    identity: Identity | null
    /** The calling node, on routes that only cluster nodes may use. */
    member: Peer | null
    /** Rate limit on changing one's own access. Returns 0, or the milliseconds to wait. Null: no limit applies. */
    takeTurn: (() => number) | null
    /** No leader has confirmed the state against which the request was authorized (`provisional.ts`). */
    isProvisional: boolean
    /** Whether the caller's credentials are still valid. Null unless the request is provisional. */
    isStillValid: (() => boolean) | null
  }
}

export const sessionCookie = 'haechi_session'

export const safeMethods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS'])

/** The administrator of the unix socket: whoever can open the socket owns the node. */
const local: Identity = {
  name: 'local',
  role: 'administrator',
  mustChangePassword: false,
  via: 'local',
  session: undefined,
}

export interface GuardOptions {
  /** Every request is the local administrator (unix socket). */
  readonly local: boolean
  readonly sessions: SignedSessions
  readonly apiTokens: ApiTokens
  readonly signInLimit: SignInLimit
  readonly signInAudit: SignInAudit
  readonly context: AuthContext
  /** Monotonic milliseconds. */
  readonly now: () => number
}

/** Adds the guard to every route of the instance. Call before any route is added. */
export function addGuard(app: FastifyInstance, options: GuardOptions): void {
  const basic = new BasicCredentials(options)
  const pace = paceForOneself()
  app.decorateRequest('identity', null)
  app.decorateRequest('member', null)
  app.decorateRequest('takeTurn', null)
  app.decorateRequest('isProvisional', false)
  app.decorateRequest('isStillValid', null)
  app.decorate('topics', new Set<string>())
  app.addHook('onRoute', (route) => {
    if (route.config?.access === undefined)
      throw new Error(`route ${String(route.method)} ${route.url} does not say who may use it`)
    // The tag of a route in the API's documentation is its topic, by which API tokens can be confined.
    const topic = route.schema?.tags?.[0]
    if (topic === undefined) throw new Error(`route ${String(route.method)} ${route.url} does not say its topic`)
    if (!personal.has(topic)) app.topics.add(topic)
  })
  app.addHook('onRequest', async (request, reply) => {
    const access = request.routeOptions.config.access
    // No route has matched, so the 404 handler responds.
    if (access === undefined) return undefined
    if (!options.local) {
      const refused = crossSite(request, reply)
      if (refused !== undefined) return refused
    }
    if (!(await hasCurrentState(request, reply, options))) return reply
    if (access === 'member') {
      request.member = askingMember(request, options) ?? null
      return request.member === null ? problem(reply, 'not-a-member', usersMessages.nodesOnly()) : undefined
    }
    const identity = options.local ? local : withGrants(await identify(request, options), options)
    request.identity = identity
    if (request.isProvisional && identity !== null) request.isStillValid = () => isStillValid(identity, options)
    if (access === 'public') return undefined
    if (access === 'metrics' && identity === null && request.headers.authorization?.startsWith('Basic ')) {
      return await basic.check(request, reply)
    }
    if (identity === null) {
      if (access === 'metrics') void reply.header('www-authenticate', 'Basic realm="haechi", charset="UTF-8"')
      return problem(
        reply,
        'not-signed-in',
        isApiToken(bearerOf(request) ?? '') ? usersMessages.tokenExpired() : usersMessages.notSignedIn(),
      )
    }
    // Limit each topic separately: creating tokens, which needs only a session, must not block a password change.
    if (!options.local && isSelfService(access, request))
      request.takeTurn = () => pace.take(`${identity.name} ${topicOf(request)}`, options.now())
    return mayUse(identity, access, request, reply, options.sessions) ?? refuseIfPassive(request, reply, options)
  })
}

function refuseIfPassive(
  request: FastifyRequest,
  reply: FastifyReply,
  { context }: GuardOptions,
): FastifyReply | undefined {
  if (request.routeOptions.config.needsActive !== true || !context.state().isPassive) return undefined
  return problem(reply, 'cluster-passive', restoreMessages.needsActive())
}

/** Topics that the unix socket serves at any time: the node's status and logs, and the emergency commands. */
const emergencyTopics: ReadonlySet<string> = new Set(['cluster', 'logs', 'metrics', 'network', 'system', 'session'])

/** Waits until the node's state may be used for this request. False if an error response was sent. */
async function hasCurrentState(request: FastifyRequest, reply: FastifyReply, options: GuardOptions): Promise<boolean> {
  const { access, stateless, needsLeader } = request.routeOptions.config
  const retry = { retryAfterMs: 1000 }
  if (stateless === true) return true
  if (options.local) {
    if (emergencyTopics.has(topicOf(request)) || (await options.context.awaitReplay())) return true
    problem(reply, 'not-ready', apiMessages.notCaughtUp(), retry)
    return false
  }
  const isAnonymous = request.headers.authorization === undefined && request.cookies[sessionCookie] === undefined
  if (isAnonymous && access !== 'public') return true
  const check = await options.context.confirmAccess()
  if (!check.ok) problem(reply, 'not-ready', usersMessages.cannotAuthorize({ cause: check.reason }), retry)
  else if (!check.isConfirmed && needsLeader === true)
    problem(reply, 'no-quorum', apiMessages.noQuorum({ cause: clusterMessages.noLeader() }), retry)
  else {
    request.isProvisional = !check.isConfirmed
    return true
  }
  return false
}

/** A self-service change. Ending a token or session is never rate-limited: creating it was, and it ends only once. */
function isSelfService(access: Access, { method }: FastifyRequest): boolean {
  return (access === 'viewer' || access === 'session') && method !== 'DELETE' && !safeMethods.has(method)
}

function topicOf({ routeOptions }: FastifyRequest): string {
  return routeOptions.schema?.tags?.[0] ?? ''
}

function askingMember(request: FastifyRequest, { context, now }: GuardOptions): Peer | undefined {
  const authority = readHeldIfPresent(context.directory, 'ca.pem')
  if (authority === undefined) return undefined
  const membership = context.heart()?.consensus.membership ?? context.state().membership
  return memberOf(request.headers.authorization, request.method, request.url, membership, authority, now())
}

function mayUse(
  identity: Identity,
  access: Exclude<Access, 'public' | 'member'>,
  request: FastifyRequest,
  reply: FastifyReply,
  sessions: SignedSessions,
): FastifyReply | undefined {
  if (identity.via === 'cookie' && !safeMethods.has(request.method) && identity.session !== undefined) {
    const given = request.headers['x-csrf-token']
    if (!sessions.csrfTokenMatches(identity.session, typeof given === 'string' ? given : undefined)) {
      return problem(reply, 'csrf-token', usersMessages.csrfTokenRequired())
    }
  }
  const beyond = identity.token === undefined ? undefined : beyondToken(identity.token, request)
  if (beyond !== undefined) return problem(reply, 'forbidden', beyond)
  if (access === 'session') return undefined
  if (identity.mustChangePassword) {
    return problem(reply, 'password-change-required', usersMessages.passwordChangeRequired())
  }
  const needed = access === 'metrics' ? 'viewer' : access
  if (!hasRole(identity, needed) && !hasGrantFor(identity, request)) {
    return problem(
      reply,
      'forbidden',
      usersMessages.roleRequired({
        needed: roleName(needed),
        user: actorName(identity),
        role: roleName(identity.role),
      }),
    )
  }
  return undefined
}

function hasGrantFor({ grants }: Identity, { routeOptions }: FastifyRequest): boolean {
  const { grant = [] } = routeOptions.config
  return grant.some((right) => grants?.().some(({ rights }) => rights.includes(right)))
}

/** Reads the user and the token again at each call, because either may have been changed or removed. */
function withGrants(identity: Identity | null, options: GuardOptions): Identity | null {
  if (identity === null) return null
  const grants: Identity['grants'] = () => {
    const state = options.context.accessState()
    const user = isStillAuthenticated(identity, options) ? state.user(identity.name) : undefined
    return user === undefined ? [] : grantsOf(state.grants, user, identity.token)
  }
  return { ...identity, grants }
}

/** A role as a parameter of a message. */
export function roleName(role: UserRole): Message {
  if (role === 'viewer') return usersMessages.viewer()
  return role === 'operator' ? usersMessages.operator() : usersMessages.administrator()
}

/** The topic of the only routes that a token for a pool may use. Each has the parameter `pool`. */
export const registrationTopic = 'registrations'

/** Topics about the signed-in user's own account, which cannot be chosen for a token. */
const personal: ReadonlySet<string> = new Set(['session'])

/**
 * Why the caller may not change how this user signs in; undefined: allowed. A token limited to topics could otherwise
 * gain full access by creating an administrator or setting one's password.
 */
export function untouchable(request: FastifyRequest, user: Pick<StoredUser, 'name' | 'role'>): Message | undefined {
  const { name, token } = identityOfRequest(request)
  if (token === undefined) return undefined
  if (name === user.name) return usersMessages.tokenCannotChangeOwner()
  if (token.topics.length > 0 && hasRole(user, 'administrator'))
    return usersMessages.tokenCannotChangeAdministrators({ name: token.name, topics: token.topics })
  return undefined
}

/**
 * Why the caller may not change user `known` to `next`; undefined: allowed. A password bypasses topic limits.
 */
export function beyondTopics(
  request: FastifyRequest,
  known: StoredUser | undefined,
  next: { readonly role?: UserRole | undefined; readonly password?: string | undefined },
): Message | undefined {
  const { token } = identityOfRequest(request)
  const raises = next.role !== undefined && hasRole({ role: next.role }, 'operator') && next.role !== known?.role
  if (token === undefined || token.topics.length === 0 || (next.password === undefined && !raises)) return undefined
  return usersMessages.tokenCannotGrantAccess({ name: token.name, topics: token.topics })
}

/** Topics that a token can be confined to, in order. */
export function topicsOf(app: FastifyInstance): readonly string[] {
  return [...app.topics].toSorted()
}

/** Why the request is outside an API token's scope, regardless of its role; undefined if it is within. */
function beyondToken({ name, readOnly, topics, pool }: StoredApiToken, request: FastifyRequest): Message | undefined {
  const { config } = request.routeOptions
  const reads = safeMethods.has(request.method) || config.changes === false
  const topic = topicOf(request)
  if (pool !== undefined && (topic !== registrationTopic || (request.params as { pool?: string }).pool !== pool))
    return discoveryMessages.tokenScope({ name, pool })
  if (config.byToken === false || (personal.has(topic) && !reads)) return usersMessages.tokenNotAllowed()
  if (config.byToken === 'unconfined' && topics.length > 0) return usersMessages.tokenWouldEscalate({ name, topics })
  if (readOnly && !reads) return usersMessages.tokenReadOnly({ name })
  if (topics.length > 0 && !topics.some((one) => one === topic || one === config.alsoTopic) && !personal.has(topic))
    return usersMessages.tokenLacksTopic({ name, topics, topic })
  return undefined
}

/** Whether a browser sent this from a page of another site. Requests without an Origin do not come from a script, and
 *  the cookie is SameSite=Strict. A WebSocket with a cookie must have an Origin: browsers always send one. */
function crossSite(request: FastifyRequest, reply: FastifyReply): FastifyReply | undefined {
  const { origin, host, upgrade, authorization } = request.headers
  if (origin === undefined) {
    if (upgrade === undefined || authorization !== undefined) return undefined
    return problem(reply, 'wrong-origin', usersMessages.originRequired())
  }
  if (safeMethods.has(request.method) && upgrade === undefined) return undefined
  const own = URL.canParse(origin) ? new URL(origin).host : ''
  if (own !== '' && own === host) return undefined
  return problem(reply, 'wrong-origin', usersMessages.wrongOrigin())
}

function bearerOf(request: FastifyRequest): string | undefined {
  return /^Bearer ([\w.-]+)$/i.exec(request.headers.authorization ?? '')?.[1]
}

async function identify(request: FastifyRequest, { sessions, apiTokens }: GuardOptions): Promise<Identity | null> {
  // A bearer token takes precedence: a cookie must not authenticate a request whose token is invalid.
  const bearer = bearerOf(request)
  if (request.headers.authorization !== undefined && bearer === undefined) return null
  if (bearer !== undefined && isApiToken(bearer)) {
    const known = apiTokens.verify(bearer)
    // API tokens keep working while their owner has to change the password.
    return known === undefined
      ? null
      : {
          name: known.owner.name,
          role: known.token.role,
          mustChangePassword: false,
          via: 'token',
          session: undefined,
          token: known.token,
        }
  }
  const token = bearer ?? request.cookies[sessionCookie]
  if (token === undefined) return null
  const found = await sessions.verify(token)
  if (found === undefined) return null
  return identityOf(found.user, bearer === undefined ? 'cookie' : 'bearer', found.session)
}

function identityOf(user: StoredUser, via: Identity['via'], session: Session | undefined): Identity {
  return { name: user.name, role: user.role, mustChangePassword: user.mustChangePassword, via, session }
}

/** The identity of a request on a route that needs one. */
export function identityOfRequest(request: FastifyRequest): Identity {
  if (request.identity === null) throw new Error(`${request.method} ${request.url} ran without an identity`)
  return request.identity
}

/** The client's address without the prefix of an IPv4-mapped one; empty on the unix socket. */
export function clientAddress(request: FastifyRequest): string {
  const address = request.ip ?? ''
  return address.startsWith('::ffff:') ? address.slice(7) : address
}

/** The caller's name in the log and the audit log: the user name, or `owner/token` for an API token. */
export function actorName({ name, token }: Identity): string {
  return token === undefined ? name : `${name}/${token.name}`
}

/** Whether the credentials of a long-lived connection are still valid. */
export function isStillAuthenticated(
  { session, token }: Identity,
  { sessions, apiTokens }: Pick<GuardOptions, 'sessions' | 'apiTokens'>,
): boolean {
  if (token !== undefined) return apiTokens.owner(token) !== undefined
  return session === undefined || sessions.current(session)?.mustChangePassword === false
}

/** Like `isStillAuthenticated`, but a user who has yet to change the password may do so. */
function isStillValid(identity: Identity, options: GuardOptions): boolean {
  const { session } = identity
  return session === undefined
    ? isStillAuthenticated(identity, options)
    : options.sessions.current(session) !== undefined
}

/** The caller, as the audit log records it. */
export function actorOf(request: FastifyRequest, context: AuthContext): Actor {
  const actor = { name: actorName(identityOfRequest(request)), from: clientAddress(request), node: context.selfId }
  if (request.isStillValid !== null) provisionalActors.set(actor, request.isStillValid)
  return actor
}

const basicCacheMs = 5 * 60_000
const maxBasicCached = 100
/** No valid user name is longer. */
const maxNameLength = 256

function wrongCredentials(reply: FastifyReply): FastifyReply {
  void reply.header('www-authenticate', 'Basic realm="haechi", charset="UTF-8"')
  return problem(reply, 'wrong-credentials', usersMessages.wrongCredentials())
}

/**
 * HTTP Basic (RFC 7617) for scrapers. Correct credentials are cached as a keyed hash, so that a scrape every few
 * seconds does not need an argon2 computation each time.
 */
class BasicCredentials {
  readonly #options: GuardOptions
  readonly #key = randomBytes(32)
  readonly #cache = new BoundedMap<
    string,
    { readonly hash: Buffer; readonly generation: number; readonly untilMs: number }
  >(maxBasicCached)

  constructor(options: GuardOptions) {
    this.#options = options
  }

  async check(request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply | undefined> {
    const { context, signInAudit, signInLimit, sessions, now } = this.#options
    const bytes = Buffer.from(request.headers.authorization?.slice('Basic '.length) ?? '', 'base64')
    const colon = bytes.indexOf(':')
    // Decode the name separately: a substring would keep the whole credentials in memory while the name is stored.
    const name = bytes.toString('utf8', 0, colon < 0 ? bytes.length : colon)
    const password = colon < 0 ? '' : bytes.toString('utf8', colon + 1)
    if (name.length > maxNameLength) return wrongCredentials(reply)
    const user = context.accessState().user(name)
    const hash = createHmac('sha256', this.#key).update(bytes).digest()
    const cached = this.#cache.get(name)
    let right =
      user !== undefined &&
      cached !== undefined &&
      cached.untilMs > now() &&
      cached.generation === user.generation &&
      timingSafeEqual(cached.hash, hash)
    if (!right) {
      const address = clientAddress(request)
      const permit = signInLimit.begin(address, name, now())
      if (!permit.ok)
        return problem(reply, 'too-many-requests', usersMessages.tooManyFailures(), {
          retryAfterMs: permit.retryAfterMs,
        })
      try {
        right = await verifyPassword(password.slice(0, 1024), user?.passwordHash)
      } catch (error) {
        if (!(error instanceof PasswordsBusy)) throw error
        signInLimit.withdrawn(address, name)
        return problem(reply, 'overloaded', usersMessages.tooManyAtOnce(), { retryAfterMs: 1000 })
      }
      if (right && user !== undefined) {
        signInLimit.succeeded(address, name)
        this.#cache.setNewest(name, { hash, generation: user.generation, untilMs: now() + basicCacheMs })
      }
    }
    if (!right || user === undefined) {
      signInAudit.failed(
        user?.name,
        clientAddress(request),
        user === undefined ? undefined : auditMessages.wrongMetricsPassword(),
      )
      return wrongCredentials(reply)
    }
    if (context.accessState().secondFactor(name) !== undefined)
      return problem(reply, 'second-factor-required', usersMessages.basicNotAllowed())
    const identity = identityOf(user, 'basic', undefined)
    request.identity = identity
    return mayUse(identity, 'metrics', request, reply, sessions)
  }
}
