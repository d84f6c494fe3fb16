/** Routes each validated message from the child to the part of the heart that handles it. */
import type { ConsensusTuning } from '../failover/consensus-tuning.ts'
import { gossipTag, tagged } from '../failover/gossip.ts'
import type { HandOverRequests } from '../failover/hand-over-requests.ts'
import type { LocalNode } from '../failover/local-node.ts'
import type { LocalReadiness } from '../failover/local-readiness.ts'
import type { LinkResult, ToHeart } from '../ipc/link.ts'
import type { ChildChannel, ChildLink } from './child-channel.ts'
import type { ConnectionDrain } from './connection-drain.ts'
import type { Snapshots } from './snapshots.ts'
import type { VipConfiguration } from './vip-configuration.ts'

interface Recipients {
  readonly node: LocalNode<'consensus'>
  readonly channel: Pick<ChildChannel, 'resolve'>
  readonly own: Pick<LocalReadiness, 'liveness' | 'degradation'>
  readonly requests: Pick<HandOverRequests, 'prefer' | 'byOperator'>
  readonly drain: Pick<ConnectionDrain, 'timeoutMs'>
  readonly tuning: ConsensusTuning
  readonly snapshots: Snapshots
  readonly config: VipConfiguration
  readonly setReady: (ready: boolean, reason: string) => void
  readonly policy: { checkDegradation(): void }
  readonly recovery: { continueAlone(command: Uint8Array): Promise<LinkResult> }
}

export function routeMessage(to: Recipients, link: ChildLink, message: ToHeart): void {
  const { consensus } = to.node
  switch (message.type) {
    case 'alive':
      return
    case 'up':
      return to.own.liveness.cameUp()
    case 'propose':
      return reply(link, message.id, consensus.propose(message.data, message.priority))
    case 'applied':
      consensus.applied(message.index)
      return to.snapshots.requestIfDue(link)
    case 'read-index':
      return reply(link, message.id, consensus.readIndex())
    case 'fit':
      return to.setReady(message.fit, message.reason)
    case 'impaired':
      to.own.degradation.child(message.reason)
      return to.policy.checkDegradation()
    case 'leaving':
      to.own.degradation.leaving = message.leaving
      return to.policy.checkDegradation()
    case 'groups':
      return to.config.setGroups(message)
    case 'vips':
      to.own.degradation.configured(JSON.stringify(message.vips))
      return to.config.setVips(message.vips)
    case 'pair':
      return to.config.setPair(message.wanted, message.gateway)
    case 'prefer':
      return to.requests.prefer(message)
    case 'timing':
      return to.tuning.updateTiming(message.profile)
    case 'dynamic-quorum':
      return to.tuning.updateDynamicQuorum(message.wanted)
    case 'drain-timeout':
      to.drain.timeoutMs = message.timeoutMs
      return
    case 'snapshot-begin':
    case 'snapshot-chunk':
    case 'snapshot-end':
      return to.snapshots.received(link, message)
    case 'gossip':
      return consensus.gossip(tagged(gossipTag.child, message.data))
    case 'transfer':
      return reply(link, message.id, to.requests.byOperator(message.to, message.group ?? ''))
    case 'add-peer':
      return reply(link, message.id, consensus.addPeer(message.peer))
    case 'remove-peer':
      return reply(link, message.id, consensus.removePeer(message.peerId))
    case 'go-on-alone':
      return reply(link, message.id, to.recovery.continueAlone(message.command))
    case 'override-anchor':
      return reply(link, message.id, consensus.overrideAnchor(message.anchor))
    case 'listening':
      return to.channel.resolve(message.id, { error: message.error })
    case 'finished':
      return to.channel.resolve(message.id, { error: '' })
    case 'join-reply':
      return to.channel.resolve(message.id, message.result)
  }
}

function reply(link: ChildLink, id: number, outcome: Promise<LinkResult>): void {
  void outcome
    .catch((error: Error): LinkResult => ({ ok: false, code: 'lost', retrySafe: false, detail: error.message }))
    .then((result) => link.send({ type: 'reply', id, result }))
}
