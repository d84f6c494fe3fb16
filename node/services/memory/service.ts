/** Keeps the process within the memory of its machine and cgroups: it limits the cache, and makes workers shed. */
import { trimHeap } from '../../../libc/free-memory.ts'
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { Problem } from '../../config/schema/document.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { NodeReport, NodeTrouble } from '../../observe/report.ts'
import { agentSocket } from '../../operations/updates/agent.ts'
import type { ServiceChannel } from '../../traffic/proxy/control/channels.ts'
import { thisMachine, type Machine } from '../../traffic/proxy/control/machine.ts'
import { Pressure, type MemoryChannel } from '../../traffic/proxy/runtime/memory-pressure.ts'
import type { ServiceContext, Service } from '../context.ts'
import { idleBytes, memoryWarnings } from './fit.ts'
import { readMemoryUsage, type MemoryUsage } from './usage.ts'
import { atStartup } from '../../base/disk/startup.ts'
import { problemsOfExpanded } from '../../config/expansion/origins.ts'
import type { Revision } from '../../config/revision/revision.ts'

const mebibyte = 1024 * 1024
/** The free share of the limit at which the cache stops growing, and at which each level of pressure begins. */
const freeShares = { cache: 0.25, high: 0.15, critical: 0.1 } as const
/** A level ends when this share more is free. */
const hysteresis = 0.03
/** The shares are of the limit, or of this if it is less, so that large limits do not leave gigabytes unused. */
const maxBaseBytes = 4096 * mebibyte
/** The next reading comes before growth at this rate could reach the first level. */
const growthBytesPerMs = mebibyte / 2
const intervalsMs = { min: 50, max: 1000, withoutLimit: 10_000 } as const
/** A collection pauses a worker, so the interval doubles while the pressure lasts. */
const collectionIntervalsMs = { min: 1000, max: 16_000 } as const

const baseOf = ({ limitBytes }: MemoryUsage): number => Math.min(limitBytes, maxBaseBytes)
const freeShareOf = (usage: MemoryUsage): number => (usage.limitBytes - usage.usedBytes) / baseOf(usage)

export class MemoryService implements Service {
  readonly #context: ServiceContext
  readonly #channel: ServiceChannel<MemoryChannel>
  /** The usage of the cgroup or machine that is nearest to its limit. */
  #usage: MemoryUsage | undefined
  /** The one with the lowest limit. */
  #smallest: MemoryUsage | undefined
  #pressure: Pressure = Pressure.none
  #collectedMs = -Infinity
  #collectionIntervalMs: number = collectionIntervalsMs.min
  #timer: NodeJS.Timeout | undefined

  constructor(context: ServiceContext) {
    const { log, channels } = context
    this.#context = context
    this.#channel = channels.get<MemoryChannel>('memory')
    this.#channel.onMessage = (worker) => {
      // One worker at a time, because compaction needs memory.
      if (worker + 1 < this.#channel.workers) return this.#channel.send(worker + 1, 'collect')
      trimHeap().catch((error: unknown) => log('warn', 'free memory cannot be returned to the system', { error }))
    }
  }

  /** Reads the usage now and from then on. Limits may change while the process runs. */
  start(
    machine: Machine = thisMachine(),
    isAppliance: boolean = atStartup((fs) => fs.existsSync(agentSocket())),
  ): void {
    const usages = readMemoryUsage(machine, isAppliance)
    // When clients have used up the descriptors no file can be read, which must not lift the limits.
    const isUnknown = usages.length === 0 && machine.read('/proc/self/stat') === ''
    const waitMs = isUnknown ? intervalsMs.max : this.update(usages, performance.now())
    this.#timer = setTimeout(() => this.start(machine, isAppliance), waitMs).unref()
  }

  /** Acts on one reading. @returns the milliseconds until the next one */
  update(usages: readonly MemoryUsage[], nowMs: number): number {
    const bytesUntil = (share: number, among = usages): number =>
      Math.min(...among.map((usage) => (freeShareOf(usage) - share) * baseOf(usage)))
    // The cache yields to other programs, but clients do not.
    const own = usages.filter(({ isForeign }) => isForeign !== true)
    const isAt = (level: 'high' | 'critical'): boolean =>
      bytesUntil(freeShares[level] + (this.#pressure >= Pressure[level] ? hysteresis : 0), own) < 0
    this.#usage = (own.length > 0 ? own : usages).toSorted((a, b) => freeShareOf(a) - freeShareOf(b))[0]
    this.#smallest = usages.toSorted((a, b) => a.limitBytes - b.limitBytes)[0]
    const roomBytes = bytesUntil(freeShares.high)
    if (roomBytes < 0) this.#context.services.call('shrink', nowMs)
    this.#context.services.call('limitGrowth', bytesUntil(freeShares.cache), nowMs)
    this.#setPressure(isAt('critical') ? Pressure.critical : isAt('high') ? Pressure.high : Pressure.none)
    if (this.#pressure !== Pressure.none) this.#collect(nowMs)
    if (usages.length === 0) return intervalsMs.withoutLimit
    return Math.max(intervalsMs.min, Math.min(intervalsMs.max, roomBytes / growthBytesPerMs))
  }

  #setPressure(pressure: Pressure): void {
    if (pressure === this.#pressure) return
    this.#pressure = pressure
    this.#collectionIntervalMs = collectionIntervalsMs.min
    this.#channel.publish(pressure)
    const [problem] = this.problems()
    if (problem === undefined) this.#context.log('info', 'memory pressure has ended')
    else this.#context.log('warn', problem.text)
  }

  /** Without traffic no garbage is collected, so a node that sheds would never recover. */
  #collect(nowMs: number): void {
    if (nowMs - this.#collectedMs < this.#collectionIntervalMs) return
    this.#collectedMs = nowMs
    this.#collectionIntervalMs = Math.min(2 * this.#collectionIntervalMs, collectionIntervalsMs.max)
    this.#channel.send(0, 'collect')
  }

  get #isShedding(): boolean {
    return this.#pressure === Pressure.critical
  }

  problems(): readonly Message[] {
    if (this.#pressure === Pressure.none) return []
    const limit = Math.round(this.#usage!.limitBytes / mebibyte)
    return [this.#isShedding ? alarmsMessages.memoryCritical({ limit }) : alarmsMessages.memoryHigh({ limit })]
  }

  troubles(): NodeTrouble[] {
    const [object, severity] = [this.#context.nodeId, this.#isShedding ? 'critical' : 'warning'] as const
    return this.problems().map((problem) => ({
      condition: 'memory-low',
      object,
      severity,
      ...coded('detail', problem),
    }))
  }

  report(): Pick<NodeReport, 'memory'> {
    if (this.#smallest === undefined) return {}
    const { limitBytes } = this.#smallest
    const idle = idleBytes(this.#channel.workers, this.#context.cluster !== undefined)
    const budgetBytes = Math.max(0, limitBytes - freeShares.cache * baseOf(this.#smallest) - idle)
    return { memory: { limitBytes, budgetBytes, workers: this.#channel.workers } }
  }

  /** The settings of a document that this node or another one cannot hold. */
  warningsOf({ expansion }: Revision): Problem[] {
    const reports = [{ id: this.#context.nodeId, ...this.report() }, ...this.#context.reports()]
    const nodes = reports.flatMap(({ id, memory }) => (memory === undefined ? [] : { id, ...memory }))
    return problemsOfExpanded(expansion, (expanded) => memoryWarnings(expanded, nodes))
  }

  metrics(page: Page): void {
    if (this.#usage === undefined) return
    const { limitBytes, usedBytes } = this.#usage
    page.gauge('haechi_memory_limit_bytes', 'Limit of the cgroup or machine that is nearest to its limit.', limitBytes)
    page.gauge(
      'haechi_memory_used_bytes',
      'Memory of that cgroup or machine that the kernel cannot reclaim.',
      usedBytes,
    )
    page.gauge(
      'haechi_memory_pressure',
      '0: none, 1: idle connections are closed, 2: new ones are rejected.',
      this.#pressure,
    )
  }

  stop(): void {
    clearTimeout(this.#timer)
  }
}
