/** The commands that add, change and delete users. A rejected command changes nothing. */
import { auditMessages, roleName } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import type { Message } from '../../../messages/message.ts'
import { done, verdict } from '../audit-content.ts'
import { stateLimits } from '../bounded.ts'
import type { CommandOf } from '../encoding/command.ts'
import type { Parts } from '../encoding/snapshot.ts'
import type { Applied, StoredUser } from '../types.ts'
import { grantMessages } from '../../../messages/en/grants.ts'
import { same } from '../../config/values/same.ts'
import { dropRemovedHolders } from '../accounts/grants.ts'

type UserParts = Pick<Parts, 'users' | 'retiredGeneration' | 'apiTokens' | 'secondFactors' | 'grants'>

/** Adds or replaces a user, and lowers the user's API tokens to the new role. */
export function putUser(parts: UserParts, command: CommandOf<'user-put'>): Applied {
  const { users } = parts
  const { user } = command
  const known = users.get(user.name)
  if (command.expectGeneration !== undefined && known?.generation !== command.expectGeneration)
    return verdict('not-found', clusterMessages.userChanged({ user: user.name }))
  if (command.expectNone === true && known !== undefined)
    return verdict('user-exists', clusterMessages.userExists({ user: user.name }))
  if (known === undefined && users.size >= stateLimits.users)
    return verdict('invalid', clusterMessages.tooManyUsers({ max: stateLimits.users }))
  if (known !== undefined && known.external !== user.external)
    return verdict('invalid', clusterMessages.otherIdentity({ user: user.name }))
  if (known?.role === 'administrator' && user.role !== 'administrator' && isLastAdministrator(parts, user.name)) {
    return verdict('last-administrator', clusterMessages.lastAdministrator({ user: user.name }))
  }
  // Sessions carry the user's `generation` counter. It must rise with every password or role change, even if two
  // changes were based on the same read of the user, and must not be reused for a new user with the same name.
  const credentialsChanged =
    known !== undefined && (known.passwordHash !== user.passwordHash || known.role !== user.role)
  const lowest =
    known === undefined ? lowestGenerationOfNewUser(parts) : known.generation + (credentialsChanged ? 1 : 0)
  users.set(user.name, { ...user, generation: Math.max(user.generation, lowest) })
  parts.apiTokens.setOwnerRole(user.name, user.role)
  const detail = auditMessages.user({ user: user.name, what: userChanges(known, user) })
  return done('user.put', detail)
}

/** A new user's `generation` exceeds every deleted user's, so that old sessions are invalid if a name is reused. */
export function lowestGenerationOfNewUser({ retiredGeneration }: Pick<Parts, 'retiredGeneration'>): number {
  return retiredGeneration > 0 ? retiredGeneration + 1 : 0
}

/** Whether this is the administrator of `haechi init`, who still has the one-time password. */
export const isUnusedFirstUser = (user: StoredUser | undefined): boolean =>
  user?.generation === 1 && user.mustChangePassword

/** Deletes a user with the user's API tokens and second factor. */
export function deleteUser(parts: UserParts, command: CommandOf<'user-delete'>): Applied {
  const known = parts.users.get(command.name)
  if (known === undefined) return verdict('not-found', clusterMessages.noUser({ user: command.name }))
  if (known.role === 'administrator' && isLastAdministrator(parts, command.name)) {
    return verdict('last-administrator', clusterMessages.lastAdministrator({ user: command.name }))
  }
  parts.users.delete(command.name)
  parts.apiTokens.setOwnerRole(command.name, undefined)
  parts.secondFactors.delete(command.name)
  dropRemovedHolders(parts)
  parts.retiredGeneration = Math.max(parts.retiredGeneration, known.generation)
  return done('user.delete', auditMessages.userDeleted({ user: command.name, role: roleName(known.role) }))
}

/**
 * Whether no other administrator has a password. Administrators from the identity provider do not count, because they
 * cannot sign in while the provider is down.
 */
function isLastAdministrator({ users }: UserParts, name: string): boolean {
  if (users.get(name)?.external !== undefined) return false
  return ![...users.values()].some(
    (user) => user.role === 'administrator' && user.name !== name && user.external === undefined,
  )
}

/** What `user-put` has changed, for the audit log. */
function userChanges(known: StoredUser | undefined, user: StoredUser): Message[] {
  if (known === undefined) return [auditMessages.userAdded({ role: roleName(user.role) })]
  const changes: Message[] = []
  if (known.role !== user.role)
    changes.push(auditMessages.changed({ before: roleName(known.role), after: roleName(user.role) }))
  if (known.passwordHash !== user.passwordHash) changes.push(auditMessages.passwordChanged())
  if (known.suspended !== user.suspended)
    changes.push(user.suspended === true ? auditMessages.userSuspended() : auditMessages.userReinstated())
  if (!same(known.groups, user.groups)) changes.push(grantMessages.groupsChanged())
  if (changes.length > 0) return changes
  return [user.generation > known.generation ? auditMessages.sessionsEnded() : auditMessages.unchanged()]
}
