/** Configuration schema for where a site listens, and where its requests go. `../expansion/` turns it into objects. */
import Type, { type Static, type TObject, type TProperties } from 'typebox'
import { amended, inheritingFields } from './base/inheriting.ts'
import { Address, annotated, closed, Name, NameOf, OptionalField, routeHostPattern, Switch } from './base/parts.ts'
import { filterFields, ofFeatures } from './feature-fields.ts'
import { Member, Pool } from './pool.ts'
import { Match } from './route-match.ts'
import { Route } from './route.ts'

type Optional<Properties extends TProperties> = { [Name in keyof Properties]: Type.TOptional<Properties[Name]> }

/** The same fields, but optional and without defaults, so that a site stores only what its author wrote. */
const withoutDefaults = <Properties extends TProperties>(properties: Properties): Optional<Properties> =>
  Object.fromEntries(
    Object.entries(properties).map(([name, schema]) => [name, Type.Optional(amended(schema, { default: undefined }))]),
  ) as Optional<Properties>

const partial = <Properties extends TProperties>({ properties }: TObject<Properties>, description: string) =>
  Type.Optional(Type.Object(withoutDefaults(properties), { ...closed, description }))

// A discovered pool, and one for xDS or RDP clients, is an object of its own.
const {
  name: _name,
  description: _description,
  members: _members,
  discover: _discover,
  xds: _xds,
  managedBy: _managedBy,
  rdpRoutingToken: _token,
  clear: _clear,
  healthCheck,
  passiveHealth,
  tls,
  maintenance,
  retries: poolRetries,
  ...otherPoolFields
} = Pool.properties

const balance = annotated(Pool.properties.balance, { overrides: ['hash'] })

/**
 * Three names differ from those of a pool, because a site has the `maintenance` and `retries` of a route, and `tls` would
 * suggest that of its clients.
 */
const poolSettings = {
  ...withoutDefaults({ ...otherPoolFields, balance, poolRetries: annotated(poolRetries, { level: 12 }) }),
  healthCheck: partial(
    healthCheck,
    'As in a pool. By default, a request for the front page with the site’s first host must connect within 2 s, and get a status below 500 within 5 s. It is repeated after 2 s, or 1 s while the server is down. With a `path`, the status must be 200 to 399.',
  ),
  passiveHealth: partial(
    passiveHealth,
    'As in a pool. A site’s servers have it by default, with `failures: 10`, `minimumClients: 3`, `maxEjected: 10` and `maxEjectionTime: 1m`.',
  ),
  serverTls: amended(tls, { description: 'TLS to the servers, as `tls` of a pool. Left out: plain HTTP.' }),
  poolMaintenance: maintenance,
}

export const poolSettingNames: readonly string[] = Object.keys(poolSettings)

/** They describe the program on a port, so a path with other servers does not inherit them. */
const {
  healthCheck: _healthCheck,
  additionalChecks: _additionalChecks,
  minimumChecks: _minimumChecks,
  trackPool: _trackPool,
  agentCheck: _agentCheck,
  serverTls: _serverTls,
  protocol: _protocol,
  sendProxyProtocol: _sendProxyProtocol,
  poolMaintenance: _poolMaintenance,
  ...inheritedPoolSettings
} = poolSettings

const serverFields = {
  servers: Type.Optional(
    Type.Array(Member, {
      maxItems: 4096,
      description:
        'The servers, such as `10.0.0.21:8080` or `https://app.internal`, or members as in a pool. They become a pool of their own.',
    }),
  ),
  poolName: Type.Optional(
    NameOf(
      'With `servers`: the name of their pool. Left out: the site’s name, followed by the path, or by `next` for a canary.',
    ),
  ),
  pool: Type.Optional(
    NameOf('Instead of `servers`: the name of a shared or discovered pool, which then has the same defaults.'),
  ),
}

const without = <Properties extends TProperties, Name extends keyof Properties>(
  properties: Properties,
  names: Readonly<Record<Name, unknown>>,
) => Object.fromEntries(Object.entries(properties).filter(([name]) => !(name in names))) as Omit<Properties, Name>

/** The same fields, which the sites of release 0.8.0 lack. */
const newInSites = <Properties extends TProperties>(properties: Properties): Properties =>
  Object.fromEntries(
    Object.entries(properties).map(([name, schema]) => [name, annotated(schema, { level: 12 })]),
  ) as Properties

/** The fields of a route that a site and a path do not take over as they are, each with the reason. */
export const routeOnlyFields = {
  name: 'A site has a name of its own, and a path is identified by the requests that it matches.',
  description: 'A site and a path have their own.',
  hosts: 'They are those of the site.',
  paths: 'Each entry of the `paths` of a site has one `path`.',
  match: 'A site gets all requests for its hosts. A path has `match`.',
  enabled: 'It would drop guards without a trace. `maintenance` takes a site or a path out of service.',
  passthrough: 'A connection that is not decrypted has no paths, and passes no guards.',
} as const

const { rateLimit, maxRequestBodyBytes, headers, rewriteResponse, clear } = Route.properties

/** `site.ts` has these, because they hold whichever route serves a request. */
const policyFields = { rateLimit, maxRequestBodyBytes, headers, rewriteResponse, clear, ...filterFields }

/** The actions say where requests go. Every other field of a route is a setting, which longer paths inherit. */
const {
  pool: _pool,
  pools,
  poolMap,
  split,
  redirect,
  respond,
  static: files,
  ...routeSettings
} = without(Route.properties, { ...routeOnlyFields, ...policyFields })

export const routeSettingNames: readonly string[] = Object.keys(routeSettings)

const { rules: _rules, responseRules: _responseRules, wafExclusions, ...inheritedRouteSettings } = routeSettings

/** The settings of a route that a path inherits field by field. The others are lists that add up. */
export { inheritedRouteSettings, inheritedPoolSettings }

const { rewrite, timeouts, retries, mirror, rewriteRedirects: _rewriteRedirects, ...otherRouteSettings } = routeSettings

const rewriteRedirects = Switch(
  true,
  'Whether a redirect that names a server, or the wrong scheme or port, is corrected as on a route with this field.',
)

const targetFields = {
  ...serverFields,
  pools,
  split,
  redirect,
  ...newInSites({ poolMap, respond, static: files }),
  rewrite,
  timeouts,
  ...newInSites({ ...inheritingFields({ retries, mirror }), ...without(otherRouteSettings, { wafExclusions }) }),
  ...poolSettings,
}

const Canary = Type.Object(
  {
    ...serverFields,
    percent: annotated(
      Type.Number({ minimum: 0, maximum: 100, description: 'Its share of the new visitors, in steps of 0.1.' }),
      { unit: 'percent' },
    ),
    poolMaintenance: maintenance,
  },
  {
    ...closed,
    description:
      'Sends a share of the requests for the servers of this site or path to others, which get the same settings. Left out: none.',
  },
)

/** The conditions of a route that a path lacks, each with the reason. */
export const routeOnlyConditions = {
  hostRegex: 'The hosts are those of the site.',
  pathsExact: 'A path has `exact`.',
  pathRegex: 'Patterns have no order by length, so they stay in `routes`.',
  alpn: 'It selects connections, not requests.',
  notTls: 'It selects connections, not requests.',
} as const

/** With `path`, they say which requests a path gets. */
export const pathConditionFields = newInSites({
  exact: Switch(
    false,
    'true: only this path, and nothing below it. Its guards also match it with and without a final slash.',
  ),
  match: Type.Optional(
    Type.Object(
      {
        ...without(Match.properties, routeOnlyConditions),
        ignoreCase: Type.Optional(
          Type.Boolean({
            description:
              'Whether the path’s action and route settings apply in every letter case. Its guards always do. Left out: true if it responds with an error or has a rule that does, and otherwise false.',
          }),
        ),
      },
      {
        ...closed,
        description:
          'Conditions as in a route; all must hold. Among equal paths, those with conditions come first, in their written order. Without a target, the requests go where they would go without this entry. Left out: none.',
      },
    ),
  ),
})

export const pathRoutingFields = {
  ...(targetFields as Omit<typeof targetFields, keyof typeof inheritedPoolSettings>),
  ...inheritingFields(inheritedPoolSettings),
  ...newInSites({ canary: Type.Optional(Canary), rewriteRedirects, wafExclusions }),
  before: Type.Optional(
    Type.Array(Name, {
      maxItems: 16,
      description:
        'Routes of the site or its listeners that would take this path, such as one for `/api` of all hosts. The path’s target goes before them, and gets their guards. Left out: the routes of a listener come first.',
    }),
  ),
}

export const siteTargetFields = {
  ...targetFields,
  canary: Type.Optional(Canary),
  rewriteRedirects,
  redirectFrom: Type.Optional(
    Type.Array(Type.String({ pattern: routeHostPattern, maxLength: 253 }), {
      maxItems: 100,
      description:
        'Names that are redirected to the site’s first host with 301, keeping path and query. Left out: none.',
    }),
  ),
}

const PortOrNone = (description: string) => Type.Optional(Type.Integer({ minimum: 0, maximum: 65535, description }))

const Listen = Type.Object(
  {
    vip: Type.Optional(NameOf('Name of a VIP. Left out, without `address` and `listener`: the first VIP.')),
    address: Type.Optional(amended(Address, { description: 'An address on which every node listens.' })),
    listener: Type.Optional(NameOf('Instead of an address and ports: the name of an http or https listener.')),
    before: Type.Optional(
      NameOf(
        'With `listener`: the route of that listener before which the site’s routes go. Left out: the first that would take all its requests, or that belongs to a default server.',
      ),
    ),
    httpsPort: PortOrNone('With `certificate`: the port for HTTPS; 0: none. Left out: 443.'),
    httpPort: PortOrNone('The port for HTTP; 0: none. Left out: 80.'),
  },
  {
    ...closed,
    description:
      'Where a site is served. A listener that has the address and port is used as it is, and responds with 404 for the site on its other addresses. Otherwise the site gets a listener with the defaults.',
  },
)
export type Listen = Static<typeof Listen>

export const siteFrontFields = {
  certificate: OptionalField(
    NameOf('Name of a stored or managed certificate, or `auto` to order one by ACME. Left out: the site has no HTTPS.'),
    { refersTo: 'key-pair' },
  ),
  additionalCertificates: Type.Optional(
    Type.Array(annotated(Name, { refersTo: 'key-pair' }), {
      maxItems: 100,
      description: 'For names that `certificate` lacks. `auto` orders one for `redirectFrom`. Left out: none.',
    }),
  ),
  ...ofFeatures('site'),
  listen: Type.Optional(
    Type.Array(Listen, {
      maxItems: 64,
      description:
        'An entry can be the name of a VIP, or an address. Left out: all addresses of the listeners for ports 443 and 80 of the first VIP, or of `0.0.0.0` if there is none.',
    }),
  ),
  defaultOn: Type.Optional(
    Type.Array(Name, {
      maxItems: 64,
      description:
        'The listeners on which the site also serves all other names, as nginx’s default server. Left out: none.',
    }),
  ),
  redirectToHttps: Switch(
    true,
    'With HTTPS: whether HTTP is redirected there, with 308. false: HTTP serves the site too.',
  ),
}

const { name, description, hosts: _hosts, passthrough: _passthrough, ...routeFields } = Route.properties

const EntryRoute = Type.Object(
  {
    name,
    description,
    listeners: Type.Optional(
      Type.Array(Name, { maxItems: 64, description: 'Only on these listeners. Left out: on all that serve the site.' }),
    ),
    ...routeFields,
  },
  { ...closed, description: 'A route for the site’s hosts. Without an action, its requests go to the site’s servers.' },
)
export type EntryRoute = Static<typeof EntryRoute>

export const siteRoutingFields = {
  routes: Type.Optional(
    Type.Array(EntryRoute, {
      maxItems: 1024,
      description:
        'For patterns, and for imported routes that `paths` cannot express. They are evaluated in order. A path with a target goes before the first one that takes all its requests, and inherits its settings. Left out: none.',
    }),
  ),
}
