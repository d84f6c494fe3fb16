/** The TX collection of one request. Keys are in lower case. */
import type { Value } from './value.ts'

/** Undefined: the variable is not set. */
export class TxLog {
  /** What the variables held that were read before they were written. */
  readonly reads = new Map<string, Value | undefined>()
  readonly writes = new Map<string, Value | undefined>()
}

export class Tx {
  /** While it is set, it records `get` and `set`. */
  log: TxLog | undefined
  readonly #values = new Map<string, Value>()

  get(key: string): Value | undefined {
    const value = this.#values.get(key)
    if (this.log !== undefined && !this.log.writes.has(key)) this.log.reads.set(key, value)
    return value
  }

  /** @param value undefined removes the variable */
  set(key: string, value: Value | undefined): void {
    this.log?.writes.set(key, value)
    if (value === undefined) this.#values.delete(key)
    else this.#values.set(key, value)
  }

  keys(): Iterable<string> {
    return this.#values.keys()
  }
}
