/** Turns the syslog servers of an imported file into collectors. Pure. */
import { importsMessages } from '../../../messages/en/imports.ts'
import { isSingleHost } from '../../config/values/host-name.ts'
import { addressOf, given, type Draft, type Source } from './draft.ts'

/** The schema's limit. */
const maxCollectors = 4
/** By number. Where HAProxy and nginx differ, both names are listed. */
const facilities =
  `kern user mail daemon auth syslog|intern lpr news uucp clock auth2|authpriv ftp ntp audit alert cron2
  local0 local1 local2 local3 local4 local5 local6 local7`.split(/\s+/)

export interface SyslogServer {
  readonly host: string
  readonly port: string | undefined
  readonly transport: 'udp' | 'tcp'
  /** `cron` is ambiguous: pass `clock` for 9 and `cron2` for 15. */
  readonly facility: string
  readonly access: boolean
  /** The lowest syslog severity of the proxy's own messages; undefined: they are not sent. */
  readonly level: string | undefined
  readonly format?: 'haproxy' | undefined
  readonly maxMessageBytes?: number | undefined
}

/** Lines with the same server and facility share a collector. */
export function addCollector(server: SyslogServer, source: Source, draft: Draft): void {
  const { transport, access, level, format, maxMessageBytes } = server
  const host = addressOf(server.host) ?? server.host
  const port = Number(server.port ?? 514)
  const facility = facilities.findIndex((names) => names.split('|').includes(server.facility))
  if (!isSingleHost(host) || !(port >= 1 && port <= 65_535) || facility < 0)
    return draft.note('skipped', source, importsMessages.syslogUnknown())
  const identity = { host, port, transport, facility }
  let collector = draft.syslogCollectors.find((one) =>
    Object.entries(identity).every(([key, value]) => one[key] === value),
  )
  if (collector === undefined) {
    if (draft.syslogCollectors.length === maxCollectors)
      return draft.note('skipped', source, importsMessages.syslogTooMany({ max: maxCollectors }))
    const framing = transport === 'tcp' ? 'newline' : undefined
    const name = draft.fresh('collector', 'syslog')
    collector = given({
      name,
      ...identity,
      framing,
      format,
      access: false,
      audit: false,
      system: false,
      maxMessageBytes,
    })
    draft.syslogCollectors.push(collector)
  }
  draft.keepLog(source)
  if (access) collector['access'] = true
  if (level !== undefined) {
    const wanted = /^(debug|info|notice)/.test(level) ? 'info' : level.startsWith('warn') ? 'warn' : 'error'
    const systemLevel = ['info', 'warn', 'error'].find((one) => one === wanted || one === collector['systemLevel'])
    Object.assign(collector, { system: true, systemLevel })
  }
  const isHaproxy = collector['format'] === 'haproxy'
  draft.note('differs', source, isHaproxy ? importsMessages.syslogHaproxy() : importsMessages.syslogFormat())
}
