/** What a worker does near the memory limit. `node/services/memory` measures the pressure. */
import { trimHeap } from '../../../../libc/free-memory.ts'
import type { Transport } from '../transport/transport.ts'
import type { IdleConnections } from '../pool/idle-connections.ts'
import type { WorkerChannels } from './channels.ts'

/** `high`: idle connections are closed. `critical`: new clients are rejected too. */
export const Pressure = { none: 0, high: 1, critical: 2 } as const
export type Pressure = (typeof Pressure)[keyof typeof Pressure]

export interface MemoryChannel {
  readonly state: Pressure
  readonly toWorker: 'collect'
  readonly toService: 'collected'
}

/** The keep-alive timeout of clients under pressure. */
const shortKeepAliveMs = 1000
/** A worker with fewer connections still accepts: clients are not what fills the memory then. */
const minConnections = 64
/** With more connections a collection is slow, so it waits until a quarter of them have closed. */
const manyConnections = 2000

export class MemoryPressure {
  readonly #idle: IdleConnections
  readonly #connections: { readonly size: number }
  #pressure: Pressure = Pressure.none
  #isEvicting = false
  /** The most connections since the last garbage collection. */
  #peakConnections = 0

  constructor(channels: WorkerChannels, idle: IdleConnections, connections: { readonly size: number }) {
    this.#idle = idle
    this.#connections = connections
    const channel = channels.get<MemoryChannel>('memory')
    channel.onState = () => {
      this.#pressure = channel.state ?? Pressure.none
      this.#isEvicting = this.#pressure !== Pressure.none
    }
    channel.onMessage = () => {
      this.#isEvicting = true
      if (connections.size <= Math.max(manyConnections, 0.75 * this.#peakConnections)) {
        this.#peakConnections = 0
        collectGarbage()
      }
      channel.post('collected')
    }
  }

  get isCritical(): boolean {
    return this.#pressure === Pressure.critical
  }

  get shedsClients(): boolean {
    return this.isCritical && this.#connections.size >= minConnections
  }

  /** How long a client connection may stay idle now. */
  keepAliveMs(configuredMs: number): number {
    return this.#pressure === Pressure.none ? configuredMs : Math.min(configuredMs, shortKeepAliveMs)
  }

  /** Returns unused memory to the system. A worker with many connections collects its garbage soon enough by itself. */
  release(transport: Transport): void {
    transport.releaseMemory?.()
    if (this.#connections.size > manyConnections) return
    collectGarbage()
    // Only glibc can trim.
    trimHeap().catch(() => undefined)
  }

  /** Closes the idle member connections once for each collection, so that pooling works in between. */
  sweep(): void {
    this.#peakConnections = Math.max(this.#peakConnections, this.#connections.size)
    if (this.#isEvicting) this.#isEvicting = this.#idle.evictBatch()
  }
}

let gc: NodeJS.GCFunction | undefined

/** A full collection that also shrinks this thread's heap. */
export function collectGarbage(): void {
  if (gc === undefined) {
    process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc')
    gc = process.getBuiltinModule('node:vm').runInNewContext('gc') as NodeJS.GCFunction
  }
  gc({ type: 'major', flavor: 'last-resort' })
}
