/** Ends watches on the leader, as `guarded-apply/` decides. The log orders a rollback and a confirmation that race. */
import { clauses } from '../../messages/en/common.ts'
import { watchMessages } from '../../messages/en/watch.ts'
import { coded, messageAt, type Message } from '../../messages/message.ts'
import type { Log } from '../observe/node-log/log.ts'
import type { Actor } from '../state/types.ts'
import type { Watch } from '../state/watches.ts'
import { WatchService } from './guarded-apply/service.ts'
import { revertDraft } from './revert.ts'
import { submitChange } from './submit.ts'
import type { ChangeContext } from './context.ts'
import { problemText } from '../config/problem-text.ts'
import { allEffects } from './effects/accept-query.ts'
import { checkChange, planChange, type ChangePlan, type ChangeRequest, type Refusal } from './plan.ts'

/** How often the elapsed time is replicated. A restart of all nodes loses at most this much of it. */
const progressEveryMs = 5000

export class WatchRunner {
  readonly #context: ChangeContext
  readonly #log: Log
  readonly #base: { readonly actor: Actor }
  #isBusy = false
  /** The last revision that was checked for having undone a watched one. */
  #checkedRevision = 0

  constructor(context: ChangeContext, log: Log) {
    this.#context = context
    this.#log = log
    this.#base = { actor: { name: 'system', from: '', node: context.selfId } }
  }

  /** Call it every second on every node. What cannot be committed now is tried again. Never rejects. */
  async tick(): Promise<void> {
    if (this.#isBusy) return
    this.#isBusy = true
    try {
      const service = this.#context.services.get(WatchService)
      await service.sample()
      if (this.#context.heart()?.consensus.role !== 'leader') return
      const { watches, revision } = this.#context.state()
      // Newest first, because an older revision may be revertible only after a newer one.
      for (const watch of watches) if (watch.state === 'watching') await this.#advance(watch, service)
      this.#checkedRevision = revision
    } catch (error) {
      this.#log('error', `watched changes: ${(error as Error).message}`, { stack: (error as Error).stack })
    } finally {
      this.#isBusy = false
    }
  }

  async #advance(watch: Watch, service: WatchService): Promise<void> {
    const context = this.#context
    const { revision } = watch
    const current = context.state().revision
    const decision = service.decide(watch)
    if (decision?.outcome === 'roll-back') return this.#rollBack(watch, decision.reason)
    if (current > Math.max(revision, this.#checkedRevision) && (await this.#isUndone(watch)))
      return this.#end(revision, 'undone', watchMessages.undone())
    if (decision !== undefined) return this.#end(revision, decision.outcome, decision.reason)
    const elapsedMs = service.elapsedMs(watch)
    if (elapsedMs - watch.elapsedMs >= progressEveryMs)
      await context.submit({ ...this.#base, kind: 'watch-progress', revision, elapsedMs })
  }

  async #isUndone({ revision, role }: Watch): Promise<boolean> {
    const draft = await revertDraft(revision, this.#context)
    const checked = 'document' in draft ? checkChange(this.#context, { ...draft, principal: { role } }) : draft
    return 'changes' in checked && checked.changes.length === 0
  }

  async #rollBack({ revision, role }: Watch, cause: Message): Promise<void> {
    const block = (obstacle: Message | string): Promise<void> =>
      this.#end(revision, 'blocked', watchMessages.blocked({ revision, cause, obstacle }))
    const draft = await revertDraft(revision, this.#context)
    const plan = 'document' in draft ? await this.#plan({ ...draft, principal: { role } }) : draft
    // Another change came first. The next tick makes a new draft.
    if ('conflicts' in plan) return
    if ('missing' in plan) return block(plan.missing)
    if ('denial' in plan) return block(plan.denial.forbidden)
    if (!('next' in plan)) {
      const problems = 'overlaps' in plan ? plan.overlaps : plan.problems
      return block(clauses(problems.slice(0, 3).map((one) => problemText(one, ''))))
    }
    if (plan.changes.length === 0) return this.#end(revision, 'undone', watchMessages.undone())
    const reason = watchMessages.rolledBack({ revision, cause })
    const result = await submitChange(this.#context, plan, {
      kind: 'config-apply',
      ...this.#base,
      comment: reason.text,
      endsWatch: revision,
      ...coded('reason', reason),
    })
    if ('denial' in result) await block(result.denial.forbidden)
    else if ('hardEffects' in result) return
    else if (!result.ok)
      this.#log('warn', `the rollback of revision ${revision} is still due: ${result.refusal.detail}`)
    else if (result.outcome.code === 'ok') {
      this.#log('warn', reason.text)
      for (const { text } of plan.effects) this.#log('warn', `the rollback of revision ${revision}: ${text}`)
    } else if (result.outcome.code === 'invalid') await block(messageAt(result.outcome, 'detail'))
  }

  /** The effects are only logged. The faulty revision may break their assessment, and must be undone even then. */
  async #plan(request: ChangeRequest): Promise<ChangePlan | Refusal> {
    try {
      const plan = await planChange(this.#context, { ...request, accept: [allEffects], wantsReplay: false })
      if ('hardEffects' in plan) throw new Error('an accepted effect has refused a change')
      return plan
    } catch (error) {
      const checked = checkChange(this.#context, request)
      this.#log('warn', `the effects of a rollback are not known: ${String(error)}`)
      return 'next' in checked ? { ...checked, effects: [], outlook: undefined } : checked
    }
  }

  async #end(revision: number, outcome: Exclude<Watch['state'], 'watching'>, reason: Message): Promise<void> {
    await this.#context.submit({ ...this.#base, kind: 'watch-end', revision, outcome, ...coded('reason', reason) })
  }
}
