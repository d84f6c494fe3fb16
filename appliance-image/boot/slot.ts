/**
 * A slot holds a file system, its dm-verity hash tree, and a last page with their offsets. So an update writes only one
 * image, and the initramfs needs nothing else. Pure.
 */
import { commandLevel } from '../../node/state/level.ts'
import { slotBytes } from './layout.ts'

export const blockBytes = 4096
const hashesPerBlock = blockBytes / 32

export interface SlotLayout {
  /** Blocks of the file system; the hash tree begins right after them. */
  readonly dataBlocks: number
  /** Blocks that dm-verity's superblock and tree take. */
  readonly hashBlocks: number
}

/** Blocks of a dm-verity superblock and SHA-256 tree over `dataBlocks`. */
function treeBlocks(dataBlocks: number): number {
  let total = 1
  for (let level = dataBlocks; level > 1;) {
    level = Math.ceil(level / hashesPerBlock)
    total += level
  }
  return total
}

/** The largest file system that fits into a slot together with its tree and the last page. */
export function slotLayout(bytes: number = slotBytes): SlotLayout {
  const room = Math.floor(bytes / blockBytes) - 1
  let dataBlocks = Math.floor((room * hashesPerBlock) / (hashesPerBlock + 1))
  while (dataBlocks + treeBlocks(dataBlocks) > room) dataBlocks--
  return { dataBlocks, hashBlocks: treeBlocks(dataBlocks) }
}

/** The last page of a slot, as the initramfs and `../agent/other-slot.ts` read it. `rootHash` in hexadecimal. */
export function lastPage(rootHash: string, version: string, { dataBlocks }: SlotLayout = slotLayout()): string {
  if (!/^[0-9a-f]{64}$/.test(rootHash)) throw new TypeError(`no SHA-256 root hash: ${rootHash}`)
  const text = `haechi-slot=1\nversion=${version}\nhash-offset=${dataBlocks * blockBytes}\nroot-hash=${rootHash}\ncommand-level=${commandLevel}\n`
  return text.padEnd(blockBytes, '\0')
}
