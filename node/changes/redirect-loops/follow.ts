/** Follows a request through the redirects of one document, as a browser would. */
import type { Steps } from '../../base/slices/steps.ts'
import { lastPortOf } from '../../config/rules/layer4.ts'
import type { EffectiveDocument, Listener, Route } from '../../config/schema/document.ts'
import { endsList, retargets } from '../../config/schema/rule-parts.ts'
import type { Rule } from '../../config/schema/rule.ts'
import { coveringRoutes, routesWithDefault } from '../../config/sites/reach.ts'
import { hasConditions, listsAny } from '../../config/sites/route-hosts.ts'
import { asRoute, conditionsIn, rulesFor } from '../../config/sites/rule-effects.ts'
import { isDenyRoute } from '../../config/values/guards.ts'
import { addressesOf, coversAddress } from '../../config/values/listener-address.ts'
import { defaultPorts, type Scheme } from '../../config/values/server-url.ts'
import { reachedFilters, RoutePlans, Walker } from '../../traffic/proxy/control/walk.ts'
import { Head } from '../../traffic/proxy/http/message/head.ts'
import { assumedClient } from '../../traffic/proxy/route/assumed-client.ts'
import { hostNameIn, RuleCache } from '../../traffic/proxy/route/matcher.ts'
import { ValueRules } from '../../traffic/proxy/route/rules.ts'
import { requestText } from '../exposure/probes.ts'

export interface Request {
  readonly listener: Listener
  readonly url: URL
  readonly method: string
}

/** A request that is redirected, by a route or by a rule of the route or listener. With neither: by `redirectToHttps`. */
export interface Hop extends Request {
  readonly route: Route | undefined
  readonly rule: Rule | undefined
  readonly status: number
  readonly location: URL
}

export interface Chain {
  readonly hops: readonly Hop[]
  /** The first hop of the loop. Undefined: the chain ends. */
  readonly loop: Hop | undefined
}

/** Browsers give up after as many (the Fetch Standard, “HTTP-redirect fetch”). */
const maxHops = 20

/** The variables whose values follow from the URL and the method, or from other variables. */
const urlVariables: ReadonlySet<string> = new Set(
  `scheme method host http_host hostCapture port tls_server_name path raw_path request_uri query is_args parameter
  capture map var`.split(/\s+/),
)

const head = new Head()

/** A refusal of some clients does not end the loop of the others. */
const refusesSomeClients = (owner: Rule): boolean =>
  isDenyRoute(owner) && conditionsIn(owner).some((condition) => hasConditions(asRoute(condition)))

const canChangeOutcome = (rule: Rule): boolean =>
  retargets(rule) || endsList(rule) || (rule.setQuery ?? rule.setVariable) !== undefined

export class Follower {
  readonly #document: EffectiveDocument
  readonly #byProtocol: ReadonlyMap<string, readonly Listener[]>
  readonly #plans: RoutePlans
  readonly #walkers = new Map<string, { readonly walker: Walker; readonly rules: readonly Rule[] }>()
  /** The current walk has read something besides the URL and the method. */
  #isUncertain = false
  readonly #doubt = (): boolean => (this.#isUncertain = true)

  /** @param listeners those of the document that redirects may lead to */
  constructor(document: EffectiveDocument, listeners: readonly Listener[]) {
    this.#document = document
    this.#byProtocol = Map.groupBy(listeners, ({ protocol }) => protocol)
    const valuesOf: RuleCache['valuesOf'] = (rules, bytes) => {
      const values = new ValueRules(rules, bytes)
      return { headers: this.#doubt, cookies: this.#doubt, query: (...where) => values.query(...where) }
    }
    this.#plans = new RoutePlans(new RuleCache(valuesOf))
  }

  *follow(first: Request): Steps<Chain> {
    const hops: Hop[] = []
    for (let request: Request | undefined = first; request !== undefined;) {
      const { listener, url, method } = request
      const loop = hops.find((hop) => hop.listener === listener && hop.url.href === url.href && hop.method === method)
      if (loop !== undefined) return { hops, loop }
      const hop: Hop | undefined = yield* this.#hopOf(request)
      if (hop === undefined) break
      // A URL that grows never repeats.
      if (hops.push(hop) > maxHops)
        return { hops, loop: hops.find(({ route, rule }) => route === hop.route && rule === hop.rule) }
      request = this.#requestAfter(hop)
    }
    return { hops, loop: undefined }
  }

  /** Undefined: the request is not redirected, or not for certain. */
  *#hopOf(request: Request): Steps<Hop | undefined> {
    const { listener, url, method } = request
    const { walker, rules } = yield* this.#walkerOf(listener, url.hostname)
    const buffer = Buffer.from(requestText(url.host, { path: url.pathname + url.search, method }))
    if (head.parseRequest(buffer, 0, buffer.length, 1) !== 0) return undefined
    this.#isUncertain = false
    const walk = walker.walk(head, assumedClient(listener, '192.0.2.1', url.host))
    const { end, passes } = walk
    if (end.kind !== 'redirect' || end.location === '' || this.#isUncertain) return undefined
    // The walk runs no scripts, and has only the routes of this host.
    const meetsScript = passes.some((pass) => reachedFilters(walk, pass).some(({ name }) => name === 'scripts'))
    if (meetsScript || hostNameIn(walk.head) !== url.hostname) return undefined
    const location = URL.parse(end.location, url.href)
    if (location === null) return undefined
    const route = listener.redirectToHttps === undefined ? passes.at(-1)!.route : undefined
    const rule = end.rule === undefined ? undefined : (route?.rules ?? rules)[end.rule]
    return { ...request, route, rule, status: end.status, location }
  }

  *#walkerOf(listener: Listener, host: string): Steps<{ readonly walker: Walker; readonly rules: readonly Rule[] }> {
    const key = `${listener.name} ${host}`
    if (!this.#walkers.has(key)) {
      const defaultRoute = routesWithDefault(listener)[listener.routes.length]
      const routes = coveringRoutes(listener, host).filter((one) => one !== defaultRoute && !refusesSomeClients(one))
      const rules = rulesFor(listener.rules, host).filter((one) => canChangeOutcome(one) && !refusesSomeClients(one))
      const walker = yield* Walker.of(this.#document, listener, {
        routes,
        rules,
        plans: this.#plans,
        poolHealth: this.#doubt,
        locator: { ofClient: () => (this.#doubt(), { country: '', asn: 0 }) },
      })
      walker.matcher.clients.onRead = this.#doubt
      walker.matcher.scope.onRead = (variable) => void (urlVariables.has(variable) || this.#doubt())
      this.#walkers.set(key, { walker, rules })
    }
    return this.#walkers.get(key)!
  }

  /** Undefined: the location may be somewhere else. */
  #requestAfter({ listener: from, url: asked, method, status, location: url }: Hop): Request | undefined {
    const listener = url.origin === asked.origin ? from : this.#listenerOf(url, from, url.hostname === asked.hostname)
    // Only 307 and 308 make every client keep its method.
    return listener && { listener, url, method: status >= 307 ? method : 'GET' }
  }

  /** The same name has the same address. Another name is known to be here only if a route lists it. */
  #listenerOf(url: URL, from: Listener, isSameName: boolean): Listener | undefined {
    const scheme = url.protocol.slice(0, -1)
    const port = Number(url.port) || defaultPorts[scheme as Scheme]
    const found = (this.#byProtocol.get(scheme) ?? []).filter(
      (listener) =>
        listener.port <= port &&
        port <= lastPortOf(listener) &&
        (isSameName || coveringRoutes(listener, url.hostname).some((route) => listsAny(route, [url.hostname]))),
    )
    const own = addressesOf(from, this.#document)
    const beside = found.filter((listener) =>
      addressesOf(listener, this.#document).some((one) =>
        own.some((other) => coversAddress(one, other) || coversAddress(other, one)),
      ),
    )
    const candidates = isSameName || beside.length > 0 ? beside : found
    return candidates.length === 1 ? candidates[0] : undefined
  }
}
