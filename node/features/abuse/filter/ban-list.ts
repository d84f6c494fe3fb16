/** A worker's copy of the node's bans. The service on the main thread (`../service/bans`) owns them. */
import type { ConnectionFilter } from '../../../traffic/proxy/runtime/connection-filter.ts'
import type { WorkerChannel } from '../../../traffic/proxy/runtime/channels.ts'
import type { Runtime, Timed } from '../../../traffic/proxy/runtime/runtime.ts'
import type { ListenerPlan } from '../../../traffic/proxy/route/table.ts'
import { Notices } from '../../../traffic/proxy/shared/notices.ts'
import { decodeNotice, encodeNotice, provisionalMs } from './ban-notices.ts'
import type { BanChannel, Offense } from './channels.ts'
import { Clients } from './clients.ts'

const maxReportsPerSecond = 1000
const maxProxies = 1024
const purgeEveryMs = 10_000

const lists = new WeakMap<Runtime, BanList>()

export function banListOf(runtime: Runtime): BanList {
  let list = lists.get(runtime)
  if (list === undefined) lists.set(runtime, (list = new BanList(runtime)))
  return list
}

export function hasBans({ abuse }: ListenerPlan): boolean {
  return abuse !== undefined && abuse.hasBans
}

export const bannedClients: ConnectionFilter = {
  check: (runtime, plan, address) =>
    hasBans(plan) && banListOf(runtime).refuses(plan, address) ? 'client-banned' : '',
  onProxy(runtime, plan, address) {
    if (hasBans(plan)) banListOf(runtime).noteProxy(address)
  },
}

export class BanList implements Timed {
  readonly clients: Clients
  readonly #runtime: Runtime
  readonly #channel: WorkerChannel<BanChannel>
  /** The end of each ban on the coarse clock, by listener and client. */
  readonly #untilMs = new Map<string, Map<string, number>>()
  readonly #proxies = new Set<string>()
  #notices: Notices | undefined
  #reports = 0
  #reportsSinceMs = 0
  #purgedMs = 0

  constructor(runtime: Runtime) {
    this.#runtime = runtime
    this.clients = new Clients(runtime.shared.keyHash)
    this.#channel = runtime.channels.get<BanChannel>('bans')
    this.#channel.onMessage = (changes) => {
      // An older notice must not undo these changes later.
      this.#readNotices()
      for (const { listener, client, remainingMs } of changes) this.#set(listener, client, remainingMs)
    }
    this.#channel.post('subscribe')
    runtime.timed.add(this)
  }

  /** @param plan of a listener that `hasBans` */
  refuses(plan: ListenerPlan, address: string): boolean {
    this.#readNotices()
    const bans = this.#untilMs.get(plan.name)
    if (bans === undefined) return false
    const untilMs = bans.get(this.clients.of(address).name)
    return untilMs !== undefined && untilMs > this.#runtime.nowMs && !this.#isProtected(plan, address)
  }

  /** Notes a proxy that has sent a PROXY header without a client, as for its health checks. It is never banned. */
  noteProxy(address: string): void {
    if (this.#proxies.size === maxProxies && !this.#proxies.has(address)) this.#proxies.clear()
    this.#proxies.add(address)
  }

  /** Whether the client's requests count towards a ban. */
  counts(plan: ListenerPlan, address: string): boolean {
    return address !== '' && !this.#isProtected(plan, address) && !this.refuses(plan, address)
  }

  /** Bans the client on all workers at once, and tells the service. @returns false: too many reports this second */
  report(offense: Offense): boolean {
    const { nowMs } = this.#runtime
    if (nowMs - this.#reportsSinceMs >= 1000) {
      this.#reportsSinceMs = nowMs
      this.#reports = 0
    }
    if (++this.#reports > maxReportsPerSecond) return false
    this.#set(offense.listener, offense.client, Math.min(provisionalMs, offense.remainingMs))
    this.#notices?.write(encodeNotice(offense))
    this.#channel.post(offense)
    return true
  }

  sweep(nowMs: number): void {
    if (nowMs - this.#purgedMs < purgeEveryMs) return
    this.#purgedMs = nowMs
    for (const [listener, bans] of this.#untilMs) {
      for (const [client, untilMs] of bans) if (untilMs <= nowMs) bans.delete(client)
      if (bans.size === 0) this.#untilMs.delete(listener)
    }
  }

  #readNotices(): void {
    const { state } = this.#channel
    if (state === undefined) return
    const notices = (this.#notices ??= new Notices(state.notices))
    for (let text = notices.next(); text !== undefined; text = notices.next()) {
      const change = decodeNotice(text)
      if (change === undefined) continue
      const { listener, client, remainingMs } = change
      const knownUntilMs = this.#untilMs.get(listener)?.get(client) ?? 0
      // A provisional ban never shortens a confirmed one.
      if (remainingMs === 0 || this.#runtime.nowMs + remainingMs > knownUntilMs)
        this.#set(listener, client, remainingMs)
    }
  }

  #isProtected(plan: ListenerPlan, address: string): boolean {
    const client = this.clients.of(address)
    const nodes = this.#channel.state?.nodeAddresses
    return (
      client.isIn(plan.abuse!.neverBanned) ||
      (plan.filters.clientAddress !== undefined && client.isInAny(plan.filters.clientAddress.trusted)) ||
      (nodes !== undefined && client.isIn(nodes)) ||
      (plan.layer4.proxyProtocol && this.#proxies.has(address))
    )
  }

  #set(listener: string, client: string, remainingMs: number): void {
    const bans = this.#untilMs.get(listener) ?? new Map<string, number>()
    this.#untilMs.set(listener, bans)
    if (remainingMs > 0) bans.set(client, this.#runtime.nowMs + remainingMs)
    else bans.delete(client)
  }
}
