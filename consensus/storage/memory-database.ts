/** Implements `Database` in memory, with a function that makes each write durable. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Database, KeyRange, Operation, Rows } from './store.ts'

/** These texts sort like their bytes. */
const textOf = (key: Uint8Array): string => Buffer.from(key).toString('latin1')

export class MemoryDatabase implements Database {
  readonly #rows = new Map<string, Uint8Array>()
  readonly #persist: Database['write']

  constructor(content: readonly Operation[], persist: Database['write']) {
    this.#apply(content)
    this.#persist = persist
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.#rows.get(textOf(key))
  }

  async write(operations: readonly Operation[]): Promise<void> {
    await this.#persist(operations)
    this.#apply(operations)
  }

  rows(range: KeyRange): Rows {
    const rows = this.#within(range).toSorted(([a], [b]) => (a < b ? -1 : 1))
    return {
      // Small portions, each in its own turn of the event loop, because a row can have 256 KiB or more.
      next: (limit) =>
        nextTurn(
          rows.splice(0, Math.min(limit, 16)).map(([key, value]) => [Buffer.from(key, 'latin1'), value] as const),
        ),
      close: async () => undefined,
    }
  }

  async clear(range: KeyRange): Promise<void> {
    for (const [key] of this.#within(range)) this.#rows.delete(key)
  }

  async close(): Promise<void> {}

  #within({ from, to }: KeyRange): [string, Uint8Array][] {
    const [first, last] = [textOf(from), textOf(to)]
    return [...this.#rows].filter(([key]) => key >= first && key <= last)
  }

  #apply(operations: readonly Operation[]): void {
    for (const operation of operations) {
      if (operation.type === 'put') this.#rows.set(textOf(operation.key), operation.value)
      else this.#rows.delete(textOf(operation.key))
    }
  }
}
