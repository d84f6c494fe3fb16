/**
 * Brings a member into a later generation of its cluster: one that `haechi recover --readmit` began, or one that the
 * member had belonged to before its disk was reverted. An operator has chosen that history, so the member sets its own
 * log aside and repairs it like a damaged one.
 */
import type { LiveCredentials } from '../contract/consensus.ts'
import { find } from '../core/membership.ts'
import type { Membership, NodeId } from '../core/types.ts'
import { loadIdentity, rewriteIdentity } from '../identity/identity.ts'
import { formatHostPort, parseHostPort } from '../transport/address.ts'
import { demandRepair, forkedPrefix, MembersFile, readRepairMarker } from './damage.ts'
import { askForReport } from './rescue-client.ts'

export interface LaterGeneration {
  readonly generation: number
  readonly membership: Membership
}

export const recoveredElsewhere = 'the cluster was recovered with haechi recover, and continues from another log'

/** Returns the handler for a peer of another generation. It calls `found` once, if a later one lists this member. */
export function watchGenerations(
  credentials: LiveCredentials,
  own: number,
  members: () => Membership,
  found: (later: LaterGeneration) => void,
): (id: NodeId, host: string) => void {
  const asking = new Set<NodeId>()
  let isFound = false
  const ask = async (id: NodeId, host: string): Promise<void> => {
    // The record pins the certificate, because a removed node has the CA's key. The peer may have moved to `host`.
    const peer = find(members(), id)
    const recorded = parseHostPort(peer?.address ?? '')
    if (peer === undefined || recorded === undefined) return
    // The recorded address comes first, because the caller may be a clone on which somebody rehearsed a recovery.
    for (const address of new Set([peer.address, formatHostPort({ ...recorded, host })])) {
      const report = await askForReport(credentials.current, { ...peer, address })
      if (typeof report === 'string') continue
      const { generation, membership, damage } = report
      if (isFound || damage !== '' || membership === undefined || generation <= own) return
      isFound = true
      return found({ generation, membership })
    }
  }
  return (id, host) => {
    if (isFound || asking.has(id)) return
    asking.add(id)
    void ask(id, host).finally(() => asking.delete(id))
  }
}

/** Call while consensus is stopped. The marker comes first, so the old log is never used in the new generation. */
export async function enterGeneration(directory: string, { generation, membership }: LaterGeneration): Promise<void> {
  if (readRepairMarker(directory) === undefined)
    await demandRepair(directory, recoveredElsewhere, Date.now(), forkedPrefix)
  const members = new MembersFile(directory)
  members.remember(membership)
  await members.settled()
  await rewriteIdentity(directory, { ...loadIdentity(directory), generation })
}
