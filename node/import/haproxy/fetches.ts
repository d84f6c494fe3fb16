/** One ACL test of HAProxy, such as `path_beg -i /a /b`, as the routes that it matches. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Part, Source } from '../draft/draft.ts'
import { isFailure, readList, unsupported, type Scope } from './model.ts'
import { checked, compare, constant, groups, patternsOf, type Test, type Tested } from './patterns.ts'
import { refuseOtherSpellings } from './spellings.ts'
import { valueTest, variableTest } from './value-tests.ts'
import { everything, maskedNetworkOf, networkOf, type RouteMatch } from '../draft/route-match.ts'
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
  if (name === 'var') {
    const testFetch = (fetch: string, where: Scope, line: Source): Tested =>
      readTest([fetch, ...words.slice(1)], where, line)
    const hasMethod = words.includes('-m') || converters !== ''
    return (hasMethod ? variableTest(written, asWritten, scope, source, testFetch) : undefined) ?? unknown
  }
  if (!isPlain || /^(base|query|pathq|env|str|req[._]ver|capture\.req\.\w+)$/.test(name)) {
    return valueTest(`${name}${argument && `(${argument})`}${converters}`, asWritten, scope, source) ?? unknown
  }
  if (name === 'nbsrv' || name === 'srv_is_up') return healthTest(name, argument, asWritten, scope) ?? unknown
  const test = { how, values, ignoresCase: ignoresCase || converters !== '' }
  return (
    helloTest(name, argument, test, scope, source) ??
    connectionTest(name, test, scope, source) ??
    (scope.isHttp && !scope.isResponse
      ? requestTest(isHost ? 'host' : name, argument, test, scope, source)
      : undefined) ??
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
  return Array.from({ length: Math.ceil(found.length / 64) }, (_, i) => ({ ports: found.slice(64 * i, 64 * (i + 1)) }))
}

/** Also reads a netmask: `10.0.0.0/255.0.0.0`. */
function network(text: string): string | undefined {
  if (text === 'localhost') return '127.0.0.1'
  const [, address, mask] = /^([\d.]+)\/(\d+\.\d+\.\d+\.\d+)$/.exec(text) ?? []
  return mask === undefined ? networkOf(text) : maskedNetworkOf(address!, mask)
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
      if (values.some((value) => value.includes('?'))) return undefined
      if (scope.decidesAccess === true && ['end', 'dir', 'dom'].includes(how)) return undefined
      if (how !== 'beg') scope.draft.note('differs', source, haproxyMessages.queryIgnored())
      // A rule that searches the query must not be reduced to the path.
      return how === 'sub' || (how === 'reg' && !values.every((value) => /^\^[\w/\\-]+$/.test(value)))
        ? undefined
        : paths(test)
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
    case 'req.fhdr_cnt': {
      const count = values.join(' ')
      const isAbsent = /^(0|eq 0|lt 1|le 0)$/.test(count)
      if (!isName(argument) || (!isAbsent && !/^(gt 0|ge 1)$/.test(count))) return undefined
      return [{ headers: [{ name: argument, ...(isAbsent ? { not: true } : {}) }] }]
    }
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
  // Routes see a normalized path, in which these spellings do not occur.
  if (values.some((value) => /\/\/|%(2[de]|3\d|[46][1-9a-f]|[57][0-9a]|5f|7e)/i.test(value))) return undefined
  const hasCase = test.ignoresCase && values.some((value) => /[a-z]/i.test(value))
  if (!hasCase && values.every((value) => /^[!-"$->@-~]{1,200}$/.test(value))) {
    if (how === 'str' && values.every((value) => value.startsWith('/'))) return [{ pathsExact: values }]
    // HAProxy compares a prefix by characters: `/api` matches `/apix` too.
    if (how === 'beg') return groups(values).map((prefixes) => ({ prefixes }))
    if (how === 'end') return groups(values).map((suffixes) => ({ suffixes }))
  }
  const patterns = patternsOf(test)
  return patterns && checked(patterns, (pathRegex) => ({ pathRegex }))
}

/** @param isList each comma-separated part of the value is compared, as `hdr()` does */
function named(list: 'headers' | 'cookies' | 'query', name: string, test: Test, isList: boolean): Tested | undefined {
  if (!isName(name)) return undefined
  const { how, values, ignoresCase } = test
  const rule = (part: Part): RouteMatch => ({ [list]: [{ name, ...part }] })
  if (how === 'found') return [rule({})]
  if (!isList && !ignoresCase && values.length === 1 && /^[ -~]{1,1024}$/.test(values[0]!)) {
    if (how === 'str') return [rule({ equals: values[0] })]
    if (how === 'beg') return [rule({ prefix: values[0] })]
  }
  const parts = { ...test, values: values.filter((value) => how === 'reg' || !value.includes(',')) }
  const patterns = isList ? patternsOf(parts, String.raw`(?:^|,\s*)`, String.raw`(?:\s*,|$)`) : patternsOf(test)
  return patterns && checked(patterns, (regex) => rule({ regex }))
}
