/** Scheduled changes in a backup. A backup has only the active revision, so each change is rebased on that. */
import { hash } from 'node:crypto'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { restoreMessages } from '../../../messages/en/restore.ts'
import { coded, messageAt, type Message } from '../../../messages/message.ts'
import { received } from '../../../messages/received.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { keepManaged } from '../../config/change/managed.ts'
import { mergeDocuments } from '../../config/change/rebase.ts'
import { loadSteps } from '../../config/load.ts'
import { migrate, storedForm } from '../../config/format/migrate.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { checkSteps } from '../../config/validate.ts'
import { stateLimits } from '../../state/bounded.ts'
import { Fields } from '../../state/codec/fields.ts'
import { readActor } from '../../state/encoding/command.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import { instantText, readAccept, readDue, readScheduleId, Schedules } from '../../state/revisions/schedules.ts'
import type { Schedule } from '../../state/types.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** Its document has secrets in clear, and is not validated. */
export type SavedSchedule = Omit<Schedule, 'text' | 'hash' | 'baseRevision'> & { readonly document: unknown }
type Transform = (document: ConfigurationDocument) => ConfigurationDocument

/** `open` decrypts the secrets of a document. A change that cannot be rebased on `active` is saved as refused. */
export function* schedulesToSave(
  schedules: readonly Schedule[],
  active: Revision,
  history: Pick<ClusterState, 'findRevision'>,
  open: Transform,
): Steps<SavedSchedule[]> {
  const saved: SavedSchedule[] = []
  // Rebasing can enlarge every document, and a backup must stay small enough to be read.
  let room = 2 * stateLimits.scheduleCharacters
  for (const { text, hash: _hash, baseRevision, ...schedule } of schedules) {
    const loaded = yield* loadSteps(text, active)
    const planned = loaded.ok ? loaded.document : (migrate(JSON.parse(text)) as ConfigurationDocument)
    const base = room > 0 ? history.findRevision(baseRevision)?.document : undefined
    yield
    const merged = base && mergeDocuments(base, planned, active.stored)
    const checked = merged && (yield* checkSteps(merged.document, active))
    const result = checked?.ok === true ? keepManaged(checked.document, active) : undefined
    const document = result?.ok === true ? result.document : planned
    const isRebased = result?.ok === true && merged?.conflicts.length === 0
    yield
    room -= canonicalText(document).length
    const refusal = isRebased || schedule.refusal !== '' ? {} : coded('refusal', restoreMessages.notRebased())
    saved.push({ ...schedule, ...refusal, document: open(document) })
  }
  return saved
}

/** Backups of older versions have none. Throws `FormatError`. */
export function readSavedSchedules(backup: Fields): SavedSchedule[] {
  if (backup.any('schedules') === undefined) return []
  return backup.list('schedules', stateLimits.schedules).map((item) => {
    const fields = new Fields(item, 'schedule')
    return {
      id: readScheduleId(fields, 'id'),
      actor: readActor(fields.fields('actor')),
      atEpochMs: fields.number('atEpochMs'),
      dueEpochMs: readDue(fields),
      comment: fields.prose('comment'),
      ...readAccept(fields),
      ...received('refusal', fields.prose('refusal'), fields.any('refusalCoded')),
      document: fields.any('document'),
    }
  })
}

interface ScheduleTarget {
  readonly present: readonly Schedule[]
  /** The document after the restore. */
  readonly revision: Revision
  readonly seal: Transform
  /** The cluster may have nodes of the last release. */
  readonly isUpgrading: boolean
  readonly nowEpochMs: number
  /** What is left of the restore's log entry. */
  readonly roomBytes: number
  /** Why the author could not make the change after the restore. */
  readonly denialOf: (schedule: SavedSchedule) => Message | undefined
}

interface SchedulesPlan {
  readonly schedules: Schedule[]
  readonly added: Message[]
  readonly leftOut: Message[]
}

/** The missing schedules. One that is overdue or has lost its author is stored as refused, so it never runs. */
export function* planSchedules(saved: readonly SavedSchedule[], target: ScheduleTarget): Steps<SchedulesPlan> {
  const plan: SchedulesPlan = { schedules: [], added: [], leftOut: [] }
  const store = new Schedules(target.present)
  let { roomBytes } = target
  for (const one of saved.filter(({ id }) => store.get(id) === undefined)) {
    const name = one.comment === '' ? one.id : `${one.id} (${one.comment.slice(0, 80)})`
    const report = (cause: Message | string): number =>
      plan.leftOut.push(restoreMessages.scheduleStopped({ name, cause }))
    const schedule = yield* restoredSchedule(one, target)
    if (schedule === undefined) {
      report(restoreMessages.scheduleInvalid())
      continue
    }
    const bytes = Buffer.byteLength(schedule.text)
    const noRoom = bytes > roomBytes ? clusterMessages.schedulesTooLarge() : store.refusal(schedule)
    const cause = noRoom ?? messageAt(schedule, 'refusal')
    if (cause !== '') report(cause)
    if (noRoom !== undefined) continue
    roomBytes -= bytes
    store.put(schedule)
    plan.schedules.push(schedule)
    const time = instantText(schedule.dueEpochMs)
    plan.added.push(cause === '' ? restoreMessages.schedule({ name, time }) : restoreMessages.refusedSchedule({ name }))
  }
  return plan
}

/** Undefined if its document is not valid. */
function* restoredSchedule(saved: SavedSchedule, target: ScheduleTarget): Steps<Schedule | undefined> {
  const { document, ...rest } = saved
  const checked = yield* checkSteps(migrate(document), target.revision)
  if (!checked.ok) return undefined
  yield
  const text = canonicalText(storedForm(target.seal(checked.document), target.isUpgrading))
  const obstacle = saved.dueEpochMs <= target.nowEpochMs ? restoreMessages.overdue() : target.denialOf(saved)
  return {
    ...rest,
    ...(saved.refusal === '' && coded('refusal', obstacle)),
    baseRevision: 0,
    text,
    hash: hash('sha256', text),
  }
}
