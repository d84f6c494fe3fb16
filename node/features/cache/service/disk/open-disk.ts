/** The shared memory and the threads for one directory, as the main thread sees them. It makes no file call itself. */
import { randomInt, randomUUID } from 'node:crypto'
import { isRunnable, threadsNamed } from '../../../../../libc/scheduler.ts'
import { Thread } from '../../../../base/threads/thread.ts'
import { sharedClockMs } from '../../../../traffic/proxy/shared/clock.ts'
import {
  channelName,
  Phase,
  readerThreads,
  Signal,
  stalledSeconds,
  type DiskMemory,
  type ExtentMemory,
} from '../../filter/disk/protocol.ts'
import { allocateExtents } from '../../filter/disk/verified-extents.ts'
import { Entries } from '../../filter/store/entries.ts'
import type { FromWriter, SpaceLimits, ToWriter, WriterData, WriterStatus } from './messages.ts'

/** Nothing on the main thread waits longer for the disk. */
const waitMs = 2000
const changedSlots = 2 ** 20
const readerScript = new URL('../disk-reader-thread.ts', import.meta.url)
const resourceLimits = { maxYoungGenerationSizeMb: 4 }
let extents: ExtentMemory | undefined

interface Options extends Omit<WriterData, 'memory'> {
  readonly workers: number
  readonly indexBytes: number
  /** A thread has ended. */
  onFailure(error: string): void
}

export class OpenDisk {
  readonly memory: DiskMemory
  readonly entries: Entries
  /** Resolves with the id of the last purge in the files, when the index is loaded and all threads listen. */
  readonly loaded: Promise<string>
  status: WriterStatus = { usedBytes: 0, evictions: 0, writeErrors: 0, isFull: false, error: '' }
  readonly #writer: Thread<ToWriter, FromWriter>
  readonly #readers: Thread[] = []
  readonly #writerThread = threadsNamed('cache-writer')
  /** The heartbeat after which the writer was found blocked. */
  #blockedAfter: number | undefined
  readonly #saving: (() => void)[] = []

  constructor({ workers, indexBytes, onFailure, ...data }: Options) {
    const memory = (this.memory = allocate(workers, indexBytes))
    this.entries = new Entries(memory.index, memory.index.workers)
    const onError = (error: Error): unknown => this.phase !== Phase.closed && onFailure(error.message)
    const loaded = Promise.withResolvers<string>()
    this.#writer = new Thread(new URL('../disk-writer-thread.ts', import.meta.url), {
      name: 'cache-writer',
      workerData: { ...data, memory } satisfies WriterData,
      resourceLimits,
      onError,
      onMessage: (message) => {
        if (message.type === 'status') this.status = message.status
        else if (message.type === 'unavailable') this.status = { ...this.status, error: message.error }
        else if (message.type === 'loaded') loaded.resolve(message.lastPurge)
        else this.#saving.shift()!()
      },
    })
    const listening = Array.from({ length: readerThreads }, (_, thread) => {
      const workerData = Array.from({ length: workers }, (_, worker) => channelName(memory.id, worker, thread))
      const options = { name: 'cache-reader', workerData, resourceLimits, onError }
      return new Promise((onMessage) => this.#readers.push(new Thread(readerScript, { ...options, onMessage })))
    })
    this.loaded = Promise.all(listening).then(() => loaded.promise)
  }

  /** One of `Phase`. */
  get phase(): number {
    return Atomics.load(this.memory.signals, Signal.phase)
  }

  get isStalled(): boolean {
    const seconds = Math.max(this.memory.openedMs / 1000, Atomics.load(this.memory.signals, Signal.heartbeat))
    if (sharedClockMs(performance.now()) / 1000 - seconds < stalledSeconds) return false
    if (!isRunnable(this.#writerThread)) this.#blockedAfter = seconds
    return this.#blockedAfter === seconds
  }

  setSignal(signal: number, value: number): void {
    Atomics.store(this.memory.signals, signal, value)
  }

  setLimits(limits: SpaceLimits): void {
    this.#writer.post({ type: 'limits', limits })
  }

  /** Makes the removals so far durable. */
  save(lastPurge: string): Promise<void> {
    this.#writer.post({ type: 'save', lastPurge })
    return briefly(new Promise<void>((resolve) => this.#saving.push(resolve)))
  }

  close(removesFiles: boolean): Promise<void> {
    this.setSignal(Signal.phase, Phase.closed)
    if (removesFiles) this.entries.blocks.retire()
    for (const reader of this.#readers) void reader.stop()
    this.#writer.post({ type: 'stop', removesFiles })
    return briefly(this.#writer.exited)
  }
}

function allocate(workers: number, indexBytes: number): DiskMemory {
  return {
    id: randomUUID(),
    index: {
      buffer: new SharedArrayBuffer(indexBytes - (indexBytes % 8)),
      workers: workers + 1,
      seeds: [randomInt(2 ** 31), randomInt(2 ** 31)],
      isDiskIndex: true,
    },
    signals: new Int32Array(new SharedArrayBuffer(4 * Object.keys(Signal).length)),
    changed: new Uint8Array(new SharedArrayBuffer(changedSlots)),
    openedMs: sharedClockMs(performance.now()),
    extents: (extents ??= allocateExtents()),
  }
}

async function briefly(work: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined
  await Promise.race([work, new Promise((resolve) => (timer = setTimeout(resolve, waitMs)))])
  clearTimeout(timer)
}
