/**
 * Extents of large bodies that are in demand, verified once and kept in a memory file that all workers share.
 * sendfile(2) lends its pages to the sockets. The pages of the cache's own files cannot be lent: a write to the file
 * would change bytes that wait in a socket, and an evicted page would block the worker and return unverified.
 */
import { libc } from '../../../../../libc/libc.ts'
import type { FileSink } from '../../../../traffic/proxy/http/serving.ts'
import { lengthOf, type ChunkReader } from './chunk-reader.ts'
import { chunkBytes } from './chunks.ts'
import type { ExtentMemory, Location } from './protocol.ts'

/** The size of a huge page. Freeing only a part of one would zero bytes that a socket still holds. */
export const extentBytes = 2 * 1024 * 1024
const chunksPerExtent = extentBytes / chunkBytes
const maxSlots = 1024
/** An extent is copied at its second request within this time, and freed after as long without one. */
const demandMs = 10_000
const maxCandidates = 8192
const [MFD_CLOEXEC, FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE] = [1, 1, 2]

/** Each worker that is sending from a slot adds 1 to `ready`. One that ends meanwhile only keeps the slot occupied. */
const SlotState = { changing: -1, free: 0, ready: 1 } as const

/** Once per process. The file is never closed, so that no worker can send from a reused descriptor. */
export function allocateExtents(): ExtentMemory {
  const doubles = (): Float64Array => new Float64Array(new SharedArrayBuffer(8 * maxSlots)).fill(-1)
  return {
    file: libc.memfdCreate('haechi-cache-extents', MFD_CLOEXEC),
    states: new Int32Array(new SharedArrayBuffer(4 * maxSlots)),
    keys: doubles(),
    positions: doubles(),
    bodyLengths: doubles(),
    usedMs: doubles(),
  }
}

/** One worker's view. */
export class VerifiedExtents {
  /** The limit for all workers together. Extents beyond it are no longer used, and so expire. */
  maxBytes = 0
  readonly #memory: ExtentMemory
  readonly #reader: ChunkReader
  readonly #nowMs: () => number
  /** The keys of extents that were requested since the last sweep. */
  readonly #candidates = new Set<number>()
  #isSweepScheduled = false

  /** @param nowMs the same on all workers */
  constructor(memory: ExtentMemory, reader: ChunkReader, nowMs: () => number) {
    this.#memory = memory
    this.#reader = reader
    this.#nowMs = nowMs
    // A predecessor of this worker may have left extents.
    this.#scheduleSweep()
  }

  /** Counts a request for an extent, and copies it if that is due. It displaces no other, so a scan costs nothing. */
  request(location: Location, extent: number): void {
    const { file, states } = this.#memory
    const key = location.seed + extent
    if (file < 0 || this.#find(key) >= 0) return
    const slot = states.indexOf(SlotState.free)
    if (slot < 0 || slot >= this.#usableSlots) return
    this.#scheduleSweep()
    if (this.#candidates.delete(key)) this.#copy(slot, location, extent)
    else if (this.#candidates.size < maxCandidates) this.#candidates.add(key)
  }

  /** Sends from `[start, end)` of a body, within one extent. @returns the bytes taken; 0: there is no copy */
  send(sink: FileSink, location: Location, start: number, end: number): number {
    const { file, states, keys, positions, bodyLengths, usedMs } = this.#memory
    const key = location.seed + Math.floor(start / extentBytes)
    const slot = this.#find(key)
    if (slot < 0 || !this.#pin(slot)) return 0
    let sent = 0
    if (keys[slot] === key && positions[slot] === location.position && bodyLengths[slot] === location.bodyBytes) {
      const offset = start % extentBytes
      usedMs[slot] = this.#nowMs()
      sent = sink.sendFile(file, slot * extentBytes + offset, Math.min(end - start, extentBytes - offset))
    }
    Atomics.sub(states, slot, 1)
    return sent
  }

  /** Whether a chunk has a copy. That counts as a use, so the copy stays for the `send` that follows. */
  hasChunk(location: Location, chunk: number): boolean {
    const { states, usedMs } = this.#memory
    const slot = this.#find(location.seed + Math.floor(chunk / chunksPerExtent))
    if (slot < 0) return false
    usedMs[slot] = this.#nowMs()
    return Atomics.load(states, slot) >= SlotState.ready
  }

  get #usableSlots(): number {
    return Math.min(maxSlots, Math.floor(this.maxBytes / extentBytes))
  }

  /** @returns the slot; -1: none */
  #find(key: number): number {
    const { keys } = this.#memory
    for (let slot = 0, end = this.#usableSlots; slot < end; slot++) if (keys[slot] === key) return slot
    return -1
  }

  #changeState(slot: number, from: number, to: number): boolean {
    return Atomics.compareExchange(this.#memory.states, slot, from, to) === from
  }

  #pin(slot: number): boolean {
    const state = Atomics.load(this.#memory.states, slot)
    return state >= SlotState.ready && this.#changeState(slot, state, state + 1)
  }

  #copy(slot: number, location: Location, extent: number): void {
    if (!this.#changeState(slot, SlotState.free, SlotState.changing)) return
    const { file, states, keys, positions, bodyLengths, usedMs } = this.#memory
    const reader = this.#reader
    keys[slot] = location.seed + extent
    for (let i = 0; i < chunksPerExtent; i++) {
      const chunk = extent * chunksPerExtent + i
      const length = lengthOf(location, chunk)
      if (length <= 0) break
      const isCopied =
        reader.readNow(location, chunk) &&
        libc.pwrite(file, reader.buffer, length, slot * extentBytes + i * chunkBytes) === length
      if (!isCopied) return this.#free(slot)
    }
    positions[slot] = location.position
    bodyLengths[slot] = location.bodyBytes
    usedMs[slot] = this.#nowMs()
    Atomics.store(states, slot, SlotState.ready)
  }

  /** Sockets keep the old pages. Unless those have left the file, the slot must not be written again. */
  #free(slot: number): void {
    const { file, states, keys } = this.#memory
    keys[slot] = -1
    if (libc.fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, slot * extentBytes, extentBytes) === 0)
      Atomics.store(states, slot, SlotState.free)
  }

  #scheduleSweep(): void {
    if (!this.#isSweepScheduled) setTimeout(() => this.#sweep(), demandMs).unref()
    this.#isSweepScheduled = true
  }

  #sweep(): void {
    this.#isSweepScheduled = false
    this.#candidates.clear()
    this.#freeUnused(0)
  }

  /** One extent per turn of the event loop. */
  #freeUnused(from: number): void {
    const { states, usedMs } = this.#memory
    const expiredMs = this.#nowMs() - demandMs
    for (let slot = from; slot < maxSlots; slot++) {
      if (usedMs[slot]! <= expiredMs && this.#changeState(slot, SlotState.ready, SlotState.changing)) {
        this.#free(slot)
        return void setImmediate(() => this.#freeUnused(slot + 1))
      }
      if (states[slot]! >= SlotState.ready) this.#scheduleSweep()
    }
  }
}
