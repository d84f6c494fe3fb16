/**
 * A real OpenID provider for tests, on loopback. It signs each visitor in as the account in `next`, without a login
 * page.
 */
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type Adapter, type AdapterPayload, Provider } from 'oidc-provider'

export interface TestAccount {
  readonly sub: string
  readonly claims: Readonly<Record<string, unknown>>
}

export interface TestProvider {
  readonly issuer: string
  /** The account of the next sign-in; undefined: the user cancels. */
  next: TestAccount | undefined
  /** Authorization codes and tokens that it has given out. */
  readonly given: string[]
  /** For each token request, whether it had an Authorization header. */
  readonly usedBasic: boolean[]
  /** The outcome of each use of a refresh token: `ok`, or why it was refused. */
  readonly refreshes: string[]
  /** By `sub`. Deleting one disables the user. */
  readonly accounts: Map<string, TestAccount>
  /** The number of grants that have been revoked. */
  revokedGrants: number
  /** Replaces the client's secret at the provider. */
  setSecret(secret: string): Promise<void>
  close(): Promise<void>
  /** Listens again at the same port, after `close`. */
  reopen(): Promise<void>
}

export const testClient = { id: 'haechi', secret: 'the secret of the client' }

/** In-memory storage for the provider, whose built-in adapter prints a warning. */
class Memory implements Adapter {
  static readonly #entries = new Map<string, AdapterPayload>()
  readonly #model: string

  constructor(model: string) {
    this.#model = model
  }

  async upsert(id: string, payload: AdapterPayload): Promise<void> {
    Memory.#entries.set(`${this.#model} ${id}`, payload)
  }

  async find(id: string): Promise<AdapterPayload | undefined> {
    return Memory.#entries.get(`${this.#model} ${id}`)
  }

  async findByUid(uid: string): Promise<AdapterPayload | undefined> {
    return [...Memory.#entries.values()].find((payload) => payload.kind === this.#model && payload.uid === uid)
  }

  async findByUserCode(): Promise<undefined> {}

  async consume(id: string): Promise<void> {
    const payload = await this.find(id)
    if (payload !== undefined) payload.consumed = Math.floor(Date.now() / 1000)
  }

  async destroy(id: string): Promise<void> {
    Memory.#entries.delete(`${this.#model} ${id}`)
  }

  async revokeByGrantId(grantId: string): Promise<void> {
    for (const [key, payload] of Memory.#entries) if (payload.grantId === grantId) Memory.#entries.delete(key)
  }
}

export interface TestProviderOptions {
  /** The only method of client authentication that it offers. */
  readonly authentication?: 'client_secret_basic' | 'client_secret_post'
  /** ID tokens hold all claims, not only `sub`. */
  readonly fullIdTokens?: boolean
  /** Access tokens are revoked at once, so that userinfo responds with 401. */
  readonly refusesUserinfo?: boolean
  /** It gives refresh tokens that rotate, and access tokens of this lifetime. */
  readonly refreshAfterS?: number
}

/** `redirectUris` as they would be registered by hand. */
export async function startTestProvider(
  redirectUris: readonly string[],
  { authentication, fullIdTokens = false, refusesUserinfo = false, refreshAfterS }: TestProviderOptions = {},
): Promise<TestProvider> {
  const accounts = new Map<string, TestAccount>()
  const server = createServer()
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  // Use the host name: a browser treats localhost and 127.0.0.1 as different sites, like a real provider and console.
  const issuer = `http://localhost:${(server.address() as AddressInfo).port}`
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: testClient.id,
        client_secret: testClient.secret,
        redirect_uris: [...redirectUris],
        grant_types: ['authorization_code', 'refresh_token'],
        token_endpoint_auth_method: authentication ?? 'client_secret_basic',
      },
    ],
    ...(authentication === undefined ? {} : { clientAuthMethods: [authentication] }),
    conformIdTokenClaims: !fullIdTokens,
    jwks: {
      keys: [
        {
          ...generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' }),
          use: 'sig',
          alg: 'RS256',
        },
      ],
    } as never,
    cookies: { keys: [randomBytes(16).toString('hex')] },
    adapter: Memory,
    issueRefreshToken: () => refreshAfterS !== undefined,
    rotateRefreshToken: true,
    ttl: {
      AccessToken: refreshAfterS ?? 600,
      RefreshToken: 600,
      AuthorizationCode: 60,
      Grant: 600,
      IdToken: 600,
      Interaction: 600,
      Session: 600,
    },
    claims: { openid: ['sub'], profile: ['preferred_username', 'groups', 'hasgroups', 'realm_access'] },
    features: {
      devInteractions: { enabled: false },
      revocation: { enabled: refreshAfterS !== undefined, allowedPolicy: () => true },
    },
    interactions: { url: (_context, interaction) => `/interaction/${interaction.uid}` },
    findAccount: (_context, id) =>
      accounts.has(id) ? { accountId: id, claims: async () => ({ sub: id, ...accounts.get(id)?.claims }) } : undefined,
    // Skip the consent page.
    loadExistingGrant: async (context) => {
      const { client, session } = context.oidc
      // A new grant would invalidate the refresh tokens of the old one.
      const existing = await provider.Grant.find(session!.grantIdFor(client!.clientId) ?? '')
      if (existing !== undefined && existing.accountId === session!.accountId) return existing
      const grant = new provider.Grant({ clientId: client!.clientId, accountId: session!.accountId! })
      grant.addOIDCScope('openid profile')
      await grant.save()
      return grant
    },
  })
  const test: TestProvider = {
    issuer,
    next: undefined,
    given: [],
    usedBasic: [],
    refreshes: [],
    accounts,
    revokedGrants: 0,
    setSecret: async (clientSecret) =>
      void Object.assign((await provider.Client.find(testClient.id))!, { clientSecret }),
    reopen: () => new Promise((resolve) => server.listen(Number(new URL(issuer).port), '127.0.0.1', resolve)),
    close: async () => {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
    },
  }
  const answer = provider.callback()
  provider.on('authorization_code.saved', (code) => test.given.push(code.jti))
  provider.on('access_token.saved', (token) => test.given.push(token.jti))
  provider.on('refresh_token.saved', (token) => test.given.push(token.jti))
  provider.on('grant.success', ({ oidc }) => oidc.params?.['refresh_token'] && test.refreshes.push('ok'))
  provider.on(
    'grant.error',
    ({ oidc }, error) => oidc.params?.['refresh_token'] && test.refreshes.push(error.error_detail ?? error.error),
  )
  provider.on('grant.revoked', () => test.revokedGrants++)
  if (refusesUserinfo) provider.on('access_token.saved', (token) => void token.destroy())
  server.on('request', (request, response) => {
    if (request.url === '/token') test.usedBasic.push(request.headers.authorization !== undefined)
    if (request.url?.startsWith('/interaction/') !== true) return void answer(request, response)
    const { next } = test
    if (next !== undefined) accounts.set(next.sub, next)
    const result =
      next === undefined
        ? { error: 'access_denied', error_description: 'as the test says' }
        : { login: { accountId: next.sub, remember: false } }
    provider
      .interactionFinished(request, response, result)
      .catch((error: unknown) => response.writeHead(500).end(String(error)))
  })
  return test
}
