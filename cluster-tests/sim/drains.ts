/**
 * The production VIP machine on every simulated host, for one VIP, with drains that are planned, abandoned and
 * interrupted at random, and with the question of each new holder, which makes a paused node keep its connections.
 * It runs on true time and sets no timers, so it does not change what a seed does.
 */
import type { Lease } from '../../consensus/contract/consensus.ts'
import type { NodeId } from '../../consensus/core/types.ts'
import { randomFrom } from '../../consensus/scenarios/events.ts'
import type { Desired } from '../../vip/kernel/types.ts'
import { handOverWithinMs, VipMachine, type VipEvent } from '../../vip/machine.ts'
import type { SimulatedCluster } from './cluster.ts'
import type { Life } from './environment/time.ts'

/** One of the names of `names.ts`, so that it also moves as a group does. */
const name = 'x'
const timeoutMs = 600

interface Node {
  readonly life: Life
  readonly machine: VipMachine
  desired: Desired
  /** Until when consensus lets it hold the VIP. */
  entitledUntilMs: number
  /** When a hand-over was last planned while it held the VIP. */
  plannedMs: number
  /** It has held the VIP since its data plane started, and has not handed it over. Only then can it have connections to keep. */
  hasConnections: boolean
  /** When its current drain began. */
  drainingSinceMs: number | undefined
}

export class Drains {
  readonly #cluster: SimulatedCluster
  readonly #random: () => number
  readonly #nodes = new Map<NodeId, Node>()

  constructor(cluster: SimulatedCluster, seed: number) {
    this.#cluster = cluster
    this.#random = randomFrom(seed ^ 0x51d7a1b3)
  }

  leased(id: NodeId, lease: Lease | null, life: Life): void {
    const node = this.#of(id, life)
    const untilMs = lease === null ? -Infinity : life.toTrue(lease.untilMs)
    node.entitledUntilMs = lease?.names?.has(name) === false ? -Infinity : untilMs
    this.#step(id, node, { type: 'lease', lease: lease && { term: lease.term, untilMs, only: lease.names } })
    if (node.desired.open.length > 0) this.#step(id, node, { type: 'acquired', name })
    const fault = this.#random()
    // A hand-over that is planned at any moment, and may never happen; a data plane that restarts.
    if (fault < 0.05) this.#plan(id, node)
    else if (fault < 0.06) for (const ready of [false, true]) this.#step(id, node, { type: 'ready', ready })
    // The question may be lost, and may arrive at any later time, even when its sender has lost the VIP again.
    else if (fault < 0.5) this.#step(id, node, { type: 'keep' })
    for (const [other, state] of this.#nodes) {
      if (other !== id && !state.life.over && fault > 0.9) this.#step(other, state, { type: 'keep' })
      if (state.drainingSinceMs !== undefined && !state.life.over) this.#step(other, state, { type: 'tick' })
    }
  }

  /** A planned hand-over closes the fence. */
  closed(id: NodeId, life: Life): void {
    const node = this.#of(id, life)
    this.#plan(id, node)
    node.entitledUntilMs = -Infinity
    this.#step(id, node, { type: 'close' })
  }

  #of(id: NodeId, life: Life): Node {
    const known = this.#nodes.get(id)
    if (known?.life === life) return known
    const { now } = this.#cluster.time
    const machine = new VipMachine()
    const vips = [{ name, address: name, prefixLength: 32, interface: 'eth0', announcer: 'kernel' }] as const
    machine.step({ type: 'configure', vips }, now)
    machine.step({ type: 'guarded', name }, now)
    const desired = machine.step({ type: 'ready', ready: true }, now)
    const node = {
      life,
      machine,
      desired,
      entitledUntilMs: -Infinity,
      plannedMs: -Infinity,
      hasConnections: false,
      drainingSinceMs: undefined,
    }
    this.#nodes.set(id, node)
    return node
  }

  #plan(id: NodeId, node: Node): void {
    this.#step(id, node, { type: 'drain', name, timeoutMs })
    if (node.desired.open.length > 0) node.plannedMs = this.#cluster.time.now
  }

  #step(id: NodeId, node: Node, event: VipEvent): void {
    const { now } = this.#cluster.time
    const fail = (what: string): void => this.#cluster.fail(`${id} ${what}`)
    const { open, announce, drains } = (node.desired = node.machine.step(event, now))
    const isDraining = drains[0]?.deadlineMs !== undefined
    const answers = open.length > 0 || announce.length > 0
    if (answers && now >= node.entitledUntilMs) fail('answers for the VIP without a lease')
    if (answers && isDraining) fail('answers for the VIP while it drains')
    const hadConnections = node.hasConnections
    if (open.length > 0) node.hasConnections = true
    else if (isDraining || (event.type === 'ready' && !event.ready)) node.hasConnections = false
    if (!isDraining) {
      node.drainingSinceMs = undefined
      return
    }
    if (event.type === 'ready' && !event.ready) fail('drains without a data plane')
    if (drains[0]!.deadlineMs === Infinity) {
      if (node.drainingSinceMs === undefined && (event.type !== 'keep' || !hadConnections))
        fail('keeps connections that it has not lost in a failover')
      node.drainingSinceMs ??= now
      return
    }
    if (node.drainingSinceMs === undefined && now > node.plannedMs + handOverWithinMs) {
      fail('drains without a planned hand-over')
    }
    node.drainingSinceMs ??= now
    if (now > node.drainingSinceMs + timeoutMs) fail('drains past its deadline')
  }
}
