/** Reports workers that cannot keep up with their clients. The node does not become degraded, and no VIP moves. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded } from '../../../messages/message.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import { thisMachine, type Machine } from '../../traffic/proxy/control/machine.ts'
import type { Service, ServiceContext } from '../context.ts'
import { throttledPeriods } from './throttling.ts'

/** A shorter burst, such as the reconnects after a failover, is not reported. */
const overloadSeconds = 10

export class OverloadService implements Service {
  readonly #context: ServiceContext
  readonly #machine: Machine
  #troubles: NodeTrouble[] = []
  /** The throttled periods when the first worker became saturated; undefined while none is. */
  #throttledBefore: number | undefined

  constructor(context: ServiceContext, machine: Machine = thisMachine()) {
    this.#context = context
    this.#machine = machine
  }

  everySecond(): void {
    const { proxy, nodeId, log } = this.#context
    const loads = proxy.workerLoads()
    const busy = loads.filter(({ saturatedSeconds }) => saturatedSeconds >= overloadSeconds).length
    const wasOverloaded = this.#troubles.length > 0
    const isSaturated = loads.some(({ saturatedSeconds }) => saturatedSeconds > 0)
    this.#throttledBefore = isSaturated ? (this.#throttledBefore ?? throttledPeriods(this.#machine)) : undefined
    if (busy === 0) {
      if (wasOverloaded) log('info', 'the overload has ended')
      this.#troubles = []
      return
    }
    const isThrottled = throttledPeriods(this.#machine) > (this.#throttledBefore ?? Infinity)
    const describe = isThrottled ? alarmsMessages.overloadedByQuota : alarmsMessages.overloaded
    const detail = describe({ busy, total: loads.length })
    if (!wasOverloaded) log('warn', `overloaded: ${detail.text}`)
    this.#troubles = [{ condition: 'node-overloaded', object: nodeId, severity: 'warning', ...coded('detail', detail) }]
  }

  troubles(): NodeTrouble[] {
    return this.#troubles
  }

  metrics(page: Page): void {
    const ratios = this.#context.proxy.workerLoads().map(({ busyRatio }) => busyRatio)
    page.gauge(
      'haechi_worker_busy_ratio',
      'Share of the last second in which the busiest proxy worker ran or waited for a CPU.',
      Number(Math.max(0, ...ratios).toFixed(2)),
    )
    page.gauge('haechi_overloaded', '1 while a proxy worker cannot keep up with its clients.', this.#troubles.length)
  }
}
