/** On the leader, removes replaced servers from the document when their drain has ended. They get no traffic by then. */
import { withoutEndedDrains } from '../config/operational/ended-drains.ts'
import type { Revision } from '../config/revision/revision.ts'
import { checkDocument } from '../config/validate.ts'
import type { ChangeContext } from './context.ts'
import { checkChange } from './plan.ts'
import { submitChange } from './submit.ts'

/** With the author `system`, it marks these revisions in the history. */
export const endedDrainsComment = 'Remove drained servers'

export class EndedDrains {
  readonly #context: ChangeContext
  #isBusy = false
  /** Its removal was refused, which only another revision can change. */
  #refused: Revision | undefined

  constructor(context: ChangeContext) {
    this.#context = context
  }

  /** Call it every second. What cannot be committed now is tried again. */
  async tick(nowEpochMs: number): Promise<void> {
    const context = this.#context
    const { active, revision, isPassive } = context.state()
    if (this.#isBusy || context.heart()?.consensus.role !== 'leader' || isPassive || active === this.#refused) return
    const document = withoutEndedDrains(active.stored, nowEpochMs)
    if (document === active.stored) return
    const valid = checkDocument(document, active)
    const request = { principal: { role: 'administrator' }, source: 'stored', revision } as const
    const checked = valid.ok ? checkChange(context, { ...request, document: valid.document }) : valid
    if (!('next' in checked)) return void (this.#refused = active)
    this.#isBusy = true
    try {
      const actor = { name: 'system', from: '', node: context.selfId }
      await submitChange(context, checked, { kind: 'config-apply', actor, comment: endedDrainsComment })
    } finally {
      this.#isBusy = false
    }
  }
}
