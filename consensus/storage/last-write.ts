/**
 * A copy of the newest state record, beside the database. LevelDB takes a shortened write-ahead file for a write that a
 * power cut interrupted; this file shows the difference. It is written after the record is durable, and nothing waits
 * for it, so it can be behind the database but never ahead.
 */
import { constants } from 'node:fs'
import { link, lstat, open, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { decodeState, type StateRecord } from './records.ts'

/** It sorts before the database's files, so that rsync of a running member copies it first. */
const fileName: string = '0-written'
/** Under load, the file is written this often at most. */
const pauseMs: number = 20

/** What the log in `directory` has held at least, even if it is damaged now. Undefined if that is unknown. */
export async function readLastWrite(directory: string): Promise<StateRecord | undefined> {
  try {
    const data = await readFile(join(directory, fileName))
    return decodeState(data.subarray(1, 1 + data.readUInt8(0)))
  } catch {
    return undefined
  }
}

/**
 * Gives the file of a data directory's log a second name in that directory, where `readLastWrite` finds it after the
 * whole log is deleted. A hard link stays current without any further write.
 */
export async function linkLastWrite(dataDirectory: string): Promise<void> {
  const [inside, outside] = [join(dataDirectory, 'log', fileName), join(dataDirectory, fileName)]
  const { ino } = await lstat(inside)
  if (ino === (await lstat(outside).catch(() => undefined))?.ino) return
  await rm(outside, { force: true })
  await link(inside, outside)
}

export class LastWrite {
  readonly #path: string
  #pending: Uint8Array | undefined
  #writing: Promise<void> | undefined
  #timer: NodeJS.Timeout | undefined
  #isSynced = true

  constructor(directory: string) {
    this.#path = join(directory, fileName)
  }

  /** Takes an encoded state record that is durable. */
  note(state: Uint8Array): void {
    this.#pending = state
    if (this.#writing === undefined && this.#timer === undefined) this.#start()
  }

  /** Resolves when the last record is in the file, though not yet durable. */
  async flush(): Promise<void> {
    while (this.#writing !== undefined || this.#pending !== undefined) {
      if (this.#writing === undefined) this.#start()
      await this.#writing
    }
  }

  async sync(): Promise<void> {
    if (this.#isSynced) return
    this.#isSynced = true
    await using file = await open(this.#path, 'r')
    await file.datasync()
  }

  #start(): void {
    clearTimeout(this.#timer)
    const state = this.#pending
    this.#timer = this.#pending = undefined
    if (state === undefined) return
    this.#writing = this.#write(state)
      // The older content remains true.
      .catch(() => undefined)
      .then(() => {
        this.#writing = undefined
        this.#timer = setTimeout(() => this.#start(), pauseMs).unref()
      })
  }

  async #write(state: Uint8Array): Promise<void> {
    // In place, which needs no free space.
    await using file = await open(this.#path, constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW, 0o600)
    await file.writev([Uint8Array.of(state.length), state], 0)
    this.#isSynced = false
  }
}
