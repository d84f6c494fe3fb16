/** One ACL test of HAProxy, such as `path_beg -i /a /b`, as the routes that it matches. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import type { Message } from '../../../messages/message.ts'
import { patternFault, type Part, type Source } from '../draft/draft.ts'
import { isFailure, readList, unsupported, type Scope } from './model.ts'
import { everything, ignoringCase, literal, networkOf, oneOf, type RouteMatch } from '../draft/route-match.ts'

/** Alternatives, of which an empty list matches nothing; or why the test cannot be translated. */
export type Tested = readonly RouteMatch[] | Message

interface Test {
  /** The match method: `str`, `beg`, `reg` and so on. */
  readonly how: string
  readonly values: readonly string[]
  readonly ignoresCase: boolean
}

const constant = (holds: boolean): Tested => (holds ? [everything] : [])

export function readTest(words: readonly string[], scope: Scope, source: Source): Tested {
  const [first = '', ...rest] = words
  const written = first.replace(/^var\((txn|req)\.\w+\)/, (variable) => fetchOf(variable, scope, source) ?? variable)
  const unknown = unsupported(words.slice(0, 4).join(' '))
  const parsed = /^([a-z0-9_.]+?)(?:_(beg|end|reg|dir|dom|sub))?(?:\(([^),]*)\))?(,.*)?$/.exec(written)
  if (parsed === null) return unknown
  const [, name = '', suffix = 'str', argument = '', converters = ''] = parsed
  const isHost = /^(req\.f?)?hdr$/.test(name) && argument.toLowerCase() === 'host'
  // Haechi compares hosts without case and port anyway.
  const allowed = isHost ? /^(,lower|,host_only|,(field|word)\(1,:\))*$/ : /^(,lower)?$/
  if (!allowed.test(converters)) return unknown
  let how = suffix
  let ignoresCase = converters !== ''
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
  const test = { how, values, ignoresCase }
  return (
    connectionTest(name, test, scope, source) ??
    (scope.isHttp && !scope.isResponse
      ? requestTest(isHost ? 'host' : name, argument, test, scope, source)
      : undefined) ??
    unknown
  )
}

/** The fetch that a variable holds, if the frontend sets it once, for every request, before its other rules. */
function fetchOf(variable: string, { frontend, proxy }: Scope, source: Source): string | undefined {
  const setter = `set-${variable}`
  const setters = [...new Set([frontend, proxy])]
    .flatMap(({ section }) => section.lines)
    .filter(({ words }) => words.some((word) => word.includes(variable.slice(4, -1)) && /set-var/.test(word)))
  const { request } = frontend.rules
  const end = request.findIndex(({ action }) => !/^(set-var|capture)/.test(action[0] ?? ''))
  const rule = request.slice(0, end < 0 ? undefined : end).find(({ action }) => action[0] === setter)
  if (setters.length !== 1 || rule?.condition.length !== 0 || /^\s*(tcp-request|block)/.test(source.text)) {
    return undefined
  }
  // A variable holds only the last of several values, which is the same only for these.
  return /^(path|method|src|(req\.)?hdr\(host\))(,|$)/i.test(rule.action[1] ?? '') ? rule.action[1] : undefined
}

/** Compares a number as HAProxy does: with an operator, or with a list of values and ranges. */
function compare(number: number, values: readonly string[]): Tested | undefined {
  const [, operator, limit] = /^(eq|ge|gt|le|lt) (\d+)$/.exec(values.join(' ')) ?? []
  const n = Number(limit)
  if (operator !== undefined) {
    return constant({ eq: number === n, ge: number >= n, gt: number > n, le: number <= n, lt: number < n }[operator]!)
  }
  if (values.length === 0 || !values.every((value) => /^\d+([:-]\d+)?$/.test(value))) return undefined
  const ranges = values.map((value) => value.split(/[:-]/).map(Number))
  return constant(ranges.some(([low, high = low]) => number >= low! && number <= high!))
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
      return bind.clientAuth === 'optional' ? undefined : flag(bind.clientAuth === 'required')
    case 'ssl_c_verify':
      // A certificate that fails verification never gets past the handshake.
      return bind.tls === undefined ? [] : compare(0, values)
    case 'dst_port':
      return bind.portEnd === undefined && !bind.acceptProxy ? compare(bind.port, values) : undefined
    case 'src': {
      // This rule sees the proxy in front; Haechi's rules see the address in its PROXY header.
      if (bind.acceptProxy && /^\s*tcp-request\s+connection\b/.test(source.text)) return undefined
      const sources = values.map(network)
      if (!['str', 'ip'].includes(how) || sources.includes(undefined)) return undefined
      return sources.length === 0 ? [] : [{ sources: sources as string[] }]
    }
    case 'nbsrv':
    case 'srv_is_up':
      draft.note('skipped', source, haproxyMessages.healthAssumed())
      return name === 'nbsrv' ? compare(4096, values) : flag(true)
    case 'req_ssl_hello_type':
    case 'req.ssl_hello_type':
      return scope.isPassthrough ? compare(1, values) : undefined
    case 'req_ssl_sni':
    case 'req.ssl_sni':
      return scope.isPassthrough ? serverNames(test, scope, source) : undefined
    case 'ssl_fc_sni':
      if (bind.tls === undefined) return []
      if (!scope.isHttp || scope.decidesAccess === true) return undefined
      draft.note('differs', source, haproxyMessages.hostInsteadOfSni())
      return hosts(test)
    default:
      return undefined
  }
}

/** Also reads a netmask: `10.0.0.0/255.0.0.0`. */
function network(text: string): string | undefined {
  if (text === 'localhost') return '127.0.0.1'
  const [, address, mask] = /^([\d.]+)\/(\d+\.\d+\.\d+\.\d+)$/.exec(text) ?? []
  if (mask === undefined) return networkOf(text)
  const bits = mask
    .split('.')
    .map((byte) => Number(byte).toString(2).padStart(8, '0'))
    .join('')
  return bits.length === 32 && /^1*0*$/.test(bits) ? networkOf(`${address}/${bits.lastIndexOf('1') + 1}`) : undefined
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
      return named('cookies', argument, test, false)
    case 'url_param':
    case 'urlp':
      return named('query', argument, test, false)
    default:
      return undefined
  }
}

/** Splits texts into groups that each fit into a regular expression. */
export function groups(texts: readonly string[]): string[][] {
  const result: string[][] = []
  let length = Infinity
  for (const text of texts) {
    const size = literal(text).length + 1
    if (length + size > 400) {
      result.push([])
      length = 0
    }
    result.at(-1)!.push(text)
    length += size
  }
  return result
}

function checked(patterns: readonly string[], make: (pattern: string) => RouteMatch): Tested {
  if (patterns.length > 256) return haproxyMessages.tooManyRules()
  const fault = patterns.map(patternFault).find((one) => one !== undefined)
  return fault ?? patterns.map(make)
}

/** Regular expressions for a test; `start` and `end` match the two ends of a value. */
function patternsOf({ how, values, ignoresCase }: Test, start = '^', end = '$'): string[] | undefined {
  const delimiters = { dir: '[/?]', dom: '[/?.:]' }[how]
  const around =
    delimiters === undefined
      ? { str: [start, end], beg: [start, ''], end: ['', end], sub: ['', ''] }[how]
      : [`(?:${start}|${delimiters})`, `(?:${delimiters}|${end})`]
  const trim = (value: string): string => value.replace(new RegExp(`^${delimiters}|${delimiters}$`, 'g'), '')
  const patterns =
    how === 'reg'
      ? values.map((value) => value.replace(/^\^/, () => start).replace(/(?<!\\)\$$/, () => end))
      : around &&
        groups(delimiters === undefined ? values : values.map(trim)).map(
          (group) => around[0] + oneOf(group) + around[1],
        )
  return ignoresCase ? patterns?.map(ignoringCase) : patterns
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

/** A passthrough listener has no regular expressions, so a suffix is read as a domain. */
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
    // A prefix of HAProxy is one of characters: `/api` matches `/apix` too.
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
