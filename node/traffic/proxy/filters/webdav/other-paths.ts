/** Matches the other paths that a request acts on against routes and sites, as if the client had requested them. */
import { canonicalPath, Reading } from '../../../../config/values/path.ts'
import { same } from '../../../../config/values/same.ts'
import type { FilterContext, FilterExchange } from '../../http/filter.ts'
import { ascii } from '../../http/message/bytes.ts'
import { Method, type Head } from '../../http/message/head.ts'
import { hostNameIn, refusedPath, ruleReply } from '../../route/matcher.ts'
import { otherReadings } from '../../route/path-rules.ts'
import type { RoutePlan } from '../../route/plan.ts'
import { skipsGuard } from '../../route/route-guards.ts'
import { normalTarget, Rewriting } from '../../route/rewriting.ts'
import { hostNameOf } from './reference.ts'
import type { Peer } from '../../http/stream.ts'
import { addsGuard, GuardedPaths } from '../core/guarded-paths.ts'
import { conditionsOf } from '../../rules/rule-headers.ts'
import { RuledRequest } from './ruled-request.ts'
import { isDenyRoute } from '../../../../config/values/guards.ts'
import { RequestView } from '../../rules/request-view.ts'
import { PreparedResponseRule } from '../../rules/response-rule.ts'

/** A collection that contains more route paths than this is refused, because each takes a match. */
const maxPathsBelow = 256

const rewritings = new WeakMap<RoutePlan, Rewriting>()

/** Each reading of a collection's path, with a slash at its end. */
const prefixesOf = (collection: string, option: number): string[] => [
  ...new Set([0, ...otherReadings].map((reading) => canonicalPath(collection, reading | option).replace(/\/?$/, '/'))),
]

/** For one request. It overwrites the matcher's results. */
export class OtherPaths {
  readonly #context: FilterContext
  readonly #client: Peer
  readonly #host: string
  /** With the host from before the rules. */
  readonly #hosts: readonly string[]
  /** A copy of the request that gets the other targets. */
  #probe: Head
  readonly #method: number
  /** Set if the listener or one of its routes has rules. */
  readonly #ruled: RuledRequest | undefined
  readonly #headBytes: Buffer
  #refusingRules: readonly PreparedResponseRule[] | undefined

  /** @param host after rules, and before the route's rewrite */
  constructor(context: FilterContext, request: Head, host: string, exchange: FilterExchange) {
    const { rules, routes } = context.listener.plan
    if (rules !== undefined || routes.some((route) => route.rules !== undefined))
      this.#ruled = new RuledRequest(context, exchange, request)
    this.#method = request.method
    const probe = (this.#probe = request.retain())
    this.#context = context
    this.#client = exchange.client
    this.#host = hostNameOf(host)
    this.#hosts = [this.#host, hostNameOf(request.originalHost ?? host)]
    this.#headBytes = Buffer.concat([probe.buffer.subarray(0, probe.end), ascii(host)])
    probe.hostStart = probe.end
    probe.hostEnd = probe.targetStart = this.#headBytes.length
    probe.targetEmpty = false
  }

  /**
   * The target that the member would get in a request for `target`.
   * @returns undefined: that request would go elsewhere, or meet a guard that this one has not passed
   */
  translate(target: string): string | undefined {
    const { listener, route: own } = this.#context
    const { plan, matcher } = listener
    const index = this.#match(target, this.#method)
    const probe = this.#probe
    if (index === ruleReply || (this.#ruled !== undefined && hostNameIn(probe) !== this.#host)) return undefined
    const route = plan.routes[index]
    if (!this.#passes(index) || (route !== own && !same(this.#backendOf(route), this.#backendOf(own)))) return undefined
    if (addsGuard(this.#context.policy, listener.sites?.match(probe, matcher, index, this.#client))) return undefined
    return this.#rewritten(index)
  }

  /** The probe's target, after rules. */
  get #target(): string {
    const { buffer, targetStart, targetEnd } = this.#probe
    return buffer.toString('latin1', targetStart, targetEnd)
  }

  /** @param index the route that the probe has just matched */
  #rewritten(index: number): string | undefined {
    if (index === refusedPath || index === ruleReply) return undefined
    const { plan, matcher } = this.#context.listener
    const probe = this.#probe
    const route = plan.routes[index]
    const target = this.#target
    if (route?.rewrite === undefined)
      return matcher.pathChanged ? normalTarget(probe, probe.buffer, matcher).toString('latin1') : target
    if (!rewritings.has(route)) rewritings.set(route, new Rewriting(route.rewrite, plan.normalizePath))
    const rewritten = rewritings
      .get(route)!
      .target(probe, probe.buffer, matcher, matcher.scopeOf(probe, this.#client, index))
    return typeof rewritten === 'string' ? undefined : (rewritten?.toString('latin1') ?? target)
  }

  /** Whether a COPY or MOVE evades no guard. Both targets may be collections, and a guard may name only PUT or GET. */
  mayTransfer(source: string, destination: string): boolean {
    const { listener } = this.#context
    const { routes, settings } = listener.plan
    const method = this.#method
    const reader = this.#match(destination, Method.get)
    const refusals = this.#responseRefusals()
    const staysProtected = (path: string): boolean => {
      const index = this.#match(path, Method.get)
      if (index === refusedPath) return reader === refusedPath
      if (this.#responseRefusals().some((rule) => rule.readsDerivedValue || !refusals.includes(rule))) return false
      return this.#passes(index) || !skipsGuard(routes[reader], routes[index], settings)
    }
    const reaches = (target: string, implied: number): boolean =>
      [method, implied].some((one) => this.#containsGuardedPath(target, one))
    if (reaches(source, Method.get) || reaches(destination, Method.put)) return false
    return (
      this.#everyPath(source, (path) => this.#passes(this.#match(path, method)) && staysProtected(path)) &&
      this.#everyPath(
        destination,
        (path) => this.#passes(this.#match(path, method)) && this.#passes(this.#match(path, Method.put)),
      )
    )
  }

  /** The response rules of the listener and the request's route that may refuse the probe. */
  #responseRefusals(): PreparedResponseRule[] {
    const { listener, route } = this.#context
    const view = new RequestView(listener.matcher).use(this.#probe, this.#client, route)
    this.#refusingRules ??= [route, listener.plan]
      .flatMap((owner) => owner?.responseRules?.filter(isDenyRoute) ?? [])
      .map((plan) => new PreparedResponseRule(plan, 0, listener.matcher))
    return this.#refusingRules.filter((rule) => rule.predict(view) !== false)
  }

  /** Whether a site guards a collection, or a path below it, as the client or the member names it. */
  #containsGuardedPath(target: string, method: number): boolean {
    const guarded = GuardedPaths.of(this.#context)
    if (guarded === undefined) return false
    const prefixes = [target, this.#rewritten(this.#match(target, method)) ?? target, this.#target].flatMap((one) =>
      prefixesOf(one.replace(/\?.*/, ''), Reading.ignoreCase),
    )
    const below = guarded.paths.filter((path) => {
      const canonical = canonicalPath(path, Reading.ignoreCase)
      return prefixes.some((prefix) => canonical.startsWith(prefix))
    })
    const probe = this.#probe
    const own = probe.method
    probe.method = method
    const paths = method === this.#method ? below : [this.#target, ...below]
    const isGuarded = paths.some((path) => guarded.isGuarded(probe, this.#client, ascii(path)))
    probe.method = own
    return isGuarded
  }

  /** Tests a target and the route paths below it. */
  #everyPath(target: string, holds: (path: string) => boolean): boolean {
    const below = this.#pathsBelow(target.replace(/\?.*/, ''))
    // Routes and later rules name these paths as earlier rules have rewritten them.
    const base = target.replace(/\/?(\?.*)?$/, '')
    for (const rewritten of this.#ruled?.pathsOnTheWay(`${base}/`, this.#method) ?? []) {
      const depth = canonicalPath(rewritten, 0).split('/').filter(Boolean).length
      for (const path of this.#pathsBelow(rewritten)) below.add([base, ...path.split('/').slice(depth + 1)].join('/'))
    }
    return below.size <= maxPathsBelow && [target, ...below].every(holds)
  }

  #pathsBelow(collection: string): Set<string> {
    const [exact, lowerCase] = [prefixesOf(collection, 0), prefixesOf(collection, Reading.ignoreCase)]
    const below = new Set<string>()
    const { plan } = this.#context.listener
    const routes = plan.routes.filter((route) => {
      const hasOnlyExactHosts = route.exactHosts.length > 0 && route.hostSuffixes.length === 0 && route.hostRegex === ''
      return !hasOnlyExactHosts || this.#hosts.some((host) => route.exactHosts.includes(host))
    })
    const ofRules = [plan, ...routes].flatMap(({ rules = [], responseRules = [] }) =>
      [...rules, ...responseRules.filter(isDenyRoute)].flatMap(conditionsOf),
    )
    for (const { paths, exactPaths, ignoreCase } of [...routes, ...ofRules]) {
      for (const path of [...paths, ...exactPaths]) {
        const canonical = canonicalPath(path, ignoreCase ? Reading.ignoreCase : 0)
        if ((ignoreCase ? lowerCase : exact).some((prefix) => canonical.startsWith(prefix))) below.add(path)
      }
    }
    return below
  }

  /** @returns as `Matcher.match` */
  #match(target: string, method: number): number {
    if (this.#ruled !== undefined) {
      const found = this.#ruled.follow(target, method)
      this.#probe = this.#ruled.head
      return found
    }
    const probe = this.#probe
    const own = probe.method
    probe.buffer = Buffer.concat([this.#headBytes, ascii(target)])
    probe.targetEnd = probe.buffer.length
    probe.method = method
    const index = this.#context.listener.matcher.match(probe, probe.buffer, this.#client.address, this.#client)
    probe.method = own
    return index
  }

  #passes(index: number): boolean {
    const { listener, route } = this.#context
    const other = listener.plan.routes[index]
    // The guards of the route that it would lead to are not known.
    if (other?.rewrite?.last === true) return false
    if (index === ruleReply) return true
    // Its rules have run.
    return (
      index !== refusedPath &&
      (other === route || !skipsGuard(route, other && { ...other, rules: undefined }, listener.plan.settings))
    )
  }

  /** The settings that select the server and its user. @param route undefined: the listener's default */
  #backendOf(route: RoutePlan | undefined): unknown {
    return [
      route === undefined ? this.#context.listener.plan.pool : route.pool,
      route?.pools ?? [],
      route?.poolMap ?? '',
      route?.rules?.filter(({ setHeader, removeHeader }) => (setHeader ?? removeHeader) !== undefined) ?? [],
      route?.rewrite?.host ?? '',
      route?.headerEdits?.setRequest ?? [],
      route?.headerEdits?.removeRequest.filter((name) => name.toLowerCase() !== 'upgrade') ?? [],
      route?.headerEdits?.removeRequestMatching ?? [],
    ]
  }
}
