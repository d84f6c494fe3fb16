/** Gives the workers the limits, the directory and the counters of request buffering, and reports what became of bodies. */
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { coded, type Message } from '../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { bufferDefaults } from '../../../config/values/request-buffering.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { NodeTrouble } from '../../../observe/report.ts'
import { standaloneCacheDirectory } from '../../../services/cache-directory.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { maxFiles, Result, type BufferingChannel, type BufferingState } from '../filter/channel.ts'
import { DiskLedger } from '../filter/disk-ledger.ts'
import { bufferingMessages } from '../messages/en.ts'

const counterBytes = Object.keys(Result).length * BigUint64Array.BYTES_PER_ELEMENT
/** How long a refused upload is reported. */
const reportedSeconds = 60

export class BufferingService implements Service {
  readonly #context: ServiceContext
  #state: BufferingState | undefined
  /** The counters as they were a second ago. */
  #seen = { full: 0n, failed: 0n }
  #refusal: { readonly cause: Message; secondsLeft: number } | undefined

  constructor(context: ServiceContext) {
    this.#context = context
  }

  configure(document: EffectiveDocument): void {
    const { channels, cluster } = this.#context
    const limits = { ...bufferDefaults, ...document.requestBuffers }
    const state = {
      ...limits,
      directory: this.#state?.directory ?? join(cluster?.directory ?? standaloneCacheDirectory(), 'request-bodies'),
      counters: this.#state?.counters ?? new BigUint64Array(new SharedArrayBuffer(counterBytes)),
      ledger: this.#state?.ledger ?? new DiskLedger().memory,
    }
    if (!isDeepStrictEqual(state, this.#state)) channels.get<BufferingChannel>('buffering').publish(state)
    this.#state = state
  }

  everySecond(): void {
    if (this.#state === undefined) return
    const { counters, directory } = this.#state
    const [full, failed] = [counters[Result['disk-full']]!, counters[Result['disk-failed']]!]
    if (failed > this.#seen.failed) this.#report(bufferingMessages.unusable({ directory }))
    else if (full > this.#seen.full) this.#report(bufferingMessages.noRoom({ directory, max: maxFiles }))
    else if (this.#refusal !== undefined && --this.#refusal.secondsLeft === 0) this.#refusal = undefined
    this.#seen = { full, failed }
  }

  #report(cause: Message): void {
    this.#refusal = { cause, secondsLeft: reportedSeconds }
  }

  troubles(): NodeTrouble[] {
    if (this.#refusal === undefined) return []
    const detail = coded('detail', this.#refusal.cause)
    return [{ condition: 'uploads-refused', object: this.#context.nodeId, severity: 'warning', ...detail }]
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
