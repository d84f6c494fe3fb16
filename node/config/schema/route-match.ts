/** Configuration schema for the conditions of routes and rules. */
import Type, { type Static } from 'typebox'
import { FieldName } from './base/headers.ts'
import { linePattern } from './base/health.ts'
import { annotated, closed, methodPattern, NameOf, printablePattern, Switch, TextLine } from './base/parts.ts'
import { headerPurposes, HeaderSecret, MaybeCredential } from './base/secret.ts'
import { ofFeatures } from './feature-fields.ts'

export const cidrPattern = '^[0-9A-Fa-f:.]{2,45}(/[0-9]{1,3})?$'
export const cleanPathPattern = '^/[!-"$->@-~]*$'

export const Regex = (description: string) =>
  Type.String({
    pattern: linePattern,
    minLength: 1,
    maxLength: 512,
    description: `${description} Matches anywhere unless anchored with \`^\` and \`$\`; syntax in docs/reference/variables.md.`,
  })

const valueRules = {
  equals: Type.Optional(
    MaybeCredential(
      Type.String({
        pattern: linePattern,
        maxLength: 1024,
        description:
          'Exact value to match. Set at most one of `equals`, `prefix` and `regex`; with none, only presence is tested.',
      }),
    ),
  ),
  prefix: Type.Optional(MaybeCredential(TextLine(1024, 'Prefix that the value must start with.'))),
  regex: Type.Optional(MaybeCredential(Regex('Regular expression for the value.'))),
  not: Type.Boolean({ default: false, description: 'true: negates the condition.' }),
}
const namedValueRules = { ...valueRules, secret: HeaderSecret(headerPurposes.matched, 'equals') }
export const HeaderRule = Type.Object(
  { name: FieldName('Name of the header field.'), ...namedValueRules },
  { ...closed, description: 'A condition on a header. If the header occurs several times, one match is enough.' },
)
const CookieRule = Type.Object(
  { name: FieldName('Name of the cookie, case-sensitive.'), ...namedValueRules },
  { ...closed, description: 'A condition on a cookie.' },
)
const QueryRule = Type.Object(
  {
    name: TextLine(128, 'Name of the query parameter, decoded. It is case-sensitive, and `+` is a space.'),
    ...namedValueRules,
  },
  { ...closed, description: 'A condition on a query parameter, after percent-decoding.' },
)
export type ValueRule = Static<typeof QueryRule>
const TemplateRule = Type.Object(
  { value: TextLine(1024, 'Text with variables, such as `${map.tenants}`.'), ...valueRules },
  { ...closed, description: 'A condition on variables. An empty value counts as absent.' },
)

const PoolHealthRule = Type.Object(
  {
    pool: annotated(NameOf('Name of the pool whose members are counted.'), { refersTo: 'pool' }),
    member: Type.Optional(NameOf('Counts only this member. Left out: all members.')),
    minimumUp: Type.Integer({
      minimum: 1,
      maximum: 4096,
      default: 1,
      description:
        'The condition holds while at least this many members are up. Backup members count; draining and ejected ones do not.',
    }),
    not: Type.Boolean({ default: false, description: 'true: the condition holds while fewer members are up.' }),
  },
  { ...closed, description: 'A condition on the health of a pool, as this node sees it.' },
)

export const Match = Type.Object(
  {
    hostRegex: Type.Optional(
      Regex('Case-insensitive regular expression for the host, instead of or in addition to `hosts`.'),
    ),
    pathsExact: Type.Array(Type.String({ pattern: cleanPathPattern, maxLength: 2048 }), {
      maxItems: 256,
      default: [],
      description: 'Exact paths, instead of or in addition to the prefixes in `paths`.',
    }),
    pathRegex: Type.Optional(
      Regex('Regular expression for the path (without the query string), instead of or in addition to `paths`.'),
    ),
    ignoreCase: Switch(
      false,
      'true: `paths`, `pathsExact`, `pathRegex` and `rewrite.regex` ignore letter case, as members such as IIS and Express do.',
    ),
    methods: Type.Array(Type.String({ pattern: methodPattern, maxLength: 20 }), {
      maxItems: 16,
      default: [],
      description: 'Methods, such as `GET`. Empty: every method.',
    }),
    headers: Type.Array(HeaderRule, { maxItems: 16, default: [], description: 'Header conditions; all must match.' }),
    cookies: Type.Array(CookieRule, { maxItems: 16, default: [], description: 'Cookie conditions; all must match.' }),
    query: Type.Array(QueryRule, {
      maxItems: 16,
      default: [],
      description: 'Query parameter conditions; all must match.',
    }),
    sources: Type.Array(Type.String({ pattern: cidrPattern, maxLength: 49 }), {
      maxItems: 256,
      default: [],
      description: 'Client addresses or networks (CIDR) to match. Empty: every client.',
    }),
    ports: Type.Optional(
      Type.Array(Type.Integer({ minimum: 1, maximum: 65535 }), {
        maxItems: 256,
        description: 'Destination ports, for a listener with a port range or the PROXY protocol. Left out: every port.',
      }),
    ),
    values: Type.Optional(
      Type.Array(TemplateRule, { maxItems: 16, description: 'Conditions on variables; all must match.' }),
    ),
    alpn: Type.Optional(
      Type.Array(Type.String({ pattern: printablePattern, minLength: 1, maxLength: 255 }), {
        maxItems: 16,
        description:
          'ALPN protocols, such as `h2`. tls-passthrough: the client offers one of them. tcp with `tls`: one of them was negotiated.',
      }),
    ),
    notTls: Switch(
      false,
      'tls-passthrough: true matches the connections that do not begin with TLS, or send nothing within `requestHeadTimeout`. Without such a route, they are refused. Any client can reach this pool by waiting, whatever it sends later.',
    ),
    ...ofFeatures('match'),
    poolHealth: Type.Optional(
      Type.Array(PoolHealthRule, {
        maxItems: 16,
        description:
          'Conditions on the health of pools; all must hold. Traffic is refused while the result depends on a member’s first check.',
      }),
    ),
  },
  { ...closed, description: 'Additional conditions: a request must match `hosts`, `paths` and all of these.' },
)
