/** Two nodes in simulated time, with the real probe evaluation, pool comparison, measurement and `compare`. */
import { nodeMessages } from '../../../../messages/en/node.ts'
import { coded, textOf } from '../../../../messages/message.ts'
import { Reachability } from '../../../../vip/gateways/reachability.ts'
import type { VipSpec, VipStatus } from '../../../../vip/kernel/types.ts'
import { poolFaults } from '../../../child/placement/faults.ts'
import { servicesOf } from '../../../child/placement/services.ts'
import { validateDocument } from '../../../config/validate.ts'
import { Reach, type Verdict } from '../../../traffic/health/reach.ts'
import { afterProbe, unchecked } from '../../../traffic/health/transitions.ts'
import { UnsteadyPools } from '../../../traffic/health/unsteady.ts'
import type { Comparison, Measurement } from '../../../base/ipc/measurements.ts'
import { compare, weighServices, type Memory } from '../compare.ts'
import { compareEveryMs } from '../comparer.ts'
import { OwnMeasurement } from '../own-measurement.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

const pools = ['near', 'far']
const vip: VipSpec = { name: 'front', address: '10.0.0.100', prefixLength: 24, interface: 'eth0', announcer: 'kernel' }
const validated = validateDocument({
  vips: [{ name: vip.name, address: vip.address }],
  pools: pools.map((name) => ({ name, members: [{ name: 'm', address: '10.0.1.1', port: 80 }] })),
  listeners: pools.map((pool, at) => ({ name: pool, vip: vip.name, port: 80 + at, pool })),
})
if (!validated.ok) throw new Error(JSON.stringify(validated.problems))
const { document } = validated
const services = servicesOf(effectiveOf(document))
const weighed = weighServices(services.list, [])
const linkDown = {
  name: vip.name,
  state: 'failed',
  obstructed: true,
  ...coded('error', nodeMessages.interfaceDown({ device: 'eth0' })),
} as VipStatus

export type Injected = 'gateway' | 'cable' | 'loss' | 'server LAN' | 'unsteady member' | 'worker'

class SimulatedNode {
  readonly faults = new Set<Injected>()
  readonly own = new OwnMeasurement()
  readonly gateway = new Reachability()
  measurement: Measurement = { faults: [], probes: {}, vips: 1 }
  verdicts: readonly Verdict[] = []
  failingPools: readonly string[] = []
}

export class SimulatedPair {
  readonly nodes = { a: new SimulatedNode(), b: new SimulatedNode() }
  readonly moves: { readonly atMs: number; readonly reason: string }[] = []
  holder: 'a' | 'b' = 'a'
  nowMs = 0
  comparison!: Comparison
  /** Above 0, `a` is the preferred node. */
  preemptDelayMs = 0
  /** The gateway's limit on ARP replies, for both nodes together. */
  arpPerSecond = Infinity
  repliesToEcho = true
  #arpTokens = 0
  #arpMs = -1
  #seed: number
  #memory: Memory | undefined
  readonly #timers: { dueMs: number; readonly run: () => number }[] = []

  constructor(seed: number) {
    this.#seed = Math.imul(seed, 0x9e3779b1) | 1
    for (const node of Object.values(this.nodes)) {
      node.own.useServices(services.list)
      node.own.configure([vip], new Map())
      this.#probeGateway(node)
      this.#runDataPlane(node)
      this.#repeat(() => {
        this.#measure(node)
        return compareEveryMs
      })
    }
    this.run(6000 + 2000 * this.#random())
  }

  set(id: 'a' | 'b', fault: Injected, isOn: boolean): void {
    const node = this.nodes[id]
    if (isOn) node.faults.add(fault)
    else node.faults.delete(fault)
    node.own.vips(node.faults.has('cable') ? [linkDown] : [], this.nowMs)
    if (fault === 'cable') this.#measure(node)
  }

  run(ms: number): void {
    const endMs = this.nowMs + ms
    for (;;) {
      const timer = this.#timers.reduce((a, b) => (a.dueMs <= b.dueMs ? a : b))
      if (timer.dueMs > endMs) break
      this.nowMs = timer.dueMs
      timer.dueMs += timer.run()
    }
    this.nowMs = endMs
  }

  /** `run` returns the time until its next call. */
  #repeat(run: () => number): void {
    this.#timers.push({ dueMs: 2000 * this.#random(), run })
  }

  #random(): number {
    this.#seed ^= this.#seed << 13
    this.#seed ^= this.#seed >>> 17
    this.#seed ^= this.#seed << 5
    return (this.#seed >>> 0) / 2 ** 32
  }

  #takeArpToken(): boolean {
    this.#arpTokens = Math.min(2, this.#arpTokens + ((this.nowMs - this.#arpMs) * this.arpPerSecond) / 1000)
    this.#arpMs = this.nowMs
    return this.#arpTokens >= 1 && this.#arpTokens-- > 0
  }

  #probeGateway({ faults, gateway }: SimulatedNode): void {
    const passes = (): boolean =>
      !faults.has('gateway') && !faults.has('cable') && !(faults.has('loss') && this.#random() < 0.2)
    let sent = { neighbour: true, echo: false, atMs: 0 }
    this.#repeat(() => {
      gateway.record(sent, sent.atMs, this.nowMs)
      const echo = gateway.wantsEcho && this.repliesToEcho && passes()
      sent = { neighbour: passes() && this.#takeArpToken(), echo, atMs: this.nowMs }
      return gateway.intervalMs * (0.7 + 0.6 * this.#random())
    })
  }

  /** The default health check of the pool `far`, whose failures are timeouts, and the report of every second. */
  #runDataPlane(node: SimulatedNode): void {
    const check = document.pools[1]!.healthCheck
    let health = unchecked
    let isFailing = false
    let restMs: number | undefined
    this.#repeat(() => {
      const intervalMs = 1800 + 400 * this.#random()
      if (restMs === undefined && node.faults.has('server LAN')) {
        restMs = Math.max(0, intervalMs - 2000)
        return 2000
      }
      const isFailed = restMs !== undefined || (node.faults.has('unsteady member') && this.#random() < 0.5)
      health = afterProbe(health, !isFailed, check)
      isFailing = isFailed && health.verdict === 'up'
      const waitMs = restMs ?? intervalMs
      restMs = undefined
      return waitMs
    })
    const reach = new Reach()
    const unsteady = new UnsteadyPools()
    const other = node === this.nodes.a ? this.nodes.b : this.nodes.a
    this.#repeat(() => {
      node.verdicts = pools.map((pool) => ({ pool, member: 'm', health: pool === 'far' ? health.verdict : 'up' }))
      node.failingPools = isFailing ? ['far'] : []
      const checks = Object.entries(this.nodes).map(([id, one]) => ({ id, members: one.verdicts, earlySigns: one }))
      unsteady.update(checks, this.nowMs)
      reach.look(effectiveOf(document), node.verdicts, [other.verdicts], this.nowMs, unsteady)
      const faults = poolFaults(effectiveOf(document), services, reach.lost)
      if (node.faults.has('worker')) faults.push({ kind: 'workers', reason: 'a worker is stuck' })
      node.own.dataPlane = faults
      this.#measure(node)
      return 1000
    })
  }

  #measure(node: SimulatedNode): void {
    const { nowMs, holder, preemptDelayMs } = this
    const gateway = { interface: 'eth0', address: '10.0.0.1', isTracked: false, ...node.gateway.reach }
    node.measurement = node.own.measure([gateway], nowMs)
    if (node !== this.nodes[holder]) return
    const state = { ready: true, measured: true, stale: false, cutOff: false }
    const nodes = Object.entries(this.nodes).map(([id, { measurement }]) => ({ id, ...state, ...measurement }))
    const result = compare(
      { nodes, groups: [{ name: 'default', holder, preemptDelayMs }], services: weighed, nowMs },
      this.#memory,
    )
    this.#memory = result.memory
    this.comparison = result.comparison
    const { target, eligible, reason } = result.comparison.groups[0]!
    this.holder = target === 'a' || (preemptDelayMs > 0 && eligible.includes('a')) ? 'a' : 'b'
    if (this.holder !== holder) this.moves.push({ atMs: nowMs, reason: textOf(reason) })
  }
}
