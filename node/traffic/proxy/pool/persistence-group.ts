/**
 * Persistence for a pool of a group. The group's entry names the client's server. The pool's own entry applies while
 * the pool lacks that server, and is the first choice for a new group entry, so a pool can join with its clients.
 * In a split, the pool keeps its own entry in any case, because the other pools may have the same servers.
 */
import type { Head } from '../http/message/head.ts'
import type { Entries } from './persistence-entries.ts'
import { Stick, type PoolPersistence } from './stick.ts'

export class GroupEntries implements PoolPersistence {
  readonly seeds: readonly number[] | undefined
  readonly #group: Entries
  readonly #own: Entries
  #isInSplit = false

  constructor(group: Entries, own: Entries) {
    this.seeds = group.seeds
    this.#group = group
    this.#own = own
  }

  get replacementSeeds(): readonly number[] | undefined {
    return this.#group.replacementSeeds
  }

  read(stick: Stick, head: Head, buffer: Buffer, address: Uint8Array): void {
    this.#group.read(stick, head, buffer, address)
    const own = resetOwn(stick)
    if (stick.named >= 0 && !this.#isInSplit) return
    this.#own.read(own, head, buffer, address)
    combine(stick, own)
  }

  peek(stick: Stick, head: Head, address: Uint8Array): void {
    this.read(stick, head, head.buffer, address)
  }

  readAddress(stick: Stick, address: Uint8Array): void {
    this.#group.readAddress(stick, address)
    const own = resetOwn(stick)
    if (stick.named >= 0 && !this.#isInSplit) return
    this.#own.readAddress(own, address)
    combine(stick, own)
  }

  readKey(stick: Stick, key: Buffer): void {
    this.#group.readKey(stick, key)
    const own = resetOwn(stick)
    if (stick.named >= 0 && !this.#isInSplit) return
    this.#own.readKey(own, key)
    combine(stick, own)
  }

  chosen(stick: Stick, index: number): boolean {
    if (this.#group.lacksServer(stick)) {
      if (this.#own.chosen(stick.own!, index)) return true
    } else if (this.#group.chosen(stick, index)) {
      if (this.#isInSplit) this.#own.chosen(stick.own!, index)
      return true
    }
    if (this.#group.lacksServer(stick)) stick.named = stick.own!.named
    return false
  }

  onResponse(stick: Stick, index: number, head: Head): void {
    const entries = this.#group.lacksServer(stick) ? this.#own : this.#group
    entries.onResponse(stick, index, head)
    if (this.#isInSplit && entries !== this.#own) this.#own.onResponse(stick, index, head)
  }

  joinSplit(): void {
    this.#isInSplit = true
  }

  /** The group's entry stays, because the group's other pools need it. */
  forget(stick: Stick): void {
    this.#own.forget(stick.own!)
  }
}

function combine(stick: Stick, own: Stick): void {
  stick.isAmbiguous = own.named < 0 || own.isInherited
  if (stick.named < 0) stick.named = own.named
}

function resetOwn(stick: Stick): Stick {
  const own = (stick.own ??= new Stick())
  own.reset()
  return own
}
