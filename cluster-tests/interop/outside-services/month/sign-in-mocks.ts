/** The services that authenticate users. */
import { generateKeyPairSync, sign } from 'node:crypto'
import type { Socket } from 'node:net'
import { createServer } from 'node:tls'
import { inside, readDer, tags, writeDer } from '../../../../node/base/x509/der.ts'
import { group, respond, secret, startServer } from '../../../../node/features/directory/testing/radius-server.ts'
import { CookieJar } from '../../../../node/features/login/testing/cookie-jar.ts'
import { siteOf } from '../stage.ts'
import type { Node } from './cluster.ts'
import { change, listen, type Mock, sendJson, serveHttp, type Setting } from './mock.ts'

const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
const keySet = { keys: [publicKey.export({ format: 'jwk' })] }

function tokenOf(claims: object): string {
  const iat = Math.floor(Date.now() / 1000)
  const parts = [{ alg: 'RS256' }, { sub: 'kim', aud: 'haechi', iat, exp: iat + 300, ...claims }]
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`
}

/** Like authentik, it reports an unregistered redirect URI as `invalid_client`. A login's nonce is its code. */
async function startAuthentik(setting: Setting, redirectUri: string) {
  const issuer: string = await serveHttp(setting, ({ pathname }, body, response) => {
    const isAccepted = setting.requests.count(pathname === '/token')
    const endpoints = { authorization_endpoint: `${issuer}/auth`, token_endpoint: `${issuer}/token` }
    if (pathname === '/keys') return sendJson(response, 200, keySet)
    if (pathname !== '/token') return sendJson(response, 200, { issuer, ...endpoints, jwks_uri: `${issuer}/keys` })
    const form = new URLSearchParams(body.toString())
    if (!isAccepted || form.get('redirect_uri') !== redirectUri)
      return sendJson(response, 400, { error: 'invalid_client' })
    const claims = { iss: issuer, nonce: form.get('code'), preferred_username: 'lee', groups: ['staff'] }
    sendJson(response, 200, { token_type: 'Bearer', access_token: 'a', expires_in: 300, id_token: tokenOf(claims) })
  })
  /** The query with which a user returns from `location`. */
  const callbackOf = (location: string): string => {
    const query = URL.parse(location)?.searchParams
    return `?code=${query?.get('nonce')}&state=${query?.get('state')}`
  }
  return { issuer, callbackOf }
}

export const oidc: Mock = {
  name: 'authentik, for a site',
  finding: /^dependency-failing oidc\/company /,
  maxPerDay: 1000,
  async start(setting) {
    const callback = 'http://oidc.test/.haechi/callback'
    const { issuer, callbackOf } = await startAuthentik(setting, callback)
    return {
      settings: {
        authProviders: { oidc: [{ name: 'company', issuer, clientId: 'haechi', clientSecret: 'a secret' }] },
      },
      routes: [siteOf('oidc.test', { auth: { provider: 'company' } })],
      async use(node) {
        const jar = new CookieJar()
        const { location } = await node.visit('http://oidc.test/', jar)
        await node.visit(callback + callbackOf(location), jar)
        return (await node.visit('http://oidc.test/', jar)).status === 200
      },
    }
  },
}

export const consoleOidc: Mock = {
  name: 'authentik, for the console',
  finding: /^dependency-failing console-oidc\/console /,
  maxPerDay: 1000,
  async start(setting) {
    const [url, path] = ['http://localhost', '/session/provider']
    const { issuer, callbackOf } = await startAuthentik(setting, `${url}/api/v1${path}/callback`)
    const provider = { label: 'SSO', url, issuer, clientId: 'haechi', secret: 'a secret', roles: { viewer: ['staff'] } }
    return {
      prepare: (node) => change(node, 'PUT', '/provider', provider),
      async use(node) {
        const jar = new CookieJar()
        const { headers } = await node.call('GET', `${path}/begin`, undefined, { host: 'localhost' })
        jar.store([headers['set-cookie'] ?? []].flat())
        const callback = `${path}/callback${callbackOf(String(headers.location))}`
        const { cookies } = await node.call('GET', callback, undefined, { cookie: jar.header, host: 'localhost' })
        return cookies.some(({ value }) => value !== '')
      },
    }
  },
}

export const jwks: Mock = {
  name: 'JWKS URL',
  maxPerDay: 500,
  async start(setting) {
    const issuer = await serveHttp(setting, (_url, _body, response) => {
      setting.requests.count(false)
      sendJson(response, 200, keySet)
    })
    const authorization = (): string => `Authorization: Bearer ${tokenOf({ iss: issuer })}\r\n`
    return {
      settings: {
        authProviders: { jwt: [{ name: 'tokens', jwksUrl: `${issuer}/keys`, issuer, audiences: ['haechi'] }] },
      },
      routes: [siteOf('tokens.test', { auth: { provider: 'tokens' } })],
      use: async (node) => (await node.visit('http://tokens.test/', new CookieJar(), authorization())).status === 200,
    }
  },
}

export const forwardAuth: Mock = {
  name: 'forward authentication',
  maxPerDay: 24,
  start: async ({ requests }) => ({
    settings: {
      authProviders: { forward: [{ name: 'gate', pool: 'gate' }] },
      pools: [
        { name: 'gate', healthCheck: { type: 'none' }, members: [{ name: 'one', address: '127.0.0.1', port: 9 }] },
      ],
    },
    routes: [siteOf('gate.test', { auth: { provider: 'gate' } })],
    use: async (node) =>
      (await node.visit('http://gate.test/', new CookieJar(), '', () => requests.count(false))).status === 200,
  }),
}

const baseDn = 'dc=example,dc=test'
const bindDn = `cn=reader,${baseDn}`

/** Two servers of one directory (RFC 4511) with the user `kim`. Only binds of the service account are counted. */
async function startDirectory(setting: Setting): Promise<object> {
  const text = (value: string): Buffer => writeDer(tags.octetString, Buffer.from(value))
  const result = (tag: number, code: number): Buffer =>
    writeDer(tag, writeDer(tags.enumerated, Buffer.of(code)), text(''), text(''))
  const uid = writeDer(tags.sequence, text('uid'), writeDer(tags.set, text('kim')))
  const entry = (dn: string): Buffer => writeDer(0x64, text(`${dn},${baseDn}`), writeDer(tags.sequence, uid))
  const responsesTo = (tag: number, request: Buffer): Buffer[] => {
    if (tag === 0x60) return [result(0x61, !request.includes(bindDn) || setting.requests.count() ? 0 : 49)]
    if (tag !== 0x63) return []
    const found = request.includes('kim') ? [entry(request.includes('member') ? 'cn=staff' : 'uid=kim')] : []
    return [...found, result(0x65, 0)]
  }
  const serve = (socket: Socket): void =>
    void socket
      .on('error', () => undefined)
      .on('data', (data: Buffer) => {
        for (const message of readDer(data)!) {
          const [id, request] = inside(message, tags.sequence)!
          const responses = responsesTo(request!.tag, Buffer.from(request!.content))
          socket.write(Buffer.concat(responses.map((response) => writeDer(tags.sequence, id!.whole, response))))
        }
      })
  const ports = await Promise.all([1, 2].map(() => listen(setting, createServer(setting.keys, serve))))
  const servers = ports.map((port) => `ldaps://127.0.0.1:${port}`)
  return { servers, authority: 'mocks', bindDn, bindPassword: `the password at ${ports[0]}`, baseDn }
}

export const ldap: Mock = {
  name: 'LDAP, for a site (binds)',
  finding: /^dependency-failing ldap\/staff /,
  maxPerDay: 1000,
  async start(setting) {
    const authorization = `Authorization: Basic ${btoa('kim:a password')}\r\n`
    return {
      settings: { authProviders: { ldap: [{ name: 'staff', ...(await startDirectory(setting)) }] } },
      routes: [siteOf('ldap.test', { auth: { provider: 'staff' } })],
      use: async (node) => (await node.visit('http://ldap.test/', new CookieJar(), authorization)).status === 200,
    }
  },
}

const signIn = async (node: Node): Promise<boolean> =>
  (await node.call('POST', '/session', { name: 'kim', password: 'a password' })).statusCode < 300

export const consoleLdap: Mock = {
  name: 'LDAP, for the console (binds)',
  finding: /^dependency-failing console-ldap\/console /,
  maxPerDay: 5000,
  start: async (setting) => ({
    settings: { directory: { ldap: await startDirectory(setting), roles: { viewer: [`cn=staff,${baseDn}`] } } },
    use: signIn,
  }),
}

export const radius: Mock = {
  name: 'RADIUS',
  finding: /^dependency-failing radius\/console /,
  maxPerDay: 40,
  async start(setting) {
    // A server drops a request with a wrong secret. The retransmissions of a request are one attempt.
    let last: Buffer = Buffer.alloc(0)
    const { host, port } = await startServer(setting, (request) => {
      const isRepeated = request.equals(last)
      last = request
      if (isRepeated || !setting.requests.count()) return []
      return [request.includes('kim') ? respond(request, 2, [group('staff')]) : respond(request, 3)]
    })
    const settings = { servers: [{ host, port }], secret, groupAttribute: 'Class' }
    return { settings: { directory: { radius: settings, roles: { viewer: ['staff'] } } }, use: signIn }
  },
}
