/** Writes each sampled request to the exporter's queue when it ends. `request-id.ts` decides on sampling. */
import { performance } from 'node:perf_hooks'
import { LineRing } from '../../../observe/rings/line-ring.ts'
import { spanCount, TraceCounters, type RequestRecord } from '../../../observe/rings/span-queue.ts'
import { Verdict, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'

export const spans: FilterFactory = ({ runtime, listener, route }) => {
  const { name, filters } = listener.plan
  if (filters.spans === undefined) return undefined
  const { queue } = filters.spans
  const ring = new LineRing(queue.rings[runtime.shared.worker]!)
  const counters = new TraceCounters(queue.counters)
  return {
    onRequestHead: ({ trace }, head) => {
      trace?.onFiltered(head)
      return Verdict.continue
    },
    onFinish: (exchange, code) => {
      const { trace, client, answeredMs } = exchange
      if (trace === undefined) return
      exchange.trace = undefined
      trace.onFinish(code)
      const address = Buffer.from(client.address).toString('latin1')
      const record: RequestRecord = [
        trace.context,
        [name, route?.name ?? '', exchange.pool?.plan.name ?? '', address, client.port, client.secure],
        trace.request,
        [
          clockEpochMs() + exchange.arrivedMs,
          trace.queuedMs,
          answeredMs > 0 ? trace.offset(answeredMs) : -1,
          trace.offset(performance.now()),
        ],
        [exchange.status, exchange.grpcStatus, code, exchange.bytesIn, exchange.bytesOut],
        trace.attempts,
      ]
      const line = Buffer.from(`${JSON.stringify(record)}\n`)
      if (!ring.write(line, line.length, 1)) counters.add('queue-full', spanCount(record))
    },
  }
}

let epochMs = performance.timeOrigin

/** The wall clock at `performance.now()` zero. `Date.now()` has only whole ms, so it only tracks clock steps. */
function clockEpochMs(): number {
  const coarseMs = Date.now() + 0.5 - performance.now()
  if (Math.abs(coarseMs - epochMs) > 1) epochMs = coarseMs
  return epochMs
}
