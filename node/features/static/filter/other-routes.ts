/** An index name, a suffix or a link leads to a file under another path, which another route may protect. */
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { ascii } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Head } from '../../../traffic/proxy/http/message/head.ts'
import { refusedPath, type Matcher } from '../../../traffic/proxy/route/matcher.ts'
import type { RoutePlan } from '../../../traffic/proxy/route/plan.ts'
import { skipsGuard } from '../../../traffic/proxy/route/route-guards.ts'
import type { ListenerPlan } from '../../../traffic/proxy/route/table.ts'
import { encodePath, queryOf } from './paths.ts'

/** `hidden`: an earlier route serves the path from elsewhere. The file may be source code, like `index.php`. */
export type Access = 'open' | 'guarded' | 'hidden'

const rootOf = (route: RoutePlan): string | undefined => route.static?.directory ?? route.static?.archive

export class OtherRoutes {
  readonly #plan: ListenerPlan
  readonly #matcher: Matcher
  readonly #rules: FilterContext['listener']['rules']
  readonly #route: RoutePlan
  readonly #position: number

  constructor({ listener, route }: FilterContext) {
    this.#plan = listener.plan
    this.#matcher = listener.matcher
    this.#rules = listener.rules
    this.#route = route!
    this.#position = listener.plan.routes.indexOf(route!)
  }

  /** What the same request would meet at `path`. */
  accessTo(path: string, exchange: FilterExchange, head: Head): Access {
    const position = this.#match(path, exchange, head)
    if (position === this.#position) return 'open'
    const other = this.#plan.routes[position]
    if (position === refusedPath || skipsGuard(this.#route, other, this.#plan.settings)) return 'guarded'
    // Sites often redirect `/index.html` to `/`.
    if (other === undefined || position > this.#position || other.redirect !== undefined) return 'open'
    return rootOf(other) === rootOf(this.#route) ? 'open' : 'hidden'
  }

  /** For another spelling of the request's path. A later route gets it only because this one names the first spelling. */
  accessToSpelling(path: string, exchange: FilterExchange, head: Head): Access {
    const position = this.#match(path, exchange, head)
    const isEarlier = position >= 0 && position < this.#position
    return isEarlier || position === refusedPath ? this.accessTo(path, exchange, head) : 'open'
  }

  /** Whether a request that arrived with `path` would be refused, or be led to a guard that this one has not passed. */
  isGuardedByRules(path: string, { client, earlierRoutes }: FilterExchange, head: Head): boolean {
    const routes = this.#rules.routesAt(encodePath(path), head, client)
    this.#matcher.rematch(this.#route, head, client)
    if (routes === undefined) return true
    // `routesAt` has tested the rules and responses, so only the other guards remain.
    return routes.some(
      (route) =>
        !earlierRoutes.includes(route) &&
        skipsGuard(this.#route, route && { ...route, rules: undefined, respond: undefined }, this.#plan.settings),
    )
  }

  #match(path: string, { client }: FilterExchange, head: Head): number {
    const { buffer, start, end } = head
    const target = ascii(encodePath(path) + queryOf(head))
    const probe = head.retain()
    const own = probe.buffer
    probe.buffer = Buffer.concat([buffer.subarray(start, end), target])
    probe.targetStart = end - start
    probe.targetEnd = probe.buffer.length
    probe.targetEmpty = false
    const position = this.#matcher.match(probe, probe.buffer, client.address, client)
    probe.buffer = own
    probe.release()
    // Later filters read the request's own path from the matcher.
    this.#matcher.rematch(this.#route, head, client)
    return position
  }
}
