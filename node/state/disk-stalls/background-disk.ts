/** File operations that nothing urgent waits for. They share one queue, so that a stalled disk holds a single thread. */

let last: Promise<unknown> = Promise.resolve()

/** Runs `operation` after the earlier ones. A caller waits for its result before it adds another. */
export function inDiskQueue<Result>(operation: () => Promise<Result>): Promise<Result> {
  const result = last.then(operation)
  last = result.catch(() => undefined)
  return result
}
