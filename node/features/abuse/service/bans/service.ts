/** Owns a node's bans: takes them from workers, operators and peers, and passes them to workers and the kernel. */
import { abuseMessages } from '../../messages/en.ts'
import { coded } from '../../../../../messages/message.ts'
import type { EffectiveDocument } from '../../../../config/schema/document.ts'
import { addressBytes, contains, readNetwork } from '../../../../config/values/cidr.ts'
import type { Page } from '../../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../../traffic/proxy/control/channels.ts'
import type { BanChange, BanChannel, Offense } from '../../filter/channels.ts'
import { buildAddressSet } from '../../../../traffic/proxy/shared/address-set.ts'
import { allocateNotices, Notices } from '../../../../traffic/proxy/shared/notices.ts'
import { encodeNotice } from '../../filter/ban-notices.ts'
import type { ServiceContext, Service } from '../../../../services/context.ts'
import type { TableWrites } from '../../../../state/records.ts'
import type { SubmitResult } from '../../../../state/types.ts'
import { KernelBans } from './kernel.ts'
import { banListenersOf, clusterEndpointsOf, renamedListeners, type BanListener } from './listeners.ts'
import { BanReplication } from './replication.ts'
import { banRecord, StoredBans } from './stored.ts'
import { banLimits, BanTable, type BanEntry, type BanReason } from './table.ts'

const topic = 'bans'
const statusTopic = 'ban-status'
/** Automatic bans that are logged one by one in a second. */
const maxLogLines = 5

export interface NodeBanStatus {
  readonly node: string
  readonly bans: number
  readonly listeners: readonly {
    readonly name: string
    readonly enforcement: 'kernel' | 'proxy'
    readonly reason: string
  }[]
}

export class BanService implements Service {
  readonly #context: ServiceContext
  readonly #channel: ServiceChannel<BanChannel>
  readonly #table: BanTable
  readonly #replication: BanReplication
  readonly #kernel: KernelBans | undefined
  readonly #stored: StoredBans | undefined
  readonly #notices = new Notices(allocateNotices(2048, 382))
  readonly #subscribers = new Set<number>()
  readonly #created: Record<BanReason, number> = { requests: 0, errors: 0, manual: 0 }
  #dropped = 0
  #logLines = 0
  #document: EffectiveDocument | undefined
  /** The endpoints of the cluster's members that `#listeners` was made with. */
  #endpoints = ''
  #listeners: readonly BanListener[] = []
  readonly #forWorkers: BanEntry[] = []
  #isStopped = false

  constructor(context: ServiceContext) {
    this.#context = context
    this.#table = new BanTable(context.nodeId)
    this.#replication = new BanReplication(this.#table)
    this.#stored = context.cluster && new StoredBans(context.cluster, this.#table)
    this.#kernel = context.nftables && new KernelBans(context.nftables, this.#table, context.log)
    this.#channel = context.channels.get<BanChannel>(topic)
    this.#channel.onMessage = (worker, message) =>
      message === 'subscribe' ? this.#subscribe(worker) : this.#onOffense(message)
    this.#channel.onWorkerEnded = (worker) => this.#subscribers.delete(worker)
    context.peers.listen(topic, (_from, body) => {
      for (const entry of this.#replication.receive(body, performance.now())) this.#enforce(entry)
    })
    context.peers.listen(statusTopic, () => this.#ownStatus())
  }

  configure(document: EffectiveDocument): void {
    if (this.#isStopped) return
    const [before, former] = [this.#document, this.listeners]
    this.#document = document
    const endpoints = this.#memberEndpoints()
    const cluster = clusterEndpointsOf(endpoints)
    this.#endpoints = endpoints.join()
    this.#listeners = banListenersOf(document, cluster)
    const isUsed = this.#listeners.length > 0
    this.#channel.publish(
      isUsed ? { nodeAddresses: buildAddressSet(cluster.addresses), notices: this.#notices.memory } : undefined,
    )
    this.#kernel?.configure(this.#listeners.filter(({ proxyOnly }) => proxyOnly === undefined))
    this.#loadStored()
    if (before !== undefined)
      for (const [from, to] of renamedListeners(before, document, former)) this.#follow(from, to)
    void this.#kernel?.sync()
  }

  /** Gives a renamed listener exactly the bans of its former name. That keeps its own, for workers that still use it. */
  #follow(from: string, to: string): void {
    const nowMs = performance.now()
    const bans = Map.groupBy(this.#table.active(nowMs), ({ listener }) => listener)
    const stale = (bans.get(to) ?? []).filter(({ client }) => !this.#table.isBanned({ listener: from, client }, nowMs))
    const entries = [
      ...stale.map((ban) => this.#table.write(ban, 0, nowMs)),
      ...(bans.get(from) ?? []).map((ban) => this.#table.write({ ...ban, listener: to }, ban.untilMs - nowMs, nowMs)),
    ].filter((entry) => entry !== undefined)
    for (const entry of entries) this.#enforce(entry)
    if (this.#context.cluster?.isLeader() !== true) return
    const manual = entries.filter(({ reason }) => reason === 'manual')
    const records = manual.map((entry) => banRecord(entry, Math.ceil(entry.untilMs - nowMs)))
    this.#stored?.write(records).catch(() => undefined)
  }

  everySecond(): void {
    if (this.#document === undefined || this.#isStopped) return
    const nowMs = performance.now()
    this.#logLines = 0
    this.#table.expire(nowMs)
    this.#loadStored()
    void this.#stored?.sweep()
    void this.#kernel?.sync()
    if (this.#listeners.length === 0) return
    if (this.#memberEndpoints().join() !== this.#endpoints) this.configure(this.#document)
    this.#context.peers.broadcast(topic, this.#replication.next(nowMs))
  }

  /** The names of the listeners that have `ban`, themselves or on a route. */
  get listeners(): string[] {
    return this.#listeners.map(({ name }) => name)
  }

  /** The current bans of those listeners. */
  list(): (BanEntry & BanChange)[] {
    const nowMs = performance.now()
    const listeners = new Set(this.listeners)
    const bans = this.#table.active(nowMs).filter(({ listener }) => listeners.has(listener))
    return bans.map((entry) => ({ ...entry, remainingMs: Math.ceil(entry.untilMs - nowMs) }))
  }

  /** Also the former names of renamed listeners, which a node that is behind still uses. */
  listenersBanning(client: string): string[] {
    return this.#table.active(performance.now()).flatMap((ban) => (ban.client === client ? [ban.listener] : []))
  }

  /** Whether a ban would have no effect: the whole client is exempt, a trusted proxy or a node. */
  isExempt(listener: string, client: string): boolean {
    const bytes = addressBytes(client.replace('/64', ''))!
    const networks = this.#listeners.find(({ name }) => name === listener)?.neverBanned ?? []
    return networks.map(readNetwork).some((read) => read.ok && read.network.bits <= 64 && contains(read.network, bytes))
  }

  hasRoomFor(bans: number): boolean {
    return this.#table.entries.size + bans <= banLimits.manual
  }

  /** An operator's ban, which replaces the current one. A duration of 0 lifts it. The other nodes are told at once. */
  set(listeners: readonly string[], client: string, durationMs: number): void {
    const nowMs = performance.now()
    const entries = listeners.flatMap(
      (listener) => this.#table.write({ listener, client, reason: 'manual', route: '' }, durationMs, nowMs) ?? [],
    )
    if (durationMs > 0) this.#created.manual += entries.length
    for (const change of changesOf(entries)) this.#notices.write(encodeNotice(change))
    for (const entry of entries) this.#enforce(entry)
    this.#context.peers.broadcast(topic, this.#replication.messageOf(entries, nowMs))
    void this.#kernel?.sync()
  }

  /** Stores what `set` is about to do. A ban that does not fit is kept in memory only. */
  async store(listeners: readonly string[], client: string, durationMs: number): Promise<SubmitResult | undefined> {
    const { nodeId: node, log } = this.#context
    const failure = await this.#stored?.write(
      listeners.map((listener) => banRecord({ listener, client, node }, durationMs)),
    )
    if (failure?.ok === true) log('warn', `the ban of ${client} is not stored on disk: ${failure.outcome.detail}`)
    return failure
  }

  /** A ban whose record could not be stored is included too. */
  async recordsToBackUp(): Promise<TableWrites> {
    const manual = this.list().filter(({ reason }) => reason === 'manual')
    return { bans: manual.map((ban) => banRecord(ban, ban.remainingMs)) }
  }

  /** Where each node enforces bans. */
  async status(): Promise<{ readonly nodes: NodeBanStatus[]; readonly missing: readonly string[] }> {
    const { byNode, missing } = await this.#context.peers.query(statusTopic, null)
    const others = [...byNode.values()].filter(isStatus)
    return { nodes: [this.#ownStatus(), ...others].sort((a, b) => a.node.localeCompare(b.node)), missing }
  }

  metrics(page: Page): void {
    if (this.#listeners.length === 0) return
    const byListener = Map.groupBy(this.#table.active(performance.now()), ({ listener }) => listener)
    page.gauge(
      'haechi_bans',
      'Clients that are banned from the listener now.',
      this.listeners.map((listener) => [{ listener }, byListener.get(listener)?.length ?? 0]),
    )
    page.gauge(
      'haechi_bans_in_kernel',
      '1 if the kernel drops the packets of banned clients, 0 if only the proxy refuses them.',
      this.#enforcement().map(({ name, enforcement }) => [{ listener: name }, Number(enforcement === 'kernel')]),
    )
    page.counter(
      'haechi_bans_created_total',
      'Bans that this node has created.',
      Object.entries(this.#created).map(([reason, count]) => [{ reason }, count]),
    )
    page.counter('haechi_bans_dropped_total', 'Bans that did not fit into the ban list.', this.#dropped)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#kernel?.stop()
  }

  #loadStored(): void {
    for (const entry of this.#stored?.load() ?? []) this.#enforce(entry)
  }

  #memberEndpoints(): string[] {
    const { voters = [], learners = [] } = this.#context.cluster?.state().membership ?? {}
    return [...voters, ...learners].flatMap(({ address, apiAddress }) => [address, apiAddress])
  }

  #ownStatus(): NodeBanStatus {
    return { node: this.#context.nodeId, bans: this.list().length, listeners: this.#enforcement() }
  }

  #enforcement(): NodeBanStatus['listeners'] {
    return this.#listeners.map(({ name, proxyOnly }) => {
      const reason = proxyOnly ?? (this.#kernel === undefined ? abuseMessages.standalone() : this.#kernel.problem)
      return { name, enforcement: reason === undefined ? 'kernel' : 'proxy', ...coded('reason', reason) }
    })
  }

  #subscribe(worker: number): void {
    this.#subscribers.add(worker)
    this.#channel.send(worker, changesOf(this.#table.active(performance.now())))
  }

  #onOffense(offense: Offense): void {
    const nowMs = performance.now()
    if (this.#table.isBanned(offense, nowMs)) return
    const entry = this.#table.write(offense, offense.remainingMs, nowMs)
    if (entry === undefined) return void this.#dropped++
    const { client, listener, reason, remainingMs } = offense
    this.#created[reason]++
    if (++this.#logLines <= maxLogLines)
      this.#context.log(
        'info',
        `${client} is banned from listener ${listener} for ${remainingMs / 1000} s: too many ${reason}`,
      )
    this.#replication.written(entry)
    this.#enforce(entry)
  }

  #enforce(entry: BanEntry): void {
    this.#kernel?.changed(entry)
    if (this.#forWorkers.push(entry) > 1) return
    setImmediate(() => {
      const changes = changesOf(this.#forWorkers.splice(0))
      for (const worker of this.#subscribers) this.#channel.send(worker, changes)
    })
  }
}

function changesOf(entries: readonly BanEntry[]): BanChange[] {
  const nowMs = performance.now()
  return entries.map(({ listener, client, untilMs }) => ({
    listener,
    client,
    remainingMs: Math.max(0, untilMs - nowMs),
  }))
}

function isStatus(value: unknown): value is NodeBanStatus {
  const { node, bans, listeners } = (value ?? {}) as Partial<NodeBanStatus>
  return typeof node === 'string' && typeof bans === 'number' && Array.isArray(listeners)
}
