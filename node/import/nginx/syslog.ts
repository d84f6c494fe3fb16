/** nginx's `access_log syslog:…` and `error_log syslog:…`. Pure. */
import { hostAndPort, type Draft } from '../draft/draft.ts'
import { addCollector } from '../draft/syslog.ts'
import type { Directive } from './lines.ts'

export const logsToSyslog = ({ name, args }: Directive): boolean =>
  /^(access|error)_log$/.test(name) && args[0]?.startsWith('syslog:') === true

export function readSyslog(directive: Directive, draft: Draft): void {
  const [target = '', level = 'error'] = directive.args
  const parameter = (name: string): string | undefined => new RegExp(`[:,]${name}=([^,]*)`).exec(target)?.[1]
  const facility = parameter('facility') ?? 'local7'
  const access = directive.name === 'access_log'
  const server = {
    ...hostAndPort(parameter('server') ?? ''),
    transport: 'udp',
    facility: facility === 'cron' ? 'cron2' : facility,
    access,
    level: access ? undefined : level,
  } as const
  addCollector(server, directive, draft)
}
