/**
 * Plays a draw against the product's decision code in simulated time. `model.ts` stands in for the network and the
 * clients. Probes and health checks are given their results at once, and the check after a move is not simulated.
 */
import { nodeMessages } from '../../messages/en/node.ts'
import { coded, textOf } from '../../messages/message.ts'
import { activeActiveScope, type Comparison, type Measurement } from '../../node/base/ipc/measurements.ts'
import { defaultRouteFaults, poolFaults } from '../../node/child/placement/faults.ts'
import { servicesOf, type Services } from '../../node/child/placement/services.ts'
import { ServiceUse } from '../../node/child/placement/use.ts'
import { compare, weighServices, type Memory } from '../../node/cluster/failover/compare.ts'
import { OwnMeasurement } from '../../node/cluster/failover/own-measurement.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { validateDocument } from '../../node/config/validate.ts'
import type { ClusterOverview } from '../../node/observe/schemas.ts'
import type { GatewayMeasurement } from '../../vip/gateways/monitor.ts'
import type { VipStatus } from '../../vip/kernel/types.ts'
import { pathKey, portKey, routeKey, type CheckResults, type CheckState } from '../../node/cluster/probes/results.ts'
import { documentOf, gatewayAddresses } from './document.ts'
import {
  laterFaults,
  listenersOf,
  nodeNames,
  otherNode,
  pools,
  poolsFor,
  preferredNodes,
  scopesOf,
  usedServices,
  type Draw,
  type DrawnFault,
  type DrawnListener,
  type DrawnService,
  type FaultKind,
  type Layout,
  type NodeName,
} from './draw.ts'
import { acceptsClients, canAnnounce, reachesMember, servedBy } from './model.ts'
import type { Move, Observation, ScopeObservation } from './verdict.ts'
import { effectiveOf } from '../../node/config/testing/revisions.ts'

/** The times after each step at which the nodes are compared. */
const ticksMs = [0, 1000, 5000, 6000, 21_000, 27_000]

/** By mode, binding and VIPs: the document with every possible listener. Validation costs as much as the rest of a draw. */
const fullDocuments = new Map<string, ConfigurationDocument>()

function validDocument(layout: Layout): ConfigurationDocument {
  const key = [layout.mode, layout.binding, layout.isImported, ...layout.vips.map(({ name }) => name)].join()
  if (!fullDocuments.has(key)) {
    const services = layout.vips.flatMap((vip) =>
      poolsFor(layout.mode, vip).map((pool) => ({ name: `${vip.name}-${pool}`, vip, pool, isUsed: true })),
    )
    const validated = validateDocument(documentOf({ ...layout, services }))
    if (!validated.ok) throw new Error(JSON.stringify(validated.problems))
    fullDocuments.set(key, validated.document)
  }
  const full = fullDocuments.get(key)!
  const drawn = listenersOf(layout)
  return { ...full, listeners: full.listeners.filter(({ name }) => drawn.some((one) => one.name === name)) }
}

export class Simulation {
  readonly #draw: Draw
  readonly #document: ConfigurationDocument
  readonly #services: Services
  readonly #own = { node1: new OwnMeasurement(), node2: new OwnMeasurement() }
  readonly #use = new ServiceUse()
  readonly #faults: DrawnFault[] = []
  /** By scope. */
  readonly #holders = new Map<string, readonly NodeName[]>()
  readonly #moves: Move[] = []
  readonly #reached = new Set<string>()
  /** By service. */
  readonly #requests = new Map<string, number>()
  #comparison: Comparison | undefined
  #memory: Memory | undefined
  #nowMs = 0

  constructor(draw: Draw) {
    const { vips, mode } = draw.layout
    this.#draw = draw
    this.#document = validDocument(draw.layout)
    this.#services = servicesOf(effectiveOf(this.#document))
    const held = mode === 'active-active' ? [] : vips
    for (const own of Object.values(this.#own)) {
      own.useServices(this.#services.list)
      own.configure(
        held.map(({ name, address }) => ({ name, address, prefixLength: 16, interface: 'eth0', announcer: 'kernel' })),
        new Map(held.map(({ name, scope }) => [name, scope])),
        mode === 'active-active' ? vips.map(({ name, address }) => ({ name, address, interface: 'eth0' })) : [],
      )
    }
    for (const scope of scopesOf(draw.layout))
      this.#holders.set(scope, mode === 'active-active' ? nodeNames : [preferredNodes[scope] ?? 'node1'])
  }

  run(): Observation {
    const { faults, layout } = this.#draw
    let earlierMoves = 0
    for (const step of [faults.filter(({ isSinceBoot }) => isSinceBoot), ...laterFaults(this.#draw)]) {
      earlierMoves = this.#moves.length
      this.#faults.push(...step)
      // A node's findings depend on what the other one has reported.
      const round = (reported: readonly Measurement[]): Measurement[] =>
        nodeNames.map((node, at) => this.#measure(node, [reported[1 - at]!]))
      const measurements = round(round(nodeNames.map((node) => this.#measure(node, []))))
      const wait = (startMs: number): void => ticksMs.forEach((afterMs) => this.#tick(measurements, startMs + afterMs))
      wait(this.#nowMs)
      // A move at the very end has not settled.
      if (this.#comparison!.groups.some(({ holder, target }) => holder !== target)) wait(this.#nowMs)
    }
    const moved = this.#moves.slice(earlierMoves).map(({ scope }) => scope)
    return {
      scopes: scopesOf(layout).map((scope) => this.#observe(scope, moved.includes(scope))),
      // Of the status, only what would break comes from the comparison.
      isCalledServed: faults.length === 0,
      isCalledRedundant: faults.length === 0,
      alarms: this.#comparison!.nodes.flatMap(({ id, faults: found }) =>
        found.map(({ kind }) => ({ condition: 'node-fault', object: id, title: `${id}: ${kind}` })),
      ),
      moves: this.#moves,
      reached: [...this.#reached],
      dualHolderMs: 0,
    }
  }

  #has(node: NodeName, ...kinds: readonly FaultKind[]): boolean {
    return this.#faults.some((fault) => fault.node === node && kinds.includes(fault.kind))
  }

  #gateways(node: NodeName): GatewayMeasurement[] {
    const { vips, tracksGateway } = this.#draw.layout
    return [...new Set(vips.map(({ family }) => family))].flatMap((family) => {
      const isDown = this.#has(node, 'cable', `gateway${family}`)
      const reach = { state: isDown ? 'down' : 'up', sent: 70, lost: this.#has(node, 'loss') ? 20 : 0 } as const
      const probed = { ...reach, interface: 'eth0', address: gatewayAddresses[family] }
      const isRouted = !this.#has(node, 'no-default-route')
      return [...(isRouted ? [false] : []), ...(tracksGateway ? [true] : [])].map((isTracked) => ({
        ...probed,
        isTracked,
      }))
    })
  }

  #measure(node: NodeName, peers: readonly Measurement[]): Measurement {
    const { vips, services, mode } = this.#draw.layout
    const own = this.#own[node]
    const linkDown = coded('error', nodeMessages.interfaceDown({ device: 'eth0' }))
    const obstructed = mode !== 'active-active' && this.#has(node, 'cable') ? vips : []
    own.vips(
      obstructed.map(({ name }) => ({ name, state: 'failed', obstructed: true, ...linkDown }) as VipStatus),
      this.#nowMs,
    )
    const lost = services.filter(
      ({ pool }) => !reachesMember(this.#faults, node, pool) && reachesMember(this.#faults, otherNode(node), pool),
    )
    const lostByVip = [...Map.groupBy(lost, ({ vip }) => vip.name)].map(
      ([vip, list]) => [vip, list.map(({ pool }) => pool)] as const,
    )
    const routes = (one: NodeName): number[] => (this.#has(one, 'no-default-route') ? [] : [4, 6])
    own.dataPlane = [
      ...poolFaults(effectiveOf(this.#document), this.#services, new Map(lostByVip)),
      ...defaultRouteFaults(effectiveOf(this.#document), this.#services, routes(node), [routes(otherNode(node))]),
    ]
    return own.measure(this.#gateways(node), this.#nowMs, { results: this.#probe(node), peers })
  }

  /** The results of a node's probes of its route, its gateway and its ports. */
  #probe(node: NodeName): CheckResults {
    const results = new Map<string, CheckState>()
    const enter = (key: string, fails: boolean): void => void results.set(key, fails ? 'dead' : 'up')
    const filtered = this.#faults.filter(({ kind }) => kind === 'firewall' || kind === 'forward-drop')
    for (const service of this.#draw.layout.services) {
      const { vip, pool } = service
      const network = { interface: 'eth0', isV6: vip.family === 6, address: gatewayAddresses[vip.family] }
      const isDropped = this.#has(node, 'cable', `gateway${vip.family}`, 'gateway-drops')
      const isFiltered = isDropped || this.#has(node, 'gateway-filter')
      enter(routeKey(network), this.#has(node, 'no-default-route'))
      enter(pathKey(network, 'echo'), isDropped)
      enter(pathKey(network, 'large-echo'), isDropped || this.#has(node, 'mtu'))
      enter(pathKey(network, 'transit'), isFiltered)
      enter(pathKey(network, 'large-transit'), isFiltered || this.#has(node, 'mtu'))
      const port = { protocol: 'tcp', number: pools[pool].port, isForwarded: pool === 'nat' } as const
      enter(portKey(network, port), !acceptsClients(filtered, node, service))
    }
    return results
  }

  #reachedServices(): DrawnService[] {
    const { layout } = this.#draw
    const isReached = (service: DrawnService): boolean =>
      this.#holders.get(service.vip.scope)!.some((node) => acceptsClients(this.#faults, node, service))
    const reached = usedServices(layout).filter(isReached)
    for (const { name } of reached) this.#reached.add(name)
    return reached
  }

  /** Adds a second of clients to the counters of wildcard listeners. Only the sum matters, so node1 reports them all. */
  #reports(listeners: readonly DrawnListener[], reached: readonly DrawnService[]): ClusterOverview['nodes'] {
    const rows = listeners.flatMap(({ name: listener, services }) =>
      services.map((service) => {
        const { name, vip } = service
        const requestsTotal = (this.#requests.get(name) ?? 0) + (reached.includes(service) ? 5 : 0)
        this.#requests.set(name, requestsTotal)
        return { listener, vip: vip.name, requestsTotal, connections: 0 }
      }),
    )
    return nodeNames.map((id) => ({
      report: { id, atEpochMs: this.#nowMs, wildcardClients: id === 'node1' ? rows : [] },
    })) as unknown as ClusterOverview['nodes']
  }

  /** What the nodes count of the clients. */
  #overview(reached: readonly DrawnService[]): Pick<ClusterOverview, 'listeners' | 'pools' | 'vips'> {
    const { layout } = this.#draw
    const byPool = [...Map.groupBy(reached, ({ pool }) => pool)]
    return {
      listeners: listenersOf({ ...layout, services: reached }).map(({ name, services }) => ({
        name,
        connections: 0,
        requestsPerSecond: 5 * services.length,
      })),
      pools: byPool.map(([name, list]) => ({ name, active: 0, requestsPerSecond: 5 * list.length })),
      vips: layout.vips.map(({ name, scope }) => ({ name, holders: this.#holders.get(scope) })),
    } as unknown as ClusterOverview
  }

  #tick(measurements: readonly Measurement[], nowMs: number): void {
    const { mode, vips, binding } = this.#draw.layout
    const reached = this.#reachedServices()
    const overview = this.#overview(reached)
    const wildcards = binding === 'wildcard' ? listenersOf(this.#draw.layout) : undefined
    const isDead = ({ pool }: DrawnService): boolean => nodeNames.every((id) => !reachesMember(this.#faults, id, pool))
    const dead = new Set(this.#draw.layout.services.filter(isDead).map(({ pool }) => pool))
    for (; this.#nowMs < nowMs; this.#nowMs += 1000)
      this.#use.update(
        this.#services,
        wildcards ? { ...overview, nodes: this.#reports(wildcards, reached) } : overview,
        this.#comparison,
        dead,
      )
    const state = { ready: true, measured: true, stale: false, cutOff: false }
    const nodes = nodeNames.map((id, at) => ({ id, ...state, ...measurements[at]! }))
    const groups = (mode === 'active-active' ? [] : [...this.#holders]).map(([name, [holder]]) => ({
      name,
      holder: holder!,
      preemptDelayMs: mode === 'groups' ? 1000 : 0,
    }))
    const weights = this.#use.weightsOf(this.#services)
    const services = weighServices(this.#services.list, weights)
    const { comparison, memory } = compare({ nodes, groups, services, nowMs }, this.#memory)
    this.#comparison = comparison
    this.#memory = memory
    for (const { name, holder, target, eligible } of comparison.groups) {
      const to =
        nodeNames.find((node) => node === preferredNodes[name] && eligible.includes(node)) ?? (target as NodeName)
      if (to !== holder) this.#moves.push({ scope: name, from: otherNode(to), to })
      this.#holders.set(name, [to])
    }
    for (const vip of mode === 'active-active' ? vips : []) {
      const able = nodeNames.filter((node) => canAnnounce(this.#faults, node, vip))
      const { withdrawals } = comparison
      const worse = withdrawals[activeActiveScope + vip.name] ?? withdrawals[activeActiveScope] ?? []
      const givesWay = (node: NodeName): boolean => able.length > 1 && worse.some(({ id }) => id === node)
      this.#holders.set(
        vip.scope,
        able.filter((node) => !givesWay(node)),
      )
    }
  }

  #observe(name: string, hasMoved: boolean): ScopeObservation {
    const { layout } = this.#draw
    const isRouted = layout.mode === 'active-active'
    const holders = this.#holders.get(name)!
    const vip = layout.vips.find(({ scope }) => scope === name)!
    const standbys = this.#comparison!.groups.find((group) => group.name === name)?.standbys ?? []
    const alternatives = (isRouted ? nodeNames : [otherNode(holders[0]!)]).map((node) => ({
      node,
      served: servedBy(layout, this.#faults, name, isRouted && !canAnnounce(this.#faults, node, vip) ? [] : [node]),
      isCalledSafe: standbys.some(({ id, wouldBreak }) => id === node && wouldBreak.length === 0),
      notChecked: this.#comparison!.nodes.find(({ id }) => id === node)!.unchecked.map(textOf),
    }))
    const served = servedBy(layout, this.#faults, name, holders)
    return { name, holders, hasMoved: isRouted ? holders.length === 1 : hasMoved, served, alternatives }
  }
}
