/**
 * What is known of an exchange for those who observe it: the access log, the histograms, the passive health. Begins with `arrive`
 * and ends with one `finish`, whatever becomes of it.
 */
import { RequestNote } from '../../observe/access-line.ts'
import type { Observer } from '../telemetry/observer.ts'
import { noteRequest } from '../filters/request-id.ts'
import type { PoolRuntime } from '../pool/pool.ts'
import type { ListenerRuntime } from '../runtime/runtime.ts'
import type { ErrorCode } from '../shared/memory.ts'
import type { ExchangeClient } from './exchange-client.ts'
import type { Head } from './message/head.ts'

/** Notes of this thread that no request has now: a connection that serves one request makes none of its own. */
const spareNotes: RequestNote[] = []
const maxSpareNotes = 256
/** A larger one is not kept. */
const maxSpareNoteBytes = 2048

export abstract class ExchangeRecord {
  protected readonly listener: ListenerRuntime
  protected readonly client: ExchangeClient
  /** The route taken: index into the listener plan's `routes`; -1: the listener's default, or no route at all. */
  route = -1
  /** The status that the client gets; 0: none yet. */
  status = 0
  /** The member chosen last: index into its pool's members, -1: none. Stays until the next exchange. */
  member = -1
  /** `performance.now()` when the head was read; a member was chosen, last; it was connected; its answer began. 0: not yet. */
  arrivedMs = 0
  chosenMs = 0
  connectedMs = 0
  answeredMs = 0
  /** Of the request and of the answer, heads included. */
  bytesIn = 0
  bytesOut = 0
  /** What the log will say of the request; undefined: nothing, or it could not be read. */
  note: RequestNote | undefined
  /** Of the table that the request began with. */
  protected observer: Observer
  /** Between `arrive` and `finish`. */
  #open = false

  constructor(listener: ListenerRuntime, client: ExchangeClient) {
    this.listener = listener
    this.client = client
    this.observer = listener.observer
  }

  /** The pool that the request went to; undefined between exchanges and when no route was found. */
  pool: PoolRuntime | undefined = undefined
  /** How many further members were tried. */
  abstract get retries(): number

  /** A request head has been read, or refused; called before anything else happens to it. Every call is followed by one `finish`. */
  arrive(route: number): void {
    this.route = route
    this.status = 0
    this.member = -1
    this.arrivedMs = performance.now()
    this.chosenMs = this.arrivedMs
    this.connectedMs = 0
    this.answeredMs = 0
    this.bytesIn = 0
    this.bytesOut = 0
    this.note = undefined
    this.observer = this.listener.observer
    this.#open = true
  }

  /** Gives the request its id and trace, where it has them, and keeps what is logged of its head, where anything is. */
  observe(head: Head, buffer: Buffer): void {
    this.bytesIn = head.end - head.start
    const { marks, notes } = this.observer
    if (marks.on) marks.read(head, buffer)
    if (!notes) return
    const note = spareNotes.pop() ?? new RequestNote()
    this.note = note
    note.sampled = this.observer.sampled()
    noteRequest(note, head, buffer)
    if (marks.on) marks.note(note)
  }

  /** The same for a head that could not be read: it has an id, too. */
  observeUnread(): void {
    const { marks, notes } = this.observer
    if (!notes || !marks.on) return
    const note = spareNotes.pop() ?? new RequestNote()
    this.note = note
    note.clear()
    note.minor = 1
    marks.begin()
    marks.note(note)
  }

  /**
   * The exchange is over, whatever way: the place for what is done exactly once for each (histograms, access log, passive
   * health). `pool`, `member`, `route`, `status` and the times are those of this exchange.
   * @param code why it failed; '' when the answer of a member went through (whatever its status), or a route's own did
   */
  finish(code: ErrorCode | ''): void {
    if (!this.#open) return
    this.#open = false
    this.observer.finished(this, code, this.client.connection, this.client.address, performance.now())
    const { note } = this
    if (note === undefined) return
    this.note = undefined
    if (spareNotes.length < maxSpareNotes && note.bytes.length <= maxSpareNoteBytes) spareNotes.push(note)
  }
}
