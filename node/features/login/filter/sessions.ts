/** The sessions of one OIDC provider. A worker decrypts a session once, and then finds it in a cache. */
import { ascii, equalsIgnoreCase } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { nameEnd } from '../../../traffic/proxy/route/matcher.ts'
import { VerdictCache, type Identity } from '../../auth/filter/exports.ts'
import { sessionEndOf, type OidcPlan, type Refresh, type SessionData } from './channel.ts'
import { CookieCursor, cookieName } from './cookies.ts'
import type { EndedSessions } from './ended-sessions.ts'
import { hostOf } from './seal.ts'
import { maxSessionHeaderBytes, readSession } from './session-cookies.ts'

/** Over http, other hosts of a domain can set cookies of the same name. Each costs a decryption. */
const maxCandidates = 3
/** A cookie ends with its authentication tag, which tells it from all others. */
const hashedBytes = 16

export interface Session extends Identity {
  /** What a logout ends. Without a refresh token, a session has only one cookie, and the id is the end of that. */
  readonly id: string
  readonly host: Uint8Array
  readonly confirmedEpochMs: number
  readonly refresh: Refresh | undefined
  /** When this worker next asks for a refresh. */
  dueEpochMs: number
  /** The service has refused this cookie. */
  isRefused: boolean
}

/** A buffer from the shared pool would keep a whole slab alive. */
const ownBytes = (text: string): Uint8Array => new Uint8Array(ascii(text))

export function sessionOf(
  { claims, lines, confirmedEpochMs, refresh }: SessionData,
  head: Head,
  cookieId = '',
): Session {
  return {
    id: refresh?.id ?? cookieId,
    claims,
    lines: ownBytes(lines),
    maxBytes: maxSessionHeaderBytes,
    host: ownBytes(hostOf(head)),
    confirmedEpochMs,
    refresh,
    dueEpochMs: refresh?.dueEpochMs ?? Infinity,
    isRefused: false,
  }
}

export class Sessions {
  readonly key: Uint8Array
  readonly #endedIds: EndedSessions
  readonly #plainStart: Uint8Array
  readonly #secureStart: Uint8Array
  readonly #cursor = new CookieCursor()
  /** Valid sessions only. The key is the whole cookie with its name, without the other parts of a large session. */
  readonly #cache = new VerdictCache<Session>(hashedBytes)

  /** @param endedIds of the sessions that a logout or the provider has ended */
  constructor(provider: string, key: Uint8Array, endedIds: EndedSessions) {
    this.key = key
    this.#endedIds = endedIds
    this.#plainStart = ascii(`${cookieName(provider, false)}=`)
    this.#secureStart = ascii(`${cookieName(provider, true)}=`)
  }

  /** The request's session, which may need a refresh; undefined: it has none. */
  find(head: Head, secure: boolean, plan: OidcPlan, nowEpochMs: number): Session | undefined {
    const { buffer, hostStart } = head
    const cursor = this.#cursor
    const start = secure ? this.#secureStart : this.#plainStart
    cursor.rewind()
    for (let i = 0; i < maxCandidates && cursor.next(head, start); i++) {
      const session = this.#cache.get(buffer, cursor.start, cursor.end) ?? this.#open(head, start.length)
      if (session === undefined || nowEpochMs >= sessionEndOf(session, plan) || this.hasEnded(session)) continue
      const isOwn =
        head.originalHost === undefined
          ? equalsIgnoreCase(buffer, hostStart, nameEnd(buffer, hostStart, head.hostEnd), session.host)
          : ascii(hostOf(head)).equals(session.host)
      if (isOwn) return session
    }
    return undefined
  }

  hasEnded({ id, isRefused }: Session): boolean {
    return isRefused || this.#endedIds.has(id)
  }

  /** Decrypts the cookie at the cursor. */
  #open(head: Head, valueStart: number): Session | undefined {
    const { start, end } = this.#cursor
    const cookie = head.buffer.toString('latin1', start, end)
    const data = readSession(this.key, head, cookie.slice(0, valueStart - 1), cookie.slice(valueStart))
    if (data === undefined) return undefined
    const session = sessionOf(data, head, head.buffer.toString('latin1', end - hashedBytes, end))
    // `find` checks the lifetime, which may change.
    this.#cache.set(head.buffer, start, end, session, Infinity, JSON.stringify(data).length)
    return session
  }
}
