/** One cause is one notification, but nothing that an operator does with it hides another object's outage. Pure. */
import { atLeast, catalogue } from '../../observe/conditions.ts'
import { isSilenced, type Silence } from './record.ts'
import { type Alarm, keyOf } from './tracker.ts'

/** Health checks notice one failure at different times. What begins later than this after its cause is news. */
const sameEventMs = 30_000

const isAboutServer = ({ condition }: Alarm): boolean => ['server', 'network'].includes(catalogue[condition].kind)

/** The alarm for a server only stands for those of its members and pools, so silencing all of them silences it. */
export function isMuted(alarm: Alarm, present: readonly Alarm[], silences: readonly Silence[]): boolean {
  if (isSilenced(alarm, silences)) return true
  if (silences.length === 0 || !isAboutServer(alarm)) return false
  const parts = present.filter((one) => one.causedBy === keyOf(alarm) && !isAboutServer(one))
  return parts.length > 0 && parts.every((one) => isSilenced(one, silences))
}

export interface CauseState {
  /** The destination has received the cause, or will now. */
  readonly isNotified: boolean
  readonly acknowledgedEpochMs: number | undefined
  readonly silences: readonly Silence[]
}

/** Whether the notification of `cause` stands for that of its consequence `alarm`. */
export function isCovered(alarm: Alarm, cause: Alarm, state: CauseState): boolean {
  const { isNotified, acknowledgedEpochMs = Infinity } = state
  const silences = state.silences.filter((silence) => isSilenced(cause, [silence]))
  if (isAboutServer(cause) && (alarm.condition === 'member-down' || isAboutServer(alarm)))
    return isNotified || silences.length > 0
  const handledEpochMs = Math.min(acknowledgedEpochMs, ...silences.map(({ atEpochMs }) => atEpochMs))
  // A lost node normally costs no traffic, so its notification covers only the unheld VIPs that it has named.
  const windowMs = alarm.condition === 'vip-unheld' ? catalogue[cause.condition].raiseMs : sameEventMs
  const untilEpochMs = Math.min(cause.sinceEpochMs + windowMs, handledEpochMs)
  const beganTogether = alarm.sinceEpochMs <= untilEpochMs
  const hasWorsened = (alarm.worsenedEpochMs ?? 0) > untilEpochMs
  return isNotified && beganTogether && !hasWorsened && atLeast(cause.severity, alarm.severity)
}
