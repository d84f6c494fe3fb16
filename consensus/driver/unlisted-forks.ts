/**
 * Finds forks between machines that have no stream, because the history of one does not list the other. The refused
 * machine sends its checkpoints, and gets only a verdict. It may be a removed node, which has the CA's key, so the
 * result is only shown to the operator: it must never affect a lease, a vote, a repair or a hand-over.
 */
import type { ConsensusOptions, UnlistedFork } from '../contract/consensus.ts'
import type { Clock, Network } from '../contract/environment.ts'
import type { Raft } from '../core/raft.ts'
import type { Checkpoint, NodeId } from '../core/types.ts'
import { areCheckpoints } from '../core/validate.ts'

const compareEveryMs = 3000
/** How long a fork is shown after the last comparison that found it. */
const shownMs = 5 * compareEveryMs
const maxShown = 32

interface Report {
  readonly term: number
  /** Committed entries, ending with the last one. */
  readonly checkpoints: readonly Checkpoint[]
  /** The machines that have told the sender that their history differs. */
  readonly differs: readonly unknown[]
}

function isReport(value: unknown): value is Report {
  const { term, checkpoints, differs } = (value ?? {}) as Record<string, unknown>
  return Number.isSafeInteger(term) && areCheckpoints(checkpoints) && Array.isArray(differs)
}

interface Options {
  readonly raft: Raft
  readonly clock: Clock
  readonly log: ConsensusOptions['log']
  readonly network: () => Network
}

export class UnlistedForks {
  readonly #options: Options
  readonly #askedMs = new Map<NodeId, number>()
  readonly #found = new Map<NodeId, { readonly fork: UnlistedFork; readonly atMs: number }>()

  constructor(options: Options) {
    this.#options = options
  }

  get status(): UnlistedFork[] {
    for (const [id, { atMs }] of this.#found) if (this.#options.clock.now() - atMs > shownMs) this.#found.delete(id)
    return [...this.#found.values()].map(({ fork }) => fork).sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  /** Call whenever `id` refuses a stream because it does not list this member, or not with this certificate. */
  refusedBy(id: NodeId): void {
    const { raft, clock, network } = this.#options
    if (clock.now() - (this.#askedMs.get(id) ?? -Infinity) < compareEveryMs) return
    this.#askedMs.set(id, clock.now())
    const report: Report = {
      term: raft.term,
      checkpoints: raft.history.checkpoints(raft.knownCommitIndex),
      differs: this.status.flatMap((fork) => (fork.host === undefined ? fork.id : [])),
    }
    network().compare?.(id, report, (differs) => (differs ? this.record({ id }) : this.forget(id)))
  }

  /** Whether the history that `id` has sent from `host` differs. Undefined for a malformed report. */
  serve(id: NodeId, host: string, theirs: unknown): boolean | undefined {
    if (!isReport(theirs)) return undefined
    const { raft, clock } = this.#options
    const { term, checkpoints } = theirs
    // The current leader has every committed entry, unless its voters have forgotten some.
    const isCurrent = raft.role === 'leader' && (term <= raft.term || raft.lease(clock.now()) !== undefined)
    const differs =
      raft.history.conflict(checkpoints, raft.knownCommitIndex) !== undefined ||
      (isCurrent && (checkpoints.at(-1)?.[0] ?? 0) > raft.lastIndex)
    if (differs || (raft.leader !== raft.id && theirs.differs.includes(raft.leader))) this.record({ id, host })
    return differs
  }

  /** Call when `id` has a stream, on which `forks.ts` compares the histories. */
  forget(id: NodeId): void {
    this.#found.delete(id)
  }

  record(fork: UnlistedFork): void {
    const { clock, log } = this.#options
    const { id, host } = fork
    const shown = this.status
    if (!shown.some((other) => other.id === id)) {
      if (shown.length >= maxShown) return
      const text = `the cluster has forked across a join, removal or recovery: ${id} has another history. Run haechi recover`
      log('error', text, { peer: id, from: host })
    }
    this.#found.set(id, { fork, atMs: clock.now() })
  }
}
