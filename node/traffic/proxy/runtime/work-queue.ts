/**
 * Paces a worker's new work: TLS handshakes, which cost as much as dozens of requests, and HTTP requests while the
 * worker is behind. Clients wait here, and each turn of the event loop starts only a few of them.
 * docs/internals/admission.md explains how they take turns.
 */
import { parseAddress } from '../shared/address.ts'
import { LinkedList, noEntry } from '../shared/linked-list.ts'
import type { KeyHash } from '../shared/rate-table.ts'
import { WaitingLine } from './waiting-line.ts'

/** A turn gives new work half of the time that other work took before it, within these bounds. */
const sliceMs = { min: 1, max: 50 } as const
/** While clients keep arriving, they are read for this long first, so that those who have left again cost nothing. */
const arrivalsMs = 2
/** A client that leaves sooner has not given up because of the wait. */
export const giveUpMs = 500
/** At a limit, a connection gives way if it has been idle this long; sooner if its client has the largest share. */
const idleMs = { usual: 3000, largest: 1000 } as const
/** Beyond these numbers of tickets, a client waits in its own line, and gives way at the connection limit. */
const shareAbove = { ownLine: 16, sheddable: 128 } as const
/** Together, the own lines get the part of the starts that they have of the waiting tickets, within these bounds. */
const ownLinesPart = { min: 1 / 8, max: 1 / 2 } as const
const clientBuckets = 4096

export interface QueuedWork {
  /** The work must be done before the callbacks of `process.nextTick` have ended. */
  start(): void
  /** Closes the connection, and calls `leave`. */
  evict(): void
}

type Line = WaitingLine<WorkTicket>

export class WorkTicket {
  /** `reading`: the client's first message is not complete. */
  stage: 'reading' | 'waiting' | 'running' = 'reading'
  sinceMs = 0
  entry = noEntry
  /** These two are set only while it waits. */
  line: Line | undefined = undefined
  sheddableEntry = noEntry
  readonly work: QueuedWork
  /** The client's bucket in `WorkScheduler.shares`. */
  readonly client: number

  constructor(work: QueuedWork, client: number) {
    this.work = work
    this.client = client
  }
}

/** One kind of work of one listener. */
export class WorkQueue {
  /** Of the running tickets, and of the idle ones that are being read. */
  limit = Infinity
  /** The number of its tickets, in all stages. */
  size = 0
  /** Its entry in the scheduler, while it may have work to start. */
  entry = noEntry
  readonly #scheduler: WorkScheduler
  readonly #reading = new LinkedList<WorkTicket>()
  readonly #running = new LinkedList<WorkTicket>()
  readonly #sheddable = new LinkedList<WorkTicket>()
  readonly #commonLine: Line = new WaitingLine()
  /** By client, and in the order of their turns. None is empty. */
  readonly #ownLines = new Map<number, Line>()
  readonly #ownTurns = new LinkedList<Line>()
  #waitingCount = 0
  /** The starts that the own lines have earned. */
  #ownCredit = 0

  constructor(scheduler: WorkScheduler) {
    this.#scheduler = scheduler
  }

  hasWaitedSince(sinceMs: number): boolean {
    for (const line of this.#ownTurns) if (line.hasWaitedSince(sinceMs)) return true
    return this.#commonLine.hasWaitedSince(sinceMs)
  }

  enter(work: QueuedWork, address: string): WorkTicket {
    const ticket = new WorkTicket(work, this.#scheduler.bucketOf(address))
    this.#makeRoom(this.#reading, ticket)
    this.#scheduler.shares[ticket.client]!++
    this.size++
    this.#move(ticket, 'reading', this.#reading)
    return ticket
  }

  /** The client's message has arrived. `start` follows, in a later turn of the event loop. */
  wait(ticket: WorkTicket): void {
    const share = this.#scheduler.shares[ticket.client]!
    const line = share > shareAbove.ownLine ? this.#ownLineOf(ticket.client) : this.#commonLine
    this.#move(ticket, 'waiting', line.tickets)
    ticket.line = line
    this.#waitingCount++
    if (share > shareAbove.sheddable) ticket.sheddableEntry = this.#sheddable.add(ticket)
    this.#scheduler.hasArrivals = true
    this.wake()
  }

  /** Call it once, when the work has ended in any way. */
  leave(ticket: WorkTicket): void {
    const { nowMs } = this.#scheduler.clock
    const waitedMs = nowMs - ticket.sinceMs
    if (waitedMs >= giveUpMs) ticket.line?.recordGiveUp(nowMs, waitedMs)
    const wasFull = this.#running.size >= this.limit
    this.#remove(ticket)
    this.#scheduler.shares[ticket.client]!--
    this.size--
    if (wasFull) this.wake()
  }

  /** Looks again whether work can start. */
  wake(): void {
    this.#scheduler.schedule(this)
  }

  /** At the connection limit: closes a silent connection, or one of a client with a large share. @returns whether it did */
  shed(): boolean {
    return this.#evictOldest(this.#reading, idleMs.usual) || this.#evictOldest(this.#sheddable, idleMs.largest)
  }

  /** @returns false if none waits, or there is no room for it */
  startNext(): boolean {
    const ownLine = this.#ownTurns.first
    if (ownLine === undefined) return this.#startFrom(this.#commonLine)
    const commonCount = this.#commonLine.tickets.size
    if (commonCount === 0) return this.#startFrom(ownLine)
    const part = Math.min(Math.max(1 - commonCount / this.#waitingCount, ownLinesPart.min), ownLinesPart.max)
    // At the limit, there can be room for a small client when there is none for a large one.
    if (this.#ownCredit >= 1 && this.#startFrom(ownLine)) this.#ownCredit--
    else if (!this.#startFrom(this.#commonLine)) return false
    if (this.#ownCredit < 1) this.#ownCredit += part
    return true
  }

  /** Starts waiting work now, whatever its position and the limit. */
  start(ticket: WorkTicket): void {
    this.#move(ticket, 'running', this.#running)
    ticket.work.start()
  }

  #startFrom(line: Line): boolean {
    const ticket = line.next(this.#scheduler.clock.nowMs)
    if (ticket === undefined || !this.#makeRoom(this.#running, ticket)) return false
    line.turns++
    if (line !== this.#commonLine) {
      line.entry.remove()
      line.entry = this.#ownTurns.add(line)
    }
    this.start(ticket)
    return true
  }

  #ownLineOf(client: number): Line {
    let line = this.#ownLines.get(client)
    if (line === undefined) {
      this.#ownLines.set(client, (line = new WaitingLine()))
      line.entry = this.#ownTurns.add(line)
    }
    return line
  }

  #remove(ticket: WorkTicket): void {
    const { line } = ticket
    ticket.entry.remove()
    if (line === undefined) return
    ticket.line = undefined
    ticket.sheddableEntry.remove()
    this.#waitingCount--
    if (line === this.#commonLine || line.tickets.size > 0) return
    line.entry.remove()
    this.#ownLines.delete(ticket.client)
  }

  #makeRoom(list: LinkedList<WorkTicket>, ticket: WorkTicket): boolean {
    if (list.size < this.limit) return true
    const { shares } = this.#scheduler
    const isLargest = shares[list.first!.client]! > this.limit / 2 + shares[ticket.client]!
    return this.#evictOldest(list, isLargest ? idleMs.largest : idleMs.usual)
  }

  #evictOldest({ first }: LinkedList<WorkTicket>, minAgeMs: number): boolean {
    if (first === undefined || this.#scheduler.clock.nowMs - first.sinceMs < minAgeMs) return false
    first.work.evict()
    return true
  }

  #move(ticket: WorkTicket, stage: WorkTicket['stage'], list: LinkedList<WorkTicket>): void {
    this.#remove(ticket)
    ticket.entry = list.add(ticket)
    ticket.stage = stage
    ticket.sinceMs = this.#scheduler.clock.nowMs
  }
}

/** Gives the listeners of a worker their turns. */
export class WorkScheduler {
  /** The tickets of each client: an IPv4 address or an IPv6 /64, hashed. */
  readonly shares = new Int32Array(clientBuckets)
  /** The worker's coarse clock. */
  readonly clock: { readonly nowMs: number }
  /** A client has begun to wait in this turn of the event loop. */
  hasArrivals = false
  readonly #hash: KeyHash
  readonly #now: () => number
  readonly #words = new Uint32Array(4)
  readonly #queues = new LinkedList<WorkQueue>()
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

  hasWaitedSince(sinceMs: number): boolean {
    for (const queue of this.#queues) if (queue.hasWaitedSince(sinceMs)) return true
    return false
  }

  schedule(queue: WorkQueue): void {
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
