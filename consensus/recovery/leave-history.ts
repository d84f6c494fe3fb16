/** Gives up a member's history after a fork, by an operator's choice. The member must be stopped. */
import type { Membership, NodeId } from '../core/types.ts'
import { consentToRepair, demandRepair, forkedPrefix, MembersFile } from './damage.ts'

/**
 * The next start moves the log to `log.forked-<time>`, which is never deleted, and repairs the member from the history
 * of `keeper`, whose members are `membership`. After a crash between the steps, `haechi recover` names the missing one.
 */
export async function leaveHistory(directory: string, keeper: NodeId, membership: Membership): Promise<void> {
  const members = new MembersFile(directory)
  members.remember(membership)
  await members.settled()
  await demandRepair(directory, `an operator chose the history of ${keeper}`, Date.now(), forkedPrefix)
  await consentToRepair(directory)
}
