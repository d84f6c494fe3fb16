/** `health_check` and `match` of NGINX Plus. A check applies to its upstream, wherever that is used. Pure. */
import { nginxMessages } from '../../../messages/en/nginx.ts'
import { duration, given, headerFault, patternFault, type Draft, type Part } from '../draft/draft.ts'
import { ignoringCase } from '../draft/route-match.ts'
import { expand } from './context.ts'
import { isHost } from './headers.ts'
import { descendants, passOf, type Directive } from './lines.ts'
import { portable } from './patterns.ts'
import { countOf, timeOf, type Scope } from './scope.ts'
import type { Upstreams } from './upstreams.ts'

export const healthCheckDirectives = ['health_check', 'health_check_timeout', 'match']

const knownOption = /^(interval|fails|passes|uri|match|port|udp|type|grpc_service|jitter|keepalive_time)$/
const maxTimeoutMs = 600_000

/** One `health_check` line. */
interface Check {
  readonly line: Directive
  readonly options: ReadonlyMap<string, string>
  /** The lines of its `match`. */
  readonly tests: readonly Directive[]
  readonly scope: Scope
  readonly draft: Draft
}

const isCheck = ({ name }: Directive): boolean => name === 'health_check'

/** Gives the upstreams of an `http` or `stream` block their checks, also from locations that no request reaches. */
export function readHealthChecks(top: readonly Directive[], outer: Scope, upstreams: Upstreams, draft: Draft): void {
  const matches = new Map(top.filter(({ name }) => name === 'match').map(({ args, block }) => [args[0], block]))
  const visit = (block: readonly Directive[], scope: Scope): void => {
    const pass = passOf(block)
    const [, scheme, upstream = ''] = /^(?:(\w+):\/\/)?([^/$]*)/.exec(pass?.args[0] ?? '')!
    const isGrpc = pass?.name === 'grpc_pass'
    for (const line of block.filter(isCheck)) {
      const options = new Map(line.args.map((arg) => [arg.split('=')[0]!, arg.slice(arg.indexOf('=') + 1)]))
      const tests = options.has('match') ? matches.get(options.get('match')) : []
      if (tests === undefined) draft.note('skipped', line, nginxMessages.checkTestLost())
      const check = { line, options, tests: tests ?? [], scope: isGrpc ? scope.forGrpc() : scope, draft }
      const probe = scheme !== undefined || isGrpc ? httpProbe(check, upstream, scheme) : streamProbe(check)
      if (!upstreams.addCheck(upstream, given({ ...probe, ...scheduleOf(check) })))
        draft.note('skipped', line, nginxMessages.checkLost())
    }
    for (const { name, block: inner = [] } of block)
      if (name !== 'upstream' && descendants(inner).some(isCheck)) visit(inner, scope.inner(inner))
  }
  visit(top, outer)
}

function scheduleOf({ line, options, draft }: Check): Part {
  for (const option of options.keys())
    if (!knownOption.test(option)) draft.note('skipped', line, nginxMessages.unsupportedOption({ option }))
  return {
    interval: duration(timeOf(options.get('interval') ?? '5s', line, draft, 3600_000, 10) ?? 5000),
    fall: countOf(options.get('fails') ?? '1', line, draft, 1, 100) ?? 1,
    rise: countOf(options.get('passes') ?? '1', line, draft, 1, 100) ?? 1,
    port: options.has('port') ? countOf(options.get('port'), line, draft, 1, 65535) : undefined,
  }
}

/** The fields for the lines of a `match`. A line without a counterpart is reported. */
function testFields({ tests, draft }: Check, translate: (test: Directive) => Part | undefined): Part {
  const result: Part = {}
  const translated = new Set<string>()
  for (const test of tests) {
    const fields = translated.has(test.name) ? undefined : translate(test)
    if (fields === undefined) draft.note('skipped', test, nginxMessages.checkTestLost())
    else translated.add(test.name)
    Object.assign(result, fields)
  }
  return result
}

/** `200 204`, `200-399` or `! 500` as ranges. */
function statusRanges(words: readonly string[]): string | undefined {
  const isNegated = words[0] === '!'
  const listed = words.slice(isNegated ? 1 : 0)
  if (listed.length > 15 || !listed.every((word) => /^[1-5]\d\d(-[1-5]\d\d)?$/.test(word))) return undefined
  if (!isNegated) return listed.join(',')
  const ranges: string[] = []
  let next = 200
  for (const word of [...listed.toSorted(), '600']) {
    const [low = 0, high = low] = word.split('-').map(Number)
    if (low > next) ranges.push(`${next}-${low - 1}`)
    next = Math.max(next, high + 1)
  }
  return ranges.join(',')
}

const isLiteral = (pattern: string): boolean => /^[ -~]{1,256}$/.test(pattern) && !/[\\^$.*+?()[|]|\{\d/.test(pattern)

function httpTest({ name, args }: Directive): Part | undefined {
  const expectStatus = name === 'status' ? statusRanges(args) : undefined
  if (expectStatus) return { expectStatus }
  const [operator = '', text = ''] = args
  if (name !== 'body' || !/^~\*?$/.test(operator)) return undefined
  if (operator === '~' && isLiteral(text)) return { expectBody: text }
  const pattern = operator === '~' ? portable(text) : ignoringCase(portable(text))
  return patternFault(pattern) === undefined ? { expectBodyPattern: pattern } : undefined
}

/** The Host and the fixed headers of the location. A check has no client, so most variables are empty. */
function probeHeaders({ scope }: Check, upstream: string): Part {
  const site = scope.value('server_name') ?? ''
  const variables = new Map(Object.entries({ proxy_host: upstream, host: site, server_name: site }))
  const all = scope
    .all('proxy_set_header')
    .map(({ args: [name = '', value = ''] }) => ({ name, value: expand(value, variables) }))
  const host = all.findLast(({ name }) => name.toLowerCase() === 'host')?.value ?? upstream
  const headers = all.filter(({ name, value }) => /^[^$]+$/.test(value) && !headerFault(name, value, 'request'))
  return { host: isHost(host) ? host : undefined, headers: headers.length === 0 ? undefined : headers }
}

function httpProbe(check: Check, upstream: string, scheme = 'grpc'): Part {
  const { line, options, tests, scope, draft } = check
  const readMs = Math.min(scope.time('proxy_read_timeout') ?? 60_000, maxTimeoutMs)
  const timeout = duration(readMs)
  const connectMs = scope.time('proxy_connect_timeout', maxTimeoutMs) ?? 60_000
  const connectTimeout = connectMs < readMs ? duration(connectMs) : undefined
  const timing = given({ timeout, connectTimeout })
  // `grpc_status` is for servers without the health service, which would fail a gRPC check.
  if (options.has('grpc_status')) {
    draft.note('skipped', line, nginxMessages.checkTestLost())
    return { type: 'tcp', ...timing }
  }
  const common = { ...timing, ...probeHeaders(check, upstream) }
  if (options.get('type') === 'grpc') return { ...common, type: 'grpc', service: options.get('grpc_service') }
  const fields = testFields(check, httpTest)
  // A `match` replaces the test for 2xx or 3xx. That test stays in place of one that is lost.
  const isComplete = tests.length > 0 && Object.keys(fields).length === tests.length
  const type = scheme.endsWith('s') ? 'https' : 'http'
  return { ...common, type, path: options.get('uri'), ...(isComplete && { expectStatus: '200-599' }), ...fields }
}

/** A text with the escapes of `send` and `expect`; undefined: it is not ASCII, or too long. */
function escapedBytes(text: string): string | undefined {
  const escaped = text.replace(/[\r\n\t]|\\(?!x[\da-fA-F]{2}|[rnt])/g, (one) => JSON.stringify(one).slice(1, -1))
  return /^[ -~]{1,1024}$/.test(escaped) ? escaped : undefined
}

/** Haechi compares the start of the response, so a pattern must be anchored text. */
function streamTest({ name, args: [first = '', pattern] }: Directive): Part | undefined {
  if (name !== 'send' && name !== 'expect') return undefined
  if (pattern !== undefined && !(first === '~' && pattern.startsWith('^') && isLiteral(pattern.slice(1))))
    return undefined
  const bytes = escapedBytes(pattern?.slice(1) ?? first)
  return bytes === undefined ? undefined : { [name]: bytes }
}

function streamProbe(check: Check): Part {
  const { options, tests, scope } = check
  const timeout = duration(scope.time('health_check_timeout', maxTimeoutMs) ?? 5000)
  if (options.has('udp')) return { type: 'udp', timeout, send: 'nginx health check', ...testFields(check, streamTest) }
  const isTls = scope.value('proxy_ssl') === 'on'
  const textOf = (name: string): string => tests.find((test) => test.name === name)?.args.join(' ') ?? ''
  const [, path, host] = /^GET (\/\S*) HTTP\/1\.[01]\r\n(?:Host: (\S+)\r\n)?\r\n$/.exec(textOf('send')) ?? []
  if (path !== undefined && /^~\*? 200 OK$/.test(textOf('expect')))
    return { type: isTls ? 'https' : 'http', timeout, path, host, expectStatus: '200' }
  return { type: isTls ? 'tls' : 'tcp', timeout, ...testFields(check, streamTest) }
}
