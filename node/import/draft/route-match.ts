/**
 * The requests that a rule matches, in a form in which two rules can be combined exactly: a list of rules with
 * exceptions becomes an ordered list of routes. Pure.
 */
import { narrowerRouteHost } from '../../config/values/host-patterns.ts'
import { addressBytes, contains, readNetwork } from '../../config/values/cidr.ts'
import { isGuard } from '../../config/values/guards.ts'
import type { Part, Source } from './draft.ts'

/**
 * Every field that is set must match. One entry of a list is enough, except for headers, cookies and query parameters,
 * which must all match.
 */
export interface RouteMatch {
  readonly hosts?: readonly string[]
  readonly hostRegex?: string
  /** Path prefixes, compared by characters and not by segments. At most one of the four path fields is set. */
  readonly prefixes?: readonly string[]
  readonly suffixes?: readonly string[]
  readonly pathsExact?: readonly string[]
  readonly pathRegex?: string
  readonly methods?: readonly string[]
  readonly sources?: readonly string[]
  readonly headers?: readonly Part[]
  readonly cookies?: readonly Part[]
  readonly query?: readonly Part[]
  /** Tests of templates; each must hold. */
  readonly values?: readonly Part[]
  /** Conditions on the health of pools; each must hold. */
  readonly poolHealth?: readonly Part[]
  /** ALPN protocols. A client may offer several. */
  readonly alpn?: readonly string[]
  /** Destination ports. */
  readonly ports?: readonly number[]
  /** true: only over TLS; false: only cleartext. It is decided per listener. */
  readonly secure?: boolean
}

/** `match`, but none of `except`. */
export interface Branch {
  readonly match: RouteMatch
  readonly except: readonly RouteMatch[]
}

export const everything: RouteMatch = {}

/** The intersection of two matches. `never`: it is empty. undefined: one route cannot express it. */
export function and(a: RouteMatch, b: RouteMatch): RouteMatch | 'never' | undefined {
  if (a.secure !== undefined && b.secure !== undefined && a.secure !== b.secure) return 'never'
  const host = hostAnd(a, b)
  const path = pathAnd(a, b)
  const methods = listAnd(a.methods, b.methods, (x, y) => (x === y ? x : undefined))
  const sources = listAnd(a.sources, b.sources, narrower)
  if (host === 'never' || path === 'never' || methods === 'never' || sources === 'never') return 'never'
  const ports = a.ports?.filter((port) => b.ports?.includes(port) ?? true) ?? b.ports
  if (ports?.length === 0) return 'never'
  if (host === undefined || path === undefined) return undefined
  const [alpn, longer] = [a.alpn, b.alpn].filter((list) => list !== undefined).sort((x, y) => x.length - y.length)
  if (longer !== undefined && !alpn!.every((name) => longer.includes(name))) return undefined
  const secure = a.secure ?? b.secure
  return {
    ...host,
    ...path,
    ...(methods === undefined ? {} : { methods }),
    ...(sources === undefined ? {} : { sources }),
    ...joined('headers', a, b),
    ...joined('cookies', a, b),
    ...joined('query', a, b),
    ...joined('values', a, b),
    ...joined('poolHealth', a, b),
    ...(alpn === undefined ? {} : { alpn }),
    ...(ports === undefined ? {} : { ports }),
    ...(secure === undefined ? {} : { secure }),
  }
}

function joined(
  key: 'headers' | 'cookies' | 'query' | 'values' | 'poolHealth',
  a: RouteMatch,
  b: RouteMatch,
): RouteMatch {
  const seen = new Set<string>()
  const all = [...(a[key] ?? []), ...(b[key] ?? [])].filter(
    (rule) => !seen.has(JSON.stringify(rule)) && seen.add(JSON.stringify(rule)),
  )
  return all.length === 0 ? {} : { [key]: all }
}

/** Intersects two lists of alternatives. */
function listAnd(
  a: readonly string[] | undefined,
  b: readonly string[] | undefined,
  one: (x: string, y: string) => string | undefined,
): readonly string[] | 'never' | undefined {
  if (a === undefined || b === undefined) return a ?? b
  const both = new Set<string>()
  for (const x of a) {
    for (const y of b) {
      const found = one(x, y)
      if (found !== undefined) both.add(found)
    }
  }
  return both.size === 0 ? 'never' : [...both]
}

/** The network that lies within the other, if either does. */
function narrower(a: string, b: string): string | undefined {
  const [x, y] = [readNetwork(a), readNetwork(b)]
  if (!x.ok || !y.ok) return undefined
  if (x.network.bits <= y.network.bits) return contains(x.network, y.network.bytes) ? b : undefined
  return contains(y.network, x.network.bytes) ? a : undefined
}

function hostAnd(a: RouteMatch, b: RouteMatch): RouteMatch | 'never' | undefined {
  const only = (one: RouteMatch): RouteMatch => ({
    ...(one.hosts === undefined ? {} : { hosts: one.hosts }),
    ...(one.hostRegex === undefined ? {} : { hostRegex: one.hostRegex }),
  })
  const [left, right] = [only(a), only(b)]
  if (Object.keys(left).length === 0) return right
  if (Object.keys(right).length === 0 || JSON.stringify(left) === JSON.stringify(right)) return left
  if (left.hosts !== undefined && right.hosts !== undefined) {
    const hosts = listAnd(left.hosts, right.hosts, narrowerRouteHost)
    return hosts === 'never' ? 'never' : { hosts: hosts! }
  }
  const [list, regex] = left.hosts === undefined ? [right.hosts, left.hostRegex] : [left.hosts, right.hostRegex]
  if (list === undefined || list.some((host) => host.startsWith('*'))) return undefined
  const pattern = expression(regex!, 'i')
  return pattern === undefined ? undefined : filtered('hosts', list, (host) => pattern.test(host))
}

function pathAnd(a: RouteMatch, b: RouteMatch): RouteMatch | 'never' | undefined {
  const [left, right] = [pathOf(a), pathOf(b)]
  if (Object.keys(left).length === 0) return right
  if (Object.keys(right).length === 0 || JSON.stringify(left) === JSON.stringify(right)) return left
  if (left.prefixes !== undefined && right.prefixes !== undefined) {
    const prefixes = listAnd(left.prefixes, right.prefixes, (x, y) =>
      x.startsWith(y) ? x : y.startsWith(x) ? y : undefined,
    )
    return prefixes === 'never' ? 'never' : { prefixes: prefixes! }
  }
  if (left.suffixes !== undefined && right.suffixes !== undefined) {
    const suffixes = listAnd(left.suffixes, right.suffixes, (x, y) =>
      x.endsWith(y) ? x : y.endsWith(x) ? y : undefined,
    )
    return suffixes === 'never' ? 'never' : { suffixes: suffixes! }
  }
  for (const [exact, other] of [
    [left, right],
    [right, left],
  ] as const) {
    if (exact.pathsExact === undefined) continue
    const { prefixes, suffixes, pathsExact, pathRegex } = other
    if (prefixes !== undefined)
      return filtered('pathsExact', exact.pathsExact, (path) => prefixes.some((prefix) => path.startsWith(prefix)))
    if (suffixes !== undefined)
      return filtered('pathsExact', exact.pathsExact, (path) => suffixes.some((suffix) => path.endsWith(suffix)))
    if (pathsExact !== undefined) return filtered('pathsExact', exact.pathsExact, (path) => pathsExact.includes(path))
    const pattern = expression(pathRegex!, '')
    return pattern === undefined ? undefined : filtered('pathsExact', exact.pathsExact, (path) => pattern.test(path))
  }
  const prefixes = left.prefixes ?? right.prefixes
  const suffixes = left.suffixes ?? right.suffixes
  if (
    prefixes !== undefined &&
    suffixes !== undefined &&
    !prefixes.some((prefix) => suffixes.some((suffix) => overlap(prefix, suffix)))
  ) {
    return { pathRegex: `^${oneOf(prefixes)}.*${oneOf(suffixes)}$` }
  }
  return undefined
}

function pathOf({ prefixes, suffixes, pathsExact, pathRegex }: RouteMatch): RouteMatch {
  if (prefixes !== undefined) return prefixes.includes('/') ? {} : { prefixes }
  if (suffixes !== undefined) return { suffixes }
  if (pathsExact !== undefined) return { pathsExact }
  return pathRegex === undefined ? {} : { pathRegex }
}

/** Whether the end of one text is the beginning of the other: then a path may be shorter than both together. */
function overlap(prefix: string, suffix: string): boolean {
  for (let length = 1; length <= Math.min(prefix.length, suffix.length); length++)
    if (prefix.endsWith(suffix.slice(0, length))) return true
  return prefix.includes(suffix)
}

function filtered(
  key: 'hosts' | 'pathsExact',
  list: readonly string[],
  keep: (text: string) => boolean,
): RouteMatch | 'never' {
  const kept = list.filter(keep)
  return kept.length === 0 ? 'never' : { [key]: kept }
}

/** The pattern as a JavaScript expression: only for short texts of the file itself. */
function expression(pattern: string, flags: string): RegExp | undefined {
  const insensitive = pattern.startsWith('(?i)')
  try {
    return new RegExp(insensitive ? pattern.slice(4) : pattern, insensitive ? 'i' : flags)
  } catch {
    return undefined
  }
}

/** An entry of an ordered list: the first that matches decides. */
export interface Entry {
  readonly match: RouteMatch
  readonly action: Part
  /** For the name of the route. */
  readonly base: string
  /** The lines that it was made from. */
  readonly origin?: () => readonly Source[]
}

/** Whether a rule takes all requests of its hosts. */
export function takesWholeSite(match: RouteMatch): boolean {
  return Object.keys(match).every((key) => key === 'hosts' || key === 'hostRegex')
}

/**
 * The conditions of a route with its action. A guard gets `ignoreCase` in place of `(?i)`, so that it also covers the
 * non-ASCII letters that some members fold. Other routes must not admit more paths than the file does, and `ignoreCase`
 * would also change a rewrite.
 */
export function routeOf(rules: RouteMatch, action: Part): Part {
  const { rewrite } = action as { rewrite?: Part }
  const pathRegex = /^\(\?i\)(.+)/.exec(rules.pathRegex ?? '')?.[1]
  // Every nginx location has a body limit by default, including those that exist to admit requests.
  const refuses = isGuard({ ...action, maxRequestBodyBytes: 0 })
  if (!refuses || pathRegex === undefined || rewrite?.['regex'] !== undefined) return { ...fieldsOf(rules), ...action }
  const fields = fieldsOf({ ...rules, pathRegex })
  return { ...fields, match: { ...(fields['match'] as Part), ignoreCase: true }, ...action }
}

/** Converts a match to the fields of a route. */
export function fieldsOf(rules: RouteMatch): Part {
  const { hosts, hostRegex, prefixes, suffixes, pathRegex: given, methods, sources, headers, cookies, query } = rules
  const { values, ports, poolHealth, alpn } = rules
  // A plain `*` is refused on submission as a mistaken wildcard.
  const pathsExact = rules.pathsExact?.map((path) => path.replaceAll('*', '%2A'))
  const pathRegex =
    prefixes !== undefined && !prefixes.includes('/')
      ? `^${oneOf(prefixes)}`
      : suffixes !== undefined
        ? `${oneOf(suffixes)}$`
        : given
  const match = Object.fromEntries(
    Object.entries({
      hostRegex,
      pathsExact,
      pathRegex,
      methods,
      headers,
      cookies,
      query,
      sources,
      values,
      ports,
      poolHealth,
      alpn,
    }).filter(([, value]) => value !== undefined),
  )
  return { ...(hosts === undefined ? {} : { hosts }), ...(Object.keys(match).length === 0 ? {} : { match }) }
}

/** Escapes a text for use in a regular expression. */
export function literal(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
}

/** A pattern for any of these texts. */
export function oneOf(texts: readonly string[]): string {
  return texts.length === 1 ? literal(texts[0]!) : `(?:${texts.map(literal).join('|')})`
}

/** The same pattern without regard to case. */
export function ignoringCase(pattern: string): string {
  return pattern.startsWith('(?i)') ? pattern : `(?i)${pattern}`
}

/** A network in the document's form, with its host bits cleared. undefined: the text is not a network. */
export function networkOf(text: string): string | undefined {
  const read = readNetwork(text)
  if (read.ok) return text
  const [, masked] = /\((\S+\/\d+)\)$/.exec(read.expected) ?? []
  return masked !== undefined && addressBytes(masked.split('/')[0]!) !== undefined ? masked : undefined
}

/** `networkOf` for an address with a netmask such as `255.0.0.0`. */
export function maskedNetworkOf(address: string, mask: string): string | undefined {
  const bytes = mask.split('.').map((byte) => Number(byte).toString(2).padStart(8, '0'))
  const bits = bytes.join('')
  return bits.length === 32 && /^1*0*$/.test(bits) ? networkOf(`${address}/${bits.lastIndexOf('1') + 1}`) : undefined
}
