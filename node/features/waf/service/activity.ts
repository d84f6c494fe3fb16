/** What the WAF has done on this node: counts since the start. */
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { Result, WorkerEvent } from '../filter/protocol.ts'

/** Rule ids with a series of their own. */
const maxCountedRules = 1000
const results: readonly Result[] = ['passed', 'blocked', 'detected', 'unavailable', 'queue-full', 'timeout']

export class Activity {
  #byListener = new Map<string, Partial<Record<Result, number>>>()
  readonly #byRule = new Map<number, number>()

  /** Only these have counts from now on. */
  useListeners(names: readonly string[]): void {
    this.#byListener = new Map(names.map((name) => [name, this.#byListener.get(name) ?? {}]))
  }

  add(counts: ReadonlyMap<string, Partial<Record<Result, number>>>, events: readonly WorkerEvent[]): void {
    for (const [listener, added] of counts) {
      const total = this.#byListener.get(listener) ?? {}
      for (const result of results) total[result] = (total[result] ?? 0) + (added[result] ?? 0)
    }
    for (const event of events) {
      for (const id of new Set(event.rules.map((rule) => rule.id)))
        if (this.#byRule.has(id) || this.#byRule.size < maxCountedRules)
          this.#byRule.set(id, (this.#byRule.get(id) ?? 0) + 1)
    }
  }

  metrics(page: Page): void {
    page.counter(
      'haechi_waf_requests_total',
      'Requests on routes with the WAF, by result.',
      [...this.#byListener].flatMap(([listener, counts]) =>
        results.map((result) => [{ listener, result }, counts[result] ?? 0] as const),
      ),
    )
    page.counter(
      'haechi_waf_rule_matches_total',
      'Recorded WAF events in which a rule matched.',
      [...this.#byRule].map(([rule, count]) => [{ rule: String(rule) }, count]),
    )
  }
}
