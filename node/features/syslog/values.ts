/** The defaults and limits of syslog forwarding. */
import type { SyslogCollector } from './schema.ts'

export const logKinds = ['access', 'audit', 'system'] as const
export type LogKind = (typeof logKinds)[number]

/** What may wait for one collector. The queues are separate, so that requests cannot displace the node's own log. */
export const queueBytes = { access: 16 * 1024 * 1024, system: 1024 * 1024 } as const

const collectorDefaults = {
  transport: 'tcp',
  framing: 'octet-counting',
  format: 'rfc5424',
  facility: 16,
  systemLevel: 'info',
  // Just below the default limit of rsyslog.
  maxMessageBytes: 8000,
} as const

export type CollectorSettings = SyslogCollector & Required<Omit<SyslogCollector, 'authority' | 'certificate'>>

export function withDefaults(collector: SyslogCollector): CollectorSettings {
  const port = collector.transport === 'tls' ? 6514 : 514
  return { ...collectorDefaults, port, access: true, audit: true, system: true, ...collector }
}

/** Such as `tls://logs.example.com:6514`. */
export function endpointOf({ transport, host, port }: CollectorSettings): string {
  return `${transport}://${host.includes(':') ? `[${host}]` : host}:${port}`
}
