/** Every kind of finding. docs/reference/findings.md is generated from this file. Pure. */
import { about } from '../../../messages/en/common.ts'
import { findingsMessages, messageNameOf } from '../../../messages/en/findings.ts'
import { remediesMessages } from '../../../messages/en/remedies.ts'
import { type Message, textOf } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Advisory, Condition, FindingCode, ObjectKind } from '../conditions.ts'

interface Entry {
  readonly kind: ObjectKind
}

interface AlarmEntry extends Entry {
  /** How long the finding must last before its alarm is raised. Short where health checks or leases have waited. */
  readonly raiseMs: number
  /** How long it must be absent before the alarm is resolved, so that flapping causes only one alarm. */
  readonly clearMs: number
}

const advisory = (kind: ObjectKind): Entry => ({ kind })

function alarm(kind: ObjectKind, raiseS: number, clearS: number): AlarmEntry {
  return { kind, raiseMs: raiseS * 1000, clearMs: clearS * 1000 }
}

/** The order matters: causes come before their consequences. */
export const catalogue: Readonly<Record<Condition, AlarmEntry> & Record<Advisory, Entry>> = {
  // Nodes.
  'history-forked': alarm('node', 3, 30),
  'state-differs': alarm('node', 5, 300),
  'node-gone': alarm('node', 10, 60),
  'witness-gone': alarm('node', 30, 60),
  'no-quorum': alarm('node', 15, 30),
  'disk-full': alarm('node', 30, 300),
  'storage-failing': alarm('node', 3, 60),
  'storage-damaged': alarm('node', 15, 60),
  'memory-low': alarm('node', 0, 300),
  'workers-missing': alarm('node', 0, 60),
  'fence-missing': alarm('node', 10, 60),
  // What keeps clients from a node.
  'foreign-claim': alarm('vip', 0, 300),
  'address-missing': alarm('listener', 10, 30),
  'listener-down': alarm('listener', 10, 30),
  'port-shared': alarm('listener', 10, 30),
  'forwarding-failing': alarm('listener', 10, 30),
  'gateway-down': alarm('node', 4, 30),
  'packet-loss': alarm('node', 2, 30),
  'node-fault': alarm('node', 2, 30),
  'shared-fault': alarm('node', 10, 30),
  'network-down': alarm('node', 4, 30),
  'clients-missing': alarm('node', 2, 10),
  'node-overloaded': alarm('node', 30, 60),
  'vip-unheld': alarm('vip', 10, 30),
  'vip-error': alarm('vip', 30, 30),
  // Servers and pools. The 45 s ignore one burst of failed or slow requests, which stays in the figures for 30 s.
  'server-network-down': alarm('network', 10, 60),
  'server-down': alarm('server', 10, 60),
  'dependency-expired': alarm('dependency', 0, 0),
  'dependency-failing': alarm('dependency', 5, 60),
  'discovery-failing': alarm('member', 15, 60),
  'pool-empty': alarm('pool', 3, 30),
  'standby-lost': alarm('pool', 10, 60),
  'member-down': alarm('member', 10, 60),
  'member-failing': alarm('member', 45, 60),
  'member-ejected': alarm('member', 45, 60),
  'member-slow': alarm('member', 45, 60),
  'circuit-open': alarm('pool', 10, 60),
  'script-failed': alarm('script', 0, 0),
  'pool-errors': alarm('pool', 10, 60),
  'pool-latency': alarm('pool', 45, 60),
  'listener-errors': alarm('listener', 10, 60),
  'listener-latency': alarm('listener', 45, 60),
  'member-excluded': alarm('listener', 30, 60),
  'folder-unreadable': alarm('listener', 10, 60),
  'http3-failing': alarm('listener', 30, 30),
  // Certificates and monitors.
  'acme-failing': alarm('certificate', 60, 10),
  'certificate-expired': alarm('certificate', 0, 0),
  'crl-missing': alarm('listener', 0, 0),
  'chain-incomplete': alarm('certificate', 0, 0),
  'certificate-expiring': alarm('certificate', 0, 0),
  'dependency-expiring': alarm('dependency', 0, 0),
  'monitor-failing': alarm('monitor', 5, 10),
  // Operation.
  'cluster-passive': advisory('cluster'),
  'outage-suspected': advisory('node'),
  'node-lagging': alarm('node', 60, 60),
  'node-degraded': alarm('node', 30, 60),
  'clock-unsynchronized': alarm('node', 120, 30),
  'clock-off': alarm('node', 60, 120),
  'release-given-up': alarm('node', 0, 0),
  'change-failed': alarm('change', 0, 0),
  'schedule-refused': alarm('change', 0, 0),
  'secret-unreadable': advisory('change'),
  'secret-date-unmatched': advisory('dependency'),
  'guard-bypassable': advisory('listener'),
  'waf-rules-outdated': advisory('cluster'),
  'kubernetes-failing': alarm('kubernetes', 30, 30),
  'kubernetes-refused': alarm('kubernetes', 60, 30),
  'backup-failing': alarm('backup', 0, 0),
  'syslog-failing': alarm('syslog', 30, 30),
  'destination-failing': alarm('destination', 0, 0),
  // The next failover.
  'node-not-ready': advisory('node'),
  'takeover-impaired': advisory('node'),
  'drain-unavailable': advisory('node'),
  'not-announcing': advisory('node'),
  'pair-blocked': advisory('node'),
  'anchor-node': advisory('node'),
  'node-outdated': advisory('node'),
  'control-stalled': advisory('node'),
  'no-witness': advisory('cluster'),
  'single-node': advisory('cluster'),
  'several-primaries': advisory('pool'),
  // Limits of a host.
  'storage-slow': advisory('node'),
  'storage-rewritten': advisory('node'),
  'fence-limited': advisory('node'),
  'io-uring-unavailable': advisory('node'),
  'software-missing': advisory('node'),
}

/** What is wrong, as a sentence without a final full stop. */
export function describe(code: FindingCode, object: string, detail: Reason = ''): Message {
  const isEitherClock = code === 'clock-off' && object.includes(' ')
  const title = (isEitherClock ? findingsMessages.eitherClockOff : findingsMessages[messageNameOf(code)])({ object })
  return textOf(detail) === '' ? title : about(title, detail)
}

export const remedyOf = (code: FindingCode): Message => remediesMessages[messageNameOf(code)]()
