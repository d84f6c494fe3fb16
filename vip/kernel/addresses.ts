/** Manages VIP addresses through rtnetlink. As a backup for the fence, each expires unless its lifetime is renewed. */
import { networkInterfaces } from '../../libc/last-known.ts'
import ipaddr from 'ipaddr.js'
import { about } from '../../messages/en/common.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import type { Message } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import {
  AF_INET,
  AF_INET6,
  attribute,
  attributesOf,
  interfaceIndex,
  Netlink,
  netlinkMessage,
  NETLINK_ROUTE,
  NLM_F_ACK,
  NLM_F_CREATE,
  NLM_F_DUMP,
  NLM_F_REPLACE,
  NLM_F_REQUEST,
  refusalIn,
} from './syscalls.ts'

const RTM_NEWLINK = 16
const RTM_DELLINK = 17
const RTM_GETLINK = 18
const RTM_NEWADDR = 20
const RTM_DELADDR = 21
const RTM_GETADDR = 22
const RTM_NEWROUTE = 24
const RTM_GETROUTE = 26
const RTM_NEWNEIGH = 28
const RTM_DELNEIGH = 29
const RTMGRP_LINK = 1
const RTMGRP_IPV4_IFADDR = 0x10
const RTMGRP_IPV6_IFADDR = 0x100
const AF_BRIDGE = 7
const NUD_PERMANENT = 0x80
const NTF_SELF = 0x02
const NDA_LLADDR = 2
const IFA_ADDRESS = 1
const IFA_LOCAL = 2
const IFA_CACHEINFO = 6
const IFA_FLAGS = 8
const IFA_F_NODAD = 0x02
const IFA_F_NOPREFIXROUTE = 0x200
const IFLA_ADDRESS = 1
const IFF_UP = 0x1
const IFF_LOOPBACK = 0x8
const IFF_RUNNING = 0x40
const IFF_NOARP = 0x80
const IFF_LOWER_UP = 0x10000
const RTA_DST = 1
const RTN_LOCAL = 2
const RT_SCOPE_UNIVERSE = 0
const RT_SCOPE_HOST = 254
/** Extra address lifetime, for a late renewal and for the kernel expiring it 250 ms early (ADDRCONF_TIMER_FUZZ). */
const lifetimeReserveMs = 500
/** The longest lifetime that any release of Haechi gives an address. `originOf` relies on it to recognize VIPs. */
const maxLifetimeS = 60
const forever = 0xffff_ffff

/** The minimum interval between renewals of an address's lifetime. */
export const addressRenewMs = 900
/** The address renewal interval if other programs can delete the fence. It keeps the default lifetime at 1 s. */
export const shortAddressRenewMs = 250

/** An address lifetime, in whole seconds, that outlasts both the lease and the next renewal. */
export function addressLifetimeS(leaseRemainingMs: number, renewMs = addressRenewMs): number {
  return Math.ceil((leaseRemainingMs + renewMs + lifetimeReserveMs) / 1000)
}

/** The addresses of each interface, as `os.networkInterfaces` lists them. */
export type InterfaceList = NodeJS.Dict<readonly { readonly address: string; readonly cidr: string | null }[]>

/**
 * The interface whose subnet contains the address (the longest prefix wins), with that subnet's prefix length.
 * Undefined when there is none.
 */
export function interfaceFor(
  address: string,
  interfaces: InterfaceList = networkInterfaces(),
): { readonly interface: string; readonly prefixLength: number } | undefined {
  if (!ipaddr.isValid(address)) return undefined
  const wanted = ipaddr.parse(address)
  let best: { interface: string; prefixLength: number } | undefined
  for (const [name, addresses] of Object.entries(interfaces)) {
    for (const { cidr, address: own } of addresses ?? []) {
      if (cidr === null || own === address || !contains(cidr, wanted)) continue
      const prefixLength = Number(cidr.split('/')[1])
      // An address with a label is listed under that label (`eth0:1`), which begins with the interface's name.
      if (best === undefined || prefixLength > best.prefixLength)
        best = { interface: name.replace(/:.*/, ''), prefixLength }
    }
  }
  return best
}

function contains(cidr: string, wanted: ipaddr.IPv4 | ipaddr.IPv6): boolean {
  const [network, prefixLength] = ipaddr.parseCIDR(cidr)
  return network.kind() === wanted.kind() && wanted.match([network, prefixLength] as never)
}

export interface Link {
  readonly index: number
  /** Empty when the link has no Ethernet address. */
  readonly mac: Buffer
  /** Administratively up and with a carrier. */
  readonly running: boolean
  /** Whether the link uses ARP or neighbour discovery. On loopback and NOARP links there is nothing to announce. */
  readonly announces: boolean
}

/** An IP address that is currently assigned to a network interface. */
export interface PresentAddress {
  readonly address: string
  readonly prefixLength: number
  readonly index: number
  /** `static`: it has no lifetime. `dynamic`: another program or the kernel renews it (DHCP, SLAAC). */
  readonly origin: 'haechi' | 'static' | 'dynamic'
}

export class Addresses {
  readonly #netlink = new Netlink(NETLINK_ROUTE)
  readonly #changes = new Netlink(NETLINK_ROUTE, RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR)
  #sequence = 1
  #dynamicChanged = false

  /** Adds the address, or renews its lifetime. Refuses one from DHCP or SLAAC. Returns an error, or empty. */
  put(address: string, prefixLength: number, device: string, lifetimeS: number): Reason {
    const index = interfaceIndex(device)
    if (index === 0) return nodeMessages.noInterface({ device })
    const present = this.present()
    if (present.some((one) => one.address === address && one.origin === 'dynamic'))
      return nodeMessages.addressOccupied({ address })
    const lifetime = Buffer.alloc(16)
    // Preferred lifetime 0 marks it deprecated, so that outgoing connections do not use a VIP as their source.
    lifetime.writeUInt32LE(0, 0)
    lifetime.writeUInt32LE(Math.min(lifetimeS, maxLifetimeS), 4)
    const flags = Buffer.alloc(4)
    // Skip duplicate address detection, which would delay each takeover by a second. The lease prevents duplicates.
    flags.writeUInt32LE(
      (address.includes(':') ? IFA_F_NODAD : 0) | (this.#routed(present, address, index) ? IFA_F_NOPREFIXROUTE : 0),
      0,
    )
    const body = [
      addressBody(address, prefixLength, index),
      attribute(IFA_CACHEINFO, lifetime),
      attribute(IFA_FLAGS, flags),
    ]
    return this.#request(
      RTM_NEWADDR,
      NLM_F_CREATE | NLM_F_REPLACE,
      Buffer.concat(body),
      nodeMessages.addressOnDevice({ address, device }),
    )
  }

  /** Removes the address if it is present, unless DHCP or SLAAC has taken it over. Returns an error, or empty. */
  remove(address: string, prefixLength: number, device: string | number): Reason {
    const index = typeof device === 'number' ? device : interfaceIndex(device)
    if (index === 0) return ''
    const same = this.present().filter((one) => one.address === address && one.index === index)
    if (same.some((one) => one.prefixLength === prefixLength && one.origin === 'dynamic')) return ''
    const what = nodeMessages.addressOnDevice({ address, device })
    return this.#request(RTM_DELADDR, 0, addressBody(address, prefixLength, index), what, ['EADDRNOTAVAIL', 'ENODEV'])
  }

  /**
   * Whether packets to an address are delivered locally. The kernel adds the local route of a new IPv6 address
   * asynchronously, which takes about 50 µs, or milliseconds on a busy machine.
   */
  reachable(address: string): boolean {
    const bytes = Buffer.from(ipaddr.parse(address).toByteArray())
    const head = Buffer.alloc(12)
    head[0] = bytes.length === 4 ? AF_INET : AF_INET6
    head[1] = bytes.length * 8
    this.#netlink.receive()
    this.#netlink.send(
      netlinkMessage(RTM_GETROUTE, NLM_F_REQUEST, this.#sequence++, Buffer.concat([head, attribute(RTA_DST, bytes)])),
    )
    return this.#netlink.receive().some(({ type, body }) => type === RTM_NEWROUTE && body[7] === RTN_LOCAL)
  }

  /** Every address of this host. */
  present(): PresentAddress[] {
    const body = Buffer.alloc(8)
    this.#netlink.receive()
    if (this.#netlink.send(netlinkMessage(RTM_GETADDR, NLM_F_REQUEST | NLM_F_DUMP, this.#sequence++, body)) !== '')
      return []
    return this.#netlink.receive().flatMap((answer) => (answer.type === RTM_NEWADDR ? parseAddress(answer.body) : []))
  }

  link(device: string): Link | undefined {
    const index = interfaceIndex(device)
    if (index === 0) return undefined
    const body = Buffer.alloc(16)
    body.writeInt32LE(index, 4)
    this.#netlink.receive()
    this.#netlink.send(netlinkMessage(RTM_GETLINK, NLM_F_REQUEST, this.#sequence++, body))
    for (const answer of this.#netlink.receive()) if (answer.type === RTM_NEWLINK) return parseLink(answer.body)
    return undefined
  }

  /** Adds a MAC address to a link's receive filter, or removes it. Returns an error, or empty. */
  accept(index: number, mac: Buffer, wanted: boolean): Reason {
    const head = Buffer.alloc(12)
    head[0] = AF_BRIDGE
    head.writeInt32LE(index, 4)
    head.writeUInt16LE(NUD_PERMANENT, 8)
    head[10] = NTF_SELF
    const body = Buffer.concat([head, attribute(NDA_LLADDR, mac)])
    return this.#request(
      wanted ? RTM_NEWNEIGH : RTM_DELNEIGH,
      wanted ? NLM_F_CREATE : 0,
      body,
      nodeMessages.macFilter(),
      ['EEXIST', 'ENOENT', 'ENODEV'],
    )
  }

  /** Whether any link changed since the last call. Costs one system call when none did. */
  linksChanged(): boolean {
    const overruns = this.#changes.overruns
    const changes = this.#changes.receive()
    this.#dynamicChanged ||=
      this.#changes.overruns > overruns ||
      changes.some(({ type, body }) => type === RTM_NEWADDR && parseAddress(body)[0]?.origin === 'dynamic')
    return changes.some(({ type }) => type === RTM_NEWLINK || type === RTM_DELLINK)
  }

  /** Whether `linksChanged` has seen a new or renewed dynamic address since the last call. */
  dynamicChanged(): boolean {
    const changed = this.#dynamicChanged
    this.#dynamicChanged = false
    return changed
  }

  dispose(): void {
    this.#netlink.close()
    this.#changes.close()
  }

  /**
   * Whether another address of the interface already provides the route to this subnet. A second route through the VIP
   * would make the VIP the source of the node's outgoing connections.
   */
  #routed(present: readonly PresentAddress[], address: string, index: number): boolean {
    const wanted = ipaddr.parse(address)
    return present.some(
      (one) => one.index === index && one.address !== address && contains(`${one.address}/${one.prefixLength}`, wanted),
    )
  }

  /** Sends an rtnetlink request. Returns an error, or empty. The error codes in `ignored` count as success. */
  #request(type: number, flags: number, body: Buffer, what: Message, ignored: readonly string[] = []): Reason {
    this.#netlink.receive()
    const failed = this.#netlink.send(netlinkMessage(type, NLM_F_REQUEST | NLM_F_ACK | flags, this.#sequence++, body))
    const code = failed || (refusalIn(this.#netlink.receive())?.code ?? '')
    if (code === '' || ignored.includes(code)) return ''
    return about(what, code === 'EPERM' ? nodeMessages.needsNetAdmin() : code)
  }
}

function addressBody(address: string, prefixLength: number, index: number): Buffer {
  const parsed = ipaddr.parse(address)
  const bytes = Buffer.from(parsed.toByteArray())
  const head = Buffer.alloc(8)
  head[0] = bytes.length === 4 ? AF_INET : AF_INET6
  head[1] = prefixLength
  head[3] = parsed.range() === 'loopback' ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE
  head.writeUInt32LE(index, 4)
  return Buffer.concat([head, attribute(IFA_LOCAL, bytes), attribute(IFA_ADDRESS, bytes)])
}

function parseAddress(body: Buffer): PresentAddress[] {
  const fields = new Map(attributesOf(body, 8))
  const bytes = fields.get(IFA_LOCAL) ?? fields.get(IFA_ADDRESS)
  if (bytes === undefined || (bytes.length !== 4 && bytes.length !== 16)) return []
  const address = ipaddr.fromByteArray([...bytes]).toString()
  const origin = originOf(body, fields.get(IFA_CACHEINFO))
  return [{ address, prefixLength: body[1]!, index: body.readUInt32LE(4), origin }]
}

/**
 * Infers who added an address. Every Haechi release adds it as deprecated, short-lived and without IPv6 duplicate
 * detection. A DHCP or SLAAC address is preferred for most of its life, and SLAAC uses duplicate detection.
 */
function originOf(body: Buffer, lifetimes: Buffer | undefined): PresentAddress['origin'] {
  if (lifetimes === undefined || lifetimes.readUInt32LE(4) === forever) return 'static'
  const [preferredS, validS] = [lifetimes.readUInt32LE(0), lifetimes.readUInt32LE(4)]
  const hasOurFlags = body[0] === AF_INET || (body[2]! & IFA_F_NODAD) !== 0
  return preferredS === 0 && validS <= maxLifetimeS && hasOurFlags ? 'haechi' : 'dynamic'
}

function parseLink(body: Buffer): Link {
  const flags = body.readUInt32LE(8)
  const mac = new Map(attributesOf(body, 16)).get(IFLA_ADDRESS)
  return {
    index: body.readInt32LE(4),
    mac: mac?.length === 6 ? Buffer.from(mac) : Buffer.alloc(0),
    // A lost carrier clears IFF_LOWER_UP at once, and IFF_RUNNING up to a second later.
    running: [IFF_UP, IFF_RUNNING, IFF_LOWER_UP].every((flag) => (flags & flag) !== 0),
    announces: mac?.length === 6 && (flags & (IFF_LOOPBACK | IFF_NOARP)) === 0,
  }
}
