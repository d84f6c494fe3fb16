/** Problems of member discovery. */
import { defineMessages } from '../message.ts'

export const discoveryMessages = defineMessages('discovery', {
  requestFailed: 'the request to {{host}} failed: {{cause}}',
  requestTimeout: '{{host}} did not respond within {{seconds}} s',
  responseTooLarge: 'the response of {{host}} is larger than {{bytes}} bytes',
  tokenUnreadable: 'the token cannot be decrypted by this cluster; enter it again',
  certificateMissing: 'certificate {{name}} is not available',
  truncated: 'DNS server {{server}} sent a truncated response',
  serverError: 'DNS server {{server}} returned {{code}}',
  timeout: 'DNS server {{server}} did not respond',
  unreachable: 'DNS server {{server}} is unreachable ({{code}})',
  targetFailed: 'SRV target {{target}} failed: {{cause}}',
  emptyList: 'the source reports no members; the last list stays in use for {{seconds}} s',
  unusableEndpoint: '{{address}} port {{port}} is not a usable IP address and port',
  unavailable: 'sources of type {{type}} are not available in this process',
  noRecords: 'the name has no records',
  unusableAddress: '{{address}} is not a usable unicast address',
  tooManyAddresses: 'only the first {{limit}} addresses are used',
  loop: '{{address}} leads back to the listener and is not used',
  memberLimit: 'the maximum number of members is reached',

  // Consul.
  consulStatus: 'Consul responded with status {{status}}: {{body}}',
  consulNotConsul: 'the response is not a list of Consul service instances; check the URL of the connection',
  consulHostName:
    'instance {{id}} is not used: its address "{{address}}" is not an IP address (unused instances: {{count}})',
  consulNoPort: 'instance {{id}} is not used: it has no port (unused instances: {{count}})',
  consulFiltered: 'the ACL token may not read any instance; it needs service:read and node:read',

  // Self-registration.
  tokenScope: 'The token {{name}} can only register members in the pool {{pool}}.',
  tokenConflict: 'A token for a pool has a fixed scope. Omit role, readOnly and topics.',
  tokenOwner: 'A token for a pool needs an owner who is an operator or an administrator.',
  auditScope: 'only registrations in the pool {{pool}}',
  unknownPool: 'There is no pool named {{pool}}.',
  disabled: 'The pool {{pool}} does not accept registrations. Add a source of type registration to its discover list.',
  invalid: 'The registration is not valid.',
  addressRequired: 'is required on the unix socket',
  notAnAddress: 'must be an IP address',
  forbiddenAddress: '{{address}} belongs to a node or a VIP, or is a loopback, link-local or other special address',
  foreignAddress:
    'this request came from {{caller}}; to register another address, such as {{address}}, add its network to the source’s `networks`',
  outsideNetworks: '{{address}} is not in the networks that the pool accepts',
  ttlRange: 'must be a duration from {{min}} to {{max}}',
  poolFull: 'The pool {{pool}} already has the maximum of {{limit}} registrations.',
  tokenFull: 'This token already has the maximum of {{limit}} registrations.',
  clusterFull: 'The cluster already has the maximum of {{limit}} registrations.',
  silent: 'no server renews its registration; check that they can reach the API',
  tooFast: 'Too many members registered or deregistered in a short time.',
})
