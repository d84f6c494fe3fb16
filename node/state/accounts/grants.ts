/**
 * Grants: rights of viewers on named sites and pools. They are outside the document, so that neither a file nor a
 * rollback can restore a revoked right. A removed user, token or pool leaves its grants, because its name may be reused.
 */
import { nameTaken, type CreateOnly } from '../create-only.ts'
import { grantMessages } from '../../../messages/en/grants.ts'
import type { Message } from '../../../messages/message.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import { done, verdict } from '../audit-content.ts'
import { Fields } from '../codec/fields.ts'
import type { Applied, Grant, GrantContent, StoredApiToken, StoredUser } from '../types.ts'

export const grantsLevel = 7
export const allRights = ['members', 'maintenance', 'canary', 'purge'] as const

/** `entries` applies to each list of a grant, and `size` to the JSON of all grants. */
export const grantLimits = { grants: 1000, entries: 500, entryLength: 1024, size: 1024 * 1024 } as const

interface GrantParts {
  /** Sorted by name. Replaced on every change. */
  grants: readonly Grant[]
}
interface Holders {
  readonly users: ReadonlyMap<string, StoredUser>
  readonly apiTokens: { readonly list: readonly StoredApiToken[] }
}

/** How grants and the audit log name a token. */
export const tokenNameOf = ({ owner, name }: Pick<StoredApiToken, 'owner' | 'name'>): string => `${owner}/${name}`

/** The grants of a user's session, or of one of the user's API tokens. */
export function grantsOf(grants: readonly Grant[], user: StoredUser, token?: StoredApiToken): Grant[] {
  const isUsers = ({ users, groups }: Grant): boolean =>
    users.includes(user.name) || groups.some((group) => user.groups?.includes(group))
  if (token === undefined) return grants.filter(isUsers)
  if (token.readOnly) return []
  const name = tokenNameOf(token)
  return grants.filter((grant) => grant.tokens.includes(name) || (token.inheritsGrants === true && isUsers(grant)))
}

/** The `groups` to store for an external user. Higher roles need none, and so keep their sessions when grants change. */
export function grantedGroups(
  grants: readonly Grant[],
  role: StoredUser['role'],
  isInGroup: (group: string) => boolean,
): Pick<StoredUser, 'groups'> {
  const groups = role === 'viewer' ? [...new Set(grants.flatMap((grant) => grant.groups))].filter(isInGroup) : []
  return groups.length === 0 ? {} : { groups: groups.sort().slice(0, grantLimits.entries) }
}

/** Why a cluster cannot hold these grants; undefined if it can. */
export function grantsOverflow(grants: readonly Grant[]): Message | undefined {
  const { grants: max, size } = grantLimits
  return grants.length > max || JSON.stringify(grants).length > size ? grantMessages.tooLarge({ max, size }) : undefined
}

/** `grants` with `added`, which replace those of the same name. */
export function withGrants(grants: readonly Grant[], added: readonly GrantContent[]): Grant[] {
  const byName = new Map(grants.map((grant) => [grant.name, grant]))
  for (const grant of added) byName.set(grant.name, { ...grant, removedPools: [] })
  return [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Adds or replaces a grant. Holders and pools that were removed since it was proposed are left out. */
export function putGrant(
  parts: GrantParts & Holders,
  document: ExpandedDocument,
  { grant, expectNone }: { readonly grant: GrantContent } & CreateOnly,
): Applied {
  if (expectNone && parts.grants.some(({ name }) => name === grant.name)) return nameTaken(grant.name)
  const grants = withGrants(parts.grants, [grant])
  const overflow = grantsOverflow(grants)
  if (overflow !== undefined) return verdict('invalid', overflow)
  parts.grants = grants
  dropRemovedHolders(parts)
  dropRemovedPools(parts, document)
  const list = (key: Exclude<keyof GrantContent, 'name'>): string => grant[key].join(', ') || '–'
  const scope = { name: grant.name, rights: list('rights'), sites: list('sites'), pools: list('pools') }
  const holders = { users: list('users'), groups: list('groups'), tokens: list('tokens') }
  return done('grant.put', grantMessages.stored({ ...scope, ...holders }))
}

export function deleteGrant(parts: GrantParts, name: string): Applied {
  if (!parts.grants.some((grant) => grant.name === name)) return verdict('not-found', grantMessages.unknown({ name }))
  parts.grants = parts.grants.filter((grant) => grant.name !== name)
  return done('grant.delete', name)
}

export function dropRemovedHolders(parts: GrantParts & Holders): void {
  const tokens = new Set(parts.apiTokens.list.map(tokenNameOf))
  parts.grants = parts.grants.map((grant) => ({
    ...grant,
    users: grant.users.filter((name) => parts.users.has(name)),
    tokens: grant.tokens.filter((name) => tokens.has(name)),
  }))
}

export function dropRemovedPools(parts: GrantParts, document: ExpandedDocument): void {
  if (parts.grants.length === 0) return
  const names = new Set(document.pools.map(({ name }) => name))
  if (parts.grants.every(({ pools }) => pools.every((name) => names.has(name)))) return
  parts.grants = parts.grants.map((grant) => ({
    ...grant,
    pools: grant.pools.filter((name) => names.has(name)),
    removedPools: [...grant.removedPools, ...grant.pools.filter((name) => !names.has(name))],
  }))
}

// The readers throw `FormatError`.

export const readNames = (fields: Fields, key: string): string[] =>
  fields
    .list(key, grantLimits.entries)
    .map((name) => new Fields({ name }, key).text('name', grantLimits.entryLength, 1))

export function readGrant(fields: Fields): GrantContent {
  return {
    name: fields.text('name', 63, 1),
    rights: readNames(fields, 'rights').map((right) => new Fields({ right }, 'rights').choice('right', allRights)),
    sites: readNames(fields, 'sites'),
    pools: readNames(fields, 'pools'),
    users: readNames(fields, 'users'),
    groups: readNames(fields, 'groups'),
    tokens: readNames(fields, 'tokens'),
  }
}

/** The grants of a backup or of its restore command. */
export function readGrants(fields: Fields): GrantContent[] {
  if (fields.any('grants') === undefined) return []
  return fields.list('grants', grantLimits.grants).map((item) => readGrant(new Fields(item, 'grant')))
}
