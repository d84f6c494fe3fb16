/** Allocates the numbers that entries of the session table have for pools and servers. Pure. */

/** Hands out the numbers of a range in rotation, so that a released one is reused as late as possible. */
export class Numbers {
  readonly #used = new Set<number>()
  readonly #start: number
  readonly #count: number
  #next = 0

  constructor(start: number, end: number) {
    this.#start = start
    this.#count = end - start
  }

  take(): number {
    if (this.#used.size === this.#count) throw new Error('the session table has no free number')
    let number: number
    do number = this.#start + (this.#next++ % this.#count)
    while (this.#used.has(number))
    this.#used.add(number)
    return number
  }

  release(number: number): void {
    this.#used.delete(number)
  }
}
