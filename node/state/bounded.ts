/** The size limits of the replicated state, and its record of command ids. All nodes must drop the same data. */
import { BoundedMap } from '../../libc/bounded-map.ts'
import type { OutcomeCode } from './types.ts'

export const stateLimits = {
  /** Command ids kept to detect duplicates. Frequent automatic commands get a separate set, so they evict no others. */
  commandIds: 10_000,
  /** This and the next limit apply to each class of entries (`revisions/retention.ts`). */
  auditEntries: 50_000,
  /** The total length of the text of all audit entries, in UTF-16 code units. */
  auditCharacters: 32 * 1024 * 1024,
  /** The separate limits for the entries of Kubernetes controllers. */
  controllerAuditEntries: 10_000,
  controllerAuditCharacters: 8 * 1024 * 1024,
  controllerAuditMessages: 500,
  /** The length of translatable audit messages as JSON, in UTF-16 code units: the total, and that of one message. */
  auditMessagesCharacters: 32 * 1024 * 1024,
  auditMessageCharacters: 64 * 1024,
  sessions: 1_000_000,
  users: 1000,
  tokens: 1000,
  apiTokens: 5000,
  apiTokensOfUser: 100,
  certificates: 5000,
  /** The size of one certificate, including its chain and sealed key. */
  certificateBytes: 256 * 1024,
  /** An authority's revocation lists as PEM: 100,000 entries with long serial numbers, reasons and invalidity dates. */
  revocationsBytes: 12 * 1024 * 1024,
  certificatesBytes: 48 * 1024 * 1024,
  /** The total size of the previous certificate versions that are kept for rollback. */
  replacedCertificatesBytes: 16 * 1024 * 1024,
  /** The number of scheduled changes, and the total length of their documents in UTF-16 code units. */
  schedules: 100,
  scheduleCharacters: 8 * 1024 * 1024,
} as const

/** The log index and outcome of an applied command. */
export interface CommandResult {
  readonly index: number
  readonly code: OutcomeCode
}

/** The ids of the most recent commands, so that a command that is proposed twice is applied once. */
export class CommandIds {
  readonly #results: BoundedMap<string, CommandResult>

  constructor(limit: number) {
    this.#results = new BoundedMap(limit)
  }

  get(id: string): CommandResult | undefined {
    return this.#results.get(id)
  }

  add(id: string, result: CommandResult): void {
    this.#results.set(id, result)
  }

  withPrefix(prefix: string): [string, CommandResult][] {
    const found: [string, CommandResult][] = []
    for (const entry of this.#results) if (entry[0].startsWith(prefix)) found.push(entry)
    return found
  }

  /** Each remembered command id with its result, oldest first. */
  entries(): [string, CommandResult][] {
    return [...this.#results]
  }
}
