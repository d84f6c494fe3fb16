/**
 * Decides when the replica asks for a snapshot although the log is short. An edit takes a few bytes of the log, but a
 * start validates its whole document again. So a snapshot follows each burst of changes, and interrupts a long one.
 */

/** A burst has ended after this pause between revisions. */
const quietMs = 2000
/**
 * After a burst, a snapshot may write this many times the length of the burst's documents. It spares the disk where
 * sessions, certificates or files make the state far larger than the document, whose replay is then quick.
 */
const maxWriteFactor = 8
/** A snapshot delays changes, so during a burst it waits for this many, and until it is smaller than their documents. */
const burstRevisions = 16

export class SnapshotSchedule {
  readonly #onQuiet: () => void
  /** The size of the last snapshot. */
  #snapshotBytes = 0
  /** The revisions since then, and the total length of their documents. */
  #revisions = 0
  #replayLength = 0
  #isInBurst = false
  #timer: NodeJS.Timeout | undefined

  /** @param onQuiet called while a snapshot is due after a burst. It repeats, because another one may be in progress. */
  constructor(onQuiet: () => void) {
    this.#onQuiet = onQuiet
  }

  get isDue(): boolean {
    if (!this.#isInBurst) return maxWriteFactor * this.#replayLength > this.#snapshotBytes
    return this.#revisions >= burstRevisions && this.#replayLength > this.#snapshotBytes
  }

  /** Call it when a snapshot is taken or restored, before `countChunk`. */
  begin(): void {
    this.#snapshotBytes = this.#revisions = this.#replayLength = 0
  }

  countChunk(chunk: Uint8Array): void {
    this.#snapshotBytes += chunk.length
  }

  countRevision(documentLength: number): void {
    this.#revisions++
    this.#replayLength += documentLength
    this.#isInBurst = true
    this.#wait()
  }

  #wait(): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => {
      this.#isInBurst = false
      if (!this.isDue) return
      this.#wait()
      this.#onQuiet()
    }, quietMs).unref()
  }

  /** The cluster's command level has risen. The new level's snapshots may be quicker to read, whatever their size. */
  countFormatChange(): void {
    this.#snapshotBytes = 0
    this.countRevision(1)
  }
}
