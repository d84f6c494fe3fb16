/** What applies when a document does not set the limits of the cache. */
export const cacheStoreDefaults = { maxBytes: 256 * 1024 * 1024, maxObjectBytes: 8 * 1024 * 1024 } as const

export const defaultWarmRequestsPerSecond = 20

/** One response takes at most this share of the cache. */
export const maxObjectShare = 1 / 4
/** Verified copies of disk hits take at most this share of the memory tier's current capacity, in addition to it. */
export const extentShare = 1 / 4

export function cacheLimitsOf(given: Partial<CacheLimits> = {}): CacheLimits {
  const { maxBytes = cacheStoreDefaults.maxBytes } = given
  const fallback = Math.min(cacheStoreDefaults.maxObjectBytes, Math.floor(maxBytes * maxObjectShare))
  return { maxBytes, maxObjectBytes: given.maxObjectBytes ?? fallback }
}

interface CacheLimits {
  readonly maxBytes: number
  readonly maxObjectBytes: number
}

/**
 * Lowers the limits to three quarters of the machine's memory, where the cache stops growing anyway. Linux refuses a
 * mapping that is larger than the memory, even if it is never filled.
 */
export function limitsWithin(limits: CacheLimits, memoryBytes: number): CacheLimits {
  const maxBytes = Math.min(limits.maxBytes, Math.floor(memoryBytes * 0.75))
  return { maxBytes, maxObjectBytes: Math.min(limits.maxObjectBytes, Math.floor(maxBytes * maxObjectShare)) }
}

const mebibyte = 1024 * 1024
export const diskDefaults = { indexBytes: 256 * mebibyte } as const
export const minIndexBytes = 4 * mebibyte
/** Above the critical level of the `disk-full` alarm. */
export const leastFreeBytes = 256 * mebibyte
export const diskStates = ['loading', 'ready', 'full', 'stalled', 'unavailable'] as const

export interface DiskSettings {
  readonly maxBytes: number
  readonly maxObjectBytes?: number
  readonly minFreeBytes?: number
  readonly indexBytes?: number
  readonly directory?: string
}

export function diskLimitsOf({
  maxBytes,
  maxObjectBytes,
  minFreeBytes,
  indexBytes = diskDefaults.indexBytes,
}: DiskSettings) {
  return { maxBytes, maxObjectBytes: maxObjectBytes ?? Math.floor(maxBytes * maxObjectShare), minFreeBytes, indexBytes }
}

/** Above the warning level of the `disk-full` alarm, so that the cache never raises it. */
export const defaultFreeBytes = (fileSystemBytes: number): number =>
  Math.max(leastFreeBytes, Math.min(2560 * mebibyte, fileSystemBytes / 8))

/** The tag of all entries that came from a pool. A member's own tags have no spaces. */
export const poolTag = (pool: string): string => `pool ${pool}`
