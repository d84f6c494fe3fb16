/** One small file, replaced as a whole: it has the old content or the new one, whatever happens. */
import { closeSync, constants, fstatSync, openSync, readFileSync } from 'node:fs'
import { open, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'

interface Owner {
  readonly uid: number
  readonly gid: number
}

/**
 * Durable when the promise resolves. Rejects when the disk refuses; then the old content is still there. `owner`: left out, it is who runs this.
 * Root may write so into a directory of somebody else: no link that lies there is followed.
 */
export async function replaceFile(
  directory: string,
  name: string,
  text: string,
  mode = 0o644,
  owner?: Owner,
): Promise<void> {
  const draft = join(directory, `${name}.new`)
  await rm(draft, { force: true })
  // With O_EXCL, which takes nothing that somebody has put there meanwhile.
  const file = await open(draft, 'wx', mode)
  try {
    if (owner !== undefined) await file.chown(owner.uid, owner.gid)
    await file.writeFile(text)
    await file.sync()
  } finally {
    await file.close()
  }
  await rename(draft, join(directory, name))
  await syncDirectory(directory)
}

/**
 * Text of a file in a directory of somebody else: neither a link is followed, such as to what only root may read, nor a pipe waited for that
 * never ends. Throws as `readFileSync` does, and where it is no file.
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

/** Makes what was created, renamed or removed in it durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r')
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}
