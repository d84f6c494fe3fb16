/** Atomic replacement of small files: after a crash, a file has either its old or its new content. */
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs'
import { open, rename, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'

interface Owner {
  readonly uid: number
  readonly gid: number
}

/**
 * Replaces a file durably. If the write fails, the old content remains. `owner` defaults to the current user. Root can
 * safely use this in another user's directory, because it follows no symbolic link placed there.
 */
export async function replaceFile(
  directory: string,
  name: string,
  content: string | Uint8Array,
  mode = 0o644,
  owner?: Owner,
): Promise<void> {
  const draft = join(directory, `${name}.new`)
  await rm(draft, { force: true })
  // O_EXCL fails if another user has created a file or link with this name meanwhile.
  const file = await open(draft, 'wx', mode)
  try {
    if (owner !== undefined) {
      // The writer's umask must not lock the owner's group out.
      await file.chmod(mode)
      await file.chown(owner.uid, owner.gid)
    }
    await file.writeFile(content)
    await file.sync()
  } finally {
    await file.close()
  }
  await rename(draft, join(directory, name))
  await syncDirectory(directory)
}

/**
 * Reads a regular file in a directory that another user may control. It neither follows a symbolic link, which could
 * expose a file that only root may read, nor blocks on a FIFO. Throws on I/O errors and for other file types.
 */
export function readPlainFile(path: string): string {
  const file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
  try {
    if (!fstatSync(file).isFile()) throw new Error(`${path} is no file`)
    return readFileSync(file, 'utf8')
  } finally {
    closeSync(file)
  }
}

/** Makes the creation, renaming and removal of files in `directory` durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r')
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}

/** Resolves with undefined if a file operation fails because the file does not exist. */
export function ifPresent<T>(operation: Promise<T>): Promise<T | undefined> {
  return operation.catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined
    throw error
  })
}

/** A text that changes when the file is written or replaced; undefined if it does not exist. */
export async function fileVersion(path: string): Promise<string | undefined> {
  const found = await ifPresent(stat(path))
  return found && `${found.ino} ${found.size} ${found.ctimeMs}`
}
