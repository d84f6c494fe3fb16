/** What `failover.pair` needs beyond its shape, in the document and in the cluster. */
import ipaddr from 'ipaddr.js'
import type { Membership } from '../../../consensus/core/types.ts'
import { kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument, Problem } from '../schema/document.ts'

export function checkPair({ vips, failover }: ConfigurationDocument, out: ProblemList): void {
  const { pair, gateway } = failover ?? {}
  if (gateway !== undefined) {
    if (pair === undefined)
      out.add(
        '/failover/gateway',
        'only a pair that goes on alone asks for it: set `pair: availability-first`, or leave this out',
      )
    if (!ipaddr.isValid(gateway) || gateway.includes('%'))
      out.add('/failover/gateway', 'must be an IPv4 or IPv6 address')
    else if (
      vips.some(
        ({ address }) =>
          ipaddr.isValid(address) && ipaddr.parse(address).toString() === ipaddr.parse(gateway).toString(),
      )
    ) {
      out.add('/failover/gateway', 'is a VIP of this cluster: name a router, or another machine that is always there')
    }
  }
  if (pair === undefined) return
  const isOnNetwork = ({ address, mode }: (typeof vips)[number]) =>
    mode === 'active-passive' && ipaddr.isValid(address) && kindOf(address) !== 'loopback'
  if (!vips.some(isOnNetwork))
    out.add(
      '/failover/pair',
      'there is no active-passive VIP on a network that one node could go on with alone: leave this out',
    )
}

/** Why it has no place in a cluster with these members, or an empty text. A cluster that has only one node yet may have it. */
export function pairObstacle({ voters, learners }: Membership): string {
  const members = [...voters, ...learners]
  const witness = members.find(({ role }) => role === 'witness')
  if (witness !== undefined)
    return `the cluster has the witness ${witness.id}, which tells a dead node from a cut wire without any risk: leave this out`
  return members.length > 2
    ? `the cluster has ${members.length} nodes, of which a majority goes on without any risk: leave this out`
    : ''
}

export function pairProblems({ failover }: ConfigurationDocument, membership: Membership): Problem[] {
  const message = failover?.pair === undefined ? '' : pairObstacle(membership)
  return message === '' ? [] : [{ field: '/failover/pair', message }]
}
