/** Prometheus metrics of the pools that have `forecast` settings. Pure. */
import type { ForecastSettings } from '../schema.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { leadSteps } from './recommend.ts'
import type { ForecastView } from '../api-schemas.ts'

export interface ExportedForecast {
  readonly view: ForecastView
  readonly settings: ForecastSettings
}

export function forecastMetrics(page: Page, pools: readonly ExportedForecast[], nowEpochMs: number): void {
  /** A pool whose value is not known has no sample: to an autoscaler, 0 would mean "remove all members". */
  const gauge = (name: string, help: string, valueOf: (pool: ExportedForecast) => number | null | undefined): void =>
    page.rows(pools, ({ view }) => ({ pool: view.pool })).gauge(name, help, (pool) => valueOf(pool) ?? undefined)
  const atLeadTime =
    (line: 'expected' | 'lower' | 'upper') =>
    ({ view: { forecast }, settings }: ExportedForecast) =>
      forecast?.[line][leadSteps(forecast, settings, nowEpochMs)[1]]

  gauge('haechi_pool_forecast_ready', '1 when the history is sufficient for a forecast, else 0.', ({ view }) =>
    view.forecast === null ? 0 : 1,
  )
  gauge(
    'haechi_pool_forecast_history_seconds',
    'Length of the recorded history, without gaps.',
    ({ view }) => view.historyMs / 1000,
  )
  gauge('haechi_pool_forecast_requests_per_second', 'Expected load one lead time from now.', atLeadTime('expected'))
  gauge('haechi_pool_forecast_lower_requests_per_second', 'Lower bound of the expected load.', atLeadTime('lower'))
  gauge('haechi_pool_forecast_upper_requests_per_second', 'Upper bound of the expected load.', atLeadTime('upper'))
  gauge(
    'haechi_pool_forecast_error_requests_per_second',
    'Mean absolute error of the forecasts of the last week.',
    ({ view }) => view.forecast?.error.requestsPerSecond,
  )
  gauge(
    'haechi_pool_forecast_baseline_error_requests_per_second',
    'Mean absolute error of "same time yesterday" in the last week.',
    ({ view }) => view.forecast?.sameTimeYesterdayError.requestsPerSecond,
  )
  gauge(
    'haechi_pool_recommended_members',
    'Members needed for the peak load within the lead time, with headroom.',
    ({ view }) => view.recommendation.members,
  )
}
