/**
 * Queries of Node.js that open a file descriptor, and throw when none is left. Clients can use up all descriptors, so
 * periodic work calls these versions, which return the last result instead.
 */
import os from 'node:os'

function orLastResult<Result>(query: () => Result, initial: Result): () => Result {
  let last = initial
  return () => {
    try {
      last = query()
    } catch {
      // The shortage has its own alarm.
    }
    return last
  }
}

/** The resident memory of this process, in bytes. */
export const residentBytes: () => number = orLastResult(() => process.memoryUsage.rss(), 0)

export const networkInterfaces: typeof os.networkInterfaces = orLastResult(() => os.networkInterfaces(), {})
