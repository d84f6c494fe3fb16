/** Finds the networks on which running nodes no longer hear each other. Pure. */
import type { ConsensusStatus, PathStatus } from '../../../consensus/contract/consensus.ts'
import { clauses } from '../../../messages/en/common.ts'
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { Message } from '../../../messages/message.ts'
import type { NodeReport } from '../report.ts'
import type { NodeView } from '../schemas.ts'

/** Longer than it takes to show a dead peer as unreachable, so that its death is not blamed on a network. */
const silentMs: number = 3000

const isSilent = ({ up, lastHeardAgoMs }: PathStatus): boolean => !up && lastHeardAgoMs >= silentMs

/** The fields of this node's status report. There are none while all paths work. */
export function silenceOf(peers: ConsensusStatus['peers']): Pick<NodeReport, 'silentPaths' | 'silentPeers'> {
  const all = peers.flatMap(({ peer, paths = [] }) => paths.map((path) => ({ id: peer.id, ...path })))
  const silentPaths = [...Map.groupBy(all, ({ name }) => name)]
    .filter(([, paths]) => paths.some(isSilent))
    .map(([name, paths]) => ({
      interface: name,
      silent: paths.filter(isSilent).map(({ id }) => id),
      heard: paths.filter(({ up }) => up).map(({ id }) => id),
    }))
  // A path that has not worked since this node started is not listed.
  const lost = peers.filter(({ paths = [], connected }) => (paths.length > 0 ? paths.every(isSilent) : !connected))
  return silentPaths.length + lost.length === 0 ? {} : { silentPaths, silentPeers: lost.map(({ peer }) => peer.id) }
}

/** Describes the networks on which `node` misses a running peer, unless the fault is known to be the peer's. */
export function deadNetworks(node: NodeView, nodes: readonly NodeView[]): Message | undefined {
  const isCutOff = ({ report }: NodeView): boolean =>
    report?.silentPaths?.some(({ silent, heard }) => heard.length === 0 && silent.includes(node.id)) === true
  const { silentPaths = [], silentPeers = [] } = node.report ?? {}
  const found = silentPaths.flatMap(({ interface: device, silent, heard }) => {
    const names = nodes
      .filter((peer) => peer.reachable && silent.includes(peer.id) && (heard.length === 0 || !isCutOff(peer)))
      .map(({ id }) => id)
    return names.length === 0 ? [] : [faultsMessages.noHeartbeats({ names, device })]
  })
  const neverHeard = nodes
    .filter(({ id, reachable, voter }) => reachable && voter && silentPeers.includes(id))
    .map(({ id }) => id)
    .filter((id) => !silentPaths.some(({ silent }) => silent.includes(id)))
  if (neverHeard.length > 0) found.push(faultsMessages.noConnection({ names: neverHeard }))
  return found.length === 0 ? undefined : clauses(found)
}
