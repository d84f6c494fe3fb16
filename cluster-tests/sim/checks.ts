/**
 * The invariants, checked at each event that could break them, so that a run stops at the cause.
 *
 * Election safety, log matching, leader completeness and state-machine safety (Ongaro, figure 3.2). Votes and terms are
 * durable before use, and never regress. Acknowledged entries are on disk. Leases never overlap in true time, and a
 * lease implies the newest committed term. No election succeeds without the anchor. A write reported as committed is in
 * the log, and one reported as safe to retry is not. Reads are never stale.
 */
import type { Entry, NodeId, PeerMessage, SnapshotMeta } from '../../consensus/core/types.ts'
import { decodeRun, decodeState, type StateRecord } from '../../consensus/storage/records.ts'
import type { Operation } from '../../consensus/storage/store.ts'
import type { Host, SimulatedCluster } from './cluster.ts'

interface Committed {
  readonly term: number
  readonly type: Entry['type']
  readonly text: string
  /** It was committed in this term or an earlier one: leaders of later terms have it. */
  readonly by: number
}

/** What is on one machine's disk, as far as the checks need it. */
interface OnDisk {
  state: StateRecord | undefined
  /** Entry terms by index. Those of a truncated or replaced log stay until they are overwritten. */
  readonly terms: Map<number, number>
  /** A stored bit has been flipped. */
  damaged: boolean
}

export class Checks {
  readonly #cluster: SimulatedCluster
  /** Everything that was ever handed to any state machine, by index; the first is unused. */
  readonly history: (Committed | undefined)[] = [undefined]
  readonly #leaders = new Map<number, NodeId>()
  /** Leaders whose own vote is not durable yet, with their term. */
  readonly #silentLeaders = new Map<NodeId, number>()
  /** Term and index of every entry ever written, with its text and the term before it. */
  readonly #entries = new Map<string, string>()
  readonly #disks = new Map<NodeId, OnDisk>()
  /** Every vote that was granted: term, voter and candidate. */
  readonly #votes = new Set<string>()
  #newestTerm = 0
  /** Acknowledged to a client: index → text. */
  readonly #acknowledged = new Map<number, string>()
  #acknowledgedTo = 0
  /** Writes reported as safe to retry, which must never appear in the log. */
  readonly #safe = new Set<string>()
  readonly #texts = new Set<string>()

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster
  }

  /** Index up to which clients know the log to be committed. */
  get acknowledgedTo(): number {
    return this.#acknowledgedTo
  }

  // ---- disks --------------------------------------------------------------------------------------------------------

  #disk(id: NodeId): OnDisk {
    const known = this.#disks.get(id) ?? { state: undefined, terms: new Map<number, number>(), damaged: false }
    this.#disks.set(id, known)
    return known
  }

  started(host: Host): void {
    this.#silentLeaders.delete(host.id)
    this.#disk(host.id)
  }

  /** The machine got a new, empty disk. */
  wiped(id: NodeId): void {
    this.#disks.delete(id)
  }

  rotted(id: NodeId): void {
    this.#disk(id).damaged = true
  }

  mayBeDamaged(host: Host): boolean {
    return this.#disk(host.id).damaged
  }

  written(host: Host, operations: readonly Operation[]): void {
    const disk = this.#disk(host.id)
    const puts = operations.filter((operation) => operation.type === 'put')
    const record = puts.find(({ key }) => key[0] === 0x73)
    const state = record === undefined ? disk.state : decodeState(record.value)
    for (const { key, value } of puts) {
      if (key[0] !== 0x65) continue
      for (const entry of decodeRun(key, value)) {
        const before = entry.index - 1 === (state?.baseIndex ?? 0) ? state?.baseTerm : disk.terms.get(entry.index - 1)
        disk.terms.set(entry.index, entry.term)
        this.#entryWritten(host, entry, before)
      }
    }
    if (record !== undefined) this.#stateWritten(host, disk, state!)
  }

  #stateWritten(host: Host, disk: OnDisk, state: StateRecord): void {
    const before = disk.state
    disk.state = state
    const { term, vote } = state.hardState
    if (vote === host.id && this.#silentLeaders.get(host.id) === term) this.#elected(host.id, term)
    if (before === undefined) return
    if (term < before.hardState.term) this.#cluster.fail(`${host.id} forgets term ${before.hardState.term}`)
    if (term === before.hardState.term && before.hardState.vote !== '' && vote !== before.hardState.vote) {
      this.#cluster.fail(`${host.id} takes back its vote for ${before.hardState.vote} in term ${term}`)
    }
  }

  /** Log matching: equal entries have equal predecessors, so by induction the logs are equal up to there. */
  #entryWritten(host: Host, entry: Entry, termBefore: number | undefined): void {
    const key = `${entry.term}.${entry.index}`
    const text = `${entry.type} ${Buffer.from(entry.data).toString()} after one of term ${termBefore}`
    const known = this.#entries.get(key)
    if (known === undefined) this.#entries.set(key, text)
    else if (known !== text) this.#cluster.fail(`${host.id} has another entry ${key}: ${text}, not ${known}`)
    const committed = this.history[entry.index]
    if (committed !== undefined && entry.term > committed.by) {
      this.#cluster.fail(
        `${host.id} writes entry ${entry.index} of term ${entry.term} over a committed one of term ${committed.term}`,
      )
    }
  }

  /** Rule 7: no message may depend on state that is not durable. */
  sent(message: PeerMessage): void {
    const state = this.#disk(message.from).state
    if (
      message.type === 'pre-vote' ||
      message.type === 'pre-vote-reply' ||
      message.type === 'claim' ||
      message.type === 'claim-reply'
    )
      return
    const { term, vote } = state?.hardState ?? { term: 0, vote: '' }
    if (message.type === 'vote' && message.term > term) {
      // The request may leave before the candidate's vote is durable, but not before its log is.
      const { terms } = this.#disk(message.from)
      const lastTerm = message.lastIndex === (state?.baseIndex ?? 0) ? state?.baseTerm : terms.get(message.lastIndex)
      if (message.lastIndex > (state?.lastIndex ?? 0) || message.lastTerm !== (lastTerm ?? 0))
        this.#cluster.fail(`${message.from} asks for votes with entry ${message.lastIndex}, which is not on disk`)
    } else if (message.term > term)
      this.#cluster.fail(`${message.from} sends a ${message.type} of term ${message.term}, but has ${term} on disk`)
    if (message.type === 'vote-reply' && message.granted)
      this.#votes.add(`${message.term} ${message.from} ${message.to}`)
    if (message.type === 'vote-reply' && message.granted && message.term === term && vote !== message.to) {
      this.#cluster.fail(`${message.from} grants ${message.to} its vote, but has "${vote}" on disk`)
    }
    if (
      message.type === 'snapshot-reply' &&
      message.ok &&
      message.term === term &&
      message.index > (state?.lastIndex ?? 0)
    ) {
      this.#cluster.fail(
        `${message.from} acknowledges a snapshot at ${message.index}, but has ${state?.lastIndex} on disk`,
      )
    }
    // A message of an earlier term is exempt, because the same write may have replaced its entries with a later
    // leader's.
    if (
      message.type === 'append-reply' &&
      message.ok &&
      message.term === term &&
      message.matchIndex > (state?.lastIndex ?? 0)
    ) {
      this.#cluster.fail(`${message.from} acknowledges ${message.matchIndex}, but has ${state?.lastIndex} on disk`)
    }
  }

  // ---- leaders ------------------------------------------------------------------------------------------------------

  /** Records a leader, and returns whether it is new. */
  leads(host: Host, term: number): boolean {
    if (this.#leaders.get(term) === host.id || this.#silentLeaders.get(host.id) === term) return false
    const { hardState } = this.#disk(host.id).state ?? { hardState: { term: 0, vote: '' } }
    if (hardState.term === term && hardState.vote === host.id) this.#elected(host.id, term)
    // A sole voter sends nothing, commits nothing and has no lease until its vote is durable (see `sent` and `leased`).
    // A crash before that undoes its election.
    else if (host.driver!.core.membership.voters.length === 1) this.#silentLeaders.set(host.id, term)
    else this.#cluster.fail(`${host.id} leads in term ${term}, but its vote is not on disk`)
    this.#cluster.counts.elections += 1
    const { core } = host.driver!
    const { anchor = host.id } = core.membership
    if (
      anchor !== host.id &&
      !this.#cluster.overridden.has(anchor) &&
      !this.#votes.has(`${term} ${anchor} ${host.id}`)
    ) {
      this.#cluster.fail(`${host.id} leads in term ${term} without the vote of the anchor ${anchor}`)
    }
    for (let index = core.firstIndex; index < this.history.length; index += 1) {
      const committed = this.history[index]
      if (committed !== undefined && committed.by < term && core.termAt(index) !== committed.term) {
        this.#cluster.fail(
          `${host.id} leads in term ${term} without the committed entry ${index} of term ${committed.term}`,
        )
      }
    }
    return true
  }

  #elected(id: NodeId, term: number): void {
    const known = this.#leaders.get(term)
    if (known !== undefined && known !== id) this.#cluster.fail(`${id} and ${known} both lead in term ${term}`)
    this.#leaders.set(term, id)
    this.#silentLeaders.delete(id)
  }

  leased(host: Host, term: number, untilMs: number, alone = false): void {
    const { now } = this.#cluster.time
    if (untilMs <= now) return
    host.leaseUntilMs = untilMs
    for (const other of this.#cluster.hosts.values()) {
      if (other !== host && other.leaseUntilMs > now) {
        this.#cluster.fail(
          `${host.id} and ${other.id} both hold the lease; ${other.id} for another ${(other.leaseUntilMs - now).toFixed(3)} ms`,
        )
      }
    }
    if (alone) {
      if (host.driver!.core.membership.voters.length !== 2 && this.#cluster.servesAlone !== host.id)
        this.#cluster.fail(`${host.id} stands alone and is none of a pair`)
      return
    }
    if (term < this.#newestTerm)
      this.#cluster.fail(`${host.id} holds the lease of term ${term}, but ${this.#newestTerm} has committed`)
    if (this.#leaders.get(term) !== host.id)
      this.#cluster.fail(`${host.id} holds the lease of term ${term}, but its vote is not on disk`)
    const { core } = host.driver!
    if (core.termAt(core.commitIndex) !== term && core.termAt(core.commitIndex + 1) !== term)
      this.#cluster.fail(`${host.id} holds the lease of term ${term} with uncommitted entries of earlier terms`)
    if (host.role === 'witness') this.#cluster.fail(`the witness ${host.id} holds the lease`)
  }

  // ---- the state machine --------------------------------------------------------------------------------------------

  committed(host: Host, index: number, term: number, type: Entry['type'], text: string): void {
    const known = this.history[index]
    if (known === undefined) {
      this.history[index] = { term, type, text, by: host.driver!.core.term }
      this.#cluster.counts.committed += 1
      if (type === 'membership') this.#cluster.counts.membershipChanges += 1
      if (type === 'command') {
        if (this.#texts.has(text)) this.#cluster.fail(`${text} is in the log twice`)
        this.#texts.add(text)
        if (this.#safe.has(text))
          this.#cluster.fail(`${text} is committed, but its client was told that it never would be`)
      }
      this.#newestTerm = Math.max(this.#newestTerm, term)
    } else if (known.term !== term || known.type !== type || known.text !== text) {
      this.#cluster.fail(
        `${host.id} applies ${term}.${index} ${type} ${text}, others ${known.term}.${index} ${known.type} ${known.text}`,
      )
    }
  }

  restored(host: Host, meta: SnapshotMeta, values: ReadonlyMap<string, string>): void {
    const committed = this.history[meta.index]
    if (committed?.term !== meta.term)
      this.#cluster.fail(`${host.id} restores a snapshot at ${meta.term}.${meta.index}, which was never committed`)
    const expected = this.valuesAt(meta.index)
    for (const [key, value] of expected) {
      if (values.get(key) !== value)
        this.#cluster.fail(`${host.id} restores ${key} = ${values.get(key)} at ${meta.index}, not ${value}`)
    }
    if (values.size !== expected.size)
      this.#cluster.fail(`${host.id} restores ${values.size} registers at ${meta.index}, not ${expected.size}`)
  }

  /** What the registers hold after `index`. */
  valuesAt(index: number): Map<string, string> {
    const values = new Map<string, string>()
    for (let at = 1; at <= index; at += 1) {
      const entry = this.history[at]
      if (entry === undefined || entry.type !== 'command') continue
      const cut = entry.text.indexOf('=')
      values.set(entry.text.slice(0, cut), entry.text.slice(cut + 1))
    }
    return values
  }

  // ---- clients ------------------------------------------------------------------------------------------------------

  acknowledged(index: number, text: string): void {
    this.#acknowledged.set(index, text)
    this.#acknowledgedTo = Math.max(this.#acknowledgedTo, index)
    const known = this.history[index]
    if (known !== undefined && known.text !== text)
      this.#cluster.fail(`${text} was acknowledged at ${index}, where ${known.text} is`)
  }

  /** A client was told that this is not and will not be in the log. */
  safeToRepeat(text: string): void {
    this.#safe.add(text)
    if (this.#texts.has(text))
      this.#cluster.fail(`${text} is committed, but its client was told that it never would be`)
  }

  /** The final check: no acknowledged write is missing, and all nodes have the same state. */
  finish(running: readonly Host[]): void {
    for (const [index, text] of this.#acknowledged) {
      if (this.history[index]?.text !== text)
        this.#cluster.fail(`${text} was acknowledged at ${index}, where ${this.history[index]?.text} is`)
    }
    for (const { id, registers } of running) {
      const expected = this.valuesAt(registers.applied)
      for (const [key, value] of expected) {
        if (registers.values.get(key) !== value)
          this.#cluster.fail(`${id} ends with ${key} = ${registers.values.get(key)}, not ${value}`)
      }
    }
  }
}
