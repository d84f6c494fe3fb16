/** The operational states of a document, and the document without them. Pure. */
import { parseJson } from '../../base/json/parse.ts'
import type { ConfigurationDocument } from '../schema/document.ts'
import type { StateMark } from '../schema/operational-state.ts'
import { sameValue } from '../values/compare.ts'
import { isFields, without, type Fields } from '../values/fields.ts'
import { listAt, pathOf, valueAt, withValue, type Path } from './paths.ts'
import { isMemberList } from './pool-places.ts'

/** A field that can hold a state. */
export interface Slot {
  readonly owner: Path
  readonly field: string
}

export interface State extends Slot {
  readonly mark: StateMark
  /** The document in which `owner` is valid. */
  readonly document: ConfigurationDocument
  /** As `settingsAt` gives them. */
  readonly settings: Fields
  /** The same without the state. Undefined: the owner exists only for the state. */
  readonly declared: Fields | undefined
  /** The name of the entry that it goes to, if its site is split. */
  readonly heir?: string
}

/** A drain's deadline is a part of its state. */
const fieldsOf = (field: string): string[] => (field === 'state' ? [field, 'disableAt'] : [field])

/** The key of a slot's value in its settings. It stays the same when a pool moves into a site. */
export const settingOf = (field: string): string => (field === 'poolMaintenance' ? 'maintenance' : field)

export const isOfMember = ({ owner }: Slot): boolean => isMemberList(owner.slice(0, -1))

export const isOfSite = ({ owner, field }: Slot): boolean =>
  owner.length === 2 && owner[0] === 'sites' && field === 'maintenance'

/** Whether a state is that of a server which is no longer declared, and stays only to drain. */
export const isLeaving = (state: State): boolean => state.declared === undefined && isOfMember(state)

/** Whether a member is disabled, or its drain is past its deadline. */
export const isOutOfService = ({ settings }: State, nowEpochMs: number): boolean =>
  settings['state'] === 'disabled' || Date.parse(String(settings['disableAt'])) <= nowEpochMs

/** Those fields of the owner that belong to the slot. */
export function settingsAt(document: object, { owner, field }: Slot): Fields {
  const entries = Object.entries(valueAt(document, owner) as Fields)
  const own = entries.filter(([key, value]) => value !== undefined && fieldsOf(field).includes(key))
  return Object.fromEntries(own.map(([key, value]) => [settingOf(key), value]))
}

export function withSettings<Document>(document: Document, { owner, field }: Slot, settings: Fields): Document {
  const own = Object.entries(settings).map(([key, value]) => [key === settingOf(field) ? field : key, value])
  const others = without(valueAt(document, owner) as Fields, ...fieldsOf(field))
  return withValue(document, owner, { ...others, ...Object.fromEntries(own) })
}

/** Marks without an object are skipped, because a client may have edited the document. */
export function statesOf(document: ConfigurationDocument): State[] {
  return (document.operationalState ?? []).flatMap((mark) => {
    const cut = mark.name.lastIndexOf('/')
    const owner = pathOf(document, mark.name.slice(0, cut))
    const declared = mark.declared === undefined ? undefined : parseJson(mark.declared)
    const last = owner?.at(-1)
    if (owner === undefined || (typeof last !== 'number' && last !== 'canary') || !isFields(valueAt(document, owner)))
      return []
    const slot = { owner, field: mark.name.slice(cut + 1) }
    return {
      ...slot,
      mark,
      document,
      settings: settingsAt(document, slot),
      declared: isFields(declared) ? declared : undefined,
    }
  })
}

/** In the order of the document's lists. */
export function byPosition({ owner: a }: Slot, { owner: b }: Slot): number {
  const at = a.findIndex((step, depth) => step !== b[depth])
  return at < 0 ? a.length - b.length : at >= b.length || a[at]! > b[at]! ? 1 : -1
}

export const withoutMarks = (document: ConfigurationDocument): ConfigurationDocument =>
  document.operationalState === undefined ? document : without(document, 'operationalState')

export function withMarks(document: ConfigurationDocument, marks: readonly StateMark[]): ConfigurationDocument {
  if (marks.length === 0) return withoutMarks(document)
  const operationalState = marks.toSorted((a, b) => (a.name < b.name ? -1 : 1))
  return sameValue(operationalState, document.operationalState) ? document : { ...document, operationalState }
}

const declaredDocuments = new WeakMap<ConfigurationDocument, ConfigurationDocument>()

/** The document as it is without the states of operators: what an export writes, and what a file is compared with. */
export function declaredDocument(document: ConfigurationDocument): ConfigurationDocument {
  if (document.operationalState === undefined) return document
  return declaredDocuments.getOrInsertComputed(document, () => {
    const states = statesOf(document).sort(byPosition)
    const carriers = new Map(states.flatMap((one) => (one.declared ? [] : [[one.owner.join('/'), one.owner]])))
    const restored = states.reduce(
      (result, state) => (state.declared === undefined ? result : withSettings(result, state, state.declared)),
      withoutMarks(document),
    )
    // From the end, so that a removal moves no entry that is still to come.
    return [...carriers.values()].reduceRight(withoutOwner, restored)
  })
}

export function withoutOwner(document: ConfigurationDocument, owner: Path): ConfigurationDocument {
  const [path, at] = [owner.slice(0, -1), owner.at(-1) as number]
  const list = listAt(document, path).toSpliced(at, 1)
  if (list.length > 0 || path.at(-1) === 'listeners') return withValue(document, path, list)
  // A site needs a server.
  if (isMemberList(path)) return withSettings(document, { owner, field: 'state' }, { state: 'enabled' })
  return withValue(document, path, undefined)
}
