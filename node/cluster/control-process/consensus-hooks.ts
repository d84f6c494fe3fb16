/** Routes each event of consensus to the part of the heart that handles it. */
import type { ConsensusHooks } from '../../../consensus/contract/consensus.ts'
import type { StorageWatch } from '../../state/disk-stalls/watch.ts'
import type { Comparer } from '../failover/comparer.ts'
import type { GiveWay } from '../failover/give-way.ts'
import { gossipTag } from '../failover/gossip.ts'
import type { HandOverPolicy } from '../failover/hand-over-policy.ts'
import type { LocalNode } from '../failover/local-node.ts'
import type { LocalReadiness } from '../failover/local-readiness.ts'
import type { Peers } from '../failover/peers.ts'
import type { Forks } from '../forks/forks.ts'
import type { ChildChannel } from './child-channel.ts'
import type { CredentialExchange } from './credentials.ts'
import type { MemberLifecycle } from './lifecycle.ts'
import type { StatusReporter } from './status.ts'
import type { VipControl } from './vip-control.ts'

interface Recipients {
  readonly node: LocalNode
  readonly channel: ChildChannel
  readonly own: LocalReadiness
  readonly policy: HandOverPolicy
  readonly comparer: Comparer
  readonly giveWay: GiveWay
  readonly peers: Peers
  readonly control: VipControl
  readonly forks: Forks
  readonly credentials: CredentialExchange
  readonly lifecycle: MemberLifecycle
  readonly storage: StorageWatch
  readonly status: StatusReporter
  readonly compareNodes: () => void
  readonly checkReadiness: () => void
}

export function consensusHooks(recipients: Recipients, isWitness: boolean): ConsensusHooks {
  const { node, channel, own, policy, control, status, checkReadiness } = recipients
  return {
    committed: (entries) => channel.committed(entries),
    restore: (meta, chunks) => channel.restore(meta, chunks),
    // The names in a lease are VIP addresses here.
    lease: (lease) => node.vips?.lease(lease === null ? null : { ...lease, only: lease.names }),
    settled: () => node.vips?.settled() ?? Promise.resolve(),
    promised: (holders) => node.groups?.promised(holders),
    leaving: () => control.finishRequests(),
    closeFence: () => node.vips?.close() ?? Promise.resolve(),
    transferRequested: (to, why, group) => {
      if (why === 'asked') return policy.byOperator(to, group)
      return why === 'storage' ? policy.fromBadDisk() : policy.toPreferred(to)
    },
    changed: (consensus) => {
      const { role, term, leader } = consensus
      recipients.peers.forked = consensus.fork?.peers.map(({ id }) => id) ?? []
      // Not deferred: a node that is behind must stop being ready before it gets a lease.
      if (!isWitness && node.consensus !== undefined) own.catchUp.update(consensus)
      node.groups?.follow(leader, term)
      if (role === 'leader' && term > own.standbyTerm) own.standbyTerm = -1
      // Deferred, because consensus must not be re-entered from its own hook.
      if (role === 'leader') setImmediate(checkReadiness)
      status.queue()
    },
    gossip: (from, message) => routeGossip(recipients, from, message),
    ...(isWitness ? {} : { join: channel.join.bind(channel) }),
  }
}

function routeGossip(recipients: Recipients, from: string, message: Uint8Array): void {
  const { node, channel, comparer, peers, credentials, storage, compareNodes, forks } = recipients
  const [tag, data] = [message[0], message.subarray(1)]
  if (tag === gossipTag.readiness) peers.heard(from, data)
  else if (tag === gossipTag.measurement) {
    if (comparer.heard(from, data)) compareNodes()
  } else if (tag === gossipTag.portProbes) comparer.prober?.heard(Buffer.from(data).toString())
  else if (tag === gossipTag.groups && !peers.forked.includes(from)) node.groups?.heard(data)
  else if (tag === gossipTag.indirectReport) recipients.giveWay.relay(from, data)
  else if (tag === gossipTag.relayedReport) recipients.giveWay.heard(from, data, performance.now())
  else if (tag === gossipTag.drains) node.vips?.drainMessage(from, data)
  else if (tag === gossipTag.storage) storage.heard(from, data)
  else if (tag === gossipTag.lifecycle) recipients.lifecycle.heard(from, data)
  else if (tag === gossipTag.certificates) credentials.heard(from, data)
  else if (tag === gossipTag.forkReport) forks.survey.heard(from, data)
  else if (tag === gossipTag.forkChoice && node.consensus !== undefined) forks.choice.heard(from, data)
  else if (tag === gossipTag.child) channel.offer({ type: 'gossip', from, data })
}
