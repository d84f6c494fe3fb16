/** Gives the challenge filter its signing key, which is the same on all nodes, and collects its counters. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { usesOf } from '../../../config/schema/filter-settings.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { challengeResults, type ChallengeChannel } from '../filter/channels.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'

export class ChallengeService implements Service {
  readonly #context: ServiceContext
  readonly #totals = challengeResults.map(() => 0)
  /** Undefined until a document has a challenge. It then stays, for requests that still use the previous table. */
  #counts: Int32Array | undefined

  constructor(context: ServiceContext) {
    this.#context = context
  }

  configure(document: EffectiveDocument): void {
    if (this.#counts !== undefined || usesOf(document, 'challenge').length === 0) return
    const counts = new Int32Array(new SharedArrayBuffer(challengeResults.length * Int32Array.BYTES_PER_ELEMENT))
    this.#counts = counts
    this.#context.channels.get<ChallengeChannel>('challenge').publish({ key: this.#context.key('challenge'), counts })
  }

  /** Empties the 32-bit counters long before they overflow. */
  everySecond(): void {
    if (this.#counts === undefined) return
    for (let i = 0; i < this.#counts.length; i++) this.#totals[i]! += Atomics.exchange(this.#counts, i, 0)
  }

  metrics(page: Page): void {
    if (this.#counts === undefined) return
    this.everySecond()
    page.counter(
      'haechi_challenge_requests_total',
      'Requests that got the challenge page, were refused without it, or had a valid clearance cookie.',
      challengeResults.map((result, i) => [{ result }, this.#totals[i]!]),
    )
  }
}
