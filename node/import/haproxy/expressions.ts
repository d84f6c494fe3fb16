/** Sample expressions (`hdr(host),lower,map(file)`) and log-format strings as templates. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { maxVariablesPerValue } from '../../config/values/variables.ts'
import { constantOf, escapeDollars } from '../draft/templates.ts'
import type { Source } from '../draft/draft.ts'
import { literal } from '../draft/route-match.ts'
import { extract, extractField, lookUp, substitute } from './maps.ts'
import { isFailure, unsupported, type Scope } from './model.ts'
import { absent, callsOf, normalized, type Call, type Sample } from './sample.ts'
import { refuseOtherSpellings } from './spellings.ts'
import { overlap, subjectsIn } from './subjects.ts'

/** The template of each fetch without arguments. */
const plainFetches: ReadonlyMap<string, string> = new Map(
  Object.entries({
    src: '${client_ip}',
    src_port: '${client_port}',
    dst: '${server_ip}',
    dst_port: '${port}',
    method: '${method}',
    'req.ver': '${http_version}',
    req_ver: '${http_version}',
    path: '${raw_path}',
    query: '${query}',
    // Only for `%HQ`.
    'query.marked': '${is_args}${query}',
    base: '${http_host}${raw_path}',
    'capture.req.uri': '${request_uri}',
    'capture.req.method': '${method}',
    status: '${status}',
    ssl_fc_sni: '${tls_server_name}',
    ssl_fc_protocol: '${tls_version}',
    ssl_fc_alpn: '${tls_alpn}',
  }),
)

const aliases: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '%ci': 'src',
    '%cp': 'src_port',
    '%fi': 'dst',
    '%fp': 'dst_port',
    '%f': 'fe_name',
    '%HM': 'method',
    '%HU': 'capture.req.uri',
    '%HP': 'path',
    '%HPO': 'path',
    '%HQ': 'query.marked',
    '%ST': 'status',
    '%ID': 'unique-id',
    '%sslv': 'ssl_fc_protocol',
  }),
)

const isName = (name: string): boolean => /^[\w-]{1,128}$/.test(name)
const text = (value: string): Sample => ({ template: escapeDollars(value) })

function header(name: string, { isResponse }: Scope): Sample {
  if (isResponse) return { template: `\${response.${name}}`, isOptional: true }
  return name === 'host' ? { template: '${http_host}' } : { template: `\${header.${name}}`, isOptional: true }
}

function readVariable(
  [name = '', otherwise]: readonly string[],
  scope: Scope,
  source: Source,
): Sample | Message | undefined {
  const { flow, isResponse, marks, draft } = scope
  if (!(marks.isPlainVariable(name) || name.startsWith('capture.')) || (isResponse && name.startsWith('req.')))
    return undefined
  const alias = isResponse ? undefined : flow.aliases.get(name)
  const known =
    alias === undefined ? (flow.variables.get(name) ?? absent) : readExpression(alias.expression, scope, source)
  if (isFailure(known)) return known
  // The setter may be in a backend that the request has not passed.
  const sample = isResponse || flow.changed.has(`var.${name}`) ? known : absent
  if (sample === absent) return otherwise === undefined ? absent : text(otherwise)
  for (const [kind, input] of sample.inputs ?? []) refuseOtherSpellings(kind, input, true, scope)
  if (otherwise === undefined) return sample
  const key = scope.decidesAccess === true ? normalized(sample, []).template : sample.template
  const map = draft.map(name, { key, default: otherwise, entries: [{ regex: '^(.+)$', value: '$1' }] })
  return { template: `\${map.${map}}`, isLowered: sample.isLowered, values: sample.values?.concat(otherwise) }
}

/** The path and query as the rules so far have left them. */
export function targetOf({ flow }: Scope): string {
  return flow.changed.has('path') ? '${raw_path}${is_args}${query}' : '${request_uri}'
}

function readFetch({ name, args }: Call, scope: Scope, source: Source): Sample | Message | undefined {
  const [first = '', second] = args
  // The request is gone when HAProxy evaluates response rules.
  if ((scope.isResponse ? /^(path|url|query|base|req[._]|cook)/ : /^(res\.|status)/).test(name)) return undefined
  if (name === 'url' || name === 'pathq') return { template: targetOf(scope) }
  // After a rewrite, the original target has no normalized form.
  if (name === 'capture.req.uri' && (scope.isResponse || scope.flow.changed.has('path')))
    return scope.decidesAccess === true ? undefined : { template: '${request_uri}', compared: '$request_uri' }
  const template = plainFetches.get(name)
  if (template !== undefined) return args.length === 0 ? { template, isOptional: /^(query|ssl)/.test(name) } : undefined
  switch (name) {
    case 'str':
    case 'int':
      return text(first)
    case 'bool':
      return text(/^(1|true)$/i.test(first) ? '1' : '0')
    case 'always_true':
    case 'always_false':
      return text(name === 'always_true' ? '1' : '0')
    case 'ssl_fc':
      return text(scope.bind.tls === undefined ? '0' : '1')
    case 'fe_name':
      return text(scope.frontend.section.name)
    case 'be_name':
      return scope.proxy === scope.frontend ? undefined : text(scope.proxy.section.name)
    case 'env':
      return scope.environment.has(first) ? text(scope.environment.get(first)!) : haproxyMessages.variablesNotRead()
    case 'unique-id':
      // The rules of a listener run before a request has its id.
      if (!scope.isResponse && scope.proxy === scope.frontend && /\s(if|unless|capture|set-var\S*)\s/.test(source.text))
        return undefined
      return scope.listener.requestId === undefined ? undefined : { template: '${request_id}' }
    case 'ssl_c_s_dn':
      return args.join().toLowerCase() === 'cn' ? { template: '${client_cert_cn}', isOptional: true } : undefined
    case 'var':
      return readVariable(args, scope, source)
    case 'capture.req.hdr':
      if (scope.decidesAccess === true) return undefined
      scope.draft.note('differs', source, haproxyMessages.captureNotTruncated())
      return readVariable([`capture.${first}`], scope, source)
    case 'res.hdr':
    case 'res.fhdr':
    case 'hdr':
    case 'req.hdr':
    case 'req.fhdr': {
      const lower = first.toLowerCase()
      if (!isName(first) || !/^-?1$/.test(second ?? '1')) return undefined
      if (name.endsWith('fhdr') || lower === 'host') return second === undefined ? header(lower, scope) : undefined
      // One of the comma-separated values; by default the last.
      return extract(header(lower, scope), lower, second === '1' ? '^([^,]*?) *(?:,|$)' : '(?:^|,) *([^,]*)$', scope)
    }
    case 'cook':
    case 'req.cook':
      if (isName(first)) refuseOtherSpellings('cookie', first, true, scope)
      return isName(first) ? { template: `\${cookie.${first}}`, isOptional: true } : undefined
    case 'urlp':
    case 'url_param':
      if (!isName(first) || second !== undefined) return undefined
      refuseOtherSpellings('query', first, true, scope)
      // HAProxy does not decode the value. Routes do, so an access rule must too.
      if (scope.decidesAccess === true) return { template: `\${query.${first}}`, isOptional: true }
      return extract({ template: '${query}' }, first, `(?:^|[&;])${literal(first)}=([^&;]*)`, scope)
    default:
      return undefined
  }
}

function convert(input: Sample, call: Call, scope: Scope): Sample | Message {
  const { name, args } = call
  const constant = constantOf(input.template)
  if (input === absent) return absent
  const dropsPort = name === 'host_only' || (/^(field|word)$/.test(name) && args.join() === '1,:')
  if (dropsPort && input.template === '${http_host}') return { template: '${host}' }
  if (name === 'lower' && constant !== undefined) return text(constant.toLowerCase())
  if (name === 'lower') return input.template === '${host}' ? input : { ...input, isLowered: true, values: undefined }
  if (name === 'iif' && (constant === '0' || constant === '1')) return text(args[1 - Number(constant)] ?? '')
  const cut = name === 'regsub' ? substitute : /^(field|word)$/.test(name) ? extractField : undefined
  if (cut !== undefined) {
    const compared = cut(normalized(input, args), call, scope)
    if (scope.decidesAccess === true || isFailure(compared)) return compared
    // A redirect or rewrite would escape a `?` in the result, so the query is left out of the replacement.
    const keepsQuery =
      name === 'regsub' &&
      /^\$\{(request_uri|raw_path\}\$\{is_args\}\$\{query)\}$/.test(input.template) &&
      !/\\\?|[=&$]|\.[*+]/.test(args[0] ?? '')
    const result = cut(keepsQuery ? { template: '${raw_path}' } : input, call, scope)
    if (isFailure(result)) return result
    return {
      ...result,
      template: result.template + (keepsQuery ? '${is_args}${query}' : ''),
      compared: compared.template,
    }
  }
  return name.startsWith('map') ? lookUp(input, call, scope) : unsupported(name)
}

/** The value of an expression in a line, or why it cannot be translated. */
export function readExpression(expression: string, scope: Scope, source: Source): Sample | Message {
  const [fetch, ...converters] = callsOf(expression) ?? []
  if (fetch === undefined || !scope.isHttp) return unsupported(expression)
  if (expression === 'ssl_c_der,base64') return { template: '${client_cert_der}', isOptional: true }
  const input = readFetch(fetch, scope, source) ?? unsupported(expression)
  if (isFailure(input)) return input
  if (overlap(subjectsIn(input.template, scope.draft), scope.flow.lost)) return haproxyMessages.orderNotKept()
  const result = converters.reduce<Sample | Message>(
    (one, call) => (isFailure(one) ? one : convert(one, call, scope)),
    input,
  )
  const kind = fetch.name.endsWith('cook') ? 'cookie' : /^url(p|_param)$/.test(fetch.name) ? 'query' : undefined
  return isFailure(result) ? result : { ...result, inputs: kind ? [[kind, fetch.args[0]!]] : input.inputs }
}

/** The texts and expressions of a log-format string, or why one cannot be translated. */
export function readParts(format: string, scope: Scope, source: Source): Sample[] | Message {
  const parts: Sample[] = []
  // Arguments can contain brackets.
  const syntax = /%\[((?:\((?:"[^"]*"|'[^']*'|[^"')])*\)|[^\](])*)\]|%%|%[[{(A-Za-z][A-Za-z]*|%|[^%]+/g
  for (const [part, expression = aliases.get(part)] of format.matchAll(syntax)) {
    if (expression === undefined && /^%[^%]/.test(part)) return unsupported(part)
    const sample = expression === undefined ? text(part.replace('%%', '%')) : readExpression(expression, scope, source)
    if (isFailure(sample)) return sample
    parts.push(sample)
  }
  return parts
}

/** A log-format string as one template, or why it cannot be translated. */
export function readFormat(format: string, scope: Scope, source: Source): Sample | Message {
  const parts = readParts(format, scope, source)
  if (isFailure(parts)) return parts
  // The case of a host has no meaning.
  if (parts.some(({ isLowered, template }) => isLowered && template !== '${http_host}')) return unsupported('lower')
  const template = parts.map((part) => part.template).join('')
  const compared = parts.map((part) => part.compared ?? part.template).join('')
  const inputs = parts.flatMap((part) => part.inputs ?? [])
  return template.split('${').length > maxVariablesPerValue + 1
    ? unsupported(format.slice(0, 100))
    : { template, compared, inputs }
}
