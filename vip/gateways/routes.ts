/** Reads the unicast routes of all routing tables (rtnetlink(7)), in steps, because a table can be large. */
import ipaddr from 'ipaddr.js'
import { AF } from '../../libc/sockets.ts'
import { RTA, RTM } from '../../libc/rtnetlink.ts'
import { attributesOf, Netlink, NETLINK_ROUTE, netlinkMessage, NLM_F_DUMP, NLM_F_REQUEST } from '../kernel/syscalls.ts'

const RTN_UNICAST = 1
const routeHeaderBytes = 12
const nextHopHeaderBytes = 8

export interface Route {
  /** The index of the outgoing interface. */
  readonly index: number
  readonly isV6: boolean
  /** Empty for a directly connected network. */
  readonly gateway: string
  /** Empty for a default route. */
  readonly network: string
  readonly prefixLength: number
}

const textOf = (bytes: Buffer | undefined): string =>
  bytes === undefined ? '' : ipaddr.fromByteArray([...bytes]).toString()

/** One route for each next hop. */
function parseRoute(body: Buffer): Route[] {
  const fields = new Map(attributesOf(body, routeHeaderBytes))
  const destination = { network: textOf(fields.get(RTA.DST)), prefixLength: body[1]!, isV6: body[0] === AF.INET6 }
  const hops = fields.get(RTA.MULTIPATH)
  if (hops === undefined)
    return [
      { ...destination, index: fields.get(RTA.OIF)?.readInt32LE(0) ?? 0, gateway: textOf(fields.get(RTA.GATEWAY)) },
    ]
  const routes: Route[] = []
  for (let at = 0; at + nextHopHeaderBytes <= hops.length; at += hops.readUInt16LE(at)) {
    const hop = new Map(attributesOf(hops.subarray(at, at + hops.readUInt16LE(at)), nextHopHeaderBytes))
    routes.push({ ...destination, index: hops.readInt32LE(at + 4), gateway: textOf(hop.get(RTA.GATEWAY)) })
  }
  return routes
}

export class RouteDump {
  readonly #netlink: Netlink = new Netlink(NETLINK_ROUTE)
  readonly #routes = new Map<string, Route>()
  /** The address families of the default routes that have been read. */
  readonly defaultFamilies = new Set<4 | 6>()

  /** @throws SyscallError */
  constructor() {
    // Leave out the local routes, of which every held VIP has one.
    const header = Buffer.alloc(routeHeaderBytes)
    header[7] = RTN_UNICAST
    this.#netlink.filterDumps()
    this.#netlink.send(netlinkMessage(RTM.GETROUTE, NLM_F_REQUEST | NLM_F_DUMP, 1, header))
  }

  /** Reads one datagram. After the last, returns the connected networks and the widest route of each gateway. */
  step(): Route[] | undefined {
    const messages = this.#netlink.receiveSome()
    if (messages === undefined) return [...this.#routes.values()]
    for (const { type, body } of messages) {
      if (type !== RTM.NEWROUTE || body[7] !== RTN_UNICAST || (body[0] !== AF.INET && body[0] !== AF.INET6)) continue
      if (body[1] === 0) this.defaultFamilies.add(body[0] === AF.INET ? 4 : 6)
      for (const route of parseRoute(body)) {
        const key = `${route.index} ${route.isV6} ${route.gateway || `${route.network}/${route.prefixLength}`}`
        if (route.prefixLength < (this.#routes.get(key)?.prefixLength ?? Infinity)) this.#routes.set(key, route)
      }
    }
    return undefined
  }

  close(): void {
    this.#netlink.close()
  }
}
