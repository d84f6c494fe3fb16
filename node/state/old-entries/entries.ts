/**
 * Up to command level 10, an entry holds a document, an edit or the number of a revision, and each node works out the
 * text to store and the lines of the audit log. This file must keep giving the results that releases up to 0.7.0 gave:
 * nodes take their snapshots at different points, so some replay these entries while others have their results.
 */
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { withKeptManaged } from '../../config/change/managed.ts'
import { parseSharing } from '../../config/parts.ts'
import { canonicalText } from '../../config/schema/canonical.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { isFields } from '../../config/values/fields.ts'
import { applySplice, type Splice } from '../codec/splice.ts'
import { changesOf } from '../revisions/proposed.ts'
import { completeOld } from './complete.ts'
import type { Revision } from '../../config/revision/revision.ts'

export type OldContent = { readonly document: unknown } | { readonly splice: Splice } | { readonly toRevision: number }

export interface Stored {
  readonly level: number
  /** The text of the active revision, or of a given one. */
  text(revision?: number): string
  /** The loaded document, whose parts are shared instead of parsed. */
  readonly known: Revision
}

export type OldResult =
  | { readonly text: string; readonly changes: readonly Message[] }
  /** The entry was committed, and then rejected by every node. */
  | { readonly rejection: Message }

export function* oldResultOf(content: OldContent, { level, text, known }: Stored): Steps<OldResult> {
  function* parse(json: string): Steps<ConfigurationDocument> {
    return (yield* parseSharing(json, known.stored)) as ConfigurationDocument
  }
  const active = (yield* completeOld(yield* parse(text() || '{}'))).value as ConfigurationDocument
  let value: unknown
  if ('document' in content) value = content.document
  else if ('toRevision' in content) value = withKeptManaged(yield* parse(text(content.toRevision)), active)
  else {
    try {
      value = yield* parse(applySplice(text(), content.splice))
    } catch {
      return { rejection: clusterMessages.editMismatch() }
    }
  }
  const completed = yield* completeOld(value)
  if (!isFields(completed.value) || completed.level === Infinity) return { rejection: clusterMessages.unknownFormat() }
  if (completed.level > level)
    return { rejection: clusterMessages.needsLevel({ level: completed.level, current: level }) }
  const document = completed.value as ConfigurationDocument
  yield
  const result = canonicalText(document)
  // Secrets were sealed after the validation, which made them longer.
  const [count, max] = [Buffer.byteLength(result), (level < 6 ? 8 : 12) * 1024 * 1024]
  if (count > max) return { rejection: rulesMessages.documentTooLarge({ max, count }) }
  return { text: result, changes: changesOf(active, document) }
}

/** Releases up to 0.4.0 (level 7) merged a scheduled change with later revisions, and left its validation to the log. */
export const isUnvalidated = (kind: string, level: number): boolean => kind === 'schedule-apply' && level <= 7
