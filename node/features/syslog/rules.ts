/** Checks across the fields of `syslog`. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { hasAccessLog } from '../../config/filters/access-log.ts'
import type { FeatureRules } from '../../config/rules/feature.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { isSingleHost } from '../../config/values/host-name.ts'
import { syslogMessages } from './messages/en.ts'
import { logKinds } from './values.ts'

export const syslogRules: FeatureRules = { check, warnings, standaloneErrors }

const list = '/syslog/collectors'
const problem = (index: number, key: string, message: Message): Problem => ({
  field: `${list}/${index}/${key}`,
  ...coded('message', message),
})

function check({ syslog }: ExpandedDocument, out: ProblemList): void {
  const collectors = syslog?.collectors ?? []
  for (const [index, collector] of collectors.entries()) {
    const { name, host, transport, framing, system, systemLevel } = collector
    const field = `${list}/${index}`
    const first = collectors.findIndex((other) => other.name === name)
    if (first < index) out.add(`${field}/name`, rulesMessages.nameTaken({ name, field: `${list}/${first}` }))
    if (!isSingleHost(host)) out.add(`${field}/host`, syslogMessages.host())
    for (const key of ['authority', 'certificate'] as const)
      if (collector[key] !== undefined && transport !== 'tls') out.add(`${field}/${key}`, syslogMessages.needsTls())
    if (framing !== undefined && transport === 'udp') out.add(`${field}/framing`, syslogMessages.needsStream())
    if (systemLevel !== undefined && system === false) out.add(`${field}/systemLevel`, syslogMessages.needsSystem())
    if (logKinds.every((log) => collector[log] === false)) out.add(`${field}/access`, syslogMessages.noLogs())
  }
}

function warnings({ syslog, listeners }: ExpandedDocument): Problem[] {
  if (syslog === undefined) return []
  const hasLines = listeners.some(hasAccessLog)
  return syslog.collectors.flatMap(({ access = true, audit = true, transport }, index) => [
    ...(access && !hasLines ? [problem(index, 'access', syslogMessages.noAccessLog())] : []),
    ...(audit && transport === 'udp' ? [problem(index, 'transport', syslogMessages.auditByUdp())] : []),
  ])
}

function standaloneErrors({ syslog }: ExpandedDocument): Problem[] {
  return (syslog?.collectors ?? []).flatMap(({ access, audit, system }, index) =>
    audit === true || (access === false && system === false)
      ? problem(index, 'audit', syslogMessages.needsCluster())
      : [],
  )
}
