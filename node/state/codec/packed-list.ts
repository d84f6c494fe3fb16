/**
 * A long list that grows at its end and is trimmed at its start. All but its newest items are held in blocks of JSON,
 * which can be compressed, go into snapshots as they are, and are parsed only when they are read.
 */
import { StoredText } from './stored-text.ts'

interface Indexed {
  /** A Raft log index. It rises from item to item. */
  readonly index: number
}

interface Block {
  readonly count: number
  readonly firstIndex: number
  readonly lastIndex: number
  /** The distinct tags of its items, so that a search can skip it. */
  readonly tags: readonly string[]
  readonly text: StoredText
}

export interface ItemKind<Item> {
  /** What an item counts against the list's limit. */
  sizeOf(item: Item): number
  tagOf(item: Item): string
}

const blockLimits = { count: 256, size: 128 * 1024 }

export class PackedList<Item extends Indexed> {
  readonly #kind: ItemKind<Item>
  readonly #blocks: Block[] = []
  /** The items after the last block. */
  #tail: Item[] = []
  #tailSize = 0
  /** How many items of the first block have been dropped. */
  #dropped = 0
  #length = 0
  #size = 0
  /** The parsed items of the blocks that were last trimmed and last read. */
  readonly #parsed: Partial<Record<'trim' | 'read', { readonly block: Block; readonly items: readonly Item[] }>> = {}

  constructor(kind: ItemKind<Item>) {
    this.#kind = kind
  }

  get length(): number {
    return this.#length
  }

  get size(): number {
    return this.#size
  }

  /** Infinity if the list is empty. */
  get oldestIndex(): number {
    const [block] = this.#blocks
    return (block === undefined ? this.#tail[0] : this.#itemsOf(block, 'trim')[this.#dropped])?.index ?? Infinity
  }

  get texts(): StoredText[] {
    return this.#blocks.map(({ text }) => text)
  }

  push(item: Item): void {
    const tail = this.#tail
    const size = this.#kind.sizeOf(item)
    tail.push(item)
    this.#length++
    this.#size += size
    this.#tailSize += size
    if (tail.length < blockLimits.count && this.#tailSize < blockLimits.size) return
    const tags = [...new Set(tail.map((one) => this.#kind.tagOf(one)))]
    const text = new StoredText(JSON.stringify(tail))
    this.#blocks.push({ count: tail.length, firstIndex: tail[0]!.index, lastIndex: item.index, tags, text })
    this.#tail = []
    this.#tailSize = 0
  }

  dropOldest(): void {
    const [block] = this.#blocks
    const item = block === undefined ? this.#tail.shift()! : this.#itemsOf(block, 'trim')[this.#dropped++]!
    const size = this.#kind.sizeOf(item)
    this.#length--
    this.#size -= size
    if (block === undefined) this.#tailSize -= size
    else if (this.#dropped === block.count) {
      this.#blocks.shift()
      this.#dropped = 0
    }
  }

  find(index: number): Item | undefined {
    const block = this.#blocks.find(({ lastIndex }) => lastIndex >= index)
    if (block !== undefined && block.firstIndex > index) return undefined
    return (block === undefined ? this.#tail : this.#keptOf(block)).find((item) => item.index === index)
  }

  /** The items with an index below `before`, newest first. A change of the list invalidates the iterator. */
  *before(before: number): Generator<Item, void> {
    const isWanted = ({ index }: Item): boolean => index < before
    yield* this.#tail.filter(isWanted).toReversed()
    for (const block of this.#blocks.toReversed())
      if (block.firstIndex < before) yield* this.#keptOf(block).filter(isWanted).toReversed()
  }

  /** The items with an index above `after` and a matching tag, oldest first. A change invalidates the iterator. */
  *after(after: number, tags: RegExp = /^/): Generator<Item, void> {
    const isWanted = (item: Item): boolean => item.index > after && tags.test(this.#kind.tagOf(item))
    for (const block of this.#blocks)
      if (block.lastIndex > after && block.tags.some((tag) => tags.test(tag)))
        yield* this.#keptOf(block).filter(isWanted)
    yield* this.#tail.filter(isWanted)
  }

  countAfter(after: number): number {
    const count = (items: readonly Item[]): number => items.filter(({ index }) => index > after).length
    return this.#blocks.reduce((sum, block, at) => {
      if (block.lastIndex <= after) return sum
      if (block.firstIndex <= after) return sum + count(this.#keptOf(block))
      return sum + block.count - (at === 0 ? this.#dropped : 0)
    }, count(this.#tail))
  }

  /** A copy that later changes do not affect. It shares the blocks. */
  copy(): PackedList<Item> {
    const copy = new PackedList(this.#kind)
    copy.#blocks.push(...this.#blocks)
    copy.#setRest(this.#dropped, this.#size, [...this.#tail])
    return copy
  }

  /** The content as snapshot records, which `restore` takes in the same order. */
  *records(): Generator<unknown[]> {
    for (const { count, firstIndex, lastIndex, tags, text } of this.#blocks)
      yield ['block', count, firstIndex, lastIndex, tags, text.packed]
    yield ['tail', this.#dropped, this.#size, JSON.stringify(this.#tail)]
  }

  restore([kind, ...values]: readonly unknown[]): void {
    if (kind === 'block') {
      const [count, firstIndex, lastIndex, tags, text] = values as [number, number, number, string[], unknown]
      this.#blocks.push({ count, firstIndex, lastIndex, tags, text: StoredText.unpack(text) })
    } else {
      const [dropped, size, tail] = values as [number, number, string]
      this.#setRest(dropped, size, JSON.parse(tail) as Item[])
    }
  }

  #setRest(dropped: number, size: number, tail: Item[]): void {
    this.#dropped = dropped
    this.#size = size
    this.#tail = tail
    this.#tailSize = tail.reduce((sum, item) => sum + this.#kind.sizeOf(item), 0)
    this.#length = this.#blocks.reduce((sum, { count }) => sum + count, tail.length - dropped)
  }

  #keptOf(block: Block): readonly Item[] {
    const items = this.#itemsOf(block, 'read')
    return block === this.#blocks[0] ? items.slice(this.#dropped) : items
  }

  #itemsOf(block: Block, purpose: 'trim' | 'read'): readonly Item[] {
    if (this.#parsed[purpose]?.block !== block)
      this.#parsed[purpose] = { block, items: JSON.parse(block.text.read()) as Item[] }
    return this.#parsed[purpose].items
  }
}

/** Merges sorted sequences. @param direction 1 if their indexes rise, -1 if they fall */
export function* merged<Item extends Indexed>(
  sequences: readonly Iterator<Item, void>[],
  direction: 1 | -1,
): Generator<Item, void> {
  const heads = sequences.map((sequence) => sequence.next().value ?? undefined)
  for (;;) {
    let best = -1
    for (const [at, head] of heads.entries())
      if (head !== undefined && (best < 0 || direction * (head.index - heads[best]!.index) < 0)) best = at
    if (best < 0) return
    yield heads[best]!
    heads[best] = sequences[best]!.next().value ?? undefined
  }
}
