/** Establishes the state against which credentials are checked, so that no revocation known to this node is missed. */
import { setTimeout as sleep } from 'node:timers/promises'
import { nodeMessages } from '../../messages/en/node.ts'
import { messageAt } from '../../messages/message.ts'
import type { LogPage, ReadIndexResult } from '../../consensus/contract/consensus.ts'
import type { AccessCheck } from '../api/auth/context.ts'
import type { ClusterState } from '../state/machine/state.ts'
import type { HeartClient } from './heart-client.ts'
import { LogTail } from './log-tail.ts'
import type { Replica } from './replica.ts'

/** A request waits this long for the replica before it is refused. */
const waitMs = 5000
const pollMs = 100

type Heart = Pick<HeartClient, 'request' | 'status'>
type State = Pick<Replica, 'state' | 'caughtUp' | 'outdatedReason' | 'appliedUpTo'>

export class Access {
  readonly #heart: Heart
  readonly #replica: State
  readonly #tail: LogTail
  readonly #waitMs: number
  #running: Promise<unknown> = Promise.resolve()
  #next: Promise<AccessCheck> | undefined

  constructor(heart: Heart, replica: State, limitMs: number = waitMs) {
    this.#heart = heart
    this.#replica = replica
    this.#waitMs = limitMs
    this.#tail = new LogTail(replica, (after) => heart.request<LogPage>((id) => ({ type: 'read-log', id, after })))
  }

  /** The applied state, or a copy of it that includes the entries which this node has but cannot apply. */
  get state(): ClusterState {
    return this.#tail.state
  }

  /** Brings `state` up to date. Calls that arrive during a check share the next one. */
  confirm(): Promise<AccessCheck> {
    if (this.#next !== undefined) return this.#next
    const deadlineMs = performance.now() + this.#waitMs
    const next = this.#running.then(() => {
      this.#next = undefined
      return this.#check(deadlineMs)
    })
    this.#running = next.catch(() => undefined)
    return (this.#next = next)
  }

  /** Waits until the node has read its log, and what it missed if there is a leader. False after a timeout. */
  async awaitReplay(): Promise<boolean> {
    const deadlineMs = performance.now() + this.#waitMs
    while (this.#isReplaying() && performance.now() < deadlineMs) await sleep(pollMs)
    return !this.#isReplaying()
  }

  /** Call once a second. Open streams make no requests, but must end at a revocation that cannot be applied. */
  tick(): void {
    const { leader, storage } = this.#heart.status?.consensus ?? {}
    if (this.#replica.caughtUp && (leader === '' || storage !== undefined || this.#tail.isInUse)) void this.confirm()
  }

  #isReplaying(): boolean {
    const { caughtUp, outdatedReason, state } = this.#replica
    const lacksEntries = state.appliedIndex < (this.#heart.status?.behindIndex ?? 0)
    return outdatedReason === '' && (!caughtUp || lacksEntries)
  }

  async #check(deadlineMs: number): Promise<AccessCheck> {
    const replica = this.#replica
    const needed = await this.#heart.request<ReadIndexResult>((id) => ({ type: 'access-index', id }))
    if (!needed.ok) return { ok: false, reason: messageAt(needed, 'detail') }
    const isConfirmed = needed.mayBeStale !== true
    for (;;) {
      if (replica.outdatedReason !== '') return { ok: false, reason: replica.outdatedReason }
      const isApplied = await replica.appliedUpTo(needed.index, pollMs)
      if (isApplied && isConfirmed) {
        this.#tail.clear()
        return { ok: true, isConfirmed }
      }
      // Entries are applied only once they are on the local disk.
      const isStuck = isApplied || this.#heart.status?.consensus.storage !== undefined
      if (replica.caughtUp && isStuck && (await this.#tail.follow()) >= needed.index) return { ok: true, isConfirmed }
      if (performance.now() >= deadlineMs) return { ok: false, reason: nodeMessages.catchingUp() }
      if (isApplied) await sleep(pollMs)
    }
  }
}
