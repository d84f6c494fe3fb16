/**
 * The heart: composition root of the parent process. Consensus and VIPs, nothing else, so that nothing large can delay
 * a heartbeat or a lease renewal. It starts the child (`main.ts`), feeds it committed entries, and when the child dies
 * or is not fit to serve it gives the VIPs up on purpose (fence first) and hands leadership over. A witness is a heart
 * without a child.
 */
import { spawn, type ChildProcess } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { getPriority, setPriority } from 'node:os'
import { fileURLToPath } from 'node:url'
import type { Entry, NodeId, SnapshotMeta, TimingProfile } from '../consensus/core/types.ts'
import type {
  Consensus,
  ConsensusHooks,
  JoinRequest,
  JoinResponse,
  ProposeResult,
} from '../consensus/contract/consensus.ts'
import { openConsensus } from '../consensus/open.ts'
import { loadIdentity } from '../consensus/identity/identity.ts'
import { maxProductLength, spokenProtocols } from '../consensus/contract/versions.ts'
import type { VipManager, VipSpec, VipStatus } from '../vip/kernel/types.ts'
import { anchorDelayMs } from './failover/dynamic-quorum.ts'
import { drainText, waitForDrains } from './failover/draining.ts'
import { Liveness, readiness, StatusReports, type Readiness } from './failover/readiness.ts'
import type { Groups } from './failover/groups.ts'
import { environmentOfChild } from './heart/settings.ts'
import { Degradation } from './failover/degradation.ts'
import { endLeftoverChildren } from './heart/leftover.ts'
import {
  aliveEveryMs,
  isToHeart,
  Link,
  type HeartStatus,
  type LinkResult,
  type ToChild,
  type ToHeart,
} from './ipc/link.ts'
import { affordable, cutOff, Isolated, reached } from './failover/networks.ts'
import { createLog, type Log } from './observe/log.ts'
import { droppedLogLines, stderrSink } from './observe/log-sink.ts'
import { ChunkQueue } from './ipc/snapshot-transfer.ts'
import { probeWrite, StorageWatch } from './storage/watch.ts'
import { supervise, type Supervision } from './heart/systemd.ts'
import type { Survivor } from './failover/survivor.ts'
import { dies, sentinelDescriptor } from './proxy/worker/parent-death.ts'
import { commandLevel } from './state/level.ts'
import { version } from './support/version.ts'

export interface HeartOptions {
  readonly directory: string
  /** host:port for consensus; default: from the identity. */
  readonly listen?: string
  /** host:port for the API; default: from the identity. */
  readonly api?: string
  /** Proxy worker threads; default: one per core. */
  readonly workers?: number
  /** Stop when standard input ends: the starter has gone. */
  readonly stopOnStdinEnd?: boolean
}

/** Restart delays of a child that keeps dying, milliseconds: as soon as it has been handed over, then slower. */
const restartDelaysMs = [100, 250, 500, 1000, 2000, 5000]
/** A child that lived this long has proven itself: the delays start anew. */
const provenMs = 30_000
const statusEveryMs = 250
/** Lines of the log that are kept for the next child, and the longest that one is told, characters. */
const maxKeptLines = 100
const maxToldLine = 4096
const fitGossipEveryMs = 500
/** After a hand-over because a network is dead here that came to nothing. */
const cutOffAgainMs = 3000
/** A node that serves, if not well, goes on for this long after a hand-over that came to nothing. */
const handOverAgainMs = 3000
/** First byte of a gossip message: for the peers' children, or for the hearts themselves. */
const gossipForChild = 0
const gossipForHeart = 1
/** Where the leader wants each group of VIPs. */
const gossipForGroups = 2
/** Connections that the next holder relays to a draining node. */
const gossipForDrains = 3
/** The state of a member's storage. */
const gossipForStorage = 8
/** A snapshot that could not be stored (a full disk) is tried again after this time. */
const snapshotRetryMs = 10_000
/** How long a hand-over waits for requests under way. */
const finishMs = 200
/** How long a drained child may take to end before it is killed. */
const childStopMs = 8000

type GroupsMessage = Extract<ToHeart, { type: 'groups' }>
type JoinAnswer =
  | { readonly ok: true; readonly response: JoinResponse }
  | { readonly ok: false; readonly error: string }

/**
 * Runs until stopped by SIGTERM or SIGINT; then ends the process. Rejects with a clear error when the node cannot start
 * (damaged files, an address in use, a second heart for the same directory); then nothing of it keeps the process alive.
 */
export async function runHeart(options: HeartOptions): Promise<void> {
  const heart = new Heart(options)
  await heart.start()
}

/** Of the heart, as `nice` counts. */
const heartPriority = -15

/** Best effort: an unprivileged process keeps its place and still works. */
function raisePriority(log: Log): void {
  try {
    setPriority(0, heartPriority)
    // On Linux that is this thread alone. What writes the log were started before it; each vote and each commit waits for them.
    for (const thread of readdirSync('/proc/self/task')) {
      if (readFileSync(`/proc/self/task/${thread}/comm`, 'utf8').startsWith('libuv-worker'))
        setPriority(Number(thread), heartPriority)
    }
  } catch {
    log('debug', 'priority not raised: not permitted')
  }
  try {
    // Where the kernel shares the processors out among sessions (sched(7), autogroup), a priority counts within its session only:
    // without this the heart waits its turn among all others, by hundreds of milliseconds on a busy machine. Not in a session
    // that is somebody else's, such as a terminal's.
    const session = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ')[3]
    if (session === String(process.pid)) writeFileSync('/proc/self/autogroup', String(heartPriority))
  } catch {
    log('debug', 'priority among sessions not raised: not permitted, or there is none')
  }
  try {
    writeFileSync('/proc/self/oom_score_adj', '-900')
  } catch {
    log('debug', 'out-of-memory protection not set: not permitted')
  }
}

/** The child must be neither as urgent nor as protected as the heart. */
function lowerChild(pid: number): void {
  try {
    setPriority(pid, 0)
    writeFileSync(`/proc/${pid}/oom_score_adj`, '0')
  } catch {
    // It has ended already, or nothing was raised to begin with.
  }
}

class Heart {
  readonly #options: HeartOptions
  readonly #log: Log
  #consensus!: Consensus
  #vips: VipManager | undefined
  /** Loaded when a node starts; a witness does without. */
  #optional!: typeof import('./heart/optional.ts')
  /** Once there have been groups of VIPs. */
  #groups: Groups | undefined
  /** Once `failover.pair` has been on. */
  #survivor: Survivor | undefined
  #pairWanted: Extract<ToHeart, { type: 'pair' }> | undefined
  #vipSpecs: readonly VipSpec[] = []
  #configuring: Promise<void> = Promise.resolve()
  #self: NodeId = ''
  #witness = false

  /** The newest lines of the log: the last ones before a child ended may not have reached it, and they say why it did. */
  readonly #lines: string[] = []
  #child: ChildProcess | undefined
  #link: Link<ToHeart, ToChild> | undefined
  #childStartedMs = 0
  #restarts = 0
  #restartTimer: NodeJS.Timeout | undefined
  /** The child has been given everything up to its start, so that live entries may flow. */
  #feeding = false
  /** What the configuration says; undefined until the child has read it. */
  #timingWanted: TimingProfile | undefined
  #timing: TimingProfile = 'balanced'
  /** Undefined until the child has read it from the configuration. */
  #wantsDynamicQuorum: boolean | undefined
  readonly #liveness = new Liveness()
  #fit = false
  readonly #impairment = new Degradation()
  readonly #storage = new StorageWatch({
    probe: () => probeWrite(this.#options.directory),
    logFault: () => this.#consensus.status().storage,
    gossip: (data) => this.#consensus.gossip(tagged(gossipForStorage, data)),
    now: () => performance.now(),
  })
  /** As it was last said to the others. */
  #impaired = ''
  /** From the first document with groups on. */
  #groupsWanted: GroupsMessage | undefined
  #vipInterfaces: ReadonlySet<string> = new Set()
  /** One of these, on which this node reaches none of the others although it does over another one. */
  #cutOff = ''
  /** On how many of them it reaches another member. */
  #reached = 0
  readonly #isolated = new Isolated()
  #cutOffAgainMs = -Infinity
  #drainTimeoutMs = 0
  #stopRequested = false
  #stopping = false
  #supervision: Supervision | undefined
  /** It begins anew without the other one of a pair. */
  #goingOn = false

  #nextId = 1
  readonly #waiting = new Map<number, (answer: { error: string } | JoinAnswer) => void>()
  #snapshot: { id: number; chunks: ChunkQueue } | undefined
  #snapshotNotBeforeMs = -Infinity
  readonly #reports = new StatusReports(4 * fitGossipEveryMs)
  /** The preference that consensus was last told, as text. */
  #preference = ''
  #preemptDelayMs = 0
  /** Of the term in which an operator handed over from this preferred node: it does not ask to lead again until it does; else -1. */
  #standsBackTerm = -1
  #handOverTimer: NodeJS.Timeout | undefined
  #handingOver = false
  #handOverFailedMs = -Infinity
  #statusQueued = false
  #loopGapMs = 0
  /** Longest gap of each tick of the last minute. */
  readonly #loopGaps: number[] = []

  constructor(options: HeartOptions) {
    this.#options = options
    this.#log = createLog('heart', { also: (line) => this.#tellLine(line) })
  }

  async start(): Promise<void> {
    raisePriority(this.#log)
    this.#supervision = await supervise(this.#log)
    const identity = loadIdentity(this.#options.directory)
    this.#self = identity.id
    this.#witness = identity.role === 'witness'
    this.#watchSignals()
    this.#watchLoop()
    if (!this.#witness) {
      // A witness is small: it does without what it never uses.
      const [{ createVipManager }, { prepareKernel }] = await Promise.all([
        import('../vip/manager.ts'),
        import('../vip/prepare.ts'),
      ])
      this.#vips = createVipManager({
        log: this.#log,
        listenChange: (addresses) => this.#hold(addresses),
        sendDrainMessage: (data) => this.#consensus?.gossip(tagged(gossipForDrains, data)),
      })
      this.#vips.onChange((status) => this.#vipsChanged(status))
      prepareKernel()
      this.#optional = await import('./heart/optional.ts')
    }
    this.#watchStarter()
    this.#consensus = await openConsensus({
      directory: this.#options.directory,
      ...(this.#options.listen === undefined ? {} : { listen: this.#options.listen }),
      versions: { protocol: spokenProtocols, commandLevel, product: version.slice(0, maxProductLength) },
      hooks: this.#hooks(),
      log: this.#log,
    })
    this.#log('info', `${this.#witness ? 'witness' : 'node'} ${this.#self} is up`)
    if (!this.#witness) {
      const left = endLeftoverChildren(this.#options.directory)
      if (left.length > 0) this.#log('warn', `ended what an earlier heart had left behind: ${left.join(', ')}`)
      this.#startChild()
    }
    setInterval(() => this.#queueStatus(), statusEveryMs).unref()
    setInterval(() => this.#everyTick(), fitGossipEveryMs).unref()
    setInterval(() => this.#watchChild(), aliveEveryMs).unref()
    const { keepWorkingSetSmall } = await import('./heart/working-set.ts')
    keepWorkingSetSmall(this.#witness ? 'witness' : 'node')
    const { lockCode } = await import('./storage/locked-code.ts')
    void lockCode('touched', this.#log)
    this.#supervision.ready(() => this.#vips?.works() ?? true)
  }

  #hooks(): ConsensusHooks {
    return {
      committed: (entries) => this.#committed(entries),
      restore: (meta, chunks) => this.#restore(meta, chunks),
      // Names are addresses here: those of VIPs may change hands before a new lease arrives.
      lease: (lease) => this.#vips?.lease(lease === null ? null : { ...lease, only: lease.names }),
      settled: () => this.#vips?.settled() ?? Promise.resolve(),
      promised: (holders) => this.#groups?.promised(holders),
      leaving: () => this.#finishRequests(),
      closeFence: () => this.#vips?.close() ?? Promise.resolve(),
      transferRequested: (to, why, group) =>
        why === 'asked'
          ? this.#handOver(to, group)
          : why === 'storage'
            ? this.#leaveBadDisk()
            : this.#handToPreferred(to),
      changed: ({ role, term, leader }) => {
        this.#groups?.follow(leader, term)
        // It leads again, by whatever way: the operator's word has had its time.
        if (role === 'leader' && term > this.#standsBackTerm) this.#standsBackTerm = -1
        // Not here: it is in the middle of telling this.
        if (role === 'leader') setImmediate(() => this.#leaveIfUnfit())
        this.#queueStatus()
      },
      gossip: (from, data) => this.#gossiped(from, data),
      ...(this.#witness ? {} : { join: (request: JoinRequest) => this.#join(request) }),
    }
  }

  /** The child keeps the log for who asks. */
  #tellLine(line: string): void {
    if (this.#witness || line.length > maxToldLine) return
    if (this.#lines.push(line) > maxKeptLines) this.#lines.shift()
    if (this.#link !== undefined && !this.#link.full) this.#link.send({ type: 'log', line, again: false })
  }

  // — feeding the child —

  async #committed(entries: readonly Entry[]): Promise<void> {
    const link = this.#link
    if (link === undefined || !this.#feeding) return
    if (!link.send({ type: 'entries', entries })) await link.drained()
  }

  async #restore(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const link = this.#link
    if (link === undefined || !this.#feeding) return
    link.send({ type: 'restore-begin', meta })
    for await (const data of chunks) if (!link.send({ type: 'restore-chunk', data })) await link.drained()
    link.send({ type: 'restore-end' })
  }

  #startChild(): void {
    if (this.#stopping) return
    // Starting a program from a stalled disk would block this process, and the others need its acknowledgements.
    if (this.#storage.own?.state === 'stalled') {
      this.#restartTimer = setTimeout(() => this.#startChild(), fitGossipEveryMs)
      return
    }
    const api = this.#options.api
    const args = [
      fileURLToPath(new URL('./main.ts', import.meta.url)),
      '--dir',
      this.#options.directory,
      '--sentinel',
      String(sentinelDescriptor),
    ]
    if (api !== undefined) args.push('--api', api)
    if (this.#options.workers !== undefined) args.push('--workers', String(this.#options.workers))
    const child = spawn(process.execPath, ['--disable-warning=ExperimentalWarning', ...args], {
      stdio: ['ignore', 'inherit', 'inherit', 'pipe', 'pipe'],
      env: environmentOfChild(),
    })
    this.#child = child
    this.#childStartedMs = performance.now()
    if (child.pid !== undefined) lowerChild(child.pid)
    const [pipe, sentinel] = [child.stdio?.[3], child.stdio?.[sentinelDescriptor]]
    if (!(pipe instanceof Socket) || !(sentinel instanceof Socket)) {
      // No descriptor is left for them.
      this.#child = undefined
      child.on('error', (error) => this.#log('error', `the child could not be started: ${error.message}`))
      this.#restartTimer = setTimeout(() => this.#startChild(), restartDelaysMs.at(-1))
      return
    }
    const link = new Link<ToHeart, ToChild>(
      pipe,
      (message) => this.#received(link, message),
      () => this.#childGone(link, child),
    )
    this.#link = link
    for (const line of this.#lines) link.send({ type: 'log', line, again: true })
    this.#liveness.started()
    sentinel
      .on('error', () => undefined)
      .on('close', () => {
        if (child.pid !== undefined)
          void dies(child.pid, () => this.#link === link).then((is) => is && this.#childGone(link, child))
      })
      .resume()
    child.on('error', (error) => {
      this.#log('error', `the child could not be started: ${error.message}`)
      this.#childGone(link, child)
    })
    child.on('exit', (code, signal) => {
      if (!this.#stopping) this.#log('error', 'the child ended', { code, signal, child: child.pid })
      this.#childGone(link, child)
    })
    this.#feeding = true
    void this.#consensus.replay().then(() => {
      if (this.#link === link) link.send({ type: 'caught-up', index: this.#consensus.status().commitIndex })
    })
  }

  /** Called by whichever is seen first, the sentinel's end, the pipe's or the exit; the fence closes before anything else is done. */
  #childGone(link: Link<ToHeart, ToChild>, child: ChildProcess): void {
    if (this.#link !== link) return
    this.#setFit(false, 'the child process has ended')
    this.#impairment.child('')
    this.#impairment.leaving = false
    this.#link = undefined
    this.#feeding = false
    this.#child = undefined
    link.close()
    // A child that lost its pipe but lives on would go on listening: end it for certain.
    child.kill('SIGKILL')
    for (const answer of this.#waiting.values()) answer({ ok: false, error: 'the child process has ended' })
    this.#waiting.clear()
    this.#snapshot?.chunks.end(new Error('the child process has ended'))
    this.#snapshot = undefined
    if (this.#stopping) return
    if (performance.now() - this.#childStartedMs > provenMs) this.#restarts = 0
    const delayMs = restartDelaysMs[Math.min(this.#restarts, restartDelaysMs.length - 1)]!
    this.#restarts++
    const restart = (): void => {
      if (!this.#stopping) this.#restartTimer = setTimeout(() => this.#startChild(), delayMs)
    }
    // Until the last of its threads has ended it has its sockets, and the kernel gives it a share of the connections.
    if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) restart()
    else child.once('exit', restart)
  }

  /** A hanging child is ended like a dead one: fence first, hand over, start a new one. */
  #watchChild(): void {
    const child = this.#child
    if (child === undefined || this.#stopping) return
    if (this.#liveness.suspect) this.#storage.probe()
    const peer = this.#fitPeer()
    const canHandOver = peer !== undefined && this.#storage.of(peer) === undefined
    // The child may be waiting for the disk while its workers serve, and no new one could start.
    if (!canHandOver && this.#storage.own?.state === 'stalled') return this.#liveness.excuse()
    const reason = this.#liveness.turn(canHandOver)
    if (reason === '') return
    this.#log('error', `the child hangs: ending it, ${reason}`, { child: child.pid })
    this.#liveness.started()
    this.#setFit(false, 'the child process hangs')
    child.kill('SIGKILL')
  }

  #received(link: Link<ToHeart, ToChild>, message: ToHeart): void {
    if (this.#link !== link) return
    if (!isToHeart(message)) {
      this.#log('error', 'the child sent what is no message: ending it', { child: this.#child?.pid })
      link.close()
      return
    }
    this.#liveness.spoke()
    switch (message.type) {
      case 'alive':
        break
      case 'up':
        this.#liveness.cameUp()
        break
      case 'propose':
        this.#answer(link, message.id, this.#consensus.propose(message.data, message.priority))
        break
      case 'applied':
        this.#consensus.applied(message.index)
        this.#considerSnapshot(link)
        break
      case 'read-index':
        this.#answer(link, message.id, this.#consensus.readIndex())
        break
      case 'fit':
        this.#setFit(message.fit, message.reason)
        break
      case 'impaired':
        this.#impairment.child(message.reason)
        this.#considerImpairment()
        break
      case 'leaving':
        this.#impairment.leaving = message.leaving
        this.#considerImpairment()
        break
      case 'groups':
        if (this.#groupsWanted !== undefined || message.groups.length > 0) this.#groupsWanted = message
        break
      case 'vips': {
        this.#impairment.configured(JSON.stringify(message.vips))
        this.#vipInterfaces = new Set(message.vips.map((vip) => vip.interface))
        this.#vipSpecs = message.vips
        this.#survivor?.carry(message.vips)
        const wanted = this.#groupsWanted
        const configured =
          wanted === undefined
            ? this.#vips?.configure(message.vips)
            : this.#configuring.then(() => this.#configure(message.vips, wanted))
        this.#configuring = (configured ?? Promise.resolve()).catch((error: Error) =>
          this.#log('error', `VIPs: ${error.message}`),
        )
        break
      }
      case 'prefer': {
        const { preferred, preempt, preemptDelayMs } = message
        const preference = JSON.stringify([preferred, preempt, preemptDelayMs])
        // A new child says the same again.
        if (preference === this.#preference) break
        this.#preference = preference
        this.#preemptDelayMs = preemptDelayMs
        this.#standsBackTerm = -1
        this.#consensus.prefer({ preferred, preempt, preemptDelayMs })
        break
      }
      case 'timing':
        this.#timingWanted = message.profile
        this.#considerTiming()
        break
      case 'dynamic-quorum':
        this.#wantsDynamicQuorum = message.wanted
        this.#considerDynamicQuorum()
        break
      case 'drain-timeout':
        this.#drainTimeoutMs = message.timeoutMs
        break
      case 'pair':
        this.#pairWanted = message
        void this.#considerPair()
        break
      case 'snapshot-begin':
        if (this.#snapshot?.id === message.id) this.#storeSnapshot(link, this.#snapshot, message.index)
        break
      case 'snapshot-chunk':
        if (this.#snapshot?.id === message.id) this.#snapshot.chunks.push(message.data)
        break
      case 'snapshot-end':
        if (this.#snapshot?.id === message.id) this.#snapshot.chunks.end()
        break
      case 'gossip':
        this.#consensus.gossip(tagged(gossipForChild, message.data))
        break
      case 'transfer':
        this.#answer(link, message.id, this.#handOver(message.to, message.group ?? ''))
        break
      case 'add-peer':
        this.#answer(link, message.id, this.#consensus.addPeer(message.peer))
        break
      case 'remove-peer':
        this.#answer(link, message.id, this.#consensus.removePeer(message.peerId))
        break
      case 'go-on-alone':
        this.#answer(link, message.id, this.#goOnAlone(message.command))
        break
      case 'override-anchor':
        this.#answer(link, message.id, this.#consensus.overrideAnchor(message.anchor))
        break
      case 'listening':
        this.#resolve(message.id, { error: message.error })
        break
      case 'finished':
        this.#resolve(message.id, { error: '' })
        break
      case 'join-reply':
        this.#resolve(message.id, message.result)
        break
    }
  }

  #answer(link: Link<ToHeart, ToChild>, id: number, result: Promise<LinkResult>): void {
    void result
      .catch((error: Error): ProposeResult => ({ ok: false, code: 'lost', retrySafe: false, detail: error.message }))
      .then((answer) => link.send({ type: 'reply', id, result: answer }))
  }

  #resolve(id: number, answer: { error: string } | JoinAnswer): void {
    this.#waiting.get(id)?.(answer)
    this.#waiting.delete(id)
  }

  // — snapshots: only the child knows the state, only the heart owns the disk —

  #considerSnapshot(link: Link<ToHeart, ToChild>): void {
    if (
      this.#snapshot !== undefined ||
      performance.now() < this.#snapshotNotBeforeMs ||
      !this.#consensus.wantsSnapshot()
    )
      return
    const id = this.#nextId++
    this.#snapshot = { id, chunks: new ChunkQueue(() => link.send({ type: 'snapshot-credit', id, ok: true })) }
    link.send({ type: 'take-snapshot', id })
  }

  #storeSnapshot(link: Link<ToHeart, ToChild>, snapshot: { id: number; chunks: ChunkQueue }, index: number): void {
    void this.#consensus
      .storeSnapshot(index, snapshot.chunks)
      .catch((error: Error) => {
        this.#log('warn', `snapshot not stored: ${error.message}`)
        this.#snapshotNotBeforeMs = performance.now() + snapshotRetryMs
        link.send({ type: 'snapshot-credit', id: snapshot.id, ok: false })
      })
      .finally(() => {
        if (this.#snapshot === snapshot) this.#snapshot = undefined
      })
  }

  // — fitness and hand-over —

  #setFit(fit: boolean, reason: string): void {
    this.#vips?.setFit(fit)
    if (fit === this.#fit) return
    this.#fit = fit
    if (this.#stopping) return
    this.#log(fit ? 'info' : 'warn', fit ? 'fit to serve' : `not fit to serve: ${reason}`)
    this.#gossipFit()
    this.#groups?.look()
    if (!fit) this.#giveUp(reason)
    this.#queueStatus()
  }

  #gossipFit(): void {
    if (this.#witness) return
    const own = this.#liveness.suspect ? readiness.notReady : this.#readiness()
    this.#consensus?.gossip(
      Buffer.from([
        gossipForHeart,
        own,
        (this.#standsBackTerm < 0 ? 0 : 1) | (Math.min(this.#reached, 63) << 1),
        ...(this.#vips?.macs() ?? []),
      ]),
    )
  }

  #readiness(): Readiness {
    if (!this.#fit || this.#stopping) return readiness.notReady
    if (this.#impairment.reason(performance.now()) !== '') return readiness.degraded
    return this.#cutOff === '' ? readiness.ready : readiness.cutOff
  }

  #gossiped(from: NodeId, data: Uint8Array): void {
    if (data[0] === gossipForHeart) {
      const flags = data[2] ?? 0
      this.#reports.heard(from, data[1], performance.now(), (flags & 1) !== 0)
      this.#isolated.heard(from, flags >> 1, performance.now())
      this.#vips?.introduce(from, data.subarray(3))
      this.#groups?.look()
      if (this.#impaired !== '') this.#considerImpairment()
    } else if (data[0] === gossipForGroups) this.#groups?.heard(data.subarray(1))
    else if (data[0] === gossipForDrains) this.#vips?.drainMessage(from, data.subarray(1))
    else if (data[0] === gossipForStorage) this.#storage.heard(from, data.subarray(1))
    else if (data[0] === gossipForChild && this.#link?.full === false) {
      // The next one says the same and more: none is worth piling up for a child that does not keep up.
      this.#link.send({ type: 'gossip', from, data: data.subarray(1) })
    }
  }

  #otherNodes(): NodeId[] {
    const { peers } = this.#consensus.status()
    const nodes = peers.filter(({ peer, voter }) => voter && peer.role === 'node').map(({ peer }) => peer.id)
    // A node that cannot write cannot be elected, so it is the last choice as a successor.
    return nodes.toSorted(
      (a, b) => Number(this.#storage.of(a) !== undefined) - Number(this.#storage.of(b) !== undefined),
    )
  }

  /** A peer node whose child serves, by its own recent word; undefined when there is none. */
  #fitPeer(): NodeId | undefined {
    return this.#reports.best(this.#otherNodes(), performance.now())
  }

  /** Leads but cannot serve: another one shall, if there is one that can. The fence is closed already. */
  #giveUp(reason: string): void {
    if (this.#handOverTimer !== undefined || this.#handingOver || this.#consensus === undefined) return
    const attempt = (): void => {
      this.#handOverTimer = undefined
      if (this.#stopping || this.#fit || this.#consensus.status().role !== 'leader') return
      const to = this.#fitPeer()
      if (to === undefined) {
        this.#handOverTimer = setTimeout(attempt, fitGossipEveryMs)
        return
      }
      this.#transfer(to, reason)
    }
    attempt()
  }

  #transfer(to: NodeId, reason: string): void {
    if (this.#handingOver) return
    this.#handingOver = true
    this.#log('warn', `handing leadership over to ${to}: ${reason}`)
    void this.#consensus.transfer(to).then((result) => {
      this.#handingOver = false
      if (result.ok) return
      this.#handOverFailedMs = performance.now()
      this.#log('warn', `hand-over to ${to} failed: ${result.detail}`)
    })
  }

  #vipsChanged(status: readonly VipStatus[]): void {
    this.#queueStatus()
    this.#impairment.vips(status, performance.now())
    this.#considerImpairment()
  }

  /** Tells the others when this node has become better or worse, and hands over to one that serves better. */
  #considerImpairment(): void {
    const reason = this.#impairment.reason(performance.now())
    if (reason !== this.#impaired) {
      this.#impaired = reason
      this.#gossipFit()
      this.#groups?.look()
    }
    const { leaving, obstructed } = this.#impairment
    if (reason === '' || this.#stopping || this.#consensus?.status().role !== 'leader') return
    // Groups have gone by its word alone. Who restarts gives the leadership up as well, and be it to one that has trouble.
    if (this.#groups?.divided === true && !leaving) return
    if (performance.now() - this.#handOverFailedMs < handOverAgainMs) return
    const others = this.#otherNodes()
    const to = leaving
      ? this.#fitPeer()
      : obstructed
        ? this.#reports.bestThatHolds(others, performance.now())
        : this.#reports.bestVips(others, performance.now())
    if (to !== undefined) this.#transfer(to, reason)
  }

  async #configure(vips: readonly VipSpec[], wanted: GroupsMessage): Promise<void> {
    this.#groups ??= await this.#openGroups()
    this.#groups.configure(wanted, vips)
    await this.#vips?.configure(vips)
  }

  async #openGroups(): Promise<Groups> {
    const { Groups: Opened } = this.#optional
    const groups = new Opened({
      self: this.#self,
      consensus: this.#consensus,
      reports: this.#reports,
      ownReadiness: () => this.#readiness(),
      otherNodes: () => this.#otherNodes(),
      isolated: () => this.#isolatedNodes(),
      steadyMs: (id) => this.#isolated.steadyMs(id, performance.now()),
      finish: (addresses) => this.#finishRequests(addresses),
      tag: gossipForGroups,
      log: this.#log,
    })
    const { leader, term } = this.#consensus.status()
    groups.follow(leader, term)
    return groups
  }

  async #considerPair(): Promise<void> {
    if (this.#pairWanted?.wanted === true && this.#survivor === undefined) {
      const { Survivor: Opened } = this.#optional
      this.#survivor ??= new Opened({ consensus: this.#consensus, log: this.#log, changed: () => this.#queueStatus() })
      this.#survivor.carry(this.#vipSpecs)
    }
    const { wanted = false, gateway = '' } = this.#pairWanted ?? {}
    this.#survivor?.configure(wanted, gateway)
  }

  /** An operator says that the other one of a pair is lost for good. The log is rewritten, and this process begins anew with it. */
  async #goOnAlone(command: Uint8Array): Promise<LinkResult> {
    const { directory } = this.#options
    // It may be back, and its word would count: then it can be removed like any other. (A stream lives on for a while after its other end has died.)
    const isBack = () => this.#consensus.status().peers.some(({ paths = [] }) => paths.some(({ up }) => up))
    const back = { ok: false, detail: 'it answers again: try once more when it has followed' } as const
    // Sent twice: the first one is at work.
    if (this.#goingOn) return { ok: true }
    if (this.#survivor?.status.state !== 'alone' || this.#stopping)
      return { ok: false, detail: 'this node does not stand alone' }
    if (isBack()) return back
    if (this.#storage.own !== undefined) return { ok: false, detail: 'the storage of this node is stalled or full' }
    const [{ checkRecoverable, recoverAlone }, { becomeHeart }] = await Promise.all([
      import('../consensus/recovery/recovery.ts'),
      import('./heart/become-heart.ts'),
    ])
    try {
      checkRecoverable(directory)
    } catch (error) {
      return { ok: false, detail: (error as Error).message }
    }
    this.#goingOn = true
    // After the answer, which the child passes on before it ends.
    setImmediate(() => {
      if (isBack()) {
        this.#goingOn = false
        return this.#log('warn', 'the other node was not removed: it answers again')
      }
      void this.#stop('an operator removed the other node', async () => {
        await recoverAlone(directory, () => [command]).catch((error: Error) => {
          this.#log(
            'error',
            `the other node was not removed: ${error.message}. Until it is back this node does not serve: see haechi recover`,
          )
        })
        // It raises itself; the threads that V8 starts before that would inherit this place.
        if (getPriority() < 0) setPriority(0)
        await stderrSink().drain(1000)
        becomeHeart(this.#options)
      })
    })
    return { ok: true }
  }

  async #handOver(
    to: string,
    group: string,
  ): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }> {
    const status = this.#consensus.status()
    if (status.role !== 'leader') return this.#consensus.requestTransfer(to, group)
    if (this.#groups?.divided === true) {
      const result = await this.#groups.handOver(group, to)
      // The VIPs without a group, and what else is the leader's, go there as well.
      return result.ok && group === '' && result.to !== this.#self ? this.#transferForOperator(result.to) : result
    }
    if (group !== '') return { ok: false, detail: 'no VIP is in a group' }
    const target = to === '' ? this.#fitPeer() : to
    if (target === undefined) return { ok: false, detail: 'no other node is fit to serve' }
    if (target === this.#self) return { ok: false, detail: `${target} leads already` }
    const peer = status.peers.find((candidate) => candidate.peer.id === target)
    if (peer === undefined) return { ok: false, detail: `there is no node ${target}` }
    if (peer.peer.role === 'witness') return { ok: false, detail: `${target} is a witness and cannot hold VIPs` }
    if (this.#reports.of(target, performance.now()) === readiness.notReady)
      return { ok: false, detail: `${target} is not fit to serve` }
    return this.#transferForOperator(target)
  }

  /** Away from here as long as the operator means it: the preferred node says with its word that it does not want to lead. */
  async #transferForOperator(
    to: NodeId,
  ): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }> {
    const before = this.#standsBackTerm
    this.#standsBackTerm = this.#consensus.status().term
    this.#gossipFit()
    const result = await this.#consensus.transfer(to)
    if (!result.ok && this.#consensus.status().role === 'leader') this.#standsBackTerm = before
    return result
  }

  /** The preferred node is back: it gets the leadership only by its own recent word that it can serve and wants to. */
  async #handToPreferred(to: NodeId): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }> {
    const isolated = this.#isolatedNodes()
    // While each is cut off from the other one, nobody knows whom the clients reach.
    const unsure = isolated.has(to)
      ? `${to} is cut off on the network of the VIPs`
      : this.#cutOff !== '' && !isolated.has(this.#self)
        ? `${to} is not reached over ${this.#cutOff}`
        : ''
    const detail = unsure || this.#reports.againstPreferred(to, performance.now(), this.#preemptDelayMs)
    if (detail !== '') return { ok: false, detail }
    this.#log('info', `handing leadership over to ${to}: it is preferred`)
    return this.#consensus.transfer(to)
  }

  /** A bad disk stops no traffic, so only a node that serves at least as well takes over. */
  async #leaveBadDisk(): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }> {
    const to = this.#reports.bestVips(this.#otherNodes(), performance.now())
    return to === undefined ? { ok: false, detail: 'no other node is fit to serve' } : this.#consensus.transfer(to)
  }

  // — questions to the child —

  #ask(make: (id: number) => ToChild, timeoutMs: number): Promise<{ error: string } | JoinAnswer> {
    const link = this.#link
    if (link === undefined) return Promise.resolve({ ok: false, error: 'the data plane is not running' })
    const id = this.#nextId++
    return new Promise((resolve) => {
      const timer = setTimeout(
        () => this.#resolve(id, { ok: false, error: 'the data plane did not answer' }),
        timeoutMs,
      )
      this.#waiting.set(id, (answer) => {
        clearTimeout(timer)
        resolve(answer)
      })
      link.send(make(id))
    })
  }

  async #hold(addresses: readonly string[]): Promise<string> {
    const answer = await this.#ask((id) => ({ type: 'hold', id, addresses }), 5000)
    return 'error' in answer ? answer.error : ''
  }

  /** Before a hand-over: who connects now is left to the next holder, and who has asked for something gets it, if that takes but a moment. */
  async #finishRequests(addresses?: readonly string[]): Promise<void> {
    // Whoever cannot be reached has nothing to finish.
    if (!this.#fit || this.#cutOff !== '' || this.#vips === undefined) return
    const peers = this.#otherNodes().filter((id) => this.#reports.best([id], performance.now()) !== undefined)
    const drain = { timeoutMs: this.#drainTimeoutMs, peers, limitMs: 1.5 * finishMs, only: addresses }
    // The relay is set up while clients can still connect, unless they are waiting for a node that serves better.
    if (this.#impaired === '') await this.#vips.prepareDrain(drain)
    if (!this.#fit || !this.#vips.admitNobody(2 * finishMs, addresses)) return
    await Promise.all([this.#closeKeepAlives(addresses), this.#vips.prepareDrain(drain)])
  }

  /** Idle HTTP connections are closed now, the others after their current response. */
  async #closeKeepAlives(addresses?: readonly string[]): Promise<void> {
    await this.#ask(
      (id) => ({ type: 'finish', id, limitMs: finishMs, ...(addresses === undefined ? {} : { addresses }) }),
      1.5 * finishMs,
    )
  }

  async #join(request: JoinRequest): Promise<JoinAnswer> {
    const answer = await this.#ask((id) => ({ type: 'join', id, request }), 15_000)
    return 'ok' in answer ? answer : { ok: false, error: answer.error }
  }

  // — status —

  #queueStatus(): void {
    if (this.#statusQueued || this.#link === undefined) return
    this.#statusQueued = true
    setImmediate(() => {
      this.#statusQueued = false
      const link = this.#link
      // A child that does not keep up reading gets the next one; nothing may pile up here.
      if (link === undefined || link.full || this.#consensus === undefined) return
      const status: HeartStatus = {
        consensus: this.#consensus.status(),
        vips: this.#vips?.status() ?? [],
        loopGapMs: this.#loopGapMs,
        loopGapMaxMs: Math.max(this.#loopGapMs, ...this.#loopGaps),
        residentBytes: process.memoryUsage.rss(),
        heartPid: process.pid,
        storage: this.#storage.faults(this.#self),
        droppedLogLines: droppedLogLines(),
        ...(this.#survivor === undefined ? {} : { pair: this.#survivor.status }),
      }
      link.send({ type: 'status', status })
    })
  }

  /** The lease alone would let it keep VIPs that no client reaches. A node with the same trouble does not take them. */
  #considerNetworks(): void {
    const { peers, role } = this.#consensus.status()
    const before = this.#cutOff
    this.#cutOff = cutOff(peers, this.#vipInterfaces)
    this.#reached = reached(peers, this.#vipInterfaces)
    this.#isolated.heard(this.#self, this.#reached, performance.now())
    if (before === '' && this.#cutOff !== '')
      this.#log('warn', `no other member is reached over ${this.#cutOff}, which carries VIPs, but over another network`)
    const now = performance.now()
    const isolated = this.#isolatedNodes()
    if (role !== 'leader' || !this.#fit || !isolated.has(this.#self) || now < this.#cutOffAgainMs) return
    const to = this.#reports.bestVips(
      this.#otherNodes().filter((id) => !isolated.has(id)),
      now,
    )
    if (to === undefined) return
    this.#cutOffAgainMs = now + cutOffAgainMs
    this.#transfer(to, `cut off on ${this.#cutOff || 'the network of the VIPs'}, and ${to} is not`)
  }

  #isolatedNodes(): ReadonlySet<NodeId> {
    return this.#isolated.among([this.#self, ...this.#otherNodes()], performance.now())
  }

  #considerTiming(): void {
    if (this.#timingWanted === undefined) return
    this.#timing = affordable(this.#timingWanted, this.#consensus.status().peers, this.#timing)
    this.#consensus.setTiming(this.#timing)
  }

  #considerDynamicQuorum(): void {
    // A stopping node gives the anchor role up, and must not take it again.
    if (this.#wantsDynamicQuorum === undefined || this.#stopping) return
    this.#consensus.setDynamicQuorum(anchorDelayMs(this.#wantsDynamicQuorum, this.#consensus.status().peers))
  }

  #everyTick(): void {
    this.#storage.tick()
    this.#considerTiming()
    this.#considerDynamicQuorum()
    this.#considerNetworks()
    this.#considerImpairment()
    this.#gossipFit()
    this.#groups?.look()
    this.#groups?.repeat()
    // Clients that were still in their handshake at the hand-over.
    const draining = this.#vips?.status().flatMap(({ address, drain }) => (drain === undefined ? [] : address)) ?? []
    if (draining.length > 0) void this.#closeKeepAlives(draining)
    this.#loopGaps.push(this.#loopGapMs)
    if (this.#loopGaps.length > 60_000 / fitGossipEveryMs) this.#loopGaps.shift()
    this.#loopGapMs = 0
    this.#leaveIfUnfit()
  }

  #leaveIfUnfit(): void {
    const status = this.#consensus.status()
    // Elected without being able to serve (a start, a crash while following): let a fit one take over.
    if (status.role === 'leader' && !this.#fit && !this.#witness && this.#fitPeer() !== undefined) {
      this.#giveUp('not fit to serve')
    }
  }

  #watchLoop(): void {
    let last = performance.now()
    setInterval(() => {
      const now = performance.now()
      this.#loopGapMs = Math.max(this.#loopGapMs, now - last - 20)
      last = now
    }, 20).unref()
  }

  // — the end —

  #watchSignals(): void {
    const stop = (why: string) => () => void this.#stop(why)
    process.on('SIGTERM', stop('SIGTERM'))
    process.on('SIGINT', stop('SIGINT'))
    process.on('SIGHUP', () => undefined)
  }

  #watchStarter(): void {
    if (this.#options.stopOnStdinEnd !== true) return
    const stop = (why: string) => () => void this.#stop(why)
    process.stdin.on('end', stop('standard input ended')).on('error', stop('standard input failed')).resume()
    // From the first moment, for a damaged log may have to wait long for its repair; but a start that fails must not be kept
    // alive by an open standard input.
    const { stdin } = process as { readonly stdin: { unref?: () => void } }
    stdin.unref?.()
  }

  /** `next`: instead of ending. */
  async #stop(why: string, next?: () => Promise<void>): Promise<void> {
    // A second signal does not wait for the drain.
    if (this.#stopRequested) return this.#vips?.endDrains()
    this.#stopRequested = true
    // Groups are released as soon as this node reports that it stops.
    if (next === undefined && this.#groups?.divided === true) await this.#finishRequests()
    this.#stopping = true
    this.#log('info', `stopping (${why})`)
    if (next === undefined) this.#supervision?.stopping()
    else this.#supervision?.restarting()
    clearTimeout(this.#restartTimer)
    // A node that cannot stop cleanly must still stop: the lease then does the rest.
    const limit = setTimeout(() => process.exit(1), childStopMs + 4000).unref()
    this.#gossipFit()
    this.#groups?.leave()
    if (next === undefined) await this.#leave()
    await this.#vips?.close()
    // Before consensus stops: it carries the messages that keep the relay up.
    // A node that still leads does not wait, because no other node could serve meanwhile.
    const leads = (): boolean => this.#consensus?.status().role === 'leader'
    await waitForDrains(
      () => (leads() ? [] : (this.#vips?.status() ?? [])),
      (drain) => {
        limit.refresh()
        this.#log('info', drainText(drain))
        this.#supervision?.extendStop(drain.remainingMs + 2 * childStopMs, drainText(drain))
      },
    )
    await this.#consensus?.stop()
    await this.#vips?.stop()
    const child = this.#child
    if (child !== undefined && child.exitCode === null) {
      const ended = new Promise((resolve) => child.once('exit', resolve))
      const timer = setTimeout(() => child.kill('SIGKILL'), childStopMs)
      this.#link?.send({ type: 'stop' })
      await ended
      clearTimeout(timer)
    }
    this.#log('info', 'stopped')
    if (next !== undefined) {
      clearTimeout(limit)
      await next()
    }
    process.exit(0)
  }

  /** To a node that can serve: consensus would go by the log alone, and see only then that there is a better one. */
  async #leave(): Promise<void> {
    const to = this.#consensus?.status().role === 'leader' ? this.#fitPeer() : undefined
    if (to !== undefined) await this.#consensus.transfer(to)
  }
}

function tagged(tag: number, data: Uint8Array): Uint8Array {
  const out = Buffer.allocUnsafe(data.length + 1)
  out[0] = tag
  out.set(data, 1)
  return out
}
