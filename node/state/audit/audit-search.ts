/** Searches the audit log and exports it as CSV. */
import { csvRow } from '../../base/encodings/csv.ts'
import { withoutJson } from '../audit-content.ts'
import type { AuditEntry } from '../types.ts'

/** Search criteria for the audit log. An absent field matches every entry. */
export interface AuditFilter {
  /** The name of the user who performed the action. */
  readonly who?: string
  /** An action, or a prefix up to a dot: `config` matches `config.apply` and `config.rollback`. */
  readonly action?: string
  /** Words that must all occur somewhere in the entry, ignoring case. */
  readonly text?: string
  /** The time range in epoch milliseconds. `since` is inclusive, `until` exclusive. */
  readonly since?: number
  readonly until?: number
}

/** Returns a predicate for entries in their display form (`withoutJson`). */
export function auditMatcher({
  who,
  action,
  text = '',
  since = 0,
  until = Infinity,
}: AuditFilter): (entry: AuditEntry) => boolean {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '')
  return (entry) => {
    if (entry.atEpochMs < since || entry.atEpochMs >= until) return false
    if (who !== undefined && entry.actor.name !== who) return false
    if (action !== undefined && entry.action !== action && !entry.action.startsWith(`${action}.`)) return false
    if (words.length === 0) return true
    const all =
      `${entry.action} ${entry.actor.name} ${entry.actor.from} ${entry.actor.node} ${entry.detail}`.toLowerCase()
    return words.every((word) => all.includes(word))
  }
}

const pageSize = 1000

/**
 * Yields the matching entries, newest first, in pages that may be empty. The caller can do other work between pages.
 * @param before only entries with a smaller index
 */
export function* searchAudit(
  state: { audit(before: number | undefined, limit: number): readonly AuditEntry[] },
  filter: AuditFilter,
  before?: number,
): Generator<readonly AuditEntry[]> {
  const matches = auditMatcher(filter)
  for (let from = before; ;) {
    const page = state.audit(from, pageSize)
    yield page.map(withoutJson).filter(matches)
    if (page.length < pageSize) return
    from = page.at(-1)!.index
  }
}

const columns = ['time', 'who', 'from', 'node', 'action', 'detail', 'revision', 'entry'] as const

export const csvHead = `${columns.join(',')}\r\n`

/** Formats an audit entry as one CSV line (RFC 4180). */
export function csvLine({ atEpochMs, actor, action, detail, revision, index }: AuditEntry): string {
  const cells = [
    new Date(atEpochMs).toISOString(),
    actor.name,
    actor.from,
    actor.node,
    action,
    detail,
    revision ?? '',
    index,
  ]
  return csvRow(cells)
}
