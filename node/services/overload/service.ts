/** Reports workers that cannot keep up with their clients. The node does not become degraded, and no VIP moves. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded } from '../../../messages/message.ts'
import type { Page } from '../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../observe/report.ts'
import type { Service, ServiceContext } from '../context.ts'

/** A shorter burst, such as the reconnects after a failover, is not reported. */
const overloadSeconds = 10

export class OverloadService implements Service {
  readonly #context: ServiceContext
  #troubles: NodeTrouble[] = []

  constructor(context: ServiceContext) {
    this.#context = context
  }

  everySecond(): void {
    const { proxy, nodeId, log } = this.#context
    const loads = proxy.workerLoads()
    const busy = loads.filter(({ saturatedSeconds }) => saturatedSeconds >= overloadSeconds).length
    const wasOverloaded = this.#troubles.length > 0
    if (busy === 0) {
      if (wasOverloaded) log('info', 'the overload has ended')
      this.#troubles = []
      return
    }
    const detail = alarmsMessages.overloaded({ busy, total: loads.length })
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
