/** Opens and closes the disk tier as the document says, and lets it serve once it has applied the purges it missed. */
import { join, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Message } from '../../../../messages/message.ts'
import { standaloneCacheDirectory } from '../../../services/cache-directory.ts'
import type { ServiceContext } from '../../../services/context.ts'
import type { CacheChannel } from '../filter/channel.ts'
import { Phase, Signal } from '../filter/disk/protocol.ts'
import type { Entries } from '../filter/store/entries.ts'
import { cacheMessages } from '../messages/en.ts'
import { diskLimitsOf, minIndexBytes, type DiskSettings } from '../values.ts'
import { lastPurgeOf, purgeEverything, purgesAfter, type Purge } from './purge-log.ts'
import { maxDescriptors } from './disk/descriptors.ts'
import { OpenDisk } from './disk/open-disk.ts'
import { statusOf, type DiskStatus } from './disk/status.ts'

const reopenMs = 10_000
const barrierRetryMs = 200
const lockWaitMs = 2
const maxEarlyPurges = 1000

interface Owner {
  /** `state` has changed. */
  publish(): void
  purge(entries: Entries, purges: readonly Purge[]): Promise<void>
}

export class DiskTier {
  readonly #context: ServiceContext
  readonly #owner: Owner
  #settings: (ReturnType<typeof diskLimitsOf> & { readonly directory: string }) | undefined
  #disk: OpenDisk | undefined
  /** Purges since the start, which the entries that were not loaded yet have missed. */
  #earlyPurges: Purge[] = []
  #failure = { error: '', untilMs: 0 }
  #getsPurges = false
  #loggedState = 'ready'

  constructor(context: ServiceContext, owner: Owner) {
    this.#context = context
    this.#owner = owner
  }

  get state(): CacheChannel['state']['disk'] {
    return this.#disk && { memory: this.#disk.memory, maxObjectBytes: this.#settings!.maxObjectBytes }
  }

  /** @param hasCached the cache has been in use, so files that are opened only now have missed its invalidations */
  configure(given: DiskSettings | undefined, hasCached: boolean): void {
    const before = this.#settings
    const next = given && { ...diskLimitsOf(given), directory: resolve(given.directory ?? this.#defaultDirectory()) }
    this.#settings = next
    if ((before === undefined) !== (next === undefined))
      this.#context.proxy.reserveDescriptors(next === undefined ? -maxDescriptors() : maxDescriptors())
    if (before?.directory !== next?.directory || before?.indexBytes !== next?.indexBytes) {
      void this.#close(true)
      if (next !== undefined) this.#open(hasCached)
    } else if (next !== undefined) this.#disk?.setLimits(next)
  }

  #defaultDirectory(): string {
    const { cluster } = this.#context
    return cluster === undefined ? standaloneCacheDirectory() : join(cluster.directory, 'cache')
  }

  #open(startsEmpty: boolean): void {
    const { cluster, channels, configurationFile = '' } = this.#context
    const limits = this.#settings!
    const { directory, indexBytes } = limits
    const identity =
      cluster === undefined ? configurationFile : Buffer.from(this.#context.key('cache-disk')).toString('hex')
    const onFailure = (error: string): void => this.#fail(error)
    try {
      this.#disk = new OpenDisk({
        directory,
        identity,
        limits,
        startsEmpty,
        indexBytes,
        workers: channels.workers,
        onFailure,
      })
      void this.#catchUp(this.#disk)
    } catch (error) {
      this.#fail((error as Error).message)
    }
  }

  async #catchUp(disk: OpenDisk): Promise<void> {
    const { cluster } = this.#context
    const savedPurge = await disk.loaded
    // The node's own log lacks the purges from the time when it was down.
    while (this.#disk === disk && (await cluster?.readBarrier())?.ok === false) await delay(barrierRetryMs)
    if (this.#disk !== disk) return
    this.#getsPurges = true
    const records = cluster?.state().records('cache-purges')
    const lastPurge = lastPurgeOf(records)
    let purges = records === undefined ? [] : purgesAfter(records, savedPurge)
    while (this.#disk === disk && purges.length + this.#earlyPurges.length > 0) {
      await this.#owner.purge(disk.entries, [...purges, ...this.#earlyPurges.splice(0)])
      purges = []
    }
    if (this.#disk !== disk) return
    disk.setSignal(Signal.phase, Phase.ready)
    await disk.save(lastPurge)
  }

  /** For a purge that is not in the replicated log, before it runs. */
  notePurge(purge: Purge): void {
    if (this.#disk === undefined || this.#disk.phase === Phase.ready) return
    if (this.#earlyPurges.push(purge) > maxEarlyPurges) this.#earlyPurges = [purgeEverything]
  }

  /** Runs `scan`, which purges the memory and then the index. @param lastPurge the newest one that is then applied */
  async purge(scan: (index: Entries | undefined) => Promise<void>, lastPurge: string): Promise<void> {
    const disk = this.#disk
    const wasReady = disk?.phase === Phase.ready
    disk?.setSignal(Signal.purging, 1)
    // A start replays old purges, which the files have seen already. `#catchUp` applies the others.
    await scan(this.#getsPurges ? disk?.entries : undefined)
    disk?.setSignal(Signal.purging, 0)
    if (!wasReady || disk.isStalled) return
    const saved = disk.save(lastPurge)
    // A cluster node can repeat the purge from the log after a crash.
    if (this.#context.cluster === undefined) await saved
  }

  workerEnded(worker: number): void {
    if (this.#disk?.entries.blocks.isLockedBy(worker) === true) this.#fail('a worker ended while it changed the index')
  }

  #fail(error: string): void {
    this.#failure = { error, untilMs: performance.now() + reopenMs }
    void this.#close(true)
    this.#owner.publish()
  }

  everySecond(): void {
    if (this.#settings === undefined) return
    const { state, error } = this.status()!
    if (state !== 'loading' && state !== this.#loggedState) {
      const { directory } = this.#settings
      this.#context.log(
        state === 'ready' ? 'info' : 'warn',
        `the disk cache in ${directory} is ${state}${error && `: ${error}`}`,
      )
      this.#loggedState = state
    }
    if (this.#disk !== undefined || performance.now() < this.#failure.untilMs) return
    this.#open(true)
    this.#owner.publish()
  }

  /** Lets the index take at most `roomBytes` more memory. */
  limitGrowth(roomBytes: number): void {
    const blocks = this.#disk?.entries.blocks
    if (blocks?.lock(lockWaitMs) !== true) return
    blocks.setCapacity(Math.max(minIndexBytes, blocks.touchedBytes + Math.max(0, roomBytes)))
    blocks.unlock()
  }

  status(): DiskStatus | undefined {
    return this.#settings && statusOf(this.#disk, this.#settings.maxBytes, this.#failure.error)
  }

  problems(): Message[] {
    const status = this.status()
    if (status?.state === 'unavailable') return [cacheMessages.diskUnavailable({ error: status.error })]
    if (status?.state === 'stalled') return [cacheMessages.diskStalled()]
    return status?.state === 'full' ? [cacheMessages.diskFull()] : []
  }

  async #close(removesFiles: boolean): Promise<void> {
    const disk = this.#disk
    this.#disk = undefined
    this.#earlyPurges = []
    this.#getsPurges = false
    await disk?.close(removesFiles)
  }

  stop(): Promise<void> {
    this.#settings = undefined
    return this.#close(this.#earlyPurges.length > 0)
  }
}
