/** For tests: an OpenID provider on loopback that can misbehave, which a real one cannot. Its tokens have no real signature. */
import { hash, randomUUID } from 'node:crypto'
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
  /** Token requests wait for this. */
  hold: Promise<void> | undefined
  tokenRequests = 0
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
    const result = await this.#resultOf(request)
    response.writeHead(typeof result === 'number' ? result : 200, { 'content-type': 'application/json' })
    response.end(JSON.stringify(typeof result === 'number' ? { error: 'invalid_grant' } : result))
  }

  async #resultOf(request: IncomingMessage): Promise<object | number> {
    const { issuer, userInfo } = this
    if (request.url === '/token') return this.#tokens(new URLSearchParams(await text(request)))
    if (request.url === '/me') return typeof userInfo === 'number' ? userInfo : { sub: 'kim', ...userInfo }
    const endpoints = { authorization_endpoint: `${issuer}/auth`, token_endpoint: `${issuer}/token` }
    return { issuer, ...endpoints, userinfo_endpoint: `${issuer}/me`, ...this.metadata }
  }

  async #tokens(form: URLSearchParams): Promise<object | number> {
    this.tokenRequests++
    await this.hold
    const grant = this.#codes.get(form.get('code')!)
    this.#codes.delete(form.get('code')!)
    if (grant === undefined || grant.request.get('redirect_uri') !== form.get('redirect_uri')) return 400
    const { request, claims } = grant
    if (hash('sha256', form.get('code_verifier')!, 'base64url') !== request.get('code_challenge')) return 400
    const iat = Math.floor(Date.now() / 1000)
    const standard = { iss: this.issuer, aud: request.get('client_id'), nonce: request.get('nonce'), sub: 'kim' }
    const idToken = `${encode({ alg: 'RS256' })}.${encode({ ...standard, iat, exp: iat + 600, ...claims })}.AA`
    return { token_type: 'Bearer', access_token: 'access', id_token: idToken }
  }
}
