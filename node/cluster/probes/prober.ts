/**
 * Runs the path probes in rounds: through and to the gateways, and from the other nodes to this host's ports. Results
 * wait in the kernel (`./table.ts`) until the next round, so a busy process loses none.
 */
import { addressOf } from '../../../vip/fence/ruleset.ts'
import type { GatewayMeasurement, GatewayMonitor } from '../../../vip/gateways/monitor.ts'
import type { Route } from '../../../vip/gateways/routes.ts'
import { bytesOf, parsedAddress, sharePrefix } from '../../../vip/kernel/parsed-addresses.ts'
import { interfaceIndex, SyscallError } from '../../../vip/kernel/syscalls.ts'
import type { Port } from '../../base/ipc/services.ts'
import { BackOff } from './back-off.ts'
import { probeHooks, probePacket, type ProbePacket } from './packets.ts'
import { maxPortsPerRound, parseRequest, type PortProbe, type ProbeRequest } from './requests.ts'
import {
  CheckHistory,
  largeProbeBytes,
  pathKey,
  portKey,
  routeKey,
  type CheckResults,
  type CheckState,
  type NetworkPorts,
  type PathCheck,
} from './results.ts'
import { Sender } from './sender.ts'
import { ProbeTable, recordMs } from './table.ts'

/** Rounds vary by this share, so that no node keeps winning the replies of a gateway that limits them. */
const jitter: number = 0.2
/** A port's result is forgotten when this many of its probes in a row have not arrived. */
const maxUnseen: number = 10
/** After `unseen` direct probes that did not arrive, up to `probes` go through the gateway, while they do arrive. */
const detour = { unseen: 2, probes: 60 } as const
/** A table that the kernel has refused is tried again after this time. */
const retryMs: number = 300_000
/** For tests of what happens without them: route, forwarding (on which mtu depends), mtu, port, nat. */
const disabled: ReadonlySet<string> = new Set(process.env['HAECHI_TEST_DISABLED_PROBES']?.split(','))

interface Options {
  readonly gateways: Pick<GatewayMonitor, 'measurements' | 'routes'>
  /** Without another node there is nothing to compare with, and nothing is probed. */
  readonly hasPeers: () => boolean
  /** Sends a request to the other nodes, which pass it to `heard`. */
  readonly gossip: (text: string) => void
  readonly roundMs?: number
}

interface Check {
  history: CheckHistory
  /** The id of the probe that was sent in the last round, if any. */
  pending?: number | undefined
}

interface PortCheck extends Check {
  readonly network: NetworkPorts
  readonly port: Port
  /** The id of its last probe. Ids only grow, so the smallest has waited longest. */
  lastId: number
  unseen: number
  /** How many more of its probes go through the gateway. */
  detours: number
}

type Vip = { readonly address: string; readonly interface: string }
const linkKey = (name: string, isV6: boolean): string => `${name} ${isV6}`
const linkOf = (one: Vip): string => linkKey(one.interface, one.address.includes(':'))

export class PathProber {
  results: CheckResults = new Map()
  /** `failover.forwardingProbes`. */
  probesForwarding: boolean = true
  /** The forwarding checks that must not back off, by `pathKey`. */
  awaited: ReadonlySet<string> = new Set()
  readonly #options: Options
  /** By `pathKey`. Unlike the checks, they outlast an outage of their gateway. */
  #backOffs = new Map<string, BackOff>()
  #vips: readonly Vip[] = []
  #networks: readonly NetworkPorts[] = []
  #paths = new Map<string, Check>()
  #ports = new Map<string, PortCheck>()
  /** By `linkKey`. */
  readonly #senders = new Map<string, Sender>()
  /** What the senders and `#hostStates` were made from. */
  #routes: readonly Route[] | undefined
  #routesBefore: readonly Route[] | undefined
  /** The results that need no probe: routes, and ports that the appliance's firewall opens by itself. */
  #hostStates = new Map<string, CheckState>()
  #table: ProbeTable | undefined
  #installed: { readonly translates: boolean } | undefined
  #refusedMs: number = -Infinity
  #lastId: number = 0
  #sentMs: number = 0
  #timer: NodeJS.Timeout | undefined

  constructor(options: Options) {
    this.#options = options
  }

  /** `vips`: those on a real network. `networks`: each of their networks, with its distinct ports. */
  configure(vips: readonly Vip[], networks: readonly NetworkPorts[]): void {
    this.#vips = vips
    this.#networks = networks
    this.#routes = undefined
    const ports = networks.flatMap((network) =>
      network.ports
        .filter(({ isForwarded }) => !disabled.has(isForwarded ? 'nat' : 'port'))
        .map((port): [string, PortCheck] => {
          const key = portKey(network, port)
          return [
            key,
            this.#ports.get(key) ?? { network, port, history: new CheckHistory(), lastId: 0, unseen: 0, detours: 0 },
          ]
        }),
    )
    this.#ports = new Map(ports)
    if (this.#timer === undefined && networks.length > 0) this.#schedule()
  }

  /** Sends the probes that another node has asked for, if they are for a subnet in which this host probes too. */
  heard(text: string): void {
    const request = parseRequest(text)
    if (request === undefined) return
    const token = Buffer.from(request.token, 'hex')
    const senders = [...this.#senders]
    const gateways = this.#options.gateways.measurements().filter((one) => !one.isTracked && one.state === 'up')
    for (const { address, id, protocol, number: port, isForwarded, viaGateway } of request.probes) {
      const [link, sender] = senders.find(([, one]) => one.isInSubnet(address)) ?? []
      const gateway = viaGateway === true ? gateways.find((one) => linkOf(one) === link) : undefined
      const destination = bytesOf(address)
      const label = { token, id, hook: isForwarded ? probeHooks.forward : probeHooks.input }
      sender?.send(
        bytesOf(gateway?.address ?? address),
        probePacket({ source: sender.source, destination, protocol, port }, label),
      )
    }
  }

  #schedule(): void {
    const waitMs = (this.#options.roundMs ?? 1000) * (1 + jitter * (2 * Math.random() - 1))
    this.#timer = setTimeout(() => {
      this.#timer = undefined
      try {
        if (this.#networks.length > 0 && this.#options.hasPeers()) this.#round()
        else this.#stop()
      } catch (error) {
        // Without descriptors or privileges, the checks have no result.
        if (!(error instanceof SyscallError)) throw error
        this.#forget()
      }
      if (this.#networks.length > 0) this.#schedule()
    }, waitMs).unref()
  }

  #round(): void {
    this.#collect()
    const gateways = this.#options.gateways.measurements()
    this.#followHost(gateways)
    if (this.#installed !== undefined) {
      this.#sentMs = performance.now()
      if (!disabled.has('forwarding')) this.#probePaths(gateways)
      this.#requestPortProbes()
    }
    const results = new Map(this.#hostStates)
    for (const checks of [this.#paths, this.#ports])
      for (const [key, { history }] of checks) if (history.state !== undefined) results.set(key, history.state)
    for (const [key, { isPaused }] of this.#backOffs) if (isPaused && results.has(key)) results.set(key, 'paused')
    if (results.size !== this.results.size || [...results].some(([key, state]) => this.results.get(key) !== state))
      this.results = results
  }

  #stop(): void {
    this.#table?.kernel.remove()
    this.#installed = undefined
    this.#closeSenders()
    this.#forget()
  }

  #forget(): void {
    this.#routes = undefined
    this.#paths.clear()
    for (const check of this.#ports.values()) {
      check.history = new CheckHistory()
      check.pending = undefined
    }
    if (this.results.size > 0) this.results = new Map()
  }

  #closeSenders(): void {
    for (const sender of this.#senders.values()) sender.close()
    this.#senders.clear()
  }

  /** Records the results of the last round. A probe that did not arrive says nothing about this host's firewall. */
  #collect(): void {
    if (this.#installed === undefined) return
    const [arrived, passed] = [this.#table!.read('arrived'), this.#table!.read('passed')]
    // After a long stall, the kernel has forgotten the probes.
    const isValid = arrived !== undefined && passed !== undefined && performance.now() - this.#sentMs < 0.9 * recordMs
    for (const [key, check] of this.#paths) {
      const backOff = this.#backOffs.get(key)
      if (backOff !== undefined && check.pending !== undefined)
        backOff.hasReturned ||= arrived?.has(check.pending) === true
      if (isValid && check.pending !== undefined) check.history.record(arrived.has(check.pending))
      check.pending = undefined
    }
    for (const check of this.#ports.values()) {
      if (isValid && check.pending !== undefined) {
        check.unseen = arrived.has(check.pending) ? 0 : check.unseen + 1
        if (check.detours > 0) check.detours = check.unseen === 0 ? check.detours - 1 : 0
        else if (check.unseen >= detour.unseen) check.detours = detour.probes
        if (check.unseen === 0) check.history.record(passed.has(check.pending))
        else if (check.unseen === maxUnseen) check.history = new CheckHistory()
      }
      check.pending = undefined
    }
  }

  /** Follows the host's routes, addresses and tables, each time that the routes have been read again. */
  #followHost(gateways: readonly GatewayMeasurement[]): void {
    const { routes } = this.#options.gateways
    if (routes === undefined || routes === this.#routes) return
    const table = (this.#table ??= new ProbeTable())
    // Nodes read their routes at different times, so a change must be seen twice.
    const readings = [routes, this.#routesBefore ?? routes]
    this.#routes = this.#routesBefore = routes
    this.#hostStates = new Map()
    for (const network of disabled.has('route') ? [] : this.#networks) {
      const index = interfaceIndex(network.interface)
      // Two routes with a prefix of one bit also make a default route.
      const isDefault = (one: Route): boolean =>
        one.index === index && one.isV6 === network.isV6 && one.prefixLength <= 1
      const [now, before] = readings.map((list) => list.some(isDefault))
      this.#hostStates.set(routeKey(network), now !== before ? 'missed' : now === true ? 'up' : 'dead')
    }
    // That firewall admits what has a listening socket, which the host's own address has not.
    if (table.kernel.isBeside('haechi-firewall'))
      for (const [key, { port }] of this.#ports) if (!port.isForwarded) this.#hostStates.set(key, 'skipped')
    this.#openSenders(routes, gateways)
    // The NAT table has loaded the kernel's NAT modules, for which this thread must not wait.
    this.#install([...this.#ports.values()].some(({ port }) => port.isForwarded) && table.kernel.isBeside('haechi-nat'))
  }

  #openSenders(routes: readonly Route[], gateways: readonly GatewayMeasurement[]): void {
    this.#closeSenders()
    const vips = new Set(this.#vips.map(({ address }) => parsedAddress(address).canonical))
    const connected = routes.filter(({ gateway, network }) => gateway === '' && !/^(fe80:|$)/.test(network))
    const tracked = gateways.filter((one) => one.isTracked && one.interface !== '')
    for (const [key, list] of Map.groupBy<string, Vip>([...this.#vips, ...tracked], linkOf)) {
      const { address, interface: name } = list[0]!
      const index = interfaceIndex(name)
      const isNear = ({ network, prefixLength }: Route): number => Number(sharePrefix(address, network, prefixLength))
      const subnets = connected.filter((one) => one.index === index && one.isV6 === address.includes(':'))
      for (const subnet of subnets.toSorted((a, b) => isNear(b) - isNear(a)).slice(0, 4)) {
        const sender = Sender.open(subnet, (one) => vips.has(one))
        if (sender === undefined) continue
        this.#senders.set(key, sender)
        break
      }
    }
  }

  #install(translates: boolean): void {
    if (this.#senders.size === 0 || this.#installed?.translates === translates) return
    if (performance.now() - this.#refusedMs < retryMs) return
    if (this.#table!.install(translates)) this.#installed = { translates }
    else this.#refusedMs = performance.now()
  }

  /** A gateway that does not reply to ARP or neighbour discovery has its own fault, and its checks start again later. */
  #probePaths(gateways: readonly GatewayMeasurement[]): void {
    const before = this.#paths
    this.#paths = new Map()
    const keys = this.probesForwarding ? gateways.flatMap((one) => (one.isTracked ? [] : pathKey(one, 'transit'))) : []
    this.#backOffs = new Map(keys.map((key) => [key, this.#backOffs.get(key) ?? new BackOff()]))
    for (const target of gateways.toSorted((a, b) => Number(a.isTracked) - Number(b.isTracked))) {
      const sender = this.#senders.get(linkOf(target))
      if (sender === undefined || target.state !== 'up' || this.#paths.has(pathKey(target, 'echo'))) continue
      const [source, nextHop] = [sender.source, bytesOf(target.address)]
      const send = (name: PathCheck, packet: ProbePacket, isDue = true): Check => {
        const key = pathKey(target, name)
        const check: Check = before.get(key) ?? { history: new CheckHistory() }
        this.#paths.set(key, check)
        if (!isDue) return check
        const label = { token: this.#table!.token, id: this.#nextId(), hook: probeHooks.none }
        // If a small packet cannot be sent, the host's firewall forbids this kind of probe.
        if (sender.send(nextHop, probePacket(packet, label)) || packet.bytes !== undefined) check.pending = label.id
        return check
      }
      const bytes = target.isTracked || disabled.has('mtu') ? 0 : Math.min(sender.mtu(), largeProbeBytes)
      const echo: ProbePacket = { source, destination: nextHop, protocol: 'icmp' }
      if (send('echo', echo).pending !== undefined && bytes > 0) send('large-echo', { ...echo, bytes })
      const backOff = this.#backOffs.get(pathKey(target, 'transit'))
      if (backOff === undefined) continue
      const transit: ProbePacket = { source, destination: source, protocol: 'udp' }
      const { pending } = send('transit', transit, backOff.isDue(this.awaited.has(pathKey(target, 'transit'))))
      if (pending !== undefined && bytes > 0 && backOff.hasReturned) send('large-transit', { ...transit, bytes })
    }
  }

  /** Half of a round is for ports whose result is changing, and the rest for those that have waited longest. */
  #requestPortProbes(): void {
    const senderOf = ({ network }: PortCheck): Sender | undefined =>
      this.#senders.get(linkKey(network.interface, network.isV6))
    const waiting: PortCheck[] = []
    for (const [key, check] of this.#ports) {
      const applies = check.port.isForwarded ? this.#installed!.translates : !this.#hostStates.has(key)
      if (applies && senderOf(check) !== undefined) waiting.push(check)
      else if (check.history.state !== undefined) check.history = new CheckHistory()
    }
    waiting.sort((a, b) => a.lastId - b.lastId)
    const changing = waiting.filter(({ history }) => [undefined, 'missed', 'failing'].includes(history.state))
    const chosen = [...new Set([...changing.slice(0, maxPortsPerRound / 2), ...waiting])].slice(0, maxPortsPerRound)
    const probes = chosen.map((check): PortProbe => {
      check.pending = check.lastId = this.#nextId()
      return {
        ...check.port,
        address: addressOf(senderOf(check)!.source),
        id: check.lastId,
        viaGateway: check.detours > 0,
      }
    })
    const request: ProbeRequest = { token: this.#table!.token.toString('hex'), probes }
    if (probes.length > 0) this.#options.gossip(JSON.stringify(request))
  }

  #nextId(): number {
    return (this.#lastId = (this.#lastId + 1) >>> 0)
  }
}
