/** Frees the pages of a retired cache at once. The garbage collector would wait for the last slow download from it. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Control } from '../filter/store/blocks.ts'
import { Field, type Entries } from '../filter/store/entries.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const importFreeMemory = waitingDisk.lazy(() => import('../../../../libc/free-memory.ts'))

/** Entries or blocks between two turns of the event loop. */
const stepsPerTurn = 32_768

/** Pinned entries stay readable. The memory must have been retired under its lock, so that no pin or chain changes. */
export async function releaseUnpinned(entries: Entries): Promise<void> {
  const { discardPages } = await importFreeMemory()
  const { blocks } = entries
  const end = blocks.words[Control.touched]! + 1
  const isPinned = new Uint8Array(end)
  for (let entry = blocks.words[Control.oldest]!, steps = 1; entry !== 0; entry = entries.get(entry, Field.newer)) {
    let left = entries.get(entry, Field.pins) === 0 ? 0 : entries.get(entry, Field.blocks)
    for (let block = entry; left-- > 0; block = blocks.next(block)) isPinned[block] = 1
    if (steps++ % stepsPerTurn === 0) await nextTurn()
  }
  for (let block = 1, first = 1; block <= end; block++) {
    const pauses = block % stepsPerTurn === 0
    if (isPinned[block] === 0 && !pauses) continue
    if (block > first) discardPages(blocks.bytes.subarray(4 * blocks.wordOf(first), 4 * blocks.wordOf(block)))
    first = block + 1
    if (pauses) await nextTurn()
  }
}
