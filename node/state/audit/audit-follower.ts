/** Follows the audit log as it grows. The log is replicated, so every node sees the same entries. */
import type { AuditEntry } from '../types.ts'

/** The part of the replicated state that gives access to the audit log. */
export interface AuditReader {
  readonly auditTotal: number
  /** At most `limit` entries with an index above `after`, oldest first; only those whose action matches, if given. */
  auditSince(after: number, limit: number, actions?: RegExp): readonly AuditEntry[]
}

export class AuditFollower {
  readonly #actions: RegExp
  #total = 0
  #newest = -1

  /** @param actions those to follow. The old entries of other actions stay compressed. */
  constructor(actions: RegExp) {
    this.#actions = actions
  }

  /** Returns the entries added since the last call, oldest first. The first call returns all that are kept. */
  take(state: AuditReader): readonly AuditEntry[] {
    if (state.auditTotal === this.#total) return []
    const fresh = state.auditSince(this.#newest, Infinity, this.#actions)
    this.#total = state.auditTotal
    this.#newest = fresh.at(-1)?.index ?? this.#newest
    return fresh
  }
}
