/** Implements `Files` on a folder inside the LevelDB directory. LevelDB ignores files that it did not create. */
import { constants, existsSync } from 'node:fs'
import { mkdir, open, readdir, rm } from 'node:fs/promises'
import type { Files } from './store.ts'

export class FolderFiles implements Files {
  readonly #folder: string

  constructor(folder: string) {
    this.#folder = folder
  }

  async write(file: number, offset: number, data: Uint8Array): Promise<void> {
    if (offset === 0) await mkdir(this.#folder, { recursive: true, mode: 0o700 })
    const handle = await open(this.#path(file), constants.O_WRONLY | constants.O_CREAT, 0o600)
    try {
      for (let done = 0; done < data.length;)
        done += (await handle.write(data, done, data.length - done, offset + done)).bytesWritten
    } finally {
      await handle.close()
    }
  }

  async sync(file: number): Promise<void> {
    // Sync the directories too, so that the file's name is durable. Syncing through a newly opened handle is safe,
    // because the kernel reports an earlier, unreported write error to that handle too.
    for (const path of [this.#path(file), this.#folder, `${this.#folder}/..`]) {
      const handle = await open(path, constants.O_RDONLY)
      try {
        await handle.datasync()
      } finally {
        await handle.close()
      }
    }
  }

  async read(file: number, offset: number, bytes: number): Promise<Uint8Array> {
    let handle
    try {
      handle = await open(this.#path(file), constants.O_RDONLY)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return Buffer.alloc(0)
      throw error
    }
    try {
      const data = Buffer.allocUnsafeSlow(bytes)
      let done = 0
      while (done < bytes) {
        const { bytesRead } = await handle.read(data, done, bytes - done, offset + done)
        if (bytesRead === 0) break
        done += bytesRead
      }
      return data.subarray(0, done)
    } finally {
      await handle.close()
    }
  }

  async list(): Promise<readonly number[]> {
    const names = existsSync(this.#folder) ? await readdir(this.#folder) : []
    return names.filter((name) => /^\d+$/.test(name)).map(Number)
  }

  remove(file: number): Promise<void> {
    return rm(this.#path(file), { force: true })
  }

  #path(file: number): string {
    return `${this.#folder}/${file}`
  }
}
