/** The TCP connections of this host to given local addresses, listed and reset through sock_diag(7). */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { AF } from '../../libc/sockets.ts'
import { bytesOf } from '../kernel/parsed-addresses.ts'
import { Netlink, netlinkMessage, NLM_F_DUMP, NLM_F_REQUEST } from '../kernel/syscalls.ts'
import { flowKey } from '../fence/flows.ts'

export const NETLINK_SOCK_DIAG = 4
export const SOCK_DIAG_BY_FAMILY = 20
const SOCK_DESTROY = 21
const TCP = 6
const SYN_RECV = 3
const FIN_WAIT2 = 5
const TIME_WAIT = 6
/** ESTABLISHED, SYN_RECV, FIN_WAIT1, FIN_WAIT2, CLOSE_WAIT, LAST_ACK and CLOSING, as a bit mask. */
const openStates = [1, SYN_RECV, 4, FIN_WAIT2, 8, 9, 11].reduce((mask, state) => mask | (1 << state), 0)
const ipv4Mapped = Buffer.from('00000000000000000000ffff', 'hex')
/** The number of connections to reset before yielding to the event loop. */
const resetBatch = 100

export interface Connection {
  /** The connection's addresses and ports, encoded as an nftables set key (see `flowKey`). */
  readonly key: Buffer
  /** `key` as a string, for use in a JavaScript Set. */
  readonly name: string
  /** The kernel's struct inet_diag_msg. */
  readonly socket: Buffer
}

/** Whether the client has yet to acknowledge the SYN-ACK. */
export const isHalfOpen = ({ socket }: Connection): boolean => socket[1] === SYN_RECV

/** Identifies a socket: a later one with the same addresses and ports has another cookie. */
export const cookieOf = ({ socket }: Connection): string => socket.toString('latin1', 44, 52)

/** Encodes a sock_diag request for TCP sockets (struct inet_diag_req_v2). */
export function diagRequest(family: number, states: number, socket?: Buffer): Buffer {
  const body = Buffer.alloc(56)
  body[0] = family
  body[1] = TCP
  body.writeUInt32LE(states, 4)
  socket?.copy(body, 8, 4, 52)
  return body
}

/** An address in a struct inet_diag_msg. An IPv4-mapped address counts as IPv4. */
export function addressAt(socket: Buffer, at: number): Buffer {
  if (socket[0] === AF.INET) return socket.subarray(at, at + 4)
  return socket.subarray(socket.subarray(at, at + 12).equals(ipv4Mapped) ? at + 12 : at, at + 16)
}

/**
 * Open connections by local address. Yields to the event loop after each datagram, so that a long list delays no
 * heartbeat.
 * @param withFinished also lists the sockets that remain of finished connections, such as in TIME_WAIT
 * @throws SyscallError
 */
export async function listConnections(
  addresses: readonly string[],
  withFinished = false,
): Promise<Map<string, Connection[]>> {
  const states = withFinished ? openStates | (1 << TIME_WAIT) : openStates
  const found = new Map(addresses.map((address): [string, Connection[]] => [address, []]))
  const byKey = new Map([...found].map(([address, list]) => [bytesOf(address).toString('hex'), list]))
  const netlink = new Netlink(NETLINK_SOCK_DIAG)
  try {
    for (const family of [AF.INET, AF.INET6]) {
      netlink.send(netlinkMessage(SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, family, diagRequest(family, states)))
      for (let some = netlink.receiveSome(); some !== undefined; some = netlink.receiveSome()) {
        for (const { type, body: socket } of some) {
          if (type !== SOCK_DIAG_BY_FAMILY) continue
          const [local, remote] = [addressAt(socket, 8), addressAt(socket, 24)]
          // FIN_WAIT2 with no inode: the process has closed the socket, and the client has acknowledged all data.
          const isFinished = socket[1] === FIN_WAIT2 && socket.readUInt32LE(68) === 0
          const list = byKey.get(local.toString('hex'))
          if (list === undefined || (isFinished && !withFinished)) continue
          const key = flowKey(remote, socket.readUInt16BE(6), local, socket.readUInt16BE(4))
          list.push({ key, name: key.toString('latin1'), socket })
        }
        await nextTurn()
      }
    }
  } finally {
    netlink.close()
  }
  return found
}

/**
 * Sends each client a reset and fails the local socket, for as long as `isWanted`. Does nothing on a kernel without
 * CONFIG_INET_DIAG_DESTROY.
 * @throws SyscallError
 */
export async function resetConnections(connections: readonly Connection[], isWanted: () => boolean): Promise<void> {
  const netlink = new Netlink(NETLINK_SOCK_DIAG)
  try {
    for (let at = 0; at < connections.length && isWanted(); at += resetBatch) {
      for (const { socket } of connections.slice(at, at + resetBatch)) {
        netlink.send(netlinkMessage(SOCK_DESTROY, NLM_F_REQUEST, at, diagRequest(socket[0]!, openStates, socket)))
      }
      netlink.receive()
      await nextTurn()
    }
  } finally {
    netlink.close()
  }
}
