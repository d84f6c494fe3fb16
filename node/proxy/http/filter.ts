/** What a filter is, and how the filters of a route become one array per phase. See `../filters/README.md`. */
import type { PoolRuntime } from '../pool/pool.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import type { ErrorCode } from '../shared/memory.ts'
import type { Exchange } from './exchange.ts'
import type { Head } from './message/head.ts'
import type { ServedResponse } from './serving.ts'
import type { BodyStream, Upstreams } from './stream.ts'

/** `pause`: the filter calls `Exchange.resume` later. `replied`: it has called `Exchange.reply`, `serve` or `fail`. */
export const Verdict = { continue: 0, pause: 1, replied: 2 } as const

/** A filter's stage in a body. */
export interface BodyFilter extends BodyStream {
  /** The head's length stays true: the stage only observes, or its filter has called `Head.setLength`. */
  readonly keepsLength?: boolean
  /** `data` never causes a write to another connection, so the response head may wait and share a write with its output. */
  readonly sharesHeadWrite?: boolean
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
  /** Sees a member's final response (not 101) before every `onResponseHead`. @returns a response to serve in its place */
  readonly replaceResponse?: (exchange: Exchange, head: Head) => ServedResponse | undefined
  /** The pool has failed before a response began, and a 5xx reply is due. @returns a response to serve in its place */
  readonly replaceFailure?: (exchange: Exchange, code: ErrorCode) => ServedResponse | undefined
  /** The final response of a member, or one that a later filter serves. Responses that lead to a retry never get here. */
  readonly onResponseHead?: (exchange: Exchange, head: Head) => void
  /** Wraps the response body, or declines. */
  readonly responseBody?: (exchange: Exchange, head: Head, next: BodyStream) => BodyFilter | undefined
  /** A response of Haechi itself: fields can only be added. @param failed it reports an error */
  readonly onLocalReply?: (exchange: Exchange, head: Head, failed: boolean) => void
  /** Exactly once per request, however it ends, even if an earlier filter has replied. */
  readonly onFinish?: (exchange: Exchange, code: ErrorCode | '') => void
}

/** One route of the active table. */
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
type ServingHook = 'onRequestHead' | 'replaceResponse' | 'replaceFailure'

/** Where a served response enters the chain: it passes `onResponseHead` from one index on, and `responseBody` up to another. */
export interface EntryPoint {
  readonly headFrom: number
  readonly bodyTo: number
}

export type FilterChain = { readonly [H in Hook]: readonly NonNullable<Filter[H]>[] } & {
  /** One for each hook of that name. */
  readonly [H in ServingHook as `${H}Entries`]: readonly EntryPoint[]
} & { usesVariables: boolean }

/** Shared by all routes without filters. */
const emptyChain = chainOf([])

/** Requests pass the filters in their order, responses in reverse. Arrays of functions keep property lookups out of the loops. */
export function compileFilters(factories: readonly FilterFactory[], context: FilterContext): FilterChain {
  const filters = factories.flatMap((factory) => factory(context) ?? [])
  return filters.length === 0 ? emptyChain : chainOf(filters)
}

function chainOf(filters: readonly Filter[]): FilterChain {
  const hooks = <H extends Hook>(hook: H): NonNullable<Filter[H]>[] =>
    filters.map((filter) => filter[hook]).filter((one): one is NonNullable<Filter[H]> => one !== undefined)
  const entries = (hook: ServingHook): EntryPoint[] => {
    const points: EntryPoint[] = []
    let headFrom = hooks('onResponseHead').length
    let bodyTo = 0
    for (const filter of filters) {
      if (filter[hook] !== undefined) points.push({ headFrom, bodyTo })
      if (filter.onResponseHead !== undefined) headFrom--
      if (filter.responseBody !== undefined) bodyTo++
    }
    return points
  }
  return {
    usesVariables: filters.some((filter) => filter.usesVariables === true),
    onArrival: hooks('onArrival'),
    onRequestHead: hooks('onRequestHead'),
    // Body stages are built from the receiver back to the sender.
    requestBody: hooks('requestBody').reverse(),
    onForwarded: hooks('onForwarded'),
    onRequestHeadEntries: entries('onRequestHead'),
    replaceResponse: hooks('replaceResponse').reverse(),
    replaceResponseEntries: entries('replaceResponse').reverse(),
    replaceFailure: hooks('replaceFailure').reverse(),
    replaceFailureEntries: entries('replaceFailure').reverse(),
    onResponseHead: hooks('onResponseHead').reverse(),
    responseBody: hooks('responseBody'),
    onLocalReply: hooks('onLocalReply').reverse(),
    onFinish: hooks('onFinish'),
  }
}

/** The filter stages of one body. Once closed, it drops whatever a stage still writes. */
export class BodyChain implements BodyStream {
  /** Left from a body that no filter wanted. */
  static #unused: BodyChain | undefined
  /** Where the sender writes. */
  first: BodyStream = this
  /** True of every stage: see `BodyFilter`. */
  sharesHeadWrite = true
  readonly #stages: BodyFilter[] = []
  #sink: BodyStream | undefined

  /**
   * Asks the first `count` hooks for stages. Unless all of them keep the length, the head no longer states one.
   * @returns undefined: every filter has declined
   */
  static of(
    hooks: FilterChain['responseBody'],
    count: number,
    exchange: Exchange,
    head: Head,
    sink: BodyStream,
  ): BodyChain | undefined {
    const chain = BodyChain.#unused ?? new BodyChain()
    BodyChain.#unused = undefined
    let keepsLength = true
    for (let i = 0; i < count; i++) {
      const stage = hooks[i]!(exchange, head, chain.first)
      if (stage === undefined) continue
      chain.#stages.push((chain.first = stage))
      if (stage.keepsLength !== true) keepsLength = false
      if (stage.sharesHeadWrite !== true) chain.sharesHeadWrite = false
    }
    if (chain.#stages.length === 0) return void (BodyChain.#unused = chain)
    chain.#sink = sink
    if (!keepsLength) head.removeLength()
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
