/** Gossips this node's measurement, collects those of the other nodes, and keeps their comparison up to date. */
import type { NodeId } from '../../../consensus/core/types.ts'
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { GatewayMonitor } from '../../../vip/gateways/monitor.ts'
import type { VipSpec } from '../../../vip/kernel/types.ts'
import type { PathProber } from '../probes/prober.ts'
import type { GroupsMessage } from '../../base/ipc/link.ts'
import { parseMeasurement, type Fault, type Measurement, type ProbedVip } from '../../base/ipc/measurements.ts'
import { noServices, type ServiceList } from '../../base/ipc/services.ts'
import { compare, weighServices, type HeldGroup, type Memory, type WeighedServices } from './compare.ts'
import type { MeasuredNode } from './evidence.ts'
import type { OwnView } from './give-way.ts'
import { gossipTag, tagged, tickMs } from './gossip.ts'
import type { LocalNode } from './local-node.ts'
import type { LocalReadiness } from './local-readiness.ts'
import { isOnNetwork } from './own-measurement.ts'
import type { Probed } from './path-faults.ts'
import type { Peers } from './peers.ts'
import { defaultGroup } from './placement.ts'
import { readiness } from './readiness.ts'

/** How often `update` must be called. */
export const compareEveryMs = 250
/** A node whose last report is older gets no VIPs for being better. */
const staleMs = tickMs + 200
const validMs = 4 * tickMs
const unmeasured: Measurement = { faults: [], probes: {}, vips: 0 }

type Node = LocalNode<'id' | 'consensus' | 'vips' | 'groups'>

interface Report {
  readonly text: string
  readonly measurement: Measurement
  readonly atMs: number
}

export class Comparer {
  readonly #node: Node
  readonly #peers: Peers
  readonly #own: LocalReadiness
  readonly #reports = new Map<NodeId, Report>()
  #memory: Memory | undefined
  #list: ServiceList = noServices
  #services: WeighedServices = weighServices(noServices, [])
  /** The input of the last comparison if that has settled; undefined while time or a new measurement can change it. */
  #settledInput: string | undefined
  /** Absent on a witness. */
  gateways: GatewayMonitor | undefined
  prober: PathProber | undefined
  /** The VIPs on a real network. */
  #onNetwork: readonly ProbedVip[] = []
  /** `failover.track`. Takes effect with the next `configure`. */
  tracked: readonly string[] = []
  /** The active-active VIPs. Takes effect with the next `configure`. */
  routed: readonly ProbedVip[] = []
  /** Of the preferred leader; 0 if there is none. */
  preemptDelayMs = 0

  constructor(node: Node, peers: Peers, own: LocalReadiness) {
    this.#node = node
    this.#peers = peers
    this.#own = own
  }

  configure(vips: readonly VipSpec[], groups: GroupsMessage['groups']): void {
    const groupOf = new Map(groups.flatMap(({ name, vips: names }) => names.map((vip) => [vip, name] as const)))
    this.#own.measurement.configure(vips, groupOf, this.routed)
    this.#onNetwork = [...vips.filter(isOnNetwork), ...this.routed]
    this.gateways?.configure(this.#onNetwork, this.tracked)
    this.prober?.configure(this.#onNetwork, this.#own.measurement.networkPorts)
  }

  /** Until its weights arrive, the nodes are compared as while they apply a change. */
  useServices(list: ServiceList): void {
    this.#list = list
    this.#own.measurement.useServices(list)
    this.prober?.configure(this.#onNetwork, this.#own.measurement.networkPorts)
  }

  useWeights(digest: string, weights: readonly number[]): void {
    if (digest !== this.#list.digest) return
    this.#services = weighServices(this.#list, weights)
    this.#settledInput = undefined
  }

  /** Records a gossiped measurement, and returns whether it has changed. */
  heard(from: NodeId, data: Uint8Array): boolean {
    const text = Buffer.from(data).toString()
    const known = this.#reports.get(from)
    const measurement = known?.text === text ? known.measurement : parseMeasurement(text)
    return measurement !== undefined && this.#record(from, text, measurement)
  }

  /** Gossips this node's measurement. */
  announce(): void {
    const own = this.#reports.get(this.#node.id)
    if (own !== undefined) this.#node.consensus.gossip(tagged(gossipTag.measurement, Buffer.from(own.text)))
  }

  /** Measures this node and updates `Peers.comparison`. Returns whether that may have changed. */
  update(): boolean {
    const { id, consensus, vips } = this.#node
    if (vips === undefined || consensus === undefined) return false
    const nowMs = performance.now()
    const measurement = this.#own.measurement.measure(this.gateways?.measurements() ?? [], nowMs, this.#probed(nowMs))
    if (this.prober !== undefined) this.prober.awaited = this.#own.measurement.awaited
    if (this.#record(id, JSON.stringify(measurement), measurement)) {
      this.announce()
      this.#own.announce()
    }
    const ids = [id, ...this.#peers.otherNodes()]
    const isolated = this.#peers.isolation.among(ids, nowMs)
    const nodes = ids.map((one) => this.#measured(one, isolated, nowMs))
    const groups = this.#groups()
    const states = nodes.map((node) => [node.id, node.ready, node.measured, node.cutOff, node.faults.length])
    const input = JSON.stringify([states, groups])
    if (input === this.#settledInput) return false
    const { comparison, memory, isSettled } = compare({ nodes, groups, services: this.#services, nowMs }, this.#memory)
    this.#peers.comparison = comparison
    this.#memory = memory
    this.#settledInput = isSettled ? input : undefined
    return true
  }

  view(): OwnView | undefined {
    const measurement = this.#reports.get(this.#node.id)?.measurement
    return measurement && { measurement, list: this.#list, services: this.#services, groups: this.#groups() }
  }

  /** Undefined without another node, since nothing is probed then. */
  #probed(nowMs: number): Probed | undefined {
    const others = this.#peers.otherNodes()
    if (this.prober === undefined || others.length === 0) return undefined
    const reports = others.flatMap((id) => this.#reports.get(id) ?? []).filter(({ atMs }) => nowMs - atMs <= validMs)
    return { results: this.prober.results, peers: reports.map(({ measurement }) => measurement) }
  }

  #record(id: NodeId, text: string, measurement: Measurement): boolean {
    const hasChanged = this.#reports.get(id)?.text !== text
    this.#reports.set(id, { text, measurement, atMs: performance.now() })
    if (hasChanged) this.#settledInput = undefined
    return hasChanged
  }

  #groups(): HeldGroup[] {
    const { consensus, groups } = this.#node
    const held = groups?.held() ?? []
    const holder = held.find(({ name }) => name === defaultGroup)?.holder ?? consensus.status().leader
    const named = held.filter(({ name }) => name !== defaultGroup)
    return [{ name: defaultGroup, holder, preemptDelayMs: this.preemptDelayMs }, ...named]
  }

  #measured(id: NodeId, isolated: ReadonlySet<NodeId>, nowMs: number): MeasuredNode {
    const { reports, cutOff } = this.#peers
    const isSelf = id === this.#node.id
    const status = isSelf ? this.#own.current() : reports.of(id, nowMs)
    const ready = status !== readiness.notReady
    const heardMs = isSelf ? nowMs : reports.heardMs(id)
    const report = this.#reports.get(id)
    // A measurement does not expire before the status report that follows it, or its node would look faultless.
    const measured = report !== undefined && (ready ? heardMs : nowMs) - report.atMs <= validMs
    const measurement = measured ? report.measurement : unmeasured
    const faults: Fault[] = [...measurement.faults]
    if (!measured && status === readiness.degraded)
      faults.push({ kind: 'unspecified', reason: faultsMessages.unspecified() })
    if (ready && isolated.has(id)) faults.push({ kind: 'network', reason: faultsMessages.cutOff() })
    return {
      ...measurement,
      id,
      faults,
      ready,
      measured,
      stale: nowMs - heardMs > staleMs,
      cutOff: status === readiness.cutOff || (cutOff !== '' && isolated.size === 0),
    }
  }
}
