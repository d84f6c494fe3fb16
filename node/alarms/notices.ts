/**
 * What a destination still has to be told: the difference between what it was told last and what is so now. Nothing is queued: whoever
 * was out of reach is told how things are when it is back, and not what has come and gone meanwhile. Pure.
 */
import { catalogue, type Condition, type Severity } from './catalogue.ts'
import { type Alarm, keyOf } from './tracker.ts'

export interface Notice {
  readonly status: 'raised' | 'cleared'
  /** `condition/object`. */
  readonly key: string
  readonly condition: Condition | 'test'
  readonly object: string
  readonly severity: Severity
  /** What is wrong, a sentence without its full stop. */
  readonly title: string
  /** What to do next. */
  readonly next: string
  /** Null: it began before this node knew of it. */
  readonly sinceEpochMs: number | null
  readonly clearedEpochMs: number | null
  readonly stage: string
}

/** Stage of each alarm that a destination knows of, by key. */
export type Told = ReadonlyMap<string, string>

/** One message has so many at most; the rest follows in the next. */
export const maxNotices = 50

export interface Situation {
  /** All that are raised, also those that the destination is not told of. */
  readonly present: readonly Alarm[]
  readonly recent: readonly Alarm[]
  /** Whether the destination is to be told of this one: severity, silences. */
  readonly wanted: (alarm: Alarm) => boolean
  /** Whether this node speaks of this alarm, and knows enough of it to say that it is over. */
  readonly mine: (key: string, over: boolean) => boolean
}

export function noticesOf(told: Told, { present, recent, wanted, mine }: Situation): Notice[] {
  const keys = new Set(present.map(keyOf))
  const over = [...told.keys()].filter((key) => !keys.has(key) && mine(key, true)).map((key) => clearedOf(key, recent))
  const raised = present
    .filter((alarm) => told.get(keyOf(alarm)) !== alarm.stage && wanted(alarm) && mine(keyOf(alarm), false))
    .map(raisedOf)
  return [...raised, ...over].slice(0, maxNotices)
}

/** What the destination knows once it has taken these. */
export function toldWith(told: Told, notices: readonly Notice[]): Told {
  const after = new Map(told)
  for (const { status, key, stage } of notices) {
    if (status === 'raised') after.set(key, stage)
    else after.delete(key)
  }
  return after
}

function raisedOf(alarm: Alarm): Notice {
  const { condition, object, severity, detail, sinceEpochMs, stage } = alarm
  const { title, next } = catalogue[condition]
  return {
    status: 'raised',
    key: keyOf(alarm),
    condition,
    object,
    severity,
    title: title(object, detail),
    next,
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
    title: catalogue[condition].title(object, ''),
    next: '',
    sinceEpochMs: known?.sinceEpochMs ?? null,
    clearedEpochMs: known?.clearedEpochMs ?? null,
    stage: '',
  }
}

/** One line for people. */
export const inOneLine = ({ status, title }: Notice): string => (status === 'raised' ? title : `Over: ${title}`)
