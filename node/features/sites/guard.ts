/** The guard of `maintenance`. Pure. */
import { exempting, hasMore, type Guard } from '../../traffic/proxy/guards/guard.ts'

export const maintenanceGuard: Guard<'maintenance'> = {
  prepare: ({ settings }) => exempting(settings.allow, 'refuse'),
  weakenedFields: (before, after) => (hasMore(after.settings.allow, before.settings.allow) ? ['allow'] : []),
}
