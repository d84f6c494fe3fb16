/** The session cookies of one OIDC provider. A worker decrypts a session once, and then finds it in a cache. */
import { ascii, equalsIgnoreCase } from '../../http/message/bytes.ts'
import type { Head } from '../../http/message/head.ts'
import { nameEnd } from '../../route/matcher.ts'
import type { Identity } from '../auth/core/gate.ts'
import type { SessionContent } from './channel.ts'
import { CookieCursor, cookieName, deleteCookie, setCookie } from './cookies.ts'
import { hostOf, seal, unseal } from './seal.ts'

/** Over http, other hosts of a domain can set cookies of the same name. Each costs a decryption. */
const maxCandidates = 3
/** Approximate memory of the cache. When it is full, it is emptied. */
const maxCacheBytes = 8 * 1024 * 1024
const entryBytes = 512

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
  readonly #cache = new Map<string, Session>()
  #cacheBytes = 0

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
      const cookie = buffer.toString('latin1', cursor.start, cursor.end)
      const session = this.#cache.get(cookie) ?? this.#open(cookie, start.length, hostOf(head))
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

  #open(cookie: string, valueStart: number, host: string): Session | undefined {
    const unsealed = unseal(this.key, { name: cookie.slice(0, valueStart - 1), host }, cookie.slice(valueStart))
    if (unsealed === undefined) return undefined
    const { lines, claims } = JSON.parse(unsealed.content) as SessionContent
    const session = { claims, lines: ownBytes(lines), host: ownBytes(host), loginEpochMs: unsealed.sealedEpochMs }
    const bytes = entryBytes + 2 * cookie.length
    if (this.#cacheBytes + bytes > maxCacheBytes) {
      this.#cache.clear()
      this.#cacheBytes = 0
    }
    this.#cacheBytes += bytes
    this.#cache.set(cookie, session)
    return session
  }
}
