/** Runs the pools with `balance: single-active`: renews this node's lease, and drives its gates and the switches. */
import { coded, type Message } from '../../../../messages/message.ts'
import { poolsOfRoutes } from '../../../config/rules/pool-maps.ts'
import type { EffectiveDocument, Member, Pool } from '../../../config/schema/document.ts'
import type { Page, Sample } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import type { AppliedPools, Service, ServiceContext } from '../../../services/context.ts'
import { preferredBy, serverOf, type Selections } from '../../../state/active-members.ts'
import type { RecordWrite } from '../../../state/records.ts'
import type { RouteTable } from '../../../traffic/proxy/route/table.ts'
import type { ActiveMemberView } from '../api-schemas.ts'
import { singleActiveMessages } from '../messages/en.ts'
import { MemberFence } from './fence.ts'
import { Gates } from './gates.ts'
import { Lease } from './lease.ts'
import { Primaries } from './primaries.ts'
import { leaseMs } from './selection.ts'
import { SelectionStore, writeOf } from './store.ts'
import { Switcher } from './switcher.ts'
import { vipListeners } from '../../../config/schema/vip-listeners.ts'
import { vipNamesOf } from '../../../config/values/listener-address.ts'

const renewEveryMs = 500
/** How often a switch asks whether the connections are closed. */
const pollMs = 50

export class SingleActiveService implements Service {
  readonly #context: ServiceContext
  readonly #store: SelectionStore
  readonly #fence: MemberFence | undefined
  readonly #gates: Gates
  readonly #switcher: Switcher
  readonly #primaries: Primaries
  #applied: AppliedPools | undefined
  #pools = new Map<string, Pool>()
  /** Removed pools that may still have a record. */
  #removed: readonly Pool[] = []
  #selections: Selections | undefined
  readonly #lease: Lease
  /** When renewals began. */
  #startedMs = 0
  #renewal: NodeJS.Timeout | undefined
  /** Set while a step is scheduled or running. */
  #step: NodeJS.Timeout | undefined
  #isStepDue = false
  #isStopped = false

  constructor(context: ServiceContext) {
    this.#context = context
    this.#store = new SelectionStore(context.cluster, context.kept)
    this.#fence = context.nftables && new MemberFence(context.log)
    this.#gates = new Gates(context.channels.workers, this.#fence)
    this.#switcher = new Switcher(context, this.#store, this.#gates)
    this.#primaries = new Primaries(this.#store, context.log)
    this.#lease = new Lease(context, this.#store, (pool, server) => this.#primaries.writesToName(pool, server))
  }

  extendTable(_document: EffectiveDocument, table: RouteTable): RouteTable {
    return this.#gates.extendTable(table)
  }

  usePools(applied: AppliedPools): void {
    const before = [...this.#removed, ...this.#pools.values()]
    this.#applied = applied
    this.#primaries.usePools(applied)
    this.#primaries.enforce(this.#lease.namedServers)
    this.#pools = new Map(
      applied.pools.filter(({ balance }) => balance === 'single-active').map((pool) => [pool.name, pool]),
    )
    this.#removed = before.filter(({ name }) => !this.#pools.has(name) && this.#store.selections.has(name))
    if (this.#isUnused || this.#isStopped) return
    if (this.#renewal === undefined) {
      this.#context.channels.get('single-active').onWorkerEnded = (worker) => this.#gates.workerEnded(worker)
      this.#startedMs = performance.now()
      this.#renewal = setInterval(() => void this.#renew(), renewEveryMs).unref()
    }
    void this.#renew()
  }

  healthChanged(pool: string): void {
    if (this.#pools.has(pool) || this.#primaries.has(pool)) this.#scheduleStep(0)
  }

  /** A server can change its role while it stays down. */
  everySecond(): void {
    if (this.#primaries.isUsed) this.#scheduleStep(0)
  }

  stateChanged(): void {
    this.#primaries.enforce(this.#lease.namedServers)
    if (this.#renewal !== undefined && this.#store.selections !== this.#selections) this.#update()
  }

  /** Renewals go on, because connections may still be draining. */
  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#step)
  }

  get #isUnused(): boolean {
    return this.#pools.size + this.#store.selections.size === 0
  }

  async #renew(): Promise<void> {
    this.#update()
    if (this.#isUnused) {
      clearInterval(this.#renewal)
      this.#renewal = undefined
      return
    }
    await this.#lease.renew()
    this.#update()
  }

  #update(): void {
    this.#selections = this.#store.selections
    this.#switcher.observe()
    this.#primaries.enforce(this.#lease.namedServers)
    const { selections, untilMs, untilEpochMs } = this.#lease
    for (const pool of this.#gates.update(selections, untilMs, untilEpochMs)) {
      const member = this.#activeOf(pool)?.name ?? selections.get(pool)!.active
      this.#context.log('info', `the active member of pool ${pool} is ${member}`)
    }
    this.#scheduleStep(0)
  }

  #scheduleStep(delayMs: number): void {
    this.#isStepDue = true
    if (!this.#isStopped) this.#step ??= setTimeout(() => void this.#runStep(), delayMs).unref()
  }

  async #runStep(): Promise<void> {
    const { cluster } = this.#context
    const { revision, healthOf } = this.#applied!
    const pools = [...this.#pools.values()]
    const isCurrent = (): boolean =>
      cluster === undefined || (cluster.isCurrent() && cluster.state().revision === revision)
    this.#isStepDue = false
    if (isCurrent() && cluster?.isLeader() !== false) await this.#switcher.reconcile(pools, this.#removed)
    const decides = (pool: string): boolean => this.#decides(pool)
    // A promotion is stored before the next switch, which could otherwise return to the replaced primary.
    const isRecorded = isCurrent() && (await this.#primaries.record(decides, cluster?.isLeader() !== false))
    this.#primaries.enforce(this.#lease.namedServers)
    const ready = pools.filter(({ name }) => !this.#primaries.awaitsFirstProbes(name))
    const isWaiting = isRecorded && isCurrent() && (await this.#switcher.advance(ready, healthOf, decides))
    this.#step = undefined
    this.stateChanged()
    if (isWaiting || this.#isStepDue) this.#scheduleStep(pollMs)
  }

  /** The health checks that count are those of the node with the clients: the holder of the pool's VIP, else the leader. */
  #decides(pool: string): boolean {
    const { cluster, nodeId } = this.#context
    if (cluster === undefined) return true
    const { document } = this.#applied!
    const index = vipListeners(document)
    const users = document.listeners.filter(
      (one) => one.pool === pool || poolsOfRoutes(one.routes, document).includes(pool),
    )
    const vip = users.flatMap(vipNamesOf)[0] ?? users.flatMap((one) => index.vipsOf(one)[0] ?? [])[0]
    const holders = this.#context
      .reports()
      .filter(({ vips }) => vips?.some(({ name, state }) => name === vip && state === 'held'))
    return holders.length === 1 ? holders[0]!.id === nodeId : cluster.isLeader()
  }

  #activeOf(pool: string): Member | undefined {
    const active = this.#lease.selections.get(pool)?.active
    return this.#pools.get(pool)?.members.find((member) => serverOf(member) === active)
  }

  views(): ActiveMemberView[] {
    return [...this.#pools.values()].map(({ name: pool, members }) => {
      const member = this.#activeOf(pool)?.name ?? null
      const candidates = members
        .filter(({ name, weight }) => weight > 0 && this.#applied!.healthOf(pool, name) === 'up')
        .map(({ name }) => name)
      const isServing = member !== null && candidates.includes(member) && this.#gates.isOpen(pool)
      const state = isServing ? 'active' : candidates.length === 0 ? 'down' : 'switching'
      return {
        pool,
        member,
        state: this.#hasLostLease || this.needsOperator(pool) ? 'no-quorum' : state,
        sinceEpochMs: this.#lease.selections.get(pool)?.sinceEpochMs ?? null,
        standbys: candidates.filter((name) => name !== member),
        replaced: this.#primaries.replacedIn(pool),
      }
    })
  }

  /** The writes that put a replaced primary into use in a pool that is not single-active; none if it is no such member. */
  readmit(pool: string, member: string): RecordWrite[] {
    if (!this.#primaries.replacedIn(pool).includes(member)) return []
    const { members } = this.#applied!.pools.find(({ name }) => name === pool)!
    return this.#primaries.writesToName(pool, serverOf(members.find(({ name }) => name === member)!))
  }

  /** The writes that start a switch to one of the `standbys` or `replaced` members of a view. */
  switchTo(pool: string, member: string): RecordWrite[] {
    const selection = this.#store.selections.get(pool)
    const server = serverOf(this.#pools.get(pool)!.members.find(({ name }) => name === member)!)
    const preferred = [...new Set([server, ...(selection === undefined ? [] : preferredBy(selection))])]
    return [writeOf(pool, selection?.version ?? 0, { preferred }), ...this.#primaries.writesToName(pool, server)]
  }

  needsOperator(pool: string): boolean {
    return this.#lease.needsOperator(pool)
  }

  /** Sets the active member of a pool that `needsOperator`. */
  async nameActive(pool: string, member: string): Promise<void> {
    const named = this.#pools.get(pool)?.members.find(({ name }) => name === member)
    if (named !== undefined) await this.#lease.name(pool, serverOf(named))
    this.#update()
  }

  troubles(): readonly NodeTrouble[] {
    const unconfirmed = [...this.#pools.keys()]
      .filter((pool) => this.needsOperator(pool))
      .map((pool): NodeTrouble => ({
        condition: 'no-quorum',
        object: `${this.#context.nodeId}/${pool}`,
        severity: 'critical',
        ...coded('detail', singleActiveMessages.unconfirmed({ pool })),
      }))
    return [...unconfirmed, ...this.#primaries.troubles()]
  }

  get #hasLostLease(): boolean {
    return performance.now() >= Math.max(this.#lease.untilMs, this.#startedMs + leaseMs)
  }

  problems(): readonly Message[] {
    return this.#pools.size > 0 && this.#hasLostLease ? [singleActiveMessages.noLease()] : []
  }

  metrics(page: Page): void {
    if (this.#pools.size === 0) return
    page.gauge(
      'haechi_single_active_member',
      'Whether this node uses the member as the active one of its single-active pool.',
      [...this.#pools.values()].flatMap(({ name: pool, members }) => {
        const active = this.#gates.isOpen(pool) ? this.#activeOf(pool) : undefined
        return members.map((member): Sample => [{ pool, member: member.name }, Number(member === active)])
      }),
    )
    page.gauge('haechi_single_active_fenced', 'Whether the kernel enforces the lease of single-active pools.', [
      [{}, Number(this.#fence?.isInPlace === true)],
    ])
  }
}
