/** Sends a VIP's announcements out of its interface, from a packet socket. */
import { readFileSync } from 'node:fs'
import type { Link } from './addresses.ts'
import { PacketSocket } from './syscalls.ts'
import { gratuitousArp, unsolicitedAdvertisement } from './frames.ts'

export class Announcer {
  readonly #socket: PacketSocket
  /** Whether each interface forwards IPv6. It is read once for the announcements that are sent together. */
  readonly #forwards = new Map<string, boolean>()

  /** @throws SyscallError (EPERM without CAP_NET_RAW) */
  constructor() {
    this.#socket = new PacketSocket()
  }

  /**
   * Announces an address once, with both forms of gratuitous ARP or with an unsolicited neighbour advertisement.
   * `mayAnswer` is checked right before each packet, because the process may have been paused since the last check.
   * Returns an error code, or empty; false if the lease has expired.
   */
  announce(address: string, device: string, link: Link, mayAnswer: () => boolean): string | false {
    const frames = address.includes(':')
      ? [unsolicitedAdvertisement(address, link.mac, this.#isRouter(device))]
      : [gratuitousArp(address, link.mac, 'request'), gratuitousArp(address, link.mac, 'reply')]
    for (const frame of frames) {
      if (!mayAnswer()) return false
      const code = this.#socket.send(link.index, frame)
      if (code !== '') return code
    }
    return ''
  }

  #isRouter(device: string): boolean {
    if (this.#forwards.size === 0) queueMicrotask(() => this.#forwards.clear())
    if (!this.#forwards.has(device)) this.#forwards.set(device, forwards(device))
    return this.#forwards.get(device)!
  }

  close(): void {
    this.#socket.close()
  }
}

/** Whether this host is an IPv6 router on the interface. */
function forwards(device: string): boolean {
  try {
    return readFileSync(`/proc/sys/net/ipv6/conf/${device}/forwarding`, 'latin1').startsWith('1')
  } catch {
    return false
  }
}
