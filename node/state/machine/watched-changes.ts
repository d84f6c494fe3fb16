/** The commands that start and end watches (`../watches.ts`). */
import { watchMessages } from '../../../messages/en/watch.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { sentences } from '../../../messages/en/common.ts'
import { formatDuration } from '../../config/values/duration.ts'
import { done, storedAt, verdict } from '../audit-content.ts'
import type { CommandOf } from '../encoding/command.ts'
import type { Parts } from '../encoding/snapshot.ts'
import type { Applied } from '../types.ts'
import { isOpen, notWatched, watchLimits, type Watch, type WatchCommand, type WatchStart } from '../watches.ts'
import type { Configuration } from './configuration.ts'

type WatchParts = Pick<Parts, 'watches'>
type Change = CommandOf<'config-apply' | 'config-edit'>

/** Applies a configuration change together with the start or end of its watch, or neither. */
export function applyChange(parts: WatchParts, configuration: Configuration, command: Change): Applied {
  if (command.watch !== undefined) return start(parts, configuration, command, command.watch)
  if (command.endsWatch === undefined) return configuration.apply(command)
  const watch = parts.watches.find(({ revision }) => revision === command.endsWatch)
  if (watch?.state !== 'watching') return verdict('not-found', notWatched(command.endsWatch, watch))
  const applied = configuration.apply(command)
  if (applied.audit === undefined) return applied
  const reason = coded('reason', storedAt({ reason: '', ...command }, 'reason'))
  update(parts, watch, { state: 'rolled-back', plan: '', revertedBy: configuration.revision, alarm: true, ...reason })
  return { ...applied, audit: { ...applied.audit, action: 'config.watch.rolled-back' } }
}

function start(parts: WatchParts, configuration: Configuration, command: Change, settings: WatchStart): Applied {
  const author = command.actor.name
  // An author who tries again has seen the last rollback.
  const others = parts.watches.map((one) =>
    one.state === 'rolled-back' && one.author === author ? { ...one, alarm: false } : one,
  )
  if (others.filter(isOpen).length >= watchLimits.open)
    return verdict('invalid', watchMessages.tooMany({ limit: watchLimits.open }))
  const candidate = configuration.candidate(command)
  if (!candidate.ok) return candidate.rejection
  const applied = configuration.replace(candidate, command, headingOf(settings))
  if (applied.audit === undefined) return applied
  const { revision } = configuration
  const dropped = others.length < watchLimits.kept ? undefined : others.findLast((one) => !isOpen(one))
  parts.watches = [
    { ...settings, revision, author, state: 'watching', elapsedMs: 0, revertedBy: 0, alarm: false, reason: '' },
    ...others.filter((one) => one !== dropped),
  ]
  return applied
}

function headingOf({ guardMs, confirmWithinMs }: WatchStart): Message {
  return sentences([
    guardMs === 0 ? '' : watchMessages.guardedFor({ duration: formatDuration(guardMs) }),
    confirmWithinMs === 0 ? '' : watchMessages.confirmWithin({ duration: formatDuration(confirmWithinMs) }),
  ])
}

export function applyWatchCommand(parts: WatchParts, command: WatchCommand): Applied {
  const { revision } = command
  const watch = parts.watches.find((one) => one.revision === revision)
  if (command.kind === 'watch-dismiss') {
    if (watch?.alarm !== true) return verdict('not-found', watchMessages.noAlarm({ revision }))
    update(parts, watch, { alarm: false })
    return done('config.watch.dismiss', watchMessages.dismissed({ revision }), { revision })
  }
  if (watch?.state !== 'watching') return verdict('not-found', notWatched(revision, watch))
  if (command.kind === 'watch-progress') {
    update(parts, watch, { elapsedMs: Math.max(watch.elapsedMs, command.elapsedMs) })
    return verdict('ok', '')
  }
  const { outcome } = command
  const reason = storedAt(command, 'reason')
  update(parts, watch, { state: outcome, plan: '', alarm: outcome === 'blocked', ...coded('reason', reason) })
  return done(`config.watch.${outcome}`, reason, { revision })
}

function update(parts: WatchParts, watch: Watch, fields: Partial<Watch>): void {
  parts.watches = parts.watches.map((one) => (one === watch ? { ...one, ...fields } : one))
}
