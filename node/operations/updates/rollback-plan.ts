/** Which release a cluster can roll back to, from what its machines report. Pure. */
import { applianceMessages } from '../../../messages/en/appliance.ts'
import { allOf } from '../../../messages/en/common.ts'
import { updatesMessages } from '../../../messages/en/updates.ts'
import type { Message } from '../../../messages/message.ts'
import type { MachineFacts } from './facts.ts'

export interface RollbackPlan {
  /** Empty if there is an obstacle. */
  readonly version: string
  readonly obstacle: Message | ''
}

/**
 * The target is the release that each machine either runs or can return to, so an update that stopped halfway is
 * undone only where it was installed. `level` is the cluster's command level.
 */
export function planRollback(
  machines: readonly (MachineFacts & { readonly id: string })[],
  level: number,
): RollbackPlan {
  const candidates = machines.flatMap(({ otherVersion: version, otherLevel: supported }) =>
    supported === undefined ? [] : [{ version, supported }],
  )
  const lacking = (wanted: string): string[] =>
    machines
      .filter((one) => one.version !== wanted && (one.otherLevel === undefined || one.otherVersion !== wanted))
      .map(({ id }) => id)
  const [best] = candidates.toSorted((a, b) => lacking(a.version).length - lacking(b.version).length)
  if (best === undefined) return { version: '', obstacle: updatesMessages.noPreviousRelease() }
  const { version, supported } = best
  if (supported < level) return { version: '', obstacle: applianceMessages.dataTooNew({ version, level, supported }) }
  const names = lacking(version)
  if (names.length === 0) return { version, obstacle: '' }
  return { version: '', obstacle: updatesMessages.previousReleaseMissing({ version, names: allOf(names) }) }
}
