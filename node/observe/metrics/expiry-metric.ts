/** The metric of the register of deadlines. */
import type { Dependency } from '../dependencies/dependency.ts'
import type { Page } from './metrics.ts'

export function expiryMetric(page: Page, entries: readonly Dependency[], nowEpochMs: number): void {
  const used = entries.filter(({ deadline }) => deadline !== undefined && deadline.silence !== 'unused')
  page
    .rows(used, ({ kind, name, deadline }) => ({
      kind,
      name,
      renewed_by: deadline!.renewalDueEpochMs === undefined ? 'operator' : 'haechi',
    }))
    .gauge(
      'haechi_expiry_seconds',
      'Time until something that is in use expires; negative once it has.',
      ({ deadline }) => (deadline!.endEpochMs - nowEpochMs) / 1000,
    )
}
