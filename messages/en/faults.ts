/** What a node lacks in comparison with the others. */
import { defineMessages } from '../message.ts'

export const faultsMessages = defineMessages('faults', {
  leaving: 'its machine is about to restart',
  vip: 'VIP {{name}} cannot be held here ({{reason}})',
  vips: 'VIP {{name}} and {{more}} more cannot be held here ({{reason}})',
  gatewayDown: 'gateway {{address}} does not respond on {{device}}',
  routeGone: 'the route through gateway {{address}} on {{device}} is gone',
  trackedDown: 'tracked address {{address}} does not respond',
  loss: 'packet loss of about {{percent}} % to {{address}}',
  cutOff: 'cut off from the other nodes on a network of the VIPs',
  pool: 'pool {{name}} is unreachable from this node, but reachable from another',
  pools: 'pool {{name}} and {{more}} more are unreachable from this node, but reachable from another',
  unspecified: 'degraded, and its release reports no measurements',
  noHeartbeats: 'no heartbeats from {{names}} on {{device}}',
  noConnection: 'no connection to {{names}} on any network',
  restarted: 'the data plane was restarted because a worker had stopped',

  // Early signs of an outage.
  silentWorkers: 'a proxy worker is not responding',
  failingPool: 'all members of pool {{name}} failed their latest health check',

  // What would break after a failover.
  unmeasured: 'not checked: it reports no measurements',
  undecided: 'not checked: the nodes do not reach each other on {{device}}, and no gateway shows which one is cut off',
  noMajority: 'it reaches too few voters to be elected without {{holder}}',
  needsAnchor: 'it cannot be elected without the anchor node {{holder}}',
  noStorage: 'it cannot be elected while its storage does not work',
  servesWorse: '{{name}} may serve worse than {{holder}}: {{reason}}',
})
