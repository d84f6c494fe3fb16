/** One draw in a lab: boots it, injects its faults, lets Haechi react, measures, forces a move and measures again. */
import { setTimeout as delay } from 'node:timers/promises'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import type { AlarmsView } from '../../node/operations/alarms/schemas.ts'
import { monotonicMs } from '../drills/measure/clock.ts'
import type { Tenure, Window } from './clients.ts'
import { documentOf } from './document.ts'
import {
  isServerFault,
  laterFaults,
  nodeNames,
  nodeWithoutPing,
  otherNode,
  preferredNodes,
  scopesOf,
  usedServices,
  type Draw,
  type DrawnFault,
  type NodeName,
} from './draw.ts'
import { beginFaults } from './faults.ts'
import { setUplink } from './gateway.ts'
import type { Served } from './model.ts'
import { nextHops } from './router.ts'
import type { Site } from './site.ts'
import { recoveryLimitsMs, type Alternative, type Move, type Observation, type Recovery } from './verdict.ts'

/** Clients use their services for this long before a fault. Under a fault since boot, `max` ends the wait for health. */
const warmUpMs = { min: 4000, max: 10_000, withoutFault: 30_000 }
/** Between the faults of the two nodes. */
const betweenFaultsMs = 8000
/**
 * From the last fault to the measurement: while clients are served and the status already warns, while they are served,
 * and while they are not.
 */
const settleMs = { warned: 6000, served: 12_000, failing: 27_000 }
const windowMs = 3000
/** For a node to take over after a forced move, and for its announcements to be repeated. */
const takeOverMs = { max: 4000, announcing: 700 }
/** For a failing probe to take VIPs back after a hand-over, in addition to the measurement. */
const bounceMs = 4000
/** All ports are down; the most that the first node gets to take over; from the last node's port to the uplink. */
const switchRebootMs = { down: 2000, takeOver: 10_000, uplink: 8000 }
const pollMs = 500

/** What the clients of each scope got, and from which nodes. */
type Measured = ReadonlyMap<string, { readonly holders: readonly NodeName[]; readonly served: Served }>

/** Scopes, each with the node that it is to leave. */
type Leaving = readonly (readonly [scope: string, holder: NodeName])[]

export interface DrawRecord {
  readonly observation: Observation
  /** According to each node, at the end of the first measurement. */
  readonly statuses: readonly ClusterOverview[]
  readonly timeline: readonly string[]
}

/** Unlike `waitFor`, the end of the time is no error: the clients show what came of it. */
async function waitAtMost(limitMs: number, isDone: () => boolean | Promise<boolean>, everyMs = pollMs): Promise<void> {
  const endMs = monotonicMs() + limitMs
  while (monotonicMs() < endMs && !(await isDone())) await delay(everyMs)
}

const isRedundant = ({ state }: ClusterOverview): boolean => state?.redundancy.state === 'redundant'

export class DrawRun {
  readonly #site: Site
  readonly #draw: Draw
  readonly #isRouted: boolean
  /** The scopes that have clients. */
  readonly #scopes: readonly string[]
  readonly #active: DrawnFault[]
  readonly #timeline: string[] = []
  readonly #recoveries: Recovery[] = []
  readonly #bounced: string[] = []
  #silencesMs: Readonly<Record<string, number>> = {}

  constructor(site: Site, draw: Draw) {
    this.#site = site
    this.#draw = draw
    this.#isRouted = draw.layout.mode === 'active-active'
    this.#scopes = scopesOf(draw.layout).filter((scope) => usedServices(draw.layout, scope).length > 0)
    this.#active = draw.faults.filter(({ isSinceBoot }) => isSinceBoot)
  }

  /** Leaves the faults in place. @throws Error if the draw cannot be measured */
  async run(): Promise<DrawRecord> {
    const { clients, lab } = this.#site
    this.#note('boot')
    await this.#site.boot(this.#draw)
    const configuredMs = monotonicMs()
    await this.#warmUp()
    const faultMs = (await this.#beginLaterFaults()) ?? configuredMs
    await this.#settle(faultMs)
    const { measured, views, window } = await this.#measureSettled()
    const statuses = views.map((pair) => pair[1])
    const alarms = await Promise.all(nodeNames.map((name) => lab.node(name).get<AlarmsView>('/alarms')))
    const present = new Map(alarms.flatMap((view) => view.present).map((alarm) => [alarm.title, alarm]))
    const moves = scopesOf(this.#draw.layout).flatMap((scope) => this.#movesOf(scope))
    const moved = this.#scopes.filter((scope) =>
      this.#isRouted ? measured.get(scope)!.holders.length === 1 : this.#lastMoveMs(scope) >= faultMs,
    )
    const forced = this.#isRouted ? await this.#drainEach() : await this.#forceMove(measured, statuses[0]!)
    // A claim counts if a node made it both before and after the measurement.
    const isClaimed = (says: (view: ClusterOverview) => boolean): boolean => views.some((pair) => pair.every(says))
    const alternative = (scope: string, node: NodeName, served: Served): Alternative => {
      const standbyIn = ({ takeovers }: ClusterOverview) =>
        takeovers?.find(({ group }) => group === scope)?.standbys.find(({ id }) => id === node)
      const standbys: readonly ({ id: string; notChecked?: readonly { text: string }[] } | undefined)[] =
        statuses.map(standbyIn)
      const notChecked = [...new Set(standbys.flatMap((standby) => standby?.notChecked ?? []).map(({ text }) => text))]
      return { node, served, isCalledSafe: isClaimed((view) => standbyIn(view)?.wouldBreak.length === 0), notChecked }
    }
    const observation: Observation = {
      scopes: [...measured].map(([name, { holders, served }]) => ({
        name,
        holders,
        served,
        hasMoved: moved.includes(name),
        alternatives: forced.filter(([scope]) => scope === name).map((one) => alternative(...one)),
      })),
      isCalledServed: isClaimed(({ state }) => state?.traffic.state === 'served'),
      isCalledRedundant: isClaimed(isRedundant),
      alarms: [...present.values()].map(({ condition, object, title }) => ({ condition, object, title })),
      moves,
      reached: clients.reached(window.fromMs),
      dualHolderMs: clients.dualHolderMs(),
      recoveries: this.#recoveries,
      bounced: this.#bounced,
      silencesMs: this.#silencesMs,
    }
    this.#note('end')
    return { observation, statuses, timeline: this.#timeline }
  }

  /** The wall clock matches the nodes' logs. */
  #note(event: string): void {
    this.#timeline.push(`${new Date().toISOString()} ${event}`)
  }

  async #configure(alsoDrained: readonly NodeName[] = []): Promise<void> {
    const { lab } = this.#site
    const drained = this.#active.filter(({ kind }) => kind === 'drained').map(({ node }) => node)
    await lab.cluster.apply(documentOf(this.#draw.layout, [...drained, ...alsoDrained]), lab.node('node1'))
  }

  async #warmUp(): Promise<void> {
    const { clients } = this.#site
    this.#note('configuration')
    clients.use(usedServices(this.#draw.layout))
    await this.#configure()
    const hasFault = this.#active.length > 0
    const isHealthy = async (): Promise<boolean> =>
      clients.isContent(monotonicMs() - warmUpMs.min, monotonicMs()) && (await this.#site.statuses()).every(isRedundant)
    await delay(warmUpMs.min)
    const mayWarn = hasFault || nodeWithoutPing(this.#draw.layout) !== undefined
    await waitAtMost((mayWarn ? warmUpMs.max : warmUpMs.withoutFault) - warmUpMs.min, isHealthy)
    // Otherwise a broken lab would pass, with no client served by either node.
    const unreached = usedServices(this.#draw.layout).filter(({ name }) => !clients.reached(Infinity).includes(name))
    if (!hasFault && unreached.length > 0) throw new Error(`no client reaches ${unreached[0]!.name} without a fault`)
  }

  /** Returns when the last one began. */
  async #beginLaterFaults(): Promise<number | undefined> {
    let lastMs: number | undefined
    for (const faults of laterFaults(this.#draw)) {
      if (lastMs !== undefined) await delay(betweenFaultsMs)
      this.#note(`${faults[0]!.node}: ${faults.map(({ kind }) => kind).join(', ')}`)
      lastMs = monotonicMs()
      await beginFaults(this.#site.lab, faults, this.#active)
      this.#active.push(...faults)
      if (faults.some(({ kind }) => kind === 'drained')) await this.#configure()
    }
    return lastMs
  }

  async #settle(faultMs: number): Promise<void> {
    const warns = (view: ClusterOverview): boolean =>
      !isRedundant(view) &&
      (view.takeovers ?? []).every(({ standbys }) => standbys.every(({ wouldBreak }) => wouldBreak.length > 0))
    await waitAtMost(faultMs + settleMs.failing - monotonicMs(), async () => {
      const nowMs = monotonicMs()
      if (nowMs - faultMs < settleMs.warned || !this.#site.clients.isContent(nowMs - windowMs, nowMs)) return false
      return nowMs - faultMs >= settleMs.served || (await this.#site.statuses()).every(warns)
    })
  }

  #tenures(scope: string): Tenure[] {
    return this.#site.clients.tenures(this.#draw.layout.vips.find((vip) => vip.scope === scope)!.address)
  }

  #lastMoveMs(scope: string): number {
    return this.#tenures(scope).slice(1).at(-1)?.fromMs ?? -Infinity
  }

  #movesOf(scope: string): Move[] {
    return this.#tenures(scope)
      .map(({ node }): Move => ({ scope, from: otherNode(node), to: node }))
      .filter(({ to }, at) => at > (to === preferredNodes[scope] ? 1 : 0))
  }

  #nextHops(): Promise<NodeName[][]> {
    const { vips } = this.#draw.layout
    return Promise.all(
      this.#scopes.map((scope) =>
        nextHops(
          this.#site.lab,
          vips.find((vip) => vip.scope === scope)!,
        ),
      ),
    )
  }

  /** `atEnd` runs when the last request has been sent. A scope that changed nodes meanwhile is left out. */
  async #measure(atEnd?: () => Promise<void>): Promise<{ measured: Measured; window: Window }> {
    const { clients } = this.#site
    const hopsBefore = this.#isRouted ? await this.#nextHops() : []
    const fromMs = monotonicMs()
    await delay(windowMs)
    const window = { fromMs, toMs: monotonicMs() }
    await atEnd?.()
    await clients.completed(window.toMs)
    const hops = this.#isRouted ? await this.#nextHops() : []
    const entries = this.#scopes.flatMap((scope, at) => {
      if (String(hops[at]) !== String(hopsBefore[at]) || this.#lastMoveMs(scope) >= fromMs) return []
      const holders = hops[at] ?? this.#tenures(scope).flatMap(({ node, toMs }) => (toMs >= fromMs ? [node] : []))
      const served = clients.served(usedServices(this.#draw.layout, scope), window, holders.length)
      return [[scope, { holders, served }] as const]
    })
    return { measured: new Map(entries), window }
  }

  /** `views`: each node's status before and after the window. */
  async #measureSettled(): Promise<{
    measured: Measured
    window: Window
    views: (readonly [ClusterOverview, ClusterOverview])[]
  }> {
    for (let attempt = 0; attempt < 4; attempt++) {
      this.#note('measurement')
      const before = await this.#site.statuses()
      let after = before
      const found = await this.#measure(async () => void (after = await this.#site.statuses()))
      if (found.measured.size === this.#scopes.length)
        return { ...found, views: before.map((view, at) => [view, after[at]!] as const) }
      await delay(takeOverMs.announcing)
    }
    throw new Error('the VIPs do not stop moving')
  }

  /** Leaves the active-active VIPs to each node in turn. */
  async #drainEach(): Promise<[string, NodeName, Served][]> {
    const found: [string, NodeName, Served][] = []
    for (const node of nodeNames) {
      this.#note(`drain of ${otherNode(node)}`)
      await this.#configure([otherNode(node)])
      await waitAtMost(takeOverMs.max, async () => (await this.#nextHops()).every((hops) => String(hops) === node))
      for (const [scope, { holders, served }] of (await this.#measure()).measured)
        if (!holders.includes(otherNode(node))) found.push([scope, node, served])
    }
    return found
  }

  /**
   * Moves each scope to its other node. Haechi takes VIPs back from a node with a known fault, so the holder is then
   * powered off instead. If both nodes have a scope that came back, only one of them can be measured.
   */
  async #forceMove(settled: Measured, status: ClusterOverview): Promise<[string, NodeName, Served][]> {
    const { clients } = this.#site
    const { faults, layout, move } = this.#draw
    const found: [string, NodeName, Served][] = []
    // A holder without a link claims nothing on the wire.
    const named = (scope: string): NodeName =>
      nodeNames.find((node) => status.takeovers?.some(({ group, holder }) => group === scope && holder === node)) ??
      'node1'
    const left = new Map([...settled].map(([scope, { holders }]) => [scope, holders[0] ?? named(scope)]))
    if (move === 'switch-reboot') return await this.#rebootSwitch([...left])
    const measureMoved = async (moving: Leaving, cause: Draw['move']): Promise<void> => {
      await this.#awaitArrival(moving)
      await delay(cause === 'hand-over' && nodeWithoutPing(layout) !== undefined ? bounceMs : takeOverMs.announcing)
      const { measured } = await this.#measure()
      for (const [scope, holder] of moving) {
        const after = measured.get(scope)
        if (after === undefined || after.holders.includes(holder)) continue
        found.push([scope, otherNode(holder), after.served])
        left.delete(scope)
        if (after.holders.length > 0) this.#recordRecovery(scope, cause, this.#lastMoveMs(scope))
      }
    }
    const isSplit = new Set(left.values()).size > 1
    if (isSplit || (move === 'hand-over' && (faults.length === 0 || status.state?.redundancy.state !== 'lost'))) {
      const moving = [...left]
      // A fault on the service LAN may stall a download by itself.
      const isLanIntact = faults.every((fault) => isServerFault(fault) || fault.kind === 'isolated-ports')
      const served = usedServices(layout).filter(({ name, vip }) => settled.get(vip.scope)!.served.shares[name] === 1)
      if (isLanIntact) await clients.download(served.filter(({ pool }) => pool === 'web'))
      await this.#handOver(moving)
      await measureMoved(moving, 'hand-over')
      this.#silencesMs = clients.silencesMs
      await clients.download([])
      this.#bounced.push(...left.keys())
      if (faults.length + left.size === 0) {
        await this.#handBack(moving.map(([scope, node]) => [scope, otherNode(node)]))
        await this.#crash(moving[0]![1])
      }
    }
    const [holder] = left.values()
    if (holder === undefined) return found
    await this.#powerOff(holder)
    await measureMoved(
      [...left].filter(([, node]) => node === holder),
      'power-off',
    )
    return found
  }

  async #powerOff(name: NodeName): Promise<void> {
    this.#note(`power-off of ${name}`)
    const node = this.#site.lab.node(name)
    await node.linkDown()
    node.kill9Tree()
  }

  /** Most other power-offs leave the VIPs to a node with a fault, which hides whether the gateway learns of the move. */
  async #crash(holder: NodeName): Promise<void> {
    await this.#powerOff(holder)
    const crashMs = monotonicMs()
    await this.#awaitArrival(this.#scopes.map((scope) => [scope, holder]))
    await this.#awaitRecovery('power-off', (scope) => Math.max(crashMs, this.#lastMoveMs(scope)))
  }

  async #handOver(moving: Leaving): Promise<void> {
    for (const [scope, holder] of moving) {
      const body = { to: otherNode(holder), ...(scope !== 'default' && { group: scope }) }
      const response = await this.#site.lab.node(holder).api('POST', '/hand-over?accept=all', body)
      this.#note(`hand-over of ${scope} to ${body.to}: ${JSON.stringify(response.body)}`)
    }
  }

  async #awaitArrival(moving: Leaving, limitMs = takeOverMs.max): Promise<void> {
    const movedMs = monotonicMs()
    const hasArrived = ([scope, holder]: Leaving[number]): boolean =>
      this.#tenures(scope).some(({ node, toMs }) => node !== holder && toMs >= movedMs)
    await waitAtMost(limitMs, () => moving.every(hasArrived), 100)
  }

  #recoveryMs(scope: string, fromMs: number): number | null {
    return this.#site.clients.recoveryMs(usedServices(this.#draw.layout, scope), fromMs)
  }

  /** A scope that never had another holder has nothing to recover from. */
  #recordRecovery(scope: string, after: Recovery['after'], fromMs: number): void {
    if (fromMs === -Infinity) return
    this.#recoveries.push({
      scope,
      node: this.#tenures(scope).at(-1)!.node,
      after,
      ms: this.#recoveryMs(scope, fromMs),
    })
  }

  /** Waits for twice the limit, so that a report tells a slow recovery from none. */
  async #awaitRecovery(after: Recovery['after'], startOf: (scope: string) => number): Promise<void> {
    const isServed = (scope: string): boolean => this.#recoveryMs(scope, startOf(scope)) !== null
    await waitAtMost(2 * recoveryLimitsMs[after], () => this.#scopes.every(isServed), 100)
    for (const scope of this.#scopes) this.#recordRecovery(scope, after, startOf(scope))
  }

  /** Shows whether a node has lost something together with its VIPs, such as its default route. */
  async #handBack(moving: Leaving): Promise<void> {
    await this.#handOver(moving)
    await this.#awaitArrival(moving)
    await this.#awaitRecovery('hand-back', (scope) => this.#lastMoveMs(scope))
    for (const [scope, holder] of moving) if (this.#tenures(scope).at(-1)?.node === holder) this.#bounced.push(scope)
  }

  /** The port of the first scope's standby returns first, so it announces the VIPs while the gateway cannot hear it. */
  async #rebootSwitch(held: Leaving): Promise<[string, NodeName, Served][]> {
    const { lab } = this.#site
    const last = held[0]![1]
    this.#note('switch reboot')
    await setUplink(lab, 'blocking')
    await Promise.all(nodeNames.map((node) => lab.host(node).linkDown('service')))
    await delay(switchRebootMs.down)
    await lab.host(otherNode(last)).linkUp()
    await this.#awaitArrival(
      held.map(([scope]) => [scope, last]),
      switchRebootMs.takeOver,
    )
    await lab.host(last).linkUp()
    await delay(switchRebootMs.uplink)
    await setUplink(lab, 'forwarding')
    const forwardingMs = monotonicMs()
    this.#note('the uplink forwards')
    await this.#awaitRecovery('switch-reboot', () => forwardingMs)
    const { measured } = await this.#measure()
    return [...measured].flatMap(([scope, { holders, served }]) =>
      holders.map((node): [string, NodeName, Served] => [scope, node, served]),
    )
  }
}
