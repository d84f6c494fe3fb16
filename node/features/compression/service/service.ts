/** Gives the workers shared counters for compression, and reports them as metrics. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { usesOf } from '../../../config/schema/filter-settings.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import { Counter, countersPerWorker, encodings, type CompressionChannel } from '../filter/counters.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'

export class CompressionService implements Service {
  readonly #channel: ServiceChannel<CompressionChannel>
  #counters: Float64Array | undefined

  constructor({ channels }: ServiceContext) {
    this.#channel = channels.get('compression')
  }

  configure(document: EffectiveDocument): void {
    if (this.#counters !== undefined || usesOf(document, 'compression').length === 0) return
    const bytes = this.#channel.workers * countersPerWorker * Float64Array.BYTES_PER_ELEMENT
    this.#counters = new Float64Array(new SharedArrayBuffer(bytes))
    this.#channel.publish(this.#counters)
  }

  metrics(page: Page): void {
    const counters = this.#counters
    if (counters === undefined) return
    const total = (counter: number): number =>
      counters.reduce((sum, value, i) => (i % countersPerWorker === counter ? sum + value : sum), 0)
    const byEncoding = (first: number) => encodings.map((encoding, i) => [{ encoding }, total(first + i)] as const)
    page.counter('haechi_compression_responses_total', 'Bodies that were compressed.', byEncoding(Counter.responses))
    page.counter('haechi_compression_input_bytes_total', 'Bytes before compression.', byEncoding(Counter.inputBytes))
    page.counter('haechi_compression_output_bytes_total', 'Bytes after compression.', byEncoding(Counter.outputBytes))
    page.counter('haechi_compression_skipped_total', 'Bodies that a worker had no capacity to compress.', [
      [{ reason: 'busy' }, total(Counter.skippedBusy)],
      [{ reason: 'streams' }, total(Counter.skippedStreams)],
    ])
  }
}
