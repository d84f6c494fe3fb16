/**
 * Spreads VIP groups over the nodes. The control process loads it only if groups are configured. The leader gossips the
 * desired placement (`placement.ts`), and each node claims the addresses of its groups from consensus. Consensus
 * guarantees one holder per address, even if the gossip is lost or stale.
 */
import { nodeMessages } from '../../../messages/en/node.ts'
import { coded, textOf, type Message } from '../../../messages/message.ts'
import type { NodeId } from '../../../consensus/core/types.ts'
import type { Consensus } from '../../../consensus/contract/consensus.ts'
import { parsedAddress } from '../../../vip/kernel/parsed-addresses.ts'
import type { VipSpec } from '../../../vip/kernel/types.ts'
import { parseJson } from '../../base/json/parse.ts'
import { readiness, type Readiness, type StatusReports } from './readiness.ts'
import type { GroupsMessage } from '../../base/ipc/link.ts'
import type { ComparedGroup } from '../../base/ipc/measurements.ts'
import type { HeldGroup } from './compare.ts'
import { gossipTag, tagged } from './gossip.ts'
import { defaultGroup, nextDisplaced, place, type Candidate } from './placement.ts'

export interface GroupsOptions {
  readonly self: NodeId
  readonly consensus: Pick<Consensus, 'hold' | 'gossip'>
  readonly reports: StatusReports
  readonly ownReadiness: () => Readiness
  readonly otherNodes: () => readonly NodeId[]
  /** The nodes that have been cut off from the VIP network for some time (`IsolationTracker`). */
  readonly isolated: () => ReadonlySet<NodeId>
  readonly compared: () => readonly ComparedGroup[]
  /** For how long the number of VIP networks that a node reaches has been unchanged. */
  readonly steadyMs: (id: NodeId) => number
  /** Waits briefly for requests in flight to these addresses, before they move to another node. Never rejects. */
  readonly finish: (addresses: readonly string[], isByOperator: boolean) => Promise<void>
  readonly log: (level: 'info' | 'warn', message: string) => void
}

/** New groups stay with their current holder for this long, so that all nodes can apply the configuration first. */
const settleMs = 500
/** A VIP group is reassigned if its assigned node has not acquired it within this time. */
const acquireTimeoutMs = 3000
/** A node that failed to acquire a VIP group in time is assigned no group for this long. */
const penaltyMs = 10_000
/** A requested hand-over is cancelled if it has not finished within this time. */
const handOverMs = 2000

interface Assignment {
  readonly term: number
  readonly number: number
  readonly placed: Readonly<Record<string, NodeId>>
  readonly pinned: Readonly<Record<string, NodeId>>
  readonly displaced: Readonly<Record<string, NodeId>>
}

type Result = { readonly ok: true; readonly to: NodeId } | { readonly ok: false; readonly detail: string }

export class Groups {
  readonly #options: GroupsOptions
  #config: GroupsMessage = { type: 'groups', groups: [], spread: false }
  /** By group. They are in canonical form, because they are the names under which VIPs are claimed from consensus. */
  #addresses: ReadonlyMap<string, readonly string[]> = new Map()
  /** By group: the holders of its addresses, and undefined if one has none. Filled on demand. */
  readonly #groupHolders = new Map<string, ReadonlySet<NodeId | undefined>>()
  #leader: NodeId = ''
  #term = 0
  #number = 0
  #placed = new Map<string, NodeId>()
  #placedMs = new Map<string, number>()
  #pinned = new Map<string, NodeId>()
  #displaced: ReadonlyMap<string, NodeId> = new Map()
  /** New groups, which stay with the previous holder of their VIPs until `settleMs` has passed. */
  #fresh = new Set<string>()
  #settledMs = -Infinity
  #holders: ReadonlyMap<string, NodeId> = new Map()
  readonly #healthySinceMs = new Map<NodeId, number>()
  /** Nodes that lost their groups unexpectedly. Each gets no group until it sends a status report after this time. */
  readonly #lostMs = new Map<NodeId, number>()
  #claimed = ''
  /** What the last claim was computed from. Empty after a change that it does not show. */
  #claimInputs = ''
  #own: ReadonlySet<string> = new Set()
  /** Addresses that are assigned to another node, but stay claimed here until their requests in flight have ended. */
  readonly #finishing = new Set<string>()
  #leaving = false
  #isGivingWay = false
  readonly #waiting = new Set<() => void>()

  constructor(options: GroupsOptions) {
    this.#options = options
    // Treat nodes that are ready at startup as long healthy, so that preemption and balancing need not wait for them.
    for (const id of options.otherNodes())
      if (options.reports.of(id, performance.now()) !== readiness.notReady) this.#healthySinceMs.set(id, -Infinity)
  }

  /** Whether VIP groups are configured. If not, the leader holds all VIPs. */
  get divided(): boolean {
    return this.#config.groups.length > 0
  }

  /** Each group with the node on which it is placed. */
  held(): HeldGroup[] {
    return this.#config.groups.map(({ name, preferred, preempt, preemptDelayMs }) => ({
      name,
      holder: this.#placed.get(name) ?? '',
      preemptDelayMs: preferred !== '' && preempt ? preemptDelayMs : 0,
    }))
  }

  configure(config: GroupsMessage, vips: readonly VipSpec[]): void {
    const groupOf = new Map(config.groups.flatMap(({ name, vips: names }) => names.map((vip) => [vip, name] as const)))
    const byGroup = Map.groupBy(vips, ({ name }) => groupOf.get(name) ?? defaultGroup)
    const canonical = ({ address }: VipSpec): string => parsedAddress(address).canonical
    this.#addresses = new Map([...byGroup].map(([group, members]) => [group, members.map(canonical)]))
    this.#groupHolders.clear()
    this.#claimInputs = ''
    if (JSON.stringify(config) !== JSON.stringify(this.#config)) {
      // An operator's manual placement applies only to the configuration under which it was made.
      this.#pinned.clear()
      this.#settledMs = performance.now() + settleMs
      for (const name of this.#placed.keys())
        if (!config.groups.some((group) => group.name === name)) this.#placed.delete(name)
    }
    this.#config = config
    this.#decide()
  }

  /** Records the current Raft leader and term. Call it whenever the leader changes. */
  follow(leader: NodeId, term: number): void {
    if (term > this.#term) {
      this.#term = term
      this.#number = 0
    }
    if (leader === this.#leader || leader === '') return
    const before = this.#leader
    this.#leader = leader
    if (leader !== this.#options.self) return
    // Assume that the previous leader and the nodes with groups have failed, unless they still hold an address.
    const holding = new Set(this.#holders.values())
    for (const id of new Set([before, ...this.#placed.values()])) if (!holding.has(id)) this.#markLost(id)
    this.#decide()
  }

  /** Records the node to which consensus has granted each address. */
  promised(holders: ReadonlyMap<string, NodeId>): void {
    const before = this.#holders
    this.#holders = holders
    this.#groupHolders.clear()
    for (const [group, id] of this.#placed) {
      const held = (by: ReadonlyMap<string, NodeId>) =>
        this.#addressesOf(group).some((address) => by.get(address) === id)
      if (held(before) && !held(holders)) this.#markLost(id)
    }
    for (const look of this.#waiting) look()
    this.#decide()
  }

  /** Re-evaluates the placement of VIP groups. Call it on each status report or readiness change, and periodically. */
  look(): void {
    this.#decide()
  }

  /** Gossips the placement again, in case a message was lost. Call it periodically. */
  repeat(): void {
    if (this.divided && this.#leader === this.#options.self) this.#gossip()
  }

  /** Applies a placement that the leader has gossiped, unless it is malformed or stale. */
  heard(data: Uint8Array): void {
    const received = parseJson(Buffer.from(data).toString()) as Partial<Assignment> | null | undefined
    if (received === undefined) return
    const { term = -1, number = -1, placed = null, pinned = null, displaced } = received ?? {}
    if (!Number.isSafeInteger(term) || term < this.#term || (term === this.#term && number <= this.#number)) return
    if (typeof placed !== 'object' || typeof pinned !== 'object' || placed === null || pinned === null) return
    this.#term = term
    this.#number = number
    this.#placed = new Map(Object.entries(placed))
    this.#pinned = new Map(Object.entries(pinned))
    this.#displaced = new Map(Object.entries(displaced ?? {}))
    this.#claim()
  }

  /** Gives up this node's groups, because it is stopping. */
  leave(): void {
    this.#leaving = true
    this.#decide()
  }

  /** Claims no groups while this is set, so that a node which this one does not reach can acquire them. */
  giveWay(isGivingWay: boolean): void {
    this.#isGivingWay = isGivingWay
    this.#claim()
  }

  /** On the leader: moves `group` (empty: all groups) to `to` (empty: another ready node), and waits for the result. */
  async handOver(group: string, to: NodeId): Promise<Result> {
    const refuse = (detail: Message) => ({ ok: false, ...coded('detail', detail) }) as const
    const { groups } = this.#config
    if (group !== '' && !groups.some(({ name }) => name === group))
      return refuse(nodeMessages.unknownGroup({ name: group }))
    if (group === defaultGroup) return refuse(nodeMessages.defaultGroupFollowsLeader())
    const moving = groups
      .map(({ name }) => name)
      .filter((name) => (group === '' ? name !== defaultGroup : name === group))
    const best = this.#options.compared().find(({ name }) => name === (group || defaultGroup))?.standbys[0]?.id
    const candidates = this.#candidates().toSorted((a, b) => Number(b.id === best) - Number(a.id === best))
    // When all groups are handed over, this node is no target.
    const others = group === '' ? candidates.filter(({ id }) => id !== this.#options.self) : candidates
    const target = to === '' ? others.find(({ id }) => moving.some((name) => this.#placed.get(name) !== id))?.id : to
    if (target === undefined) return refuse(nodeMessages.noReadyNode())
    if (!candidates.some(({ id }) => id === target)) return refuse(nodeMessages.targetNotReady({ name: target }))
    if (group !== '' && this.#placed.get(group) === target)
      return refuse(nodeMessages.targetHoldsGroup({ name: target }))
    const before = moving.map((name) => ({ name, placed: this.#placed.get(name), pinned: this.#pinned.get(name) }))
    for (const name of moving) this.#pinned.set(name, target)
    this.#decide()
    if (await this.#waitForHolder(moving, target)) return { ok: true, to: target }
    for (const { name, placed, pinned } of before) {
      // Do not undo what a new leader, configuration or hand-over has decided meanwhile.
      if (this.#leader !== this.#options.self || this.#pinned.get(name) !== target) continue
      if (pinned === undefined) this.#pinned.delete(name)
      else this.#pinned.set(name, pinned)
      // Otherwise a group that is free to stay anywhere would still move, after its hand-over was reported as failed.
      if (placed !== undefined) this.#placed.set(name, placed)
      this.#placedMs.delete(name)
    }
    this.#decide()
    this.repeat()
    return refuse(nodeMessages.takeoverTimeout({ name: target }))
  }

  #waitForHolder(groups: readonly string[], id: NodeId): Promise<boolean> {
    const addresses = groups.flatMap((group) => this.#addressesOf(group))
    const isDone = () => addresses.every((address) => this.#holders.get(address) === id)
    return new Promise((resolve) => {
      const end = (done: boolean) => {
        clearTimeout(timer)
        this.#waiting.delete(look)
        resolve(done)
      }
      const look = () => isDone() && end(true)
      const timer = setTimeout(() => end(isDone()), handOverMs)
      this.#waiting.add(look)
      look()
    })
  }

  #addressesOf(group: string): readonly string[] {
    return this.#addresses.get(group) ?? []
  }

  #holdsAll(id: NodeId, group: string): boolean {
    const holders =
      this.#groupHolders.get(group) ?? new Set(this.#addressesOf(group).map((address) => this.#holders.get(address)))
    this.#groupHolders.set(group, holders)
    return [...holders].every((holder) => holder === id)
  }

  /** Assigns no group to a node until it sends a status report, at least `afterMs` from now. */
  #markLost(id: NodeId, afterMs = 0): void {
    if (id === '' || id === this.#options.self) return
    this.#lostMs.set(id, performance.now() + afterMs)
    this.#healthySinceMs.delete(id)
  }

  #candidates(): Candidate[] {
    const { self, reports, ownReadiness, otherNodes, steadyMs } = this.#options
    const now = performance.now()
    const isolated = this.#options.isolated()
    const candidates: Candidate[] = []
    let unsure = false
    for (const id of [self, ...otherNodes()]) {
      const received = id !== self ? reports.of(id, now) : this.#leaving ? readiness.notReady : ownReadiness()
      const isSilent = id !== self && reports.heardMs(id) <= (this.#lostMs.get(id) ?? -Infinity)
      if (received === readiness.notReady || isSilent) {
        this.#healthySinceMs.delete(id)
        continue
      }
      if (received === readiness.cutOff && isolated.size === 0) unsure = true
      const sinceMs = this.#healthySinceMs.get(id) ?? now
      this.#healthySinceMs.set(id, sinceMs)
      candidates.push({ id, healthyMs: Math.min(now - sinceMs, steadyMs(id)) })
    }
    // It is unknown which of two mutually cut-off nodes the clients reach, so suspend preemption and balancing.
    return unsure ? candidates.map((candidate) => ({ ...candidate, healthyMs: -1 })) : candidates
  }

  /** Recomputes the placement if this node leads, and then updates this node's claims. */
  #decide(): void {
    if (this.#leader === this.#options.self && this.divided) this.#place()
    this.#claim()
  }

  #place(): void {
    const { self, log } = this.#options
    const now = performance.now()
    const { groups, spread } = this.#config
    for (const { name } of groups) {
      if (this.#placed.has(name)) continue
      // A new group starts at the current holder of its VIPs.
      const holder =
        this.#addressesOf(name)
          .map((address) => this.#holders.get(address))
          .find((id) => id !== undefined) ?? self
      this.#placed.set(name, holder)
      this.#fresh.add(name)
    }
    const isSettled = now >= this.#settledMs
    const taken: [string, NodeId][] = []
    for (const [name, id] of this.#placed) {
      const isTaken = this.#holdsAll(id, name)
      const sinceMs = isTaken ? now : (this.#placedMs.get(name) ?? now)
      const isLate = now - sinceMs > acquireTimeoutMs
      this.#placedMs.set(name, isLate ? now : sinceMs)
      if (isLate) this.#markLost(id, penaltyMs)
      if (isTaken && id !== self && !this.#pinned.has(name)) taken.push([name, id])
    }
    const candidates = this.#candidates()
    const compared = new Map(this.#options.compared().map((group) => [group.name, group]))
    const reasonToLeave = (name: string, id: NodeId | undefined): string =>
      compared.get(name)?.holder === id ? textOf(compared.get(name)?.reason ?? '') : ''
    for (const [name, id] of this.#pinned)
      if (reasonToLeave(name, id) !== '' || !candidates.some((candidate) => candidate.id === id))
        this.#pinned.delete(name)
    const placed = new Map([...this.#placed].filter(([name]) => !isSettled || !this.#fresh.has(name)))
    const [pinned, displaced] = [this.#pinned, this.#displaced]
    const situation = { groups, spread, leader: self, candidates, compared, placed, pinned, displaced }
    const next = place(situation)
    if (isSettled) this.#fresh.clear()
    else
      for (const name of this.#fresh)
        if (candidates.some(({ id }) => id === this.#placed.get(name))) next.set(name, this.#placed.get(name)!)
    // A node that is no longer eligible keeps the groups it holds. If it cannot serve, it releases them itself.
    for (const [name, id] of taken) if (!candidates.some((candidate) => candidate.id === id)) next.set(name, id)
    const moved = [...next].filter(([name, id]) => this.#placed.get(name) !== id)
    for (const [name, id] of moved) {
      const from = this.#placed.get(name)
      const reason = reasonToLeave(name, from)
      log('info', `group ${name} goes from ${from} to ${id}${reason && `: ${reason}`}`)
      this.#placedMs.set(name, now)
    }
    this.#displaced = nextDisplaced(situation, next)
    this.#placed = next
    if (moved.length > 0) this.#gossip()
  }

  #gossip(): void {
    this.#number += 1
    const assignment: Assignment = {
      term: this.#term,
      number: this.#number,
      placed: Object.fromEntries(this.#placed),
      pinned: Object.fromEntries(this.#pinned),
      displaced: Object.fromEntries(this.#displaced),
    }
    this.#options.consensus.gossip(tagged(gossipTag.groups, Buffer.from(JSON.stringify(assignment))))
  }

  #claim(): void {
    const { self, consensus, ownReadiness } = this.#options
    const mayHold = !this.#leaving && !this.#isGivingWay && ownReadiness() !== readiness.notReady
    const groups = [...this.#addresses.keys()].filter(
      (group) => !this.divided || (mayHold && this.#placed.get(group) === self),
    )
    const inputs = `${mayHold} ${groups.join(' ')}`
    if (inputs === this.#claimInputs) return
    this.#claimInputs = inputs
    const own = new Set(groups.flatMap((group) => this.#addressesOf(group)))
    const leaving = [...this.#own].filter(
      (address) => !own.has(address) && !this.#finishing.has(address) && this.#holders.get(address) === self,
    )
    this.#own = own
    if (mayHold && leaving.length > 0) void this.#finish(leaving)
    // A node that cannot serve releases its addresses without waiting for requests in flight.
    const names = [...this.#addresses.values()]
      .flat()
      .filter((address) => own.has(address) || (mayHold && this.#finishing.has(address)))
    const claimed = `${this.divided} ${names.join(' ')}`
    if (claimed === this.#claimed) return
    this.#claimed = claimed
    consensus.hold(this.divided, names)
  }

  async #finish(addresses: readonly string[]): Promise<void> {
    for (const address of addresses) this.#finishing.add(address)
    const leaving = new Set(addresses)
    const isByOperator = [...this.#pinned.keys()].some((group) =>
      this.#addresses.get(group)?.some((one) => leaving.has(one)),
    )
    await this.#options.finish(addresses, isByOperator)
    for (const address of addresses) this.#finishing.delete(address)
    this.#claimInputs = ''
    this.#claim()
  }
}
