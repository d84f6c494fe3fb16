/**
 * Lets one node at a time use a session's refresh token. A provider that rotates refresh tokens takes a second use for
 * theft, and ends the session (RFC 9700 §4.14.2). So parallel requests share one refresh, a node asks the others before
 * it refreshes, and all nodes remember the result for requests that still carry the previous cookie.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { Logout, Outcome, Refresh, RefreshableSession } from '../filter/channel.ts'
import type { Peers } from '../../../services/peers.ts'
import { isRecentSession, RecentSessions, type RecentSession } from './recent-sessions.ts'

const claimTopic = 'login-claim'
const resultTopic = 'login-session'

/** A node that has not responded by then counts as down. */
const claimTimeoutMs = 300
/** Retries while another node refreshes the session. Together, they outlast its two requests to the provider. */
const claimPauseMs = 100
const maxClaims = 250
/** Sessions that this node refreshes or waits for at once. */
const maxAttempts = 1024
/** Time after a refresh that found the provider unavailable. */
const retryMs = 5000
/** A superseded cookie still works for this long after it was due, for requests in flight. */
const supersededGraceMs = 60_000

/** The provider of a session. Its methods never reject. */
export interface TokenIssuer {
  /** @returns the next generation of the session */
  refresh(session: RefreshableSession): Promise<RefreshableSession | 'ended' | 'unavailable'>
  revoke(token: string): Promise<void>
}

interface Attempt {
  /** `yielded`: another node's claim has won against the current one. */
  phase: 'claiming' | 'yielded' | 'refreshing'
  done?: Promise<void>
}

interface ClaimResponse {
  /** This node refreshes the session, or is about to. */
  readonly busy: boolean
  /** Only if it is newer than what the claimant has. */
  readonly recent: RecentSession | undefined
}

export class Refresher {
  readonly #nodeId: string
  readonly #peers: Peers
  readonly #onEnded: (id: string) => void
  readonly #recent = new RecentSessions()
  /** By session id. */
  readonly #attempts = new Map<string, Attempt>()

  /** @param onEnded called once for each session that ends, on any node */
  constructor(nodeId: string, peers: Peers, onEnded: (id: string) => void) {
    this.#nodeId = nodeId
    this.#peers = peers
    this.#onEnded = onEnded
    peers.listen(claimTopic, (from, body) => this.#answerClaim(from, body as Pick<Refresh, 'id' | 'generation'>))
    peers.listen(resultTopic, (_from, body) => isRecentSession(body) && this.#merge(body))
  }

  /**
   * The successor of the session in a request's cookie. Never rejects.
   * @param waitMs after this time the result is `unavailable`, and the refresh goes on for a later request
   */
  async refresh(sent: RefreshableSession, issuer: TokenIssuer, waitMs: number): Promise<Outcome> {
    const hasRoom = this.#attempts.size < maxAttempts || this.#attempts.has(sent.refresh.id)
    if (hasRoom && this.#dueSession(sent) !== undefined) {
      const { promise, resolve } = Promise.withResolvers<void>()
      const timer = setTimeout(resolve, waitMs)
      await Promise.race([promise, this.#attempt(sent, issuer)])
      clearTimeout(timer)
    }
    const session = this.#latest(sent)
    if (session === undefined) return { result: 'invalid' }
    const isNewer = session.refresh.generation > sent.refresh.generation
    return isNewer ? { result: 'allowed', session } : { result: 'unavailable' }
  }

  /** Ends a session on all nodes, and revokes its latest token. */
  logOut({ id, token }: Logout, issuer: TokenIssuer): void {
    const latest = this.#recent.get(id)?.session?.refresh.token ?? token
    if (this.#publish({ id, session: undefined, clientGeneration: 0 }) && latest !== undefined)
      void issuer.revoke(latest)
  }

  /** Ends a session on this node. */
  end(id: string): void {
    this.#merge({ id, session: undefined, clientGeneration: 0 })
  }

  /** @returns undefined: the session has ended, or the cookie is superseded */
  #latest(sent: RefreshableSession): RefreshableSession | undefined {
    const { id, generation, dueEpochMs } = sent.refresh
    const recent = this.#recent.get(id)
    if (recent === undefined) return sent
    if (generation < recent.clientGeneration && Date.now() >= dueEpochMs + supersededGraceMs) return undefined
    return recent.session !== undefined && recent.session.refresh.generation < generation ? sent : recent.session
  }

  /** The latest generation, if it needs a refresh. */
  #dueSession(sent: RefreshableSession): RefreshableSession | undefined {
    const session = this.#latest(sent)
    if (session === undefined || Date.now() < (this.#recent.get(sent.refresh.id)?.retryEpochMs ?? 0)) return undefined
    // The worker has found the sent one due, perhaps by a shortened `sessionLifetime`.
    const { generation, dueEpochMs } = session.refresh
    return generation === sent.refresh.generation || Date.now() >= dueEpochMs ? session : undefined
  }

  #attempt(sent: RefreshableSession, issuer: TokenIssuer): Promise<void> {
    const { id } = sent.refresh
    const attempt = this.#attempts.get(id) ?? { phase: 'claiming' }
    this.#attempts.set(id, attempt)
    return (attempt.done ??= this.#claimAndRefresh(sent, issuer, attempt).finally(() => this.#attempts.delete(id)))
  }

  async #claimAndRefresh(sent: RefreshableSession, issuer: TokenIssuer, attempt: Attempt): Promise<void> {
    const { id, generation } = sent.refresh
    for (let claims = 0; claims < maxClaims; claims++) {
      attempt.phase = 'claiming' as Attempt['phase']
      const { byNode } = await this.#peers.query(claimTopic, { id, generation }, claimTimeoutMs)
      const responses = [...byNode.values()] as readonly (Partial<ClaimResponse> | undefined)[]
      for (const response of responses) if (isRecentSession(response?.recent)) this.#merge(response.recent)
      const session = this.#dueSession(sent)
      if (session === undefined) return
      if (attempt.phase === 'claiming' && !responses.some((response) => response?.busy)) {
        attempt.phase = 'refreshing'
        return this.#useToken(session, Math.max(generation, this.#recent.get(id)?.clientGeneration ?? 0), issuer)
      }
      await delay(claimPauseMs)
    }
  }

  async #useToken(session: RefreshableSession, clientGeneration: number, issuer: TokenIssuer): Promise<void> {
    const { id } = session.refresh
    const result = await issuer.refresh(session)
    if (result === 'unavailable') this.#merge({ id, session, clientGeneration, retryEpochMs: Date.now() + retryMs })
    else if (result === 'ended') this.#publish({ id, session: undefined, clientGeneration })
    else {
      this.#publish({ id, session: result, clientGeneration })
      // The user has logged out in the meantime.
      if (this.#recent.get(id)?.session === undefined) void issuer.revoke(result.refresh.token)
    }
  }

  /** Of two claims at once, that of the lower node id wins. */
  #answerClaim(from: string, { id, generation }: Pick<Refresh, 'id' | 'generation'>): ClaimResponse {
    const attempt = this.#attempts.get(id)
    const busy = attempt !== undefined && (attempt.phase === 'refreshing' || this.#nodeId < from)
    if (attempt !== undefined && !busy) attempt.phase = 'yielded'
    const recent = this.#recent.get(id)
    return { busy, recent: (recent?.session?.refresh.generation ?? Infinity) > generation ? recent : undefined }
  }

  #publish(entry: RecentSession): boolean {
    const isNew = this.#merge(entry)
    if (isNew) this.#peers.broadcast(resultTopic, entry)
    return isNew
  }

  #merge(entry: RecentSession): boolean {
    const isNew = this.#recent.merge(entry)
    if (isNew && entry.session === undefined) this.#onEnded(entry.id)
    return isNew
  }
}
