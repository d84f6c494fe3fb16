/** The authentication providers that ask another server about each user: forward auth and OIDC login. */
import Type, { type Static } from 'typebox'
import { loginMessages } from './messages/en.ts'
import {
  annotated,
  closed,
  Duration,
  durationPattern,
  HeaderName,
  Name,
  OptionalField,
  Switch,
} from '../../config/schema/base/parts.ts'
import { Authority, AuthSecret, AuthUrl, ClaimHeaders, ClaimRules, managedProviderFields } from '../auth/exports.ts'

const hostAndPort = '([A-Za-z0-9.-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}\\])(:[0-9]{1,5})?'
const hostPattern = `^${hostAndPort}$`
const targetPattern = '^/[!"$-~]*$'
/** To a browser, `//` and `/\` begin a host. */
const signInPattern = `^(https?://${hostAndPort}(/[!"$-~]*)?|/([A-Za-z0-9._~?-][!"$-~]*)?)$`
/** Browsers and providers send such a path back unchanged. */
const ownPathPattern = '^(/\\.?[A-Za-z0-9_~-][A-Za-z0-9._~-]*)+$'
const parameterPattern = '^[A-Za-z0-9._~-]{0,64}$'
/** RFC 6749 §3.3. */
const scopePattern = '^[!#-\\[\\]-~]{1,255}$'
/** RFC 6749 appendix A.1. */
const clientIdPattern = '^[ -~]{1,255}$'

const ForwardProvider = Type.Object(
  {
    name: Name,
    pool: annotated(
      {
        ...Name,
        description:
          'The pool of the authentication service. Its balancing, health checks, TLS and circuit breaker apply, but not its queue. Verdicts are not cached.',
      },
      { refersTo: 'pool' },
    ),
    path: Type.String({
      pattern: targetPattern,
      maxLength: 2000,
      default: '/',
      description: 'Path and query of the subrequest.',
    }),
    host: Type.Optional(
      Type.String({
        pattern: hostPattern,
        maxLength: 259,
        description: 'Host header of the subrequest. Left out: that of the request.',
      }),
    ),
    authTimeout: Duration('5s', 'Time for the whole subrequest. After it, the request gets 503.'),
    identityHeaders: Type.Array(HeaderName('A header name.'), {
      maxItems: 16,
      default: [],
      description:
        'Headers of a 2xx response that members get as request headers. Headers of these names from clients are removed.',
    }),
    renamedHeaders: Type.Optional(
      Type.Array(
        Type.Object(
          { from: HeaderName('Header of the service’s response.'), to: HeaderName('Request header that members get.') },
          { ...closed, description: 'An identity header with another name.' },
        ),
        {
          maxItems: 16,
          description:
            'Like `identityHeaders`, for headers that members expect under another name. Headers from clients with a name in `to` are removed.',
        },
      ),
    ),
    originalHeaders: Switch(
      false,
      'true: the subrequest also has X-Original-URI, X-Original-URL and X-Original-Method, as services written for nginx expect.',
    ),
    signInUrl: Type.Optional(
      Type.String({
        pattern: signInPattern,
        maxLength: 2000,
        description:
          'URL or path to which browsers are redirected instead of getting a 401. Left out: they get the 401.',
      }),
    ),
    returnParameter: Type.String({
      pattern: parameterPattern,
      maxLength: 64,
      default: 'rd',
      description:
        'Query parameter that passes the requested URL to `signInUrl`; only its path and query if `signInUrl` is a path. Empty: none.',
    }),
    ...managedProviderFields,
  },
  {
    ...closed,
    description:
      'Asks an authentication service about each request. The subrequest has no body. It gets X-Forwarded-Method, -Proto, -Host, -For and -Uri (before any rewrite), and the client’s headers except `X-Forwarded-*`, `X-Original-*`, `If-*`, Range and Accept-Encoding. `forwardedHeaders: append` keeps X-Forwarded-For, -Proto and -Port of a proxy in front. Set-Cookie of the response reaches the client. So do the statuses 301 to 303, 307, 308, 401 and 403, with their body, Location and WWW-Authenticate.',
  },
)
export type ForwardProvider = Static<typeof ForwardProvider>

const OwnPath = (fallback: string, description: string) =>
  Type.String({ pattern: ownPathPattern, maxLength: 200, default: fallback, description })

export const impliedMaxSessionLifetime = '168h'

const OidcProvider = Type.Object(
  {
    name: Name,
    issuer: AuthUrl('Issuer of the OpenID provider: https, or http on a loopback address.'),
    authority: Authority,
    clientId: Type.String({ pattern: clientIdPattern, maxLength: 255, description: 'Client ID at the provider.' }),
    clientSecret: Type.Optional(AuthSecret('Client secret. Left out: a public client.')),
    scopes: Type.Array(Type.String({ pattern: scopePattern, maxLength: 255, description: 'A scope.' }), {
      maxItems: 32,
      default: ['openid', 'profile', 'email'],
      description:
        'Requested scopes. `openid` is always requested. Haechi does not send `prompt=consent`, which some providers require for `offline_access`.',
    }),
    callbackPath: OwnPath(
      '/.haechi/callback',
      'Path of the redirect URI, on each host that uses the provider. Like `logoutPath`, it is served whichever route it matches, and providers may share it. A login that has lost its cookie restarts up to three times, or once if the browser sends no cookies, and then gets 401.',
    ),
    logoutPath: OwnPath(
      '/.haechi/logout',
      'Path that ends the session, on each host that uses the provider. It deletes the cookies and continues to the provider’s `end_session_endpoint`, if any. A session with a refresh token ends on all nodes, and the token is revoked at the `revocation_endpoint`. A request from another site gets 403.',
    ),
    postLogoutUrl: Type.Optional(
      AuthUrl('Where users go after a logout. Register it at the provider. Left out: a page that confirms the logout.'),
    ),
    sessionLifetime: Duration(
      '8h',
      'How long a session is valid after its login or its last refresh. A shorter value also applies to existing sessions.',
    ),
    useRefreshTokens: Switch(
      true,
      'Whether a refresh token from the provider is used to extend the session and to check the user again. Set it to false if several `haechi run` processes serve one host, because they do not coordinate. See docs/filters/login.md.',
    ),
    maxSessionLifetime: OptionalField(
      Type.String({
        pattern: durationPattern,
        description:
          'Time from a login after which a session ends in spite of refreshes. Left out: 168h, or `sessionLifetime` if that is longer.',
      }),
      { implied: impliedMaxSessionLifetime },
    ),
    claims: ClaimRules('Claims that every user must have. A user without them gets 403 and no session.'),
    claimHeaders: ClaimHeaders,
  },
  {
    ...closed,
    description:
      'Logs users in at an OpenID Connect provider. It uses the authorization code flow with PKCE, and repeats discovery every 5 minutes. The ID token’s issuer, audience, nonce and expiry are checked. Its signature is not, because it comes directly from the token endpoint.',
  },
)
export type OidcProvider = Static<typeof OidcProvider>

export const loginSchema = {
  /** Lists in `authProviders`, by type. Each entry has a `name`. */
  providers: {
    forward: Type.Array(ForwardProvider, { maxItems: 2048, default: [], description: 'Forward auth providers.' }),
    oidc: Type.Array(OidcProvider, { maxItems: 64, default: [], description: 'OpenID Connect providers.' }),
  },
  patternText: {
    [hostPattern]: loginMessages.hostText(),
    [targetPattern]: loginMessages.targetText(),
    [signInPattern]: loginMessages.signInText(),
    [ownPathPattern]: loginMessages.ownPathText(),
    [parameterPattern]: loginMessages.parameterText(),
    [scopePattern]: loginMessages.scopeText(),
    [clientIdPattern]: loginMessages.clientIdText(),
  },
  durationLimits: {
    authTimeout: { minimumMs: 100, maximumMs: 60_000 },
    sessionLifetime: { minimumMs: 60_000, maximumMs: 720 * 3600_000 },
    maxSessionLifetime: { minimumMs: 60_000, maximumMs: 8760 * 3600_000 },
  },
}
