/** Sends ARP and IPv6 probes for VIPs, and receives the packets in which other hosts claim those addresses. */
import type { Link } from '../kernel/addresses.ts'
import { FilteredSocket, PacketSocket } from '../kernel/syscalls.ts'
import { arpClaims, claimBytes, claimIn, neighbourClaims, type Claim } from './claims.ts'
import { arpProbe, neighbourProbe } from '../kernel/frames.ts'

/** The most frames read from each socket per call. The kernel queues or drops the rest. */
const maxClaims = 16
/** Receive buffer per address: a takeover announces all of them at once, and the kernel counts about 1 KiB a frame. */
const bufferBytesPerAddress = 4096

export class Neighbours {
  readonly #sender = new PacketSocket()
  #listeners: readonly FilteredSocket[] = []
  #listened = ''

  /** Starts receiving the ARP packets and neighbour advertisements that claim these addresses. @throws SyscallError */
  listen(addresses: readonly string[]): void {
    const wanted = addresses.join()
    if (wanted === this.#listened) return
    const v4 = addresses.filter((address) => !address.includes(':'))
    const v6 = addresses.filter((address) => address.includes(':'))
    for (const listener of this.#listeners) listener.closeAside()
    this.#listeners = []
    this.#listened = wanted
    if (v4.length > 0) this.#listeners = [new FilteredSocket(0x0806, arpClaims(v4), claimBytes)]
    if (v6.length > 0)
      this.#listeners = [...this.#listeners, new FilteredSocket(0x86dd, neighbourClaims(v6), claimBytes)]
    for (const listener of this.#listeners) listener.setReceiveBuffer(bufferBytesPerAddress * (64 + addresses.length))
  }

  /** Returns the IP and MAC address of each ARP packet or neighbour advertisement received since the last call. */
  receiveClaims(): Claim[] {
    return this.#listeners.flatMap((listener) => listener.receive(maxClaims).flatMap((frame) => claimIn(frame) ?? []))
  }

  /** Sends an ARP probe or neighbour solicitation for the address. Returns an error code, or empty. */
  probe(address: string, { index, mac }: Link): string {
    return this.#sender.send(index, address.includes(':') ? neighbourProbe(address, mac) : arpProbe(address, mac))
  }

  /** Sends an Ethernet frame out of the interface with this index. Returns an error code, or empty. */
  send(index: number, frame: Buffer): string {
    return this.#sender.send(index, frame)
  }

  close(): void {
    this.#sender.close()
    for (const listener of this.#listeners) listener.close()
  }
}
