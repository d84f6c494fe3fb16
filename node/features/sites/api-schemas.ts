/** Schemas for listing, publishing, changing and testing sites. */
import { Type } from 'typebox'
import { durationPattern, Name, Port } from '../../config/schema/base/parts.ts'
import { closed, ClosedObject, CodedMessage, List, Nullable, OneOf, type Shape } from '../../observe/schema-kit.ts'
import { defaultDrainMinutes } from './drain.ts'

export const HostParameter = Type.Object({ host: Type.String({ minLength: 1, maxLength: 253 }) })

const SiteListener = Type.Object({
  name: Type.String(),
  protocol: OneOf(['http', 'https']),
  address: Type.String({ description: 'The address of the listener, or of its VIP.' }),
  port: Type.Integer(),
  routes: List(Type.String({ description: 'Name of a route that lists the host, in the order of the listener.' })),
})
export type SiteListener = Shape<typeof SiteListener>

export type { SiteCertificate, SiteStatus, SiteTraffic } from './api-status-schemas.ts'

export const Site = Type.Object({
  host: Type.String({ description: 'In lower case. It may start with `*.`.' }),
  aliasOf: Type.Optional(Type.String({ description: 'The first name of the site, if this is a further one.' })),
  url: Type.String({ description: 'The URL on the first listener.' }),
  /** Listeners that forward to a pool come first, and among them HTTPS. */
  listeners: List(SiteListener),
  pools: List(Type.String()),
  disabled: Type.Optional(
    Type.Boolean({ description: 'true: the routes that would serve it, or their listeners, are disabled.' }),
  ),
  maintenance: Type.Optional(Type.Boolean({ description: 'true: a route of the site is in maintenance.' })),
  poolsInMaintenance: Type.Optional(List(Type.String({ description: 'A pool whose own maintenance mode is on.' }))),
})
export type Site = Shape<typeof Site>

const Text = (description: string, maxLength = 300) => Type.String({ maxLength, description })
const OptionalText = (description: string, maxLength?: number) => Type.Optional(Text(description, maxLength))

const NewAccount = Type.Object(
  {
    agreeToTerms: Type.Boolean({ description: 'Accepts the terms of service of the CA. Must be true.' }),
    email: OptionalText('Contact address that is given to the CA.', 320),
    directory: OptionalText('URL of the ACME directory. Default: Let’s Encrypt.', 2000),
    authority: OptionalText(
      'The CA in the store that issued the ACME server’s certificate. Default: the system’s CAs.',
    ),
  },
  { ...closed, description: 'Adds an account, unless one has these values. Only administrators can add one.' },
)

export const PublishBody = ClosedObject({
  hosts: Type.Array(Text('A DNS name, `*.` and a suffix, or a URL without a path.'), { minItems: 1, maxItems: 100 }),
  servers: Type.Array(Text('An IP address or DNS name, with an optional scheme and port.'), {
    minItems: 1,
    maxItems: 256,
  }),
  certificate: OptionalText('Name of a stored or managed certificate. Set it, `acme` or `tls: false`.', 63),
  acme: Type.Optional(
    Type.Object(
      {
        account: OptionalText('Name of the account. Default: the only one.'),
        newAccount: Type.Optional(NewAccount),
        dnsProvider: OptionalText('Name of the DNS provider, for the DNS-01 challenge.'),
      },
      { ...closed, description: 'Orders a certificate for the hosts.' },
    ),
  ),
  tls: Type.Optional(Type.Boolean({ description: 'false: the site is served by plain HTTP only.' })),
  vip: OptionalText('Name of the VIP. Default: the only one.', 63),
  address: OptionalText('Instead of `vip`: an address on which every node listens.', 45),
  newVip: OptionalText('Instead of `vip`: the address of a VIP to add, with an optional prefix length.', 49),
  httpsPort: Type.Optional(Port('Default: 443.')),
  httpPort: Type.Optional(Port('Default: 80.')),
  redirect: Type.Optional(Type.Boolean({ description: 'false: HTTP is not redirected to HTTPS.' })),
  healthPath: OptionalText('Path that must return 200-399. Default: `/` must return a status below 500.', 2048),
  serverTls: Type.Optional(
    Type.Object(
      {
        verify: Type.Optional(Type.Boolean()),
        authority: Type.Optional(Name),
        serverName: OptionalText('The name in the certificates of the servers.'),
      },
      { ...closed, description: 'For https servers: these fields of the pool’s `tls`.' },
    ),
  ),
  monitor: Type.Optional(
    Type.Object(
      { authority: OptionalText('The stored CA that the monitor trusts. Default: the system’s CAs.', 63) },
      { ...closed, description: 'Adds a synthetic monitor of `healthPath` or `/`.' },
    ),
  ),
  bypass: Type.Optional(
    Type.Array(Name, { maxItems: 100, description: 'Routes that restrict these hosts now, and no longer should.' }),
  ),
})
export type PublishBody = Shape<typeof PublishBody>

export const PreviewBody = ClosedObject({
  ...PublishBody.properties,
  certificateHosts: Type.Optional(
    Type.Array(Type.String({ maxLength: 300 }), {
      maxItems: 1000,
      description: 'The names in `certificate`, if it is not uploaded yet.',
    }),
  ),
})
export type PreviewBody = Shape<typeof PreviewBody>

export const SitePreview = Type.Object({
  revision: Type.Integer({ description: 'Send it as If-Match to publish what was previewed.' }),
  host: Type.String({ description: 'The first host, as it is stored.' }),
  url: Type.String(),
  listener: Type.String({ description: 'Name of the listener that forwards to the servers.' }),
  steps: List(Type.String({ description: 'What is added.' })),
  stepsCoded: Type.Optional(List(CodedMessage)),
  warnings: List(
    Type.String({
      description: 'How existing routes and the site affect each other, or a server whose certificate is rejected.',
    }),
  ),
  warningsCoded: Type.Optional(List(CodedMessage)),
  rejectsServers: Type.Optional(
    Type.Boolean({ description: 'true: verification fails for every HTTPS server that was tried, up to 8.' }),
  ),
})
export type SitePreview = Shape<typeof SitePreview>

export const SiteTestQuery = ClosedObject({ listener: OptionalText('Default: the first listener of the site.', 63) })

const TestState = OneOf(['ok', 'warning', 'pending', 'failed'], {
  description: 'pending: the certificate has not been issued yet.',
})
const SiteCheck = Type.Object({
  name: OneOf(['certificate', 'response', 'redirect']),
  state: TestState,
  detail: Type.String(),
  detailCoded: CodedMessage,
})
export type SiteCheck = Shape<typeof SiteCheck>

export const SiteTest = Type.Object({
  /** The worst state of the checks. */
  state: TestState,
  url: Type.String(),
  node: Type.String({ description: 'The node that sent the request.' }),
  address: Type.String({ description: 'Where it was sent. The host name is not resolved.' }),
  status: Type.Integer({ description: '0: there was no response.' }),
  checks: List(SiteCheck),
})
export type SiteTest = Shape<typeof SiteTest>

const { hosts, servers, acme, bypass, address, newVip, httpPort, httpsPort } = PublishBody.properties
const Path = Text('A path prefix, such as `/api`.', 2048)

const PathRule = Type.Object(
  {
    path: Text('A path prefix, such as `/api`. With `redirect`, `/` is only the front page.', 2048),
    pool: Type.Optional(Text('Forwards to this pool.', 63)),
    servers: Type.Optional(servers),
    replacePrefix: Type.Optional(
      Text('What the servers get in place of `path`; `/` strips it. Left out: as before.', 2048),
    ),
    redirect: Type.Optional(Text('Redirects to this URL or path.', 2048)),
    permanent: Type.Optional(Type.Boolean({ description: 'true: the redirect has status 301 instead of 302.' })),
    keepPath: Type.Optional(Type.Boolean({ description: 'true: the redirect keeps the rest of the path.' })),
    status: Type.Optional(Type.Integer({ minimum: 400, maximum: 599, description: 'Refuses with this status.' })),
  },
  { ...closed, description: 'Has exactly one of `pool`, `servers`, `redirect` and `status`.' },
)
export type PathRule = Shape<typeof PathRule>

const PathLimits = Type.Object(
  {
    path: Path,
    timeout: Type.Optional(
      Type.String({
        pattern: `^$|${durationPattern}`,
        description: 'How long a server may be silent: `timeouts.serverIdle`. Empty: as without the path.',
      }),
    ),
    maxRequestBodyBytes: Type.Optional(
      Type.Integer({
        minimum: 0,
        description:
          'Raises a lower limit of the listener or route to this. To set or remove a limit, use `pathPolicies`.',
      }),
    ),
  },
  { ...closed, description: 'The timeout and body limit of a path.' },
)

/** The rest is validated with the document. */
const PathPolicy = Type.Object(
  {
    path: Path,
    deny: Type.Optional(Type.Boolean()),
    except: Type.Optional(Type.Array(Text('A guard.', 63), { maxItems: 16 })),
  },
  { additionalProperties: true, description: 'As in `sites[].paths`.' },
)

const certificate = OptionalText('Name of a stored or managed certificate.', 63)
const alone = 'It cannot be combined with other changes.'
const force = Type.Optional(
  Type.Boolean({ description: 'true: applies the change even if no new server passes its check.' }),
)

export const EditBody = ClosedObject({
  hosts: Type.Optional(hosts),
  servers: Type.Optional(servers),
  pool: OptionalText('Instead of `servers`: moves the site to this pool.', 63),
  drain: OptionalText(
    `With \`servers\`: how long sticky visitors stay on the old servers. With 0s they move at once. Left out: ${defaultDrainMinutes}m.`,
    20,
  ),
  force,
  certificate: Type.Optional(Text('Name of the stored or managed certificate to serve from now on.', 63)),
  acme,
  rules: Type.Optional(
    Type.Array(PathRule, { maxItems: 50, description: 'Each adds or replaces the rule for its path.' }),
  ),
  removeRules: Type.Optional(Type.Array(Path, { maxItems: 50 })),
  pathLimits: Type.Optional(PathLimits),
  authProviders: Type.Optional(
    Type.Object(
      {},
      {
        additionalProperties: true,
        description:
          'Replaces that section of the document in the same revision, for a policy that needs a new provider or password.',
      },
    ),
  ),
  pathPolicies: Type.Optional(
    Type.Array(PathPolicy, {
      maxItems: 256,
      description: 'Replaces the policies of the site’s `paths`, before `rules` apply. Their targets stay.',
    }),
  ),
  sticky: Type.Optional(OneOf(['cookie', 'source', 'none'], { description: 'What keeps a client on one server.' })),
  healthPath: OptionalText('Path that must return 200-399. Empty: `/` must return a status below 500.', 2048),
  errorPage: Type.Optional(
    ClosedObject({
      body: Text('The page for errors that Haechi generates. Empty: removes the page.', 65_536),
      contentType: Type.Optional(Text('Default: that of the page that it replaces, or HTML.', 128)),
      variables: Type.Optional(
        Type.Boolean({
          description:
            'Whether the page has `$status` and `$request_id`. Default: as the page that it replaces, or false.',
        }),
      ),
      statuses: Type.Optional(
        Type.Array(Type.Integer({ minimum: 400, maximum: 599 }), {
          minItems: 1,
          maxItems: 16,
          description: 'Default: 502, 503 and 504; for a removal, all.',
        }),
      ),
    }),
  ),
  https: Type.Optional(
    Type.Object(
      {
        redirect: Type.Boolean({ description: 'true: HTTP is redirected to HTTPS. false: it serves the site.' }),
        certificate,
        acme,
        httpsPort,
        httpPort,
      },
      { ...closed, description: `The certificate and ports are for a protocol that the site lacks. ${alone}` },
    ),
  ),
  addAddress: Type.Optional(
    Type.Object(
      {
        vip: OptionalText('Name of the VIP. Default: the present address, for a further port.', 63),
        address,
        newVip,
        httpsPort: Type.Optional(Port('Default: as on the present address.')),
        httpPort: Type.Optional(Port('Default: as on the present address.')),
      },
      { ...closed, description: `Serves the site there too, with its guards and rules. ${alone}` },
    ),
  ),
  removeAddress: OptionalText(`An address or the name of a VIP, with an optional port. ${alone}`),
  redirectTo: OptionalText(
    `Redirects all names with 301 to this host, and keeps path and query. Empty: ends that. ${alone}`,
  ),
  redirectFrom: Type.Optional(
    Type.Object(
      { hosts, certificate, acme },
      { ...closed, description: `Redirects these names, which are no other site, to this site. ${alone}` },
    ),
  ),
  bypass,
})
export type EditBody = Shape<typeof EditBody>

export const MaintenanceBody = ClosedObject({
  enabled: Type.Boolean(),
  allow: Type.Optional(
    Type.Array(Text('An address or network (CIDR).', 49), {
      maxItems: 256,
      description: 'Clients that pass. Left out: as before.',
    }),
  ),
  body: Type.Optional(Text('The HTML page. Empty: the default page. Left out: as before.', 16_384)),
})
export type MaintenanceBody = Shape<typeof MaintenanceBody>

const Clients = (description: string) =>
  Type.Optional(
    Type.Array(Text('An address, a network (CIDR) or the name of an access list.', 63), {
      maxItems: 1024,
      description,
    }),
  )

export const AccessBody = ClosedObject({
  path: OptionalText('A path prefix, such as `/admin`. Left out: the whole site.', 2048),
  allow: Clients('Added to the allowed clients. Once there is one, all others get 403.'),
  deny: Clients('Added to the clients that get 403.'),
  removeAllow: Clients('No longer allowed. Removing the last one is refused, because it would admit everybody.'),
  removeDeny: Clients('No longer denied.'),
  clear: Type.Optional(Type.Boolean({ description: 'true: first removes all allowed and denied clients.' })),
})
export type AccessBody = Shape<typeof AccessBody>

export const CanaryBody = ClosedObject({
  pool: OptionalText('Name of the canary pool. Set it or `servers`.', 63),
  servers: Type.Optional(servers),
  force,
  percent: Type.Number({ minimum: 0, maximum: 100, description: 'Its share of the requests, in steps of 0.1.' }),
  finish: Type.Optional(
    Type.Boolean({ description: 'true ends the split: with 100 the pool replaces the others, and with 0 it leaves.' }),
  ),
})
export type CanaryBody = Shape<typeof CanaryBody>

export const SettingsQuery = Type.Object({
  previous: Type.Optional(Type.Boolean({ description: 'true: also looks for the servers before the last move.' })),
})

export const SiteSettings = Type.Object({
  revision: Type.Integer(),
  hosts: List(Type.String({ description: 'A name of the site.' })),
  policy: Nullable(Type.String({ description: 'Name of the site’s own entry in `sites`.' })),
  isEntry: Type.Boolean({
    description: 'Whether that entry has the site’s target. false: routes of listeners have it.',
  }),
  adoptable: Type.Integer({
    description: 'The number of guards on routes that adoption would move into the site’s policy.',
  }),
  access: List(
    Type.Object(
      { path: Type.String(), allow: List(Type.String()), deny: List(Type.String()) },
      { description: 'The clients that the site’s own entry allows and denies. `/` is the whole site.' },
    ),
  ),
  drainMinutes: Type.Integer({ description: 'How long an edit without `drain` keeps sticky visitors on old servers.' }),
  tls: Type.Boolean(),
  pool: Nullable(Type.String({ description: 'The pool of the main route, if it has exactly one.' })),
  servers: List(Type.String({ description: 'A member of that pool, unless a move has replaced it.' })),
  previous: Type.Optional(
    Type.Object(
      {
        pool: Type.Optional(Type.String({ description: 'The pool that still has them.' })),
        servers: List(Type.String()),
      },
      { description: 'The servers before the last move, if it was within the last 25 revisions.' },
    ),
  ),
  sticky: Type.String({ description: 'The `persistence.type` of the main pool.' }),
  healthPath: Nullable(Type.String({ description: 'Null: the check asks for no particular path.' })),
  errorPages: List(Type.Object({ statuses: List(Type.Integer()) })),
  addresses: List(
    Type.Object({
      address: Type.String(),
      port: Type.Integer(),
      protocol: OneOf(['http', 'https']),
      redirectsToHttps: Type.Boolean(),
    }),
  ),
  redirects: List(
    Type.Object(
      { from: Type.String(), to: Type.String() },
      { description: 'The redirect of a whole domain, from or to this site.' },
    ),
  ),
  rules: List(Type.Omit(PathRule, ['servers'])),
  forwardedPaths: List(
    Type.Object(
      { ...PathLimits.properties, pools: List(Type.String()) },
      { description: 'A path with a forwarding route of its own, and the limits of that route.' },
    ),
  ),
  maintenance: Type.Object({
    enabled: Type.Boolean(),
    isPartial: Type.Optional(Type.Boolean({ description: 'true: some requests still reach the servers.' })),
    allow: List(Type.String()),
    body: Type.String(),
  }),
  shares: List(Type.Object({ pool: Type.String(), percent: Type.Number() })),
})
export type SiteSettings = Shape<typeof SiteSettings>

export const EditPreview = Type.Omit(SitePreview, ['url', 'listener'])
export type EditPreview = Shape<typeof EditPreview>

/** Its steps are the sites that become entries and the guards that move, and its warnings what stays in routes. */
export const AdoptionPreview = Type.Object({
  ...Type.Omit(EditPreview, ['host']).properties,
  host: Type.Optional(Type.String({ description: 'Left out: all sites.' })),
  adoptable: Type.Integer({
    description: 'The number of sites that would become entries, and of guards that would move.',
  }),
})
export type AdoptionPreview = Shape<typeof AdoptionPreview>

export const RemovalQuery = ClosedObject({
  keep: Type.Optional(Text('Comma-separated ids of parts to keep, such as `pool/shop`.', 8000)),
  remove: Type.Optional(Text('Comma-separated ids of parts to remove that are kept by default.', 8000)),
})
export type RemovalQuery = Shape<typeof RemovalQuery>

const RemovalPart = Type.Object({
  id: Type.String(),
  text: Type.String(),
  textCoded: CodedMessage,
  isRemoved: Type.Boolean(),
})
export type RemovalPart = Shape<typeof RemovalPart>

export const RemovalPreview = Type.Object({ ...EditPreview.properties, parts: List(RemovalPart) })
export type RemovalPreview = Shape<typeof RemovalPreview>

export type { Exposure } from './api-exposure-schemas.ts'
