/** Configuration schema for where a site listens, and where its requests go. `../expansion/` turns it into objects. */
import Type, { type Static, type TObject, type TProperties } from 'typebox'
import { amended, inheritingFields } from './base/inheriting.ts'
import { Address, annotated, closed, Name, NameOf, OptionalField, routeHostPattern, Switch } from './base/parts.ts'
import { ofFeatures } from './feature-fields.ts'
import { Member, Pool } from './pool.ts'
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
  healthCheck,
  passiveHealth,
  tls,
  maintenance,
  ...otherPoolFields
} = Pool.properties

const balance = annotated(Pool.properties.balance, { overrides: ['hash'] })

/** Two names differ from those of a pool, because a site has `maintenance`, and `tls` would suggest that of its clients. */
const poolSettings = {
  ...withoutDefaults({ ...otherPoolFields, balance }),
  healthCheck: partial(
    healthCheck,
    'As in a pool, with other defaults: every 5 s, and every second while a server is down, a request for `/` with the site’s first host must get a status below 500 within 5 s. With a `path`, the status must be 200 to 399.',
  ),
  passiveHealth: partial(
    passiveHealth,
    'As in a pool, with other defaults: `failures: 10`, `minimumClients: 3`, `maxEjected: 10` and `maxEjectionTime: 1m`.',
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
  pool: Type.Optional(NameOf('Instead of `servers`: the name of a shared or discovered pool.')),
}

const { pools, split, redirect, rewrite, timeouts } = Route.properties

const targetFields = { ...serverFields, pools, split, redirect, rewrite, timeouts, ...poolSettings }

/** The fields of a path's target that it inherits from the shorter paths and the site. */
export const inheritedTargetFields = { rewrite, timeouts, ...inheritedPoolSettings }

export const pathRoutingFields = {
  ...(targetFields as Omit<typeof targetFields, keyof typeof inheritedPoolSettings>),
  ...inheritingFields(inheritedPoolSettings),
  before: Type.Optional(
    Type.Array(Name, {
      maxItems: 16,
      description:
        'Routes of the site or its listeners that would take this path, such as one for `/api` of all hosts. The path’s target goes before them, and gets their guards. Left out: the routes of a listener come first.',
    }),
  ),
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
      'Sends a share of the requests for the site’s servers to others, which get the same settings. Left out: none.',
  },
)

export const siteTargetFields = {
  ...targetFields,
  canary: Type.Optional(Canary),
  rewriteRedirects: Switch(
    true,
    'Whether a redirect that names a server, or the wrong scheme or port, is corrected as on a route with this field.',
  ),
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
        'For conditions that `paths` lacks, such as a method or a pattern. They are evaluated in order. A path with a target goes before the first one that takes all its requests, and inherits its settings. Left out: none.',
    }),
  ),
}
