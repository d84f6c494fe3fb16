/**
 * Carries out the drains that the lease machine allows: lists the connections of a VIP before its hand-over, has the
 * other nodes relay them (`relays.ts`), renews the kernel's permit, and resets what is left at the deadline.
 */
import { randomUUID } from 'node:crypto'
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises'
import type { Addresses } from '../kernel/addresses.ts'
import type { Fence } from '../fence/fence.ts'
import { keyOf } from '../fence/ruleset.ts'
import type { Desired } from '../machine.ts'
import type { VipSpec } from '../kernel/types.ts'
import { listConnections, resetConnections, type Connection } from './connections.ts'
import { LocalAddresses } from './local-address.ts'
import { decodeMessage, maxDrainedConnections, type DrainMessage } from './messages.ts'
import { Relays, silenceMs, type RelaysOptions } from './relays.ts'
import { expectPermit, flowsPerMessage, forgetFlows, permit, permitFlows } from './rules.ts'

/** How long the kernel lets a drain go on without this process. */
const permitMs = 1500
/** Interval of permit renewals and of status messages. */
const tickMs = 500
/** Shortest pause between two counts of the connections. A count that takes long is repeated less often. */
const countPauseMs = 50

export interface DrainsOptions extends Omit<RelaysOptions, 'warn'> {
  readonly fence: Fence
  readonly addresses: Addresses
  readonly desired: () => Desired
  /** The VIP of this name has nothing to drain any more. */
  readonly drained: (name: string) => void
  readonly log: (level: 'info' | 'warn', message: string) => void
}

interface Drain {
  readonly id: string
  readonly spec: VipSpec
  connections: readonly Connection[]
  /** Nodes that have confirmed their relay. */
  readonly relayedBy: Set<string>
  offering: boolean
}

export class Drains {
  readonly #options: DrainsOptions
  readonly #relays: Relays
  readonly #local: LocalAddresses
  /** By address. */
  readonly #drains = new Map<string, Drain>()
  /** When each node last said that it can relay. */
  readonly #peers = new Map<string, number>()
  /** Undefined: this kernel cannot relay, or this object is disposed. */
  #timer: NodeJS.Timeout | undefined
  /** Addresses that the kernel has a permit for. */
  #permitted: readonly Buffer[] = []
  /** The parts of connection lists that are in the fence's sets. */
  readonly #installed: { readonly address: string; readonly keys: readonly Buffer[] }[] = []
  #watching: Promise<void> | undefined

  /** @throws SyscallError */
  constructor(options: DrainsOptions) {
    this.#options = options
    this.#local = new LocalAddresses(options.addresses)
    this.#relays = new Relays({ ...options, warn: (message) => options.log('warn', message) })
    const code = this.#relays.probe()
    if (code !== '') {
      options.log('warn', `hand-overs do not drain: the kernel refused the relay rules (${code})`)
      return
    }
    this.#timer = setInterval(() => this.#tick(), tickMs).unref()
    // Loads the kernel's module ahead of need; a failure is reported by the first drain.
    listConnections([]).catch(() => undefined)
    this.#tick()
  }

  /** Whether this node and all of these can take part in a drain. */
  isSupportedBy(peers: readonly string[]): boolean {
    const canRelay = (peer: string): boolean => performance.now() - (this.#peers.get(peer) ?? -Infinity) < silenceMs
    return this.#timer !== undefined && peers.length > 0 && peers.every(canRelay)
  }

  /** Connections that are left of a VIP's drain. */
  connections(address: string): number | undefined {
    return this.#drains.get(address)?.connections.length
  }

  /** Starts the drains of these VIPs. Resolves when all `peers` relay them, or after `limitMs`. */
  async begin(specs: readonly VipSpec[], peers: readonly string[], limitMs: number): Promise<void> {
    const untilMs = performance.now() + limitMs
    let started: readonly Drain[] | undefined
    void this.#start(specs).then((drains) => (started = drains))
    const isRelayed = (drain: Drain): boolean => !this.#isActive(drain) || peers.every((id) => drain.relayedBy.has(id))
    while (started?.every(isRelayed) !== true && performance.now() < untilMs) await delay(1)
  }

  received(from: string, data: Uint8Array): void {
    const message = decodeMessage(data)
    if (message === undefined || this.#timer === undefined) return
    if (message.type === 'offer') return this.#relays.offered(message)
    if (message.type === 'end') return this.#relays.end(message.id)
    if (message.type === 'status') {
      this.#peers.set(from, performance.now())
      return this.#relays.renew(message.ids)
    }
    const drain = [...this.#drains.values()].find(({ id }) => id === message.id)
    if (message.type === 'relaying') drain?.relayedBy.add(from)
    else if (drain !== undefined) void this.#offer(drain)
  }

  /** Resolves when the drains that the machine has ended are cleaned up. Call it after ending all of them. */
  async dispose(): Promise<void> {
    clearInterval(this.#timer)
    this.#timer = undefined
    await this.#watching
    this.#relays.dispose()
  }

  #send(message: DrainMessage): void {
    this.#options.send(message)
  }

  #isActive(drain: Drain): boolean {
    return this.#drains.get(drain.spec.address) === drain
  }

  #allowed(spec: VipSpec): Desired['drains'][number] | undefined {
    return this.#options.desired().drains.find((drain) => drain.spec.address === spec.address)
  }

  #isHeld({ address }: VipSpec): boolean {
    return this.#options.desired().open.some((spec) => spec.address === address)
  }

  async #list(specs: readonly VipSpec[]): Promise<Map<string, Connection[]> | undefined> {
    try {
      return await listConnections(specs.map(({ address }) => address))
    } catch (error) {
      this.#options.log('warn', `the connections to drain could not be listed: ${(error as Error).message}`)
      return undefined
    }
  }

  async #start(specs: readonly VipSpec[]): Promise<Drain[]> {
    const found = await this.#list(specs)
    const drains = specs.flatMap((spec) => {
      const drain = this.#create(spec, found?.get(spec.address) ?? [])
      if (drain === undefined) this.#options.drained(spec.name)
      return drain ?? []
    })
    if (drains.length === 0) return drains
    this.#renewPermit()
    this.#watching ??= this.#watch()
    await Promise.all(drains.flatMap((drain) => [this.#offer(drain), this.#permitConnections(drain)]))
    return drains
  }

  #create(spec: VipSpec, all: readonly Connection[]): Drain | undefined {
    const { linkOf, log } = this.#options
    const link = linkOf(spec.address)
    if (all.length === 0 || link === undefined || this.#timer === undefined || !this.#allowed(spec)) return undefined
    const error = this.#local.hasOwnAddress(spec, link.index)
      ? this.#local.keep(spec, permitMs)
      : `${spec.interface} has no address of its own in the VIP's network`
    if (error !== '') {
      log('warn', `VIP ${spec.name} is not drained: ${error}`)
      return undefined
    }
    if (all.length > maxDrainedConnections) {
      log('warn', `VIP ${spec.name}: only ${maxDrainedConnections} of ${all.length} connections are drained`)
    }
    const earlier = this.#drains.get(spec.address)
    if (earlier !== undefined) this.#send({ type: 'end', id: earlier.id })
    const connections = all.slice(0, maxDrainedConnections)
    const drain = { id: randomUUID(), spec, connections, relayedBy: new Set<string>(), offering: false }
    this.#drains.set(spec.address, drain)
    return drain
  }

  /** Passes the keys of the drain's connections to `take`, one part in each turn of the event loop. */
  async #inParts(drain: Drain, take: (keys: readonly Buffer[], part: number, last: boolean) => void): Promise<void> {
    const { connections } = drain
    for (let at = 0; at < connections.length && this.#isActive(drain); at += flowsPerMessage) {
      const keys = connections.slice(at, at + flowsPerMessage).map(({ key }) => key)
      take(keys, at / flowsPerMessage, at + flowsPerMessage >= connections.length)
      await nextTurn()
    }
  }

  #permitConnections(drain: Drain): Promise<void> {
    const { name, address } = drain.spec
    return this.#inParts(drain, (keys) => {
      const code = this.#options.fence.drain((table) => permitFlows(table, address, keys))
      if (code === '') return void this.#installed.push({ address, keys })
      this.#options.log('warn', `VIP ${name} is not drained: ${code}`)
      this.#options.drained(name)
    })
  }

  async #offer(drain: Drain): Promise<void> {
    const {
      id,
      spec: { address },
    } = drain
    const mac = this.#options.linkOf(address)?.mac.toString('hex')
    if (drain.offering || mac === undefined) return
    drain.offering = true
    await this.#inParts(drain, (keys, part, last) => {
      this.#send({ type: 'offer', id, address, mac, part, last, flows: Buffer.concat(keys).toString('base64') })
    })
    drain.offering = false
  }

  #tick(): void {
    this.#relays.expire()
    const drains = [...this.#drains.values()]
    this.#send({ type: 'status', ids: drains.map(({ id }) => id) })
    if (drains.length > 0) this.#renewPermit()
    else void this.#forgetConnections()
    for (const { spec } of drains) if (this.#allowed(spec)) this.#local.keep(spec, permitMs)
  }

  /** In parts: flushing a large set would block this thread for longer than a lease. */
  async #forgetConnections(): Promise<void> {
    while (this.#installed.length > 0 && this.#drains.size === 0 && this.#timer !== undefined) {
      const { address, keys } = this.#installed.pop()!
      this.#options.fence.drain((table) => forgetFlows(table, address, keys))
      await nextTurn()
    }
  }

  #renewPermit(): void {
    const addresses = [...this.#drains.keys()].map(keyOf)
    const { fence } = this.#options
    const before = this.#permitted
    this.#permitted = addresses
    if (fence.drain((table) => [...expectPermit(table, before), ...permit(table, addresses, permitMs)]) === '') return
    // The fence's tables may have been made again, without the connections.
    fence.drain((table) => permit(table, addresses, permitMs))
    for (const drain of this.#drains.values()) void this.#permitConnections(drain)
  }

  /** Counts connections and ends drains, until none is left. */
  async #watch(): Promise<void> {
    for (let pauseMs = countPauseMs; this.#drains.size > 0;) {
      await delay(pauseMs)
      const beganMs = performance.now()
      const drains = [...this.#drains.values()]
      const found = await this.#list(drains.map(({ spec }) => spec))
      pauseMs = Math.min(tickMs, Math.max(countPauseMs, 10 * (performance.now() - beganMs)))
      for (const drain of drains) if (this.#isActive(drain)) await this.#update(drain, found?.get(drain.spec.address))
    }
    this.#watching = undefined
  }

  async #update(drain: Drain, open: readonly Connection[] | undefined): Promise<void> {
    const { spec } = drain
    const { log, drained } = this.#options
    if (this.#isHeld(spec)) {
      // Not handed over yet; or it is back, and its connections go on under the lease.
      if (!this.#allowed(spec)) this.#end(drain)
      return
    }
    if (open !== undefined) drain.connections = open.slice(0, maxDrainedConnections)
    if (drain.connections.length === 0) {
      log('info', `VIP ${spec.name} is drained`)
      drained(spec.name)
    } else if (this.#allowed(spec)) return
    else {
      log('warn', `the drain of VIP ${spec.name} is over: resetting ${drain.connections.length} connections`)
      const isWanted = (): boolean => this.#isActive(drain) && !this.#isHeld(spec)
      await resetConnections(open ?? drain.connections, isWanted).catch((error: Error) => log('warn', error.message))
    }
    if (this.#isActive(drain)) this.#end(drain)
  }

  #end({ id, spec }: Drain): void {
    this.#drains.delete(spec.address)
    this.#renewPermit()
    this.#local.remove(spec)
    if (this.#drains.size === 0) this.#local.restoreSettings()
    this.#send({ type: 'end', id })
  }
}
