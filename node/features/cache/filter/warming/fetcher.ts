/** Fetches public objects from members into the cache. Each needs a claim, so purges apply as they do to a miss. */
import type { Head } from '../../../../traffic/proxy/http/message/head.ts'
import { ascii } from '../../../../traffic/proxy/http/message/bytes.ts'
import { Subrequest } from '../../../../traffic/proxy/http/subrequest.ts'
import type { PoolRuntime } from '../../../../traffic/proxy/pool/pool.ts'
import { Fill } from '../fill.ts'
import { fieldsOf } from '../policy/fields.ts'
import { Time } from '../store/entries.ts'
import type { CacheHolder } from '../worker-cache.ts'
import type { Outcome } from './channel.ts'
import { AnonymousRequest, type PublicObject } from './public-object.ts'
import type { CachedRoutes } from './routes.ts'

const maxConcurrent = 8
/** The worker may have clients, who wait for one turn at most. */
const checksPerTurn = 16
const timeoutMs = 60_000
const purposeLine = ascii('Haechi-Cache-Warming: 1\r\n')

export class Fetcher {
  readonly #holder: CacheHolder
  readonly #routes: CachedRoutes
  readonly #report: (outcomes: Outcome[]) => void
  readonly #request = new AnonymousRequest()
  readonly #inFlight = new Set<string>()
  readonly #outcomes: Outcome[] = []
  /** The next object is last. */
  #queue: string[] = []
  #requestsLeft = 0

  constructor(holder: CacheHolder, routes: CachedRoutes, report: (outcomes: Outcome[]) => void) {
    this.#holder = holder
    this.#routes = routes
    this.#report = report
  }

  /** Replaces the objects that are still queued. At most `requests` of the new ones are fetched. */
  assign(objects: readonly string[], requests: number): void {
    this.#queue = objects.filter((object) => !this.#inFlight.has(object)).reverse()
    this.#requestsLeft = requests
    this.#advance()
  }

  #advance(): void {
    while (this.#queue.length > 0 && this.#requestsLeft > 0 && this.#inFlight.size < maxConcurrent) {
      if (this.#outcomes.length >= checksPerTurn) {
        setImmediate(() => this.#advance())
        break
      }
      const object = this.#queue.pop()!
      const outcome = this.#warm(object)
      if (outcome === undefined) this.#inFlight.add(object)
      else this.#outcomes.push(outcome)
    }
    if (this.#outcomes.length > 0) this.#report(this.#outcomes.splice(0))
  }

  /** @returns undefined: a request was sent */
  #warm(object: string): Outcome | undefined {
    const described = JSON.parse(object) as PublicObject
    const { current: cache } = this.#holder
    const request = this.#request
    const route = this.#routes.find(described)
    const skipped = { object, result: 'skipped', freshMs: 0 } as const
    if (cache === undefined || route === undefined || !request.load(described, route.rules)) return skipped
    const { store } = cache
    const isFresh = store.lookup(request.key, store.nowMs(), true)
    const { stored, claim, pending } = store
    store.release(pending)
    if (claim === 0) {
      const freshMs = isFresh ? store.entries.time(stored, Time.freshUntil) - store.nowMs() : 0
      store.release(stored)
      return isFresh ? { object, result: 'present', freshMs } : skipped
    }
    const origin = {
      cache,
      rules: route.rules,
      client: request.client,
      pool: route.pool.plan.name,
      authenticated: false,
    }
    request.head.addLines(purposeLine)
    this.#requestsLeft--
    const isSent = fetchInto(new Fill(origin, request.head, stored, claim), route.pool, described.status, () => {
      request.load(described, route.rules)
      const isStored = store.lookup(request.key, store.nowMs(), false)
      const freshMs = isStored ? store.entries.time(store.stored, Time.freshUntil) - store.nowMs() : 0
      store.release(store.stored)
      store.release(store.pending)
      this.#inFlight.delete(object)
      this.#outcomes.push({ object, result: isStored ? 'stored' : 'failed', freshMs })
      // Not inside the callback of the member's connection, which the next request may reuse.
      queueMicrotask(() => this.#advance())
    })
    return isSent ? undefined : { object, result: 'failed', freshMs: 0 }
  }
}

/**
 * Takes over the fill, and closes it. An uncacheable response leaves no hit-for-pass marker, because clients may get
 * another one.
 * @returns false: the pool has refused the request, and `onEnd` is not called
 */
function fetchInto(fill: Fill, pool: PoolRuntime, status: number, onEnd: () => void): boolean {
  const { rules, client } = fill.origin
  const end = (): void => {
    subrequest.cancel()
    fill.close()
    onEnd()
  }
  const isExpected = (head: Head): boolean =>
    head.status === status && fill.lifetimeOf(status, fieldsOf(head)) !== undefined
  const subrequest = new Subrequest(rules.context, client, {
    onHead(head, last) {
      if (head.status === 304 && fill.revalidates) fill.renew(head)
      else if (isExpected(head)) fill.begin(head)
      if (!last && !fill.isStoring) end()
    },
    onData(bytes, start, to) {
      if (!fill.append(bytes, start, to)) end()
    },
    onEnd(code, hadTrailers) {
      if (code === '' && hadTrailers !== true) fill.commit()
      end()
    },
  })
  const head = fill.request.retain()
  fill.setConditions(head)
  if (rules.context.listener.plan.via) head.via = rules.context.runtime.viaFor(head)
  const isSent = subrequest.send(pool, head, { timeoutMs }) === ''
  head.release()
  if (!isSent) fill.close()
  return isSent
}
