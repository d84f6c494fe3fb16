/** Looking for entries of the audit log. Pure. */
import { inWords } from './audit-content.ts'
import type { AuditReader } from './audit-follower.ts'
import type { AuditEntry } from './types.ts'

/** What is absent does not matter. */
export interface AuditFilter {
  /** Name of the user. */
  readonly who?: string
  /** An action, or the first part of several: `config` is `config.apply` and `config.rollback`. */
  readonly action?: string
  /** Words that all occur, wherever in the entry and however they are written. */
  readonly text?: string
  /** Milliseconds since the epoch; from this instant on, and before that one. */
  readonly since?: number
  readonly until?: number
}

/** Entries as people read them. */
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
 * All matching entries, newest first, in pieces that may be empty: between two of them the caller can do something else.
 * @param before only those with a smaller index
 */
export function* searchAudit(
  state: AuditReader,
  filter: AuditFilter,
  before?: number,
): Generator<readonly AuditEntry[]> {
  const matches = auditMatcher(filter)
  for (let from = before; ;) {
    const page = state.audit(from, pageSize)
    yield page.map(inWords).filter(matches)
    if (page.length < pageSize) return
    from = page.at(-1)!.index
  }
}

const columns = ['time', 'who', 'from', 'node', 'action', 'detail', 'revision', 'entry'] as const

export const csvHead = `${columns.join(',')}\r\n`

/** RFC 4180. */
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
  return `${cells.map(cell).join(',')}\r\n`
}

function cell(value: string | number): string {
  const text = String(value)
  // Spreadsheets take what begins like this for a formula, and some of it was written by strangers.
  const safe = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe
}
