/**
 * Redundant network paths to the other members. Besides the path to a peer's advertised address, there is one over
 * every other subnet that both machines are on. Each local interface that shares a subnet with a peer gets its own UDP
 * socket and TCP listener. The transport probes each path separately, and decides what to send over it.
 */
import { createSocket } from 'node:dgram'
import { BlockList, createServer, isIPv6, type Server, type Socket } from 'node:net'
import { networkInterfaces, polledInterfaces } from '../../libc/last-known.ts'
import type { HostPort } from './address.ts'
import { DatagramSocket } from './datagrams.ts'
import type { PathStatus } from '../contract/consensus.ts'

/** A path is down after this long without a probe reply, plus twice its round-trip time. */
const silentMs = 500
const tripsKept = 20
/** How often the local interfaces are listed again, because they can change at run time. */
const refreshEveryMs = 3000
/** Listing the interfaces takes time for each address, so the list is reused for this long per address. */
const reuseMsPerAddress = 15
/** Below this number of addresses, the list is never reused. */
const manyAddresses = 256
const maxConnections = 64
/** Prefix of VRRP virtual MAC addresses (RFC 5798 §7.3). Such an interface carries only a VIP. */
const virtualMac = '00:00:5e:00:0'
/** Limit on the additional paths to one peer. */
const maxPaths = 8

/** A subnet that this machine is on. */
interface Network {
  readonly name: string
  readonly address: string
  readonly subnet: BlockList
}

interface Interface extends Network {
  readonly datagrams: DatagramSocket
  readonly server: Server
}

/** One network path to one peer. */
export interface Path {
  /** The local interface. The main path outlives a change of its interface. */
  name: string
  readonly to: HostPort
  readonly datagrams: DatagramSocket
  /** Time of the last probe reply; -Infinity if the path has never worked. */
  heardMs: number
  /** The minimum of the recent round trips, because longer ones include scheduling delays. */
  roundTripMs: number
  readonly lastTripsMs: number[]
}

export function newPath(name: string, to: HostPort, datagrams: DatagramSocket): Path {
  return { name, to, datagrams, heardMs: -Infinity, roundTripMs: 0, lastTripsMs: [] }
}

export function recordProbeReply(path: Path, sentMs: number, now: number): void {
  path.heardMs = now
  path.lastTripsMs.push(now - sentMs)
  if (path.lastTripsMs.length > tripsKept) path.lastTripsMs.shift()
  path.roundTripMs = Math.min(...path.lastTripsMs)
}

export function isUp(path: Path, now: number): boolean {
  return now - path.heardMs < silentMs + 2 * path.roundTripMs
}

/** The status of each path. Omits those that never worked: two machines can share a subnet number but no link. */
export function statusOf(paths: readonly Path[], now: number): PathStatus[] {
  return paths
    .filter(({ heardMs }) => heardMs > -Infinity)
    .map((path) => ({
      name: path.name,
      address: path.to.host,
      up: isUp(path, now),
      lastHeardAgoMs: Math.max(now - path.heardMs, 0),
      roundTripMs: path.roundTripMs,
    }))
}

/** This machine's addresses on the networks of these paths, except for the network of its address `main`. */
export function localEndsOf(paths: readonly PathStatus[], main: string): string[] {
  if (paths.every(({ name }) => name === paths[0]!.name)) return []
  return otherNetworks(networkInterfaces(), main)
    .filter((network) => paths.some(({ name, address }) => name === network.name && isOn(network, address)))
    .map(({ address }) => address)
}

interface PathsOptions {
  /** The transport's main listen address. */
  readonly main: HostPort
  readonly receive: (datagram: Buffer, from: HostPort, by: DatagramSocket) => void
  readonly connection: (socket: Socket) => void
  /** The additional addresses that the peers have announced. */
  readonly peers: () => readonly string[]
  /** Called when the local addresses may have changed and must be announced to the peers. */
  readonly changed: () => void
  readonly log: (message: string) => void
}

export class Paths {
  readonly #options: PathsOptions
  #networks: readonly Network[] = []
  /** The networks that a peer is also on, with their open sockets. */
  #interfaces: Interface[] = []
  #timer: NodeJS.Timeout | undefined
  #listed: { readonly networks: readonly Network[]; readonly untilMs: number } | undefined
  #mainName: string | undefined
  #refreshing = false
  #closed = false

  constructor(options: PathsOptions) {
    this.#options = options
    this.#timer = setInterval(() => void this.refresh(true), refreshEveryMs)
    this.#timer.unref()
  }

  /** This node's additional addresses, to announce to its peers. */
  get addresses(): string[] {
    return this.#networks.map(({ address }) => address)
  }

  /** Name of the interface with the main listen address; `main` for a wildcard, loopback or unknown address. */
  get mainName(): string {
    const { host } = this.#options.main
    if (isSpecificAddress(host)) this.#mainName ??= interfaceWith(networkInterfaces(), host)
    return this.#mainName ?? 'main'
  }

  /**
   * Opens and closes sockets to match the local interfaces. With `announce`, this node resends its addresses even if
   * they are unchanged, because a delayed frame on an older connection may have overwritten the peer's newer list.
   */
  async refresh(announce = false): Promise<void> {
    // No extra paths are needed if the listen address is loopback (one machine) or a wildcard (all interfaces).
    const { main, peers, changed } = this.#options
    if (this.#refreshing || this.#closed || !isSpecificAddress(main.host)) return
    this.#refreshing = true
    const announced = this.addresses.join()
    const listed = this.#listNetworks()
    // An address that is listed under another name has moved: its interface was renamed, or put into a bridge or bond.
    const unlisted = this.#networks.filter(
      ({ name, address }) =>
        !listed.some((network) => network.name === name) && interfaceWith(polledInterfaces(), address) === undefined,
    )
    this.#networks = [...listed, ...(await stillAssigned(unlisted))]
    if (this.#closed) return
    const others = peers()
    const found = this.#networks.filter((network) => others.some((address) => isOn(network, address)))
    const gone = this.#interfaces.filter(
      (known) => !found.some(({ address, name }) => address === known.address && name === known.name),
    )
    for (const one of gone) closeInterface(one)
    const opened: Interface[] = []
    for (const one of found) {
      if (this.#interfaces.some(({ address, name }) => address === one.address && name === one.name)) continue
      try {
        opened.push(await this.#open(one))
      } catch (error) {
        this.#options.log(`no heartbeats over ${one.name}: ${(error as Error).message}`)
      }
    }
    this.#refreshing = false
    this.#interfaces = [...this.#interfaces.filter((known) => !gone.includes(known)), ...opened]
    if (this.#closed) this.close()
    else if (announce || gone.length + opened.length > 0 || this.addresses.join() !== announced) changed()
  }

  #listNetworks(): readonly Network[] {
    if (this.#listed !== undefined && performance.now() < this.#listed.untilMs) return this.#listed.networks
    const interfaces = polledInterfaces()
    const count = Object.values(interfaces).flat().length
    const networks = otherNetworks(interfaces, this.#options.main.host)
    // An interface without carrier is not listed, and keeps its name.
    this.#mainName = interfaceWith(interfaces, this.#options.main.host) ?? this.#mainName
    this.#listed =
      count < manyAddresses ? undefined : { networks, untilMs: performance.now() + count * reuseMsPerAddress }
    return networks
  }

  /** The paths to a peer with these additional `addresses`. Paths that are in `before` keep their probe results. */
  pathsTo(addresses: readonly string[], before: readonly Path[]): Path[] {
    const { port } = this.#options.main
    const paths: Path[] = []
    for (const network of this.#interfaces) {
      const { name, datagrams } = network
      const host = addresses.find((address) => isOn(network, address))
      if (host === undefined || paths.length >= maxPaths) continue
      const known = before.find((path) => path.to.host === host && path.datagrams === datagrams)
      paths.push(known ?? newPath(name, { host, port }, datagrams))
    }
    return paths
  }

  close(): void {
    this.#closed = true
    clearInterval(this.#timer)
    for (const one of this.#interfaces) closeInterface(one)
    this.#interfaces = []
  }

  async #open({ name, address, subnet }: Network): Promise<Interface> {
    const {
      main: { port },
      receive,
      connection,
      log,
    } = this.#options
    const datagrams: DatagramSocket = await DatagramSocket.bind(
      { host: address, port },
      (data, from) => receive(data, { host: from.address, port: from.port }, datagrams),
      log,
    )
    const server = createServer(connection)
    server.maxConnections = maxConnections
    try {
      await new Promise<void>((resolve, reject) => {
        server.once('error', reject)
        server.listen(port, address, () => {
          server.off('error', reject)
          resolve()
        })
      })
    } catch (error) {
      datagrams.close()
      throw error
    }
    server.on('error', (error) => log(`listener on ${address}: ${error.message}`))
    return { name, address, subnet, datagrams, server }
  }
}

function closeInterface({ datagrams, server }: Interface): void {
  datagrams.close()
  server.close()
}

function interfaceWith(interfaces: ReturnType<typeof networkInterfaces>, host: string): string | undefined {
  return Object.entries(interfaces).find(([, infos]) => infos?.some(({ address }) => address === host))?.[0]
}

function isSpecificAddress(host: string): boolean {
  return host !== '0.0.0.0' && host !== '::' && host !== '::1' && !host.startsWith('127.')
}

/** Whether a peer's address is on this subnet. False if it equals the local one, as on a host-internal bridge. */
function isOn({ address: own, subnet }: Network, address: string): boolean {
  return address !== own && subnet.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')
}

/**
 * The networks whose address is still assigned to this machine. `networkInterfaces` omits an interface without carrier
 * (IFF_RUNNING), but its paths must be reported as down rather than disappear.
 */
async function stillAssigned(networks: readonly Network[]): Promise<Network[]> {
  const has = await Promise.all(
    networks.map(
      ({ address }) =>
        new Promise<boolean>((resolve) => {
          const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4')
          socket.once('error', () => socket.close(() => resolve(false)))
          socket.bind({ address, port: 0, exclusive: true }, () => socket.close(() => resolve(true)))
        }),
    ),
  )
  return networks.filter((_, i) => has[i])
}

/** The local subnets except that of `main`. Uses each interface's first address (IPv4 first); others may be VIPs. */
function otherNetworks(interfaces: ReturnType<typeof networkInterfaces>, main: string): Network[] {
  return Object.entries(interfaces).flatMap(([name, infos = []]): Network[] => {
    if (infos.some(({ address, internal, mac }) => internal || address === main || mac.startsWith(virtualMac)))
      return []
    const usable = infos.filter(
      ({ address, cidr }) => cidr !== null && !address.startsWith('fe80:') && !/\/(32|128)$/.test(cidr),
    )
    const info = usable.find(({ family }) => family === 'IPv4') ?? usable[0]
    const prefix = info?.cidr?.split('/')[1]
    if (info === undefined || prefix === undefined) return []
    const subnet = new BlockList()
    subnet.addSubnet(info.address, Number(prefix), info.family === 'IPv6' ? 'ipv6' : 'ipv4')
    return [{ name, address: info.address, subnet }]
  })
}
