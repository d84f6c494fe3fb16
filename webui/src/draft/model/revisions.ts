/** The revisions of the documents that the console shows. Each follows the one before it, so an edit expands only its site. */
import { Revision } from '../../../../node/config/revision/revision.ts'
import type { ConfigurationDocument } from '../../../../node/api/contract/types.ts'

let latest: Revision | undefined

export const revisionOf = (stored: ConfigurationDocument): Revision =>
  (latest = latest?.next(stored) ?? new Revision(stored))
