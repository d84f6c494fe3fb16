/** The release information that a machine shares with the cluster. Pure. */
import type { Reason } from '../../../messages/reason.ts'
import { about } from '../../../messages/en/common.ts'
import { coded, type Coded, type Message, messageAt, textOf } from '../../../messages/message.ts'
import { type MachineFacts, maxCodedLength } from '../../observe/report.ts'
import type { AgentStatus } from './agent.ts'

export type { MachineFacts }

export function factsOf({
  release,
  slot,
  otherVersion,
  update,
  rollback,
}: Pick<AgentStatus, 'release' | 'slot' | 'otherVersion' | 'update'> & Partial<AgentStatus>): MachineFacts {
  const isFailure = (update?.state === 'rolled-back' && update.wasWithdrawn !== true) || update?.state === 'unfit'
  return {
    version: release.version,
    slot,
    otherVersion,
    ...(rollback?.target && { otherLevel: rollback.target.commandLevel }),
    ...coded('failure', isFailure ? shortened(about(update.version, reasonOfUpdate(update))) : ''),
  }
}

/** An older release changes the reason and leaves its code, so the code counts only if its text matches. */
export function reasonOfUpdate(update: Coded<'reason'>): Reason {
  const reason = messageAt(update, 'reason')
  return textOf(reason) === update.reason ? reason : update.reason
}

function shortened(failure: Message): Reason {
  return failure.text.length > maxCodedLength ? failure.text.slice(0, 1000) : failure
}
