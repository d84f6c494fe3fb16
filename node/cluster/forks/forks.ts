/** Assembles the survey and the choice for the control process. */
import { realClock } from '../../../consensus/contract/environment.ts'
import { certificateFingerprint, loadCredentials, loadIdentity } from '../../../consensus/identity/identity.ts'
import { leaveHistory } from '../../../consensus/recovery/leave-history.ts'
import type { LocalNode } from '../failover/local-node.ts'
import { ForkChoice } from './choice.ts'
import { pendingAuditIn } from './pending-audit.ts'
import { ForkSurvey } from './survey.ts'

export interface Forks {
  readonly survey: ForkSurvey
  readonly choice: ForkChoice
  /** Call it every `tickMs`, once consensus is open. */
  tick(): void
}

export function createForks(
  node: LocalNode<'log' | 'storage' | 'consensus' | 'stopping'>,
  directory: string,
  shutdown: { restartAfter(why: string, work: () => Promise<void>): void },
): Forks {
  const { id, role, address, apiAddress } = loadIdentity(directory)
  const { certificate } = loadCredentials(directory)
  const self = { id, role, address, apiAddress, fingerprint: certificateFingerprint(certificate) }
  const consensus = () => node.consensus
  const survey = new ForkSurvey({ self, consensus, now: realClock.now })
  const choice = new ForkChoice({
    id,
    consensus,
    survey,
    pending: pendingAuditIn(directory),
    clock: realClock,
    log: node.log,
    canWrite: () => node.storage.own === undefined,
    isStopping: () => node.stopping,
    leave: (keeper, membership) =>
      shutdown.restartAfter(`an operator keeps the history of ${keeper}`, () =>
        leaveHistory(directory, keeper, membership).catch(({ message }: Error) =>
          node.log('error', `the log was not set aside: ${message}. Run haechi recover again`),
        ),
      ),
  })
  let isResumed = false
  const tick = (): void => {
    if (!isResumed) void choice.resume()
    isResumed = true
    survey.tick()
  }
  return { survey, choice, tick }
}
