/**
 * Runs the request rules of a listener and its routes, for the proxy and the walk. Pure.
 *
 * The literal reading of a request decides what happens. Wherever a member could read it differently (the path as it
 * arrived, the path after a rewrite, a repeated value), the remaining rules also run on a copy with that reading. If a
 * copy is refused, so is the request. The copies stay in `Head.readings` for the guards of the routes.
 */
import { isDenyRoute } from '../../../config/values/guards.ts'
import { ascii } from '../http/message/bytes.ts'
import { Method, type Head } from '../http/message/head.ts'
import { maxReroutes } from '../http/message/retarget.ts'
import { maxBodyBytesOf, refusedPath, type Matcher } from '../route/matcher.ts'
import type { ListenerDefaults, RoutePlan } from '../route/plan.ts'
import type { ScopeClient } from '../route/request-scope.ts'
import { Reading } from '../route/request-values.ts'
import { predictReroute } from '../route/rerouting.ts'
import { changesWaf, hasRefusingRule, skipsGuard, skipsLimit, skipsReroute } from '../route/route-guards.ts'
import type { RulePlan } from '../route/rule-plan.ts'
import { maxGrowthBytes } from './actions.ts'
import { isRefusal, type RuleOutcome } from './outcome.ts'
import { PreparedRule } from './prepared-rule.ts'
import { beforeRulesAt, copyOf, otherPaths, stateOf, withPath } from './readings.ts'
import { RequestView, type RequestIds } from './request-view.ts'
import { IdentityHeaders, type IdentitySettings } from './rule-headers.ts'

interface RuledListener extends ListenerDefaults, IdentitySettings {
  readonly routes: readonly RoutePlan[]
  readonly rules?: RoutePlan['rules']
}

interface PreparedList {
  readonly rules: readonly PreparedRule[]
  readonly reveal: (head: Head) => void
  /** A guard may depend on the result of the list. */
  readonly checksReadings: boolean
  /** `routesAt` may be asked about the request. */
  readonly keepsRequest: boolean
}

/** A copy of the request on which the rules from `from` on are still to run. */
interface Fork {
  /** Undefined: it could not be made. */
  readonly head: Head | undefined
  readonly from: number
  /** One of `valueReadings`; 0: the usual one. */
  readonly reading: number
}

const valueReadings = [Reading.first, Reading.last, Reading.spellings]
/** A request with more different readings in one list gets 400. */
const maxReadings = 64
/** The copies stay in memory while the request waits. */
const maxReadingBytes = 128 * 1024

const webdavNames = ['destination', 'if'].map(ascii)

/** The WebDAV filter runs the rules for the URLs in these headers. */
function namesOtherPaths(head: Head): boolean {
  return head.method !== Method.get && webdavNames.some((name) => head.find(name) >= 0)
}

export class RequestRules {
  /** Called after each rule that applied to the literal reading. @param route undefined: a rule of the listener */
  onApplied: ((index: number, route: RoutePlan | undefined, head: Head) => void) | undefined = undefined
  /** The paths of sites have conditions, whose guards also hold for the request as it arrived. */
  keepsArrival = false
  readonly #listener: RuledListener
  readonly #matcher: Matcher
  readonly #view: RequestView
  readonly #lists = new Map<readonly RulePlan[], PreparedList>()
  #identity: IdentityHeaders | undefined
  #servesFiles: boolean | undefined
  #forks: Fork[] = []

  constructor(listener: RuledListener, matcher: Matcher) {
    this.#listener = listener
    this.#matcher = matcher
    this.#view = new RequestView(matcher)
  }

  /**
   * Runs the rules of `route`, or without one the listener's. If the request keeps its route, the matcher has the new path.
   * @param head from `Head.retain`; it is edited
   * @returns undefined: the request continues
   */
  run(head: Head, client: ScopeClient, route?: RoutePlan, ids?: RequestIds): RuleOutcome | undefined {
    const plans = route === undefined ? this.#listener.rules : route.rules
    if (plans === undefined) return undefined
    const list = this.#lists.get(plans) ?? this.#prepare(plans, route)
    const view = this.#view
    if (list.keepsRequest || (this.keepsArrival && route === undefined) || namesOtherPaths(head))
      head.beforeRules ??= head.buffer.toString('latin1', head.start, head.end)
    list.reveal(head)
    view.use(head, client, route, ids)
    if (list.checksReadings) {
      if (head.readings !== undefined) this.#resumeReadings(list, head)
      this.#forkPath(0, 0)
    }
    let outcome = this.#runFrom(list, 0, 0, this.onApplied)
    if (this.#forks.length > 0) {
      if (!isRefusal(outcome)) outcome = this.#runForks(list, outcome)
      this.#forks = []
    }
    view.scope.use(head, client, route, ids)
    if (outcome !== undefined || route === undefined || this.#matcher.follow(route, head)) return outcome
    return { kind: 'error', rule: plans.length - 1, code: 'bad-request' }
  }

  /** As `Matcher.match`. It also refuses a request that would skip a guard on the route of one of its other readings. */
  match(head: Head, client: ScopeClient): number {
    if (head.readings === undefined) return this.#routeOf(head, client)
    const others = head.readings.map((other) => this.#routeOf(other, client))
    const index = this.#routeOf(head, client)
    if (index === refusedPath) return index
    const { routes } = this.#listener
    const skipped = others.find((other) => this.#skips(routes[index], other, head))
    if (skipped !== undefined)
      return isDenyRoute(routes[skipped]) && routes[skipped]!.rules === undefined ? skipped : refusedPath
    return index
  }

  /** As `match`, for a request that stays on a route. That may be one of an earlier table. */
  keep({ name }: RoutePlan, head: Head): number {
    const { routes } = this.#listener
    const index = routes.findIndex((route) => route.name === name)
    this.#matcher.refusal = index < 0 ? 'no-member-available' : 'bad-request'
    return index >= 0 && this.#matcher.follow(routes[index]!, head) ? index : refusedPath
  }

  /**
   * The routes that the same request would pass, had it arrived with another path. It overwrites the matcher's results.
   * @param head has `beforeRules`
   * @returns undefined: it would be refused
   */
  routesAt(path: string, head: Head, client: ScopeClient): (RoutePlan | undefined)[] | undefined {
    const { onApplied } = this
    const probe = beforeRulesAt(head, path)
    this.onApplied = undefined
    const routes = probe && this.#routesOf(probe, client)
    this.onApplied = onApplied
    return routes
  }

  #routesOf(request: Head, client: ScopeClient): (RoutePlan | undefined)[] | undefined {
    const passed: (RoutePlan | undefined)[] = []
    const matcher = this.#matcher
    let head = request
    let outcome = this.run(head, client)
    while (outcome === undefined || outcome.kind === 'reroute') {
      const index = this.match(head, client)
      if (index === refusedPath || passed.length > maxReroutes) return undefined
      const route = this.#listener.routes[index]
      passed.push(route)
      outcome = route && this.run(head, client, route)
      if (outcome !== undefined) continue
      matcher.scopeOf(head, client, index)
      const next = predictReroute(route?.rewrite, matcher.mode, head, matcher, passed.length - 1)
      if (typeof next === 'number' || isDenyRoute(route)) return undefined
      if (next === undefined) break
      head = next
    }
    return isRefusal(outcome) ? undefined : passed
  }

  #routeOf(head: Head, client: ScopeClient): number {
    head.routeGroups = undefined
    return this.#matcher.match(head, head.buffer, client.address, client)
  }

  /** @param index the route of another reading */
  #skips(chosen: RoutePlan | undefined, index: number, head: Head): boolean {
    if (index === refusedPath) return true
    const listener = this.#listener
    const other = listener.routes[index]
    if (other === chosen) return false
    if (skipsGuard(chosen, other, listener.settings) || (skipsReroute(chosen, other) && this.#matcher.hasGuardedRoute))
      return true
    if (chosen === undefined) return maxBodyBytesOf(head) > (other!.maxRequestBodyBytes || Infinity)
    return changesWaf(chosen, other, listener) || skipsLimit(chosen, other, listener, maxBodyBytesOf(head))
  }

  #prepare(plans: readonly RulePlan[], route: RoutePlan | undefined): PreparedList {
    const { routes } = this.#listener
    const identity = (this.#identity ??= new IdentityHeaders(this.#listener))
    const isRoutedNext =
      route === undefined || route.rewrite?.last === true || plans.some(({ next }) => next === 'reroute')
    // The key of a rate limit, or a response rule, may read a variable.
    const setsVariable = plans.some(({ setVariable }) => setVariable !== undefined)
    const list = {
      rules: plans.map((plan, index) => new PreparedRule(plan, index, this.#matcher, identity)),
      reveal: identity.revealerFor(plans),
      checksReadings: hasRefusingRule(plans) || setsVariable || (isRoutedNext && this.#matcher.hasGuardedRoute),
      keepsRequest:
        (this.#servesFiles ??= routes.some((one) => one.static !== undefined)) &&
        (isRoutedNext || route.static !== undefined),
    }
    this.#lists.set(plans, list)
    return list
  }

  #runFrom(
    { rules, checksReadings }: PreparedList,
    from: number,
    reading: number,
    onApplied?: RequestRules['onApplied'],
  ): RuleOutcome | undefined {
    const view = this.#view
    const { head } = view
    const maxEnd = head.end + maxGrowthBytes
    let checksValues = checksReadings && reading === 0
    for (let index = from; index < rules.length; index++) {
      const rule = rules[index]!
      if (checksValues && rule.inputs.length > 0) checksValues = !this.#forkValues(rule, index)
      const result = rule.apply(view)
      if (result === false) continue
      if (typeof result === 'string') return { kind: 'error', rule: index, code: result }
      if (head.end > maxEnd) return { kind: 'error', rule: index, code: 'head-too-large' }
      onApplied?.(index, view.route, head)
      if (result !== true) return result
      if (rule.next !== undefined) return rule.next === 'stop' ? undefined : { kind: 'reroute', rule: index }
      if (checksReadings && rule.setsPath) this.#forkPath(index + 1, reading)
    }
    return undefined
  }

  /** The copies from earlier lists get the headers that filters have set since. */
  #resumeReadings({ reveal }: PreparedList, head: Head): void {
    for (const other of head.readings!) {
      other.addedLength = 0
      other.addLines(head.added.subarray(0, head.addedLength))
      reveal(other)
      this.#forks.push({ head: other, from: 0, reading: 0 })
    }
  }

  #forkPath(from: number, reading: number): void {
    const { head, path } = this.#view
    if (path?.isPlain === true) return
    for (const other of otherPaths(head)) this.#forks.push({ head: withPath(head, other), from, reading })
  }

  /** @returns whether the rule reads a repeated value */
  #forkValues({ inputs }: PreparedRule, from: number): boolean {
    const { head, scope } = this.#view
    for (const input of inputs) input.pieces(scope)
    if (scope.hasRepeatedValue)
      for (const reading of valueReadings) this.#forks.push({ head: copyOf(head), from, reading })
    return scope.hasRepeatedValue
  }

  /** @returns the first refusal of a fork, or else `literal` */
  #runForks(list: PreparedList, literal: RuleOutcome | undefined): RuleOutcome | undefined {
    const view = this.#view
    const { head: request, client, route, ids } = view
    const started = new Set<string>()
    const results = new Map<string, Head>()
    let keptBytes = 0
    // A fork may append further ones.
    for (const { head, from, reading } of this.#forks) {
      const refusal = { kind: 'error', rule: Math.min(from, list.rules.length - 1), code: 'bad-request' } as const
      if (head === undefined || started.size > maxReadings) return refusal
      const key = `${from} ${reading} ${stateOf(head)}`
      if (started.has(key)) continue
      started.add(key)
      view.use(head, client, route, ids).scope.readAs(reading)
      const outcome = this.#runFrom(list, from, reading)
      if (isRefusal(outcome)) return outcome
      if (outcome?.kind === 'reroute' && literal === undefined) {
        if (this.#skips(route, this.#routeOf(head, client), request)) return refusal
      } else if (outcome === undefined && isDenyRoute(route)) {
        if (literal?.kind === 'reroute') return refusal
      } else if (outcome?.kind === literal?.kind) {
        const state = stateOf(head)
        if (!results.has(state)) keptBytes += state.length
        if (keptBytes > maxReadingBytes) return refusal
        results.set(state, head)
      }
    }
    request.readings = [...results.values()]
    return literal
  }
}
