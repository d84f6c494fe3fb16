/**
 * Decides when the TLS handshakes of a worker's clients begin. The response to a ClientHello costs as much as dozens of
 * requests, so clients wait here, and each turn of the event loop starts only a few of them.
 */
import { parseAddress } from '../shared/address.ts'
import { LinkedList, noEntry } from '../shared/linked-list.ts'
import type { KeyHash } from '../shared/rate-table.ts'

/** A turn gives new handshakes half of the time that other work took before it, within these bounds. */
const sliceMs = { min: 1, max: 10 } as const
/** While clients keep arriving, they are read for this long first, so that those who have left again cost nothing. */
const arrivalsMs = 2
/** Once a client has waited this long, the newest go first. Otherwise all would be served just as they give up. */
const backlogMs = 1000
/** At a limit, a connection gives way if it has been idle this long; sooner if its client has the largest share. */
const idleMs = { usual: 3000, largest: 1000 } as const
/** A client with this many unfinished handshakes waits behind those that have fewer. */
const shareSteps = [16, 128] as const
const clientBuckets = 4096

/** A connection from its accept to the end of its handshake. */
export interface QueuedHandshake {
  /** Responds to the ClientHello. The work must be done before the callbacks of `process.nextTick` have ended. */
  start(): void
  /** Closes the connection, and calls `leave`. */
  evict(): void
}

export class HandshakeTicket {
  /** `reading`: the ClientHello is not complete. */
  stage: 'reading' | 'waiting' | 'running' = 'reading'
  sinceMs = 0
  entry = noEntry
  readonly handshake: QueuedHandshake
  /** The client's bucket in `HandshakeScheduler.shares`. */
  readonly client: number

  constructor(handshake: QueuedHandshake, client: number) {
    this.handshake = handshake
    this.client = client
  }
}

/** The unfinished handshakes of one listener. */
export class HandshakeQueue {
  /** `tls.maxHandshakes`. */
  limit = 1
  /** Its entry in the scheduler, while it may have a handshake to start. */
  entry = noEntry
  readonly #scheduler: HandshakeScheduler
  readonly #reading = new LinkedList<HandshakeTicket>()
  readonly #running = new LinkedList<HandshakeTicket>()
  /** By the share of the client, the smallest first. */
  readonly #waiting = [0, ...shareSteps].map(() => new LinkedList<HandshakeTicket>())

  constructor(scheduler: HandshakeScheduler) {
    this.#scheduler = scheduler
  }

  /** Adds a connection that has just been accepted. */
  enter(handshake: QueuedHandshake, address: string): HandshakeTicket {
    const ticket = new HandshakeTicket(handshake, this.#scheduler.bucketOf(address))
    this.#makeRoom(this.#reading, ticket)
    this.#scheduler.shares[ticket.client]!++
    this.#move(ticket, 'reading', this.#reading)
    return ticket
  }

  /** Its ClientHello is complete. `start` follows, in a later turn of the event loop. */
  wait(ticket: HandshakeTicket): void {
    const share = this.#scheduler.shares[ticket.client]!
    this.#move(ticket, 'waiting', this.#waiting[Number(share > shareSteps[0]) + Number(share > shareSteps[1])]!)
    this.#scheduler.hasArrivals = true
    this.wake()
  }

  /** Call it once, when the handshake has ended in any way. */
  leave(ticket: HandshakeTicket): void {
    const wasFull = this.#running.size >= this.limit
    ticket.entry.remove()
    this.#scheduler.shares[ticket.client]!--
    if (wasFull) this.wake()
  }

  /** Looks again whether a handshake can start. */
  wake(): void {
    this.#scheduler.schedule(this)
  }

  /** At the connection limit: closes a silent connection, or one of a client with a large share. @returns whether it did */
  shed(): boolean {
    return this.#evictOldest(this.#reading, idleMs.usual) || this.#evictOldest(this.#waiting.at(-1)!, idleMs.largest)
  }

  /** @returns false if none waits, or there is no room for it */
  startNext(): boolean {
    const list = this.#waiting.find(({ size }) => size > 0)
    if (list === undefined) return false
    const ticket = this.#scheduler.clock.nowMs - list.first!.sinceMs < backlogMs ? list.first! : list.last!
    if (!this.#makeRoom(this.#running, ticket)) return false
    this.#move(ticket, 'running', this.#running)
    ticket.handshake.start()
    return true
  }

  #makeRoom(list: LinkedList<HandshakeTicket>, ticket: HandshakeTicket): boolean {
    if (list.size < this.limit) return true
    const { shares } = this.#scheduler
    const isLargest = shares[list.first!.client]! > this.limit / 2 + shares[ticket.client]!
    return this.#evictOldest(list, isLargest ? idleMs.largest : idleMs.usual)
  }

  #evictOldest({ first }: LinkedList<HandshakeTicket>, minAgeMs: number): boolean {
    if (first === undefined || this.#scheduler.clock.nowMs - first.sinceMs < minAgeMs) return false
    first.handshake.evict()
    return true
  }

  #move(ticket: HandshakeTicket, stage: HandshakeTicket['stage'], list: LinkedList<HandshakeTicket>): void {
    ticket.entry.remove()
    ticket.entry = list.add(ticket)
    ticket.stage = stage
    ticket.sinceMs = this.#scheduler.clock.nowMs
  }
}

/** Gives the listeners of a worker their turns. */
export class HandshakeScheduler {
  /** The unfinished handshakes of each client: an IPv4 address or an IPv6 /64, hashed. */
  readonly shares = new Int32Array(clientBuckets)
  /** The worker's coarse clock. */
  readonly clock: { readonly nowMs: number }
  /** A ClientHello has arrived in this turn of the event loop. */
  hasArrivals = false
  readonly #hash: KeyHash
  readonly #now: () => number
  readonly #words = new Uint32Array(4)
  readonly #queues = new LinkedList<HandshakeQueue>()
  #isActive = false
  /** When other work got its turn, and when the current slice ends. */
  #pausedMs = 0
  #untilMs = 0

  /** @param now an exact clock, in milliseconds */
  constructor(clock: { readonly nowMs: number }, hash: KeyHash, now = (): number => performance.now()) {
    this.clock = clock
    this.#hash = hash
    this.#now = now
  }

  bucketOf(address: string): number {
    const hash = this.#hash
    hash.begin(parseAddress(address, this.#words))
    hash.word(this.#words[0]!)
    hash.word(this.#words[1]!)
    hash.end()
    return hash.low & (clientBuckets - 1)
  }

  schedule(queue: HandshakeQueue): void {
    if (queue.entry === noEntry) queue.entry = this.#queues.add(queue)
    if (this.#isActive) return
    this.#isActive = true
    this.#pause()
  }

  #pause(): void {
    this.#pausedMs = this.#now()
    setImmediate(this.#beginSlice)
  }

  readonly #beginSlice = (): void => {
    const nowMs = this.#now()
    const othersMs = nowMs - this.#pausedMs
    const readsOn = this.hasArrivals && othersMs < arrivalsMs
    this.hasArrivals = false
    if (readsOn) return void setImmediate(this.#beginSlice)
    this.#untilMs = nowMs + Math.min(Math.max(othersMs / 2, sliceMs.min), sliceMs.max)
    this.#startOne()
  }

  #startOne(): void {
    for (let queue = this.#queues.first; queue !== undefined; queue = this.#queues.first) {
      const hasStarted = queue.startNext()
      queue.entry.remove()
      queue.entry = hasStarted ? this.#queues.add(queue) : noEntry
      // `node:tls` reads the ClientHello in a tick that precedes this one.
      if (hasStarted) return process.nextTick(this.#continueSlice)
    }
    this.#isActive = false
  }

  readonly #continueSlice = (): void => (this.#now() < this.#untilMs ? this.#startOne() : this.#pause())
}
