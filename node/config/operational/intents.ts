/** What each kind of writer does to the operational states of the document that it has read. Pure. */
import type { ConfigurationDocument } from '../schema/document.ts'
import type { StateMark } from '../schema/operational-state.ts'
import { sameValue } from '../values/compare.ts'
import { isFields, type Fields } from '../values/fields.ts'
import { isCarrier } from './carriers.ts'
import { followState, forEachHeir, markAt, slotIn, withStates } from './carry.ts'
import { followSlot } from './follow.ts'
import { findSlots, hasDefault, kindOf, switchOf, switchPath, type SlotValue } from './slots.ts'
import {
  declaredDocument,
  isOfMember,
  isOutOfService,
  settingOf,
  settingsAt,
  statesOf,
  withMarks,
  withoutOwner,
  type Slot,
  type State,
} from './states.ts'
import { Revision } from '../revision/revision.ts'

/** The document is the one that was read, with edits. The states that they set are operational. */
interface Edit extends Pick<StateMark, 'author' | 'sinceEpochMs'> {
  readonly kind: 'edit'
  /** The members that it drains until a deadline leave their pool: exports omit them, and after it they do not count. */
  readonly retiresServers?: boolean
}

export type Intent =
  | Edit
  /** The document was written without regard to the cluster. `explicit` comes from `explicitDefaults`. */
  | { readonly kind: 'file'; readonly explicit?: readonly string[] | undefined; readonly nowEpochMs?: number }
  /** The document is an earlier revision or a backup. */
  | { readonly kind: 'rollback' }

/** `draft` as the successor of `origin`, with the states and marks that it then has. Not validated. */
export function withIntent(
  draft: ConfigurationDocument,
  origin: ConfigurationDocument,
  intent: Intent,
): ConfigurationDocument {
  if (intent.kind === 'edit') {
    const document = withoutSpareListeners(draft, origin)
    return withMarks(document, marksAfterEdit(document, origin, intent))
  }
  if (intent.kind === 'file') {
    const states = unopposedStates(draft, origin, new Set(intent.explicit))
    return withStates(
      draft,
      states.flatMap((state) => withOmittedServer(state, draft, intent.nowEpochMs)),
    )
  }
  // A new cluster takes over the states of a backup, and an object that returns brings its own.
  const { pools, listeners } = new Revision(origin).expanded
  const isEmpty = pools.length + listeners.length === 0
  const returning = statesOf(draft).filter(
    (state) => isEmpty || (state.declared !== undefined && slotIn(origin, state) === undefined),
  )
  return withStates(declaredDocument(draft), [...statesOf(origin), ...returning])
}

const idOf = ({ owner, field }: Slot): string => `${owner.join('/')}/${field}`

/** The states of `origin` whose objects `draft` has, by their slots there. */
function statesBySlot(states: readonly State[], draft: ConfigurationDocument): Map<string, State> {
  return new Map(
    states.flatMap((state) => {
      const slot = slotIn(draft, state)
      return slot === undefined ? [] : [[idOf(slot), state]]
    }),
  )
}

/** The states about which a file does not say otherwise. */
function unopposedStates(
  file: ConfigurationDocument,
  origin: ConfigurationDocument,
  explicit: ReadonlySet<string>,
): State[] {
  const states = forEachHeir(statesOf(origin), file)
  if (states.length === 0) return []
  const bySlot = statesBySlot(states, file)
  const opposing = findSlots(file, (slot) => {
    const state = bySlot.get(idOf(slot))
    if (state === undefined || sameValue(settingsAt(file, slot), state.settings)) return false
    if (hasDefault(slot) && !explicit.has(switchPath(slot).join('/'))) return false
    // `enabled: false` is the only way to declare a maintenance page for later, so it counts only when it is new.
    return !(
      isFields(slot.value) &&
      !switchOf(slot.value) &&
      switchOf(state.declared?.[settingOf(slot.field)]) === false
    )
  })
  if (opposing.length === 0) return states
  const ended = new Set(opposing.map(idOf))
  return states.filter((state) => {
    const slot = slotIn(file, state)
    return slot === undefined || !ended.has(idOf(slot))
  })
}

/** A server that a file omits drains on until its deadline. */
function withOmittedServer(state: State, file: ConfigurationDocument, nowEpochMs: number = 0): State | [] {
  if (!isOfMember(state) || followState(state, file).missing !== 1) return state
  if (isOutOfService(state, nowEpochMs)) return []
  return state.settings['disableAt'] === undefined ? state : { ...state, declared: undefined }
}

/** Removes the listeners that were declared only for a state which an edit has ended. */
function withoutSpareListeners(draft: ConfigurationDocument, origin: ConfigurationDocument): ConfigurationDocument {
  const carried = statesOf(origin).filter(({ owner, declared }) => owner[0] === 'listeners' && declared === undefined)
  return carried.reduce((document, state) => {
    const slot = slotIn(document, state)
    if (slot === undefined || !isCarrier(document, slot)) return document
    const { enabled, ban } = document.listeners[slot.owner[1] as number]!
    return (enabled ?? ban) === undefined ? withoutOwner(document, slot.owner) : document
  }, draft)
}

function marksAfterEdit(draft: ConfigurationDocument, origin: ConfigurationDocument, edit: Edit): StateMark[] {
  const bySlot = statesBySlot(forEachHeir(statesOf(origin), draft), draft)
  const slots = findSlots(draft, (slot) => kindOf(slot) !== undefined || (bySlot.size > 0 && bySlot.has(idOf(slot))))
  return slots.flatMap((slot) => {
    const [old, settings, state] = [bySlot.get(idOf(slot)), settingsAt(draft, slot), kindOf(slot)]
    const mark = (declared: Fields | undefined): StateMark =>
      markAt(draft, slot, { ...edit, ...(state && { state }) }, declared)
    if (edit.retiresServers === true && isOfMember(slot) && hasNewDeadline(draft, origin, slot)) return mark(undefined)
    if (old === undefined) return firstMark(draft, origin, slot, mark)
    if (sameValue(settings, old.settings)) return markAt(draft, slot, old.mark, old.declared)
    if (sameValue(settings, old.declared)) return []
    // A maintenance page that stays for the next time is no drift either.
    const isRemnant =
      old.mark.state !== undefined &&
      isFields(slot.value) &&
      !switchOf(slot.value) &&
      !switchOf(old.declared?.[settingOf(slot.field)])
    return state !== undefined || isRemnant ? mark(old.declared) : []
  })
}

function hasNewDeadline(draft: ConfigurationDocument, origin: ConfigurationDocument, slot: Slot): boolean {
  const [{ disableAt }, former] = [settingsAt(draft, slot), followSlot(draft, slot, origin)]
  return disableAt !== undefined && former.missing === 0 && settingsAt(origin, former)['disableAt'] !== disableAt
}

/** The mark for a state that had none, if this edit has switched it on. */
function firstMark(
  draft: ConfigurationDocument,
  origin: ConfigurationDocument,
  slot: SlotValue,
  mark: (declared: Fields | undefined) => StateMark,
): StateMark | [] {
  const { field, value, schema } = slot
  const former = followSlot(draft, slot, origin)
  if (former.missing === 0) {
    const before = settingsAt(origin, former)
    return switchOf(before[settingOf(field)]) === switchOf(value) ? [] : mark(before)
  }
  if (isCarrier(draft, slot)) return mark(undefined)
  // Other new objects, such as imported ones, declare their states. A member that joins a pool waits for a command.
  return former.missing === 1 && isOfMember(slot) ? mark({ [field]: schema.default }) : []
}
