/** Counts the results of all authentication providers, whatever their type. */
import type { ProviderEntry } from '../schema-providers.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import { results, type ResultsChannel } from '../filter/core/results.ts'

interface Counters {
  readonly type: string
  /** What the workers have added since the last `collect`. */
  readonly shared: Uint32Array
  readonly totals: number[]
}

export class ResultCounters {
  readonly #channel: ServiceChannel<ResultsChannel>
  #byProvider = new Map<string, Counters>()

  constructor(channel: ServiceChannel<ResultsChannel>) {
    this.#channel = channel
  }

  configure(providers: readonly ProviderEntry[]): void {
    const countersOf = ({ name, type }: ProviderEntry): Counters => {
      const before = this.#byProvider.get(name)
      if (before?.type === type) return before
      return { type, shared: new Uint32Array(new SharedArrayBuffer(4 * results.length)), totals: results.map(() => 0) }
    }
    this.#byProvider = new Map(providers.map((provider) => [provider.name, countersOf(provider)]))
    const state = new Map([...this.#byProvider].map(([name, { shared }]) => [name, shared]))
    this.#channel.publish(state.size === 0 ? undefined : state)
  }

  /** Often enough that 32 bits do not overflow. */
  collect(): void {
    for (const { shared, totals } of this.#byProvider.values())
      for (let i = 0; i < totals.length; i++) totals[i]! += Atomics.exchange(shared, i, 0)
  }

  metrics(page: Page): void {
    this.collect()
    page.counter(
      'haechi_auth_requests_total',
      'Requests that an authentication provider has checked, by result.',
      [...this.#byProvider].flatMap(([provider, { type, totals }]) =>
        results.map((result, i) => [{ provider, type, result }, totals[i]!] as const),
      ),
    )
  }
}
