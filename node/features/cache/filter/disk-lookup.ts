/** The disk tier's decision for a request that has found no response in memory. */
import { extentShare } from '../values.ts'
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { Head, Method } from '../../../traffic/proxy/http/message/head.ts'
import { servedStatus } from './cache-status.ts'
import { DiskResponse, unpackIndexed } from './disk-response.ts'
import { chunkBytes } from './disk/chunks.ts'
import { unlessGuessed } from './disk/guessed-entries.ts'
import { promote } from './disk/promotion.ts'
import { locationOf, type Location } from './disk/protocol.ts'
import type { WorkerDisk } from './disk/worker-disk.ts'
import { ByteRange, conditionNames } from './policy/conditions.ts'
import type { CacheRules } from './rules.ts'
import { Counter } from './store/blocks.ts'
import { Time } from './store/entries.ts'
import type { Waited } from './wait-limit.ts'
import type { WorkerCache } from './worker-cache.ts'

/** With `served` and `paused`, the results of the lookup in memory have been given back. */
export const OnDisk = { served: -2, paused: -1, nothing: 0 } as const

/** Repeats the whole lookup for the paused request with this id. */
export type Retry = (
  exchange: FilterExchange,
  id: number,
  cache: WorkerCache,
  rules: CacheRules,
  waited: Waited,
) => void

const pollMs = 20
const range = new ByteRange()
const scratchHead = new Head()

/**
 * Goes on from the results of `Store.lookup` in memory.
 * @returns one of `OnDisk`, or an expired entry of the index, pinned
 */
export function lookUpOnDisk(
  exchange: FilterExchange,
  head: Head,
  cache: WorkerCache,
  rules: CacheRules,
  waited: Waited | undefined,
  retry: Retry,
): number {
  const { store } = cache
  const disk = cache.disk!
  const { index, reader } = disk
  const pause = (): (() => void) => {
    const { id } = exchange
    const next = waited ?? { sinceMs: performance.now(), timedOut: false, onlyForDisk: true }
    store.discard(store.claim)
    store.release(store.pending)
    return () => retry(exchange, id, cache, rules, next)
  }
  if (!disk.isReady) {
    if (!disk.isStarting) return OnDisk.nothing
    setTimeout(pause(), pollMs)
    return OnDisk.paused
  }
  const nowMs = index.nowMs()
  const isFresh = index.lookup(cache.key, nowMs, false)
  const { pending } = index
  const stored = unlessGuessed(index, index.stored, rules)

  // The memory's claim ends with the head of a large response, so the index collapses the requests for it.
  const isArriving = pending !== 0 && disk.acceptsWrites
  const willBeFresh = isArriving && nowMs < index.entries.time(pending, Time.freshUntil)
  const arrivingMs = willBeFresh ? nowMs - index.entries.time(pending, Time.born) : Infinity
  index.release(pending)
  if (isArriving) {
    const waitedMs = waited === undefined ? 0 : performance.now() - waited.sinceMs
    const wantsWhole = head.method === Method.get && head.find(conditionNames.range) < 0
    const mayServeStale = stored !== 0 && nowMs < index.entries.time(stored, Time.revalidateUntil)
    if (wantsWhole && !mayServeStale && Math.max(arrivingMs, waitedMs) < rules.lockMs) {
      index.release(stored)
      setTimeout(pause(), pollMs)
      return OnDisk.paused
    }
    store.discard(store.claim)
    store.claim = 0
  }
  if (stored === 0) return OnDisk.nothing
  disk.extents.maxBytes = store.blocks.totalBlocks * store.blocks.blockBytes * extentShare

  // The first chunk is read before the head is sent, while a failure can still become a miss, unless its
  // verified copy will be sent.
  const location = locationOf(index.entries, stored)
  const chunk = firstChunk(head, disk, stored, location)
  const sendsCopy =
    isFresh && location.bodyBytes > chunkBytes && range.end > chunkBytes && exchange.client.acceptsFiles === true
  if (chunk >= 0 && !(sendsCopy && disk.extents.hasChunk(location, chunk)) && !reader.readNow(location, chunk)) {
    if (reader.isBusy) {
      index.release(stored)
      return OnDisk.nothing
    }
    const resume = pause()
    reader.readLater(location, chunk, (outcome) => {
      if (outcome === 'corrupt') index.remove(stored)
      index.release(stored)
      resume()
    })
    return OnDisk.paused
  }
  if (!isFresh) return stored

  if (store.claim !== 0 && location.bodyBytes <= cache.maxObjectBytes)
    promote(disk, stored, location, store, store.claim)
  store.discard(store.claim)
  store.release(store.pending)
  store.blocks.count(Counter.hits)
  index.blocks.count(Counter.hits)
  exchange.serve(new DiskResponse(exchange, rules, disk, stored, head, servedStatus.diskHit))
  return OnDisk.served
}

/** -1: the response has no body. */
function firstChunk(request: Head, disk: WorkerDisk, entry: number, { bodyBytes }: Location): number {
  if (request.method !== Method.get || bodyBytes === 0) return -1
  if (bodyBytes <= chunkBytes) return 0
  const status = range.select(request, unpackIndexed(scratchHead, disk, entry), bodyBytes)
  return status === 416 ? -1 : Math.floor(range.start / chunkBytes)
}
