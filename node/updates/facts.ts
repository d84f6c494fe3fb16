/** What the whole cluster may know of a machine's releases. Pure. */
import type { MachineFacts } from '../observe/report.ts'
import type { AgentStatus } from './agent.ts'

export type { MachineFacts }

export function factsOf({
  release,
  slot,
  otherVersion,
  update,
}: Pick<AgentStatus, 'release' | 'slot' | 'otherVersion' | 'update'>): MachineFacts {
  const isFailure = (update?.state === 'rolled-back' && update.wasWithdrawn !== true) || update?.state === 'unfit'
  return {
    version: release.version,
    slot,
    otherVersion,
    failure: isFailure ? `${update.version}: ${update.reason}`.slice(0, 1000) : '',
  }
}
