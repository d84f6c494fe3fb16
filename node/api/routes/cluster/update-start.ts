/** What the starts of a rolling update and of a rollback share: the choice of machines, the checks, and the job. */
import { randomBytes } from 'node:crypto'
import type { FastifyReply } from 'fastify'
import { apiMessages } from '../../../../messages/en/api.ts'
import { allOf, clauses } from '../../../../messages/en/common.ts'
import { messageAt } from '../../../../messages/message.ts'
import { restartRisk, troubles } from '../../../operations/updates/order.ts'
import type { UpdateJob } from '../../../state/update-job.ts'
import { invalidField, problem } from '../../contract/problems.ts'
import { refused } from '../../contract/refusal.ts'
import type { MachineFacts, UpdatesView } from '../../contract/types.ts'
import type { NodeContext, Submission } from '../../core/context.ts'

type Machines = UpdatesView['machines']
type Appliance = MachineFacts & Pick<Machines[number], 'id' | 'role'>

export const appliancesOf = (machines: Machines): Appliance[] =>
  machines.flatMap(({ id, role, appliance }) => (appliance === null ? [] : [{ ...appliance, id, role }]))

/** Whether `without` names a machine that is not in the cluster. If so, an error response was sent. */
export function refuseStranger(machines: Machines, without: readonly string[], reply: FastifyReply): boolean {
  const at = without.findIndex((name) => !machines.some(({ id }) => id === name))
  if (at >= 0)
    invalidField(reply, apiMessages.noMember({ name: without[at]! }), `/without/${at}`, apiMessages.notAMember())
  return at >= 0
}

/** The machines that take part. Undefined: an error response was sent. */
export function chooseAppliances(
  machines: Machines,
  without: readonly string[],
  reply: FastifyReply,
): Appliance[] | undefined {
  const away = machines.filter(({ reachable }) => !reachable).map(({ id }) => id)
  const wanted = machines.filter(({ id }) => !without.includes(id))
  const silent = wanted.filter(({ appliance }) => appliance === null).map(({ id }) => id)
  if (away.length > 0) problem(reply, 'update-refused', apiMessages.updateUnreachable({ names: allOf(away) }))
  else if (silent.length > 0)
    problem(reply, 'update-refused', apiMessages.updateUnknownRelease({ names: allOf(silent) }))
  else if (wanted.length === 0) problem(reply, 'update-refused', apiMessages.allExcluded())
  else return appliancesOf(wanted)
  return undefined
}

/** Starts the job, unless it would interrupt clients without permission. False: an error response was sent. */
export async function startJob(
  context: NodeContext,
  job: Pick<UpdateJob, 'version' | 'sha256' | 'bytes' | 'allowDowngrade' | 'allowInterruption' | 'actor'>,
  appliances: readonly Appliance[],
  reply: FastifyReply,
): Promise<boolean> {
  const overview = context.overview(false)
  const restarting = appliances.filter(({ version }) => version !== job.version)
  const risks = job.allowInterruption
    ? []
    : [...troubles(overview), ...restarting.flatMap(({ id }) => restartRisk(id, overview) ?? [])]
  if (risks.length > 0) {
    problem(reply, 'update-refused', apiMessages.updateWouldInterrupt({ cause: clauses(risks) }))
    return false
  }
  const updateId = randomBytes(6).toString('hex')
  const machines = appliances.map(({ id, role, version }) => ({ id, role, version }))
  return changeJob(context, { kind: 'update-start', updateId, ...job, machines }, reply)
}

/** False: an error response was sent. */
export async function changeJob(context: NodeContext, submission: Submission, reply: FastifyReply): Promise<boolean> {
  const result = await context.submit(submission)
  if (!result.ok) refused(reply, result.refusal)
  else if (result.outcome.code === 'not-supported')
    problem(reply, 'not-supported', apiMessages.unchanged({ cause: messageAt(result.outcome, 'detail') }))
  else if (result.outcome.code !== 'ok')
    problem(reply, 'update-refused', apiMessages.unchanged({ cause: messageAt(result.outcome, 'detail') }))
  else return true
  return false
}
