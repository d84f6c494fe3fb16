/**
 * Streams metrics pages to their readers. A page can have tens of megabytes, so it is written in short turns of the
 * event loop, and only as fast as it is read.
 */
import { Readable } from 'node:stream'

export const scrapeLimits = {
  /** Pages that are written at once. Each holds a snapshot of the counters. */
  active: 4,
  /** Scrapes that wait for one of those to end. They hold no snapshot. */
  waiting: 64,
  /** A scrape ends when its reader takes nothing for this long. */
  stallMs: 10_000,
  /** From the request to the end of the page. */
  totalMs: 60_000,
} as const

/** A turn ends after this time, or with this many characters. */
const turnMs = 5
const chunkLength = 64 * 1024
/** Reading the clock costs as much as a typical piece. */
const piecesPerClockCheck = 8

export class Scrapes {
  /** In order of arrival; the first ones are active. */
  readonly #open: Scrape[] = []

  /**
   * @param pieces the page; each piece must be quick to make, and may be empty
   * @returns undefined if too many scrapes are open. The stream fails if `pieces` throws or the reader is too slow.
   */
  open(pieces: Iterable<string>): Readable | undefined {
    if (this.#open.length >= scrapeLimits.active + scrapeLimits.waiting) return undefined
    const scrape: Scrape = new Scrape(pieces[Symbol.iterator](), () => {
      this.#open.splice(this.#open.indexOf(scrape), 1)
      this.#open[scrapeLimits.active - 1]?.activate()
    })
    if (this.#open.push(scrape) <= scrapeLimits.active) scrape.activate()
    return scrape
  }
}

class Scrape extends Readable {
  readonly #pieces: Iterator<string>
  readonly #onEnd: () => void
  readonly #deadline = this.#failAfter(scrapeLimits.totalMs, 'the scrape did not finish within')
  #stall: NodeJS.Timeout | undefined
  #isActive = false
  #hasReader = false

  constructor(pieces: Iterator<string>, onEnd: () => void) {
    super()
    this.#pieces = pieces
    this.#onEnd = onEnd
  }

  activate(): void {
    if (this.#isActive) return
    this.#isActive = true
    if (this.#hasReader) this._read()
  }

  override _read(): void {
    this.#hasReader = true
    clearTimeout(this.#stall)
    if (this.#isActive) setImmediate(() => this.#writeChunk())
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.#deadline)
    clearTimeout(this.#stall)
    this.#onEnd()
    done(error)
  }

  #writeChunk(): void {
    if (this.destroyed) return
    const endMs = performance.now() + turnMs
    let chunk = ''
    let isLast = false
    let count = 0
    try {
      do {
        const piece = this.#pieces.next()
        if (piece.done === true) isLast = true
        else chunk += piece.value
      } while (
        !isLast &&
        chunk.length < chunkLength &&
        (count++ % piecesPerClockCheck !== 0 || performance.now() < endMs)
      )
    } catch (error) {
      return void this.destroy(error as Error)
    }
    if (chunk === '' && !isLast) return this._read()
    this.#stall = this.#failAfter(scrapeLimits.stallMs, 'the client read nothing for')
    if (chunk !== '') this.push(chunk)
    if (isLast) this.push(null)
  }

  #failAfter(limitMs: number, reason: string): NodeJS.Timeout {
    return setTimeout(() => this.destroy(new Error(`${reason} ${limitMs / 1000} s`)), limitMs).unref()
  }
}
