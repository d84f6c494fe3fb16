/** Reports a change of the directory's settings that can suspend its present users. Pure. */
import type { Hazard } from '../../changes/review/model/hazard.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { StoredUser } from '../../state/types.ts'
import { normalizeDn } from './dn.ts'
import { directoryMessages } from './messages/en.ts'
import { isDirectoryName } from './names.ts'
import type { Directory } from './schema.ts'

const groupsOf = ({ roles }: Directory): Set<string> =>
  new Set([...roles.administrator, ...roles.operator, ...roles.viewer].map((group) => normalizeDn(group) ?? group))

export function lostUsers(
  { directory: before }: ExpandedDocument,
  { directory: after }: ExpandedDocument,
  users: readonly Pick<StoredUser, 'name' | 'suspended'>[],
): Hazard[] {
  // RADIUS cannot look a user up.
  if (before?.ldap === undefined || after?.ldap === undefined) return []
  const changed = [
    ...(before.ldap.baseDn === after.ldap.baseDn ? [] : ['ldap/baseDn']),
    ...(before.ldap.userFilter === after.ldap.userFilter ? [] : ['ldap/userFilter']),
    ...(groupsOf(before).isSubsetOf(groupsOf(after)) ? [] : ['roles']),
  ]
  if (!users.some(({ name, suspended }) => isDirectoryName(name) && suspended !== true)) return []
  return changed.map((path) => ({
    kind: 'risky-setting',
    object: 'directory',
    field: `/directory/${path}`,
    isHard: false,
    message: directoryMessages.maySuspend({ field: path.replace('/', '.') }),
  }))
}
