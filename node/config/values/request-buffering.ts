/** The sizes of request buffering, which the importers and the Ingress controller use too. Pure. */
const mebibyte = 1024 * 1024

export const bufferBytes = {
  /** The schema's default of `maxBytes`, which stored documents contain. Read it with `maxBufferedBytes`. */
  bodyDefault: mebibyte,
  /** The limit of a `requestBuffering` that sets none. Pushes to git and registries need more than 1 MiB. */
  impliedMax: 4096 * mebibyte,
  /** The largest body in memory. */
  memoryMax: 64 * mebibyte,
  /** Imported configurations get no higher limit, so that one body cannot take the default disk space. */
  importedMax: 4096 * mebibyte,
  /** The ingress-nginx profile's limit without `proxy-body-size`. */
  ingressDefault: 64 * mebibyte,
  leastFree: 256 * mebibyte,
} as const

/** The largest body that these settings buffer. With `stream`, nothing is refused, so the default stays as it is. */
export function maxBufferedBytes(settings: { readonly maxBytes: number; readonly oversizedBody: string }): number {
  const isDefault = settings.maxBytes === bufferBytes.bodyDefault && settings.oversizedBody === 'reject'
  return isDefault ? bufferBytes.impliedMax : settings.maxBytes
}

/** The defaults of `requestBuffers`. */
export const bufferDefaults = {
  maxBytesPerWorker: 128 * mebibyte,
  memoryBytesPerBody: mebibyte,
  maxDiskBytes: 8192 * mebibyte,
}

/** The warning level of the `disk-full` alarm. The disk cache keeps more free, so it shrinks before uploads fail. */
export const defaultReserveBytes = (fileSystemBytes: number): number =>
  Math.max(bufferBytes.leastFree, Math.min(2048 * mebibyte, fileSystemBytes / 10))
