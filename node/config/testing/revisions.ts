/** The forms of a document, for tests and benchmarks. Each revision follows the one before it, as on a node. */
import { Revision } from '../revision/revision.ts'
import type { ConfigurationDocument, EffectiveDocument, ExpandedDocument } from '../schema/document.ts'

let latest: Revision | undefined

export const revisionOf = (stored: ConfigurationDocument): Revision =>
  (latest = latest?.next(stored) ?? new Revision(stored))

export const expandedOf = (stored: ConfigurationDocument): ExpandedDocument => revisionOf(stored).expanded

export const effectiveOf = (stored: ConfigurationDocument): EffectiveDocument => revisionOf(stored).effective
