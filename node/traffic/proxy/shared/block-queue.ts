/** A queue of bytes in blocks. Unlike `ByteQueue`, it never moves them, and frees memory as it is read. */

const blockBytes = 16_384
/** A first piece below this size gets a block of its own size, because it is often the whole message. */
const smallBytes = 4096
const maxSpareBlocks = 64
const spareBlocks: Buffer[] = []
const nothing = Buffer.alloc(0)

export class BlockQueue {
  length = 0
  readonly #blocks: Buffer[] = []
  /** Unused bytes of the last block. */
  #room = 0

  add(source: Buffer, start: number, end: number): void {
    for (let at = start; at < end;) {
      if (this.#room === 0) {
        const isSmall = this.length === 0 && end - at < smallBytes
        this.#room = isSmall ? end - at : blockBytes
        this.#blocks.push((isSmall ? undefined : spareBlocks.pop()) ?? Buffer.allocUnsafe(this.#room))
      }
      const block = this.#blocks.at(-1)!
      const copied = source.copy(block, block.length - this.#room, at, end)
      at += copied
      this.#room -= copied
      this.length += copied
    }
  }

  /** How many bytes of the first block are data. */
  get firstLength(): number {
    return Math.min(this.length, this.#blocks[0]?.length ?? 0)
  }

  /** Removes the first block. Give it to `recycleBlock` after use. */
  shift(): Buffer {
    this.length -= this.firstLength
    if (this.length === 0) this.#room = 0
    return this.#blocks.shift() ?? nothing
  }
}

export function recycleBlock(block: Buffer): void {
  if (block.length === blockBytes && spareBlocks.length < maxSpareBlocks) spareBlocks.push(block)
}
