/**
 * Persistence for a pool of a group. The group's entry names the client's server. The pool's own entry applies while
 * the pool lacks that server, and is the first choice for a new group entry, so a pool can join with its clients.
 */
import type { Head } from '../http/message/head.ts'
import type { Entries } from './persistence-entries.ts'
import { Stick, type PoolPersistence } from './stick.ts'

export class GroupEntries implements PoolPersistence {
  readonly seeds: readonly number[] | undefined
  readonly #group: Entries
  readonly #own: Entries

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
    if (stick.named >= 0) return
    this.#own.read(own, head, buffer, address)
    stick.named = own.named
  }

  readAddress(stick: Stick, address: Uint8Array): void {
    this.#group.readAddress(stick, address)
    const own = resetOwn(stick)
    if (stick.named >= 0) return
    this.#own.readAddress(own, address)
    stick.named = own.named
  }

  readKey(stick: Stick, key: Buffer): void {
    this.#group.readKey(stick, key)
    const own = resetOwn(stick)
    if (stick.named >= 0) return
    this.#own.readKey(own, key)
    stick.named = own.named
  }

  chosen(stick: Stick, index: number): boolean {
    if (this.#group.lacksServer(stick) ? this.#own.chosen(stick.own!, index) : this.#group.chosen(stick, index))
      return true
    if (this.#group.lacksServer(stick)) stick.named = stick.own!.named
    return false
  }

  onResponse(stick: Stick, index: number, head: Head): void {
    const entries = this.#group.lacksServer(stick) ? this.#own : this.#group
    entries.onResponse(stick, index, head)
  }
}

function resetOwn(stick: Stick): Stick {
  const own = (stick.own ??= new Stick())
  own.reset()
  return own
}
