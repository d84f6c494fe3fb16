/** nginx's `access_log` and `log_format` as a listener's `accessLog`. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { isSecretParameter } from '../../config/values/secret-names.ts'
import { given, type Part } from '../draft/draft.ts'
import { LogFieldList, secretValue } from '../draft/log-fields.ts'
import { readsOf } from './context.ts'
import type { Directive } from './lines.ts'
import type { Scope } from './scope.ts'
import { templateOf, type Variables } from './variables.ts'

const inCombined = new Set(
  'remote_addr remote_user time_local request status body_bytes_sent http_referer http_user_agent'.split(' '),
)
/** A JSON line has these values without a further field. */
const inJson = new Set(
  `remote_addr time_local time_iso8601 msec request request_method request_uri server_protocol http_host status
  body_bytes_sent bytes_sent request_length request_time http_referer http_user_agent upstream_addr
  upstream_connect_time upstream_header_time ssl_protocol ssl_server_name`.split(/\s+/),
)
/** Close enough for a log, but not for a rule: nginx writes a subject in reverse order, and can report a failure. */
const onlyForLogs: ReadonlyMap<string, string> = new Map([
  ['ssl_client_s_dn', '$client_cert_subject'],
  ['ssl_client_verify', '$client_cert_verified'],
])

/** A format with more than the combined one becomes JSON. @param formats the `log_format` lines by their names */
export function accessLogOf(
  scope: Scope,
  formats: ReadonlyMap<string, Directive>,
  context: Variables,
): Part | undefined {
  const { draft } = context
  const logs = scope.all('access_log').filter(({ args }) => args[0] !== 'off')
  // Sites log by default, so `off` must be written.
  if (logs.length === 0) return scope.all('access_log').length === 0 ? undefined : { format: 'off' }
  const used = [...new Set(logs.flatMap(({ args }) => formats.get(args[1] ?? '') ?? []))]
  const isCombined = readsOf(used).isSubsetOf(inCombined)
  for (const log of logs)
    draft.note('differs', log, isCombined ? nginxMessages.combinedAccessLog() : nginxMessages.jsonAccessLog())
  if (isCombined) return { format: 'combined' }
  const list = new LogFieldList(draft)
  const known = new Set(inJson)
  for (const format of used) {
    draft.withdrawNotes('needless', format)
    draft.note('differs', format, nginxMessages.logFormatFields())
    for (const name of readsOf([format]).difference(known)) {
      known.add(name)
      list.add(`$${name}`, valueOf(name, context), format)
    }
  }
  return given({ format: 'json', fields: list.fields })
}

function valueOf(name: string, context: Variables): string | typeof secretValue | undefined {
  // Its template would be a map, which hides the name.
  if (name.startsWith('arg_') && isSecretParameter(name.slice(4))) return secretValue
  const [, header] = /^(?:sent|upstream)_http_(\w+)$/.exec(name) ?? []
  if (header !== undefined) return `\${response.${header.replaceAll('_', '-')}}`
  return onlyForLogs.get(name) ?? templateOf(`$${name}`, context)
}
