/** One attempt of a run: makes the backup, uploads it, and deletes the expired ones. */
import { join } from 'node:path'
import { causeOf, coded, MessageError } from '../../../../messages/message.ts'
import type { Reason } from '../../../../messages/reason.ts'
import { CredentialRefused, type GatedResult } from '../../../observe/budget/gate.ts'
import { fileSuffix, makeBackup } from '../../../operations/backup/make.ts'
import { expiredFiles, incompleteNameOf } from '../../../operations/backup/retention.ts'
import { version } from '../../../operations/support/version.ts'
import type { ClusterServiceContext } from '../../../services/context.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import { backupsMessages } from '../messages/en.ts'
import type { Schedule } from '../schema.ts'
import { explainConnectionError } from '../../../base/http-client/connection-error.ts'
import type { Run } from './runs.ts'
import { s3Store } from './s3.ts'
import { sftpStore } from './sftp.ts'
import { prefixOf, type Store } from './store.ts'

const limitMinutes: number = 15

export const workDirectoryOf = ({ cluster }: ClusterServiceContext): string =>
  join(cluster.directory, 'backup-transfer')

/** Never rejects. `error` is empty after a success. */
export async function transfer(
  context: ClusterServiceContext,
  schedule: Schedule,
  run: Run,
  cancelled: AbortSignal,
): Promise<Pick<Run, 'last' | 'error'> & Pick<GatedResult, 'refusal'>> {
  const { cluster, sealer, nodeId: node } = context
  const expired = AbortSignal.timeout(limitMinutes * 60_000)
  const prefix = prefixOf(cluster.state().clusterId, schedule.name)
  let stored: Run['last'] = null
  try {
    const store = storeOf(context, schedule, AbortSignal.any([cancelled, expired]))
    const live = await Promise.all(context.services.call('recordsToBackUp'))
    const source = { state: cluster.state(), sealer, directory: cluster.directory, version, live }
    const made = await makeBackup(source, openSecret(context, schedule.passphrase, 'backup-passphrase'))
    const name = prefix + fileSuffix(run.startEpochMs)
    const file = made.unreadable.length === 0 ? name : incompleteNameOf(name)
    // An earlier attempt may have stored the file. An account that may not list uploads it again.
    const exists = run.attempts > 1 && (await store.list(prefix).catch(emptyUnlessRefused)).includes(file)
    if (!exists) {
      await store.put(file, made.file)
      const detail = backupsMessages.stored({ file, content: made.detail })
      await cluster.submit({
        kind: 'audit',
        actor: cluster.systemActor,
        action: 'backup.make',
        ...coded('detail', detail),
      })
    }
    stored = { file, node, atEpochMs: exists ? run.startEpochMs : made.atEpochMs }
    // An incomplete backup must not displace complete ones.
    if (made.unreadable.length > 0)
      return { last: stored, error: backupsMessages.incomplete({ missing: made.unreadable.join(', ').slice(0, 300) }) }
    if (schedule.keep !== undefined) {
      const names = await store.list(prefix)
      if (!names.includes(file)) throw new MessageError(backupsMessages.notListed())
      const old = expiredFiles(names, prefix, file, schedule.keep)
      if (old.length > 0) await store.remove(old)
    }
    return { last: stored, error: '' }
  } catch (error) {
    const cause: Reason = expired.aborted
      ? backupsMessages.timeout({ minutes: limitMinutes })
      : (explainConnectionError(error, schedule.s3?.endpoint.startsWith('http:')) ??
        (causeOf(error) || String((error as NodeJS.ErrnoException).code)))
    return stored === null
      ? { last: run.last, error: cause, ...(error instanceof CredentialRefused ? { refusal: cause } : {}) }
      : { last: stored, error: backupsMessages.retentionFailed({ cause }) }
  }
}

function emptyUnlessRefused(error: unknown): string[] {
  if (error instanceof CredentialRefused) throw error
  return []
}

function openSecret({ sealer }: ClusterServiceContext, sealed: string, purpose: string): string {
  const clear = openPassword(sealed, sealer, purpose)
  if (clear === undefined) throw new MessageError(backupsMessages.secretUnreadable())
  return clear
}

function storeOf(context: ClusterServiceContext, { sftp, s3 }: Schedule, signal: AbortSignal): Store {
  const { cluster } = context
  if (s3 !== undefined) {
    const stored = s3.authority === undefined ? undefined : cluster.state().certificate(s3.authority)
    const ca = stored?.kind === 'authority' ? stored.certificates : undefined
    if (s3.authority !== undefined && ca === undefined)
      throw new MessageError(backupsMessages.unknownAuthority({ name: s3.authority }))
    return s3Store({ ...s3, secretAccessKey: openSecret(context, s3.secretAccessKey, 'backup-s3-key') }, ca, signal)
  }
  const settings = { ...sftp! }
  if (settings.password !== undefined)
    settings.password = openSecret(context, settings.password, 'backup-sftp-password')
  if (settings.privateKey !== undefined)
    settings.privateKey = openSecret(context, settings.privateKey, 'backup-sftp-key')
  return sftpStore(settings, workDirectoryOf(context), signal)
}
