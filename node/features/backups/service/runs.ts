/** The replicated record of a schedule's latest run, and when the next one is due. Pure. */
import { backoff } from '../../../../libc/backoff.ts'
import type { Reason } from '../../../../messages/reason.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { BackupScheduleView } from '../api-schemas.ts'
import type { Schedule } from '../schema.ts'

export interface Run extends Pick<BackupScheduleView, 'state' | 'last'> {
  /** Identifies the settings of the run. */
  readonly digest: string
  /** The start of the first attempt, which names the file. */
  readonly startEpochMs: number
  readonly attempts: number
  /** The end of the latest attempt. */
  readonly endEpochMs: number
  readonly error: Reason
}

export const noRun: Run = {
  state: 'pending',
  last: null,
  digest: '',
  startEpochMs: 0,
  attempts: 0,
  endEpochMs: 0,
  error: '',
}

const minuteMs: number = 60_000
const hourMs: number = 60 * minuteMs
/** Periods count from 4 January 1970, so weekly backups run on Sundays. */
const firstSundayMs: number = 72 * hourMs

/** The first scheduled time after `epochMs`. */
export function timeAfter(
  { every = '24h', atUtc = '02:00' }: Pick<Schedule, 'every' | 'atUtc'>,
  epochMs: number,
): number {
  const [hours = 0, minutes = 0] = atUtc.split(':').map(Number)
  const originMs = firstSundayMs + hours * hourMs + minutes * minuteMs
  const periodMs = durationMs(every)
  return originMs + (Math.floor((epochMs - originMs) / periodMs) + 1) * periodMs
}

/** When the next attempt is due, and whether it begins a new run. A `running` record counts as interrupted. */
export function nextAttempt(
  schedule: Schedule,
  digest: string,
  run: Run,
  nowEpochMs: number,
): { readonly dueEpochMs: number; readonly isNew: boolean } {
  // A record from a clock that was far ahead must not stop backups until that date.
  const isFromFuture = run.startEpochMs > nowEpochMs + hourMs
  if (run.state === 'pending' || run.digest !== digest || isFromFuture) return { dueEpochMs: nowEpochMs, isNew: true }
  const scheduled = { dueEpochMs: timeAfter(schedule, run.startEpochMs), isNew: true }
  if (run.state === 'succeeded') return scheduled
  const retryEpochMs =
    run.state === 'running' ? nowEpochMs : run.endEpochMs + backoff(minuteMs, run.attempts - 1, hourMs)
  return Math.max(retryEpochMs, nowEpochMs) < scheduled.dueEpochMs
    ? { dueEpochMs: retryEpochMs, isNew: false }
    : scheduled
}
