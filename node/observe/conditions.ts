/** Codes and severities of findings, which nodes exchange in their status reports. */

/** In ascending order. */
export const severities = ['info', 'warning', 'critical'] as const
export type Severity = (typeof severities)[number]

export const atLeast = (severity: Severity, minimum: Severity): boolean =>
  severities.indexOf(severity) >= severities.indexOf(minimum)

/** These conditions raise alarms from command level 8 on: an older leader could not resolve them at their destinations. */
export const level8Conditions = [
  'state-differs',
  'shared-fault',
  'vip-error',
  'listener-down',
  'forwarding-failing',
  'http3-failing',
  'member-excluded',
  'server-network-down',
  'server-down',
  'standby-lost',
  'member-failing',
  'member-ejected',
  'member-slow',
  'circuit-open',
  'chain-incomplete',
] as const

/** The same for command level 9. */
export const level9Conditions = [
  'clients-missing',
  'storage-damaged',
  'history-forked',
  'dependency-failing',
  'dependency-expiring',
  'dependency-expired',
] as const

/** The same for command level 10. */
export const level10Conditions = ['crl-missing', 'address-missing', 'port-shared', 'folder-unreadable'] as const

/** The findings that raise an alarm when they last. */
export const conditions = [
  'no-quorum',
  'witness-gone',
  'node-gone',
  'node-lagging',
  'node-degraded',
  'workers-missing',
  'fence-missing',
  'disk-full',
  'clock-off',
  'vip-unheld',
  'foreign-claim',
  'pool-empty',
  'member-down',
  'certificate-expiring',
  'certificate-expired',
  'acme-failing',
  'destination-failing',
  'schedule-refused',
  'change-failed',
  'release-given-up',
  'discovery-failing',
  'storage-failing',
  'pool-errors',
  'pool-latency',
  'listener-errors',
  'listener-latency',
  'memory-low',
  'script-failed',
  'kubernetes-failing',
  'kubernetes-refused',
  'backup-failing',
  'monitor-failing',
  'syslog-failing',
  'gateway-down',
  'packet-loss',
  'node-fault',
  'network-down',
  'clock-unsynchronized',
  'node-overloaded',
  ...level8Conditions,
  ...level9Conditions,
  ...level10Conditions,
] as const
export type Condition = (typeof conditions)[number]

const known: ReadonlySet<unknown> = new Set(conditions)

/** Whether a name is a condition. It may come from another node, whose version may know other conditions. */
export const isCondition = (text: unknown): text is Condition => known.has(text)

/** The findings that never raise an alarm: they are brief, intended, limits of a host, or follow from another one. */
export const advisories = [
  'outage-suspected',
  'control-stalled',
  'node-not-ready',
  'takeover-impaired',
  'drain-unavailable',
  'not-announcing',
  'pair-blocked',
  'anchor-node',
  'node-outdated',
  'no-witness',
  'single-node',
  'several-primaries',
  'storage-slow',
  'storage-rewritten',
  'fence-limited',
  'io-uring-unavailable',
  'software-missing',
  'secret-unreadable',
  'secret-date-unmatched',
  'guard-bypassable',
  'waf-rules-outdated',
  'cluster-passive',
] as const
export type Advisory = (typeof advisories)[number]
export type FindingCode = Condition | Advisory

export const objectKinds = [
  'node',
  'vip',
  'listener',
  'network',
  'server',
  'member',
  'pool',
  'script',
  'certificate',
  'monitor',
  'change',
  'kubernetes',
  'backup',
  'syslog',
  'destination',
  'dependency',
  'cluster',
] as const
export type ObjectKind = (typeof objectKinds)[number]
