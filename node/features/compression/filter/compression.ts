/** Compresses responses with zstd, brotli or gzip. See README.md. */
import { Saving } from '../../../observe/traffic/route-totals.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import { Verdict, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { Method } from '../../../traffic/proxy/http/message/head.ts'
import { Compressor } from './compressor.ts'
import type { Encoding } from './counters.ts'
import type { CompressionStream } from './stream.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'

const chosen = new ExchangeSlot<Encoding>()
const streams = new ExchangeSlot<CompressionStream>()

export const compression: FilterFactory = (context) => {
  const compressor = Compressor.of(context)
  if (compressor === undefined) return undefined
  const { route, runtime } = context
  return {
    rules: [ruleOf(context, 'compression')],
    onRequestHead(exchange, head) {
      compressor.readRequest(exchange, head)
      return Verdict.continue
    },
    onResponseHead(exchange, head) {
      const encoding = compressor.onResponse(exchange, head)
      if (encoding === undefined) return
      if (exchange.method === Method.head) compressor.editHead(head, encoding)
      else chosen.set(exchange, encoding)
    },
    // Only here is it certain that a body follows.
    responseBody(exchange, head, next) {
      const encoding = chosen.get(exchange)
      const stream = encoding === undefined ? undefined : compressor.stageFor(exchange, head, encoding, next)
      if (stream === undefined) return undefined
      compressor.editHead(head, encoding!)
      streams.set(exchange, stream)
      return stream
    },
    onFinish(exchange, code) {
      const stream = streams.get(exchange)
      if (stream === undefined) return
      stream.close()
      // After a failure, the encoder may hold input for which it has written nothing.
      if (route !== undefined && code === '' && stream.savedBytes > 0)
        runtime.shared.traffic.addSaving(route.slot, Saving.compressionBytes, stream.savedBytes)
    },
  }
}
