/**
 * Applies scheduled changes on the leader, by its clock; the log ensures that each is applied once. Changes made
 * meanwhile are kept. If both touch the same object, the scheduled change is refused and kept with the reason.
 */
import { apiMessages } from '../../messages/en/api.ts'
import { type Message, coded, messageAt } from '../../messages/message.ts'
import { problemText } from '../api/contract/coded.ts'
import { parseSharing } from '../config/parts.ts'
import { atOnce } from '../base/slices/steps.ts'
import { keepManaged } from '../config/change/managed.ts'
import { carriedOver } from '../config/change/rebase.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import type { Log } from '../observe/log.ts'
import { scheduleLevel } from '../state/schedules.ts'
import type { Schedule } from '../state/types.ts'
import { administratorSections } from './authorization/administrator-sections.ts'
import { unfitHere } from './validation.ts'
import type { NodeContext, Submission } from '../api/core/context.ts'
import { authorize } from './authorization/authorize.ts'
import { hasRole, principalOfAuthor } from './authorization/principal.ts'
import { submitChange, type ChangeResult } from './submit.ts'
import { hardEffectsOf } from './all-effects.ts'

/** A change that is later than this is not applied. */
const maxLateMs = 15 * 60_000

type End = { readonly document: ConfigurationDocument } | { readonly reason: Message }

export class Scheduler {
  readonly #context: NodeContext
  readonly #log: Log
  #isBusy = false

  constructor(context: NodeContext, log: Log) {
    this.#context = context
    this.#log = log
  }

  /** Call it every second. A change that cannot be committed now is retried. */
  async tick(nowEpochMs: number): Promise<void> {
    const context = this.#context
    if (this.#isBusy || context.heart()?.consensus.role !== 'leader') return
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
    const base = {
      level: scheduleLevel,
      actor: { name: 'system', from: '', node: context.selfId },
      scheduleId: schedule.id,
    } as const
    const refuse = (reason: Message | string): Submission => ({
      ...base,
      kind: 'schedule-refuse',
      ...coded('reason', reason),
    })
    const end = endOf(schedule, context, nowEpochMs)
    const { document, revision: expectRevision } = context.state()
    // Members and certificates may have changed since the author saw the review.
    const effects = 'reason' in end ? [] : (await hardEffectsOf(document, end.document, false, context)).effects
    const result: ChangeResult =
      'reason' in end
        ? await context.submit(refuse(end.reason))
        : await submitChange(context, principalOfAuthor(schedule.actor, context.state()), {
            kind: 'schedule-apply',
            ...base,
            expectRevision,
            document: end.document,
          })
    if ('denial' in result) return void (await context.submit(refuse(result.denial.skipped)))
    if (!result.ok)
      return this.#log('warn', `the scheduled change ${schedule.id} is still due: ${result.refusal.detail}`)
    const { code, revision } = result.outcome
    if (code === 'ok') for (const { text } of effects) this.#log('warn', `the scheduled change ${schedule.id}: ${text}`)
    if (code === 'invalid') await context.submit(refuse(messageAt(result.outcome, 'detail')))
    else if (code === 'ok')
      this.#log(
        'reason' in end ? 'warn' : 'info',
        `the scheduled change ${schedule.id} ${'reason' in end ? `was refused: ${end.reason.text}` : `is in revision ${revision}`}`,
      )
  }
}

/** The document that the schedule would apply now, or why it would be refused. */
export function endOf(schedule: Schedule, context: NodeContext, nowEpochMs: number): End {
  const state = context.state()
  if (nowEpochMs - schedule.dueEpochMs > maxLateMs) return { reason: apiMessages.scheduleMissed() }
  const { actor } = schedule
  const principal = principalOfAuthor(actor, state)
  if (!hasRole(principal, 'operator')) return { reason: apiMessages.scheduleNotAllowed({ name: actor.name }) }
  const carried = currentOf(schedule, context)
  if ('reason' in carried) return carried
  const denial = authorize(principal, state.document, carried.document)
  if (denial !== undefined) return { reason: denial.skipped }
  const [unfit] = unfitHere(carried.document, context)
  return unfit === undefined ? carried : { reason: problemText(unfit, '') }
}

/** The schedule's document, rebased on the changes made since it was scheduled. */
export function currentOf(schedule: Schedule, context: NodeContext): End {
  const state = context.state()
  const document = atOnce(parseSharing(schedule.text, state.document)) as ConfigurationDocument
  if (state.revision === schedule.baseRevision) return { document }
  const base = state.findRevision(schedule.baseRevision)?.document
  if (base === undefined) return { reason: apiMessages.scheduleBaseGone({ revision: schedule.baseRevision }) }
  const carried = carriedOver(base, document, state.document)
  if (!carried.ok) {
    const paths = carried.touched.slice(0, 10)
    return { reason: apiMessages.scheduleConflict({ revision: schedule.baseRevision, paths }) }
  }
  const whole = keepManaged(carried.document, state.document)
  return whole.ok ? whole : { reason: problemText(whole.problems[0]!, '') }
}

/** The message of a stored refusal. Below level 5 only the text is stored; it is matched to this file's reasons. */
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
