/** The guard of `scripts`. Any script may refuse a request. Pure. */
import { hasMore, type Guard } from '../../traffic/proxy/guards/guard.ts'

export const scriptsGuard: Guard<'scripts'> = {
  prepare: () => () => 'unknown',
  weakenedFields: (before, after) => (hasMore(before.settings, after.settings) ? ['scripts'] : []),
}
