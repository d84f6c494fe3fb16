/**
 * Tracks the storage state of every node in the heart. The local disk is probed with a small synced write, because an
 * idle cluster writes nothing else. Nodes exchange their states by gossip, which needs no commit and includes
 * witnesses.
 */
import { constants } from 'node:fs'
import { open, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { isRunnable, threadPool } from '../../../libc/scheduler.ts'
import type { NodeId } from '../../../consensus/core/types.ts'
import type { StorageFault } from '../../base/ipc/link.ts'

const probeEveryMs = 3000
/** A step of a probe that takes longer is a stall. */
const stalledAfterMs = 1000
/** A member repeats its fault twice a second; one that has fallen silent is reported by other alarms. */
const reportValidMs = 2000
/** Other errors, such as a lack of descriptors, say nothing about the disk. */
const diskErrors: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT', 'EIO', 'EROFS'])
/** By their number on the wire. */
const states = [undefined, 'stalled', 'failing'] as const

/** Writes one block to a new file in `directory` and forces it to disk. Leaves nothing behind. */
export async function probeWrite(directory: string, onProgress?: () => void): Promise<void> {
  const path = join(directory, 'storage-probe')
  const file = await open(path, constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW, 0o600)
  try {
    onProgress?.()
    await unlink(path)
    onProgress?.()
    await file.writeFile(Buffer.alloc(4096, 1))
    onProgress?.()
    await file.datasync()
    onProgress?.()
  } finally {
    await file.close()
  }
}

export interface StorageWatchOptions {
  readonly probe: (onProgress: () => void) => Promise<void>
  /** Whether a probe that is late needs only CPU time. Default: a thread of libuv's pool is runnable. */
  readonly diskWaitsForCpu?: () => boolean
  /** What consensus has found when writing its log. */
  readonly logFault: () => StorageFault | undefined
  readonly gossip: (data: Uint8Array) => void
  /** Monotonic milliseconds. */
  readonly now: () => number
}

export class StorageWatch {
  readonly #options: StorageWatchOptions
  readonly #peers = new Map<NodeId, { readonly fault: StorageFault; readonly atMs: number }>()
  #probeStartedMs = -Infinity
  #progressMs = -Infinity
  #isProbing = false
  /** Lasts until the probe ends. */
  #isStalled = false
  #failingSinceMs: number | undefined
  #hasReportedFault = false

  constructor(options: StorageWatchOptions) {
    this.#options = options
  }

  /** Undefined while this member's storage works. */
  get own(): StorageFault | undefined {
    const now = this.#options.now()
    const isLate = this.#isProbing && now - this.#progressMs > stalledAfterMs
    this.#isStalled ||= isLate && !(this.#options.diskWaitsForCpu?.() ?? isRunnable(threadPool))
    if (this.#isStalled) return { state: 'stalled', forMs: now - this.#probeStartedMs }
    if (this.#failingSinceMs !== undefined) return { state: 'failing', forMs: now - this.#failingSinceMs }
    const fault = this.#options.logFault()
    // A single slow write of the Raft log is not a fault.
    return fault?.state === 'stalled' && fault.forMs <= stalledAfterMs ? undefined : fault
  }

  /** A node's storage fault; undefined if it reports none. */
  of(id: NodeId): StorageFault | undefined {
    const report = this.#peers.get(id)
    return report !== undefined && this.#options.now() - report.atMs <= reportValidMs ? report.fault : undefined
  }

  /** The members whose storage is at fault. */
  faults(self: NodeId): Record<NodeId, StorageFault> {
    const all = [[self, this.own] as const, ...[...this.#peers.keys()].map((id) => [id, this.of(id)] as const)]
    return Object.fromEntries(
      all.flatMap(([id, fault]) =>
        fault === undefined ? [] : [[id, { state: fault.state, forMs: Math.round(fault.forMs) }]],
      ),
    )
  }

  /** Call twice a second. */
  tick(): void {
    if (this.#options.now() - this.#probeStartedMs >= probeEveryMs) this.probe()
    for (const id of this.#peers.keys()) if (this.of(id) === undefined) this.#peers.delete(id)
    const { own } = this
    if (own === undefined && !this.#hasReportedFault) return
    this.#hasReportedFault = own !== undefined
    const data = Buffer.alloc(5)
    data[0] = states.indexOf(own?.state)
    data.writeUInt32BE(Math.min(Math.round(own?.forMs ?? 0), 0xffff_ffff), 1)
    this.#options.gossip(data)
  }

  /** Starts a probe, unless one is in flight. */
  probe(): void {
    if (this.#isProbing) return
    this.#isProbing = true
    this.#probeStartedMs = this.#progressMs = this.#options.now()
    void this.#options
      .probe(() => (this.#progressMs = this.#options.now()))
      .then(
        () => {
          this.#failingSinceMs = undefined
        },
        ({ code = '' }: NodeJS.ErrnoException) => {
          if (diskErrors.has(code)) this.#failingSinceMs ??= this.#options.now()
        },
      )
      .then(() => {
        this.#isProbing = this.#isStalled = false
      })
  }

  /** Processes a node's gossip, and ignores malformed data. */
  heard(from: NodeId, data: Uint8Array): void {
    if (data.length < 5) return
    const state = states[data[0]!]
    const forMs = new DataView(data.buffer, data.byteOffset).getUint32(1)
    if (state === undefined) this.#peers.delete(from)
    else this.#peers.set(from, { fault: { state, forMs }, atMs: this.#options.now() })
  }
}
