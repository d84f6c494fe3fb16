/**
 * Keeps a draining VIP usable by its sockets after it has left its interface. The address is on `lo`, so the node's
 * own neighbor solicitations do not have it as their source; `arp_announce` does the same for ARP requests. The fence
 * would drop such requests, and the node could not reach a client or gateway that is not in its neighbor table.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { routeAnchor } from '../../libc/rtnetlink.ts'
import { textOf } from '../../messages/message.ts'
import { addressLifetimeS, renewMsPerAddress, type Addresses } from '../kernel/addresses.ts'
import { sharePrefix } from '../kernel/parsed-addresses.ts'
import type { VipSpec } from '../kernel/types.ts'

/** The index of `lo` in every network namespace (LOOPBACK_IFINDEX). */
const loopbackIndex = 1
const hostPrefix = (address: string): number => (address.includes(':') ? 128 : 32)
const arpAnnounceFile = (device: string): string => `/proc/sys/net/ipv4/conf/${device}/arp_announce`

/** Whether the interface keeps an address from which it can reach the clients when the VIP leaves it. A drain needs one. */
export function hasOwnAddress(
  addresses: Pick<Addresses, 'foreign'>,
  { address, prefixLength }: VipSpec,
  index: number,
): boolean {
  const isHost = prefixLength === hostPrefix(address)
  return addresses
    .foreign()
    .filter((own) => own.address !== routeAnchor)
    .some((own) => own.index === index && sharePrefix(own.address, address, isHost ? 0 : own.prefixLength))
}

export class LocalAddresses {
  readonly #addresses: Addresses
  /** `arp_announce` before the drain, by interface. */
  readonly #saved = new Map<string, string>()
  /** Until when each address needs no renewal. */
  readonly #dueMs = new Map<string, number>()

  constructor(addresses: Addresses) {
    this.#addresses = addresses
  }

  /** Adds the address, or renews it for at least `forMs`. Returns an error, or empty. */
  keep({ address, interface: device }: VipSpec, forMs: number): string {
    if (performance.now() < (this.#dueMs.get(address) ?? 0)) return ''
    if (!address.includes(':') && !this.#saved.has(device)) {
      try {
        const before = readFileSync(arpAnnounceFile(device), 'utf8')
        writeFileSync(arpAnnounceFile(device), '2')
        this.#saved.set(device, before)
      } catch (error) {
        return (error as Error).message
      }
    }
    const spareMs = this.#dueMs.size * renewMsPerAddress
    const error = this.#addresses.put(
      address,
      hostPrefix(address),
      'lo',
      addressLifetimeS(forMs + spareMs),
      loopbackIndex,
    )
    if (error === '') this.#dueMs.set(address, performance.now() + spareMs)
    return textOf(error)
  }

  remove({ address }: VipSpec): void {
    this.#dueMs.delete(address)
    this.#addresses.remove(address, hostPrefix(address), loopbackIndex)
  }

  /** Restores `arp_announce`. Call it after the last drain. */
  restoreSettings(): void {
    for (const [device, value] of this.#saved) {
      try {
        writeFileSync(arpAnnounceFile(device), value)
      } catch {
        // The interface is gone, and its settings with it.
      }
    }
    this.#saved.clear()
  }
}
