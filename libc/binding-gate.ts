/**
 * koffi aborts the whole process if a thread is terminated while it loads koffi or declares a function. Calls are safe.
 * A thread therefore does both inside its gate, and its parent closes the gate before it terminates the thread.
 */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'

const key = 'binding-gates'
/** Indexes. `state`: the number of threads inside, plus `closed`. `emptied`: 1 once all have left a closed gate. */
const Cell = { state: 0, emptied: 1 } as const
const closed = 1 << 30
/** Binding takes milliseconds, unless the disk stalls. */
const waitLimitMs = 2000

/** The gates of this thread and of the threads above it, with which it ends. The main thread has none. */
const ownGates = (getEnvironmentData(key) as readonly Int32Array[] | undefined) ?? []

/** Runs `bind` without being terminated. If this thread is about to be terminated, it waits for that instead. */
export function insideGate<T>(bind: () => T): T {
  const isClosed = ownGates.map((gate) => Atomics.add(gate, Cell.state, 1)).some((state) => state >= closed)
  try {
    if (!isClosed) return bind()
  } finally {
    for (const gate of ownGates) {
      if (Atomics.sub(gate, Cell.state, 1) !== closed + 1) continue
      Atomics.store(gate, Cell.emptied, 1)
      Atomics.notify(gate, Cell.emptied)
    }
  }
  for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
}

/** The parent's side of a thread's gate. The thread must be terminated once it is closed. */
export class BindingGate {
  readonly #cells = new Int32Array(new SharedArrayBuffer(8))

  /** Gives this gate to the thread that `start` creates. */
  handTo<T>(start: () => T): T {
    setEnvironmentData(key, [...ownGates, this.#cells])
    try {
      return start()
    } finally {
      setEnvironmentData(key, ownGates)
    }
  }

  /** Returns whether a thread is still inside. */
  close(): boolean {
    return (Atomics.or(this.#cells, Cell.state, closed) & ~closed) !== 0
  }

  /** Resolves when all threads have left the closed gate. */
  async emptied(): Promise<void> {
    await Atomics.waitAsync(this.#cells, Cell.emptied, 0, waitLimitMs).value
  }

  waitUntilEmptied(): void {
    Atomics.wait(this.#cells, Cell.emptied, 0, waitLimitMs)
  }
}
