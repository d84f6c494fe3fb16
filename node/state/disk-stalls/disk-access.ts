/** For code that needs to know whether a disk responds, with a time limit of its own. */
import { waitingDisk } from '../../base/disk/disk.ts'
import { completesWithin } from '../../base/disk/deadline.ts'

/** Pending reads by path. They run one after the other, so that a stalled disk holds a single thread. */
const reads = new Map<string, Promise<void>>()
let queue = Promise.resolve()

/** Whether opening and reading the file completes within `limitMs`. An error, such as a missing file, is a response. */
export function fileResponds(path: string, limitMs: number): Promise<boolean> {
  let read = reads.get(path)
  if (read === undefined) {
    read = queue = queue.then(() => waitingDisk.probe(path)).then(() => void reads.delete(path))
    reads.set(path, read)
  }
  return completesWithin(read, limitMs)
}
