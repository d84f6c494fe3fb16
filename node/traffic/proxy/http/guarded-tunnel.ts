/**
 * An upgraded request, such as a WebSocket. After a change, its head is routed again, and the tunnel ends if the guards
 * that it would now meet refuse its client. Nothing is counted, and guards that need a service or a body do not run.
 */
import { same } from '../../../config/values/same.ts'
import { refusedPath } from '../route/matcher.ts'
import type { RespondPlan, RoutePlan } from '../route/plan.ts'
import type { RuleOutcome } from '../rules/outcome.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Connection } from '../transport/transport.ts'
import type { Exchange } from './exchange.ts'
import { ascii } from './message/bytes.ts'
import { Head } from './message/head.ts'
import type { Router } from './router.ts'

/** Other errors, such as the 404 of a removed site or the 503 of a maintenance, say nothing about the client. */
const refusingStatuses: ReadonlySet<number> = new Set([401, 403, 444, 451])

const refusesClient = (respond: RespondPlan | undefined): boolean =>
  respond !== undefined && (respond.close === true || refusingStatuses.has(respond.status))

const refusalOf = (outcome: RuleOutcome | undefined): ErrorCode | '' =>
  outcome?.kind === 'respond' && refusesClient(outcome) ? 'address-denied' : ''

export class GuardedTunnel {
  /** Why it was ended; empty: it was not. */
  refusal: ErrorCode | '' = ''
  readonly #exchange: Exchange
  readonly #router: Router
  readonly #request: string
  readonly #member: Connection

  /** @param request the head as it arrived */
  constructor(exchange: Exchange, router: Router, request: string, member: Connection) {
    this.#exchange = exchange
    this.#router = router
    this.#request = request
    this.#member = member
  }

  recheck(): void {
    if (this.refusal !== '') return
    const { admission } = this.#router.listener
    const { forwarded, addressText } = this.#exchange.client
    const isListed = forwarded !== undefined && admission.refusingList(addressText) !== ''
    this.refusal = isListed ? 'address-denied' : this.#routeRefusal()
    if (this.refusal !== '') this.#member.close()
  }

  #routeRefusal(): ErrorCode | '' {
    const exchange = this.#exchange
    const { client } = exchange
    const { matcher, rules, sites, plan } = this.#router.listener
    const bytes = ascii(this.#request)
    const lines = this.#request.split('\n').length
    const head = new Head(lines)
    if (head.parseRequest(bytes, 0, bytes.length, lines) !== 0) return ''
    const outcome = rules.run(head, client)
    if (outcome !== undefined) return refusalOf(outcome)
    const [first, ...later] = [...exchange.earlierRoutes, exchange.action.route]
    const index = this.#match(head, first)
    const policy = index === refusedPath ? matcher.refusal : sites?.match(head, matcher, index, client)
    if (typeof policy === 'string') return ''
    const indexOf = (route: RoutePlan | undefined): number => plan.routes.findIndex(({ name }) => name === route?.name)
    // Scripts and rewrites do not run again, so the routes that they have chosen are found by name.
    for (const at of [index, ...later.map(indexOf).filter((found) => found >= 0)]) {
      const { filters, route } = this.#router.actionOf(at, policy)
      if (route?.rules === undefined && refusesClient(route?.respond)) return 'address-denied'
      for (const check of filters.checkClient) {
        const refusal = check(exchange)
        if (refusal !== '') return refusal
      }
    }
    const route = plan.routes[index]
    // Its rules may test headers that these filters set.
    const isEdited = [plan, route, ...(policy?.layers ?? [])].some(
      (owner) => (owner?.settings.auth ?? owner?.settings.spiffe ?? owner?.settings.scripts) !== undefined,
    )
    return route === undefined || isEdited ? '' : refusalOf(rules.run(head, client, route))
  }

  /** The health of pools counts as it was, because a route for an outage is no change of a guard. */
  #match(head: Head, taken: RoutePlan | undefined): number {
    const { matcher, rules, plan } = this.#router.listener
    const { poolHealth } = matcher
    const own = taken?.poolHealth && plan.routes.find(({ name }) => name === taken.name)?.poolHealth
    matcher.poolHealth = (conditions) => same(conditions, own)
    const index = rules.match(head, this.#exchange.client)
    matcher.poolHealth = poolHealth
    return index
  }
}
