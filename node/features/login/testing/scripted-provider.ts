/**
 * For tests: an OpenID provider on loopback that can misbehave, which a real one cannot. Its tokens have no real
 * signature.
 */
import { hash, randomBytes, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')

export class ScriptedProvider {
  issuer = ''
  /** Added to the metadata. */
  metadata: object = {}
  /** The claims, or a status. */
  userInfo: object | number = {}
  /** Resets every connection. */
  isDown = false
  /** Every token request gets this OAuth error. */
  refusal: { readonly status: number; readonly error: string; readonly error_description?: string } | undefined
  /** Token requests wait for this. */
  hold: Promise<void> | undefined
  tokenRequests = 0
  /** Token requests that got `refusal`. */
  refusals = 0
  /** Any other redirect URI gets `invalid_client` before the code is read, as from authentik. */
  redirectUri: string | undefined
  /** `rotating`: each refresh token works once, and a second use revokes its successors too. */
  refreshTokens: 'none' | 'rotating' | 'fixed' = 'none'
  refreshTokenBytes = 40
  /** The claims of the ID token of a refresh, a status, or undefined for no ID token. */
  refreshed: object | number | undefined = {}
  /** The refresh tokens that work. */
  readonly validTokens = new Set<string>()
  readonly #server
  readonly #scheme: string
  readonly #codes = new Map<string, { request: URLSearchParams; claims: object }>()

  constructor(tls?: { cert: string; key: string }) {
    const serve = (request: IncomingMessage, response: ServerResponse): void => void this.#serve(request, response)
    this.#server = tls === undefined ? createServer(serve) : createSecureServer(tls, serve)
    this.#scheme = tls === undefined ? 'http' : 'https'
  }

  async start(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    this.issuer = `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  /** Logs a user in. @returns path and query of the callback */
  authorize(location: string, claims: object = {}): string {
    const request = new URL(location).searchParams
    const code = randomUUID()
    this.#codes.set(code, { request, claims })
    return `${new URL(request.get('redirect_uri')!).pathname}?code=${code}&state=${request.get('state')}`
  }

  close(): void {
    this.#server.closeAllConnections()
    this.#server.close()
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (this.isDown) return void request.socket.destroy()
    if (request.url === '/token' && this.refusal !== undefined) {
      this.refusals++
      const { status, ...body } = this.refusal
      return void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
    }
    const result = await this.#resultOf(request)
    if (result === 404) return void response.writeHead(404).end('no such page')
    const error = result === 401 && this.redirectUri !== undefined ? 'invalid_client' : 'invalid_grant'
    response.writeHead(typeof result === 'number' ? result : 200, { 'content-type': 'application/json' })
    response.end(JSON.stringify(typeof result === 'number' ? { error } : result))
  }

  async #resultOf(request: IncomingMessage): Promise<object | number> {
    const { issuer, userInfo } = this
    if (request.url === '/token') return this.#tokens(new URLSearchParams(await text(request)))
    if (request.url === '/revoke')
      return { revoked: this.validTokens.delete(new URLSearchParams(await text(request)).get('token')!) }
    if (request.url === '/me') return typeof userInfo === 'number' ? userInfo : { sub: 'kim', ...userInfo }
    const endpoints = { authorization_endpoint: `${issuer}/auth`, token_endpoint: `${issuer}/token` }
    return {
      issuer,
      ...endpoints,
      userinfo_endpoint: `${issuer}/me`,
      revocation_endpoint: `${issuer}/revoke`,
      ...this.metadata,
    }
  }

  async #tokens(form: URLSearchParams): Promise<object | number> {
    this.tokenRequests++
    await this.hold
    if (form.has('refresh_token')) return this.#refresh(form)
    if (this.redirectUri !== undefined && form.get('redirect_uri') !== this.redirectUri) return 401
    const grant = this.#codes.get(form.get('code')!)
    this.#codes.delete(form.get('code')!)
    if (grant === undefined || grant.request.get('redirect_uri') !== form.get('redirect_uri')) return 400
    const { request, claims } = grant
    if (hash('sha256', form.get('code_verifier')!, 'base64url') !== request.get('code_challenge')) return 400
    return this.#response(form, { nonce: request.get('nonce'), ...claims }, this.refreshTokens !== 'none')
  }

  #refresh(form: URLSearchParams): object | number {
    const token = form.get('refresh_token')!
    if (typeof this.refreshed === 'number') return this.refreshed
    if (!this.validTokens.has(token)) {
      this.validTokens.clear()
      return 400
    }
    const rotates = this.refreshTokens === 'rotating'
    if (rotates) this.validTokens.delete(token)
    return this.#response(form, this.refreshed, rotates)
  }

  /** Its tokens last 10 minutes. */
  #response(form: URLSearchParams, claims: object | undefined, hasRefreshToken: boolean): object {
    const iat = Math.floor(Date.now() / 1000)
    const standard = { iss: this.issuer, aud: form.get('client_id'), sub: 'kim', iat, exp: iat + 600 }
    const idToken = claims && `${encode({ alg: 'RS256' })}.${encode({ ...standard, ...claims })}.AA`
    const token = hasRefreshToken ? randomBytes(this.refreshTokenBytes).toString('base64url') : undefined
    if (token !== undefined) this.validTokens.add(token)
    return { token_type: 'Bearer', access_token: 'access', expires_in: 600, id_token: idToken, refresh_token: token }
  }
}
