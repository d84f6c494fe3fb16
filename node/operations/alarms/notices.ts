/**
 * Computes the notifications that a destination needs: the difference between what it has received and the current
 * alarms. Nothing is queued, so after an outage it gets the current state, not what happened in between.
 */
import { type Condition, severities, type Severity } from '../../observe/conditions.ts'
import { describe, remedyOf } from '../../observe/findings/texts.ts'
import { alarmObject } from '../../observe/findings/member-state.ts'
import { type Alarm, keyOf } from './tracker.ts'

export interface Notice {
  readonly status: 'raised' | 'cleared'
  /** Identifies the alarm, as `condition/object`. */
  readonly key: string
  readonly condition: Condition | 'test' | 'heartbeat'
  readonly object: string
  readonly severity: Severity
  /** What is wrong, as a sentence without a final full stop. */
  readonly title: string
  /** Advice to the operator on how to handle the alarm. */
  readonly next: string
  /** When the alarm began. Null if this node never saw it and only reports its end. */
  readonly sinceEpochMs: number | null
  readonly clearedEpochMs: number | null
  readonly stage: string
  /** The key of the alarm whose notification stands for this one too. */
  readonly causedBy?: string | undefined
  readonly affects?: Alarm['affects']
  /** The severity last sent for this alarm. Only for destinations that track alerts (Alertmanager, PagerDuty). */
  readonly previousSeverity?: Severity
  /** Whether an operator has acknowledged the alarm. Only for destinations that support it (PagerDuty). */
  readonly acknowledged?: boolean
}

/** The alarms that a destination has received: for each alarm's key, the escalation stage that was last sent. */
export type DeliveryState = ReadonlyMap<string, string>

/** The most notifications in one message. The rest follow in the next. */
export const maxNotices = 50

export interface Situation {
  /** All active alarms, including those that this destination does not want. */
  readonly present: readonly Alarm[]
  readonly recent: readonly Alarm[]
  /** Whether the destination wants this alarm, given its minimum severity and the silences. */
  readonly wanted: (alarm: Alarm) => boolean
  /** Whether this node is responsible for reporting this alarm, or with `over` its end. */
  readonly mine: (key: string, over: boolean) => boolean
  /** Whether the notification of its cause stands for this alarm too. */
  readonly covered?: (alarm: Alarm) => boolean
  readonly isAcknowledged?: (alarm: Alarm) => boolean
}

/** How one type of destination is notified. By default it gets up to `maxNotices` alarm changes per delivery. */
export interface Policy {
  /** The most alarm changes in one delivery. */
  readonly batch?: number
  /** Present if the destination keeps the state of each alert. */
  readonly state?: {
    readonly acknowledges?: boolean
    /** Active alarms are sent again at this interval. */
    readonly repeatMs?: number
  }
}

/** Computes the notifications for a destination's next delivery. `repeat` also resends unchanged active alarms. */
export function noticesOf(told: DeliveryState, situation: Situation, policy: Policy = {}, repeat = false): Notice[] {
  const { present, recent, wanted, mine } = situation
  const { batch = maxNotices, state } = policy
  const keys = new Set(present.map(keyOf))
  const over = [...told.keys()].filter((key) => !keys.has(key) && mine(key, true)).map((key) => clearedOf(key, recent))
  if (state !== undefined) {
    const active = activeStates(told, situation, state.acknowledges === true)
    const isChange = ({ key, stage }: Notice): boolean => told.get(key) !== stage
    const changes = [...active.filter(isChange), ...over].slice(0, batch)
    return [...changes, ...(repeat ? active.filter((notice) => !isChange(notice)) : [])].map((notice) => {
      const previousSeverity = severityIn(told.get(notice.key))
      return previousSeverity === undefined ? notice : { ...notice, previousSeverity }
    })
  }
  const raised = present
    .filter((alarm) => told.get(keyOf(alarm)) !== alarm.stage && wanted(alarm) && mine(keyOf(alarm), false))
    .map((alarm) => raisedOf(alarm, situation))
  return [...raised, ...over].slice(0, batch)
}

const severityIn = (stage: string | undefined): Severity | undefined =>
  severities.find((severity) => stage?.startsWith(severity))

/** The open alerts that Alertmanager or PagerDuty should have. `stage` records their state for the next leader. */
function activeStates(told: DeliveryState, situation: Situation, acknowledges: boolean): Notice[] {
  const { present, wanted, mine, isAcknowledged } = situation
  return present.flatMap((alarm) => {
    const key = keyOf(alarm)
    // An alarm that was silenced after it was sent stays open at the destination, and does not escalate.
    const severity = wanted(alarm) ? alarm.severity : severityIn(told.get(key))
    if (severity === undefined || !mine(key, false)) return []
    const acknowledged = acknowledges && isAcknowledged?.(alarm) === true
    return [
      {
        ...raisedOf(alarm, situation),
        severity,
        acknowledged,
        stage: acknowledged ? `${severity}/acknowledged` : severity,
      },
    ]
  })
}

/** The delivery state after the destination has accepted these notifications. */
export function afterDelivery(told: DeliveryState, notices: readonly Notice[]): DeliveryState {
  const after = new Map(told)
  for (const { status, key, stage } of notices) {
    if (status === 'raised') after.set(key, stage)
    else after.delete(key)
  }
  return after
}

const maxNamed = 5
const maxImpactLength = 800

/** The consequences of an alarm and what it affects, as sentences that follow its remedy. */
function impactOf({ affects, ...alarm }: Alarm, present: readonly Alarm[]): string {
  const key = keyOf(alarm)
  const results = present.filter(({ causedBy }) => causedBy === key)
  const list = (label: string, names: readonly string[] = []): string =>
    names.length === 0
      ? ''
      : ` ${label}: ${names.slice(0, maxNamed).join(', ')}${names.length > maxNamed ? ' and more' : ''}.`
  const titles = results.map((result) => describe(result.condition, alarmObject(result)).text)
  const servers = alarm.condition.startsWith('pool-') ? list('Servers', affects?.servers) : ''
  return (servers + list('Affected sites', affects?.sites) + list('Consequences', titles)).slice(0, maxImpactLength)
}

function raisedOf(alarm: Alarm, { present, covered }: Situation): Notice {
  const { condition, object, severity, detail, sinceEpochMs, stage, causedBy, affects } = alarm
  return {
    status: 'raised',
    key: keyOf(alarm),
    condition,
    object,
    severity,
    title: describe(condition, alarmObject(alarm), detail).text,
    next: remedyOf(condition).text + impactOf(alarm, present),
    ...(covered?.(alarm) && { causedBy }),
    ...(affects && { affects }),
    sinceEpochMs,
    clearedEpochMs: null,
    stage,
  }
}

function clearedOf(key: string, recent: readonly Alarm[]): Notice {
  const known = recent.find((alarm) => keyOf(alarm) === key)
  const slash = key.indexOf('/')
  const condition = key.slice(0, slash) as Condition
  const object = key.slice(slash + 1)
  return {
    status: 'cleared',
    key,
    condition,
    object,
    severity: known?.severity ?? 'warning',
    title: describe(condition, known === undefined ? object : alarmObject(known)).text,
    next: '',
    sinceEpochMs: known?.sinceEpochMs ?? null,
    clearedEpochMs: known?.clearedEpochMs ?? null,
    stage: '',
  }
}

/** Formats a notification as one line: its title, prefixed with "Over:" if the alarm is resolved. */
export const inOneLine = ({ status, title }: Notice): string => (status === 'raised' ? title : `Over: ${title}`)

/** The title without control characters, in at most 400 characters. */
export const plainTitle = ({ title }: Notice): string =>
  title
    .replaceAll(/\p{Cc}+/gu, ' ')
    .slice(0, 400)
    .toWellFormed()
