/**
 * Simulates a cluster in one thread on virtual time. Each `Raft` core has a drifting clock and a disk that loses
 * pending writes in a crash. The network can lose, delay, duplicate and reorder. A seed determines the whole run.
 *
 * Invariants are checked after every event: one leader per term, log matching, no committed entry lost or changed, and
 * never two unexpired leases *in true time*, whatever the nodes' own clocks say.
 */
import { emptyMembership, find, isVoter } from '../core/membership.ts'
import { Raft } from '../core/raft.ts'
import { diskStallMs } from '../core/timing.ts'
import type { Preference } from '../core/options.ts'
import { balancedTiming } from '../core/types.ts'
import type { Entry, HardState, Membership, Message, NodeId, Peer, Ready, SnapshotMeta, Timing } from '../core/types.ts'
import { EventQueue, randomFrom } from './events.ts'

export class InvariantViolation extends Error {}

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export function peer(id: NodeId, role: Peer['role'] = 'node'): Peer {
  return { id, role, address: `${id}:1`, apiAddress: role === 'node' ? `${id}:2` : '' }
}

/** Builds a membership of voters, as in `members('a', 'b', 'w!')`. A trailing `!` marks a witness. */
export function members(...names: readonly string[]): Membership {
  const voter = (name: string) => (name.endsWith('!') ? peer(name.slice(0, -1), 'witness') : peer(name))
  return { voters: names.map(voter), learners: [] }
}

interface Disk {
  hardState: HardState
  snapshot: SnapshotMeta | undefined
  /** Entries in order. They may start before the snapshot's index, if compaction kept some. */
  entries: Entry[]
}

interface Write {
  readonly ready: Ready
}

export interface Host {
  readonly id: NodeId
  disk: Disk
  /** This host's clock speed: local milliseconds per millisecond of simulated real time. */
  rate: number
  offsetMs: number
  /** Multiplies the cluster's `diskMs` for this host. */
  diskFactor: number
  raft: Raft | undefined
  /** Events queued while the host is paused; undefined while it runs. */
  paused: (() => void)[] | undefined
  /** The driver's cache: the log as the core sees it, durable or not. */
  memory: Entry[]
  writes: Write[]
  /** Incremented at each start, so that events of an earlier process do not reach a later one. */
  life: number
  wakeAtMs: number
  appliedIndex: number
  appliedMembership: Membership
  /** When this host's lease expires, on the simulation's drift-free clock. */
  leaseUntilMs: number
  /** The last term in which this host gave up its lease for a leadership transfer. */
  lapsedTerm: number
  /** The commit index at the time this host became leader. */
  commitAtElection: number
  /** The membership to start with if there is no snapshot: the bootstrap membership, or empty after a disk loss. */
  initialMembership: Membership
  /** Set after a disk loss: the host stays down until its demotion, the entry at this index and term, commits. */
  repair: { index: number; term: number } | undefined
  /** Index of the committed entry that demoted this host after its last disk loss. */
  demotedAtIndex: number
  /** A test has deliberately removed acknowledged entries from this host's disk. */
  mayHaveLostEntries: boolean
  /** The host's start counter (`life`) just after its last disk loss. Messages from earlier processes are dropped. */
  lostLife: number
  /** Pending reads by id, each with the lowest index that its result may have. */
  readonly reads: Map<number, number>
}

export interface NetworkFaults {
  /** The range of message delays, uniformly distributed. */
  delayMs: readonly [number, number]
  /** `loss` and `duplicate` are probabilities per message. */
  loss: number
  duplicate: number
  /** Probability that a message is delayed by up to one more second. */
  straggle: number
}

export interface ClusterOptions {
  readonly membership: Membership
  readonly seed?: number
  readonly timing?: Timing
  /** The range of write durations, uniformly distributed. */
  readonly diskMs?: readonly [number, number]
  readonly network?: Partial<NetworkFaults>
  readonly stopped?: boolean
}

interface Committed {
  readonly term: number
  /** The term of the first host that applied the entry. It was committed in this term or an earlier one. */
  readonly committedTerm: number
  readonly type: Entry['type']
  readonly text: string
}

const traceLength = 400

export class Cluster {
  readonly timing: Timing
  readonly random: () => number
  readonly hosts = new Map<NodeId, Host>()
  readonly network: NetworkFaults
  diskMs: readonly [number, number]
  /** The preferred leader, passed to every host when it starts. */
  preference: Preference | undefined
  /** The simulation's drift-free time in milliseconds. */
  now = 0
  /** Every entry that any host has applied, by index. Index 0 is unused. */
  readonly history: (Committed | undefined)[] = [undefined]
  /** One line per notable event, such as a change of role. A failure prints the last lines. */
  readonly trace: string[] = []
  /** A scripted test may drop a message (`drop`) or delay it (milliseconds). */
  intercept: ((message: Message) => 'drop' | number | undefined) | undefined
  /** Event counters, so that a test can check that its scenario really happened. */
  readonly counts = {
    elections: 0,
    leases: 0,
    committed: 0,
    installs: 0,
    transfers: 0,
    crashes: 0,
    reads: 0,
    repairs: 0,
    preemptions: 0,
  }
  readonly #membership: Membership
  readonly #cut = new Set<string>()
  readonly #leaders = new Map<number, NodeId>()
  readonly #entries = new Map<string, string>()
  readonly #queue = new EventQueue()

  constructor(options: ClusterOptions) {
    this.timing = options.timing ?? balancedTiming
    this.random = randomFrom(options.seed ?? 1)
    this.network = { delayMs: [0.2, 0.8], loss: 0, duplicate: 0, straggle: 0, ...options.network }
    this.diskMs = options.diskMs ?? [0.3, 1]
    this.#membership = options.membership
    for (const { id } of options.membership.voters) this.add(id)
    for (const { id } of options.membership.learners) this.add(id)
    if (options.stopped !== true) for (const id of this.hosts.keys()) this.start(id)
  }

  // ---- hosts --------------------------------------------------------------------------------------------------------

  /** Adds a host with an empty disk. */
  add(id: NodeId): Host {
    const host: Host = {
      id,
      disk: { hardState: { term: 0, vote: '' }, snapshot: undefined, entries: [] },
      rate: 1,
      offsetMs: 0,
      diskFactor: 1,
      raft: undefined,
      paused: undefined,
      memory: [],
      writes: [],
      life: 0,
      wakeAtMs: Infinity,
      appliedIndex: 0,
      appliedMembership: this.#membership,
      leaseUntilMs: -Infinity,
      lapsedTerm: 0,
      commitAtElection: 0,
      initialMembership: this.#membership,
      repair: undefined,
      demotedAtIndex: 0,
      mayHaveLostEntries: false,
      lostLife: 0,
      reads: new Map(),
    }
    this.hosts.set(id, host)
    return host
  }

  host(id: NodeId): Host {
    const host = this.hosts.get(id)
    if (host === undefined) throw new Error(`no host ${id}`)
    return host
  }

  raft(id: NodeId): Raft {
    const { raft } = this.host(id)
    if (raft === undefined) throw new Error(`${id} is not running`)
    return raft
  }

  start(id: NodeId): void {
    const host = this.host(id)
    if (host.raft !== undefined || host.repair !== undefined) return
    host.life += 1
    const { disk } = host
    host.memory = [...disk.entries]
    host.writes = []
    host.paused = undefined
    host.appliedIndex = disk.snapshot?.index ?? 0
    host.appliedMembership = disk.snapshot?.membership ?? host.initialMembership
    host.raft = new Raft({
      id,
      timing: this.timing,
      promisedMs: this.timing.minElectionMs,
      random: this.random,
      now: this.#local(host),
      hardState: disk.hardState,
      membership: host.initialMembership,
      snapshot: disk.snapshot,
      demotedAtIndex: host.demotedAtIndex,
      entries: disk.entries.map(({ index, term, type, data }) => ({ index, term, type, bytes: data.length, data })),
    })
    if (this.preference !== undefined) host.raft.prefer(this.preference, this.#local(host))
    this.note(id, `starts at term ${disk.hardState.term} with ${disk.entries.length} entries`)
    this.#pump(host)
  }

  /** Simulates a power failure. A random prefix of the pending writes reaches the disk, and the rest is lost. */
  crash(id: NodeId): void {
    const host = this.host(id)
    if (host.raft === undefined) return
    this.counts.crashes += 1
    this.note(id, 'crashes')
    for (const write of host.writes) {
      if (this.random() < 0.5) break
      this.#writeToDisk(host, write.ready)
    }
    host.raft = undefined
    host.paused = undefined
    host.writes = []
    host.reads.clear()
  }

  /**
   * Simulates the loss of the disk with its log, term and vote. As in production, the host stays silent until the
   * leader has committed its demotion, and then starts with an empty log. Earlier messages from or to it are dropped,
   * because streams and session keys end with the process.
   */
  wipe(id: NodeId): void {
    const host = this.host(id)
    this.crash(id)
    this.note(id, 'loses its disk')
    this.counts.repairs += 1
    host.life += 1
    host.lostLife = host.life
    host.disk = { hardState: { term: 0, vote: '' }, snapshot: undefined, entries: [] }
    host.initialMembership = emptyMembership
    host.repair = { index: 0, term: -1 }
    this.#repair(host)
  }

  /** Simulates a disk that loses confirmed writes: the node restarts without its last `count` entries, unaware. */
  loseTail(id: NodeId, count: number): void {
    const host = this.host(id)
    this.crash(id)
    const { entries } = host.disk
    entries.splice(Math.max(entries.length - count, 0))
    host.mayHaveLostEntries = true
    this.note(id, `loses ${count} entries`)
    this.start(id)
  }

  #repair(host: Host): void {
    const { id, repair } = host
    if (repair === undefined) return
    const committed = this.history[repair.index]
    if (repair.index > 0 && committed?.term === repair.term) {
      host.disk.hardState = { term: repair.term, vote: '' }
      host.demotedAtIndex = repair.index
      host.repair = undefined
      host.mayHaveLostEntries = false
      this.note(id, 'was demoted and begins anew')
      return this.start(id)
    }
    const leader = this.leader === undefined ? undefined : this.raft(this.leader)
    const peer = leader && find(leader.membership, id)
    if (
      leader !== undefined &&
      committed === undefined &&
      peer !== undefined &&
      leader.termAt(repair.index) !== repair.term &&
      this.change(leader.id, { type: 'demote', peer }) === undefined
    ) {
      host.repair = { index: leader.membershipIndex, term: leader.term }
    } else if (committed !== undefined) host.repair = { index: 0, term: -1 }
    this.at(20, () => this.#repair(host))
  }

  /** Freezes the process while its clock keeps running. */
  pause(id: NodeId): void {
    const host = this.host(id)
    if (host.raft === undefined) return
    host.paused ??= []
    this.note(id, 'is frozen')
  }

  resume(id: NodeId): void {
    const host = this.host(id)
    const waiting = host.paused
    if (waiting === undefined) return
    this.note(id, 'resumes')
    host.paused = undefined
    host.raft?.resumed(this.#local(host))
    // Run the timer before the queued messages, which is the worst order for a node that was paused.
    this.#tick(host)
    for (const run of waiting) run()
  }

  /** Takes a snapshot of the state machine and compacts the log, keeping `keep` entries before the snapshot. */
  compact(id: NodeId, keep = 0): void {
    const host = this.host(id)
    const { raft } = host
    if (raft === undefined || host.paused !== undefined || host.appliedIndex <= raft.snapshotIndex) return
    if (host.appliedIndex > (host.disk.entries[host.disk.entries.length - 1]?.index ?? 0)) return
    const index = host.appliedIndex
    const meta: SnapshotMeta = { index, term: this.history[index]!.term, membership: host.appliedMembership, bytes: 8 }
    this.#storeSnapshot(host, meta, Math.max(index - keep, raft.firstIndex - 1))
  }

  #storeSnapshot(host: Host, meta: SnapshotMeta, through: number): void {
    host.disk.snapshot = meta
    host.disk.entries = host.disk.entries.filter((entry) => entry.index > through)
    host.memory = host.memory.filter((entry) => entry.index > through)
    host.raft!.compacted(meta, through)
    this.note(host.id, `compacts to ${through}, snapshot at ${meta.index}`)
  }

  // ---- inputs -------------------------------------------------------------------------------------------------------

  /** Proposes a command on host `id`. Returns the error code if it is refused. */
  propose(id: NodeId, text: string): string | undefined {
    const host = this.host(id)
    if (host.raft === undefined || host.paused !== undefined) return 'down'
    const result = host.raft.propose([{ type: 'command', data: encoder.encode(text) }], this.#local(host))
    this.#pump(host)
    return result.ok ? undefined : result.code
  }

  change(id: NodeId, change: Parameters<Raft['changeMembership']>[0]): string | undefined {
    const host = this.host(id)
    if (host.raft === undefined || host.paused !== undefined) return 'down'
    const result = host.raft.changeMembership(change, this.#local(host))
    if (result.ok) this.note(id, `proposes ${JSON.stringify(change)} at ${result.firstIndex}`)
    this.#pump(host)
    return result.ok ? undefined : result.code
  }

  /** Starts a linearizable read on host `id`. Returns the error code if it is refused. */
  read(id: NodeId): string | undefined {
    const host = this.host(id)
    if (host.raft === undefined || host.paused !== undefined) return 'down'
    const mustSee = this.history.length - 1
    const result = host.raft.read(this.#local(host))
    if (result.ok) host.reads.set(result.id, mustSee)
    this.#pump(host)
    return result.ok ? undefined : result.code
  }

  /** Gives up the host's lease and transfers leadership, as the driver does. Returns the target node. */
  transfer(id: NodeId, to?: NodeId): NodeId | undefined {
    const host = this.host(id)
    if (host.raft === undefined || host.paused !== undefined) return undefined
    const now = this.#local(host)
    if (!host.raft.transferTarget(to, now).ok) return undefined
    host.leaseUntilMs = -Infinity
    host.lapsedTerm = host.raft.term
    const result = host.raft.transfer(to, now)
    this.counts.transfers += 1
    this.note(id, `hands over to ${result.ok ? result.to : 'nobody'}`)
    this.#pump(host)
    return result.ok ? result.to : undefined
  }

  /** Ticks the core of `id` and processes its output, after a test has called the core directly. */
  tickNow(id: NodeId): void {
    const host = this.host(id)
    if (host.raft !== undefined && host.paused === undefined) this.#tick(host)
  }

  /** Delivers a hand-made message at once. */
  inject(message: Message): void {
    this.#deliver(this.host(message.to), message)
  }

  // ---- partitions

  /** Drops all further messages from `from` to `to`. The opposite direction is not affected. */
  cutOneWay(from: NodeId, to: NodeId): void {
    this.#cut.add(`${from}>${to}`)
  }
  cut(a: NodeId, b: NodeId): void {
    this.cutOneWay(a, b)
    this.cutOneWay(b, a)
  }
  isolate(id: NodeId): void {
    for (const other of this.hosts.keys()) if (other !== id) this.cut(id, other)
  }
  heal(): void {
    this.#cut.clear()
  }

  // ---- time ---------------------------------------------------------------------------------------------------------

  run(ms: number): void {
    this.#runTo(this.now + ms)
  }

  /** Runs until the condition holds (checked after every event); fails after `withinMs`. */
  until(condition: () => boolean, withinMs: number, what: string): void {
    const deadline = this.now + withinMs
    while (!condition()) {
      if (this.#queue.nextAt > deadline) {
        throw new InvariantViolation(`not within ${withinMs} ms: ${what}\n${this.transcript()}`)
      }
      this.#runNext()
    }
  }

  at(delayMs: number, run: () => void): void {
    this.#queue.add(this.now + delayMs, run)
  }

  #runTo(deadline: number): void {
    while (this.#queue.nextAt <= deadline) this.#runNext()
    this.now = deadline
  }

  #runNext(): void {
    const event = this.#queue.take()
    this.now = Math.max(this.now, event.at)
    event.run()
  }

  /** Schedules an event for the host's current process. It is dropped after a restart, and waits during a pause. */
  #later(host: Host, delayMs: number, run: () => void): void {
    const { life } = host
    const guarded = () => {
      if (host.life !== life || host.raft === undefined) return
      if (host.paused !== undefined) host.paused.push(guarded)
      else run()
    }
    this.#queue.add(this.now + delayMs, guarded)
  }

  #local(host: Host): number {
    return host.offsetMs + this.now * host.rate
  }
  #toTrue(host: Host, localMs: number): number {
    return (localMs - host.offsetMs) / host.rate
  }

  // ---- the driver ---------------------------------------------------------------------------------------------------

  #tick(host: Host): void {
    host.raft!.tick(this.#local(host))
    this.#pump(host)
  }

  #pump(host: Host): void {
    const raft = host.raft!
    for (let ready = raft.ready(); ready !== undefined; ready = raft.ready()) this.#handle(host, ready)
    this.#check(host)
    const wakeAt = Math.max(this.#toTrue(host, raft.nextDeadline()) + 1e-6, this.now)
    if (Math.abs(wakeAt - host.wakeAtMs) < 1e-9) return
    host.wakeAtMs = wakeAt
    this.#later(host, wakeAt - this.now, () => {
      if (host.wakeAtMs !== wakeAt) return
      host.wakeAtMs = Infinity
      this.#tick(host)
    })
  }

  #handle(host: Host, ready: Ready): void {
    if (ready.change !== undefined) this.#changed(host, ready.change)
    if (ready.install !== undefined) {
      host.memory = []
      host.appliedIndex = ready.install.index
      host.appliedMembership = ready.install.membership
      this.counts.installs += 1
      this.note(host.id, `installs the snapshot at ${ready.install.index}`)
      const known = this.history[ready.install.index]
      if (known?.term !== ready.install.term) this.fail(`${host.id} installs a snapshot of what was never committed`)
    }
    const first = ready.append[0]
    if (first !== undefined) {
      while (host.memory.length > 0 && host.memory[host.memory.length - 1]!.index >= first.index) host.memory.pop()
      for (const entry of ready.append) {
        host.memory.push(entry)
        if (entry.type === 'membership') this.#checkChange(host, entry)
      }
      this.#checkMembership(host)
    }
    for (const message of ready.independent) this.#send(host, message)
    // Like the driver, hold every other message back while an earlier term or vote is not durable (safety rule 7).
    const isHeld = host.writes.some((write) => write.ready.hardState !== undefined)
    const afterPersist = isHeld ? [...ready.immediate, ...ready.afterPersist] : ready.afterPersist
    if (!isHeld) for (const message of ready.immediate) this.#send(host, message)
    if (writesSomething(ready) || afterPersist.length > 0) {
      host.writes.push({ ready: { ...ready, afterPersist } })
      if (host.writes.length === 1) this.#write(host)
    }
    const { transferWanted } = ready
    if (transferWanted !== undefined) {
      this.counts.preemptions += 1
      // Delay the transfer by 1 ms, because the real driver first has to stop serving VIPs.
      this.#later(host, 1, () => void this.transfer(host.id, transferWanted))
    }
    if (ready.lostEntries) {
      if (!host.mayHaveLostEntries) return this.fail(`${host.id} believes that it has lost its memory`)
      this.note(host.id, 'knows that it has lost its memory')
    }
    for (const { id, index, ok } of ready.reads) {
      const mustSee = host.reads.get(id)
      if (mustSee === undefined) return this.fail(`${host.id} answers read ${id}, which waits for no answer`)
      host.reads.delete(id)
      if (!ok) continue
      this.counts.reads += 1
      if (index < mustSee) this.fail(`${host.id} reads at ${index} what was asked when ${mustSee} was committed`)
    }
    if (ready.committed !== undefined) this.#apply(host, ready.committed.from, ready.committed.to)
  }

  /** Simulates one disk write for all of the host's pending output (group commit), and reports completions in order. */
  #write(host: Host): void {
    const batch = host.writes.length
    const nothing = !host.writes.some(({ ready }) => writesSomething(ready))
    const [low, high] = this.diskMs
    const takesMs = nothing ? 0 : (low + this.random() * (high - low)) * host.diskFactor
    let isDone = false
    const watch = (leftMs: number): void => {
      if (leftMs <= diskStallMs) return
      this.#later(host, diskStallMs, () => {
        if (isDone) return
        host.raft!.diskStalled(this.#local(host))
        this.#pump(host)
        watch(leftMs - diskStallMs)
      })
    }
    watch(takesMs)
    this.#later(host, takesMs, () => {
      const raft = host.raft!
      isDone = true
      if (!nothing) raft.diskRecovered()
      for (const { ready } of host.writes.splice(0, batch)) {
        this.#writeToDisk(host, ready)
        const last = ready.append[ready.append.length - 1]
        if (ready.hardState !== undefined) raft.hardStateStored(ready.hardState, this.#local(host))
        if (ready.install !== undefined) raft.installed(ready.install, this.#local(host))
        if (last !== undefined) raft.persisted(last.index, last.term, this.#local(host))
        for (const message of ready.afterPersist) this.#send(host, message)
      }
      if (host.writes.length > 0) this.#write(host)
      this.#pump(host)
    })
  }

  #writeToDisk(host: Host, ready: Ready): void {
    const { disk } = host
    if (ready.hardState !== undefined) disk.hardState = ready.hardState
    const first = ready.append[0]
    if (first !== undefined) {
      const { entries } = disk
      while (entries.length > 0 && entries[entries.length - 1]!.index >= first.index) entries.pop()
      const end = entries.length > 0 ? entries[entries.length - 1]!.index : (disk.snapshot?.index ?? 0)
      if (first.index > end + 1) this.fail(`${host.id} writes entry ${first.index} after ${end}: a hole`)
      for (const entry of ready.append) {
        const { snapshot } = disk
        const below = snapshot?.index === entry.index - 1 ? snapshot.term : undefined
        this.#checkMatching(host, entry, entries[entries.length - 1]?.term ?? below)
        entries.push(entry)
      }
    }
    if (ready.install !== undefined) {
      disk.snapshot = ready.install
      disk.entries = []
    }
  }

  #apply(host: Host, from: number, to: number): void {
    if (from !== host.appliedIndex + 1) this.fail(`${host.id} applies ${from} after ${host.appliedIndex}`)
    const durable = host.disk.entries[host.disk.entries.length - 1]?.index ?? host.disk.snapshot?.index ?? 0
    if (to > durable) this.fail(`${host.id} applies up to ${to}, durable is ${durable}`)
    for (let index = from; index <= to; index += 1) {
      const entry = this.#entry(host, index)
      if (entry === undefined) return this.fail(`${host.id} applies ${index}, which it does not have`)
      const text = decoder.decode(entry.data)
      const known = this.history[index]
      if (known === undefined) {
        if (this.history.length !== index) {
          this.fail(`${host.id} commits ${index}, but ${this.history.length} was never committed`)
        }
        this.history.push({ term: entry.term, committedTerm: host.raft!.term, type: entry.type, text })
        this.counts.committed += 1
      } else if (known.term !== entry.term || known.text !== text || known.type !== entry.type) {
        this.fail(`${host.id} applies ${index} as ${entry.term}:${text}, committed was ${known.term}:${known.text}`)
      }
      if (entry.type === 'membership') host.appliedMembership = JSON.parse(text) as Membership
      host.appliedIndex = index
    }
  }

  #entry(host: Host, index: number): Entry | undefined {
    const first = host.memory[0]
    return first === undefined ? undefined : host.memory[index - first.index]
  }

  // ---- the network --------------------------------------------------------------------------------------------------

  #send(host: Host, message: Message): void {
    this.#checkDurable(host, message)
    let sent = message
    if (message.type === 'append' && message.count > 0) {
      const entries: Entry[] = []
      for (let i = 1; i <= message.count; i += 1) {
        const entry = this.#entry(host, message.prevIndex + i)
        if (entry === undefined) return
        this.#checkMatching(host, entry, entries[entries.length - 1]?.term ?? message.prevTerm)
        entries.push(entry)
      }
      sent = { ...message, entries }
    }
    const verdict = this.intercept?.(sent)
    const wire = () => this.#cut.has(`${sent.from}>${sent.to}`)
    const lost = verdict === 'drop' || this.random() < this.network.loss
    const [low, high] = this.network.delayMs
    const delay = () =>
      (typeof verdict === 'number' ? verdict : low + this.random() * (high - low)) +
      (this.random() < this.network.straggle ? this.random() * 1000 : 0)
    const copies = this.random() < this.network.duplicate ? 2 : 1
    const { life } = host
    const targetLife = this.hosts.get(sent.to)?.life ?? 0
    for (let copy = 0; copy < copies; copy += 1) {
      const delayMs = delay()
      // Simulate a snapshot's longer transfer time, then tell the sender whether it arrived.
      if (sent.type === 'snapshot' && copy === 0) {
        this.#later(host, delayMs + 20, () => {
          const target = this.hosts.get(sent.to)
          host.raft!.snapshotSent(sent.to, !lost && !wire() && target?.raft !== undefined, this.#local(host))
          this.#pump(host)
        })
      }
      if (lost) continue
      this.#queue.add(this.now + delayMs + (sent.type === 'snapshot' ? 20 : 0), () => {
        const target = this.hosts.get(sent.to)
        if (target?.raft === undefined || wire()) return
        if (life < host.lostLife || targetLife < target.lostLife) return
        this.#later(target, 0, () => this.#deliver(target, sent))
      })
    }
  }

  #deliver(host: Host, message: Message): void {
    const raft = host.raft
    if (raft === undefined) return
    raft.step(message, this.#local(host))
    if (message.type === 'snapshot') {
      const fate = raft.snapshotReceived(message.meta, message.from, this.#local(host))
      if (fate === 'keep') {
        this.#pump(host)
        this.#storeSnapshot(host, message.meta, message.meta.index)
      }
    }
    this.#pump(host)
  }

  // ---- invariants ---------------------------------------------------------------------------------------------------

  #changed(host: Host, change: NonNullable<Ready['change']>): void {
    const leader = change.leader === '' ? 'unknown' : change.leader
    this.note(host.id, `${change.role} of term ${change.term}, leader ${leader}`)
    if (change.role === 'leader') host.commitAtElection = host.raft!.commitIndex
  }

  /** Checks a new leader's uniqueness and log. Waits for its durable vote: a sole voter sends nothing before that. */
  #checkElection(host: Host): void {
    const raft = host.raft!
    if (raft.role !== 'leader' || host.disk.hardState.term !== raft.term) return
    const known = this.#leaders.get(raft.term)
    if (known === host.id) return
    if (known !== undefined) this.fail(`two leaders in term ${raft.term}: ${known} and ${host.id}`)
    this.#leaders.set(raft.term, host.id)
    this.counts.elections += 1
    // Leader completeness: the leader has every entry that was committed *during* an earlier term. A paused candidate
    // may learn of its win only after a later leader has committed further entries that were created in earlier terms.
    for (let index = this.history.length - 1; index > 0; index -= 1) {
      const { term, committedTerm } = this.history[index]!
      if (committedTerm >= raft.term) continue
      if (index >= raft.firstIndex && raft.termAt(index) !== term) {
        this.fail(`leader ${host.id} lacks committed entry ${index} of term ${term}`)
      }
      break
    }
  }

  /** Log matching: stored or sent entries with the same index and term have the same content and preceding term. */
  #checkMatching(host: Host, entry: Entry, termBefore: number | undefined): void {
    if (termBefore === undefined) return
    const key = `${entry.index}/${entry.term}`
    const value = `${termBefore}/${entry.type}/${decoder.decode(entry.data)}`
    const known = this.#entries.get(key)
    if (known === undefined) this.#entries.set(key, value)
    else if (known !== value) this.fail(`logs differ at ${key}: ${host.id} has ${value}, seen was ${known}`)
  }

  /** The active membership must be the log's last membership entry, also after a truncation (dissertation §4.1). */
  #checkMembership(host: Host): void {
    const raft = host.raft!
    const last = host.memory[host.memory.length - 1]
    if (last?.index !== raft.lastIndex) return
    const entry = host.memory.findLast(({ type }) => type === 'membership')
    const expected =
      entry === undefined
        ? JSON.stringify(host.disk.snapshot?.membership ?? host.initialMembership)
        : decoder.decode(entry.data)
    const index = entry?.index ?? 0
    if (index >= raft.snapshotIndex && JSON.stringify(raft.membership) !== expected) {
      this.fail(`${host.id} goes by ${JSON.stringify(raft.membership)}, its log says ${expected}`)
    }
  }

  /** Safety rule 8: a leader makes one membership change at a time, after an entry of its term has committed. */
  #checkChange(host: Host, entry: Entry): void {
    const raft = host.raft!
    if (raft.role !== 'leader' || entry.term !== raft.term) return
    if (raft.termAt(raft.commitIndex) !== raft.term) {
      this.fail(`${host.id} changes the membership before an entry of its term has committed`)
    }
    const pending = host.memory.filter(({ type, index }) => type === 'membership' && index > raft.commitIndex)
    if (pending.length > 1) this.fail(`${host.id} changes the membership a second time before the first has committed`)
  }

  /** Safety rule 7, extended to entries: the state that a message depends on is durable before it is sent. */
  #checkDurable(host: Host, message: Message): void {
    const { hardState, entries, snapshot } = host.disk
    const { term, vote } = hardState
    const voted = (id: NodeId) => term > message.term || (term === message.term && vote === id)
    const end = entries[entries.length - 1]?.index ?? snapshot?.index ?? 0
    if (message.type === 'vote' && message.lastIndex > end) {
      this.fail(`${host.id} asks for votes with entry ${message.lastIndex}, durable is ${end}`)
    }
    if (message.type === 'vote-reply' && message.granted && !voted(message.to)) {
      this.fail(`${host.id} grants a vote that is not durable`)
    }
    if ((message.type === 'heartbeat' || message.type === 'append') && !voted(host.id)) {
      this.fail(`${host.id} leads before its own vote is durable`)
    }
    if (message.type === 'append-reply' && message.ok && message.term === hardState.term && message.matchIndex > end) {
      this.fail(`${host.id} acknowledges entry ${message.matchIndex}, durable is ${end}`)
    }
  }

  #check(host: Host): void {
    const raft = host.raft!
    this.#checkElection(host)
    if (raft.violations > 0) this.fail(`${host.id} refused a message that contradicts what is committed or elected`)
    if (raft.role !== 'leader' && host.reads.size > 0) this.fail(`${host.id} leads no more and leaves reads unanswered`)
    if (raft.invalidMessages > 0 && this.intercept === undefined) this.fail(`${host.id} got a malformed message`)
    const commits = raft.role === 'leader' && raft.commitIndex > host.commitAtElection
    if (commits && raft.termAt(raft.commitIndex) !== raft.term) {
      this.fail(`leader ${host.id} of term ${raft.term} commits ${raft.commitIndex} of an earlier term by counting`)
    }
    const lease = raft.lease(this.#local(host))
    if (lease === undefined) return
    const untilMs = this.#toTrue(host, lease.untilMs)
    if (lease.term === host.lapsedTerm) this.fail(`${host.id} has a lease in term ${lease.term}, which it gave up`)
    for (const other of this.hosts.values()) {
      if (other !== host && other.leaseUntilMs > this.now) {
        const theirs = `${other.id} until ${other.leaseUntilMs.toFixed(1)}`
        this.fail(`two leases: ${host.id} until ${untilMs.toFixed(1)}, ${theirs}`)
      }
    }
    if (host.leaseUntilMs <= this.now) {
      this.counts.leases += 1
      this.note(host.id, `has the lease of term ${lease.term}`)
    }
    host.leaseUntilMs = Math.max(host.leaseUntilMs, untilMs)
  }

  fail(what: string): never {
    throw new InvariantViolation(`${what}\n${this.transcript()}`)
  }

  note(id: NodeId, what: string): void {
    this.trace.push(`${this.now.toFixed(1).padStart(9)} ${id}: ${what}`)
    if (this.trace.length > traceLength * 2) this.trace.splice(0, traceLength)
  }

  transcript(): string {
    return this.trace.slice(-60).join('\n')
  }

  // ---- queries

  /** The running leader of the highest term, if any. */
  get leader(): NodeId | undefined {
    let best: Raft | undefined
    for (const { raft, paused } of this.hosts.values()) {
      if (raft?.role === 'leader' && paused === undefined && (best === undefined || raft.term > best.term)) best = raft
    }
    return best?.id
  }

  /** The host whose lease is unexpired on the simulation's drift-free clock, if any. */
  get holder(): NodeId | undefined {
    for (const host of this.hosts.values()) if (host.leaseUntilMs > this.now) return host.id
    return undefined
  }

  /** Commands handed to the state machine of `id`, snapshot included. */
  commands(id: NodeId): string[] {
    const applied = this.history.slice(1, this.host(id).appliedIndex + 1)
    return applied.filter((entry) => entry?.type === 'command').map((entry) => entry!.text)
  }

  /** Runs until a leader holds a lease, which a witness never does, and returns that leader. */
  settle(withinMs = 3000): NodeId {
    this.until(() => this.leader !== undefined && this.holder === this.leader, withinMs, 'a leader with a lease')
    return this.leader!
  }

  /** Runs until a leader other than `old` has a lease. */
  settleWithout(old: NodeId, withinMs: number): NodeId {
    const other = () => this.leader !== undefined && this.leader !== old && this.holder === this.leader
    this.until(other, withinMs, `another leader than ${old}`)
    return this.leader!
  }

  /** Runs until every running member has applied the leader's whole log. */
  converge(withinMs = 3000): void {
    const done = () => {
      const { leader } = this
      if (leader === undefined) return false
      const raft = this.raft(leader)
      const { voters, learners } = raft.membership
      return (
        raft.commitIndex === raft.lastIndex &&
        [...voters, ...learners].every(({ id }) => {
          const host = this.hosts.get(id)
          return host === undefined || host.raft === undefined || host.appliedIndex === raft.commitIndex
        })
      )
    }
    this.until(done, withinMs, 'everybody has applied the same')
  }

  isVoterEverywhere(id: NodeId): boolean {
    return [...this.hosts.values()].every(({ raft }) => raft === undefined || isVoter(raft.membership, id))
  }
}

function writesSomething(ready: Ready): boolean {
  return ready.hardState !== undefined || ready.append.length > 0 || ready.install !== undefined
}
