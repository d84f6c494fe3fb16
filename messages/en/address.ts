/** Problems of forwarded client addresses, Unix sockets, shared ports and files of addresses. */
import { defineMessages } from '../message.ts'

export const addressMessages = defineMessages('address', {
  noTrustedProxies: 'needs the addresses of the proxies, in `trusted` or `trustedLists`',
  malformedHeader: 'The {{header}} header from the trusted proxy has no valid client address.',
  bansBehindProxy: 'clients connect through a proxy (`clientAddress`)',
  bansOnSharedPort: 'another listener uses the same port on a specific address',
  portOfCluster:
    'conflicts with {{transport}} {{where}}, which {{node}} uses for {{purpose}}; choose another port or address',
  forApi: 'the API and console',
  forConsensus: 'replication and heartbeats',
  forQuic: 'HTTP/3 forwarding between nodes',
  forVipLock: 'the lock of a loopback VIP',
  forSetting: 'the `{{setting}}` section',
  portOfNode: '{{where}} conflicts with the API port or cluster port of this node',
  vipOfMachine: '{{address}} belongs to {{node}}; a VIP needs an unused address',
  sourceOfWitness: '{{address}} belongs to the witness {{node}}; use a VIP or an address of a node',
  rangeOrEntries: 'two addresses can be a range or two entries; write {{range}}, or give each its own line',
  entryOrNetmask: '{{found}} after ";" can be an entry or a netmask; write a netmask after "/"',
  entryOrComment: '{{found}} after ";" can be an entry or a comment; give it its own line, or use "#"',
  afterSlash: 'expected a prefix length or a netmask after "/", found {{found}}',
  tooManyPrefixes: 'expected at most {{limit}} prefixes',
  notNginxRule: 'expected `allow` or `deny` with one address or network, found {{found}}',
  ruleForAll:
    '`{{action}} all` gives every client the same result here, which a list cannot do; remove it to list only the addresses',
  ruleAfterAll: 'nginx never reaches an entry after `allow all` or `deny all`; remove it, or move it up',
  mixedRules:
    'the result of mixed `allow` and `deny` lines depends on their order, which a list does not keep; keep one kind, or use `haechi import`',
  oppositeRules:
    'these are `{{action}}` lines, but the list is used to {{usedTo}} its clients; store them in another list',
  range: '"{{address}}" is a range; list each address',
  labels:
    'column titles or names beside addresses would become further servers: {{names}}; remove them, or add a port to each one that is a server',
  socketPath: '`unix:` and an absolute path of at most 107 ASCII characters without spaces, such as unix:/run/app.sock',
  socketPort: 'a Unix socket has no port; remove it',
  socketConflict: 'a Unix socket cannot be used with `{{setting}}` of {{name}}',
  socketServerName: 'a Unix socket has no name to verify; set `tls.serverName`, or `tls.verifyName: false`',
  socketForbidden: 'Only administrators can use members on Unix sockets.',
  managementSocket: 'is a management socket of Haechi, which cannot be a member',
  nameCheckNeedsAuthority: 'needs `verify` and an `authority`, because anybody can get a certificate from a public CA',
  invalidServer: '"{{text}}" is not a server such as 10.0.0.21:8080, app.internal or https://[2001:db8::1]',
  hasPath: '"{{text}}" has a path or query; remove it',
  hasCredentials: 'must not contain a user name or password',
  mixedSchemes: 'the servers must all use HTTP or all use HTTPS',
  canaryScheme: 'write only the host and port: this canary uses TLS if the servers whose share it takes do',
})
