/**
 * The update job with message codes, for the API. The job's reason and a witness's text are
 * stored without a code, so the possible messages are built here and matched against the stored text. Pure.
 */
import { updatesMessages } from '../../../messages/en/updates.ts'
import { coded, type Coded, type Message } from '../../../messages/message.ts'
import type { ClusterOverview } from '../../observe/schemas.ts'
import { isRollback, type UpdateJob, type UpdateMachine } from '../../state/update-job.ts'
import { obstacleTo } from './order.ts'

export interface JobView extends UpdateJob {
  readonly rollback?: true
  readonly reasonCoded?: Message
  readonly machines: readonly (UpdateMachine & Coded<'text'>)[]
}

export function jobView(job: UpdateJob, overview: ClusterOverview): JobView {
  const textOfMachine = ({ id, text, textCoded }: UpdateMachine, more: readonly Message[] = []): Message | string =>
    matching(text, [
      textCoded,
      obstacleTo(id, job, overview),
      updatesMessages.healthCheckPending(),
      updatesMessages.checkingSlot(),
      updatesMessages.alreadyInstalled(),
      updatesMessages.updateUnknown(),
      updatesMessages.noNodeResponds(),
      updatesMessages.noAgent(),
      updatesMessages.noSource(),
      updatesMessages.noTakeOver({ reason: updatesMessages.noReadyNode() }),
      ...more,
    ])
  const reason = matching(job.reason, [
    // Only this text records the user who cancelled the job.
    updatesMessages.cancelled({ name: job.reason.slice(updatesMessages.cancelled({ name: '' }).text.length) }),
    ...job.machines.map((machine) => {
      const params = { name: machine.id, reason: textOfMachine(machine) }
      return machine.step === 'failed'
        ? updatesMessages.stoppedByFailure(params)
        : updatesMessages.stoppedByRollback(params)
    }),
  ])
  const endings = [updatesMessages.nothingInstalled({ reason }), updatesMessages.oldReleaseStays({ reason })]
  return {
    ...job,
    ...(isRollback(job) && { rollback: true as const }),
    ...coded('reason', reason),
    machines: job.machines.map((machine) => ({ ...machine, ...coded('text', textOfMachine(machine, endings)) })),
  }
}

function matching(text: string, candidates: readonly (Message | undefined)[]): Message | string {
  return candidates.find((message) => message?.text === text) ?? text
}
