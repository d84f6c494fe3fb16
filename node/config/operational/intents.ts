/** What each kind of writer does to the operational states of the document that it has read. Pure. */
import type { ConfigurationDocument } from '../schema/document.ts'
import type { StateMark } from '../schema/operational-state.ts'
import { sameValue } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { isCarrier } from './carriers.ts'
import { markAt, slotIn, withStates } from './carry.ts'
import { follow } from './follow.ts'
import { findSlots, hasDefault, kindOf, switchOf, switchPath, type SlotValue } from './slots.ts'
import { declaredDocument, settingsAt, statesOf, withMarks, type Slot, type State } from './states.ts'

type Stamp = Pick<StateMark, 'author' | 'sinceEpochMs'>

export type Intent =
  /** The document is the one that was read, with edits. The states that they set are operational. */
  | ({ readonly kind: 'edit' } & Stamp)
  /** The document was written without regard to the cluster. `explicit` comes from `explicitDefaults`. */
  | { readonly kind: 'file'; readonly explicit?: readonly string[] | undefined }
  /** The document is an earlier revision or a backup. */
  | { readonly kind: 'rollback' }

/** `draft` as the successor of `origin`, with the states and marks that it then has. Not validated. */
export function withIntent(
  draft: ConfigurationDocument,
  origin: ConfigurationDocument,
  intent: Intent,
): ConfigurationDocument {
  if (intent.kind === 'edit') {
    const marks = marksAfterEdit(draft, origin, intent)
    return withMarks(draft, [...marks, ...sideCopies(draft, origin, marks)])
  }
  if (intent.kind === 'file') return withStates(draft, unopposedStates(draft, origin, new Set(intent.explicit)))
  // A new cluster takes over the states of a backup, and an object that returns brings its own.
  const isEmpty = origin.pools.length + origin.listeners.length === 0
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
  const states = statesOf(origin)
  if (states.length === 0) return []
  const bySlot = statesBySlot(states, file)
  const opposing = findSlots(file, (slot) => {
    const state = bySlot.get(idOf(slot))
    if (state === undefined || sameValue(settingsAt(file, slot), state.settings)) return false
    if (hasDefault(slot) && !explicit.has(switchPath(slot).join('/'))) return false
    // `enabled: false` is the only way to declare a maintenance page for later, so it counts only when it is new.
    return !(isFields(slot.value) && !switchOf(slot.value) && switchOf(state.declared?.[slot.field]) === false)
  })
  const ended = new Set(opposing.map((slot) => bySlot.get(idOf(slot))))
  return states.filter((state) => !ended.has(state))
}

function marksAfterEdit(draft: ConfigurationDocument, origin: ConfigurationDocument, stamp: Stamp): StateMark[] {
  const bySlot = statesBySlot(statesOf(origin), draft)
  const slots = findSlots(draft, (slot) => kindOf(slot) !== undefined || (bySlot.size > 0 && bySlot.has(idOf(slot))))
  return slots.flatMap((slot) => {
    const [old, settings, state] = [bySlot.get(idOf(slot)), settingsAt(draft, slot), kindOf(slot)]
    const mark = (declared: Fields | undefined): StateMark =>
      markAt(draft, slot, { ...stamp, ...(state && { state }) }, declared)
    if (old === undefined) return firstMark(draft, origin, slot, mark)
    if (sameValue(settings, old.settings)) return markAt(draft, slot, old.mark, old.declared)
    if (sameValue(settings, old.declared)) return []
    // A maintenance page that stays for the next time is no drift either.
    const isRemnant =
      old.mark.state !== undefined &&
      isFields(slot.value) &&
      !switchOf(slot.value) &&
      !switchOf(old.declared?.[slot.field])
    return state !== undefined || isRemnant ? mark(old.declared) : []
  })
}

/** The mark for a state that had none, if this edit has switched it on. */
function firstMark(
  draft: ConfigurationDocument,
  origin: ConfigurationDocument,
  slot: SlotValue,
  mark: (declared: Fields | undefined) => StateMark,
): StateMark | [] {
  const { owner, field, value, schema } = slot
  const former = follow(draft, owner, origin)
  if (former.length === owner.length) {
    const before = settingsAt(origin, { owner: former, field })
    return switchOf(before[field]) === switchOf(value) ? [] : mark(before)
  }
  if (isCarrier(draft, slot)) return mark(undefined)
  // Other new objects, such as imported ones, declare their states. A member that joins a pool waits for a command.
  return former.length === owner.length - 1 && former.at(-1) === 'members' ? mark({ [field]: schema.default }) : []
}

/** Marks the copies without a maintenance that keep other sites open beside a route that has one. */
function sideCopies(
  draft: ConfigurationDocument,
  origin: ConfigurationDocument,
  marks: readonly StateMark[],
): StateMark[] {
  const closed = marks.filter(({ name, state }) => state === 'maintenance' && name.includes('/routes/'))
  if (closed.length === 0) return []
  const known = new Map(origin.operationalState?.map((mark) => [mark.name, mark]))
  return draft.listeners.flatMap(({ name: listener, routes }, index) => {
    const own = closed.filter(({ name }) => name.startsWith(`listeners/${listener}/`))
    if (own.length === 0) return []
    const started = own.find((mark) => known.get(mark.name)?.sinceEpochMs !== mark.sinceEpochMs)
    const former = new Set(origin.listeners.find(({ name }) => name === listener)?.routes.map(({ name }) => name))
    return routes.flatMap(({ name, maintenance }, at) => {
      const old = known.get(`listeners/${listener}/routes/${name}/maintenance`)
      const stamp = former.has(name) ? old?.declared === undefined && old : started
      const slot = { owner: ['listeners', index, 'routes', at], field: 'maintenance' }
      if (!stamp || maintenance !== undefined || !isCarrier(draft, slot)) return []
      return markAt(draft, slot, without(stamp, 'state'), undefined)
    })
  })
}
