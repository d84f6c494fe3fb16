/** Limits the wait for an operation on libuv's pool. */
import { setStallTimeout, threadPool } from '../../../libc/scheduler.ts'

/** Callers that wait, by operation. One that gives up is removed: an operation that hangs collects nothing. */
const waiters = new WeakMap<Promise<unknown>, Set<(hasCompleted: boolean) => void>>()

/** Whether `operation`, which must not reject, completes within `limitMs`. Waits for a CPU do not count. */
export function completesWithin(operation: Promise<unknown>, limitMs: number): Promise<boolean> {
  const waiting = waiters.get(operation) ?? new Set()
  if (!waiters.has(operation)) {
    waiters.set(operation, waiting)
    void operation.then(() => {
      waiters.delete(operation)
      for (const end of waiting) end(true)
    })
  }
  return new Promise((resolve) => {
    const end = (hasCompleted: boolean): void => {
      clearTimeout(timer)
      waiting.delete(end)
      resolve(hasCompleted)
    }
    const timer = setStallTimeout(threadPool, limitMs, () => end(false))
    waiting.add(end)
  })
}
