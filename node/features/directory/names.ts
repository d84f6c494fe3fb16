/** From the directory's names and groups to users and roles. Pure. */
import type { UserRole } from '../../state/types.ts'
import { normalizeDn } from './dn.ts'
import type { Directory } from './schema.ts'

/** Local names have no @, so a directory user cannot take one. */
const suffix = '@directory'
export const highestFirst = ['administrator', 'operator', 'viewer'] as const

/** Undefined if the name is unusable. Other characters would allow many spellings of a name, each with its own limit. */
export function userNameOf(account: string): string | undefined {
  return /^[A-Za-z0-9][\w.+'@-]{0,99}$/.test(account) ? account.toLowerCase() + suffix : undefined
}

export const isDirectoryName = (name: string): boolean => name.endsWith(suffix)

/** The name in the directory for a user name or a typed one. Active Directory also takes `DOMAIN\name`. */
export function accountOf(name: string, { ldap }: Directory): string {
  const account = name.toLowerCase().endsWith(suffix) ? name.slice(0, -suffix.length) : name
  return ldap?.type === 'active-directory' ? account.slice(account.indexOf('\\') + 1) : account
}

/** Whether a group, as an administrator has typed it, is among the groups that the directory has reported. */
export const isAmong = (group: string, groups: readonly string[], { ldap }: Directory): boolean =>
  groups.includes(ldap === undefined ? group : (normalizeDn(group) ?? group))

export function roleOf(groups: readonly string[], settings: Directory): UserRole | undefined {
  return highestFirst.find((role) => settings.roles[role].some((group) => isAmong(group, groups, settings)))
}
