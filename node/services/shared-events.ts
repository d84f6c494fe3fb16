/**
 * Recent events that every node has a copy of, in memory and outside the Raft log. A node numbers the events that it
 * stores, and pushes its own at once, within a budget. A peer that sees a gap in the numbers asks for one batch a second.
 * At first contact it also gets the sender's copies, so a restarted node has its old events again.
 */
import { randomUUID } from 'node:crypto'
import { parseAddress } from '../traffic/proxy/shared/address.ts'
import { clientName } from '../traffic/proxy/shared/client-name.ts'
import { CompressedEvent, withSample, type WireEvent } from './compressed-event.ts'
import { EventStore, type EventLimits, type StoredEvent } from './event-store.ts'
import type { Peers } from './peers.ts'

const maxEventBytes = 32 * 1024
/** A batch ends with the event that exceeds this. */
const batchBytes = 96 * 1024
/** Bytes that are pushed per second. A flood uses up only its own part, so other events still leave at once. */
const pushBudget = { all: 256 * 1024, kind: 48 * 1024, client: 16 * 1024 } as const
/** After so many seconds without a message, a peer is no longer asked. */
const silentSeconds = 3
/** Further events stay uncompressed, so that a flood does not load the main thread. */
const maxCompressedPerSecond = 100

interface Batch {
  /** Changes when the sender restarts. */
  readonly run: string
  /** The sender's highest number. */
  readonly last: number
  /** The batch has all own events that are numbered above `after`, up to `upTo`. */
  readonly after: number
  readonly upTo: number
  /** The batch also has the sender's copies of other nodes' events, up to this number. */
  readonly copiesUpTo: number
  readonly events: readonly WireEvent[]
}

/** How far this node has copied a peer. */
interface Progress {
  readonly run: string
  readonly copiesUpTo: number
  after: number
  last: number
  silence: number
}

const words = new Uint32Array(4)

export class SharedEvents {
  maxAgeMs = 7 * 24 * 3600_000
  readonly #topic: string
  readonly #peers: Peers
  readonly #store: EventStore<CompressedEvent>
  readonly #run = randomUUID()
  readonly #progress = new Map<string, Progress>()
  readonly #pushedBytes = new Map<string, number>()
  #dictionary: Buffer = Buffer.alloc(0)
  #keptThisSecond = 0
  #last = 0
  /** Every own event above this number is in `#unsent`. */
  #pushAfter = 0
  #unsent: WireEvent[] = []
  #unsentBytes = 0

  constructor(topic: string, peers: Peers, limits: EventLimits) {
    this.#topic = topic
    this.#peers = peers
    this.#store = new EventStore(limits)
    peers.listen(topic, (from, batch) => this.#receive(from, batch as Batch))
    peers.listen(`${topic}-resend`, (_from, progress) => this.#resend(progress as Progress))
  }

  /** By id. Those of other nodes may be of another version, so readers check their shape. */
  get events(): ReadonlyMap<string, CompressedEvent> {
    return this.#store.events
  }

  /** The number of the event that was stored last. */
  get lastNumber(): number {
    return this.#last
  }

  /** A reachable peer has events that this node lacks. */
  get isBehind(): boolean {
    return [...this.#progress.values()].some(needsResend)
  }

  newestFirst(): StoredEvent[] {
    return [...this.#store.events.values()].reverse().sort((a, b) => b.time - a.time)
  }

  /** @param id unique in the cluster. @param kind events of one kind displace each other first */
  add(id: string, kind: string, value: { readonly time: number; readonly client: string }): void {
    const family = parseAddress(value.client, words)
    const client = family === 0 ? value.client : clientName(family, words)
    const event: WireEvent = [id, value.time, kind, client, JSON.stringify(value)]
    const bytes = bytesOf(event)
    if (bytes > maxEventBytes) return
    this.#keep(event, true)
    if (!this.#mayPush(kind, client, bytes)) return void (this.#pushAfter = this.#last)
    if (this.#unsent.push(event) === 1) setImmediate(() => this.#push())
    if ((this.#unsentBytes += bytes) >= batchBytes) this.#push()
  }

  /** Adds an event from before a restart, unless it is malformed. Peers notice the gap, and ask for it. */
  restore(event: unknown): void {
    if (!isWireEvent(event) || this.#store.events.has(event[0])) return
    this.#keep(event, true)
    this.#pushAfter = this.#last
  }

  everySecond(): void {
    this.#store.removeBefore(Date.now() - this.maxAgeMs)
    this.#pushedBytes.clear()
    this.#keptThisSecond = 0
    if (this.#store.events.size > 0) this.#push()
    for (const [node, progress] of this.#progress) {
      if (needsResend(progress)) this.#peers.broadcast(`${this.#topic}-resend`, progress)
      if (++progress.silence > silentSeconds && !this.#peers.otherNodes.includes(node)) this.#progress.delete(node)
    }
  }

  #keep(event: WireEvent, isOwn: boolean): void {
    this.#dictionary = withSample(this.#dictionary, event[4])
    const dictionary = ++this.#keptThisSecond <= maxCompressedPerSecond ? this.#dictionary : undefined
    this.#store.add(new CompressedEvent(event, ++this.#last, isOwn, dictionary))
  }

  #mayPush(kind: string, client: string, bytes: number): boolean {
    const used = this.#pushedBytes
    const budgets = [
      ['', pushBudget.all],
      [kind, pushBudget.kind],
      [`${kind} ${client}`, pushBudget.client],
    ] as const
    if (budgets.some(([key, budget]) => (used.get(key) ?? 0) >= budget)) return false
    for (const [key] of budgets) used.set(key, (used.get(key) ?? 0) + bytes)
    return true
  }

  #push(): void {
    this.#send({ after: this.#pushAfter, upTo: this.#last, copiesUpTo: 0, events: this.#unsent })
    this.#pushAfter = this.#last
    this.#unsent = []
    this.#unsentBytes = 0
  }

  #resend({ run, after, copiesUpTo }: Progress): void {
    if (run !== this.#run) return
    const events: WireEvent[] = []
    let bytes = 0
    for (const event of this.#store.events.values()) {
      const { number, isOwn, id, time, kind, client } = event
      if (number <= after || (!isOwn && number > copiesUpTo)) continue
      events.push([id, time, kind, client, event.json])
      if ((bytes += bytesOf(events.at(-1)!)) >= batchBytes)
        return this.#send({ after, upTo: number, copiesUpTo, events })
    }
    this.#send({ after, upTo: this.#last, copiesUpTo, events })
  }

  #send(batch: Omit<Batch, 'run' | 'last'>): void {
    if (this.#peers.otherNodes.length > 0)
      this.#peers.broadcast(this.#topic, { run: this.#run, last: this.#last, ...batch })
  }

  #receive(from: string, { run, last, after, upTo, copiesUpTo, events }: Batch): void {
    if (typeof run !== 'string' || ![last, after, upTo, copiesUpTo].every(Number.isSafeInteger)) return
    for (const event of events) if (isWireEvent(event)) this.#keep(event, false)
    const known = this.#progress.get(from)
    const progress = known?.run === run ? known : { run, copiesUpTo: last, after: 0, last, silence: 0 }
    this.#progress.set(from, progress)
    progress.last = last
    progress.silence = 0
    const hasCopies = Math.max(progress.after, copiesUpTo) >= progress.copiesUpTo
    if (after <= progress.after && hasCopies) progress.after = Math.max(progress.after, upTo)
  }
}

const needsResend = ({ after, last, silence }: Progress): boolean => after < last && silence < silentSeconds

const bytesOf = (event: WireEvent): number =>
  event.reduce<number>((sum, part) => sum + Buffer.byteLength(String(part)) + 3, 0)

function isWireEvent(value: unknown): value is WireEvent {
  if (!Array.isArray(value)) return false
  const [id, time, kind, client, json] = value as unknown[]
  if (!Number.isFinite(time) || ![id, kind, client, json].every((text) => typeof text === 'string')) return false
  try {
    return bytesOf(value as unknown as WireEvent) <= maxEventBytes && JSON.parse(json as string) instanceof Object
  } catch {
    return false
  }
}
