/** Every kind of finding. docs/reference/findings.md is generated from this file. Pure. */
import { about } from '../../../messages/en/common.ts'
import { findingsMessages } from '../../../messages/en/findings.ts'
import { remediesMessages } from '../../../messages/en/remedies.ts'
import { type Message, textOf } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Advisory, Condition, FindingCode, ObjectKind } from '../conditions.ts'

type Title = (params: { readonly object: string }) => Message

interface Entry {
  readonly kind: ObjectKind
  readonly title: Title
  readonly remedy: () => Message
}

interface AlarmEntry extends Entry {
  /** How long the finding must last before its alarm is raised. Short where health checks or leases have waited. */
  readonly raiseMs: number
  /** How long it must be absent before the alarm is resolved, so that flapping causes only one alarm. */
  readonly clearMs: number
}

const advisory = (kind: ObjectKind, title: Title, remedy: () => Message): Entry => ({ kind, title, remedy })

function alarm(kind: ObjectKind, title: Title, remedy: () => Message, raiseS: number, clearS: number): AlarmEntry {
  return { kind, title, remedy, raiseMs: raiseS * 1000, clearMs: clearS * 1000 }
}

const clockOff: Title = (params) =>
  params.object.includes(' ') ? findingsMessages.eitherClockOff(params) : findingsMessages.clockOff(params)

/** The order matters: causes come before their consequences. */
export const catalogue: Readonly<Record<Condition, AlarmEntry> & Record<Advisory, Entry>> = {
  // Nodes.
  'state-differs': alarm('node', findingsMessages.stateDiffers, remediesMessages.stateDiffers, 5, 300),
  'node-gone': alarm('node', findingsMessages.nodeGone, remediesMessages.nodeGone, 10, 60),
  'witness-gone': alarm('node', findingsMessages.witnessGone, remediesMessages.witnessGone, 30, 60),
  'no-quorum': alarm('node', findingsMessages.noQuorum, remediesMessages.noQuorum, 15, 30),
  'disk-full': alarm('node', findingsMessages.diskFull, remediesMessages.diskFull, 30, 300),
  'storage-failing': alarm('node', findingsMessages.storageFailing, remediesMessages.storageFailing, 3, 60),
  'memory-low': alarm('node', findingsMessages.memoryLow, remediesMessages.memoryLow, 0, 300),
  'workers-missing': alarm('node', findingsMessages.workersMissing, remediesMessages.workersMissing, 0, 60),
  'fence-missing': alarm('node', findingsMessages.fenceMissing, remediesMessages.fenceMissing, 10, 60),
  // What keeps clients from a node.
  'foreign-claim': alarm('vip', findingsMessages.foreignClaim, remediesMessages.foreignClaim, 0, 300),
  'listener-down': alarm('listener', findingsMessages.listenerDown, remediesMessages.listenerDown, 10, 30),
  'forwarding-failing': alarm(
    'listener',
    findingsMessages.forwardingFailing,
    remediesMessages.forwardingFailing,
    10,
    30,
  ),
  'gateway-down': alarm('node', findingsMessages.gatewayDown, remediesMessages.gatewayDown, 4, 30),
  'packet-loss': alarm('node', findingsMessages.packetLoss, remediesMessages.packetLoss, 2, 30),
  'node-fault': alarm('node', findingsMessages.nodeFault, remediesMessages.nodeFault, 2, 30),
  'shared-fault': alarm('node', findingsMessages.sharedFault, remediesMessages.sharedFault, 10, 30),
  'network-down': alarm('node', findingsMessages.networkDown, remediesMessages.networkDown, 4, 30),
  'node-overloaded': alarm('node', findingsMessages.nodeOverloaded, remediesMessages.nodeOverloaded, 30, 60),
  'vip-unheld': alarm('vip', findingsMessages.vipUnheld, remediesMessages.vipUnheld, 10, 30),
  'vip-error': alarm('vip', findingsMessages.vipError, remediesMessages.vipError, 30, 30),
  // Servers and pools. The 45 s ignore one burst of failed or slow requests, which stays in the figures for 30 s.
  'server-network-down': alarm(
    'network',
    findingsMessages.serverNetworkDown,
    remediesMessages.serverNetworkDown,
    10,
    60,
  ),
  'server-down': alarm('server', findingsMessages.serverDown, remediesMessages.serverDown, 10, 60),
  'discovery-failing': alarm('member', findingsMessages.discoveryFailing, remediesMessages.discoveryFailing, 15, 60),
  'pool-empty': alarm('pool', findingsMessages.poolEmpty, remediesMessages.poolEmpty, 3, 30),
  'standby-lost': alarm('pool', findingsMessages.standbyLost, remediesMessages.standbyLost, 10, 60),
  'member-down': alarm('member', findingsMessages.memberDown, remediesMessages.memberDown, 10, 60),
  'member-failing': alarm('member', findingsMessages.memberFailing, remediesMessages.memberFailing, 45, 60),
  'member-ejected': alarm('member', findingsMessages.memberEjected, remediesMessages.memberEjected, 45, 60),
  'member-slow': alarm('member', findingsMessages.memberSlow, remediesMessages.memberSlow, 45, 60),
  'circuit-open': alarm('pool', findingsMessages.circuitOpen, remediesMessages.circuitOpen, 10, 60),
  'script-failed': alarm('script', findingsMessages.scriptFailed, remediesMessages.scriptFailed, 0, 0),
  'pool-errors': alarm('pool', findingsMessages.poolErrors, remediesMessages.poolErrors, 10, 60),
  'pool-latency': alarm('pool', findingsMessages.poolLatency, remediesMessages.poolLatency, 45, 60),
  'listener-errors': alarm('listener', findingsMessages.listenerErrors, remediesMessages.listenerErrors, 10, 60),
  'listener-latency': alarm('listener', findingsMessages.listenerLatency, remediesMessages.listenerLatency, 45, 60),
  'member-excluded': alarm('listener', findingsMessages.memberExcluded, remediesMessages.memberExcluded, 30, 60),
  'http3-failing': alarm('listener', findingsMessages.http3Failing, remediesMessages.http3Failing, 30, 30),
  // Certificates and monitors.
  'acme-failing': alarm('certificate', findingsMessages.acmeFailing, remediesMessages.acmeFailing, 60, 10),
  'certificate-expired': alarm(
    'certificate',
    findingsMessages.certificateExpired,
    remediesMessages.certificateExpired,
    0,
    0,
  ),
  'chain-incomplete': alarm('certificate', findingsMessages.chainIncomplete, remediesMessages.chainIncomplete, 0, 0),
  'certificate-expiring': alarm(
    'certificate',
    findingsMessages.certificateExpiring,
    remediesMessages.certificateExpiring,
    0,
    0,
  ),
  'monitor-failing': alarm('monitor', findingsMessages.monitorFailing, remediesMessages.monitorFailing, 5, 10),
  // Operation.
  'outage-suspected': advisory('node', findingsMessages.outageSuspected, remediesMessages.outageSuspected),
  'node-lagging': alarm('node', findingsMessages.nodeLagging, remediesMessages.nodeLagging, 60, 60),
  'node-degraded': alarm('node', findingsMessages.nodeDegraded, remediesMessages.nodeDegraded, 30, 60),
  'clock-unsynchronized': alarm(
    'node',
    findingsMessages.clockUnsynchronized,
    remediesMessages.clockUnsynchronized,
    120,
    30,
  ),
  'clock-off': alarm('node', clockOff, remediesMessages.clockOff, 60, 120),
  'release-given-up': alarm('node', findingsMessages.releaseGivenUp, remediesMessages.releaseGivenUp, 0, 0),
  'change-failed': alarm('change', findingsMessages.changeFailed, remediesMessages.changeFailed, 0, 0),
  'schedule-refused': alarm('change', findingsMessages.scheduleRefused, remediesMessages.scheduleRefused, 0, 0),
  'kubernetes-failing': alarm(
    'kubernetes',
    findingsMessages.kubernetesFailing,
    remediesMessages.kubernetesFailing,
    30,
    30,
  ),
  'kubernetes-refused': alarm(
    'kubernetes',
    findingsMessages.kubernetesRefused,
    remediesMessages.kubernetesRefused,
    60,
    30,
  ),
  'backup-failing': alarm('backup', findingsMessages.backupFailing, remediesMessages.backupFailing, 0, 0),
  'syslog-failing': alarm('syslog', findingsMessages.syslogFailing, remediesMessages.syslogFailing, 30, 30),
  'destination-failing': alarm(
    'destination',
    findingsMessages.destinationFailing,
    remediesMessages.destinationFailing,
    0,
    0,
  ),
  // The next failover.
  'node-not-ready': advisory('node', findingsMessages.nodeNotReady, remediesMessages.nodeNotReady),
  'takeover-impaired': advisory('node', findingsMessages.takeoverImpaired, remediesMessages.takeoverImpaired),
  'not-announcing': advisory('node', findingsMessages.notAnnouncing, remediesMessages.notAnnouncing),
  'pair-blocked': advisory('node', findingsMessages.pairBlocked, remediesMessages.pairBlocked),
  'anchor-node': advisory('node', findingsMessages.anchorNode, remediesMessages.anchorNode),
  'control-stalled': advisory('node', findingsMessages.controlStalled, remediesMessages.controlStalled),
  'no-witness': advisory('cluster', findingsMessages.noWitness, remediesMessages.noWitness),
  'single-node': advisory('cluster', findingsMessages.singleNode, remediesMessages.singleNode),
}

/** What is wrong, as a sentence without a final full stop. */
export function describe(code: FindingCode, object: string, detail: Reason = ''): Message {
  const title = catalogue[code].title({ object })
  return textOf(detail) === '' ? title : about(title, detail)
}
