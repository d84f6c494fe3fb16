/** The audit log, and the translatable messages of its entries. Each class of entries (`../revisions/retention.ts`) has a list. */
import type { Message } from '../../../messages/message.ts'
import { sha256Hex } from '../../config/values/sha256.ts'
import { stateLimits } from '../bounded.ts'
import { FormatError } from '../codec/msgpack.ts'
import { merged, PackedList, type ItemKind } from '../codec/packed-list.ts'
import type { StoredText } from '../codec/stored-text.ts'
import { separateLimitsLevel } from '../revisions/controller-changes.ts'
import { messageLevel } from '../level.ts'
import { auditClasses, auditClassOf, packedHistoryLevel, type AuditClass } from '../revisions/retention.ts'
import type { AuditEntry } from '../types.ts'

type Lists<Item extends { readonly index: number }> = ReadonlyMap<AuditClass, PackedList<Item>>

function emptyLists<Item extends { readonly index: number }>(kind: ItemKind<Item>): Lists<Item> {
  return new Map(auditClasses.map((name) => [name, new PackedList(kind)]))
}

/** Drops the oldest items of these lists until they fit into the limits together. The newest always stays. */
function trim(lists: readonly PackedList<{ readonly index: number }>[], maxLength: number, maxSize: number): void {
  const total = (of: 'length' | 'size'): number => lists.reduce((sum, list) => sum + list[of], 0)
  while (total('length') > maxLength || (total('size') > maxSize && total('length') > 1))
    lists.reduce((a, b) => (b.oldestIndex < a.oldestIndex ? b : a)).dropOldest()
}

function oldestFirst<Item extends { readonly index: number }>(
  lists: Lists<Item>,
  after: number,
  tags?: RegExp,
): Generator<Item, void> {
  const sequences = [...lists.values()].map((list) => list.after(after, tags))
  return merged(sequences, 1)
}

function firstOf<Item>(items: Iterator<Item, void>, limit: number): Item[] {
  const first: Item[] = []
  for (let next; first.length < limit && (next = items.next()).done !== true;) first.push(next.value)
  return first
}

/** Snapshot records that later changes do not affect. */
function recordsOf(lists: Lists<{ readonly index: number }>, tag: string): Iterable<unknown[]> {
  const copies = [...lists].map(([name, list]) => [name, list.copy()] as const)
  return {
    *[Symbol.iterator]() {
      for (const [name, list] of copies) for (const record of list.records()) yield [tag, name, ...record]
    },
  }
}

function restoreList(lists: Lists<{ readonly index: number }>, [name, ...record]: readonly unknown[]): void {
  const list = lists.get(name as AuditClass)
  if (list === undefined) throw new FormatError(`the class of audit entries ${String(name)} is not known`)
  list.restore(record)
}

const entryKind: ItemKind<AuditEntry> = {
  sizeOf: ({ action, detail, actor }) =>
    action.length + detail.length + actor.name.length + actor.from.length + actor.node.length + 64,
  tagOf: ({ action }) => action,
}

/**
 * The newest audit entries, and a hash chain over all entries ever added. Equal digests therefore mean equal logs from
 * the first entry on, including dropped entries.
 */
export class AuditLog {
  readonly #lists = emptyLists(entryKind)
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

  get texts(): StoredText[] {
    return [...this.#lists.values()].flatMap(({ texts }) => texts)
  }

  /** @param level the cluster's command level, which decides the classes that share their limits */
  add(entry: AuditEntry, level = 1): void {
    this.#digest = sha256Hex(new TextEncoder().encode(`${this.#digest}\n${JSON.stringify(entry)}`))
    this.#total++
    this.restore(entry)
    const { auditEntries, auditCharacters, controllerAuditEntries, controllerAuditCharacters } = stateLimits
    const controller = this.#lists.get('controller')!
    const all = [...this.#lists.values()]
    if (level < separateLimitsLevel) return trim(all, auditEntries, auditCharacters)
    trim([controller], controllerAuditEntries, controllerAuditCharacters)
    const others = all.filter((list) => list !== controller)
    if (level < packedHistoryLevel) trim(others, auditEntries, auditCharacters)
    else trim([this.#lists.get(auditClassOf(entry))!], auditEntries, auditCharacters)
  }

  /** Adds an entry without updating the digest, as when it is read from a snapshot. */
  restore(entry: AuditEntry): void {
    this.#lists.get(auditClassOf(entry))!.push(entry)
  }

  /** At most `limit` entries, newest first; with an index below `before` when it is given. */
  page(before: number | undefined, limit: number): AuditEntry[] {
    const sequences = [...this.#lists.values()].map((list) => list.before(before ?? Infinity))
    return firstOf(merged(sequences, -1), limit)
  }

  /** At most `limit` entries with an index above `after`, oldest first; only those whose action matches, if given. */
  since(after: number, limit: number, actions?: RegExp): AuditEntry[] {
    return firstOf(oldestFirst(this.#lists, after, actions), limit)
  }

  countSince(after: number): number {
    return [...this.#lists.values()].reduce((sum, list) => sum + list.countAfter(after), 0)
  }

  records(): Iterable<unknown[]> {
    return recordsOf(this.#lists, 'audit-list')
  }

  /** Takes an `audit-list` record, without its tag. */
  restoreList(record: readonly unknown[]): void {
    restoreList(this.#lists, record)
  }
}

interface StoredMessage {
  readonly index: number
  readonly json: string
}

const messageKind: ItemKind<StoredMessage> = { sizeOf: ({ json }) => json.length, tagOf: () => '' }

/**
 * Translatable versions of the newest audit entries' details, by log index. They are kept outside the audit log's hash,
 * because message codes may change between releases. An entry without one is shown in its recorded English.
 */
export class AuditMessages {
  readonly #stored = emptyLists(messageKind)
  /** These two go into no snapshot: those of controllers, and those from before `messageLevel`. */
  readonly #ofController = new PackedList(messageKind)
  readonly #cached = new PackedList(messageKind)

  get texts(): StoredText[] {
    return this.#all.flatMap(({ texts }) => texts)
  }

  get #all(): PackedList<StoredMessage>[] {
    return [this.#ofController, this.#cached, ...this.#stored.values()]
  }

  get(index: number): Message | undefined {
    for (const list of this.#all) {
      const found = list.find(index)
      if (found !== undefined) return JSON.parse(found.json) as Message
    }
    return undefined
  }

  /** @param level the cluster's command level */
  add(entry: Pick<AuditEntry, 'index' | 'actor' | 'action'>, message: Message, level: number): void {
    const json = JSON.stringify(message)
    if (json.length > stateLimits.auditMessageCharacters) return
    const list = this.#listOf(auditClassOf(entry), level)
    list.push({ index: entry.index, json })
    const maxLength = list === this.#ofController ? stateLimits.controllerAuditMessages : stateLimits.auditEntries
    trim([list], maxLength, stateLimits.auditMessagesCharacters)
  }

  #listOf(name: AuditClass, level: number): PackedList<StoredMessage> {
    if (level < messageLevel) return this.#cached
    if (name === 'controller' && level >= separateLimitsLevel) return this.#ofController
    return this.#stored.get(level < packedHistoryLevel ? 'people' : name)!
  }

  /** Takes an `audit-message` record. It does not name a class. */
  restore(index: number, json: string): void {
    this.#stored.get('people')!.push({ index, json })
  }

  records(): Iterable<unknown[]> {
    return recordsOf(this.#stored, 'message-list')
  }

  /** Takes a `message-list` record, without its tag. */
  restoreList(record: readonly unknown[]): void {
    restoreList(this.#stored, record)
  }
}
