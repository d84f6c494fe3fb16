/**
 * Keeps a local copy of a collection: lists it in pages, then follows it by watch requests, and lists it again when the
 * server no longer has the history. See "Efficient detection of changes" in the Kubernetes API concepts.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { backoff } from '../../../../../libc/backoff.ts'
import { kubernetesMessages } from '../../messages/en.ts'
import { causeOf } from '../../../../../messages/message.ts'
import { RefusedStream } from '../../../../observe/budget/refused-stream.ts'
import {
  KubernetesError,
  type Collection,
  type KubernetesClient,
  type KubernetesObject,
  type WatchEvent,
} from './types.ts'

/** `before` is undefined for a new object, and `after` for one that is gone. */
export interface Change<Kept> {
  readonly key: string
  readonly before: Kept | undefined
  readonly after: Kept | undefined
}

export interface ListWatchLimits {
  /** Objects per page. A page is parsed in one go, so a large one delays the event loop. */
  readonly pageSize: number
  readonly maxObjects: number
  /** A watch request lasts between this and twice as long, so that watches do not all restart together. */
  readonly watchSeconds: number
  readonly minBackoffMs: number
  readonly maxBackoffMs: number
}

export interface ListWatchOptions<T, Kept> extends Partial<ListWatchLimits> {
  /** Reduces an object to what is stored. Undefined: the object is ignored. */
  readonly keep: (object: T) => Kept | undefined
  /**
   * Called after every complete list, even an empty one, and after every event. `objects` already has the changes. A
   * list reports every stored object, changed or not.
   */
  readonly onChange: (changes: readonly Change<Kept>[]) => void
  /** Called when `error` changes. Requests are retried until `stop`, and `objects` stays as it was. */
  readonly onError: (error: KubernetesError | undefined) => void
}

type Reader = Pick<KubernetesClient, 'listPage' | 'watch'>

const defaultLimits: ListWatchLimits = {
  pageSize: 100,
  maxObjects: 50_000,
  watchSeconds: 30,
  minBackoffMs: 250,
  maxBackoffMs: 10_000,
}

/** A watch that ends sooner is repeated only after a backoff. */
const minHealthyWatchMs = 1000

/** `NAMESPACE/NAME`, or `NAME` for a cluster-scoped object. */
export const keyOf = ({ metadata: { namespace, name } }: KubernetesObject): string =>
  namespace === undefined ? name : `${namespace}/${name}`

/** Starts at once. Callbacks are never called from the constructor or after `stop`. */
export class ListWatch<T extends KubernetesObject, Kept = T> {
  readonly #client: Reader
  readonly #collection: Collection
  readonly #options: ListWatchOptions<T, Kept> & ListWatchLimits
  readonly #stop = new AbortController()
  #objects = new Map<string, Kept>()
  #isSynced = false
  #error: KubernetesError | undefined
  /** Where the next watch starts. Undefined: a list is needed. */
  #resourceVersion: string | undefined
  #pageSize: number

  constructor(client: Reader, collection: Collection, options: ListWatchOptions<T, Kept>) {
    this.#client = client
    this.#collection = collection
    this.#options = { ...defaultLimits, ...options }
    this.#pageSize = this.#options.pageSize
    void this.#run()
  }

  /** By `keyOf`. Always a complete state of the collection, never some pages of a list. Empty until `isSynced`. */
  get objects(): ReadonlyMap<string, Kept> {
    return this.#objects
  }

  /** Whether a list has ever been completed. */
  get isSynced(): boolean {
    return this.#isSynced
  }

  /** Why `objects` may be out of date. */
  get error(): KubernetesError | undefined {
    return this.#error
  }

  stop(): void {
    this.#stop.abort()
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop
    const { minBackoffMs, maxBackoffMs } = this.#options
    const refused = new RefusedStream()
    for (let failures = 0; !signal.aborted;) {
      let watchStartMs = Infinity
      let failure: KubernetesError | undefined
      try {
        this.#resourceVersion ??= await this.#list()
        await this.#watch(this.#resourceVersion, () => (watchStartMs = performance.now()))
      } catch (error) {
        failure = asFailure(error)
        if (needsList(failure)) this.#resourceVersion = undefined
      }
      const wasHealthy = performance.now() - watchStartMs >= minHealthyWatchMs
      if (wasHealthy) failures = 0
      // Expired history and a closed connection are routine. They are reported when the next attempt fails too.
      const isRoutine = failure?.status === 410 || (wasHealthy && failure?.kind === 'connection')
      if (failure !== undefined && (!isRoutine || failures > 1)) this.#setError(failure)
      const refusedMs = refused.pauseAfter(wasHealthy ? 0 : (failure?.status ?? 0), performance.now())
      if (wasHealthy && failure === undefined) continue
      const backoffMs = backoff(minBackoffMs, failures++, maxBackoffMs) * (0.5 + Math.random() / 2)
      await delay(Math.max(backoffMs, refusedMs, failure?.retryAfterMs ?? 0), undefined, { signal }).catch(
        () => undefined,
      )
    }
  }

  /** Returns the list's resource version. An expired `continue` token fails the whole list, which then starts again. */
  async #list(): Promise<string> {
    const { signal } = this.#stop
    const objects = new Map<string, Kept>()
    const { maxObjects } = this.#options
    let next: string | undefined
    for (let pages = 0; pages <= maxObjects; pages++) {
      const page = await this.#client
        .listPage<T>(this.#collection, { limit: this.#pageSize, next, signal })
        .catch((error: KubernetesError) => {
          if (error.kind === 'tooLarge') this.#pageSize = Math.ceil(this.#pageSize / 4)
          throw error
        })
      signal.throwIfAborted()
      for (const item of page.items) this.#store(objects, keyOf(item), this.#options.keep(item))
      next = page.next
      if (next !== undefined) continue
      this.#replace(objects)
      return page.resourceVersion
    }
    throw tooManyObjects(maxObjects)
  }

  #replace(objects: Map<string, Kept>): void {
    const old = this.#objects
    this.#objects = objects
    this.#isSynced = true
    const keys = new Set([...old.keys(), ...objects.keys()])
    this.#options.onChange([...keys].map((key) => ({ key, before: old.get(key), after: objects.get(key) })))
  }

  #watch(resourceVersion: string, onOpen: () => void): Promise<void> {
    return this.#client.watch<T>(this.#collection, {
      resourceVersion,
      timeoutSeconds: Math.floor(this.#options.watchSeconds * (1 + Math.random())),
      signal: this.#stop.signal,
      onOpen: () => {
        onOpen()
        this.#setError(undefined)
      },
      onEvent: (event) => this.#apply(event),
    })
  }

  #apply({ type, object }: WatchEvent<T>): void {
    if (this.#stop.signal.aborted) return
    if (type !== 'BOOKMARK') {
      const key = keyOf(object)
      const before = this.#objects.get(key)
      const after = type === 'DELETED' ? undefined : this.#options.keep(object)
      this.#store(this.#objects, key, after)
      if (before !== undefined || after !== undefined) this.#options.onChange([{ key, before, after }])
    }
    this.#resourceVersion = object.metadata.resourceVersion
  }

  #store(objects: Map<string, Kept>, key: string, kept: Kept | undefined): void {
    const { maxObjects } = this.#options
    if (kept === undefined) objects.delete(key)
    else if (objects.size >= maxObjects && !objects.has(key)) throw tooManyObjects(maxObjects)
    else objects.set(key, kept)
  }

  #setError(error: KubernetesError | undefined): void {
    if (this.#stop.signal.aborted || error?.message === this.#error?.message) return
    this.#error = error
    this.#options.onError(error)
  }
}

const tooManyObjects = (limit: number): KubernetesError =>
  new KubernetesError('tooLarge', kubernetesMessages.tooManyObjects({ limit }))

const asFailure = (error: unknown): KubernetesError =>
  error instanceof KubernetesError
    ? error
    : new KubernetesError('invalid', kubernetesMessages.processingFailed({ cause: causeOf(error) }))

/**
 * Whether a watch cannot resume after this failure. 410: the version is too old. 504: it is too new, as after a restore
 * of etcd. 404: the API version is no longer served. An unusable event would be sent again.
 */
const needsList = ({ kind, status }: KubernetesError): boolean =>
  kind === 'invalid' || kind === 'tooLarge' || status === 404 || status === 410 || status === 504
