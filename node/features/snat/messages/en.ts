/** Problems of SNAT pools. */
import { defineMessages } from '../../../../messages/message.ts'

export const snatMessages = defineMessages('snat', {
  duplicate: '{{address}} is listed twice',
  selectionUnused: 'has no effect without `sourceAddresses`',
  notUnicast: 'must be a unicast address that is not link-local',
  activeActive: 'cannot be an active-active VIP, because responses of members could reach another node',
  tooMany: 'all pools together can have at most {{max}} different source addresses',
  unreachable:
    'has no address that can reach member {{name}} at {{address}}: both need the same IP version, and a loopback address reaches only loopback',
  conflict: 'cannot be used with `{{setting}}` of listener {{name}}; give that listener a pool of its own',
  otherNode:
    'has only VIPs that can be on another node than listener {{name}}; add a VIP of the listener’s group, or an address of each node',
  noFallback:
    'has only VIPs, so a hand-over closes idle clients at once, and distant ones can lose a request; add an address of each node, or an HTTP health check of the same port that accepts only 2xx or 3xx',
  missing:
    'this node has none of the source addresses of pool {{name}} (affected pools: {{total}}); add one to an interface, or make them VIPs',
})
