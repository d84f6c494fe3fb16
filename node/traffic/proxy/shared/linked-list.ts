/**
 * An insertion-ordered collection for items that come and go by the thousand per second, without a `Set`'s garbage.
 *
 * A Set that fills with deleted entries moves to a new table, and the old table points to it. Once one table is in V8's
 * old generation, all later ones and their contents stay alive until the next full collection: 37 MiB for 100,000
 * connections, copied in pauses of 10 ms and more. An entry removed from this list points to nothing.
 */

/** The handle of an item in a linked list. */
export interface Entry {
  /** Does nothing the second time. */
  remove(): void
}

/** The entry of an item that is in no list. */
export const noEntry: Entry = { remove: () => undefined }

class Link<T extends object> implements Entry {
  readonly roster: LinkedList<T>
  /** Undefined: removed, or the head of the ring. */
  item: T | undefined
  previous: Link<T> = this
  next: Link<T> = this

  constructor(roster: LinkedList<T>, item: T | undefined) {
    this.roster = roster
    this.item = item
  }
  remove(): void {
    if (this.item !== undefined) this.roster.unlink(this)
  }
}

export class LinkedList<T extends object> {
  readonly #head = new Link<T>(this, undefined)
  /** Iterations in progress. */
  readonly #walks: Walk<T>[] = []
  #size = 0

  get size(): number {
    return this.#size
  }

  get first(): T | undefined {
    return this.#head.next.item
  }
  get last(): T | undefined {
    return this.#head.previous.item
  }

  /** Appends an item. Unlike in a Set, duplicates are allowed. */
  add(item: T): Entry {
    const link = new Link(this, item)
    link.next = this.#head
    link.previous = this.#head.previous
    link.previous.next = link.next.previous = link
    this.#size++
    return link
  }

  /** For `Entry.remove` alone. */
  unlink(link: Link<T>): void {
    for (const walk of this.#walks) if (walk.at === link) walk.at = link.previous
    link.previous.next = link.next
    link.next.previous = link.previous
    link.previous = link.next = link
    link.item = undefined
    this.#size--
  }

  /**
   * Like a Set's iterator, it skips removed items and visits added ones. Exhaust it, or end it as `for … of` does. A
   * result is valid only until the next, to avoid garbage: idle connections are walked ten times a second.
   */
  [Symbol.iterator](): Walk<T> {
    return new Walk(this.#head, this.#walks)
  }
}

const over: IteratorReturnResult<undefined> = { done: true, value: undefined }

class Walk<T extends object> implements Iterator<T, undefined> {
  /** The link that was returned last. */
  at: Link<T>
  readonly #head: Link<T>
  readonly #walks: Walk<T>[]
  /** Undefined: it has ended. */
  #result: { readonly done: false; value: T | undefined } | undefined = { done: false, value: undefined }

  constructor(head: Link<T>, walks: Walk<T>[]) {
    this.at = this.#head = head
    this.#walks = walks
    walks.push(this)
  }
  next(): IteratorResult<T, undefined> {
    const result = this.#result
    if (result === undefined || this.at.next === this.#head) return this.return()
    this.at = this.at.next
    result.value = this.at.item
    return result as IteratorYieldResult<T>
  }
  return(): IteratorResult<T, undefined> {
    if (this.#result !== undefined) this.#walks.splice(this.#walks.indexOf(this), 1)
    this.#result = undefined
    return over
  }
}
