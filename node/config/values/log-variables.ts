/** The variables that the fields of an access log can have. Pure. */
import { isSecretHeader, isSecretParameter } from './secret-names.ts'
import type { RequestVariableName, Variable } from './variables.ts'

export const maxLogFields = 16
export const maxLogTemplateLength = 256

/** Whether the variable is a cookie, or a header or parameter that is named like a secret. */
export function isSecretVariable({ variable, argument = '' }: Pick<Variable, 'variable' | 'argument'>): boolean {
  if (variable === 'header' || variable === 'response') return isSecretHeader(argument)
  return variable === 'cookie' || (variable === 'parameter' && isSecretParameter(argument))
}

/** Fields read the request before rules and routes do, and a whole certificate does not fit into one. */
export function isLoggable({ variable }: Variable): boolean {
  return !['var', 'capture', 'hostCapture', 'static_file', 'client_cert_der'].includes(variable)
}

/** Whether a TCP connection has the variable too. */
export function isOfConnection({ variable }: Variable): boolean {
  return /^(client_|server_ip$|port$|tls_|geo_|map$)/.test(variable)
}

export function isOfResponse(variable: RequestVariableName): boolean {
  return variable === 'response' || variable === 'status'
}

/** The settings of `accessLog: {}`, which is also the log of a site. */
export const accessLogDefaults = { format: 'json', sample: 100, destination: 'file' } as const
