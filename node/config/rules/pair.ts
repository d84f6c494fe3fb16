/** Validates `failover.pair` against the document and the cluster's membership. */
import ipaddr from 'ipaddr.js'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { Membership } from '../../../consensus/core/types.ts'
import { kindOf } from '../values/address.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument, ExpandedDocument, Problem } from '../schema/document.ts'

export function checkPair({ vips, failover }: ExpandedDocument, out: ProblemList): void {
  const { pair, gateway } = failover ?? {}
  if (gateway !== undefined) {
    if (pair === undefined) out.add('/failover/gateway', rulesMessages.gatewayNeedsPair())
    if (!ipaddr.isValid(gateway) || gateway.includes('%')) out.add('/failover/gateway', rulesMessages.gatewayAddress())
    else if (
      vips.some(
        ({ address }) =>
          ipaddr.isValid(address) && ipaddr.parse(address).toString() === ipaddr.parse(gateway).toString(),
      )
    ) {
      out.add('/failover/gateway', rulesMessages.gatewayIsVip())
    }
  }
  if (pair === undefined) return
  const isOnNetwork = ({ address, mode }: (typeof vips)[number]) =>
    mode === 'active-passive' && ipaddr.isValid(address) && kindOf(address) !== 'loopback'
  if (!vips.some(isOnNetwork)) out.add('/failover/pair', rulesMessages.pairNeedsVip())
}

/** Why two-node mode (`failover.pair`) does not fit the cluster's members, or undefined. One node alone is fine. */
export function pairObstacle({ voters, learners }: Membership): Message | undefined {
  const members = [...voters, ...learners]
  const witness = members.find(({ role }) => role === 'witness')
  if (witness !== undefined) return rulesMessages.pairWithWitness({ name: witness.id })
  return members.length > 2 ? rulesMessages.pairWithMajority({ count: members.length }) : undefined
}

export function pairProblems({ failover }: ConfigurationDocument, membership: Membership): Problem[] {
  const message = failover?.pair === undefined ? undefined : pairObstacle(membership)
  return message === undefined ? [] : [{ field: '/failover/pair', ...coded('message', message) }]
}
