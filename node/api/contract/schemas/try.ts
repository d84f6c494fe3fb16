/** Schemas for testing a route, a member, a VIP address or a request before relying on it. */
import { Type } from 'typebox'
import { ClosedObject, CodedMessage, List, NonEmptyText, OneOf, type Shape } from '../../../observe/schema-kit.ts'
import { routeRuleKinds } from '../../../traffic/proxy/control/explanation.ts'

const RouteHeader = ClosedObject({
  name: Type.String({ minLength: 1, maxLength: 256 }),
  value: Type.String({ maxLength: 8192 }),
})
export const RouteTestBody = ClosedObject({
  listener: Type.String({ minLength: 1, maxLength: 63 }),
  method: Type.Optional(NonEmptyText(64, 'Default: GET.')),
  target: Type.Optional(NonEmptyText(16_384, 'Path and query. Default: /.')),
  host: NonEmptyText(259, 'Value of the Host field; tls-passthrough: the name that the client asks for.'),
  headers: Type.Optional(Type.Array(RouteHeader, { maxItems: 100 })),
  source: Type.Optional(
    Type.String({ maxLength: 45, description: 'The client address. Default: 192.0.2.1, a documentation address.' }),
  ),
  alpn: Type.Optional(
    Type.Array(NonEmptyText(255, 'tcp, tls-passthrough: a protocol that the client offers.'), { maxItems: 16 }),
  ),
  notTls: Type.Optional(Type.Boolean({ description: 'tcp, tls-passthrough: the client does not begin with TLS.' })),
  country: Type.Optional(
    Type.String({ pattern: '^[A-Za-z]{2}$', description: 'Default: that of `source` in the active database.' }),
  ),
  asn: Type.Optional(
    Type.Integer({
      minimum: 1,
      maximum: 2 ** 32 - 1,
      description: 'Default: that of `source` in the active database.',
    }),
  ),
  document: Type.Optional(
    Type.Unknown({ description: 'A configuration document that is not applied yet. Default: the active one.' }),
  ),
})
const RouteRuleKind = OneOf(routeRuleKinds)
const ActingFilter = Type.Object({
  name: Type.String({ description: 'Its field in the configuration, such as `rateLimit`.' }),
  scope: OneOf(['listener', 'route', 'pool', 'site', 'path'], { description: 'Where it is set.' }),
  owner: Type.String({
    description: 'Name of that listener, route, pool or site. For a path: the site, a space and the path.',
  }),
  field: Type.String({ description: 'JSON pointer of its settings.' }),
  settings: Type.Array(Type.Object({ name: Type.String(), value: Type.String() }), {
    description: 'Its main settings and those that are not defaults, shortened. A single value has no name.',
  }),
  refuses: Type.Optional(
    Type.Boolean({ description: 'For address lists, maintenance and denied paths: whether they refuse `source`.' }),
  ),
  decision: Type.Optional(
    OneOf(['admit', 'refuse', 'unknown'], {
      description:
        'For the guards of HTTP requests. `unknown`: it depends on credentials, a certificate, a counter, the client’s location, a script or the WAF.',
    }),
  ),
})
const AppliedLayer = Type.Object({
  site: Type.String(),
  path: Type.String({ description: 'Empty: the site itself.' }),
  field: Type.String({
    description: 'Its JSON pointer. Empty: unknown hosts are refused, because too many sites share these servers.',
  }),
  unknownHost: Type.Boolean({ description: 'The site does not have this host, but the request reaches its servers.' }),
  exact: Type.Boolean({
    description: 'false: the path matches in another spelling or after a rewrite, so its exceptions do not hold.',
  }),
  applied: Type.Array(Type.String(), { description: 'Its fields that hold for the request.' }),
  excepted: Type.Array(Type.String(), { description: 'Its guards that the `except` of a path lifts.' }),
})
const AppliedRule = Type.Object({
  list: OneOf(['rules', 'responseRules']),
  route: Type.String({ description: 'The route that has the list. Empty: the listener.' }),
  index: Type.Integer({ description: 'Its position in the list, from 0.' }),
  description: Type.String(),
  action: Type.String({ description: 'The field of its action, such as `setPath`.' }),
  result: Type.String({
    description: 'The new request target, the name of the header or variable, or the status. Never a header value.',
  }),
  conditional: Type.Boolean({ description: 'Whether it applies depends on the response, which is not known.' }),
})
export const RouteTestView = Type.Object({
  outcome: OneOf(['route', 'default', 'none', 'refused', 'malformed'], {
    description:
      "route: that of `route`. default: the listener's pool. none: 404. refused: 400, the path can be read in two ways. malformed: 400, it is no request. tls-passthrough (`status` is 0): none: the connection is reset. malformed: no client can ask for this name.",
  }),
  route: Type.String(),
  action: OneOf(['pools', 'redirect', 'respond', 'static', 'none']),
  pools: List(Type.Object({ pool: Type.String(), weight: Type.Integer() })),
  stickyPools: Type.Optional(
    Type.Array(Type.String(), {
      description:
        'The pools of a split that keep the clients that have a session. The weights apply to the other clients.',
    }),
  ),
  status: Type.Integer({ description: 'The status of the local reply; 0: there is none.' }),
  location: Type.String({ description: 'Where a redirect leads.' }),
  target: Type.String({ description: 'The request target that the member receives.' }),
  client: Type.Optional(
    Type.String({
      description:
        'The client that the header of a trusted proxy names (`clientAddress`). Empty: the header is malformed.',
    }),
  ),
  memberHost: Type.String({ description: 'The Host header that the member receives.' }),
  routes: Type.Array(Type.Object({ name: Type.String(), matches: Type.Boolean(), fails: List(RouteRuleKind) }), {
    description: 'Every route of the listener in order, with the kinds of its conditions that do not match.',
  }),
  maskedRoutes: Type.Optional(
    Type.Array(Type.String(), {
      description:
        'Routes with a condition whose value is hidden from you. It was tested as if the value were `<hidden>`, so real traffic may take another route. Left out: none.',
    }),
  ),
  sites: Type.Optional(
    Type.Array(AppliedLayer, { description: 'The sites that apply, each with its matching paths. Left out: none.' }),
  ),
  rules: Type.Optional(Type.Array(AppliedRule, { description: 'The rules that apply, in order. Left out: none.' })),
  filters: Type.Array(ActingFilter, { description: 'The access lists, limits and filters that would act, in order.' }),
})
export const TryMemberBody = ClosedObject({
  pool: Type.Unknown({ description: 'A pool with one member, as in the configuration document.' }),
})
/** One probe of a server that need not be in the configuration. */
export const TriedMemberView = Type.Object({
  node: Type.String(),
  ok: Type.Boolean(),
  detail: Type.String({ description: 'The result, as a health check reports it.' }),
  detailCoded: CodedMessage,
  durationMs: Type.Number(),
})
export type TriedMemberView = Shape<typeof TriedMemberView>

export const VipAddressBody = ClosedObject({ address: Type.Optional(Type.String({ maxLength: 45 })) })
/** Whether an address can become a VIP, as far as one node can tell. */
export const VipAddressView = Type.Object({
  node: Type.String(),
  networks: Type.Array(Type.Object({ interface: Type.String(), network: Type.String() }), {
    description: 'The networks of that node that can contain a VIP.',
  }),
  interface: Type.String({ description: 'The interface whose network contains the address, or empty.' }),
  obstacle: OneOf(['', 'own-address', 'member-address', 'vip-address', 'no-network', 'no-host', 'taken'], {
    description: 'Why the address cannot be a VIP; empty if it can.',
  }),
  by: Type.String({ description: 'The node, VIP or MAC address that uses the address.' }),
  asked: Type.Boolean({ description: 'Whether the network was probed for an address conflict.' }),
})
export type VipAddressView = Shape<typeof VipAddressView>

export const TestRequestBody = ClosedObject({
  listener: Type.String({ minLength: 1, maxLength: 63 }),
  host: Type.Optional(
    Type.String({
      pattern: '^[A-Za-z0-9._:\\[\\]-]*$',
      maxLength: 259,
      description: 'Default: the address of the listener.',
    }),
  ),
  path: Type.Optional(Type.String({ pattern: '^/[!-~]*$', maxLength: 2048, description: 'Default: /.' })),
})
/** The result of one request through a listener. */
export const TestRequestView = Type.Object({
  node: Type.String({ description: 'The node that sent the request.' }),
  address: Type.String(),
  port: Type.Integer(),
  ok: Type.Boolean({ description: 'A member responded, with whatever status.' }),
  status: Type.Integer({ description: '0: no response, or no HTTP.' }),
  error: Type.String({ description: 'Why no member responded; empty: one did.' }),
  answeredBy: Type.String({ description: 'Node whose proxy responded.' }),
  member: Type.String({ description: '`pool/member` that responded.' }),
  /** Time until the response head arrived. */
  durationMs: Type.Number(),
})
export type TestRequestView = Shape<typeof TestRequestView>
