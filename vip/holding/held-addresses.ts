/**
 * Adds, renews, announces and removes the addresses of VIPs, in slices. The fence alone decides whether an address is
 * served, so this work may lag behind it. The lease is checked before every step except a removal.
 */
import { isNetworkLocked } from '../../libc/network-lock.ts'
import { textOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { addressLifetimeS, renewMsPerAddress, type Addresses, type PresentAddress } from '../kernel/addresses.ts'
import { Slices, takeFirst } from '../kernel/slices.ts'
import type { VipSpec } from '../kernel/types.ts'
import { Announcements, type AnnouncementOptions } from './announcements.ts'

/** Extra lifetime for the time that a renewal may wait behind the work for the other addresses. */
const backlogMsPerAddress = 3

type Placed = Omit<PresentAddress, 'origin'>
const keyOf = ({ address, prefixLength, index }: Placed): string => `${address}/${prefixLength} ${index}`

/** An address was added (`error` is empty), or could not be added or renewed. */
export interface Outcome {
  readonly spec: VipSpec
  readonly error: Reason
}

interface Options extends AnnouncementOptions {
  readonly addresses: Addresses
  /** The shortest interval between renewals of an address. */
  readonly renewMs: () => number
  readonly report: (outcomes: readonly Outcome[]) => void
}

export class HeldAddresses {
  readonly #options: Options
  readonly #slices = new Slices(() => this.#step())
  #wanted: readonly VipSpec[] = []
  #untilMs = 0
  /** The addresses that this process has put on an interface, and when each must be renewed. */
  readonly #present = new Map<VipSpec, Placed & { readonly dueMs: number }>()
  #nextDueMs = Infinity
  readonly #toRemove = new Map<string, Placed>()
  #toPut = new Set<VipSpec>()
  readonly #announcements: Announcements
  #wake: NodeJS.Timeout | undefined
  #outcomes: Outcome[] = []
  readonly #afterRemovals: (() => void)[] = []
  #anchorError: string = ''

  constructor(options: Options) {
    this.#options = options
    this.#announcements = new Announcements({
      ...options,
      clock: () => performance.now(),
      untilMs: () => this.#untilMs,
      receivesPackets: (address) => options.addresses.reachable(address),
      wakeAfter: (ms) => {
        clearTimeout(this.#wake)
        this.#wake = setTimeout(() => this.#slices.run(), ms)
      },
    })
  }

  /** The VIPs whose addresses are on their interfaces and are meant to stay. */
  get specs(): VipSpec[] {
    return [...this.#present.keys()]
  }

  /** Holds exactly these VIPs until `untilMs`. Takes constant time if it gets the same array and nothing is due. */
  hold(wanted: readonly VipSpec[], untilMs: number): void {
    this.#untilMs = untilMs
    if (wanted !== this.#wanted) this.#reconcile(wanted)
    this.#queueRenewals()
    this.#slices.run()
  }

  announce(specs: readonly VipSpec[]): void {
    if (specs.length === 0) return
    this.#announcements.add(specs)
    this.#slices.run()
  }

  /** Removes addresses that an earlier process has left. */
  remove(leftovers: readonly Placed[]): void {
    for (const one of leftovers) this.#toRemove.set(keyOf(one), one)
    this.#slices.run()
  }

  /** Calls `then` once no address waits for its removal, which may be now. */
  afterRemovals(then: () => void): void {
    if (this.#toRemove.size === 0) then()
    else this.#afterRemovals.push(then)
  }

  #reconcile(wanted: readonly VipSpec[]): void {
    this.#wanted = wanted
    const kept = new Set(wanted)
    this.#present.forEach((placed, spec) => {
      if (kept.has(spec)) return
      this.#present.delete(spec)
      this.#announcements.released(spec)
      this.#toRemove.set(keyOf(placed), placed)
    })
    this.#outcomes = this.#outcomes.filter(({ spec }) => kept.has(spec))
    this.#toPut = new Set(wanted.filter((spec) => !this.#present.has(spec) || this.#toPut.has(spec)))
    if (this.#toRemove.size === 0) return
    // After a short lapse of the lease, most addresses are still in place.
    for (const spec of this.#toPut) {
      const placed = this.#placeOf(spec)
      if (!this.#toRemove.delete(keyOf(placed))) continue
      this.#present.set(spec, { ...placed, dueMs: 0 })
      this.#announcements.acquired(spec)
      this.#outcomes.push({ spec, error: '' })
    }
  }

  /** Queues the addresses that are due, and those that another program or the kernel has removed. */
  #queueRenewals(): void {
    const now = performance.now()
    const wasRemoved = this.#options.addresses.takeRemoved()
    if (now < this.#nextDueMs && wasRemoved === undefined) return
    this.#nextDueMs = Infinity
    this.#present.forEach(({ dueMs }, spec) => {
      if (dueMs <= now || wasRemoved?.(spec.address) === true) this.#toPut.add(spec)
      else this.#nextDueMs = Math.min(this.#nextDueMs, dueMs)
    })
  }

  #step(): boolean {
    const [removal] = this.#toRemove
    if (removal !== undefined) this.#remove(...removal)
    else if (this.#afterRemovals.length > 0) this.#afterRemovals.shift()!()
    else if (performance.now() >= this.#untilMs) return false
    else if (this.#mayPut()) this.#put(takeFirst(this.#toPut)!)
    else if (this.#outcomes.length > 0) this.#options.report(this.#outcomes.splice(0))
    else return this.#announcements.step()
    return true
  }

  /** Renewals wait while the network configuration is locked. The kernel cannot expire an address then either. */
  #mayPut(): boolean {
    const [next] = this.#toPut
    return next !== undefined && !(this.#present.has(next) && isNetworkLocked())
  }

  #placeOf({ address, prefixLength, interface: device }: VipSpec): Placed {
    return { address, prefixLength, index: this.#options.linkOf(device)?.index ?? 0 }
  }

  #remove(key: string, { address, prefixLength, index }: Placed): void {
    this.#toRemove.delete(key)
    this.#anchorRoutes(address, index)
    const error = this.#options.addresses.remove(address, prefixLength, index)
    // A failed removal is safe: nftables still blocks the address, and the kernel removes it when its lifetime ends.
    if (error !== '') this.#options.log('warn', `a VIP address could not be removed: ${textOf(error)}`)
  }

  #anchorRoutes(address: string, index: number): void {
    const error = address.includes(':') ? '' : textOf(this.#options.addresses.anchorRoutes(index))
    if (error === '' || error === this.#anchorError) return
    this.#anchorError = error
    this.#options.log('warn', `the routes of an interface will be lost with its last VIP: ${error}`)
  }

  #put(spec: VipSpec): void {
    const now = performance.now()
    const count = this.#wanted.length
    const renewMs = Math.max(this.#options.renewMs(), count * renewMsPerAddress)
    const lifetimeS = addressLifetimeS(this.#untilMs - now, renewMs + count * backlogMsPerAddress)
    const { address, prefixLength, index } = this.#placeOf(spec)
    const error = this.#options.addresses.put(address, prefixLength, spec.interface, lifetimeS, index)
    const isNew = !this.#present.has(spec)
    if (isNew || error !== '') this.#outcomes.push({ spec, error })
    if (error !== '') return
    this.#anchorRoutes(address, index)
    if (isNew) this.#announcements.acquired(spec)
    this.#present.set(spec, { address, prefixLength, index, dueMs: now + renewMs })
    this.#nextDueMs = Math.min(this.#nextDueMs, now + renewMs)
  }
}
