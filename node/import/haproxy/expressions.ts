/** Sample expressions (`hdr(host),lower,map(file)`) and log-format strings as templates. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { maxVariablesPerValue } from '../../config/values/variables.ts'
import { constantOf, escapeDollars } from '../draft/templates.ts'
import type { Source } from '../draft/draft.ts'
import { literal } from '../draft/route-match.ts'
import { extract, extractField, lookUp, substitute } from './maps.ts'
import { isFailure, unsupported, type Scope } from './model.ts'
import { isChangedBefore, rulesBefore } from './order.ts'
import { absent, callsOf, normalized, type Call, type Sample } from './sample.ts'
import { refuseOtherSpellings } from './spellings.ts'
import { scopeOfSetter, settersOf } from './variables.ts'

/** The template of each fetch without arguments, and the subjects (see `Change`) that it reads. */
const plainFetches: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    src: ['${client_ip}', 'source'],
    src_port: ['${client_port}'],
    dst: ['${server_ip}'],
    dst_port: ['${port}'],
    method: ['${method}'],
    'req.ver': ['${http_version}', 'version'],
    req_ver: ['${http_version}', 'version'],
    path: ['${path}', 'path'],
    pathq: ['${request_uri}', 'path'],
    url: ['${request_uri}', 'path'],
    query: ['${query}', 'path'],
    base: ['${http_host}${path}', 'path', 'header:host'],
    'capture.req.uri': ['${request_uri}'],
    'capture.req.method': ['${method}'],
    ssl_fc_sni: ['${tls_server_name}'],
    ssl_fc_protocol: ['${tls_version}'],
    ssl_fc_alpn: ['${tls_alpn}'],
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
    '%ID': 'unique-id',
    '%sslv': 'ssl_fc_protocol',
  }),
)

const isName = (name: string): boolean => /^[\w-]{1,128}$/.test(name)
const text = (value: string): Sample => ({ template: escapeDollars(value) })

function header(name: string): Sample {
  return name === 'host' ? { template: '${http_host}' } : { template: `\${header.${name}}`, isOptional: true }
}

function readVariable(
  [name = '', otherwise]: readonly string[],
  scope: Scope,
  source: Source,
): Sample | Message | undefined {
  const setters = scope.setters?.has(name) === true ? [scope.setters.get(name)] : settersOf(name, source, scope)
  if (setters?.length !== 1) return undefined
  const [setter] = setters
  const [kind = '', value = ''] = setter?.action ?? []
  if (!setter || kind.startsWith('unset')) return otherwise === undefined ? absent : text(otherwise)
  if (setter.line.hasVariables === true) return haproxyMessages.variablesNotRead()
  const read = kind.startsWith('set-var-fmt') ? readFormat : readExpression
  const sample = read(value, scopeOfSetter(setter, scope), setter.line)
  return otherwise !== undefined && !isFailure(sample) && sample.isOptional === true ? undefined : sample
}

/** `capture.req.hdr(N)`. Slots are numbered in the order of the lines that declare them. */
function readCapture(slot: number, scope: Scope, source: Source): Sample | Message | undefined {
  const { lines } = scope.frontend.section
  scope.budget.steps -= lines.length
  const declares = /^((declare )?capture request|(http-request|tcp-request content) capture \S+ len) /
  const line = lines.filter(({ words }) => declares.test(words.join(' ')))[slot]
  if (line === undefined || scope.decidesAccess === true || (scope.depth ?? 0) > 2) return undefined
  const earlier = rulesBefore(source, scope)
  if (earlier.some(({ action }) => action[0] === 'capture' && action[2] === 'id')) return undefined
  scope.draft.note('differs', line, haproxyMessages.captureNotTruncated())
  const name = line.words[3]?.toLowerCase() ?? ''
  if (line.words[0] === 'capture') return isName(name) ? header(name) : undefined
  const rule = earlier.find((one) => one.line === line || one.action[0] === 'allow')
  if (rule?.line !== line || rule.condition.length > 0) return undefined
  return readExpression(rule.action[1] ?? '', scopeOfSetter(rule, scope), line)
}

function readFetch({ name, args }: Call, scope: Scope, source: Source): Sample | Message | undefined {
  const [first = '', second] = args
  // The request is gone when HAProxy evaluates response rules.
  const canRead = (subject: string): boolean =>
    (!scope.isResponse || subject === 'source') && !isChangedBefore(subject, source, scope)
  const [template, ...subjects] = plainFetches.get(name) ?? []
  if (template !== undefined) {
    return args.length === 0 && subjects.every(canRead)
      ? { template, isOptional: /^(query|ssl)/.test(name) }
      : undefined
  }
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
      return scope.listener.requestId === undefined ? undefined : { template: '${request_id}' }
    case 'ssl_c_s_dn':
      return args.join().toLowerCase() === 'cn' ? { template: '${client_cert_cn}', isOptional: true } : undefined
    case 'var':
      return readVariable(args, scope, source)
    case 'capture.req.hdr':
      return readCapture(Number(first), scope, source)
    case 'hdr':
    case 'req.hdr':
    case 'req.fhdr': {
      const lower = first.toLowerCase()
      if (!isName(first) || !canRead(`header:${lower}`) || !/^-?1$/.test(second ?? '1')) return undefined
      if (name === 'req.fhdr' || lower === 'host') return second === undefined ? header(lower) : undefined
      // One of the comma-separated values; by default the last.
      return extract(header(lower), lower, second === '1' ? '^([^,]*?) *(?:,|$)' : '(?:^|,) *([^,]*)$', scope)
    }
    case 'cook':
    case 'req.cook':
      if (isName(first)) refuseOtherSpellings('cookie', first, true, scope)
      return isName(first) && canRead('header:cookie')
        ? { template: `\${cookie.${first}}`, isOptional: true }
        : undefined
    case 'urlp':
    case 'url_param':
      if (!isName(first) || second !== undefined || !canRead('path')) return undefined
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
  const whole = scope.decidesAccess === true ? normalized(input, args) : input
  if (name === 'field' || name === 'word') return extractField(whole, call, scope)
  if (name === 'regsub') return substitute(whole, call, scope)
  return name.startsWith('map') ? lookUp(input, call, scope) : unsupported(name)
}

/** The value of an expression in a line, or why it cannot be translated. */
export function readExpression(expression: string, scope: Scope, source: Source): Sample | Message {
  const [fetch, ...converters] = callsOf(expression) ?? []
  if (fetch === undefined || !scope.isHttp) return unsupported(expression)
  if (expression === 'ssl_c_der,base64') return { template: '${client_cert_der}', isOptional: true }
  return converters.reduce(
    (sample, call) => (isFailure(sample) ? sample : convert(sample, call, scope)),
    readFetch(fetch, scope, source) ?? unsupported(expression),
  )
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
  if (parts.some(({ isLowered }) => isLowered)) return unsupported('lower')
  const template = parts.map((part) => part.template).join('')
  return template.split('${').length > maxVariablesPerValue + 1 ? unsupported(format.slice(0, 100)) : { template }
}
