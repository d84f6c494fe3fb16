/** The commands that schedule, apply, refuse or cancel a configuration change. A rejected command changes nothing. */
import { auditMessages, lines } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { about } from '../../../messages/en/common.ts'
import { done, quotedComment, storedAt, verdict } from '../audit-content.ts'
import type { CommandOf } from '../encoding/command.ts'
import { messageLevel } from '../level.ts'
import { instantText } from '../revisions/schedules.ts'
import type { Parts } from '../encoding/snapshot.ts'
import type { Applied, Verdict } from '../types.ts'
import type { Configuration } from './configuration.ts'

type ScheduleParts = Pick<Parts, 'schedules' | 'level'>

/** Stores a document that differs from the active one, to be applied later. */
export function putSchedule(
  { schedules }: ScheduleParts,
  configuration: Configuration,
  command: CommandOf<'schedule-put'>,
): Applied {
  const { scheduleId: id, dueEpochMs, comment, actor, atEpochMs, accept, expectRevision: baseRevision } = command
  const candidate = configuration.candidate(command)
  if (!candidate.ok) return candidate.rejection
  const { text, hash, changes } = candidate
  if (changes.length === 0) return verdict('invalid', clusterMessages.noChange())
  const refusal = schedules.refusal({ id, text })
  if (refusal !== undefined) return verdict('invalid', refusal)
  schedules.put({
    id,
    actor,
    atEpochMs,
    dueEpochMs,
    comment,
    baseRevision,
    text,
    hash,
    refusal: '',
    ...(accept && { accept }),
  })
  configuration.keepActive()
  const detail = [auditMessages.scheduled({ id, time: instantText(dueEpochMs) }), quotedComment(comment), ...changes]
  return done('schedule.put', lines(detail))
}

/** Applies a pending change and removes its schedule. The revision's author is the user who scheduled it. */
export function applySchedule(
  { schedules }: ScheduleParts,
  configuration: Configuration,
  command: CommandOf<'schedule-apply'>,
): Applied {
  const schedule = schedules.get(command.scheduleId)
  if (schedule === undefined || schedule.refusal !== '') return noSchedule(command.scheduleId)
  const candidate = configuration.candidate(command)
  if (!candidate.ok) return candidate.rejection
  schedules.remove(schedule.id)
  const { actor, comment, id, dueEpochMs } = schedule
  const heading = auditMessages.scheduledAs({ id, time: instantText(dueEpochMs) })
  const before = configuration.revision
  const replaced = configuration.replace(candidate, { actor, atEpochMs: command.atEpochMs, comment }, heading)
  return configuration.revision === before
    ? done('schedule.needless', about(heading, auditMessages.scheduleNeedless()))
    : replaced
}

/** Ends a scheduled change. A cancelled one is removed; one that could not be applied is kept with the reason. */
export function endSchedule(
  { schedules, level }: ScheduleParts,
  command: CommandOf<'schedule-refuse' | 'schedule-cancel'>,
): Applied {
  const schedule = schedules.get(command.scheduleId)
  if (schedule === undefined || (command.kind === 'schedule-refuse' && schedule.refusal !== ''))
    return noSchedule(command.scheduleId)
  const subject = auditMessages.schedule({
    id: schedule.id,
    user: schedule.actor.name,
    time: instantText(schedule.dueEpochMs),
  })
  if (command.kind === 'schedule-cancel') {
    schedules.remove(schedule.id)
    return done('schedule.cancel', subject)
  }
  const reason = storedAt(command, 'reason')
  const refusalCoded = level >= messageLevel ? command.reasonCoded : undefined
  schedules.put({ ...schedule, refusal: command.reason, ...(refusalCoded === undefined ? {} : { refusalCoded }) })
  return done('schedule.refuse', about(subject, reason))
}

function noSchedule(id: string): Verdict {
  return verdict('not-found', clusterMessages.noSchedule({ id }))
}
