/** Finds the site policy of a request on one listener, after `Matcher` has chosen its route. Pure. */
import type { SitePath, SitePolicy } from '../../../config/schema/site.ts'
import type { DerivedGuard, ListenerGuards } from '../../../config/sites/derived-guards.ts'
import { hasSettings, type PathMatch } from '../../../config/sites/policy.ts'
import type { SiteIndex } from '../../../config/sites/site-index.ts'
import { hasPathConditions, leastSpecificFirst } from '../../../config/values/site-path.ts'
import { ascii } from '../http/message/bytes.ts'
import { maxTargetBytes, type Head } from '../http/message/head.ts'
import { headBeforeRules } from '../http/message/before-rules.ts'
import { hostNameIn, ruleReply, type Matcher, type RuleCache } from './matcher.ts'
import { Fit, PathConditions, type TestedRequest } from './path-conditions.ts'
import { otherReadings, PathRules, RequestPath } from './path-rules.ts'
import { isNormal, normalize, pathEndOf, type PathMode } from './path.ts'
import type { RewritePlan, RoutePlan } from './plan.ts'
import { Policy, type SiteMatch } from './policy.ts'
import { withoutPort, type ScopeClient } from './request-scope.ts'
import { rewritesTarget, Rewriting } from './rewriting.ts'
import { conditionPlanOf } from './rule-plan.ts'
import { same } from './rules.ts'

/** Undefined: no site applies. `bad-request`: servers disagree on the path, so its guards are not known. */
export type PolicyResult = Policy | undefined | 'bad-request'

export interface PolicyListener {
  readonly name: string
  readonly routes: readonly RoutePlan[]
  /** With rules, a request can change before its first route. */
  readonly rules?: readonly unknown[] | undefined
  readonly normalizePath: PathMode
  readonly derivedGuards?: ListenerGuards | undefined
}

/** Clients choose the combinations of paths with conditions. Beyond this many policies, all are built again. */
const maxPolicies = 65_536
const slash = 0x2f
const slashPath = Uint8Array.of(slash)
const noSites: readonly PreparedSite[] = []
const refusingSite: SitePolicy = { name: 'unknown-hosts', hosts: [], paths: [{ path: '/', deny: true }] }

class PreparedPath {
  readonly exact: PathMatch
  readonly otherSpelling: PathMatch
  readonly onArrival: PathMatch
  readonly rules: PathRules
  readonly #prefix: Uint8Array
  /** Undefined: it has no conditions. A replay tests them in its own way. */
  readonly #conditions: WeakMap<RuleCache, PathConditions> | undefined

  constructor(path: SitePath) {
    const prefix = path.path.replace(/\/+$/, '')
    this.exact = { path, isExact: true }
    this.otherSpelling = { path, isExact: false }
    this.onArrival = { path, isExact: false, onlyGuards: true }
    this.#prefix = ascii(path.exact ? path.path : prefix)
    this.#conditions = hasPathConditions(path) ? new WeakMap() : undefined
    // As broad as a deny route that ignores case. Many servers also ignore a final slash.
    const lists = path.exact
      ? { paths: [], exactPaths: [prefix || '/', `${prefix}/`] }
      : { paths: [prefix], exactPaths: [] }
    const route = { ...lists, pathRegex: '', ignoreCase: true, respond: { status: 403 } }
    this.rules = new PathRules(route, 'match', ascii)
  }

  /** Without a request, it is not known whether the conditions hold. */
  fit(request: TestedRequest | undefined, target: Uint8Array, start: number, end: number): Fit {
    if (this.#conditions === undefined) return Fit.all
    if (request === undefined) return Fit.some
    const { cache } = request.matcher
    let conditions = this.#conditions.get(cache)
    if (conditions === undefined) {
      const plan = conditionPlanOf({ match: { pathsExact: [], ...this.exact.path.match! } })
      this.#conditions.set(cache, (conditions = new PathConditions(plan, cache.valuesOf)))
    }
    return conditions.fit(request, target, start, end)
  }

  /** Whether a path begins with the prefix byte for byte, or is the exact path. */
  isSpelledIn(path: Uint8Array, start: number, end: number): boolean {
    const stop = start + this.#prefix.length
    const isBelow = stop < end && path[stop] === slash && this.exact.path.exact !== true
    return (stop === end || isBelow) && same(path, start, stop, this.#prefix)
  }
}

interface PreparedSite extends SiteMatch {
  /** The least specific first. */
  readonly paths: readonly PreparedPath[]
  /** The `initialBit` of each path. With thousands of sites, reading their paths costs more than comparing them. */
  readonly initials: number
  /** The policy where it is the first site, kept here to save a lookup. */
  first: Policy | undefined
}

/** A bit for the byte after the first slash. It is the same in both letter cases. */
const initialBit = (byte: number): number => 1 << (byte & 31)
const everyInitial = -1

function initialsOf({ source, start, end, isPlain }: RequestPath): number {
  const byte = start + 1 < end ? source[start + 1]! : 0
  return isPlain && byte < 0x80 ? initialBit(byte) : everyInitial
}

const preparedPaths = new WeakMap<SitePolicy, readonly PreparedPath[]>()

function prepare(site: SitePolicy, isDerived: boolean, isFormer: boolean = false): PreparedSite {
  if (!preparedPaths.has(site)) {
    const sorted = leastSpecificFirst(site.paths).filter(hasSettings)
    preparedPaths.set(
      site,
      sorted.map((path) => new PreparedPath(path)),
    )
  }
  let initials = 0
  for (const { exact } of preparedPaths.get(site)!)
    initials |= /^\/[\w.]/.test(exact.path.path) ? initialBit(exact.path.path.charCodeAt(1)) : everyInitial
  return { site, isDerived, isFormer, initials, paths: preparedPaths.get(site)!, first: undefined }
}

/** The host itself, or the most specific wildcard that covers it, if `names` has one. */
function nameIn(names: { has(name: string): boolean }, host: string): string | undefined {
  if (names.has(host)) return host
  for (let dot = host.indexOf('.', 1); dot >= 0; dot = host.indexOf('.', dot + 1)) {
    const wildcard = `*${host.slice(dot)}`
    if (names.has(wildcard)) return wildcard
  }
  return undefined
}

export class SiteMatcher {
  readonly #listener: PolicyListener
  readonly index: SiteIndex
  #empty = new Policy()
  /** Reused, so that a request allocates nothing. */
  #request: { -readonly [Key in keyof TestedRequest]: TestedRequest[Key] } | undefined
  /** Filled at first use. Its keys are names of sites' hosts, so clients cannot grow it. */
  readonly #byHost = new Map<string, readonly PreparedSite[]>()
  readonly #derived = new Map<DerivedGuard, readonly PreparedSite[]>()
  readonly #rewritings = new Map<RewritePlan, Rewriting>()
  /** The readings of the latest path; `#readingCount` is 0 until a site needs them. */
  readonly #readings: RequestPath[] = []
  #readingCount = 0
  #scratch: Uint8Array | undefined
  /** The latest request that rules have run on, as it was before. */
  #arrived: { readonly text: string; readonly head: Head | undefined } | undefined

  constructor(listener: PolicyListener, index: SiteIndex) {
    this.#listener = listener
    this.index = index
  }

  /**
   * The policy for the host and path as they arrived, and as rules and the route rewrite them.
   * @param matcher has just returned `routeIndex` for `head`
   * @param earlier the policy of a request that is routed again
   */
  match(head: Head, matcher: Matcher, routeIndex: number, client: ScopeClient, earlier?: Policy): PolicyResult {
    if (this.#empty.family.size > maxPolicies) this.#forgetPolicies()
    const request = (this.#request ??= { head, client, matcher })
    request.head = head
    request.client = client
    request.matcher = matcher
    const isRouted = routeIndex !== ruleReply
    const host = isRouted ? matcher.hostOf(head) : hostNameIn(head)
    const { originalHost, originalTarget } = head
    // Derived guards are for the names that clients ask for, not for one that a rule gives to the member.
    const asked = originalHost === undefined ? host : withoutPort(originalHost)
    let policy: PolicyResult = earlier
    if (earlier === undefined && originalTarget !== undefined && this.#listener.rules !== undefined) {
      const target = ascii(originalTarget)
      policy = this.policyAt(asked, this.#listener.routes[routeIndex], target, 0, target.length, isRouted, request)
    }
    policy = this.#matchHost(asked, isRouted, request, routeIndex, policy)
    return asked === host ? policy : this.#matchHost(host, false, request, routeIndex, policy)
  }

  #forgetPolicies(): void {
    this.#empty = new Policy()
    this.#byHost.clear()
    this.#derived.clear()
  }

  #matchHost(
    host: string,
    derives: boolean,
    request: TestedRequest,
    routeIndex: number,
    earlier: PolicyResult,
  ): PolicyResult {
    if (earlier === 'bad-request') return earlier
    const { head, client, matcher } = request
    const { buffer, targetStart, targetEnd } = head
    const route = routeIndex < 0 ? undefined : this.#listener.routes[routeIndex]
    let policy = head.targetEmpty
      ? this.policyAt(host, route, slashPath, 0, 1, derives, request)
      : this.policyAt(host, route, buffer, targetStart, targetEnd, derives, request)
    if (policy === undefined || policy === 'bad-request') return policy ?? earlier
    if (earlier !== undefined) policy = earlier.with(policy)
    const rewrite = route?.rewrite
    if (this.#readingCount === 0 || rewrite === undefined || rewrite.last === true || !rewritesTarget(rewrite))
      return policy
    if (!this.#rewritings.has(rewrite))
      this.#rewritings.set(rewrite, new Rewriting(rewrite, this.#listener.normalizePath))
    const target = this.#rewritings
      .get(rewrite)!
      .target(head, buffer, matcher, matcher.scopeOf(head, client, routeIndex))
    // The rewrite filter reports an error.
    if (target === undefined || typeof target === 'string') return policy
    const rewritten = this.policyAt(host, route, target, 0, target.length, derives, request)!
    return rewritten === 'bad-request' ? rewritten : policy.with(rewritten)
  }

  /** For a request whose path is refused, so that the response has its site's error page and headers. */
  policyOfHost(head: Head): Policy | undefined {
    const sites = this.#sitesOf(hostNameIn(head))
    return sites.length === 0 ? undefined : sites.reduce((policy, site) => policy.with(site), this.#empty)
  }

  /**
   * The policy for one target, without rewrites.
   * @param host in lower case, without port and trailing dot
   * @param request without it, the paths with conditions add their guards, and lift none
   */
  policyAt(
    host: string,
    route: RoutePlan | undefined,
    target: Uint8Array,
    start: number,
    targetEnd: number,
    derives = true,
    request?: TestedRequest,
  ): PolicyResult {
    const own = this.#byHost.get(host) ?? this.#sitesOf(host)
    const derived = derives ? this.#derivedFor(host, route) : noSites
    const count = derived.length + own.length
    this.#readingCount = 0
    if (count === 0) return undefined
    let policy = this.#empty
    let end = targetEnd
    for (let i = 0; i < count; i++) {
      const site = i < derived.length ? derived[i]! : own[i - derived.length]!
      if (site.isDerived && includesSite(own, site)) continue
      policy = i === 0 ? (site.first ??= policy.with(site)) : policy.with(site)
      if (site.initials === 0) continue
      if (this.#readingCount === 0 && !this.#read(target, start, (end = pathEndOf(target, start, end))))
        return 'bad-request'
      if ((site.initials & initialsOf(this.#readings[0]!)) === 0) continue
      for (const path of site.paths) {
        if (!this.#matches(path.rules)) continue
        const fit = path.fit(request, target, start, targetEnd)
        if (fit === Fit.none) {
          if (this.#metOnArrival(path, request!)) policy = policy.with(path.onArrival)
          continue
        }
        const normal = this.#readings[0]!
        const isExact =
          fit === Fit.all &&
          path.isSpelledIn(target, start, end) &&
          path.isSpelledIn(normal.source, normal.start, normal.end)
        policy = policy.with(isExact ? path.exact : path.otherSpelling)
      }
    }
    return policy
  }

  /** Whether a request met the conditions of a path before rules edited its headers or its query. */
  #metOnArrival(path: PreparedPath, request: TestedRequest): boolean {
    const { beforeRules, variables } = request.head
    if (beforeRules === undefined) return false
    if (this.#arrived?.text !== beforeRules) this.#arrived = { text: beforeRules, head: headBeforeRules(request.head) }
    const { head } = this.#arrived
    if (head === undefined) return true
    head.variables = variables
    return path.fit({ ...request, head }, head.buffer, head.targetStart, head.targetEnd) !== Fit.none
  }

  #sitesOf(host: string): readonly PreparedSite[] {
    const { byHost, hasWildcards } = this.index
    const name = hasWildcards || byHost.has(host) ? nameIn(byHost, host) : undefined
    if (name === undefined) return noSites
    if (!this.#byHost.has(name))
      this.#byHost.set(
        name,
        this.index
          .covering(name, this.#listener.name)
          .map((site) =>
            prepare(site, false, nameIn(new Set(site.openHosts), name) !== undefined && !site.hosts.includes(name)),
          ),
      )
    return this.#byHost.get(name)!
  }

  #derivedFor(host: string, route: RoutePlan | undefined): readonly PreparedSite[] {
    const guard = this.#listener.derivedGuards?.get(route?.name ?? '')
    if (guard === undefined || nameIn(guard.owners, host) !== undefined) return noSites
    if (!this.#derived.has(guard)) {
      // A listener that could not be updated may name a site that has been renamed since.
      const sites = guard.sites.map((name) => this.index.byName.get(name) ?? refusingSite)
      this.#derived.set(
        guard,
        (guard.refusesAll ? [refusingSite] : sites).map((site) =>
          prepare(site, true, guard.formerSites?.includes(site.name)),
        ),
      )
    }
    return this.#derived.get(guard)!
  }

  /** Reads a path in each way that servers do, also where routes take it verbatim. @returns false: it is refused */
  #read(target: Uint8Array, start: number, end: number): boolean {
    if (isNormal(target, start, end)) {
      this.#nextReading().set(target, start, end, undefined)
      return true
    }
    const path = (this.#scratch ??= new Uint8Array(maxTargetBytes))
    const length = normalize(target, start, end, path, this.#listener.normalizePath === 'forward')
    if (length < 0) return false
    const first = this.#nextReading()
    first.set(path, 0, length, 0)
    // A bit for each reading that was tried.
    let tried = 1
    for (const other of otherReadings) {
      const reading = other & first.canonical.ambiguities
      if ((tried & (1 << reading)) === 0) this.#nextReading().set(path, 0, length, reading)
      tried |= 1 << reading
    }
    return true
  }

  #nextReading(): RequestPath {
    return (this.#readings[this.#readingCount++] ??= new RequestPath())
  }

  #matches(rules: PathRules): boolean {
    for (let i = 0; i < this.#readingCount; i++) if (rules.match(this.#readings[i]!) >= 0) return true
    return rules.matchesAll
  }
}

function includesSite(sites: readonly SiteMatch[], { site }: SiteMatch): boolean {
  for (const one of sites) if (one.site === site) return true
  return false
}
