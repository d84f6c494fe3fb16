/**
 * Logins in progress. Each has a sealed cookie of its own, named after its `state`, so that several tabs can log in at
 * once and any node can finish a login.
 */
import { hash, randomBytes } from 'node:crypto'
import { ascii } from '../../http/message/bytes.ts'
import type { Head } from '../../http/message/head.ts'
import { CookieCursor, cookieName, deleteCookie, setCookie } from './cookies.ts'
import { hostOf, seal, unseal } from './seal.ts'

/** Time that a user has at the provider. */
const loginLifetimeMs = 15 * 60_000
/** Of one browser and provider. A new login deletes the oldest ones beyond either limit. */
const maxLogins = 8
const maxLoginBytes = 4096
/** Bounds the head of a redirect. */
const maxDeletions = 32

const statePattern = /^[\w-]{22}$/

export interface Login {
  readonly state: string
  readonly nonce: string
  /** The PKCE code verifier (RFC 7636). */
  readonly verifier: string
  /** Path and query of the page that the user asked for. */
  readonly target: string
}

export class Logins {
  readonly #key: Uint8Array
  readonly #prefix: string
  readonly #head: Head

  /** The logins at one provider that a request carries. Valid as long as the head is. */
  constructor(provider: string, key: Uint8Array, head: Head, secure: boolean) {
    this.#key = key
    this.#prefix = cookieName(`${provider}.`, secure)
    this.#head = head
  }

  /** @returns the parameters of the authorization request, and Set-Cookie lines */
  begin(target: string, nowEpochMs: number): { parameters: string; cookies: string } {
    const random = randomBytes(64)
    const state = random.toString('base64url', 0, 16)
    const nonce = random.toString('base64url', 16, 32)
    const verifier = random.toString('base64url', 32)
    const name = this.#prefix + state
    const value = seal(this.#key, { name, host: hostOf(this.#head) }, `${nonce} ${verifier} ${target}`, nowEpochMs)
    const challenge = hash('sha256', verifier, 'base64url')
    return {
      parameters: `state=${state}&nonce=${nonce}&code_challenge=${challenge}&code_challenge_method=S256`,
      cookies: this.#makeRoom(name.length + value.length) + setCookie(name, value, loginLifetimeMs),
    }
  }

  /** @returns undefined: this browser has not begun such a login on this host, or it has expired */
  find(state: string, nowEpochMs: number): Login | undefined {
    const name = this.#prefix + state
    const cursor = new CookieCursor()
    if (!statePattern.test(state) || !cursor.next(this.#head, ascii(`${name}=`))) return undefined
    const value = this.#head.buffer.toString('latin1', cursor.start + name.length + 1, cursor.end)
    const unsealed = unseal(this.#key, { name, host: hostOf(this.#head) }, value)
    if (unsealed === undefined || nowEpochMs >= unsealed.sealedEpochMs + loginLifetimeMs) return undefined
    const [nonce = '', verifier = '', target = '/'] = unsealed.content.split(' ')
    return { state, nonce, verifier, target }
  }

  /** The Set-Cookie line that deletes the cookie of a login. */
  end({ state }: Login): string {
    return deleteCookie(this.#prefix + state)
  }

  /** Browsers send older cookies first (RFC 6265 §5.4). */
  #makeRoom(newBytes: number): string {
    const head = this.#head
    const prefix = ascii(this.#prefix)
    const found: { state: string; bytes: number }[] = []
    for (const cursor = new CookieCursor(); cursor.next(head, prefix);) {
      const [state = ''] = head.buffer.toString('latin1', cursor.start + prefix.length, cursor.end).split('=', 1)
      if (statePattern.test(state)) found.push({ state, bytes: cursor.end - cursor.start })
    }
    let bytes = newBytes
    for (let kept = 1; kept < maxLogins && found.length > 0; kept++) {
      bytes += found.at(-1)!.bytes
      if (bytes > maxLoginBytes) break
      found.pop()
    }
    return found
      .slice(0, maxDeletions)
      .map(({ state }) => deleteCookie(this.#prefix + state))
      .join('')
  }
}
