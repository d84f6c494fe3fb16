/**
 * Drives a single Raft core, with the test acting as its disk, clock and peers. Nothing is durable until the test says
 * so, which exposes messages that are sent too early.
 */
import { Raft } from '../core/raft.ts'
import type { RaftOptions, StoredEntry } from '../core/options.ts'
import { balancedTiming } from '../core/types.ts'
import type { Entry, Membership, Message, NodeId, Ready } from '../core/types.ts'

type WithoutEnvelope<M> = M extends Message ? Omit<M, 'from' | 'to'> : never
export type Said = WithoutEnvelope<Message>

/** The merged output of every `Ready` since the last `take`. */
export interface Taken {
  hardState: Ready['hardState']
  append: Entry[]
  install: Ready['install']
  /** Messages that may be sent at once. */
  sent: Message[]
  /** Messages that may be sent only after the pending disk write is durable. */
  held: Message[]
  committed: number[]
}

export class Solo {
  now: number
  readonly raft: Raft
  #written: { index: number; term: number } | undefined
  #install: Ready['install']
  #hardState: Ready['hardState']

  /** `terms` gives the stored log as one term per entry, from index 1. Election timeouts are fixed at mid-range. */
  constructor(id: NodeId, membership: Membership, options: Partial<RaftOptions> & { terms?: readonly number[] } = {}) {
    const { terms = [], ...rest } = options
    this.now = rest.now ?? 1000
    const entries: StoredEntry[] = terms.map((term, at) => ({ index: at + 1, term, type: 'command', bytes: 1 }))
    this.raft = new Raft({
      id,
      timing: balancedTiming,
      promisedMs: balancedTiming.minElectionMs,
      random: () => 0.5,
      now: this.now,
      hardState: { term: terms[terms.length - 1] ?? 0, vote: '' },
      membership,
      snapshot: undefined,
      entries,
      ...rest,
    })
  }

  hear(from: NodeId, said: Said): void {
    this.raft.step({ ...said, from, to: this.raft.id } as Message, this.now)
  }

  /** Advances the clock by `ms`, ticking at each of the core's deadlines. */
  pass(ms: number): void {
    const until = this.now + ms
    while (this.raft.nextDeadline() <= until) {
      this.now = Math.max(this.now, this.raft.nextDeadline())
      this.raft.tick(this.now)
    }
    this.now = until
  }

  take(): Taken {
    const taken: Taken = { hardState: undefined, append: [], install: undefined, sent: [], held: [], committed: [] }
    for (let ready = this.raft.ready(); ready !== undefined; ready = this.raft.ready()) {
      taken.hardState = ready.hardState ?? taken.hardState
      taken.append.push(...ready.append)
      taken.install = ready.install ?? taken.install
      taken.sent.push(...ready.independent, ...ready.immediate)
      taken.held.push(...ready.afterPersist)
      if (ready.committed !== undefined) {
        for (let index = ready.committed.from; index <= ready.committed.to; index += 1) taken.committed.push(index)
      }
    }
    const last = taken.append[taken.append.length - 1]
    if (last !== undefined) this.#written = { index: last.index, term: last.term }
    this.#install = taken.install ?? this.#install
    this.#hardState = taken.hardState ?? this.#hardState
    return taken
  }

  /** Reports the output of earlier `take` calls as durable. */
  persist(): void {
    if (this.#hardState !== undefined) this.raft.hardStateStored(this.#hardState, this.now)
    this.#hardState = undefined
    if (this.#install !== undefined) this.raft.installed(this.#install, this.now)
    if (this.#written !== undefined) this.raft.persisted(this.#written.index, this.#written.term, this.now)
    this.#install = undefined
    this.#written = undefined
  }

  /** Takes and persists the core's output until there is no more. Returns all messages that it sent. */
  flush(): Message[] {
    const all: Message[] = []
    for (;;) {
      const { sent, held, append, install, hardState, committed } = this.take()
      all.push(...sent, ...held)
      const count = sent.length + held.length + append.length + committed.length
      if (count === 0 && install === undefined && hardState === undefined) return all
      this.persist()
    }
  }

  /** Makes this core the leader with the votes of `voters`. Its first entry is then durable only on this node. */
  lead(...voters: readonly NodeId[]): void {
    this.flush()
    this.pass(Math.max(0, this.raft.nextDeadline() - this.now))
    this.flush()
    for (const voter of voters) this.hear(voter, { type: 'pre-vote-reply', term: this.raft.term + 1, granted: true })
    this.flush()
    for (const voter of voters) this.hear(voter, { type: 'vote-reply', term: this.raft.term, granted: true })
    this.flush()
    if (this.raft.role !== 'leader') throw new Error(`${this.raft.id} is ${this.raft.role}`)
  }

  /** Delivers a reply in which `from` acknowledges the entries up to `index`. */
  acknowledge(from: NodeId, index = this.raft.lastIndex): void {
    const { term } = this.raft
    this.hear(from, { type: 'append-reply', term, ok: true, matchIndex: index, hintIndex: 0, hintTerm: 0 })
  }

  /** Delivers a reply in which `from` acknowledges heartbeat `sequence`. */
  beat(from: NodeId, sequence: number): void {
    this.hear(from, { type: 'heartbeat-ack', term: this.raft.term, sequence, lastIndex: this.raft.lastIndex })
  }
}

export function only<T extends Message['type']>(messages: readonly Message[], type: T): (Message & { type: T })[] {
  return messages.filter((message): message is Message & { type: T } => message.type === type)
}

export function commands(firstIndex: number, ...terms: readonly number[]): Entry[] {
  return terms.map((term, at) => ({ index: firstIndex + at, term, type: 'command', data: new Uint8Array([at]) }))
}
