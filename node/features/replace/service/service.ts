/** Gives the workers shared counters for text replacement, and reports them as metrics. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { usesOf } from '../../../config/schema/filter-settings.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import type { Service, ServiceContext } from '../../../services/context.ts'
import { Result, type ReplaceChannel } from '../filter/channel.ts'

export class ReplaceService implements Service {
  readonly #channel: ServiceChannel<ReplaceChannel>
  #counters: BigUint64Array | undefined

  constructor({ channels }: ServiceContext) {
    this.#channel = channels.get('replace')
  }

  configure(document: EffectiveDocument): void {
    if (this.#counters !== undefined || usesOf(document, 'replace').length === 0) return
    const bytes = Object.keys(Result).length * BigUint64Array.BYTES_PER_ELEMENT
    this.#counters = new BigUint64Array(new SharedArrayBuffer(bytes))
    this.#channel.publish(this.#counters)
  }

  metrics(page: Page): void {
    const counters = this.#counters
    if (counters === undefined) return
    page.counter(
      'haechi_replace_responses_total',
      'Responses with a type that `replace` edits. Compressed and partial ones pass unchanged.',
      Object.entries(Result).map(([result, counter]) => [{ result }, Number(counters[counter])]),
    )
  }
}
