/** Derives the current problems (findings) from the cluster overview and the nodes' status reports. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded, type Message, messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { ClusterOverview, DynamicQuorumView, NodeView, PoolView } from '../../observe/schemas.ts'
import type { NodeReport, NodeTrouble } from '../../observe/report.ts'
import { type Condition, isCondition, type Severity } from '../../observe/findings/catalogue.ts'
import { measuredTroubles } from './node-faults.ts'
import { isFenceMissing, isForeignClaim } from '../../observe/vip-errors.ts'

export interface Finding {
  readonly condition: Condition
  /** The affected object, named identically on every node. For a member: `pool/member`. */
  readonly object: string
  readonly severity: Severity
  /** A description of the problem. It may change while the problem lasts. */
  readonly detail: string
  readonly detailCoded?: Message
  /** How far the problem has progressed, or empty. A change of stage means it got worse, and is notified again. */
  readonly stage: string
}

/** A node lags if it is more than this many log entries behind the leader. */
const lagEntries = 10_000
/** The tolerated difference between nodes' clocks. It exceeds the network delay of the reports that measure it. */
const clockMs = 2000
const dayMs = 86_400_000
/** Only this many findings are kept, the most severe first. Others appear as these end. */
export const maxFindings = 200

/** Lists the cluster's problems, including `more`. `clocks`: how many milliseconds each other node's clock is ahead. */
export function findingsOf(
  overview: ClusterOverview,
  clocks: ReadonlyMap<string, number>,
  more: readonly Finding[] = [],
): Finding[] {
  const found = new Map(more.map((finding) => [`${finding.condition}/${finding.object}`, finding]))
  const add = (severity: Severity, condition: Condition, object: string, detail: Reason = '', stage = ''): void => {
    // If several nodes report the same finding, the first one counts.
    const key = `${condition}/${object}`
    if (!found.has(key)) found.set(key, { condition, object, severity, ...coded('detail', detail), stage })
  }
  const { dynamicQuorum } = overview
  if (overview.pair?.state === 'alone') add('critical', 'no-quorum', overview.self, alarmsMessages.servingAlone())
  else if (overview.serveAlone?.state === 'serving')
    add('critical', 'no-quorum', overview.self, alarmsMessages.servingByOverride(), 'serve-alone')
  else if (dynamicQuorum !== undefined && dynamicQuorum.state !== 'anchored') {
    add('critical', 'no-quorum', overview.self, anchorDetail(dynamicQuorum), dynamicQuorum.state)
  } else if (!overview.quorum)
    add('critical', 'no-quorum', overview.self, overview.pair && messageAt(overview.pair, 'obstacle'))
  for (const node of overview.nodes) checkNode(node, overview, add)
  checkClocks(overview.self, clocks, add)
  for (const vip of overview.vips) {
    const { name, holder } = vip
    const error = messageAt(vip, 'error')
    if (isForeignClaim(error)) add('critical', 'foreign-claim', name, error)
    else if (holder === '') add('critical', 'vip-unheld', name, error)
  }
  checkPools(overview.pools, add)
  checkSlowPools(overview.pools, add)
  for (const { name: pool, discovery = [] } of overview.pools) {
    for (const source of discovery) {
      const { member, state, members } = source
      const severity = members === 0 ? 'critical' : 'warning'
      if (state === 'failing')
        add(severity, 'discovery-failing', `${pool}/${member}`, messageAt(source, 'error'), severity)
    }
  }
  for (const certificate of overview.expiring ?? []) {
    const { name, state, notAfterEpochMs } = certificate
    const leftMs = notAfterEpochMs - overview.atEpochMs
    const time = `${new Date(notAfterEpochMs).toISOString().slice(0, 16)}Z`
    const until = alarmsMessages.expiry({ what: messageAt(certificate, 'what'), time })
    if (leftMs <= 0) add('critical', 'certificate-expired', name, until)
    else if (state === 'soon') add('info', 'certificate-expiring', name, until, '30')
    else if (leftMs > dayMs) add('warning', 'certificate-expiring', name, until, '7')
    else add('critical', 'certificate-expiring', name, until, '1')
  }
  const order = (finding: Finding): string =>
    `${['critical', 'warning', 'info'].indexOf(finding.severity)}${finding.condition}/${finding.object}`
  return [...found.values()]
    .map((finding) => [order(finding), finding] as const)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .slice(0, maxFindings)
    .map(([, finding]) => finding)
}

/** Reports empty pools and failed members. It stops after `maxFindings`, because further ones would be discarded. */
function checkPools(pools: readonly PoolView[], add: Add): void {
  const affected = pools.filter(({ up, members, maintenance }) => up !== members.length && maintenance === undefined)
  let emptyPools = 0
  let downMembers = 0
  for (const pool of affected.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const isEmpty = isPoolEmpty(pool)
    if (isEmpty && emptyPools++ === maxFindings) return
    if (!isEmpty && downMembers >= maxFindings) continue
    const down = pool.members.filter(({ health }) => health === 'down')
    if (isEmpty) add('critical', 'pool-empty', pool.name, messageAt(down[0]!, 'lastProbe'))
    else {
      downMembers += down.length
      for (const member of down)
        add('warning', 'member-down', `${pool.name}/${member.name}`, messageAt(member, 'lastProbe'))
    }
  }
}

/** Such a pool serves, but has no healthy member either: a check cannot tell a slow server from one that hangs. */
function checkSlowPools(pools: readonly PoolView[], add: Add): void {
  for (const { name, members, maintenance } of pools) {
    const member = members.find(({ slow }) => slow)
    if (member !== undefined && maintenance === undefined)
      add('critical', 'pool-empty', name, alarmsMessages.slowMembers({ result: messageAt(member, 'lastProbe') }))
  }
}

/** Whether every member that should take traffic is down. */
export function isPoolEmpty({ members }: Pick<PoolView, 'members'>): boolean {
  const wanted = members.filter(({ health }) => health !== 'disabled' && health !== 'draining')
  return wanted.length > 0 && wanted.every(({ health }) => health === 'down')
}

function anchorDetail({ state, anchor }: DynamicQuorumView): Message {
  if (state === 'alone') return alarmsMessages.servingAsAnchor()
  return alarmsMessages.anchorMissing({ anchor })
}

/** Returns a test for whether an alarm is missing only because a worse problem masks it or `findings` is full. */
export function hides(findings: readonly Finding[]): (alarm: Pick<Finding, 'condition' | 'object'>) => boolean {
  if (findings.length >= maxFindings) return () => true
  const of = (wanted: Condition): string[] =>
    findings.flatMap(({ condition, object }) => (condition === wanted ? [object] : []))
  const [empty, gone] = [of('pool-empty'), of('node-gone')]
  return ({ condition, object }) =>
    (condition === 'member-down' && empty.some((pool) => object.startsWith(`${pool}/`))) ||
    (condition !== 'node-gone' && gone.some((node) => object === node || object.startsWith(`${node}/`)))
}

const storageDetails = { stalled: alarmsMessages.storageStalled(), failing: alarmsMessages.storageFailing() }

type Add = (severity: Severity, condition: Condition, object: string, detail?: Reason, stage?: string) => void

function checkNode(node: NodeView, overview: ClusterOverview, add: Add): void {
  const { self, leader, nodes, revision } = overview
  const { id, role, report } = node
  if (!node.reachable && !node.self) {
    if (role === 'witness') add('warning', 'witness-gone', id)
    else add('critical', 'node-gone', id)
    return
  }
  if (node.storage !== undefined) add('critical', 'storage-failing', id, storageDetails[node.storage.state])
  const newest = nodes.find((one) => one.id === leader)?.matchIndex ?? 0
  const behind = newest - (node.matchIndex ?? newest)
  // Only the leader knows the followers' match indexes.
  if (leader === self && behind > lagEntries)
    add('warning', 'node-lagging', id, alarmsMessages.entriesBehind({ count: behind }))
  if (role === 'witness') return
  if (report === null) return add('warning', 'node-lagging', id, alarmsMessages.noReport())
  if (report.revisionInForce < revision)
    add(
      'warning',
      'node-lagging',
      id,
      alarmsMessages.oldRevision({ revision: report.revisionInForce, newest: revision }),
    )
  for (const trouble of [...troublesOf(report), ...measuredTroubles(node, overview)])
    add(trouble.severity, trouble.condition, trouble.object, messageAt(trouble, 'detail'), trouble.severity)
  if (report.appliance !== undefined && report.appliance.failure !== '')
    add('warning', 'release-given-up', id, messageAt(report.appliance, 'failure'))
  const unfenced = report.vips.map((vip) => messageAt(vip, 'error')).find(isFenceMissing)
  if (unfenced !== undefined) add('critical', 'fence-missing', id, unfenced)
}

/** A node's own problems. Older versions report only a degraded reason. */
function troublesOf({ id, troubles, degraded }: NodeReport): readonly NodeTrouble[] {
  // Skip the conditions of newer versions, which would crash this node.
  const known = Array.isArray(troubles) ? troubles.filter((trouble) => isCondition(trouble?.condition)) : undefined
  return (
    known ??
    (degraded === '' ? [] : [{ condition: 'node-degraded', object: id, severity: 'warning', detail: degraded }])
  )
}

/** Reports nodes whose clock is far from the median. With only two nodes, either may be wrong, so it names both. */
function checkClocks(self: string, clocks: ReadonlyMap<string, number>, add: Add): void {
  const all = [...clocks, [self, 0] as const].toSorted(([, a], [, b]) => a - b)
  const seconds = (ms: number): string => (Math.abs(ms) / 1000).toFixed(1)
  if (all.length === 2) {
    const apart = all[1]![1] - all[0]![1]
    if (apart > clockMs)
      add(
        'warning',
        'clock-off',
        all
          .map(([id]) => id)
          .toSorted()
          .join(' '),
        alarmsMessages.clocksDiffer({ seconds: seconds(apart) }),
      )
    return
  }
  const middle = all[Math.floor(all.length / 2)]![1]
  for (const [id, aheadMs] of all) {
    const off = aheadMs - middle
    if (off > clockMs) add('warning', 'clock-off', id, alarmsMessages.clockAhead({ seconds: seconds(off) }))
    if (off < -clockMs) add('warning', 'clock-off', id, alarmsMessages.clockBehind({ seconds: seconds(off) }))
  }
}
