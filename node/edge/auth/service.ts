/** The main thread's part of authentication. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { providersOf } from '../../config/schema/filters/auth-providers.ts'
import type { Page } from '../../observe/metrics.ts'
import { resultsChannel } from '../../proxy/filters/auth/core/results.ts'
import type { EdgeContext, EdgeService } from '../core/context.ts'
import { ResultCounters } from './result-counters.ts'

export class AuthService implements EdgeService {
  readonly #counters: ResultCounters

  constructor(context: EdgeContext) {
    this.#counters = new ResultCounters(context.channels.get(resultsChannel))
  }

  configure(document: ConfigurationDocument): void {
    this.#counters.configure(providersOf(document))
  }

  everySecond(): void {
    this.#counters.collect()
  }

  metrics(page: Page): void {
    this.#counters.metrics(page)
  }
}
