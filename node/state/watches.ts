/**
 * Watches: revisions that the leader reverts if they harm traffic or are not confirmed (`../changes/guarded-apply`). A watch starts in
 * the command that makes its revision, and a rollback ends it in the command that reverts it. It holds durations, never
 * a time of day.
 */
import { watchMessages } from '../../messages/en/watch.ts'
import type { Coded } from '../../messages/message.ts'
import type { Fields } from './codec/fields.ts'

const watchLevel = 6

export const watchLimits = {
  /** Watches that are running or whose alarm is not dismissed. */
  open: 16,
  kept: 50,
  minMs: 10_000,
  maxMs: 3600_000,
  /** UTF-16 code units of a guard's plan, which is replicated. A longer one loses its quietest objects. */
  planLength: 2 * 1024 * 1024,
} as const

export const watchOutcomes = ['passed', 'not-assessed', 'confirmed', 'undone', 'rolled-back', 'blocked'] as const
export const watchStates = ['watching', ...watchOutcomes] as const

export interface WatchStart {
  /** 0: traffic is not watched. */
  readonly guardMs: number
  /** 0: no confirmation is needed. */
  readonly confirmWithinMs: number
  /** The author's role, with which the rollback is made. */
  readonly role: 'operator' | 'administrator'
  /** What to measure, with the levels before the change (`../changes/guarded-apply/plan.ts`). Emptied when the watch ends. */
  readonly plan: string
}

export interface Watch extends WatchStart, Coded<'reason'> {
  readonly revision: number
  readonly author: string
  readonly state: (typeof watchStates)[number]
  /** As last recorded by a leader. A restarted node continues from here. */
  readonly elapsedMs: number
  /** The revision that reverted it; 0: none. */
  readonly revertedBy: number
  readonly alarm: boolean
}

/** The optional fields of a configuration change. */
export interface WatchFields extends Partial<Coded<'reason'>> {
  readonly watch?: WatchStart
  /** The change rolls back this watched revision, for `reason`. It is refused if the watch has ended. */
  readonly endsWatch?: number
}

export type WatchCommand = { readonly revision: number } & (
  | { readonly kind: 'watch-progress'; readonly elapsedMs: number }
  | ({ readonly kind: 'watch-end'; readonly outcome: (typeof watchOutcomes)[number] } & Coded<'reason'>)
  | { readonly kind: 'watch-dismiss' }
)

export const isOpen = ({ state, alarm }: Watch): boolean => state === 'watching' || alarm

/** Why a revision's watch cannot be ended. */
export function notWatched(revision: number, watch: Watch | undefined): ReturnType<typeof watchMessages.none> {
  return watch === undefined
    ? watchMessages.none({ revision })
    : watchMessages.ended({ revision, reason: watch.reasonCoded ?? watch.reason })
}

// The readers throw `FormatError`.

const readReason = (fields: Fields): Coded<'reason'> => ({
  reason: fields.prose('reason'),
  ...fields.message('reasonCoded'),
})

function readStart(fields: Fields): WatchStart {
  return {
    guardMs: fields.number('guardMs'),
    confirmWithinMs: fields.number('confirmWithinMs'),
    role: fields.choice('role', ['operator', 'administrator']),
    plan: fields.text('plan', watchLimits.planLength),
  }
}

export function readWatchFields(fields: Fields, level: number): WatchFields {
  if (level < watchLevel) return {}
  if (fields.any('watch') !== undefined) return { watch: readStart(fields.fields('watch')) }
  return fields.any('endsWatch') === undefined ? {} : { endsWatch: fields.number('endsWatch'), ...readReason(fields) }
}

export function readWatchCommand(kind: WatchCommand['kind'], fields: Fields): WatchCommand {
  const revision = fields.number('revision')
  if (kind === 'watch-dismiss') return { kind, revision }
  if (kind === 'watch-progress') return { kind, revision, elapsedMs: fields.number('elapsedMs') }
  return { kind, revision, outcome: fields.choice('outcome', watchOutcomes), ...readReason(fields) }
}

/** The order of the keys is that of `machine/watched-changes.ts`, so that equal states give equal snapshots. */
export function readWatch(fields: Fields): Watch {
  return {
    ...readStart(fields),
    revision: fields.number('revision'),
    author: fields.prose('author'),
    state: fields.choice('state', watchStates),
    elapsedMs: fields.number('elapsedMs'),
    revertedBy: fields.number('revertedBy'),
    alarm: fields.flag('alarm'),
    ...readReason(fields),
  }
}
