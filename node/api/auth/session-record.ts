/**
 * Sign-ins and sign-outs, derived from the audit log. It is replicated, so without further state every node knows who
 * is signed in where, which sessions have ended, and each user's earlier addresses.
 */
import { BoundedMap } from '../../../libc/bounded-map.ts'
import { auditMessages } from '../../../messages/en/audit.ts'
import type { Coded } from '../../../messages/message.ts'
import { codedEntry, contentOf, entryDetail } from '../../state/audit-content.ts'
import { AuditFollower, type AuditReader } from '../../state/audit/audit-follower.ts'
import { placeOf } from './sign-in-limit.ts'
import type { Session } from './signed-session.ts'

/** Actions of the audit entries. */
export const signedIn = 'session.sign-in'
export const signedOut = 'session.sign-out'

/** The most sessions, and the most sign-in addresses, that are tracked. The oldest are dropped first. */
const maxEntries = 10_000

/** A session, with the client that started it. */
export interface SignIn extends Session {
  readonly from: string
  readonly node: string
  /** Browser and operating system, such as `Firefox, Linux`. */
  readonly client: string
  readonly atEpochMs: number
}

/** The audit detail of a sign-in. `words` is its human-readable line. */
export function signInDetail(words: string, { id, generation, expiresEpochMs, client }: SignIn): string {
  return entryDetail(words, { session: id, generation, expiresEpochMs, client })
}

export function signOutDetail({ id, user }: Pick<Session, 'id' | 'user'>, from: string): Coded<'detail'> {
  const words = from === '' ? auditMessages.session({ user }) : auditMessages.sessionFrom({ user, address: from })
  return codedEntry(words, { session: id })
}

/** Whether an audit entry after log index `after` ends the session. */
export function endsSession(state: AuditReader, after: number, session: string): boolean {
  return state.auditSince(after, Infinity, /^session\.sign-out$/).some((entry) => contentOf(entry)?.session === session)
}

export class SessionRecord {
  readonly #state: () => AuditReader
  /** When each session was ended. */
  readonly #ended = new Map<string, number>()
  /** The newest sign-out that has been dropped. Any session that began before it may be that one. */
  #droppedEpochMs = -Infinity
  readonly #signIns = new BoundedMap<string, SignIn>(maxEntries)
  /** Earlier sign-ins, as `ADDRESS USER`. */
  readonly #places = new BoundedMap<string, true>(maxEntries)
  readonly #log = new AuditFollower(/^session\.sign-(?:in|out)$/)

  /** `state` is read at each use. */
  constructor(state: () => AuditReader) {
    this.#state = state
  }

  /** Sessions that have not been ended, newest first. `SignedSessions` decides whether they are still valid. */
  signIns(): readonly SignIn[] {
    this.#follow()
    return [...this.#signIns.values()].toReversed()
  }

  /** Records the session on this node, even if its audit entry is never committed. */
  begin(signIn: SignIn): void {
    this.#signIns.set(signIn.id, signIn)
  }

  /** Whether the session was ended, on any node. Also true if that can no longer be known. */
  hasEnded(session: string, beganEpochMs = Infinity): boolean {
    this.#follow()
    return this.#ended.has(session) || beganEpochMs <= this.#droppedEpochMs
  }

  /** Ends the session on this node, even if its audit entry is never committed. */
  end(session: string, atEpochMs = Date.now()): void {
    this.#ended.set(session, atEpochMs)
    this.#signIns.delete(session)
    if (this.#ended.size <= maxEntries) return
    const [oldest, endedEpochMs] = this.#ended.entries().next().value!
    this.#ended.delete(oldest)
    this.#droppedEpochMs = Math.max(this.#droppedEpochMs, endedEpochMs)
  }

  /** Whether the user has signed in from this address, on any node. */
  hasSignedIn(address: string, name: string): boolean {
    this.#follow()
    return this.#places.has(`${placeOf(address)} ${name}`)
  }

  #follow(): void {
    for (const entry of this.#log.take(this.#state())) {
      const { action, actor, atEpochMs } = entry
      const { session, generation, expiresEpochMs, client } = contentOf(entry) ?? {}
      if (action === signedOut) {
        if (typeof session === 'string') this.end(session, atEpochMs)
        continue
      }
      this.#places.setNewest(`${placeOf(actor.from)} ${actor.name}`, true)
      if (typeof session !== 'string' || this.#ended.has(session)) continue
      this.begin({
        id: session,
        user: actor.name,
        generation: Number(generation),
        expiresEpochMs: Number(expiresEpochMs),
        from: actor.from,
        node: actor.node,
        client: String(client),
        atEpochMs,
      })
    }
  }
}
