/** Restores a backup (its document, and everything else that the cluster lacks), and activates a passive restore. */
import { auditMessages, lines } from '../../../messages/en/audit.ts'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { filesMessages } from '../../../messages/en/files.ts'
import { restoreMessages } from '../../../messages/en/restore.ts'
import type { Message, Parameter } from '../../../messages/message.ts'
import { done, quotedComment, storedAt, verdict } from '../audit-content.ts'
import { stateLimits } from '../bounded.ts'
import type { CommandOf } from '../encoding/command.ts'
import { recordTables, restoredSecretsKey, type RecordTable, type RecordWrite } from '../records.ts'
import { Schedules } from '../revisions/schedules.ts'
import type { Parts } from '../encoding/snapshot.ts'
import type { Applied, Schedule, Verdict } from '../types.ts'
import { maxDetailLines } from '../revisions/proposed.ts'
import type { Configuration } from './configuration.ts'
import { isUnusedFirstUser, lowestGenerationOfNewUser } from './users.ts'
import { restoreManagers } from '../managers.ts'
import { grantMessages } from '../../../messages/en/grants.ts'
import { dropRemovedHolders, dropRemovedPools, grantsOverflow, withGrants } from '../accounts/grants.ts'
import { storePersistenceNames } from '../persistence-names.ts'
import { isPassiveIn, setMode } from '../passive.ts'

type RestoredParts = Pick<
  Parts,
  | 'certificates'
  | 'files'
  | 'users'
  | 'secondFactors'
  | 'provider'
  | 'retiredGeneration'
  | 'level'
  | 'records'
  | 'managers'
  | 'grants'
  | 'apiTokens'
  | 'schedules'
  | 'appliedIndex'
>

/**
 * Restores everything, or nothing if any part is rejected. Existing users stay, except for `firstUser`.
 * @param index of the log entry; it becomes the version of the restored certificates
 */
export function restoreBackup(
  parts: RestoredParts,
  configuration: Configuration,
  command: CommandOf<'restore'>,
  index: number,
): Applied {
  const candidate = configuration.candidate(command)
  if (!candidate.ok) return candidate.rejection
  const certificates = parts.certificates.copy()
  for (const { expect, ...certificate } of command.certificates) {
    const { name } = certificate
    if (expect !== (certificates.get(name)?.index ?? 0))
      return verdict('certificate-changed', clusterMessages.certificateChanged({ name }))
    const refusal = certificates.refusal(certificate, parts.level)
    if (refusal !== undefined) return verdict('invalid', clusterMessages.aboutCertificate({ name, reason: refusal }))
    certificates.replace({ ...certificate, index, atEpochMs: command.atEpochMs }, parts.level)
  }
  const { firstUser, firstUserFactor, schedules = [] } = command
  const factorUsers = firstUserFactor === undefined ? [] : [{ name: firstUserFactor.user }]
  for (const { name } of factorUsers)
    if (!parts.users.has(name) || parts.secondFactors.has(name))
      return verdict('user-exists', clusterMessages.userChanged({ user: name }))
  if (firstUser !== undefined && !isUnusedFirstUser(parts.users.get(firstUser)))
    return verdict('user-exists', clusterMessages.userChanged({ user: firstUser }))
  const users = command.users.filter(
    ({ name }, at, all) =>
      (name === firstUser || !parts.users.has(name)) && all.findIndex((other) => other.name === name) === at,
  )
  if (parts.users.size + users.filter(({ name }) => name !== firstUser).length > stateLimits.users)
    return verdict('invalid', clusterMessages.userLimit({ max: stateLimits.users }))
  const { files = [], managers = [], signingRequests = [], activeMembers = [], cookieSecrets } = command
  const fileRefusal = parts.files.refusalOfUploads(files)
  if (fileRefusal !== undefined) return verdict('invalid', fileRefusal)
  const newGrants = (command.grants ?? []).filter(({ name }) => !parts.grants.some((known) => known.name === name))
  const grants = withGrants(parts.grants, newGrants)
  const overflow = grantsOverflow(grants)
  if (overflow !== undefined) return verdict('invalid', overflow)
  const tables = missingRecords(parts, command)
  const noRoom =
    schedulesRefusal(parts, schedules) ??
    tables.flatMap(({ name, writes }) => parts.records[name].refusal(writes) ?? [])[0]
  if (noRoom !== undefined) return noRoom
  const { changes } = candidate
  const document = candidate.loaded.ok ? candidate.loaded.document : configuration.document
  const becomesPassive = command.passive === true && !isPassiveIn(parts.records.activation)
  const hasRevision = changes.length > 0 || becomesPassive
  if (
    !hasRevision &&
    files.length + managers.length + users.length + command.certificates.length === 0 &&
    signingRequests.length + activeMembers.length + factorUsers.length === 0 &&
    newGrants.length + schedules.length + tables.length === 0 &&
    command.provider === null &&
    cookieSecrets === undefined
  )
    return verdict('ok', clusterMessages.restoreIdentical())
  const written = parts.records['signing-requests'].write(signingRequests, index)
  if (written.code !== 'ok') return written
  // All checks have passed. Nothing below may reject the command.
  parts.certificates = certificates
  for (const upload of files) parts.files.finish(upload, command.atEpochMs, parts.level)
  for (const user of users) {
    // A higher generation ends the sessions that were opened with the one-time password.
    const lowest = Math.max(lowestGenerationOfNewUser(parts), (parts.users.get(user.name)?.generation ?? -1) + 1)
    parts.users.set(user.name, { ...user, generation: Math.max(user.generation, lowest) })
  }
  for (const factor of command.secondFactors)
    if (users.some(({ name }) => name === factor.user)) parts.secondFactors.set(factor.user, factor)
  if (firstUserFactor !== undefined) parts.secondFactors.set(firstUserFactor.user, firstUserFactor)
  if (command.provider !== null) parts.provider = command.provider
  if (cookieSecrets !== undefined)
    parts.records.persistence.write([{ key: restoredSecretsKey, value: cookieSecrets }], index)
  // A choice that the cluster has made meanwhile refuses its write, and stays.
  for (const write of activeMembers) parts.records['active-members'].write([write], index)
  restoreManagers(parts.managers, managers, document)
  parts.grants = grants
  dropRemovedHolders(parts)
  dropRemovedPools(parts, configuration.active.next(document).expanded)
  if (becomesPassive) setMode(parts.records.activation, 'passive', index)
  if (hasRevision) configuration.addRevision(candidate, command)
  for (const { name, writes } of tables) parts.records[name].write(writes, index)
  // The backup may have names of pools that were not restored, or names that other pools have here.
  storePersistenceNames(parts, configuration.active, configuration.active)
  for (const schedule of schedules) parts.schedules.put({ ...schedule, baseRevision: configuration.revision })
  if (schedules.length > 0) configuration.keepActive()
  const detail = [
    storedAt(command, 'summary'),
    quotedComment(command.comment),
    ...(becomesPassive ? [restoreMessages.auditPassive()] : []),
    ...namesLine(auditMessages.certificates, command.certificates),
    ...namesLine(
      filesMessages.restored,
      files.map(({ file }) => file),
    ),
    ...namesLine(
      certificatesMessages.requestsRestored,
      signingRequests.map(({ key }) => ({ name: key })),
    ),
    ...namesLine(auditMessages.users, users),
    ...namesLine(restoreMessages.auditSecondFactors, factorUsers),
    ...namesLine(grantMessages.restored, newGrants),
    ...namesLine(
      restoreMessages.auditSchedules,
      schedules.map(({ id }) => ({ name: id })),
    ),
    ...namesLine(restoreMessages.auditRecords, tables),
    command.provider === null ? '' : auditMessages.provider(),
    ...changes,
  ]
  return done('cluster.restore', lines(detail), hasRevision ? { revision: configuration.revision } : {})
}

export function activate(
  { records }: RestoredParts,
  configuration: Configuration,
  { actor, atEpochMs }: CommandOf<'activate'>,
  index: number,
): Applied {
  if (!isPassiveIn(records.activation)) return verdict('ok', restoreMessages.auditActive())
  setMode(records.activation, 'active', index)
  configuration.repeatRevision({ actor, atEpochMs, comment: 'cluster activated' })
  return done('cluster.activate', restoreMessages.auditActive(), { revision: configuration.revision })
}

function missingRecords(
  parts: RestoredParts,
  { records = {} }: CommandOf<'restore'>,
): { readonly name: RecordTable; readonly writes: readonly RecordWrite[] }[] {
  return recordTables.flatMap((name) => {
    const writes = (records[name] ?? []).filter(({ key }) => !parts.records[name].entries.has(key))
    return writes.length === 0 ? [] : { name, writes }
  })
}

function schedulesRefusal(parts: RestoredParts, added: readonly Schedule[]): Verdict | undefined {
  const copy = new Schedules(parts.schedules.list)
  for (const schedule of added) {
    const refusal = copy.refusal(schedule)
    if (refusal !== undefined) return verdict('invalid', refusal)
    copy.put(schedule)
  }
  return undefined
}

/** An audit line with the names of the items, or no line if there are none. */
function namesLine(
  line: (params: { readonly names: Parameter }) => Message,
  items: readonly { readonly name: string }[],
): Message[] {
  if (items.length === 0) return []
  const names = items.slice(0, maxDetailLines).map(({ name }) => name)
  const count = items.length - names.length
  return [line({ names: count === 0 ? names : auditMessages.andMore({ names, count }) })]
}
