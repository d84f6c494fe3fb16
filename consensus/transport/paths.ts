/**
 * The ways to the other members. Beside the address of record there is one over every other network that two machines have in
 * common: found by themselves, from the subnets of their interfaces. Each has a UDP socket and a TCP listener of its own (none where no
 * member is), and is probed for itself, so that it is known which of them work. What is sent over them is the transport's business.
 */
import { createSocket } from 'node:dgram'
import { BlockList, createServer, isIPv6, type Server, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import type { HostPort } from './address.ts'
import { DatagramSocket } from './datagrams.ts'
import type { PathStatus } from '../contract/consensus.ts'

/** Every way is probed this often, milliseconds. */
export const probeEveryMs = 100
/** A way is down when nothing came back for so long, beyond what its round trip takes. Milliseconds. */
const silentMs = 500
const tripsKept = 20
/** Interfaces come and go while the node runs. */
const lookEveryMs = 3000
const maxConnections = 64
/** RFC 5798 §7.3: such an interface carries a VIP and nothing else. */
const virtualMac = '00:00:5e:00:0'
/** Of one peer. More networks in common than this are not looked at. */
const maxWays = 8

/** One network that this machine is on. */
interface Network {
  readonly name: string
  readonly address: string
  readonly subnet: BlockList
}

interface Interface extends Network {
  readonly datagrams: DatagramSocket
  readonly server: Server
}

/** One way to one peer. */
export interface Way {
  readonly name: string
  readonly to: HostPort
  readonly datagrams: DatagramSocket
  /** When the last probe was answered; -Infinity: never, so that it is not known to exist. */
  heardMs: number
  /** The shortest of the last ones, which is the network's: the others were waiting for a processor. */
  roundTripMs: number
  readonly lastTripsMs: number[]
}

export function newWay(name: string, to: HostPort, datagrams: DatagramSocket): Way {
  return { name, to, datagrams, heardMs: -Infinity, roundTripMs: 0, lastTripsMs: [] }
}

export function answered(way: Way, sentMs: number, now: number): void {
  way.heardMs = now
  way.lastTripsMs.push(now - sentMs)
  if (way.lastTripsMs.length > tripsKept) way.lastTripsMs.shift()
  way.roundTripMs = Math.min(...way.lastTripsMs)
}

export function isUp(way: Way, now: number): boolean {
  return now - way.heardMs < silentMs + 2 * way.roundTripMs
}

/** Of the ways that have ever worked: a network that two machines only seem to share is none. */
export function statusOf(ways: readonly Way[], now: number): PathStatus[] {
  return ways
    .filter(({ heardMs }) => heardMs > -Infinity)
    .map((way) => ({
      name: way.name,
      address: way.to.host,
      up: isUp(way, now),
      lastHeardAgoMs: Math.max(now - way.heardMs, 0),
      roundTripMs: way.roundTripMs,
    }))
}

interface PathsOptions {
  /** Where the transport itself listens. */
  readonly main: HostPort
  readonly receive: (datagram: Buffer, from: HostPort, by: DatagramSocket) => void
  readonly connection: (socket: Socket) => void
  /** Where the peers may be reached besides their addresses of record. */
  readonly peers: () => readonly string[]
  /** The interfaces may be others than before: the peers have to be told. */
  readonly changed: () => void
  readonly log: (message: string) => void
}

export class Paths {
  readonly #options: PathsOptions
  #networks: readonly Network[] = []
  /** Those of them that a peer is on as well. */
  #interfaces: Interface[] = []
  #timer: NodeJS.Timeout | undefined
  #looking = false
  #closed = false

  constructor(options: PathsOptions) {
    this.#options = options
    this.#timer = setInterval(() => void this.look(true), lookEveryMs)
    this.#timer.unref()
  }

  /** Where this node may be reached besides its address of record, as peers are told. */
  get addresses(): string[] {
    return this.#networks.map(({ address }) => address)
  }

  /** The interface that has the address on which the transport listens; `main` if none or several have. */
  get mainName(): string {
    const { host } = this.#options.main
    if (!mayHaveOthers(host)) return 'main'
    return (
      Object.entries(networkInterfaces()).find(([, infos]) => infos?.some(({ address }) => address === host))?.[0] ??
      'main'
    )
  }

  /** Follows the machine's interfaces. `repeats`: the peers are told in any case, for what they heard last may have come late, over an older stream. */
  async look(repeats = false): Promise<void> {
    // One that listens everywhere, or on loopback, is a cluster on one machine, or has been told to be reached in its own way.
    const { main, peers, changed } = this.#options
    if (this.#looking || this.#closed || !mayHaveOthers(main.host)) return
    this.#looking = true
    const told = this.addresses.join()
    const listed = otherNetworks(main.host)
    this.#networks = [
      ...listed,
      ...(await withoutLink(this.#networks.filter(({ name }) => !listed.some((network) => network.name === name)))),
    ]
    if (this.#closed) return
    const others = peers()
    const found = this.#networks.filter((network) => others.some((address) => isOn(network, address)))
    const gone = this.#interfaces.filter(
      (known) => !found.some(({ address, name }) => address === known.address && name === known.name),
    )
    for (const one of gone) shut(one)
    const opened: Interface[] = []
    for (const one of found) {
      if (this.#interfaces.some(({ address, name }) => address === one.address && name === one.name)) continue
      try {
        opened.push(await this.#open(one))
      } catch (error) {
        this.#options.log(`no heartbeats over ${one.name}: ${(error as Error).message}`)
      }
    }
    this.#looking = false
    this.#interfaces = [...this.#interfaces.filter((known) => !gone.includes(known)), ...opened]
    if (this.#closed) this.close()
    else if (repeats || gone.length + opened.length > 0 || this.addresses.join() !== told) changed()
  }

  /** The ways to a peer that can be reached at `addresses` as well. What is known of those in `before` stays. */
  waysTo(addresses: readonly string[], before: readonly Way[]): Way[] {
    const { port } = this.#options.main
    const ways: Way[] = []
    for (const network of this.#interfaces) {
      const { name, datagrams } = network
      const host = addresses.find((address) => isOn(network, address))
      if (host === undefined || ways.length >= maxWays) continue
      const known = before.find((way) => way.to.host === host && way.datagrams === datagrams)
      ways.push(known ?? newWay(name, { host, port }, datagrams))
    }
    return ways
  }

  close(): void {
    this.#closed = true
    clearInterval(this.#timer)
    for (const one of this.#interfaces) shut(one)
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

function shut({ datagrams, server }: Interface): void {
  datagrams.close()
  server.close()
}

function mayHaveOthers(host: string): boolean {
  return host !== '0.0.0.0' && host !== '::' && host !== '::1' && !host.startsWith('127.')
}

/** Whether a peer with that address is on this network. One that has this node's own is not: such networks are within each machine. */
function isOn({ address: own, subnet }: Network, address: string): boolean {
  return address !== own && subnet.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')
}

/**
 * Those of `networks` whose addresses this machine still has: an interface is not listed as long as its cable is out (`networkInterfaces`
 * wants IFF_RUNNING), and is to be shown as dead until it is back.
 */
async function withoutLink(networks: readonly Network[]): Promise<Network[]> {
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

/** The networks besides that of `main`: the first address of each interface, an IPv4 one if it has any. The others may be VIPs. */
function otherNetworks(main: string): Network[] {
  return Object.entries(networkInterfaces()).flatMap(([name, infos = []]): Network[] => {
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
