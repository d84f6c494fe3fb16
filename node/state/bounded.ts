/** The parts of the state that grow with use, each with its bound. The bounds are part of the state machine: every node
 *  drops the same entries at the same index. */
import type { Message } from '../../messages/message.ts'
import { sha256Hex } from '../config/values/sha256.ts'
import type { AuditEntry, OutcomeCode } from './types.ts'

export const stateLimits = {
  /** Command ids remembered; session batches have as many of their own, so that a flood of them forgets no others. */
  commandIds: 10_000,
  auditEntries: 50_000,
  /** Texts of all audit entries, UTF-16 code units. */
  auditCharacters: 32 * 1024 * 1024,
  /** Messages of audit entries as JSON, UTF-16 code units: all together, and each. */
  auditMessagesCharacters: 32 * 1024 * 1024,
  auditMessageCharacters: 64 * 1024,
  sessions: 1_000_000,
  users: 1000,
  tokens: 1000,
  apiTokens: 5000,
  apiTokensOfUser: 100,
  certificates: 5000,
  /** Of one certificate: chain, sealed key, revocations. */
  certificateBytes: 256 * 1024,
  certificatesBytes: 48 * 1024 * 1024,
  /** Previous versions of certificates, together. */
  replacedCertificatesBytes: 16 * 1024 * 1024,
  /** Scheduled changes, and the texts of their documents together, UTF-16 code units. */
  schedules: 100,
  scheduleCharacters: 8 * 1024 * 1024,
} as const

/** What became of a command. */
export interface Fate {
  readonly index: number
  readonly code: OutcomeCode
}

/** The last commands, so that one that was proposed twice is applied once. */
export class CommandIds {
  readonly #limit: number
  readonly #fates = new Map<string, Fate>()

  constructor(limit: number) {
    this.#limit = limit
  }

  get(id: string): Fate | undefined {
    return this.#fates.get(id)
  }

  add(id: string, fate: Fate): void {
    this.#fates.set(id, fate)
    if (this.#fates.size > this.#limit) this.#fates.delete(this.#fates.keys().next().value!)
  }

  /** Those whose ids begin so. */
  beginningWith(prefix: string): [string, Fate][] {
    const found: [string, Fate][] = []
    for (const entry of this.#fates) if (entry[0].startsWith(prefix)) found.push(entry)
    return found
  }

  /** Oldest first. */
  entries(): [string, Fate][] {
    return [...this.#fates]
  }
}

/**
 * The newest audit entries, and a digest over all there ever were: each digest covers the one before, so that equal
 * digests mean equal logs from the first entry on, dropped ones included.
 */
export class AuditLog {
  /** Dropped entries are undone in the array only now and then: copying it for each would cost more than the entry. */
  #entries: AuditEntry[] = []
  #dropped = 0
  #characters = 0
  #digest: string
  #total: number

  constructor(digest = '', total = 0) {
    this.#digest = digest
    this.#total = total
  }

  get digest(): string {
    return this.#digest
  }

  /** Entries ever added, dropped ones included. */
  get total(): number {
    return this.#total
  }

  add(entry: AuditEntry): void {
    this.#digest = sha256Hex(new TextEncoder().encode(`${this.#digest}\n${JSON.stringify(entry)}`))
    this.#total++
    this.restore(entry)
    while (this.#excessive()) this.#characters -= charactersOf(this.#entries[this.#dropped++]!)
    if (this.#dropped > 4096) {
      this.#entries = this.#entries.slice(this.#dropped)
      this.#dropped = 0
    }
  }

  #excessive(): boolean {
    const kept = this.#entries.length - this.#dropped
    return kept > stateLimits.auditEntries || (this.#characters > stateLimits.auditCharacters && kept > 1)
  }

  /** Puts back an entry that the digest covers already. */
  restore(entry: AuditEntry): void {
    this.#entries.push(entry)
    this.#characters += charactersOf(entry)
  }

  /** Oldest first. */
  entries(): readonly AuditEntry[] {
    return this.#entries.slice(this.#dropped)
  }

  /** At most `limit` entries, newest first; with an index below `before` when it is given. */
  page(before: number | undefined, limit: number): AuditEntry[] {
    const found: AuditEntry[] = []
    for (let at = this.#entries.length - 1; at >= this.#dropped && found.length < limit; at--) {
      const entry = this.#entries[at]!
      if (before === undefined || entry.index < before) found.push(entry)
    }
    return found
  }
}

function charactersOf({ action, detail, actor }: AuditEntry): number {
  return action.length + detail.length + actor.name.length + actor.from.length + actor.node.length + 64
}

/**
 * The details of the newest audit entries as messages, by index. They are kept apart from the entries and outside the digest,
 * because codes may change between releases. An entry without a message is shown as recorded.
 */
export class AuditMessages {
  readonly #kept = new Map<number, { readonly json: string; readonly isStored: boolean }>()
  #characters = 0

  get(index: number): Message | undefined {
    const kept = this.#kept.get(index)
    return kept === undefined ? undefined : (JSON.parse(kept.json) as Message)
  }

  /** `isStored`: it goes into snapshots. Otherwise it is only cached on this node. */
  add(index: number, json: string, isStored: boolean): void {
    if (json.length > stateLimits.auditMessageCharacters) return
    this.#kept.set(index, { json, isStored })
    this.#characters += json.length
    while (this.#kept.size > stateLimits.auditEntries || this.#characters > stateLimits.auditMessagesCharacters) {
      const [oldest, dropped] = this.#kept.entries().next().value!
      this.#kept.delete(oldest)
      this.#characters -= dropped.json.length
    }
  }

  /** Index and JSON, oldest first. */
  stored(): [number, string][] {
    const found: [number, string][] = []
    for (const [index, { json, isStored }] of this.#kept) if (isStored) found.push([index, json])
    return found
  }
}
