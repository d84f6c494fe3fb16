/** Writes what the directory says of a user into the replicated state. */
import { type Message, messageAt } from '../../../../messages/message.ts'
import type { ServiceCluster } from '../../../services/context.ts'
import type { Actor, StoredUser, Submission } from '../../../state/types.ts'
import type { Grant } from './source.ts'
import { same } from '../../../config/values/same.ts'

/** Whether the stored user is up to date. @param grant undefined: the user has no access */
export function matches(user: StoredUser, grant: Grant | undefined): boolean {
  if (grant === undefined) return user.suspended === true
  return (
    user.suspended !== true &&
    user.external === grant.external &&
    user.role === grant.role &&
    same(user.groups, grant.groups)
  )
}

/** Ends the user's sessions, and keeps the API tokens and the second factor. */
function suspension(actor: Actor, known: StoredUser): Submission {
  const user = { ...known, suspended: true as const, generation: known.generation + 1 }
  return { kind: 'user-put', actor, user, expectGeneration: known.generation }
}

/**
 * Creates, changes or suspends the user. A grant for another person with the same name replaces the user.
 * @returns why it failed, if it did
 */
export async function storeUser(
  cluster: ServiceCluster,
  actor: Actor,
  known: StoredUser | undefined,
  grant: Grant | undefined,
): Promise<Message | string | undefined> {
  if (known !== undefined && matches(known, grant)) return undefined
  const kept = known?.external === grant?.external ? known : undefined
  const commands: Submission[] = []
  if (known !== undefined && grant === undefined) commands.push(suspension(actor, known))
  else if (known !== undefined && kept === undefined) commands.push({ kind: 'user-delete', actor, name: known.name })
  if (grant !== undefined) {
    const generation = kept === undefined ? Date.now() : kept.generation + 1
    const user = { ...grant, passwordHash: '', mustChangePassword: false, generation }
    const expectation = kept === undefined ? { expectNone: true as const } : { expectGeneration: kept.generation }
    commands.push({ kind: 'user-put', actor, user, ...expectation })
  }
  for (const command of commands) {
    const result = await cluster.submit(command)
    if (!result.ok) return result.refusal.detail
    if (result.outcome.code !== 'ok') return messageAt(result.outcome, 'detail')
  }
  return undefined
}
