/** Validates the further fields of an access log. `templates.ts` checks what holds for every template. */
import { logFieldMessages } from '../../../messages/en/log-fields.ts'
import type { Message } from '../../../messages/message.ts'
import { accessLogOf } from '../filters/access-log.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { Listener } from '../schema/document.ts'
import { isLoggable, isOfConnection, isSecretVariable } from '../values/log-variables.ts'
import { entriesWith } from '../values/per-part.ts'
import { variablesIn, writtenName, type Variable } from '../values/variables.ts'
import { checkUnique } from './unique-names.ts'

/** Those of a listener and its routes. */
export function checkLogFields(listener: Listener, field: string, out: ProblemList): void {
  const { accessLog, protocol, routes } = listener
  checkFields(accessLog, protocol, `${field}/accessLog/fields`, out)
  for (const [at, route] of entriesWith(routes, 'accessLog')) {
    // The format must hold the listener's fields too, and a route's own are checked where they are written.
    const log = accessLogOf(listener, route)!
    const { fields = log.fields ?? [] } = route.accessLog!
    checkFields({ ...log, fields }, protocol, `${field}/routes/${at}/accessLog/fields`, out)
  }
}

function checkFields(
  log: Listener['accessLog'],
  protocol: Listener['protocol'],
  field: string,
  out: ProblemList,
): void {
  const { format, fields = [] } = log ?? {}
  if (fields.length === 0) return
  const isHttp = protocol === 'http' || protocol === 'https'
  if (protocol === 'udp' || protocol === 'dns') return out.add(field, logFieldMessages.notForProtocol({ protocol }))
  if (format === 'common' || format === 'combined' || (format === 'haproxy' && !isHttp))
    return out.add(field, logFieldMessages.notInFormat({ format }))
  checkUnique(fields, field, 'name', out)
  for (const [index, { value }] of fields.entries()) {
    const [fault] = variablesIn(value).flatMap((variable) => faultOf(variable, isHttp) ?? [])
    if (fault !== undefined) out.add(`${field}/${index}/value`, fault)
  }
}

function faultOf(variable: Variable, isHttp: boolean): Message | undefined {
  const name = writtenName(variable)
  if (isSecretVariable(variable)) return logFieldMessages.secret({ name })
  if (variable.variable === 'client_cert_der') return logFieldMessages.wholeCertificate()
  if (!isLoggable(variable)) return logFieldMessages.notYetKnown({ name })
  return isHttp || isOfConnection(variable) ? undefined : logFieldMessages.needsHttp({ name })
}
