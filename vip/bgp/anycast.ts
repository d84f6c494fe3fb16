/**
 * Keeps the addresses of active-active VIPs on `lo`. Each has a kernel lifetime, and disappears unless it is renewed.
 * ARP must not reveal these addresses, or one node would attract all traffic. So ARP replies and requests are limited
 * to the addresses of the interface in use (arp_ignore 1, arp_announce 2). IPv6 behaves that way by default.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { isNetworkLocked } from '../../libc/network-lock.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import type { Reason } from '../../messages/reason.ts'
import type { LeaseMap } from '../fence/lease-map.ts'
import { Addresses } from '../kernel/addresses.ts'
import { interfaceIndex, SyscallError } from '../kernel/syscalls.ts'

/** The kernel lifetime of an address. It exceeds any pause that this process survives without being killed as hung. */
const lifetimeS = 30
const renewMs = 5000
/** Spreads the renewals of many addresses over several calls. */
const renewalsPerCall = 256
const arpSettings = [
  ['arp_ignore', 1],
  ['arp_announce', 2],
] as const

export class AnycastAddresses {
  #kernel: Addresses | undefined
  /** The time of each address's last renewal, on `performance.now()`. */
  readonly #present = new Map<string, number>()
  readonly #leaseMap: LeaseMap | undefined

  /** @param leaseMap gets an entry for each address; the entry expires no later than the address does */
  constructor(leaseMap?: LeaseMap) {
    this.#leaseMap = leaseMap
  }

  /** Adds or renews exactly these addresses. Call it every few seconds. Returns the errors by address. */
  keep(addresses: readonly string[], nowMs: number): ReadonlyMap<string, Reason> {
    const errors = this.#keep(addresses, nowMs)
    const present = [...this.#present].filter(([address]) => !errors.has(address))
    if (present.length === 0) this.#leaseMap?.close()
    else
      this.#leaseMap?.open(
        present.map(([address]) => address),
        Math.min(...present.map(([, renewedMs]) => renewedMs)) + lifetimeS * 1000,
      )
    return errors
  }

  #keep(addresses: readonly string[], nowMs: number): ReadonlyMap<string, Reason> {
    const errors = new Map<string, Reason>()
    if (addresses.length === 0 && this.#present.size === 0) return errors
    try {
      this.#kernel ??= new Addresses()
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
      for (const address of addresses) errors.set(address, nodeMessages.noNetworkPermission({ error: error.message }))
      return errors
    }
    const wanted = new Set(addresses)
    this.#remove(
      this.#kernel,
      [...this.#present.keys()].filter((address) => !wanted.has(address)),
    )
    const { fresh = [], stale = [] } = Object.groupBy(
      addresses.filter((address) => nowMs - (this.#present.get(address) ?? -Infinity) >= renewMs),
      (address) => (this.#present.has(address) ? 'stale' : 'fresh'),
    )
    stale.sort((a, b) => this.#present.get(a)! - this.#present.get(b)!)
    const isUrgent = (address: string): boolean => nowMs - this.#present.get(address)! >= 3 * renewMs
    const count = stale.length === 0 || isNetworkLocked() ? 0 : renewalsPerCall
    const due = [...fresh, ...stale.filter((address, index) => index < count || isUrgent(address))]
    if (due.length === 0) return errors
    const quiet = due.some((address) => !address.includes(':')) ? restrictArp() : ''
    const loopback = interfaceIndex('lo')
    const elsewhere = this.#kernel.find(due).filter((one) => one.origin !== 'haechi' || one.index !== loopback)
    for (const address of due) {
      const found = elsewhere.find((one) => one.address === address)
      // An address that another program has put on `lo` is used as it is.
      const error =
        found === undefined
          ? quiet || this.#kernel.put(address, bits(address), 'lo', lifetimeS, loopback)
          : found.index === loopback
            ? quiet
            : nodeMessages.addressOnOtherInterface({ address })
      if (error !== '') errors.set(address, error)
      else this.#present.set(address, nowMs)
    }
    return errors
  }

  stop(): void {
    this.#leaseMap?.close()
    if (this.#kernel === undefined) return
    this.#remove(this.#kernel, [...this.#present.keys()])
    this.#kernel.dispose()
    this.#kernel = undefined
  }

  #remove(kernel: Addresses, addresses: readonly string[]): void {
    for (const address of addresses) this.#present.delete(address)
    const loopback = interfaceIndex('lo')
    for (const { address, index, origin } of kernel.find(addresses))
      if (index === loopback && origin === 'haechi') kernel.remove(address, bits(address), loopback)
  }
}

function bits(address: string): number {
  return address.includes(':') ? 128 : 32
}

/** Raises the kernel's ARP sysctls to the minimums in `arpSettings`. Returns an error, or empty. */
function restrictArp(): Reason {
  for (const [name, least] of arpSettings) {
    try {
      const value = Number(readFileSync(`/proc/sys/net/ipv4/conf/all/${name}`, 'utf8'))
      if (value < least) writeFileSync(`/proc/sys/net/ipv4/conf/all/${name}`, String(least))
    } catch {
      return nodeMessages.arpSettingFailed({ setting: `net.ipv4.conf.all.${name}`, value: least })
    }
  }
  return ''
}
