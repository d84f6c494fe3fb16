/**
 * Runs the pure Raft core against a clock, a disk and a network, in one loop: step → persist → send → apply.
 *
 * One write is in progress at a time. Output produced meanwhile is batched into the next write (group commit). Messages
 * that depend on a write are sent when it completes. All others are sent at once, so that a slow disk does not delay
 * heartbeats. `../README.md` lists the numbered safety rules.
 */
import { crc32 } from 'node:zlib'
import { clusterMessages } from '../../messages/en/cluster.ts'
import { causeOf as messageOf, coded, type Message as UserMessage } from '../../messages/message.ts'
import { received } from '../../messages/received.ts'
import type {
  Consensus,
  ConsensusHooks,
  ConsensusOptions,
  ConsensusStatus,
  Lease,
  LogPage,
  Outcome,
  PeerStatus,
  ProposeResult,
  ReadIndexResult,
} from '../contract/consensus.ts'
import { find, isMembership, isVoter } from '../core/membership.ts'
import { Claims } from '../core/claims.ts'
import type { TransferResult } from '../core/leadership.ts'
import type { Preference } from '../core/options.ts'
import { Raft } from '../core/raft.ts'
import type { Probe } from '../core/succession.ts'
import { atLeastBalanced, diskStallMs, longestPromiseMs, slowDiskMs, timingOf } from '../core/timing.ts'
import {
  balancedTiming,
  type Entry,
  type HardState,
  type Message,
  type NodeId,
  type Peer,
  type PeerMessage,
  type Ready,
  type SnapshotMeta,
  type TimingProfile,
} from '../core/types.ts'
import { isValidClaim } from '../core/validate.ts'
import { watchCatchUp } from './catch-up-watch.ts'
import { DynamicQuorum } from './dynamic-quorum.ts'
import { Feed } from './feed.ts'
import { Forks } from './forks.ts'
import { UnlistedForks } from './unlisted-forks.ts'
import {
  type Clock,
  type Network,
  type NetworkParts,
  pause,
  type Request,
  type Timer,
  type World,
} from '../contract/environment.ts'
import type { Identity } from '../identity/identity.ts'
import { leavingMs, Members } from './members.ts'
import { OnlyNode } from './only-node.ts'
import { PayloadCache } from './payloads.ts'
import { Proposals, refusal, type ProposalRequest } from './proposals.ts'
import { Reads } from './reads.ts'
import { Repairs } from './repairs.ts'
import { ServeAloneOverride } from './serve-alone.ts'
import { Snapshots } from './snapshots.ts'
import { StorageError, type LogStorage } from '../storage/storage.ts'
import { maxGossipBytes } from '../transport/wire.ts'
import { GrantReports } from './grant-reports.ts'
import { watchWrite } from './write-watch.ts'

const maxCacheBytes = 2 * 1024 * 1024
/** Limit on bytes read from disk for one append message. The core asks for less; one larger entry is still read. */
const maxMessageBytes = 1024 * 1024
/** Limit per peer on appends waiting for a disk read. Further ones are dropped, and the core retries them. */
const maxLoads = 16
/** Limit on messages waiting for one write. */
const maxHeldMessages = 4096
/** A timer that fires later than this indicates a process pause. Queued messages are then read before timeouts run. */
const pauseThresholdMs = 20
/**
 * The longest time between ticks. A timer that is late by as much is reported to the core as a pause, so every pause
 * of twice this length is noticed. That must stay below the default election timeout. A lower value would take a busy
 * CPU for a pause, which delays a failover.
 */
const pauseCheckMs: number = 110
const stopTransferMs = 1000
/** How long a leadership transfer waits for proof that its target can win an election. */
const probeMs = 800
const askForMembersEveryMs = 1000
/** The commit index is stored with the next write, or by itself after this time. */
const storeCommitMs = 100
const maxWriteBackoffMs = 1000
/** A lasting disk fault is logged only this often, because the log messages may go to the same disk. */
const storageFaultLogEveryMs = 10_000

/** The data of one disk write, and the messages to send once it is durable. */
interface WriteBatch {
  hardState: HardState | undefined
  append: Entry[]
  install: SnapshotMeta | undefined
  messages: Message[]
  commitIndex: number
}

const emptyBatch = (): WriteBatch => ({
  hardState: undefined,
  append: [],
  install: undefined,
  messages: [],
  commitIndex: 0,
})

/** Extends `Consensus` with what tests need to simulate a crash. */
export interface AbortableConsensus extends Consensus {
  /** Closes the sockets and the log at once, without a leadership transfer or any notice to peers. */
  abort(): Promise<void>
  readonly port: number
}

export interface DriverOptions {
  readonly identity: Pick<Identity, 'id' | 'role' | 'clusterId' | 'membership' | 'demotedAtIndex' | 'restoreTerm'>
  /** SHA-256 (hex) of this node's certificate, to compare with the fingerprint in the membership. */
  readonly fingerprint?: string
  /** Durably marks the log as damaged, so that the next start repairs it (`../recovery/damage.ts`). */
  readonly demandRepair?: (reason: string) => Promise<void>
  /** Copies the log before a snapshot replaces it unchecked (`../recovery/replaced-logs.ts`). */
  readonly keepLog?: () => Promise<void>
  /** Awaited as the last step of stopping, so that the caller can finish its own writes. */
  readonly ended?: () => Promise<void>
  readonly storage: LogStorage
  readonly hooks: ConsensusHooks
  readonly log: ConsensusOptions['log']
  readonly world: World
}

export class Driver implements AbortableConsensus {
  readonly #identity: DriverOptions['identity']
  readonly #world: World
  readonly #clock: Clock
  readonly #hooks: ConsensusHooks
  readonly #log: ConsensusOptions['log']
  readonly #demandRepair: DriverOptions['demandRepair']
  readonly #ended: DriverOptions['ended']
  readonly #storage: LogStorage
  readonly #raft: Raft
  readonly #cache = new PayloadCache(maxCacheBytes)
  readonly #proposals: Proposals
  readonly #reads: Reads
  readonly #repairs: Repairs
  readonly #feed: Feed
  readonly #snapshots: Snapshots
  readonly #members: Members
  readonly #forks: Forks
  readonly unlistedForks: UnlistedForks
  readonly #quorum: DynamicQuorum
  readonly #onlyNode: OnlyNode
  readonly serveAlone: ServeAloneOverride
  #network!: Network

  #pending = emptyBatch()
  #writing: WriteBatch | undefined
  #commitTimer: Timer | undefined
  /** A commit index that must be written even if there is nothing else to write. */
  #commitToStore = 0
  /** Why the log cannot be written at the moment; undefined while the disk works. */
  #storageError: UserMessage | undefined
  #storageFaultLoggedMs = -Infinity
  #storageFaultState: 'stalled' | 'failing' = 'stalled'
  #storageFaultSinceMs = 0
  #lastWriteMs: number = 0
  #pumping = false
  #pumpAgain = false

  #timer: Timer | undefined
  #timerDueMs = Infinity
  #tickDeferred = false

  readonly #claims: Claims
  /** True while `#releaseNames` waits for this node to stop serving the resources that it is giving up. */
  #closing = false
  readonly #grantReports: GrantReports = new GrantReports()
  #lease: Lease | undefined
  /** Leases of this or an earlier term are not reported, because VIP service was stopped on purpose (safety rule 4). */
  #withheldTerm = -1
  #transferring = false
  /** Peers that rejected this node as a non-member and have not connected since. */
  readonly #membershipRejectedBy = new Set<NodeId>()
  /** See `watchCatchUp`. */
  readonly #candidates = new Set<NodeId>()
  /** True during an automatic leadership transfer. `#preemptFailure` is why the last one failed, or empty. */
  #preempting = false
  #preemptFailure = ''

  readonly #loads = new Map<NodeId, { waiting: number; tail: Promise<void> }>()
  readonly #watchers = new Set<() => void>()
  #applied = 0
  #started = false
  #stopping: Promise<void> | undefined
  #stopped = false
  /** Set once the log assigns this node's name to another certificate. The node then sends and handles nothing. */
  #retired = false
  #askedForMembersMs = -Infinity

  constructor(options: DriverOptions) {
    const { identity, storage, world } = options
    this.#identity = identity
    this.#world = world
    this.#clock = world.clock
    this.#hooks = options.hooks
    this.#log = options.log
    this.#demandRepair = options.demandRepair
    this.#ended = options.ended
    this.#storage = storage
    this.#raft = new Raft({
      id: identity.id,
      timing: balancedTiming,
      promisedMs: longestPromiseMs,
      random: world.random,
      now: this.#clock.now(),
      hardState: storage.hardState,
      membership: identity.membership,
      snapshot: storage.snapshot,
      entries: storage.takeLoaded(),
      commitIndex: storage.commitIndex,
      checksum: crc32,
      ...(identity.demotedAtIndex === undefined ? {} : { demotedAtIndex: identity.demotedAtIndex }),
      restoreTerm: identity.restoreTerm,
    })
    this.#claims = new Claims({
      self: identity.id,
      mayHold: identity.role === 'node',
      now: this.#clock.now(),
      life: 1 + Math.floor(world.random() * 2 ** 40),
      timing: () => this.#raft.timing,
      bootstrapNode: this.#raft.hasAlwaysBeenAlone,
      renewNamesAsAnchor: (supportedMs, now) => this.#raft.renewNamesAsAnchor(supportedMs, now),
    })
    this.#quorum = new DynamicQuorum({
      raft: this.#raft,
      clock: this.#clock,
      log: this.#log,
      network: () => this.#network,
      until: (condition, timeoutMs) => this.#until(condition, timeoutMs),
      overridden: () => this.serveAlone.end(clusterMessages.aloneQuorumBack()),
      isRepairing: (id) => this.#repairs.has(id),
    })
    this.#repairs = new Repairs({
      raft: this.#raft,
      storage,
      clock: this.#clock,
      log: this.#log,
      isForked: () => this.status().fork !== undefined,
      demote: (peer) => this.#proposals.submit({ type: 'demote', peer }, false),
      settled: (id) => this.#quorum.logLost(id),
    })
    this.serveAlone = new ServeAloneOverride({
      raft: this.#raft,
      clock: this.#clock,
      network: () => this.#network,
      isExcluded: () =>
        this.#stopping !== undefined || this.#membershipRejectedBy.size > 0 || this.#identityError !== undefined,
      hasRegularLease: () => this.#leaseOfMajority(this.#clock.now()) !== undefined,
      standAlone: (untilMs) => this.standAlone(untilMs, true),
      letGo: () => this.letGo(),
    })
    this.#onlyNode = new OnlyNode({
      raft: this.#raft,
      clock: this.#clock,
      standAlone: (untilMs) => void (this.#identityError === undefined && this.standAlone(untilMs)),
    })
    this.#members = new Members(this.#raft, options.fingerprint, identity)
    this.#forks = new Forks({
      raft: this.#raft,
      clock: this.#clock,
      log: this.#log,
      network: () => this.#network,
      pump: () => this.#pump(),
      changed: () => this.#changed(),
      unlistedDiffers: (id) => this.unlistedForks.record({ id, host: '' }),
    })
    this.unlistedForks = new UnlistedForks({
      raft: this.#raft,
      clock: this.#clock,
      log: this.#log,
      network: () => this.#network,
    })
    this.#snapshots = new Snapshots({
      role: identity.role,
      raft: this.#raft,
      storage,
      clock: this.#clock,
      pump: () => this.#pump(),
      log: this.#log,
      send: (message, payload) => this.#network.sendSnapshot(message, payload),
      keepLog: options.keepLog,
      failed: (error) => this.#fatal(error),
    })
    this.#proposals = new Proposals({
      raft: this.#raft,
      clock: this.#clock,
      pump: () => this.#pump(),
      forward: (to, request) => this.#network.request(to, request),
    })
    this.#reads = new Reads({
      raft: this.#raft,
      clock: this.#clock,
      pump: () => this.#pump(),
      request: (to, request) => this.#network.request(to, request),
    })
    this.#feed = new Feed({
      storage,
      clock: this.#clock,
      hooks: options.hooks,
      cached: (from, to, maxBytes) => this.#cache.range(from, to, maxBytes),
      failed: (error) => this.#fatal(error),
    })
  }

  /** Opens the network and starts participating in the cluster. */
  async start(connect: (parts: NetworkParts) => Network | Promise<Network>): Promise<void> {
    this.#network = await connect({
      join: this.#hooks.join,
      mayConnect: (id) =>
        this.#started && !this.#retired ? this.#members.mayConnect(id, this.#clock.now()) : undefined,
      handlers: {
        message: (message) => {
          if (message.type === 'pre-vote') this.#candidates.add(message.from)
          this.#step(message)
        },
        gossip: (from, data) => this.#hooks.gossip(from, data),
        request: (from, request) => this.#serve(from, request),
        snapshot: (from, message, sha256) => {
          if (this.#forks.isApart(from)) return undefined
          this.#step(message)
          return this.#snapshots.receive(from, message, sha256)
        },
        connected: (id) => {
          this.#forks.connected(id)
          this.unlistedForks.forget(id)
          this.#proposals.changed()
          this.#reads.changed()
          this.#membershipRejectedBy.delete(id)
          if (this.#members.certificateAccepted(id)) this.#changed()
        },
        reconnected: (id) => this.#forks.connected(id),
        disconnected: (id) => {
          this.#repairs.ended(id)
          this.#forks.disconnected(id)
        },
        certificateRejected: (id) => this.#certificateRejected(id),
        membershipRejected: (id) => {
          this.#membershipRejectedBy.add(id)
          this.unlistedForks.refusedBy(id)
        },
        compare: (id, host, report) => this.unlistedForks.serve(id, host, report),
        certificateMismatch: () => void this.#askForMembers(),
      },
    })
    this.#started = true
    this.#feed.committed(this.#storage.commitIndex)
    if (this.#members.replaced) return this.#retire()
    this.#network.setPeers(this.#members.peersToConnect(this.#clock.now()))
    this.#pump()
    if (this.#raft.isLogRestored) return
    watchCatchUp({
      raft: this.#raft,
      identity: this.#identity,
      clock: this.#clock,
      network: this.#network,
      candidates: this.#candidates,
      readIndex: () => this.readIndex(),
      isStopped: () => this.#stopping !== undefined || this.#retired,
      isForked: () => this.#forks.status !== undefined,
      repair: () => void this.#lostEntries(),
    })
  }

  get port(): number {
    return this.#network.port
  }
  /** Exposes the core to the simulator's checks, and to `open.ts` for the initial membership. */
  get core(): Raft {
    return this.#raft
  }

  // — the loop: step → persist → send → apply —

  #step(message: PeerMessage): void {
    if (this.#stopped || this.#retired) return
    const now = this.#clock.now()
    this.#checkLease(now)
    if (!this.#forks.admits(message, now)) return
    this.serveAlone.heard(message)
    this.#onlyNode.heard(message)
    this.#repairs.ended(message.from)
    if (message.type === 'claim' || message.type === 'claim-reply') {
      // A log that is being restored may not name the anchor yet, so a grant could conflict with the anchor's lease.
      const isIgnored = message.type === 'claim' && (this.#raft.inSoloPeriod(now) || !this.#raft.isLogRestored)
      if (!isIgnored && isValidClaim(message, this.#identity.id)) this.#claims.step(message, now)
    } else {
      if (message.type === 'vote-reply' && message.granted)
        this.#claims.voted(message.from, message.term, message.hasPromised === true)
      this.#raft.step(message, now)
    }
    this.#pump()
  }

  /** Processes all pending output of the core. Call after every input. */
  #pump(): void {
    if (this.#pumping) {
      this.#pumpAgain = true
      return
    }
    if (this.#stopped || this.#retired) return
    this.#pumping = true
    let changed = false
    do {
      this.#pumpAgain = false
      for (let ready = this.#raft.ready(); ready !== undefined; ready = this.#raft.ready()) {
        this.#take(ready)
        if (ready.change !== undefined) changed = true
      }
      this.#startWrite()
    } while (this.#pumpAgain)
    this.#updateClaims(this.#clock.now())
    if (this.#followMembership()) changed = true
    this.#pumping = false
    this.#forks.follow()
    this.#onlyNode.follow()
    this.#scheduleTick()
    if (this.#quorum.follow() || changed) this.#changed()
    else for (const watcher of this.#watchers) watcher()
  }

  #take(ready: Ready): void {
    const { append } = ready
    for (const entry of append) this.#cache.put(entry)
    const pending = this.#pending
    for (const message of ready.independent) this.#send(message)
    // Safety rule 7: while a term or vote is not yet durable, hold back every other message, as it may depend on them.
    const held = pending.hardState !== undefined || this.#writing?.hardState !== undefined
    if (held) this.#hold(ready.immediate)
    else for (const message of ready.immediate) this.#send(message)
    if (ready.hardState !== undefined) pending.hardState = ready.hardState
    const first = append[0]
    if (first !== undefined) {
      if (first.index <= this.#storage.lastIndex && pending.append.length === 0)
        this.#log('warn', 'the leader replaces entries that this node did not know to be committed', {
          from: first.index,
        })
      while (pending.append.length > 0 && pending.append.at(-1)!.index >= first.index) pending.append.pop()
      for (const entry of append) pending.append.push(entry)
    }
    if (ready.install !== undefined) {
      pending.install = ready.install
      pending.append = []
      this.#cache.clear()
    }
    this.#hold(ready.afterPersist)
    if (ready.reads.length > 0) this.#reads.decided(ready.reads)
    if (ready.committed !== undefined) {
      const { from, to } = ready.committed
      this.#proposals.committed(from, to)
      this.#feed.committed(to)
      this.#storeCommitLater()
      this.#snapshots.considerRequest()
    }
    // Deferred, because a leadership transfer feeds input to the core, which must not happen inside this loop.
    if (ready.transferWanted !== undefined)
      this.#clock.soon(() => void this.#transferAutomatically(ready.transferWanted!))
    if (ready.lostEntries) void this.#lostEntries()
    if (ready.change !== undefined) {
      const { role, term, leader } = ready.change
      this.#log('info', `${role} in term ${term}${leader === '' || role === 'leader' ? '' : ` of ${leader}`}`, {
        role,
        term,
        leader,
      })
      this.#proposals.changed()
      this.#reads.changed()
    }
  }

  /** Holds messages back until the pending batch is durable. */
  #hold(messages: readonly Message[]): void {
    const held = this.#pending.messages
    for (const message of messages) held.push(message)
    // Reached only in a long disk stall. Raft tolerates message loss, so drop the oldest.
    if (held.length > maxHeldMessages) held.splice(0, held.length - maxHeldMessages)
  }

  /** A node that restarts without a quorum applies entries only up to its stored commit index, and protects no others. */
  #storeCommitLater(): void {
    const index = this.#feed.commitIndex
    if (this.#commitTimer !== undefined) return
    const store = (): void => {
      this.#commitTimer = undefined
      this.#commitToStore = index
      this.#pump()
      if (this.#feed.commitIndex > index) this.#storeCommitLater()
    }
    this.#commitTimer = this.#clock.after(storeCommitMs, store, true)
  }

  #startWrite(): void {
    if (this.#writing !== undefined) return
    const batch = this.#pending
    const isCommitStored = this.#commitToStore <= this.#storage.commitIndex
    this.#commitToStore = 0
    if (batch.hardState === undefined && batch.append.length === 0 && batch.install === undefined && isCommitStored) {
      if (batch.messages.length === 0) return
      this.#pending = emptyBatch()
      for (const message of batch.messages) this.#send(message)
      return
    }
    this.#pending = emptyBatch()
    // The core's log now equals the stored log plus this batch, so its commit index can be stored with the batch.
    batch.commitIndex = this.#raft.commitIndex
    this.#writing = batch
    this.#persist(batch).catch((error: unknown) => this.#fatal(error as Error))
  }

  async #persist(batch: WriteBatch): Promise<void> {
    // Report a disk stall repeatedly while the write hangs, because the core forgets it after a time (safety rule 9).
    const endWatch = watchWrite(this.#world, diskStallMs, () => {
      this.#reportStorageFault('warn', clusterMessages.diskStalled({ limitMs: diskStallMs }))
      this.#raft.diskStalled(this.#clock.now())
      this.#pump()
    })
    const startedMs = this.#clock.now()
    let written = false
    try {
      written = await this.#write(batch)
    } finally {
      endWatch()
    }
    if (!written || this.#stopped) return
    const now = this.#clock.now()
    this.#lastWriteMs = now - startedMs
    this.#clearStorageFault()
    this.#checkLease(now)
    this.#writing = undefined
    for (const message of batch.messages) this.#send(message)
    if (batch.hardState !== undefined) this.#raft.hardStateStored(batch.hardState, now)
    const last = batch.append.at(-1)
    if (batch.install !== undefined) {
      this.#raft.installed(batch.install, now)
      this.#proposals.replaced(batch.install.index)
      this.#feed.committed(batch.install.index)
    }
    if (last !== undefined) this.#raft.persisted(last.index, last.term, now)
    this.#raft.diskRecovered()
    this.#cache.trim(this.#storage.lastIndex)
    this.#pump()
  }

  /** Retries until the batch is durable; nothing is acknowledged before. Returns false if the node stops first. */
  async #write(batch: WriteBatch): Promise<boolean> {
    for (let backoffMs = 25; ; backoffMs = Math.min(backoffMs * 2, maxWriteBackoffMs)) {
      try {
        if (batch.install === undefined) await this.#storage.write(batch)
        else await this.#snapshots.install(batch.install, batch.hardState)
        return true
      } catch (error) {
        if (this.#stopped) return false
        if (error instanceof StorageError) throw error
        this.#reportStorageFault('error', clusterMessages.logUnwritable({ cause: (error as Error).message }), {
          cause: causeOf(error),
        })
        this.#raft.diskStalled(this.#clock.now())
        this.#pump()
        await pause(this.#clock, backoffMs)
        if (this.#stopped) return false
      }
    }
  }

  #reportStorageFault(level: 'warn' | 'error', message: UserMessage, fields?: Record<string, unknown>): void {
    const before = this.#storageError?.text ?? ''
    // A write error takes precedence: a stall warning does not replace it.
    if (before === '' || level === 'error') this.#storageError = message
    const now = this.#clock.now()
    if (before === '' || level === 'error') this.#storageFaultState = level === 'error' ? 'failing' : 'stalled'
    if (before === '') this.#storageFaultSinceMs = now
    if (this.#storageError?.text !== before || now - this.#storageFaultLoggedMs >= storageFaultLogEveryMs) {
      this.#storageFaultLoggedMs = now
      this.#log(level, `${message.text}; trying on`, fields)
    }
    if (before === '') this.#changed()
  }

  #clearStorageFault(): void {
    if (this.#storageError === undefined) return
    this.#storageError = undefined
    this.#storageFaultLoggedMs = -Infinity
    this.#log('info', 'the log can be written again')
    this.#changed()
  }

  // — sending —

  #send(message: Message): void {
    if (this.#retired || this.#forks.isApart(message.to)) return
    if (message.type === 'vote-reply' && message.granted && this.#claims.hasPromised(message.to, this.#clock.now())) {
      this.#network.send({ ...message, hasPromised: true })
    } else if (message.type === 'snapshot') this.#snapshots.send(message)
    else if (message.type === 'append' && message.count > 0) this.#sendAppend(message)
    else this.#network.send(message)
  }

  #sendAppend(message: Extract<Message, { type: 'append' }>): void {
    const load = this.#loads.get(message.to)
    const from = message.prevIndex + 1
    const to = message.prevIndex + message.count
    const cached = load === undefined ? this.#cache.range(from, to, Infinity) : undefined
    if (cached?.length === message.count) {
      this.#network.send({ ...message, entries: cached })
      return
    }
    const queue = load ?? { waiting: 0, tail: Promise.resolve() }
    if (queue.waiting >= maxLoads) return
    queue.waiting += 1
    this.#loads.set(message.to, queue)
    queue.tail = queue.tail.then(async () => {
      const entries = this.#cache.range(from, to, Infinity) ?? (await this.#readForSending(from, to))
      queue.waiting -= 1
      if (queue.waiting === 0) this.#loads.delete(message.to)
      // Leadership may have changed during the read, and the entries may no longer belong to that term's log.
      const current =
        this.#raft.role === 'leader' && this.#raft.term === message.term && !this.#stopped && !this.#retired
      if (current && entries.length === message.count) this.#network.send({ ...message, entries })
    })
  }

  async #readForSending(from: number, to: number): Promise<Entry[]> {
    try {
      return await this.#storage.read(from, to, maxMessageBytes)
    } catch (error) {
      if (error instanceof StorageError) this.#fatal(error)
      return []
    }
  }

  // — snapshots and replay —

  wantsSnapshot(): boolean {
    return this.#snapshots.wanted(Math.min(this.#applied, this.#raft.commitIndex))
  }

  async storeSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const delivered = Math.min(this.#feed.delivered, this.#raft.commitIndex)
    if (index > delivered) throw new Error(`a snapshot at ${index}, but only ${delivered} entries were handed on`)
    await this.#snapshots.store(index, chunks)
  }

  async readLog(after: number): Promise<LogPage> {
    const raft = this.#raft
    const { lastIndex } = raft
    const cached = this.#cache.range(after + 1, lastIndex, maxMessageBytes)
    const entries = cached ?? (await this.#readForSending(after + 1, Math.min(lastIndex, raft.stableIndex)))
    // A new leader may have replaced the entries during the read.
    const isIntact = entries.every(({ index, term }) => raft.termAt(index) === term)
    return isIntact ? { ok: true, entries, termBefore: raft.termAt(after), lastIndex: raft.lastIndex } : { ok: false }
  }

  applied(index: number): void {
    this.#applied = Math.max(this.#applied, index)
  }

  replay(): Promise<void> {
    this.#applied = 0
    return this.#feed.replay()
  }

  // — time and lease —

  #scheduleTick(): void {
    const nextMs = Math.min(this.#raft.nextDeadline(), this.#claims.nextDeadline(), this.#lease?.untilMs ?? Infinity)
    const dueMs = Math.min(nextMs, this.#clock.now() + pauseCheckMs)
    if (dueMs >= this.#timerDueMs || this.#stopped || this.#retired || nextMs === Infinity) return
    this.#clock.cancel(this.#timer)
    this.#timerDueMs = dueMs
    this.#timer = this.#clock.after(Math.max(Math.ceil(dueMs - this.#clock.now()), 1), () => this.#timerFired())
  }

  #timerFired(): void {
    const now = this.#clock.now()
    const lateMs = now - this.#timerDueMs
    this.#timerDueMs = Infinity
    this.#checkLease(now)
    if (lateMs <= pauseThresholdMs) return this.#tick()
    if (lateMs > pauseCheckMs) this.#raft.resumed(now)
    // The process was paused. Defer the tick until the messages that arrived meanwhile have been read.
    if (this.#tickDeferred) return
    this.#tickDeferred = true
    this.#clock.soon(() => {
      this.#tickDeferred = false
      this.#tick()
    })
  }

  #tick(): void {
    if (this.#stopped || this.#retired) return
    this.#raft.tick(this.#clock.now())
    this.#pump()
  }

  /** Safety rule 6: reports an expired lease as lost. Called first whenever the process wakes up. */
  #checkLease(now: number): void {
    if (this.#lease === undefined || this.#lease.untilMs > now) return
    this.#lease = undefined
    this.#hooks.lease(null)
  }

  #publishLease(now: number): void {
    this.#checkLease(now)
    const lease = this.#leaseNow(now)
    const before = this.#lease
    if (lease === undefined) {
      this.#lease = undefined
      if (before !== undefined) this.#hooks.lease(null)
      return
    }
    // A sole voter's lease grows on every call, so report an extension only once it is a quarter heartbeat long.
    const isSame =
      before?.term === lease.term &&
      before.alone === lease.alone &&
      (before.names === lease.names ||
        (before.names !== undefined && lease.names?.symmetricDifference(before.names).size === 0))
    // Always report an earlier expiry, which can occur when per-resource leases replace the leader's lease.
    const gainedMs = lease.untilMs - (before?.untilMs ?? 0)
    if (isSame && gainedMs >= 0 && gainedMs < this.#raft.timing.heartbeatMs / 4) return
    this.#lease = lease
    this.#hooks.lease(lease)
  }

  /** The lease to report: the leader's lease on all resources, else that of `standAlone`, else per-resource ones. */
  #leaseNow(now: number): Lease | undefined {
    if (now < this.#raft.defersUntilMs) return undefined
    const lease = this.#leaseOfMajority(now)
    if (lease !== undefined && lease.names === undefined) return lease
    const alone = this.#raft.alone(now)
    return alone !== undefined && alone.term > this.#withheldTerm ? alone : lease
  }

  /** The leader's lease on all resources, or else a lease on those that the voters granted to this node. */
  #leaseOfMajority(now: number): Lease | undefined {
    const whole = this.#raft.lease(now)
    const lease = whole !== undefined && whole.term > this.#withheldTerm ? whole : undefined
    const held = this.#claims.held(lease?.untilMs ?? -Infinity, now)
    if (held === undefined) return lease
    if (held.names.size === 0 || this.#withheldTerm === Infinity) return undefined
    return { term: this.#raft.term, ...held }
  }

  /** Sends due lease requests, reports the current lease, and starts releasing resources that are no longer wanted. */
  #updateClaims(now: number): void {
    const { term, leader, membership, committedMembership: committed } = this.#raft
    this.#claims.follow({ term, leader, membership, committed }, now)
    this.#claims.tick(now)
    this.#publishLease(now)
    for (const message of this.#claims.take()) if (!this.#forks.isApart(message.to)) this.#network.send(message)
    if (this.#claims.closing.size > 0 && !this.#closing) void this.#releaseNames([...this.#claims.closing])
    if (this.#hooks.promised === undefined) return
    const promised = this.#claims.promised()
    if (!this.#grantReports.isDue(promised, leader === this.#identity.id, this.#raft.timing, now)) return
    // Deferred, because the hook may call `hold`, which must not happen inside this loop.
    this.#clock.soon(() => this.#hooks.promised?.(promised))
  }

  async #releaseNames(closings: readonly (readonly [name: string, which: number])[]): Promise<void> {
    this.#closing = true
    await this.#hooks.settled?.()
    this.#closing = false
    this.#claims.closed(closings)
    this.#pump()
  }

  hold(divided: boolean, names: readonly string[]): void {
    if (this.#stopped || this.#retired || this.#stopping !== undefined) return
    this.#claims.hold(divided, names, this.#clock.now())
    this.#pump()
  }

  // — proposals —

  propose(data: Uint8Array, priority: 'normal' | 'bulk'): Promise<ProposeResult> {
    return this.#submit({ type: 'propose', data, priority })
  }

  readIndex(): Promise<ReadIndexResult> {
    if (this.#stopped || this.#retired || this.#stopping !== undefined)
      return Promise.resolve({ ok: false, code: 'stopped', ...coded('detail', clusterMessages.stopping()) })
    return this.#reads.read()
  }

  addPeer(peer: Peer): Promise<ProposeResult> {
    return this.#submit({ type: 'add-peer', peer })
  }

  /** Asks the leader to record this member's addresses. */
  setAddress({ id, address, apiAddress }: Peer): Promise<ProposeResult> {
    return this.#submit({ type: 'set-address', id, address, apiAddress })
  }

  async removePeer(id: NodeId): Promise<ProposeResult> {
    // A leader hands over before its own removal, because a transfer is faster than an election timeout.
    if (id === this.#identity.id && this.#raft.role === 'leader') await this.transfer()
    return this.#submit({ type: 'remove-peer', id })
  }

  #submit(request: ProposalRequest): Promise<ProposeResult> {
    if (this.#stopped || this.#stopping !== undefined)
      return Promise.resolve(refusal('stopped', true, clusterMessages.stopping()))
    return this.#proposals.submit(request, true)
  }

  async #serve(from: NodeId, request: Request): Promise<unknown> {
    if (request.type === 'history') return this.#forks.serve(from, request.report)
    if (request.type === 'repair') this.#forks.forget(from)
    if (this.#forks.refuses(from, request)) return refusal('not-leader', true, clusterMessages.noLeader())
    // A non-member can still be connected: just after its removal, or if it connected while no leader was known.
    if (this.#raft.role === 'leader' && request.type !== 'repair' && find(this.#raft.membership, from) === undefined) {
      return refusal('invalid', true, clusterMessages.noLongerMember({ node: from }))
    }
    if (request.type === 'transfer') {
      if (this.#raft.role !== 'leader') return { ok: false, ...coded('detail', clusterMessages.leaderJustChanged()) }
      this.#log('info', `${from} asks to hand over${request.to === '' ? '' : ` to ${request.to}`}`)
      return this.#hooks.transferRequested(request.to, 'asked', request.what ?? '')
    }
    if (this.#stopped || this.#retired || this.#stopping !== undefined)
      return refusal('not-leader', true, clusterMessages.stopping())
    if (request.type === 'anchor' && request.stopping === true) {
      const reply = this.#quorum.peerStopping(from, this.#claims.isWhole)
      this.#pump()
      return reply
    }
    if (request.type === 'anchor')
      return { ...this.#quorum.serve(from, request.override), activity: this.serveAlone.activity }
    if (request.type === 'read-index') return this.#reads.serve()
    if (request.type === 'repair') return this.#repairs.serve(from, request.fingerprint)
    if (request.type === 'members') {
      const index = Math.min(Math.max(this.#raft.commitIndex, this.#storage.commitIndex), this.#storage.lastIndex)
      return {
        index,
        membership: this.#storage.membershipAt(index),
        isSenderVoter: isVoter(this.#raft.membership, from),
      }
    }
    if (request.type === 'remove-peer' && request.id === this.#identity.id && this.#raft.role === 'leader') {
      await this.transfer()
      return refusal('not-leader', true, clusterMessages.handedOver())
    }
    return this.#proposals.submit(request.type === 'set-address' ? { ...request, id: from } : request, false)
  }

  // — leadership transfer —

  async transfer(to?: NodeId): Promise<Outcome> {
    if (this.#transferring) return { ok: false, ...coded('detail', clusterMessages.handOverRunning()) }
    const { term } = this.#raft
    this.#transferring = true
    try {
      // Check the target before stopping VIP service, so that a refused transfer does not interrupt traffic.
      const target = await this.#transferTarget(to)
      if (!target.ok) return target
      if (!(await this.#couldWin(target.to))) {
        if (this.#raft.role !== 'leader' || this.#raft.term !== term)
          return { ok: false, ...coded('detail', clusterMessages.leaderChangedMeanwhile()) }
        return { ok: false, ...coded('detail', clusterMessages.cannotWin({ node: target.to })) }
      }
      // Stop serving only if the leader's lease covers all VIPs. Per-resource leases do not depend on who leads.
      if (this.#claims.isWhole) {
        if (this.#hooks.leaving !== undefined) {
          await this.#hooks.leaving()
          if (this.#raft.role !== 'leader' || this.#raft.term !== term)
            return { ok: false, ...coded('detail', clusterMessages.leaderChangedMeanwhile()) }
        }
        this.#withheldTerm = term
        this.#publishLease(this.#clock.now())
        try {
          await this.#hooks.closeFence()
        } catch (error) {
          // The transfer is abandoned, so publish the lease again unless this node is stopping.
          if (this.#withheldTerm === term && this.#stopping === undefined) this.#withheldTerm = -1
          return { ok: false, ...coded('detail', clusterMessages.fenceNotClosed({ cause: messageOf(error) })) }
        }
      }
      if (this.#raft.role !== 'leader' || this.#raft.term !== term)
        return { ok: false, ...coded('detail', clusterMessages.leaderChangedMeanwhile()) }
      const result = this.#raft.transfer(target.to, this.#clock.now())
      this.#pump()
      if (!result.ok) return result
      const { minElectionMs, maxElectionMs } = atLeastBalanced(this.#raft.timing)
      const taken = await this.#until(
        () => this.#raft.leader !== '' && this.#raft.leader !== this.#identity.id,
        minElectionMs + 2 * maxElectionMs,
      )
      if (taken) return { ok: true }
      return { ok: false, ...coded('detail', clusterMessages.takeOverTimeout({ node: result.to })) }
    } finally {
      this.#transferring = false
    }
  }

  /** A new leader first gives its peers time to acknowledge a heartbeat. */
  async #transferTarget(to: NodeId | undefined): Promise<TransferResult> {
    const raft = this.#raft
    const choose = (): TransferResult => raft.transferTarget(to, this.#clock.now())
    const waitMs = raft.newLeaderUntilMs - this.#clock.now()
    if (waitMs > 0) await this.#until(() => raft.role !== 'leader' || choose().ok, waitMs)
    return choose()
  }

  /** Tests whether `to` can win an election, so that the lease is not given up in vain (safety rule 9). */
  async #couldWin(to: NodeId): Promise<boolean> {
    const raft = this.#raft
    const { term } = raft
    const endMs = this.#clock.now() + probeMs
    const isOver = (): boolean => raft.role !== 'leader' || raft.term !== term
    const until = async (condition: () => boolean): Promise<boolean> =>
      (await this.#until(() => isOver() || condition(), endMs - this.#clock.now())) && !isOver()
    if (!(await until(() => raft.expireSoloLeases(endMs) <= this.#clock.now()))) return false
    // `raft.probe` appends a test entry, but returns undefined while an earlier one is uncommitted.
    let probe: Probe | undefined
    if (!(await until(() => (probe ??= raft.probe(this.#clock.now())) !== undefined))) return false
    this.#pump()
    return until(() => raft.couldWin(to, probe!))
  }

  async requestTransfer(to: NodeId | '', what = ''): Promise<Outcome> {
    const { leader } = this.#raft
    if (leader === this.#identity.id) return this.#hooks.transferRequested(to, 'asked', what)
    if (leader === '') return { ok: false, ...coded('detail', clusterMessages.noLeader()) }
    const reply = await this.#network.request(leader, { type: 'transfer', to, ...(what === '' ? {} : { what }) })
    if (reply === 'not-sent') return { ok: false, ...coded('detail', clusterMessages.leaderNotConnected({ leader })) }
    const { ok, detail, detailCoded } = (reply ?? {}) as Record<string, unknown>
    if (ok === true) return { ok }
    if (typeof detail === 'string') return { ok: false, ...received('detail', detail, detailCoded) }
    return { ok: false, ...coded('detail', clusterMessages.connectionLost({ leader })) }
  }

  prefer(preference: Preference): void {
    if (this.#stopped || this.#retired) return
    this.#preemptFailure = ''
    this.#raft.prefer(preference, this.#clock.now())
    this.#pump()
  }

  standAlone(untilMs: number, isOverride = false): boolean {
    if (this.#stopped || this.#retired || this.#stopping !== undefined) return false
    const now = this.#clock.now()
    this.#checkLease(now)
    if (now < this.#raft.defersUntilMs) return false
    // Refuse while the peer may still hold per-resource leases that this node granted.
    if (this.#lease?.alone !== true && this.#claims.hasPromised(this.#identity.id, now)) return false
    const isGranted = this.#membershipRejectedBy.size === 0 && this.#raft.standAlone(untilMs, now, isOverride)
    this.#pump()
    return isGranted
  }

  letGo(): void {
    this.#raft.letGo()
    this.#publishLease(this.#clock.now())
  }

  setDynamicQuorum(afterMs: number | undefined): void {
    if (this.#stopping === undefined) this.#raft.setDynamicQuorum(afterMs === undefined ? 'off' : { afterMs })
  }

  overrideAnchor(anchor: NodeId): Promise<Outcome> {
    return this.#quorum.override(anchor)
  }

  setTiming(profile: TimingProfile): void {
    if (this.#stopped || this.#retired) return
    this.#raft.setTiming(timingOf(profile), this.#clock.now())
    this.#pump()
  }

  /** Runs a leadership transfer that the core requested. The core retries, so a repeated failure is logged once. */
  async #transferAutomatically(to: NodeId): Promise<void> {
    if (this.#preempting || this.#transferring || this.#stopping !== undefined || this.#raft.role !== 'leader') return
    if (this.#stopped || this.#retired) return
    this.#preempting = true
    const why = this.#storageError === undefined ? 'preferred' : 'storage'
    const whom = why === 'preferred' ? `to the preferred node ${to}` : 'because of the disk'
    let failure = ''
    try {
      const result = await this.#hooks.transferRequested(to, why, '')
      if (!result.ok) failure = result.detail
    } catch (error) {
      failure = (error as Error).message
    } finally {
      this.#preempting = false
    }
    if (failure === '') this.#log('info', `handed over ${whom}`)
    else if (failure !== this.#preemptFailure) this.#log('warn', `not handed over ${whom}: ${failure}`)
    this.#preemptFailure = failure
  }

  /** Resolves with true once `condition` holds after an input to the core, or with false after the timeout. */
  async #until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    if (condition()) return true
    const { promise, resolve } = Promise.withResolvers<boolean>()
    const watcher = () => condition() && resolve(true)
    this.#watchers.add(watcher)
    const timer = this.#clock.after(timeoutMs, () => resolve(condition()))
    const result = await promise
    this.#clock.cancel(timer)
    this.#watchers.delete(watcher)
    return result
  }

  // — membership and status —

  #followMembership(): boolean {
    const change = this.#members.follow(this.#clock.now())
    if (change === undefined) return false
    if (change.own === 'removed') this.#log('warn', 'this node was removed from the cluster')
    if (change.own === 'replaced') {
      this.#retire()
      return true
    }
    const reach = () =>
      this.#stopped || this.#retired || this.#network.setPeers(this.#members.peersToConnect(this.#clock.now()))
    reach()
    // Disconnect removed members when their grace period ends.
    this.#clock.after(leavingMs + 10, reach, true)
    return true
  }

  /** Stops participating: this node's name now belongs to another machine, and peers must not confuse the two. */
  #retire(): void {
    this.#retired = true
    this.#log('error', `this node takes no part any more: ${this.#identityError?.text}`)
    this.#withheldTerm = Infinity
    if (this.#lease !== undefined) this.#hooks.lease(null)
    this.#lease = undefined
    this.#clock.cancel(this.#timer)
    this.#proposals.stop()
    this.#reads.stop()
    this.#network.setPeers([])
  }

  #certificateRejected(by: NodeId): void {
    this.unlistedForks.refusedBy(by)
    const before = this.#identityError?.text
    if (!this.#members.certificateRejected(by) || this.#identityError?.text === before) return
    this.#log('error', `this node cannot take part: ${this.#identityError?.text}`)
    this.#changed()
  }

  /** Asks peers for their membership after a certificate mismatch, because the local log may be out of date. */
  async #askForMembers(): Promise<void> {
    const now = this.#clock.now()
    if (this.#raft.leader !== '' || this.#retired || now - this.#askedForMembersMs < askForMembersEveryMs) return
    this.#askedForMembersMs = now
    const connected = this.#members
      .peersToConnect(now)
      .filter(({ id }) => id !== this.#identity.id && this.#network.connected(id))
    await Promise.all(
      connected.map(async ({ id }) => {
        const reply = await this.#network.request(id, { type: 'members' })
        const { index, membership } = (typeof reply === 'object' && reply !== null ? reply : {}) as {
          index?: unknown
          membership?: unknown
        }
        if (!Number.isSafeInteger(index) || !isMembership(membership) || this.#stopped || this.#retired) return
        if (!this.#members.recordReported(index as number, membership)) return
        this.#log('info', `${id} knows of newer members than this node's log`, { index })
        this.#network.setPeers(this.#members.peersToConnect(this.#clock.now()))
      }),
    )
  }

  get #identityError(): UserMessage | undefined {
    const { id } = this.#identity
    if (this.#retired) return clusterMessages.otherCertificate({ node: id })
    const { rejectingVoters } = this.#members
    return rejectingVoters.length === 0
      ? undefined
      : clusterMessages.certificateRefused({ peers: rejectingVoters, node: id })
  }

  #changed(): void {
    for (const watcher of this.#watchers) watcher()
    this.#hooks.changed(this.status())
  }

  status(): ConsensusStatus {
    const now = this.#clock.now()
    const raft = this.#raft
    const { id, role: nodeRole, clusterId } = this.#identity
    const { membership } = raft
    const identityError = this.#identityError
    const quorum = this.#quorum.status
    const fork = this.#forks.status
    const unlistedForks = this.unlistedForks.status
    const peers = [...membership.voters, ...membership.learners]
      .filter((peer) => peer.id !== id)
      .map((peer): PeerStatus => {
        const heardMs = this.#network.lastHeardMs(peer.id)
        return {
          peer,
          voter: membership.voters.includes(peer),
          connected: this.#network.connected(peer.id),
          ...(this.#repairs.has(peer.id) && { repairing: true }),
          lastHeardAgoMs: heardMs === undefined ? null : Math.max(now - heardMs, 0),
          ...(this.#network.hasStopped?.(peer.id) === true && { hasStopped: true }),
          paths: this.#network.paths?.(peer.id) ?? [],
          matchIndex: raft.progress(peer.id)?.matchIndex ?? null,
          protocol: this.#network.protocol?.(peer.id) ?? null,
          versions: this.#network.announced?.(peer.id) ?? null,
        }
      })
    return {
      id,
      nodeRole,
      clusterId,
      role: raft.role,
      term: raft.term,
      leader: raft.leader,
      commitIndex: Math.max(raft.commitIndex, this.#feed.commitIndex),
      lastIndex: raft.lastIndex,
      firstIndex: raft.firstIndex,
      snapshotIndex: raft.snapshotIndex,
      leaseRemainingMs: this.#lease === undefined ? 0 : Math.max(this.#lease.untilMs - now, 0),
      peers,
      membership,
      timing: raft.timing,
      ...(this.#lease?.alone === true ? { alone: true } : {}),
      ...(raft.anchorsOnStop ? { anchorsOnStop: true } : {}),
      ...(quorum === undefined ? {} : { quorum }),
      ...(fork === undefined ? {} : { fork }),
      ...(unlistedForks.length > 0 && { unlistedForks }),
      ...(this.#network.versions === undefined ? {} : { versions: this.#network.versions }),
      ...(this.#network.unknownFrames === undefined ? {} : { unknownFrames: this.#network.unknownFrames }),
      ...(this.#storageError === undefined
        ? {}
        : {
            ...coded('storageError', this.#storageError),
            storage: { state: this.#storageFaultState, forMs: now - this.#storageFaultSinceMs },
          }),
      ...(this.#lastWriteMs >= slowDiskMs && { slowWriteMs: Math.round(this.#lastWriteMs) }),
      ...(identityError === undefined ? {} : coded('identityError', identityError)),
    }
  }

  // — gossip and shutdown —

  gossip(data: Uint8Array): void {
    if (this.#stopped) return
    if (data.length > maxGossipBytes) this.#log('warn', `gossip of ${data.length} bytes is too large and was not sent`)
    else this.#network.gossip(data)
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop()
    return this.#stopping
  }

  async #stop(): Promise<void> {
    this.#claims.leave(this.#clock.now())
    this.#pump()
    if (this.#raft.role === 'leader' && !this.#transferring && !this.#retired) {
      const result = await Promise.race([this.transfer(), pause(this.#clock, stopTransferMs).then(() => undefined)])
      if (result?.ok !== true)
        this.#log('info', `stopping without a hand-over: ${result?.detail ?? 'it took too long'}`)
    }
    // Stay until the new leader commits an entry of its term, which it may need for a lease. Without this node's
    // acknowledgement it would have to wait for the slowest voter.
    if (this.#raft.role === 'follower' && this.#raft.leader !== '') {
      await this.#until(
        () => this.#raft.termAt(this.#raft.commitIndex) === this.#raft.term,
        atLeastBalanced(this.#raft.timing).minElectionMs,
      )
    }
    this.#withheldTerm = this.#raft.term
    this.#publishLease(this.#clock.now())
    await this.#hooks
      .closeFence()
      .catch((error: unknown) => this.#log('error', `the fence did not close: ${(error as Error).message}`))
    if (!this.#retired) await this.#quorum.leave(this.#claims.promised().size > 0)
    this.#proposals.stop()
    this.#reads.stop()
    // Yield once, so that the replies to forwarded requests are sent before the network closes.
    await pause(this.#clock, 0)
    await this.#end(false)
  }

  async abort(): Promise<void> {
    this.#stopping ??= Promise.resolve()
    const ended = this.#end(true)
    this.#proposals.stop()
    this.#reads.stop()
    await ended
  }

  async #end(abruptly: boolean): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    this.#clock.cancel(this.#timer)
    if (this.#lease !== undefined) this.#hooks.lease(null)
    this.#lease = undefined
    this.#feed.stop()
    this.#forks.stop()
    this.#onlyNode.stop()
    this.#snapshots.stop()
    await this.#network.close(abruptly)
    await this.#storage.close()
    await this.#ended?.()
  }

  /** Marks the log for repair and crashes the process, after the core has found acknowledged entries missing. */
  async #lostEntries(): Promise<void> {
    const error = new StorageError(
      'entries that this node has acknowledged are not in its log any more: the disk was put back to an earlier state, or did not keep what it had confirmed',
    )
    try {
      await this.#demandRepair?.(error.message)
    } catch (failure) {
      // Safe even without the repair marker: after the restart, the leader's heartbeat reveals the lost entries again.
      this.#log('error', `the repair could not be written down: ${(failure as Error).message}`)
    }
    this.#fatal(error)
  }

  /** Drops the lease and crashes the process, after a broken invariant or an unreadable log. */
  #fatal(error: Error): void {
    if (this.#stopped) return
    this.#log('error', `consensus cannot go on: ${error.message}`)
    if (this.#lease !== undefined) this.#hooks.lease(null)
    this.#lease = undefined
    this.#withheldTerm = Infinity
    this.#world.crash(error)
  }
}

function causeOf(error: unknown): string {
  const { cause } = error as { cause?: { message?: string } }
  return cause?.message ?? ''
}
