/**
 * Queries of Node.js that open a file descriptor, and throw when none is left. Clients can use up all descriptors, so
 * periodic work calls these versions, which return the last result instead.
 */
import os from 'node:os'
import { isNetworkLocked } from './network-lock.ts'
import { routeAnchor } from './rtnetlink.ts'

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

/** It leaves out `routeAnchor`, by which no host can be reached. */
export const networkInterfaces: typeof os.networkInterfaces = orLastResult(() => {
  const interfaces = os.networkInterfaces()
  for (const [name, list] of Object.entries(interfaces))
    interfaces[name] = list?.filter(({ address }) => address !== routeAnchor)
  return interfaces
}, {})

let polled: ReturnType<typeof networkInterfaces> | undefined

/** For callers that ask again soon: it also returns the last result while the network configuration is locked. */
export function polledInterfaces(): ReturnType<typeof networkInterfaces> {
  if (polled === undefined || !isNetworkLocked()) polled = networkInterfaces()
  return polled
}
