/** The steps of the heart's start that load their code only when they run. */
import type { Log } from '../../observe/node-log/log.ts'
import type { Comparer } from '../failover/comparer.ts'
import { GatewayTraffic } from '../failover/gateway-traffic.ts'
import { gossipTag, tagged } from '../failover/gossip.ts'
import type { LocalNode } from '../failover/local-node.ts'
import type { LocalReadiness } from '../failover/local-readiness.ts'
import type { Peers } from '../failover/peers.ts'

/** Starts measuring a node's gateways and ports. The code is imported here to keep it out of a witness's memory. */
export async function startProbes(
  node: LocalNode,
  peers: Peers,
  own: LocalReadiness,
  comparer: Comparer,
): Promise<void> {
  comparer.gateways = new (await import('../../../vip/gateways/monitor.ts')).GatewayMonitor(node.log)
  comparer.gateways.onChange = (gateways) => node.vips?.setGateways(gateways)
  own.measurement.traffic = new GatewayTraffic(new (await import('../probes/traffic-table.ts')).TrafficTable())
  comparer.prober = new (await import('../probes/prober.ts')).PathProber({
    gateways: comparer.gateways,
    hasPeers: () => peers.otherNodes().length > 0,
    gossip: (text) => node.consensus.gossip(tagged(gossipTag.portProbes, Buffer.from(text))),
  })
}

/** Limits the working set, and locks the code that the start has touched into memory. */
export async function settleMemory(witness: boolean, log: Log): Promise<void> {
  const { keepWorkingSetSmall } = await import('./working-set.ts')
  keepWorkingSetSmall(witness ? 'witness' : 'node')
  const { lockCode } = await import('../../state/disk-stalls/locked-code.ts')
  void lockCode('touched', log)
}
