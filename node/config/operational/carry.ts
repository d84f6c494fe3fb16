/** Lays operational states over another version of the document. Pure. */
import type { ConfigurationDocument } from '../schema/document.ts'
import type { StateMark } from '../schema/operational-state.ts'
import { sameValue } from '../values/compare.ts'
import { isFields, type Fields } from '../values/fields.ts'
import { isCarrier, withCarrier } from './carriers.ts'
import { followSlot, type Followed } from './follow.ts'
import { heirsOf } from './heirs.ts'
import { nameAt, valueAt } from './paths.ts'
import { isSameServer } from './pool-places.ts'
import {
  byPosition,
  isLeaving,
  isOfMember,
  settingOf,
  settingsAt,
  statesOf,
  withMarks,
  withSettings,
  type Slot,
  type State,
} from './states.ts'

const slotName = (document: ConfigurationDocument, { owner, field }: Slot): string =>
  `${nameAt(document, owner)}/${field}`

/** Another server may have got the name of one that is leaving. */
export function followState(state: State, target: ConfigurationDocument): Followed {
  const found = followSlot(state.document, state, target, state.heir)
  if (found.missing > 0 || !isLeaving(state)) return found
  const isSame = isSameServer(valueAt(state.document, state.owner) as Fields, valueAt(target, found.owner) as Fields)
  return isSame ? found : { ...found, owner: found.owner.slice(0, -1), missing: 1 }
}

/** The states, with one for each entry of `target` that has hosts of its site. */
export const forEachHeir = (states: readonly State[], target: ConfigurationDocument): State[] =>
  states.flatMap((state) => {
    const heirs = state.heir === undefined ? heirsOf(state.document, state.owner, target) : []
    return heirs.length === 0 ? state : heirs.map((heir) => ({ ...state, heir }))
  })

/** Of the states of joined sites, the stricter one stays, and then the later one. */
function outranks(a: StateMark, b: StateMark): boolean {
  const strictness = ({ state }: StateMark): number => (state === undefined ? 0 : state === 'drain' ? 1 : 2)
  return (strictness(a) - strictness(b) || a.sinceEpochMs - b.sinceEpochMs) > 0
}

/** The slot of a state in another document; undefined if that lacks its owner. */
export function slotIn(target: ConfigurationDocument, state: State): Slot | undefined {
  const { missing, ...slot } = followState(state, target)
  return missing === 0 ? slot : undefined
}

/** @param declared undefined: the owner was added for the state */
export function markAt(
  document: ConfigurationDocument,
  slot: Slot,
  { state, author, sinceEpochMs }: Omit<StateMark, 'name'>,
  declared: Fields | undefined,
): StateMark {
  const text =
    declared === undefined && (isOfMember(slot) || isCarrier(document, slot))
      ? undefined
      : JSON.stringify(declared ?? {})
  return {
    name: slotName(document, slot),
    ...(state && { state }),
    author,
    sinceEpochMs,
    ...(text && { declared: text }),
  }
}

/** `target` with these states and their marks, and no other marks. A state whose object is gone ends. Not validated. */
export function withStates(target: ConfigurationDocument, states: readonly State[]): ConfigurationDocument {
  let document = target
  const marks = new Map<string, StateMark>()
  /** What `target` has in the slots that a state of a site has taken. */
  const replaced = new Map<string, Fields | undefined>()
  for (const state of forEachHeir(states, target).toSorted(byPosition)) {
    const { owner, field, missing } = followState(state, document)
    const isFound = missing === 0
    const placed = isFound ? { document, owner } : missing === 1 ? withCarrier(document, owner, state) : undefined
    if (placed === undefined) continue
    const slot = { owner: placed.owner, field }
    const name = slotName(placed.document, slot)
    if (state.heir !== undefined && replaced.has(name)) {
      if (!outranks(state.mark, marks.get(name)!)) continue
      document = withSettings(document, slot, updatedSettings(state, replaced.get(name)))
      marks.set(name, markAt(document, slot, state.mark, replaced.get(name)))
      continue
    }
    const own = isFound ? settingsAt(document, slot) : undefined
    // A client that has read the active document sends the state back with it.
    const isEchoed = sameValue(own, state.settings)
    // A server that is declared again returns to service.
    if (isFound && !isEchoed && isLeaving(state)) continue
    const declared = isEchoed ? state.declared : own
    if (state.mark.state === undefined && !isEchoed && !sameValue(declared ?? {}, state.declared ?? {})) continue
    if (!isEchoed) document = withSettings(placed.document, slot, updatedSettings(state, declared))
    marks.set(name, markAt(document, slot, state.mark, declared))
    replaced.set(name, declared)
  }
  return withMarks(document, [...marks.values()])
}

/** The state with what has changed beside its switch, such as the text of a maintenance page. */
function updatedSettings({ field: slotField, settings, declared }: State, next: Fields | undefined): Fields {
  const field = settingOf(slotField)
  const [value, was = {}, now] = [settings[field], declared?.[field], next?.[field]]
  if (!isFields(value) || !isFields(was) || !isFields(now)) return settings
  const isEmpty = (one: unknown): boolean => !one || sameValue(one, [])
  const changed = Object.entries(now).filter(
    ([key, one]) => key !== 'enabled' && !sameValue(one, was[key]) && (key in was || !isEmpty(one)),
  )
  return { [field]: { ...value, ...Object.fromEntries(changed) } }
}

/**
 * A three-way merge of states: those of `current`, with what `changed` has set or ended since `base`.
 * `added` are the ones that it has set.
 */
export function mergedStates(
  base: ConfigurationDocument,
  changed: ConfigurationDocument,
  current: ConfigurationDocument,
): { readonly states: readonly State[]; readonly added: readonly State[] } {
  const nameIn = (target: ConfigurationDocument, state: State): string => {
    const slot = slotIn(target, state)
    return slot === undefined ? state.mark.name : slotName(target, slot)
  }
  const mine = new Map(statesOf(changed).map((state) => [state.mark.name, state]))
  const isSameAct = (a: State, b: State | undefined): boolean =>
    a.mark.sinceEpochMs === b?.mark.sinceEpochMs && a.mark.state === b.mark.state
  const replaced = new Set<string>()
  for (const state of statesOf(base)) {
    const name = nameIn(changed, state)
    if (isSameAct(state, mine.get(name))) mine.delete(name)
    else replaced.add(nameIn(current, state))
  }
  const added = [...mine.values()]
  for (const state of added) replaced.add(nameIn(current, state))
  return { states: [...statesOf(current).filter(({ mark }) => !replaced.has(mark.name)), ...added], added }
}
