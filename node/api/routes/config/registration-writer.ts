/** Stores registrations in batches, so that the number of log entries does not grow with the number of renewals. */
import { orphansOf, removalOf, type Registration } from '../../../traffic/discovery/registration/store.ts'
import { recordLimits, type RecordWrite } from '../../../state/records.ts'
import type { NodeContext, SubmitResult } from '../../core/context.ts'

const batchMs = 200

type Writes = Map<string, Registration | null>

export class RegistrationWriter {
  readonly #context: NodeContext
  readonly #unfinished = new Set<Writes>()
  #open: { readonly writes: Writes; readonly result: Promise<SubmitResult> } | undefined
  #lastBatchMs = -Infinity

  constructor(context: NodeContext) {
    this.#context = context
  }

  /** Accepted by this writer but not stored yet, by key. They count towards the limits. */
  get pending(): ReadonlyMap<string, Registration | null> {
    return new Map([...this.#unfinished].flatMap((writes) => [...writes]))
  }

  /** `null` removes. Resolves when this node has applied the write, or the cluster has refused it. */
  write(key: string, registration: Registration | null): Promise<SubmitResult> {
    if (this.#open === undefined || this.#open.writes.size >= recordLimits.writes) {
      const writes: Writes = new Map()
      this.#open = { writes, result: this.#flush(writes) }
    }
    this.#open.writes.set(key, registration)
    return this.#open.result
  }

  /** On the leader: removes some registrations of pools that no longer accept any. */
  async removeOrphans(): Promise<void> {
    const state = this.#context.state()
    if (this.#context.heart()?.consensus.leader !== this.#context.selfId) return
    const orphans = orphansOf(state.records('registrations'), state.active.expanded)
    if (orphans.length > 0) await this.#submit(orphans.slice(0, recordLimits.writes).map(removalOf))
  }

  async #flush(writes: Writes): Promise<SubmitResult> {
    this.#unfinished.add(writes)
    try {
      await new Promise((resolve) => setTimeout(resolve, Math.max(0, this.#lastBatchMs + batchMs - performance.now())))
      if (this.#open?.writes === writes) this.#open = undefined
      this.#lastBatchMs = performance.now()
      return await this.#submit([...writes].map(([key, one]) => ({ key, value: one && JSON.stringify(one) })))
    } finally {
      this.#unfinished.delete(writes)
    }
  }

  #submit(writes: readonly RecordWrite[]): Promise<SubmitResult> {
    const actor = { name: 'system', from: '', node: this.#context.selfId }
    return this.#context.submit({ kind: 'records', actor, table: 'registrations', writes })
  }
}
