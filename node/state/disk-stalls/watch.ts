/**
 * Tracks the storage state of every node in the heart. The local disk is probed with a small synced write, because an
 * idle cluster writes nothing else. Nodes exchange their states by gossip, which needs no commit and includes
 * witnesses.
 */
import { constants } from 'node:fs'
import { open, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { isRunnable, threadPool } from '../../../libc/scheduler.ts'
import type { FilesStatus } from '../../../consensus/contract/consensus.ts'
import { diskStallMs, slowDiskMs } from '../../../consensus/core/timing.ts'
import type { NodeId } from '../../../consensus/core/types.ts'
import type { StorageFault, StorageRewrites } from '../../base/ipc/link.ts'

const probeEveryMs = 3000
/** A step of a probe that takes longer shows that other work may be waiting for the disk too. */
const blockedAfterMs: number = 1000
/** A disk is slow if this many probes in a row were. A single one may have met a pause or a busy CPU. */
const slowProbes: number = 3
/** A member repeats its fault twice a second; one that has fallen silent is reported by other alarms. */
const reportValidMs = 2000
/** Longer, so that a short network fault does not reset the metric. */
const rewritesValidMs: number = 60_000
const spaceErrors: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT'])
/** Other errors, such as a lack of descriptors, say nothing about the disk. */
const diskErrors: ReadonlySet<string> = new Set([...spaceErrors, 'EIO', 'EROFS'])
/** By their number on the wire. */
const states = [undefined, 'stalled', 'failing', 'damaged'] as const
/**
 * State u8, its duration u32 (ms), rewrites u32, time since the last u32 (s), `canVote` u8, a slow disk's time per
 * write u16 (ms).
 */
const reportBytes: number = 16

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
  /** The last probe failed, and not for a lack of space. */
  #isBroken = false
  #hasReportedFault = false
  #files: FilesStatus = { isDamaged: false, isFull: false, rewrites: 0 }
  #filesSinceMs = 0
  #rewrittenMs = 0
  readonly #peerRewrites = new Map<NodeId, StorageRewrites & { readonly atMs: number }>()
  /** The longest step of each of the last probes. */
  #probesMs: number[] = []
  readonly #slowPeers: Map<NodeId, { readonly writeMs: number; readonly atMs: number }> = new Map()

  constructor(options: StorageWatchOptions) {
    this.#options = options
  }

  /** Takes what consensus has found when checking its files. */
  setFiles(files: FilesStatus): void {
    this.#filesSinceMs = this.#options.now()
    if (files.rewrites > this.#files.rewrites) this.#rewrittenMs = this.#filesSinceMs
    this.#files = files
  }

  get isDamaged(): boolean {
    return this.#files.isDamaged
  }

  /** The members that have rewritten damaged files. */
  rewrites(self: NodeId): Record<NodeId, StorageRewrites> {
    const all = [...this.#peerRewrites, [self, this.#ownRewrites] as const]
    return Object.fromEntries(all.flatMap(([id, { count, agoMs }]) => (count > 0 ? [[id, { count, agoMs }]] : [])))
  }

  get #ownRewrites(): StorageRewrites {
    return { count: this.#files.rewrites, agoMs: Math.round(this.#options.now() - this.#rewrittenMs) }
  }

  /** The members whose disks work but are slow, each with its milliseconds per write. */
  slowDisks(self: NodeId): Record<NodeId, number> {
    const peers = [...this.#slowPeers].filter(([, { atMs }]) => this.#options.now() - atMs <= reportValidMs)
    const all = [...peers.map(([id, { writeMs }]) => [id, writeMs] as const), [self, this.#slowWriteMs] as const]
    return Object.fromEntries(all.filter(([, writeMs]) => writeMs > 0))
  }

  /** The median of the last probes if all were slow, otherwise 0. */
  get #slowWriteMs(): number {
    if (this.#probesMs.filter((ms) => ms >= slowDiskMs).length < slowProbes) return 0
    return Math.round(this.#probesMs.toSorted((a, b) => a - b)[slowProbes >> 1]!)
  }

  /** Whether the disk holds work up at the moment, be it stalled or only slow. */
  get isBlocked(): boolean {
    return this.own?.state === 'stalled' || this.#hasWaited(blockedAfterMs)
  }

  #hasWaited(ms: number): boolean {
    const isLate = this.#isProbing && this.#options.now() - this.#progressMs > ms
    return isLate && !(this.#options.diskWaitsForCpu?.() ?? isRunnable(threadPool))
  }

  /** Undefined while this member's storage works. */
  get own(): StorageFault | undefined {
    const now = this.#options.now()
    this.#isStalled ||= this.#hasWaited(diskStallMs)
    if (this.#isStalled) return { state: 'stalled', forMs: now - this.#probeStartedMs }
    if (this.isDamaged) return { state: 'damaged', forMs: now - this.#filesSinceMs }
    const fault = this.#options.logFault()
    // A single slow write of the Raft log is not a fault.
    const logFault = fault?.state === 'stalled' && fault.forMs <= blockedAfterMs ? undefined : fault
    if (this.#failingSinceMs === undefined && !this.#files.isFull) return logFault
    const canVote = logFault === undefined && !this.#isBroken && this.#files.lacksReserve !== true
    return { state: 'failing', forMs: now - (this.#failingSinceMs ?? this.#filesSinceMs), ...(canVote && { canVote }) }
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
      all.flatMap(([id, fault]) => (fault === undefined ? [] : [[id, { ...fault, forMs: Math.round(fault.forMs) }]])),
    )
  }

  /** Call twice a second. */
  tick(): void {
    if (this.#options.now() - this.#probeStartedMs >= probeEveryMs) this.probe()
    for (const id of this.#peers.keys()) if (this.of(id) === undefined) this.#peers.delete(id)
    for (const [id, { atMs }] of this.#peerRewrites)
      if (this.#options.now() - atMs > rewritesValidMs) this.#peerRewrites.delete(id)
    const { own } = this
    const { count, agoMs } = this.#ownRewrites
    const slowWriteMs = this.#slowWriteMs
    if (own === undefined && !this.#hasReportedFault && count === 0 && slowWriteMs === 0) return
    this.#hasReportedFault = own !== undefined
    const data = Buffer.alloc(reportBytes)
    data[0] = states.indexOf(own?.state)
    data.writeUInt32BE(Math.min(Math.round(own?.forMs ?? 0), 0xffff_ffff), 1)
    data.writeUInt32BE(count, 5)
    data.writeUInt32BE(Math.round(agoMs / 1000), 9)
    data[13] = Number(own?.canVote === true)
    data.writeUInt16BE(Math.min(slowWriteMs, 0xffff), 14)
    this.#options.gossip(data)
  }

  /** Starts a probe, unless one is in flight. */
  probe(): void {
    if (this.#isProbing) return
    this.#isProbing = true
    this.#probeStartedMs = this.#progressMs = this.#options.now()
    let longestMs = 0
    const onProgress = (): void => {
      const now = this.#options.now()
      longestMs = Math.max(longestMs, now - this.#progressMs)
      this.#progressMs = now
    }
    void this.#options
      .probe(onProgress)
      .then(
        () => {
          onProgress()
          this.#probesMs = [...this.#probesMs, longestMs].slice(-slowProbes)
          this.#failingSinceMs = undefined
          this.#isBroken = false
        },
        ({ code = '' }: NodeJS.ErrnoException) => {
          if (!diskErrors.has(code)) return
          this.#failingSinceMs ??= this.#options.now()
          this.#isBroken = !spaceErrors.has(code)
        },
      )
      .then(() => {
        this.#isProbing = this.#isStalled = false
      })
  }

  /** Processes a node's gossip, and ignores malformed data. */
  heard(from: NodeId, data: Uint8Array): void {
    if (data.length < reportBytes) return
    const state = states[data[0]!]
    const view = new DataView(data.buffer, data.byteOffset)
    const forMs = view.getUint32(1)
    this.#slowPeers.set(from, { writeMs: view.getUint16(14), atMs: this.#options.now() })
    this.#peerRewrites.set(from, {
      count: view.getUint32(5),
      agoMs: view.getUint32(9) * 1000,
      atMs: this.#options.now(),
    })
    if (state === undefined) this.#peers.delete(from)
    else
      this.#peers.set(from, {
        fault: { state, forMs, ...(data[13] === 1 && { canVote: true }) },
        atMs: this.#options.now(),
      })
  }
}
