/** The principal: whose rights a request or a configuration change uses. */
import { roleRanks } from '../../state/accounts/api-tokens.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { Actor, GrantContent, StoredApiToken, UserRole } from '../../state/types.ts'

/** A user, or the cluster acting for one in a scheduled change or an automatic rollback. */
export interface UserPrincipal {
  readonly role: UserRole
  /** The API token, if one is used. */
  readonly token?: Pick<StoredApiToken, 'topics'>
  /** The grants at the time of the call, so that a revocation also stops a request that has begun. */
  readonly grants?: () => readonly GrantContent[]
}

/** A user, or the controller of the Kubernetes connection with this name. */
export type Principal = UserPrincipal | { readonly controller: string }

/** Whether the user has this role or a higher one. */
export const hasRole = ({ role }: UserPrincipal, least: UserRole): boolean => roleRanks[role] >= roleRanks[least]

/** Whether the principal is a user with at least this role. A controller has no role. */
export const isUserWithRole = (principal: Principal, least: UserRole): boolean =>
  'role' in principal && hasRole(principal, least)

/** The rights that can be revoked while a change is under way, as a value to compare. */
export function rightsOf(principal: Principal): unknown {
  if ('controller' in principal) return principal.controller
  return hasRole(principal, 'operator') ? principal.role : [...(principal.grants?.() ?? [])]
}

/** The current rights of an earlier command's author. A deleted user or revoked token can change nothing, like a viewer. */
export function principalOfAuthor({ name }: Actor, state: Pick<ClusterState, 'user' | 'apiTokens'>): UserPrincipal {
  // `local` is the Unix socket's administrator, not a stored user. An API token's name is `owner/token`.
  if (name === 'local') return { role: 'administrator' }
  const owner: UserPrincipal = { role: state.user(name.split('/', 1)[0]!)?.role ?? 'viewer' }
  if (!name.includes('/')) return owner
  const { role = 'viewer' } = state.apiTokens.find((token) => `${token.owner}/${token.name}` === name) ?? {}
  return hasRole(owner, role) ? { role } : owner
}
