/**
 * Collects what this node lacks, from its VIPs, its gateway probes and its data plane. Work per VIP is done only when
 * the VIPs or their states change. The caller passes in the time.
 */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { messageAt } from '../../../messages/message.ts'
import type { GatewayMeasurement } from '../../../vip/gateways/monitor.ts'
import type { VipSpec, VipStatus } from '../../../vip/kernel/types.ts'
import { isDown, pathKey, type CheckResults, type NetworkPorts } from '../probes/results.ts'
import {
  activeActiveScope,
  awaitsClients,
  type Fault,
  type Measurement,
  type ProbedVip,
  type ProbeState,
} from '../../base/ipc/measurements.ts'
import { noServices, servicesOn, type Port, type ServiceList, type ServiceSet } from '../../base/ipc/services.ts'
import { gatewayKey, type GatewayTraffic, type Judgement } from './gateway-traffic.ts'
import { PathFindings, type Probed } from './path-faults.ts'
import { defaultGroup } from './placement.ts'
import { PortFaults } from './port-faults.ts'

/** A failed attempt to hold a VIP counts for this long, or until the VIP configuration changes. */
const vipsFailMs = 300_000
/** Lost probes from which a node is no proof of a healthy gateway, and from which its loss is a fault. */
const lostProbes = { lossy: 2, fault: 6 }
/** Bounds the gossip of a node with many networks. */
const maxUnchecked = 16
/** A route that returns with a VIP has been read and checked after this time. */
const routeReturnMs = 8000

interface Affected {
  readonly scopes: Record<string, number>
  readonly services: ServiceSet
}

/** The VIPs of one interface and address family. */
interface Network {
  readonly device: string
  readonly isV6: boolean
  readonly vips: readonly string[]
  /** All its VIPs are active-active. Their responses may take a default route on any interface. */
  readonly isRouted: boolean
  readonly hasRouted: boolean
  /** Its placeable VIPs by group, and their services; undefined if it has none. */
  affected?: Affected | undefined
  /** The gateway that was last found, to notice when its route goes. */
  gateway: string | undefined
  /** Only a VIP is in that gateway's subnet, so the route may come and go with the VIP. */
  needsVip: boolean
  /** Since when this node has held one of its VIPs. */
  heldSinceMs: number | undefined
  hasDirectReturn?: boolean
  hasDirectClient?: boolean
}

export const isOnNetwork = (vip: VipSpec): boolean => vip.announcer === 'kernel' && vip.interface !== ''

/** Only a completed TCP handshake shows that the node's packets reach a client. */
const showsReplies = (port: Port | undefined): boolean => port?.protocol === 'tcp' && !port.isForwarded

const isDirect = ({ name, port, zone }: ServiceList['listeners'][number]): boolean =>
  name !== '' && port === undefined && zone === undefined

const networkOf = (one: Pick<VipSpec, 'interface' | 'address'>): string =>
  `${one.interface} ${one.address.includes(':')}`

/** Names a gateway alike on all nodes. Many networks may use the same link-local address. */
const probeOf = (address: string, { vips }: Network): string =>
  address.startsWith('fe80:') ? `${address}%${vips[0]}` : address

export class OwnMeasurement {
  /** Whether this node's machine is about to restart. */
  leaving = false
  dataPlane: readonly Fault[] = []
  /** The scopes that an operator has forced on this node. */
  forced: readonly string[] = []
  /** Without it, gateways are judged by their probes alone. */
  traffic: GatewayTraffic | undefined
  #addresses: readonly string[] = []
  #services: ServiceList = noServices
  #configured = ''
  #vipCount = 0
  #groupOf: ReadonlyMap<string, string> = new Map()
  #networks: ReadonlyMap<string, Network> = new Map()
  /** Unlike `#failed`, these clear as soon as their cause does. */
  #obstructed: readonly VipStatus[] = []
  readonly #failed = new Map<string, VipStatus>()
  #failedMs = -Infinity
  #vipFaults: readonly Fault[] = []
  /** The probes whose loss is a fault. It lasts until the loss has ended, so that it does not flap. */
  readonly #losing = new Set<string>()
  #onNetwork: readonly ProbedVip[] = []
  readonly #ports = new PortFaults()
  #paths: PathFindings | undefined

  /** The ports that the other nodes should probe. */
  get networkPorts(): readonly NetworkPorts[] {
    return this.#ports.networks
  }

  /** See `PathProber.awaited`. */
  get awaited(): ReadonlySet<string> {
    return this.#paths?.awaited ?? new Set()
  }

  /** `routed`: the active-active VIPs. */
  configure(vips: readonly VipSpec[], groupOf: ReadonlyMap<string, string>, routed: readonly ProbedVip[] = []): void {
    const configured = JSON.stringify(vips)
    if (configured !== this.#configured) this.#failed.clear()
    this.#configured = configured
    this.#vipCount = vips.length
    this.#groupOf = new Map([...groupOf, ...routed.map(({ name }) => [name, activeActiveScope + name] as const)])
    const names = new Set(vips.map(({ name }) => name))
    this.#obstructed = this.#obstructed.filter(({ name }) => names.has(name))
    const networks = [...Map.groupBy([...vips, ...routed], networkOf)].map(([key, list]): [string, Network] => [
      key,
      {
        device: list[0]!.interface,
        isV6: list[0]!.address.includes(':'),
        vips: list.map(({ name }) => name),
        isRouted: !names.has(list[0]!.name),
        hasRouted: !names.has(list.at(-1)!.name),
        gateway: this.#networks.get(key)?.gateway,
        needsVip: this.#networks.get(key)?.needsVip ?? false,
        heldSinceMs: this.#networks.get(key)?.heldSinceMs,
      },
    ])
    this.#networks = new Map(networks)
    this.#onNetwork = [...vips.filter(isOnNetwork), ...routed]
    this.#addresses = this.#onNetwork.map(({ address }) => address)
    this.#ports.configure(this.#onNetwork, this.#services)
    this.#countVips()
  }

  useServices(list: ServiceList): void {
    this.#services = list
    this.#ports.configure(this.#onNetwork, list)
    this.#countVips()
  }

  /** Records that the listeners at these positions of the list with this digest have accepted clients. */
  accepted(digest: string, listeners: readonly number[], nowMs: number): void {
    if (digest !== this.#services.digest) return
    this.#ports.accepted(listeners, nowMs)
    const accepting = listeners.flatMap((at) => this.#services.listeners[at] ?? [])
    const vips = new Set(accepting.flatMap(({ vip, port }) => (showsReplies(port) ? vip : [])))
    const direct = new Set(accepting.filter(isDirect).map(({ vip }) => vip))
    for (const network of this.#networks.values()) {
      if (network.vips.some((name) => vips.has(name))) this.#paths?.reached(network.vips[0]!)
      network.hasDirectClient ||= network.vips.some((name) => direct.has(name))
    }
  }

  /** Records the current state of the VIPs. */
  vips(status: readonly VipStatus[], nowMs: number): void {
    this.#obstructed = status.filter((vip) => vip.obstructed)
    const held = new Set(status.filter(({ state }) => state === 'held').map(({ name }) => name))
    for (const network of this.#networks.values())
      network.heldSinceMs = network.vips.some((name) => held.has(name)) ? (network.heldSinceMs ?? nowMs) : undefined
    for (const vip of status) {
      if (vip.state === 'held' || vip.obstructed) this.#failed.delete(vip.name)
      else if (vip.state === 'failed') {
        this.#failed.set(vip.name, vip)
        this.#failedMs = nowMs
      }
    }
    if (this.#obstructed.length + this.#failed.size + this.#vipFaults.length > 0) this.#countVips()
  }

  /** The flag that other nodes read until the measurement arrives. */
  get degraded(): boolean {
    const isActivePassive = ({ scopes }: Fault): boolean =>
      scopes === undefined || Object.keys(scopes).some((scope) => !scope.startsWith(activeActiveScope))
    return (
      this.leaving ||
      this.#vipFaults.length > 0 ||
      this.dataPlane.some((fault) => !fault.advisory && isActivePassive(fault))
    )
  }

  /** `probed`: the results of the path probes; undefined if none run. */
  measure(gateways: readonly GatewayMeasurement[], nowMs: number, probed?: Probed): Measurement {
    if (this.#failed.size > 0 && nowMs - this.#failedMs >= vipsFailMs) {
      this.#failed.clear()
      this.#countVips()
    }
    const faults = [...this.#vipFaults, ...this.dataPlane]
    if (this.leaving) faults.push({ kind: 'leaving', reason: faultsMessages.leaving() })
    const probes: Record<string, ProbeState> = {}
    const paths = (this.#paths = probed && new PathFindings(probed, this.#paths))
    const { exempt, checks, unchecked } = this.#judge(gateways, nowMs, probed)
    const counted = gateways.map((one): GatewayMeasurement =>
      exempt.get(gatewayKey(one)) === 'unprobed' ? { ...one, state: 'unknown' } : one,
    )
    const byNetwork = Map.groupBy(counted, (one) => (one.isTracked ? 'tracked' : networkOf(one)))
    for (const one of byNetwork.get('tracked') ?? []) {
      const { address, state } = one
      faults.push(...this.#lossOf(one, address, probes))
      if (state === 'down')
        faults.push({ kind: 'tracked', probe: address, reason: faultsMessages.trackedDown({ address }) })
      // As the gateway of all VIPs, it gets its fault below.
      const isGateway = this.#networks.size === 1 && gateways.some((it) => !it.isTracked && it.address === address)
      const clients = { record: this.traffic?.recordOf(one), isForced: this.forced.length > 0 }
      const dropping = state === 'up' && !isGateway ? paths?.tracked(one, probes[address] === 'up', clients) : undefined
      if (dropping !== undefined) faults.push(dropping)
    }
    const suspected: Fault[] = []
    for (const [key, network] of this.#networks) {
      const { own = [], unused = [] } = Object.groupBy(byNetwork.get(key) ?? [], (one) =>
        exempt.get(gatewayKey(one)) === 'unused' ? 'unused' : 'own',
      )
      for (const one of unused) this.#lossOf(one, probeOf(one.address, network), probes)
      if (unused.some(({ address }) => address === network.gateway)) network.gateway = undefined
      const awaitsRoute = network.needsVip && nowMs - (network.heldSinceMs ?? nowMs) < routeReturnMs
      if (awaitsRoute && own.length === 0) {
        if (network.gateway !== undefined)
          unchecked.push(faultsMessages.gatewayUnchecked({ address: network.gateway, device: network.device }))
        continue
      }
      const found = this.#withPathFaults(network, own, probes, this.#gatewayFaults(network, own, probes), awaitsRoute)
      const { affected } = network
      if (affected === undefined) continue
      faults.push(...found.map((fault) => ({ ...fault, ...affected })))
      const suspicion = found.every(({ kind }) => kind === 'loss') ? paths?.suspected.get(network.vips[0]!) : undefined
      if (suspicion !== undefined) suspected.push({ ...suspicion, ...affected })
    }
    const ports = probed && this.#ports.find(probed)
    return {
      faults: [...faults, ...(ports?.faults ?? [])],
      probes,
      vips: this.#vipCount,
      digest: this.#services.digest,
      checks: { ...paths?.checks, ...checks },
      openPorts: ports?.open ?? '',
      unchecked: [...(ports?.unchecked ?? []), ...(paths?.unchecked ?? []), ...unchecked].slice(0, maxUnchecked),
      suspected: [...suspected, ...(ports?.suspected ?? [])],
      ...(probed && this.#evidence(probed.results, nowMs)),
      ...(faults.some(awaitsClients) && { isUnreached: true }),
    }
  }

  #judge(measured: readonly GatewayMeasurement[], nowMs: number, probed: Probed | undefined): Judgement {
    const withDefault = new Set(measured.filter(({ isDefault }) => isDefault).map(networkOf))
    const gateways = measured.flatMap((gateway) => {
      const network = this.#networks.get(networkOf(gateway))
      if (network === undefined || gateway.isTracked) return []
      return {
        gateway,
        probe: probeOf(gateway.address, network),
        holds: network.hasRouted || network.heldSinceMs !== undefined,
        hasDefaultRoute: withDefault.has(networkOf(gateway)),
        hasDirectReturn: network.hasDirectReturn === true,
        hasDirectClient: network.hasDirectClient === true,
      }
    })
    for (const network of this.#networks.values()) network.hasDirectClient = false
    return (
      this.traffic?.judge(gateways, this.#addresses, nowMs, probed) ?? { exempt: new Map(), checks: {}, unchecked: [] }
    )
  }

  #evidence(results: CheckResults, nowMs: number): Pick<Measurement, 'lacksEvidence' | 'isUnreached'> {
    const unverified = this.#ports.networks
      .filter(({ ports }) => ports.some(showsReplies))
      .flatMap((network) => this.#networks.get(`${network.interface} ${network.isV6}`) ?? [])
      .filter(({ vips, affected }) => affected !== undefined && !this.#paths!.verified.has(vips[0]!))
    const isDropped = ({ device, gateway = '' }: Network): boolean =>
      isDown(results.get(pathKey({ interface: device, address: gateway }, 'transit')))
    return {
      lacksEvidence: unverified.length > 0 || this.#ports.lacksEvidence(results, nowMs),
      isUnreached: unverified.some(isDropped) || this.#ports.isUnreached(results),
    }
  }

  /** Adds the faults of a network's route and of its gateways that reply, unless its `known` faults explain them. */
  #withPathFaults(
    network: Network,
    gateways: GatewayMeasurement[],
    probes: Measurement['probes'],
    known: Fault[],
    awaitsRoute: boolean,
  ): Fault[] {
    const paths = this.#paths
    if (paths === undefined) return known
    const name = network.vips[0]!
    const route = awaitsRoute
      ? undefined
      : paths.route({ interface: network.device, isV6: network.isV6 }, name, !network.isRouted)
    const isForced = this.forced.some((scope) => Object.hasOwn(network.affected?.scopes ?? {}, scope))
    const replying = gateways.filter(({ state }) => state === 'up')
    const faults = replying.flatMap((one) => {
      const probe = probeOf(one.address, network)
      return (
        paths.gateway(one, probe, probes[probe] === 'up', name, { record: this.traffic?.recordOf(one), isForced }) ?? []
      )
    })
    // Another node has a default route, so one that has gone here needs no confirmation by the gateway's probes.
    if (route !== undefined && gateways.length === 0) return [{ ...route, reason: (known[0] ?? route).reason }]
    if (known.some(({ kind }) => kind === 'gateway')) return known
    if (route !== undefined) return [...known, route]
    // While another gateway of the network forwards, some clients are still served.
    const isPartial = faults.filter(({ kind }) => kind === 'gateway').length < replying.length
    return [...known, ...(isPartial ? faults.map((fault): Fault => ({ ...fault, kind: 'tracked' })) : faults)]
  }

  #gatewayFaults(network: Network, gateways: GatewayMeasurement[], probes: Record<string, ProbeState>): Fault[] {
    const { device, gateway } = network
    if (gateways.length === 0 && gateway !== undefined && !network.isRouted) {
      const reason = faultsMessages.routeGone({ address: gateway, device })
      return [{ kind: 'gateway', probe: probeOf(gateway, network), reason }]
    }
    network.gateway = gateways[0]?.address
    network.needsVip = gateways[0]?.needsVip === true
    // While another gateway of the network replies, some clients are still served.
    const kind = gateways.some(({ state }) => state === 'up') ? 'tracked' : 'gateway'
    return gateways.flatMap((one): Fault[] => {
      const { address, state } = one
      const probe = probeOf(address, network)
      const loss = this.#lossOf(one, probe, probes)
      return state === 'down' ? [{ kind, probe, reason: faultsMessages.gatewayDown({ address, device }) }] : loss
    })
  }

  /** Also enters the probe's state in `probes`. */
  #lossOf(one: GatewayMeasurement, probe: string, probes: Record<string, ProbeState>): Fault[] {
    const { address, state, sent, lost } = one
    if (state === 'unknown') return []
    const isLossy = state === 'up' && lost >= lostProbes.lossy
    probes[probe] = !isLossy ? state : 2 * lost > sent ? 'poor' : 'lossy'
    if (!isLossy) this.#losing.delete(probe)
    else if (lost >= lostProbes.fault) this.#losing.add(probe)
    if (!this.#losing.has(probe)) return []
    const percent = Math.max(5, 5 * Math.round((20 * lost) / sent))
    return [{ kind: 'loss', probe, reason: faultsMessages.loss({ address, percent }) }]
  }

  #countVips(): void {
    const unplaceable = [...this.#obstructed, ...this.#failed.values()]
    // One fault per kind of error, so that a VIP that no node can place does not hide a link that is down.
    const byCause = Map.groupBy(unplaceable, ({ errorCoded }) => errorCoded?.code)
    this.#vipFaults = [...byCause.values()].map((list) => {
      const first = { name: list[0]!.name, reason: messageAt(list[0]!, 'error') }
      const reason =
        list.length === 1 ? faultsMessages.vip(first) : faultsMessages.vips({ ...first, more: list.length - 1 })
      return { kind: 'vip', reason, ...this.#affected(list.map(({ name }) => name)) }
    })
    const names = new Set(unplaceable.map(({ name }) => name))
    const direct = new Set(this.#services.listeners.filter(isDirect).map(({ vip }) => vip))
    for (const network of this.#networks.values()) {
      network.hasDirectReturn = network.vips.some((name) => direct.has(name))
      const placeable = network.vips.filter((name) => !names.has(name))
      network.affected = placeable.length === 0 ? undefined : this.#affected(placeable)
    }
  }

  #affected(vips: readonly string[]): Affected {
    const names = new Set(vips)
    const groups = Map.groupBy(vips, (name) => this.#groupOf.get(name) ?? defaultGroup)
    return {
      scopes: Object.fromEntries([...groups].map(([group, list]) => [group, list.length])),
      services: servicesOn(this.#services, names),
    }
  }
}
