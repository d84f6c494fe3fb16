/** Managed certificates: problems of the `acme` settings, and of orders. */
import { defineMessages } from '../../../../messages/message.ts'

export const acmeMessages = defineMessages('acme', {
  // Configuration.
  expectedDirectory: 'an https URL without credentials or a query',
  expectedWebhook: 'an http or https URL without credentials or a query',
  expectedEmail: 'an e-mail address such as ops@example.com',
  expectedHost: 'a DNS name in lower case, such as shop.example.com or *.example.com',
  expectedDnsName: 'a DNS name such as example.com',
  account: 'ACME account',
  dnsProvider: 'DNS provider',
  termsNotAgreed: 'must be true; the CA requires that you accept its terms of service',
  invalidUrl: 'expected a valid host and a port from 1 to 65535',
  invalidServer: 'expected an IP address or a host name, without a port',
  notBase64: 'expected a key in base64',
  requiredForType: 'is missing; the type "{{type}}" needs it',
  unusedForType: 'is not used with the type "{{type}}"',
  noneDefined: 'needs an entry in `{{list}}`, which is empty',
  chooseOne: 'is missing; choose one of {{names}}',
  noHosts: 'needs at least one host name',
  hostTwice: '{{host}} is listed twice',
  wildcardNeedsDns: 'a wildcard needs the challenge "dns-01"',
  gslbZone: 'GSLB zone',
  zoneWithProvider: 'cannot be combined with `dnsProvider`, which has a zone of its own',
  noChallenge: 'nothing can respond to a challenge; add an http or https listener, or set `dnsProvider`',
  providerUnused: 'is not used with the challenge "{{challenge}}"',
  listenersDisabled: 'the certificate cannot be issued or renewed while all {{protocol}} listeners are disabled',
  needsListener: 'the challenge "{{challenge}}" needs an {{protocol}} listener',
  needsCluster: 'needs a cluster, which stores accounts and certificates; `haechi run` takes them from --certificates',

  // API.
  forbidden:
    'Only administrators can change `acme.accounts` and `acme.dnsProviders`. Send them as GET /api/v1/config returns them, with their secrets still encrypted.',
  scheduleForbidden: 'only administrators can change `acme.accounts` and `acme.dnsProviders`',
  notManaged: 'There is no managed certificate named "{{name}}".',
  renewalRequested: 'renewal of certificate {{name}} requested',
  copied: 'copied from {{name}}, because its hosts now belong to another order',
  issued: 'issued by ACME for {{host}} with account {{account}}, valid until {{day}}',

  // Orders.
  uploaded:
    'an uploaded certificate has this name and is kept; to replace it, renew it now (haechi acme renew {{name}}); to keep both, give the order another name (in a site: `acme.name`)',
  secretNotOpened: 'a secret was encrypted by another cluster; enter it again',
  unknownAuthority: 'the certificate store has no CA named "{{name}}"',
  notStored: 'the cluster could not store it: {{cause}}',
  nodesBehind: 'the challenge is not active on {{nodes}}',
  dnsFailed: 'DNS provider {{name}} failed: {{cause}}',
  cnameMissing: 'the resolvers of the node return no CNAME into the zone {{zone}}; create the record "{{record}}"',
  cnameWrong: 'a CNAME leads to {{target}}, which is outside the zone {{zone}}; change the record to "{{record}}"',
  validationFailed: 'the CA could not validate {{host}}: {{cause}}',
  unexpectedHost: 'the CA asked to validate {{host}}, which was not ordered',
  challengeNotOffered: 'the CA does not offer the challenge "{{challenge}}" for {{host}}',
  orderSlow: 'the CA has not finished the order (status "{{status}}")',
  orderRepeated: 'the CA returned the order of the current certificate instead of a new one',
  orderOverdue: 'the CA did not finish the order in time (status "{{status}}"); a new order follows',
  orderInvalid: 'the CA marked the order as invalid and gave no reason',
  notValidNow: 'the new certificate is valid only from {{from}} to {{until}}; check the clocks of the nodes',
})
