/**
 * How much of a shared resource each client holds, so that its largest user can lose first when it is full. No
 * operation scans the clients, because a full resource is asked for its largest user by every new request. Pure.
 */

export interface Holder {
  /** From `clientNameOf`. */
  readonly client: string
}

interface Holding<T> {
  readonly holder: T
  readonly amount: number
  older: Holding<T> | undefined
  newer: Holding<T> | undefined
}

interface Share<T> {
  total: number
  oldest: Holding<T> | undefined
  newest: Holding<T> | undefined
  /** Its index in the heap. */
  position: number
}

export class ClientShares<T extends Holder> {
  readonly #holdings = new Map<T, Holding<T>>()
  readonly #shares = new Map<string, Share<T>>()
  /** A binary heap with the largest share first. */
  readonly #heap: Share<T>[] = []
  #total = 0

  get total(): number {
    return this.#total
  }
  /** What the largest user holds. */
  get largestTotal(): number {
    return this.#heap[0]?.total ?? 0
  }
  /** In the order in which they were set. */
  get holders(): Iterable<T> {
    return this.#holdings.keys()
  }
  /** The holder that was set longest ago. */
  get oldest(): T | undefined {
    return this.#holdings.keys().next().value
  }
  /** The same among the holders of the largest user, if it has several. */
  get oldestOfLargest(): T | undefined {
    const oldest = this.#heap[0]?.oldest
    return oldest?.newer === undefined ? undefined : oldest.holder
  }

  /** The newest holder of the largest user, if that user holds more than `amount`. */
  newestAbove(amount: number): T | undefined {
    return this.largestTotal > amount ? this.#heap[0]!.newest!.holder : undefined
  }

  oldestOf(client: string): T | undefined {
    return this.#shares.get(client)?.oldest!.holder
  }

  totalOf(client: string): number {
    return this.#shares.get(client)?.total ?? 0
  }

  amountOf(holder: T): number {
    return this.#holdings.get(holder)?.amount ?? 0
  }

  /** Records what a holder has now, and makes it the newest. */
  set(holder: T, amount: number): void {
    this.delete(holder)
    let share = this.#shares.get(holder.client)
    if (share === undefined) {
      share = { total: 0, oldest: undefined, newest: undefined, position: this.#heap.length }
      this.#shares.set(holder.client, share)
      this.#heap.push(share)
    }
    const holding = { holder, amount, older: share.newest, newer: undefined }
    if (share.newest === undefined) share.oldest = holding
    else share.newest.newer = holding
    share.newest = holding
    this.#holdings.set(holder, holding)
    share.total += amount
    this.#total += amount
    this.#sift(share, share.position)
  }

  /** Does nothing for an unknown holder. */
  delete(holder: T): void {
    const holding = this.#holdings.get(holder)
    if (holding === undefined) return
    const { older, newer, amount } = holding
    const share = this.#shares.get(holder.client)!
    this.#holdings.delete(holder)
    if (older === undefined) share.oldest = newer
    else older.newer = newer
    if (newer === undefined) share.newest = older
    else newer.older = older
    share.total -= amount
    this.#total -= amount
    if (share.oldest !== undefined) return this.#sift(share, share.position)
    this.#shares.delete(holder.client)
    const last = this.#heap.pop()!
    if (last !== share) this.#sift(last, share.position)
  }

  /** Puts a share into the heap, above or below the vacant index `at`. */
  #sift(share: Share<T>, at: number): void {
    const heap = this.#heap
    for (;;) {
      let next = (at - 1) >> 1
      if (at === 0 || heap[next]!.total >= share.total) {
        next = 2 * at + 1
        if (next + 1 < heap.length && heap[next + 1]!.total > heap[next]!.total) next++
        if (next >= heap.length || heap[next]!.total <= share.total) break
      }
      heap[at] = heap[next]!
      heap[at]!.position = at
      at = next
    }
    heap[at] = share
    share.position = at
  }
}
