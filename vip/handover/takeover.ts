/**
 * The new holder's side of a failover. The old holder may only be paused, so this node sends no reset for a connection
 * that it does not know until each other node has named the connections that it keeps, or counts as dead. Meanwhile
 * those clients retransmit, as they would to the paused machine.
 */
import { randomUUID } from 'node:crypto'
import { holdResets } from '../fence/drain-rules.ts'
import type { Fence } from '../fence/fence.ts'
import type { VipLog } from '../kernel/types.ts'
import { maxNamedAddresses, type DrainMessage, type Kept, type Progress } from './messages.ts'
import type { SilentNodes } from './silent-nodes.ts'

/** How often the question is repeated. It also bounds the delay of the resets after the tolerance. */
const askEveryMs = 100
/** The timeout of the nftables entry. It outlasts every lease, so that a stalled holder's fence closes first. */
const holdMs = 1000
/** A node that has been silent this long before a takeover is not waited for. An election on slow disks takes less. */
const forgetAfterMs = 60_000

export interface TakeoverOptions {
  readonly fence: Pick<Fence, 'drain'>
  readonly silent: SilentNodes
  readonly isHeld: (address: string) => boolean
  /** Whether the first `parts` batches of a drain's connections are forwarded. */
  readonly isRelayed: (drain: Progress) => boolean
  readonly send: (message: DrainMessage) => void
  /** The VIPs with these addresses came from a node that was only paused. */
  readonly followsPause: (addresses: readonly string[]) => void
  /** A node is not awaited any more. */
  readonly changed: () => void
  readonly log: VipLog
}

export class Takeover {
  readonly #options: TakeoverOptions
  /** When each node last sent its status. Such a node keeps its connections through a pause. */
  readonly #keepers = new Map<string, number>()
  /** The nodes whose connections are not relayed yet, each with its reply. */
  readonly #awaited = new Map<string, { readonly sinceMs: number; reply?: Kept }>()
  #id = ''
  #addresses = new Set<string>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: TakeoverOptions) {
    this.#options = options
  }

  /** Each VIP with each node that may still have connections on it. */
  list(): { readonly node: string; readonly address: string }[] {
    return [...this.#awaited.keys()].flatMap((node) => [...this.#addresses].map((address) => ({ node, address })))
  }

  get isWaiting(): boolean {
    return this.#awaited.size > 0
  }

  awaits(node: string): boolean {
    return this.#awaited.has(node)
  }

  /** Records the periodic message of a node that can keep its connections. */
  heard(node: string): void {
    this.#keepers.set(node, performance.now())
  }

  /** Call it before the fence opens for these VIPs. */
  begin(addresses: readonly string[]): void {
    const nowMs = performance.now()
    for (const [node, heardMs] of this.#keepers) if (nowMs - heardMs > forgetAfterMs) this.#keepers.delete(node)
    if (this.#options.silent.toleranceMs === 0 || this.#keepers.size === 0) return
    this.#id = randomUUID()
    for (const address of addresses) this.#addresses.add(address)
    // A VIP that fails is acquired again every second, which must not give a dead node more time.
    for (const node of this.#keepers.keys())
      this.#awaited.set(node, { sinceMs: this.#awaited.get(node)?.sinceMs ?? nowMs })
    this.#options.fence.drain((table) => holdResets(table, holdMs))
    this.#timer ??= setInterval(() => this.#ask(), askEveryMs).unref()
    setImmediate(() => this.#ask())
  }

  replied(node: string, reply: Kept): void {
    const awaited = this.#awaited.get(node)
    if (reply.id !== this.#id || awaited === undefined) return
    awaited.reply = reply
    this.update()
  }

  /** Stops waiting for the nodes whose connections are relayed, and for the dead ones. */
  update(): void {
    if (!this.isWaiting) return
    const { silent, isRelayed, followsPause, changed, log } = this.#options
    const nowMs = performance.now()
    const before = this.#awaited.size
    silent.tick(nowMs)
    for (const [node, { sinceMs, reply }] of this.#awaited) {
      if (reply?.drains.every(isRelayed) === true) {
        this.#awaited.delete(node)
        if (!reply.wasPaused) continue
        followsPause([...this.#addresses])
        log('info', `${node} is back ${Math.round(nowMs - sinceMs)} ms after the takeover, and keeps its connections`)
      } else if (silent.isDead(node, sinceMs, nowMs)) {
        this.#awaited.delete(node)
        this.#keepers.delete(node)
      }
    }
    if (!this.isWaiting) this.stop()
    if (this.#awaited.size < before) changed()
  }

  stop(): void {
    if (this.#timer === undefined) return
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#awaited.clear()
    this.#addresses.clear()
    this.#options.fence.drain((table) => holdResets(table, 0))
  }

  #ask(): void {
    const { fence, isHeld, send } = this.#options
    this.#addresses = new Set(this.#addresses.values().filter(isHeld))
    // The next holder asks for itself.
    if (this.#addresses.size === 0) return this.stop()
    this.update()
    if (!this.isWaiting) return
    fence.drain((table) => holdResets(table, holdMs))
    send({ type: 'takeover', id: this.#id, addresses: [...this.#addresses.values().take(maxNamedAddresses)] })
  }
}
