/**
 * A successful unsafe request removes what this node has stored for its URL (RFC 9111 §4.4), on any route. WebDAV also
 * changes a Destination, and the contents of collections.
 */
import { concerns } from '../../../config/inheritance/inherit.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { ascii, equalsIgnoreCase } from '../../../traffic/proxy/http/message/bytes.ts'
import { Method, type Head } from '../../../traffic/proxy/http/message/head.ts'
import type { ListenerPlan } from '../../../traffic/proxy/route/table.ts'
import { destinationName, isCopyOrMove, parseReference } from '../../../traffic/proxy/filters/webdav/reference.ts'
import type { Participation } from './forwarded.ts'
import { writeUrl } from './policy/key.ts'
import { QueryFilter } from './policy/query.ts'
import type { WorkerCache } from './worker-cache.ts'

/** `undefined` stands for the whole query. */
export type UrlForms = readonly (QueryFilter | undefined)[]

const copyMethod = ascii('copy')
const formsByPlan = new WeakMap<ListenerPlan, UrlForms>()

/** The ways in which the routes and sites of a listener put a URL into their keys; empty: none of them has a cache. */
export function urlFormsOf(plan: ListenerPlan): UrlForms {
  let forms = formsByPlan.get(plan)
  if (forms === undefined) {
    const levels = [plan, ...plan.routes].map(({ settings }) => settings).filter((level) => concerns(level, 'cache'))
    const ofSites = plan.siteNeeds?.cacheKeys ?? []
    const hasCache = ofSites.length > 0 || levels.some(({ cache }) => isEnabled(cache))
    // A level that has turned the cache off still passes its key on.
    const used = levels.filter(({ cache }) => hasCache && (cache?.enabled !== false || cache.key !== undefined))
    const keys = new Map(
      [...used.map(({ cache }) => ({ key: cache?.key })), ...ofSites].map(({ key }) => [
        JSON.stringify([key?.query, key?.ignoreQuery]),
        key,
      ]),
    )
    formsByPlan.set(plan, (forms = [...keys.values()].map((key) => QueryFilter.of(key))))
  }
  return forms
}

export function isUnsafe(method: number): boolean {
  return method !== Method.get && method !== Method.head && method !== Method.options && method !== Method.trace
}

/** WebDAV's statuses for COPY, MOVE or DELETE. Not 200, which many applications return for any method. */
const subtreeStatuses = new Set([201, 204, 207])

export class Invalidation implements Participation {
  readonly #cache: WorkerCache
  readonly #urls: Buffer[]
  /** The URLs that may be collections, of which all contents have changed. */
  readonly #subtrees: Buffer[] = []
  readonly #cacheStatus: Buffer | undefined

  /** @param cacheStatus undefined: the route has no cache of its own */
  constructor(cache: WorkerCache, request: Head, forms: UrlForms, cacheStatus: Buffer | undefined) {
    const { key } = cache.key
    const urlOf = (query?: QueryFilter): Buffer =>
      Buffer.from(key.subarray(0, Math.max(0, writeUrl(key, request, query))))
    this.#cache = cache
    this.#urls = forms.map(urlOf)
    this.#cacheStatus = cacheStatus
    if (request.method === Method.delete) {
      const url = urlOf()
      if (!url.includes('?')) this.#subtrees.push(url)
    }
    const field = request.find(destinationName)
    const target = field >= 0 && isCopyOrMove(request) ? parseReference(request.valueAt(field))?.target : undefined
    if (target === undefined) return
    const source = urlOf()
    const destination = Buffer.concat([source.subarray(0, source.indexOf('/')), ascii(target)])
    this.#urls.push(destination)
    this.#subtrees.push(destination)
    if (!equalsIgnoreCase(request.buffer, request.start, request.methodEnd, copyMethod)) this.#subtrees.push(source)
  }

  onResponseHead(head: Head): void {
    const urls = head.status < 400 ? this.#urls : []
    const subtrees = subtreeStatuses.has(head.status) ? this.#subtrees : []
    invalidate(this.#cache, urls, subtrees)
    this.#cache.observer?.invalidated(urls, subtrees)
    if (this.#cacheStatus !== undefined) head.addLines(this.#cacheStatus)
  }
}

/** Removes URLs and collections from this node's cache. */
export function invalidate({ store, disk }: WorkerCache, urls: readonly Buffer[], subtrees: readonly Buffer[]): void {
  // Other workers copy responses in both directions, so the disk comes both before and after the memory.
  disk?.invalidate(urls, subtrees)
  for (const url of urls) store.invalidate(url)
  for (const url of subtrees) store.invalidateSubtree(url)
  disk?.invalidate(urls, [])
}
