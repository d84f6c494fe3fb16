/**
 * The lease for eBPF programs, which see packets before nftables does. A BPF hash map holds each open VIP's deadline:
 *
 *   key    16 bytes: the address, IPv4 as ::ffff:a.b.c.d
 *   value  u64: nanoseconds on the clock of bpf_ktime_get_ns(), or 1: the shared deadline, under the key ::
 *
 * A program forwards for a VIP only while its entry exists and lies in the future. The deadline is absolute, so a pause
 * before it is written cannot extend it. The control process creates the map; the data plane inherits it.
 * A draining VIP has no entry: direct flows have no socket on this node, and continue through the new holder.
 */
import { readFileSync } from 'node:fs'
import { createHashMap, HashMap, type MapLayout } from '../kernel/bpf-map.ts'
import { bytesOf } from '../kernel/parsed-addresses.ts'
import { SyscallError } from '../kernel/syscalls.ts'

/** Room for twice the maximum number of VIPs: the control process and data plane apply a change at different times. */
const layout: MapLayout = { name: 'haechi_leases', keyBytes: 16, valueBytes: 8, entries: 4096 }
/** Up to this many VIPs have deadlines of their own, which saves the program a second lookup for each packet. */
const maxOwnDeadlines = 16
const sharedKey = Buffer.alloc(layout.keyBytes)
const useShared = Buffer.from(BigUint64Array.of(1n).buffer)
const ipv4Mapped = Buffer.from('00000000000000000000ffff', 'hex')

/** One process's handle of the map. It changes only the entries that it has written, except in `closeAll`. */
export class LeaseMap {
  readonly descriptor: number
  readonly #map: HashMap
  readonly #value = Buffer.alloc(layout.valueBytes)
  readonly #offsetNs = timeNamespaceOffsetNs()
  readonly #keys = new Map<string, Buffer>()
  /** The addresses whose entries refer to the shared deadline. */
  #sharing: readonly string[] | undefined

  /** @param descriptor the file descriptor of a map that `createLeaseMap` made, in this process or its parent */
  constructor(descriptor: number) {
    this.descriptor = descriptor
    this.#map = new HashMap(descriptor, layout)
  }

  /** Lets eBPF programs forward for exactly these VIPs until `untilMs` on `clock`, which must be monotonic. */
  open(addresses: readonly string[], untilMs: number, clock: () => number = () => performance.now()): void {
    if (!this.#setDeadline(untilMs, clock)) return this.close()
    this.#keepOnly(addresses)
    for (const address of addresses) this.#write(address, this.#value)
    if (this.#sharing !== undefined) this.#map.delete(sharedKey)
    this.#sharing = undefined
  }

  /** Like `open`, but in constant time if it gets the same array again. Only one of the processes may use it. */
  openShared(addresses: readonly string[], untilMs: number, clock: () => number): void {
    if (addresses.length <= maxOwnDeadlines) return this.open(addresses, untilMs, clock)
    if (!this.#setDeadline(untilMs, clock)) return this.close()
    const before = this.#sharing
    // In this order, no address is ever under a deadline that is not meant for it.
    if (addresses !== before) this.#keepOnly(addresses)
    if (this.#map.set(sharedKey, this.#value) !== '') this.#map.delete(sharedKey)
    if (addresses === before) return
    for (const address of addresses)
      if (before === undefined || !this.#keys.has(address)) this.#write(address, useShared)
    this.#sharing = addresses
  }

  /** Ends the leases that this process has written to the map. */
  close(): void {
    if (this.#sharing !== undefined) this.#map.delete(sharedKey)
    this.#sharing = undefined
    this.#keepOnly([])
  }

  /** Deletes all leases, even those of the other process that shares the map. Call it when that process dies. */
  closeAll(): void {
    this.#map.delete(sharedKey)
    this.#sharing = undefined
    this.#map.clear()
    this.#keys.clear()
  }

  /** How much longer eBPF programs may forward traffic for this address; 0 without a lease. For tests and diagnosis. */
  remainingMs(address: string): number {
    const own = this.#map.get(keyOf(address))
    const deadlineNs = (own?.equals(useShared) === true ? this.#map.get(sharedKey) : own)?.readBigUInt64LE() ?? 0n
    return Math.max(0, Number(deadlineNs - this.#kernelNowNs()) / 1e6)
  }

  /** Encodes the deadline in `#value`. Returns false if it has passed. */
  #setDeadline(untilMs: number, clock: () => number): boolean {
    // Read the kernel's clock before `clock()`, so that a pause between the two can only shorten the lease.
    const nowNs = this.#kernelNowNs()
    const deadlineNs = nowNs + BigInt(Math.floor((untilMs - clock()) * 1e6))
    if (deadlineNs > nowNs) this.#value.writeBigUInt64LE(deadlineNs)
    return deadlineNs > nowNs
  }

  #keepOnly(addresses: readonly string[]): void {
    const kept = new Set(addresses)
    for (const [address, key] of this.#keys) {
      if (kept.has(address)) continue
      this.#map.delete(key)
      this.#keys.delete(address)
    }
  }

  #write(address: string, value: Buffer): void {
    const key = this.#keys.get(address) ?? keyOf(address)
    this.#keys.set(address, key)
    // If the write fails, delete the entry: its previous deadline may be later than the new one.
    if (this.#map.set(key, value) !== '') this.#map.delete(key)
  }

  #kernelNowNs(): bigint {
    return process.hrtime.bigint() - this.#offsetNs
  }
}

/** Creates an empty lease map. Undefined if bpf(2) is unavailable, in which case no eBPF program can run either. */
export function createLeaseMap(): LeaseMap | undefined {
  try {
    return new LeaseMap(createHashMap(layout))
  } catch (error) {
    if (error instanceof SyscallError) return undefined
    throw error
  }
}

function keyOf(address: string): Buffer {
  const bytes = bytesOf(address)
  return bytes.length === 4 ? Buffer.concat([ipv4Mapped, bytes]) : bytes
}

/** A time namespace shifts CLOCK_MONOTONIC for this process, but not for eBPF programs (time_namespaces(7)). */
export function timeNamespaceOffsetNs(): bigint {
  try {
    const found = /^monotonic\s+(-?\d+)\s+(\d+)/m.exec(readFileSync('/proc/self/timens_offsets', 'latin1'))
    return found === null ? 0n : BigInt(found[1]!) * 1_000_000_000n + BigInt(found[2]!)
  } catch {
    // A kernel without time namespaces.
    return 0n
  }
}
