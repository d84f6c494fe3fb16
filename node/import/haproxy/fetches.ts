/** One ACL test of HAProxy, such as `path_beg -i /a /b`, as the routes that it matches. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Part, Source } from '../draft/draft.ts'
import { isFailure, readList, unsupported, type Scope } from './model.ts'
import { checked, compare, constant, groups, patternsOf, type Test, type Tested } from './patterns.ts'
import { refuseOtherSpellings } from './spellings.ts'
import { valueTest } from './value-tests.ts'
import { everything, maskedNetworkOf, networkOf } from '../draft/route-match.ts'
import { chunks, type Match } from './formula.ts'
import { helloTest } from './hello-tests.ts'
import { healthTest } from './health.ts'

export function readTest(words: readonly string[], scope: Scope, source: Source): Tested {
  const [written = '', ...rest] = words
  const unknown = unsupported(words.slice(0, 4).join(' '))
  const parsed = /^([a-z0-9_.]+?)(?:_(beg|end|reg|dir|dom|sub))?(?:\(([^)]*)\))?(,.*)?$/.exec(written)
  if (parsed === null) return unknown
  const [, name = '', suffix = 'str', argument = '', converters = ''] = parsed
  const isHost = /^(req\.f?)?hdr$/.test(name) && argument.toLowerCase() === 'host'
  // Haechi compares hosts without case and port anyway.
  const allowed = isHost ? /^(,lower|,host_only|,(field|word)\(1,:\))*$/ : /^(,lower)?$/
  const isPlain = allowed.test(converters) && (!argument.includes(',') || name.endsWith('payload'))
  // Without `-m`, the type of the last converter selects the method.
  let how = /,map_\w+_(int|ip)\([^)]*\)$/.exec(converters)?.[1] ?? suffix
  let ignoresCase = false
  let values: string[] = []
  // Flags end at the first value.
  while (rest[0]?.startsWith('-') === true) {
    const flag = rest.shift()
    if (flag === '--') break
    if (flag === '-i') ignoresCase = true
    else if (flag === '-m') how = rest.shift() ?? ''
    else if (flag === '-f') {
      const path = rest.shift() ?? ''
      if (scope.marks.changesAtRunTime(path)) return haproxyMessages.listChanges({ path })
      const list = readList(scope.files, path)
      if (isFailure(list)) return list
      values = values.concat(list)
    } else if (flag !== '-n') return unknown
  }
  values = values.concat(rest)
  scope.budget.steps -= values.length
  if (scope.budget.steps < 0) return haproxyMessages.tooManyRules()
  const asWritten = { how, values, ignoresCase }
  if (name === 'var' && !words.includes('-m') && converters === '') return unknown
  const alias = name === 'var' && !scope.isResponse ? scope.flow.aliases.get(argument)?.expression : undefined
  // Routes have conditions of their own for these, which also cover other spellings of a path and empty values.
  const direct = how === 'found' ? /^(req\.)?(f?hdr|cook)\([\w-]+\)$/ : /^(path|method|src|(req\.)?hdr\(host\))(,|$)/i
  if (alias !== undefined && direct.test(alias + converters))
    return readTest([alias + converters, ...words.slice(1)], scope, source)
  const fixed = /^(req\.f?)?hdr$/.test(name) && !scope.isResponse && scope.flow.aliases.get(argument.toLowerCase())
  if (fixed) return valueTest(fixed.expression + converters, asWritten, scope, source) ?? unknown
  const readsQuery =
    name === 'url' && !scope.isResponse && (how !== 'beg' || values.some((value) => value.includes('?')))
  if (!isPlain || readsQuery || /^(var|base|query|pathq|env|str|req[._]ver|capture\.req\.\w+)$/.test(name)) {
    return valueTest(`${name}${argument && `(${argument})`}${converters}`, asWritten, scope, source) ?? unknown
  }
  if (name === 'nbsrv' || name === 'srv_is_up') return healthTest(name, argument, asWritten, scope) ?? unknown
  const test = { how, values, ignoresCase: ignoresCase || converters !== '' }
  const httpTest = scope.isResponse && name !== 'method' ? responseTest : requestTest
  return (
    helloTest(name, argument, test, scope, source) ??
    connectionTest(name, test, scope, source) ??
    (scope.isHttp ? httpTest(isHost ? 'host' : name, argument, test, scope, source) : undefined) ??
    unknown
  )
}

function connectionTest(name: string, test: Test, scope: Scope, source: Source): Tested | undefined {
  const { bind, draft } = scope
  const { how, values } = test
  const flag = (holds: boolean): Tested | undefined =>
    how === 'found' ? undefined : values.length === 0 ? constant(holds) : compare(Number(holds), values)
  switch (name) {
    case 'always_true':
    case 'wait_end':
      return flag(true)
    case 'always_false':
      return flag(false)
    case 'ssl_fc':
      return flag(bind.tls !== undefined)
    case 'ssl_c_used':
    case 'ssl_fc_has_crt':
      if (bind.clientAuth !== 'optional') return flag(bind.clientAuth === 'required')
      // `ssl_fc_has_crt` is false for a resumed session.
      if (name !== 'ssl_c_used' || !scope.isHttp || how === 'found' || !/^1?$/.test(values.join())) return undefined
      return [{ values: [{ value: '${client_cert_verified}', equals: 'SUCCESS' }] }]
    case 'ssl_c_verify':
      // A certificate that fails verification never gets past the handshake.
      return bind.tls === undefined ? [] : compare(0, values)
    case 'dst_port':
      if (bind.acceptProxy && /^\s*tcp-request\s+connection\b/.test(source.text)) return undefined
      return bind.portEnd === undefined && !bind.acceptProxy ? compare(bind.port, values) : ports(values, scope)
    case 'src': {
      // This rule sees the proxy in front; Haechi's rules see the address in its PROXY header.
      if (bind.acceptProxy && /^\s*tcp-request\s+connection\b/.test(source.text)) return undefined
      const sources = values.map(network)
      if (!['str', 'ip'].includes(how) || sources.includes(undefined)) return undefined
      return sources.length === 0 ? [] : [{ sources: sources as string[] }]
    }
    case 'req_ssl_sni':
    case 'req.ssl_sni':
      return scope.isPassthrough ? serverNames(test, scope, source) : undefined
    case 'ssl_fc_sni':
      if (bind.tls === undefined) return []
      if (!scope.isHttp) return scope.decidesAccess === true ? hosts(test) : serverNames(test, scope, source)
      if (scope.decidesAccess === true) return undefined
      draft.note('differs', source, haproxyMessages.hostInsteadOfSni())
      return hosts(test)
    default:
      return undefined
  }
}

/** The destination ports of a bind with a range, or of a PROXY header. */
function ports(values: readonly string[], { bind, isPassthrough, budget }: Scope): Tested | undefined {
  if (isPassthrough || compare(0, values) === undefined) return undefined
  const isList = values.every((value) => /^\d+$/.test(value))
  if (bind.acceptProxy && !isList) return undefined
  const range = (): number[] => Array.from({ length: bind.portEnd! - bind.port + 1 }, (_, i) => bind.port + i)
  const candidates = bind.acceptProxy ? [...new Set(values.map(Number))] : range()
  budget.steps -= candidates.length * values.length
  if (budget.steps < 0) return undefined
  const found = candidates.filter((port) => compare(port, values)!.length > 0)
  return chunks(found, 64).map((part) => ({ ports: part }))
}

/** Also reads a netmask: `10.0.0.0/255.0.0.0`. */
function network(text: string): string | undefined {
  if (text === 'localhost') return '127.0.0.1'
  const [, address, mask] = /^([\d.]+)\/(\d+\.\d+\.\d+\.\d+)$/.exec(text) ?? []
  return mask === undefined ? networkOf(text) : maskedNetworkOf(address!, mask)
}

function responseTest(name: string, argument: string, test: Test, { budget }: Scope): Tested | undefined {
  if (/^(res\.f?hdr|shdr)$/.test(name)) return named('responseHeaders', argument, test, name !== 'res.fhdr')
  if (/^(res\.f?hdr|shdr)_cnt$/.test(name)) return counted('responseHeaders', argument, test, false)
  // The request is gone when HAProxy evaluates response rules, so a test of it never holds.
  if (/^(path|url|host|hdr|req\.f?hdr)$/.test(name)) return []
  budget.steps -= 400 * test.values.length
  if (name !== 'status' || budget.steps < 0 || compare(0, test.values) === undefined) return undefined
  const passing = Array.from({ length: 500 }, (_, i) => 100 + i).filter((one) => compare(one, test.values)!.length > 0)
  const all = [...Map.groupBy(passing.map(String), (status) => status[0])].flatMap(([digit, list]) =>
    list.length === 100 ? [`${digit}xx`] : list,
  )
  return chunks(all, 32).map((statuses) => ({ statuses }))
}

/** A count that tells none, one and several apart. @param isList each comma-separated value of a request counts */
function counted(list: keyof Match, name: string, { values }: Test, isList: boolean): Tested | undefined {
  const count = isName(name) ? values.join(' ') : ''
  if (/^(0|eq 0|lt 1|le 0)$/.test(count)) return [{ [list]: [{ name, not: true }] }]
  if (/^(gt 0|ge 1)$/.test(count)) return [{ [list]: [{ name }] }]
  const regex = /^(gt 1|ge 2)$/.test(count) ? ',' : /^(eq )?1$/.test(count) ? '^[^,]*$' : undefined
  const value = `\${header.${name.toLowerCase()}}`
  return isList && regex ? [{ headers: [{ name }], values: [{ value, regex }] }] : undefined
}

function requestTest(name: string, argument: string, test: Test, scope: Scope, source: Source): Tested | undefined {
  const { how, values } = test
  switch (name) {
    case 'host':
      if (how === 'found') return named('headers', 'Host', test, false)
      if (values.some((value) => /:\d+$/.test(value) && !values.includes(value.replace(/:\d+$/, '')))) {
        if (scope.decidesAccess === true) return named('headers', 'Host', test, false)
        scope.draft.note('differs', source, haproxyMessages.hostPortIgnored())
      }
      return hosts(test)
    case 'url':
    case 'path':
      return paths(test)
    case 'method':
      if (how !== 'str' || values.length > 16 || !values.every((value) => /^[A-Z]{1,20}$/i.test(value))) {
        return undefined
      }
      return values.length === 0 ? [] : [{ methods: values.map((value) => value.toUpperCase()) }]
    case 'hdr':
    case 'req.hdr':
      if (how === 'reg') scope.draft.note('differs', source, haproxyMessages.patternSpansCommas())
      return named('headers', argument, test, true)
    case 'req.fhdr':
      return named('headers', argument, test, false)
    case 'hdr_cnt':
    case 'req.hdr_cnt':
    case 'req.fhdr_cnt':
      return counted('headers', argument, test, name !== 'req.fhdr_cnt')
    case 'cook':
    case 'req.cook':
      if (isName(argument)) refuseOtherSpellings('cookie', argument, how !== 'found', scope)
      return named('cookies', argument, test, false)
    case 'url_param':
    case 'urlp':
      if (isName(argument)) refuseOtherSpellings('query', argument, how !== 'found', scope)
      return named('query', argument, test, false)
    default:
      return undefined
  }
}

const isHostName = (text: string): boolean => /^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$/.test(text)
const isName = (text: string): boolean => /^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,128}$/.test(text)

function hosts({ how, values }: Test): Tested | undefined {
  if (values.length === 0) return []
  // A regular expression for a port would never match.
  if (how === 'reg' && values.some((value) => /(?<!\(\??):/.test(value))) {
    return named('headers', 'Host', { how, values, ignoresCase: true }, false)
  }
  const names = how === 'reg' ? values : [...new Set(values.map((value) => value.replace(/:\d*$/, '').toLowerCase()))]
  if (names.includes('')) return named('headers', 'Host', { how, values, ignoresCase: true }, false)
  if (how === 'str' && names.every(isHostName)) return [{ hosts: names }]
  if (how === 'end' && names.every((name) => name.startsWith('.') && isHostName(name.slice(1)))) {
    return [{ hosts: names.map((name) => `*${name}`) }]
  }
  const patterns = patternsOf({ how, values: names, ignoresCase: false })
  return patterns && checked(patterns, (hostRegex) => ({ hostRegex }))
}

/** A layer 4 listener has no regular expressions, so a suffix is read as a domain. */
function serverNames(test: Test, { draft }: Scope, source: Source): Tested | undefined {
  const names = test.values.map((value) => value.toLowerCase())
  if (!['end', 'dom'].includes(test.how) || names.length === 0 || !names.every(isHostName)) return hosts(test)
  draft.note('differs', source, haproxyMessages.domainMatch())
  return [{ hosts: names.flatMap((name) => [name, `*.${name}`]) }]
}

function paths(test: Test): Tested | undefined {
  const { how, values } = test
  if (values.length === 0) return []
  if (how === 'beg' && values.includes('/')) return [everything]
  const patterns = patternsOf(test)
  // Routes see a normalized path, in which these spellings do not occur.
  if (values.some((value) => /\/\/|%(2[de]|3\d|[46][1-9a-f]|[57][0-9a]|5f|7e)/i.test(value))) {
    const spelled = patterns && checked(patterns, (regex) => ({ values: [{ value: '${raw_path}', regex }] }))
    return values.length === 1 && how !== 'reg' ? spelled : undefined
  }
  const hasCase = test.ignoresCase && values.some((value) => /[a-z]/i.test(value))
  if (!hasCase && values.every((value) => /^[!-"$->@-~]{1,200}$/.test(value))) {
    if (how === 'str' && values.every((value) => value.startsWith('/'))) return [{ pathsExact: values }]
    // HAProxy compares a prefix by characters: `/api` matches `/apix` too.
    if (how === 'beg') return groups(values).map((prefixes) => ({ prefixes }))
    if (how === 'end') return groups(values).map((suffixes) => ({ suffixes }))
  }
  return patterns && checked(patterns, (pathRegex) => ({ pathRegex }))
}

/** @param isList each comma-separated part of the value is compared, as `hdr()` does */
function named(list: keyof Match, name: string, test: Test, isList: boolean): Tested | undefined {
  if (!isName(name)) return undefined
  const { how, values, ignoresCase } = test
  const rule = (part: Part): Match => ({ [list]: [{ name, ...part }] })
  if (how === 'found') return [rule({})]
  if (!isList && !ignoresCase && values.length === 1 && /^[ -~]{1,1024}$/.test(values[0]!)) {
    if (how === 'str') return [rule({ equals: values[0] })]
    if (how === 'beg') return [rule({ prefix: values[0] })]
  }
  const parts = { ...test, values: values.filter((value) => how === 'reg' || !value.includes(',')) }
  const patterns = isList ? patternsOf(parts, String.raw`(?:^|,\s*)`, String.raw`(?:\s*,|$)`) : patternsOf(test)
  return patterns && checked(patterns, (regex) => rule({ regex }))
}
