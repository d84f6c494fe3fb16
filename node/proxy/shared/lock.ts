/** A lock of one word in memory that workers share, for what takes less than a microsecond. 0 is free; anything else is its owner's mark. */

/** As long as its owner runs, a lock is free before this. */
const spins = 1000
/**
 * An owner that does not run is waited for so many times 1 ms; then it is dead. A busy machine keeps a thread off its processors for
 * tenths of a second, and one whose lock was taken meanwhile writes what is long out of date.
 */
const longestWaits = 1000

/** Returns when the word at `at` has `mark`, which is not 0. It may block the thread: for a second, once, when a worker has died with the lock. */
export function lock(words: Int32Array, at: number, mark: number): void {
  for (let tries = 0; ; tries++) {
    const owner = Atomics.compareExchange(words, at, 0, mark)
    if (owner === 0) return
    if (tries < spins) continue
    if (tries < spins + longestWaits) Atomics.wait(words, at, owner, 1)
    else if (Atomics.compareExchange(words, at, owner, mark) === owner) return
  }
}

/** Gives it back, unless somebody with another mark has taken it over. */
export function unlock(words: Int32Array, at: number, mark: number): void {
  Atomics.compareExchange(words, at, mark, 0)
}
