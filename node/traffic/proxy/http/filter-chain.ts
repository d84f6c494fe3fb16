/** The filters of one route as one array per hook, and the stages that they put into one body. */
import type { BodyFilter, Filter, FilterContext, FilterExchange, ChainEntry, RemainingHooks } from './filter.ts'
import type { Head } from './message/head.ts'
import type { BodyStream } from './stream.ts'

type Hook = Exclude<keyof Filter, 'usesVariables' | 'choosesPool' | 'onlyWithoutLength' | 'rules'>
type ServingHook = 'onRequestHead' | 'replaceResponse' | 'replaceFailure'

/** Where a served response enters the chain: the first index for `onResponseHead`, the limit for `responseBody`. */
export interface EntryPoint {
  readonly headFrom: number
  readonly bodyTo: number
}

export type FilterChain = { readonly [H in Hook]: readonly NonNullable<Filter[H]>[] } & {
  /** One entry point for each hook of that name. */
  readonly [H in ServingHook as `${H}Entries`]: readonly EntryPoint[]
} & {
  usesVariables: boolean
  /** The chain for a request whose body has no length, if that differs. It is built at the first call. */
  readonly withoutLength: (() => FilterChain) | undefined
  /** One list for each `onRequestHead` hook. */
  readonly rules: readonly NonNullable<Filter['rules']>[]
}

/** Shared by all routes without filters. */
const emptyChain = chainOf([])

/** Requests pass the filters in order, responses in reverse. Function arrays avoid property lookups in the loops. */
export function compileFilters(factories: readonly ChainEntry[], context: FilterContext): FilterChain {
  let current = context
  const filters = factories.flatMap((factory) => {
    const filter = factory(current)
    if (Array.isArray(filter)) return filter
    if (filter?.choosesPool === true) current = { ...context, hasOtherPools: true }
    return filter ?? []
  })
  const usual = filters.filter((filter) => filter.onlyWithoutLength !== true)
  if (usual.length === filters.length) return filters.length === 0 ? emptyChain : chainOf(filters)
  let withoutLength: FilterChain | undefined
  return chainOf(usual, () => (withoutLength ??= chainOf(filters)))
}

/** The variant of a route's chain that this request passes. */
export function chainFor(chain: FilterChain, head: Head | undefined): FilterChain {
  return head?.chunked === true ? (chain.withoutLength?.() ?? chain) : chain
}

/** The chain of one rerouted request: the hooks that remain of its earlier routes come before all filters. */
export function withRemaining(chain: FilterChain, remaining: readonly RemainingHooks[]): FilterChain {
  const { requestBody, onResponseHead, onLocalReply, onFinish } = chainOf(remaining)
  return {
    ...chain,
    requestBody: [...chain.requestBody, ...requestBody],
    onResponseHead: [...chain.onResponseHead, ...onResponseHead],
    onLocalReply: [...chain.onLocalReply, ...onLocalReply],
    onFinish: [...onFinish, ...chain.onFinish],
    onReroute: [...remaining.map((hooks) => () => hooks), ...chain.onReroute],
  }
}

function chainOf(filters: readonly Filter[], withoutLength?: () => FilterChain): FilterChain {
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
    withoutLength,
    rules: filters.filter((filter) => filter.onRequestHead !== undefined).map((filter) => filter.rules ?? []),
    onArrival: hooks('onArrival'),
    onRequestHead: hooks('onRequestHead'),
    checkClient: hooks('checkClient'),
    // Body stages are built from the receiver back to the sender.
    requestBody: hooks('requestBody').reverse(),
    onReroute: hooks('onReroute'),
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
  /** A spare object, left from a body that every filter declined. */
  static #unused: BodyChain | undefined
  /** Where the sender writes. */
  first: BodyStream = this
  /** These flags are true if they are true of every stage: see `BodyFilter`. */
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
    exchange: FilterExchange,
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

  /** The receiver has drained. @returns whether the sender may continue */
  drained(): boolean {
    return this.#stages.every((stage) => stage.drained?.() ?? true) && this.#sink !== undefined
  }

  close(): void {
    this.#sink = undefined
  }
}
