/**
 * Lets a holder that serves nobody give way to a better node that only the witness reaches. The ordinary comparison
 * chooses that node. Such a move cannot drain, and cuts off the clients on this side, so it needs the stronger reason.
 */
import type { NodeId } from '../../../consensus/core/types.ts'
import { textOf } from '../../../messages/message.ts'
import type { ServiceState } from '../../base/ipc/link.ts'
import { weightOf, type Fault, type Measurement } from '../../base/ipc/measurements.ts'
import { hasService, numbersOf, type ListenerServices, type ServiceList } from '../../base/ipc/services.ts'
import { failedShare } from './advantage.ts'
import { compare, type HeldGroup, type Memory, type WeighedServices } from './compare.ts'
import type { MeasuredNode } from './evidence.ts'
import { tickMs } from './gossip.ts'
import type { LocalNode } from './local-node.ts'
import type { LocalReadiness } from './local-readiness.ts'
import type { Peers } from './peers.ts'
import { defaultGroup } from './placement.ts'
import { encodeReport, RelayedReports, relayReport, type RelayedReport } from './witness-relay.ts'

/**
 * How long a holder must have served nobody. A switch that fails over is silent for up to 2.5 s, and the probes need
 * about as long again to recover, so a shorter time would cause needless moves. A longer one prolongs a real outage.
 */
export const servesNobodyMs = 5000
/** A node whose direct report is this late may be reachable only through the witness. It allows for one lost report. */
const overdueMs = 2 * tickMs + 200

/** The inputs of this node's last comparison. */
export interface OwnView {
  readonly measurement: Measurement
  readonly list: ServiceList
  readonly services: WeighedServices
  readonly groups: readonly HeldGroup[]
}

interface Options {
  readonly node: LocalNode<'id' | 'log' | 'consensus' | 'groups' | 'stopping'>
  readonly peers: Pick<Peers, 'otherNodes' | 'reports' | 'readyPeer' | 'forked' | 'hasIndirectHolder'>
  readonly own: Pick<LocalReadiness, 'ready' | 'liveness'>
  /** Undefined on a witness, and before the first measurement. */
  readonly view: () => OwnView | undefined
}

export class GiveWay {
  readonly #options: Options
  readonly #relayed = new RelayedReports()
  #memory: Memory | undefined
  #servesNobodySinceMs = Infinity
  #isGivingWay = false
  #transferMs = -Infinity
  /** The data plane's latest. */
  serviceState: ServiceState = { digest: '', downPools: [], active: [] }

  constructor(options: Options) {
    this.#options = options
  }

  /** Passes a node's report on if this is a witness. */
  relay(from: NodeId, data: Uint8Array): void {
    const { consensus } = this.#options.node
    if (consensus?.status().nodeRole === 'witness') consensus.gossip(relayReport(from, data))
  }

  heard(witness: NodeId, data: Uint8Array, nowMs: number): void {
    this.#relayed.heard(witness, data, nowMs)
  }

  /** Call it every `tickMs`. */
  update(nowMs: number): void {
    const { node, peers, own } = this.#options
    const unheard = peers
      .otherNodes()
      .filter((id) => nowMs - peers.reports.heardMs(id) > overdueMs && !peers.forked.includes(id))
    const view = unheard.length === 0 ? undefined : this.#view()
    const relayed = view === undefined ? [] : this.#relayed.of(unheard, nowMs)
    peers.hasIndirectHolder = relayed.some(({ holdsGroups }) => holdsGroups)
    const ready = own.ready && !own.liveness.suspect && !node.stopping
    if (view === undefined || relayed.length === 0) {
      this.#memory = undefined
      this.#servesNobodySinceMs = Infinity
      this.#setGivingWay(false)
    } else this.#decide(view, relayed, ready, nowMs)
    if (view === undefined) return
    const { role, leaseRemainingMs, storage } = node.consensus.status()
    const holdsGroups = node.groups?.divided === true && leaseRemainingMs > 0 && !this.#isGivingWay
    const report = { ready: ready && storage === undefined, leads: role === 'leader', holdsGroups }
    node.consensus.gossip(encodeReport({ ...report, measurement: view.measurement }))
  }

  /** The data planes cannot compare their health checks now, so every pool that is down counts as a fault. */
  #view(): OwnView | undefined {
    const view = this.#options.view()
    if (view === undefined || view.list.digest !== this.serviceState.digest) return view
    const faults = [...view.measurement.faults, ...this.serviceState.downPools]
    return { ...view, measurement: { ...view.measurement, faults } }
  }

  #decide(view: OwnView, relayed: readonly RelayedReport[], ready: boolean, nowMs: number): void {
    const { node, peers } = this.#options
    const { role, leader } = node.consensus.status()
    const leaderId = leader || (relayed.find(({ leads }) => leads)?.id ?? '')
    const groups = view.groups.map((group) => (group.name === defaultGroup ? { ...group, holder: leaderId } : group))
    const nodes = [{ id: node.id, ready, measurement: view.measurement }, ...relayed].map(measured)
    const { comparison, memory } = compare({ nodes, groups, services: view.services, nowMs }, this.#memory)
    this.#memory = memory
    const held = comparison.groups.filter(({ holder }) => holder === node.id)
    const scopes = new Set(held.map(({ name }) => name))
    const active = view.list.digest === this.serviceState.digest ? this.serviceState.active : []
    const isServing = ready && servesClients(view, scopes, active)
    this.#servesNobodySinceMs = isServing || held.length === 0 ? Infinity : Math.min(this.#servesNobodySinceMs, nowMs)
    const move = held.find(({ target }) => target !== node.id)
    const isDue = move !== undefined && nowMs - this.#servesNobodySinceMs >= servesNobodyMs
    // A node that is not ready hands over to a node that it reaches directly, if there is one.
    this.#setGivingWay(isDue && (ready || peers.readyPeer() === undefined))
    if (!this.#isGivingWay || role !== 'leader' || nowMs - this.#transferMs < servesNobodyMs) return
    this.#transferMs = nowMs
    const { id, witness } = relayed.find((one) => one.id === move!.target)!
    node.log(
      'warn',
      `handing leadership over to ${id} through ${witness}: ${textOf(move!.reason) || 'not fit to serve'}`,
    )
    void node.consensus.transfer(witness).then((result) => {
      if (!result.ok) node.log('warn', `hand-over to ${id} failed: ${result.detail}`)
    })
  }

  /** This node does not hear the placement of a leader on the other side, so it releases its groups by itself. */
  #setGivingWay(isGivingWay: boolean): void {
    this.#isGivingWay = isGivingWay
    this.#options.node.groups?.giveWay(isGivingWay)
  }
}

function measured({ id, ready, measurement }: Pick<RelayedReport, 'id' | 'ready' | 'measurement'>): MeasuredNode {
  return { ...measurement, id, ready, measured: true, stale: false, cutOff: false }
}

/**
 * Whether some listener of these scopes serves clients. A listener with traffic does, unless it cannot respond. An idle
 * one does if its pools are in use and clients could reach it. `active`: positions in the list of listeners.
 */
function servesClients(view: OwnView, scopes: ReadonlySet<string>, active: readonly number[]): boolean {
  const faults = view.measurement.faults.filter(({ advisory }) => advisory !== true)
  const used = new Set(
    [...view.services.scopes.values()].flatMap(({ numbers, weights }) => numbers.filter((_, at) => weights[at]! > 0)),
  )
  const serves = (listener: ListenerServices, at: number): boolean => {
    const hasTraffic = active.includes(at)
    const blocks = (fault: Fault, number: number): boolean =>
      failedShare[fault.kind] >= (hasTraffic ? 1 : failedShare.gateway) &&
      weightOf(fault, listener.scope) > 0 &&
      (fault.services === undefined || hasService(fault.services, number))
    const [own, ...pools] = numbersOf([listener])
    const needed = pools.length > 0 ? pools : hasTraffic ? [own!] : []
    return needed.some((number) => (hasTraffic || used.has(number)) && !faults.some((fault) => blocks(fault, number)))
  }
  return view.list.listeners.some((listener, at) => scopes.has(listener.scope) && serves(listener, at))
}
