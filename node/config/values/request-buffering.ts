/** The sizes of request buffering, which the importers and the Ingress controller use too. Pure. */
const mebibyte = 1024 * 1024

export const bufferBytes = {
  /** Pushes to git and registries need far more than a body in memory. */
  bodyDefault: 4096 * mebibyte,
  /** The default with `oversizedBody: stream`, which refuses nothing and does not use the disk. */
  streamedDefault: mebibyte,
  /** The largest body in memory. */
  memoryMax: 64 * mebibyte,
  /** Imported configurations get no higher limit, so that one body cannot take the default disk space. */
  importedMax: 4096 * mebibyte,
  /** The ingress-nginx profile's limit without `proxy-body-size`. */
  ingressDefault: 64 * mebibyte,
  leastFree: 256 * mebibyte,
} as const

/** The defaults of `requestBuffers`. */
export const bufferDefaults = {
  maxBytesPerWorker: 128 * mebibyte,
  memoryBytesPerBody: mebibyte,
  maxDiskBytes: 8192 * mebibyte,
}

/** The warning level of the `disk-full` alarm. The disk cache keeps more free, so it shrinks before uploads fail. */
export const defaultReserveBytes = (fileSystemBytes: number): number =>
  Math.max(bufferBytes.leastFree, Math.min(2048 * mebibyte, fileSystemBytes / 10))
