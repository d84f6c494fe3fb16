/** What a replay predicts for each site of a draft. A guard uses it to tell expected changes of traffic from harm. */
import { sharesOf, wholly, type Shift } from '../effects/traffic-shifts.ts'
import type { Difference } from './comparison.ts'
import type { Prediction } from './model/prediction.ts'

/** Which predicted refusals the author accepts. `rules`: all but those for a missing route, member or listener. */
export type Acceptance = 'all' | 'rules' | 'none'

/** Shares of some requests. */
export interface Refusals {
  disconnected: number
  clientErrors: number
  serverErrors: number
}

/** Routes are named `listener/route`. An `address` has the name of its active listener; all else is named as in the draft. */
type Part = 'listener' | 'address' | 'route' | 'pool' | 'host'

interface Totals {
  weight: number
  readonly refused: Record<Acceptance, Refusals>
}

const noRefusals = (): Refusals => ({ disconnected: 0, clientErrors: 0, serverErrors: 0 })

export class Outlook {
  readonly #parts = new Map<string, Totals>()
  readonly #routes = new Map<string, { weight: number; kept: number }>()
  readonly #shifts = new Map<string, Shift>()

  /** The moves between pools of requests that take another route. */
  get shifts(): Shift[] {
    return [...this.#shifts.values()]
  }

  /** @param listener in the draft, or the active one if the draft closes its port */
  add(
    listener: { readonly name: string; readonly pool?: string },
    before: Prediction,
    after: Prediction,
    differences: readonly Difference[],
  ): void {
    const { request, route } = after
    const parts = [
      `listener ${listener.name}`,
      `address ${request.listener}`,
      `host ${request.host.toLowerCase().replace(/:\d+$/, '')}`,
      ...(route === undefined ? [] : [`route ${listener.name}/${route.name}`]),
      ...Array.from(sharesOf(route ?? listener).keys(), (pool) => `pool ${pool}`),
    ]
    for (const part of parts) this.#count(part, request.weight, differences)
    const isKept = before.route?.name === route?.name
    const key = `${listener.name}/${before.route?.name ?? ''}`
    const { weight, kept } = this.#routes.get(key) ?? { weight: 0, kept: 0 }
    this.#routes.set(key, { weight: weight + request.weight, kept: kept + (isKept ? request.weight : 0) })
    for (const { from, to } of isKept ? [] : differences)
      if (from !== undefined && to !== undefined && 'pool' in from && 'pool' in to)
        this.#shifts.set(`${from.pool} ${to.pool}`, {
          listener: listener.name,
          route: route?.name,
          before: wholly(from.pool),
          after: wholly(to.pool),
        })
  }

  /** The shares of a part's requests that are newly refused, as far as that is accepted. */
  refusals(part: Part, name: string, acceptance: Acceptance): Refusals {
    const totals = this.#parts.get(`${part} ${name}`)
    const shares = noRefusals()
    for (const kind of ['disconnected', 'clientErrors', 'serverErrors'] as const)
      if (totals !== undefined) shares[kind] = totals.refused[acceptance][kind] / totals.weight
    return shares
  }

  /** The share of a route's requests that still reach it. Undefined: none of them was replayed. */
  keptShare(listener: string, route: string): number | undefined {
    const totals = this.#routes.get(`${listener}/${route}`)
    return totals && totals.kept / totals.weight
  }

  #count(part: string, weight: number, differences: readonly Difference[]): void {
    const totals = this.#parts.get(part) ?? {
      weight: 0,
      refused: { all: noRefusals(), rules: noRefusals(), none: noRefusals() },
    }
    this.#parts.set(part, totals)
    totals.weight += weight
    for (const { kind, to, share } of differences) {
      if (kind !== 'requests-refused' || to === undefined || 'pool' in to) continue
      const refusal = to.status === 0 ? 'disconnected' : to.status < 500 ? 'clientErrors' : 'serverErrors'
      totals.refused.all[refusal] += weight * share
      if (to.isOutage !== true) totals.refused.rules[refusal] += weight * share
    }
  }
}

/** Requests that a change is meant to refuse and that no replay predicts, such as a scanner's. */
export interface IntendedRefusals {
  /** The route as `listener/route`. The default pool has an empty route name. */
  readonly route: string
  readonly perSecond: number
}
