/** Names of the alarm conditions and severities, which nodes exchange in their status reports. */

/** In ascending order. */
export const severities = ['info', 'warning', 'critical'] as const
export type Severity = (typeof severities)[number]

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
] as const
export type Condition = (typeof conditions)[number]
