/** Configuration schema for header edits. */
import Type, { type Static } from 'typebox'
import { configMessages } from '../../../../messages/en/config.ts'
import { annotated, closed, headerNamePattern, headerValuePattern, Switch, TextLine } from './parts.ts'
import { headerPurposes, HeaderSecret, MaybeCredential } from './secret.ts'

export const statusPattern = '^[1-5]([0-9]{2}|xx)$'

export const FieldName = (description: string) =>
  Type.String({ pattern: headerNamePattern, minLength: 1, maxLength: 128, description })

export const ReplyHeaders = Type.Optional(
  Type.Array(
    Type.Object(
      {
        name: FieldName('Header name.'),
        value: annotated(
          Type.String({ pattern: headerValuePattern, maxLength: 4096, description: 'Literal header value.' }),
          { literal: configMessages.useSetResponse() },
        ),
      },
      { ...closed, description: 'One header of the response.' },
    ),
    {
      maxItems: 32,
      description:
        'Additional headers of this response, at most 8 KiB in total. Cache-Control and Retry-After replace Haechi’s own. A header that `headers.setResponse` or a filter adds replaces one of the same name, except Set-Cookie. Content-Type, X-Haechi-* and the framing headers are reserved.',
    },
  ),
)
export type ReplyHeaders = Static<typeof ReplyHeaders>

const SetHeader = Type.Object(
  {
    name: FieldName('Header name.'),
    value: MaybeCredential(
      annotated(
        Type.String({ default: '', pattern: headerValuePattern, maxLength: 4096, description: 'Header value.' }),
        { literal: 'header' },
      ),
    ),
    secret: HeaderSecret(headerPurposes.sent, 'value'),
    variables: Type.Optional(
      Type.Boolean({
        description:
          'true: the value can have variables, such as `$client_ip` (docs/reference/variables.md). false: it is literal text; in the console, start the line with `[literal]`. Left out: it is literal text, and is refused if it has `$` before a name.',
      }),
    ),
    append: Switch(
      false,
      'true: the header is added, and existing headers of that name stay. The name may then be repeated in the list. In the console, start the line with `+`.',
    ),
    omitEmpty: Switch(false, 'true: the header is not added if its value is empty. In the console: `Name?: value`.'),
  },
  { ...closed, description: 'A header to set. Without `append`, it replaces all existing headers of that name.' },
)
const SetResponseHeader = Type.Object(
  {
    ...SetHeader.properties,
    membersOnly: Switch(
      false,
      'true: redirects, errors and other responses that Haechi generates do not get the header. In the console: `[members] Name: value`.',
    ),
    statuses: Type.Optional(
      Type.Array(Type.String({ pattern: statusPattern, maxLength: 3 }), {
        maxItems: 32,
        description:
          'Status codes or classes that get the header, such as `301` or `2xx`. Of several entries that replace a header, the first that applies is used. In the console: `[2xx 301] Name: value`. Left out: every status.',
      }),
    ),
  },
  { ...closed, description: 'A header to set. Without `append`, it replaces all existing headers of that name.' },
)
const NamePatterns = (subject: string) =>
  Type.Optional(
    Type.Array(TextLine(512, ''), {
      maxItems: 16,
      description: `Case-insensitive regular expressions, such as \`^x-internal-\`. ${subject} with a matching name are removed. The patterns of both listener and route apply. Headers that you set stay.`,
    }),
  )
export const HeaderEdits = Type.Object(
  {
    setRequest: Type.Array(SetHeader, { maxItems: 32, default: [], description: 'Request headers to set.' }),
    removeRequest: Type.Array(FieldName(''), {
      maxItems: 32,
      default: [],
      description:
        'Request headers to remove. Of the reserved names, Upgrade is allowed: members then get a WebSocket handshake as an ordinary request.',
    }),
    setResponse: Type.Array(SetResponseHeader, {
      maxItems: 32,
      default: [],
      description:
        'Response headers to set, such as Strict-Transport-Security. They also apply to redirects, errors and other responses that Haechi generates. Those keep their Content-Type and Location, and errors also Cache-Control and Retry-After, and get no CDN-Cache-Control or Surrogate-Control. A 101 response is edited, but 100 and 103 are not.',
    }),
    removeResponse: Type.Array(FieldName(''), {
      maxItems: 32,
      default: [],
      description: 'Headers to remove from the responses of members.',
    }),
    removeRequestMatching: NamePatterns('Request headers'),
    removeResponseMatching: NamePatterns('Response headers'),
  },
  {
    ...closed,
    description:
      'Request and response headers to set or remove. An underscore or dot in a name counts as a hyphen, because many servers confuse them. Request trailers with an edited name are removed. Connection, Keep-Alive, Proxy-Connection, Upgrade, Content-Length, Transfer-Encoding and Trailer are reserved; in requests also Host, TE, Expect, X-Forwarded-For, X-Forwarded-Proto and X-Client-Cert-Verified, -Subject and -Fingerprint.',
  },
)
export type HeaderEdits = Static<typeof HeaderEdits>
