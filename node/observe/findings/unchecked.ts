/** Limits the traffic state to what has been verified on the nodes that hold VIPs. Pure. */
import { about } from '../../../messages/en/common.ts'
import { faultsMessages } from '../../../messages/en/faults.ts'
import { coded } from '../../../messages/message.ts'
import type { ComparedNode } from '../../base/ipc/measurements.ts'
import type { ClusterOverview, OverviewState } from '../schemas.ts'
import { vipsHeldBy } from './listeners.ts'
import type { Measured } from '../takeover/takeovers.ts'

type Traffic = OverviewState['traffic']

const isOffNetwork = ({ faults }: ComparedNode): boolean =>
  faults.some(({ kind, shared }) => kind === 'gateway' || kind === 'network' || (kind === 'vip' && !shared))

/**
 * Adds `notChecked`. `served` needs the evidence of clients where a probe fails, and while a network fault keeps the
 * nodes from probing each other.
 */
export function withUnchecked(traffic: Traffic, { vips }: ClusterOverview, measured: Measured): Traffic {
  const nodes = measured.comparison?.nodes ?? []
  const hasNetworkFault = Boolean(measured.cutOff) || nodes.some(isOffNetwork)
  const isUnknown = ({ isUnreached = false, lacksEvidence = false }: ComparedNode): boolean =>
    traffic.state === 'served' && (isUnreached || (hasNetworkFault && lacksEvidence))
  const holders = nodes.filter(
    (one) => (one.unchecked.length > 0 || isUnknown(one)) && vipsHeldBy(one.id, vips).length > 0,
  )
  if (holders.length === 0) return traffic
  const notChecked = holders.flatMap(({ id, unchecked }) =>
    (unchecked.length > 0 ? unchecked : [faultsMessages.reachUnchecked()]).map((one) => coded('text', about(id, one))),
  )
  return { ...traffic, state: holders.some(isUnknown) ? 'unknown' : traffic.state, notChecked }
}
