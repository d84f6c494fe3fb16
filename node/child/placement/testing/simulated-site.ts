/** Nodes with clients in simulated time, with the real check of moves and the real comparison. */
import { textOf } from '../../../../messages/message.ts'
import type { Comparison, Fault } from '../../../base/ipc/measurements.ts'
import { compare, weighServices, type Memory } from '../../../cluster/failover/compare.ts'
import { validateDocument } from '../../../config/validate.ts'
import type { ListenerCounters, MemberCounters, ServiceCounters } from '../../../observe/counters.ts'
import { MoveCheck, type MoveInput } from '../moves.ts'
import { servicesOf, type Services } from '../services.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

export const stepMs = 100

/** Each listener has the pool of its name. */
export function servicesWith(...names: string[]): Services {
  const validated = validateDocument({
    vips: [{ name: 'front', address: '10.0.0.100' }],
    pools: names.map((name) => ({ name, members: [{ name: 'm', address: '10.0.1.1', port: 80 }] })),
    listeners: names.map((name, at) => ({ name, vip: 'front', port: 80 + at, pool: name })),
  })
  if (!validated.ok) throw new Error(JSON.stringify(validated.problems))
  return servicesOf(effectiveOf(validated.document))
}
const defaultServices = servicesWith('web', 'shop')

/** What happens to a listener's clients on a node. `no-replies` is for listeners that the kernel forwards. */
export type Defect = 'unreachable' | 'errors' | 'mtu' | 'no-replies'

const noCounts = { requests: 0, failures: 0, bytesOut: 0, open: 0 }
const noResponses = [0, 0, 0, 0, 0] as const
const routing = { retriesTotal: 0, retriesRefusedTotal: 0, copiesTotal: 0, copiesSkippedTotal: 0 }

class SimulatedNode {
  readonly id: string
  readonly check: MoveCheck
  /** By listener. */
  readonly defects = new Map<string, Defect>()
  readonly counts = { web: { ...noCounts }, shop: { ...noCounts } }
  /** The faults that probes have found, and those of `check`. */
  known: Fault[] = []
  found: Fault[] = []
  ready = true
  members: Pick<MemberCounters, 'pool' | 'health'>[] = []
  /** The pools whose latest checks have failed, although their members are still up. */
  failingPools: string[] = []
  retransmitsTotal = 0
  isSaturated = false
  isSilent = false
  /** Its workers serve, but it neither reports nor checks. */
  isPaused = false
  startedMs = 0
  publishedMs = 0
  /** The addresses that the check has announced again. */
  readonly announced: string[] = []
  sinceMs = 0
  report: MoveInput['reports'][number] | undefined

  constructor(id: string) {
    this.id = id
    this.check = new MoveCheck(id)
  }
}

export class SimulatedSite {
  readonly a = new SimulatedNode('a')
  readonly b = new SimulatedNode('b')
  readonly nodes = [this.a, this.b]
  /** Those of the comparison and of preemption. */
  readonly moves: { readonly atMs: number; readonly to: string }[] = []
  /** Every `move` fault that a node has had. */
  readonly reasons = new Set<string>()
  /** By listener: the new clients in the step at this time. */
  clients: Partial<Record<'web' | 'shop', (nowMs: number) => number>> = {}
  /** The node whose draining connections carry all requests. */
  draining: SimulatedNode | undefined
  preferred: SimulatedNode | undefined
  isForwarded = false
  services = defaultServices
  holder = this.a
  nowMs = 0
  comparison: Comparison | undefined
  #forcedMs = -Infinity
  #memory: Memory | undefined
  /** What the last comparison depended on, if time cannot change its result. */
  #settled = ''
  readonly #phases: readonly number[]

  constructor(random: () => number) {
    this.#phases = [0, 1, 2].map(() => stepMs * Math.floor((random() * 1000) / stepMs))
  }

  /** Adds a third node, which the comparison finds first. */
  addNode(): SimulatedNode {
    this.nodes.unshift(new SimulatedNode('c'))
    return this.nodes[0]!
  }

  handOver(to: SimulatedNode, isForced = false): void {
    this.#forcedMs = isForced ? this.nowMs : -Infinity
    const from = this.holder
    this.holder = to
    for (const node of [from, to]) {
      node.sinceMs = this.nowMs
      this.#publish(node)
    }
  }

  /** The holder stops without a last report. */
  crash(successor: SimulatedNode): void {
    Object.assign(this.holder, { isSilent: true, ready: false })
    this.handOver(successor)
  }

  run(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      this.nowMs += stepMs
      this.#serve('web')
      this.#serve('shop')
      for (const [at, node] of this.nodes.entries()) if (this.nowMs % 1000 === this.#phases[at]) this.#tick(node)
      this.#place()
    }
  }

  #serve(name: 'web' | 'shop'): void {
    const node = this.draining ?? this.holder
    const defect = node.defects.get(name)
    const clients = this.clients[name]?.(this.nowMs) ?? 0
    // Stalled clients give up after about 2 s.
    for (const { counts } of this.nodes) counts[name].open *= 0.95
    if (defect === 'unreachable') return
    const counts = node.counts[name]
    counts.requests += clients
    if (defect === 'errors') counts.failures += clients
    if (defect !== 'no-replies') counts.bytesOut += 1000 * clients
    if (defect !== 'mtu') return
    counts.open += clients
    node.retransmitsTotal += 3 * clients
  }

  #publish(node: SimulatedNode): void {
    if (node.isSilent) return
    node.publishedMs = this.nowMs
    const rows = Object.entries(node.counts)
    const listeners = rows.map(([name, { requests, bytesOut, open }]): ListenerCounters => ({
      name,
      connections: Math.round(open),
      connectionsTotal: requests,
      requestsTotal: requests,
      responsesTotal: noResponses,
      bytesInTotal: 0,
      bytesOutTotal: bytesOut,
      errorsTotal: {},
      error: '',
      ...(!this.isForwarded && { routing }),
    }))
    const services = (this.isForwarded ? [] : rows).flatMap(([name, { requests, failures }]): ServiceCounters[] => {
      const totals = { name, requestsTotal: requests, serverErrorsTotal: failures, responsesTotal: noResponses }
      return requests === 0 ? [] : (['listener', 'pool'] as const).map((kind) => ({ kind, ...totals }))
    })
    // The nodes' clocks differ.
    const epochMs = 1e6 * node.id.charCodeAt(0)
    const state = node === this.holder ? 'held' : 'standby'
    const sinceEpochMs = epochMs + node.sinceMs
    node.report = {
      id: node.id,
      atEpochMs: epochMs + this.nowMs,
      startedEpochMs: epochMs + node.startedMs,
      listeners,
      services,
      members: node.members as MemberCounters[],
      earlySigns: { silentWorkers: 0, failingPools: node.failingPools },
      vips: [{ name: 'front', address: '10.0.0.100', state, sinceEpochMs, leaseRemainingMs: 0, error: '' }],
    }
  }

  #tick(node: SimulatedNode): void {
    if (node.isPaused) return
    this.#publish(node)
    const { nowMs, services, comparison } = this
    const reports = this.nodes.flatMap(({ report, publishedMs }) => (nowMs - publishedMs > 3500 ? [] : (report ?? [])))
    const isForced = (_scope: string, atMs: number): boolean => atMs <= this.#forcedMs + 10_000
    const { retransmitsTotal, isSaturated } = node
    const announce = (addresses: readonly string[]): void => void node.announced.push(...addresses)
    if (!node.check.update({ nowMs, services, reports, comparison, isForced, retransmitsTotal, isSaturated, announce }))
      return
    node.found = node.check.faults(services)
    for (const { reason } of node.found) this.reasons.add(textOf(reason))
  }

  #place(): void {
    const { nowMs, holder, preferred, services } = this
    const input =
      holder.id + this.nodes.map(({ ready, known, found }) => `${ready}${known.length + found.length}`).join()
    if (input === this.#settled && preferred === undefined) return
    const state = { measured: true, stale: false, cutOff: false, probes: {}, vips: 1, digest: services.list.digest }
    const nodes = this.nodes.map(({ id, ready, known, found }) => ({
      id,
      ready,
      faults: [...known, ...found],
      ...state,
    }))
    const groups = [{ name: 'default', holder: holder.id, preemptDelayMs: preferred === undefined ? 0 : 1000 }]
    const result = compare({ nodes, groups, services: weighServices(services.list, []), nowMs }, this.#memory)
    this.#memory = result.memory
    this.comparison = result.comparison
    const { target, eligible } = result.comparison.groups[0]!
    const to = preferred !== undefined && eligible.includes(preferred.id) ? preferred.id : target
    this.#settled = result.isSettled ? input : ''
    if (to === holder.id) return
    this.moves.push({ atMs: nowMs, to })
    this.handOver(this.nodes.find(({ id }) => id === to)!)
  }
}
