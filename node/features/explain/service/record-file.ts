/**
 * Keeps the records across restarts, in a file with one line each. New records are appended, and the file is rewritten
 * when it is full or has expired records. A disk that fails only delays this: the records are served from memory.
 */
import { join } from 'node:path'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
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
/** Decompressing a record leaves 8 KB that only a full garbage collection frees, so all at once would cause a peak. */
const pace = { records: 50, ms: 100 } as const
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
  #isFlushing = false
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
    this.#isFlushing = true
    await this.#operation
    this.#dueMs = 0
    await this.sync()
    this.#isFlushing = false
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
    const added = this.#needsRewrite ? undefined : await this.#linesOf(all, this.#savedNumber)
    if (added !== undefined && this.#bytes + added.bytes.length <= maxBytes.appended) {
      await waitingDisk.appendFile(join(this.#directory, fileName), added.bytes, { mode: 0o600 })
      this.#bytes += added.bytes.length
      this.#oldestTime = Math.min(this.#oldestTime, added.oldestTime)
      this.#dueMs = performance.now() + added.bytes.length / appendBytesPerMs
    } else {
      const { bytes, oldestTime } = await this.#linesOf(all, 0)
      await waitingDisk.run(this.#directory, () => replaceFile(this.#directory, fileName, bytes, 0o600))
      this.#bytes = bytes.length
      this.#oldestTime = oldestTime
      this.#needsRewrite = false
    }
    this.#savedNumber = lastNumber
  }

  /** The lines of the records that are numbered above `after`. If they are too long, the newest. */
  async #linesOf(all: readonly CompressedEvent[], after: number): Promise<{ bytes: Buffer; oldestTime: number }> {
    const records = all.filter(({ number }) => number > after).reverse()
    // A character takes at most three bytes. The unused start of a large buffer gets no memory.
    const mostBytes = records.reduce((sum, record) => sum + 3 * (maxHeadCharacters(record) + record.characters), 0)
    const bytes = Buffer.allocUnsafeSlow(Math.min(mostBytes, maxBytes.rewritten))
    let [start, oldestTime] = [bytes.length, Infinity]
    for (const [index, { id, time, kind, client, json }] of records.entries()) {
      const line = `${JSON.stringify([id, time, kind, client])}\t${json}\n`
      const length = Buffer.byteLength(line)
      if (length > start) break
      bytes.write(line, (start -= length))
      oldestTime = Math.min(oldestTime, time)
      if (index % pace.records === pace.records - 1) await (this.#isFlushing ? nextTurn() : sleep(pace.ms))
    }
    return { bytes: bytes.subarray(start), oldestTime }
  }
}

/** An escaped character takes six bytes, which is twice the three of any other. The rest is the time and punctuation. */
const maxHeadCharacters = ({ id, kind, client }: CompressedEvent): number =>
  2 * (id.length + kind.length + client.length) + 16
