/** Owns the cache's memory, applies purges, and reports its state. The workers fill and read it themselves. */
import { randomBytes, randomUUID } from 'node:crypto'
import { totalmem } from 'node:os'
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises'
import type { Message } from '../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { usesOf } from '../../../config/schema/filter-settings.ts'
import { cacheLimitsOf, limitsWithin, poolTag } from '../values.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import type { CacheChannel } from '../filter/channel.ts'
import { QueryFilter } from '../filter/policy/query.ts'
import { Control, Counter, counterNames, type CacheMemory } from '../filter/store/blocks.ts'
import { Entries } from '../filter/store/entries.ts'
import type { Removed } from '../filter/store/purge.ts'
import { type RecordWrite } from '../../../state/records.ts'
import type { Submission } from '../../../state/types.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'
import { addDiskMetrics, readDiskStatus, type DiskStatus } from './disk/status.ts'
import { DiskTier } from './disk-tier.ts'
import { lastPurgeOf, purgeEverything, PurgeLog, trimWrites, type Purge } from './purge-log.ts'
import { poolsInService, switchedPools, type PoolsInService } from './pools-in-service.ts'
import { runPurges } from './purge-run.ts'
import { releaseUnpinned } from './release.ts'

const statusFields = ['maxBytes', 'usedBytes', 'entries', ...counterNames] as const
export type CacheStatus = Record<(typeof statusFields)[number], number> & { disk?: DiskStatus }

const confirmationMs = 3000
/** A lack of memory never takes the cache below this. */
const minCapacityBytes = 4 * 1024 * 1024
/** A cache that was shrunk stays small for this long, so that recurring peaks do not empty it each time. */
const shrunkMs = 600_000
const lockWaitMs = 2
const keptResults = 1000

export class CacheService implements Service {
  readonly #context: ServiceContext
  readonly #channel: ServiceChannel<CacheChannel>
  readonly #disk: DiskTier
  readonly #log = new PurgeLog()
  /** By id, until their scan has ended. */
  readonly #pending = new Map<string, Purge>()
  /** Of the latest purges, by id. */
  readonly #removed = new Map<string, Removed>()
  /** What earlier memories had counted. */
  readonly #countedBefore = counterNames.map(() => 0)
  #store: { readonly memory: CacheMemory; readonly entries: Entries } | undefined
  #generation = 0
  #limits = cacheLimitsOf()
  #queryFilters: readonly QueryFilter[] = []
  #pools: PoolsInService = new Map()
  #scanning: Promise<void> | undefined
  #isTrimming = false
  /** What the memory limit leaves for the cache. */
  #capacityBytes = Infinity
  #shrunk = { toBytes: Infinity, untilMs: 0 }

  constructor(context: ServiceContext) {
    this.#context = context
    this.#channel = context.channels.get<CacheChannel>('cache')
    this.#disk = new DiskTier(context, {
      publish: () => this.#publish(),
      purge: (index, purges) =>
        runPurges(
          index,
          purges.map((purge) => ({ ...purge, removed: { entries: 0, bytes: 0 } })),
          this.#queryFilters,
        ),
    })
    this.#channel.onWorkerEnded = (worker) => {
      this.#disk.workerEnded(worker)
      // Its successor gives back its pins and fills. But under the lock, it may have left a change half done.
      if (this.#store?.entries.blocks.isLockedBy(worker) !== true) return
      context.log('warn', 'the cache was emptied because a worker ended while it changed the cache')
      this.#retire()
      this.#publish()
    }
    context.peers.listen('cache-status', () => this.status())
    context.peers.listen('cache-purged', (_from, id) => typeof id === 'string' && this.#hasApplied(id))
    context.peers.listen('cache-removed', (_from, id) => this.removedBy(String(id)))
  }

  configure(document: EffectiveDocument): void {
    const uses = usesOf(document, 'cache')
    this.#limits = limitsWithin(cacheLimitsOf(document.cacheStore), totalmem())
    const keys = new Map(uses.map(({ settings: { key } }) => [JSON.stringify(key), key]))
    this.#queryFilters = [...keys.values()].flatMap((key) => QueryFilter.of(key) ?? [])
    this.#disk.configure(uses.length === 0 ? undefined : document.cacheStore?.disk, this.#store !== undefined)
    if (uses.length === 0 || this.#store?.memory.buffer.byteLength !== this.#alignedBytes) this.#retire()
    if (uses.length === 0) this.#channel.publish(undefined)
    else this.#publish()
    const before = this.#pools
    this.#pools = uses.length === 0 ? new Map() : poolsInService(document)
    const tags = switchedPools(before, this.#pools).map(poolTag)
    if (tags.length > 0) void this.purgeLocally({ ...purgeEverything, all: false, tags })
  }

  get #alignedBytes(): number {
    return this.#limits.maxBytes - (this.#limits.maxBytes % 8)
  }

  #publish(): void {
    const { workers } = this.#channel
    try {
      if (this.#store === undefined) {
        const seeds = [randomBytes(4).readInt32LE(), randomBytes(4).readInt32LE()] as const
        const memory = { buffer: new SharedArrayBuffer(this.#alignedBytes), workers, seeds }
        this.#store = { memory, entries: new Entries(memory, workers) }
        this.#store.entries.blocks.setCapacity(this.#capacityBytes)
        this.#generation++
      }
      const { maxObjectBytes } = this.#limits
      this.#channel.publish({
        generation: this.#generation,
        memory: this.#store.memory,
        maxObjectBytes,
        disk: this.#disk.state,
      })
    } catch (error) {
      this.#context.log('error', 'the cache is off: cacheStore.maxBytes cannot be allocated', { error })
      this.#channel.publish(undefined)
    }
  }

  #retire(): void {
    const blocks = this.#store?.entries.blocks
    if (blocks === undefined) return
    blocks.retire()
    for (const name of counterNames) this.#countedBefore[Counter[name]]! += blocks.total(Counter[name])
    this.#store = undefined
  }

  // — memory pressure —

  /** Lets the cache take at most `roomBytes` more memory. Beyond that, new entries evict old ones. */
  limitGrowth(roomBytes: number, nowMs: number): void {
    this.#disk.limitGrowth(roomBytes)
    const blocks = this.#store?.entries.blocks
    if (blocks?.lock(lockWaitMs) === false) return
    const ceiling = nowMs < this.#shrunk.untilMs ? this.#shrunk.toBytes : Infinity
    const affordable = (blocks?.touchedBytes ?? 0) + Math.max(0, roomBytes)
    this.#capacityBytes = Math.max(minCapacityBytes, Math.min(ceiling, affordable))
    blocks?.setCapacity(this.#capacityBytes)
    blocks?.unlock()
  }

  /** Replaces the cache with an empty one of half its size. Entries share pages, so evicting some would free little. */
  shrink(nowMs: number): void {
    const entries = this.#store?.entries
    if (entries === undefined || entries.blocks.touchedBytes <= minCapacityBytes) return
    if (!entries.blocks.lock(lockWaitMs)) return
    const { log } = this.#context
    const bytes = entries.blocks.touchedBytes
    this.#shrunk = { toBytes: bytes / 2, untilMs: nowMs + shrunkMs }
    this.#capacityBytes = minCapacityBytes
    this.#retire()
    this.#publish()
    log('warn', 'the cache was emptied because memory is near its limit', { bytes })
    releaseUnpinned(entries).catch((error: unknown) => log('warn', 'the cache’s memory cannot be freed', { error }))
  }

  // — purges —

  stateChanged(): void {
    const records = this.#context.cluster?.state().records('cache-purges')
    if (records !== undefined) for (const [id, purge] of this.#log.news(records)) void this.purgeLocally(purge, id)
  }

  emptyCache(): Promise<void> {
    return this.purgeLocally(purgeEverything)
  }

  /** Purges this node only. Resolves when the entries are gone. */
  purgeLocally(purge: Purge, id: string = randomUUID()): Promise<void> {
    if (this.#store === undefined) return Promise.resolve()
    if (!this.#log.has(id)) this.#disk.notePurge(purge)
    this.#pending.set(id, purge)
    return (this.#scanning ??= this.#scan())
  }

  /** Purges that arrive during a scan share the next one. */
  async #scan(): Promise<void> {
    await nextTurn()
    while (this.#pending.size > 0) {
      this.stateChanged()
      const lastPurge = lastPurgeOf(this.#context.cluster?.state().records('cache-purges'))
      const batch = [...this.#pending]
      for (const id of [...this.#removed.keys()].slice(0, -keptResults)) this.#removed.delete(id)
      const purges = batch.map(([id, purge]) => ({ ...purge, id, removed: { entries: 0, bytes: 0 } }))
      for (const { id, removed } of purges) this.#removed.set(id, removed)
      await this.#disk.purge(async (index) => {
        await runPurges(this.#store?.entries, purges, this.#queryFilters)
        await runPurges(index, purges, this.#queryFilters)
      }, lastPurge)
      for (const [id, purge] of batch) if (this.#pending.get(id) === purge) this.#pending.delete(id)
    }
    this.#scanning = undefined
  }

  /** The command that makes all nodes apply a purge. */
  submissionOf(id: string, purge: Purge): Submission {
    return this.#submission([{ key: id, value: JSON.stringify(purge) }])
  }

  #submission(writes: readonly RecordWrite[]): Submission {
    const actor = this.#context.cluster!.systemActor
    return { kind: 'records', actor, table: 'cache-purges', writes }
  }

  /** What a recent purge has removed on this node; undefined: there was no cache. */
  removedBy(id: string): Removed | undefined {
    return this.#removed.get(id)
  }

  #hasApplied(id: string): boolean {
    this.stateChanged()
    return this.#log.has(id) && !this.#pending.has(id)
  }

  /** Waits a few seconds for all nodes to apply a submitted purge. */
  async confirm(id: string): Promise<{ purged: string[]; pending: string[]; removed: Removed }> {
    const { nodeId, peers } = this.#context
    const nodes = [nodeId, ...peers.otherNodes].sort()
    const purged = new Map<string, unknown>()
    for (const untilMs = performance.now() + confirmationMs; performance.now() < untilMs; await delay(50)) {
      this.stateChanged()
      const [applied, removed] = await Promise.all([peers.query('cache-purged', id), peers.query('cache-removed', id)])
      for (const [node, isApplied] of applied.byNode) if (isApplied === true) purged.set(node, removed.byNode.get(node))
      if (this.#hasApplied(id)) purged.set(nodeId, this.removedBy(id))
      if (nodes.every((node) => purged.has(node))) break
    }
    const total = (field: keyof Removed): number =>
      [...purged.values()].reduce<number>(
        (sum, removed) => sum + (Number((removed as Removed | null)?.[field]) || 0),
        0,
      )
    return {
      purged: nodes.filter((node) => purged.has(node)),
      pending: nodes.filter((node) => !purged.has(node)),
      removed: { entries: total('entries'), bytes: total('bytes') },
    }
  }

  everySecond(): void {
    this.#disk.everySecond()
    if (!this.#isTrimming && this.#context.cluster?.isLeader('even-if-passive') === true) void this.#trim()
  }

  async #trim(): Promise<void> {
    const cluster = this.#context.cluster!
    const writes = trimWrites(cluster.state().records('cache-purges'))
    if (writes.length === 0) return
    this.#isTrimming = true
    // After a failure, the next second tries again.
    await cluster.submit(this.#submission(writes)).catch(() => undefined)
    this.#isTrimming = false
  }

  // — status —

  /** Of this node. `maxBytes` is 0 while no route uses the cache. */
  status(): CacheStatus {
    const blocks = this.#store?.entries.blocks
    const counted = counterNames.map((name) => [
      name,
      this.#countedBefore[Counter[name]]! + (blocks?.total(Counter[name]) ?? 0),
    ])
    const disk = this.#disk.status()
    return {
      maxBytes: blocks === undefined ? 0 : this.#limits.maxBytes,
      usedBytes: blocks === undefined ? 0 : blocks.words[Control.used]! * blocks.blockBytes,
      entries: blocks?.words[Control.entries] ?? 0,
      ...(Object.fromEntries(counted) as Record<(typeof counterNames)[number], number>),
      ...(disk && { disk }),
    }
  }

  async clusterStatus(): Promise<{ nodes: (CacheStatus & { node: string })[]; missing: string[] }> {
    const { nodeId, peers } = this.#context
    const { byNode, missing } = await peers.query('cache-status', null)
    const nodes = [[nodeId, this.status()] as const, ...byNode].map(([node, status]) => {
      const numbers = statusFields.map((name) => [name, Number((status as Partial<CacheStatus> | null)?.[name]) || 0])
      const disk = (status as Partial<CacheStatus> | null)?.disk
      return { node, ...(Object.fromEntries(numbers) as CacheStatus), ...(disk && { disk: readDiskStatus(disk) }) }
    })
    return { nodes: nodes.sort((a, b) => (a.node < b.node ? -1 : 1)), missing: [...missing] }
  }

  metrics(page: Page): void {
    if (this.#store === undefined) return
    const status = this.status()
    if (status.disk !== undefined) addDiskMetrics(page, status.disk)
    page.gauge('haechi_cache_max_bytes', 'Size limit of the cache.', status.maxBytes)
    page.gauge(
      'haechi_cache_capacity_bytes',
      'Size that the memory limit allows the cache now.',
      Math.floor(Math.min(status.maxBytes, this.#capacityBytes)),
    )
    page.gauge('haechi_cache_used_bytes', 'Memory that cache entries occupy.', status.usedBytes)
    page.gauge('haechi_cache_entries', 'Responses in the cache.', status.entries)
    page.counter('haechi_cache_requests_total', 'Requests on routes with a cache, by result.', [
      [{ result: 'hit' }, status.hits],
      [{ result: 'stale' }, status.stale],
      [{ result: 'revalidated' }, status.revalidated],
      [{ result: 'miss' }, status.misses],
      [{ result: 'bypass' }, status.bypasses],
    ])
    page.counter(
      'haechi_cache_collapsed_total',
      'Hits that waited for the response to another request.',
      status.collapsed,
    )
    page.counter('haechi_cache_evictions_total', 'Responses removed from the cache to make room.', status.evictions)
  }

  problems(): Message[] {
    return this.#disk.problems()
  }

  stop(): Promise<void> {
    this.#retire()
    return this.#disk.stop()
  }
}
