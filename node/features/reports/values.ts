/** The calendar of reports, which is in UTC. Pure. */

export const dayMs: number = 86_400_000
/** The current month, and the 13 before it. */
export const keptMonths: number = 14

/** Such as `2026-11-24`. */
export const dayOf = (epochMs: number): string => new Date(epochMs).toISOString().slice(0, 10)

/** Such as `2026-11`. @param offset in months */
export function monthOf(epochMs: number, offset = 0): string {
  const date = new Date(epochMs)
  return dayOf(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + offset)).slice(0, 7)
}

/** The months that are kept, newest first. */
export const recentMonths = (nowEpochMs: number): string[] =>
  Array.from({ length: keptMonths }, (_, age) => monthOf(nowEpochMs, -age))

/** Such as `2026-11-24 08:51:44`. */
export const utcTime = (epochMs: number): string => new Date(epochMs).toISOString().slice(0, 19).replace('T', ' ')
