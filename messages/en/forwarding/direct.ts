/** Validation and run-time problems of listeners with `forward: direct`. */
import { defineMessages } from '../../message.ts'

export const directMessages = defineMessages('direct', {
  optionsWithoutMode: 'applies only with `forward: direct`; set that, or leave this out',
  listenerField: 'is not possible with `forward: direct`: {{why}}; leave it out',
  poolField: 'pool {{pool}} has `{{field}}`, which is not possible with `forward: direct`: {{why}}',
  noClientLimits: 'the program does not count connections per listener or client',
  noListenerDrain: 'forwarding ends when the listener is removed',
  noCountryRules: 'only access lists can restrict clients',
  needsVip: 'expected `vip` with `forward: direct`: members respond from the VIP’s address',
  loopbackVip: 'VIP {{name}} is a loopback address: `forward: direct` needs a VIP on an Ethernet interface',
  mixedAttach: 'conflicts with `attach: {{other}}` of listener {{name}}: all `direct` listeners share one program',
  memberPort:
    'member {{member}} of pool {{pool}} has port {{port}}, but `forward: direct` cannot change the port: use the listener’s port, or set `memberPort: same` to use port {{port}} only for health checks',
  family:
    'member {{member}} of pool {{pool}} is not an IPv{{family}} address: `forward: direct` needs the address family of the VIP',
  noInterface: 'no network interface has a subnet that contains {{address}}; set `interface` on the VIP',
  noRoute: 'there is no route to {{address}}',
  localMember: '{{address}} is an address of this node; `forward: direct` needs members on other hosts',
  behindRouter:
    '{{address}} is behind router {{gateway}}; move the member to the network of the VIP, or set `direct.encapsulation: ipip`',
  otherInterface:
    '{{address}} is reached through another interface than {{device}}; move the member to the network of the VIP',
  noNeighbour: '{{address}} does not respond to ARP or neighbour discovery',
  memberProblem: 'listener {{listener}} cannot forward to member {{member}}: {{reason}}',
  moreMemberProblems: 'listener {{listener}} cannot forward to {{count}} more members',
  failed: 'the forwarding tables cannot be updated: {{cause}}',
})
