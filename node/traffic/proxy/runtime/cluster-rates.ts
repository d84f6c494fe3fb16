/**
 * A worker's part in rate limits with `scope: cluster`: it reports the tokens that it takes, and charges other nodes'
 * tokens to this node's buckets. `node/services/shared-rate-limits` carries the batches. No request waits for any of it.
 */
import type { FiltersPlan } from '../route/filter-plan.ts'
import { sharedClockMs } from '../shared/clock.ts'
import { openBuckets, type RateBuckets } from '../shared/pooled-rate-table.ts'
import { maxBatchKeys, RateUsage, usageEveryMs, usageWords, type RateChannel } from '../shared/rate-usage.ts'
import type { Rate } from '../shared/token-bucket.ts'
import type { WorkerChannel, WorkerChannels } from './channels.ts'
import type { SitePlan } from '../route/site-plan.ts'

/** Usage waits on a worker, then on the main thread. Buckets have been refilling since, so the charge is dated back. */
const usageAgeMs = 2 * usageEveryMs

export class ClusterRates {
  readonly #channel: WorkerChannel<RateChannel>
  /** Among thousands of limits, two can have the same id. Both are charged then, so that neither misses its usage. */
  readonly #limits = new Map<number, { readonly rate: Rate; readonly table: RateBuckets }[]>()
  #usage: RateUsage | undefined
  #isReportDue = false

  constructor(channels: WorkerChannels) {
    this.#channel = channels.get<RateChannel>('rates')
    this.#channel.onMessage = (batch) => this.#charge(batch)
  }

  /** @param listeners all of the table, so that a standby's buckets are current when it takes over */
  configure(listeners: readonly { readonly filters: FiltersPlan }[], sites: readonly SitePlan[] = []): void {
    this.#limits.clear()
    const names = new Set<string | undefined>()
    const ofListeners = listeners.flatMap(({ filters }) => [filters.rate, ...filters.routeRates])
    for (const limit of [...ofListeners, ...sites.flatMap(({ layers }) => layers.map(({ rate }) => rate))]) {
      if (limit?.clusterId === undefined || names.has(limit.clusterName)) continue
      if (limit.clusterName !== undefined) names.add(limit.clusterName)
      const others = this.#limits.get(limit.clusterId) ?? []
      this.#limits.set(limit.clusterId, [...others, { rate: limit.rate, table: openBuckets(limit.table) }])
    }
  }

  /** Notes one token that this worker has taken. */
  taken(limit: number, high: number, low: number): void {
    this.#usage ??= new RateUsage(2 * maxBatchKeys)
    this.#usage.add(limit, high, low, 1)
    if (!this.#isReportDue) setTimeout(this.#report, usageEveryMs).unref()
    this.#isReportDue = true
  }

  readonly #report = (): void => {
    this.#isReportDue = false
    this.#channel.post(this.#usage!.drain())
  }

  #charge(batch: Int32Array): void {
    const takenMs = sharedClockMs(performance.now()) - usageAgeMs
    for (let at = 0; at < batch.length; at += usageWords) {
      const tokens = batch[at + 3]!
      if (tokens <= 0) continue
      for (const { rate, table } of this.#limits.get(batch[at]!) ?? [])
        table.charge(rate, batch[at + 1]!, batch[at + 2]!, tokens, takenMs)
    }
  }
}
