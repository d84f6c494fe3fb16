/** Reads the identity provider's settings, and maps its claims to a user name and role. Pure. */
import { roleRanks } from '../../state/accounts/api-tokens.ts'
import type { StoredProvider, UserRole } from '../../state/types.ts'
import type { ProviderSettings } from '../contract/types.ts'

type Claims = Readonly<Record<string, unknown>>

/** Undefined: there is no provider. */
export function settingsOf(stored: StoredProvider | undefined): ProviderSettings | undefined {
  return stored === undefined ? undefined : (JSON.parse(stored.settings) as ProviderSettings)
}

/**
 * The user name: the claim in lower case, plus @ and the provider's name unless it has an @ (`kim@sso`). Local names
 * have no @, so they cannot be impersonated. Undefined if the claim is missing or unusable.
 */
export function userNameOf(
  claims: Readonly<Record<string, unknown>>,
  { nameClaim }: Pick<ProviderSettings, 'nameClaim'>,
): string | undefined {
  const [text] = valuesOf(claims, nameClaim)
  if (text === undefined) return undefined
  const name = text.trim().toLowerCase()
  const whole = name.includes('@') ? name : `${name}@sso`
  return /^[a-z0-9]([a-z0-9._+'-]{0,62}[a-z0-9'])?@[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/.test(whole) ? whole : undefined
}

/** Whether the claims suffice to determine the user name and role. */
export function isComplete(claims: Claims, settings: ProviderSettings): boolean {
  const hasRoleClaim = !usesRoleClaim(settings) || claimOf(claims, settings.roleClaim) !== undefined
  return hasRoleClaim && claimOf(claims, settings.nameClaim) !== undefined
}

/**
 * Whether the provider says that it left out the role claim. It is then a distributed claim (OpenID Connect Core
 * §5.6.2), or `hasgroups` stands in for it: Entra ID does either for a user with too many groups.
 */
export function isRoleClaimOmitted(claims: Claims, settings: ProviderSettings): boolean {
  const { roleClaim } = settings
  if (!usesRoleClaim(settings) || claimOf(claims, roleClaim) !== undefined) return false
  const names = claims['_claim_names']
  if (typeof names === 'object' && names !== null && Object.hasOwn(names, roleClaim)) return true
  return roleClaim === 'groups' && (claims['hasgroups'] === true || claims['hasgroups'] === 'true')
}

function usesRoleClaim({ roles }: ProviderSettings): boolean {
  return Object.values(roles).some((values) => values.length > 0)
}

/** The highest role that the role claim's values map to; undefined: none. */
export function roleOf(
  claims: Readonly<Record<string, unknown>>,
  { roleClaim, roles, others }: Pick<ProviderSettings, 'roleClaim' | 'roles' | 'others'>,
): UserRole | undefined {
  const values = new Set(valuesOf(claims, roleClaim))
  const fitting = (Object.keys(roleRanks) as UserRole[]).filter((role) =>
    roles[role].some((value) => values.has(value)),
  )
  return fitting.toSorted((a, b) => roleRanks[b] - roleRanks[a])[0] ?? others ?? undefined
}

/** The string values of a claim, which may be a single value or a list. */
export function valuesOf(claims: Claims, name: string): string[] {
  const value = claimOf(claims, name)
  return (Array.isArray(value) ? value : [value]).filter((item) => typeof item === 'string')
}

/** A name with dots also leads into objects, such as `realm_access.roles`. */
function claimOf(claims: Claims, name: string): unknown {
  let value: unknown = Object.hasOwn(claims, name) ? claims[name] : claims
  if (value === claims) {
    for (const part of name.split('.'))
      value =
        typeof value === 'object' && value !== null && Object.hasOwn(value, part)
          ? (value as Record<string, unknown>)[part]
          : undefined
  }
  return value
}
