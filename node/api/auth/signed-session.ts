/**
 * Sessions: a JWT (RFC 7519, HS256) signed with the key that all nodes share through the replicated state, so that a
 * session made on one node is valid on every other and survives a failover. It names the user and the generation of the
 * user's record; the role is looked up at each request. Signing out ends the session on every node
 * (`session-record.ts`); a changed password or role raises the generation, which ends all of the user's sessions.
 */
import { createHmac, randomUUID, timingSafeEqual } from 'node:crypto'
import { jwtVerify, type JWTPayload, SignJWT } from 'jose'
import type { ClusterSecrets, StoredUser } from '../../state/types.ts'
import type { SessionRecord } from './session-record.ts'

/** The lifetime of a pass (see `pass`), in seconds. Browsers get a new one with every ping. */
const passS = 90

/** A session lasts one working day, so that a forgotten console does not stay signed in. */
export const sessionMs = 12 * 3600_000
const maxTokenLength = 2048
const issuer = 'haechi'

export interface Session {
  readonly id: string
  readonly user: string
  readonly generation: number
  readonly expiresEpochMs: number
}

/** What sessions need of the replicated state, read at each use. */
export interface SessionState {
  readonly secrets: ClusterSecrets | undefined
  readonly clusterId: string
  user(name: string): StoredUser | undefined
  /** Whether a sign-out that is not applied yet ends this session. */
  hasEnded?(session: string): boolean
  /** Whether the system that manages this user no longer vouches for a sign-in at that time. */
  isSuspended?(user: StoredUser, signedInEpochMs: number): boolean
}

export class SignedSessions {
  readonly #state: () => SessionState
  readonly #now: () => number
  readonly #record: SessionRecord

  /** `now`: wall-clock milliseconds since the epoch. */
  constructor(state: () => SessionState, record: SessionRecord, now: () => number = Date.now) {
    this.#state = state
    this.#record = record
    this.#now = now
  }

  /** Creates a session for an authenticated user. Undefined until this node has the cluster's session key. */
  async issue(user: StoredUser): Promise<{ readonly session: Session; readonly token: string } | undefined> {
    const key = this.#key()
    if (key === undefined) return undefined
    const issuedS = Math.floor(this.#now() / 1000)
    const session = {
      id: randomUUID(),
      user: user.name,
      generation: user.generation,
      expiresEpochMs: issuedS * 1000 + sessionMs,
    }
    return { session, token: await this.#sign(session, key) }
  }

  #sign(
    session: Session,
    key: Uint8Array,
    more: Readonly<Record<string, unknown>> = {},
    audience = this.#state().clusterId,
    expiresS = session.expiresEpochMs / 1000,
  ): Promise<string> {
    return new SignJWT({ gen: session.generation, ...more })
      .setProtectedHeader({ alg: 'HS256' })
      .setIssuer(issuer)
      .setAudience(audience)
      .setSubject(session.user)
      .setJti(session.id)
      .setIssuedAt(Math.floor(this.#now() / 1000))
      .setExpirationTime(expiresS)
      .sign(key)
  }

  /**
   * A pass that continues this session at another node, for which the browser has no cookie. Unlike the cookie, scripts
   * can read it, so it is valid only briefly and only from the client's address.
   */
  async pass(session: Session, address: string): Promise<string | undefined> {
    const key = this.#key()
    if (key === undefined) return undefined
    return this.#sign(
      session,
      key,
      { address, end: session.expiresEpochMs },
      this.#passAudience,
      Math.floor(this.#now() / 1000) + passS,
    )
  }

  /** The session of a pass, and its token; undefined if the pass is not valid for a client at `address`. */
  async proceed(
    pass: string,
    address: string,
  ): Promise<{ readonly session: Session; readonly user: StoredUser; readonly token: string } | undefined> {
    const key = this.#key()
    const payload = await this.#payload(pass, this.#passAudience)
    if (key === undefined || payload?.['address'] !== address || typeof payload['end'] !== 'number') return undefined
    const session = sessionOf(payload, payload['end'])
    const user = session === undefined ? undefined : this.current(session)
    return session === undefined || user === undefined
      ? undefined
      : { session, user, token: await this.#sign(session, key) }
  }

  get #passAudience(): string {
    return `${this.#state().clusterId}/pass`
  }

  /** The session and its user, or undefined when the token is not, or no longer, valid. */
  async verify(token: string): Promise<{ readonly session: Session; readonly user: StoredUser } | undefined> {
    const payload = await this.#payload(token, this.#state().clusterId)
    const session = payload === undefined ? undefined : sessionOf(payload, (payload.exp ?? 0) * 1000)
    const user = session === undefined ? undefined : this.current(session)
    return session === undefined || user === undefined ? undefined : { session, user }
  }

  async #payload(token: string, audience: string): Promise<JWTPayload | undefined> {
    const key = this.#key()
    if (key === undefined || token.length > maxTokenLength) return undefined
    try {
      return (
        await jwtVerify(token, key, { algorithms: ['HS256'], issuer, audience, currentDate: new Date(this.#now()) })
      ).payload
    } catch {
      // jose throws for every kind of invalid token. The client must not learn which kind.
      return undefined
    }
  }

  /** The user of a session that was verified before, if it is still valid now. */
  current(session: Session): StoredUser | undefined {
    if (session.expiresEpochMs <= this.#now() || this.#record.hasEnded(session.id, session.expiresEpochMs - sessionMs))
      return undefined
    const state = this.#state()
    const user = state.user(session.user)
    if (user === undefined || user.generation !== session.generation || state.hasEnded?.(session.id) === true)
      return undefined
    return state.isSuspended?.(user, session.expiresEpochMs - sessionMs) === true ? undefined : user
  }

  /** The token that a page must send back with every change; bound to the session. */
  csrfToken(session: Session): string {
    return createHmac('sha256', this.#key() ?? '')
      .update(`csrf ${session.id}`)
      .digest('base64url')
  }

  csrfTokenMatches(session: Session, given: string | undefined): boolean {
    const expected = Buffer.from(this.csrfToken(session))
    const actual = Buffer.from(given ?? '')
    return actual.length === expected.length && timingSafeEqual(actual, expected)
  }

  #key(): Uint8Array | undefined {
    const text = this.#state().secrets?.sessionKey
    if (text === undefined) return undefined
    const key = Buffer.from(text, 'base64url')
    // RFC 7518 §3.2: a key for HS256 has at least 256 bits.
    return key.length >= 32 ? key : undefined
  }
}

function sessionOf({ sub, jti, gen }: JWTPayload, expiresEpochMs: number): Session | undefined {
  return typeof sub === 'string' && typeof jti === 'string' && typeof gen === 'number'
    ? { id: jti, user: sub, generation: gen, expiresEpochMs }
    : undefined
}
