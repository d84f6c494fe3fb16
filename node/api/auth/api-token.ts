/**
 * API tokens: `haechi_ID_SECRET`. The public id identifies a leaked token. The secret has 256 random bits, so a plain,
 * fast hash of it is safe to store. Tokens are in the replicated state.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { BoundedMap } from '../../../libc/bounded-map.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { expiryOf } from '../../state/accounts/api-tokens.ts'
import type { StoredApiToken, StoredUser } from '../../state/types.ts'
import type { AuthContext } from './context.ts'
import { externalRefusal } from './external-accounts.ts'

/** A token's use is replicated when its last replicated use is older than this. */
const replicateUseAfterMs = 3600_000
/** The least time between two attempts to replicate a use. */
const retryAfterMs = 60_000
/** The most tokens whose last use this node tracks. */
const maxRemembered = 10_000

const pattern = /^haechi_([0-9a-f]{12})_[\w-]{43}$/

export function makeApiToken(): { readonly id: string; readonly token: string; readonly secretHash: string } {
  const id = randomBytes(6).toString('hex')
  const token = `haechi_${id}_${randomBytes(32).toString('base64url')}`
  return { id, token, secretHash: hashOf(token).toString('hex') }
}

export const isApiToken = (text: string): boolean => pattern.test(text)

export class ApiTokens {
  readonly #context: AuthContext
  readonly #log: Log
  /** By token id, when it was last used on this node and when that was last replicated, in epoch milliseconds. */
  readonly #uses = new BoundedMap<string, { readonly lastEpochMs: number; readonly toldEpochMs: number }>(maxRemembered)

  constructor(context: AuthContext, log: Log) {
    this.#context = context
    this.#log = log
  }

  /** Returns the token and its owner, and records the use. Undefined if the token is not valid. */
  verify(text: string): { readonly token: StoredApiToken; readonly owner: StoredUser } | undefined {
    const id = pattern.exec(text)?.[1]
    const token = id === undefined ? undefined : this.#context.accessState().apiToken(id)
    if (token === undefined || !timingSafeEqual(hashOf(text), Buffer.from(token.secretHash, 'hex'))) return undefined
    const owner = this.owner(token)
    if (owner === undefined) return undefined
    this.#note(token)
    return { token, owner }
  }

  /** The owner of a token that was verified earlier, if the token is still valid. */
  owner({ id, secretHash, role }: StoredApiToken): StoredUser | undefined {
    const state = this.#context.accessState()
    const token = state.apiToken(id)
    if (token === undefined || token.secretHash !== secretHash || token.role !== role) return undefined
    const owner = state.user(token.owner)
    const expiresEpochMs = expiryOf(token, owner)
    if (expiresEpochMs !== 0 && expiresEpochMs <= Date.now()) return undefined
    return owner !== undefined && externalRefusal(this.#context, owner) === undefined ? owner : undefined
  }

  /** When it was last used: exact for this node, within the hour for others. 0: not yet. */
  lastUsedEpochMs({ id, usedEpochMs }: StoredApiToken): number {
    return Math.max(usedEpochMs, this.#uses.get(id)?.lastEpochMs ?? 0)
  }

  #note({ id, usedEpochMs }: StoredApiToken): void {
    const nowEpochMs = Date.now()
    const toldEpochMs = this.#uses.get(id)?.toldEpochMs ?? 0
    const due = nowEpochMs - usedEpochMs > replicateUseAfterMs && nowEpochMs - toldEpochMs > retryAfterMs
    this.#uses.setNewest(id, { lastEpochMs: nowEpochMs, toldEpochMs: due ? nowEpochMs : toldEpochMs })
    if (!due) return
    const actor = { name: 'system', from: '', node: this.#context.selfId }
    // Not awaited, and a failure is harmless: the time only helps users to find unused tokens.
    this.#context
      .submit({ kind: 'api-token-used', actor, token: id })
      .catch((error: unknown) => this.#log('debug', 'the use of an API token could not be recorded', { error }))
  }
}

function hashOf(token: string): Buffer {
  return createHash('sha256').update(token).digest()
}
