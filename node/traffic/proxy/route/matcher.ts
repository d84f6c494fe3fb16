/** Chooses a route: a listener's routes, prepared for matching on the bytes of a request head. Pure. */
import { isDenyRoute } from '../../../config/values/guards.ts'
import { coversAddress } from '../../../config/values/listener-address.ts'
import { regexOf, type Regex } from '../../../config/values/regex.ts'
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import { otherReadings, PathRules, RequestPath } from './path-rules.ts'
import { isNormal, normalize, pathEndOf, type PathMode } from './path.ts'
import type { ListenerDefaults, RoutePlan } from './plan.ts'
import {
  changesWaf,
  differsInGuards,
  restrictsClients,
  sharesBackend,
  skipsGuard,
  skipsLimit,
  skipsReroute,
} from './route-guards.ts'
import { ClientLookup, RequestTests, type Bytes, type ValuesOf } from './request-tests.ts'
import { RouteIndex } from './route-index.ts'
import { ValueRules } from './rules.ts'
import type { ListenerPlan } from './table.ts'
import { anyLocalAddress, RequestScope, type ClientLocator, type ScopeClient } from './request-scope.ts'
import { ValueConditions } from './value-conditions.ts'
import { assumeHealthy, type PoolHealthTest } from './pool-health.ts'

export type { ClientLocator }
const noLocator: ClientLocator = { ofClient: () => ({ country: '', asn: 0 }) }

/** What `match` returns when no route takes a request, and when its path must not be passed on. */
export const noRoute = -1
export const refusedPath = -2
/** Stands for the route of a request to which a listener's rule replies. */
export const ruleReply = -3

/** One route's rules. */
class Rules {
  readonly anyHost: boolean
  /** The exact hosts of a route that also has a pattern. Other routes are found by their hosts. */
  readonly exactHosts: ReadonlySet<string> | undefined
  readonly suffixes: readonly string[]
  readonly hostRegex: Regex | undefined
  readonly anyPath: boolean
  readonly paths: PathRules
  /** The route has conditions on the request besides host and path. */
  readonly more: boolean
  readonly tests: RequestTests | undefined
  readonly conditions: ValueConditions | undefined
  readonly poolHealth: RoutePlan['poolHealth']
  readonly localAddresses: RoutePlan['localAddresses']
  /** The `rewrite.prefix` of a route that is open to all clients, and does not select the route again. */
  readonly openPrefix: Uint8Array | undefined

  constructor(route: RoutePlan, mode: PathMode, bytes: Bytes, valuesOf: ValuesOf) {
    this.suffixes = route.hostSuffixes
    this.hostRegex = route.hostRegex === '' ? undefined : regexOf(route.hostRegex, true)
    this.anyHost = route.exactHosts.length === 0 && route.hostSuffixes.length === 0 && this.hostRegex === undefined
    this.exactHosts =
      route.exactHosts.length > 0 && this.hostRegex !== undefined ? new Set(route.exactHosts) : undefined
    this.paths = new PathRules(route, mode, bytes)
    this.anyPath = this.paths.matchesAll
    this.tests = RequestTests.of(route, bytes, valuesOf)
    this.conditions = route.ports.length + route.values.length === 0 ? undefined : new ValueConditions(route)
    this.poolHealth = route.poolHealth
    this.localAddresses = route.localAddresses
    this.more = this.conditions !== undefined || this.tests !== undefined
    const { rewrite } = route
    const isOpen = rewrite?.host === '' && rewrite.last !== true && !this.more && !restrictsClients(route)
    this.openPrefix = isOpen && rewrite.prefix !== undefined ? bytes(rewrite.prefix) : undefined
  }
}

/** Keeps rules as long as their route's plan, so that a change of one route does not compile the others again. */
export class RuleCache {
  readonly #byMode: Record<PathMode, WeakMap<RoutePlan, Rules>> = {
    match: new WeakMap(),
    forward: new WeakMap(),
    off: new WeakMap(),
  }
  /** Shared by all routes whose only condition is a list of hosts and wildcards. */
  #hostListRules: Rules | undefined
  readonly valuesOf: ValuesOf

  /** @param valuesOf compiles the rules on headers, cookies and query parameters */
  constructor(valuesOf: ValuesOf = (rules, bytes) => new ValueRules(rules, bytes)) {
    this.valuesOf = valuesOf
  }

  rulesOf(route: RoutePlan, mode: PathMode, bytes: Bytes): Rules {
    const known = this.#byMode[mode].get(route)
    if (known !== undefined) return known
    let rules = new Rules(route, mode, bytes, this.valuesOf)
    const hasHostList = !rules.anyHost && rules.hostRegex === undefined
    const isPlain = (route.rewrite ?? route.poolHealth ?? route.localAddresses) === undefined
    if (hasHostList && rules.anyPath && !rules.more && isPlain) rules = this.#hostListRules ??= rules
    this.#byMode[mode].set(route, rules)
    return rules
  }
}

const neverHolds: PoolHealthTest = () => false

const slashPath = Uint8Array.of(0x2f)

export const maxBodyBytesOf = (head: Head): number => (head.chunked ? Infinity : head.contentLength)

function hasArrivedAt(addresses: readonly string[], { connection }: ScopeClient): boolean {
  const { destination, localAddress = destination } = connection.endpoints
  if (localAddress === anyLocalAddress) return true
  for (const address of addresses) if (coversAddress(address, localAddress)) return true
  return false
}

type MatchedListener = Pick<ListenerPlan, 'routes' | 'normalizePath'> & ListenerDefaults

export class Matcher {
  readonly #listener: MatchedListener
  readonly #rules: readonly Rules[]
  readonly #index: RouteIndex
  readonly #needsHost: boolean
  readonly #needsPath: boolean
  readonly #checksRewrites: boolean
  #rewritten: Uint8Array = new Uint8Array(0)
  readonly mode: PathMode
  readonly clients: ClientLookup
  readonly cache: RuleCache
  readonly #bytes: Bytes
  #scope: RequestScope | undefined
  #hasGuardedRoute: boolean | undefined
  #scratch: Uint8Array = new Uint8Array(0)
  readonly #requestPath = new RequestPath()
  /** The route that each reading of an ambiguous path leads to. */
  readonly #candidates = new Int32Array(1 + otherReadings.length)
  poolHealth: PoolHealthTest = assumeHealthy

  // — results of the last match, valid until the next —

  /** After `refusedPath`: the error of the request. */
  refusal: 'bad-request' | 'no-member-available' | 'no-route' = 'bad-request'
  /** The normalized path: `[pathStart, pathEnd)` of `path`. Set only where a rule or an action needs it. */
  path: Uint8Array = slashPath
  pathStart = 0
  pathEnd = 0
  /** The query with its `?`: `[queryStart, targetEnd)` of the request's buffer. */
  queryStart = 0
  /** How much of the path the matching prefix took. */
  prefixLength = 0
  /** The path has no escapes or parameters, or is not to be normalized. */
  #isPlain = true
  #host = ''
  /** The path forwarded to members differs from the client's. */
  pathChanged = false

  constructor(listener: MatchedListener, bytes: Bytes, locator = noLocator, cache = new RuleCache()) {
    this.#listener = listener
    this.clients = new ClientLookup(locator)
    this.cache = cache
    this.#bytes = bytes
    this.#rules = listener.routes.map((route) => cache.rulesOf(route, listener.normalizePath, bytes))
    this.mode = listener.normalizePath
    this.#index = new RouteIndex(listener.routes, this.#rules)
    this.#needsHost = this.#rules.some((rules) => !rules.anyHost)
    this.#checksRewrites =
      this.#rules.some((rules) => rules.openPrefix !== undefined) &&
      listener.routes.some((route, index) => !this.#rules[index]!.anyPath && restrictsClients(route))
    this.#needsPath =
      listener.normalizePath === 'forward' ||
      listener.routes.some(
        (route, index) =>
          !this.#rules[index]!.anyPath || route.rewrite !== undefined || route.redirect?.prefix !== undefined,
      )
  }

  /** The choice of a route can decide which guards a request meets. */
  get hasGuardedRoute(): boolean {
    const { routes, settings } = this.#listener
    return (this.#hasGuardedRoute ??= routes.some((route) => differsInGuards(route, settings)))
  }

  /** Reads the variables of this listener's requests. */
  get scope(): RequestScope {
    return (this.#scope ??= new RequestScope(this.mode, this.clients.locator))
  }

  /** The variables of a request. @param route as `match` returns it */
  scopeOf(
    head: Head | undefined,
    client: ScopeClient,
    route: number,
    ids?: { readonly requestId: string },
  ): RequestScope {
    return this.scope.use(head, client, route < 0 ? undefined : this.#listener.routes[route], ids)
  }

  /**
   * The first matching route wins. Hosts are compared without case, port and trailing dot; prefixes by whole segments.
   * @param source the client's address as ASCII text
   * @param client without it, a route with `ports` or `values` refuses the request
   * @returns an index into the listener plan's `routes`, `noRoute` (use the default pool) or `refusedPath`
   */
  match(head: Head, buffer: Buffer, source: Uint8Array, client?: ScopeClient): number {
    if (this.#rules.length === 0 && !this.#needsPath) return noRoute
    this.refusal = 'bad-request'
    if (!this.#needsPath) return this.#firstMatch(head, buffer, source, client)
    if (!this.#readPath(head, buffer)) return refusedPath
    const index = this.#matchPath(head, buffer, source, client)
    if (!this.#checksRewrites || index < 0 || this.#rules[index]!.openPrefix === undefined) return index
    return this.#checkRewrite(index, head, buffer, source, client)
  }

  /** `hostNameIn` for the head that has just got a route or `noRoute`. */
  hostOf(head: Head): string {
    return this.#needsHost ? this.#host : hostNameIn(head)
  }

  /** Restores the results of an earlier match that gave `route`, even if the health of pools has changed since. */
  rematch(route: RoutePlan | undefined, head: Head, client: ScopeClient): void {
    if (route?.rules !== undefined) return void this.follow(route, head)
    const { poolHealth } = this
    const own = route?.poolHealth
    this.poolHealth = own === undefined ? neverHolds : (rules) => rules === own
    this.match(head, head.buffer, client.address, client)
    this.poolHealth = poolHealth
  }

  /** Sets the results for a request that keeps `route`, whatever its rules have changed. @returns false: it is refused */
  follow(route: RoutePlan, head: Head): boolean {
    if (this.#needsHost) this.#host = hostNameIn(head)
    this.prefixLength = 0
    if (!this.#needsPath) return true
    if (!this.#readPath(head, head.buffer)) return false
    if ((route.rewrite ?? route.redirect) === undefined) return true
    const { paths } = this.cache.rulesOf(route, this.mode, this.#bytes)
    for (let i = -1; i < (this.#isPlain ? 0 : otherReadings.length); i++) {
      this.#requestPath.set(
        this.path,
        this.pathStart,
        this.pathEnd,
        this.#isPlain ? undefined : (otherReadings[i] ?? 0),
      )
      const length = paths.matchesAll ? 0 : paths.match(this.#requestPath)
      if (length < 0) continue
      this.prefixLength = length
      return this.#isPlain || !paths.evadesRewrite(this.#requestPath)
    }
    return true
  }

  #matchPath(head: Head, buffer: Buffer, source: Uint8Array, client?: ScopeClient): number {
    if (!this.#isPlain) return this.#matchReadings(head, buffer, source, client)
    this.#requestPath.set(this.path, this.pathStart, this.pathEnd, undefined)
    return this.#firstMatch(head, buffer, source, client)
  }

  /**
   * Refuses a request whose rewritten path is restricted on the same backend. A restriction on the new prefix as a
   * whole does not count, because the route exists to lead there.
   */
  #checkRewrite(index: number, head: Head, buffer: Buffer, source: Uint8Array, client?: ScopeClient): number {
    const { path, pathStart, pathEnd, prefixLength } = this
    const listener = this.#listener
    const prefix = this.#rules[index]!.openPrefix!
    const length = prefix.length + pathEnd - pathStart - prefixLength
    if (length <= prefix.length + 1) return index
    if (this.#rewritten.length < length) this.#rewritten = new Uint8Array(2 * length)
    this.path = this.#rewritten
    this.path.set(prefix)
    for (let at = prefix.length; at < length; at++) this.path[at] = path[pathEnd - length + at]!
    this.pathStart = 0
    this.pathEnd = length
    this.#isPlain = this.mode === 'off' || isNormal(this.path, 0, length)
    const found = this.#matchPath(head, buffer, source, client)
    const route = listener.routes[index]!
    const other = found < 0 || this.#rules[found]!.anyPath ? undefined : listener.routes[found]
    let result = index
    if (found === refusedPath || (other && restrictsClients(other) && skipsGuard(route, other, listener.settings))) {
      this.path[prefix.length] = slashPath[0]!
      this.pathEnd = prefix.length + 1
      const parent = this.#matchPath(head, buffer, source, client)
      // A deny route has no backend: it protects that of the paths around it.
      const owner = other === undefined || isDenyRoute(other) ? listener.routes[parent] : other
      if (parent !== found && sharesBackend(route, owner, listener)) result = isDenyRoute(other) ? found : refusedPath
    }
    this.path = path
    this.pathStart = pathStart
    this.pathEnd = pathEnd
    this.prefixLength = prefixLength
    return result
  }

  /**
   * Matches a path in each way that servers read it. The first route that any reading matches is taken, unless the
   * request would then skip a guard on the route of another reading.
   */
  #matchReadings(head: Head, buffer: Buffer, source: Uint8Array, client?: ScopeClient): number {
    const path = this.#requestPath
    let chosen = noRoute
    let prefixLength = 0
    let evadesRewrite = false
    let count = 0
    let ambiguities = 0
    // A bit for each reading that was tried.
    let tried = 0
    for (let i = -1; i < otherReadings.length; i++) {
      const reading = i < 0 ? 0 : otherReadings[i]! & ambiguities
      if ((tried & (1 << reading)) !== 0) continue
      tried |= 1 << reading
      path.set(this.path, this.pathStart, this.pathEnd, reading)
      if (i < 0) ambiguities = path.canonical.ambiguities
      const index = (this.#candidates[count++] = this.#firstMatch(head, buffer, source, client))
      if (index === refusedPath) return index
      if (index === noRoute || (chosen !== noRoute && index >= chosen)) continue
      chosen = index
      prefixLength = this.prefixLength
      evadesRewrite = this.#rules[index]!.paths.evadesRewrite(path)
    }
    if (chosen === noRoute) return noRoute
    const { routes, settings } = this.#listener
    for (let i = 0; i < count; i++) {
      const other = this.#candidates[i]!
      if (other === chosen) continue
      const route = other === noRoute ? undefined : routes[other]
      if (
        skipsGuard(routes[chosen], route, settings) ||
        (skipsReroute(routes[chosen], route) && this.hasGuardedRoute) ||
        changesWaf(routes[chosen]!, route, this.#listener) ||
        skipsLimit(routes[chosen]!, route, this.#listener, maxBodyBytesOf(head))
      )
        return isDenyRoute(route) ? other : refusedPath
    }
    this.prefixLength = prefixLength
    return evadesRewrite ? refusedPath : chosen
  }

  #firstMatch(head: Head, buffer: Buffer, source: Uint8Array, client?: ScopeClient): number {
    let host = ''
    let hostEnd = head.hostEnd
    if (this.#needsHost) {
      hostEnd = nameEnd(buffer, head.hostStart, head.hostEnd)
      host = this.#host = buffer.toString('latin1', head.hostStart, hostEnd).toLowerCase()
    }
    const candidates = this.#index.find(host, buffer, head.hostStart, hostEnd, this.#requestPath)
    for (let index = candidates.take(); index >= 0; index = candidates.take()) {
      const rules = this.#rules[index]!
      if (rules.hostRegex !== undefined && !this.#hostMatches(rules, host, buffer, head.hostStart, hostEnd)) continue
      const prefixLength = rules.anyPath ? 0 : rules.paths.match(this.#requestPath)
      if (prefixLength < 0) continue
      if (rules.tests?.match(head, buffer, source, this.clients) === false) continue
      if (rules.conditions !== undefined) {
        const holds = client && rules.conditions.match(this.scopeOf(head, client, index), maxBodyBytesOf(head))
        if (holds === undefined) return refusedPath
        if (!holds) continue
      }
      if (rules.poolHealth !== undefined) {
        const holds = this.poolHealth(rules.poolHealth)
        if (holds === false) continue
        // A guess in either direction could send a write to the wrong server.
        if (holds === undefined) {
          this.refusal = 'no-member-available'
          return refusedPath
        }
      }
      // A later route must not get the request, because the guards are compared as if this one took it.
      if (rules.localAddresses !== undefined && client !== undefined && !hasArrivedAt(rules.localAddresses, client)) {
        this.refusal = 'no-route'
        return refusedPath
      }
      this.prefixLength = prefixLength
      return index
    }
    return noRoute
  }

  #hostMatches(rules: Rules, host: string, buffer: Buffer, start: number, end: number): boolean {
    if (rules.exactHosts?.has(host) === true || hasSuffix(host, rules.suffixes)) return true
    return rules.hostRegex!.test(buffer, start, end)
  }

  /** @returns false when it is to be refused */
  #readPath(head: Head, buffer: Buffer): boolean {
    this.pathChanged = false
    this.#isPlain = true
    if (head.targetEmpty) {
      this.path = slashPath
      this.pathStart = 0
      this.pathEnd = 1
      this.queryStart = head.targetStart
      return true
    }
    const end = pathEndOf(buffer, head.targetStart, head.targetEnd)
    this.queryStart = end
    if (this.mode === 'off' || isNormal(buffer, head.targetStart, end)) {
      this.path = buffer
      this.pathStart = head.targetStart
      this.pathEnd = end
      return true
    }
    if (this.#scratch.length === 0) this.#scratch = new Uint8Array(maxTargetBytes)
    const length = normalize(buffer, head.targetStart, end, this.#scratch, this.mode === 'forward')
    if (length < 0) return false
    this.#isPlain = false
    this.path = this.#scratch
    this.pathStart = 0
    this.pathEnd = length
    this.pathChanged = this.mode === 'forward'
    return true
  }
}

/** The host of a request in lower case, without port and trailing dot. */
export function hostNameIn({ buffer, hostStart, hostEnd }: Head): string {
  return buffer.toString('latin1', hostStart, nameEnd(buffer, hostStart, hostEnd)).toLowerCase()
}

/** Where a host's name ends: before its port and a trailing dot. */
export function nameEnd(buffer: Buffer, start: number, end: number): number {
  let stop = end
  // The port: behind the last colon, unless that is inside an IPv6 literal.
  for (let i = end - 1; i > start; i--) {
    const byte = buffer[i]!
    if (byte === 0x3a) {
      stop = i
      break
    }
    if (byte < 0x30 || byte > 0x39) break
  }
  if (stop > start && buffer[stop - 1] === 0x2e) stop--
  return stop
}

export function hasSuffix(host: string, suffixes: readonly string[]): boolean {
  for (let i = 0; i < suffixes.length; i++) {
    const suffix = suffixes[i]!
    if (host.length > suffix.length && host.endsWith(suffix)) return true
  }
  return false
}
