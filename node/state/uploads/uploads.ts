/** Sends a file through the log in chunks, one at a time, so that other changes pass between them. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileLimits, type FileDescription, type FinishedUpload } from '../files.ts'
import type { Actor, Submission, SubmitResult } from '../types.ts'

/** Enough to outlast an election. */
const attempts = 5
const retryMs = 400

export interface PackedFile extends FileDescription {
  /** One gzip stream. */
  readonly chunks: readonly Uint8Array[]
}

export function chunksOf(compressed: Uint8Array): Uint8Array[] {
  const { chunkBytes } = fileLimits
  const length = Math.ceil(compressed.length / chunkBytes)
  return Array.from({ length }, (_, i) => compressed.subarray(i * chunkBytes, (i + 1) * chunkBytes))
}

/** The uploads of one change. */
export class Uploads {
  /** For `file-put` or `restore`. */
  readonly finished: FinishedUpload[] = []
  readonly #begun: string[] = []
  readonly #submit: (submission: Submission) => Promise<SubmitResult>
  readonly #actor: Actor

  constructor(submit: (submission: Submission) => Promise<SubmitResult>, actor: Actor) {
    this.#submit = submit
    this.#actor = actor
  }

  /** @returns the result of the chunk that failed; undefined: all are replicated */
  async send({ chunks, ...file }: PackedFile): Promise<SubmitResult | undefined> {
    const upload = randomUUID()
    this.#begun.push(upload)
    for (const [position, data] of chunks.entries()) {
      const chunk = { kind: 'file-chunk', actor: this.#actor, upload, position, data } as const
      let result = await this.#submit(chunk)
      for (let attempt = 1; attempt < attempts && !result.ok && position > 0; attempt++) {
        await sleep(retryMs)
        result = await this.#submit(chunk)
      }
      if (!result.ok || !['ok', 'duplicate'].includes(result.outcome.code)) return result
    }
    this.finished.push({ upload, chunkCount: chunks.length, file })
    return undefined
  }

  /** Removes the chunks after a failure. The leader later removes any that remain (`FileService`). */
  async abort(): Promise<void> {
    for (const upload of this.#begun) await this.#submit({ kind: 'file-abort', actor: this.#actor, upload })
  }
}
