/**
 * Makes connection limits count the connections that stay on another node after a pause or a hand-over. Nodes report
 * their counts all the time, because a paused node cannot be asked. `docs/internals/connections.md` has the reasons.
 */
import { isDeepStrictEqual } from 'node:util'
import type { VipState, VipStatus } from '../../../vip/kernel/types.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { sitePartsWith } from '../../config/schema/site-parts.ts'
import { perPart } from '../../config/values/per-part.ts'
import type { PoolPlan, RouteTable } from '../../traffic/proxy/route/table.ts'
import { maxReportedSources, reportEveryMs, type SourceCount } from '../../traffic/proxy/shared/other-nodes.ts'
import type { Service, ServiceContext } from '../context.ts'
import { isReport, slotCounts, type Report } from './report.ts'
import { scopeOf, type Role, type Scope } from './scope.ts'

const topic = 'connection-limits'
/** Ages are counted in `everySecond` calls, so that a pause of this node does not make the others look dead. */
const silentAfterTicks = 5
/** Longer than an election and the longest `pauseTolerance`. */
const forgetAfterTicks = 60
/** Counting gets at most this share of the main thread's time. */
const countingShare = 0.05

const limitsSources = perPart(
  (listener: Listener) =>
    listener.maxConnectionsPerSource !== undefined ||
    [listener, ...listener.routes].some(({ access }) => access?.maxRequestsPerSource !== undefined),
)

const knownMembers = new WeakMap<PoolPlan['members'], ReadonlyMap<string, number>>()

/** The slots of a pool's members that have a limit, by name. */
function limitedMembers({ members }: PoolPlan): ReadonlyMap<string, number> {
  return knownMembers.getOrInsertComputed(
    members,
    () => new Map(members.flatMap((one) => (one.maxConnections > 0 ? [[one.name, one.slot]] : []))),
  )
}

interface Limits {
  readonly document: EffectiveDocument
  readonly listeners: RouteTable['listeners']
  /** The pools with a limit, by name. */
  readonly pools: ReadonlyMap<string, PoolPlan>
  readonly hasSources: boolean
}

/** Undefined if no limit of the document can ever count another node. */
function limitsOf(document: EffectiveDocument, { listeners, pools }: RouteTable): Limits | undefined {
  const limited = pools.filter((pool) => pool.maxConnections > 0 || (pool.queue && limitedMembers(pool).size > 0))
  const ofSites = sitePartsWith(document, 'access').some(({ owner }) => owner.access?.maxRequestsPerSource)
  const guarded = document.listeners.filter((listener) => ofSites || limitsSources(listener))
  if (limited.length === 0 && guarded.length === 0) return undefined
  const scope = scopeOf(document, new Map())
  const byName = new Map(limited.flatMap((pool) => (scope.ofPool(pool.name) ? [[pool.name, pool]] : [])))
  const hasSources = guarded.some(({ name }) => scope.ofListener(name) !== undefined)
  return byName.size > 0 || hasSources ? { document, listeners, pools: byName, hasSources } : undefined
}

export class ConnectionLimits implements Service {
  readonly #context: Pick<ServiceContext, 'peers' | 'proxy'>
  readonly #reports = new Map<string, { readonly report: Report; silentTicks: number }>()
  #limits: Limits | undefined
  #states: ReadonlyMap<string, VipState> = new Map()
  /** The nodes that drain connections, or may do so when their pause ends. A node that counts as dead is not one. */
  #drainers: ReadonlySet<string> = new Set()
  #scope: Scope | undefined
  /** Undefined: the next report is sent even if nothing has changed. */
  #sent: Report | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(context: Pick<ServiceContext, 'peers' | 'proxy'>) {
    this.#context = context
    context.peers.listen(topic, (from, report) => {
      if (this.#limits === undefined || !isReport(report)) return
      this.#reports.set(from, { report, silentTicks: 0 })
      this.#apply()
    })
  }

  extendTable(document: EffectiveDocument, table: RouteTable): RouteTable {
    this.#limits = limitsOf(document, table)
    this.#scope = undefined
    if (this.#limits === undefined) this.stop()
    else this.#timer ??= setTimeout(() => this.#send(), reportEveryMs).unref()
    this.#apply()
    return table
  }

  useVips(vips: readonly VipStatus[]): void {
    const drainers = new Set(vips.flatMap((vip) => vip.drainers ?? []))
    const isSame = vips.length === this.#states.size && vips.every((vip) => this.#states.get(vip.name) === vip.state)
    if (isSame && isDeepStrictEqual(drainers, this.#drainers)) return
    this.#states = new Map(vips.map(({ name, state }) => [name, state]))
    this.#drainers = drainers
    this.#scope = undefined
    this.#apply()
  }

  everySecond(): void {
    // Gossip may be lost.
    this.#sent = undefined
    for (const [node, heard] of this.#reports) {
      if (++heard.silentTicks === forgetAfterTicks) this.#reports.delete(node)
      if (heard.silentTicks === silentAfterTicks || heard.silentTicks === forgetAfterTicks) this.#apply()
    }
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#timer = this.#limits = undefined
    this.#reports.clear()
  }

  #send(): void {
    const { peers, proxy } = this.#context
    const { pools, hasSources } = this.#limits!
    const beganMs = performance.now()
    if (peers.otherNodes.length > 0) {
      const report: Report = {
        slots: slotCounts(proxy.limitCounts, [...pools.values()]),
        sources: hasSources ? proxy.limitCounts.sources.busiest(maxReportedSources) : [],
      }
      // A node that has just started may take the VIPs within a second, and has missed the last change.
      const isInUse = report.slots.length + report.sources.length > 0
      if (isInUse || !isDeepStrictEqual(report, this.#sent)) peers.broadcast(topic, report)
      this.#sent = report
    }
    const pauseMs = Math.min(1000, Math.max(reportEveryMs, (performance.now() - beganMs) / countingShare))
    this.#timer = setTimeout(() => this.#send(), pauseMs).unref()
  }

  /** Gives the workers the sum of the reports that count. */
  #apply(): void {
    const [pools, members] = [new Map<number, number>(), new Map<number, number>()]
    const sources = new Map<string, SourceCount>()
    const listeners = new Set<number>()
    const limits = this.#limits
    if (limits !== undefined && this.#reports.size > 0) {
      const scope = (this.#scope ??= scopeOf(limits.document, this.#states))
      for (const [node, { report, silentTicks }] of this.#reports) {
        // A standby counts the holder too, so that the counts are in place before it takes over.
        const counts = (role: Role | undefined): boolean =>
          role === 'holder' ? this.#drainers.has(node) : role === 'standby' && silentTicks < silentAfterTicks
        for (const [name, member, active, isAwaited] of report.slots) {
          const [pool, role] = [limits.pools.get(name), scope.ofPool(name)]
          const slot = member === '' ? pool?.slot : pool && limitedMembers(pool).get(member)
          if (slot === undefined || !counts(role)) continue
          const sums = member === '' ? pools : members
          // A busy holder would refill each slot at once, so it leaves one for the other node's queue.
          sums.set(slot, (sums.get(slot) ?? 0) + active + Number(role === 'holder' && isAwaited === true))
        }
        if (report.sources.length === 0) continue
        const counted = limits.listeners.filter(({ name }) => counts(scope.ofListener(name)))
        for (const { slot } of counted) listeners.add(slot)
        for (const [high, low, count] of counted.length === 0 ? [] : report.sources) {
          const key = `${high} ${low}`
          sources.set(key, [high, low, count + (sources.get(key)?.[2] ?? 0)])
        }
      }
    }
    this.#context.proxy.limitCounts.setOtherNodes({ pools, members, listeners, sources: [...sources.values()] })
  }
}
