/**
 * JSON schemas of what the API takes and gives: they validate parameters and small bodies, and they are the OpenAPI
 * document. `types.ts` says the same in TypeScript for the console; the assignments at the end of this file fail to
 * compile when the two differ.
 */
import { type Static, type TSchema, Type } from 'typebox'
import { conditions, severities } from '../../alarms/catalogue.ts'
import { AccessList } from '../../config/schema/limits.ts'
import { ConfigurationDocument, Listener, Name, Pool, Vip } from '../../config/schema/document.ts'
import type * as api from './types.ts'

const closed = { additionalProperties: false } as const
const Nullable = <T extends TSchema>(schema: T) => Type.Union([schema, Type.Null()])
const List = <T extends TSchema>(schema: T) => Type.Array(schema)
const EpochMs = Type.Number({
  description: 'Milliseconds since the epoch, by the wall clock of the node that says it.',
})

/** Of the configuration document, for answers: every default is there. */
export const partReference = {
  vips: { $ref: 'Vip#' },
  pools: { $ref: 'Pool#' },
  listeners: { $ref: 'Listener#' },
  accessLists: { $ref: 'AccessList#' },
}
/** The same as they are written, where what has a default may be left out. Bodies that refer to them are validated by node/config, which
 *  knows more than a schema can say. */
export const documentInput = { $ref: 'ConfigurationInput#' }
export const partInput = {
  vips: { $ref: 'VipInput#' },
  pools: { $ref: 'PoolInput#' },
  listeners: { $ref: 'ListenerInput#' },
  accessLists: { $ref: 'AccessListInput#' },
}

export const UserRole = Type.Union([Type.Literal('viewer'), Type.Literal('operator'), Type.Literal('administrator')], {
  description:
    'viewer: reads. operator: changes the configuration and hands over. administrator: users, nodes, tokens.',
})

/** User names: what can be typed, logged and put into a path without a second thought. */
export const userNamePattern = '^[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?$'
export const NodeName = Type.String({ pattern: '^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$', maxLength: 63 })
export const NameParameter = Type.Object({ name: Name })
/** Those of the identity provider have an @ in their names. */
export const UserParameter = Type.Object({
  name: Type.String({ pattern: "^[a-z0-9]([a-z0-9._+'@-]{0,126}[a-z0-9])?$", maxLength: 128 }),
})
export const NodeParameter = Type.Object({ id: NodeName })
export const RevisionParameter = Type.Object({ revision: Type.Integer({ minimum: 1 }) })

const Password = Type.String({ minLength: 1, maxLength: 1024 })
export const SignInBody = Type.Object(
  {
    name: Type.String({ minLength: 1, maxLength: 256 }),
    password: Password,
    code: Type.Optional(
      Type.String({ minLength: 1, maxLength: 32, description: 'Of the authenticator app, or a recovery code.' }),
    ),
  },
  closed,
)
const Values = Type.Array(Type.String({ minLength: 1, maxLength: 200 }), { maxItems: 50 })
const providerFields = {
  label: Type.String({
    minLength: 1,
    maxLength: 40,
    pattern: '^[^\\p{Cc}]*$',
    description: 'What the button of the sign-in page says it is.',
  }),
  issuer: Type.String({ minLength: 1, maxLength: 500 }),
  clientId: Type.String({ minLength: 1, maxLength: 200 }),
} as const
export const ProviderBody = Type.Object(
  {
    ...providerFields,
    secret: Type.Optional(
      Type.String({
        maxLength: 1000,
        description: 'Client secret. Write-only. Left out: the one that is stored. Empty: there is none.',
      }),
    ),
    scopes: Type.Optional(Type.String({ minLength: 1, maxLength: 300, description: 'Default: openid profile email.' })),
    nameClaim: Type.Optional(
      Type.String({ minLength: 1, maxLength: 200, description: 'Default: preferred_username.' }),
    ),
    roleClaim: Type.Optional(
      Type.String({ minLength: 1, maxLength: 200, description: 'Default: groups. Dots lead into objects.' }),
    ),
    roles: Type.Optional(
      Type.Object(
        { viewer: Type.Optional(Values), operator: Type.Optional(Values), administrator: Type.Optional(Values) },
        { ...closed, description: 'Values of the claim that give a role; the highest counts.' },
      ),
    ),
    others: Type.Optional(
      Type.Union([UserRole, Type.Null()], {
        description: 'Role of everybody else. Default: null, they are not let in.',
      }),
    ),
    authority: Type.Optional(
      Type.String({ maxLength: 63, description: "Of the certificate store, to trust instead of the system's." }),
    ),
    url: Type.Optional(
      Type.String({
        maxLength: 300,
        description:
          'The one address of the console that the provider sends people back to. Default: the one that they use.',
      }),
    ),
  },
  closed,
)
export const ProviderBeginQuery = Type.Object(
  { to: Type.Optional(Type.String({ maxLength: 600, description: 'Page to go on with.' })) },
  closed,
)
export const ProviderOffer = Type.Object({ label: Nullable(Type.String()) })
export const ProviderView = Type.Object({
  provider: Nullable(
    Type.Object({
      ...providerFields,
      scopes: Type.String(),
      nameClaim: Type.String(),
      roleClaim: Type.String(),
      roles: Type.Object({
        viewer: List(Type.String()),
        operator: List(Type.String()),
        administrator: List(Type.String()),
      }),
      others: Nullable(UserRole),
      authority: Type.String(),
      url: Type.String(),
    }),
  ),
  version: Type.String({ description: 'Of the settings and the secret; it is the ETag, too.' }),
  hasSecret: Type.Boolean(),
  redirectPath: Type.String(),
})
export const SignInParameter = Type.Object({ id: Type.String({ maxLength: 64 }) })
export const SignInView = Type.Object({
  id: Type.String(),
  user: Type.String(),
  from: Type.String({ description: 'Address of the client.' }),
  node: Type.String({ description: 'That it was begun on.' }),
  client: Type.String({ description: 'Program and system, as far as they say.' }),
  atEpochMs: EpochMs,
  expiresEpochMs: EpochMs,
  current: Type.Boolean({ description: 'The one that asks.' }),
})
export const PasswordOnlyBody = Type.Object({ password: Password }, closed)
export const SecondFactorBody = Type.Object(
  { offer: Type.String({ minLength: 1, maxLength: 1024 }), code: Type.String({ minLength: 1, maxLength: 32 }) },
  closed,
)
export const SecondFactorView = Type.Object({
  sinceEpochMs: Nullable(Type.Number({ description: 'null: there is none.' })),
  recoveryCodesLeft: Type.Integer(),
})
export const SecondFactorOffer = Type.Object({
  secret: Type.String({ description: 'Base32, for typing it in.' }),
  uri: Type.String({ description: '`otpauth:`, for a QR code.' }),
  offer: Type.String(),
})
export const RecoveryCodes = Type.Object({
  recoveryCodes: Type.Array(Type.String(), { description: 'Each is good once. Shown this once.' }),
})
export const PasswordBody = Type.Object({ current: Password, next: Password }, closed)
export const UserBody = Type.Object(
  {
    role: Type.Optional(UserRole),
    password: Type.Optional(Type.String({ minLength: 1, maxLength: 1024, description: 'Required for a new user.' })),
    mustChangePassword: Type.Optional(
      Type.Boolean({
        description:
          'The user has to choose another password at the next sign-in. Default: true when a password is given.',
      }),
    ),
  },
  closed,
)
export const PassBody = Type.Object(
  {
    pass: Type.String({ minLength: 1, maxLength: 2048 }),
    from: Type.String({
      maxLength: 300,
      description: 'Origin of the page that the browser comes from (`document.referrer`): the console of another node.',
    }),
  },
  closed,
)
export const RollbackBody = Type.Object(
  { toRevision: Type.Integer({ minimum: 1 }), comment: Type.Optional(Type.String({ maxLength: 500, default: '' })) },
  closed,
)
export const TokenBody = Type.Object(
  {
    role: Type.Union([Type.Literal('node'), Type.Literal('witness')]),
    ttlMinutes: Type.Optional(Type.Integer({ minimum: 1, maximum: 1440, default: 60 })),
  },
  closed,
)
export const SecretJoinBody = Type.Object(
  {
    name: Name,
    role: Type.Union([Type.Literal('node'), Type.Literal('witness')]),
    nonce: Type.String({ pattern: '^[A-Za-z0-9_-]{43}$', description: '32 random bytes, base64url.' }),
    proof: Type.String({
      pattern: '^[A-Za-z0-9_-]{43}$',
      description: 'HMAC-SHA256 with a key derived from the secret, base64url.',
    }),
  },
  closed,
)
export const SealedToken = Type.Object({
  sealed: Type.String({ description: 'The token, encrypted for who has sent this request; base64url.' }),
})
export const SecretBody = Type.Object(
  {
    minutes: Type.Integer({ minimum: 1, maximum: 1440, default: 60, description: 'How long machines may join by it.' }),
  },
  closed,
)
export const JoinSecretMade = Type.Object({
  secret: Type.String({ description: 'Shown only now.' }),
  address: Type.String({ description: 'Of this node, which the machine has to ask: `host:port`.' }),
  untilEpochMs: EpochMs,
})
export const JoinSecretView = Type.Object({
  open: Type.Boolean(),
  untilEpochMs: Type.Integer({ description: '0: it has ended, or there was none.' }),
})
export const HandOverBody = Type.Union([
  Type.Object(
    {
      to: Type.Optional(Type.Union([NodeName, Type.Literal('')], { description: 'Empty: the best other node.' })),
      group: Type.Optional(
        Type.String({ maxLength: 63, description: 'Only the VIPs of this group. Left out: everything.' }),
      ),
    },
    closed,
  ),
  Type.Null(),
])
export const PageQuery = Type.Object(
  {
    before: Type.Optional(Type.Integer({ minimum: 1, description: 'Only what is older than this revision or index.' })),
    limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 200, default: 50 })),
  },
  closed,
)
export const DiffQuery = Type.Object({ against: Type.Optional(Type.Integer({ minimum: 0 })) }, closed)
/** How fresh an answer must be. */
export const ConsistencyQuery = Type.Object(
  {
    consistency: Type.Optional(
      Type.Union([Type.Literal('local'), Type.Literal('linearizable')], {
        description:
          '`local` (the default): what this node has applied, at once, even without a quorum. `linearizable`: with every change that was acknowledged before the request, wherever that was; 503 when no majority can be reached.',
      }),
    ),
  },
  closed,
)

const DryRun = Type.Optional(
  Type.Boolean({
    description:
      'Changes nothing and answers with the plan. If-Match may be left out then: the plan is against the configuration in force.',
  }),
)
const changeFields = {
  comment: Type.Optional(Type.String({ maxLength: 500, default: '', description: 'Why; kept with the revision.' })),
  dryRun: DryRun,
} as const
/** Of every change of the document. */
export const ChangeQuery = Type.Object(changeFields, closed)
export const DryRunQuery = Type.Object({ dryRun: DryRun }, closed)
export const PartQuery = Type.Object(
  {
    ...changeFields,
    prune: Type.Optional(
      Type.String({
        maxLength: 2000,
        pattern: '^[a-z0-9-]*\\*?(,[a-z0-9-]*\\*?)*$',
        description:
          'Names, separated by commas, of VIPs, pools, listeners and access lists that the part owns; `shop-*` stands for all that begin so. Those that the part does not have are removed. Default: none.',
      }),
    ),
  },
  closed,
)
export const ValidateQuery = Type.Object(
  {
    plan: Type.Optional(Type.Boolean({ description: 'Answer with the plan, too.' })),
    document: Type.Optional(Type.Boolean({ description: 'Include the submitted document in its canonical form.' })),
  },
  closed,
)

export const EventsQuery = Type.Object(
  {
    types: Type.Optional(
      Type.String({
        pattern: '^(revision|node|vip|member|alarm)(,(revision|node|vip|member|alarm)){0,9}$',
        description: 'Only these: `revision`, `node`, `vip`, `member`, `alarm`, separated by commas. Default: all.',
      }),
    ),
  },
  closed,
)

export const ScheduleQuery = Type.Object(
  {
    dueEpochMs: Type.Integer({
      minimum: 0,
      maximum: 8.64e15,
      description: 'When, milliseconds since the epoch; at most a year ahead.',
    }),
    comment: Type.Optional(Type.String({ maxLength: 500, default: '' })),
  },
  closed,
)
export const ScheduleParameter = Type.Object({ id: Type.String({ minLength: 1, maxLength: 64 }) }, closed)

const ProblemSchema = Type.Object({
  field: Type.String({
    description: 'JSON pointer of the field at fault; in the configuration always from the root of the document.',
  }),
  message: Type.String(),
  line: Type.Optional(Type.Integer()),
  column: Type.Optional(Type.Integer()),
})
export const ApiProblem = Type.Object(
  {
    type: Type.String(),
    title: Type.String(),
    status: Type.Integer(),
    detail: Type.String(),
    code: Type.String(),
    problems: Type.Optional(List(ProblemSchema)),
    revision: Type.Optional(Type.Integer()),
  },
  { description: 'RFC 9457 problem details.' },
)
export const Health = Type.Object({ ok: Type.Boolean() })
export const SessionInfo = Type.Object({
  user: Type.Object({ name: Type.String(), role: UserRole, mustChangePassword: Type.Boolean() }),
  csrfToken: Type.String(),
  token: Type.Optional(Type.String({ description: 'Not given to browsers: they have the cookie.' })),
  expiresEpochMs: EpochMs,
})
export const ConfigView = Type.Object({
  revision: Type.Integer(),
  hash: Type.String(),
  document: ConfigurationDocument,
  author: Type.String(),
  atEpochMs: EpochMs,
  comment: Type.String(),
})
export const RevisionSummary = Type.Object({
  revision: Type.Integer(),
  hash: Type.String(),
  author: Type.String(),
  from: Type.String(),
  atEpochMs: EpochMs,
  comment: Type.String(),
  rolledBackTo: Nullable(Type.Integer()),
  summary: List(Type.String()),
})
const Change = Type.Object({
  path: Type.String(),
  kind: Type.Union([Type.Literal('added'), Type.Literal('removed'), Type.Literal('changed')]),
  before: Type.Optional(Type.String()),
  after: Type.Optional(Type.String()),
  text: Type.String(),
})
const scheduleFields = {
  id: Type.String(),
  author: Type.String(),
  from: Type.String(),
  atEpochMs: EpochMs,
  dueEpochMs: EpochMs,
  comment: Type.String(),
  baseRevision: Type.Integer(),
  changes: List(Change),
  obstacle: Type.String({ description: 'Why it would be refused if its time came now; empty: it would be applied.' }),
  refusal: Type.String({ description: 'Why it was refused when its time came; empty: it waits.' }),
}
export const ScheduleView = Type.Object(scheduleFields)
export const ScheduleDetail = Type.Object({ ...scheduleFields, document: ConfigurationDocument })
export const DiffView = Type.Object({
  from: Type.Integer(),
  to: Type.Integer(),
  changes: List(Change),
  unified: Type.String(),
})
const Effect = Type.Object({
  kind: Type.Union([
    Type.Literal('address-gone'),
    Type.Literal('listener-closed'),
    Type.Literal('listener-moved'),
    Type.Literal('listener-full'),
    Type.Literal('member-drains'),
    Type.Literal('pool-empty'),
  ]),
  object: Type.String(),
  isHard: Type.Boolean({ description: 'Clients that are there now are refused or cut off; else they notice nothing.' }),
  connections: Type.Integer({ description: 'Open connections, of members requests in progress.' }),
  withinMs: Nullable(
    Type.Integer({ description: 'After this time what has not ended is ended; null: as long as it takes.' }),
  ),
  text: Type.String(),
})
const Plan = Type.Object(
  {
    add: Type.Integer(),
    change: Type.Integer(),
    remove: Type.Integer(),
    unified: Type.String({ description: 'Unified diff of the two documents as YAML without defaults.' }),
  },
  { description: 'Counted in objects: VIPs, pools, listeners, access lists, and each other section of the document.' },
)
export const ValidateResult = Type.Object({
  valid: Type.Boolean(),
  problems: List(ProblemSchema),
  changes: List(Change),
  effects: Type.Optional(List(Effect)),
  plan: Type.Optional(Plan),
  document: Type.Optional(ConfigurationDocument),
})
const RouteHeader = Type.Object(
  { name: Type.String({ minLength: 1, maxLength: 256 }), value: Type.String({ maxLength: 8192 }) },
  closed,
)
export const RouteTestBody = Type.Object(
  {
    listener: Type.String({ minLength: 1, maxLength: 63 }),
    method: Type.Optional(Type.String({ minLength: 1, maxLength: 64, description: 'Default: GET.' })),
    target: Type.Optional(Type.String({ minLength: 1, maxLength: 16_384, description: 'Path and query. Default: /.' })),
    host: Type.String({
      minLength: 1,
      maxLength: 259,
      description: 'Value of the Host field; tls-passthrough: the name that the client asks for.',
    }),
    headers: Type.Optional(Type.Array(RouteHeader, { maxItems: 100 })),
    source: Type.Optional(
      Type.String({ maxLength: 45, description: 'Address of the client. Default: 192.0.2.1, which is nobody.' }),
    ),
    document: Type.Optional(
      Type.Unknown({ description: 'A configuration document that is not applied yet. Default: the one in force.' }),
    ),
  },
  closed,
)
const RouteRuleKind = Type.Union([
  Type.Literal('hosts'),
  Type.Literal('paths'),
  Type.Literal('methods'),
  Type.Literal('headers'),
  Type.Literal('cookies'),
  Type.Literal('query'),
  Type.Literal('sources'),
])
export const RouteTestView = Type.Object({
  outcome: Type.Union(
    [
      Type.Literal('route'),
      Type.Literal('default'),
      Type.Literal('none'),
      Type.Literal('refused'),
      Type.Literal('malformed'),
    ],
    {
      description:
        "route: that of `route`. default: the listener's pool. none: 404. refused: 400, the path can be read in two ways. malformed: 400, it is no request. tls-passthrough (`status` is 0): none: the connection is reset. malformed: no client can ask for this name.",
    },
  ),
  route: Type.String(),
  action: Type.Union([Type.Literal('pools'), Type.Literal('redirect'), Type.Literal('respond'), Type.Literal('none')]),
  pools: List(Type.Object({ pool: Type.String(), weight: Type.Integer() })),
  status: Type.Integer({ description: 'Of the answer that the listener gives itself; 0: it gives none.' }),
  location: Type.String({ description: 'Where a redirect leads.' }),
  target: Type.String({ description: 'What the member is asked for.' }),
  memberHost: Type.String({ description: 'The Host that the member is asked for.' }),
  routes: Type.Array(Type.Object({ name: Type.String(), matches: Type.Boolean(), fails: List(RouteRuleKind) }), {
    description: 'Every route of the listener in order, with the kinds of its rules that do not hold.',
  }),
})
export const TryMemberBody = Type.Object(
  { pool: Type.Unknown({ description: 'A pool with one member, as in the configuration document.' }) },
  closed,
)
export const TriedMemberView = Type.Object({
  node: Type.String(),
  ok: Type.Boolean(),
  detail: Type.String({ description: 'As a health check says it.' }),
  durationMs: Type.Number(),
})
export const VipAddressBody = Type.Object({ address: Type.Optional(Type.String({ maxLength: 45 })) }, closed)
export const VipAddressView = Type.Object({
  node: Type.String(),
  networks: Type.Array(Type.Object({ interface: Type.String(), network: Type.String() }), {
    description: 'Of that node, in which a VIP can be.',
  }),
  interface: Type.String({ description: 'Which has the address in its network, or empty.' }),
  obstacle: Type.Union(
    [
      Type.Literal(''),
      Type.Literal('own-address'),
      Type.Literal('member-address'),
      Type.Literal('vip-address'),
      Type.Literal('no-network'),
      Type.Literal('no-host'),
      Type.Literal('taken'),
    ],
    { description: 'Empty: nothing speaks against it.' },
  ),
  by: Type.String({ description: 'Member, VIP or MAC address that has it.' }),
  asked: Type.Boolean({ description: 'The network was asked who has it.' }),
})
export const TestRequestBody = Type.Object(
  {
    listener: Type.String({ minLength: 1, maxLength: 63 }),
    host: Type.Optional(
      Type.String({
        pattern: '^[A-Za-z0-9._:\\[\\]-]*$',
        maxLength: 259,
        description: 'Default: the address of the listener.',
      }),
    ),
    path: Type.Optional(Type.String({ pattern: '^/[!-~]*$', maxLength: 2048, description: 'Default: /.' })),
  },
  closed,
)
export const TestRequestView = Type.Object({
  node: Type.String({ description: 'Which sent it.' }),
  address: Type.String(),
  port: Type.Integer(),
  ok: Type.Boolean({ description: 'A member answered, with whatever status.' }),
  status: Type.Integer({ description: '0: no answer, or no HTTP.' }),
  error: Type.String({ description: 'Why no member answered; empty: one did.' }),
  answeredBy: Type.String({ description: 'Node whose proxy answered.' }),
  member: Type.String({ description: '`pool/member` that answered.' }),
  durationMs: Type.Number(),
})
export const ImportBody = Type.Object(
  {
    text: Type.String({ minLength: 1, maxLength: 1024 * 1024, description: 'The file.' }),
    format: Type.Optional(
      Type.Union([Type.Literal('haproxy'), Type.Literal('nginx'), Type.Literal('keepalived')], {
        description: 'Default: by the content.',
      }),
    ),
    keepalived: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 1024 * 1024,
        description: 'The keepalived.conf that belongs to a haproxy.cfg or nginx.conf in `text`.',
      }),
    ),
    node: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 63,
        description: 'The node that replaces the machine of the keepalived.conf. Default: its router_id.',
      }),
    ),
  },
  closed,
)
export const ImportView = Type.Object({
  format: Type.Union([Type.Literal('haproxy'), Type.Literal('nginx'), Type.Literal('keepalived')]),
  notes: List(
    Type.Object({
      kind: Type.Union([Type.Literal('skipped'), Type.Literal('differs'), Type.Literal('needless')]),
      line: Type.Integer(),
      text: Type.String(),
      why: Type.String(),
      file: Type.Optional(Type.String({ description: 'The file that has the line. Absent: `text`.' })),
      blocks: Type.Optional(
        Type.Boolean({
          description: 'An access rule was not translated, so what it guards refuses traffic. These notes come first.',
        }),
      ),
    }),
  ),
  certificates: List(
    Type.Object({
      name: Type.String(),
      file: Type.String(),
      keyFile: Type.Optional(Type.String()),
      authority: Type.Boolean(),
    }),
  ),
  problems: List(ProblemSchema),
  yaml: Type.String({ description: 'The document; empty when there are problems.' }),
})
export const ApplyResult = Type.Object({
  revision: Type.Integer(),
  changed: Type.Boolean({ description: 'A revision was made.' }),
  changes: List(Change),
  plan: Type.Optional(Plan),
})
const Role = Type.Union([Type.Literal('node'), Type.Literal('witness')])
export const JoinToken = Type.Object({ token: Type.String(), role: Role, expiresEpochMs: EpochMs })
export const AuditView = Type.Object({
  index: Type.Integer(),
  atEpochMs: EpochMs,
  actor: Type.Object({ name: Type.String(), from: Type.String(), node: Type.String() }),
  action: Type.String(),
  detail: Type.String(),
  revision: Nullable(Type.Integer()),
})
const auditFilter = {
  who: Type.Optional(Type.String({ maxLength: 128, description: 'Name of the user.' })),
  action: Type.Optional(
    Type.String({ maxLength: 128, description: 'Such as `config.apply`; `config` is all that begin with it.' }),
  ),
  text: Type.Optional(Type.String({ maxLength: 200, description: 'Words that all occur in the entry.' })),
  since: Type.Optional(
    Type.Integer({ minimum: 0, description: 'From this instant on, milliseconds since the epoch.' }),
  ),
  until: Type.Optional(Type.Integer({ minimum: 0, description: 'Before this instant, milliseconds since the epoch.' })),
}
export const AuditQuery = Type.Object({ ...PageQuery.properties, ...auditFilter }, closed)
export const AuditExportQuery = Type.Object(
  {
    format: Type.Optional(Type.Union([Type.Literal('csv'), Type.Literal('jsonl')], { default: 'csv' })),
    ...auditFilter,
  },
  closed,
)
const LogLevel = Type.Union([Type.Literal('debug'), Type.Literal('info'), Type.Literal('warn'), Type.Literal('error')])
export const LogsQuery = Type.Object(
  {
    source: Type.Optional(
      Type.Union([Type.Literal('node'), Type.Literal('access')], {
        default: 'node',
        description: '`node`: what the node says. `access`: requests of clients, of listeners with an `accessLog`.',
      }),
    ),
    level: Type.Optional(LogLevel),
    component: Type.Optional(
      Type.Union([Type.Literal('heart'), Type.Literal('node')], {
        description: '`heart`: consensus and VIPs. `node`: everything else.',
      }),
    ),
    text: Type.Optional(Type.String({ maxLength: 200, description: 'Words that all occur in the line.' })),
    limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 2000, default: 200, description: 'Lines from before.' })),
  },
  closed,
)
export const LogLineView = Type.Object({
  atEpochMs: Nullable(EpochMs),
  level: Nullable(LogLevel),
  component: Type.String(),
  text: Type.String(),
  fields: Type.String({ description: 'Further fields as `name=value`, values as JSON.' }),
})
const Passphrase = Type.String({ minLength: 1, maxLength: 1024 })
export const BackupBody = Type.Object(
  {
    passphrase: Type.String({ minLength: 12, maxLength: 1024, description: 'Only who knows it can read the backup.' }),
  },
  closed,
)
export const RestoreQuery = Type.Object(
  { dryRun: Type.Optional(Type.Boolean({ description: 'Say what would change, and change nothing.' })) },
  closed,
)
export const RestoreBody = Type.Object(
  {
    backup: Type.String({ minLength: 1, description: 'The file, base64.' }),
    passphrase: Passphrase,
    replaceCertificates: Type.Optional(
      Type.Boolean({
        description:
          'Certificates that are there already are replaced by those of the backup. Default: they stay, since they may have been renewed.',
      }),
    ),
    users: Type.Optional(Type.Boolean({ description: 'Users that are not there are added. Default: true.' })),
    comment: Type.Optional(Type.String({ maxLength: 500, default: '' })),
  },
  closed,
)
const restoreAction = Type.Union([
  Type.Literal('added'),
  Type.Literal('replaced'),
  Type.Literal('kept'),
  Type.Literal('same'),
])
export const RestoreView = Type.Object({
  backup: Type.Object({
    madeBy: Type.String(),
    clusterId: Type.String(),
    revision: Type.Integer(),
    atEpochMs: EpochMs,
  }),
  changes: List(Change),
  certificates: List(
    Type.Object({
      name: Type.String(),
      kind: Type.Union([Type.Literal('key-pair'), Type.Literal('authority')]),
      action: restoreAction,
      notAfterEpochMs: EpochMs,
    }),
  ),
  users: List(Type.Object({ name: Type.String(), role: UserRole, action: restoreAction })),
  provider: Nullable(Type.Union([Type.Literal('added'), Type.Literal('kept'), Type.Literal('same')])),
  revision: Type.Integer({ description: 'In force now.' }),
  applied: Type.Boolean(),
})
const UpgradeNode = Type.Object({
  id: Type.String(),
  role: Role,
  version: Type.String({ description: 'Of the product; empty when it is not known.' }),
  commandLevel: Nullable(Type.Integer({ description: 'Highest level of replicated commands that it understands.' })),
  protocols: Nullable(Type.Object({ min: Type.Integer(), max: Type.Integer() })),
  protocol: Nullable(Type.Integer({ description: 'In use between it and this node.' })),
  connected: Type.Boolean(),
})
export const UpgradeView = Type.Object({
  level: Type.Integer({ description: 'Level of replicated commands in use: what older members understand, too.' }),
  target: Type.Integer({ description: 'Level after the upgrade is finished.' }),
  state: Type.Union([Type.Literal('current'), Type.Literal('ready'), Type.Literal('blocked')], {
    description: 'current: nothing to finish. ready: every member understands the target. blocked: see blockers.',
  }),
  blockers: List(Type.String()),
  nodes: List(UpgradeNode),
})
export const UserView = Type.Object({
  name: Type.String(),
  role: UserRole,
  mustChangePassword: Type.Boolean(),
  secondFactor: Type.Boolean(),
})
export const ApiTokenParameter = Type.Object({ id: Type.String({ maxLength: 32 }) })
export const ApiTokenBody = Type.Object(
  {
    name: Type.String({ pattern: userNamePattern, maxLength: 63 }),
    user: Type.Optional(Type.String({ minLength: 1, maxLength: 128, description: 'Whose it is. Default: yours.' })),
    role: Type.Optional(
      Type.Enum(['viewer', 'operator', 'administrator'], {
        description: "At most that of the user. Default: the user's.",
      }),
    ),
    readOnly: Type.Optional(Type.Boolean({ default: false, description: 'It changes nothing, whatever its role.' })),
    topics: Type.Optional(
      Type.Array(Type.String({ maxLength: 63 }), {
        maxItems: 50,
        description: 'What it may be used for, as `topics` of GET /tokens has it. Default: everything.',
      }),
    ),
    days: Type.Optional(
      Nullable(
        Type.Integer({
          minimum: 1,
          maximum: 365,
          description: 'Until it expires. Default: 90. null: never; for administrators.',
        }),
      ),
    ),
  },
  closed,
)
const apiTokenFields = {
  id: Type.String(),
  owner: Type.String(),
  name: Type.String(),
  role: UserRole,
  readOnly: Type.Boolean(),
  topics: List(Type.String()),
  createdBy: Type.String(),
  createdEpochMs: EpochMs,
  expiresEpochMs: Nullable(EpochMs),
  lastUsedEpochMs: Nullable(EpochMs),
} as const
export const ApiTokensView = Type.Object({ tokens: List(Type.Object(apiTokenFields)), topics: List(Type.String()) })
export const ApiTokenMade = Type.Object({ ...apiTokenFields, token: Type.String({ description: 'Shown this once.' }) })
const MemberHealth = Type.Union([
  Type.Literal('checking'),
  Type.Literal('up'),
  Type.Literal('down'),
  Type.Literal('draining'),
  Type.Literal('disabled'),
  Type.Literal('ejected'),
])
const ListenerCounters = Type.Object({
  name: Type.String(),
  connections: Type.Number(),
  connectionsTotal: Type.Number(),
  requestsTotal: Type.Number(),
  // Type.Tuple writes it as older drafts of JSON Schema do, which means something else to OpenAPI 3.1.
  responsesTotal: Type.Unsafe<readonly [number, number, number, number, number]>({
    type: 'array',
    items: { type: 'number' },
    minItems: 5,
    maxItems: 5,
    description: '1xx to 5xx.',
  }),
  bytesInTotal: Type.Number(),
  bytesOutTotal: Type.Number(),
  errorsTotal: Type.Record(Type.String(), Type.Number()),
  routing: Type.Optional(
    Type.Object({
      retriesTotal: Type.Number(),
      retriesRefusedTotal: Type.Number(),
      copiesTotal: Type.Number(),
      copiesSkippedTotal: Type.Number(),
    }),
  ),
  routes: Type.Optional(
    List(Type.Object({ name: Type.String(), requestsTotal: Type.Number(), errorsTotal: Type.Number() })),
  ),
  error: Type.String(),
})
const MemberCounters = Type.Object({
  pool: Type.String(),
  member: Type.String(),
  active: Type.Number(),
  requestsTotal: Type.Number(),
  connectFailuresTotal: Type.Number(),
  errorsTotal: Type.Number(),
  health: MemberHealth,
  healthSinceEpochMs: EpochMs,
  ejectionsTotal: Type.Optional(Type.Number()),
  lastProbe: Type.String(),
})
const AlarmCondition = Type.Enum([...conditions])
const AlarmSeverity = Type.Enum([...severities])
const AlarmAnswer = Type.Object({
  ok: Type.Boolean(),
  text: Type.String({ description: 'What the other side said, or why nothing reached it.' }),
  atEpochMs: EpochMs,
})
const CircuitState = [Type.Literal('closed'), Type.Literal('open'), Type.Literal('half-open')] as const
const BgpReport = Type.Object({
  state: Type.Union([Type.Literal('off'), Type.Literal('starting'), Type.Literal('running'), Type.Literal('failed')]),
  error: Type.String(),
  draining: Type.Boolean(),
  takesStrayAt: List(Type.String()),
  announced: List(Type.String()),
  routers: List(
    Type.Object({
      name: Type.String(),
      address: Type.String(),
      state: Type.String(),
      bfd: Type.Union([Type.Literal('up'), Type.Literal('down'), Type.Literal('none')]),
      routes: Type.Integer(),
      error: Type.String(),
    }),
  ),
})
const MachineFacts = Type.Object({
  version: Type.String(),
  slot: Type.String({ description: 'That runs, A or B; empty: not known.' }),
  otherVersion: Type.String({ description: 'In the other slot; empty: none, or not known.' }),
  failure: Type.String({ description: 'Of the last update, when it was given up: which release, and why.' }),
})
export const UpdateBundle = Type.Object({ version: Type.String(), sha256: Type.String(), bytes: Type.Integer() })
const UpdateMachine = Type.Object({
  id: Type.String(),
  role: Role,
  version: Type.String({ description: 'That it had when the update began.' }),
  step: Type.Union(
    [
      Type.Literal('waiting'),
      Type.Literal('fetching'),
      Type.Literal('ready'),
      Type.Literal('leaving'),
      Type.Literal('installing'),
      Type.Literal('restarting'),
      Type.Literal('done'),
      Type.Literal('failed'),
      Type.Literal('rolled-back'),
    ],
    {
      description:
        'leaving, installing and restarting: it has its turn, one machine at a time. rolled-back: the old release runs again, and the update has ended.',
    },
  ),
  percent: Type.Integer(),
  text: Type.String({ description: 'What it waits for, or why it ended.' }),
  atEpochMs: EpochMs,
})
export const UpdatesView = Type.Object({
  obstacle: Type.String({ description: 'Why nothing can be uploaded to this node; empty: it can.' }),
  bundle: Nullable(UpdateBundle),
  job: Nullable(
    Type.Object({
      id: Type.String(),
      version: Type.String(),
      sha256: Type.String(),
      bytes: Type.Integer(),
      allowDowngrade: Type.Boolean(),
      allowInterruption: Type.Boolean(),
      actor: Type.Object({ name: Type.String(), from: Type.String(), node: Type.String() }),
      atEpochMs: EpochMs,
      state: Type.Union([
        Type.Literal('running'),
        Type.Literal('done'),
        Type.Literal('stopped'),
        Type.Literal('cancelled'),
      ]),
      reason: Type.String(),
      endedEpochMs: EpochMs,
      machines: List(UpdateMachine),
    }),
  ),
  machines: List(
    Type.Object({ id: Type.String(), role: Role, reachable: Type.Boolean(), appliance: Nullable(MachineFacts) }),
  ),
})
export const UpdateBody = Type.Object(
  {
    sha256: Type.String({ pattern: '^[0-9a-f]{64}$', description: 'Of the release that was uploaded.' }),
    allowDowngrade: Type.Optional(
      Type.Boolean({ default: false, description: 'Also a release that is older than what runs.' }),
    ),
    allowInterruption: Type.Optional(
      Type.Boolean({
        default: false,
        description:
          'Also where clients are without the VIPs while a machine restarts, and with members that are degraded.',
      }),
    ),
    without: Type.Optional(
      Type.Array(Type.String({ minLength: 1, maxLength: 63 }), {
        maxItems: 1000,
        uniqueItems: true,
        description:
          'Members that are left out, by name. Every other one has to have said which release it has, and one that is no appliance never does.',
      }),
    ),
  },
  closed,
)
export const BundleParameter = Type.Object({ sha256: Type.String({ pattern: '^[0-9a-f]{64}$' }) })
export const WitnessBody = Type.Object(
  {
    machine: MachineFacts,
    step: Type.Optional(
      Type.Object(
        {
          updateId: Type.String({ maxLength: 64 }),
          step: UpdateMachine.properties.step,
          percent: Type.Integer({ minimum: 0, maximum: 100 }),
          text: Type.String({ maxLength: 4096 }),
        },
        closed,
      ),
    ),
  },
  closed,
)
const NodeReport = Type.Object({
  id: Type.String(),
  atEpochMs: EpochMs,
  startedEpochMs: EpochMs,
  revisionInForce: Type.Integer(),
  degraded: Type.String(),
  troubles: Type.Optional(
    List(
      Type.Object({ condition: AlarmCondition, object: Type.String(), severity: AlarmSeverity, detail: Type.String() }),
    ),
  ),
  alarms: Type.Optional(
    Type.Object({
      raised: List(Type.Object({ key: Type.String(), sinceEpochMs: EpochMs })),
      told: List(
        Type.Object({
          destination: Type.String(),
          alarms: List(Type.Object({ key: Type.String(), stage: Type.String() })),
          last: Nullable(AlarmAnswer),
        }),
      ),
    }),
  ),
  people: Type.Optional(
    List(
      Type.Object({
        user: Type.String(),
        window: Type.String(),
        draft: Nullable(Type.Object({ revision: Type.Integer(), changes: Type.Integer(), parts: List(Type.String()) })),
      }),
    ),
  ),
  appliance: Type.Optional(MachineFacts),
  appliedIndex: Type.Integer(),
  vips: List(
    Type.Object({
      name: Type.String(),
      address: Type.String(),
      state: Type.String(),
      sinceEpochMs: EpochMs,
      leaseRemainingMs: Type.Number(),
      drain: Type.Optional(Type.Object({ connections: Type.Integer(), remainingMs: Type.Number() })),
      error: Type.String(),
    }),
  ),
  bgp: Type.Optional(BgpReport),
  heard: Type.Optional(List(Type.Object({ id: Type.String(), agoMs: Type.Number() }))),
  listeners: List(ListenerCounters),
  members: List(MemberCounters),
  circuits: Type.Optional(List(Type.Object({ pool: Type.String(), state: Type.Union([...CircuitState]) }))),
  latencies: Type.Optional(
    List(Type.Object({ pool: Type.String(), p50Ms: Type.Number(), p90Ms: Type.Number(), p99Ms: Type.Number() })),
  ),
  restarts: Type.Optional(Type.Boolean({ description: 'Whatever started the node starts it again when it ends.' })),
  heartPid: Type.Optional(Type.Integer()),
  heartLoopGapMs: Type.Number(),
  heartLoopGapMaxMs: Type.Optional(Type.Number()),
  heartResidentBytes: Type.Number(),
  residentBytes: Type.Number(),
  version: Type.String(),
  stateHash: Type.String(),
})
export const NodeView = Type.Object({
  id: Type.String(),
  role: Role,
  address: Type.String(),
  apiAddress: Type.String(),
  voter: Type.Boolean(),
  leader: Type.Boolean(),
  self: Type.Boolean(),
  reachable: Type.Boolean(),
  lastHeardAgoMs: Nullable(Type.Number()),
  paths: Type.Optional(
    List(
      Type.Object({
        name: Type.String({ description: 'Interface of the answering node; main: all that there are.' }),
        address: Type.String(),
        up: Type.Boolean(),
        lastHeardAgoMs: Type.Number(),
        roundTripMs: Type.Number(),
      }),
    ),
  ),
  storage: Type.Optional(
    Type.Object(
      { state: Type.Union([Type.Literal('stalled'), Type.Literal('failing')]), forMs: Type.Number() },
      { description: 'Absent while its storage works. failing: writes end with an error, as on a full disk.' },
    ),
  ),
  matchIndex: Nullable(Type.Number()),
  report: Nullable(NodeReport),
})
const VipView = Type.Object({
  name: Type.String(),
  address: Type.String(),
  mode: Type.String(),
  group: Type.Optional(Type.String()),
  holder: Type.String(),
  holders: Type.Optional(List(Type.String())),
  draining: Type.Optional(
    List(
      Type.Object({
        node: Type.String({ description: 'A former holder that still serves established connections.' }),
        connections: Type.Integer(),
        remainingMs: Type.Number({ description: 'Until the connections that are left are reset.' }),
      }),
    ),
  ),
  sinceEpochMs: EpochMs,
  leaseRemainingMs: Type.Number(),
  error: Type.String(),
})
const ListenerView = Type.Object({
  name: Type.String(),
  address: Type.String(),
  port: Type.Integer(),
  portEnd: Type.Optional(Type.Integer({ description: 'Last port of a range.' })),
  protocol: Type.String(),
  connections: Type.Number(),
  requestsPerSecond: Type.Number(),
  bytesInPerSecond: Type.Number(),
  bytesOutPerSecond: Type.Number(),
  errorsPerSecond: Type.Number(),
  problems: List(Type.String()),
  errorsTotal: Type.Optional(
    Type.Record(Type.String(), Type.Number(), {
      description:
        'Answers that the nodes made themselves and connections they ended, by error code, since the start of each.',
    }),
  ),
  routes: Type.Optional(
    Type.Array(Type.Object({ name: Type.String(), requestsPerSecond: Type.Number(), errorsPerSecond: Type.Number() }), {
      description: 'Routes that are being taken: the others are not. Absent: not known.',
    }),
  ),
})
const MemberView = Type.Object({
  name: Type.String(),
  address: Type.String(),
  port: Type.Integer(),
  weight: Type.Integer(),
  health: MemberHealth,
  healthSinceEpochMs: EpochMs,
  lastProbe: Type.String(),
  weightFactor: Type.Optional(
    Type.Number({
      description: 'What it has of its weight now, below 1: it starts slowly, or is slower than the others.',
    }),
  ),
  active: Type.Number(),
  requestsPerSecond: Type.Number(),
  errorsPerSecond: Type.Number(),
})
const DiscoveryView = Type.Object({
  member: Type.String({
    description: 'The configured member. The members that it expands to are named `member@address`.',
  }),
  name: Type.String({ description: 'Its DNS name.' }),
  state: Type.Union([Type.Literal('pending'), Type.Literal('ok'), Type.Literal('failing')]),
  members: Type.Integer({ description: 'How many members it expands to.' }),
  error: Type.String({ description: 'Why it is failing. The last addresses stay in use.' }),
})
const PoolView = Type.Object({
  name: Type.String(),
  balance: Type.String(),
  requestsPerSecond: Type.Number(),
  active: Type.Number(),
  up: Type.Integer(),
  circuit: Type.Union([...CircuitState, Type.Literal('none')]),
  latency: Type.Union([Type.Object({ p50Ms: Type.Number(), p90Ms: Type.Number(), p99Ms: Type.Number() }), Type.Null()]),
  members: List(MemberView),
  discovery: Type.Optional(List(DiscoveryView)),
})
const TrafficPoint = Type.Object({
  atEpochMs: EpochMs,
  requestsPerSecond: Type.Number(),
  errorsPerSecond: Type.Number(),
  bytesInPerSecond: Type.Number(),
  bytesOutPerSecond: Type.Number(),
  connections: Type.Number(),
})
export const ClusterOverview = Type.Object({
  clusterId: Type.String(),
  self: Type.String(),
  atEpochMs: EpochMs,
  revision: Type.Integer(),
  leader: Type.String(),
  term: Type.Integer(),
  quorum: Type.Boolean(),
  dynamicQuorum: Type.Optional(
    Type.Object(
      {
        state: Type.Union([Type.Literal('anchored'), Type.Literal('alone'), Type.Literal('blocked')]),
        anchor: Type.String(),
      },
      {
        description:
          'Present while the cluster has an anchor node, without which no leader is elected. anchored: it survives another failure. alone: it is this node and serves without a majority; `quorum` is false. blocked: it is unreachable, see `POST /quorum/override`.',
      },
    ),
  ),
  timing: Type.Optional(
    Type.Object(
      {
        profile: Type.Union([Type.Literal('balanced'), Type.Literal('fast'), Type.Literal('wan')]),
        heartbeatMs: Type.Number(),
        minElectionMs: Type.Number(),
        maxElectionMs: Type.Number(),
        leaseMs: Type.Number(),
      },
      { description: 'The timing in force: an election begins after `minElectionMs` to `maxElectionMs` of silence.' },
    ),
  ),
  pair: Type.Optional(
    Type.Object(
      {
        state: Type.Union([Type.Literal('together'), Type.Literal('asking'), Type.Literal('alone')]),
        obstacle: Type.String(),
      },
      {
        description:
          'With `failover.pair`, while the other node is silent. alone: this one answers for the VIPs without a majority. `obstacle`: why it does not.',
      },
    ),
  ),
  nodes: List(NodeView),
  vips: List(VipView),
  listeners: List(ListenerView),
  pools: List(PoolView),
  expiring: Type.Optional(
    List(
      Type.Object({
        name: Type.String(),
        kind: Type.Union([Type.Literal('key-pair'), Type.Literal('authority')]),
        state: Type.Union([Type.Literal('soon'), Type.Literal('urgent'), Type.Literal('expired')]),
        notAfterEpochMs: EpochMs,
        what: Type.String(),
      }),
    ),
  ),
  traffic: List(TrafficPoint),
})

export const LiveQuery = Type.Object({
  changes: Type.Optional(
    Type.Boolean({
      description:
        'After the first overviews `changes` follow, with only those listeners and pools that are not as they were. For large configurations.',
    }),
  ),
})

const DrillKind = Type.Union([
  Type.Literal('hand-over'),
  Type.Literal('data-plane-kill'),
  Type.Literal('data-plane-freeze'),
  Type.Literal('service-kill'),
])
export const DrillBody = Type.Object({ drill: DrillKind }, closed)
export const DrillParameter = Type.Object({ id: Type.String({ maxLength: 36 }) })
export const DrillStarted = Type.Object({ id: Type.String() })
const DrillReportFields = {
  kind: Type.Literal('haechi-drill'),
  id: Type.String(),
  drill: DrillKind,
  clusterId: Type.String(),
  atEpochMs: EpochMs,
  by: Type.String(),
  version: Type.String(),
  vip: Type.String(),
  listener: Type.String(),
  holder: Type.String(),
  observer: Type.String(),
  problem: Type.String({ description: 'Why there are no figures, or empty.' }),
  blackoutMs: Nullable(Type.Number({ description: 'Longest time without an answer.' })),
  dualHolderMs: Nullable(
    Type.Number({
      description: 'How long the former holder still claimed the VIP. Null: nothing can be seen of that.',
    }),
  ),
  asked: Type.Integer(),
  unanswered: Type.Integer(),
  failed: Type.Number(),
  underWay: Nullable(Type.Number()),
  sessions: Type.Object({ before: Type.Integer(), kept: Type.Integer() }),
  timeline: List(
    Type.Object({
      atMs: Type.Number(),
      what: Type.Union([
        Type.Literal('struck'),
        Type.Literal('silent'),
        Type.Literal('taken-over'),
        Type.Literal('served'),
        Type.Literal('returned'),
      ]),
      node: Type.String(),
    }),
  ),
}
const DrillReport = Type.Object(DrillReportFields)
export const SignedDrillReport = Type.Object({
  ...DrillReportFields,
  signature: Type.Object({ authority: Type.String(), value: Type.String() }),
})
export const DrillsView = Type.Object({
  drills: List(
    Type.Object({ drill: DrillKind, what: Type.String(), traffic: Type.String(), obstacles: List(Type.String()) }),
  ),
  running: Nullable(
    Type.Object({
      id: Type.String(),
      drill: DrillKind,
      by: Type.String(),
      holder: Type.String(),
      observer: Type.String(),
      startedEpochMs: EpochMs,
      struckEpochMs: Nullable(EpochMs),
    }),
  ),
  reports: List(DrillReport),
})

const AlarmObject = Type.String({
  maxLength: 200,
  pattern: '^[!-~ ]*$',
  description: 'As GET /alarms has it: a name; of members `pool/member`.',
})
/** One line. */
const AlarmComment = Type.Optional(Type.String({ maxLength: 300, pattern: '^[^\\p{Cc}]*$', default: '' }))
export const AcknowledgeBody = Type.Object(
  { condition: AlarmCondition, object: AlarmObject, comment: AlarmComment },
  closed,
)
export const SilenceBody = Type.Object(
  {
    condition: AlarmCondition,
    object: Type.Optional(AlarmObject),
    minutes: Type.Integer({ minimum: 1, maximum: 43_200, description: 'Until then nobody is told; at most 30 days.' }),
    comment: AlarmComment,
  },
  closed,
)
export const SilenceParameter = Type.Object({ id: Type.String({ maxLength: 36 }) })
export const AlarmTestBody = Type.Object({ destination: Name }, closed)
export const AlarmTestResult = Type.Object({ ok: Type.Boolean(), answer: Type.String(), node: Type.String() })
export const AlarmSilence = Type.Object({
  id: Type.String(),
  condition: AlarmCondition,
  object: Type.String({ description: 'Empty: of all objects.' }),
  untilEpochMs: EpochMs,
  by: Type.String(),
  atEpochMs: EpochMs,
  comment: Type.String(),
})
const AlarmView = Type.Object({
  condition: AlarmCondition,
  object: Type.String(),
  severity: AlarmSeverity,
  detail: Type.String(),
  title: Type.String(),
  next: Type.String({ description: 'What to do next.' }),
  sinceEpochMs: EpochMs,
  clearedEpochMs: Nullable(EpochMs),
  acknowledged: Nullable(Type.Object({ by: Type.String(), atEpochMs: EpochMs, comment: Type.String() })),
  silenced: Type.Boolean(),
})
export const AlarmsView = Type.Object({
  present: List(AlarmView),
  recent: List(AlarmView),
  silences: List(AlarmSilence),
  destinations: List(
    Type.Object({
      name: Type.String(),
      kind: Type.Union([Type.Literal('webhook'), Type.Literal('mail'), Type.Literal('syslog')]),
      to: Type.String(),
      minimumSeverity: AlarmSeverity,
      last: Nullable(AlarmAnswer),
    }),
  ),
  node: Type.String(),
  teller: Type.String({ description: 'Node that tells the destinations; empty: nobody leads.' }),
})

/** Largest text of PEM in a request, characters. */
const maxPem = 262_144
const Pem = (description: string) => Type.String({ maxLength: maxPem, description })
export const CertificateBody = Type.Object(
  {
    kind: Type.Optional(
      Type.Union([Type.Literal('key-pair'), Type.Literal('authority')], {
        default: 'key-pair',
        description: 'key-pair: a certificate with its private key. authority: certificates to verify others with.',
      }),
    ),
    certificate: Type.Optional(
      Pem(
        'key-pair: PEM (or base64 of DER or P7B) of the certificate and its intermediates, in any order. Left out: those that are stored already.',
      ),
    ),
    key: Type.Optional(
      Type.String({
        maxLength: 32_768,
        description:
          'key-pair: PEM (or base64 of DER) of the private key (RSA, EC, Ed25519). Write-only. Left out: the one among the certificates, else the one that is stored already.',
      }),
    ),
    passphrase: Type.Optional(
      Type.String({ maxLength: 1024, description: 'Of an encrypted key or of the PKCS#12 file. Not stored.' }),
    ),
    pkcs12: Type.Optional(Pem('key-pair: base64 of a PKCS#12 file with certificate and key.')),
    ocspResponse: Type.Optional(
      Pem(
        'key-pair: base64 of an OCSP response (DER) to staple; empty: none. Left out: none for a new certificate, else the one that is stored.',
      ),
    ),
    ocspFetch: Type.Optional(
      Type.Boolean({
        description:
          'key-pair: whether the cluster asks the responder that the certificate names (plain HTTP) for OCSP responses to staple. Left out: true for a new certificate, else as before.',
      }),
    ),
    certificates: Type.Optional(Pem('authority: PEM of one or more CA certificates.')),
    revocations: Type.Optional(Pem('authority: PEM of revocation lists. Left out: none.')),
  },
  closed,
)
const CertificateFacts = Type.Object({
  subject: Type.String(),
  issuer: Type.String(),
  names: List(Type.String()),
  notBeforeEpochMs: EpochMs,
  notAfterEpochMs: EpochMs,
  fingerprint: Type.String({ description: 'SHA-256, hexadecimal.' }),
  serialNumber: Type.String(),
  keyType: Type.String(),
})
const certificateVersion = {
  version: Type.Integer({ description: 'Rises with every replacement; the entity tag.' }),
  updatedEpochMs: EpochMs,
  state: Type.Union([
    Type.Literal('ok'),
    Type.Literal('soon'),
    Type.Literal('urgent'),
    Type.Literal('expired'),
    Type.Literal('not-yet-valid'),
  ]),
  notAfterEpochMs: EpochMs,
  certificates: List(CertificateFacts),
}
const certificateFields = {
  name: Type.String(),
  kind: Type.Union([Type.Literal('key-pair'), Type.Literal('authority')]),
  ...certificateVersion,
  revocationLists: Type.Integer(),
  revocationsNextUpdateEpochMs: Nullable(EpochMs),
  ocspFetch: Type.Boolean(),
  ocsp: Nullable(Type.Object({ thisUpdateEpochMs: EpochMs, nextUpdateEpochMs: Nullable(EpochMs) })),
  usedBy: List(
    Type.String({
      description:
        'JSON pointer of a field of the configuration in force; `/provider/authority`: of the identity provider.',
    }),
  ),
}
export const CertificateView = Type.Object(certificateFields)
export const CertificateDetail = Type.Object({
  ...certificateFields,
  pem: Type.String({ description: 'PEM: the chain, or the authorities. Never a key.' }),
  revocations: Type.String({ description: 'PEM: revocation lists.' }),
  replaced: Nullable(
    Type.Object(certificateVersion, {
      description: 'The version that this one has replaced: it is kept with its key and can be put back. Null: none.',
    }),
  ),
  warnings: Type.Optional(List(Type.String({ description: 'A current problem, such as a missing root.' }))),
})
export const CertificateResult = Type.Object({
  certificate: CertificateView,
  warnings: List(Type.String({ description: 'What an operator should know and may intend.' })),
  lostHosts: Type.Array(
    Type.Object({
      host: Type.String(),
      field: Type.String({ description: 'JSON pointer of the host of a route, or of the listener.' }),
    }),
    {
      description:
        "Hosts that listeners serve, which the certificate before was for and none of the listener's is now; at most 100.",
    },
  ),
  endsEarlier: Type.Boolean({ description: 'It ends before the one that it replaces.' }),
  isFinal: Type.Boolean({
    description:
      'The version that it replaces is lost with its key: such are kept only once an upgrade from a version that did not is finished.',
  }),
})
export const CertificateQuery = Type.Object(
  {
    dryRun: Type.Optional(
      Type.Boolean({
        description:
          'Changes nothing and says what would change. The ETag is that of the certificate in place: send it as If-Match with the change.',
      }),
    ),
  },
  closed,
)

const SessionFilterFields = {
  pool: Type.Optional(Type.String({ minLength: 1, maxLength: 63, description: 'Name of the pool.' })),
  member: Type.Optional(Type.String({ minLength: 1, maxLength: 63, description: 'Name of the member; needs `pool`.' })),
  client: Type.Optional(Type.String({ minLength: 1, maxLength: 128, description: 'One client, as it is listed.' })),
  key: Type.Optional(
    Type.String({ minLength: 1, maxLength: 128, description: 'How the client begins: of an address, or of a hash.' }),
  ),
  value: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 4096,
      description: 'Whole value of the cookie or header field; needs `pool`.',
    }),
  ),
} as const
export const SessionFilter = Type.Object(SessionFilterFields, closed)
export const SessionQuery = Type.Object(
  {
    ...SessionFilterFields,
    after: Type.Optional(Type.Integer({ minimum: 0, description: '`next` of the page before.' })),
    limit: Type.Optional(Type.Integer({ minimum: 1, maximum: 1000, default: 50 })),
  },
  closed,
)
export const SessionPurgeQuery = Type.Object(
  { ...SessionFilterFields, all: Type.Optional(Type.Boolean({ description: 'Every entry of every pool.' })) },
  closed,
)
const SessionEntryView = Type.Object({
  key: Type.String(),
  pool: Type.String(),
  type: Type.String(),
  client: Type.String(),
  member: Type.String(),
  remainingMs: Nullable(Type.Number()),
})
export const SessionEntriesView = Type.Object({
  entries: List(SessionEntryView),
  next: Nullable(Type.Integer()),
  total: Type.Integer(),
})
export const SessionPurgeView = Type.Object({ removed: Type.Integer() })

export const HistoryQuery = Type.Object(
  {
    series: Type.String({ maxLength: 80, description: '`cluster`, `node`, `listener/NAME` or `pool/NAME`.' }),
    range: Type.Optional(
      Type.String({
        maxLength: 12,
        default: '1h',
        description: 'How far back: 10 seconds to 30 days, such as `5m`, `24h` or `7d`.',
      }),
    ),
    until: Type.Optional(
      Type.Integer({
        minimum: 1e12,
        maximum: 1e14,
        description: 'End of the range, milliseconds since the epoch; now, if left out.',
      }),
    ),
  },
  closed,
)
export const HistoryView = Type.Object({
  series: Type.String(),
  node: Type.String({ description: 'Node that recorded it, and answers.' }),
  sinceEpochMs: Nullable(Type.Number({ description: 'When its data begin; null: there are none.' })),
  fromEpochMs: EpochMs,
  stepMs: Type.Integer({ description: 'From one value to the next: a second, a minute, 5 or 15 minutes.' }),
  values: Type.Record(Type.String(), List(Nullable(Type.Number())), {
    description: 'By quantity a value for each step; null: a gap.',
  }),
})

/** What has a name of its own in the OpenAPI document: generated clients have a type for each. */
const named = {
  ConfigurationDocument,
  Vip,
  Pool,
  Listener,
  AccessList,
  ApiProblem,
  SessionInfo,
  ConfigView,
  RevisionSummary,
  DiffView,
  ValidateResult,
  ApplyResult,
  RouteTestView,
  ImportView,
  JoinToken,
  AuditView,
  UpgradeView,
  UpdatesView,
  UserView,
  ClusterOverview,
  NodeView,
  DrillReport,
  DrillsView,
  AlarmsView,
  CertificateView,
  CertificateDetail,
  SessionEntriesView,
  HistoryView,
  Change,
  Plan,
  Problem: ProblemSchema,
}
const inputs = {
  ConfigurationInput: ConfigurationDocument,
  VipInput: Vip,
  PoolInput: Pool,
  ListenerInput: Listener,
  AccessListInput: AccessList,
}

type Schema = Readonly<Record<string, unknown>>

/** A copy with references in the place of all that has a name. `copy`: of the rest. */
function referring(
  schema: unknown,
  names: ReadonlyMap<unknown, string>,
  copy: (schema: Schema) => Schema = (same) => same,
): unknown {
  const within = (value: unknown): unknown => {
    const name = names.get(value)
    if (name !== undefined) return { $ref: `${name}#` }
    if (Array.isArray(value)) return value.map(within)
    return typeof value === 'object' && value !== null
      ? copy(Object.fromEntries(Object.entries(value).map(([key, child]) => [key, within(child)])))
      : value
  }
  // Itself it is not replaced.
  return typeof schema === 'object' && schema !== null
    ? copy(Object.fromEntries(Object.entries(schema).map(([key, child]) => [key, within(child)])))
    : schema
}

const namesOf = (schemas: object): ReadonlyMap<unknown, string> =>
  new Map(Object.entries(schemas).map(([name, schema]) => [schema, name]))
const names = namesOf(named)

/** Nobody has to write what has a default. */
function withoutDefaulted(schema: Schema): Schema {
  const { required, properties, ...rest } = schema as {
    readonly required?: readonly string[]
    readonly properties?: Readonly<Record<string, object>>
  }
  if (properties === undefined || !Array.isArray(required)) return schema
  return { ...rest, properties, required: required.filter((key) => !('default' in properties[key]!)) }
}

/** The components of the OpenAPI document. */
export const namedSchemas: readonly object[] = [
  ...Object.entries(named).map(([$id, schema]) => ({ ...(referring(schema, names) as object), $id })),
  ...Object.entries(inputs).map(([$id, schema]) => ({
    ...(referring(schema, namesOf(inputs), withoutDefaulted) as object),
    $id,
  })),
]

/** Answers of a route, by the names of what is in them. */
export function answersByName(response: unknown): object {
  return referring(response, names) as object
}

type DeepReadonly<T> = T extends object ? { readonly [K in keyof T]: DeepReadonly<T[K]> } : T
/** `true` when the schema and the type of types.ts describe the same values, else a type that `true` does not fit. */
type Same<S extends TSchema, T> = [DeepReadonly<Static<S>>] extends [DeepReadonly<T>]
  ? [DeepReadonly<T>] extends [DeepReadonly<Static<S>>]
    ? true
    : { readonly notInSchema: T }
  : { readonly notInTypes: Static<S> }

/** Checked by the compiler only. @public */
export const schemasMatchTypes: readonly [
  Same<typeof ApiProblem, api.ApiProblem>,
  Same<typeof SessionInfo, api.SessionInfo>,
  Same<typeof ConfigView, api.ConfigView>,
  Same<typeof RevisionSummary, api.RevisionSummary>,
  Same<typeof DiffView, api.DiffView>,
  Same<typeof ValidateResult, api.ValidateResult>,
  Same<typeof ScheduleView, api.ScheduleView>,
  Same<typeof ScheduleDetail, api.ScheduleDetail>,
  Same<typeof RouteTestView, api.RouteTestView>,
  Same<typeof ImportView, api.ImportView>,
  Same<typeof VipAddressView, api.VipAddressView>,
  Same<typeof TriedMemberView, api.TriedMemberView>,
  Same<typeof TestRequestView, api.TestRequestView>,
  Same<typeof ApplyResult, api.ApplyResult>,
  Same<typeof JoinToken, api.JoinToken>,
  Same<typeof JoinSecretMade, api.JoinSecretMade>,
  Same<typeof AuditView, api.AuditView>,
  Same<typeof UpgradeView, api.UpgradeView>,
  Same<typeof UpdatesView, api.UpdatesView>,
  Same<typeof DrillsView, api.DrillsView>,
  Same<typeof AlarmsView, api.AlarmsView>,
  Same<typeof UserView, api.UserView>,
  Same<typeof SignInView, api.SignInView>,
  Same<typeof ProviderView, api.ProviderView>,
  Same<typeof ProviderOffer, api.ProviderOffer>,
  Same<typeof SecondFactorView, api.SecondFactorView>,
  Same<typeof SecondFactorOffer, api.SecondFactorOffer>,
  Same<typeof ApiTokensView, api.ApiTokensView>,
  Same<typeof ApiTokenMade, api.ApiTokenMade>,
  Same<typeof SessionEntriesView, api.SessionEntriesView>,
  Same<typeof SessionPurgeView, api.SessionPurgeView>,
  Same<typeof HistoryView, api.HistoryView>,
  Same<typeof NodeView, api.NodeView>,
  Same<typeof ClusterOverview, api.ClusterOverview>,
  Same<typeof CertificateDetail, api.CertificateDetail>,
  Same<typeof CertificateResult, api.CertificateResult>,
  Same<typeof RestoreView, api.RestoreView>,
  Same<typeof LogLineView, api.LogLine>,
] = [
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
  true,
]
