/**
 * Applies scheduled changes on the leader, by its clock; the log ensures that each is applied once. Changes made
 * meanwhile are kept. If both touch the same object, or the scheduled change has a hard effect that its author has not
 * accepted, it is refused and kept with the reason.
 */
import { apiMessages } from '../../messages/en/api.ts'
import { clauses } from '../../messages/en/common.ts'
import { type Message, coded, messageAt, textOf } from '../../messages/message.ts'
import { readStored } from '../config/load.ts'
import { atOnce } from '../base/slices/steps.ts'
import type { Log } from '../observe/node-log/log.ts'
import type { Schedule } from '../state/types.ts'
import { administratorSections } from './authorization/administrator-sections.ts'
import { hasRole, principalOfAuthor, type UserPrincipal } from './authorization/principal.ts'
import { submitChange } from './submit.ts'
import type { ChangeContext } from './context.ts'
import { problemText } from '../config/problem-text.ts'
import { planChange, type ChangePlan, type Harmful, type Refusal } from './plan.ts'
import { documentAt, madeFrom, rebase, type Draft } from './rebase.ts'

/** A change that is later than this is not applied, because its maintenance window may be over. */
const maxLateMs = 15 * 60_000

interface Obstacle {
  readonly reason: Message | string
}

export class Scheduler {
  readonly #context: ChangeContext
  readonly #log: Log
  #isBusy = false

  constructor(context: ChangeContext, log: Log) {
    this.#context = context
    this.#log = log
  }

  /** Call it every second. A change that cannot be committed now is retried. */
  async tick(nowEpochMs: number): Promise<void> {
    const context = this.#context
    if (this.#isBusy || context.heart()?.consensus.role !== 'leader' || context.state().isPassive) return
    const due = context.state().schedules.find(({ refusal, dueEpochMs }) => refusal === '' && dueEpochMs <= nowEpochMs)
    if (due === undefined) return
    this.#isBusy = true
    try {
      await this.#end(due, nowEpochMs)
    } finally {
      this.#isBusy = false
    }
  }

  async #end(schedule: Schedule, nowEpochMs: number): Promise<void> {
    const context = this.#context
    const base = { actor: { name: 'system', from: '', node: context.selfId }, scheduleId: schedule.id } as const
    const subject = `the scheduled change ${schedule.id}`
    const refuse = async (reason: Message | string): Promise<void> => {
      const result = await context.submit({ ...base, kind: 'schedule-refuse', ...coded('reason', reason) })
      if (!result.ok) this.#log('warn', `${subject} is still due: ${result.refusal.detail}`)
      else if (result.outcome.code === 'ok') this.#log('warn', `${subject} was refused: ${textOf(reason)}`)
    }
    const plan = await planOf(schedule, context, nowEpochMs)
    if ('reason' in plan) return refuse(plan.reason)
    const result = await submitChange(context, plan, { kind: 'schedule-apply', ...base })
    if ('denial' in result || 'hardEffects' in result) return refuse(obstacleOf(schedule, result).reason)
    if (!result.ok) return this.#log('warn', `${subject} is still due: ${result.refusal.detail}`)
    if (result.outcome.code === 'invalid') return refuse(messageAt(result.outcome, 'detail'))
    if (result.outcome.code !== 'ok') return
    for (const { text } of plan.effects) this.#log('warn', `${subject}: ${text}`)
    this.#log('info', `${subject} is in revision ${result.outcome.revision}`)
  }
}

async function planOf(schedule: Schedule, context: ChangeContext, nowEpochMs: number): Promise<ChangePlan | Obstacle> {
  if (nowEpochMs - schedule.dueEpochMs > maxLateMs) return { reason: apiMessages.scheduleMissed() }
  // The author must keep the role until the commit.
  const principal: UserPrincipal = {
    get role() {
      return principalOfAuthor(schedule.actor, context.state()).role
    },
  }
  if (!hasRole(principal, 'operator')) return { reason: apiMessages.scheduleNotAllowed({ name: schedule.actor.name }) }
  const draft = draftOf(schedule, context)
  if ('reason' in draft) return draft
  const plan = await planChange(context, { ...draft, principal, accept: schedule.accept?.split(',') })
  return 'next' in plan ? plan : obstacleOf(schedule, plan)
}

/** The schedule's document, rebased on the changes made since it was scheduled. */
export function currentOf(schedule: Schedule, context: ChangeContext): Pick<Draft, 'document'> | Obstacle {
  const draft = draftOf(schedule, context)
  if ('reason' in draft) return draft
  const { result, conflicts } = rebase(draft, context.state())
  if (conflicts !== undefined) return obstacleOf(schedule, { conflicts })
  return result.ok ? result : obstacleOf(schedule, result)
}

function draftOf({ text, baseRevision: revision }: Schedule, context: ChangeContext): Draft | Obstacle {
  const base = documentAt(context.state(), revision)
  if (base === undefined) return { reason: apiMessages.scheduleBaseGone({ revision }) }
  const loaded = atOnce(readStored(text, context.state().document))
  if (!loaded.ok) return { reason: problemText(loaded.problems[0]!, '') }
  return { source: 'stored', document: loaded.document, ...madeFrom({ revision, document: base }) }
}

function obstacleOf({ baseRevision: revision }: Schedule, refusal: Refusal | Harmful): Obstacle {
  if ('hardEffects' in refusal)
    return {
      reason: apiMessages.scheduleHarmful({
        effects: clauses(refusal.hardEffects.slice(0, 3).map((effect) => messageAt(effect, 'text'))),
      }),
    }
  if ('denial' in refusal) return { reason: refusal.denial.skipped }
  if ('problems' in refusal) return { reason: problemText(refusal.problems[0]!, '') }
  return { reason: apiMessages.scheduleConflict({ revision, paths: refusal.conflicts.slice(0, 10) }) }
}

/** The message of a stored refusal. Release 0.1.0 stored only the text; it is matched to this file's reasons. */
export function refusalOf({ refusal, refusalCoded, actor, baseRevision: revision }: Schedule): Message | string {
  if (refusalCoded !== undefined) return refusalCoded
  const reasons = [
    apiMessages.scheduleMissed(),
    apiMessages.scheduleNotAllowed({ name: actor.name }),
    ...administratorSections.map(({ skipped }) => skipped),
    apiMessages.scheduleBaseGone({ revision }),
    apiMessages.scheduleConflict({ revision, paths: refusal.slice(refusal.indexOf(': ') + 2) }),
  ]
  return reasons.find(({ text }) => text === refusal) ?? refusal
}
