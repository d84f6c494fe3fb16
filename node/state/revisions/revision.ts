/** A read-only revision, whose document is loaded on demand. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { RevisionMeta } from './history-records.ts'
import type { HistoryEntry } from '../types.ts'

export class StoredRevision implements HistoryEntry {
  readonly revision: number
  readonly author: string
  readonly from: string
  readonly atEpochMs: number
  readonly comment: string
  readonly rolledBackTo: number | null
  readonly hash: string
  declare readonly manager?: string
  readonly #read: () => ConfigurationDocument

  constructor(meta: RevisionMeta, read: () => ConfigurationDocument) {
    this.revision = meta.revision
    this.author = meta.author
    this.from = meta.from
    this.atEpochMs = meta.atEpochMs
    this.comment = meta.comment
    this.rolledBackTo = meta.rolledBackTo
    this.hash = meta.hash
    if (meta.manager !== undefined) this.manager = meta.manager
    this.#read = read
  }

  get document(): ConfigurationDocument {
    return this.#read()
  }
}
