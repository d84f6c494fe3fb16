/** One or more samples of each filter and route action. Each uses the client's identity where it can. */
import { createHmac } from 'node:crypto'
import type { filtersByName } from '../../node/features/filters.ts'
import { users, type Request, type User } from './client.ts'

export type Fields = Readonly<Record<string, unknown>>
type FilterName = keyof typeof filtersByName

export interface Sample {
  /** Fields of a route, or of a listener if it has them all. */
  readonly fields: Fields
  /** The filters that it turns on, beside those that are named like its fields. */
  readonly filters?: readonly FilterName[]
  /** The status with which it responds in place of a member. */
  readonly responds?: number
  /** What a user adds to each request. The member repeats the URL and all `x-id-*` headers in its response. */
  readonly sends?: (user: User) => Partial<Request>
  readonly logsIn?: boolean
  /** A text that the member's response to this user must have. */
  readonly shows?: (user: User) => string
  /** For a guard: a change to Alice's request that it refuses, at the latest on the last of `attempts`. */
  readonly refuses?: Partial<Request> & { readonly status: number; readonly attempts?: number }
}

export const secret = 'a secret that only this test ever uses'

function tokenOf(user: User): string {
  const parts = [{ alg: 'HS256' }, { sub: user, exp: 2 ** 32 }]
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  return `${signed}.${createHmac('sha256', secret).update(signed).digest('base64url')}`
}

export const scripts = {
  login: `const key = r.headers.get('x-id-key')
    const account = await r.fetch('web', '/account', { headers: { 'x-session': key ?? '' }, timeoutMs: 30000 })
    if (account.ok) r.headers.set('x-plan', 'gold')
    else r.respond(403)`,
  query: `r.query = 'script=' + r.cookie('user') + '&' + r.query`,
  header: `r.headers.set('x-id-script', r.cookie('user'))`,
}

const cookie = '${cookie.user}'
const setting = (name: string, value: string, side = 'setRequest'): Fields => ({
  headers: { [side]: [{ name, value, variables: true }] },
})
/** Users come from a new address for each request, so only a repeated request exceeds it. */
const once = { requests: 1, per: '1h' }

export const samples: Readonly<Record<string, Sample>> = {
  cache: { fields: { cache: {} }, filters: ['cacheWarming'] },
  cacheQuery: { fields: { cache: { key: { query: ['page'] } } } },
  cacheIgnoreQuery: { fields: { cache: { key: { ignoreQuery: ['script', 'last', 'rewrite'] } } } },
  cacheHeuristic: { fields: { cache: { heuristicFreshness: true } } },
  cacheAuthenticated: { fields: { cache: { allowAuthenticated: true, ttl: [{ freshFor: '1h', override: true }] } } },

  ban: { fields: { ban: once }, refuses: { status: 403, attempts: 3 } },
  challenge: { fields: { challenge: once }, refuses: { status: 403, attempts: 3 } },
  rateLimit: { fields: { rateLimit: once }, refuses: { status: 429, attempts: 2 } },
  geo: { fields: { geo: { denyCountries: ['AQ'] } }, refuses: { status: 403, network: '2001:db8:c' } },
  access: { fields: { access: { denySources: ['2001:db8:d::/48'] } }, refuses: { status: 403, network: '2001:db8:d' } },
  maintenance: {
    fields: { maintenance: { allow: ['2001:db8:a::/47'] } },
    refuses: { status: 503, network: '2001:db8:e' },
  },
  bodyLimit: { fields: { maxRequestBodyBytes: 8 }, refuses: { status: 413, body: 'text=longer-than-the-limit' } },
  waf: {
    fields: { waf: { mode: 'block', ruleSet: 'rules', inspectionTimeout: '30s' } },
    refuses: { status: 403, headers: { 'x-debug': 'on' } },
  },
  wafExclusions: { fields: { wafExclusions: [{ rule: 942_100 }] } },
  deny: { fields: { respond: { status: 403 } }, responds: 403 },

  certificate: {
    fields: {},
    sends: (user) => ({ certificate: user, headers: { 'x-id-holder': user } }),
    shows: (user) => `x-id-holder=${user}`,
  },
  spiffe: {
    fields: { spiffe: { allow: ['spiffe://pairs.test'], header: 'X-Id-Spiffe' } },
    filters: ['spiffeHeaders'],
    sends: (user) => ({ certificate: user }),
    shows: (user) => `x-id-spiffe=spiffe://pairs.test/${user}`,
    refuses: { status: 403, certificate: undefined },
  },
  jwt: {
    fields: { auth: { provider: 'jwt' } },
    filters: ['identityHeaders', 'checkedHeaders', 'directoryPassword', 'forgedHeaders'],
    sends: (user) => ({ headers: { 'x-token': tokenOf(user) } }),
    shows: (user) => `x-id-jwt=${user}`,
    refuses: { status: 401, headers: { 'x-token': 'wrong' } },
  },
  forwardAuth: {
    fields: { auth: { provider: 'forward' } },
    sends: (user) => ({ headers: { 'x-session': user } }),
    shows: (user) => `x-id-forward=${user}`,
    refuses: { status: 403, headers: { 'x-session': 'wrong' } },
  },
  oidc: {
    fields: { auth: { provider: 'oidc' } },
    filters: ['loginEndpoints'],
    logsIn: true,
    shows: (user) => `x-id-oidc=${user}`,
    refuses: { status: 401, headers: { cookie: 'user=alice' } },
  },

  scriptLogin: {
    fields: { scripts: ['login'] },
    filters: ['scriptResponses'],
    sends: (user) => ({ headers: { 'x-id-key': user } }),
    shows: (user) => `x-id-key=${user}`,
    refuses: { status: 403, headers: { 'x-id-key': 'wrong' } },
  },
  scriptQuery: { fields: { scripts: ['query'] }, shows: (user) => `script=${user}` },
  scriptHeader: { fields: { scripts: ['header'] }, shows: (user) => `x-id-script=${user}` },

  rewrite: { fields: { rewrite: { target: `/page?rewrite=${cookie}&$query` } }, shows: (user) => `rewrite=${user}` },
  rewriteLast: {
    fields: { rewrite: { regex: '^/(c[0-9]+)/page', target: `/$1/moved?last=${cookie}&$query`, last: true } },
    filters: ['rewriteLast'],
    shows: (user) => `last=${user}`,
  },
  mapHeader: {
    fields: setting('X-Id-Map', '${map.users}'),
    filters: ['setHeaders', 'removeHeaders'],
    shows: (user) => `x-id-map=${user}`,
  },
  geoHeader: { fields: setting('X-Id-Geo', '$geo_country'), shows: (user) => `x-id-geo=${users[user].country}` },
  responseHeader: {
    fields: setting('X-For', cookie, 'setResponse'),
    filters: ['responseHeaderValues'],
    shows: (user) => `x-for=${user}`,
  },
  rules: {
    fields: {
      rules: [
        { match: { headers: [{ name: 'X-Blocked' }] }, respond: { status: 403 } },
        { setHeader: { name: 'X-Id-Rule', value: cookie } },
      ],
    },
    filters: ['ruleHeaders', 'listenerRuleRedirect', 'listenerRuleResponse', 'routeRules', 'redirectAfterRules'],
    shows: (user) => `x-id-rule=${user}`,
    refuses: { status: 403, headers: { 'x-blocked': '1' } },
  },
  responseRules: {
    fields: { responseRules: [{ setHeader: { name: 'X-For', value: cookie } }] },
    shows: (user) => `x-for=${user}`,
  },
  replace: { fields: { replace: { rules: [{ find: 'Hello', with: `Hi ${cookie}` }] } }, shows: (user) => `Hi ${user}` },
  responseRate: { fields: { responseRate: { bytesPerSecond: 1_000_000 } } },
  requestBuffering: { fields: { requestBuffering: { bodies: 'all' } } },
  rewriteRedirects: { fields: { rewriteRedirects: true } },
  rewriteResponse: {
    fields: { rewriteResponse: { location: [{ from: '/inner', to: '/$client_ip' }] } },
    shows: (user) => `content-location=/${users[user].network}`,
  },
  cors: {
    fields: { cors: { origins: ['https://*.app.test'] } },
    sends: (user) => ({ headers: { origin: `https://${user}.app.test` } }),
    shows: (user) => `allow-origin=https://${user}.`,
  },
  compression: { fields: { compression: {} }, filters: ['restoreEntityTags'], shows: () => 'content-encoding=gzip' },

  stickyPool: { fields: { pool: 'sticky' }, filters: ['stickyCookie'] },
  pools: { fields: { pools: [{ pool: 'web' }, { pool: 'sticky' }], split: 'source' } },
  poolMap: { fields: { poolMap: 'users' }, shows: (user) => `from ${user}` },
  accessLog: { fields: { accessLog: { format: 'json' } } },
  mirror: { fields: { mirror: { pool: 'sticky' } } },
  attempts: { fields: { retries: { statuses: [503] }, timeouts: { request: '1m' }, priority: 'high' } },
  respond: { fields: { respond: { body: cookie, variables: true } }, responds: 200 },
  redirect: { fields: { redirect: { location: `/to/${cookie}` } }, responds: 302 },
  static: {
    fields: { static: { archive: 'site', fallback: '/index.html' } },
    filters: ['fallbackCaching'],
    responds: 200,
  },
}

/** The filters and route fields that need no sample, and why. */
export const withoutSample: Readonly<Record<string, string>> = {
  name: 'selects the route',
  description: 'has no effect',
  enabled: 'selects the route',
  hosts: 'selects the route',
  paths: 'selects the route',
  match: 'selects the route',
  passthrough: 'allows no other field',
  clear: 'only changes the settings of other filters',
  requestId: 'is on in every case',
  spans: 'is on in every case',
  logRequestFields: 'only reads, for the access log',
  logResponseFields: 'only reads, for the access log',
  deny: 'is a setting of sites only',
  webdav: 'has no setting',
  altSvc: 'adds a constant header, and needs HTTP/3',
}
