/**
 * Sends a configuration change as an edit of the previous revision's canonical text. A document with thousands of
 * members takes half a megabyte, and a typical edit a few bytes, which saves log space, traffic and work on every node.
 */
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { coded } from '../../../messages/message.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { parseSharing } from '../../config/parts.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { checkSteps, type CheckResult } from '../../config/validate.ts'
import { spliceBetween } from '../codec/splice.ts'
import type { Command } from '../types.ts'

/** The cluster command level (replication format version) that introduced the `config-edit` command. */
export const editLevel = 2

/** A document longer than this is always sent as a text edit, which decodes many times faster than MessagePack. */
const alwaysEditLength = 256 * 1024

type Whole = Omit<Extract<Command, { kind: 'config-apply' }>, 'id' | 'atEpochMs'>
type Edit = Omit<Extract<Command, { kind: 'config-edit' }>, 'id' | 'atEpochMs'>

/**
 * Converts a change into an edit, unless that would save little. A document with a lone surrogate is always sent whole,
 * because `encodeCommand` repairs those only in plain strings.
 * @param text the canonical text of the revision that the change expects
 * @param next the canonical text of the new document
 */
export function editOf(change: Whole, text: string, next: string): Whole | Edit {
  if (next.includes('\\ud')) return change
  const splice = spliceBetween(text, next)
  if (splice.insert.length > next.length / 2 && next.length < alwaysEditLength) return change
  const { document: _document, ...rest } = change
  return { ...rest, kind: 'config-edit', level: Math.max(editLevel, change.level ?? 1), splice }
}

/** Parses and validates a new document's JSON text, reusing the unchanged parts of `current`. Never throws. */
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
