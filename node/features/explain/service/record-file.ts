/**
 * Keeps the records across restarts, in a file with one line each. New records are appended, and the file is rewritten
 * when it is full or has expired records. A disk that fails only delays this: the records are served from memory.
 */
import { join } from 'node:path'
import { ifPresent, replaceFile } from '../../../../consensus/storage/durable-file.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { CompressedEvent } from '../../../services/compressed-event.ts'
import type { SharedEvents } from '../../../services/shared-events.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const fileName = 'failed-requests.log'
/** A rewrite has both files on the disk, so their sum is the documented limit. */
const maxBytes = { appended: 20 * 1024 * 1024, rewritten: 12 * 1024 * 1024 } as const
/** The Raft log shares the disk, so a flood is written in part: only what is still in memory when its turn comes. */
const appendBytesPerMs = 32
const retryMs = 30_000
/** Expired records stay in the file for this long, so that it is not rewritten for each of them. */
const expiryGraceMs = 3600_000

export class RecordFile {
  readonly #directory: string
  readonly #records: SharedEvents
  readonly #log: Log
  #operation: Promise<void> | undefined
  #isLoaded = false
  #isFailing = false
  #needsRewrite = false
  /** The number of the last record that was written. */
  #savedNumber = 0
  #bytes = 0
  #oldestTime = Infinity
  #dueMs = 0

  constructor(directory: string, records: SharedEvents, log: Log) {
    this.#directory = directory
    this.#records = records
    this.#log = log
  }

  /** Reads the file on the first call, and later writes what has changed. Never rejects. */
  sync(): Promise<void> {
    if (performance.now() < this.#dueMs) return Promise.resolve()
    return (this.#operation ??= (this.#isLoaded ? this.#save() : this.#load())
      .then(
        () => void (this.#isFailing = false),
        (error: Error) => {
          if (!this.#isFailing) this.#log('warn', `failed requests are not kept on the disk: ${error.message}`)
          this.#isFailing = this.#needsRewrite = true
          this.#dueMs = performance.now() + retryMs
        },
      )
      .finally(() => (this.#operation = undefined)))
  }

  /** Writes what is not saved yet. Never rejects. */
  async flush(): Promise<void> {
    await this.#operation
    this.#dueMs = 0
    await this.sync()
  }

  async #load(): Promise<void> {
    const content = await ifPresent(waitingDisk.readFile(join(this.#directory, fileName)))
    if (content !== undefined) await inSlices(this.#restore(content))
    this.#needsRewrite = content !== undefined
    this.#isLoaded = true
  }

  *#restore(content: Buffer): Steps {
    for (let start = 0, end = content.indexOf('\n'); end >= 0; start = end + 1, end = content.indexOf('\n', start)) {
      const tab = content.subarray(start, end).indexOf('\t') + start
      try {
        const head = JSON.parse(content.toString('utf8', start, tab)) as unknown[]
        this.#records.restore([...head, content.toString('utf8', tab + 1, end)])
      } catch {
        // A power failure can damage a line.
      }
      yield
    }
  }

  async #save(): Promise<void> {
    const { lastNumber, maxAgeMs } = this.#records
    if (this.#oldestTime < Date.now() - maxAgeMs - expiryGraceMs) this.#needsRewrite = true
    if (!this.#needsRewrite && lastNumber === this.#savedNumber) return
    const all = [...this.#records.events.values()]
    const added = this.#needsRewrite ? undefined : await inSlices(linesOf(all, this.#savedNumber))
    if (added !== undefined && this.#bytes + added.bytes.length <= maxBytes.appended) {
      await waitingDisk.appendFile(join(this.#directory, fileName), added.bytes, { mode: 0o600 })
      this.#bytes += added.bytes.length
      this.#oldestTime = Math.min(this.#oldestTime, added.oldestTime)
      this.#dueMs = performance.now() + added.bytes.length / appendBytesPerMs
    } else {
      const { bytes, oldestTime } = await inSlices(linesOf(all, 0))
      await waitingDisk.run(this.#directory, () => replaceFile(this.#directory, fileName, bytes, 0o600))
      this.#bytes = bytes.length
      this.#oldestTime = oldestTime
      this.#needsRewrite = false
    }
    this.#savedNumber = lastNumber
  }
}

/** The lines of the records that are numbered above `after`. If they are too long, the newest. */
function* linesOf(records: readonly CompressedEvent[], after: number): Steps<{ bytes: Buffer; oldestTime: number }> {
  const lines: Buffer[] = []
  let [length, oldestTime] = [0, Infinity]
  for (const record of records.toReversed()) {
    if (record.number <= after) break
    const { id, time, kind, client, json } = record
    const line = Buffer.from(`${JSON.stringify([id, time, kind, client])}\t${json}\n`)
    if ((length += line.length) > maxBytes.rewritten) break
    lines.push(line)
    oldestTime = Math.min(oldestTime, time)
    yield
  }
  return { bytes: Buffer.concat(lines.reverse()), oldestTime }
}
