/** What a configuration change would do to recent requests. */
import { defineMessages } from '../message.ts'

export const reviewMessages = defineMessages('review', {
  // What would happen to a share of the requests.
  share: {
    one: "Listener {{listener}}: {{percent}} % of the last minute's requests {{what}}.",
    other: "Listener {{listener}}: {{percent}} % of the last {{count}} minutes' requests {{what}}.",
  },
  replied: 'would get {{status}} from {{cause}}',
  redirected: 'would be redirected ({{status}}) by {{cause}}',
  disconnected: 'would be unable to connect because of {{cause}}',
  moved: 'would move from {{source}} to pool {{pool}}',
  movedIfNew: 'would move from {{source}} to pool {{pool}}, except for clients that have a session',
  admitted: 'would reach pool {{pool}} instead of being refused by {{cause}}',
  refusedInstead: '{{what}}, instead of being refused by {{cause}}',
  otherRefusals: 'would be refused for {{count}} other reasons',
  otherReplies: 'would get one of {{count}} other redirects or fixed responses',
  otherMoves: 'would move between {{count}} other pairs of pools',
  otherAdmissions: 'would no longer be refused in {{count}} other cases',
  replayed: {
    one: 'Replayed {{samples}} of about {{requests}} requests from the last minute.',
    other: 'Replayed {{samples}} of about {{requests}} requests from the last {{count}} minutes.',
  },

  // Causes.
  site: 'site {{name}}',
  sitePath: 'path {{path}} of site {{name}}',
  siteCause: '{{cause}} ({{owner}})',
  accessList: 'access list {{name}}',
  rateLimit: 'the rate limit of {{owner}}',
  httpsRedirect: 'the redirect to HTTPS',
  bodyLimit: 'the limit on request bodies',
  ambiguousPath: 'the check for ambiguous paths',
  noRoute: 'the listener (no route matches)',
  maintenance: 'the maintenance mode of pool {{name}}',
  emptyPool: 'pool {{name}} (no enabled member)',
  downPool: 'pool {{name}} (no available member)',
  closedPort: 'the closed port {{port}}',

  // What was not assessed.
  notAssessed: 'Not assessed: {{what}}.',
  bansProxy:
    'Most requests to listener {{listener}} have X-Forwarded-For. If they come through a proxy, one ban would shut out all its clients. Set `clientAddress` first.',
  locatesProxy:
    'Most requests to listener {{listener}} have X-Forwarded-For. If they come through a proxy, `geo` would judge its address instead of the client’s. Set `clientAddress` first.',
  shareNotAssessed: 'Not assessed for {{percent}} % of the requests to listener {{listener}}: {{what}}.',
  settings: 'the changes to {{names}}',
  siteSetting: 'the setting {{field}} of {{owner}}',
  untestedSites: 'changed sites and paths that no sampled request matches ({{names}})',
  routeSettings: 'the settings of route {{name}} ({{fields}})',
  members: 'whether new member addresses respond ({{names}})',
  newListeners: 'new listeners, which have no traffic yet ({{names}})',
  refusedClients: 'clients that the access lists of {{names}} refuse now, because they send no requests',
  missingNodes: 'the traffic of nodes that did not send their sample ({{names}})',
  noSamples: 'listeners without a sampled request in the last 15 minutes ({{names}})',
  fewSamples: 'less common requests to {{names}}, because the sample is too small for reliable shares',
  untestedRoutes: 'changed routes that no sampled request takes ({{names}})',
  unknownValues: 'routes that match on the value of {{names}}, which is not recorded',
  poolHealth: 'routes that depend on the health of a pool',
  unknownVariables: 'routes and rules that use variables whose values are not recorded',
  variableKey: '{{limit}}, whose key has variables',
  rule: 'rule {{number}} of {{owner}}',
  rerouted: 'the limits and guards of each route that a rule or a rewrite with `last` leads them through',
  staticFiles: 'which static files exist, and which routes protect them',
  unknownLength: 'the limit on request bodies, for bodies without Content-Length',
  unknownKey: '{{limit}}, whose key is a header value that is not recorded',
  unknownRate: '{{limit}}, for clients with too few samples to estimate their rate',
  bursts: 'short bursts above {{limit}}, because the sample shows only average rates',
  delays: 'the delays of {{limit}}; a client that waits for each response slows down instead of getting 429',
  truncated: 'requests that are too large to be recorded in full',
  otherProtocol: 'whether clients can use the new protocol, {{protocol}}',
  otherGeoDatabase: 'countries and ASNs, because the draft uses other geo databases',
  otherDoubts: '{{count}} other settings',
  notRequested: 'the effect on requests, because the replay was turned off',
  needsOperator: 'the effect on requests, because the replay needs the operator role',
  busy: 'the effect on requests, because the node is busy with other reviews; try again',
  guardDisabled:
    'Listener {{listener}}: route {{route}} is disabled, so it does not protect its requests. They go to later routes or the default pool.',
  guardFilterDisabled: '{{object}}: the filter {{filter}} is disabled, so it no longer refuses requests.',
  guardShadowed:
    'Listener {{listener}}: route {{route}} does not protect {{target}}, because route {{winner}} comes first and takes those requests. Move it above that route.',
  routeShadowed:
    'Listener {{listener}}: route {{route}} never matches, because route {{winner}} comes first and takes its requests.',
  certificateLost:
    'Listener {{listener}}: {{host}} is left without a valid certificate, so its clients get a TLS error.',
  certificatePending:
    'Listener {{listener}}: {{host}} loses its certificate before ACME has issued the new one. Keep both until then.',
  noCertificate: 'Listener {{listener}} has no valid certificate for {{host}}, so its clients get a TLS error.',
  membersClosed:
    'No member of pool {{pool}} accepts connections, so its clients would be refused. {{server}}: {{cause}}',
  poolDown: 'Listener {{listener}}: route {{route}} sends traffic to pool {{pool}}, which has no available member.',
  stateExtended:
    'Site {{site}} joins an entry in which an operator has set {{path}} ({{state}}), so that applies to its hosts too. To avoid this, end that state first.',
  maintenanceNarrowed:
    "Visitors would reach {{host}} during an operator's maintenance, because its entry in `sites` no longer covers it on every listener. Apply this after the maintenance.",
  serverEnabled:
    'Server {{address}} is drained or disabled, and this change enables it. If work on it is not finished, keep its entry in `servers`.',
  memberEnabled:
    'Member {{member}} is drained or disabled, and this change enables it. If work on it is not finished, keep its state.',
  meshSwitch:
    'Pool {{pool}} loses all healthy members until the sidecars of {{source}} are up. To avoid the gap, set `connect` on a second source, and remove the first one later.',
  defaultPoolDown: 'Listener {{listener}} sends traffic to pool {{pool}}, which has no available member.',
  noSubnet:
    'VIP {{name}} cannot be served: {{address}} is in no subnet of {{nodes}}. Correct the address, or set its interface.',
  noInterface: 'VIP {{name}} cannot be served: there is no interface {{device}} on {{nodes}}.',
  anyProxyHeader:
    'Listener {{name}} believes the PROXY header of every private address, and of no public one. List your proxies in `trustedSources`.',
  anyForwardedHeader:
    'Listener {{name}} passes forwarding headers from any client to the members, so clients can forge them. Use `forwardedHeaders: append` only behind a proxy, and list it in `clientAddress` with `trustedOnly`.',
  inventedKeys:
    'The rate limit of {{name}} does not stop a client that sends a new {{header}} with each request. Against floods, also add a limit by address.',
  mirrorsWrites:
    'Route {{name}} also copies requests such as DELETE, with their credentials, to pool {{pool}}. Give that pool its own database, or mirror on a route that matches only GET and HEAD.',
  otherAuthority: {
    one: 'Certificate {{name}} is in use, and will be replaced by one from {{directory}}. Clients must trust that CA.',
    other:
      '{{count}} certificates in use, such as {{name}}, will be replaced by ones from {{directory}}. Clients must trust that CA.',
  },
  stagingAuthority: {
    one: 'Certificate {{name}} is in use, and will be replaced by a test certificate from {{directory}}, which browsers reject. Test with a separate account and certificate.',
    other:
      '{{count}} certificates in use, such as {{name}}, will be replaced by test certificates from {{directory}}, which browsers reject. Test with a separate account and certificate.',
  },
  vipReplaced: 'VIP {{name}} gets another interface or mode: {{impact}}.',
  policyUnused:
    'Site {{site}} guards nothing for {{host}}, because no listener serves that host. Correct the name, or add its route in the same change.',
  policyMistyped:
    'Site {{site}} guards {{host}}, which no route lists and no recent request uses, while {{meant}} is served without a guard. Correct the name if it is mistyped.',
  addressLeft: 'Listener {{name}} stops listening on {{address}}: {{impact}}.',
  sitesMove:
    'Sites without `listen` are on the first VIP, and would move from {{from}} to {{to}}: {{sites}}. To keep them where they are, give them a `listen`.',
  portLeft: 'Listener {{name}} closes port {{port}}, to which clients are connecting now.',
  listenerReplaced: 'Listener {{successor}} replaces listener {{name}}: {{impact}}.',
  natCloses: {
    one: 'Listener {{name}} changes to `forward: nat`, which can reset its {{count}} connection.',
    other: 'Listener {{name}} changes to `forward: nat`, which can reset its {{count}} connections.',
  },
  pairSplitBrain:
    'If the two nodes lose all contact while clients reach both, both serve the VIPs. A witness gives failover without this risk.',
  vipStillAnnounced:
    'VIP {{name}} becomes active-passive, but the cluster cannot reach {{nodes}}, which may keep announcing it. Reconnect or power off these nodes first.',
  vipWithdrawn: 'Clients of VIP {{name}} may not be served: {{reason}}.',
  strict:
    'Nothing was changed, because the change has hard effects. If one is intended, name its id in `accept`: {{ids}}.',
})
