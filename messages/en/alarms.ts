/** Details of alarms and of their delivery. */
import { defineMessages } from '../message.ts'

export const alarmsMessages = defineMessages('alarms', {
  // Details of alarms.
  servingByOverride: 'it serves the VIPs alone by an override, and the configuration is frozen: start the other nodes',
  servingAlone: 'it serves the VIPs alone',
  servingAsAnchor: 'it keeps serving as the anchor node, and the configuration is frozen',
  isolated: 'it reaches no other node, so check its own network links',
  anchorMissing:
    'no leader is elected without the anchor node {{anchor}}: start it, or power it off and run haechi quorum override',
  logLost: 'its log is damaged, and it waits for a repair: run haechi recover if this lasts',
  votersDamaged: 'the log of {{nodes}} is damaged: run haechi recover if this lasts',
  entriesBehind: '{{count}} log entries behind',
  atEntry: 'at log entry {{index}}',
  onlyStandbys: 'the remaining servers are healthy, but have another role',
  noReport: 'its data plane sends no status reports',
  oldRevision: 'revision {{revision}} is applied; the newest is {{newest}}',
  clocksDiffer: 'they differ by {{seconds}} s',
  clockAhead: '{{seconds}} s ahead',
  clockBehind: '{{seconds}} s behind',
  storageStalled: 'writes do not complete',
  slowWrites: 'a write takes {{ms}} ms, which adds up to {{seconds}} s to a failover',
  electionSlow: 'a majority is reachable, but slow disks on {{nodes}} delay the election',
  storageFull: 'its disk is full, and elections depend on a limited reserve',
  releaseOutdated: 'its release cannot read the cluster’s data; do not revert another machine alone',
  storageDamaged: 'its data files are missing or damaged',
  storageFailing: 'the disk is full or reports errors',
  diskSpace: '{{count}} MiB are free',
  overloadedByQuota:
    'not enough CPU time for {{busy}} of {{total}} proxy workers: the CPU quota is used up, which in a cluster can move the VIPs; use a CPU set instead',
  overloaded: 'not enough CPU time for {{busy}} of {{total}} proxy workers',
  memoryHigh: 'memory use is near the limit of {{limit}} MiB, so idle connections are closed',
  memoryCritical: 'memory use is near the limit of {{limit}} MiB, so new connections are rejected',
  settingsExceedMemory:
    'caches, buffers, members and WAF engines need up to {{needed}} MiB, but node {{node}} has only {{available}} of its {{limit}} MiB for them; lower this setting or add memory',
  connectionsExceedMemory:
    'this many connections need at least {{needed}} MiB, but node {{node}} has only {{available}} of its {{limit}} MiB for them; lower the limit or add memory',
  expiry: '{{what}}, {{time}}',
  revocationList: 'revocation list',

  // Members that pass their health check, but fail requests.
  memberReturns: '{{member}} returns {{status}} to {{requests}}',
  clientCertificateRejected:
    'the pool’s client certificate is rejected by {{member}} for {{requests}}; check its clientAuth usage, issuer and expiry',
  certificateUnverified:
    '{{member}} fails {{requests}} because its certificate is not trusted; set the pool’s `tls.authority` to its CA and `tls.serverName` to a name in it, or renew it if it has expired',
  memberFails: '{{member}} fails {{requests}}',
  memberFailsWith: '{{member}} fails {{requests}} ({{cause}})',
  allRequests: 'all requests',
  slowMembers: 'slow members still get traffic ({{result}})',
  someRequests: '{{percent}} % of requests',
  moreMembersFail: '{{count}} members fail in total',

  // Results of a delivery.
  retryNow: 'run `haechi alarms test {{name}}` to try again at once',
  unknownAuthority: 'there is no CA named {{name}} in the certificate store',
  secretUnreadable: 'its secret was encrypted by another cluster: set it again',
  urlUnreadable: 'its URL was encrypted by another cluster: set it again',
  timeout: 'no response within {{seconds}} s',
  connectionClosed: 'the connection was closed',
  lookupTimeout: '{{host}} was not resolved within {{seconds}} s',
  recipientRefused: '{{recipient}} is refused: {{reason}}',
  noGreeting:
    'the mail server sent no greeting ({{cause}}); if the port uses implicit TLS, as 465 does, set `security: tls`',
  noStartTls: 'the mail server does not offer STARTTLS: nothing was sent ({{response}})',
  noToken: 'no OAuth token from {{host}}: {{cause}}',
  tokenTooLarge: 'the response is too large',
  signInRejected: 'the mail server rejected the sign-in: {{response}}',
  commandRejected: 'the mail server rejected {{command}}: {{response}}',
  sent: 'sent to {{address}} by {{transport}} and not refused; syslog does not confirm delivery',
  sentByUdp: 'sent to {{address}} by udp, which does not confirm delivery',
})
