/**
 * Composition root of the child process: the replicated state machine, the API, health, the proxy, observability.
 * It owns no durable state: after a start the heart replays snapshot and log to it. When the pipe to the heart closes
 * it closes the fence and ends.
 */
import { createHash, randomUUID } from 'node:crypto'
import { closeSync, readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { availableParallelism } from 'node:os'
import { join as joinPath } from 'node:path'
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import ipaddr from 'ipaddr.js'
import type { Entry, NodeId } from '../consensus/core/types.ts'
import type { JoinRequest, ProposeResult, ReadIndexResult } from '../consensus/contract/consensus.ts'
import { holdFiles, readHeld } from '../consensus/storage/held-files.ts'
import { caFingerprint, loadIdentity, signCsr } from '../consensus/identity/identity.ts'
import { parseHostPort } from '../consensus/transport/address.ts'
import { closeFenceNow } from '../vip/fence/close.ts'
import type { VipSpec } from '../vip/kernel/types.ts'
import { ActiveActive, strangersIn, type Fitness } from './failover/active-active.ts'
import { Alarms } from './alarms/alarms.ts'
import { DiskWatch } from './alarms/disk.ts'
import { isFenceMissing, isForeignClaim } from './alarms/findings.ts'
import { loadMailer } from './alarms/mail.ts'
import type { NodeContext, ReadBarrier, Submission, SubmitResult } from './api/core/context.ts'
import { People } from './api/core/presence.ts'
import { defaultDrainTimeout } from './failover/draining.ts'
import { NodeUpdates } from './updates/node.ts'
import { Witnesses } from './updates/witnesses.ts'
import { Scheduler } from './api/routes/config/scheduler.ts'
import { createApi } from './api/server.ts'
import type { ClusterOverview, NodeReport, NodeTrouble } from './api/contract/types.ts'
import { expiries } from './certificates/describe.ts'
import { CertificateFeed } from './certificates/feed.ts'
import { openPassword } from './certificates/passwords.ts'
import { sealerOf } from './certificates/seal.ts'
import { durationMs } from './config/values/duration.ts'
import { pairObstacle } from './config/rules/pair.ts'
import type { ConfigurationDocument } from './config/schema/document.ts'
import { ActiveMembers } from './discovery/active-members.ts'
import { DnsLookup } from './discovery/dns-lookup.ts'
import { DnsWatcher } from './discovery/dns-watcher.ts'
import type { Expansion } from './discovery/expand.ts'
import { tryResolved } from './discovery/try-member.ts'
import { setStorageStalled } from './storage/disk-access.ts'
import { DrillRunner } from './drills/runner.ts'
import { wantsDynamicQuorum } from './failover/dynamic-quorum.ts'
import { createHealthMonitor } from './health/monitor.ts'
import { Reach } from './health/reach.ts'
import { aliveEveryMs, Link, type HeartStatus, type LinkResult, type ToChild, type ToHeart } from './ipc/link.ts'
import { lockCode } from './storage/locked-code.ts'
import { Forwarding } from './nat/forwarding.ts'
import { forProxy } from './nat/plan.ts'
import { hasDataPlane, ReportReader, ReportWriter } from './observe/gossip.ts'
import { History } from './observe/history.ts'
import { samplesOf } from './observe/history-series.ts'
import { createLog, type Log } from './observe/log.ts'
import { droppedLogLines } from './observe/log-sink.ts'
import { PoolLatencies } from './observe/latency.ts'
import { metricsText } from './observe/metrics.ts'
import { RecentLog, tailOf } from './observe/recent-log.ts'
import { buildOverview, Rates } from './observe/overview.ts'
import { createProxy } from './proxy/control/manager.ts'
import type { ApplyReport } from './proxy/control/proxy.ts'
import type { TlsMaterial } from './proxy/tls/material.ts'
import { ClusterSessions } from './sessions/cluster.ts'
import { memberQuestion, persistenceSecret } from './sessions/keys.ts'
import { defaultGroup } from './failover/placement.ts'
import { IncompleteJoins } from './membership/incomplete-joins.ts'
import { SnapshotFeed } from './ipc/snapshot-transfer.ts'
import { discoveryLevel } from './state/discovery.ts'
import { LevelError } from './state/level.ts'
import { hasVoted } from './state/membership.ts'
import { ClusterState, encodeCommand } from './state/state.ts'
import type { Command, Outcome, SessionUpdate } from './state/types.ts'
import { raiseThisThread } from './proxy/worker/thread-priority.ts'
import { version } from './support/version.ts'
import { VipHomes } from './failover/vip-interfaces.ts'

/** A peer's report older than this says nothing any more. */
const reportValidMs = 3500
const reportEveryMs = 1000
/** Between two reports that changes of the configuration call for. */
const reportGapMs = 250
/** A process this old has heard from all nodes that there are to be heard, milliseconds. */
const acquaintanceMs = 5000
/** A proposal whose entry was committed but not seen applied here within this time has an unknown fate for the caller. */
const applyWaitMs = 10_000
/** A port that another program has for so long is a reason to let another node serve. */
const closedMs = 3000
/** In the words of `proxy/listener/listener.ts`. */
const isPortTaken = (error: string): boolean => /in use by another program/.test(error)
const drainMs = 5000
/** Of the access log, for who begins to look at it. */
const accessTailBytes = 256 * 1024
const apiRetryMs = 2000
/** A linearizable read that is not confirmed, or that this node has not caught up with, after this time is refused. */
const readBarrierMs = 2000

interface Waiter {
  readonly resolve: (result: SubmitResult) => void
  readonly timer: NodeJS.Timeout
}

class Child {
  readonly #directory: string
  readonly #recentLog: RecentLog
  readonly #log: Log
  /** Descriptor of the pipe for the sentinel (`proxy/worker/parent-death.ts`), if the heart has made one. */
  readonly #sentinel: number | undefined
  readonly #apiAddress: string
  readonly #identity
  readonly #link: Link<ToChild, ToHeart>
  readonly #startedEpochMs = Date.now()
  readonly #writer = new ReportWriter()
  readonly #readers = new Map<NodeId, ReportReader>()

  #state = ClusterState.empty()
  #restoring: ReturnType<typeof ClusterState.restoration> | undefined
  readonly #snapshots = new SnapshotFeed()
  /** The log needs a newer version of this program: why, or empty. Nothing is applied any more then. */
  #outdated = ''
  #caughtUp = false
  #heart: HeartStatus | undefined
  #nextId = 1
  readonly #replies = new Map<number, (result: LinkResult) => void>()
  readonly #waiters = new Map<string, Waiter>()
  /** Reads that wait until `index` is applied here. */
  readonly #waitingReads = new Set<{ readonly index: number; readonly resolve: (applied: boolean) => void }>()

  /** With it this node's own test requests are told which member has answered. */
  readonly #memberQuestion: string
  readonly #proxy
  readonly #sessions: ClusterSessions
  readonly #health
  readonly #certificates
  readonly #dns = new DnsLookup()
  readonly #dnsWatcher: DnsWatcher
  readonly #members: ActiveMembers
  #isMemberRefreshQueued = false
  #keyPairs: TlsMaterial['keyPairs'] = []
  readonly #activeActive: ActiveActive
  /** The cluster has confirmed since the start that what is in force here is not old: until then clients are not asked to come. */
  #confirmed = false
  #confirming = false
  readonly #forwarding: Forwarding
  readonly #rates = new Rates()
  readonly #history: History
  /** What the process had used of the processors at the last sample, microseconds, and when that was. */
  #used = { microseconds: 0, atMs: 0 }
  /** When this node last knew a leader, or stood alone on purpose; monotonic. */
  #connectedMs = 0
  readonly #drills: DrillRunner
  readonly #scheduler: Scheduler
  readonly #alarms: Alarms
  readonly #disk: DiskWatch
  /** `aheadMs`: by how much the node's wall clock is ahead of this one's. */
  readonly #reports = new Map<NodeId, { report: NodeReport; receivedMs: number; aheadMs: number }>()
  readonly #changeListeners = new Set<() => void>()
  readonly #people = new People()
  readonly #witnesses = new Witnesses()
  readonly #newcomers = new IncompleteJoins()
  readonly #updates: NodeUpdates
  #revisionInForce = 0
  #reportedMs = -Infinity
  #reportTimer: NodeJS.Timeout | undefined
  #applying: Promise<void> = Promise.resolve()
  /** Failures to listen that have been logged. */
  #listenFailures = new Set<string>()
  readonly #latencies = new PoolLatencies()
  #proxyFailed = ''
  readonly #reach = new Reach()
  /** VIPs whose members this node alone does not reach, each with the words for it. */
  #outOfReach: ReadonlyMap<string, string> = new Map()
  /** What the heart was last told. */
  #impaired = ''
  /** Since when a listener of a VIP has been closed. */
  #closedSinceMs = Infinity
  readonly #homes = new VipHomes()
  /** Why the newest revision could not be put in force, or empty. */
  #applyFailed = ''
  #apiFailed = ''
  /** VIP addresses held in bind mode, as the heart last said. */
  #boundVips: readonly string[] = []
  #stopping = false
  #closeApi: (() => Promise<void>) | undefined

  constructor(options: { directory: string; api: string | undefined; workers: number; sentinel: number | undefined }) {
    this.#sentinel = options.sentinel
    this.#directory = options.directory
    this.#recentLog = new RecentLog(joinPath(options.directory, 'node.log'))
    this.#log = createLog('node', { also: this.#recentLog.add })
    this.#identity = loadIdentity(options.directory)
    holdFiles(options.directory, ['ca.pem', 'ca.key'])
    this.#apiAddress = options.api ?? this.#identity.apiAddress
    const secret = persistenceSecret(
      readFileSync(joinPath(options.directory, 'ca.key'), 'utf8'),
      this.#identity.clusterId,
    )
    this.#memberQuestion = memberQuestion(secret)
    this.#proxy = createProxy({
      workers: options.workers,
      ...(options.sentinel === undefined ? {} : { sentinelDescriptor: options.sentinel }),
      nodeId: this.#identity.id,
      accessLogPath: joinPath(options.directory, 'access.log'),
      log: this.#log,
      failed: (reason) => this.#failed(reason),
      workersChanged: () => this.#considerImpairment(),
      persistenceSecret: secret,
      replicate: (update) => this.#sessions.replicate(update),
      sessionsWanted: () => this.#sessions.refill(),
    })
    this.#sessions = new ClusterSessions({
      keeper: () => this.#proxy.sessions,
      state: () => this.#state,
      // With an older document in force it would take entries for expired whose members it does not know yet.
      leads: () => this.#heart?.consensus.role === 'leader' && this.#revisionInForce === this.#state.revision,
      propose: (id, entries) => this.#proposeSessions(id, entries),
    })
    this.#sessions.watch(this.#state)
    const sealer = sealerOf(options.directory)
    this.#health = createHealthMonitor({
      openPassword: (password) => openPassword(password, sealer, 'check-password'),
      log: this.#log,
      checksDirectory: joinPath(this.#directory, 'checks'),
      onChange: (pool, member, health) => {
        this.#proxy.setMemberHealth(pool, member, health)
        this.#forwarding.setMemberHealth(pool, member, health)
        if (this.#members.hasOverlap) this.#refreshMembers()
        this.#changed()
      },
    })
    this.#members = new ActiveMembers({
      log: this.#log,
      health: () => this.#health.snapshot(),
      nodeAddresses: () => {
        const { voters, learners } = this.#state.membership
        const nodes = [...voters, ...learners].filter(({ role }) => role === 'node')
        return nodes.map(({ address }) => parseHostPort(address)?.host ?? '')
      },
    })
    this.#dnsWatcher = new DnsWatcher({
      lookup: (...parameters) => this.#dns.lookup(...parameters),
      results: () => this.#state.discovery,
      publish: async (updates) => {
        const actor = { name: 'system', from: '', node: this.#identity.id }
        return (await this.#submit({ kind: 'discovery', level: discoveryLevel, actor, updates })).ok
      },
    })
    this.#forwarding = new Forwarding({
      log: this.#log,
      gossip: (data) => this.#link.send({ type: 'gossip', data }),
      changed: () => this.#changed(),
    })
    this.#certificates = new CertificateFeed({
      sealer: sealerOf(options.directory),
      nodeId: this.#identity.id,
      log: this.#log,
      submit: (submission) => this.#submit(submission),
      use: (material) => {
        this.#health.useCertificates(material)
        this.#keyPairs = material.keyPairs
        return this.#proxy.setTlsMaterial(material)
      },
    })
    this.#activeActive = new ActiveActive({
      nodeId: this.#identity.id,
      address: parseHostPort(this.#identity.address)?.host ?? '',
      directory: options.directory,
      sealer: sealerOf(options.directory),
      log: this.#log,
      changed: () => this.#changed(),
    })
    this.#history = new History({ directory: joinPath(options.directory, 'history'), log: this.#log })
    this.#drills = new DrillRunner(this.#context(), this.#log)
    this.#scheduler = new Scheduler(this.#context(), this.#log)
    this.#updates = new NodeUpdates(this.#context(), this.#log, (leaving) =>
      this.#link.send({ type: 'leaving', leaving }),
    )
    this.#disk = new DiskWatch(options.directory)
    this.#alarms = new Alarms({
      nodeId: this.#identity.id,
      log: this.#log,
      sealer: sealerOf(options.directory),
      state: () => this.#state,
      overview: () => this.#overview(false),
      clocks: () => {
        const fresh = this.#freshReports()
        return new Map(
          [...this.#reports]
            .filter(([id]) => id !== this.#identity.id && fresh.has(id))
            .map(([id, { aheadMs }]) => [id, aheadMs]),
        )
      },
      told: () => void this.#report(),
    })
    this.#link = new Link<ToChild, ToHeart>(
      new Socket({ fd: 3, readable: true, writable: true }),
      (message) => this.#received(message),
      () => this.#orphaned(),
    )
  }

  async start(): Promise<void> {
    process.on('SIGTERM', () => undefined) // The heart decides; a signal to the whole group must not race it.
    process.on('SIGINT', () => undefined)
    process.on('SIGHUP', () => undefined)
    // First of all, so that a slow start is not mistaken for a hanging process.
    setInterval(() => this.#link.send({ type: 'alive' }), aliveEveryMs)
    this.#link.send({ type: 'alive' })
    await this.#proxy.start()
    if (this.#sentinel !== undefined) closeSync(this.#sentinel)
    setInterval(() => this.#everySecond(), reportEveryMs)
    void this.#history.open(Date.now())
    void loadMailer()
    void lockCode('all', this.#log)
    await this.#openApi()
  }

  /** An API that cannot be served (its port is taken) degrades the node; it does not end a data plane that serves. */
  async #openApi(): Promise<void> {
    while (!this.#stopping) {
      try {
        const api = await createApi(this.#context(), this.#listenOptions(), this.#log)
        this.#closeApi = () => api.close()
        this.#apiFailed = ''
        this.#log('info', `API and console at ${api.url}`)
        return
      } catch (error) {
        const { message } = error as Error
        if (message !== this.#apiFailed) this.#log('error', `the API cannot be served: ${message}; trying again`)
        this.#apiFailed = message
        await sleep(apiRetryMs)
      } finally {
        // Not before: a start takes the processors for long, and others may serve on them.
        raiseThisThread()
        this.#link.send({ type: 'up' })
      }
    }
  }

  /** The heart has gone: nobody renews the lease for this node any more. */
  #orphaned(): void {
    if (this.#stopping) return
    this.#activeActive.abandon()
    const closed = closeFenceNow()
    this.#log('error', 'the heart has gone: fence closed, ending', { fence: closed })
    process.exit(1)
  }

  #failed(reason: string): void {
    this.#proxyFailed = reason
    this.#link.send({ type: 'fit', fit: false, reason })
    this.#activeActive.abandon()
    this.#log('error', `the proxy failed: ${reason}`)
    // The heart starts a new child; nothing of this one is worth keeping.
    setTimeout(() => process.exit(1), 100)
  }

  /** Those of them that the operator wants to be with another node then. */
  get #leavesFor(): ReadonlyMap<string, string> {
    return this.#state.document.failover?.membersOutOfReach === 'stay' ? new Map() : this.#outOfReach
  }

  /** Another node may serve better: then the heart hands over. */
  #considerImpairment(): void {
    const held = this.#state.document.vips.find(
      ({ name, mode }) => mode === 'active-passive' && this.#leavesFor.has(name),
    )
    const reason = this.#proxy.absence() || this.#leavesFor.get(held?.name ?? '') || this.#closedListener()
    if (reason === this.#impaired) return
    this.#impaired = reason
    this.#link.send({ type: 'impaired', reason })
  }

  /** A listener of a VIP whose port another program has had for a while; empty: there is none. */
  #closedListener(): string {
    const { vips, listeners } = this.#state.document
    const isServed = (name: string): boolean => {
      const wanted = listeners.find((listener) => listener.name === name)?.vip
      return vips.some((vip) => vip.name === wanted && vip.mode === 'active-passive')
    }
    const closed = this.#proxy.listeners().find(({ name, error }) => isPortTaken(error) && isServed(name))
    if (closed === undefined) this.#closedSinceMs = Infinity
    else this.#closedSinceMs = Math.min(this.#closedSinceMs, performance.now())
    return closed !== undefined && performance.now() - this.#closedSinceMs > closedMs
      ? `listener ${closed.name}: ${closed.error}`
      : ''
  }

  // — from the heart —

  #received(message: ToChild): void {
    switch (message.type) {
      case 'restore-begin':
        this.#restoring = ClusterState.restoration()
        break
      case 'restore-chunk':
        this.#asFarAsUnderstood(() => this.#restoring?.add(message.data))
        break
      case 'restore-end':
        if (this.#outdated === '' && this.#restoring !== undefined) this.#restored(this.#restoring.finish())
        this.#restoring = undefined
        break
      case 'entries':
        this.#asFarAsUnderstood(() => message.entries.forEach((entry) => this.#apply(entry)))
        this.#link.send({ type: 'applied', index: this.#state.appliedIndex })
        this.#applied()
        if (this.#caughtUp) void this.#certificates.feed(this.#state)
        this.#drills.applied(this.#caughtUp)
        break
      case 'caught-up':
        this.#caughtUp = true
        this.#reconcile()
        break
      case 'status':
        this.#statusArrived(message.status)
        break
      case 'reply':
        this.#replies.get(message.id)?.(message.result)
        this.#replies.delete(message.id)
        break
      case 'take-snapshot':
        this.#snapshot(message.id)
        break
      case 'snapshot-credit':
        this.#snapshots.credit(message.id, message.ok)
        break
      case 'gossip':
        this.#gossip(message.from, message.data)
        break
      case 'log':
        if (!message.again || !this.#recentLog.has(message.line)) this.#recentLog.add(message.line)
        break
      case 'join':
        void this.#join(message.id, message.request)
        break
      case 'hold':
        void this.#hold(message.id, message.addresses)
        break
      case 'finish': {
        const { id, limitMs, addresses } = message
        void this.#proxy.finish(limitMs, addresses).then(() => this.#link.send({ type: 'finished', id }))
        break
      }
      case 'stop':
        void this.#stop()
        break
    }
  }

  /** A log or snapshot of a newer version is not guessed at: this node stops here, gives up what it holds and says so. */
  #asFarAsUnderstood(take: () => void): void {
    if (this.#outdated !== '') return
    try {
      take()
    } catch (error) {
      if (!(error instanceof LevelError)) throw error
      this.#outdated = error.message
      this.#log('error', this.#outdated, { level: error.level, supported: error.supported, version })
      this.#link.send({ type: 'fit', fit: false, reason: this.#outdated })
      this.#settleLost(this.#outdated)
      this.#report()
      this.#changed()
    }
  }

  #restored(state: ClusterState): void {
    this.#state = state
    this.#sessions.restored()
    this.#link.send({ type: 'applied', index: this.#state.appliedIndex })
    this.#settleLost('a snapshot was installed while the change was under way')
    this.#applied()
    this.#drills.applied(false)
    if (this.#caughtUp) this.#reconcile()
  }

  #apply(entry: Entry): void {
    const before = this.#state.revision
    const { discovery, level } = this.#state
    const outcome = this.#state.apply(entry)
    if (this.#state.level !== level && this.#caughtUp) this.#sendDynamicQuorum()
    if (outcome !== undefined) this.#settle(outcome)
    if (entry.type === 'membership') this.#changed()
    if (this.#state.revision !== before && this.#caughtUp) this.#reconcile()
    else if (this.#state.discovery !== discovery && this.#caughtUp) this.#refreshMembers()
  }

  #settle(outcome: Outcome): void {
    const waiter = this.#waiters.get(outcome.id)
    if (waiter === undefined) return
    clearTimeout(waiter.timer)
    this.#waiters.delete(outcome.id)
    waiter.resolve({ ok: true, outcome })
  }

  /** What was waited for may be among entries that are not seen here one by one, or not at all. */
  #settleLost(why: string): void {
    for (const [id, waiter] of this.#waiters) {
      clearTimeout(waiter.timer)
      this.#waiters.delete(id)
      waiter.resolve(unknownFate(why))
    }
  }

  #statusArrived(status: HeartStatus): void {
    const before = this.#heart
    this.#heart = status
    setStorageStalled(status.storage?.[this.#identity.id]?.state === 'stalled')
    this.#watchNames()
    this.#forwarding.hold(status.vips.filter(({ state }) => state === 'held').map(({ address }) => address))
    const holdings = (s: HeartStatus | undefined): string =>
      s?.vips.map((vip) => `${vip.name}=${vip.state}`).join() ?? ''
    if (
      before?.consensus.leader !== status.consensus.leader ||
      before.consensus.role !== status.consensus.role ||
      before.consensus.quorum?.state !== status.consensus.quorum?.state ||
      holdings(before) !== holdings(status)
    ) {
      this.#report()
      this.#changed()
    }
  }

  // — the document comes into force —

  #reconcile(): void {
    const { revision, document } = this.#state
    this.#watchNames()
    this.#sendDynamicQuorum()
    // After a turn: whoever has made the change is answered first.
    this.#applying = this.#applying
      .then(() => turn())
      .then(async () => {
        if (revision !== this.#state.revision) return // A newer one is queued behind.
        const { discovery } = this.#state
        await this.#activeActive.release(document)
        this.#link.send(groupsOf(document))
        this.#homes.resolve(document.vips.filter(({ mode }) => mode !== 'active-active'))
        this.#sendVips(document)
        this.#link.send(preferenceOf(document))
        this.#link.send({ type: 'timing', profile: document.failover?.timing ?? 'balanced' })
        const { drainTimeout = defaultDrainTimeout } = document.failover ?? {}
        this.#link.send({ type: 'drain-timeout', timeoutMs: durationMs(drainTimeout) })
        this.#link.send({
          type: 'pair',
          wanted: document.failover?.pair !== undefined,
          gateway: document.failover?.gateway ?? '',
        })
        // First, so that no listener starts without what it names.
        await this.#certificates.feed(this.#state)
        const expanded = this.#members.update(document, discovery)
        const report = await this.#proxy.apply(revision, forProxy(expanded))
        await this.#forwarding.apply(document)
        if (this.#bindModeVips(document).length > 0) await this.#proxy.setHeld(this.#heldAddresses(document))
        this.#health.configure(expanded.pools)
        this.#revisionInForce = report.revision
        this.#logFailures(report.failures, revision)
        this.#applyFailed = ''
        if (this.#proxyFailed === '' && this.#outdated === '') this.#link.send({ type: 'fit', fit: true, reason: '' })
        // The heart answers this after it has taken the VIPs above: it has let go of what is active-active now.
        if (document.vips.some(({ mode }) => mode === 'active-active')) await this.#confirm()
        await this.#activeActive.configure(document, this.#fitness())
      })
      .catch((error: Error) => {
        // A committed revision stays committed: what was in force goes on, and the node says so.
        this.#applyFailed = `revision ${revision} is not in force: ${error.message}`
        this.#log('error', this.#applyFailed, { stack: error.stack })
      })
      .then(() => this.#reportSoon())
  }

  #sendDynamicQuorum(): void {
    const wanted = wantsDynamicQuorum(this.#state.document, this.#state.level)
    if (wanted !== undefined) this.#link.send({ type: 'dynamic-quorum', wanted })
  }

  /** The leader resolves the members' DNS names for all nodes. */
  #watchNames(): void {
    const resolves =
      this.#heart?.consensus.role === 'leader' && this.#caughtUp && this.#outdated === '' && !this.#stopping
    this.#dnsWatcher.watch(resolves ? this.#state.document : undefined)
  }

  /** Applies changed discovery results to the revision that is applied already. */
  #refreshMembers(): void {
    if (this.#isMemberRefreshQueued) return
    this.#isMemberRefreshQueued = true
    this.#applying = this.#applying
      .then(() => turn())
      .then(async () => {
        this.#isMemberRefreshQueued = false
        const { revision, document, discovery } = this.#state
        // A newer revision is queued behind, and expands the names itself.
        if (revision !== this.#revisionInForce || this.#stopping) return
        const expanded = this.#members.update(document, discovery)
        await this.#proxy.apply(revision, forProxy(expanded))
        this.#health.configure(expanded.pools)
      })
      .catch((error: Error) => {
        this.#log('error', `discovered members were not applied: ${error.message}`, { stack: error.stack })
      })
      .then(() => this.#reportSoon())
  }

  get #expansion(): Expansion {
    return this.#members.view(this.#state.document, this.#state.discovery)
  }

  /** A report lists all members: of many changes in a row not every one is told. */
  #reportSoon(): void {
    if (this.#reportTimer !== undefined) return
    this.#reportTimer = setTimeout(
      () => {
        this.#reportTimer = undefined
        this.#report()
        this.#changed()
      },
      Math.max(0, this.#reportedMs + reportGapMs - performance.now()),
    )
  }

  async #confirm(): Promise<void> {
    this.#confirming = true
    const { ok } = await this.#readBarrier()
    this.#confirming = false
    this.#confirmed ||= ok
  }

  #fitness(): Fitness {
    const unfit =
      this.#outdated ||
      this.#proxyFailed ||
      (this.#revisionInForce === 0 ? 'no configuration is in force' : '') ||
      (this.#confirmed ? '' : 'no majority of the cluster has been met since the start')
    const others = [...this.#freshReports().values()].filter(({ id }) => id !== this.#identity.id)
    // Routers move connections of the others here at once: their packets have to find the way back from the first one on.
    const { voters, learners } = this.#state.membership
    const unheard = [...voters, ...learners].filter(
      ({ id, role }) => role === 'node' && id !== this.#identity.id && !others.some((report) => report.id === id),
    )
    if (unfit === '' && unheard.length > 0 && performance.now() < acquaintanceMs) {
      return {
        unfit: `not heard from ${unheard.map(({ id }) => id).join(' and ')} yet`,
        listeners: [],
        others,
        outOfReach: new Map(),
      }
    }
    return { unfit, listeners: this.#proxy.listeners(), others, outOfReach: this.#leavesFor }
  }

  #logFailures(failures: ApplyReport['failures'], revision: number): void {
    const before = this.#listenFailures
    this.#listenFailures = new Set(
      failures.map(({ listener, error }) => `listener ${listener} does not listen: ${error}`),
    )
    for (const text of this.#listenFailures) if (!before.has(text)) this.#log('error', text, { revision })
  }

  #sendVips(document: ConfigurationDocument): void {
    this.#link.send({ type: 'vips', vips: this.#vipSpecs(document) })
  }

  #vipSpecs(document: ConfigurationDocument): VipSpec[] {
    return document.vips
      .filter(({ mode }) => mode !== 'active-active')
      .map((vip) => {
        const ipv6 = vip.address.includes(':')
        return {
          name: vip.name,
          address: vip.address,
          prefixLength: vip.prefixLength ?? (ipv6 ? 128 : 32),
          interface: this.#homes.of(vip),
          announcer: isLoopback(vip.address) ? 'bind' : 'kernel',
          ...(vip.detectDuplicates === undefined ? {} : { detectDuplicates: vip.detectDuplicates }),
          ...(vip.virtualMac === undefined ? {} : { virtualMac: vip.virtualMac }),
        }
      })
  }

  #bindModeVips(document: ConfigurationDocument): string[] {
    return document.vips.filter((vip) => isLoopback(vip.address)).map((vip) => vip.address)
  }

  /** Kernel-mode VIPs are always listened on (the fence guards them); bind-mode ones only while held. */
  #heldAddresses(document: ConfigurationDocument): string[] {
    const kernel = document.vips.filter((vip) => !isLoopback(vip.address)).map((vip) => vip.address)
    return [...kernel, ...this.#boundVips]
  }

  async #hold(id: number, addresses: readonly string[]): Promise<void> {
    this.#boundVips = addresses
    try {
      const report = await this.#proxy.setHeld(this.#heldAddresses(this.#state.document))
      this.#logFailures(report.failures, report.revision)
      // One port that cannot be had degrades this node; it does not take the VIP from the other listeners.
      this.#link.send({ type: 'listening', id, error: '' })
    } catch (error) {
      this.#link.send({ type: 'listening', id, error: (error as Error).message })
    }
  }

  // — proposals —

  #request(make: (id: number) => ToHeart): Promise<LinkResult> {
    const id = this.#nextId++
    return new Promise((resolve) => {
      this.#replies.set(id, resolve)
      this.#link.send(make(id))
    })
  }

  async #submit(submission: Submission, id: string = randomUUID()): Promise<SubmitResult> {
    if (this.#outdated !== '')
      return { ok: false, refusal: { ok: false, code: 'not-supported', retrySafe: true, detail: this.#outdated } }
    if ((submission.level ?? 1) > this.#state.level) {
      const detail = `the cluster's commands are of levels up to ${this.#state.level} until the upgrade is finished (haechi upgrade finish)`
      return { ok: false, refusal: { ok: false, code: 'not-supported', retrySafe: true, detail } }
    }
    const command = {
      ...(submission.kind === 'config-apply' ? this.#state.shortened(submission) : submission),
      id,
      atEpochMs: Date.now(),
    } as Command
    const applied = new Promise<SubmitResult>((resolve) => {
      const timer = setTimeout(() => {
        this.#waiters.delete(command.id)
        resolve(unknownFate('it was not seen applied on this node in time'))
      }, applyWaitMs)
      this.#waiters.set(command.id, { resolve, timer })
    })
    const data = encodeCommand(command)
    const answered = this.#request((id) => ({
      type: 'propose',
      id,
      data,
      priority: submission.kind === 'sessions' ? 'bulk' : 'normal',
    })).then((answer) => {
      const result = answer as ProposeResult
      const waiter = this.#waiters.get(command.id)
      if (result.ok || waiter === undefined) return applied
      clearTimeout(waiter.timer)
      this.#waiters.delete(command.id)
      return { ok: false, refusal: result } as const
    })
    if (command.kind === 'config-edit' && submission.kind === 'config-apply')
      setImmediate(() =>
        this.#state.foresee(command, submission.document, (bytes) => createHash('sha256').update(bytes).digest('hex')),
      )
    // What is seen applied here needs no other answer: that of a leader which has gone meanwhile comes late or never.
    return Promise.race([applied, answered])
  }

  /** Of clients that persistence keeps on their members: in bulk, so that a flood of them delays nothing else. */
  async #proposeSessions(id: string, entries: readonly SessionUpdate[]): Promise<'done' | 'again' | 'refused'> {
    if (this.#outdated !== '') return 'refused'
    const actor = { name: 'system', from: '', node: this.#identity.id }
    const data = encodeCommand({ kind: 'sessions', id, actor, atEpochMs: Date.now(), entries })
    const result = (await this.#request((replyId) => ({
      type: 'propose',
      id: replyId,
      data,
      priority: 'bulk',
    }))) as ProposeResult
    if (result.ok) return 'done'
    return result.code === 'too-large' || result.code === 'invalid' || result.code === 'not-supported'
      ? 'refused'
      : 'again'
  }

  async #readBarrier(): Promise<ReadBarrier> {
    const deadlineMs = performance.now() + readBarrierMs
    const timeout: ReadIndexResult = { ok: false, code: 'timeout', detail: 'no majority confirmed the leader in time' }
    const confirmed = await Promise.race([
      this.#request((id) => ({ type: 'read-index', id })) as Promise<ReadIndexResult>,
      sleep(readBarrierMs, timeout, { ref: false }),
    ])
    if (!confirmed.ok) {
      const { code, detail } = confirmed
      return { ok: false, code: code === 'overloaded' ? code : code === 'stopped' ? 'stopping' : 'no-quorum', detail }
    }
    if (await this.#appliedUpTo(confirmed.index, deadlineMs - performance.now())) return { ok: true }
    const detail = `this node has applied the log up to ${this.#state.appliedIndex} and would need ${confirmed.index}`
    return { ok: false, code: 'not-ready', detail }
  }

  /** Resolves with true once `index` is applied, with false after `timeoutMs`. */
  #appliedUpTo(index: number, timeoutMs: number): Promise<boolean> {
    if (this.#state.appliedIndex >= index) return Promise.resolve(true)
    return new Promise((resolve) => {
      const reader = {
        index,
        resolve: (applied: boolean): void => {
          clearTimeout(timer)
          this.#waitingReads.delete(reader)
          resolve(applied)
        },
      }
      const timer = setTimeout(() => reader.resolve(false), Math.max(0, timeoutMs))
      this.#waitingReads.add(reader)
    })
  }

  #applied(): void {
    for (const reader of this.#waitingReads) if (reader.index <= this.#state.appliedIndex) reader.resolve(true)
  }

  async #join(id: number, request: JoinRequest): Promise<void> {
    try {
      this.#link.send({ type: 'join-reply', id, result: await this.#admit(request) })
    } catch (error) {
      this.#link.send({ type: 'join-reply', id, result: { ok: false, error: (error as Error).message } })
    }
  }

  async #admit(request: JoinRequest): Promise<Extract<ToHeart, { type: 'join-reply' }>['result']> {
    const { peer } = request
    const { voters, learners } = this.#state.membership
    const members = [...voters, ...learners]
    const namesake = members.find((known) => known.id === peer.id)
    const taken =
      namesake === undefined
        ? ''
        : this.#newcomers.obstacle(namesake, peer, () => hasVoted(peer.id, this.#state), performance.now())
    if (taken !== '') return { ok: false, error: taken }
    if (members.some((known) => known !== namesake && known.address === peer.address)) {
      return { ok: false, error: `another node uses the address ${peer.address} already` }
    }
    const claim = {
      secretHash: createHash('sha256').update(request.secret).digest('hex'),
      peer,
      nowEpochMs: Date.now(),
      commandLevel: request.commandLevel ?? 1,
    }
    // Whoever only guesses costs neither a signature nor an entry of the log. A token may be so new that it has not come here yet.
    if (this.#state.joinProblem(claim) !== undefined) {
      await this.#readBarrier()
      const problem = this.#state.joinProblem(claim)
      if (problem !== undefined) return { ok: false, error: problem.detail }
    }
    // The certificate is made before the token is spent, so that a faulty request leaves the token usable.
    const { certificate, peer: member } = await signCsr(this.#directory, request.csr, peer)
    if (namesake !== undefined) {
      this.#log('info', `${peer.id} joins once more: nobody has heard of it since it was taken in`)
      // It never had a vote: that it comes back with another certificate and an empty log is as if it came for the first time.
      const removed = await this.#request((replyId) => ({ type: 'remove-peer', id: replyId, peerId: peer.id }))
      if (!removed.ok) return { ok: false, error: `the cluster did not take the node in: ${removed.detail}` }
    }
    const spent = await this.#submit({
      kind: 'token-consume',
      actor: { name: 'join-token', from: peer.address, node: this.#identity.id },
      ...claim,
    })
    if (!spent.ok) return { ok: false, error: spent.refusal.detail }
    if (spent.outcome.code !== 'ok') return { ok: false, error: spent.outcome.detail }
    const added = await this.#request((replyId) => ({ type: 'add-peer', id: replyId, peer: member }))
    if (!added.ok) return { ok: false, error: `the cluster did not take the node in: ${added.detail}` }
    return {
      ok: true,
      response: {
        clusterId: this.#identity.clusterId,
        ...(this.#identity.generation === undefined ? {} : { generation: this.#identity.generation }),
        caCertificate: readHeld(this.#directory, 'ca.pem'),
        certificate,
        caKey: peer.role === 'node' ? readHeld(this.#directory, 'ca.key') : '',
        membership: this.#heart?.consensus.membership ?? this.#state.membership,
        ...('index' in added ? { joinedAtIndex: added.index } : {}),
      },
    }
  }

  /** Fixed now, made piece by piece: entries go on being applied meanwhile. */
  #snapshot(id: number): void {
    this.#link.send({ type: 'snapshot-begin', id, index: this.#state.appliedIndex })
    this.#snapshots.start(id, this.#state.snapshot(), (data) =>
      this.#link.send(data === undefined ? { type: 'snapshot-end', id } : { type: 'snapshot-chunk', id, data }),
    )
  }

  // — what the others know of this node, and it of them —

  #ownReport(): NodeReport {
    const health = new Map(this.#health.snapshot().map((entry) => [`${entry.pool}/${entry.member}`, entry]))
    const listeners = [...this.#proxy.listeners(), ...this.#forwarding.listeners()]
    const activeActive = this.#activeActive.report()
    const vips = this.#heart?.vips ?? []
    const failedVips = vips.filter((vip) => vip.error !== '')
    const workers = this.#proxy.absence()
    const vipProblems = failedVips.map((vip) => `VIP ${vip.name}: ${vip.error}`)
    const arriving = this.#caughtUp ? '' : 'catching up with the log'
    const problems = [
      this.#outdated,
      this.#proxyFailed,
      this.#applyFailed,
      this.#apiFailed === '' ? '' : `API: ${this.#apiFailed}`,
      this.#heart?.consensus.storageError ?? '',
      this.#heart?.consensus.identityError ?? '',
      // The proxy's own word, not that of the last apply: it goes on trying, and may listen by now.
      ...listeners.filter(({ error }) => error !== '').map(({ name, error }) => `listener ${name}: ${error}`),
      ...this.#proxy.problems(),
      ...this.#forwarding.problems(),
      ...this.#outOfReach.values(),
      ...vipProblems,
      ...activeActive.problems,
      this.#failoverProblem(),
      ...this.#certificates.problems,
      arriving,
    ].filter((text) => text !== '')
    const shared = this.#alarms.shared
    return {
      id: this.#identity.id,
      atEpochMs: Date.now(),
      startedEpochMs: this.#startedEpochMs,
      revisionInForce: this.#revisionInForce,
      degraded: problems.join('; '),
      // What is an alarm of its own is not repeated.
      troubles: this.#troubles(
        workers,
        problems.filter(
          (text) =>
            text !== workers &&
            text !== arriving &&
            text !== this.#heart?.consensus.storageError &&
            !(vipProblems.includes(text) && (isForeignClaim(text) || isFenceMissing(text))),
        ),
      ),
      ...(shared === undefined ? {} : { alarms: shared }),
      people: this.#people.list,
      ...(this.#updates.machine === undefined ? {} : { appliance: this.#updates.machine }),
      appliedIndex: this.#state.appliedIndex,
      vips: vips
        .map((vip) => ({
          name: vip.name,
          address: vip.address,
          state: vip.state,
          sinceEpochMs: vip.sinceEpochMs,
          leaseRemainingMs: vip.fenceRemainingMs,
          ...(vip.drain === undefined ? {} : { drain: vip.drain }),
          error: vip.error,
        }))
        .concat(activeActive.vips),
      ...(activeActive.bgp === undefined ? {} : { bgp: activeActive.bgp }),
      listeners,
      members: this.#proxy.members().map((proxied) => {
        const member = { ...proxied, active: proxied.active + this.#forwarding.active(proxied.pool, proxied.member) }
        const probed = health.get(`${member.pool}/${member.member}`)
        if (probed === undefined) return member
        // What live traffic says is known to the proxy alone.
        if (member.health === 'ejected') return { ...member, lastProbe: probed.lastProbe }
        return {
          ...member,
          health: probed.health,
          healthSinceEpochMs: probed.sinceEpochMs,
          lastProbe: probed.lastProbe,
        }
      }),
      circuits: this.#proxy.circuits(),
      latencies: this.#latencies.take(this.#proxy.poolTraffic(), performance.now()),
      heartLoopGapMs: this.#heart?.loopGapMs ?? 0,
      ...(this.#heart === undefined ? {} : { heartLoopGapMaxMs: this.#heart.loopGapMaxMs }),
      heartResidentBytes: this.#heart?.residentBytes ?? 0,
      residentBytes: process.memoryUsage.rss(),
      version,
      ...(process.env.HAECHI_RESTARTS === '1' ? { restarts: true } : {}),
      ...(this.#heart === undefined ? {} : { heartPid: this.#heart.heartPid, heard: heardOf(this.#heart) }),
      stateHash: this.#state.hash((data) => createHash('sha256').update(data).digest('hex')),
    }
  }

  #troubles(workers: string, others: readonly string[]): readonly NodeTrouble[] {
    const { id } = this.#identity
    return [
      ...(workers === ''
        ? []
        : [{ condition: 'workers-missing', object: id, severity: 'critical', detail: workers } as const]),
      ...(others.length === 0
        ? []
        : [{ condition: 'node-degraded', object: id, severity: 'warning', detail: others.join('; ') } as const]),
      ...this.#disk.troubles(id),
      ...this.#state.schedules.flatMap(({ id: object, refusal }) =>
        refusal === ''
          ? []
          : [{ condition: 'schedule-refused', object, severity: 'warning', detail: refusal } as const],
      ),
      ...this.#alarms.troubles,
    ]
  }

  /** The document is valid without that node: members come and go by themselves. One report of it is enough, the leader's. */
  #failoverProblem(): string {
    const { consensus } = this.#heart ?? {}
    const { preferredNode, groups = [], timing, pair } = this.#state.document.failover ?? {}
    if (consensus?.role !== 'leader') return ''
    const members = [...consensus.membership.voters, ...consensus.membership.learners]
    const problems = [...new Set([preferredNode, ...groups.map((group) => group.preferredNode)])].map((preferred) => {
      const peer = members.find(({ id }) => id === preferred)
      if (preferred === undefined || peer?.role === 'node') return ''
      return `failover: the preferred node ${preferred} ${peer === undefined ? 'is no member of the cluster' : 'is a witness and cannot hold VIPs'}`
    })
    const isHeldBack = timing === 'fast' && consensus.timing.profile !== timing
    if (isHeldBack)
      problems.push('failover: round trips between the members are too long for the fast timing; balanced is in force')
    const strangers = strangersIn(this.#state.document, members)
    if (strangers.length > 0) problems.push(`bgp: no node of the cluster is called ${strangers.join(' or ')}`)
    const obstacle = pair === undefined ? '' : pairObstacle(consensus.membership)
    if (obstacle !== '') problems.push(`failover: pair has no effect: ${obstacle}`)
    return problems.filter((problem) => problem !== '').join('; ')
  }

  #report(): NodeReport {
    this.#reportedMs = performance.now()
    const report = this.#ownReport()
    this.#reports.set(report.id, { report, receivedMs: performance.now(), aheadMs: 0 })
    this.#link.send({ type: 'gossip', data: this.#writer.write(report) })
    return report
  }

  #gossip(from: NodeId, data: Uint8Array): void {
    if (!hasDataPlane(this.#state.membership, from)) return
    if (this.#forwarding.hear(from, data)) return
    const reader = this.#readers.get(from) ?? new ReportReader()
    const report = reader.read(from, data)
    if (report === undefined) return
    this.#readers.set(from, reader)
    this.#reports.set(from, { report, receivedMs: performance.now(), aheadMs: report.atEpochMs - Date.now() })
    if (report.alarms !== undefined) this.#alarms.heard(from, report.alarms)
  }

  #freshReports(): Map<NodeId, NodeReport> {
    const now = performance.now()
    const fresh = new Map<NodeId, NodeReport>()
    for (const [id, { report, receivedMs }] of this.#reports) {
      if (now - receivedMs > 60_000) {
        this.#reports.delete(id)
        this.#readers.delete(id)
      } else if (now - receivedMs <= reportValidMs) fresh.set(id, report)
    }
    return fresh
  }

  #everySecond(): void {
    const own = this.#report()
    const { id, members } = own
    const others = [...this.#freshReports().values()].filter((report) => report.id !== id)
    this.#outOfReach = this.#reach.look(
      this.#expansion.document,
      members,
      others.map((report) => report.members),
      performance.now(),
    )
    this.#considerImpairment()
    // The machine may have started before its network, or a subnet may have moved.
    if (this.#homes.follow()) this.#sendVips(this.#state.document)
    this.#newcomers.look(
      this.#state.membership.learners,
      new Set([own, ...others].flatMap(({ heard = [] }) => heard.map((peer) => peer.id))),
      performance.now(),
    )
    this.#sessions.everySecond()
    if (this.#caughtUp && this.#outdated === '')
      this.#certificates.tick(this.#state, this.#heart?.consensus.role === 'leader')
    if (!this.#confirmed && !this.#confirming && this.#activeActive.wanted) void this.#confirm()
    this.#activeActive
      .judge(this.#fitness())
      .catch((error: Error) => this.#log('error', `active-active VIPs: ${error.message}`))
    this.#rates.add(Date.now(), this.#freshReports(), performance.now())
    this.#disk.look()
    if (this.#caughtUp && this.#outdated === '')
      this.#scheduler
        .tick(Date.now())
        .catch((error: Error) => this.#log('error', `scheduled changes: ${error.message}`, { stack: error.stack }))
    if (this.#caughtUp && this.#outdated === '') this.#updates.tick()
    // Whatever these two stumble over, clients are served.
    try {
      this.#remember(own)
      if (this.#caughtUp) this.#alarms.tick()
    } catch (error) {
      this.#log('error', `history or alarms: ${(error as Error).message}`, { stack: (error as Error).stack })
    }
  }

  /** Before all nodes have been heard twice, traffic would seem to be nothing. */
  #remember(report: NodeReport): void {
    const [{ user, system }, atMs] = [process.cpuUsage(), performance.now()]
    const before = this.#used
    this.#used = { microseconds: user + system, atMs }
    if (!this.#caughtUp || atMs < acquaintanceMs) return
    const processors = (user + system - before.microseconds) / 1000 / (atMs - before.atMs)
    const overview = this.#overview(false)
    if (overview.leader !== '' || overview.pair?.state === 'alone') this.#connectedMs = atMs
    const isCutOff = atMs - this.#connectedMs > reportValidMs
    this.#history.add(
      Date.now(),
      samplesOf(overview, report, this.#heart?.consensus.leaseRemainingMs ?? 0, processors, isCutOff),
    )
  }

  #changed(): void {
    for (const listener of this.#changeListeners) listener()
  }

  #overview(history: boolean): ClusterOverview {
    return buildOverview({
      self: this.#identity.id,
      clusterId: this.#identity.clusterId,
      atEpochMs: Date.now(),
      revision: this.#state.revision,
      ...this.#expansion,
      heart: this.#heart,
      reports: this.#freshReports(),
      rates: this.#rates,
      expiring: this.#certificates.expiring,
      history,
    })
  }

  // — the API —

  #context(): NodeContext {
    return {
      selfId: this.#identity.id,
      version,
      directory: this.#directory,
      state: () => this.#state,
      submit: (submission, id) => this.#submit(submission, id),
      readBarrier: () => this.#readBarrier(),
      heart: () => this.#heart,
      overview: (history) => this.#overview(history),
      history: this.#history,
      people: this.#people,
      witnesses: this.#witnesses,
      alarms: () => this.#alarms.view(),
      testAlarms: (destination, by) => this.#alarms.test(destination, by),
      handOver: async (to, group) => {
        const result = await this.#request((id) => ({
          type: 'transfer',
          id,
          to,
          ...(group === undefined ? {} : { group }),
        }))
        return result.ok ? { ok: true } : { ok: false, detail: result.detail }
      },
      goOnAlone: async (actor, detail) => {
        const command = encodeCommand({
          kind: 'audit',
          id: randomUUID(),
          actor,
          atEpochMs: Date.now(),
          action: 'node.remove',
          detail,
        })
        const result = await this.#request((id) => ({ type: 'go-on-alone', id, command }))
        return result.ok ? { ok: true } : { ok: false, detail: result.detail }
      },
      overrideAnchor: async (anchor) => {
        const result = await this.#request((id) => ({ type: 'override-anchor', id, anchor }))
        return result.ok ? { ok: true } : { ok: false, detail: result.detail }
      },
      removeNode: async (peerId) =>
        (await this.#request((id) => ({ type: 'remove-peer', id, peerId }))) as ProposeResult,
      joinAnchor: () => ({
        caFingerprint: caFingerprint(this.#directory),
        addresses: this.#state.membership.voters.filter((peer) => peer.role === 'node').map((peer) => peer.address),
      }),
      sessionTable: () => this.#proxy.sessions,
      logs: this.#logs(),
      tryMember: (pool, member, limitMs) =>
        tryResolved(this.#dns, this.#state.document, pool, member, (one) => this.#health.tryMember(pool, one, limitMs)),
      memberQuestion: this.#memberQuestion,
      metrics: () => {
        const { revision, sessionCount: sessions } = this.#state
        const certificates = expiries(this.#state.certificates)
        return metricsText({
          report: this.#ownReport(),
          heart: this.#heart,
          revision,
          sessions,
          sessionTable: this.#sessions.counters,
          certificates,
          traffic: this.#proxy.traffic(),
          discovery: this.#expansion.sources,
          droppedLogLines: droppedLogLines(),
        })
      },
      onChange: (listener) => {
        this.#changeListeners.add(listener)
        return () => this.#changeListeners.delete(listener)
      },
    }
  }

  #logs(): NodeContext['logs'] {
    const recent = this.#recentLog
    return {
      get lines() {
        return recent.lines
      },
      watch: (told) => recent.watch(told),
      accessTail: () => tailOf(joinPath(this.#directory, 'access.log'), accessTailBytes).text,
      watchAccess: (told) => this.#proxy.watchAccessLog(told),
    }
  }

  /** For browsers. */
  #ownCertificate(): TlsMaterial['keyPairs'][number] | undefined {
    const name = this.#state.document.console?.certificate
    return name === undefined ? undefined : this.#keyPairs.find((pair) => pair.name === name)
  }

  #listenOptions(): Parameters<typeof createApi>[1] {
    const colon = this.#apiAddress.lastIndexOf(':')
    const host = this.#apiAddress.slice(0, colon).replace(/^\[(.*)\]$/, '$1')
    const read = (name: string): string => readFileSync(joinPath(this.#directory, name), 'utf8')
    return {
      host,
      port: Number(this.#apiAddress.slice(colon + 1)),
      ...(isLoopback(host)
        ? {}
        : {
            tls: {
              certificate: read('node.pem') + read('ca.pem'),
              key: read('node.key'),
              named: () => this.#ownCertificate(),
            },
          }),
      socketPath: joinPath(this.#directory, 'api.sock'),
      isSocketForGroup: process.env.HAECHI_GROUP_SOCKET === '1',
      consoleDirectory: fileURLToPath(new URL('../webui/dist', import.meta.url)),
    }
  }

  async #stop(): Promise<void> {
    this.#stopping = true
    this.#watchNames()
    await this.#activeActive.withdraw()
    await Promise.all([this.#closeApi?.(), this.#proxy.stop(drainMs), this.#forwarding.stop(), this.#history.close()])
    await this.#activeActive.stop()
    this.#health.stop()
    this.#sessions.stop()
    process.exit(0)
  }
}

/** Also when there is none (any more): the heart has to hear of that. */
function preferenceOf({ failover }: ConfigurationDocument): Extract<ToHeart, { type: 'prefer' }> {
  const { preferredNode = '', preempt = false, preemptDelay = '0ms' } = failover ?? {}
  return { type: 'prefer', preferred: preferredNode, preempt, preemptDelayMs: durationMs(preemptDelay) }
}

/** Without a VIP in a group there are none: the leader holds everything. */
function groupsOf({ vips, failover }: ConfigurationDocument): Extract<ToHeart, { type: 'groups' }> {
  const { groups: wishes = [], spread = false } = failover ?? {}
  const byGroup = Map.groupBy(
    vips.filter(({ mode }) => mode === 'active-passive'),
    ({ group = defaultGroup }) => group,
  )
  if (byGroup.size === 0 || (byGroup.size === 1 && byGroup.has(defaultGroup)))
    return { type: 'groups', groups: [], spread: false }
  const groups = [...byGroup].map(([name, members]) => {
    const {
      preferredNode: preferred = '',
      preempt = false,
      preemptDelay = '0ms',
    } = wishes.find((wish) => wish.name === name) ?? {}
    return { name, preferred, preempt, preemptDelayMs: durationMs(preemptDelay), vips: members.map((vip) => vip.name) }
  })
  return { type: 'groups', groups, spread }
}

function isLoopback(address: string): boolean {
  if (address === 'localhost') return true
  return ipaddr.isValid(address) && ipaddr.process(address).range() === 'loopback'
}

/** How long ago this node heard from each peer, for those that do not hear it themselves. */
function heardOf(heart: HeartStatus): { id: string; agoMs: number }[] {
  return heart.consensus.peers.flatMap(({ peer, lastHeardAgoMs }) =>
    lastHeardAgoMs === null ? [] : [{ id: peer.id, agoMs: lastHeardAgoMs }],
  )
}

function unknownFate(detail: string): SubmitResult {
  return { ok: false, refusal: { ok: false, code: 'timeout', retrySafe: false, detail } }
}

const { values } = parseArgs({
  options: {
    dir: { type: 'string' },
    api: { type: 'string' },
    workers: { type: 'string' },
    sentinel: { type: 'string' },
  },
})
if (values.dir === undefined) throw new Error('--dir is missing: the heart starts this process')
const workers = values.workers === undefined ? availableParallelism() : Number(values.workers)
const sentinel = values.sentinel === undefined ? undefined : Number(values.sentinel)
await new Child({ directory: values.dir, api: values.api, workers, sentinel }).start()
