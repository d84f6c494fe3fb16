/**
 * A change of the configuration as the characters in which its canonical text differs from that of the revision before. A document
 * with thousands of members has half a megabyte, and a change of it a few bytes: the log, the network and every node have that much less to do.
 */
import { clusterMessages } from '../../messages/en/cluster.ts'
import { coded } from '../../messages/message.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { parseSharing } from '../config/parts.ts'
import type { Steps } from '../slices/steps.ts'
import { checkSteps, type CheckResult } from '../config/validate.ts'
import { spliceBetween } from './history.ts'
import type { Command } from './types.ts'

/** Level of commands from which on there are edits. */
export const editLevel = 2

/** A longer document always travels as an edit: as text it is decoded many times faster than as MessagePack. */
const alwaysEditLength = 256 * 1024

type Whole = Omit<Extract<Command, { kind: 'config-apply' }>, 'id' | 'atEpochMs'>
type Edit = Omit<Extract<Command, { kind: 'config-edit' }>, 'id' | 'atEpochMs'>

/**
 * The same change as an edit of `text`, the canonical one of the revision that it expects; itself where that says no less.
 * What has half a surrogate pair stays whole: commands repair those.
 * @param next canonical text of the change's document
 */
export function editOf(change: Whole, text: string, next: string): Whole | Edit {
  if (next.includes('\\ud')) return change
  const splice = spliceBetween(text, next)
  if (splice.insert.length > next.length / 2 && next.length < alwaysEditLength) return change
  const { document: _document, ...rest } = change
  return { ...rest, kind: 'config-edit', level: editLevel, splice }
}

/** Validates the JSON text of a successor of `current`. Never throws. */
export function* checkText(text: string, current: ConfigurationDocument): Steps<CheckResult> {
  let value: unknown
  try {
    value = yield* parseSharing(text, current)
  } catch {
    return { ok: false, problems: [{ field: '', ...coded('message', clusterMessages.editMismatch()) }] }
  }
  yield
  return yield* checkSteps(value, current)
}
