/** Manages VIP addresses through rtnetlink. As a backup for the fence, each expires unless its lifetime is renewed. */
import { networkInterfaces } from '../../libc/last-known.ts'
import ipaddr from 'ipaddr.js'
import { AF } from '../../libc/sockets.ts'
import { about } from '../../messages/en/common.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import type { Message } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { IFLA, NDA, routeAnchor, RTA, RTM } from '../../libc/rtnetlink.ts'
import { bytesOf, sharePrefix } from './parsed-addresses.ts'
import {
  attribute,
  attributesOf,
  interfaceIndex,
  Netlink,
  netlinkMessage,
  NETLINK_ROUTE,
  NLM_F_ACK,
  NLM_F_CREATE,
  NLM_F_DUMP,
  NLM_F_EXCL,
  NLM_F_REPLACE,
  NLM_F_REQUEST,
  refusalIn,
} from './syscalls.ts'

const RTMGRP_LINK = 1
const RTMGRP_IPV4_IFADDR = 0x10
const RTMGRP_IPV6_IFADDR = 0x100
const NUD_PERMANENT = 0x80
const NTF_SELF = 0x02
const IFA_ADDRESS = 1
const IFA_LOCAL = 2
const IFA_CACHEINFO = 6
const IFA_FLAGS = 8
const IFA_F_NODAD = 0x02
const IFA_F_NOPREFIXROUTE = 0x200
const IFF_UP = 0x1
const IFF_LOOPBACK = 0x8
const IFF_RUNNING = 0x40
const IFF_NOARP = 0x80
const IFF_SLAVE = 0x800
const IFF_LOWER_UP = 0x10000
const RTN_LOCAL = 2
const RT_SCOPE_UNIVERSE = 0
const RT_SCOPE_HOST = 254
/** Extra address lifetime, for a late renewal and for the kernel expiring it 250 ms early (ADDRCONF_TIMER_FUZZ). */
const lifetimeReserveMs = 500
/** The longest lifetime that any release of Haechi gives an address. `originOf` relies on it to recognize VIPs. */
const maxLifetimeS = 60
/** The most removed addresses that are remembered singly. */
const maxRemoved = 4096
const forever = 0xffff_ffff

/** The minimum interval between renewals of an address's lifetime. */
export const addressRenewMs = 900
/** The address renewal interval if other programs can delete the fence. It keeps the default lifetime at 1 s. */
export const shortAddressRenewMs = 250

/** The kernel walks all addresses to renew one. So the interval grows with their number, which bounds the rate. */
export const renewMsPerAddress = 15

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
  return interfaceFinder(interfaces)(address)
}

/** `interfaceFor` for many addresses. It indexes the host's addresses once: thousands of VIPs may be among them. */
export function interfaceFinder(interfaces: InterfaceList): (address: string) => ReturnType<typeof interfaceFor> {
  const entries = Object.entries(interfaces).flatMap(([name, list = []]) =>
    list.flatMap(({ address, cidr }) =>
      cidr === null ? [] : { name, address, prefixLength: Number(cidr.slice(cidr.lastIndexOf('/') + 1)) },
    ),
  )
  const bySubnet = Map.groupBy(entries, ({ address, prefixLength }) => subnetsOf(address)(prefixLength))
  const lengths = [...new Set(entries.map(({ prefixLength }) => prefixLength))].sort((a, b) => b - a)
  return (address) => {
    if (!ipaddr.isValid(address)) return undefined
    const subnetOf = subnetsOf(address)
    for (const prefixLength of lengths) {
      const found = bySubnet.get(subnetOf(prefixLength))?.find((own) => own.address !== address)
      // An address with a label is listed under that label (`eth0:1`), which begins with the interface's name.
      if (found !== undefined) return { interface: found.name.replace(/:.*/, ''), prefixLength }
    }
    return undefined
  }
}

/** Gives a key for the address's subnet of any length. */
function subnetsOf(address: string): (prefixLength: number) => string {
  const bytes = bytesOf(address)
  const value = BigInt(`0x${bytes.toString('hex')}`)
  return (prefixLength) => `${bytes.length} ${value >> BigInt(8 * bytes.length - prefixLength)}/${prefixLength}`
}

export interface Link {
  readonly index: number
  /** Empty when the link has no Ethernet address. */
  readonly mac: Buffer
  /** Administratively up and with a carrier. */
  readonly running: boolean
  /** How often the carrier has come or gone. */
  readonly carrierChanges: number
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
  #linksChanged = false
  /** The cached result of `foreign`, with the keys of its addresses. Notifications invalidate it. */
  #foreign: { readonly list: readonly PresentAddress[]; readonly keys: ReadonlySet<string> } | undefined
  /** The keys of the addresses that were removed since the last `takeRemoved`. */
  #removed: Set<string> | 'unknown' | undefined

  constructor() {
    this.#changes.setReceiveBuffer(4 * 1024 * 1024)
  }

  /** Adds the address, or renews its lifetime. Refuses one from DHCP or SLAAC. Returns an error, or empty. */
  put(
    address: string,
    prefixLength: number,
    device: string,
    lifetimeS: number,
    index = interfaceIndex(device),
  ): Reason {
    if (index === 0) return nodeMessages.noInterface({ device })
    const present = this.foreign()
    if (present.some((one) => one.address === address && one.origin === 'dynamic'))
      return nodeMessages.addressOccupied({ address })
    const lifetime = Buffer.allocUnsafe(16).fill(0)
    // Preferred lifetime 0 marks it deprecated, so that outgoing connections do not use a VIP as their source.
    lifetime.writeUInt32LE(0, 0)
    lifetime.writeUInt32LE(Math.min(lifetimeS, maxLifetimeS), 4)
    const flags = Buffer.allocUnsafe(4)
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
    return this.#request(RTM.NEWADDR, NLM_F_CREATE | NLM_F_REPLACE, Buffer.concat(body), () =>
      nodeMessages.addressOnDevice({ address, device }),
    )
  }

  /**
   * Adds `routeAnchor` to an interface without another IPv4 address of the host. It is permanent, because the routes
   * must also survive a VIP that expires after a crash. Returns an error, or empty.
   */
  anchorRoutes(index: number): Reason {
    if (this.foreign().some((one) => one.index === index && !one.address.includes(':'))) return ''
    // An interface that has become a port of a bond has no routes, and its VIPs are about to leave.
    if (((this.#linkBody(index)?.readUInt32LE(8) ?? 0) & IFF_SLAVE) !== 0) return ''
    const what = (): Message => nodeMessages.addressOnDevice({ address: routeAnchor, device: index })
    return this.#request(RTM.NEWADDR, NLM_F_CREATE, addressBody(routeAnchor, 32, index), what, ['EEXIST', 'ENODEV'])
  }

  /** Removes the address if it is present, unless DHCP or SLAAC has taken it over. Returns an error, or empty. */
  remove(address: string, prefixLength: number, device: string | number): Reason {
    const index = typeof device === 'number' ? device : interfaceIndex(device)
    if (index === 0) return ''
    const same = this.foreign().filter((one) => one.address === address && one.index === index)
    if (same.some((one) => one.prefixLength === prefixLength && one.origin === 'dynamic')) return ''
    const what = (): Message => nodeMessages.addressOnDevice({ address, device })
    return this.#request(RTM.DELADDR, 0, addressBody(address, prefixLength, index), what, ['EADDRNOTAVAIL', 'ENODEV'])
  }

  /**
   * Whether packets to an address are delivered locally. The kernel adds the local route of a new IPv6 address
   * asynchronously, which takes about 50 µs, or milliseconds on a busy machine.
   */
  reachable(address: string): boolean {
    return isLocalRoute(this.#netlink, address, this.#sequence++)
  }

  /** Every address of this host. */
  present(): PresentAddress[] {
    return this.#dumpAddresses().flatMap(parseAddress)
  }

  /** The entries of `present` for these addresses. */
  find(addresses: readonly string[]): PresentAddress[] {
    if (addresses.length === 0) return []
    const wanted = new Map(addresses.map((address) => [keyOf(address), address]))
    return this.#dumpAddresses().flatMap((body) => {
      const address = wanted.get(keyIn(body))
      return address === undefined ? [] : describeAddress(body, address)
    })
  }

  /** The addresses that Haechi did not add. Until one changes, it returns the same array for one system call. */
  foreign(): readonly PresentAddress[] {
    this.#readChanges()
    if (this.#foreign === undefined) {
      const bodies = this.#dumpAddresses().filter((body) => originOf(body) !== 'haechi')
      this.#foreign = { list: bodies.flatMap(parseAddress), keys: new Set(bodies.map(keyIn)) }
    }
    return this.#foreign.list
  }

  /** Every interface of this host. */
  links(): Link[] {
    return this.#dump(RTM.GETLINK, RTM.NEWLINK, 16).map(parseLink)
  }

  link(device: string): Link | undefined {
    const body = this.#linkBody(interfaceIndex(device))
    return body && parseLink(body)
  }

  #linkBody(index: number): Buffer | undefined {
    if (index === 0) return undefined
    const body = Buffer.alloc(16)
    body.writeInt32LE(index, 4)
    this.#netlink.receive()
    this.#netlink.send(netlinkMessage(RTM.GETLINK, NLM_F_REQUEST, this.#sequence++, body))
    return this.#netlink.receive().find(({ type }) => type === RTM.NEWLINK)?.body
  }

  /** Adds a MAC address to a link's receive filter, or removes it. Returns an error, or empty. */
  accept(index: number, mac: Buffer, wanted: boolean): Reason {
    const head = Buffer.alloc(12)
    head[0] = AF.BRIDGE
    head.writeInt32LE(index, 4)
    head.writeUInt16LE(NUD_PERMANENT, 8)
    head[10] = NTF_SELF
    const body = Buffer.concat([head, attribute(NDA.LLADDR, mac)])
    return this.#request(
      wanted ? RTM.NEWNEIGH : RTM.DELNEIGH,
      wanted ? NLM_F_CREATE : 0,
      body,
      () => nodeMessages.macFilter(),
      ['EEXIST', 'ENOENT', 'ENODEV'],
    )
  }

  /** Adds a route or rule unless it exists, or deletes one if it does. Returns the error code, or empty. */
  changeRouting(type: number, body: Buffer): string {
    const flags = type === RTM.NEWROUTE || type === RTM.NEWRULE ? NLM_F_CREATE | NLM_F_EXCL : 0
    return this.#send(type, flags, body, ['EEXIST', 'ESRCH', 'ENOENT'])
  }

  /** Whether any link changed since the last call. Costs one system call when none did. */
  linksChanged(): boolean {
    this.#readChanges()
    const changed = this.#linksChanged
    this.#linksChanged = false
    return changed
  }

  /** A test for the addresses that may have been removed since the last call; undefined if no removal was seen. */
  takeRemoved(): ((address: string) => boolean) | undefined {
    const removed = this.#removed
    this.#removed = undefined
    return removed && ((address) => removed === 'unknown' || removed.has(keyOf(address)))
  }

  dispose(): void {
    this.#netlink.close()
    this.#changes.close()
  }

  #readChanges(): void {
    const overruns = this.#changes.overruns
    for (const { type, body } of this.#changes.receive()) {
      if (type === RTM.NEWLINK || type === RTM.DELLINK) this.#linksChanged = true
      if (type !== RTM.NEWADDR && type !== RTM.DELADDR) continue
      const key = keyIn(body)
      if (originOf(body) !== 'haechi' || this.#foreign?.keys.has(key) === true) this.#foreign = undefined
      if (type === RTM.NEWADDR || this.#removed === 'unknown') continue
      this.#removed = this.#removed?.size === maxRemoved ? 'unknown' : (this.#removed ?? new Set<string>()).add(key)
    }
    if (this.#changes.overruns === overruns) return
    this.#linksChanged = true
    this.#foreign = undefined
    this.#removed = 'unknown'
  }

  #dumpAddresses(): Buffer[] {
    return this.#dump(RTM.GETADDR, RTM.NEWADDR, 8)
  }

  #dump(request: number, reply: number, headerBytes: number): Buffer[] {
    this.#netlink.receive()
    this.#netlink.send(netlinkMessage(request, NLM_F_REQUEST | NLM_F_DUMP, this.#sequence++, Buffer.alloc(headerBytes)))
    return this.#netlink
      .receive()
      .filter(({ type }) => type === reply)
      .map(({ body }) => body)
  }

  /**
   * Whether another address of the interface already provides the route to this subnet. A second route through the VIP
   * would make the VIP the source of the node's outgoing connections.
   */
  #routed(present: readonly PresentAddress[], address: string, index: number): boolean {
    return present.some(
      (one) => one.index === index && one.address !== address && sharePrefix(one.address, address, one.prefixLength),
    )
  }

  /** Sends an rtnetlink request. Returns an error, or empty. The error codes in `ignored` count as success. */
  #request(type: number, flags: number, body: Buffer, what: () => Message, ignored: readonly string[] = []): Reason {
    const code = this.#send(type, flags, body, ignored)
    return code === '' ? '' : about(what(), code === 'EPERM' ? nodeMessages.needsNetAdmin() : code)
  }

  #send(type: number, flags: number, body: Buffer, ignored: readonly string[]): string {
    const sequence = this.#sequence++
    const failed = this.#netlink.send(netlinkMessage(type, NLM_F_REQUEST | NLM_F_ACK | flags, sequence, body))
    const code = failed || (refusalIn(this.#netlink.receiveUntil(sequence))?.code ?? '')
    return ignored.includes(code) ? '' : code
  }
}

function addressBody(address: string, prefixLength: number, index: number): Buffer {
  const bytes = bytesOf(address)
  const head = Buffer.allocUnsafe(8).fill(0)
  head[0] = bytes.length === 4 ? AF.INET : AF.INET6
  head[1] = prefixLength
  head[3] = address.startsWith('127.') || address === '::1' ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE
  head.writeUInt32LE(index, 4)
  return Buffer.concat([head, attribute(IFA_LOCAL, bytes), attribute(IFA_ADDRESS, bytes)])
}

/** The offset of an attribute's payload in an address message, or 0. Unlike `attributesOf`, it allocates nothing. */
function offsetOf(body: Buffer, type: number): number {
  for (let at = 8; at + 4 <= body.length; at += Math.max(4, (body.readUInt16LE(at) + 3) & ~3))
    if (body.readUInt16LE(at + 2) === type) return at + 4
  return 0
}

/** An address's bytes as a string, which is much cheaper to get from a message than its text form. */
const keyOf = (address: string): string => bytesOf(address).toString('latin1')

function keyIn(body: Buffer): string {
  const at = offsetOf(body, IFA_LOCAL) || offsetOf(body, IFA_ADDRESS)
  return at === 0 ? '' : body.toString('latin1', at, at + body.readUInt16LE(at - 4) - 4)
}

function parseAddress(body: Buffer): PresentAddress[] {
  const bytes = Buffer.from(keyIn(body), 'latin1')
  if (bytes.length !== 4 && bytes.length !== 16) return []
  return [describeAddress(body, ipaddr.fromByteArray([...bytes]).toString())]
}

function describeAddress(body: Buffer, address: string): PresentAddress {
  return { address, prefixLength: body[1]!, index: body.readUInt32LE(4), origin: originOf(body) }
}

/**
 * Infers who added an address. Every Haechi release adds it as deprecated, short-lived and without IPv6 duplicate
 * detection. A DHCP or SLAAC address is preferred for most of its life, and SLAAC uses duplicate detection.
 */
function originOf(body: Buffer): PresentAddress['origin'] {
  const at = offsetOf(body, IFA_CACHEINFO)
  if (at === 0 || body.readUInt32LE(at + 4) === forever) return 'static'
  const [preferredS, validS] = [body.readUInt32LE(at), body.readUInt32LE(at + 4)]
  const hasOurFlags = body[0] === AF.INET || (body[2]! & IFA_F_NODAD) !== 0
  return preferredS === 0 && validS <= maxLifetimeS && hasOurFlags ? 'haechi' : 'dynamic'
}

function parseLink(body: Buffer): Link {
  const flags = body.readUInt32LE(8)
  const fields = new Map(attributesOf(body, 16))
  const mac = fields.get(IFLA.ADDRESS)
  return {
    index: body.readInt32LE(4),
    mac: mac?.length === 6 ? Buffer.from(mac) : Buffer.alloc(0),
    // A lost carrier clears IFF_LOWER_UP at once, and IFF_RUNNING up to a second later.
    running: [IFF_UP, IFF_RUNNING, IFF_LOWER_UP].every((flag) => (flags & flag) !== 0),
    carrierChanges: fields.get(IFLA.CARRIER_CHANGES)?.readUInt32LE(0) ?? 0,
    announces: mac?.length === 6 && (flags & (IFF_LOOPBACK | IFF_NOARP)) === 0,
  }
}

/** Whether the kernel delivers packets for this address to its own sockets. `netlink` is a NETLINK_ROUTE socket. */
export function isLocalRoute(netlink: Netlink, address: string, sequence: number): boolean {
  const bytes = bytesOf(address)
  const head = Buffer.alloc(12)
  head[0] = bytes.length === 4 ? AF.INET : AF.INET6
  head[1] = bytes.length * 8
  netlink.receive()
  netlink.send(netlinkMessage(RTM.GETROUTE, NLM_F_REQUEST, sequence, Buffer.concat([head, attribute(RTA.DST, bytes)])))
  return netlink.receive().some(({ type, body }) => type === RTM.NEWROUTE && body[7] === RTN_LOCAL)
}
