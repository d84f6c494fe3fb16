/** Keeps the alarm history in the data directory. Nothing waits for the disk, and one operation runs at a time. */
import { join } from 'node:path'
import { replaceFile } from '../../../consensus/storage/durable-file.ts'
import type { Log } from '../../observe/node-log/log.ts'
import type { AlarmHistory } from './history.ts'
import { waitingDisk } from '../../base/disk/disk.ts'

const fileName = 'alarm-history.json'

export class HistoryFile {
  readonly #directory: string
  readonly #history: AlarmHistory
  readonly #log: Log
  /** The hash of the history entries in the file. Undefined until the file has been read. */
  #saved: string | undefined
  #isBusy = false
  #isFailing = false

  constructor(directory: string, history: AlarmHistory, log: Log) {
    this.#directory = directory
    this.#history = history
    this.#log = log
  }

  /** Reads the file on the first call, and writes it whenever the history has changed. Never rejects. */
  async sync(clusterId: string): Promise<void> {
    if (this.#isBusy || this.#saved === this.#history.digest) return
    this.#isBusy = true
    try {
      this.#saved ??= await this.#read(clusterId)
      const { digest, entries } = this.#history
      if (digest !== this.#saved)
        await waitingDisk.run(this.#directory, () =>
          replaceFile(this.#directory, fileName, JSON.stringify({ clusterId, entries }), 0o600),
        )
      this.#saved = digest
      this.#isFailing = false
    } catch (error) {
      if (!this.#isFailing) this.#log('warn', `alarms: cannot save the history: ${(error as Error).message}`)
      this.#isFailing = true
    } finally {
      this.#isBusy = false
    }
  }

  /** Loads the file. Returns its hash, or '' to have it rewritten, as when damaged: other nodes have its entries. */
  async #read(clusterId: string): Promise<string> {
    try {
      const text = await waitingDisk.readFile(join(this.#directory, fileName), 'utf8')
      const stored = JSON.parse(text) as { readonly clusterId?: unknown; readonly entries?: unknown } | null
      const wasEmpty = this.#history.entries.length === 0
      if (stored?.clusterId === clusterId) this.#history.merge(stored.entries)
      return wasEmpty ? this.#history.digest : ''
    } catch (error) {
      if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return ''
      throw error
    }
  }
}
