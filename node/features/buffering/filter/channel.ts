/** What the service shares with the workers. */

/** What has become of a body that was to be buffered. */
export const Result = {
  buffered: 0,
  streamed: 1,
  oversized: 2,
  evicted: 3,
  spooled: 4,
  'disk-full': 5,
  'disk-failed': 6,
} as const

/** Bodies on disk at once, on one node. */
export const maxFiles = 512

export interface BufferingState {
  readonly maxBytesPerWorker: number
  readonly memoryBytesPerBody: number
  readonly maxDiskBytes: number
  readonly minFreeBytes?: number
  readonly directory: string
  readonly counters: BigUint64Array
  /** The memory of a `DiskLedger`. */
  readonly ledger: SharedArrayBuffer
}

export interface BufferingChannel {
  readonly state: BufferingState
  readonly toWorker: never
  readonly toService: never
}
