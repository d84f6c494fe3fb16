/** Reads the audit log as it grows. It is replicated: what stands in it every node knows. Pure. */
import type { AuditEntry } from './types.ts'

/** Of the replicated state, what matters here. */
export interface AuditReader {
  readonly auditTotal: number
  /** Newest first, those with an index below `before`. */
  audit(before: number | undefined, limit: number): readonly AuditEntry[]
}

const pageSize = 1000

export class AuditFollower {
  #total = 0
  #newest = -1

  /** Entries that have come since the last call, the oldest first; all that are kept at the first one. */
  take(state: AuditReader): AuditEntry[] {
    if (state.auditTotal === this.#total) return []
    const fresh: AuditEntry[] = []
    for (let page: readonly AuditEntry[] | undefined; page === undefined || page.length === pageSize;) {
      page = state.audit(fresh.at(-1)?.index, pageSize).filter(({ index }) => index > this.#newest)
      fresh.push(...page)
    }
    this.#total = state.auditTotal
    this.#newest = fresh[0]?.index ?? this.#newest
    return fresh.toReversed()
  }
}
