/** What the whole cluster may know of a machine's releases. Pure. */
import type { AgentStatus } from './agent.ts'

export interface MachineFacts {
  readonly version: string
  /** That runs, `A` or `B`; empty: not known. */
  readonly slot: string
  /** In the other slot; empty: none, or not known. */
  readonly otherVersion: string
  /** Of the last update, when it was given up: which release, and why. */
  readonly failure: string
}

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
