/**
 * Manages the data plane from the main thread: compiles documents into tables, owns the shared memory and the workers,
 * restarts dead workers, and reads the counters.
 */
import { randomBytes } from 'node:crypto'
import { threadsNamed } from '../../../../libc/scheduler.ts'
import { every } from '../../../../libc/ticker.ts'
import { Thread } from '../../../base/threads/thread.ts'
import { proxyMessages } from '../../../../messages/en/proxy.ts'
import { compileMap } from '../maps/compile.ts'
import type { Message } from '../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { isDiscoveredName } from '../../../config/values/host-name.ts'
import type {
  ConcurrencyCounters,
  ListenerCounters,
  MemberCounters,
  MemberHealth,
  PoolCircuit,
  TransportReport,
} from '../../../observe/counters.ts'
import { AccessLog } from '../../../observe/access-log/access-log.ts'
import { AuthorityExpiry } from '../tls/authority-expiry.ts'
import { AbsentWorkers } from './absent-workers.ts'
import { ServiceChannels } from './channels.ts'
import { ConcurrencyLimits } from './concurrency-limits.ts'
import { CounterReader } from './counters/reader.ts'
import { defaultWorkers } from './default-workers.ts'
import type { TrafficReport } from '../../../observe/traffic/traffic.ts'
import { KeptFilterMemory } from './filter-memory.ts'
import { withHashSeeds } from './hash-seeds.ts'
import { Http3Statuses } from './http3-status.ts'
import { DescriptorAlarm, descriptorLimits, isOutOfDescriptors, softLimit } from '../shared/descriptors.ts'
import { DynamicWeights } from './dynamic-weights.ts'
import { releaseDeparted } from './departed-slots.ts'
import { noNames, type PersistenceNames } from '../../../config/change/persistence-names.ts'
import { Renames, withPersistenceNames } from './renames.ts'
import { differInMembersOnly } from './member-diff.ts'
import { lookEveryMs, MemberWatch } from './member-watch.ts'
import type { SessionKeeper } from '../../../state/sessions/keeper.ts'
import { WorkerRequestFeed } from './request-feed.ts'
import { KeptSessions } from './session-table.ts'
import type { ApplyReport, Proxy, ProxyOptions } from './proxy.ts'
import { TransparentListeners } from './transparent-listeners.ts'
import { keepWarm, warmUpTable } from './warm-up-table.ts'
import { WorkerTransports } from './worker-transports.ts'
import { noChallenges, type Challenges } from '../runtime/challenges.ts'
import { inSlices } from '../../../base/slices/slices.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { TableCompiler, type ChangedMember } from '../route/compiler.ts'
import { anyLogOf } from '../route/filter-plan.ts'
import { editBatches } from '../route/table-edits.ts'
import type { RouteTable } from '../route/table.ts'
import { errorCodes } from '../shared/error-codes.ts'
import {
  allocate,
  Factor,
  ListenerField,
  maxListeners,
  maxMembers,
  maxPools,
  maxRoutes,
  Shared,
  type SharedBuffers,
} from '../shared/memory.ts'
import { NamedSlots } from '../shared/slots.ts'
import { transportWanted } from '../transport/choose.ts'
import type { TransportName } from '../transport/names.ts'
import { maxCrowd } from '../transport/uring/ring.ts'
import type { TlsMaterial } from '../tls/material.ts'
import { SharedMaterial, type TlsUpdate } from '../tls/shared-material.ts'
import { awaitOrphanedSockets } from './orphaned-sockets.ts'
import type { FromWorker, Relay, ToWorker, WorkerData } from '../worker/worker.ts'
import { WorkerLoad } from './worker-load.ts'
import { WorkerWatchdog } from './worker-watchdog.ts'
import { sixteenths } from '../pool/balance/weights.ts'

export function createProxy(options: ProxyOptions): Proxy {
  return new Manager(options)
}

type Failures = ApplyReport['failures']

/** A worker may die this often within the window before the node reports that it cannot serve. */
const restartBudget = 5
const restartWindowMs = 60_000

const checkEveryMs = 1000
/** Failed listeners are retried once in this many checks: an address may appear late, or a port become free. */
const retryChecks = 2

/** Semi-spaces of 4 MiB. With V8's default, a large table grows them by tens of MiB that requests do not need. */
const resourceLimits = { maxYoungGenerationSizeMb: 12 }

const emptyTable: RouteTable = { revision: 0, listeners: [], pools: [] }

interface ProxyWorker {
  readonly handle: Thread<ToWorker, FromWorker>
  readonly index: number
  readonly waiting: Map<number, (failures: Failures) => void>
  /** The table that it was sent last. */
  table: RouteTable
  readonly watchdog: WorkerWatchdog
  readonly load: WorkerLoad
  /** The worker has exited and was not replaced, so it replies to no message. */
  dead: boolean
}

interface Compilation {
  readonly changesListeners: boolean
  /**
   * Members to drain or disable once the workers have the table. Shared memory reaches the workers first, and would
   * leave them without a member until they know the new ones.
   */
  readonly replaced: readonly ChangedMember[]
}

class Manager implements Proxy {
  readonly requests = new WorkerRequestFeed((watches) => this.#broadcast({ type: 'watch', watches }))
  readonly channels: ServiceChannels
  readonly #options: ProxyOptions
  readonly #transport: TransportName
  readonly #buffers: SharedBuffers
  readonly #shared: Shared
  readonly #slots: NamedSlots
  /** The slots of removed members, which still hold their last health. */
  readonly #departedMembers = new Set<number>()
  readonly #compiler: TableCompiler
  readonly #renames: Renames
  readonly #dynamicWeights: DynamicWeights
  readonly #memberWatch: MemberWatch
  readonly #filterMemory = new KeptFilterMemory()
  readonly #accessLog: AccessLog
  readonly #sessions: KeptSessions
  readonly #concurrencyLimits: ConcurrencyLimits
  readonly #threads: ProxyWorker[] = []
  readonly #crashesMs: number[] = []
  readonly #descriptorAlarm: DescriptorAlarm
  readonly #absent: AbsentWorkers
  readonly #transports: WorkerTransports
  readonly #http3: Http3Statuses
  readonly #counters: CounterReader
  #table: RouteTable = emptyTable
  /** The document that `#table` was compiled from. */
  #document: EffectiveDocument | undefined
  /** What came with the last revision. */
  #persistenceNames: PersistenceNames = noNames
  #held: readonly string[] | undefined
  /** Until ticket keys are supplied, only this process can resume its TLS sessions. */
  readonly #tls = new SharedMaterial(randomBytes(48))
  readonly #authorityExpiry = new AuthorityExpiry()
  #challenges = noChallenges
  #restoredSecrets: readonly string[] = []
  #failures: Failures = []
  #checksToRetry = retryChecks
  #nextId = 1
  #working: Promise<unknown> = Promise.resolve()
  /** Keeps the edits of two tables apart: a restarted worker gets its table outside `#working`. */
  #sending: Promise<unknown> = Promise.resolve()
  #newest = 0
  #stopping = false
  #stopped: Promise<void> | undefined
  #stopAtMs = Infinity
  readonly #transparent: TransparentListeners
  #stopChecks: (() => void) | undefined
  #stopMemberWatch: (() => void) | undefined

  constructor(options: ProxyOptions) {
    this.#options = options
    this.#transport = options.transport ?? transportWanted(process.env, (fault) => options.log('error', fault))
    const workers = options.workers ?? defaultWorkers((text) => options.log('info', text))
    this.#buffers = withHashSeeds(allocate(workers, descriptorLimits(softLimit(), workers)), options.persistenceSecret)
    const shared = new Shared(this.#buffers, 0)
    this.channels = new ServiceChannels(workers, (index, message, transfer) => {
      const thread = this.#threads[index]
      if (thread?.dead === false) thread.handle.post(message, transfer)
    })
    this.#accessLog = new AccessLog({
      file: this.#buffers.logToFile,
      stdout: this.#buffers.logToStdout,
      path: options.accessLogPath ?? 'access.log',
      isRotatedExternally: options.isAccessLogRotatedExternally ?? false,
      log: options.log,
    })
    this.#shared = shared
    this.#sessions = new KeptSessions(options, this.#buffers.workers)
    this.#concurrencyLimits = new ConcurrencyLimits(workers)
    this.#dynamicWeights = new DynamicWeights(shared)
    this.#descriptorAlarm = new DescriptorAlarm(this.#buffers.descriptorLimits)
    this.#absent = new AbsentWorkers(this.#buffers.workers)
    this.#transports = new WorkerTransports(this.#buffers.workers)
    this.#transparent = new TransparentListeners(shared, options)
    this.#http3 = new Http3Statuses(options.log)
    const memberWatch = new MemberWatch(shared, options.log)
    this.#memberWatch = memberWatch
    this.#counters = new CounterReader(shared, {
      table: () => this.#table,
      failures: () => this.#failures,
      memberWatch,
      http3: this.#http3,
      transparent: this.#transparent,
      accessLog: this.#accessLog,
    })
    this.#slots = new NamedSlots(
      { listeners: maxListeners, routes: maxRoutes, pools: maxPools, members: maxMembers },
      {
        listeners: {
          idle: (slot) => shared.connections(slot) === 0,
          renew: (slot) => (shared.renewListener(slot), shared.traffic.renew('listeners', slot)),
        },
        routes: { idle: () => true, renew: (slot) => shared.traffic.renew('routes', slot) },
        pools: { idle: (slot) => shared.poolActive(slot) === 0, renew: (slot) => shared.traffic.renew('pools', slot) },
        members: {
          idle: (slot) => shared.active(slot) === 0,
          renew: (slot) => (shared.renewMember(slot), memberWatch.forget(slot), shared.traffic.renew('members', slot)),
        },
      },
    )
    this.#renames = new Renames(this.#slots, shared, memberWatch)
    this.#compiler = new TableCompiler(this.#slots, this.#filterMemory)
  }

  async start(): Promise<void> {
    for (let index = 0; index < this.#buffers.workers; index++)
      this.#spawn(index, index === 0 ? this.#options.sentinelDescriptor : undefined)
    await this.#applyTableOn(this.#threads, 'apply')
    this.#stopChecks = every(checkEveryMs, () => {
      this.#watchWorkers()
      this.#retryListeners()
      this.#transparent.update(this.#table, performance.now())
      this.#dynamicWeights.update(this.#table)
      const before = this.#descriptorAlarm.problem
      this.#descriptorAlarm.update(
        this.#shared.descriptors(),
        this.#refusedForDescriptors(),
        isOutOfDescriptors(),
        performance.now(),
      )
      const { problem } = this.#descriptorAlarm
      if ((problem === undefined) !== (before === undefined))
        this.#options.log('warn', problem?.text ?? 'new clients are served again: file descriptors are available')
    })
    this.#stopMemberWatch = every(lookEveryMs, () => this.#memberWatch.look(performance.now()))
  }

  /** A worker that hangs holds its connections and its share of new ones: end it, so that another takes its place. */
  #watchWorkers(): void {
    for (const thread of this.#threads) {
      if (thread.dead) continue
      const work = this.#shared.work(thread.index, this.#table.listeners)
      thread.load.update(performance.now(), this.#shared.idleMs(thread.index), work)
      const finding = thread.watchdog.check(this.#shared.turns(thread.index), work)
      if (finding === 'hangs') {
        this.#options.log('error', `proxy worker ${thread.index} hangs: ending it`)
        this.#absent.hangs(thread.index)
        this.#options.workersChanged?.()
        void thread.handle.terminate()
      } else if (finding === 'stuck') {
        // An ordinary exit waits for every thread.
        process.once('exit', () => process.kill(process.pid, 'SIGKILL'))
        const message = proxyMessages.workerStuck({ index: thread.index })
        this.#options.failed(message.text, message)
      }
    }
  }

  #retryListeners(): void {
    const isDue = (): boolean => this.#failures.length > 0 || this.#http3.needsRetry
    if (!isDue() || --this.#checksToRetry > 0) return
    this.#checksToRetry = retryChecks
    this.#working = this.#working.then(async () => {
      const before = this.#failures
      if (!isDue() || this.#stopping) return
      const { failures } = await this.#applyTableOnAll()
      const still = new Set(failures.map((failure) => failure.listener))
      for (const listener of new Set(before.map((failure) => failure.listener)))
        if (!still.has(listener)) this.#options.log('info', `listener ${listener} listens now`)
    })
  }

  #spawn(index: number, sentinelDescriptor?: number): ProxyWorker {
    const workerData: WorkerData = {
      buffers: this.#buffers,
      worker: index,
      nodeId: this.#options.nodeId,
      transport: this.#transport,
      persistenceSecret: this.#sessions.secret,
      sessions: this.#sessions.buffer,
      apiPort: this.#options.apiPort,
      sentinelDescriptor,
    }
    const name = `proxy-${index}`
    const handle = new Thread<ToWorker, FromWorker>(new URL('../worker/worker.ts', import.meta.url), {
      workerData,
      name,
      resourceLimits,
      onMessage: (message) => this.#receive(thread, message),
      onError: ({ message, stack }) =>
        this.#options.log('error', `proxy worker ${index} failed: ${message}`, { stack }),
      onExit: (code) => this.#exited(thread, code),
    })
    const thread: ProxyWorker = {
      handle,
      index,
      waiting: new Map(),
      table: emptyTable,
      watchdog: new WorkerWatchdog(threadsNamed(name)),
      load: new WorkerLoad(threadsNamed(name)),
      dead: false,
    }
    const isSuccessor = this.#threads[index] !== undefined
    this.#threads[index] = thread
    handle.post({ type: 'tls', update: this.#tls.snapshot() })
    handle.post({ type: 'challenges', id: 0, challenges: this.#challenges })
    handle.post({ type: 'watch', watches: this.requests.watches })
    handle.post({ type: 'restored-secrets', secrets: this.#restoredSecrets })
    this.channels.workerStarted(index)
    // Clients may be waiting for a successor, and a warm-up would delay them longer than cold code does.
    handle.post({ type: 'warm-up', table: isSuccessor ? undefined : warmUpTable() })
    return thread
  }

  #broadcast(message: ToWorker): void {
    for (const { handle } of this.#threads) handle.post(message)
  }

  #receive(thread: ProxyWorker, message: FromWorker): void {
    const { index, handle } = thread
    if (message.type === 'channel') this.channels.get(message.name).onMessage?.(index, message.message)
    if (message.type === 'session-updates') this.#sessions.keeper?.receive(index, message.batch)
    if (message.type === 'failure') this.#options.log('warn', message.line.text, { requests: message.line.count })
    if (message.type === 'requests') this.requests.receive(message.batch)
    if (message.type === 'http3') this.#http3.record(index, message.statuses)
    if (message.type === 'transport') this.#transportOf(index, message)
    if (message.type === 'idle') keepWarm(handle.worker, this.#table, message.warmed)
    if (message.type === 'applied') thread.watchdog.isServing = true
    if (message.type !== 'applied' && message.type !== 'finished') return
    thread.waiting.get(message.id)?.(message.type === 'applied' ? message.failures : [])
    thread.waiting.delete(message.id)
  }

  /** Logs once for all workers, and again if a restarted worker changes the result. */
  #transportOf(index: number, choice: Extract<FromWorker, { type: 'transport' }>): void {
    if (choice.name === 'io_uring') this.#descriptorAlarm.maxConnectionsPerWorker = maxCrowd
    const changed = this.#transports.record(index, choice)
    if (changed === undefined) return
    const { name, fallbackReason } = changed
    if (fallbackReason === undefined) this.#options.log('info', `the data plane reaches the kernel by ${name}`)
    else
      this.#options.log(
        this.#transport === 'io_uring' ? 'warn' : 'info',
        `requests take more CPU time because ${name === 'mixed' ? 'part of ' : ''}the data plane uses node:net, not io_uring: ${fallbackReason}`,
      )
  }

  get transport(): TransportReport | undefined {
    return this.#transports.report
  }

  #exited(thread: ProxyWorker, code: number): void {
    thread.dead = true
    this.#shared.giveBack(thread.index)
    this.#concurrencyLimits.workerEnded(thread.index)
    this.#http3.record(thread.index, [])
    this.channels.workerEnded(thread.index)
    for (const done of thread.waiting.values()) done([])
    thread.waiting.clear()
    if (this.#stopping) return
    const now = performance.now()
    this.#crashesMs.push(now)
    const recent = this.#crashesMs.filter((at) => now - at < restartWindowMs)
    this.#options.log('error', `proxy worker ${thread.index} ended`, { code, recentCrashes: recent.length })
    if (recent.length > restartBudget) {
      const message = proxyMessages.workersCrashing({ times: recent.length, seconds: restartWindowMs / 1000 })
      this.#options.failed(message.text, message)
      return
    }
    const fresh = this.#spawn(thread.index)
    this.#absent.ended(thread.index, now)
    void this.#applyTableOn([fresh], 'apply').then(() => {
      if (!fresh.dead) this.#absent.serves(thread.index)
      this.#options.workersChanged?.()
    })
    this.#options.workersChanged?.()
  }

  absence(): Message | undefined {
    return this.#absent.problem(performance.now())
  }

  workerLoads(): readonly WorkerLoad[] {
    return this.#threads.map(({ load }) => load)
  }

  silentWorkers(): number {
    return this.#threads.filter(({ dead, watchdog }) => !dead && watchdog.isSilent).length
  }

  /** Sends the active table. Resolves when each worker has applied it or has died. */
  async #applyTableOn(threads: readonly ProxyWorker[], type: 'apply' | 'members'): Promise<Failures[]> {
    const sent = this.#sending.then(() => inSlices(this.#sendTable([...threads], type)))
    this.#sending = sent.catch(() => undefined)
    return Promise.all(await sent)
  }

  *#sendTable(threads: readonly ProxyWorker[], type: 'apply' | 'members'): Steps<Promise<Failures>[]> {
    const table = this.#transparent.served(this.#table)
    for (const [before, group] of Map.groupBy(threads, (thread) => thread.table)) {
      for (const edits of editBatches(before, table)) {
        for (const { handle } of group) {
          handle.post({ type: 'edits', edits })
          yield
        }
      }
    }
    return threads.map((thread) => {
      // The first table of a restarted worker has listeners too.
      const isFirst = thread.table === emptyTable
      const id = this.#nextId++
      thread.table = table
      if (type === 'members' && !isFirst) return this.#send(thread, { type, id })
      return this.#send(thread, { type: 'apply', id, revision: table.revision, held: this.#held })
    })
  }

  #send(thread: ProxyWorker, message: Extract<ToWorker, { id: number }>): Promise<Failures> {
    if (thread.dead) return Promise.resolve([])
    return new Promise((resolve) => {
      thread.waiting.set(message.id, resolve)
      thread.handle.post(message)
    })
  }

  async #applyTableOnAll(): Promise<ApplyReport> {
    const { revision } = this.#table
    const prepared = this.#transparent.prepare(this.#table)
    if (prepared !== undefined) await prepared
    const all = await this.#applyTableOn(this.#threads, 'apply')
    const distinct = new Map(all.flat().map((failure) => [`${failure.listener} ${failure.address}`, failure]))
    this.#failures = [...distinct.values(), ...this.#transparent.failures(this.#table)]
    return { revision, failures: this.#failures }
  }

  apply(revision: number, document: EffectiveDocument, names: PersistenceNames = noNames): Promise<ApplyReport> {
    const mine = ++this.#newest
    const work = this.#working.then(async () => {
      // A newer call is queued, and its result covers this one.
      if (mine !== this.#newest) return { revision: this.#table.revision, failures: this.#failures }
      await this.#options.beforeDocument?.(document)
      this.#persistenceNames = names
      const { replaced } = await inSlices(this.#compile(revision, document, false))
      return this.#applyTableOnAll().finally(() => inSlices(this.#setStates(replaced)))
    })
    this.#working = work.catch(() => undefined)
    return work
  }

  /** Makes the document's table the active one, in the last step. `isEdit`: only members have changed. */
  *#compile(revision: number, document: EffectiveDocument, isEdit: boolean): Steps<Compilation> {
    const opened = withPersistenceNames(this.#options.openSecrets?.(document) ?? document, this.#persistenceNames)
    for (const map of document.maps ?? []) yield* compileMap(map)
    if (!isEdit && this.#options.prepareDocument !== undefined) yield* this.#options.prepareDocument(document)
    if (!isEdit) this.#renames.moveSlots(this.#table.pools, opened.pools)
    const former = isEdit ? undefined : this.#document
    if (former !== undefined) this.#renames.moveListeners(former, document)
    const { table: compiled, members, changesListeners } = yield* this.#compiler.compile(revision, opened)
    this.#filterMemory.settle()
    yield
    const table = this.#concurrencyLimits.configure(
      document,
      this.#sessions.extend(document, this.#options.extendTable?.(document, compiled) ?? compiled),
    )
    yield* this.#memberWatch.configure(table, performance.now())
    if (former !== undefined)
      this.#renames.followHosts({ document: former, pools: this.#table.pools }, { document, pools: table.pools })
    const { enabled = [], withdrawn = [] } = Object.groupBy(members, ({ member }) =>
      member.state === 'enabled' ? 'enabled' : 'withdrawn',
    )
    const hasNew = enabled.some(({ isNew }) => isNew)
    yield* this.#setStates([...enabled, ...withdrawn.filter(({ isNew }) => isNew || !hasNew)])
    yield* releaseDeparted(this.#slots, this.#table, table, this.#departedMembers)
    this.#table = table
    this.#document = document
    if (!isEdit) this.#options.onDocument?.(document)
    this.#configureSessions(isEdit)
    if (table.listeners.some(({ filters }) => anyLogOf(filters) !== undefined)) this.#accessLog.start()
    return { changesListeners, replaced: withdrawn.filter(({ isNew }) => hasNew && !isNew) }
  }

  #configureSessions(isEdit: boolean): void {
    const made = (buffer: SharedArrayBuffer): void => this.#broadcast({ type: 'sessions', buffer })
    this.#sessions.configure(made, isEdit)
  }

  *#setStates(members: readonly ChangedMember[]): Steps {
    for (const member of members) yield this.#setState(member)
  }

  /** Publishes the administrative state of a member. */
  #setState({ member: { name, state }, slot, isNew }: ChangedMember): void {
    const set = (health: MemberHealth): void => this.#memberWatch.setHealth(slot, health, performance.now())
    if (state !== 'enabled') return set(state === 'drain' ? 'draining' : 'disabled')
    const before = this.#shared.health(slot)
    // A member that returns must not start with the health it had when it left.
    const wasDown = isNew && this.#departedMembers.delete(slot) && before !== 'up'
    if (
      before === 'draining' ||
      before === 'disabled' ||
      (isNew && (wasDown || isDiscoveredName(name)) && !this.#renames.hasHealth(slot))
    )
      set('checking')
  }

  applyMembers(document: EffectiveDocument): Promise<unknown> {
    const work = this.#working.then(async (): Promise<unknown> => {
      const isEdit = this.#document !== undefined && differInMembersOnly(this.#document, document)
      const { changesListeners, replaced } = await inSlices(this.#compile(this.#table.revision, document, isEdit))
      const sent = isEdit && !changesListeners ? this.#applyTableOn(this.#threads, 'members') : this.#applyTableOnAll()
      return sent.finally(() => inSlices(this.#setStates(replaced)))
    })
    this.#working = work.catch(() => undefined)
    return work
  }

  setHeld(addresses: readonly string[] | undefined): Promise<ApplyReport> {
    const work = this.#working.then(() => {
      // This is called after every configuration change, usually with unchanged addresses.
      if (addresses?.join() === this.#held?.join()) return { revision: this.#table.revision, failures: this.#failures }
      this.#held = addresses
      return this.#applyTableOnAll()
    })
    this.#working = work.catch(() => undefined)
    return work
  }

  setTlsMaterial(material: TlsMaterial): Promise<void> {
    const work = this.#working.then(async () => {
      const send = (update: TlsUpdate): void => this.#broadcast({ type: 'tls', update })
      await inSlices(this.#tls.update(material, send))
      const reapply = (): void => {
        this.#working = this.#working.then(() => this.#applyTableOnAll()).catch(() => undefined)
      }
      this.#authorityExpiry.watch(material.authorities, reapply, this.#tls.validityEpochsMs())
      // Reapply the table: a listener's missing certificate may have arrived.
      await this.#applyTableOnAll()
    })
    this.#working = work.catch(() => undefined)
    return work
  }

  setChallenges(challenges: Challenges): Promise<void> {
    this.#challenges = challenges
    return this.#askAll((id) => ({ type: 'challenges', id, challenges }))
  }

  setRestoredSecrets(secrets: readonly string[]): void {
    if (secrets.join() === this.#restoredSecrets.join()) return
    this.#restoredSecrets = secrets
    this.#broadcast({ type: 'restored-secrets', secrets })
  }

  setMemberHealth(pool: string, member: string, health: MemberHealth): void {
    // A late probe of a removed member must not be watched again.
    if (isDiscoveredName(member) && this.#slots.isMemberGone(pool, member)) return
    const slot = this.#slots.borrowMember(pool, member)
    if (this.#renames.accepts(slot, health)) this.#memberWatch.setHealth(slot, health, performance.now())
  }

  setDemoted(pool: string, member: string): void {
    if (isDiscoveredName(member) && this.#slots.isMemberGone(pool, member)) return
    this.#memberWatch.setDemoted(this.#slots.borrowMember(pool, member))
  }

  setCheckResult(pool: string, member: string, hasPassed: boolean): void {
    if (isDiscoveredName(member) && this.#slots.isMemberGone(pool, member)) return
    this.#memberWatch.setCheckResult(this.#slots.borrowMember(pool, member), hasPassed)
  }

  setMemberWeight(pool: string, member: string, percent: number): void {
    if (isDiscoveredName(member) && this.#slots.isMemberGone(pool, member)) return
    const factor = Math.max(1, Math.ceil((percent * sixteenths) / 100))
    this.#shared.setFactor(this.#slots.borrowMember(pool, member), Factor.dynamic, factor)
  }

  get sessions(): SessionKeeper | undefined {
    return this.#sessions.keeper
  }

  listeners(): readonly ListenerCounters[] {
    return this.#counters.listeners()
  }

  listenerTraffic(): TrafficReport['listeners'] {
    return this.#counters.listenerTraffic()
  }

  poolTraffic(): TrafficReport['pools'] {
    return this.#counters.poolTraffic()
  }

  reserveDescriptors(amount: number): void {
    this.#shared.reserveDescriptors(amount)
  }

  get routeCounters(): Proxy['routeCounters'] {
    return this.#shared.traffic
  }

  get limitCounts(): Proxy['limitCounts'] {
    return this.#shared
  }

  traffic(): TrafficReport {
    return this.#counters.traffic()
  }

  members(): readonly MemberCounters[] {
    return this.#counters.members()
  }

  eachMember(): Iterable<MemberCounters> {
    return this.#counters.eachMember()
  }

  membersAfterFailures(pools: ReadonlySet<string>): Iterable<MemberCounters> {
    return this.#counters.membersAfterFailures(pools)
  }

  circuits(): readonly PoolCircuit[] {
    return this.#counters.circuits()
  }

  get accessLogCopies(): readonly SharedArrayBuffer[] {
    return this.#buffers.logCopies
  }

  reopenAccessLog(): void {
    this.#accessLog.reopen()
  }

  watchAccessLog(told: (piece: Buffer) => void): () => void {
    return this.#accessLog.watch(told)
  }

  concurrencyLimits(): readonly ConcurrencyCounters[] {
    return this.#concurrencyLimits.counters()
  }

  /** Client and member connections refused for lack of file descriptors. */
  #refusedForDescriptors(): number {
    const field = ListenerField.errors + errorCodes.indexOf('descriptor-limit')
    let sum = 0
    for (const { slot } of this.#table.listeners) sum += this.#shared.listenerTotal(slot, field)
    return sum
  }

  problems(): readonly Message[] {
    return [this.#descriptorAlarm.problem, this.absence()].filter((problem) => problem !== undefined)
  }

  finish(limitMs: number, addresses?: readonly string[], relay?: Relay): Promise<void> {
    return this.#askAll((id) => ({ type: 'finish', id, limitMs, addresses, relay }))
  }

  closeHttp3(address: string): Promise<void> {
    return this.#askAll((id) => ({ type: 'close-http3', id, address }))
  }

  /** Resolves when every worker has replied `finished`, or has died. */
  async #askAll(message: (id: number) => Extract<ToWorker, { id: number }>): Promise<void> {
    await Promise.all(this.#threads.map((thread) => this.#send(thread, message(this.#nextId++))))
  }

  stop(drainMs: number, lost: readonly string[] = []): Promise<void> {
    const message = { type: 'stop', drainMs, lost } as const
    this.#stopAtMs = Math.min(this.#stopAtMs, performance.now() + drainMs)
    if (this.#stopped === undefined) return (this.#stopped = this.#stop(message))
    for (const { dead, handle } of this.#threads) if (!dead) handle.post(message)
    return this.#stopped
  }

  async #stop(message: Extract<ToWorker, { type: 'stop' }>): Promise<void> {
    this.#stopping = true
    this.#stopChecks?.()
    this.#sessions.stop()
    this.#stopMemberWatch?.()
    await this.#working
    this.#authorityExpiry.stop()
    this.#concurrencyLimits.stop()
    await Promise.all(this.#threads.map(({ handle }) => handle.finish(message, message.drainMs + 1000)))
    await awaitOrphanedSockets(this.#table.listeners, () => this.#stopAtMs)
    await Promise.all([this.#accessLog.stop(), this.#options.interception?.disable()])
  }
}
