/**
 * A worker's part of the top lists and the live request view. A request that is neither sampled nor watched costs a
 * countdown and a few comparisons. Only samples and matches become objects, and both are limited per second.
 */
import type { RequestNote } from '../../../observe/access-log/access-line.ts'
import type { Watch, WatchMatches } from '../../../observe/requests/feed.ts'
import { liveRequestsPerSecond } from '../../../observe/requests/limits.ts'
import type { RequestFilter } from '../../../observe/requests/schemas.ts'
import type { ErrorSample, RefusalSample, RequestSample } from '../../../observe/requests/top-lists.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { ListenerPlan } from '../route/table.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import type { RandomWords } from './random-words.ts'
import { refusalCause, RefusalSamples } from './refusal-samples.ts'
import { bytesEqual, hostOf, hostStartsWith, methodOf, pathOf, pathStartsWith } from './request-text.ts'
import { Sampler } from './sampler.ts'
import { isServerError } from './server-error.ts'
import type { Policy } from '../route/policy.ts'

/** The part of `Finished` (observer.ts) that is read here. */
export interface Tapped {
  /** From `RequestTap.sample` when the request arrived. Sessions have none, and are sampled at their end. */
  readonly sampleWeight?: number
  readonly route: number
  readonly action?: { readonly policy: Policy | undefined }
  readonly pool: PoolRuntime | undefined
  readonly member: number
  readonly status: number
  readonly grpcStatus: number
  readonly bytesOut: number
  readonly retries: number
  readonly note: RequestNote | undefined
}

/** What a worker has collected since its previous batch. */
export interface TapBatch {
  readonly requests: readonly RequestSample[]
  readonly errors: readonly ErrorSample[]
  readonly refusals: readonly RefusalSample[]
  readonly matches: readonly WatchMatches[]
}

interface Watcher extends Watch {
  readonly minStatus: number
  readonly maxStatus: number
  requests: WatchMatches['requests'][number][]
  skipped: number
  allowance: number
}

export class RequestTap {
  /** The live view is open, so every request needs an access-log record. */
  isWatched = false
  /** Listeners add the connections that they refuse at accept. */
  readonly refusals: RefusalSamples
  readonly #requestSampler: Sampler
  /** Errors are sampled separately, so that a rare one is counted exactly. */
  readonly #errorSampler: Sampler
  #requests: RequestSample[] = []
  #errors: ErrorSample[] = []
  #watchers: Watcher[] = []
  #secondStartMs = 0

  constructor(random: RandomWords) {
    this.refusals = new RefusalSamples(random)
    this.#requestSampler = new Sampler(random)
    this.#errorSampler = new Sampler(random)
  }

  /** Called when a request arrives. @returns its `sampleWeight`; unless that is 0 the request needs a note */
  sample(): number {
    return this.#requestSampler.next()
  }

  watch(watches: readonly Watch[]): void {
    this.#watchers = watches.map((watch) => this.#watchers.find(({ id }) => id === watch.id) ?? watcherOf(watch))
    this.isWatched = watches.length > 0
  }

  finished(listener: ListenerPlan, what: Tapped, code: ErrorCode | '', client: Uint8Array, totalMs: number): void {
    const weight = what.sampleWeight ?? this.sample()
    const isError = isServerError(what.status, what.grpcStatus, code)
    if (weight > 0) this.#addRequest(listener, what, client, weight, isError)
    if (isError) this.#addError(listener, what, code)
    else if (code !== '' || what.status >= 400) this.#addRefusal(listener, what, code, client)
    if (this.isWatched) this.#match(listener, what, code, client, totalMs, isError)
  }

  #addRequest({ name }: ListenerPlan, { note }: Tapped, client: Uint8Array, weight: number, isError: boolean): void {
    const address = addressOf(client)
    this.#requests.push({ weight, listener: name, client: address, host: hostOf(note), path: pathOf(note), isError })
  }

  #addError({ name }: ListenerPlan, what: Tapped, error: string): void {
    const weight = this.#errorSampler.next()
    if (weight === 0) return
    this.#errors.push({
      weight,
      listener: name,
      pool: poolOf(what),
      member: memberOf(what),
      status: what.status,
      error,
    })
  }

  #addRefusal(
    listener: ListenerPlan,
    { route, status, action }: Tapped,
    code: ErrorCode | '',
    client: Uint8Array,
  ): void {
    const cause = refusalCause(listener, route, code, action?.policy)
    if (cause !== '') this.refusals.add(listener.name, client, cause, status)
  }

  #match(
    listener: ListenerPlan,
    what: Tapped,
    error: string,
    client: Uint8Array,
    totalMs: number,
    isError: boolean,
  ): void {
    const { status, note } = what
    for (const watcher of this.#watchers) {
      const { filter } = watcher
      if (status < watcher.minStatus || status > watcher.maxStatus) continue
      if ((filter.errors === true && !isError) || totalMs < (filter.minMs ?? 0)) continue
      if (!namesMatch(filter, listener, what, client) || !headMatches(filter, note)) continue
      if (watcher.allowance === 0) {
        watcher.skipped++
        continue
      }
      watcher.allowance--
      watcher.requests.push({
        atEpochMs: Date.now(),
        protocol: listener.protocol,
        listener: listener.name,
        client: addressOf(client),
        method: methodOf(note),
        host: hostOf(note),
        path: pathOf(note),
        pool: poolOf(what),
        member: memberOf(what),
        status,
        error,
        isError,
        totalMs: Math.round(totalMs * 1000) / 1000,
        bytesOut: what.bytesOut,
        retries: what.retries,
      })
    }
  }

  /** Called at every sweep. Matches are posted at once; samples alone wake the main thread only once a second. */
  flush(nowMs: number, post: (batch: TapBatch) => void): void {
    const elapsedMs = nowMs - this.#secondStartMs
    const isNewSecond = elapsedMs >= 1000
    if (isNewSecond) {
      this.#secondStartMs = nowMs
      this.#requestSampler.adapt(elapsedMs)
      this.#errorSampler.adapt(elapsedMs)
      this.refusals.adapt(elapsedMs)
      for (const watcher of this.#watchers) watcher.allowance = liveRequestsPerSecond
    }
    const matches: WatchMatches[] = []
    for (const watcher of this.#watchers) {
      const { id, requests, skipped } = watcher
      if (requests.length + skipped === 0) continue
      matches.push({ id, requests, skipped })
      watcher.requests = []
      watcher.skipped = 0
    }
    const samples = this.#requests.length + this.#errors.length + this.refusals.length
    if (matches.length === 0 && (!isNewSecond || samples === 0)) return
    post({ requests: this.#requests, errors: this.#errors, refusals: this.refusals.take(), matches })
    this.#requests = []
    this.#errors = []
  }
}

function watcherOf({ id, filter }: Watch): Watcher {
  const minStatus = Number(filter.status?.replace('xx', '00') ?? 0)
  const maxStatus = Number(filter.status?.replace('xx', '99') ?? 999)
  return { id, filter, minStatus, maxStatus, requests: [], skipped: 0, allowance: liveRequestsPerSecond }
}

const addressOf = (client: Uint8Array): string => Buffer.from(client).toString('latin1')
const poolOf = ({ pool }: Tapped): string => pool?.plan.name ?? ''
const memberOf = ({ pool, member }: Tapped): string => (member < 0 ? '' : (pool?.plan.members[member]?.name ?? ''))

function namesMatch(filter: RequestFilter, listener: ListenerPlan, what: Tapped, client: Uint8Array): boolean {
  return (
    (filter.listener === undefined || filter.listener === listener.name) &&
    (filter.pool === undefined || filter.pool === poolOf(what)) &&
    (filter.member === undefined || filter.member === memberOf(what)) &&
    (filter.client === undefined || bytesEqual(client, client.length, filter.client))
  )
}

function headMatches({ method, host, path }: RequestFilter, note: RequestNote | undefined): boolean {
  if (note === undefined) return method === undefined && host === undefined && path === undefined
  return (
    (method === undefined || bytesEqual(note.bytes, note.methodEnd, method)) &&
    (host === undefined || hostStartsWith(note, host)) &&
    (path === undefined || pathStartsWith(note, path))
  )
}
