/** Validates routes: each has one action, its patterns compile, and it edits only permitted headers. */
import { allOf } from '../../../messages/en/common.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { messageAt, type Message } from '../../../messages/message.ts'
import { checkNetwork } from '../values/cidr.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { Listener } from '../schema/document.ts'
import { checkLocalReply } from './health.ts'
import { compilePattern } from '../values/pattern.ts'
import type { HeaderEdits } from '../schema/base/headers.ts'
import type { Route, ValueRule } from '../schema/route.ts'
import { hasNamedVariables } from '../values/variables.ts'
import { checkHeaderSecrets } from './header-secrets.ts'
import { conditionsOf, endsInRules, matchesOf, rulesOf, type RuleOwner } from '../schema/rule-parts.ts'
import type { Rule, RuleCondition } from '../schema/rule.ts'

/** The most regular expressions in all routes and health checks. Each takes up to 64 KiB per thread that uses it. */
export const maxPatterns = 15_000

/** Header fields of the connection and of message framing. Only the proxy writes them, in both directions. */
export const framingHeaders = [
  'connection',
  'keep-alive',
  'proxy-connection',
  'trailer',
  'transfer-encoding',
  'content-length',
  'upgrade',
]
/** The request header fields that only the proxy writes. */
export const proxyRequestHeaders = [...framingHeaders, 'host', 'te', 'expect', 'x-forwarded-for', 'x-forwarded-proto']
export const keptRequestNames = new Set([
  ...proxyRequestHeaders,
  'x-client-cert-verified',
  'x-client-cert-subject',
  'x-client-cert-fingerprint',
])
const unremovableRequestNames = new Set([...keptRequestNames].filter((name) => name !== 'upgrade'))
export const keptResponseNames = new Set(framingHeaders)

type Refer = (name: string, field: string) => void

/** Every pool that a route may send to, a mirror included. */
export function poolsOfRoute(route: Route): string[] {
  const pools = (route.pools ?? []).map((share) => share.pool)
  if (route.pool !== undefined) pools.push(route.pool)
  if (route.mirror !== undefined) pools.push(route.mirror.pool)
  return pools
}

/** The distinct pools whose responses reach a listener's clients. Mirrors are not included. */
export function servingPools({ pool, routes }: Pick<Listener, 'pool' | 'routes'>): string[] {
  const routed = routes.flatMap(({ mirror: _mirror, ...route }) => poolsOfRoute(route))
  return [...new Set(pool === undefined ? routed : [pool, ...routed])]
}

/** The number of regular expressions in a route, which count against `maxPatterns`. */
export function patternsOfRoute(route: Route): number {
  const own = [route.rewrite?.regex, route.access?.subjectRegex].filter((pattern) => pattern !== undefined)
  return own.length + patternsOfEdits(route.headers) + patternsOfRules(route)
}

/** Those in the rules of a listener or route, and in a route's `match`. */
export function patternsOfRules(owner: RuleOwner & Pick<Route, 'match'>): number {
  const patterns: (string | undefined)[] = []
  for (const [{ hostRegex, pathRegex, headers, cookies, query, values = [] }] of matchesOf(owner))
    patterns.push(hostRegex, pathRegex, ...[...headers, ...cookies, ...query, ...values].map(({ regex }) => regex))
  for (const placed of rulesOf(owner)) {
    patterns.push(placed.rule.setPath?.regex, placed.rule.setHeader?.regex)
    for (const [{ responseHeaders = [] }] of conditionsOf(placed))
      patterns.push(...responseHeaders.map(({ regex }) => regex))
  }
  return patterns.filter((pattern) => pattern !== undefined).length
}

export function patternsOfEdits(edits: HeaderEdits | undefined): number {
  return (edits?.removeRequestMatching?.length ?? 0) + (edits?.removeResponseMatching?.length ?? 0)
}

/** Validates a route. `refer` is called for each pool name, and reports a pool that does not exist. */
export function checkRoute(route: Route, field: string, refer: Refer, out: ProblemList): void {
  checkAction(route, field, refer, out)
  checkMatch(route, route.rewrite?.regex, field, out)
  checkRewrite(route, field, out)
  if (route.headers !== undefined) checkHeaderEdits(route.headers, `${field}/headers`, out)
  checkReplies(route, field, out)
}

/** Validates `respond` and `redirect` of a route or rule. */
export function checkReplies(owner: Rule, field: string, out: ProblemList): void {
  if (owner.respond !== undefined) checkLocalReply(owner.respond, `${field}/respond`, out)
  if (owner.respond?.close === true && (owner.respond.status < 400 || owner.respond.body !== ''))
    out.add(`${field}/respond/close`, rulesMessages.closeSendsNothing())
  if (owner.redirect !== undefined) {
    const { path, prefix, host, port, location } = owner.redirect
    for (const other of ['scheme', 'host', 'port', 'path', 'prefix'] as const) {
      if (location !== undefined && owner.redirect[other] !== undefined)
        out.add(`${field}/redirect/${other}`, rulesMessages.eitherOr({ one: 'location', other }))
    }
    if (path !== undefined && prefix !== undefined)
      out.add(`${field}/redirect/prefix`, rulesMessages.eitherOr({ one: 'path', other: 'prefix' }))
    // A rule without a path condition prepends the prefix.
    const prepends = !('name' in owner) && !owner.match?.pathsExact.length && owner.match?.pathRegex === undefined
    if (prefix !== undefined && !prepends) needsPaths(owner, `${field}/redirect/prefix`, out)
    if (host !== undefined && port !== undefined && host.includes(':'))
      out.add(`${field}/redirect/port`, rulesMessages.redirectPortTwice())
  }
}

function checkAction(route: Route, field: string, refer: Refer, out: ProblemList): void {
  const actions: string[] = (['pool', 'pools', 'redirect', 'respond'] as const).filter(
    (key) => route[key] !== undefined,
  )
  // Files may be combined with a pool, which gets the requests that find none.
  if (route.static !== undefined && !actions.some((key) => key.startsWith('pool'))) actions.push('static')
  if (actions.length === 0 && route.poolMap === undefined && route.rewrite?.last !== true && !endsInRules(route))
    out.add(`${field}/pool`, rulesMessages.actionMissing())
  else if (actions.length > 1)
    out.add(`${field}/${actions[1]}`, rulesMessages.severalActions({ found: quoted(actions) }))
  if (route.pool !== undefined) refer(route.pool, `${field}/pool`)
  for (const [index, share] of (route.pools ?? []).entries()) refer(share.pool, `${field}/pools/${index}/pool`)
  if (route.pools !== undefined) {
    if (route.pools.every((share) => share.weight === 0)) out.add(`${field}/pools`, rulesMessages.allWeightsZero())
    const seen = new Set<string>()
    for (const [index, { pool }] of route.pools.entries()) {
      if (seen.has(pool)) out.add(`${field}/pools/${index}/pool`, rulesMessages.poolTwice({ name: pool }))
      seen.add(pool)
    }
  } else if (route.split !== undefined) out.add(`${field}/split`, rulesMessages.needsField({ field: 'pools' }))
  if (route.mirror !== undefined) refer(route.mirror.pool, `${field}/mirror/pool`)
  if (
    route.retries !== undefined &&
    route.retries.attempts > 0 &&
    route.retries.after.length + route.retries.statuses.length === 0
  ) {
    out.add(`${field}/retries/after`, rulesMessages.noRetryConditions())
  }
}

/** Field names as a list in a message. */
export function quoted(names: readonly string[]): Message {
  return allOf(names.map((name) => `\`${name}\``))
}

/** @param rewriting the regular expression of a rewrite, to which `ignoreCase` applies too */
export function checkMatch(
  { paths = [], match }: RuleCondition,
  rewriting: string | undefined,
  field: string,
  out: ProblemList,
): void {
  if (match === undefined) return
  checkPattern(match.hostRegex, `${field}/match/hostRegex`, out)
  checkPattern(match.pathRegex, `${field}/match/pathRegex`, out)
  if (
    match.ignoreCase === true &&
    paths.length + match.pathsExact.length === 0 &&
    (match.pathRegex ?? rewriting) === undefined
  )
    out.add(`${field}/match/ignoreCase`, rulesMessages.ignoreCaseNeedsPath())
  for (const part of ['headers', 'cookies', 'query', 'values'] as const) {
    for (const [index, rule] of match[part]?.entries() ?? [])
      checkValueRule(rule, `${field}/match/${part}/${index}`, out)
  }
  for (const [index, source] of match.sources.entries()) checkNetwork(source, `${field}/match/sources/${index}`, out)
}

export function checkValueRule(rule: Omit<ValueRule, 'name'>, field: string, out: ProblemList): void {
  const given = (['equals', 'prefix', 'regex'] as const).filter((key) => rule[key] !== undefined)
  if (given.length > 1) out.add(`${field}/${given[1]}`, rulesMessages.severalMatchers({ found: quoted(given) }))
  if (rule.secret !== undefined && given.length > 0)
    out.add(`${field}/secret`, rulesMessages.eitherOr({ one: given[0]!, other: 'secret' }))
  checkPattern(rule.regex, `${field}/regex`, out)
}

export function checkPattern(text: string | undefined, field: string, out: ProblemList): number {
  if (text === undefined) return 0
  const result = compilePattern(text)
  if (result.ok) return result.pattern.groups
  out.add(field, rulesMessages.badPattern({ fault: messageAt(result, 'error') }))
  return 9
}

function checkRewrite(route: Route, field: string, out: ProblemList): void {
  const { rewrite } = route
  if (rewrite === undefined) return
  const here = `${field}/rewrite`
  if (rewrite.last === true && Object.keys(rewrite).length === 1)
    out.add(`${here}/last`, rulesMessages.needsField({ field: 'target' }))
  if (rewrite.prefix !== undefined) needsPaths(route, `${here}/prefix`, out)
  if (rewrite.prefix !== undefined && rewrite.regex !== undefined)
    out.add(`${here}/regex`, rulesMessages.eitherOr({ one: 'prefix', other: 'regex' }))
  const groups = checkPattern(rewrite.regex, `${here}/regex`, out)
  for (const other of ['prefix', 'replacement'] as const) {
    if (rewrite.target !== undefined && rewrite[other] !== undefined)
      out.add(`${here}/${other}`, rulesMessages.eitherOr({ one: 'target', other }))
  }
  if (rewrite.regex !== undefined && (rewrite.replacement ?? rewrite.target) === undefined)
    out.add(`${here}/replacement`, rulesMessages.replacementMissing())
  if (rewrite.replacement === undefined) return
  if (rewrite.regex === undefined)
    return void out.add(`${here}/replacement`, rulesMessages.needsField({ field: 'regex' }))
  // `templates.ts` checks replacements with named variables.
  if (hasNamedVariables(rewrite.replacement)) return
  for (const [, group] of rewrite.replacement.matchAll(/\$(.?)/g)) {
    if (group === '$') continue
    if (Number(group) > groups)
      out.add(
        `${here}/replacement`,
        groups === 0
          ? rulesMessages.noGroups({ group: `$${group}` })
          : rulesMessages.tooFewGroups({ group: `$${group}`, count: groups }),
      )
  }
}

function needsPaths({ paths = [], match }: RuleCondition, field: string, out: ProblemList): void {
  if (paths.length === 0 || (match?.pathsExact.length ?? 0) > 0 || match?.pathRegex !== undefined) {
    out.add(field, rulesMessages.prefixNeedsPaths())
  }
}

/** Validates the header edits of a route or a listener. */
export function checkHeaderEdits(edits: HeaderEdits, field: string, out: ProblemList): void {
  const check = (names: readonly string[], part: string, inner: string, kept: ReadonlySet<string>): void => {
    const seen = new Set<string>()
    for (const [index, name] of names.entries()) {
      const lower = name.toLowerCase()
      if (kept.has(lower))
        out.add(
          `${field}/${part}/${index}${inner}`,
          lower === 'host' ? rulesMessages.hostHeaderReserved({ name }) : rulesMessages.headerReserved({ name }),
        )
      if ((part === 'setRequest' || part === 'setResponse') && edits[part][index]!.append === true) continue
      if (part === 'setResponse' && (edits.setResponse[index]!.statuses?.length ?? 0) > 0) continue
      if (seen.has(lower)) out.add(`${field}/${part}/${index}${inner}`, rulesMessages.headerTwice({ name }))
      seen.add(lower)
    }
  }
  for (const list of ['setRequest', 'setResponse'] as const) checkHeaderSecrets(edits[list], `${field}/${list}`, out)
  check(
    edits.setRequest.map(({ name }) => name),
    'setRequest',
    '/name',
    keptRequestNames,
  )
  check(edits.removeRequest, 'removeRequest', '', unremovableRequestNames)
  check(
    edits.setResponse.map(({ name }) => name),
    'setResponse',
    '/name',
    keptResponseNames,
  )
  check(edits.removeResponse, 'removeResponse', '', keptResponseNames)
  for (const list of ['removeRequestMatching', 'removeResponseMatching'] as const)
    for (const [index, pattern] of edits[list]?.entries() ?? []) checkPattern(pattern, `${field}/${list}/${index}`, out)
}
