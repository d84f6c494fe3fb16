/** Which credentials of a backup replace those of the cluster, and which do not. */
import { restoreMessages } from '../../../messages/en/restore.ts'
import type { Message } from '../../../messages/message.ts'
import { firstUser } from '../../state/accounts/first-user.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import { isUnusedFirstUser } from '../../state/machine/users.ts'
import { removalKey } from '../../state/machine/removals.ts'
import type { StoredSecondFactor } from '../../state/types.ts'
import type { Sealer } from '../../traffic/certificates/seal.ts'
import type { BackupContent } from './content.ts'
import { naming } from './omissions.ts'
import type { RestorePlan } from './plan.ts'

/**
 * The backup's user who replaces the unused first administrator. An unused account cannot call the API, so it is never
 * that of the person who restores. It is replaced only by an administrator who can sign in, and has chosen a
 * password: an appliance's screen shows its own one-time password until no change is due.
 */
export function firstUserOf(
  { users, secondFactors }: BackupContent,
  state: ClusterState,
  sealer: Sealer,
): string | undefined {
  const saved = users.find(({ name }) => isUnusedFirstUser(state.user(name)))
  if (saved?.role !== 'administrator' || saved.external !== undefined || saved.mustChangePassword) return undefined
  const factor = secondFactors.find(({ user }) => user === saved.name)
  return factor === undefined || isReadable(factor, sealer) ? saved.name : undefined
}

/**
 * The first administrator's second factor, for a cluster without other users. The console makes that user choose a password
 * before a restore. The password stays, but must not be the only protection of an account that had two.
 */
export function firstUserFactorOf(
  { users, secondFactors }: BackupContent,
  clusterId: string,
  state: ClusterState,
  sealer: Sealer,
): StoredSecondFactor | undefined {
  const accounts = [state.user(firstUser), users.find(({ name }) => name === firstUser)]
  const isInUse = accounts.every((user) => user?.mustChangePassword === false && user.external === undefined)
  const isNewCluster = clusterId !== state.clusterId && state.users.length === 1
  if (!isInUse || !isNewCluster || state.secondFactor(firstUser) !== undefined) return undefined
  if (state.records('removals').entries.has(removalKey('second-factor', firstUser))) return undefined
  const factor = secondFactors.find(({ user }) => user === firstUser)
  return factor !== undefined && isReadable(factor, sealer) ? factor : undefined
}

const isReadable = ({ user, sealedSecret }: StoredSecondFactor, sealer: Sealer): boolean =>
  Boolean(sealer.open({ secondFactor: user }, sealedSecret)?.length)

export function credentialOmissions(
  secondFactors: readonly StoredSecondFactor[],
  { users }: RestorePlan,
  state: ClusterState,
): Message[] {
  const namesOf = (wanted: string): string[] =>
    users.filter(({ action }) => action === wanted).map(({ user }) => user.name)
  const unprotected = [...namesOf('kept'), ...namesOf('same')].filter(
    (name) => state.secondFactor(name) === undefined && secondFactors.some(({ user }) => user === name),
  )
  return [...naming(restoreMessages.passwords, namesOf('kept')), ...naming(restoreMessages.secondFactors, unprotected)]
}
