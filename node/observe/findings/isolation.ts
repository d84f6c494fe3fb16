/** A node whose own links are cut sees everything else fail. That is one incident, not one for each peer and pool. Pure. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { clauses } from '../../../messages/en/common.ts'
import { nodeMessages } from '../../../messages/en/node.ts'
import type { FindingCode } from '../conditions.ts'
import { hasCode } from '../vip-errors.ts'
import type { Evidence, Incident } from './finding.ts'

const linkDown = nodeMessages.interfaceDown({ device: '' }).code
const ofCluster: readonly FindingCode[] = [
  'node-gone',
  'witness-gone',
  'gateway-down',
  'network-down',
  'vip-unheld',
  'vip-error',
]
const ofServers: readonly FindingCode[] = [
  'shared-fault',
  'server-network-down',
  'server-down',
  'discovery-failing',
  'pool-empty',
  'member-down',
  'monitor-failing',
]

/** Silent peers alone may have failed themselves, so the node must also have lost a link or its gateway. */
export function withIsolation(incidents: Incident[], { overview, measured }: Evidence): Incident[] {
  const { self, nodes, pools } = overview
  const quorum = incidents.find(({ cause }) => cause.code === 'no-quorum')
  if (quorum === undefined || nodes.some(({ id, reachable }) => reachable && id !== self)) return incidents
  const faults = measured?.comparison?.nodes.find(({ id }) => id === self)?.faults
  const cut = faults?.find(({ kind, reason }) => kind === 'gateway' || (kind === 'vip' && hasCode(reason, linkDown)))
  if (cut === undefined) return incidents
  const reachesServers = pools.some(({ up }) => up > 0)
  const explained = new Set([...ofCluster, ...(reachesServers ? [] : ofServers)])
  const joined = incidents.filter(({ cause }) => explained.has(cause.code))
  const detail = clauses([alarmsMessages.isolated(), cut.reason, ...(quorum.cause.detail ? [quorum.cause.detail] : [])])
  const consequences = [...joined.map(({ cause }) => cause), ...[quorum, ...joined].flatMap((one) => one.consequences)]
  const others = incidents.filter((one) => one !== quorum && !explained.has(one.cause.code))
  return [{ cause: { ...quorum.cause, detail }, consequences }, ...others]
}
