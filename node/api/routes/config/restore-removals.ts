/** Takes the objects that the cluster has removed (`node/state/machine/removals.ts`) out of a backup. Pure. */
import { restoreMessages } from '../../../../messages/en/restore.ts'
import type { Hazard } from '../../../changes/review/model/hazard.ts'
import { certificateNamesOf, issuedKeyPairsOf } from '../../../config/schema/certificate-names.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { fileReferences } from '../../../services/files/references.ts'
import type { ClusterState } from '../../../state/machine/state.ts'
import { removalsLevel } from '../../../state/records.ts'
import { removalKey } from '../../../state/machine/removals.ts'
import type { BackupContent } from '../../../operations/backup/content.ts'
import type { BackupHeader } from '../../../operations/backup/envelope.ts'
import { endOf } from '../../../operations/backup/records.ts'

/** In `undelete`, it stands for every removed object. */
const everything = 'all'

interface Backup {
  readonly header: Pick<BackupHeader, 'clusterId' | 'level'>
  readonly content: BackupContent
  /** The backup's document, validated. */
  readonly document: ConfigurationDocument
}

interface Remainder {
  readonly content: BackupContent
  /** The keys of the objects that were taken out. */
  readonly removed: string[]
  /** About removed objects that stay in the backup, because its document needs them. */
  readonly hazards: Hazard[]
  /** The position in `undelete` of a key that the backup lacks, or -1. */
  readonly unknownAt: number
}

/** @param undelete the keys of objects that are restored although they were removed */
export function withoutRemoved(
  { header, content, document }: Backup,
  state: ClusterState,
  undelete: readonly string[],
): Remainder {
  // Older releases remember no removals. But the cluster that made a backup has had all of its objects.
  const hasHadAll = header.clusterId === state.clusterId && header.level < removalsLevel
  const [wanted, known, removed] = [new Set(undelete), new Set([everything]), [] as string[]]
  const isRemoved = (key: string, present: unknown): boolean =>
    present === undefined &&
    !wanted.has(key) &&
    !wanted.has(everything) &&
    (hasHadAll || state.records('removals').entries.has(key))
  const restored = state.active.next(document)
  const certificateNames = certificateNamesOf(document)
  const needed = new Set([
    ...certificateNames.map(({ name }) => removalKey('certificate', name)),
    ...issuedKeyPairsOf(restored.expanded).map(({ text }) => removalKey('certificate', text)),
    ...fileReferences(restored).map(({ name }) => removalKey('file', name)),
  ])
  const stays = (key: string, present: unknown): boolean => {
    known.add(key)
    if (needed.has(key) || !isRemoved(key, present)) return true
    removed.push(key)
    return false
  }
  const grants = new Map(state.grants.map((grant) => [grant.name, grant]))
  const { bans = [] } = content.records
  const remaining: BackupContent = {
    ...content,
    users: content.users.filter(({ name }) => stays(removalKey('user', name), state.user(name))),
    grants: content.grants.filter(({ name }) => stays(removalKey('grant', name), grants.get(name))),
    provider: content.provider && (stays(removalKey('provider'), state.provider) ? content.provider : null),
    schedules: content.schedules.filter(({ id }) => stays(removalKey('schedule', id), state.schedule(id))),
    certificates: content.certificates.filter(({ name }) =>
      stays(removalKey('certificate', name), state.certificate(name)),
    ),
    files: content.files.filter(({ name }) => stays(removalKey('file', name), state.files.get(name))),
    records: {
      ...content.records,
      bans: bans
        .filter(({ value }) => value !== null && endOf(value) > Date.now())
        .filter(({ key }) => stays(removalKey('ban', key), state.records('bans').entries.get(key))),
    },
  }
  // The revocations since the backup were removed together with the CA.
  const clientAuthorities = certificateNames.flatMap(({ name, kind, field }) =>
    kind === 'authority' && /^\/(listeners|sites)\//.test(field) ? name : [],
  )
  const hazards = [...new Set(clientAuthorities)]
    .filter((name) => isRemoved(removalKey('certificate', name), state.certificate(name)))
    .map((name): Hazard => ({
      kind: 'access-widened',
      object: name,
      isHard: true,
      message: restoreMessages.removedAuthority({ name }),
    }))
  return { content: remaining, removed, hazards, unknownAt: undelete.findIndex((key) => !known.has(key)) }
}
