/** Ends watches on the leader, as `node/changes/guarded-apply` decides. The log orders a rollback and a confirmation that race. */
import { clauses } from '../../messages/en/common.ts'
import { watchMessages } from '../../messages/en/watch.ts'
import { coded, messageAt, type Message } from '../../messages/message.ts'
import type { Log } from '../observe/log.ts'
import type { Actor } from '../state/types.ts'
import { watchLevel, type Watch } from '../state/watches.ts'
import { WatchService } from './guarded-apply/service.ts'
import { problemText } from '../api/contract/coded.ts'
import type { NodeContext } from '../api/core/context.ts'
import { decideRevert, type RevertDecision } from './revert.ts'
import { submitChange } from './submit.ts'

/** How often the elapsed time is replicated. A restart of all nodes loses at most this much of it. */
const progressEveryMs = 5000

export class WatchRunner {
  readonly #context: NodeContext
  readonly #log: Log
  readonly #base: { readonly level: number; readonly actor: Actor }
  #isBusy = false
  /** The last revision that was checked for having undone a watched one. */
  #checkedRevision = 0

  constructor(context: NodeContext, log: Log) {
    this.#context = context
    this.#log = log
    this.#base = { level: watchLevel, actor: { name: 'system', from: '', node: context.selfId } }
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
    if (decision?.outcome === 'roll-back' || current > Math.max(revision, this.#checkedRevision)) {
      const { decision: revert, basedOn } = await decideRevert(revision, { role: watch.role }, context)
      if ('changes' in revert && revert.changes.length === 0)
        return this.#end(revision, 'undone', watchMessages.undone())
      if (decision?.outcome === 'roll-back') return this.#rollBack(watch, basedOn, revert, decision.reason)
    }
    if (decision !== undefined) return this.#end(revision, decision.outcome, decision.reason)
    const elapsedMs = service.elapsedMs(watch)
    if (elapsedMs - watch.elapsedMs >= progressEveryMs)
      await context.submit({ ...this.#base, kind: 'watch-progress', revision, elapsedMs })
  }

  async #rollBack(
    { revision, role }: Watch,
    expectRevision: number,
    revert: RevertDecision,
    cause: Message,
  ): Promise<void> {
    const block = (obstacle: Message | string): Promise<void> =>
      this.#end(revision, 'blocked', watchMessages.blocked({ revision, cause, obstacle }))
    if ('missing' in revert) return block(revert.missing)
    if ('forbidden' in revert) return block(revert.forbidden)
    if (!('document' in revert)) {
      const problems = 'conflicts' in revert ? revert.conflicts : revert.problems
      return block(clauses(problems.slice(0, 3).map((one) => problemText(one, ''))))
    }
    const reason = watchMessages.rolledBack({ revision, cause })
    const author = { role }
    const result = await submitChange(this.#context, author, {
      kind: 'config-apply',
      ...this.#base,
      expectRevision,
      document: revert.document,
      comment: reason.text,
      endsWatch: revision,
      rebase: {},
      ...coded('reason', reason),
    })
    if ('denial' in result) await block(result.denial.forbidden)
    else if (!result.ok)
      this.#log('warn', `the rollback of revision ${revision} is still due: ${result.refusal.detail}`)
    else if (result.outcome.code === 'ok') this.#log('warn', reason.text)
    else if (result.outcome.code === 'invalid') await block(messageAt(result.outcome, 'detail'))
  }

  async #end(revision: number, outcome: Exclude<Watch['state'], 'watching'>, reason: Message): Promise<void> {
    await this.#context.submit({ ...this.#base, kind: 'watch-end', revision, outcome, ...coded('reason', reason) })
  }
}
