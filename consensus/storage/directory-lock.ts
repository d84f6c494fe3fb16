/** Locks a log's directory. LevelDB's own lock ends when its file is deleted, and while the database is closed. */
import { type FileHandle, open, stat } from 'node:fs/promises'
import { constants } from 'node:os'
import { lastErrno, libc } from '../../libc/libc.ts'
import { ifPresent } from './durable-file.ts'
import { StorageError } from './records.ts'

const exclusiveWithoutWaiting: number = 2 | 4
const unlock: number = 8

export const inUse = (directory: string): StorageError =>
  new StorageError(`the log in ${directory} is in use by another process`, 'unusable')

export class DirectoryLock {
  readonly #directory: string
  #held: { readonly handle: FileHandle; readonly inode: number } | undefined

  constructor(directory: string) {
    this.#directory = directory
  }

  /** False if the directory has been deleted or replaced since `acquire`. */
  async isHeld(): Promise<boolean> {
    const found = await ifPresent(stat(this.#directory))
    return found !== undefined && found.ino === this.#held?.inode
  }

  /** Rejects with a `StorageError` if another process holds the lock. */
  async acquire(): Promise<void> {
    if (await this.isHeld()) return
    await this.release()
    const handle = await open(this.#directory, 'r')
    if (wouldBlock(handle, exclusiveWithoutWaiting)) {
      await handle.close()
      throw inUse(this.#directory)
    }
    this.#held = { handle, inode: (await handle.stat()).ino }
  }

  async release(): Promise<void> {
    const handle = this.#held?.handle
    this.#held = undefined
    if (handle === undefined) return
    // A child process that is just starting shares the descriptor, so closing it may not end the lock.
    wouldBlock(handle, unlock)
    await handle.close()
  }
}

/** Calls flock. Where the platform or file system lacks it, only LevelDB's lock applies. */
function wouldBlock({ fd }: FileHandle, operation: number): boolean {
  try {
    return libc.flock(fd, operation) !== 0 && lastErrno() === constants.errno.EWOULDBLOCK
  } catch {
    return false
  }
}
