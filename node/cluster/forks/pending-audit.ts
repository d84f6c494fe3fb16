/** Keeps the audit command of a choice on disk until it has committed. */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile } from '../../../consensus/storage/durable-file.ts'

const file = 'keep-history.audit'

export interface PendingAudit {
  save(command: Uint8Array): Promise<void>
  load(): Promise<Uint8Array | undefined>
  clear(): Promise<void>
}

export const pendingAuditIn = (directory: string): PendingAudit => ({
  save: (command) => replaceFile(directory, file, Buffer.from(command).toString('base64')),
  load: () =>
    readFile(join(directory, file), 'utf8').then(
      (text) => Buffer.from(text, 'base64'),
      () => undefined,
    ),
  clear: () => rm(join(directory, file), { force: true }),
})
