/**
 * Runs the `forward: nat` listeners in the child's main thread: keeps the kernel's rules in step with the document and
 * member health, and connection states in step with the VIP's holder. See docs/internals/nat.md.
 */
import { randomUUID } from 'node:crypto'
import ipaddr from 'ipaddr.js'
import { proxyMessages } from '../../../../messages/en/proxy.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import type { NodeId } from '../../../../consensus/core/types.ts'
import { SyscallError } from '../../../../vip/kernel/syscalls.ts'
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { ReturnPathReport } from '../../health/return-path-report.ts'
import type { ListenerCounters } from '../../../observe/counters.ts'
import type { Log } from '../../../observe/node-log/log.ts'
import type { HealthOf } from '../shared/listeners.ts'
import { Conntrack } from './conntrack.ts'
import { memberKey, serviceKey, serviceOf, type Flow } from './flow.ts'
import { FlowTable } from './flow-table.ts'
import { closedBefore, commit, counters, forwards, hasHelper, setForwarding, tableExists, tableUse } from './kernel.ts'
import { servicesOf, type Helper, type Service } from './plan.ts'
import { isInRange, PortCounts, type PortRange } from './port-counts.ts'
import { decode, Receiver, Sender, vipOf } from './replication.ts'
import { isWatched, samplesOf } from './return-path.ts'
import { readRouteMarks, type RouteMarks } from './route-marks.ts'
import { isSame, rulesetOf, transaction, type IpVersion, type Ruleset } from './ruleset.ts'
import { addressMessages } from '../../../../messages/en/address.ts'
import { joinHostPort } from '../../../config/values/address.ts'
import { collide, type PortUse } from '../../../config/values/port-use.ts'

export interface ForwardingOptions {
  readonly log: Log
  readonly healthOf: HealthOf
  /** The node's API and consensus ports. A listener that would divert one of them gets no rules. */
  readonly ownPorts?: readonly PortUse[]
  /** To all other nodes: authenticated, in order, may be lost. */
  readonly gossip: (data: Uint8Array) => void
  /** Called when the result of `listeners()` or `problems()` has changed. */
  readonly changed: () => void
}

/** Polling interval for conntrack events. A power failure loses the changes since the last poll. */
const turnMs = 10
/** How long after a VIP's hand-over its connection changes are still replicated. */
const lateMs = 1000
/** Interval of a full resend, milliseconds. Entries of idle connections live longer than this on the other nodes. */
const tellAllMs = 3600_000
const spareS = 2 * 3600
const retryMs = 5000
/** Interval of the check that the rules still exist: `nft flush ruleset` removes them. */
const lookEveryMs = 1000
/** A service that was full takes new connections again below this share of its limit. */
const roomAgain = 0.95
const alarmPercent = 90

const bytesOf = (address: string): Buffer => Buffer.from(ipaddr.parse(address).toByteArray())
const endsOf = ({ vip, protocol, port, portEnd }: Service): string => `${vip} ${protocol} ${port} ${portEnd}`

interface Draining {
  readonly service: Service
  readonly untilMs: number
}

export class Forwarding {
  readonly #options: ForwardingOptions
  readonly #flows = new FlowTable()
  readonly #sender = new Sender(randomUUID(), () => this.#flows.flows())
  readonly #receivers = new Map<NodeId, Receiver>()
  #document: EffectiveDocument | undefined
  #services: readonly Service[] = []
  readonly #ranges = new WeakMap<Service, PortRange>()
  /** Whether the kernel has each helper that a service has needed. */
  readonly #helpers = new Map<Helper | undefined, boolean>()
  readonly #draining = new Map<string, Draining>()
  #ruleset: Ruleset | undefined
  #closed: readonly IpVersion[] | undefined
  #conntrack: Conntrack | undefined
  #reading: 'no' | 'once' | 'again' = 'no'
  #error: Message | undefined
  #storeError = ''
  #full: ReadonlySet<string> = new Set()
  readonly #total = new PortCounts()
  /** The held VIPs, encoded as in flow keys; then the time until which changes of released VIPs are replicated. */
  #held: ReadonlySet<string> = new Set()
  readonly #lateUntilMs = new Map<string, number>()
  readonly #returnPaths: ReturnPathReport
  /** It stays set while the table exists: connections outlive the setting that made them. */
  #marksResponses = false
  #routeMarks: RouteMarks = {}
  #toldAllMs = 0
  #lookedMs = 0
  #working: Promise<void> = Promise.resolve()
  #waiting = false
  #turn: NodeJS.Timeout | undefined
  #retry: NodeJS.Timeout | undefined
  #stopped = false

  constructor(options: ForwardingOptions) {
    this.#options = options
    this.#returnPaths = new ReturnPathReport(options.log)
  }

  /** Applies a document. Resolves when the kernel has accepted or refused its rules. */
  apply(document: EffectiveDocument): Promise<void> {
    this.#document = document
    return this.#refresh()
  }

  onHealthChanged(pool: string): void {
    if (this.#services.some((service) => service.pool === pool)) void this.#refresh()
  }

  /** Updates the kernel's rules. Calls during an update are merged into one further update. */
  #refresh(): Promise<void> {
    if (this.#waiting || this.#stopped) return this.#working
    this.#waiting = true
    this.#working = this.#working.then(async () => {
      this.#waiting = false
      if (this.#stopped || this.#document === undefined) return
      const before = this.#error
      this.#error = await this.#carryOut(this.#document)
      if (this.#error?.text === before?.text) return
      if (this.#error !== undefined)
        this.#options.log('error', `forward: nat could not be applied: ${this.#error.text}`)
      this.#options.changed()
    })
    return this.#working
  }

  async #carryOut(document: EffectiveDocument): Promise<Message | undefined> {
    clearTimeout(this.#retry)
    const services = servicesOf(document, this.#options.healthOf)
    this.#drain(services)
    this.#services = services
    if (services.length === 0 && this.#draining.size === 0) return this.#remove()
    let error: Message | undefined
    try {
      this.#conntrack ??= new Conntrack()
    } catch (failure) {
      if (!(failure instanceof SyscallError)) throw failure
      error = proxyMessages.conntrackNotPermitted({ cause: failure.message })
    }
    const allowed = services.filter((service) => this.#ownPortError(service) === undefined)
    error ??= await this.#setRules(await this.#withAvailableHelpers(allowed))
    if (error !== undefined || services.some((service) => this.#helperError(service)))
      this.#retry = setTimeout(() => void this.#refresh(), retryMs)
    if (error !== undefined) return error
    if (this.#turn === undefined) {
      this.#turn = setInterval(() => this.#everyTurn(), turnMs)
      void this.#read()
    }
    return undefined
  }

  /** A service without its helper refuses connections. Its rules would fail the transaction of all services. */
  async #withAvailableHelpers(services: readonly Service[]): Promise<Service[]> {
    for (const helper of new Set(services.flatMap((service) => service.helper ?? []))) {
      const before = this.#helpers.get(helper)
      this.#helpers.set(helper, before === true || (await hasHelper(helper)))
      if (this.#helpers.get(helper) !== before) this.#options.changed()
    }
    return services.map((service) => {
      const { helper, ...plain } = service
      return this.#helpers.get(helper) === false ? { ...plain, places: [] } : service
    })
  }

  #ownPortError({ vip, protocol, port, portEnd }: Service): Message | undefined {
    const use: PortUse = {
      transport: protocol === 'udp' ? 'UDP' : 'TCP',
      address: vip,
      port,
      portEnd,
      isForwarded: true,
    }
    const own = this.#options.ownPorts?.find((one) => collide(use, one))
    return own && addressMessages.portOfNode({ where: joinHostPort(vip, own.port) })
  }

  #helperError({ helper }: Service): Message | undefined {
    return this.#helpers.get(helper) === false ? proxyMessages.natHelperMissing({ helper: helper! }) : undefined
  }

  async #setRules(services: readonly Service[]): Promise<Message | undefined> {
    const versions = ([4, 6] as const).filter((version) =>
      services.some(({ vip }) => vip.includes(':') === (version === 6)),
    )
    this.#closed ??= await closedBefore()
    const opening = versions.filter((version) => !forwards(version))
    const closed = [...new Set([...this.#closed, ...opening])]
    this.#marksResponses ||= services.some(({ transparent }) => transparent)
    await this.#updateRouteMarks()
    const next = rulesetOf(services, {
      closed,
      full: this.#full,
      marksResponses: this.#marksResponses,
      routeMarks: this.#routeMarks,
    })
    // Recreate the table if another program has flushed it.
    const before = tableExists() ? this.#ruleset : undefined
    if (before === undefined || !isSame(before, next)) {
      const error = await commit(transaction(before, next))
      this.#ruleset = error === undefined ? next : undefined
      if (error !== undefined) return error
    }
    this.#closed = closed
    // Enable IP forwarding only after the rules that drop all other traffic are in place.
    return opening.map((version) => setForwarding(version, true)).find((error) => error !== undefined)
  }

  /** @returns whether they have changed */
  async #updateRouteMarks(): Promise<boolean> {
    const marks = this.#document && (await readRouteMarks(this.#document))
    const before = this.#routeMarks
    this.#routeMarks = marks ?? before
    return JSON.stringify(before) !== JSON.stringify(this.#routeMarks)
  }

  async #remove(): Promise<Message | undefined> {
    clearInterval(this.#turn)
    this.#turn = undefined
    this.#conntrack?.close()
    this.#conntrack = undefined
    if (!tableExists()) return undefined
    for (const version of this.#closed ?? (await closedBefore())) setForwarding(version, false)
    this.#closed = undefined
    this.#ruleset = undefined
    this.#marksResponses = false
    return commit(transaction(undefined, undefined))
  }

  /** Connections of a removed listener continue for its drain time: conntrack translates them without a rule. */
  #drain(services: readonly Service[]): void {
    const kept = new Set(services.map(endsOf))
    for (const end of kept) this.#draining.delete(end)
    for (const service of this.#services) {
      if (!kept.has(endsOf(service)) && this.#countOf(service) > 0)
        this.#draining.set(endsOf(service), { service, untilMs: performance.now() + service.drainMs })
    }
    // Connections of a removed VIP cannot continue, and no holder would report their end.
    const vips = new Set(this.#document?.vips.map(({ address }) => address))
    for (const [end, { service }] of this.#draining)
      if (!vips.has(service.vip)) this.#draining.set(end, { service, untilMs: 0 })
  }

  #rangeOf(service: Service): PortRange {
    const { protocol, port, portEnd, vip } = service
    const range = this.#ranges.get(service) ?? { key: serviceKey(protocol, port, bytesOf(vip)), lastPort: portEnd }
    this.#ranges.set(service, range)
    return range
  }

  #countOf(service: Service): number {
    return this.#flows.count(this.#rangeOf(service))
  }

  // — connections —

  /** The VIP addresses that this node holds. */
  hold(addresses: readonly string[]): void {
    const held = addresses.map((address) => bytesOf(address).toString('latin1'))
    const now = performance.now()
    const [before, after] = [this.#held, new Set(held)]
    for (const vip of before.difference(after)) this.#lateUntilMs.set(vip, now + lateMs)
    const fresh = !after.isSubsetOf(before)
    // This node ignored the new holder's messages while it held the VIP, so it needs a full copy.
    if (!before.isSubsetOf(after)) this.#receivers.clear()
    this.#held = after
    this.#sender.hold(held)
    // Read the connections that began before this call from the kernel, then send a full copy to the other nodes.
    if (fresh) void this.#read()
  }

  #isOwn(key: string, nowMs: number): boolean {
    const vip = vipOf(key)
    return this.#held.has(vip) || (this.#lateUntilMs.get(vip) ?? 0) > nowMs
  }

  #everyTurn(): void {
    if (this.#conntrack === undefined) return
    const now = performance.now()
    const { changes, lost } = this.#conntrack.changes()
    for (const { flow, ended } of changes) if (this.#isOwn(flow.key, now)) this.#changed(flow, ended)
    if (lost) {
      this.#options.log(
        'warn',
        'changes of forwarded connections came faster than they could be read: reading all of them',
      )
      void this.#read()
    }
    if (now - this.#toldAllMs > tellAllMs) {
      this.#toldAllMs = now
      this.#sender.tellAll()
    }
    if (now - this.#lookedMs > lookEveryMs) {
      this.#lookedMs = now
      this.#watchReturnPaths(now)
      void this.#updateRouteMarks().then((haveChanged) => (haveChanged ? this.#refresh() : undefined))
      if (this.#ruleset !== undefined && !tableExists()) {
        this.#options.log(
          'error',
          'the rules of forwarded connections were removed by another program: setting them up again',
        )
        // Until the rules are restored, this node would route any traffic.
        for (const version of this.#closed ?? []) setForwarding(version, false)
        void this.#refresh()
      }
    }
    for (const message of this.#sender.next(now)) this.#options.gossip(message)
    if (changes.length > 0) this.#watchLimits()
    if (this.#draining.size > 0) this.#endDrained(now)
  }

  #watchReturnPaths(nowMs: number): void {
    const watched = this.#services.filter(isWatched)
    const bytes = watched.length === 0 ? new Map<string, number>() : counters()
    this.#returnPaths.update(
      new Map(watched.map((service) => [service.name, samplesOf(service, bytes, this.#options.healthOf)])),
      nowMs,
    )
  }

  #changed(flow: Flow, ended: boolean): void {
    if (ended) {
      if (this.#flows.remove(flow.key)) this.#sender.ended(flow.key)
      return
    }
    if (!this.#flows.has(flow.key)) this.#total.add(serviceOf(flow.key), 1)
    if (this.#flows.put(flow)) this.#sender.put(flow)
  }

  /** Reloads the connections from conntrack, after a start or after lost events. */
  async #read(): Promise<void> {
    if (this.#conntrack === undefined) return
    if (this.#reading !== 'no') {
      this.#reading = 'again'
      return
    }
    this.#reading = 'once'
    const before = new Set(this.#flows.keys())
    const vips = new Set(this.#document?.vips.map(({ address }) => bytesOf(address).toString('latin1')))
    await this.#conntrack.all((flow) => {
      // Without SNAT, a data connection that a member opens goes to the client, and no holder would report its end.
      if (!vips.has(vipOf(flow.key))) return
      before.delete(flow.key)
      this.#flows.put(flow)
    })
    const again = this.#reading !== 'once'
    this.#reading = 'no'
    if (again) return this.#read()
    const now = performance.now()
    for (const key of before) if (this.#isOwn(key, now)) this.#flows.remove(key)
    this.#sender.tellAll()
  }

  /** Handles a replication message from another node. */
  hear(from: NodeId, data: Uint8Array): void {
    const message = decode(data)
    if (message === undefined) return
    if ('ask' in message) return this.#sender.asked(message.ask)
    if (this.#conntrack === undefined) return
    const receiver = this.#receivers.get(from) ?? new Receiver()
    this.#receivers.set(from, receiver)
    const { put, ended, only, answer } = receiver.hear(message, performance.now())
    const held = (key: string): boolean => this.#held.has(vipOf(key))
    this.#forget(ended.filter((key) => !held(key)))
    // FTP control connections cannot continue here: see `chainOf` in ruleset.ts.
    const ftp = this.#services.filter(({ helper }) => helper === 'ftp').map((service) => this.#rangeOf(service))
    const usable = put.filter(({ key }) => !ftp.some((range) => isInRange(serviceOf(key), range)))
    // After a takeover, late messages from the previous holder only add unknown connections.
    const late = usable.filter(({ key }) => held(key) && !this.#flows.has(key))
    const others = usable.filter(({ key }) => !held(key))
    const timeoutS = this.#services.reduce((longest, { idleS }) => Math.max(longest, idleS), 0) + spareS
    const failure = this.#conntrack.insert(others, timeoutS, true) || this.#conntrack.insert(late, timeoutS, false)
    for (const flow of [...others, ...late]) this.#flows.put(flow)
    if (failure !== this.#storeError && (failure !== '' || put.length > 0)) {
      this.#storeError = failure
      if (failure !== '') this.#options.log('error', `connections of ${from} cannot be stored: ${failure}`)
    }
    if (only !== undefined) {
      this.#forget(
        [...this.#flows.keys()].filter((key) => only.vips.includes(vipOf(key)) && !held(key) && !only.keys.has(key)),
      )
    }
    if (answer !== undefined) this.#options.gossip(answer)
  }

  #forget(keys: readonly string[]): void {
    if (keys.length === 0) return
    this.#conntrack?.remove(keys)
    for (const key of keys) this.#flows.remove(key)
  }

  #watchLimits(): void {
    const full = new Set(
      this.#services
        .filter((service) => {
          const { name, maxConnections } = service
          return this.#countOf(service) >= maxConnections * (this.#full.has(name) ? roomAgain : 1)
        })
        .map(({ name }) => name),
    )
    if (full.size === this.#full.size && [...full].every((name) => this.#full.has(name))) return
    this.#full = full
    void this.#refresh()
  }

  #endDrained(nowMs: number): void {
    for (const [end, { service, untilMs }] of this.#draining) {
      if (nowMs >= untilMs) {
        // After a change of a range, the ports that are still served keep their connections.
        const served = this.#services.filter(({ vip }) => vip === service.vip)
        const isOf = (key: string, owner: Service): boolean => isInRange(serviceOf(key), this.#rangeOf(owner))
        const keys = [...this.#flows.keys()].filter(
          (key) => isOf(key, service) && !served.some((one) => isOf(key, one)),
        )
        for (const key of keys) this.#sender.ended(key)
        this.#forget(keys)
      } else if (this.#countOf(service) > 0) continue
      this.#draining.delete(end)
      if (this.#draining.size === 0) void this.#refresh()
    }
  }

  // — status —

  listeners(): ListenerCounters[] {
    if (this.#services.length === 0) return []
    const bytes = this.#ruleset === undefined ? new Map<string, number>() : counters()
    return this.#services.map((service) => {
      const { name, vip } = service
      const held = this.#held.has(bytesOf(vip).toString('latin1'))
      const connectionsTotal = this.#total.sum(this.#rangeOf(service))
      return {
        name,
        connections: held ? this.#countOf(service) : 0,
        connectionsTotal,
        requestsTotal: connectionsTotal,
        responsesTotal: [0, 0, 0, 0, 0],
        bytesInTotal: bytes.get(`in-${name}`) ?? 0,
        bytesOutTotal: bytes.get(`out-${name}`) ?? 0,
        errorsTotal: {},
        ...(service.transparent ? { transparent: this.#returnPaths.statusOf(name) } : {}),
        ...coded('error', this.#error ?? this.#ownPortError(service) ?? this.#helperError(service)),
      }
    })
  }

  /** Connections to a member now. */
  active(pool: string, member: string): number {
    let sum = 0
    for (const service of this.#services) {
      const target = service.pool === pool ? service.targets.find(({ name }) => name === member) : undefined
      const vip = bytesOf(service.vip)
      if (target === undefined || !this.#held.has(vip.toString('latin1'))) continue
      sum += this.#flows.count(
        this.#rangeOf(service),
        memberKey(service.samePort ? 0 : target.port, bytesOf(target.address)),
      )
    }
    return sum
  }

  problems(): Message[] {
    if (this.#conntrack === undefined) return []
    const percent = tableUse()
    return [
      percent >= alarmPercent ? proxyMessages.conntrackFull({ percent: Math.round(percent) }) : undefined,
      this.#storeError === '' ? undefined : proxyMessages.conntrackSyncFailed({ cause: this.#storeError }),
    ].filter((problem) => problem !== undefined)
  }

  /** Stops forwarding on this node. Its connections continue on the next holder. */
  async stop(): Promise<void> {
    this.#stopped = true
    clearTimeout(this.#retry)
    await this.#working
    if (this.#conntrack !== undefined) await this.#remove()
  }
}
