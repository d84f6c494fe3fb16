/** What a filter is, and what it may do with an exchange. See `../filters/README.md`. */
import type { Attempts } from '../pool/attempts.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { Split } from '../runtime/split.ts'
import type { Matcher } from '../route/matcher.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { RuleReply } from '../rules/outcome.ts'
import type { SourceKey } from '../runtime/admission.ts'
import type { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { Finished } from '../telemetry/observer.ts'
import type { ExchangeNote } from '../telemetry/request-note.ts'
import type { FilterRule } from '../telemetry/refusal-record.ts'
import type { BodyCallback, BodyStore, GrowthCallback } from './collected-body.ts'
import type { LocalReply } from './message/errors.ts'
import type { Head } from './message/head.ts'
import type { RequestTrace } from './request-trace.ts'
import type { ServedResponse } from './serving.ts'
import type { BodyStream, Peer, Upstream, Upstreams } from './stream.ts'
import type { Trail } from './trail.ts'
import type { RequestVariables } from './variables.ts'
import type { Policy } from '../route/policy.ts'
import type { AppliedFilter } from '../../../config/filters/resolve.ts'

/** `pause`: the filter calls `FilterExchange.resume` later. `replied`: it has called `reply`, `serve` or `fail`. */
export const Verdict = { continue: 0, pause: 1, replied: 2 } as const

/** A request and its response, as filters see them. The object is reused for the client's next request. */
export interface FilterExchange {
  /** Changes with every request. Note it before waiting for anything. */
  readonly id: number
  /** Set `lastExchange` to close the connection after this response. */
  readonly client: Peer & { lastExchange: boolean; readonly addressText: string; readonly acceptsFiles?: boolean }
  /** An index into the listener's routes; -1: its default. */
  readonly route: number
  /** One of `Method`. */
  readonly method: number
  readonly hasBody: boolean
  readonly isGrpc: boolean
  /** `performance.now()` at the start of the request. */
  readonly arrivedMs: number
  /** In a request filter: when the request left a queue or delay, or else `arrivedMs`. Rates count by this time. */
  chosenMs: number
  readonly maxHeadBytes: number
  /** The response comes from a filter, not from a member. */
  readonly served: boolean
  /** The exchange is paused, or has passed the request filters, and has not ended. */
  readonly isInProgress: boolean
  /** Set where a filter of the route has `usesVariables`. */
  readonly variables: RequestVariables | undefined
  /** The route's action. `matcher` holds the normalized path while `onRequestHead` hooks run. */
  readonly action: { readonly matcher: Matcher; readonly serverIdleMs: number; readonly split: Split | undefined }
  /** The pool and the member, once the request has passed all filters. */
  readonly attempts: Attempts
  /** The pool's member that was tried last, even if a filter has replaced its response; -1: none. */
  readonly member: number
  /** The request's part of the access-log record; undefined: it is not logged. */
  readonly note: ExchangeNote | undefined
  /** Takes the reason for a refusal, which operators see under its reference id. */
  readonly trail: Pick<Trail, 'explain' | 'waive' | 'head' | 'detail'>
  /** Set while the request is recorded for export as spans. */
  trace: RequestTrace | undefined
  /** The client's key in rate limits, computed once. */
  source: SourceKey | undefined
  /** Replaces the key that the pool would take from the request, for its session table and for hash balancing. */
  persistenceKey: Buffer | undefined
  /** After `choosePool`: the pools of the route's split that the client has left, as `Split.leftPools` has them. */
  readonly leftPools: number
  /** For `ExchangeSlot`. */
  slots: unknown[] | undefined
  /** Set it to read the rest of the member's response after an abort. @returns whether the filter took the codec */
  adoptResponse: ((code: ErrorCode | '', upstream: Upstream) => boolean) | undefined

  /** The head of the request with this `id` while it is paused; undefined: that exchange has ended or continued. */
  pausedHead(id: number): Head | undefined
  /** The same head, for a filter that is about to return `Verdict.pause`. */
  retainHead(head: Head): Head
  /** The head as a copy whose bytes rules may edit. Without a pause, it is valid only until it is forwarded. */
  editableHead(head: Head): Head
  /** Continues with the next filter, in a later turn than the pause. Does nothing if that exchange has ended. */
  resume(id: number): void
  /**
   * Reads the request body until it ends or exceeds `limit` bytes, and then calls back once, with the exchange paused.
   * Call it while paused, or in `onRequestHead` before returning `Verdict.pause`. No callback comes after the end.
   */
  collectBody(limit: number, callback: BodyCallback, onGrowth?: GrowthCallback): void
  /**
   * In a later turn than that callback: writes the collected bytes and the rest of the body to `store`. After `resume`,
   * the store sends the body through the stages of all filters. No later filter may collect it.
   */
  storeBody(store: BodyStore): void

  /**
   * Ends the exchange with a local reply.
   * @param code empty if the reply is no error
   * @param lines fields for this request alone, as valid lines of `name: value` and CRLF
   */
  reply(reply: LocalReply, code?: ErrorCode | '', lines?: Uint8Array): void
  /** Ends the exchange with the error response for a code or, once a response has begun, with a reset. */
  fail(code: ErrorCode): void
  /** Ends the exchange with a reset of the client's stream or connection. */
  resetClient(code: ErrorCode): void
  /** The same as a configured action, which is no error. @param status for the log and the metrics */
  closeWithoutReply(status: number): void
  /** Serves a response in place of a member: while paused, or in `onRequestHead` before `Verdict.replied`. */
  serve(response: ServedResponse): void
  /** Call after `ServedResponse.read` has returned false. Does nothing if that exchange has ended. */
  continueServing(id: number): void

  /** Call when a request body stage that applied its own backpressure accepts data again. */
  resumeRequest(): void
  /** The same for a response body stage. */
  resumeResponse(): void
  /** Call with such backpressure if an earlier stage may write in a later turn, when no codec sees the result. */
  pauseResponse(): void
  /** While on, the member is read even if the client is full: the first body stage keeps what it cannot pass on. */
  readAhead(on: boolean): void
  /** Restarts the idle timeout. */
  onProgress(): void

  /**
   * Continues as if the request had come with this target and host: all filters of the route that then matches run.
   * Only for filters after the guards. Return its result from `onRequestHead`, or call it in place of `resume`.
   * @param target with the query; undefined: unchanged
   */
  reroute(head: Head, target: Uint8Array | undefined, host?: Uint8Array): number
  /**
   * The same for the head from `editableHead`, once rules have edited it.
   * @param route the request keeps this route, whose filters run again for the guards that its site now adds
   */
  reenter(head: Head, route?: RoutePlan): number
  /** The later filters get the head from `editableHead`. Return the result from `onRequestHead`. */
  continueWith(head: Head): number
  /** The reply of a listener's rule. It is sent once the guards have passed. */
  readonly ruleReply: RuleReply | undefined
  /** How often `reroute` was called, and the routes that the request has left; undefined is the listener's default. */
  readonly reroutes: number
  readonly earlierRoutes: readonly (RoutePlan | undefined)[]
  /** The site policy that the request has passed on those routes. */
  readonly earlierPolicy: Policy | undefined
  /**
   * Overrides the route's pool, also after `reroute`. Only for a filter with `choosesPool`.
   * @param member an index into the pool's members. It is used if it is available; otherwise the pool balances.
   */
  usePool(pool: PoolRuntime, member?: number): void
  readonly chosenPool: PoolRuntime | undefined
  /** The member index from `usePool`; -1: none. */
  readonly chosenMember: number

  /** Chooses one of the route's pools, as for forwarding. For a new client, each call takes a turn of a split. */
  choosePool(head: Head): PoolRuntime | undefined
  /** The index of the member of `pool` to which the client has a private connection; -1: none. */
  pinnedMember(pool: PoolRuntime | undefined): number
}

/** At its start and its end, filters also see what is counted and logged of an exchange. */
export type ObservedExchange = FilterExchange & Finished & { note: ExchangeNote | undefined }

/** A filter's stage in a body. */
export interface BodyFilter extends BodyStream {
  /** The head's length stays true: the stage only observes, or its filter has called `Head.setLength`. */
  readonly keepsLength?: boolean
  /** `data` never writes to another connection, so the response head may wait and share a write with its output. */
  readonly sharesHeadWrite?: boolean
  /** The next stage takes data again. Only for a stage that holds output back. @returns false: it is still blocked */
  drained?(): boolean
}

/** All hooks are optional, and are called without `this`. */
export interface Filter {
  /** The filter reads `FilterExchange.variables`. */
  readonly usesVariables?: boolean
  /** The filter calls `FilterExchange.usePool`. */
  readonly choosesPool?: boolean
  /** Its hooks run only for requests whose body has no length, and cost others nothing. It follows all `rules`. */
  readonly onlyWithoutLength?: boolean
  /** The rules of `onRequestHead`, in order. The explanation of a refused request gives a verdict for each. */
  readonly rules?: readonly FilterRule[]
  /**
   * Every request, even one that is rejected before the filters run.
   * @param head undefined: it could not be parsed
   * @param arrived `head` before the listener's rules; undefined also after a change of route
   */
  readonly onArrival?: (exchange: ObservedExchange, head: Head | undefined, arrived: Head | undefined) => void
  /** Runs once per request, however many members are tried. @returns one of `Verdict` */
  readonly onRequestHead?: (exchange: FilterExchange, head: Head) => number
  /** After a change: why the client of an open tunnel is now refused; empty: it is not. It must have no effects. */
  readonly checkClient?: (exchange: FilterExchange) => ErrorCode | ''
  /** The request leaves the route, whose other hooks will not run. @returns those that this request still needs */
  readonly onReroute?: (exchange: FilterExchange) => RemainingHooks | undefined
  /** Wraps the request body, or declines. Retries replay the filter's output. */
  readonly requestBody?: (exchange: FilterExchange, head: Head, next: BodyStream) => BodyFilter | undefined
  /** The request has a member, and its body is complete. @param body undefined: it exceeded the replay buffer */
  readonly onForwarded?: (exchange: FilterExchange, head: Head, body: Buffer | undefined) => void
  /** Sees a member's final response (not 101) before any `onResponseHead`. @returns a response to serve instead */
  readonly replaceResponse?: (exchange: FilterExchange, head: Head) => ServedResponse | undefined
  /** The pool has failed before a response began, and a 5xx reply is due. @returns a response to serve in its place */
  readonly replaceFailure?: (exchange: FilterExchange, code: ErrorCode) => ServedResponse | undefined
  /** A member's final response, or one that a later filter serves; not one that is retried. It may `reply` instead. */
  readonly onResponseHead?: (exchange: FilterExchange, head: Head) => void
  /** Wraps the response body, or declines. */
  readonly responseBody?: (exchange: FilterExchange, head: Head, next: BodyStream) => BodyFilter | undefined
  /**
   * A response of Haechi itself, whose `head` takes added fields. The filter may `reply` instead.
   * @param failed it reports an error, which is `code`
   * @returns the same reply with fewer fields, if the filter removes some
   */
  readonly onLocalReply?: (
    exchange: FilterExchange,
    head: Head,
    failed: boolean,
    reply: LocalReply,
    code: ErrorCode | '',
  ) => LocalReply | void
  /** Exactly once per request, however it ends, even if an earlier filter has replied. */
  readonly onFinish?: (exchange: ObservedExchange, code: ErrorCode | '') => void
}

export type RemainingHooks = Pick<Filter, 'requestBody' | 'onResponseHead' | 'onLocalReply' | 'onFinish'>

/** One route of the active table. */
export interface FilterContext {
  readonly runtime: Runtime
  readonly listener: ListenerRuntime
  readonly upstreams: Upstreams
  /** Undefined: the listener's default, for requests that match no route. */
  readonly route: RoutePlan | undefined
  /** The sites and paths that apply. A route has its own filters for each policy. */
  readonly policy?: Policy | undefined
  /** The settings that apply to the route with this policy, in the order of the chain. */
  readonly applied: readonly AppliedFilter[]
  /** Set while a guard is made for one entry of `applied`. */
  readonly guard?: AppliedFilter | undefined
  /** The pools that the route sends requests to. */
  readonly pools: readonly PoolRuntime[]
  /** An earlier filter may choose any other pool. */
  readonly hasOtherPools?: boolean
}

/** Makes the filter for a route. @returns undefined: the route does not use it, and it costs nothing */
export type FilterFactory = (context: FilterContext) => Filter | undefined

/** One position in the chain. A guard has a filter there for each owner that sets it. */
export type ChainEntry = (context: FilterContext) => Filter | Filter[] | undefined
