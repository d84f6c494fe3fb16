/** What a filter is, and how the filters of a route become one array per phase. See `../filters/README.md`. */
import type { PoolRuntime } from '../pool/pool.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import type { ErrorCode } from '../shared/memory.ts'
import type { Exchange } from './exchange.ts'
import type { Head } from './message/head.ts'
import type { BodyStream, Upstreams } from './stream.ts'

/** `pause`: the filter calls `Exchange.resume` later. `replied`: it has called `Exchange.reply` or `Exchange.fail`. */
export const Verdict = { continue: 0, pause: 1, replied: 2 } as const

/** A filter's stage in a body. */
export interface BodyFilter extends BodyStream {
  /** The next stage takes data again. Only for a stage that holds output back. @returns false: it is still blocked */
  drained?(): boolean
}

/** All hooks are optional, and are called without `this`. */
export interface Filter {
  /** The filter reads `Exchange.variables`. */
  readonly usesVariables?: boolean
  /** Every request, even one that is rejected before the filters run. @param head undefined: it could not be parsed */
  readonly onArrival?: (exchange: Exchange, head: Head | undefined) => void
  /** Runs once per request, however many members are tried. @returns one of `Verdict` */
  readonly onRequestHead?: (exchange: Exchange, head: Head) => number
  /** Wraps the request body, or declines. Retries replay the filter's output. */
  readonly requestBody?: (exchange: Exchange, head: Head, next: BodyStream) => BodyFilter | undefined
  /** The request has a member, and its body is complete. @param body undefined: it exceeded the replay buffer */
  readonly onForwarded?: (exchange: Exchange, head: Head, body: Buffer | undefined) => void
  /** The final response of a member. Responses that lead to a retry never get here. */
  readonly onResponseHead?: (exchange: Exchange, head: Head) => void
  /** Wraps the response body, or declines. */
  readonly responseBody?: (exchange: Exchange, head: Head, next: BodyStream) => BodyFilter | undefined
  /** A response of Haechi itself: fields can only be added. @param failed it reports an error */
  readonly onLocalReply?: (exchange: Exchange, head: Head, failed: boolean) => void
  /** Exactly once per request, however it ends, even if an earlier filter has replied. */
  readonly onFinish?: (exchange: Exchange, code: ErrorCode | '') => void
}

/** One route of the table that is being applied. */
export interface FilterContext {
  readonly runtime: Runtime
  readonly listener: ListenerRuntime
  readonly upstreams: Upstreams
  /** Undefined: the listener's default, for requests that match no route. */
  readonly route: RoutePlan | undefined
  /** The pools that the route sends requests to. */
  readonly pools: readonly PoolRuntime[]
}

/** Makes the filter for a route. @returns undefined: the route does not use it, and it costs nothing */
export type FilterFactory = (context: FilterContext) => Filter | undefined

type Hook = Exclude<keyof Filter, 'usesVariables'>
export type FilterChain = { readonly [H in Hook]: readonly NonNullable<Filter[H]>[] } & { usesVariables: boolean }

/** Requests pass the filters in their order, responses in reverse. Arrays of functions keep property lookups out of the loops. */
export function compileFilters(factories: readonly FilterFactory[], context: FilterContext): FilterChain {
  const filters = factories.flatMap((factory) => factory(context) ?? [])
  const hooks = <H extends Hook>(hook: H): NonNullable<Filter[H]>[] =>
    filters.map((filter) => filter[hook]).filter((one): one is NonNullable<Filter[H]> => one !== undefined)
  return {
    usesVariables: filters.some((filter) => filter.usesVariables === true),
    onArrival: hooks('onArrival'),
    onRequestHead: hooks('onRequestHead'),
    // Body stages are built from the receiver back to the sender.
    requestBody: hooks('requestBody').reverse(),
    onForwarded: hooks('onForwarded'),
    onResponseHead: hooks('onResponseHead').reverse(),
    responseBody: hooks('responseBody'),
    onLocalReply: hooks('onLocalReply').reverse(),
    onFinish: hooks('onFinish'),
  }
}

/** The filter stages of one body. Once closed, it drops whatever a stage still writes. */
export class BodyChain implements BodyStream {
  /** Where the sender writes. */
  first: BodyStream = this
  readonly #stages: BodyFilter[] = []
  #sink: BodyStream | undefined

  /** @returns undefined: every filter has declined. Otherwise the head no longer states a length. */
  static of(
    hooks: FilterChain['responseBody'],
    exchange: Exchange,
    head: Head,
    sink: BodyStream,
  ): BodyChain | undefined {
    const chain = new BodyChain()
    for (const hook of hooks) {
      const stage = hook(exchange, head, chain.first)
      if (stage !== undefined) chain.#stages.push((chain.first = stage))
    }
    if (chain.#stages.length === 0) return undefined
    chain.#sink = sink
    head.removeLength()
    return chain
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    return this.#sink?.data(bytes, start, end, last) ?? false
  }

  trailers(fields: Buffer): void {
    this.#sink?.trailers(fields)
  }

  /** The receiver has drained. @returns whether the sender may go on */
  drained(): boolean {
    return this.#stages.every((stage) => stage.drained?.() ?? true) && this.#sink !== undefined
  }

  close(): void {
    this.#sink = undefined
  }
}
