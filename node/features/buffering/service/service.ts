/** Gives the workers the limits, the directory and the counters of request buffering, and reports its metrics. */
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { usesOf } from '../../../config/schema/filter-settings.ts'
import { bufferDefaults } from '../../../config/values/request-buffering.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { standaloneCacheDirectory } from '../../../services/cache-directory.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { maxFiles, Result, type BufferingChannel, type BufferingState } from '../filter/channel.ts'
import { DiskLedger } from '../filter/disk-ledger.ts'

const counterBytes = Object.keys(Result).length * BigUint64Array.BYTES_PER_ELEMENT

export class BufferingService implements Service {
  readonly #context: ServiceContext
  #state: BufferingState | undefined
  #descriptors = 0

  constructor(context: ServiceContext) {
    this.#context = context
  }

  configure(document: ConfigurationDocument): void {
    const { channels, cluster, proxy } = this.#context
    const limits = { ...bufferDefaults, ...document.requestBuffers }
    const uses = usesOf(document, 'requestBuffering')
    const descriptors = uses.some(({ settings }) => settings.maxBytes > limits.memoryBytesPerBody) ? maxFiles : 0
    if (descriptors !== this.#descriptors) proxy.reserveDescriptors(descriptors - this.#descriptors)
    this.#descriptors = descriptors
    const state = {
      ...limits,
      directory: this.#state?.directory ?? join(cluster?.directory ?? standaloneCacheDirectory(), 'request-bodies'),
      counters: this.#state?.counters ?? new BigUint64Array(new SharedArrayBuffer(counterBytes)),
      ledger: this.#state?.ledger ?? new DiskLedger().memory,
    }
    if (!isDeepStrictEqual(state, this.#state)) channels.get<BufferingChannel>('buffering').publish(state)
    this.#state = state
  }

  metrics(page: Page): void {
    if (this.#state === undefined) return
    const { counters, ledger } = this.#state
    const { bytes, files } = new DiskLedger(ledger).total()
    page.counter(
      'haechi_request_buffering_total',
      'Request bodies that were buffered in memory, spooled to disk, streamed or refused.',
      Object.entries(Result).map(([result, counter]) => [{ result }, Number(counters[counter])]),
    )
    page.gauge('haechi_request_buffering_disk_bytes', 'The size of the request bodies on disk.', [[{}, bytes]])
    page.gauge('haechi_request_buffering_disk_files', 'Request bodies on disk.', [[{}, files]])
  }
}
