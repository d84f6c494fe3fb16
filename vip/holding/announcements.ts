/**
 * Queues and sends the frames that announce held VIPs. Clients wait for the first frame of a newly acquired VIP, so it
 * leaves at once. All others share a rate limit, because a router processes each on its CPU and drops any excess.
 */
import { virtualMac } from '../fence/virtual-mac.ts'
import type { Link } from '../kernel/addresses.ts'
import { gratuitousArp, neighbourRequest } from '../kernel/frames.ts'
import type { Announcer } from '../kernel/packets.ts'
import { takeFirst } from '../kernel/slices.ts'
import type { VipLog, VipSpec } from '../kernel/types.ts'

const framesPerMs: number = 1
const burstFrames: number = 100
/** The pause once the rate limit is reached. */
const pauseMs: number = 20
/** How long a new IPv6 address may wait for its local route before it is announced anyway. */
const maxRouteWaitMs: number = 250

/** The parts of an announcement, the most widely accepted first. All VIPs get one part before any gets the next. */
const parts = ['unsolicited', 'gateway-requests', 'arp-reply'] as const

interface Job {
  readonly spec: VipSpec
  readonly part: (typeof parts)[number]
}

interface Held {
  /** In the order of `parts`. The queues hold these objects, so a repeat merges with one that still waits. */
  readonly jobs: readonly Job[]
  isNew: boolean
  /** Set by the first check that finds no local route. */
  routeDeadlineMs?: number
}

export interface AnnouncementOptions {
  readonly announcer: Announcer
  readonly log: VipLog
  readonly linkOf: (device: string) => Link | undefined
  readonly gatewaysOf: (spec: VipSpec) => readonly string[]
  readonly announced: (name: string) => void
}

interface Options extends AnnouncementOptions {
  readonly clock: () => number
  /** The end of the lease. */
  readonly untilMs: () => number
  readonly receivesPackets: (address: string) => boolean
  /** Asks for another call of `step` after a delay. */
  readonly wakeAfter: (ms: number) => void
}

export class Announcements {
  readonly #options: Options
  readonly #held = new Map<VipSpec, Held>()
  readonly #first = new Set<Job>()
  /** First frames whose address has no local route yet. A SYN that came before it would cost its client a second. */
  readonly #unrouted = new Set<Job>()
  readonly #limited = new Set<Job>()
  #routeCheckMs: number = 0
  /** The time at which the frames sent so far would have left at the steady rate. */
  #spentUntilMs: number = -Infinity
  #lastError: string = ''

  constructor(options: Options) {
    this.#options = options
  }

  acquired(spec: VipSpec): void {
    const isV6 = spec.address.includes(':')
    const jobs = parts.filter((part) => !isV6 || part !== 'arp-reply').map((part) => ({ spec, part }))
    this.#held.set(spec, { jobs, isNew: true })
  }

  released(spec: VipSpec): void {
    for (const job of this.#held.get(spec)?.jobs ?? [])
      for (const queue of [this.#first, this.#unrouted, this.#limited]) queue.delete(job)
    this.#held.delete(spec)
  }

  /** Queues one announcement for each of these VIPs that is held. */
  add(specs: readonly VipSpec[]): void {
    const held = specs.flatMap((spec) => this.#held.get(spec) ?? [])
    for (const index of parts.keys())
      for (const { jobs, isNew } of held) {
        const job = jobs[index]
        const queue = isNew && index === 0 ? this.#first : this.#limited
        if (job !== undefined && !this.#unrouted.has(job)) queue.add(job)
      }
  }

  /** Does one job, or returns false if none can be done now. */
  step(): boolean {
    const nowMs = this.#options.clock()
    const first = takeFirst(this.#first) ?? (nowMs >= this.#routeCheckMs ? takeFirst(this.#unrouted) : undefined)
    if (first !== undefined) {
      this.#sendFirst(first, nowMs)
      return true
    }
    if (this.#unrouted.size > 0) return this.#wait(1)
    if (this.#limited.size === 0) return false
    if (this.#spentUntilMs - nowMs >= burstFrames / framesPerMs) return this.#wait(pauseMs)
    const frames = this.#send(takeFirst(this.#limited)!)
    this.#spentUntilMs = Math.max(this.#spentUntilMs, nowMs) + frames / framesPerMs
    return true
  }

  #wait(ms: number): false {
    this.#options.wakeAfter(ms)
    return false
  }

  #sendFirst(job: Job, nowMs: number): void {
    const held = this.#held.get(job.spec)!
    const { address } = job.spec
    const isRouted = !address.includes(':') || this.#options.receivesPackets(address)
    if (!isRouted && nowMs < (held.routeDeadlineMs ??= nowMs + maxRouteWaitMs)) {
      this.#unrouted.add(job)
      this.#routeCheckMs = nowMs + 1
      return
    }
    held.isNew = false
    this.#send(job)
  }

  /** Returns the number of frames. */
  #send({ spec, part }: Job): number {
    const { announcer, linkOf, gatewaysOf, announced, log, clock, untilMs } = this.#options
    const { address, name } = spec
    const link = linkOf(spec.interface)
    if (link?.announces !== true) return 0
    const mac = spec.virtualMac === undefined ? link.mac : virtualMac(address, spec.virtualMac)
    const frames =
      part === 'gateway-requests'
        ? gatewaysOf(spec).map((gateway) => neighbourRequest(address, mac, gateway))
        : [
            part === 'arp-reply'
              ? gratuitousArp(address, mac, 'reply')
              : announcer.unsolicited(address, spec.interface, mac),
          ]
    const code = announcer.send(link.index, frames, () => clock() < untilMs())
    if (code === false || frames.length === 0) return 0
    if (code === '' && part === 'unsolicited') announced(name)
    if (code !== '' && code !== this.#lastError) log('warn', `VIP ${name} could not be announced: ${code}`)
    this.#lastError = code
    return frames.length
  }
}
