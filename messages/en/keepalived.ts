/** Notes of the keepalived importer. */
import { defineMessages } from '../message.ts'

export const keepalivedMessages = defineMessages('keepalived', {
  // Syntax and includes.
  atLine: 'line {{line}}: {{why}}',
  blockNotClosed: 'the block {{name}} has no closing brace',
  unexpectedClosingBrace: 'this closing brace has no block',
  unexpectedOpeningBrace: 'this opening brace has no keyword',
  tooLarge: 'the text is too large once parameters and includes are expanded',
  nestedTooDeeply: 'includes, parameters or blocks are nested more than {{limit}} deep',
  conditionalLines: 'conditional lines are evaluated for node {{id}}; choose another node with --node',
  includeUnreadable: 'the include was not read: {{cause}}',

  // Keywords and values.
  notNeeded: 'not needed in Haechi',
  unsupported: 'not supported',
  notTranslated: '{{text}} is not translated',
  overridden: 'a later line replaces this setting',
  expectedNumber: 'expected a number',
  outOfRange: 'the nearest possible value is used: {{value}}',
  notDefined: '{{name}} is not defined in the file',
  noVrrp: 'Haechi nodes use their own cluster protocol, not VRRP',
  announcesItself: 'Haechi announces VIPs automatically (gratuitous ARP, neighbor advertisements)',
  processSettings: 'Haechi manages its own processes, limits and logs',
  acceptsPackets: 'keepalived can drop packets sent to the VIP itself; Haechi accepts them',
  noNotifyScripts: 'scripts and mail on state changes are not imported; configure `alarms` for mail and webhooks',
  noSnmp: 'Haechi has its own MIB and no D-Bus interface; configure `snmp`, or use its metrics',
  noTracking:
    'tracking is not imported; a node hands over its VIPs when its own proxy fails or cannot reach the members',
  noRoutes: 'Haechi manages only VIPs; set routes, rules and static addresses in the network settings of each node',

  // VRRP instances.
  noVirtualAddress: 'the instance has no virtual address',
  notAnAddress: '{{text}} is not an IP address',
  linkLocalVip: 'a VIP cannot be a link-local address',
  duplicateVip: 'this VIP is already defined',
  needsVirtualMac: '{{address}} needs its own `virtualMac` number',
  unknownNodeName:
    'the name of this node is unknown; import with --node, or set `preferredNode` and `preempt` in `failover`',
  unknownPreferredNode:
    'the file does not say which node has the highest priority; set `preferredNode` and `preempt` in `failover`',
  noPreemption: 'without a preferred node, VIPs stay on their current node',
  preferredNode:
    '{{node}} is the preferred node and the others rank equally; check that a node has this name. Preemption waits for `preemptDelay` (default 30 s)',
  ignoredWithMaster: 'keepalived ignores this with state MASTER; Haechi applies it',

  // Virtual servers.
  tooManyListeners: 'there are too many listeners',
  badListener: 'a listener needs an IP address and a port',
  unsupportedProtocol: 'the virtual server is not imported: only TCP and UDP are supported',
  proxied: "Haechi proxies this traffic: members see the node's address, not the client's",
  onePacket: 'datagrams are balanced round-robin, because they have no connections to count',
  allPorts:
    'a virtual server for all ports needs the address of a vrrp_instance, one forwarding method, and a `connect_port` in each checker',
  notAVip: 'no vrrp_instance has {{address}}; add it to `vips` unless it is an address of the node',
  noDirectReturn:
    '`forward: direct` needs VIPs of a vrrp_instance, one address family, and either DR or IP-in-IP for all servers; without it, members must listen on their own address and must not have the VIP',
  directScheduler: '`forward: direct` spreads connections by a weighted hash, not by load',
  directThreshold: '`forward: direct` has no connection limits: uthreshold is left out',
  directPersistence: '`balance: hash` keeps a client on one member instead, as long as the members do not change',
  badRealServer: 'expected an IP address and an optional port',
  leastConnections: 'least-connections is used instead',
  memberIsListener: "a member cannot have the address and port of its listener; use the real server's own address",
  weightRounded: 'weights are scaled to at most {{limit}}; this one is rounded to {{weight}}',
  persistenceGranularity: 'IPv4 persistence is per address, not per network',
  lowerThreshold: 'a member gets connections again as soon as it is below `maxConnections`',

  // Health checks.
  tooManyChecks: 'a pool has at most {{max}} health checks, so its members are disabled',
  sharedChecker: 'a pool has one health check; this server uses the check in line {{line}}',
  initialState: 'keepalived keeps members down until a probe succeeds; Haechi may use them earlier',
  httpVersion: 'health checks use HTTP/1.1',
  scriptCheck:
    'the members are disabled because the program may select them by role (such as primary or replica); install it as {{script}} in the checks directory, then enable them',
  fileCheck:
    'the members are disabled because the file may select them by role (such as primary or replica); write an equivalent check, then enable them',
  bodyCondition:
    'the members are disabled because the condition may select them by role (such as primary or replica); set `expectBodyPattern`, then enable them',
  noDigest: 'the body is not compared with a digest; set `expectBody`',
  anyDnsResponse: 'any response to the query counts as healthy, whatever its response code',
  expectedHex: 'expected hexadecimal bytes without wildcards',
  udpTimeout:
    'an idle UDP session ends after 30 s, not after the 300 s of IPVS; if you raise `udpTimeout`, raise `maxConnections` too',
})
