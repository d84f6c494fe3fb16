/**
 * A node without a leader authorizes against what it has stored. If a leader appears while such a request runs, its
 * writes would be forwarded and committed, so the caller is authorized again before each of them.
 */
import { usersMessages } from '../../../messages/en/users.ts'
import { clusterMessages } from '../../../messages/en/cluster.ts'
import { coded } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Actor, SubmitResult } from '../../state/types.ts'
import type { AuthContext } from './context.ts'

/** The callers that no leader has confirmed, each with the test of its credentials. */
export const provisionalActors: WeakMap<Actor, () => boolean> = new WeakMap()

/** Why a command of `actor` must not be proposed; undefined if it may. */
export async function provisionalRefusal(
  context: Pick<AuthContext, 'confirmAccess'>,
  actor: Actor,
): Promise<SubmitResult | undefined> {
  const isStillValid = provisionalActors.get(actor)
  if (isStillValid === undefined) return undefined
  const check = await context.confirmAccess()
  if (!check.ok) return refusal(check.reason)
  if (!check.isConfirmed) return refusal(clusterMessages.noLeader())
  return isStillValid() ? undefined : refusal(usersMessages.notSignedIn())
}

function refusal(detail: Reason): SubmitResult {
  return { ok: false, refusal: { ok: false, code: 'no-leader', retrySafe: true, ...coded('detail', detail) } }
}
