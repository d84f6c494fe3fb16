/** Watches the free space of the file system that holds the Raft log. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded } from '../../../messages/message.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

const mebibyte = 1024 * 1024
/** With less free disk space than this, the next Raft snapshots and log entries may not fit. */
const criticalBytes = 200 * mebibyte
/** Warn only if free space is below both this size and `warningShare`: a tenth of a large disk is still plenty. */
const warningBytes = 2048 * mebibyte
const warningShare = 0.1
const checkEveryMs = 10_000

export class DiskWatch {
  readonly #directory: string
  #checkedMs = -Infinity
  #isChecking = false
  #space: { readonly free: number; readonly all: number } | undefined

  constructor(directory: string) {
    this.#directory = directory
  }

  /** Refreshes the free disk space in the background, at most every 10 s. A stalled disk keeps its last figures. */
  look(): void {
    if (this.#isChecking || performance.now() - this.#checkedMs < checkEveryMs) return
    this.#checkedMs = performance.now()
    this.#isChecking = true
    void waitingDisk
      .statfs(this.#directory)
      .then(
        ({ bavail, blocks, bsize }) => {
          this.#space = { free: bavail * bsize, all: blocks * bsize }
        },
        () => undefined,
      )
      .then(() => (this.#isChecking = false))
  }

  troubles(node: string): readonly NodeTrouble[] {
    return this.#space === undefined ? [] : diskTroubles(node, this.#space.free, this.#space.all)
  }
}

/** Returns a `disk-full` problem if little disk space is left. `free` and `all` (the disk's size) are in bytes. */
export function diskTroubles(object: string, free: number, all: number): readonly NodeTrouble[] {
  const severity =
    free < criticalBytes ? 'critical' : free < warningBytes && free < all * warningShare ? 'warning' : undefined
  return severity === undefined
    ? []
    : [
        {
          condition: 'disk-full',
          object,
          severity,
          ...coded('detail', alarmsMessages.diskSpace({ count: Math.floor(free / mebibyte) })),
        },
      ]
}
