/** The guards of `ban` and `challenge`. Unless the client is exempt, counters and cookies decide. Pure. */
import type { Settings } from '../../config/filters/resolve.ts'
import { durationMs } from '../../config/values/duration.ts'
import { exempting, fieldsWhere, hasMore, type Guard } from '../../traffic/proxy/guards/guard.ts'

/** `admit`: this rule does not count the client. A ban from another rule still holds for the whole listener. */
export const banGuard: Guard<'ban'> = {
  prepare: ({ settings }) => exempting(settings.exempt, 'unknown'),
  weakenedFields: ({ settings: before }, { settings: after }) =>
    fieldsWhere<Settings<'ban'>>({
      requests: (after.requests ?? Infinity) > (before.requests ?? Infinity),
      errors: (after.errors ?? Infinity) > (before.errors ?? Infinity),
      errorStatuses: hasMore(before.errorStatuses, after.errorStatuses),
      per: durationMs(after.per) < durationMs(before.per),
      banTime: durationMs(after.banTime) < durationMs(before.banTime),
      exempt: hasMore(after.exempt, before.exempt),
    }),
}

export const challengeGuard: Guard<'challenge'> = {
  prepare: ({ settings }) => exempting(settings.exempt, 'unknown'),
  weakenedFields: ({ settings: before }, { settings: after }) =>
    fieldsWhere<Settings<'challenge'>>({
      requests: (after.requests ?? 0) > (before.requests ?? 0),
      per: durationMs(after.per) < durationMs(before.per),
      difficulty: after.difficulty < before.difficulty,
      clearanceTime: durationMs(after.clearanceTime) > durationMs(before.clearanceTime),
      exempt: hasMore(after.exempt, before.exempt),
    }),
}
