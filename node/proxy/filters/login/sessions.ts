/** The session cookies of one OIDC provider. A worker decrypts a session once, and then finds it in a cache. */
import { ascii, equalsIgnoreCase } from '../../http/message/bytes.ts'
import type { Head } from '../../http/message/head.ts'
import { nameEnd } from '../../route/matcher.ts'
import type { Identity } from '../auth/core/gate.ts'
import { VerdictCache } from '../auth/core/verdict-cache.ts'
import type { SessionContent } from './channel.ts'
import { CookieCursor, cookieName, deleteCookie, setCookie } from './cookies.ts'
import { hostOf, seal, unseal } from './seal.ts'

/** Over http, other hosts of a domain can set cookies of the same name. Each costs a decryption. */
const maxCandidates = 3
/** A cookie ends with its authentication tag, which tells it from all others. */
const hashedBytes = 16

interface Session extends Identity {
  readonly host: Uint8Array
  readonly loginEpochMs: number
}

/** A buffer from the shared pool would keep a whole slab alive. */
const ownBytes = (text: string): Uint8Array => new Uint8Array(ascii(text))

export class Sessions {
  readonly key: Uint8Array
  readonly #provider: string
  readonly #plainStart: Uint8Array
  readonly #secureStart: Uint8Array
  readonly #cursor = new CookieCursor()
  /** By the whole cookie, with its name. Only valid sessions get here. */
  readonly #cache = new VerdictCache<Session>(hashedBytes)

  constructor(provider: string, key: Uint8Array) {
    this.key = key
    this.#provider = provider
    this.#plainStart = ascii(`${cookieName(provider, false)}=`)
    this.#secureStart = ascii(`${cookieName(provider, true)}=`)
  }

  /** The user of the request's session; undefined: it has no valid one. */
  find(head: Head, secure: boolean, lifetimeMs: number, nowEpochMs: number): Identity | undefined {
    const { buffer, hostStart } = head
    const cursor = this.#cursor
    const start = secure ? this.#secureStart : this.#plainStart
    cursor.rewind()
    for (let i = 0; i < maxCandidates && cursor.next(head, start); i++) {
      const session = this.#cache.get(buffer, cursor.start, cursor.end) ?? this.#open(head, start.length)
      if (session === undefined || nowEpochMs >= session.loginEpochMs + lifetimeMs) continue
      if (equalsIgnoreCase(buffer, hostStart, nameEnd(buffer, hostStart, head.hostEnd), session.host)) return session
    }
    return undefined
  }

  /** The Set-Cookie line of a new session. @param content `SessionContent` as JSON */
  create(host: string, secure: boolean, content: string, lifetimeMs: number, nowEpochMs: number): string {
    const name = cookieName(this.#provider, secure)
    return setCookie(name, seal(this.key, { name, host }, content, nowEpochMs), lifetimeMs)
  }

  /** The Set-Cookie line that ends a session. */
  end(secure: boolean): string {
    return deleteCookie(cookieName(this.#provider, secure))
  }

  /** Decrypts the cookie at the cursor. */
  #open(head: Head, valueStart: number): Session | undefined {
    const { start, end } = this.#cursor
    const cookie = head.buffer.toString('latin1', start, end)
    const host = hostOf(head)
    const unsealed = unseal(this.key, { name: cookie.slice(0, valueStart - 1), host }, cookie.slice(valueStart))
    if (unsealed === undefined) return undefined
    const { lines, claims } = JSON.parse(unsealed.content) as SessionContent
    const session = { claims, lines: ownBytes(lines), host: ownBytes(host), loginEpochMs: unsealed.sealedEpochMs }
    // `find` checks the lifetime, which may change.
    this.#cache.set(head.buffer, start, end, session, Infinity)
    return session
  }
}
