/** Stalls the disk for a test. */
import { waitingDisk } from '../disk.ts'

/** Fills the queue that serves `path`. @returns a function that ends the stall */
export function stallDisk(path: string): () => void {
  const stall = Promise.withResolvers<void>()
  for (let count = 0; count < 16; count++) void waitingDisk.run(path, () => stall.promise)
  return () => stall.resolve()
}
