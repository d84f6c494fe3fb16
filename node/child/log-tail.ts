/**
 * The entries that this node has but cannot apply: their commit is unknown, as after a power cut, or the disk is
 * stalled. A revocation among them must count, so they are applied to a copy of the state that only authorizes.
 */
import type { LogPage } from '../../consensus/contract/consensus.ts'
import type { Entry } from '../../consensus/core/types.ts'
import { signedOut } from '../api/auth/session-record.ts'
import { inSlices } from '../base/slices/slices.ts'
import type { Steps } from '../base/slices/steps.ts'
import { decodeCommand } from '../state/encoding/command.ts'
import { LevelError } from '../state/level.ts'
import { ClusterState } from '../state/machine/state.ts'

/** Frequent commands that change nobody's access, and so need no copy of the state. */
const harmless: ReadonlySet<string> = new Set([
  'sessions',
  'discovery',
  'records',
  'watch-progress',
  'file-chunk',
  'api-token-used',
  'ocsp-put',
  'revocations-put',
  'ticket-keys',
])

export class LogTail {
  readonly #replica: { readonly state: ClusterState }
  readonly #read: (after: number) => Promise<LogPage>
  /** The last entry that was read. */
  #last: Pick<Entry, 'index' | 'term'> | undefined
  /** The entries that were read while there was no copy. */
  #skipped: Entry[] = []
  #copy: ClusterState | undefined

  constructor(replica: { readonly state: ClusterState }, read: (after: number) => Promise<LogPage>) {
    this.#replica = replica
    this.#read = read
  }

  get state(): ClusterState {
    const { state } = this.#replica
    return this.#copy !== undefined && this.#copy.appliedIndex > state.appliedIndex ? this.#copy : state
  }

  get isInUse(): boolean {
    return this.#last !== undefined
  }

  clear(): void {
    this.#last = this.#copy = undefined
    this.#skipped = []
  }

  /** Reads to the end of the log, and returns its index; -1 if that fails. Calls must not overlap. */
  async follow(): Promise<number> {
    for (;;) {
      const { appliedIndex } = this.#replica.state
      if ((this.#last?.index ?? 0) <= appliedIndex) this.clear()
      const after = this.#last?.index ?? appliedIndex
      const page = await this.#read(after)
      if (!page.ok) return -1
      if (this.#last !== undefined && page.termBefore !== this.#last.term) {
        // A new leader has replaced the entries.
        this.clear()
        continue
      }
      if (page.entries.length === 0) return after >= page.lastIndex ? after : -1
      try {
        await inSlices(this.#add(page.entries))
      } catch (error) {
        if (!(error instanceof LevelError)) throw error
        this.clear()
        return -1
      }
    }
  }

  *#add(entries: readonly Entry[]): Steps {
    for (const entry of entries) {
      yield
      if (this.#copy === undefined && mayChangeAccess(entry)) this.#copy = yield* this.#copyState()
      if (this.#copy === undefined) this.#skipped.push(entry)
      else yield* this.#copy.applySteps(entry)
      this.#last = { index: entry.index, term: entry.term }
    }
  }

  *#copyState(): Steps<ClusterState> {
    const restoration = ClusterState.restoration()
    for (const chunk of this.#replica.state.snapshot()) {
      restoration.add(chunk)
      yield
    }
    const copy = yield* restoration.finish()
    for (const entry of this.#skipped.splice(0)) {
      yield* copy.applySteps(entry)
      yield
    }
    return copy
  }
}

function mayChangeAccess({ type, data }: Entry): boolean {
  if (type !== 'command') return false
  const decoded = decodeCommand(data)
  if (!decoded.ok) return true
  const { command } = decoded
  return command.kind === 'audit' ? command.action === signedOut : !harmless.has(command.kind)
}
