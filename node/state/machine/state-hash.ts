/** The hash by which nodes compare their replicated state. Every release must compute the same value. */
import { certificateLevel } from '../certificates.ts'
import type { Parts } from '../encoding/snapshot.ts'

/**
 * Hashes what nodes must agree on: the cluster, revision and document, membership, users, unused join tokens,
 * certificates, and the whole audit log. Omits sessions, the applied index and command ids, which change all the time.
 * @param sha256 returns hex
 */
export function stateHash(parts: Parts, sha256: (data: Uint8Array) => string): string {
  const {
    clusterId,
    revisions,
    membership,
    users,
    tokens,
    audit,
    certificates,
    ticketKeys,
    apiTokens,
    secondFactors,
    provider,
    level,
  } = parts
  // Omit the newer parts while the cluster may contain releases that lack them, so that all nodes get the same hash.
  const newerParts: unknown[] =
    level < certificateLevel
      ? []
      : [
          certificates.digest(),
          ticketKeys?.index ?? 0,
          apiTokens.hashedFields(),
          [...secondFactors.keys()],
          provider?.settings ?? '',
        ]
  const scheduled = parts.schedules.list.flatMap(({ id, hash, refusal }) => [id, hash, refusal])
  if (scheduled.length > 0) newerParts.push(scheduled)
  if (parts.grants.length > 0) newerParts.push(parts.grants)
  const { update } = parts
  if (update !== undefined) newerParts.push([update.id, update.state, update.machines.map(({ step }) => step)])
  return sha256(
    new TextEncoder().encode(
      JSON.stringify([
        'haechi-state-1',
        clusterId,
        parts.history.newest,
        revisions.at(-1)?.hash ?? '',
        membership,
        [...users.values()],
        [...tokens.keys()],
        audit.total,
        audit.digest,
        ...newerParts,
      ]),
    ),
  )
}
