/** Configuration schema for HTTP messages: Via, body limits, error pages, response rewrites, connection reuse. */
import Type, { type Static } from 'typebox'
import { configMessages } from '../../../messages/en/config.ts'
import { FieldName, ReplyHeaders } from './base/headers.ts'
import { inheriting } from './base/inheriting.ts'
import { bodyPattern } from './base/health.ts'
import {
  annotated,
  closed,
  httpProtocols,
  OneOf,
  OptionalField,
  printablePattern,
  PrintableText,
  ShortHeaderValue,
  Switch,
  type Annotations,
} from './base/parts.ts'
import { forTraffic, httpTraffic } from './base/traffic.ts'

/** Statuses of the errors that Haechi itself responds with. */
export const errorStatuses = [400, 401, 403, 404, 408, 413, 414, 417, 421, 429, 431, 501, 502, 503, 504, 505] as const

export const maxErrorPageBytes = 65_536

const replacements = (description: string, annotations: Annotations<string> = {}) =>
  Type.Array(
    Type.Object(
      {
        from: PrintableText(1024, 'Value in the member’s response.'),
        to: annotated(
          Type.String({ pattern: printablePattern, maxLength: 1024, description: 'Replacement sent to the client.' }),
          annotations,
        ),
      },
      { ...closed, description: 'One replacement.' },
    ),
    { maxItems: 16, default: [], description: `${description} The first entry that matches is used.` },
  )

const fixedAttribute = { literal: configMessages.useFixedAttribute() }

const cookieFlag = (flag: string) =>
  Type.Optional(Type.Boolean({ description: `Adds (true) or removes (false) the ${flag} flag. Left out: unchanged.` }))

const CookieFlags = Type.Object(
  {
    name: FieldName('Name of the cookie, case-insensitive.'),
    secure: cookieFlag('Secure'),
    httpOnly: cookieFlag('HttpOnly'),
    sameSite: Type.Optional(
      OneOf(['strict', 'lax', 'none'], { description: 'Sets the SameSite attribute. Left out: unchanged.' }),
    ),
  },
  { ...closed, description: 'The flags of one cookie.' },
)

const RewriteResponse = Type.Object(
  {
    location: replacements(
      'Replaces a prefix of the URL in Location, Content-Location and Refresh. `from` and `to` can have variables, such as `$scheme://$http_host/`.',
    ),
    cookieDomain: replacements(
      'Replaces the Domain attribute of Set-Cookie; an empty `to` removes it. Case and a leading dot are ignored.',
      fixedAttribute,
    ),
    cookiePath: replacements('Replaces a prefix of the Path attribute of Set-Cookie.', fixedAttribute),
    cookieSecure: Type.Optional(
      Type.Boolean({
        description: 'Adds (true) or removes (false) the Secure flag of every Set-Cookie. Left out: unchanged.',
      }),
    ),
    cookieHttpOnly: Type.Optional(
      Type.Boolean({
        description: 'Adds (true) or removes (false) the HttpOnly flag of every Set-Cookie. Left out: unchanged.',
      }),
    ),
    cookieSameSite: Type.Optional(
      OneOf(['strict', 'lax', 'none'], {
        description: 'Sets the SameSite attribute of every Set-Cookie. Left out: unchanged.',
      }),
    ),
    cookieFlags: Type.Optional(
      Type.Array(CookieFlags, {
        maxItems: 16,
        description:
          'Flags of named cookies. `cookieSecure`, `cookieHttpOnly` and `cookieSameSite` do not apply to these cookies.',
      }),
    ),
  },
  { ...closed, description: 'Rewrites redirects and cookies in the responses of members.' },
)
export type RewriteResponse = Static<typeof RewriteResponse>

export const ErrorPage = Type.Object(
  {
    statuses: Type.Array(Type.Integer({ minimum: 400, maximum: 599 }), {
      maxItems: 16,
      description: `Statuses that get this page: ${errorStatuses.join(', ')}.`,
    }),
    contentType: ShortHeaderValue('text/html; charset=utf-8', 'Content-Type of the page.'),
    headers: ReplyHeaders,
    body: annotated(
      Type.String({
        pattern: bodyPattern,
        maxLength: maxErrorPageBytes,
        description: 'The page, at most 64 KiB in UTF-8.',
      }),
      { literal: 'text' },
    ),
    variables: Switch(
      false,
      'true: the body can have `$status` and `$request_id`, which are escaped for `contentType`, and needs `$$` for a dollar sign.',
    ),
  },
  {
    ...closed,
    description:
      'A custom page for errors that Haechi generates. The status, X-Haechi-Error, Retry-After and WWW-Authenticate stay. It does not replace a pool’s maintenance page, the challenge page or a forward auth service’s response.',
  },
)
export type ErrorPage = Static<typeof ErrorPage>

export const bodyLimit = (description: string) =>
  Type.Optional(Type.Integer({ minimum: 0, maximum: 999_999_999_999_999, description }))

export const listenerHttpFields = {
  via: Switch(
    false,
    'http: adds a Via header with the name of the node to requests and responses. nginx members do not compress responses to such requests by default. An incoming Via header is passed on unless `headers.removeRequest` names it.',
    { appliesTo: httpProtocols },
  ),
  keepDestinationScheme: OptionalField(
    Type.Boolean({
      description:
        'http: the URLs in the WebDAV headers Destination and If keep the client’s scheme, for members that know their public URL. They always keep it on a route that has pools with and without TLS. Left out: false, and they get the scheme of the connection to the member.',
    }),
    { appliesTo: httpProtocols, implied: false },
  ),
  maxRequestBodyBytes: annotated(
    bodyLimit(
      'http: largest request body; a larger one gets 413. With Content-Length, no member is contacted; a chunked body is cut off, so the member never gets a complete request. 0 or left out: no limit.',
    ),
    { appliesTo: httpProtocols, unit: 'bytes', implied: 0, guard: 'request' },
  ),
  rewriteResponse: OptionalField(RewriteResponse, { appliesTo: httpProtocols }),
  errorPages: OptionalField(
    Type.Array(ErrorPage, {
      maxItems: 16,
      description: 'http: custom pages for errors that Haechi generates. Responses from members are not replaced.',
    }),
    { appliesTo: httpProtocols },
  ),
}

export const routeHttpFields = {
  maxRequestBodyBytes: annotated(bodyLimit('Overrides the listener’s `maxRequestBodyBytes`. 0: no limit.'), {
    guard: 'request',
    appliesToRoutes: ['pool'],
  }),
  rewriteResponse: annotated(inheriting(RewriteResponse), { appliesToRoutes: ['pool'], inheritedBy: 'all' }),
  rewriteRedirects: OptionalField(
    Type.Boolean({
      description:
        'Whether a redirect to a member’s own address or port, or to the name in `rewrite.host`, gets the scheme, host and port of the request instead. Redirects that would then loop stay unchanged. See docs/reference/protocols.md. Left out: false.',
    }),
    { implied: false, appliesToRoutes: ['pool'] },
  ),
}

export const poolHttpFields = {
  connectionReuse: forTraffic(
    httpTraffic,
    OptionalField(
      OneOf(['safe', 'retryable', 'always', 'never'], {
        description:
          'http: which requests may use an idle connection to a member. safe: all, except a request that cannot be retried (such as POST) and is the first on its client connection. retryable: only requests that can be retried. always: all. Such a first request then gets 502 `member-closed` if the member has just closed the connection. never: none. For HTTP/2 members, only never has an effect. Connections with NTLM or Negotiate are exempt. Left out: safe.',
      }),
      { implied: 'safe' },
    ),
  ),
  retryOnBackup: forTraffic(
    httpTraffic,
    OptionalField(
      Type.Boolean({
        description:
          'http: whether a request that has failed on all active members is retried on later `priority` groups and `backup` members. false: it waits for an active member, as tcp connections always do; see `retryDelay`. Left out: true.',
      }),
      { implied: true },
    ),
  ),
  abortOnClose: forTraffic(
    [...httpTraffic, 'xds'],
    OptionalField(
      Type.Boolean({
        description:
          'http: true aborts a request when its HTTP/1.x client closes or half-closes: in the queue, at the member, or during the response. false serves clients that half-close, and notices a close only when a write fails or a timeout passes. Even then, a close after about 0.5 s prevents retries, and drops a request that waits for a filter. Left out: false.',
      }),
      { implied: false },
    ),
  ),
}
