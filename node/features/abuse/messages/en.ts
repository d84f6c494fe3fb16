/** Temporary bans and the proof-of-work challenge. */
import { defineMessages } from '../../../../messages/message.ts'

export const abuseMessages = defineMessages('abuse', {
  // Configuration.
  noErrorStatuses: '`errors` needs at least one status',
  tooManySettings: 'at most {{max}} listeners and routes may have `ban` or `challenge`; found {{count}}',

  // API.
  invalidField: 'The field {{field}} is not valid: {{message}}',
  expectedClient: 'expected an IPv4 address, an IPv6 address or an IPv6 /64 prefix',
  expectedDuration: 'expected a duration from 1s to 168h, such as 10m',
  listenerWithoutBans: 'no listener named "{{listener}}" has `ban`',
  noListenerWithBans: 'no listener has `ban`; add `ban: {}` to a listener first',
  clientExempt: '{{client}} is exempt, a trusted proxy or a cluster node, and cannot be banned',
  listFull: 'the ban list is full; use an access list instead',
  notBanned: '{{client}} is not banned.',

  // Audit log.
  banned: '{{client}} banned from {{listeners}} for {{duration}}',
  lifted: 'ban of {{client}} lifted on {{listeners}}',

  // Why bans are enforced by the proxy alone.
  standalone: '`haechi run` does not change nftables',
  loopback: 'the listener has a loopback address',
  proxyProtocol: 'client addresses come from PROXY headers',
  managementPort: 'the listener uses a port of the API or of the cluster',
  kernelPending: 'the nftables rules are being installed',
  reviewDoubt: 'whether clients get and solve the challenge',
  reviewPrograms:
    'the challenge, for clients that do not look like browsers; where it is on, they get 403 unless `exempt` lists them',
  wasBanned: 'The client was banned from this listener.',
  gotChallengePage: 'The client had no valid clearance cookie, and got the challenge page.',
  noChallengePage:
    'The client had no valid clearance cookie. Only a browser that opens a page can solve the challenge.',
})
