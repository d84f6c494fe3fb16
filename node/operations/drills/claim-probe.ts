/** Who claims a VIP on the wire, watched by a thread of its own (`claims.ts`). Needs CAP_NET_RAW. */
import { Thread } from '../../base/threads/thread.ts'
import type { ClaimThreadMessage, ClaimThreadOptions } from './claims.ts'
import { readKernelFile } from '../../base/disk/kernel-files.ts'

export type ClaimsSeen = Extract<ClaimThreadMessage, { type: 'result' }>

const script = new URL('./claims.ts', import.meta.url)
const usualPeriodMs = 5
/** Number of CAP_NET_RAW (linux/capability.h). */
const netRaw = 13n

/** Whether this process may open packet sockets, as root or by capability. `status`: text of /proc/self/status. */
export function mayWatchClaims(status = readKernelFile('/proc/self/status')): boolean {
  const [, effective = '0'] = /^CapEff:\s*([0-9a-f]+)$/m.exec(status) ?? []
  return ((BigInt(`0x${effective}`) >> netRaw) & 1n) === 1n
}

export interface ClaimProbeOptions {
  /** The IPv4 or IPv6 address to probe. */
  readonly vip: string
  readonly interface: string
  /**
   * Source MAC of the probes. An unused one keeps replies out of this host's neighbour table, which would otherwise
   * learn the new holder from the probe, so that a node that does not announce itself would look perfect.
   */
  readonly mac: string
  /** The most replies recorded between two calls of `take`. Beyond that, the trace is marked as truncated. */
  readonly maxSamples: number
  /** The probe interval in milliseconds. Default: 5. */
  readonly periodMs?: number
  /** Called when a different MAC address claims the VIP. */
  readonly changed?: (mac: string, atMs: number) => void
}

export class ClaimProbe {
  readonly #control = new Int32Array(new SharedArrayBuffer(4))
  /** Rejects when the thread fails, also later on. */
  readonly failed: Promise<never>
  readonly #ready = Promise.withResolvers<void>()
  #result = Promise.withResolvers<ClaimsSeen>()
  #failure: Error | undefined

  constructor({ changed, periodMs = usualPeriodMs, ...options }: ClaimProbeOptions) {
    const workerData: ClaimThreadOptions = { ...options, periodMs, control: this.#control }
    const onMessage = (message: ClaimThreadMessage): void => {
      if (message.type === 'ready') this.#ready.resolve()
      else if (message.type === 'change') changed?.(message.mac, message.atMs)
      else this.#result.resolve(message)
    }
    this.failed = new Promise((_, onError) => new Thread(script, { workerData, onMessage, onError }))
    this.#result.promise.catch(() => {})
    this.failed.catch((error: Error) => this.#result.reject((this.#failure = error)))
  }

  /** Resolves when probing has started. */
  ready(): Promise<void> {
    return Promise.race([this.#ready.promise, this.failed])
  }

  /** Returns the claims since the previous call. With `last`, probing stops. */
  async take(last: boolean): Promise<ClaimsSeen> {
    if (this.#failure !== undefined) throw this.#failure
    this.#result = Promise.withResolvers()
    if (last) Atomics.store(this.#control, 0, -1)
    else Atomics.add(this.#control, 0, 1)
    // A race with `failed` would keep every result in memory for as long as the probe runs.
    return await this.#result.promise
  }
}
