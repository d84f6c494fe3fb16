/** Prometheus metrics of the monitors. A value that is not known has no sample. Pure. */
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { MonitorView } from '../api-schemas.ts'

export function monitorMetrics(page: Page, views: readonly MonitorView[]): void {
  const gauge = (
    name: string,
    help: string,
    divisor: number,
    valueOf: (view: MonitorView) => number | null | undefined,
  ): void =>
    page.gauge(
      name,
      help,
      views.flatMap((view) => {
        const value = valueOf(view) ?? undefined
        return value === undefined ? [] : [[{ monitor: view.name }, value / divisor] as const]
      }),
    )
  gauge('haechi_monitor_up', '1 if the last run passed, else 0.', 1, ({ state }) =>
    state === 'unknown' || state === 'paused' || state === 'maintenance' ? null : Number(state !== 'failed'),
  )
  gauge('haechi_monitor_duration_seconds', 'Duration of the last run.', 1000, ({ last }) => last?.durationMs)
  gauge(
    'haechi_monitor_certificate_expiry_timestamp_seconds',
    'Earliest expiry of a server certificate in the last run.',
    1000,
    ({ last }) => last?.certificateExpiresEpochMs,
  )
  gauge(
    'haechi_monitor_availability_ratio',
    'Available share of the measured time in 30 days.',
    100,
    ({ availability }) => availability.percent,
  )
  gauge('haechi_monitor_target_ratio', 'Availability target.', 100, ({ availability }) => availability.targetPercent)
  gauge(
    'haechi_monitor_measured_seconds',
    'Time with results in 30 days.',
    1000,
    ({ availability }) => availability.upMs + availability.downMs,
  )
}
