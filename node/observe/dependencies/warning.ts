/** When a deadline warns. Pure. */
import type { Deadline } from './dependency.ts'

const dayMs = 86_400_000
const noticeMs = 14 * dayMs

const lifetimeOf = ({ startEpochMs = -Infinity, endEpochMs }: Deadline): number =>
  Math.max(0, endEpochMs - startEpochMs)

/** A renewal is late when a quarter of the time for it has passed. */
function lateEpochMs({ renewalDueEpochMs: due, endEpochMs }: Deadline): number {
  return due === undefined ? -Infinity : Math.min(endEpochMs, due + (endEpochMs - due) / 4)
}

/** Two weeks before the end, or a third of a shorter lifetime; but not before an automatic renewal is late. */
function warnsEpochMs(deadline: Deadline): number {
  return Math.max(deadline.endEpochMs - Math.min(noticeMs, lifetimeOf(deadline) / 3), lateEpochMs(deadline))
}

/** `early`: within 30 days, or a quarter of the lifetime. `last`: within a day, or a tenth of the lifetime. */
export type Stage = 'ok' | 'early' | 'warning' | 'last' | 'expired'

export function stageOf(deadline: Deadline, nowEpochMs: number): Stage {
  const leftMs = deadline.endEpochMs - nowEpochMs
  if (leftMs <= 0) return 'expired'
  const lifetimeMs = lifetimeOf(deadline)
  const isLast = leftMs <= Math.min(dayMs, lifetimeMs / 10) && nowEpochMs >= (deadline.criticalEpochMs ?? -Infinity)
  if (nowEpochMs >= warnsEpochMs(deadline)) return isLast ? 'last' : 'warning'
  return leftMs < Math.min(30 * dayMs, lifetimeMs / 4) && nowEpochMs >= lateEpochMs(deadline) ? 'early' : 'ok'
}
