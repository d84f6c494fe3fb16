/** Templates: text with `$name`, `${name}`, `${header.NAME}` or `$1`, and `$$` for a dollar sign. Pure. */
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { counterpartOf } from './nginx-variables.ts'

/** Short values that are kept until the response. docs/reference/variables.md says what each variable holds. */
const variableNames = [
  'client_ip',
  'client_port',
  'host',
  'http_host',
  'scheme',
  'port',
  'server_ip',
  'request_id',
] as const
export type VariableName = (typeof variableNames)[number]

const requestVariableNames = [
  ...variableNames,
  'geo_country',
  'geo_asn',
  'method',
  'path',
  'raw_path',
  'query',
  'is_args',
  'request_uri',
  'http_version',
  'tls_version',
  'tls_server_name',
  'tls_alpn',
  'client_cert_verified',
  'client_cert_subject',
  'client_cert_cn',
  'client_cert_fingerprint',
  'client_cert_spiffe_id',
  'client_cert_der',
  'status',
  'static_file',
] as const

const pageVariableNames = ['status', 'request_id'] as const

/** The variables that take an argument, and how they are written. */
const families = [
  ['header', /^header\.([\w!#%&'*+.^`|~-]{1,128})$/, '${header.NAME}'],
  ['cookie', /^cookie\.([\w!#%&'*+.^`|~-]{1,128})$/, '${cookie.NAME}'],
  ['parameter', /^query\.([!-~]{1,128})$/, '${query.NAME}'],
  ['map', /^map\.([\w.-]{1,63})$/, '${map.NAME}'],
  ['var', /^var\.([\w.-]{1,63})$/, '${var.NAME}'],
  ['response', /^response\.([\w!#%&'*+.^`|~-]{1,128})$/, '${response.NAME}'],
  ['hostCapture', /^host\.(\d)$/, '${host.1}'],
  ['capture', /^(\d)$/, '$1'],
] as const

export type RequestVariableName = (typeof requestVariableNames)[number] | (typeof families)[number][0]

export interface Variable<Name = RequestVariableName> {
  readonly variable: Name
  /** The name of a header, cookie, parameter, map or rule variable, or the number of a group. */
  readonly argument?: string
  /** `decoded`: `%2F` is a slash, as in nginx. `raw`: the value is not escaped inside a query. */
  readonly form?: 'decoded' | 'raw'
}

export const maxVariablesPerValue = 32
const maxBasicVariables = 8

export type Template<Name> =
  | { readonly ok: true; readonly parts: readonly ({ readonly text: string } | Variable<Name>)[] }
  | { readonly ok: false; readonly error: string; readonly errorCoded: Message }

/** Parses a template that has only the variables of `VariableName`. */
export function parseTemplate(value: string): Template<VariableName> {
  return parse(value, variableNames, maxBasicVariables, (name) => named(variableNames, name))
}

/** Parses a template that may have any variable. */
export function parseRequestTemplate(value: string): Template<RequestVariableName> {
  return parse<RequestVariableName>(value, writtenNames, maxVariablesPerValue, (name) => {
    for (const [variable, pattern] of families) {
      const argument = pattern.exec(name)?.[1]
      if (argument !== undefined) return { variable, argument }
    }
    if (name === 'raw_request_uri') return { variable: 'request_uri', form: 'raw' }
    if (name === 'raw_query') return { variable: 'query', form: 'raw' }
    if (name === 'decoded_path') return { variable: 'path', form: 'decoded' }
    if (/^decoded\.\d$/.test(name)) return { variable: 'capture', argument: name.at(-1)!, form: 'decoded' }
    return named(requestVariableNames, name)
  })
}

const writtenNames: readonly string[] = [...requestVariableNames, ...families.map((family) => family[2])]

/** Parses the body of an error page. The request's head is gone when a member fails, so it has few variables. */
export function parsePageTemplate(body: string): Template<(typeof pageVariableNames)[number]> {
  return parse(bodyTemplateOf(body), pageVariableNames, maxVariablesPerValue, (name) => named(pageVariableNames, name))
}

export function hasRequestId(template: Template<string>): boolean {
  return template.ok && template.parts.some((part) => 'variable' in part && part.variable === 'request_id')
}

/** A variable in quotes, as a template has it. */
export function writtenName({ variable, argument }: Variable): string {
  const family = families.find(([name]) => name === variable)
  return `"${family === undefined ? `$${variable}` : family[2].replace(/NAME|1/, () => argument!)}"`
}

/** The variables of a template; none if it is invalid. */
export function variablesIn(value: string): Variable[] {
  const template = parseRequestTemplate(value)
  return template.ok ? template.parts.filter((part) => 'variable' in part) : []
}

/** Whether a `rewrite.replacement` has more than groups and `$$`. */
export function hasNamedVariables(replacement: string): boolean {
  return replacement.replaceAll(/\$[\d$]/g, '').includes('$')
}

/** Whether a header value has variables beyond the basic and geo ones, or more of them than `parseTemplate` allows. */
export function hasRequestVariables(header: { readonly value: string; readonly variables?: boolean }): boolean {
  return header.variables === true && !parseTemplate(header.value.replaceAll(/geo_(country|asn)/g, 'host')).ok
}

/** The template of a fixed body. The reference id stays a placeholder, which is filled in when the reply is sent. */
export function bodyTemplateOf(body: string): string {
  return body.replaceAll(/\$\$|\$(?=\{haechi_reference\})/g, () => '$$')
}

/** `$$`, a name in braces, a bare name, or other text. */
const tokens = /\$\$|\$\{([^${}]{0,160})\}|\$(\d|\w*)|[^$]+/g

/** The names that a text would have as a template, whether or not they are variables. */
export const namesIn = (text: string): string[] =>
  [...text.matchAll(tokens)].flatMap(([, braced, bare]) => braced ?? bare ?? [])

/** A variable as a template has it. */
export const spelled = (name: string): string => (/^\w+$/.test(name) ? `$${name}` : `\${${name}}`)

function named<Name extends string>(names: readonly Name[], name: string): Variable<Name> | undefined {
  const variable = names.find((known) => known === name)
  return variable === undefined ? undefined : { variable }
}

function parse<Name>(
  value: string,
  names: readonly string[],
  max: number,
  find: (name: string) => Variable<Name> | undefined,
): Template<Name> {
  const parts: ({ text: string } | Variable<Name>)[] = []
  let count = 0
  for (const [whole, braced, bare] of value.matchAll(tokens)) {
    const name = braced ?? bare
    const part = name === undefined ? { text: whole === '$$' ? '$' : whole } : find(name)
    if (part === undefined) {
      const [own, written] = [counterpartOf(name!), JSON.stringify(whole)]
      return invalid(
        own !== undefined && find(own) !== undefined
          ? configMessages.nginxVariable({ name: written, own: JSON.stringify(spelled(own)) })
          : configMessages.unknownVariable({ name: written, names }),
      )
    }
    if (name !== undefined && ++count > max) return invalid(configMessages.tooManyVariables({ max }))
    parts.push(part)
  }
  return { ok: true, parts }
}

function invalid(error: Message): Template<never> {
  return { ok: false, error: error.text, errorCoded: error }
}
