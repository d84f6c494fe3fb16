/** Follows the ordered rules for another URL of a WebDAV request, as if the client had sent the request for that URL. */
import type { FilterContext, FilterExchange } from '../../http/filter.ts'
import { ascii } from '../../http/message/bytes.ts'
import { Head, Method } from '../../http/message/head.ts'
import { maxReroutes } from '../../http/message/retarget.ts'
import { refusedPath, ruleReply } from '../../route/matcher.ts'
import { pathEndOf } from '../../route/path.ts'
import type { RoutePlan } from '../../route/plan.ts'
import { skipsGuard } from '../../route/route-guards.ts'
import { isRefusal } from '../../rules/outcome.ts'
import { addsGuard } from '../core/guarded-paths.ts'

const methodNames: Readonly<Record<number, string>> = { [Method.get]: 'GET', [Method.put]: 'PUT' }

export class RuledRequest {
  /** The request after the last `follow`. */
  head: Head
  readonly #context: FilterContext
  readonly #exchange: FilterExchange
  readonly #request: Head
  readonly #text: string

  constructor(context: FilterContext, exchange: FilterExchange, request: Head) {
    this.#context = context
    this.#exchange = exchange
    this.#request = request
    this.#text = request.beforeRules ?? request.buffer.toString('latin1', request.start, request.end)
    this.head = request
  }

  /** @returns as `Matcher.match`, or `ruleReply`. Also `refusedPath` for a guard on the way that was not passed. */
  follow(target: string, method: number): number {
    const { listener, policy } = this.#context
    const { rules, plan, sites, matcher } = listener
    const { client, variables } = this.#exchange
    const head = this.#parse(target, method)
    if (head === undefined) return refusedPath
    this.head = head
    let outcome = rules.run(head, client)
    this.#copyIdentity(head)
    for (let reroutes = 0; outcome === undefined || outcome.kind === 'reroute'; reroutes++) {
      const index = rules.match(head, client)
      const route = plan.routes[index]
      if (reroutes > maxReroutes) return refusedPath
      if (route?.rules === undefined) return index
      if (addsGuard(policy, sites?.match(head, matcher, index, client))) return refusedPath
      outcome = rules.run(head, client, route, variables)
      if (outcome === undefined) return index
      if (outcome.kind === 'reroute' && !this.#hasPassed(route)) return refusedPath
    }
    return isRefusal(outcome) ? refusedPath : ruleReply
  }

  /** Each other path that rules make of `path`. */
  pathsOnTheWay(path: string, method: number): Set<string> {
    const { rules } = this.#context.listener
    const paths = new Set<string>()
    rules.onApplied = (_index, _route, { buffer, targetStart, targetEnd }) =>
      void paths.add(buffer.toString('latin1', targetStart, pathEndOf(buffer, targetStart, targetEnd)))
    this.follow(path, method)
    rules.onApplied = undefined
    paths.delete(path)
    return paths
  }

  #hasPassed(route: RoutePlan): boolean {
    const { route: own, listener } = this.#context
    const guards = { ...route, rules: undefined, responseRules: undefined, respond: undefined }
    return this.#exchange.earlierRoutes.includes(route) || !skipsGuard(own, guards, listener.plan.settings)
  }

  #parse(target: string, method: number): Head | undefined {
    const text = this.#text.replace(
      /^(\S+) (https?:\/\/[^/? ]*)?[^ ]*/i,
      (_line, own: string, origin: string = '') => `${methodNames[method] ?? own} ${origin}${target}`,
    )
    const lines = text.split('\n').length
    const head = new Head(lines)
    if (head.parseRequest(ascii(text), 0, text.length, lines) !== 0) return undefined
    head.major = this.#request.major
    return head.retain()
  }

  /** A route's rules read the identity that authentication has found, and not the one that the client has claimed. */
  #copyIdentity(head: Head): void {
    const { auth, spiffeHeaders = [], siteNeeds } = this.#context.listener.plan
    const request = this.#request
    const ofProviders = auth?.providers.flatMap(({ headers }) => headers) ?? []
    for (const header of new Set([...ofProviders, ...spiffeHeaders, ...(siteNeeds?.spiffeHeaders ?? [])])) {
      const name = ascii(header.toLowerCase())
      head.removeAll(name)
      for (let at = request.findAdded(name); at >= 0; at = request.findAdded(name, request.addedLineEnd(at)))
        head.addLines(request.added.subarray(at, request.addedLineEnd(at)))
    }
  }
}
