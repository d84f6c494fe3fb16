/**
 * Gives BFD packets a source port from 49152 to 65535, as RFC 5881 §4 demands and strict routers check. BIRD 2 takes
 * any port of `ip_local_port_range`, which a load balancer needs much wider. Replies go to port 3784, so the change
 * needs no state.
 *
 *   table inet haechi_bfd { chain output { hook output: udp dport 3784 udp sport set udp sport | 0xc000 } }
 *
 * The table belongs to this process. If a firewall reload could delete it, routers would drop the node's routes.
 */
import {
  batch,
  expression,
  ifEqual,
  ifMeta,
  load,
  nest,
  newChain,
  newRule,
  newTransientTable,
  type NftMessage,
  u32,
  write,
} from '../fence/nftables.ts'
import { attribute, Netlink, NETLINK_NETFILTER, refusalIn, SyscallError } from '../kernel/syscalls.ts'

const table = 'haechi_bfd'
const NF_INET_LOCAL_OUT = 3
/** Before connection tracking, which would otherwise record the old port. */
const priority = -400
const controlPort = Buffer.of(0x0e, 0xc8)
const udpChecksumAt = 6

function rules(): NftMessage[] {
  const value = (...bytes: number[]): Buffer => attribute(1, Buffer.from(bytes))
  // The second register gets (first register & 0x3fff) ^ 0xc000.
  const registers = [attribute(1, u32(1)), attribute(2, u32(2)), attribute(3, u32(2))]
  const intoRange = expression('bitwise', ...registers, nest(4, value(0x3f, 0xff)), nest(5, value(0xc0, 0)))
  return [
    newTransientTable('inet', table),
    newChain('inet', table, 'output', { number: NF_INET_LOCAL_OUT, priority }),
    newRule('inet', table, 'output', [
      ...ifMeta('transportProtocol', Buffer.of(17)),
      load('transport', 2, 2),
      ifEqual(controlPort),
      load('transport', 0, 2),
      intoRange,
      write('transport', 0, 2, udpChecksumAt),
    ]),
  ]
}

export class BfdPorts {
  /** The table's owner. */
  #socket: Netlink | undefined

  /** Installs the rule, or removes it. Returns the error code of the first attempt, or empty. */
  set(isWanted: boolean): string {
    if (!isWanted) {
      this.#socket?.close()
      this.#socket = undefined
    }
    if (!isWanted || this.#socket !== undefined) return ''
    try {
      const socket = (this.#socket = new Netlink(NETLINK_NETFILTER))
      return socket.send(batch(rules(), 1).bytes) || (refusalIn(socket.receive())?.code ?? '')
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
      return error.code
    }
  }
}
