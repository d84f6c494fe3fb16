/**
 * Logins in progress. Each has its own sealed cookie, named after the id in its `state`, so that several tabs can log
 * in at once and any node can finish a login.
 */
import { hash, randomBytes } from 'node:crypto'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import type { OidcPlan } from './channel.ts'
import { CookieCursor, cookieName, deleteCookie, setCookie } from './cookies.ts'
import { encodeState, loginIdPattern, maxStateTargetBytes } from './login-state.ts'
import { hostOf, seal, unseal } from './seal.ts'

/** Time that a user has at the provider. */
export const loginLifetimeMs = 15 * 60_000
/** The cookie of an expired login stays this long if `state` cannot hold its target. */
const targetLifetimeMs = 24 * 3600_000
/** Of one browser and provider. A new login deletes the oldest ones beyond either limit. */
const maxLogins = 8
const maxLoginBytes = 4096
/** Bounds the head of a redirect. */
const maxDeletions = 32

export interface Login {
  readonly nonce: string
  /** The PKCE code verifier (RFC 7636). */
  readonly verifier: string
  /** Path and query of the page that the user asked for. */
  readonly target: string
  readonly expiresEpochMs: number
}

export class Logins {
  readonly #plan: OidcPlan
  readonly #prefix: string
  readonly #head: Head

  /** The logins at one provider that a request carries. Valid as long as the head is. */
  constructor(provider: string, plan: OidcPlan, head: Head, secure: boolean) {
    this.#plan = plan
    this.#prefix = cookieName(`${provider}.`, secure)
    this.#head = head
  }

  get isEmpty(): boolean {
    return !new CookieCursor().next(this.#head, ascii(this.#prefix))
  }

  /** @returns the parameters of the authorization request, and Set-Cookie lines */
  begin(target: string, restarts: number, nowEpochMs: number): { parameters: string; cookies: string } {
    const { loginKey } = this.#plan
    const host = hostOf(this.#head)
    const random = randomBytes(64)
    const id = random.toString('base64url', 0, 16)
    const nonce = random.toString('base64url', 16, 32)
    const verifier = random.toString('base64url', 32)
    const state = encodeState(loginKey, host, { id, target, restarts }, nowEpochMs)
    const name = this.#prefix + id
    const value = seal(loginKey, { name, host }, `${nonce} ${verifier} ${target}`, nowEpochMs)
    const lifetimeMs = target.length > maxStateTargetBytes ? targetLifetimeMs : loginLifetimeMs
    const challenge = hash('sha256', verifier, 'base64url')
    return {
      parameters: `state=${state}&nonce=${nonce}&code_challenge=${challenge}&code_challenge_method=S256`,
      cookies: this.#makeRoom(name.length + value.length) + setCookie(name, value, lifetimeMs),
    }
  }

  /** The login may have expired. @returns undefined: this browser has no such login on this host */
  find(id: string): Login | undefined {
    const name = this.#prefix + id
    const cursor = new CookieCursor()
    if (!cursor.next(this.#head, ascii(`${name}=`))) return undefined
    const value = this.#head.buffer.toString('latin1', cursor.start + name.length + 1, cursor.end)
    const unsealed = unseal(this.#plan.loginKey, { name, host: hostOf(this.#head) }, value)
    if (unsealed === undefined) return undefined
    const [nonce = '', verifier = '', target = '/'] = unsealed.content.toString().split(' ')
    return { nonce, verifier, target, expiresEpochMs: unsealed.sealedEpochMs + loginLifetimeMs }
  }

  /** The Set-Cookie line that deletes the cookie of a login. */
  end(id: string): string {
    return deleteCookie(this.#prefix + id)
  }

  /** Browsers send older cookies first (RFC 6265 §5.4). */
  #makeRoom(newBytes: number): string {
    const head = this.#head
    const prefix = ascii(this.#prefix)
    const found: { id: string; bytes: number }[] = []
    for (const cursor = new CookieCursor(); cursor.next(head, prefix);) {
      const [id = ''] = head.buffer.toString('latin1', cursor.start + prefix.length, cursor.end).split('=', 1)
      if (loginIdPattern.test(id)) found.push({ id, bytes: cursor.end - cursor.start })
    }
    let bytes = newBytes
    for (let kept = 1; kept < maxLogins && found.length > 0; kept++) {
      bytes += found.at(-1)!.bytes
      if (bytes > maxLoginBytes) break
      found.pop()
    }
    return found
      .slice(0, maxDeletions)
      .map(({ id }) => this.end(id))
      .join('')
  }
}
