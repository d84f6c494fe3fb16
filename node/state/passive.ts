/**
 * A passive cluster stores a restored configuration without running it, so that it can stand beside the original.
 * Entering and leaving that mode each make a revision, which nodes apply like any other.
 */
import type { AnyDocument } from '../config/schema/document.ts'
import { withListCopies, type CopyState } from './list-copies.ts'
import type { RecordStore, Records } from './records.ts'
import type { Revision } from '../config/revision/revision.ts'

/** The command level of passive restores, of `activate`, and of the table `activation`. */
export const passiveLevel = 9
const key = 'mode'

export const isPassiveIn = (activation: Records): boolean => activation.entries.get(key)?.value === 'passive'

export function setMode(activation: RecordStore, value: 'passive' | 'active', index: number): void {
  activation.write([{ key, value }], index)
}

/** Consensus, sign-ins and the route test need these. Every other section is off, including any future one. */
const keptSections: ReadonlySet<string> = new Set<keyof AnyDocument>([
  'failover',
  'console',
  'directory',
  'outboundProxy',
  'dns',
  'accessLists',
  'maps',
  'geoDatabases',
])

interface State extends Partial<CopyState> {
  readonly active: Revision
  readonly isPassive?: boolean
}

function passiveVariant(revision: Revision): Revision {
  const kept = Object.entries(revision.stored).filter(([section]) => keptSections.has(section))
  return revision.next({ haechi: 1, vips: [], pools: [], listeners: [], ...Object.fromEntries(kept) })
}

/** The revision as nodes run it. Whatever listens, announces or sends must read this one. */
export function runningRevision(state: State): Revision {
  if (state.isPassive === true) return state.active.index(passiveVariant)
  return state.records === undefined ? state.active : withListCopies(state.active, state as CopyState)
}
