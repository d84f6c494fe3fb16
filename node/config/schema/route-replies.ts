/** Configuration schema for the redirects and fixed responses of routes and rules. */
import Type, { type Static } from 'typebox'
import { bodyPattern } from './base/health.ts'
import { configMessages } from '../../../messages/en/config.ts'
import { annotated, closed, OneOf, Port, ShortHeaderValue, Switch } from './base/parts.ts'
import { cleanPathPattern } from './route-match.ts'
import { ReplyHeaders } from './base/headers.ts'

export const oneHostPattern = '^[A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9_])?(:[1-9][0-9]{0,4})?$'
export const locationPattern = '^([/$?]|[a-z][a-z0-9+.-]*://)[!-~]*$'

/** The new path or prefix of a redirect or rewrite. */
export const CleanPath = (description: string) =>
  annotated(Type.String({ pattern: cleanPathPattern, maxLength: 2048, description }), {
    literal: configMessages.useTemplateField(),
  })

export const Redirect = Type.Object(
  {
    status: Type.Union(
      [Type.Literal(301), Type.Literal(302), Type.Literal(303), Type.Literal(307), Type.Literal(308)],
      {
        default: 302,
        description:
          'Status code of the redirect. Clients cache 301 and 308; 307 and 308 preserve the method and body.',
      },
    ),
    scheme: Type.Optional(
      OneOf(['http', 'https'], { description: 'Scheme of the redirect target. Left out: the scheme of the listener.' }),
    ),
    host: Type.Optional(
      Type.String({
        pattern: oneHostPattern,
        maxLength: 259,
        description: 'Host of the redirect target. Left out: the request host.',
      }),
    ),
    port: Type.Optional(
      Port('Port of the redirect target. Left out: the default port of a new `scheme`, otherwise the request port.'),
    ),
    path: Type.Optional(CleanPath('Replaces the entire path. Left out: the request path.')),
    prefix: Type.Optional(CleanPath('Replaces the matched prefix from `paths`.')),
    location: Type.Optional(
      Type.String({
        pattern: locationPattern,
        maxLength: 2048,
        description:
          'The whole target, with variables, such as `https://$host/users/$1?$query`. Use it instead of `scheme`, `host`, `port`, `path` and `prefix`.',
      }),
    ),
    keepQuery: Type.Boolean({
      default: true,
      description: 'Whether to preserve the query string. A `location` with `?` has its own query instead.',
    }),
  },
  {
    ...closed,
    description: 'Responds with a redirect. One that causes a loop is refused; see docs/listeners/routing.md.',
  },
)
export type Redirect = Static<typeof Redirect>

export const Respond = Type.Object(
  {
    status: Type.Integer({ minimum: 200, maximum: 599, default: 200, description: 'Status code of the response.' }),
    contentType: ShortHeaderValue('text/plain; charset=utf-8', 'Content-Type of the body.'),
    headers: ReplyHeaders,
    body: annotated(
      Type.String({
        default: '',
        pattern: bodyPattern,
        maxLength: 16_384,
        description: 'The body, at most 16 KiB in UTF-8; none with status 204, 205 and 304.',
      }),
      { literal: 'text' },
    ),
    variables: Switch(false, 'true: the body can have variables, which are escaped for `contentType`.'),
    close: Switch(
      false,
      'true: the connection, or the HTTP/2 or HTTP/3 stream, is reset without a response. `status` is only logged and counted, and must be at least 400.',
    ),
  },
  { ...closed, description: 'Returns a fixed response.' },
)
