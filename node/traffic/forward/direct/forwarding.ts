/** Runs the `forward: direct` listeners in the child: loads the program when one exists, and keeps it up to date. */
import { createHmac, randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { isNetworkLocked } from '../../../../libc/network-lock.ts'
import { directMessages } from '../../../../messages/en/direct.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import type { ConfigurationDocument, EffectiveDocument } from '../../../config/schema/document.ts'
import type { ListenerCounters, MemberHealth } from '../../../observe/counters.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import { healthOfMembers, type HealthOf } from '../shared/listeners.ts'
import { Attachments, type Ingress } from './attachments.ts'
import { Census } from './census.ts'
import { listenerCounters, type MemberRow } from './counters.ts'
import { NextHops } from './next-hops.ts'
import { servicesOf, statesOf, type PlannedService } from './plan.ts'
import type { DirectProgram, Unavailable } from './program/types.ts'
import { isReplicationMessage, Replication } from './replication.ts'
import { ResetGuard } from './reset-guard.ts'
import { Tables, type Wanted } from './tables.ts'
import { waitingDisk } from '../../../base/disk/disk.ts'

const importProgramModule = waitingDisk.lazy(() => import('./program/load.ts'))

export interface DirectOptions {
  readonly log: Log
  /** The same on all nodes. The key of the flow hash is derived from it. */
  readonly secret: Uint8Array
  /** Undefined where the heart could not create the lease map. */
  readonly leaseMapFd: number | undefined
  readonly healthOf: HealthOf
  /** Why a member does not serve a listener's VIP. For that listener it is then down. */
  readonly vipFaultOf?: (listener: string, member: string) => Message | undefined
  otherNodes(): readonly string[]
  /** To all other nodes: authenticated, in order, may be lost. */
  broadcast(data: Uint8Array): void
  /** A listener's error has changed. */
  changed(): void
}

/** New flows are sent to the other nodes this often. */
const turnMs = 10
/** Next hops and interfaces are checked this often. */
const refreshMs = 1000
/** The first check of a next hop that is being resolved; the interval then doubles. */
const resolvingMs = 10
const loadRetryMs = 10_000
/** A starting node waits this long to hear of another node's flows, and at most `copyMs` for all of them. */
const firstPeerMs = 1000
const copyMs = 30_000
/** Member rows in one report, which must fit into a gossip message. */
const maxReportedMembers = 4000
const maxProblemsPerListener = 3

const unavailable = {
  library: directMessages.noLibrary,
  object: directMessages.noObject,
  capabilities: directMessages.noCapabilities,
  kernel: directMessages.noKernelSupport,
} as const

const isSilent = ({ code }: Message): boolean => code === 'direct.noNeighbour'

interface Loaded {
  readonly program: DirectProgram
  readonly nextHops: NextHops
  readonly tables: Tables
  readonly attachments: Attachments
  readonly replication: Replication
  readonly census: Census
  readonly timer: NodeJS.Timeout
}

interface Applied extends Wanted {
  readonly health: readonly MemberHealth[]
  readonly ingress: Ingress | undefined
}

export class DirectForwarding {
  readonly #options: DirectOptions
  readonly #resetGuard: ResetGuard
  #services: readonly PlannedService[] = []
  #bgp: ConfigurationDocument['bgp']
  #loaded: Loaded | undefined
  /** By service key. */
  #applied = new Map<string, Applied>()
  /** Why no listener works. */
  #error: Message | undefined
  #logged = new Set<string>()
  #held: readonly string[] = []
  #lostEvents = 0
  #timer: NodeJS.Timeout | undefined
  #delayMs = resolvingMs
  #isRefreshQueued = false
  #isStarting = true
  #isStopped = false

  constructor(options: DirectOptions) {
    this.#options = options
    this.#resetGuard = new ResetGuard(options.log)
  }

  /**
   * Resolves when the program follows the document, or has been refused. The first call also waits for the other nodes'
   * flows, so that a restarted node takes no traffic before it has them.
   * @param document with DNS names and discovery sources expanded
   */
  async apply(document: EffectiveDocument): Promise<void> {
    const isStarting = this.#isStarting
    this.#isStarting = false
    this.#services = servicesOf(document, this.#services)
    this.#bgp = document.bgp
    this.#delayMs = resolvingMs
    await this.#loadAndRefresh()
    if (!isStarting || this.#options.otherNodes().length === 0) return
    const startMs = performance.now()
    while (this.#loaded !== undefined && !this.#loaded.replication.isComplete) {
      if (performance.now() - startMs > (this.#loaded.replication.hasPeers ? copyMs : firstPeerMs)) return
      await sleep(turnMs)
    }
  }

  /** Changes that come in one turn of the event loop share one refresh. */
  onHealthChanged(pool: string): void {
    if (this.#isRefreshQueued || !this.#services.some((service) => service.pool.name === pool)) return
    this.#isRefreshQueued = true
    setImmediate(() => {
      this.#isRefreshQueued = false
      if (this.#loaded !== undefined) this.#refresh()
    })
  }

  /** The active-passive VIP addresses that this node holds. For counters only; the lease decides who forwards. */
  hold(addresses: readonly string[]): void {
    this.#held = addresses
  }

  /** Handles a replication message from another node. */
  hear(from: string, data: Uint8Array): void {
    if (isReplicationMessage(data)) this.#loaded?.replication.receive(from, data, performance.now())
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    this.#unload()
    await this.#resetGuard.update([])
  }

  async #loadAndRefresh(): Promise<void> {
    // The process gets the lease map only when it starts, so another attempt would fail too.
    const lacksLeaseMap = this.#error?.code === 'direct.noLeaseMap'
    if (this.#services.length > 0 && this.#loaded === undefined && !lacksLeaseMap) {
      const { loadProgram, objectFile } = await importProgramModule()
      await waitingDisk.probe(objectFile)
      if (this.#services.length > 0 && this.#loaded === undefined && !this.#isStopped) {
        const { secret, leaseMapFd } = this.#options
        const hashKey = createHmac('sha256', secret).update('direct flow hash').digest()
        this.#use(loadProgram({ hashKey, ...(leaseMapFd === undefined ? {} : { leaseMapFd }) }))
      }
    }
    if (this.#isStopped) return
    this.#refresh()
    const forwarded = this.#loaded === undefined ? [] : this.#services
    await this.#resetGuard.update(forwarded.flatMap(({ settings }) => settings.endpoints))
  }

  #use(program: DirectProgram | Unavailable): void {
    if ('reason' in program) {
      this.#error = unavailable[program.reason]({ detail: program.detail })
      return
    }
    if (this.#options.leaseMapFd === undefined) {
      program.close()
      this.#error = directMessages.noLeaseMap()
      return
    }
    const nextHops = new NextHops()
    const tables = new Tables(program)
    const replication = new Replication(program, tables, randomInt(1, 2 ** 32), this.#options.broadcast)
    const census = new Census(program)
    const timer = setInterval(() => {
      replication.turn(performance.now())
      census.turn()
    }, turnMs)
    const attachments = new Attachments(program, nextHops)
    this.#loaded = { program, nextHops, tables, attachments, replication, census, timer }
    replication.requestCopies()
  }

  #unload(): void {
    clearTimeout(this.#timer)
    clearInterval(this.#loaded?.timer)
    this.#loaded?.program.close()
    this.#loaded?.nextHops.close()
    this.#loaded = undefined
    this.#applied.clear()
    this.#error = undefined
  }

  #refresh(): void {
    clearTimeout(this.#timer)
    if (this.#services.length === 0) this.#unload()
    else {
      const delayMs = this.#loaded === undefined ? loadRetryMs : this.#update(this.#loaded)
      const refresh = (): void => void (isNetworkLocked() ? this.#timer?.refresh() : this.#loadAndRefresh())
      this.#timer = setTimeout(refresh, delayMs)
    }
    this.#logChanges()
  }

  /** @returns the time until the next refresh */
  #update({ program, nextHops, tables, attachments, replication }: Loaded): number {
    const resolved = nextHops
      .resolve(
        this.#services.flatMap(({ members, tunneled }) =>
          members.filter(({ error }) => error === undefined).map(({ address }) => ({ address, tunneled })),
        ),
      )
      .values()
    const wanted = this.#services.map((service) => {
      const hops = service.members.map(({ error }) => (error ? { path: undefined, error } : resolved.next().value!))
      const health = healthOfMembers(service.pool, (pool, member) =>
        this.#options.vipFaultOf?.(service.name, member) === undefined ? this.#options.healthOf(pool, member) : 'down',
      )
      const reachable = hops.map(({ path, error }) => path !== undefined && error === undefined)
      return { service, hops, health, states: statesOf(service, health, reachable) }
    })
    let ingress: Ingress[] = []
    try {
      tables.write(wanted)
      ingress = attachments.update(wanted, this.#bgp)
      this.#error = undefined
    } catch (error) {
      this.#error = directMessages.failed({ cause: (error as Error).message })
    }
    this.#applied = new Map(wanted.map((one, index) => [one.service.key, { ...one, ingress: ingress[index] }]))
    replication.onMembersChanged()
    const ids = this.#services.flatMap((service) => tables.serviceId(service) ?? [])
    const lostEvents = ids.reduce((sum, id) => sum + program.serviceCounters(id).lostEvents, 0)
    if (lostEvents > this.#lostEvents) replication.sendCopy()
    this.#lostEvents = lostEvents
    const isResolving = wanted.some(({ hops }) => hops.some(({ path, error }) => !path && !error))
    const delayMs = isResolving ? this.#delayMs : refreshMs
    this.#delayMs = isResolving ? Math.min(2 * delayMs, refreshMs) : resolvingMs
    return delayMs
  }

  #logChanges(): void {
    const errors = this.errors().map(({ name, error }) => `listener ${name} does not forward: ${error.text}`)
    const before = this.#logged
    this.#logged = new Set([...errors, ...this.problems().map(({ text }) => text)])
    const added = [...this.#logged].filter((text) => !before.has(text))
    for (const text of added) this.#options.log('error', text)
    if (added.length > 0 || before.size !== this.#logged.size) this.#options.changed()
  }

  #errorOf({ key }: PlannedService): Message | undefined {
    return this.#error ?? this.#applied.get(key)?.ingress?.error
  }

  /** Every node stores all flows. The holder reports them all; with an active-active VIP each node reports its own. */
  #flowsOf({ vip }: PlannedService, slot: number | undefined): number {
    const isHolder = this.#held.includes(vip.address)
    if (slot === undefined || (!isHolder && vip.mode !== 'active-active')) return 0
    return this.#loaded!.census.flowsOf(slot, isHolder)
  }

  /** The listeners that do not work on this node. */
  errors(): { readonly name: string; readonly vip: PlannedService['vip']; readonly error: Message }[] {
    return this.#services.flatMap((service) => {
      const error = this.#errorOf(service)
      return error === undefined ? [] : [{ name: service.name, vip: service.vip, error }]
    })
  }

  /** Members that should get packets and cannot. A member that is down is already reported by its health check. */
  problems(): Message[] {
    return [...this.#applied.values()].flatMap(({ service: { name: listener, members }, hops, health }) => {
      const all = hops.flatMap(({ error: reason }, index) =>
        reason === undefined || health[index] === 'disabled' || (health[index] === 'down' && isSilent(reason))
          ? []
          : [directMessages.memberProblem({ listener, member: members[index]!.name, reason })],
      )
      const count = all.length - maxProblemsPerListener
      if (count <= 0) return all
      return [...all.slice(0, maxProblemsPerListener), directMessages.moreMemberProblems({ listener, count })]
    })
  }

  listeners(): ListenerCounters[] {
    const { program, tables } = this.#loaded ?? {}
    const allMembers = this.#services.reduce((sum, { members }) => sum + members.length, 0)
    return this.#services.map((service) => {
      const applied = this.#applied.get(service.key)
      const rows = service.members.map(({ name, id }, index): MemberRow => {
        const slot = tables?.slotOf(id)
        const counters = slot === undefined ? undefined : program?.memberCounters(slot)
        return {
          member: name,
          flows: this.#flowsOf(service, slot),
          flowsTotal: counters?.flows ?? 0,
          packetsTotal: counters?.packets ?? 0,
          bytesTotal: counters?.bytes ?? 0,
          ...coded('error', applied?.hops[index]?.error ?? this.#options.vipFaultOf?.(service.name, name)),
        }
      })
      const id = tables?.serviceId(service)
      const counters = id === undefined ? undefined : program?.serviceCounters(id)
      const maxRows = Math.ceil((maxReportedMembers * rows.length) / Math.max(1, allMembers))
      return listenerCounters(service.name, this.#errorOf(service), applied?.ingress, counters, rows, maxRows)
    })
  }

  /** Open flows by `pool/member`. */
  activeFlows(): Map<string, number> {
    const active = new Map<string, number>()
    for (const service of this.#services) {
      for (const { name, id } of service.members) {
        const key = `${service.pool.name}/${name}`
        active.set(key, (active.get(key) ?? 0) + this.#flowsOf(service, this.#loaded?.tables.slotOf(id)))
      }
    }
    return active
  }
}
