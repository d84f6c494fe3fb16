/** Checks the faults that nodes have measured for placement. A fault is critical while clients notice it. Pure. */
import { clauses } from '../../../messages/en/common.ts'
import { faultsMessages } from '../../../messages/en/faults.ts'
import { coded } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import { awaitsClients, type ComparedFault, type Fault, scopeOf, weightOf } from '../../base/ipc/measurements.ts'
import { foldedPools, hasService } from '../../base/ipc/services.ts'
import type { Condition } from '../conditions.ts'
import { poolsInMaintenance } from '../usage/maintenance.ts'
import { allPoolsOfListener } from '../usage/serving-pools.ts'
import { type Evidence, type Finding, finding } from './finding.ts'
import { listenersOn, vipsHeldBy } from './listeners.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'

const holderFault = (object: string, detail: Reason) =>
  ({ code: 'holder-fault', object, ...coded('detail', detail) }) as const

export function* checkFaults(evidence: Evidence): Generator<Finding> {
  for (const { id, faults, measured } of evidence.measured?.comparison?.nodes ?? []) {
    if (faults.length === 0) continue
    const noticed = noticedFaults(id, faults, evidence)
    // A VIP or listener that fails on all nodes has a finding of its own.
    const isRepeated = ({ kind, shared }: ComparedFault): boolean => shared && (kind === 'vip' || kind === 'listener')
    const shown = faults.filter((one) => noticed.has(one) || (measured && one.kind !== 'leaving' && !isRepeated(one)))
    for (const [code, list] of Map.groupBy(shown, codeOf)) {
      const traffic = list.filter((one) => noticed.has(one)).map(({ reason }) => holderFault(id, reason))
      const severity = traffic.length > 0 || code === 'workers-missing' ? 'critical' : 'warning'
      const detail = clauses(list.map(({ reason }) => reason))
      const isQuiet = code === 'shared-fault' && traffic.length === 0
      const links = linksOf(id, list, traffic.length > 0, evidence)
      yield finding(severity, code, id, { detail, stage: severity, isQuiet, traffic, ...links })
    }
  }
}

function codeOf({ kind, shared }: ComparedFault): Condition {
  if (kind === 'gateway' || kind === 'tracked') return 'gateway-down'
  if (kind === 'loss') return 'packet-loss'
  if (kind === 'workers') return 'workers-missing'
  // What all nodes lack must not hide a later fault of one node.
  return shared && kind !== 'move' ? 'shared-fault' : 'node-fault'
}

/** The causes and consequences of a node's faults, and what they affect. */
function linksOf(id: string, faults: ComparedFault[], isNoticed: boolean, evidence: Evidence): Partial<Finding> {
  const ofKind = (wanted: Fault['kind']): Fault[] => faults.filter(({ kind }) => kind === wanted)
  const lost = new Set(brokenServices(id, ofKind('pool'), evidence).map(({ pool }) => pool))
  const pools = [...lost.difference(new Set(Object.values(foldedPools)))]
  // The same address that fails on several nodes is one cause.
  const topics = new Set(faults.map(({ kind, probe }) => `${kind}-fault/${probe ?? id}`))
  const explains = [`node/${id}`, ...topics, ...pools.map((pool) => `unreachable/${pool}`)]
  if (ofKind('vip').length > 0) explains.push(`vips/${id}`)
  if (ofKind('gateway').length > 0) explains.push(`network-fault/${id}`)
  const broken = new Set(brokenServices(id, faults, evidence).map(({ listener }) => listener))
  const served = isNoticed && pools.length === 0 ? listenersOn(id, evidence).map(({ name }) => name) : []
  const listeners = served.filter((name) => broken.size === 0 || broken.has(name))
  return { explains, dueTo: topics.size === 1 ? [...topics] : [], pools, listeners }
}

function noticedFaults(id: string, faults: readonly Fault[], evidence: Evidence): Set<Fault> {
  const { overview, document } = evidence
  // A former holder's report of its release arrives up to a second after the hand-over, and that of its drain later.
  const reported = overview.nodes.find((node) => node.id === id)?.report?.vips ?? []
  const active = reported.filter((vip) => vip.state === 'held' || vip.wasJustHeld || (vip.drain?.connections ?? 0) > 0)
  const names = new Set([...vipsHeldBy(id, overview.vips), ...active].map(({ name }) => name))
  const vips = overview.vips.filter(({ name }) => names.has(name) && vipListeners(document).of(name).length > 0)
  const failed = new Set(reported.filter(({ error }) => error !== '').map(({ name }) => name))
  const served = new Set(listenersOn(id, evidence).map(({ name }) => name))
  const hasClosedPort = overview.listeners.some((one) => served.has(one.name) && one.problemNodes?.includes(id))
  // A node that is about to restart still serves, and a closed port is a reason of its own.
  const harmless = ['leaving', 'unspecified', ...(hasClosedPort ? ['listener'] : [])]
  const hitsClients = (fault: Fault): boolean =>
    vips.some((vip) => weightOf(fault, scopeOf(vip)) > 0 && (fault.kind !== 'vip' || failed.has(vip.name)))
  return new Set(
    faults.filter((fault) => !harmless.includes(fault.kind) && !awaitsClients(fault) && hitsClients(fault)),
  )
}

/** The services that these faults name. There are none while the node numbers them by another revision. */
export function brokenServices(id: string, faults: readonly Fault[], { overview, services }: Evidence) {
  const sets = faults.flatMap((fault) => fault.services ?? [])
  const isCurrent = overview.nodes.some((node) => node.id === id && node.report?.revisionInForce === overview.revision)
  if (services === undefined || sets.length === 0 || !isCurrent) return []
  return services.all().filter((_, number) => sets.some((set) => hasService(set, number)))
}

/** Shows an outage before it has lasted long enough to move VIPs or raise an alarm. */
export function* checkEarlySigns(evidence: Evidence): Generator<Finding> {
  const { overview, document } = evidence
  for (const { id, report } of overview.nodes) {
    if (report?.earlySigns === undefined) continue
    const served = listenersOn(id, evidence)
    const failing = new Set(report.earlySigns.failingPools)
    for (const planned of poolsInMaintenance(document)) failing.delete(planned)
    const name = served.flatMap((one) => allPoolsOfListener(one, document.maps)).find((pool) => failing.has(pool))
    if (name === undefined && (served.length === 0 || report.earlySigns.silentWorkers === 0)) continue
    const detail = name === undefined ? faultsMessages.silentWorkers() : faultsMessages.failingPool({ name })
    yield finding('warning', 'outage-suspected', id, { detail, traffic: [holderFault(id, detail)] })
  }
}
