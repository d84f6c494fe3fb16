/** Checks that this process can read the directories that routes serve. */
import { constants } from 'node:fs'
import { join } from 'node:path'
import type { Message } from '../../../../messages/message.ts'
import { checkAccess } from '../../../base/disk/disk.ts'
import { readKernelFile } from '../../../base/disk/kernel-files.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { staticFilesMessages } from '../messages/en.ts'
import { staticUses } from '../values.ts'

export interface UnreadableFolder {
  readonly listener: string
  readonly directory: string
  readonly detail: Message
}

const maxReported = 20
/** The roots of the mounts with which systemd implements `ProtectHome`, `InaccessiblePaths` and `PrivateTmp`. */
const sandboxRoot = /\/systemd\/inaccessible\/|\/systemd-private-/

const errorOf = (path: string, mode: number): Promise<string | undefined> =>
  checkAccess(path, mode).then(
    () => undefined,
    (error: NodeJS.ErrnoException) => error.code ?? error.message,
  )

/** The mount with which systemd hides a directory from the service. `mounts`: the text of /proc/self/mountinfo. */
export function hidingMount(directory: string, mounts: string): string | undefined {
  return mounts
    .split('\n')
    .map((line) => line.split(' '))
    .find(([, , , root = '', at]) => sandboxRoot.test(root) && `${directory}/`.startsWith(`${at}/`))?.[4]
}

function ownMounts(): string {
  try {
    return readKernelFile('/proc/self/mountinfo')
  } catch {
    return ''
  }
}

/** Serving needs the permission to search a directory, but not to list it. An index file need not exist. */
async function problemOf(directory: string, index: readonly string[]): Promise<Message | undefined> {
  const uid = String(process.geteuid!())
  const code = await errorOf(`${directory}/.`, constants.X_OK)
  if (code === undefined) {
    for (const path of index.map((name) => join(directory, name)))
      if ((await errorOf(path, constants.R_OK)) === 'EACCES') return staticFilesMessages.pathForbidden({ path, uid })
    return undefined
  }
  const mount = hidingMount(directory, ownMounts())
  if (mount !== undefined) return staticFilesMessages.folderHidden({ directory, mount })
  if (code === 'EACCES') return staticFilesMessages.pathForbidden({ path: directory, uid })
  if (code === 'ENOENT' || code === 'ENOTDIR') return staticFilesMessages.folderMissing({ directory })
  return staticFilesMessages.folderFailing({ directory, code })
}

/** One operation is pending at a time, so a stalled file system blocks one pool thread. */
export async function unreadableFolders(document: EffectiveDocument): Promise<UnreadableFolder[]> {
  const found: UnreadableFolder[] = []
  for (const [directory, uses] of Map.groupBy(staticUses(document), ({ settings }) => settings.directory)) {
    if (directory === undefined || found.length >= maxReported) continue
    const detail = await problemOf(directory, [...new Set(uses.flatMap(({ settings }) => settings.index))])
    if (detail === undefined) continue
    for (const listener of new Set(uses.map((use) => use.listener.name))) found.push({ listener, directory, detail })
  }
  return found.slice(0, maxReported)
}
