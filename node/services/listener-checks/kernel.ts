/** Asks the kernel which sockets listen on this host, and which addresses it takes for its own. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import ipaddr from 'ipaddr.js'
import { AF } from '../../../libc/sockets.ts'
import { addressAt, diagRequest, NETLINK_SOCK_DIAG, SOCK_DIAG_BY_FAMILY } from '../../../vip/handover/connections.ts'
import { isLocalRoute } from '../../../vip/kernel/addresses.ts'
import {
  attributesOf,
  Netlink,
  NETLINK_ROUTE,
  netlinkMessage,
  NLM_F_DUMP,
  NLM_F_REQUEST,
} from '../../../vip/kernel/syscalls.ts'
import { canonicalHost, type PortUse } from '../../config/values/port-use.ts'

export interface ListeningSocket extends PortUse {
  readonly inode: number
  readonly uid: number
  /** The inode of its control group's directory. Linux 5.8 and later report it. */
  readonly cgroup: number | undefined
}

/** A UDP socket without a peer is in the state TCP_CLOSE. */
const queries = { TCP: { protocol: 6, state: 10 }, UDP: { protocol: 17, state: 7 } } as const
const INET_DIAG_SKV6ONLY = 11
const INET_DIAG_CGROUP_ID = 21
/** The size of struct inet_diag_msg. */
const messageBytes = 72
const routesPerTurn = 200

/**
 * The sockets on the ports of `uses`, whatever their address. Unlike /proc/net/tcp, sock_diag(7) does not walk through
 * the connections.
 * @throws SyscallError
 */
export async function listeningSockets(uses: readonly PortUse[]): Promise<ListeningSocket[]> {
  const sockets: ListeningSocket[] = []
  const netlink = new Netlink(NETLINK_SOCK_DIAG)
  try {
    for (const [transport, wanted] of Map.groupBy(uses, (use) => use.transport)) {
      const ports = new Uint8Array(65_536)
      for (const { port, portEnd = port } of wanted) ports.fill(1, port, portEnd + 1)
      for (const family of [AF.INET, AF.INET6]) {
        const request = diagRequest(family, 1 << queries[transport].state)
        request[1] = queries[transport].protocol
        netlink.send(netlinkMessage(SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, family, request))
        for (let some = netlink.receiveSome(); some !== undefined; some = netlink.receiveSome()) {
          for (const { type, body } of some)
            if (type === SOCK_DIAG_BY_FAMILY && ports[body.readUInt16BE(4)] === 1) sockets.push(decode(transport, body))
          await nextTurn()
        }
      }
    }
  } finally {
    netlink.close()
  }
  return sockets
}

function decode(transport: PortUse['transport'], body: Buffer): ListeningSocket {
  const attributes = new Map(attributesOf(body, messageBytes))
  const cgroup = attributes.get(INET_DIAG_CGROUP_ID)
  return {
    transport,
    address: canonicalHost(ipaddr.fromByteArray([...addressAt(body, 8)]).toString()),
    port: body.readUInt16BE(4),
    isIpv6Only: attributes.get(INET_DIAG_SKV6ONLY)?.[0] === 1,
    uid: body.readUInt32LE(64),
    inode: body.readUInt32LE(68),
    cgroup: cgroup && Number(cgroup.readBigUInt64LE()),
  }
}

/**
 * Those of `addresses` whose packets the kernel would not deliver to a socket. The routing table decides, because a
 * `local` route needs no interface, and `ip_nonlocal_bind` lets any bind succeed.
 * @throws SyscallError
 */
export async function absentAddresses(addresses: readonly string[]): Promise<string[]> {
  const absent: string[] = []
  const netlink = new Netlink(NETLINK_ROUTE)
  try {
    for (const [at, address] of addresses.entries()) {
      if (!isLocalRoute(netlink, address, at)) absent.push(address)
      if (at % routesPerTurn === routesPerTurn - 1) await nextTurn()
    }
  } finally {
    netlink.close()
  }
  return absent
}
