/** Single-use join tokens for new machines, stored as hashes. A rejected command changes nothing. */
import { auditMessages, roleName } from '../../../messages/en/audit.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { done, verdict } from '../audit-content.ts'
import { stateLimits } from '../bounded.ts'
import type { CommandOf } from '../encoding/command.ts'
import type { Parts, StoredToken } from '../encoding/snapshot.ts'
import type { Applied, Verdict } from '../types.ts'

type TokenParts = Pick<Parts, 'tokens' | 'membership' | 'level'>

/** The token hash and identity that a machine presents when it asks to join the cluster. */
export type JoinClaim = Pick<CommandOf<'token-consume'>, 'secretHash' | 'peer' | 'nowEpochMs' | 'commandLevel'>

/** Stores a token. Above the limit, the oldest unused token is dropped. */
export function createJoinToken(parts: TokenParts, command: CommandOf<'token-create'>): Applied {
  const { tokens } = parts
  const { tokenId, secretHash, role, expiresEpochMs } = command
  if (tokens.has(secretHash)) return verdict('invalid', clusterMessages.joinTokenExists())
  tokens.set(secretHash, { tokenId, secretHash, role, expiresEpochMs } satisfies StoredToken)
  if (tokens.size > stateLimits.tokens) tokens.delete(tokens.keys().next().value!)
  return done('token.create', auditMessages.joinToken({ id: tokenId, role: roleName(role) }))
}

/** Why a machine may not join with its token; undefined: it may. Does not check whether its name is taken. */
export function joinProblem(
  parts: TokenParts,
  { secretHash, peer, nowEpochMs, commandLevel: understood = 1 }: JoinClaim,
): Verdict | undefined {
  const token = parts.tokens.get(secretHash)
  if (token === undefined) return verdict('token-invalid', clusterMessages.joinTokenUnknown())
  if (nowEpochMs >= token.expiresEpochMs) return verdict('token-invalid', clusterMessages.joinTokenExpired())
  if (token.role !== peer.role)
    return verdict(
      'token-invalid',
      clusterMessages.joinTokenRole({ role: roleName(token.role), other: roleName(peer.role) }),
    )
  if (understood < parts.level) {
    return verdict('not-supported', clusterMessages.joinerTooOld({ node: peer.id, understood, level: parts.level }))
  }
  return undefined
}

/** Uses up a token for a machine whose name is not yet in the cluster. */
export function consumeJoinToken(parts: TokenParts, command: CommandOf<'token-consume'>): Applied {
  const { tokens, membership } = parts
  const { peer } = command
  const problem = joinProblem(parts, command)
  if (problem !== undefined) return problem
  if ([...membership.voters, ...membership.learners].some((known) => known.id === peer.id)) {
    return verdict('invalid', clusterMessages.nodeExists({ node: peer.id }))
  }
  const { tokenId } = tokens.get(command.secretHash)!
  tokens.delete(command.secretHash)
  const detail = auditMessages.joinTokenUsed({
    id: tokenId,
    node: peer.id,
    role: roleName(peer.role),
    address: peer.address,
  })
  return done('token.use', detail)
}
