/** Sends a VIP's announcements out of its interface, from a packet socket. */
import { readFileSync } from 'node:fs'
import { PacketSocket } from './syscalls.ts'
import { gratuitousArp, unsolicitedAdvertisement } from './frames.ts'

type Socket = Pick<PacketSocket, 'send' | 'close'>

export class Announcer {
  readonly #socket: Socket
  /** Whether each interface forwards IPv6. It is read once for the announcements that are sent together. */
  readonly #forwards = new Map<string, boolean>()

  /** @throws SyscallError (EPERM without CAP_NET_RAW) */
  constructor(socket: Socket = new PacketSocket()) {
    this.#socket = socket
  }

  /** Builds a gratuitous ARP request or an unsolicited neighbour advertisement. */
  unsolicited(address: string, device: string, mac: Buffer): Buffer {
    return address.includes(':')
      ? unsolicitedAdvertisement(address, mac, this.#isRouter(device))
      : gratuitousArp(address, mac, 'request')
  }

  /**
   * Sends frames out of the interface with this index.
   * `mayAnswer` is checked right before each packet, because the process may have been paused since the last check.
   * Returns an error code, or empty; false if the lease has expired.
   */
  send(index: number, frames: readonly Buffer[], mayAnswer: () => boolean): string | false {
    for (const frame of frames) {
      if (!mayAnswer()) return false
      const code = this.#socket.send(index, frame)
      if (code !== '') return code
    }
    return ''
  }

  #isRouter(device: string): boolean {
    if (this.#forwards.size === 0) queueMicrotask(() => this.#forwards.clear())
    return this.#forwards.getOrInsertComputed(device, () => forwards(device))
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
