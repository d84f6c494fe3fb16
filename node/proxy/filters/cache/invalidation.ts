/** An unsafe request that succeeds removes what this node has stored for its URL (RFC 9111 §4.4), on whatever route. */
import { Method, type Head } from '../../http/message/head.ts'
import type { ListenerPlan } from '../../route/table.ts'
import type { Participation } from './forwarded.ts'
import { writeUrl } from './policy/key.ts'
import { QueryFilter } from './policy/query.ts'
import type { WorkerCache } from './worker-cache.ts'

/** `undefined` stands for the whole query. */
export type UrlForms = readonly (QueryFilter | undefined)[]

const formsByPlan = new WeakMap<ListenerPlan, UrlForms>()

/** The ways in which the routes of a listener put a URL into their keys; empty: none of them has a cache. */
export function urlFormsOf(plan: ListenerPlan): UrlForms {
  let forms = formsByPlan.get(plan)
  if (forms === undefined) {
    const used = [plan, ...plan.routes].flatMap(({ settings }) =>
      settings.cache?.enabled === false ? [] : (settings.cache ?? []),
    )
    const keys = new Map(used.map(({ key }) => [JSON.stringify([key?.query, key?.ignoreQuery]), key]))
    formsByPlan.set(plan, (forms = [...keys.values()].map((key) => QueryFilter.of(key))))
  }
  return forms
}

export function isUnsafe(method: number): boolean {
  return method !== Method.get && method !== Method.head && method !== Method.options && method !== Method.trace
}

export class Invalidation implements Participation {
  readonly #cache: WorkerCache
  readonly #urls: readonly Buffer[]
  readonly #cacheStatus: Buffer | undefined

  /** @param cacheStatus undefined: the route has no cache of its own */
  constructor(cache: WorkerCache, request: Head, forms: UrlForms, cacheStatus: Buffer | undefined) {
    const { key } = cache.key
    this.#cache = cache
    this.#urls = forms.map((query) => Buffer.from(key.subarray(0, Math.max(0, writeUrl(key, request, query)))))
    this.#cacheStatus = cacheStatus
  }

  onResponseHead(head: Head): void {
    if (head.status < 400) for (const url of this.#urls) this.#cache.store.invalidate(url)
    if (this.#cacheStatus !== undefined) head.addLines(this.#cacheStatus)
  }
}
