/** Problems between the fields of a configuration document. */
import { defineMessages } from '../message.ts'

export const rulesMessages = defineMessages('rules', {
  // Alarms.
  nameTaken: 'the name "{{name}}" is taken already, by {{field}}',
  routingKeyMissing: 'is missing; the format "pagerduty" needs the integration key',
  routingKeyUnused: 'is only used with the format "pagerduty"',
  heartbeatOpensIncident:
    'a heartbeat in the format "{{format}}" would open an incident; add a webhook for a heartbeat monitor instead',
  framingUnused: 'is only used with the transports "tcp" and "tls"',
  webhookPort: 'expected a port from 1 to 65535, found {{port}}',
  httpHasNoCertificate: 'has no effect with an http URL; use https, or leave it out',
  noRecipients: 'expected at least one address',
  userAndPassword: 'is missing; expected `user` and `password` together',
  oauthNeedsUser: 'is missing; `oauth` needs the address of the mailbox',
  oauthWithPassword: 'is not used with `oauth`; remove one of them',
  invalidTokenUrl: 'expected a valid host and a port from 1 to 65535',
  passwordNeedsTls: 'expected "starttls" or "tls": a password is not sent in clear',

  // Balancing.
  hashUnused: "applies only to `balance: hash`; the pool's balance is {{balance}}",
  hashHeaderMissing: 'is missing; expected the name of the header field',
  hashCookieMissing: 'is missing; expected the name of the cookie',
  hashNameUnused: 'has no effect with `on: {{on}}`; leave it out',
  balanceFactor:
    'expected 0 (no bound) or more than 100, found {{factor}}: 100 allows no member more than the average load',
  dynamicWeightsWithHash:
    'cannot be combined with `balance: hash`, because changing weights would remap keys; leave it out',
  weightsIgnored: 'has no effect with `balance: first-available`, which ignores weights; leave it out',
  hashNeedsHttp:
    'pool {{pool}} hashes the {{on}} of requests, which a {{protocol}} listener does not see; use `hash.on: source`',

  // BGP.
  noRouters: 'expected at least one router',
  wholeSeconds: 'expected whole seconds, found {{time}}',
  bfdInterval: 'expected 10ms to 10s, found {{time}}',
  routerTwice: 'the router name "{{name}}" is in this list already',
  nodeTwice: 'the node "{{name}}" is in this list already',
  routedLoopback: 'expected a routable address; {{address}} is loopback',
  routedInterface:
    'must be left out with mode active-active: the address is assigned to the loopback interface of every node',
  routedPrefixLength:
    'expected {{length}} or none with mode active-active: the VIP is advertised as a host route; found {{found}}',
  bgpMissing: 'active-active needs `bgp`, with the routers to advertise the VIP to',
  noRouterForFamily:
    'no router in `bgp.neighbors` receives IPv{{family}} routes: add one with an IPv{{family}} address or with `interface`',
  neighborAddressMissing: 'is missing; expected either `address`, or `interface` for an unnumbered session',
  neighborInterfaceMissing: 'is missing; {{address}} is link-local and needs an interface',
  neighborKind: 'expected the address of a router; {{address}} is {{kind}}',
  neighborInterfaceUnused: 'must be left out: {{address}} is not link-local and needs no interface',
  neighborIsVip: 'expected the address of a router; {{address}} is VIP {{name}}',
  sameNeighbor: 'duplicates the router {{name}}',
  routerId: 'expected a router identifier such as 192.0.2.1, found {{id}}',
  routerIdTaken: '{{id}} is the router identifier of {{name}} already',
  prependWithIbgp:
    'cannot be used with iBGP: router {{router}} is also in AS {{localAs}} and would discard the route; use `med`',

  // DNS.
  overridesNeedDns: 'applies only to a member with a DNS name',
  tooManyDnsNames: 'expected at most {{limit}} DNS names, found {{count}}',
  minTtl: 'must not be longer than `maxTtl`',
  dnsLabels: 'expected labels of 1 to 63 characters',
  srvPort: 'must be left out or 0: SRV records give the ports',
  tooManyPollingSources: 'expected at most {{limit}} Consul and registration sources, found {{count}}',
  tooManySources: 'expected at most {{limit}} discovery sources, found {{count}}',
  oneRegistration: 'a pool can have only one source of type registration',
  sourceFieldMissing: 'is required with `type: {{type}}`',
  sourceFieldUnused: 'has no effect with `type: {{type}}`',
  sourceConnection: 'connection in `discovery.{{type}}`',
  natDiscover: 'NAT rules need a fixed list of members',
  overridePrefix: 'must begin with "{{name}}@"',
  overrideTwice: '{{name}} has an override already',

  // Failover, groups and pairs.
  activeActiveNotAnnounced: 'an active-active VIP is on every node and is not announced by ARP or NDP: leave this out',
  loopbackNotAnnounced: 'a loopback address is not on a network: leave this out',
  virtualMacTaken: 'VIP {{name}} has the virtual MAC address with this number already: choose another one',
  activeActiveGroup: 'all nodes hold an active-active VIP at once: leave the group out',
  groupReserved:
    'the name "default" is reserved for the VIPs without a group: leave the field out, or choose another name',
  groupTwice: 'the group "{{name}}" is listed already, by /failover/groups/{{index}}',
  emptyGroupUnset: 'no VIP is in the group "{{name}}": set `group` of a VIP',
  emptyGroup: 'no VIP is in the group "{{name}}"',
  nothingToSpread: 'no VIP is in a group: set `group` of the VIPs that are to be spread',
  gatewayNeedsPair: 'applies only to a two-node pair: set `pair: availability-first`, or leave this out',
  gatewayAddress: 'must be an IPv4 or IPv6 address',
  trackedNotUnicast: 'must be the unicast address of another host, and not link-local',
  gatewayIsVip: 'is a VIP of this cluster: use a router, or another host that is always reachable',
  pairNeedsVip:
    'there is no active-passive VIP with a non-loopback address for a single node to take over: leave this out',
  pairWithWitness:
    'the cluster has the witness {{name}}, which already allows failover without the risk of split brain: leave this out',
  pairWithMajority:
    'the cluster has {{count}} nodes, so a majority can fail over without the risk of split brain: leave this out',

  // NAT forwarding.
  natTls: 'the kernel does not terminate TLS',
  natProxyProtocol: 'the kernel does not read PROXY headers',
  natRateLimit: 'the kernel does not limit the rate of clients',
  natAccessLog: 'the proxy does not see these connections',
  natUdpResponses: 'responses are not counted; use `udpTimeout`',
  natSourceAddresses: 'the kernel does not choose among source addresses',
  poolFieldUnused:
    'has no effect, because the listeners of pool {{pool}} are {{traffic}}; it applies to {{users}}. Leave it out',
  natPoolTls: 'the client connects directly to the member',
  natSendProxyProtocol: 'the kernel does not send PROXY headers',
  natPersistence: 'use `balance: hash` to keep a client address on one member',
  natConnectionCounts: 'connections to members are not counted in real time',
  natDynamicWeights: 'the response times of members are not measured',
  natPassiveHealth: 'connection failures are not observed; only active health checks apply',
  natMaintenance: 'the kernel cannot send a maintenance response',
  natSlowStart: 'a member gets its full weight immediately',
  natDrainTimeout: 'connections to a draining member stay open until they end',
  natCloseOnDown: 'the kernel keeps forwarding established connections',
  natRetries: 'the kernel does not retry a refused connection',
  natTcpKeepalive: 'the connection runs between the client and the member, so only they can send probes',
  natConnectTimeout: 'the client connects directly and uses its own timeout',
  natQueue: 'the kernel does not queue connections',
  natProtocol: 'expected "proxy" on a listener of protocol {{protocol}}: the kernel forwards tcp and udp only',
  natListenerField: 'is not possible with `forward: nat`: {{why}}; leave it out',
  natNeedsVip:
    'expected `vip` with `forward: nat`: members send their responses to the VIP, which fails over with the connections',
  natMemberPort: 'pool {{pool}} has a member without a port: `forward: nat` needs `memberPort: same` for that',
  natLoopbackVip:
    'VIP {{name}} is a loopback address, which the kernel does not forward: `forward: nat` needs a non-loopback VIP',
  natActiveActive:
    'VIP {{name}} is active on several nodes, so responses of members could reach the wrong one: `forward: nat` needs `mode: active-passive`',
  natPoolField: 'pool {{pool}} has `{{field}}`, which is not possible with `forward: nat`: {{why}}',
  natBalance: 'the kernel supports only round-robin and hash',
  natTooManyMembers: 'pool {{pool}} has {{count}} members; `forward: nat` supports at most {{max}}',
  natDnsMember: 'member {{member}} of pool {{pool}} has a DNS name: `forward: nat` needs IP addresses',
  natFamily:
    'member {{member}} of pool {{pool}} has an IPv{{memberFamily}} address and VIP {{vip}} an IPv{{vipFamily}} one: `forward: nat` needs the same address family',
  natLoopbackMember: 'member {{member}} of pool {{pool}} is at a loopback address, which cannot be forwarded to',

  // Health checks.
  checkFieldUnused: 'does not apply to a check of type {{type}}; expected {{types}}',
  checkNeedsHttps:
    'expected "https": the members of this pool use TLS (or set the `port` of the check to a port without TLS)',
  scriptMissing: 'is missing; a script check needs the name of a program in the checks directory',
  checkConnect: 'expected a method such as GET or HEAD; CONNECT opens a tunnel',
  headHasNoBody: 'the response to a HEAD request has no body; use another method',
  badPattern: 'the regular expression {{fault}}',
  eitherOr: 'expected either `{{one}}` or `{{other}}`, found both',
  maxLatency: 'expected at most the timeout ({{timeout}}), found {{time}}: the check would time out first',
  checkHostHeader: '{{name}} is set by Haechi; write `host` instead',
  checkHeaderReserved: '{{name}} is set by Haechi',
  maxEjectionTime: 'expected at least the first ejection time ({{first}}), found {{time}}',
  bodyTooLarge: 'expected at most {{max}} bytes of UTF-8, found {{count}}',
  closeSendsNothing: 'closing without a response needs a `status` of at least 400 for the log, and no `body`',
  decodingNeedsNormalization: 'with `normalizePath: off`, a decoded path could bypass other routes',
  statusHasNoBody: 'a response with status {{status}} has no body',
  statusRange: 'expected ranges from low to high, found "{{range}}"',
  checkAutoNeedsTls: '"auto" needs `type: https`, because ALPN is part of TLS',
  radiusNeedsSecret: 'is required for a radius check',
  noneAmongChecks: 'cannot be `none` in a pool with `additionalChecks`; remove the check instead',
  minimumChecks: 'must be at most {{max}}, the number of checks of the pool',
  needsTrackPool: 'has no effect without `trackPool`',
  memberLacksEndpoint: 'is required, because member {{name}} has none that this check can use',
  healthOfUnknownPool: 'depends on the health of pool {{name}}, which does not exist',
  healthOfUnknownMember: 'pool {{pool}} has no member named {{name}}',
  trackChain: 'pool {{name}} has a `trackPool` itself; name the pool that runs the checks',
  noTrackedMember:
    'must name a member of pool {{name}} that has a fixed address; it can be left out if exactly one there has this member’s address',
  natAgentCheck: 'the kernel does not apply the weights that agents report',
  closeOnDownWithPanic: 'cannot be combined with `panicThreshold`, which sends traffic to members that are down',
  slowWithRole: 'cannot be combined with a check of a `role`, because the role of a slow member is unknown',
  unusedBackup:
    'The backup members never take over, because no health check notices that an active member has failed. Give the pool a health check.',
  writesToReplica:
    'sends traffic to members that fail the check for the primary, so a replica or a former primary can get writes; remove it',
  stepsWithSend: 'cannot be combined with `send` or `expect`',
  emptyStep: 'a step needs `send`, `expect`, `contains` or `pattern`',
  checkNeedsUser: 'a check of type {{type}} needs a user to log in',
  checkNeedsPassword: 'a check of type {{type}} needs a password with `user`',
  needsCheckTls: 'has no effect without `tls: true`',
  checkNeedsTls: 'must be true, because the members of this pool use TLS',

  // Rewrites and error pages.
  requestIdVariable: 'uses "$request_id", which needs `requestId` on the listener',
  cookieSemicolon: 'has a ";", which would end the attribute of the cookie',
  errorPageStatuses: 'is empty; name the statuses that get this page',
  errorPageStatus: 'Haechi generates no error with status {{status}}; valid statuses: {{statuses}}',
  errorPageTwice: 'status {{status}} has a page already',
  errorPageTooLarge: 'has {{count}} bytes in UTF-8; the limit is {{max}}',

  // HTTP/2.
  http2NeedsHttps: 'applies only to https listeners; for HTTP/2 without TLS set `http2.cleartext`',
  http2AgainstCleartext: 'contradicts `http2.cleartext: true`; remove one of them',
  cleartextNeedsHttp: 'applies only to http listeners; an https listener offers HTTP/2 by ALPN',
  http2AgainstAlpn: 'contradicts `tls.alpn`, which offers only "http/1.1"; remove one of them',
  autoNeedsTls: '"auto" needs `tls`, because members choose by ALPN; for HTTP/2 without TLS use "http2"',

  // Ports, UDP and the PROXY protocol.
  notForProtocol: 'has no meaning on a listener of protocol {{protocol}}; leave it out',
  needsHttp: 'has no meaning on a listener of protocol {{protocol}}, which sees no requests; leave it out',
  headTimeoutUnused:
    'has no meaning on a listener of protocol {{protocol}} without `proxyProtocol: accept`; leave it out',
  tunnelTimeoutOnUdp:
    'has no meaning on a listener of protocol udp, where `udpTimeout` ends idle sessions; leave it out',
  portEnd: 'expected at least `port` ({{port}}), found {{end}}',
  portRangeTooLarge:
    'expected a range of at most {{max}} ports, found {{count}}; `forward: nat` and `forward: direct` have no limit',
  needsUdp: 'only a udp listener has sessions; this one is {{protocol}}',
  memberPortOnHttp:
    'expected "member" on a listener of protocol {{protocol}}: requests of many clients share connections to members',
  proxyProtocolOnUdp: 'expected "off" on a udp listener: the PROXY protocol needs a TCP connection',
  needsProxyProtocol: 'has no effect without `proxyProtocol: accept`',
  sendProxyProtocolOnUdp: 'pool {{pool}} sends a PROXY header, which a udp listener does not support',
  portTaken: 'port {{port}} of {{address}} is taken already, by listener {{name}}',
  tooManyPorts: 'expected at most {{max}} ports in all proxied port ranges together, found {{count}}',

  // Limits, queues and request ids.
  tooManyRateLimits: 'expected at most {{max}} rate limits in the document, found {{count}}',
  tooManyPrefixes: 'expected at most {{max}} prefixes in all access lists together, found {{count}}',
  queueNeedsLimit:
    'has no effect without a connection limit: set `maxConnections` on the pool or its members, or leave the queue out',
  headersNeedHttp: 'expected none on a {{protocol}} listener: only HTTP requests have headers',
  requestIdReserved: '{{name}} is a reserved header; expected another name, such as X-Request-Id',
  headerSetByListener: '{{name}} is written by `{{field}}` of the listener; remove one of the two settings',
  rateKeyNeedsHttp: 'expected source: only HTTP requests have headers',
  rateDelayUnused: 'must be less than `burst` ({{burst}}), or no request is delayed',
  rateDelayNeedsHttp: 'only HTTP requests can be delayed',
  rateHeaderMissing: 'is missing; `key: header` needs the name of a header field',
  rateHeaderUnused: 'expected none with `key: source`',

  // Persistence.
  persistenceGroupUnused: 'expected no group with type {{type}}, which stores no entries',
  persistenceGroupDiffers: 'expected {{value}}, as in pool {{pool}} of the same persistence group {{group}}',
  appCookieMissing: 'is missing; expected the name of the application’s cookie',
  persistenceHeaderMissing: 'is missing; expected the name of a header field',
  cookieNameUnused:
    'expected no cookie name with type {{type}}; it applies only to the types cookie, app-cookie and prefix-cookie',
  persistenceHeaderUnused: 'expected no header name with type {{type}}; it applies only to the type header',
  prefixLengthUnused: 'expected none with type {{type}}: only type source uses client addresses',
  cookiePrefixUnused: 'applies only with `persistence.type: prefix-cookie`',
  prefixStoresNothing: 'expected none with type prefix-cookie, which stores no entries',
  cookieUnused: 'expected none with type {{type}}: Haechi sets a cookie only with type cookie',
  ttlUnused: 'expected none with type cookie, which stores no entries; `cookie.maxAge` sets the lifetime of the cookie',
  maxEntriesUnused: 'expected none with type cookie, which stores no entries',
  sameSiteNeedsSecure: 'browsers refuse a cookie with SameSite=None that is not Secure; expected "always" or "auto"',
  cookieNeedsSecure: 'browsers accept a cookie named {{name}} only when it is Secure; expected "always"',
  hostCookie: 'browsers accept a __Host- cookie only without domain and with the path "/"',
  persistenceNeedsHttp:
    'pool {{pool}} has persistence by {{type}}, which a {{protocol}} listener cannot see; expected a pool with persistence by source, or with none',

  // Redirects.
  httpsRedirectLoop:
    '{{port}} is the port of this listener itself, which causes a redirect loop; expected the port of an https listener, usually 443',
  redirectWrongScheme:
    '{{port}} is the port of this listener itself, which uses {{protocol}}; set `port` to the port of an {{scheme}} listener',
  redirectLoop:
    'redirects requests in a loop ({{urls}} …); change its target, put a route for the target before it, or limit it with `match.pathsExact`',
  siteRedirectLoop:
    'redirects requests in a loop ({{urls}} …); change its target, or redirect only one path and not those below it, with `exact: true` in an entry of `paths`',

  // Routes.
  pathWildcard:
    'paths are prefixes and "*" is not a wildcard: "/api" in `paths` matches "/api/users"; use `match.pathRegex` for patterns',
  pathQuery: 'a path never contains "?" or "#"; use `match.query` for query parameters',
  pathDotSegment: 'a path with a "." or ".." segment never matches; write the path that it leads to',
  ignoreCaseNeedsPath: 'applies to paths only; expected `paths`, `match.pathsExact` or `match.pathRegex` in this route',
  redirectPortTwice: 'expected the port either in `host` or here, found both',
  actionMissing: 'is missing; expected one of `pool`, `pools`, `static`, `redirect` and `respond`',
  severalActions: 'expected one of `pool`, `pools`, `static`, `redirect` and `respond`, found {{found}}',
  allWeightsZero: 'expected at least one pool with a weight above 0',
  poolTwice: 'pool {{name}} is in this list already',
  notInherited: '{{name}} is not a setting that is inherited here',
  clearsGuard: '{{name}} is a guard; a path lifts it with `except`, and a route with `enabled: false`',
  needsField: 'has no effect without `{{field}}`',
  noRetryConditions: 'expected at least one entry here or in `statuses`; to disable retries, set `attempts: 0`',
  redirectComesFirst: '`{{field}}` has no effect on this route: the redirect is sent first, so every client gets it',
  onlyLocalReplies: '`{{field}}` has no effect with `{{action}}`: the response comes from neither a member nor a file',
  needsPoolAction: 'has no effect with `{{action}}`: the request is not sent to a member',
  severalMatchers: 'expected at most one of `equals`, `prefix` and `regex`, found {{found}}',
  replacementMissing: 'is missing; expected the text that replaces the match of `regex`',
  captureNeedsPattern: 'has {{group}}, which needs `{{field}}` on the same route',
  openRedirect: 'lets the client choose the host; use a fixed domain, "$host" or a map',
  requestIdAsKey: 'uses "$request_id", which cannot be a key or a condition',
  keyValueMissing: 'is required: write the key with variables, such as "$host$path"',
  portNotOfListener: 'the listener does not listen on port {{port}}',
  noGroups: 'has {{group}}, but the regular expression has no groups',
  tooFewGroups: {
    one: 'has {{group}}, but the regular expression has one group',
    other: 'has {{group}}, but the regular expression has {{count}} groups',
  },
  prefixNeedsPaths:
    'needs a matched path prefix to replace: the route must have `paths` and neither `pathsExact` nor `pathRegex`',
  hostHeaderReserved:
    '{{name}} is written by the proxy itself and cannot be changed here; `rewrite.host` of a route changes it',
  headerReserved: '{{name}} is written by the proxy itself and cannot be changed here',
  headerTwice: '{{name}} is in this list already',

  // TLS.
  poolTlsOnUdp: 'pool {{pool}} uses TLS to its members, which a udp listener does not support',
  poolTlsOnPassthrough:
    'pool {{pool}} uses TLS to its members, but the traffic of a tls-passthrough listener is already encrypted',
  tlsMissing: 'is missing; an https listener needs `tls` with at least one certificate',
  tlsOnHttp: 'has no meaning on a listener of protocol {{protocol}}; for requests over TLS the protocol is https',
  tlsUnused: 'has no meaning on a listener of protocol {{protocol}}',
  noCertificates: 'expected at least one certificate',
  listenerAlpn:
    'expected nothing but "http/1.1" on an https listener; leave `alpn` out: HTTP/2 is offered by default, and `http2.enabled` controls it',
  alpnTooLong: 'expected names of at most 1000 characters together, found {{count}}',
  clientAuthorityMissing: 'is missing; client certificates cannot be verified without a certificate authority',
  clientAuthMode: 'expected "optional" or "required" when `authority` is set, found "none"',
  forwardHeadersOnTcp: 'expected false on a tcp listener: there are no header fields',
  passthroughNeedsPool: 'is missing; a tls-passthrough listener needs routes or a pool',
  passthroughRouteNeedsPool: 'is missing; a route of a tls-passthrough listener needs one pool',
  passthroughNeedsHosts: 'expected at least one host: a tls-passthrough listener routes by server name (SNI)',
  passthroughRequestTimeout:
    'has no meaning on a listener of protocol tls-passthrough, which does not see where a request ends; `tunnel` ends idle connections',
  redirectSkipsGuards:
    'sends clients to "{{listener}}", which lacks guards of this listener ({{guards}}); unless that is intended, move them and their routes there',
  proxySkipsGuards:
    'does not redirect requests that a trusted proxy received over HTTPS, so they skip the guards of "{{listener}}" ({{guards}}); add those to this listener, or move them to a site',
  rewriteReachesGuard:
    'can lead to paths that "{{route}}" guards with `{{guard}}`; unless that is intended, set `rewrite.last` or guard those paths here too',
  fileReachesGuard:
    'can serve a file that "{{route}}" guards with `{{guard}}`; unless that is intended, name another file or guard this route too',
  passthroughBypasses: 'would bypass `{{guard}}` of the listener, which needs TLS termination',
  passthroughRouteField:
    'has no meaning on a listener of protocol tls-passthrough, which routes only by server name (SNI), `match.alpn` and `match.notTls`',
  authorityUnused: 'has no effect with `verify: false`',
  poolAlpn:
    'expected nothing but "http/1.1" in a pool of the {{protocol}} listener {{name}}: for HTTP/2 leave `alpn` out and set `protocol` of the pool to "http2" or "auto"; other protocols need a tcp listener',
  certificateNotListed: 'certificate {{name}} is not among the certificates of the listener',
  hostAssignedTwice: '{{host}} already has a certificate in this list',
  certificateTwice: 'certificate {{name}} is in this list already',

  // URLs.
  invalidHostOrPort: 'expected a valid host and a port from 1 to 65535',

  // Names, addresses and sizes.
  kindNameTaken: 'the {{kind}} name "{{name}}" is taken already, by {{field}}',
  unknownName: 'there is no {{kind}} named "{{name}}"',
  vip: 'VIP',
  pool: 'pool',
  listener: 'listener',
  member: 'member',
  route: 'route',
  accessList: 'access list',
  tooManyMembers: 'expected at most {{max}} members in all pools together, found {{count}}',
  tooManyRoutes: 'expected at most {{max}} routes on all listeners together, found {{count}}',
  tooManyPatterns:
    'expected at most {{max}} regular expressions in all routes and health checks together, found {{count}}',
  documentTooLarge: 'expected a document of at most {{max}} bytes with its defaults, found {{count}}',
  linkLocalAddress: 'expected an address that is valid on every node; {{address}} is link-local',
  notOneHost: 'expected a unicast address; {{address}} is {{kind}}',
  unspecified: 'unspecified',
  loopback: 'loopback',
  multicast: 'multicast',
  broadcast: 'broadcast',
  linkLocal: 'link-local',
  vipAddressTaken: '{{address}} is the address of VIP {{name}} already',
  ipv4PrefixLength: 'expected at most 32 for an IPv4 address, found {{length}}',
  memberPortMissing:
    'is missing or 0; expected a port from 1 to 65535; to use the port of the listener instead, set `checkPort` or `healthCheck.port`',
  memberTwice:
    '{{address}} port {{port}} is member {{name}} of this pool already; to give it a larger share, raise its weight',
  listenerAddressMissing: 'is missing; expected either `vip` (the name of a VIP) or `address`',
  tooManyPlaces: 'expected at most {{max}} VIPs and addresses in all listeners together, found {{count}}',
  vipAndAddress: 'expected either `vip` or `address`, found both; to listen on both, write `vips` and `addresses`',
  placeBesideList: 'cannot be combined with `{{list}}`; move the value into the list `{{own}}`',
  placeInWildcard: '{{wildcard}} in this listener already includes {{name}}; remove one of them',
  forwardNeedsOneVip: '`forward: {{forward}}` takes a single `vip`; write one listener for each VIP',
  listedAddressIsVip:
    '{{address}} is the address of VIP {{name}}; list {{name}} in `vips` instead, so that only the node that holds it responds',
  addressIsVip:
    '{{address}} is the address of VIP {{name}}; write `vip: {{name}}` instead, so that only the node that holds it responds',
  sniNeedsTls:
    'a tcp listener sees the server name (SNI) only with `tls`; add `tls`, or use `protocol: tls-passthrough`',
  rdpNeedsTcp:
    'pool {{pool}} reads RDP cookies or routing tokens, which needs a tcp listener; this one is {{protocol}}',
  datagramPoolField:
    'cannot be used with `{{field}}` of pool {{pool}}; expected round-robin without persistence or connection limits',
  natUdpBalance: 'the kernel selects a member once per client address and port',
  natRdp: 'the kernel does not read RDP routing tokens',
  routesNeedHttp: 'expected no routes on a {{protocol}} listener: all its traffic goes to `pool`',
  poolMissing: 'is missing; a {{protocol}} listener needs a pool',
  memberIsListener: 'this member is listener {{name}} itself: traffic would loop',
  memberLeadsBack:
    'this member is listener {{name}}, which leads back here through listener {{other}}: traffic would loop',

  // Passwords and their hashes.
  unknownHash:
    'expected a hash of bcrypt, apr1, MD5-crypt, SHA-crypt, yescrypt or SHA-1; `htpasswd -nB USER` creates one',
  hashWithUser: 'is a whole htpasswd line; enter only the part after the colon',
  hashWithDoubledDollars: 'has `$$`, as in a Compose file; write each `$` once',
  desHash:
    'looks like a DES-crypt hash, which checks only 8 characters of a password; `htpasswd -nB USER` creates a safe one',
  damagedHash: 'is an incomplete or damaged {{method}} hash; copy it again',
  costlyHash: 'would take too long to check: the highest cost for {{method}} is {{max}}',
  hashAsPassword: 'is a password hash, which would become the password itself; put it in `passwordHash`',
  unreadableSecret:
    'cannot be decrypted: it was sealed by another cluster or for another field, or is damaged; enter the secret itself, or export the configuration of this cluster again',
  maskWithoutValue: 'is the mask that viewers see, and no value is stored in this place; enter the real value',
  unexpandedVariable:
    'has a variable that Haechi does not expand; replace it with its value, or in a file with !env NAME',
  checkHasNoConnection: 'a check of type {{type}} opens no TCP connection',
  alpnNotOffered:
    'a tcp listener negotiates only the protocols in `tls.alpn`; add them there, or use `protocol: tls-passthrough`',
})
