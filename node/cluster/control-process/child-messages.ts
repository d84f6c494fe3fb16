/** Routes each validated message from the child to the part of the heart that handles it. */
import type { LogPage } from '../../../consensus/contract/consensus.ts'
import type { Comparer } from '../failover/comparer.ts'
import { gossipTag, tagged } from '../failover/gossip.ts'
import type { GiveWay } from '../failover/give-way.ts'
import type { HandOverPolicy } from '../failover/hand-over-policy.ts'
import type { LocalNode } from '../failover/local-node.ts'
import type { LocalReadiness } from '../failover/local-readiness.ts'
import type { Peers } from '../failover/peers.ts'
import type { Forks } from '../forks/forks.ts'
import type { LinkResult, ToHeart } from '../../base/ipc/link.ts'
import type { ChildChannel, ChildLink } from './child-channel.ts'
import type { CredentialExchange } from './credentials.ts'
import type { Snapshots } from './snapshots.ts'
import type { VipControl } from './vip-control.ts'

interface Recipients {
  readonly node: LocalNode<'consensus' | 'vips'>
  readonly channel: Pick<ChildChannel, 'resolve'>
  readonly own: Pick<LocalReadiness, 'liveness' | 'measurement' | 'catchUp'>
  readonly policy: Pick<HandOverPolicy, 'prefer' | 'byOperator'>
  readonly comparer: Pick<Comparer, 'prober' | 'tracked' | 'routed' | 'preemptDelayMs' | 'useServices' | 'useWeights'>
  readonly compareNodes: () => void
  readonly giveWay: Pick<GiveWay, 'serviceState'>
  readonly peers: Pick<Peers, 'updateTiming' | 'updateDynamicQuorum'>
  readonly credentials: Pick<CredentialExchange, 'deliver'>
  readonly snapshots: Snapshots
  readonly control: VipControl
  readonly forks: Forks
  readonly setReady: (ready: boolean, reason: string) => void
  readonly shutdown: { continueAlone(command: Uint8Array): Promise<LinkResult>; restart(): Promise<LinkResult> }
}

/** Nothing commits while this node holds its lease without a majority, but only an anchor has missed nothing before. */
function readIndexOrAlone(consensus: Recipients['node']['consensus']): Promise<LinkResult> {
  const { alone, quorum, leaseRemainingMs, commitIndex } = consensus.status()
  const isAlone = leaseRemainingMs > 0 && (alone === true || quorum?.state === 'alone')
  return isAlone ? Promise.resolve({ ok: true, index: commitIndex, mayBeStale: alone === true }) : consensus.readIndex()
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
      return to.snapshots.requestIfDue(link, message.wantsSnapshot === true)
    case 'read-index':
      return reply(link, message.id, message.orAlone === true ? readIndexOrAlone(consensus) : consensus.readIndex())
    case 'access-index':
      return reply(link, message.id, to.own.catchUp.accessIndex())
    case 'read-log':
      return reply(link, message.id, consensus.readLog(message.after))
    case 'served':
      return to.own.catchUp.served(message.index)
    case 'fit':
      return to.setReady(message.fit, message.reason)
    case 'faults':
      if (message.services !== undefined) to.comparer.useServices(message.services)
      to.own.measurement.dataPlane = message.faults
      return to.compareNodes()
    case 'service-weights':
      return to.comparer.useWeights(message.digest, message.weights)
    case 'service-state':
      to.giveWay.serviceState = message
      return
    case 'accepted':
      return to.own.measurement.accepted(message.digest, message.listeners, performance.now())
    case 'leaving':
      to.own.measurement.leaving = message.leaving
      return to.compareNodes()
    case 'forced':
      to.own.measurement.forced = message.scopes
      return
    case 'forwarding-probes':
      if (to.comparer.prober !== undefined) to.comparer.prober.probesForwarding = message.wanted
      return
    case 'track':
      to.comparer.tracked = message.addresses
      return
    case 'routed-vips':
      to.comparer.routed = message.vips
      return
    case 'held-elsewhere':
      return to.node.vips?.setHeldElsewhere(message.addresses)
    case 'announce-again':
      return to.node.vips?.announceAgain(message.addresses)
    case 'groups':
      return to.control.setGroups(message)
    case 'vips':
      return to.control.setVips(message.vips)
    case 'pair':
      return to.control.setPair(message.wanted, message.gateway)
    case 'prefer':
      to.comparer.preemptDelayMs = message.preferred !== '' && message.preempt ? message.preemptDelayMs : 0
      return to.policy.prefer(message)
    case 'timing':
      return to.peers.updateTiming(message.profile)
    case 'dynamic-quorum':
      return to.peers.updateDynamicQuorum(message.wanted)
    case 'drain-timeout':
      to.control.drainTimeoutMs = message.timeoutMs
      return
    case 'pause-tolerance':
      return to.control.setPauseTolerance(message.toleranceMs)
    case 'snapshot-begin':
    case 'snapshot-chunk':
    case 'snapshot-end':
      return to.snapshots.received(link, message)
    case 'renewed':
      return to.credentials.deliver(message.to, message)
    case 'gossip':
      return consensus.gossip(tagged(gossipTag.child, message.data))
    case 'transfer':
      return reply(link, message.id, to.policy.byOperator(message.to, message.group ?? ''))
    case 'add-peer':
      return reply(link, message.id, consensus.addPeer(message.peer))
    case 'restart':
      return reply(link, message.id, to.shutdown.restart())
    case 'remove-peer':
      return reply(link, message.id, consensus.removePeer(message.peerId))
    case 'go-on-alone':
      return reply(link, message.id, to.shutdown.continueAlone(message.command))
    case 'serve-alone':
      return reply(link, message.id, to.control.serveAlone(message.wanted))
    case 'revisions':
      to.forks.survey.revisions = message.revisions
      return
    case 'keep-history':
      return reply(link, message.id, to.forks.choice.keep(message.node, message.command))
    case 'override-anchor':
      return reply(link, message.id, consensus.overrideAnchor(message.anchor))
    case 'listening':
      return to.channel.resolve(message.id, { error: message.error })
    case 'finished':
      return to.channel.resolve(message.id, { error: '' })
    case 'quic-ports':
      to.control.quic.ports = message.ports
      return
    case 'quic-connections':
      return to.channel.resolve(message.id, { error: '', connections: message.connections })
    case 'join-reply':
      return to.channel.resolve(message.id, message.result)
  }
}

function reply(link: ChildLink, id: number, outcome: Promise<LinkResult | LogPage>): void {
  void outcome
    .catch((error: Error): LinkResult => ({ ok: false, code: 'lost', retrySafe: false, detail: error.message }))
    .then((result) => link.send({ type: 'reply', id, result }))
}
