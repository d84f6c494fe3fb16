/**
 * API tokens, stored as hashes. A token never has a higher role than its owner: it is downgraded permanently when the
 * owner is, and deleted with the owner.
 */
import { auditMessages, roleName } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { commonMessages } from '../../../messages/en/common.ts'
import { discoveryMessages } from '../../../messages/en/discovery.ts'
import type { Message } from '../../../messages/message.ts'
import { done, verdict } from '../audit-content.ts'
import { stateLimits } from '../bounded.ts'
import { Fields } from '../codec/fields.ts'
import type { Command, Grant, StoredApiToken, StoredUser, UserRole, Applied } from '../types.ts'
import { dropRemovedHolders, grantsOf } from './grants.ts'

/** A role has all permissions of the roles with a lower rank. */
export const roleRanks: Readonly<Record<UserRole, number>> = { viewer: 0, operator: 1, administrator: 2 }

const maxTopics = 50
/** The longest lifetime that a token with an expiry can have. */
const maxLifetimeMs = 365 * 24 * 3600_000

/** Whether the user is one of the OpenID provider, which tells nobody when a user leaves. Its issuer is a URL. */
export const usesSingleSignOn = (user: StoredUser | undefined): boolean => /^https?:/i.test(user?.external ?? '')

/** When a token expires; 0: never. The tokens of single sign-on users always do. */
export const expiryOf = ({ expiresEpochMs, createdEpochMs }: StoredApiToken, owner: StoredUser | undefined): number =>
  expiresEpochMs === 0 && usesSingleSignOn(owner) ? createdEpochMs + maxLifetimeMs : expiresEpochMs

/** The API tokens by id. A change replaces the token object, so callers may keep the objects they have read. */
export class ApiTokenStore {
  readonly #tokens = new Map<string, StoredApiToken>()

  get size(): number {
    return this.#tokens.size
  }

  get(id: string): StoredApiToken | undefined {
    return this.#tokens.get(id)
  }

  /** All API tokens, oldest first. */
  get list(): readonly StoredApiToken[] {
    return [...this.#tokens.values()]
  }

  put(token: StoredApiToken): void {
    this.#tokens.set(token.id, token)
  }

  remove(id: string): void {
    this.#tokens.delete(id)
  }

  /** Lowers the roles of a user's tokens to at most `role`. If `role` is undefined (user deleted), deletes them. */
  setOwnerRole(owner: string, role: UserRole | undefined): void {
    for (const token of this.#tokens.values()) {
      if (token.owner !== owner) continue
      if (role === undefined) this.#tokens.delete(token.id)
      else if (roleRanks[token.role] > roleRanks[role]) this.#tokens.set(token.id, { ...token, role })
    }
  }

  /** The tokens' part of the state hash. It omits the time of last use, which changes without an audit entry. */
  hashedFields(): readonly unknown[] {
    return this.list.map(({ usedEpochMs: _moves, ...token }) => token)
  }
}

type ApiTokenCommand = Extract<Command, { kind: 'api-token-create' | 'api-token-revoke' | 'api-token-used' }>
interface Parts {
  grants: readonly Grant[]
  readonly apiTokens: ApiTokenStore
  readonly users: ReadonlyMap<string, StoredUser>
}
/** Creates or revokes an API token, or records its use. A rejected command changes nothing. */
export function applyApiTokenCommand(parts: Parts, command: ApiTokenCommand): Applied {
  const { apiTokens, users } = parts
  if (command.kind === 'api-token-create') {
    const { token } = command
    const owner = users.get(token.owner)
    if (owner === undefined) return verdict('not-found', clusterMessages.noUser({ user: token.owner }))
    if (roleRanks[token.role] > roleRanks[owner.role])
      return verdict(
        'invalid',
        clusterMessages.tokenRoleTooHigh({
          user: owner.name,
          role: roleName(owner.role),
          wanted: roleName(token.role),
        }),
      )
    const own = apiTokens.list.filter((known) => known.owner === token.owner)
    if (apiTokens.get(token.id) !== undefined || own.some((known) => known.name === token.name))
      return verdict('invalid', clusterMessages.tokenExists({ user: owner.name, name: token.name }))
    if (own.length >= stateLimits.apiTokensOfUser)
      return verdict('invalid', clusterMessages.tooManyUserTokens({ user: owner.name, count: own.length }))
    if (apiTokens.size >= stateLimits.apiTokens)
      return verdict('invalid', clusterMessages.tooManyTokens({ count: apiTokens.size }))
    // A token that was created for reading must not start to write when its owner gets a first grant.
    const inherits = owner.role === 'viewer' && !token.readOnly && grantsOf(parts.grants, owner).length > 0
    apiTokens.put({
      ...token,
      createdBy: command.actor.name,
      createdEpochMs: command.atEpochMs,
      usedEpochMs: 0,
      ...(inherits && { inheritsGrants: true }),
    })
    return done(
      'api-token.create',
      commonMessages.about({ subject: `${token.owner}/${token.name}`, message: scopeOf(token) }),
    )
  }
  const token = apiTokens.get(command.token)
  if (token === undefined) return verdict('not-found', clusterMessages.noToken({ id: command.token }))
  if (command.kind === 'api-token-used') {
    if (command.atEpochMs > token.usedEpochMs) apiTokens.put({ ...token, usedEpochMs: command.atEpochMs })
    return { code: 'ok', detail: '' }
  }
  apiTokens.remove(token.id)
  dropRemovedHolders(parts)
  return { code: 'ok', detail: '', audit: { action: 'api-token.revoke', detail: `${token.owner}/${token.name}` } }
}

function scopeOf({ role, readOnly, topics, pool, expiresEpochMs }: ApiTokenContent): Message[] {
  const until =
    expiresEpochMs === 0
      ? auditMessages.noExpiry()
      : auditMessages.until({ day: new Date(expiresEpochMs).toISOString().slice(0, 10) })
  if (pool !== undefined) return [discoveryMessages.auditScope({ pool }), until]
  return [
    roleName(role),
    ...(readOnly ? [auditMessages.readOnly()] : []),
    ...(topics.length === 0 ? [] : [auditMessages.topics({ topics })]),
    until,
  ]
}

type ApiTokenContent = Extract<Command, { kind: 'api-token-create' }>['token']

/** The latest time that a `Date` can represent. */
const maxEpochMs = 8_640_000_000_000_000

/** Reads a token from a command. Throws `FormatError`. */
export function readApiToken(fields: Fields): ApiTokenContent {
  return {
    id: fields.text('id', 32, 1),
    secretHash: fields.text('secretHash', 64, 64),
    owner: fields.text('owner', 128, 1),
    name: fields.text('name', 63, 1),
    role: fields.choice('role', ['viewer', 'operator', 'administrator']),
    readOnly: fields.flag('readOnly'),
    topics: fields
      .list('topics', maxTopics)
      .map((_, at, topics) => new Fields({ topic: topics[at] }, 'topics').text('topic', 63, 1)),
    ...(fields.any('pool') === undefined ? {} : { pool: fields.text('pool', 63, 1) }),
    expiresEpochMs: Math.min(maxEpochMs, fields.number('expiresEpochMs')),
  }
}

/** Reads a token from a snapshot. Throws `FormatError`. */
export function readStoredApiToken(fields: Fields): StoredApiToken {
  return {
    ...readApiToken(fields),
    createdBy: fields.text('createdBy', 128),
    createdEpochMs: fields.number('createdEpochMs'),
    usedEpochMs: fields.number('usedEpochMs'),
    ...(fields.any('inheritsGrants') === true && { inheritsGrants: true }),
  }
}
